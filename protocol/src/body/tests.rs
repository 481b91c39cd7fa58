use super::*;
use crate::control_message::DeviceInfo;
use crate::conversation::{Receipt, Serial, hidden_body};
use crate::key::SigningPublic;
use crate::transfer::tests::offers::{album, offer_of};

const ID: [u8; 16] = [7; 16];

fn plain(kind: AppMessageKind) -> Vec<u8> {
    AppMessage {
        id: ID,
        kind,
        via: None,
    }
    .encode()
}

fn offer() -> FileOffer {
    offer_of(album()).unwrap().0
}

/// One body of each hidden kind, in their order of precedence.
fn hidden_kinds() -> [(Vec<u8>, BodyKind); 6] {
    let key = SigningPublic::from_bytes([9; 32]);
    let control = ControlMessage::DeviceInfo(DeviceInfo::new(None, ["Pixel"]));
    let receipt = ReceiptMessage::Receipt(Receipt::default());
    let action = Action::Delete { id: [8; 16] };
    let notice = HistoryNotice::listing(key, key, &[(ID, 0)]).next().unwrap();
    [
        (control.encode_with_id(ID), BodyKind::Control(control)),
        (receipt.to_body(ID), BodyKind::Receipt(receipt)),
        (action.to_body(ID), BodyKind::Action(action)),
        (
            offer().to_hidden_body(ID),
            BodyKind::HistoryOffer(offer().into()),
        ),
        (notice.to_body(ID), BodyKind::HistoryNotice(notice)),
        (hidden_body(ID, &[0xf8, 0x07, 1]), BodyKind::UnknownHidden),
    ]
}

#[test]
fn every_kind_decodes_as_itself_with_its_id_and_attributes() {
    let (name, version) = (|| "Home".to_owned(), 3);
    let others = [
        (plain(AppMessageKind::Text(name())), BodyKind::Text(name())),
        (offer().to_body(ID, None), BodyKind::Files(offer().into())),
        (
            plain(AppMessageKind::Unknown { number: 99 }),
            BodyKind::Unknown,
        ),
        (
            plain(AppMessageKind::GroupName {
                name: name(),
                version,
            }),
            BodyKind::GroupName {
                name: name(),
                version,
            },
        ),
    ];
    let attributes = Attributes {
        serial: Some(Serial::after((4, 5))),
        ..Attributes::default()
    };
    for (case, (bytes, kind)) in others.into_iter().chain(hidden_kinds()).enumerate() {
        let body = Body::decode(&attributes.add_to(&bytes));
        assert_eq!(body.kind, kind, "case {case}");
        assert_eq!((body.id, body.attributes), (Some(ID), attributes));
        assert_eq!((kind.is_shown(), kind.is_hidden()), (case < 3, case > 3));
    }
}

#[test]
fn text_is_shown_whatever_stands_beside_it() {
    let text = plain(AppMessageKind::Text("hi".into()));
    for (hidden, _) in hidden_kinds() {
        let body = Body::decode(&[&text[..], &hidden].concat());
        assert_eq!(body.kind, BodyKind::Text("hi".into()));
    }
}

#[test]
fn body_with_two_hidden_kinds_has_the_one_that_takes_precedence() {
    for [(first, kind), (second, _)] in hidden_kinds().array_windows() {
        // An offer counts only directly after the id.
        let both = match kind {
            BodyKind::HistoryOffer(_) => [&first[..], second],
            _ => [&second[..], first],
        };
        assert_eq!(Body::decode(&both.concat()).kind, *kind);
    }
}

#[test]
fn bytes_of_another_format_are_unknown_and_have_no_id() {
    for bytes in [&b""[..], b"{\"on\":true}", b"\x0a\x01x\x12\x02hi"] {
        let body = Body::decode(bytes);
        assert_eq!((body.id, body.kind), (None, BodyKind::Unknown));
    }
}
