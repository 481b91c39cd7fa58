//! Replies, reactions, edits, deletions, timers and receipts.
//!
//! All are fields of an [app message](crate::app_message). [`Attributes`] accompany a text, which
//! can be shown without them. An [`Action`] or a [`ReceiptMessage`] is sent with an empty
//! group name, which other readers ignore. See `docs/wire/conversation.md` for the format.

mod action;
mod file_notice;
mod history_notice;
mod receipt;
#[cfg(test)]
mod tests;

use prost::Message as _;
use sha2::{Digest as _, Sha256};

pub use self::action::{Action, is_emoji, is_same_but_for_lifetime, with_lifetime, with_text};
pub use self::file_notice::{FileAnswer, FileNotice, FileNoticeKind};
pub use self::history_notice::HistoryNotice;
pub use self::receipt::{CounterRange, Receipt, ReceiptMessage, ReceiptRequest};
use crate::body::Body;
use crate::key::SigningPublic;
use crate::limit::{APP_MESSAGE_ID_BYTES, LIFETIME_S_MAX, LIFETIME_S_MIN, SEQUENCE_MAX};

type AppMessageId = [u8; APP_MESSAGE_ID_BYTES];

/// A reference to a message that is valid on every device, such as the target of a reply.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct MessageRef {
    /// The signing key of the message's author.
    pub author: SigningPublic,
    /// The app message id, which is stored in the message's body.
    pub id: AppMessageId,
}

redacted_debug!(MessageRef);

/// A message's serial number among its author's messages. Receipts acknowledge ranges of these.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Serial {
    /// The serial number, which starts at 1 and has no gaps.
    pub counter: u64,
    /// The [`checksum`] of the previous message. A device that is restored from an old copy reuses
    /// counters, and this stops a receipt for the old messages from confirming the new ones.
    pub previous: u32,
    /// Whether to postpone the receipt: the author isn't receiving now and will request one later.
    pub defers_receipt: bool,
}

impl Serial {
    /// Returns the serial that follows a message's counter and checksum. Pass `(0, 0)` to start.
    #[must_use]
    pub const fn after((counter, previous): (u64, u32)) -> Self {
        Self {
            counter: counter.saturating_add(1),
            previous,
            defers_receipt: false,
        }
    }
}

/// Returns a 32-bit hash of a message id, for use in a [`Serial`] or a [`CounterRange`].
#[must_use]
pub fn checksum(id: &AppMessageId) -> u32 {
    let [a, b, c, d, ..]: [u8; 32] = Sha256::digest(id).into();
    u32::from_le_bytes([a, b, c, d])
}

/// The optional fields of a message. Malformed attributes are treated as absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attributes {
    /// The message's serial number, which is present if the author wants a receipt.
    pub serial: Option<Serial>,
    /// The message that this one replies to.
    pub reply_to: Option<MessageRef>,
    /// For a disappearing message, the number of seconds that each device keeps it once stored.
    pub lifetime_s: Option<u32>,
    /// Resolves conflicts between actions on the same target: the highest version wins. A text has
    /// the version of its latest edit, or 0 if it was never edited.
    pub version: u64,
    /// If set, the offered transfer is the chat history for a new device, with this many messages.
    pub history_messages: Option<u32>,
}

impl Attributes {
    /// Reads the attributes of an app message.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Self {
        let wire = WireAttributes::decode(body).unwrap_or_default();
        let serial = wire.serial.map(|serial| Serial {
            counter: serial.counter,
            previous: serial.previous,
            defers_receipt: serial.defers_receipt,
        });
        Self {
            serial: serial.filter(|serial| (1..=SEQUENCE_MAX).contains(&serial.counter)),
            reply_to: wire.reply_to.and_then(WireRef::decoded),
            lifetime_s: lifetime(wire.lifetime_s),
            version: wire.version.min(SEQUENCE_MAX),
            history_messages: wire.history_messages,
        }
    }

    /// Returns a copy of `body` with these attributes appended. `body` must not have any yet.
    #[must_use]
    pub fn add_to(&self, body: &[u8]) -> Vec<u8> {
        let wire = WireAttributes {
            serial: self.serial.map(|serial| WireSerial {
                counter: serial.counter,
                previous: serial.previous,
                defers_receipt: serial.defers_receipt,
            }),
            reply_to: self.reply_to.map(WireRef::from),
            lifetime_s: self.lifetime_s.unwrap_or(0),
            version: self.version,
            history_messages: self.history_messages,
        };
        [body, &wire.encode_to_vec()].concat()
    }
}

/// Builds a body from `id`, the encoded `fields` and an empty group name, which readers ignore.
#[must_use]
pub fn hidden_body(id: AppMessageId, fields: &[u8]) -> Vec<u8> {
    const ID_HEADER: [u8; 2] = [0x0a, APP_MESSAGE_ID_BYTES as u8];
    const EMPTY_GROUP_NAME: [u8; 2] = [0x1a, 0x00];
    [&ID_HEADER[..], &id, fields, &EMPTY_GROUP_NAME].concat()
}

/// Whether `body` has an id, an empty group name and no text.
#[must_use]
pub fn is_hidden(body: &[u8]) -> bool {
    Body::decode(body).kind.is_hidden()
}

/// Decodes a disappearing message's lifetime: 0 means no expiry, and other values are clamped.
fn lifetime(seconds: u32) -> Option<u32> {
    (seconds > 0).then(|| seconds.clamp(LIFETIME_S_MIN, LIFETIME_S_MAX))
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAttributes {
    #[prost(message, optional, tag = "13")]
    serial: Option<WireSerial>,
    #[prost(message, optional, tag = "14")]
    reply_to: Option<WireRef>,
    #[prost(uint32, tag = "15")]
    lifetime_s: u32,
    #[prost(uint64, tag = "16")]
    version: u64,
    #[prost(uint32, optional, tag = "21")]
    history_messages: Option<u32>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireSerial {
    #[prost(uint64, tag = "1")]
    counter: u64,
    #[prost(fixed32, tag = "2")]
    previous: u32,
    #[prost(bool, tag = "3")]
    defers_receipt: bool,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireRef {
    #[prost(bytes = "vec", tag = "1")]
    author: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    id: Vec<u8>,
}

impl From<MessageRef> for WireRef {
    fn from(message: MessageRef) -> Self {
        Self {
            author: message.author.as_bytes().to_vec(),
            id: message.id.to_vec(),
        }
    }
}

impl WireRef {
    fn decoded(self) -> Option<MessageRef> {
        Some(MessageRef {
            author: SigningPublic::from_bytes(self.author.try_into().ok()?),
            id: self.id.try_into().ok()?,
        })
    }
}
