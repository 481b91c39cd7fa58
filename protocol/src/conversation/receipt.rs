//! Delivery and read receipts, and requests for them.

use prost::Message as _;

use super::{AppMessageId, hidden_body};
use crate::body::{Body, BodyKind};
use crate::limit::{RECEIPT_RANGES_MAX, SEQUENCE_MAX};

/// A receipt or a request for one, exchanged between an author and one recipient.
#[derive(Clone, PartialEq, Eq, prost::Oneof)]
pub enum ReceiptMessage {
    /// The recipient reports which of the author's messages it has stored.
    #[prost(message, tag = "6")]
    Receipt(Receipt),
    /// The author asks the recipient for a receipt.
    #[prost(message, tag = "20")]
    Request(ReceiptRequest),
}

/// Reports which of one author's messages a device has stored and read.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Receipt {
    /// The most recently changed ranges of stored messages, at most [`RECEIPT_RANGES_MAX`]. They
    /// may overlap, and may repeat ranges from earlier receipts.
    #[prost(message, repeated, tag = "1")]
    pub ranges: Vec<CounterRange>,
    /// The counter up to which stored messages were read, or 0 if none were or that isn't shared.
    #[prost(uint64, tag = "2")]
    pub read: u64,
    /// The request that this answers.
    #[prost(message, optional, tag = "3")]
    pub request: Option<ReceiptRequest>,
}

/// An inclusive range of one author's messages, each of which holds its predecessor's checksum.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct CounterRange {
    /// The counter of the first message in the range.
    #[prost(uint64, tag = "1")]
    pub first: u64,
    /// The counter of the last message in the range.
    #[prost(uint64, tag = "2")]
    pub last: u64,
    /// The [checksum](super::checksum) of the last message in the range.
    #[prost(fixed32, tag = "3")]
    pub checksum: u32,
}

/// Asks a recipient for a receipt. The request arrives after all of the author's earlier messages,
/// so any message that the receipt doesn't cover has been lost.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct ReceiptRequest {
    /// The serial counter of the author's latest message.
    #[prost(uint64, tag = "1")]
    pub counter: u64,
    /// The author's latest envelope sequence number.
    #[prost(uint64, tag = "2")]
    pub sequence: u64,
}

impl ReceiptMessage {
    /// Encodes the receipt or request as a message body.
    #[must_use]
    pub fn to_body(&self, id: AppMessageId) -> Vec<u8> {
        let mut fields = Vec::new();
        self.encode(&mut fields);
        hidden_body(id, &fields)
    }

    /// Decodes a message body. Returns `None` if it is of another kind or exceeds a limit.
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
