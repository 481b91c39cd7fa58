//! Replies, reactions, edits, deletions, timers and receipts.
//!
//! All are fields of an [app message](crate::app_message). [`Attributes`] stand beside a text, which
//! release 0.1 shows as it is. An [`Action`] or a [`ReceiptMessage`] stands beside an empty group
//! name, which release 0.1 ignores. `docs/wire/conversation.md` has the bytes and the rules.

mod action;
mod history_notice;
mod receipt;
#[cfg(test)]
mod tests;

use prost::Message as _;
use sha2::{Digest as _, Sha256};

pub use self::action::{Action, is_emoji, with_text};
pub use self::history_notice::HistoryNotice;
pub use self::receipt::{CounterRange, Receipt, ReceiptMessage, ReceiptRequest};
use crate::body::Body;
use crate::key::SigningPublic;
use crate::limit::{APP_MESSAGE_ID_BYTES, LIFETIME_S_MAX, LIFETIME_S_MIN, SEQUENCE_MAX};

type AppMessageId = [u8; APP_MESSAGE_ID_BYTES];

/// Names a message on every device.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct MessageRef {
    /// Its author.
    pub author: SigningPublic,
    /// The id in its body.
    pub id: AppMessageId,
}

redacted_debug!(MessageRef);

/// A message's place among its author's messages, for receipts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Serial {
    /// Counts from 1, without gaps.
    pub counter: u64,
    /// The [`checksum`] of the message before. A device that was restored from an old copy uses
    /// counters again; this keeps a receipt for the old messages from confirming the new ones.
    pub previous: u32,
    /// The author doesn't read its inbox now, and will ask for a receipt when it does.
    pub defers_receipt: bool,
}

impl Serial {
    /// The serial after the message with this counter and checksum; (0, 0) for the first.
    #[must_use]
    pub const fn after((counter, previous): (u64, u32)) -> Self {
        Self {
            counter: counter.saturating_add(1),
            previous,
            defers_receipt: false,
        }
    }
}

/// Stands for a message in a [`Serial`] and a [`CounterRange`].
#[must_use]
pub fn checksum(id: &AppMessageId) -> u32 {
    let [a, b, c, d, ..]: [u8; 32] = Sha256::digest(id).into();
    u32::from_le_bytes([a, b, c, d])
}

/// The optional fields of a message. One that is malformed reads as absent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Attributes {
    /// Present if the author wants a receipt.
    pub serial: Option<Serial>,
    /// The message that this one answers.
    pub reply_to: Option<MessageRef>,
    /// How long each device keeps the message after storing it.
    pub lifetime_s: Option<u32>,
    /// Orders actions on the same thing: the highest wins. In a text it is that of the edit which
    /// produced it, and 0 for the original.
    pub version: u64,
    /// Marks a file offer as the history for a new device, with this many messages.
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

    /// `body`, which must have no attributes yet, with these.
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

/// An app message that release 0.1 ignores, with `fields` directly after its id.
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

/// 0 means none. Other values are clamped to the limits.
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
