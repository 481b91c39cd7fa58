//! The notifications of the system: where they are shown, replaced and taken away.
//!
//! Owns one thread that talks to the notification server, because each call may take as long
//! as the server likes. What the person answers comes from the [`server`](super::server).
//! Decides nothing.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;

use super::Subject;
use super::server::{Choice, Content, End, Handle, Server};
use super::words::Words;

/// What a notification is about. There is at most one for each topic.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// New messages or delivery issues.
    Subject(Subject),
    /// Something that happened without the window.
    Notice {
        /// What is shown.
        words: Words,
        /// What replaces that when the app locks.
        unnamed: Words,
    },
    /// That the app keeps running without its window.
    Background,
}

/// What became of a notification.
#[derive(Clone, PartialEq, Eq)]
pub enum Answer {
    /// The person chose it. Some servers add a token that lets the window take the focus.
    Chosen(Topic, Option<String>),
    /// The person pressed its button.
    Action(Topic),
    /// It is gone without that.
    Gone(Topic),
}

/// What the board is asked to do.
enum Command {
    Show(Topic, Content),
    Withdraw(Topic),
    ConcealNames,
    /// A notification is not on the screen any more.
    End(End),
}

/// The notifications that are on the screen.
pub struct Board {
    commands: Sender<Command>,
}

impl Board {
    /// Starts the board; `on_answer` is called on a thread of its own. `open` is what a button
    /// says that opens the window, on systems whose notifications want one.
    pub fn new(open: String, on_answer: impl Fn(Answer) + Send + Sync + 'static) -> Self {
        let (commands, received) = mpsc::channel();
        let ends = commands.clone();
        let on_end = Arc::new(move |end| {
            let _ = ends.send(Command::End(end));
        });
        let worker = Worker {
            server: Server::new(on_end, open),
            on_answer: Arc::new(on_answer),
            shown: Shown::default(),
        };
        let thread = thread::Builder::new().name("notifications".to_owned());
        // Without the thread nothing is shown, as on a desktop without notifications.
        if thread.spawn(move || worker.run(&received)).is_err() {
            tracing::warn!("there are no notifications: no thread for them");
        }
        Self { commands }
    }

    /// Shows a notification, in place of the one about the same topic. `button` is a button's label.
    pub fn show(&self, topic: Topic, words: Words, button: Option<String>) {
        let content = Content {
            words,
            button,
            is_message: matches!(topic, Topic::Subject(Subject::Group(_))),
        };
        let _ = self.commands.send(Command::Show(topic, content));
    }

    /// Shows a notice. An earlier one with the same words is withdrawn and not replaced, because a
    /// server may replace a notification without showing it again.
    pub fn announce(&self, words: &Words, unnamed: &Words) {
        let topic = Topic::Notice {
            words: words.clone(),
            unnamed: unnamed.clone(),
        };
        self.withdraw(topic.clone());
        self.show(topic, words.clone(), None);
    }

    /// Replaces each notice that is still shown by its unnamed form.
    pub fn conceal_names(&self) {
        let _ = self.commands.send(Command::ConcealNames);
    }

    /// Takes a notification away.
    pub fn withdraw(&self, topic: Topic) {
        let _ = self.commands.send(Command::Withdraw(topic));
    }
}

/// What is on the screen, by topic, with the numbers that the server gave. The end of
/// something that was taken away or replaced meanwhile is the end of nothing.
struct Shown<T> {
    by_topic: BTreeMap<Topic, (u32, T)>,
}

impl<T> Default for Shown<T> {
    fn default() -> Self {
        Self {
            by_topic: BTreeMap::new(),
        }
    }
}

impl<T> Shown<T> {
    fn insert(&mut self, topic: Topic, number: u32, handle: T) {
        self.by_topic.insert(topic, (number, handle));
    }

    fn remove(&mut self, topic: &Topic) -> Option<T> {
        self.by_topic.remove(topic).map(|(_, handle)| handle)
    }

    /// Handles that a number is gone. What it was about, if it was still there.
    fn end(&mut self, number: u32) -> Option<Topic> {
        let mut held = self.by_topic.iter();
        let (topic, _) = held.find(|(_, (held, _))| *held == number)?;
        let topic = topic.clone();
        self.by_topic.remove(&topic);
        Some(topic)
    }
}

type OnAnswer = Arc<dyn Fn(Answer) + Send + Sync>;

/// The thread's own.
struct Worker {
    server: Server,
    on_answer: OnAnswer,
    shown: Shown<Handle>,
}

impl Worker {
    fn run(mut self, commands: &Receiver<Command>) {
        while let Ok(command) = commands.recv() {
            match command {
                Command::Show(topic, content) => self.show(topic, &content),
                Command::Withdraw(topic) => {
                    if let Some(handle) = self.shown.remove(&topic) {
                        self.server.close(handle);
                    }
                }
                Command::ConcealNames => self.conceal_names(),
                Command::End(end) => {
                    if let Some(topic) = self.shown.end(end.number) {
                        (self.on_answer)(match end.choice {
                            Choice::Notification => Answer::Chosen(topic, end.activation_token),
                            Choice::Button => Answer::Action(topic),
                            Choice::Nothing => Answer::Gone(topic),
                        });
                    }
                }
            }
        }
    }

    fn conceal_names(&mut self) {
        for topic in Vec::from_iter(self.shown.by_topic.keys().cloned()) {
            if let Topic::Notice { words, unnamed } = &topic
                && words != unnamed
            {
                let content = Content {
                    words: unnamed.clone(),
                    button: None,
                    is_message: false,
                };
                self.show(topic, &content);
            }
        }
    }

    fn show(&mut self, topic: Topic, content: &Content) {
        let old = self.shown.remove(&topic);
        // Where nothing shows notifications, the badges in the window and the tray remain.
        if let Some((number, handle)) = self.server.show(content, old) {
            self.shown.insert(topic, number, handle);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_what_is_still_there_is_told() {
        let about = Topic::Subject(Subject::Group("g1".to_owned()));
        let mut shown = Shown::default();
        assert!(shown.end(1).is_none(), "nothing is there");
        shown.insert(about.clone(), 1, ());
        assert!(shown.end(9).is_none(), "another program's");
        // Taken away by the app, and then a newer one was shown.
        assert_eq!(shown.remove(&about), Some(()));
        assert!(shown.end(1).is_none(), "the app itself closed it");
        shown.insert(about.clone(), 2, ());
        shown.insert(Topic::Background, 3, ());
        assert!(shown.end(1).is_none(), "a late end of the one before");
        assert!(shown.end(2) == Some(about), "the newer one stayed");
        assert!(shown.end(2).is_none(), "it ends once");
        assert!(shown.end(3) == Some(Topic::Background));
    }
}
