//! Receipts, and the request for one.

use prost::Message as _;

use super::{AppMessageId, hidden_body};
use crate::body::{Body, BodyKind};
use crate::limit::{RECEIPT_RANGES_MAX, SEQUENCE_MAX};

/// A message between an author and one recipient about what has arrived.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
#[non_exhaustive]
pub enum ReceiptMessage {
    /// From the recipient.
    #[prost(message, tag = "6")]
    Receipt(Receipt),
    /// From the author.
    #[prost(message, tag = "20")]
    Request(ReceiptRequest),
}

/// What a device has stored of one author's messages.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[non_exhaustive]
pub struct Receipt {
    /// The ranges that changed last, at most [`RECEIPT_RANGES_MAX`]. They may overlap, and
    /// repeat those of earlier receipts.
    #[prost(message, repeated, tag = "1")]
    pub ranges: Vec<CounterRange>,
    /// The stored messages up to this counter were read; 0 if none was, or that isn't disclosed.
    #[prost(uint64, tag = "2")]
    pub read: u64,
    /// The request that this answers.
    #[prost(message, optional, tag = "3")]
    pub request: Option<ReceiptRequest>,
}

/// Consecutive messages, each of which names the checksum of the one before.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct CounterRange {
    /// The counter of the first.
    #[prost(uint64, tag = "1")]
    pub first: u64,
    /// The counter of the last.
    #[prost(uint64, tag = "2")]
    pub last: u64,
    /// The [checksum](super::checksum) of the last.
    #[prost(fixed32, tag = "3")]
    pub checksum: u32,
}

/// Asks for a receipt. It follows all earlier messages into the inbox, so whatever the answer
/// lacks is lost.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ReceiptRequest {
    /// The author's last counter.
    #[prost(uint64, tag = "1")]
    pub counter: u64,
    /// The author's last sequence number.
    #[prost(uint64, tag = "2")]
    pub sequence: u64,
}

impl ReceiptMessage {
    /// The app message that carries it.
    #[must_use]
    pub fn to_body(&self, id: AppMessageId) -> Vec<u8> {
        let mut fields = Vec::new();
        self.encode(&mut fields);
        hidden_body(id, &fields)
    }

    /// Reads an app message; `None` if it is something else, or exceeds a limit.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        match Body::decode(body).kind {
            BodyKind::Receipt(message) => Some(message),
            _ => None,
        }
    }

    pub(crate) fn read_field(body: &[u8]) -> Option<Self> {
        let message = WireBody::decode(body).ok()?.kind?;
        let is_range = |range: &CounterRange| {
            0 < range.first && range.first <= range.last && range.last <= SEQUENCE_MAX
        };
        let is_valid = match &message {
            Self::Receipt(Receipt { ranges, .. }) => {
                ranges.len() <= RECEIPT_RANGES_MAX && ranges.iter().all(is_range)
            }
            Self::Request(_) => true,
        };
        is_valid.then_some(message)
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireBody {
    #[prost(oneof = "ReceiptMessage", tags = "6, 20")]
    kind: Option<ReceiptMessage>,
}
