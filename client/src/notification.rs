//! Decides when desktop notifications are shown, updated and withdrawn.
//!
//! This module does no I/O and takes the time as an argument. The texts are in [`words`]. Each
//! group has at most one notification, whose count rises during a burst of messages. All delivery
//! issues that need the user's attention share one notification.
//!
//! Invariants:
//! - A group raises no notification while the user is viewing its newest messages.
//! - A burst raises one notification immediately, then at most one update every `BURST_MS`.
//! - Read or muted messages are never shown later, and reading withdraws a notification.
//! - A message's text is retained only if the user has enabled texts in notifications.

pub mod words;

use std::collections::BTreeMap;

use sealpost_engine::group::StoredMessage;
use sealpost_protocol::transfer::FileOffer;

use crate::view::NotificationPrivacy;
use crate::view::timeline::{Content, sender_name};

/// How many of the newest messages one notification is made from.
pub(crate) const NEW_MESSAGES_MAX: usize = 500;

/// The shortest time between two changes of one notification.
const BURST_MS: u64 = 3_000;

/// How many authors of one burst are told apart.
const AUTHORS_MAX: usize = 8;

/// What a notification is about; there is one for each.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    /// New messages in a group.
    Group(String),
    /// Delivery issues.
    Issues,
}

/// A message that was stored.
#[derive(Clone)]
pub(crate) struct NewMessage {
    /// The group.
    pub group: String,
    /// Where it stands in the group.
    pub position: u64,
    /// Who wrote it.
    pub author: String,
    /// What it says; nothing when this version can't show it.
    pub text: Option<String>,
    /// How many files it offers, if it is an offer.
    pub files: Option<u64>,
}

impl NewMessage {
    /// Converts a stored message. `offers` has the group's file offers by position.
    pub(crate) fn new(group: &str, row: StoredMessage, offers: &BTreeMap<u64, FileOffer>) -> Self {
        let offer = offers.get(&row.position);
        Self {
            group: group.to_owned(),
            position: row.position,
            author: sender_name(&row).to_owned(),
            text: Content::from(row.content).plain_text().map(str::to_owned),
            files: offer.map(|offer| offer.file_count.into()),
        }
    }
}

/// What a notification says, before it has words.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Summary {
    /// How many messages or issues.
    pub count: u64,
    /// Who wrote them, in the order of their last message.
    pub authors: Vec<String>,
    /// The newest text, where the person chose to see it.
    pub text: Option<String>,
    /// Whether the newest message can't be shown by this version.
    pub is_unknown: bool,
    /// How many files the newest message offers, if it is an offer.
    pub files: Option<u64>,
}

/// What has to be done to the notifications of the system.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Change {
    /// Show or replace the one about a subject.
    Show(Subject, Summary),
    /// Take the one about a subject away.
    Withdraw(Subject),
}

/// The notifications of the app.
#[derive(Default)]
pub(crate) struct Notifications {
    privacy: NotificationPrivacy,
    muted_until_ms: u64,
    looked_at: Option<String>,
    looks_at_issues: bool,
    is_focused: bool,
    entries: BTreeMap<Subject, Entry>,
    /// What was withdrawn and not yet taken away from the screen.
    withdrawn: Vec<Subject>,
}

/// The notification about one subject.
#[derive(Default)]
struct Entry {
    summary: Summary,
    /// The oldest position that it counts.
    first: Option<u64>,
    /// The newest position that it speaks of; zero for issues.
    position: u64,
    /// When it was last shown; not yet if nothing.
    shown_at_ms: Option<u64>,
    /// How many files its messages offer, as long as each of them offers some.
    files_in_all: Option<u64>,
    /// Whether it says less than there is.
    is_old: bool,
}

impl Notifications {
    /// Takes over what the person chose. What says more than is allowed now is withdrawn.
    /// A new mute silences what was to be shown, too.
    pub(crate) fn choose(&mut self, privacy: NotificationPrivacy, muted_until_ms: Option<u64>) {
        let muted_until_ms = muted_until_ms.unwrap_or_default();
        let is_quieter = muted_until_ms > self.muted_until_ms || self.privacy != privacy;
        self.muted_until_ms = muted_until_ms;
        self.privacy = privacy;
        if is_quieter {
            self.withdraw_all();
        }
    }

    /// Takes over what the person looks at: the group whose newest messages the window shows,
    /// or the delivery issues, and whether the window has the keyboard.
    pub(crate) fn handle_look(&mut self, group: Option<String>, issues: bool, is_focused: bool) {
        self.looked_at = group;
        self.looks_at_issues = issues;
        self.is_focused = is_focused;
        if issues && is_focused {
            self.handle_issues_seen();
        }
        if let (Some(group), true) = (self.looked_at.clone(), is_focused) {
            self.withdraw(&Subject::Group(group));
        }
    }

    /// Handles a message of another device.
    pub(crate) fn handle_message(&mut self, message: NewMessage, now_ms: u64) {
        let is_seen = self.is_focused && self.looked_at.as_ref() == Some(&message.group);
        if is_seen || self.is_muted(now_ms) {
            return;
        }
        let text = match self.privacy {
            NotificationPrivacy::WhoAndText => message.text.clone(),
            NotificationPrivacy::Nothing | NotificationPrivacy::Who => None,
        };
        let entry = self
            .entries
            .entry(Subject::Group(message.group))
            .or_default();
        // A message that comes twice is one message.
        if message.position <= entry.position {
            return;
        }
        entry.first.get_or_insert(message.position);
        entry.position = message.position;
        let earlier_files = entry
            .files_in_all
            .or((entry.summary.count == 0).then_some(0));
        let files = message.files.filter(|files| *files > 0);
        entry.files_in_all = earlier_files
            .zip(files)
            .map(|(earlier, new)| earlier.saturating_add(new));
        entry.summary.count += 1;
        entry.summary.is_unknown = message.text.is_none();
        entry.summary.text = text;
        entry.summary.files = message.files;
        entry
            .summary
            .authors
            .retain(|author| *author != message.author);
        entry.summary.authors.push(message.author);
        if entry.summary.authors.len() > AUTHORS_MAX {
            entry.summary.authors.remove(0);
        }
        entry.is_old = true;
    }

    /// Handles a delivery issue that needs the person.
    pub(crate) fn handle_issue(&mut self, now_ms: u64) {
        let is_seen = self.is_focused && self.looks_at_issues;
        if is_seen || self.is_muted(now_ms) {
            return;
        }
        let entry = self.entries.entry(Subject::Issues).or_default();
        entry.summary.count += 1;
        entry.is_old = true;
    }

    /// Handles that everything up to a position was read, or that a message was deleted.
    pub(crate) fn handle_read(&mut self, group: &str, position: u64) {
        let subject = Subject::Group(group.to_owned());
        if self
            .entries
            .get(&subject)
            .is_some_and(|entry| entry.position <= position)
        {
            self.withdraw(&subject);
        }
    }

    /// Takes an edited or deleted message's text out of its notification. A deleted message no
    /// longer counts.
    pub(crate) fn handle_outdated(&mut self, group: &str, position: u64, is_deleted: bool) {
        let subject = Subject::Group(group.to_owned());
        let covers = |entry: &&mut Entry| {
            entry
                .first
                .is_some_and(|first| (first..=entry.position).contains(&position))
        };
        let Some(entry) = self.entries.get_mut(&subject).filter(covers) else {
            return;
        };
        if position == entry.position {
            entry.is_old |= entry.summary.text.take().is_some();
        }
        entry.summary.count -= u64::from(is_deleted);
        entry.files_in_all.take_if(|_| is_deleted);
        if entry.summary.count == 0 {
            self.withdraw(&subject);
        }
    }

    /// Withdraws the notification of a deleted group.
    pub(crate) fn handle_deleted(&mut self, group: &str) {
        self.withdraw(&Subject::Group(group.to_owned()));
    }

    /// Handles that the person looks at the list of delivery issues.
    pub(crate) fn handle_issues_seen(&mut self) {
        self.withdraw(&Subject::Issues);
    }

    /// Handles that the person answered a notification, or the system took it away.
    pub(crate) fn handle_gone(&mut self, subject: &Subject) {
        self.entries.remove(subject);
    }

    /// Withdraws everything, for an app that locks or ends.
    pub(crate) fn withdraw_all(&mut self) {
        let subjects: Vec<Subject> = self.entries.keys().cloned().collect();
        for subject in subjects {
            self.withdraw(&subject);
        }
    }

    /// What has to be done now.
    pub(crate) fn take_due(&mut self, now_ms: u64) -> Vec<Change> {
        let withdrawn = std::mem::take(&mut self.withdrawn);
        let mut changes: Vec<Change> = withdrawn.into_iter().map(Change::Withdraw).collect();
        for (subject, entry) in &mut self.entries {
            if entry.due_at_ms().is_some_and(|due| due <= now_ms) {
                entry.shown_at_ms = Some(now_ms);
                entry.is_old = false;
                changes.push(Change::Show(subject.clone(), entry.summary.clone()));
            }
        }
        changes
    }

    /// When there is something to do next.
    pub(crate) fn next_due_ms(&self) -> Option<u64> {
        if !self.withdrawn.is_empty() {
            return Some(0);
        }
        self.entries.values().filter_map(Entry::due_at_ms).min()
    }

    /// Whether nothing is shown now.
    pub(crate) fn is_muted(&self, now_ms: u64) -> bool {
        now_ms < self.muted_until_ms
    }

    /// The summary of several messages that are all files from one device, as if they were one.
    pub(crate) fn as_one_offer(&self, subject: &Subject) -> Option<Summary> {
        let entry = self.entries.get(subject)?;
        let is_series = entry.summary.count > 1 && entry.summary.authors.len() == 1;
        Some(Summary {
            count: 1,
            authors: entry.summary.authors.clone(),
            files: Some(entry.files_in_all.filter(|_| is_series)?),
            ..Summary::default()
        })
    }

    /// The position of the only message that a notification is about.
    pub(crate) fn only_position(&self, subject: &Subject) -> Option<u64> {
        let entry = self.entries.get(subject)?;
        entry.first.filter(|first| *first == entry.position)
    }

    /// Withdraws the notification about `subject`, shown or still due.
    pub(crate) fn withdraw(&mut self, subject: &Subject) {
        let entry = self.entries.remove(subject);
        if entry.is_some_and(|entry| entry.shown_at_ms.is_some()) {
            self.withdrawn.push(subject.clone());
        }
    }
}

impl Entry {
    /// When it has to be shown; never when it says all there is.
    fn due_at_ms(&self) -> Option<u64> {
        let earliest = |shown: u64| shown.saturating_add(BURST_MS);
        self.is_old.then(|| self.shown_at_ms.map_or(0, earliest))
    }
}

/// Summarises messages of one group, oldest first, for a notification that is never updated.
pub(crate) fn summarize(
    privacy: NotificationPrivacy,
    messages: impl Iterator<Item = NewMessage>,
) -> Option<Summary> {
    let mut notifications = Notifications::default();
    notifications.choose(privacy, None);
    for message in messages {
        notifications.handle_message(message, 0);
    }
    let (subject, entry) = notifications.entries.first_key_value()?;
    let offer = notifications.as_one_offer(subject);
    Some(offer.unwrap_or_else(|| entry.summary.clone()))
}

#[cfg(test)]
mod tests;
