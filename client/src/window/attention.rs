//! What leads the person to the app and through it: notifications, and the places in the
//! window that something outside of it points at.
//!
//! Owns the queue of destinations and the task that shows notifications in time. When there
//! is one is decided in [`crate::notification`].

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

use sealpost_engine::history::StoredMessage;
use sealpost_protocol::transfer::FileOffer;
use tokio::sync::Notify;
use tokio::time::timeout;

use super::session::{State, WindowSession};
use crate::error::Error;
use crate::event::Event;
use crate::notification::words::words;
use crate::notification::{Change, NewMessage, Subject};
use crate::timeline::Content;
use crate::view::{DestinationView, MuteGroup, Place, Showing};

/// Links that nobody has answered yet; what comes beyond them is dropped.
const DESTINATIONS_MAX: usize = 8;

/// The longest link that is taken, in bytes: far more than an invitation has.
const LINK_BYTES_MAX: usize = 4_096;

/// How many of the newest messages one notification is made from.
const NEW_MESSAGES_MAX: usize = 500;

/// The scheme of an invitation.
const LINK_SCHEME: &str = "trueseal:";

/// Where the window is asked to go, in order.
#[derive(Default)]
pub(crate) struct Destinations {
    waiting: VecDeque<DestinationView>,
    last_id: u32,
}

impl Destinations {
    fn push(&mut self, place: Place, group: Option<String>, invitation: Option<String>) {
        // Where the window is led for the second time it need not be led twice.
        let is_known = self.waiting.back().is_some_and(|last| {
            (last.place, &last.group, &last.invitation) == (place, &group, &invitation)
        });
        if is_known || self.waiting.len() >= DESTINATIONS_MAX {
            return;
        }
        self.last_id = self.last_id.wrapping_add(1);
        self.waiting.push_back(DestinationView {
            id: self.last_id,
            place,
            group,
            invitation,
        });
    }

    pub(crate) fn next(&self) -> Option<DestinationView> {
        self.waiting.front().cloned()
    }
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
        let _ = timeout(Duration::from_millis(sleep_ms), due.notified()).await;
    }
}

impl WindowSession {
    /// Keeps which group's newest messages the window shows, or whether it shows the delivery
    /// issues.
    pub(super) fn note_shown(&self, args: Showing) {
        let mut state = self.state();
        state.last_group = args.group.clone().or(state.last_group.take());
        (state.shown_group, state.shows_issues) = (args.group, args.issues);
        self.note_look(state);
    }

    /// Keeps whether the window has the keyboard.
    pub fn handle_focus(&self, is_focused: bool) {
        self.note_use();
        let mut state = self.state();
        state.is_focused = is_focused;
        self.note_look(state);
    }

    fn note_look(&self, mut state: std::sync::MutexGuard<'_, State>) {
        let (group, is_focused) = (state.shown_group.clone(), state.is_focused);
        let issues = state.shows_issues;
        state.notifications.handle_look(group, issues, is_focused);
        drop(state);
        self.notifications_due.notify_one();
    }

    /// Handles that the window has gone where it was asked to go.
    pub(super) fn note_arrival(&self, id: u32) {
        self.state().destinations.waiting.retain(|one| one.id != id);
        self.context.changed();
    }

    /// Shows the window at a place.
    pub fn lead_to(&self, place: Place, group: Option<String>) {
        self.state().destinations.push(place, group, None);
        self.context.changed();
        self.show();
    }

    /// Opens a link that another program handed over. What is not an invitation by its
    /// looks only shows the window; the window reads the rest.
    pub fn open_invitation(&self, link: &str) {
        let link = link.trim();
        let begins = link.get(..LINK_SCHEME.len());
        let is_ours = begins.is_some_and(|scheme| scheme.eq_ignore_ascii_case(LINK_SCHEME));
        if is_ours && link.len() <= LINK_BYTES_MAX {
            let invitation = Some(link.to_owned());
            let mut state = self.state();
            state.destinations.push(Place::Join, None, invitation);
            drop(state);
            self.context.changed();
        }
        self.show();
    }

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

    /// Leads to the pairing code of a group that admits devices: of the only one, or of the
    /// first; without any the window shows how to begin.
    pub async fn lead_to_pairing(&self) {
        let view = self.view().await;
        let group = view.groups.into_iter().find(|group| group.admits());
        match group {
            Some(group) => self.lead_to(Place::Pair, Some(group.id)),
            None => self.show(),
        }
    }

    pub(super) fn update_notifications(&self, event: &Event) {
        match event {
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
                self.state().notifications.handle_read(group, *position)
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
            Event::GroupDeleted { group } => self.state().notifications.handle_deleted(group),
            // At once, because the process may exit next.
            Event::Locked => return self.show_notifications(),
            _ => return,
        }
        self.notifications_due.notify_one();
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
        if self.client.groups.is_muted(group) {
            return;
        }
        let stored = engine
            .messages_after(from.saturating_sub(1), NEW_MESSAGES_MAX)
            .await;
        let rows: Vec<_> = stored
            .into_iter()
            .flatten()
            .filter(|row| !row.own)
            .collect();
        let offers = engine.file_offers(rows.iter().map(|row| row.position).collect());
        let offers = offers.await.unwrap_or_default();
        let newest = rows.last().cloned();
        self.add_to_notification(group, rows, &offers);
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
            let text = Content::from(row.content).plain_text().map(str::to_owned);
            let message = NewMessage {
                group: group.to_owned(),
                position: row.position,
                text,
                files: offers
                    .get(&row.position)
                    .map(|offer| offer.file_count.into()),
                author: row.author_name,
            };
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
        let catalogue = self.context.setup.catalogue.get();
        for change in changes {
            match change {
                Change::Withdraw(subject) => self.window.withdraw(&subject),
                Change::Show(subject, summary) => {
                    let name = self.group_name(&subject).unwrap_or_default();
                    let words = words(catalogue, privacy, &subject, &name, &summary);
                    self.window.notify(&subject, &words);
                }
            }
        }
    }
}
