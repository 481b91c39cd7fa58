//! Decodes the body of a `Sync` envelope into the kind of message that it holds.
//!
//! On the wire, each kind has a fallback for readers that don't know it: a text for a file offer,
//! and an empty group name, which is ignored, for all others. [`Body::decode`] is the
//! one place that undoes this. `docs/wire/app-message.md` has the fields.

use crate::app_message::{AppMessage, AppMessageKind};
use crate::control_message::ControlMessage;
use crate::conversation::{Action, Attributes, FileNotice, HistoryNotice, ReceiptMessage};
use crate::limit::APP_MESSAGE_ID_BYTES;
use crate::name::DeviceName;
use crate::transfer::FileOffer;

/// A decoded message body.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Body {
    /// The id that all copies of the message share; `None` if the bytes aren't an app message.
    pub id: Option<[u8; APP_MESSAGE_ID_BYTES]>,
    /// The author's name for the phone that the message was written on.
    pub via: Option<DeviceName>,
    /// The optional fields, such as the lifetime and the message that this one answers.
    pub attributes: Attributes,
    /// The content.
    pub kind: BodyKind,
}

redacted_debug!(Body);

/// The content of a [`Body`].
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum BodyKind {
    /// A text.
    Text(String),
    /// Files and folders for the group.
    Files(Box<FileOffer>),
    /// A new name for the group.
    GroupName {
        /// The name, not yet cleaned.
        name: String,
        /// The name with the highest version wins.
        version: u64,
    },
    /// A message for the receiving program, such as a member's statement about itself.
    Control(ControlMessage),
    /// A receipt, or a request for one.
    Receipt(ReceiptMessage),
    /// A reaction, edit, deletion or change of the timer.
    Action(Action),
    /// A transfer that holds the group's history for a new member.
    HistoryOffer(Box<FileOffer>),
    /// Tells an author which of its messages were passed on to a new member.
    HistoryNotice(HistoryNotice),
    /// A request for offered files, its answer, or news of their download or cancellation.
    FileNotice(FileNotice),
    /// A message that isn't meant to be shown, and is malformed or from a later release.
    UnknownHidden,
    /// A message from a later release, or a program's own bytes. The history keeps it.
    Unknown,
}

redacted_debug!(BodyKind);

impl Body {
    /// Decodes a body. This can't fail, because a program may send any bytes.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Self {
        let (id, via, disguise) = match AppMessage::decode(bytes) {
            Ok(AppMessage { id, via, kind }) => (Some(id), via, kind),
            Err(_) => (None, None, AppMessageKind::Unknown { number: 0 }),
        };
        let kind = match (disguise, FileOffer::read_field(bytes).map(Box::new)) {
            (AppMessageKind::GroupName { name, .. }, offer) if name.is_empty() => {
                hidden_kind(bytes, offer)
            }
            (AppMessageKind::GroupName { name, version }, _) => {
                BodyKind::GroupName { name, version }
            }
            (_, Some(offer)) => BodyKind::Files(offer),
            (AppMessageKind::Text(text), None) => BodyKind::Text(text),
            (AppMessageKind::Unknown { .. }, None) => BodyKind::Unknown,
        };
        Self {
            id,
            via,
            attributes: Attributes::of_body(bytes),
            kind,
        }
    }
}

impl BodyKind {
    /// Whether the message gets a row in the history.
    #[must_use]
    pub const fn is_shown(&self) -> bool {
        matches!(self, Self::Text(_) | Self::Files(_) | Self::Unknown)
    }

    /// Whether the message is sent beside an empty group name, which other readers ignore.
    #[must_use]
    pub const fn is_hidden(&self) -> bool {
        !self.is_shown() && !matches!(self, Self::GroupName { .. })
    }

    /// The offer of files or of a history, if the message is one.
    #[must_use]
    pub fn into_offer(self) -> Option<FileOffer> {
        match self {
            Self::Files(offer) | Self::HistoryOffer(offer) => Some(*offer),
            _ => None,
        }
    }
}

/// No release sends two kinds in one body. If a body has several, the first valid one here counts.
fn hidden_kind(bytes: &[u8], offer: Option<Box<FileOffer>>) -> BodyKind {
    ControlMessage::read_field(bytes)
        .map(BodyKind::Control)
        .or_else(|| ReceiptMessage::read_field(bytes).map(BodyKind::Receipt))
        .or_else(|| Action::read_field(bytes).map(BodyKind::Action))
        .or_else(|| offer.map(BodyKind::HistoryOffer))
        .or_else(|| HistoryNotice::read_field(bytes).map(BodyKind::HistoryNotice))
        .or_else(|| FileNotice::read_field(bytes).map(BodyKind::FileNotice))
        .unwrap_or(BodyKind::UnknownHidden)
}

#[cfg(test)]
mod tests;
