use proptest::prelude::*;

use super::*;
use crate::app_message::{AppMessage, AppMessageKind};
use crate::control_message::ControlMessage;
use crate::limit::{RECEIPT_RANGES_MAX, TEXT_BYTES_MAX};
use crate::name::DeviceName;

const ID: AppMessageId = [0xab; 16];
const TARGET: MessageRef = MessageRef {
    author: SigningPublic::from_bytes([7; 32]),
    id: [0xcd; 16],
};

fn text(text: &str) -> AppMessage {
    AppMessage {
        id: ID,
        kind: AppMessageKind::Text(text.to_owned()),
        via: DeviceName::of_phone("Moto"),
    }
}

fn attributes() -> Attributes {
    Attributes {
        serial: Some(Serial::after((4, 0x0403_0201))),
        reply_to: Some(TARGET),
        lifetime_s: Some(300),
        ..Attributes::default()
    }
}

fn reaction(emoji: &str) -> Action {
    Action::React {
        target: TARGET,
        emoji: Some(emoji.to_owned()),
    }
}

fn receipt(ranges: Vec<CounterRange>) -> ReceiptMessage {
    ReceiptMessage::Receipt(Receipt {
        ranges,
        read: 2,
        request: None,
    })
}

const fn range(first: u64, last: u64) -> CounterRange {
    CounterRange {
        first,
        last,
        checksum: 0x0403_0201,
    }
}

fn assert_ignored_by_old_devices(body: &[u8]) {
    let empty = AppMessageKind::GroupName {
        name: String::new(),
        version: 0,
    };
    assert_eq!(AppMessage::decode(body).unwrap().kind, empty);
    assert_eq!(ControlMessage::decode(body), None);
}

#[test]
fn encoding_matches_the_documented_bytes() {
    let (id, target) = (hex::encode(ID), hex::encode(TARGET.id));
    let author = hex::encode(TARGET.author.as_bytes());
    let expected = format!("6a0708051501020304 72340a20{author}1210{target} 78ac02");
    assert_eq!(
        hex::encode(attributes().add_to(&[])),
        expected.replace(' ', "")
    );
    let deletion = Action::Delete { id: TARGET.id }.to_body(ID);
    assert_eq!(hex::encode(deletion), format!("0a10{id}920110{target}1a00"));
    let receipt = receipt(vec![range(1, 5)]).to_body(ID);
    let expected = format!("0a10{id}320d0a09080110051d0102030410021a00");
    assert_eq!(hex::encode(receipt), expected);
}

#[test]
fn attributes_leave_the_text_as_it_is() {
    let body = attributes().add_to(&text("hi").encode());
    assert_eq!(AppMessage::decode(&body), Ok(text("hi")));
    assert_eq!(Attributes::of_body(&body), attributes());
    assert_eq!(
        Attributes::of_body(&text("hi").encode()),
        Attributes::default()
    );
}

#[test]
fn lifetimes_are_clamped() {
    for (sent, read) in [(1, LIFETIME_S_MIN), (u32::MAX, LIFETIME_S_MAX)] {
        let lifetime_s = Some(sent);
        let body = Attributes {
            lifetime_s,
            ..attributes()
        }
        .add_to(&[]);
        assert_eq!(Attributes::of_body(&body).lifetime_s, Some(read));
        let timer = Action::of_body(&Action::SetTimer { lifetime_s }.to_body(ID));
        let lifetime_s = Some(read);
        assert_eq!(timer, Some(Action::SetTimer { lifetime_s }));
    }
}

#[test]
fn actions_round_trip_and_old_devices_ignore_them() {
    let (target, id) = (TARGET, TARGET.id);
    for action in [
        reaction("👍"),
        Action::React {
            target,
            emoji: None,
        },
        Action::Edit {
            id,
            text: "new".to_owned(),
        },
        Action::Delete { id },
        Action::SetTimer {
            lifetime_s: Some(60),
        },
        Action::SetTimer { lifetime_s: None },
    ] {
        let body = attributes().add_to(&action.to_body(ID));
        assert_eq!(Action::of_body(&body), Some(action));
        assert_ignored_by_old_devices(&body);
        // If a body has both a text and an action, the action is ignored.
        assert_eq!(Action::of_body(&[body, text("hi").encode()].concat()), None);
    }
}

#[test]
fn receipts_round_trip_within_their_limits() {
    let request = ReceiptMessage::Request(ReceiptRequest {
        counter: 0,
        sequence: 0,
    });
    for message in [receipt(vec![range(1, 1); RECEIPT_RANGES_MAX]), request] {
        let body = message.to_body(ID);
        assert_eq!(ReceiptMessage::of_body(&body), Some(message));
        assert_ignored_by_old_devices(&body);
    }
    for ranges in [
        vec![range(1, 1); RECEIPT_RANGES_MAX + 1],
        vec![range(0, 1)],
        vec![range(2, 1)],
        vec![range(1, u64::MAX)],
    ] {
        assert_eq!(ReceiptMessage::of_body(&receipt(ranges).to_body(ID)), None);
    }
}

#[test]
fn a_reaction_is_exactly_one_emoji() {
    let scotland = "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}";
    for emoji in [
        "👍",
        "👍🏽",
        "❤️",
        "❤",
        "🇩🇪",
        "1️⃣",
        "👩🏻‍❤️‍💋‍👨🏼",
        scotland,
        "\u{1faff}",
    ] {
        assert!(is_emoji(emoji), "{emoji}");
    }
    let long = format!("👍{}", "\u{fe0f}".repeat(30));
    for text in [
        "",
        "1",
        "+1",
        "ok",
        "👍👍",
        "👍 ",
        "\u{200d}",
        "\u{202e}👍",
        "é",
        &long,
    ] {
        assert!(!is_emoji(text), "{text}");
    }
    assert_eq!(Action::of_body(&reaction("<b>").to_body(ID)), None);
}

#[test]
fn an_edit_changes_only_text_and_version() {
    let body = attributes().add_to(&text("old").encode());
    let edited = with_text(&body, "new", 9).unwrap();
    assert_eq!(AppMessage::decode(&edited), Ok(text("new")));
    let expected = Attributes {
        version: 9,
        ..attributes()
    };
    assert_eq!(Attributes::of_body(&edited), expected);
    assert_eq!(with_text(&body, &"n".repeat(TEXT_BYTES_MAX), 9), None);
    assert_eq!(with_text(&reaction("👍").to_body(ID), "new", 9), None);
}

proptest! {
    #[test]
    fn decoding_never_panics(fields in proptest::collection::vec(any::<u8>(), 0..80)) {
        let body = hidden_body(ID, &fields);
        let _ = (Attributes::of_body(&body), Action::of_body(&body));
        let _ = (ReceiptMessage::of_body(&body), with_text(&body, "new", 1));
    }
}
