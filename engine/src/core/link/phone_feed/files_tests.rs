//! File messages in the feed, and a phone's requests about files.

use proptest::prelude::*;
use sealpost_protocol::link::feed::{Annotated, Annotations, FileState, Files, FromDesktop};
use sealpost_protocol::link::payload::PayloadId;
use sealpost_protocol::transfer::{Entry, FileOffer, Listing, TransferAccess, TransferSeed};
use sealpost_testkit::tier::by_tier;
use serde_json::json;

use super::tests::row;
use super::*;

fn offer(name: &str, caption: &str) -> FileOffer {
    let entry = Entry {
        parent: None,
        name: name.to_owned(),
        size: Some(1),
        modified_s: 0,
    };
    let listing = Listing::new(vec![entry; 70]).unwrap();
    let access = TransferAccess::new(&TransferSeed::from_bytes([1; 32]), 1, 70).unwrap();
    let mut offer = FileOffer::new(access, &listing, 0);
    offer.caption = caption.to_owned();
    offer
}

fn with_files(files: Vec<Files>) -> Annotations {
    let mut all = Annotations::default();
    all.files = files;
    all
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(by_tier(16, 256)))]

    #[test]
    fn body_fits_and_has_the_files_of_exactly_its_messages(
        captions in proptest::collection::vec((prop_oneof![Just("x"), Just("\u{1}")], 0_usize..8192), 1..8),
    ) {
        let offers = captions.iter().map(|(text, count)| offer(&"手".repeat(300), &text.repeat(*count)));
        let (rows, files): (Vec<_>, Vec<_>) = (1..).zip(offers).map(|(at, offer)| {
            (row(at, &offer.summary()), Files::new(at, &offer, FileState::Ready))
        }).unzip();
        let all = with_files(files);
        for body in [annotated_tail("g", &rows, &all), annotated_history("g", "r", &rows, &all)] {
            prop_assert!(body.encode().len() <= BODY_BYTES_MAX);
            let (FromDesktop::Tail { messages, .. } | FromDesktop::Page { messages, .. }) = &body.body else {
                unreachable!()
            };
            prop_assert!(!messages.is_empty());
            let positions = messages.iter().map(|message| message.position);
            prop_assert!(positions.eq(body.annotations.files.iter().map(|files| files.position)));
        }
    }
}

#[test]
fn older_message_is_sent_again_only_when_its_transfer_changes() {
    let mut feed = PhoneFeed::default();
    let mut note = |state| {
        let all = with_files(vec![Files::new(3, &offer("a", ""), state)]);
        feed.note_changed("g", message(&row(3, "a")), &all);
        let outgoing = feed.next()?;
        feed.handle_handed(&outgoing, PayloadId::from_bytes([1; 16]));
        Some(Annotated::decode(&outgoing.body)?.annotations.files[0].state)
    };
    assert_eq!(note(FileState::Offered), Some(FileState::Offered));
    assert_eq!(note(FileState::Offered), None);
    assert_eq!(note(FileState::Expired), Some(FileState::Expired));
}

#[test]
fn file_requests_reach_only_shared_groups() {
    let offer =
        json!({ "type": "offerFiles", "group": "g", "seed": "", "listing": "", "caption": "" });
    let cancel = json!({ "type": "cancelFiles", "group": "g", "transfer": "A".repeat(43) });
    let thumbnail = json!({ "type": "thumbnail", "group": "g", "position": 3 });
    let read = |body: &serde_json::Value, standing| {
        read_files(body.to_string().as_bytes(), |_| standing).map(|(_, action)| action)
    };
    assert!(read(&offer, Standing::Shared) == Ok(FileAction::RefuseMalformed));
    assert!(read(&offer, Standing::NotShared) == Err(Action::Refuse(Refusal::NotShared)));
    assert!(read(&offer, Standing::Gone) == Err(Action::Refuse(Refusal::GroupGone)));
    for request in [&cancel, &thumbnail] {
        assert!(read(request, Standing::Shared).is_ok());
        assert!(read(request, Standing::Closed) == Err(Action::Wait));
        assert!(read(request, Standing::NotShared) == Err(Action::Nothing));
    }
    let text = json!({ "type": "text", "group": "g", "text": "hi" });
    assert!(matches!(
        read(&text, Standing::Shared),
        Err(Action::Send { .. })
    ));
}
