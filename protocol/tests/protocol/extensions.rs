//! Tests of dialects and announcements, and that extra fields never hide a message's text.

use rand_chacha::ChaCha20Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::access::MemberToken;
use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::channel::{ExpectPushHello, push_start};
use sealpost_protocol::control_message::{ControlMessage, MemberAnnouncement};
use sealpost_protocol::envelope::Received;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::limit::APP_MESSAGE_ID_BYTES;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::version::{Dialect, Prefix, Unsupported};

#[test]
fn prefix_is_found_only_when_complete_and_served() {
    for prefix in Prefix::ALL {
        let bytes = prefix.bytes();
        for length in 0..bytes.len() {
            assert_eq!(Prefix::find(&Prefix::ALL, &bytes[..length]), Ok(None));
            let wrong = [&bytes[..length], &[0xff]].concat();
            assert_eq!(Prefix::find(&Prefix::ALL, &wrong), Err(Unsupported::HERE));
        }
        assert_eq!(
            Prefix::find(&Prefix::ALL, &[bytes, b"more"].concat()),
            Ok(Some(prefix))
        );
        let others = Vec::from_iter(Prefix::ALL.into_iter().filter(|other| *other != prefix));
        assert_eq!(Prefix::find(&others, bytes), Err(Unsupported::HERE));
    }
}

#[test]
fn refusal_codes_of_both_dialects_read_back() {
    for (refusal, codes) in [
        (Refusal::TooLarge, [0x01, 0x01]),
        (Refusal::Malformed, [0x02, 0x02]),
        (Refusal::InboxFull, [0x11, 0x81]),
        (Refusal::RateLimited, [0x12, 0x82]),
        (Refusal::Unavailable, [0x13, 0x83]),
        (Refusal::InternalError, [0x14, 0x84]),
    ] {
        let dialects = [Dialect::Sealpost, Dialect::TrueSeal];
        assert_eq!(dialects.map(|dialect| refusal.code_in(dialect)), codes);
        assert_eq!(codes.map(|code| Refusal::from_body(&[code])), [refusal; 2]);
    }
}

#[test]
fn handshake_succeeds_only_with_the_same_prefix() {
    let (relay, mut rng) = (
        NoiseSecret::from_bytes([1; 32]),
        ChaCha20Rng::seed_from_u64(1),
    );
    for sent in Prefix::ALL {
        for expected in Prefix::ALL {
            let (_, record) = push_start(sent, &relay.public(), &mut rng).unwrap();
            let responder = ExpectPushHello::with_prefix(expected, &relay, &mut rng).unwrap();
            assert_eq!(
                responder.handle_hello(&record[2..]).is_ok(),
                sent == expected
            );
        }
    }
}

#[test]
fn announcement_round_trips_and_is_hidden_from_old_devices() {
    let key = NoiseSecret::from_bytes([1; 32]).public();
    for token in [None, Some((key, MemberToken::from_bytes([2; 32])))] {
        let mut announcement = MemberAnnouncement::new(key, DeviceName::of_phone("Anna").unwrap());
        announcement.member_token = token;
        let message = ControlMessage::Announcement(announcement);
        let bytes = message.encode_with_id([3; APP_MESSAGE_ID_BYTES]);
        assert_eq!(ControlMessage::decode(&bytes), Some(message));
        let kind = AppMessage::decode(&bytes).unwrap().kind;
        assert!(matches!(kind, AppMessageKind::GroupName { name, .. } if name.is_empty()));
    }
}

#[test]
fn text_survives_a_group_name_and_an_invalid_via() {
    let id = [&[0x0a, 16], [3; APP_MESSAGE_ID_BYTES].as_slice()].concat();
    let text = b"\x12\x02hi".as_slice();
    for other in [
        b"\x1a\x01a".as_slice(),
        b"\x1a\x00",
        b"\x1a\x01\xff",
        b"\x4a\x01\xff",
    ] {
        for bytes in [[&id, text, other].concat(), [&id, other, text].concat()] {
            let kind = AppMessage::decode(&bytes).unwrap().kind;
            assert_eq!(kind, AppMessageKind::Text("hi".to_owned()));
        }
    }
}

#[test]
fn envelope_version_above_32_bits_is_newer() {
    let version_2_pow_32_plus_1 = [0x38, 0x81, 0x80, 0x80, 0x80, 0x10];
    let received = Received::decode(&version_2_pow_32_plus_1);
    assert!(matches!(
        received,
        Ok(Received::Newer { version: u32::MAX })
    ));
}
