//! Messages as a phone gets them: as many of the newest as fit.

use sealpost_protocol::link::feed::{
    Delivery as FeedDelivery, DeliveryState as FeedState, Files, FromDesktop, Message, WithFiles,
};
use sealpost_protocol::link::payload::PayloadId;

use super::{BODY_BYTES_MAX, HISTORY_MESSAGES_MAX, TEXT_BYTES_MAX};
use crate::core::message::{AppMessageId, DeliveryState};
use crate::history::{Delivery, Progress, StoredMessage};

/// The most messages in the tail of a group.
pub const TAIL_MESSAGES_MAX: usize = 20;

/// What the JSON around the messages of a body takes at most: names of fields, a group, an id.
const FRAME_BYTES: usize = 512;

/// A message, and the details of the files that it offers.
pub(super) type Item = (Message, Option<Files>);

/// The newest messages of a group. `rows` are its newest ones, oldest first, one more than
/// [`TAIL_MESSAGES_MAX`] where there are so many.
#[must_use]
pub fn tail(group: &str, rows: &[StoredMessage]) -> FromDesktop {
    tail_with_files(group, rows, &[]).body
}

/// As [`tail`], with those of `files` that belong to the messages that fit.
#[must_use]
pub fn tail_with_files(group: &str, rows: &[StoredMessage], files: &[Files]) -> WithFiles {
    let (messages, files) = newest(items(rows, files), TAIL_MESSAGES_MAX);
    let before = rows.iter().nth_back(messages.len());
    let body = FromDesktop::Tail {
        group: group.to_owned(),
        from: before.map(|row| row.position),
        messages,
    };
    WithFiles::new(body, files)
}

/// The answer to a request for older messages. `rows` are those before the place that the
/// phone named, oldest first, one more than [`HISTORY_MESSAGES_MAX`] where there are so many.
#[must_use]
pub fn history(group: &str, request: &str, rows: &[StoredMessage]) -> FromDesktop {
    history_with_files(group, request, rows, &[]).body
}

/// As [`history`], with those of `files` that belong to the messages that fit.
#[must_use]
pub fn history_with_files(
    group: &str,
    request: &str,
    rows: &[StoredMessage],
    files: &[Files],
) -> WithFiles {
    let (messages, files) = newest(items(rows, files), HISTORY_MESSAGES_MAX);
    let body = FromDesktop::Page {
        group: group.to_owned(),
        request: request.to_owned(),
        more: messages.len() < rows.len(),
        messages,
    };
    WithFiles::new(body, files)
}

/// Older messages that moved on, oldest first: as many of the newest as fit.
#[must_use]
pub fn changed(group: &str, messages: &[Message]) -> FromDesktop {
    let items = messages.iter().map(|message| (message.clone(), None));
    changed_items(group, items).body
}

pub(super) fn changed_items(
    group: &str,
    items: impl DoubleEndedIterator<Item = Item>,
) -> WithFiles {
    let (messages, files) = newest(items, usize::MAX);
    let group = group.to_owned();
    WithFiles::new(FromDesktop::Changed { group, messages }, files)
}

fn items(rows: &[StoredMessage], files: &[Files]) -> impl DoubleEndedIterator<Item = Item> {
    rows.iter().map(|row| item(message(row), files))
}

/// Pairs a message with its entry in `files`, whose caption is cut like a text.
pub(super) fn item(message: Message, files: &[Files]) -> Item {
    let files = files.iter().find(|one| one.position == message.position);
    let files = files.cloned().map(|mut files| {
        files.caption.truncate(begin(&files.caption).0.len());
        files
    });
    (message, files)
}

/// The newest items that fit a body, oldest first.
fn newest(items: impl DoubleEndedIterator<Item = Item>, most: usize) -> (Vec<Message>, Vec<Files>) {
    let mut room = BODY_BYTES_MAX - FRAME_BYTES;
    let fitting = items.rev().take(most).map_while(|(message, files)| {
        room = room.checked_sub(size(&message))?;
        room = room.checked_sub(files.as_ref().map_or(0, size))?;
        Some((message, files))
    });
    let fitting: Vec<Item> = fitting.collect();
    let (messages, files): (_, Vec<_>) = fitting.into_iter().rev().unzip();
    (messages, files.into_iter().flatten().collect())
}

/// A message as a phone gets it.
#[must_use]
pub fn message(row: &StoredMessage) -> Message {
    let (text, cut) = row.content.text().map(begin).unzip();
    Message {
        position: row.position,
        id: PayloadId::from_bytes(id_of(row)).to_text(),
        author: row.author_name.clone(),
        own: row.own,
        via: row.via.clone(),
        text: text.map(str::to_owned),
        cut: cut.unwrap_or(false),
        at: row.stored_at_ms,
        delivery: delivery(&row.deliveries).filter(|_| row.own),
    }
}

/// The id in the body; of a body that can't be read, the beginning of the Message ID.
fn id_of(row: &StoredMessage) -> AppMessageId {
    row.app_id.unwrap_or_else(|| {
        let mut id = AppMessageId::default();
        id.copy_from_slice(row.id.as_bytes().first_chunk::<16>().unwrap_or(&[0; 16]));
        id
    })
}

/// How far a message is, or that it goes to nobody; nothing where all copies were taken back.
fn delivery(deliveries: &[Delivery]) -> Option<FeedDelivery> {
    if deliveries.is_empty() {
        return Some(FeedDelivery {
            state: FeedState::Kept,
            on_relay: 0,
            total: 0,
            reason: None,
        });
    }
    let progress = Progress::of(deliveries)?;
    let count = |number| u32::try_from(number).unwrap_or(u32::MAX);
    Some(FeedDelivery {
        state: match progress.state {
            DeliveryState::Waiting => FeedState::Waiting,
            DeliveryState::Sending => FeedState::Sending,
            DeliveryState::OnRelay { .. } | DeliveryState::Withdrawn => FeedState::OnRelay,
            DeliveryState::Failed(_) => FeedState::Failed,
        },
        on_relay: count(progress.on_relay),
        total: count(progress.total),
        reason: progress.failure.map(|failure| failure.code().to_owned()),
    })
}

/// The beginning of a text that takes no more than [`TEXT_BYTES_MAX`] as JSON, and whether that
/// isn't all of it.
fn begin(text: &str) -> (&str, bool) {
    let mut size = 0_usize;
    for (at, character) in text.char_indices() {
        size = size.saturating_add(json_bytes(character));
        if size > TEXT_BYTES_MAX {
            return (text.get(..at).unwrap_or_default(), true);
        }
    }
    (text, false)
}

/// What a character takes in a JSON text.
const fn json_bytes(character: char) -> usize {
    match character {
        '"' | '\\' | '\n' | '\r' | '\t' | '\u{8}' | '\u{c}' => 2,
        '\0'..='\u{1f}' => 6,
        character => character.len_utf8(),
    }
}

/// What an element of a list takes in a body, its comma included.
fn size(element: &impl serde::Serialize) -> usize {
    serde_json::to_vec(element).map_or(usize::MAX, |bytes| bytes.len().saturating_add(1))
}
