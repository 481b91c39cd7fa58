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
use super::server::{Choice, End, Handle, Server};
use super::words::Words;

/// What became of a notification.
#[derive(Clone, PartialEq, Eq)]
pub enum Answer {
    /// The person chose it. Some servers add a token that lets the window take the focus.
    Chosen(Subject, Option<String>),
    /// The person pressed its button.
    Action(Subject),
    /// It is gone without that.
    Gone(Subject),
}

/// What the board is asked to do.
enum Command {
    /// With the name of a button, perhaps.
    Show(Subject, Words, Option<String>),
    Withdraw(Subject),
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

    /// Shows a notification, in place of the one about the same subject. `action` names a
    /// button.
    pub fn show(&self, subject: Subject, words: Words, action: Option<String>) {
        let _ = self.commands.send(Command::Show(subject, words, action));
    }

    /// Takes a notification away.
    pub fn withdraw(&self, subject: Subject) {
        let _ = self.commands.send(Command::Withdraw(subject));
    }
}

/// What is on the screen, by subject, with the numbers that the server gave. The end of
/// something that was taken away or replaced meanwhile is the end of nothing.
struct Shown<T> {
    by_subject: BTreeMap<Subject, (u32, T)>,
}

impl<T> Default for Shown<T> {
    fn default() -> Self {
        Self {
            by_subject: BTreeMap::new(),
        }
    }
}

impl<T> Shown<T> {
    fn insert(&mut self, subject: Subject, number: u32, handle: T) {
        self.by_subject.insert(subject, (number, handle));
    }

    fn remove(&mut self, subject: &Subject) -> Option<T> {
        self.by_subject.remove(subject).map(|(_, handle)| handle)
    }

    /// Handles that a number is gone. What it was about, if it was still there.
    fn end(&mut self, number: u32) -> Option<Subject> {
        let mut held = self.by_subject.iter();
        let (subject, _) = held.find(|(_, (held, _))| *held == number)?;
        let subject = subject.clone();
        self.by_subject.remove(&subject);
        Some(subject)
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
                Command::Show(subject, words, action) => {
                    self.show(subject, &words, action.as_deref())
                }
                Command::Withdraw(subject) => {
                    if let Some(handle) = self.shown.remove(&subject) {
                        self.server.close(handle);
                    }
                }
                Command::End(end) => {
                    if let Some(subject) = self.shown.end(end.number) {
                        (self.on_answer)(match end.choice {
                            Choice::Notification => Answer::Chosen(subject, end.activation_token),
                            Choice::Button => Answer::Action(subject),
                            Choice::Nothing => Answer::Gone(subject),
                        });
                    }
                }
            }
        }
    }

    fn show(&mut self, subject: Subject, words: &Words, action: Option<&str>) {
        let old = self.shown.remove(&subject);
        // Where nothing shows notifications, the badges in the window and the tray remain.
        if let Some((number, handle)) = self.server.show(words, action, old) {
            self.shown.insert(subject, number, handle);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_what_is_still_there_is_told() {
        let about = Subject::Group("g1".to_owned());
        let mut shown = Shown::default();
        assert!(shown.end(1).is_none(), "nothing is there");
        shown.insert(about.clone(), 1, ());
        assert!(shown.end(9).is_none(), "another program's");
        // Taken away by the app, and then a newer one was shown.
        assert_eq!(shown.remove(&about), Some(()));
        assert!(shown.end(1).is_none(), "the app itself closed it");
        shown.insert(about.clone(), 2, ());
        shown.insert(Subject::Issues, 3, ());
        assert!(shown.end(1).is_none(), "a late end of the one before");
        assert!(shown.end(2) == Some(about), "the newer one stayed");
        assert!(shown.end(2).is_none(), "it ends once");
        assert!(shown.end(3) == Some(Subject::Issues));
    }
}
