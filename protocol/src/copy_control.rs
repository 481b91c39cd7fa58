//! Queries and answers, by which an author learns which of its copies a recipient has handled.
//!
//! `docs/wire/several-relays.md` has the bytes and the rules.

use prost::Message as _;

use crate::limit::{HOLDINGS_RANGES_MAX, QUERY_SEQUENCES_MAX};
use crate::wrapper::{PrekeyStatus, WirePrekeyStatus};

const KIND_QUERY: u32 = 1;
const KIND_ANSWER: u32 = 2;

/// A query or its answer. Each lists at most [`QUERY_SEQUENCES_MAX`] sequence numbers in total.
#[derive(Clone, PartialEq, Eq)]
pub enum CopyControl {
    /// Asks about copies that the relay which carries this message has stored ahead of it. A
    /// sender that uses prekeys adds its status.
    Query(Vec<u64>, Option<PrekeyStatus>),
    /// Divides the numbers of one query. It travels through the same relay.
    Answer {
        /// The copies that the recipient has committed.
        handled: Vec<u64>,
        /// The other copies, which the relay has therefore lost.
        missing: Vec<u64>,
    },
}

redacted_debug!(CopyControl);

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct WireCopyControl {
    #[prost(uint32, tag = "1")]
    kind: u32,
    #[prost(uint64, repeated, tag = "2")]
    sequences: Vec<u64>,
    #[prost(uint64, repeated, tag = "3")]
    missing: Vec<u64>,
    #[prost(message, optional, tag = "4")]
    prekey_status: Option<WirePrekeyStatus>,
}

impl From<&CopyControl> for WireCopyControl {
    fn from(message: &CopyControl) -> Self {
        let (kind, sequences, missing, status) = match message.clone() {
            CopyControl::Query(sequences, status) => (KIND_QUERY, sequences, Vec::new(), status),
            CopyControl::Answer { handled, missing } => (KIND_ANSWER, handled, missing, None),
        };
        Self {
            kind,
            sequences,
            missing,
            prekey_status: status.map(Into::into),
        }
    }
}

impl WireCopyControl {
    /// Returns `None` for an unknown kind or too many numbers.
    pub(crate) fn decoded(self) -> Option<CopyControl> {
        let count = self.sequences.len().saturating_add(self.missing.len());
        let status = self.prekey_status.map(WirePrekeyStatus::decoded);
        match self.kind {
            _ if count > QUERY_SEQUENCES_MAX => None,
            KIND_QUERY => Some(CopyControl::Query(self.sequences, status)),
            KIND_ANSWER => Some(CopyControl::Answer {
                handled: self.sequences,
                missing: self.missing,
            }),
            _ => None,
        }
    }
}

/// Adds to the body of a query or an answer the highest sequence number that its sender has seen
/// from its recipient. `docs/wire/clocks.md` has the rules.
pub fn add_highest_sequence(body: &mut Vec<u8>, sequence: u64) {
    body.extend(WireHighest { sequence }.encode_to_vec());
}

/// Reads the number that [`add_highest_sequence`] has added. Returns 0 if there is none.
#[must_use]
pub fn highest_sequence(body: &[u8]) -> u64 {
    WireHighest::decode(body).map_or(0, |wire| wire.sequence)
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireHighest {
    #[prost(uint64, tag = "31")]
    sequence: u64,
}

/// What the sender of a query or an answer has of its recipient's messages, so that both notice
/// when one of them was restored. `docs/wire/gaps.md` has the rules.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Holdings {
    /// The first and the last counter of each range of messages that the sender has stored.
    #[prost(uint64, repeated, tag = "1")]
    pub counters: Vec<u64>,
    /// The last sequence number that the sender found in its store when it started.
    #[prost(uint64, tag = "2")]
    pub found_sequence: u64,
    /// The first sequence number that the sender has used since.
    #[prost(uint64, tag = "3")]
    pub first_sequence: u64,
    /// The number of the recipient's envelope that last showed it to be restored, or 0.
    #[prost(uint64, tag = "4")]
    pub restored_sequence: u64,
    /// The number of the recipient's envelope that last showed two copies of it in use, or 0.
    #[prost(uint64, tag = "5")]
    pub copied_sequence: u64,
}

impl Holdings {
    /// Appends the holdings to the body of a query or an answer.
    pub fn add_to(self, body: &mut Vec<u8>) {
        let holdings = Some(self);
        body.extend(WireHoldings { holdings }.encode_to_vec());
    }

    /// Reads what [`Self::add_to`] has added, unless it has too many ranges.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        let holdings = WireHoldings::decode(body).ok()?.holdings;
        holdings.filter(|holdings| holdings.counters.len() / 2 <= HOLDINGS_RANGES_MAX)
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireHoldings {
    #[prost(message, optional, tag = "33")]
    holdings: Option<Holdings>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_message::ControlMessage;

    #[test]
    fn encoding_matches_the_documented_bytes() {
        let header = [&[0x0a, 0x10][..], &[0xab; 16], &[0x1a, 0x00]].concat();
        let answer = CopyControl::Answer {
            handled: vec![5],
            missing: vec![6],
        };
        for (message, field) in [
            (
                CopyControl::Query(vec![5, 6], None),
                &b"\xc2\x01\x06\x08\x01\x12\x02\x05\x06"[..],
            ),
            (
                CopyControl::Query(vec![5], Some(PrekeyStatus::default())),
                b"\xc2\x01\x07\x08\x01\x12\x01\x05\x22\x00",
            ),
            (
                CopyControl::Query(vec![5], Some(PrekeyStatus::new(None, true))),
                b"\xc2\x01\x09\x08\x01\x12\x01\x05\x22\x02\x18\x01",
            ),
            (answer, b"\xc2\x01\x08\x08\x02\x12\x01\x05\x1a\x01\x06"),
        ] {
            let (message, bytes) = (ControlMessage::Copies(message), [&header, field].concat());
            assert_eq!(message.encode_with_id([0xab; 16]), bytes);
            assert_eq!(ControlMessage::decode(&bytes), Some(message));
        }
    }

    #[test]
    fn unknown_kinds_and_overlong_lists_are_rejected() {
        for (kind, missing, is_valid) in [(2, 0, true), (2, 1, false), (3, 0, false)] {
            let wire = WireCopyControl {
                kind,
                sequences: vec![1; QUERY_SEQUENCES_MAX],
                missing: vec![2; missing],
                prekey_status: None,
            };
            assert_eq!(wire.decoded().is_some(), is_valid);
        }
    }

    #[test]
    fn holdings_have_the_documented_bytes_and_a_limit() {
        let message = ControlMessage::Copies(CopyControl::Query(Vec::new(), None));
        let mut body = message.encode_with_id([0xab; 16]);
        assert_eq!(Holdings::of_body(&body), None);
        let mut holdings = Holdings {
            counters: vec![1, 5, 9, 9],
            found_sequence: 7,
            first_sequence: 20,
            restored_sequence: 0,
            copied_sequence: 0,
        };
        holdings.clone().add_to(&mut body);
        assert!(body.ends_with(b"\x8a\x02\x0a\x0a\x04\x01\x05\x09\x09\x10\x07\x18\x14"));
        assert_eq!(Holdings::of_body(&body), Some(holdings.clone()));
        assert_eq!(ControlMessage::decode(&body), Some(message));
        holdings.counters = vec![1; 2 * HOLDINGS_RANGES_MAX];
        holdings.add_to(&mut body);
        assert_eq!(Holdings::of_body(&body), None);
    }

    #[test]
    fn highest_sequence_follows_the_message_and_leaves_it_readable() {
        let message = ControlMessage::Copies(CopyControl::Query(Vec::new(), None));
        let mut body = message.encode_with_id([0xab; 16]);
        assert_eq!(highest_sequence(&body), 0);
        add_highest_sequence(&mut body, 7);
        assert!(body.ends_with(b"\xc2\x01\x02\x08\x01\xf8\x01\x07"));
        assert_eq!(highest_sequence(&body), 7);
        assert_eq!(ControlMessage::decode(&body), Some(message));
    }
}
