//! Receipts, timers, renames and offers of a history, against members that don't follow the rules.
//! The receipt simulation covers those that do.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::conversation::{
    Action, Attributes, CounterRange, HistoryNotice, MessageRef, Receipt, ReceiptMessage,
    ReceiptRequest,
};
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::transfer::{Entry, FileOffer, Listing, TransferAccess, TransferSeed};

use super::pins::deliver_sync;
use crate::core::group::conversation::{
    ConversationError, MissedAction, Options, PassedMessages, Receipts,
};
use crate::core::group::message::{DeliveryState, MessageHandle};
use crate::core::group::step::{Change, Effect};
use crate::core::group::tests::rig::{Announces, Post, Rig, SECOND_MS, START_MS, issues, pushes};
use crate::core::timing::{RECEIPT_PROBES_MAX, RECEIPT_REQUEST_MAX_MS, RESEND_ATTEMPTS_MAX};

fn compose(rig: &mut Rig) {
    let body = AppMessage::new(AppMessageKind::Text("hi".to_owned()), &mut rig.rng).encode();
    rig.device.handle_compose(body, None, rig.now_ms).unwrap();
}

pub(super) fn offer() -> FileOffer {
    let entry = Entry {
        parent: None,
        name: "history".to_owned(),
        size: Some(1),
        modified_s: 0,
    };
    let access = TransferAccess::new(&TransferSeed::from_bytes([1; 32]), 1, 70).unwrap();
    FileOffer::new(access, &Listing::new(vec![entry]).unwrap(), 0)
}

/// Delivers a body from the device `from` to device 0.
fn deliver(post: &mut Post, from: usize, sequence: u64, body: &[u8]) -> Vec<Effect> {
    let [to, from] = post.rigs.get_disjoint_mut([0, from]).unwrap();
    deliver_sync(from, to, START_MS + 1_000 + sequence, body)
}

/// Makes every member claim to have the copies that device 0 keeps. Only then does a receipt cause
/// a resend. No time passes, so that no member sends a true receipt.
fn confirm_without_receipts(post: &mut Post) {
    let (rig, members) = post.rigs.split_first_mut().unwrap();
    let answer = CopyControl::Answer {
        handled: rig.store.bodies.keys().copied().collect(),
        missing: Vec::new(),
    };
    let body = ControlMessage::Copies(answer).encode(&mut rig.rng);
    for member in members {
        let envelope = rig.new_envelope_from(&member.store.secrets, MessageTag::Sync, &body);
        rig.deliver(&envelope);
    }
    assert!(rig.store.entries.is_empty());
}

fn receipt(ranges: Vec<CounterRange>, counter: u64) -> Vec<u8> {
    let request = Some(ReceiptRequest {
        counter,
        sequence: u64::MAX,
    });
    let receipt = Receipt {
        ranges,
        request,
        ..Receipt::default()
    };
    ReceiptMessage::Receipt(receipt).to_body([1; 16])
}

#[test]
fn a_receipt_for_a_counter_from_before_a_restore_confirms_nothing() {
    let mut post = Post::group(2);
    let backup = post.rigs[0].store.clone();
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    let (checksum, _) = post.rigs[0].store.counted[&1];
    let old = CounterRange {
        first: 1,
        last: 1,
        checksum,
    };

    post.rigs[0].store = backup;
    post.rigs[0].restart_online();
    compose(&mut post.rigs[0]);
    post.rigs[0].drain();
    deliver(&mut post, 1, 1, &receipt(vec![old], 0));
    assert!(post.rigs[0].store.delivered.is_empty());

    let (checksum, _) = post.rigs[0].store.counted[&1];
    deliver(
        &mut post,
        1,
        2,
        &receipt(vec![CounterRange { checksum, ..old }], 0),
    );
    assert_eq!(post.rigs[0].store.delivered.len(), 1);
}

#[test]
fn a_member_that_keeps_missing_a_message_gets_it_a_bounded_number_of_times() {
    let mut post = Post::group(2);
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    for sequence in 0..30 {
        confirm_without_receipts(&mut post);
        for push in pushes(&deliver(
            &mut post,
            1,
            sequence,
            &receipt(Vec::new(), u64::MAX),
        )) {
            let rig = &mut post.rigs[0];
            let stored = crate::core::group::step::PushOutcome::Stored;
            rig.device
                .handle_push_outcome(push.id, stored, rig.now_ms, &mut rig.rng);
            rig.drain();
        }
    }
    assert_eq!(
        post.rigs[0].store.resends.len(),
        RESEND_ATTEMPTS_MAX as usize
    );
}

/// The bodies that device 0 queues for a member that claims to have nothing.
fn resent_to(post: &mut Post, member: usize) -> Vec<Vec<u8>> {
    confirm_without_receipts(post);
    deliver(post, member, 1, &receipt(Vec::new(), u64::MAX));
    let bodies = post.rigs[0]
        .store
        .bodies
        .values()
        .map(|(_, body)| body.clone());
    bodies.collect()
}

/// Three devices, of which the last has yet to join.
fn before_third_joins() -> Post {
    let mut post = Post::new(3);
    post.admit(0, 1);
    post
}

#[test]
fn only_deletions_are_resent_from_before_a_member_joined() {
    let mut post = before_third_joins();
    let rig = &mut post.rigs[0];
    compose(rig);
    rig.drain();
    let (row, author) = (rig.store.rows[&1].clone(), rig.device.keys().signing);
    let target = MessageRef {
        author,
        id: row.app_id.unwrap(),
    };
    let audience = rig
        .device
        .members()
        .iter()
        .map(|of| of.keys.signing)
        .collect();
    rig.device
        .handle_edit(&audience, target, &row.body, "new".to_owned(), START_MS)
        .unwrap();
    let handle = MessageHandle {
        position: 9,
        ids: Vec::new(),
        body: Vec::new(),
        failed: Vec::new(),
        has_left: true,
    };
    let id = [5; 16];
    rig.device
        .handle_delete_for_everyone(MessageRef { author, id }, &handle, START_MS)
        .unwrap();
    rig.drain();
    post.restart(0);
    post.admit(0, 2);
    let resent: Vec<_> = resent_to(&mut post, 2)
        .iter()
        .map(|body| Action::of_body(body))
        .collect();
    assert_eq!(resent, [Some(Action::Delete { id })]);
}

#[test]
fn a_lost_history_is_offered_again_to_its_recipient_only() {
    let mut post = before_third_joins();
    post.admit(0, 2);
    let (joiner, body) = (post.rigs[2].device.me().id, offer().to_hidden_body([1; 16]));
    post.rigs[0]
        .device
        .handle_offer_history(&joiner, &body, 1, START_MS)
        .unwrap();
    post.run_until_idle(0);
    assert_eq!(resent_to(&mut post, 1).len(), 0);
    assert!(resent_to(&mut post, 2)[0].starts_with(&body));
}

/// Device 0 edits its first message.
fn edit_first(post: &mut Post) {
    let rig = &mut post.rigs[0];
    let (row, author) = (rig.store.rows[&1].clone(), rig.device.keys().signing);
    let target = MessageRef {
        author,
        id: row.app_id.unwrap(),
    };
    let recipients = rig
        .store
        .deliveries
        .keys()
        .filter(|(position, _)| *position == 1);
    let audience = recipients
        .filter_map(|(_, member)| member.signing_key())
        .collect();
    let edited = rig
        .device
        .handle_edit(&audience, target, &row.body, "new".to_owned(), START_MS);
    edited.unwrap();
}

#[test]
fn an_edit_is_sealed_only_for_the_recipients_of_its_message() {
    let mut post = before_third_joins();
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    post.admit(0, 2);
    edit_first(&mut post);
    let effects = post.rigs[0].drain();
    let sealed_for = pushes(&effects).into_iter().map(|push| push.recipient);
    assert_eq!(Vec::from_iter(sealed_for), [post.rigs[1].noise()]);
    assert_eq!(resent_to(&mut post, 2).len(), 0);
}

#[test]
fn a_missed_edit_from_before_a_member_joined_is_resent_if_it_is_lost() {
    let mut post = before_third_joins();
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    edit_first(&mut post);
    post.run_until_idle(0);
    post.admit(0, 2);
    let member = post.rigs[2].device.keys().signing;
    let rig = &mut post.rigs[0];
    // Puts the member in the audience, as a notice does in the real store.
    rig.store
        .deliveries
        .insert((1, member.member_id()), DeliveryState::Withdrawn);
    let edit = rig.store.counted[&2].1.body.clone();
    let (counter, body) = (2, Some(edit.clone()));
    rig.device.handle_missed(
        MissedAction {
            member,
            counter,
            body,
        },
        START_MS,
    );
    post.run_until_idle(0);
    assert_eq!(resent_to(&mut post, 2), [edit]);
}

#[test]
fn a_lost_history_notice_is_resent_to_its_author_only() {
    let mut post = Post::group(3);
    let [author, joiner] = [1, 2].map(|index| post.rigs[index].device.me().id);
    let mut passed = PassedMessages::default();
    passed.add(author.as_str(), &offer().to_hidden_body([1; 16]));
    post.rigs[0]
        .device
        .handle_passed_on(&joiner, &passed, START_MS)
        .unwrap();
    post.run_until_idle(0);
    assert_eq!(resent_to(&mut post, 2).len(), 0);
    assert!(HistoryNotice::of_body(&resent_to(&mut post, 1)[0]).is_some());
}

#[test]
fn resending_begins_with_the_first_message_after_receipts_are_switched_on() {
    for (second, resent) in [(Receipts::Off, 0), (Receipts::Delivery, 1)] {
        let mut post = Post::group(2);
        for receipts in [Receipts::Off, second] {
            post.rigs[1].device.handle_receipts(receipts);
            post.run_until_idle(1);
            compose(&mut post.rigs[0]);
            post.run_until_idle(0);
        }
        post.restart(0);
        assert_eq!(resent_to(&mut post, 1).len(), resent);
    }
}

#[test]
fn a_member_that_was_offline_until_its_first_announcement_is_resent_what_it_lost() {
    let mut post = Post::group_of(&[Announces::Everything, Announces::Nothing]);
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    for _ in 0..=RECEIPT_PROBES_MAX {
        post.rigs[0].advance(RECEIPT_REQUEST_MAX_MS);
    }
    post.upgrade(1);
    assert_eq!(resent_to(&mut post, 1).len(), 1);
}

#[test]
fn receipts_queue_nothing_more_while_resent_copies_wait() {
    let mut post = Post::group(2);
    compose(&mut post.rigs[0]);
    post.run_until_idle(0);
    confirm_without_receipts(&mut post);
    for sequence in 0..3 {
        deliver(&mut post, 1, sequence, &receipt(Vec::new(), u64::MAX));
        assert_eq!(post.rigs[0].store.bodies.len(), 1);
    }
}

#[test]
fn a_member_that_missed_the_timer_gets_it_when_it_first_announces_itself_or_writes() {
    let mut post = Post::group_of(&[Announces::Everything, Announces::Nothing]);
    post.rigs[0]
        .device
        .handle_set_timer(Some(60), START_MS)
        .unwrap();
    post.run_until_idle(0);
    post.rigs[1].store.conversation.options = Options::default();
    post.upgrade(1);
    assert_eq!(post.rigs[1].device.options().lifetime_s, Some(60));

    post.rigs[1].store.conversation.options = Options::default();
    post.restart(1);
    compose(&mut post.rigs[1]);
    post.run_until_idle(1);
    assert_eq!(post.rigs[1].device.options().lifetime_s, Some(60));
}

#[test]
fn concurrent_timers_converge_and_no_member_can_take_the_last_version() {
    let mut post = Post::group(2);
    for (index, seconds) in [(0, 60), (1, 30)] {
        post.rigs[index]
            .device
            .handle_set_timer(Some(seconds), START_MS)
            .unwrap();
    }
    post.run_until_idle(0);
    let timers = |post: &Post| [0, 1].map(|index| post.rigs[index].device.options().lifetime_s);
    assert_eq!(timers(&post), [Some(60); 2]);

    let mut attributes = Attributes::default();
    attributes.version = u64::MAX;
    let body = attributes.add_to(
        &Action::SetTimer {
            lifetime_s: Some(5),
        }
        .to_body([1; 16]),
    );
    assert_eq!(issues(&deliver(&mut post, 1, 1, &body)), []);
    assert_eq!(timers(&post), [Some(60); 2]);
}

#[test]
fn a_history_is_accepted_once_and_only_from_the_admitter() {
    let mut post = Post::new(3);
    post.pair(1, 2);
    post.pair(1, 0);
    let mut attributes = Attributes::default();
    attributes.history_messages = Some(1);
    let body = attributes.add_to(&offer().to_hidden_body([1; 16]));
    let mut is_accepted = |from: usize, sequence: u64| {
        let [to, from] = post.rigs.get_disjoint_mut([0, from]).unwrap();
        let envelope = to.wrapper_from(
            &from.store.secrets,
            START_MS + SECOND_MS + sequence,
            to.now_ms,
            &body,
        );
        to.device.handle_deliver(to.session, sequence, envelope);
        let changes = to.take_step().changes;
        let is_offered = changes
            .iter()
            .any(|change| matches!(change, Change::HistoryOffered(_)));
        to.store.commit(changes);
        to.restart_online();
        is_offered
    };
    assert_eq!(
        [is_accepted(2, 1), is_accepted(1, 2), is_accepted(1, 3)],
        [false, true, false]
    );
}

#[test]
fn a_rename_reaches_the_members_unless_the_name_is_taken() {
    let mut post = Post::group(3);
    let device = &mut post.rigs[1].device;
    assert_eq!(
        device.handle_rename("Device 2", START_MS),
        Err(ConversationError::NameTaken)
    );
    device.handle_rename("Kitchen", START_MS).unwrap();
    post.run_until_idle(1);
    let key = post.rigs[1].device.keys().signing;
    for viewer in [0, 2] {
        assert_eq!(
            post.rigs[viewer]
                .device
                .cx
                .members
                .get(&key)
                .unwrap()
                .name
                .as_str(),
            "Kitchen"
        );
    }
    post.rigs[1].restart();
    assert_eq!(post.rigs[1].device.me().name.as_str(), "Kitchen");
}
