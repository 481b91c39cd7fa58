//! Attributes, actions and receipts (`docs/wire/conversation.md`).

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::conversation::{
    Action, Attributes, CounterRange, MessageRef, Receipt, ReceiptMessage, Serial, with_text,
};
use sealpost_protocol::key::SigningPublic;

/// What is decoded survives its own encoding, and hides no text. An edit changes only the text and
/// the version.
pub(crate) fn run(bytes: &[u8]) {
    let mut attributes = Attributes::of_body(bytes);
    assert_eq!(Attributes::of_body(&attributes.add_to(&[])), attributes);
    let is_text = matches!(
        AppMessage::decode(bytes).map(|message| message.kind),
        Ok(AppMessageKind::Text(_))
    );
    if let Some(action) = Action::of_body(bytes) {
        assert!(!is_text);
        assert_eq!(Action::of_body(&action.to_body([0; _])), Some(action));
    }
    if let Some(message) = ReceiptMessage::of_body(bytes) {
        assert!(!is_text);
        assert_eq!(
            ReceiptMessage::of_body(&message.to_body([0; _])),
            Some(message)
        );
    }
    if let Some(edited) = with_text(bytes, "new", 9) {
        attributes.version = 9;
        assert!(is_text);
        assert_eq!(Attributes::of_body(&edited), attributes);
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let (author, id) = (SigningPublic::from_bytes([9; 32]), [7; _]);
    let target = MessageRef { author, id };
    let mut attributes = Attributes::default();
    attributes.serial = Some(Serial::after((4, 5)));
    (attributes.reply_to, attributes.lifetime_s) = (Some(target), Some(60));
    let mut receipt = Receipt::default();
    receipt.ranges.push(CounterRange {
        first: 1,
        last: 5,
        checksum: 6,
    });
    let (kind, emoji) = (AppMessageKind::Text("hi".to_owned()), Some("👩‍💻".to_owned()));
    let bodies = [
        AppMessage {
            id,
            kind,
            via: None,
        }
        .encode(),
        Action::React { target, emoji }.to_body(id),
        Action::Edit {
            id,
            text: "new".to_owned(),
        }
        .to_body(id),
        Action::Delete { id }.to_body(id),
        Action::SetTimer { lifetime_s: None }.to_body(id),
        ReceiptMessage::Receipt(receipt).to_body(id),
    ];
    bodies.iter().map(|body| attributes.add_to(body)).collect()
}
