//! Shows the notifications that [`crate::notification`] schedules, and handles the user's response.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use fluent_bundle::FluentArgs;
use sealpost_engine::group::{Engine, StoredMessage};
use sealpost_engine::tasks::timeout;
use sealpost_protocol::name;
use sealpost_protocol::transfer::FileOffer;
use tokio::sync::Notify;

use super::received::single_file;
use super::session::{State, WindowSession};
use crate::error::{Error, ErrorCode};
use crate::media::passive_file;
use crate::notification::words::{Words, words};
use crate::notification::{Change, NEW_MESSAGES_MAX, NewMessage, Subject};
use crate::texts::PRODUCT_NAME;
use crate::view::event::Event;
use crate::view::timeline::is_from_elsewhere;
use crate::view::{AppView, MessageIn, MuteGroup, NotificationPrivacy, Place};

/// What the button of a notification about one message does.
#[derive(Clone, Copy)]
pub(super) struct Action {
    position: u64,
    /// Whether it opens a file. Otherwise it copies a text.
    opens: bool,
}

/// Shows notifications when they are due, until the app is gone.
pub(super) async fn run(this: Weak<WindowSession>, due: Arc<Notify>) {
    /// The longest sleep: the app may be gone meanwhile.
    const SLEEP_MAX_MS: u64 = 10_000;
    while let Some(this) = this.upgrade() {
        this.show_notifications();
        let due_ms = this.state().notifications.next_due_ms().unwrap_or(u64::MAX);
        let sleep_ms = due_ms
            .saturating_sub(this.context.now_ms())
            .min(SLEEP_MAX_MS);
        drop(this);
        timeout(Duration::from_millis(sleep_ms), due.notified()).await;
    }
}

impl WindowSession {
    /// Handles a click on a notification.
    pub fn answer_notification(&self, subject: Subject) {
        self.state().notifications.handle_gone(&subject);
        match subject {
            Subject::Group(group) => self.lead_to(Place::Group, Some(group)),
            Subject::Issues => self.lead_to(Place::Issues, None),
        }
    }

    /// Handles that a notification is gone without an answer.
    pub fn forget_notification(&self, subject: &Subject) {
        self.state().notifications.handle_gone(subject);
    }

    /// Handles a press of a notification's button. If that fails, the window shows the group.
    pub async fn act_on_notification(&self, subject: Subject) {
        self.forget_notification(&subject);
        let Subject::Group(group) = subject else {
            return;
        };
        let Some(Action { position, opens }) = self.state().shown_actions.remove(&group) else {
            return self.lead_to(Place::Group, Some(group));
        };
        let message = MessageIn {
            group: group.clone(),
            position,
        };
        let done = match opens {
            true => self.open_saved(&message).await.map(|opened| {
                if opened.is_refused {
                    let refusal = Error::new(ErrorCode::FileManagerUnavailable);
                    self.announce_error(Some(&group), &refusal.with_reason("notPassive"));
                }
            }),
            false => self.copy_message_text(message).await,
        };
        if done.is_err() {
            self.lead_to(Place::Group, Some(group));
        }
    }

    /// Tells the user of something that happened without the window. Only with `group`, and if the
    /// privacy setting allows it, is the group named.
    pub(super) fn announce(&self, group: Option<&str>, body: String) {
        self.announce_either(group, body.clone(), body);
    }

    fn announce_either(&self, group: Option<&str>, named_body: String, unnamed_body: String) {
        let unnamed = Words {
            title: PRODUCT_NAME.to_owned(),
            body: unnamed_body,
        };
        let words = match group.filter(|_| self.names_in_notifications()) {
            Some(id) => Words {
                title: (self.group_name(&Subject::Group(id.to_owned())))
                    .and_then(|name| name::clean(&name))
                    .unwrap_or_else(|| PRODUCT_NAME.to_owned()),
                body: named_body,
            },
            None => unnamed.clone(),
        };
        let window = Arc::clone(&self.window);
        self.context
            .tasks
            .spawn_blocking(move || window.announce_with_names(&words, &unnamed));
    }

    /// Announces what happened and what to do, in the window's sentences.
    pub(super) fn announce_error(&self, group: Option<&str>, error: &Error) {
        self.announce(group, self.context.catalogue().error_line(error));
    }

    /// Announces, once each time, that a group's folder for automatic saving can't be used.
    pub(super) fn announce_folder_trouble(&self, view: &AppView) {
        for group in &view.groups {
            let open = self.client.groups.get(&group.id).ok();
            match open.and_then(|open| open.auto_save.view()?.trouble) {
                Some(trouble) if self.state().announced_folders.insert(group.id.clone()) => {
                    self.announce_error(Some(&group.id), &trouble);
                }
                Some(_) => {}
                None => drop(self.state().announced_folders.remove(&group.id)),
            }
        }
    }

    /// Announces that a message from `sender` is on the clipboard.
    pub(super) fn announce_copied(&self, group: &str, sender: &str) {
        let (catalogue, mut arguments) = (self.context.catalogue(), FluentArgs::new());
        arguments.set("author", name::clean(sender).unwrap_or_default());
        let named = catalogue.text_with("notification-copied-from", &arguments);
        self.announce_either(Some(group), named, catalogue.text("notification-copied"));
    }

    /// Announces that the clipboard is on its way to the devices `names`, or else to the group.
    pub(super) fn announce_clipboard_queued(&self, group: &str, names: &[String]) {
        let (catalogue, mut arguments) = (self.context.catalogue(), FluentArgs::new());
        let unnamed = catalogue.text("notification-clipboard-queued");
        if names.is_empty() {
            return self.announce(Some(group), unnamed);
        }
        arguments.set("names", names.join(", "));
        let named = catalogue.text_with("notification-clipboard-queued-for", &arguments);
        self.announce_either(Some(group), named, unnamed);
    }

    fn names_in_notifications(&self) -> bool {
        self.context.is_unlocked()
            && self.context.preferences().notifications != NotificationPrivacy::Nothing
    }

    pub(super) fn update_notifications(&self, event: &Event) {
        match event {
            Event::Message { group, position } => return self.note_if_muted(group, *position),
            Event::Issue {
                needs_attention: true,
                ..
            } if self.context.is_unlocked() => {
                self.state()
                    .notifications
                    .handle_issue(self.context.now_ms());
            }
            Event::IssuesCleared => self.state().notifications.handle_issues_seen(),
            Event::Read { group, position } => {
                // A phone that reads its own messages doesn't read them for this computer.
                let unread = self.client.groups.unread_from_phones(group).first;
                let position =
                    unread.map_or(*position, |first| first.saturating_sub(1).min(*position));
                self.state().notifications.handle_read(group, position);
            }
            Event::MessageDeleted {
                group, position, ..
            } => self
                .state()
                .notifications
                .handle_outdated(group, *position, true),
            Event::MessageEdited { group, position } => self
                .state()
                .notifications
                .handle_outdated(group, *position, false),
            Event::GroupDeleted { group } => {
                let mut state = self.state();
                state.muted_through.remove(group);
                state.notifications.handle_deleted(group);
            }
            // At once, because the process may exit next.
            Event::Locked => {
                self.window.conceal_names();
                return self.show_notifications();
            }
            _ => return,
        }
        self.notifications_due.notify_one();
    }

    /// A message is read some time after it has arrived, and the mute may have ended by then.
    fn note_if_muted(&self, group: &str, position: u64) {
        if self.client.groups.is_muted(group) || self.is_muted() {
            self.state()
                .muted_through
                .insert(group.to_owned(), position);
        }
    }

    pub(super) async fn set_group_muted(&self, args: MuteGroup) -> Result<(), Error> {
        self.client.groups.set_muted(&args).await?;
        if args.on {
            self.state()
                .notifications
                .withdraw(&Subject::Group(args.group));
            self.notifications_due.notify_one();
        }
        Ok(())
    }

    /// Notifies of the messages that were stored from a position on.
    pub(crate) async fn handle_stored(&self, group: &str, from: u64) {
        let Ok(engine) = self.client.groups.engine(group) else {
            return;
        };
        let stored = engine.messages_after(from.saturating_sub(1), NEW_MESSAGES_MAX);
        let stored = stored.await.into_iter().flatten();
        let mut rows: Vec<_> = stored.filter(is_from_elsewhere).collect();
        let positions = rows.iter().map(|row| row.position).collect();
        let Ok(for_others) = engine.not_for_this_computer(positions).await else {
            return;
        };
        rows.retain(|row| !for_others.contains(&row.position));
        // What lands on the clipboard has a notification of its own.
        if let Some(position) = self.take_for_clipboard(group, &rows).await {
            rows.retain(|row| row.position != position);
        }
        self.notify_of(group, &engine, rows).await;
    }

    pub(super) async fn notify_of(
        &self,
        group: &str,
        engine: &Engine,
        mut rows: Vec<StoredMessage>,
    ) {
        let muted_through = self.state().muted_through.get(group).copied();
        rows.retain(|row| Some(row.position) > muted_through);
        if rows.is_empty() || self.client.groups.is_muted(group) {
            return;
        }
        let offers = engine.file_offers(rows.iter().map(|row| row.position).collect());
        let offers = offers.await.unwrap_or_default();
        let newest = rows.last().cloned();
        if let Some(row) = &newest {
            // That of a deleted group must not stay for the next group with its id.
            match action_for(engine, row, offers.get(&row.position)).await {
                Some(action) => self.state().next_actions.insert(group.to_owned(), action),
                None => self.state().next_actions.remove(group),
            };
        }
        let add = |unread| self.add_to_notification(group, unread, &offers);
        self.client.groups.with_unread(engine, rows, add).await;
        // The event of an edit or deletion since the read found no notification to correct.
        if let Some(read) = newest {
            let current = engine.message(read.id).await.ok().flatten();
            if current.is_none_or(|current| current.content != read.content) {
                self.state()
                    .notifications
                    .handle_outdated(group, read.position, false);
            }
        }
        self.notifications_due.notify_one();
    }

    fn add_to_notification(
        &self,
        group: &str,
        rows: Vec<StoredMessage>,
        offers: &BTreeMap<u64, FileOffer>,
    ) {
        let mut state = self.state();
        // The app may have been locked while they were read.
        for row in rows.into_iter().filter(|_| self.context.is_unlocked()) {
            let message = NewMessage::new(group, row, offers);
            state
                .notifications
                .handle_message(message, self.context.now_ms());
        }
    }

    fn group_name(&self, subject: &Subject) -> Option<String> {
        match subject {
            Subject::Group(group) => self.client.groups.engine(group).ok()?.group_name(),
            Subject::Issues => None,
        }
    }

    pub(crate) fn show_notifications(&self) {
        let now_ms = self.context.now_ms();
        let mut state = self.state();
        if !self.context.is_unlocked() {
            state.notifications.withdraw_all();
        }
        let changes = state.notifications.take_due(now_ms);
        if changes.is_empty() {
            return;
        }
        let privacy = self.context.preferences().notifications;
        let catalogue = self.context.catalogue();
        for change in changes {
            match change {
                Change::Withdraw(subject) => self.window.withdraw(&subject),
                Change::Show(subject, summary) => {
                    let name = self.group_name(&subject).unwrap_or_default();
                    let summary = state
                        .notifications
                        .as_one_offer(&subject)
                        .unwrap_or(summary);
                    let words = words(catalogue, privacy, &subject, &name, &summary);
                    match state.offer_action(&subject, privacy) {
                        Some(label) => {
                            self.window
                                .notify_with_action(&subject, &words, &catalogue.text(label))
                        }
                        None => self.window.notify(&subject, &words),
                    }
                }
            }
        }
    }
}

impl State {
    /// Decides on the button of the notification that is shown next, and returns its text's key.
    fn offer_action(
        &mut self,
        subject: &Subject,
        privacy: NotificationPrivacy,
    ) -> Option<&'static str> {
        let Subject::Group(group) = subject else {
            return None;
        };
        self.shown_actions.remove(group);
        let action = *self.next_actions.get(group)?;
        // The button's name tells what kind of message it is.
        if privacy == NotificationPrivacy::Nothing
            || self.notifications.only_position(subject) != Some(action.position)
        {
            return None;
        }
        self.shown_actions.insert(group.clone(), action);
        Some(if action.opens {
            "transfer-open"
        } else {
            "copy"
        })
    }
}

/// A message with a timer has no button, because only the window can say that a copy stays.
async fn action_for(
    engine: &Engine,
    row: &StoredMessage,
    offer: Option<&FileOffer>,
) -> Option<Action> {
    let position = row.position;
    let is_usable = match offer {
        Some(offer) => passive_file::has_passive_name(&single_file(offer)?.name),
        None => row.content.text().is_some(),
    };
    let details = engine
        .details(vec![position])
        .await
        .ok()?
        .remove(&position)?;
    (is_usable && details.expires_at_ms.is_none()).then_some(Action {
        position,
        opens: offer.is_some(),
    })
}
