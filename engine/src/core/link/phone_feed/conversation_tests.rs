//! Details in the feed, checks, and a phone's requests about messages.

use std::collections::BTreeMap;

use proptest::prelude::*;
use sealpost_protocol::limit::LINK_BODY_BYTES_MAX;
use sealpost_protocol::link::feed::{
    Annotated, Annotations, Conversation, ConversationAnswer, ConversationRequest, Details,
    FromDesktop, Quote, TextPart,
};
use sealpost_protocol::link::payload::PayloadId;
use serde_json::json;

use super::tests::{plain, row};
use super::*;

fn edited(position: u64) -> Details {
    let mut details = Details::default();
    (details.position, details.edited) = (position, true);
    details
}

#[test]
fn tag_is_zero_for_a_plain_message_and_follows_edits_and_quotes() {
    let of = |text: &str, details: &Details| tag(&message(&row(3, text)), None, details);
    let quoting = |text: Option<&str>| {
        let (mut details, mut quote) = (Details::default(), Quote::default());
        quote.text = text.map(str::to_owned);
        details.quote = Some(quote);
        details
    };
    let mut tags = vec![
        of("a", &Details::default()),
        of("a", &edited(3)),
        of("b", &edited(3)),
        of("a", &quoting(Some("secret"))),
        of("a", &quoting(None)),
    ];
    assert_eq!(tags[0], 0);
    tags.sort_unstable();
    tags.dedup();
    assert_eq!(tags.len(), 5);
}

#[test]
fn check_names_gone_and_changed_messages_and_new_predecessors() {
    let held = held(&[(2, 0), (1, 5), (1, 0), (6, 0), (1, 0)]);
    let stored = BTreeMap::from([
        (3, Current::new(6, None)),
        (4, Current::new(0, Some(3))),
        (10, Current::new(0, Some(9))),
        (11, Current::new(0, Some(10))),
    ]);
    let expected = ConversationAnswer::Checked {
        group: "g".to_owned(),
        revision: 1,
        differing: vec![(2, None), (1, Some(6))],
        gaps: vec![10],
    };
    assert_eq!(checked("g", 1, &held, &stored), expected);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn answer_to_any_check_fits_a_link_body(bits in 0_u32..64, count in 0_usize..10_000) {
        let held = held(&vec![(1 << bits, 0); count]);
        let answer = checked("g", u32::MAX, &held, &BTreeMap::new());
        prop_assert!(answer.encode().len() <= LINK_BODY_BYTES_MAX);
    }

    #[test]
    fn tail_fits_with_its_conversation_and_the_details_of_its_messages(
        lengths in proptest::collection::vec(0_usize..20_000, 1..22),
    ) {
        let rows: Vec<_> = (1..).zip(lengths).map(|(at, length)| row(at, &"x".repeat(length))).collect();
        let (mut annotations, mut conversation) = (Annotations::default(), Conversation::default());
        conversation.outdated = vec!["\"".repeat(64); 31];
        annotations.conversation = Some(conversation);
        annotations.details = rows.iter().map(|row| edited(row.position)).collect();
        let tail = annotated_tail("g", &rows, &annotations);
        prop_assert!(tail.encode().len() <= BODY_BYTES_MAX);
        let FromDesktop::Tail { messages, .. } = &tail.body else { unreachable!() };
        let details = tail.annotations.details.iter().map(|details| details.position);
        prop_assert!(!messages.is_empty() && messages.iter().map(|one| one.position).eq(details));
        prop_assert!(tail.annotations.conversation.is_some());
    }
}

#[test]
fn forgotten_messages_are_not_handed_to_the_link() {
    let mut feed = PhoneFeed::default();
    for group in ["a", "b"] {
        feed.offer_tail(group, &plain(&tail(group, &[row(9, "new")])));
        feed.note_changed(group, message(&row(3, "old")), &Annotations::default());
    }
    feed.forget_messages("a");
    let mut keys = Vec::new();
    while let Some(outgoing) = feed.next() {
        feed.handle_handed(&outgoing, PayloadId::from_bytes([1; 16]));
        keys.push(outgoing.key);
    }
    assert_eq!(keys, ["tail:b", "changed:b"]);
}

#[test]
fn bodies_with_messages_or_thumbnails_name_their_group() {
    let rows = [row(1, "a")];
    let thumbnail = json!({ "type": "thumbnail", "group": "g", "transfer": "", "jpeg": "" });
    for body in [
        Annotated::new(tail("g", &rows), Annotations::default()).encode(),
        history("g", "r", &rows).encode(),
        changed("g", &[message(&rows[0])]).encode(),
        thumbnail.to_string().into_bytes(),
        TextPart::new("g", 1, 0, 0, Some("a")).encode(),
    ] {
        assert_eq!(content_group(&body).as_deref(), Some("g"));
    }
    let answer = checked("g", 1, &BTreeMap::new(), &BTreeMap::new());
    assert_eq!(content_group(&answer.encode()), None);
    assert_eq!(content_group(&tail("g", &[]).encode()), None);
}

#[test]
fn requests_reach_only_shared_groups_and_need_a_text() {
    let judged = |text: &str, standing| {
        let body = json!({ "type": "edit", "group": "g", "position": 3, "text": text });
        let request = ConversationRequest::decode(body.to_string().as_bytes()).unwrap();
        judge(&request, |_| standing)
    };
    assert_eq!(judged("a", Standing::Shared), Verdict::Do);
    assert_eq!(judged("a", Standing::Closed), Verdict::Wait);
    for (text, standing, refusal) in [
        (" \n", Standing::Shared, Refusal::Empty),
        ("a", Standing::NotShared, Refusal::NotShared),
        ("a", Standing::Gone, Refusal::GroupGone),
    ] {
        assert_eq!(judged(text, standing), Verdict::Refuse(refusal));
    }
}
