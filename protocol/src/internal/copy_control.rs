//! The field that follows a [query or an answer](crate::copy_control) about copies.

use prost::Message as _;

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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::control_message::ControlMessage;
    use crate::copy_control::CopyControl;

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
