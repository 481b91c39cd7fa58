//! Builds a page of messages for a phone, with as many of the newest as fit.

use sealpost_protocol::link::feed::{
    Annotated, Annotations, Delivery as FeedDelivery, DeliveryState as FeedState, Details, Files,
    FromDesktop, Message, TextPart, ThumbnailAnswer,
};
use sealpost_protocol::link::payload::PayloadId;

use super::{BODY_BYTES_MAX, HISTORY_MESSAGES_MAX, TEXT_BYTES_MAX};
use crate::core::group::history::{Delivery, Progress, StoredMessage};
use crate::core::group::message::{AppMessageId, DeliveryState};

/// The most messages in the tail of a group.
pub const TAIL_MESSAGES_MAX: usize = 20;

/// What the JSON around the messages of a body takes at most: names of fields, a group, an id.
const FRAME_BYTES: usize = 512;

/// A message with its annotations.
pub(super) type Item = (Message, Option<Files>, Option<Details>);

/// The newest messages of a group. `rows` are its newest ones, oldest first, one more than
/// [`TAIL_MESSAGES_MAX`] where there are so many.
#[must_use]
pub fn tail(group: &str, rows: &[StoredMessage]) -> FromDesktop {
    annotated_tail(group, rows, &Annotations::default()).body
}

/// As [`tail`], with the conversation in `all` and the annotations of the messages that fit.
#[must_use]
pub fn annotated_tail(group: &str, rows: &[StoredMessage], all: &Annotations) -> Annotated {
    let reserved = all.conversation.as_ref().map_or(0, size);
    let (messages, mut annotations) = newest(items(rows, all), TAIL_MESSAGES_MAX, reserved);
    annotations.conversation.clone_from(&all.conversation);
    let before = rows.iter().nth_back(messages.len());
    let body = FromDesktop::Tail {
        group: group.to_owned(),
        from: before.map(|row| row.position),
        messages,
    };
    Annotated::new(body, annotations)
}

/// The answer to a request for older messages. `rows` are those before the place that the
/// phone named, oldest first, one more than [`HISTORY_MESSAGES_MAX`] where there are so many.
#[must_use]
pub fn history(group: &str, request: &str, rows: &[StoredMessage]) -> FromDesktop {
    annotated_history(group, request, rows, &Annotations::default()).body
}

/// As [`history`], with the annotations of the messages that fit.
#[must_use]
pub fn annotated_history(
    group: &str,
    request: &str,
    rows: &[StoredMessage],
    all: &Annotations,
) -> Annotated {
    let (messages, annotations) = newest(items(rows, all), HISTORY_MESSAGES_MAX, 0);
    let body = FromDesktop::Page {
        group: group.to_owned(),
        request: request.to_owned(),
        more: messages.len() < rows.len(),
        messages,
    };
    Annotated::new(body, annotations)
}

/// Older messages that moved on, oldest first: as many of the newest as fit.
#[must_use]
pub fn changed(group: &str, messages: &[Message]) -> FromDesktop {
    let items = messages.iter().map(|message| (message.clone(), None, None));
    changed_items(group, items).body
}

pub(super) fn changed_items(
    group: &str,
    items: impl DoubleEndedIterator<Item = Item>,
) -> Annotated {
    let (messages, annotations) = newest(items, usize::MAX, 0);
    let group = group.to_owned();
    Annotated::new(FromDesktop::Changed { group, messages }, annotations)
}

/// The group whose messages, thumbnail or long text a body for a phone contains.
#[must_use]
pub fn content_group(body: &[u8]) -> Option<String> {
    match FromDesktop::decode(body)? {
        FromDesktop::Tail {
            group, messages, ..
        }
        | FromDesktop::Changed { group, messages }
        | FromDesktop::Page {
            group, messages, ..
        } => (!messages.is_empty()).then_some(group),
        FromDesktop::Unknown => ThumbnailAnswer::decode(body)
            .map(|answer| answer.group)
            .or_else(|| TextPart::decode(body).map(|part| part.group)),
        FromDesktop::Groups { .. } | FromDesktop::Refused { .. } => None,
    }
}

fn items(rows: &[StoredMessage], all: &Annotations) -> impl DoubleEndedIterator<Item = Item> {
    rows.iter().map(|row| item(message(row), all))
}

/// Pairs a message with its entries in `all`. A caption is cut like a text.
pub(super) fn item(message: Message, all: &Annotations) -> Item {
    let at = message.position;
    let files = all.files.iter().find(|one| one.position == at);
    let files = files.cloned().map(|mut files| {
        files.caption.truncate(begin(&files.caption).0.len());
        files
    });
    let details = all.details.iter().find(|one| one.position == at);
    (message, files, details.cloned())
}

/// The newest items that fit a body beside `reserved` bytes, oldest first.
fn newest(
    items: impl DoubleEndedIterator<Item = Item>,
    most: usize,
    reserved: usize,
) -> (Vec<Message>, Annotations) {
    let mut room = (BODY_BYTES_MAX - FRAME_BYTES).saturating_sub(reserved);
    let fitting = items
        .rev()
        .take(most)
        .map_while(|(message, files, details)| {
            room = room.checked_sub(size(&message))?;
            room = room.checked_sub(files.as_ref().map_or(0, size))?;
            room = room.checked_sub(details.as_ref().map_or(0, size))?;
            Some((message, files, details))
        });
    let fitting: Vec<Item> = fitting.collect();
    let (mut messages, mut annotations) = (Vec::new(), Annotations::default());
    for (message, files, details) in fitting.into_iter().rev() {
        messages.push(message);
        annotations.files.extend(files);
        annotations.details.extend(details);
    }
    (messages, annotations)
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
