//! Messages written in a group of one, which are stored locally and never sent.

use sealpost_protocol::app_message::{AppMessage, AppMessageKind};
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::limit::{OUTBOX_LIFE_MS, SEQUENCE_MAX};
use sealpost_protocol::message_id::MessageId;

use super::pairing::open_window;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::message::MessageHandle;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{Change, Effect, OutboxKind, Step};
use crate::core::group::tests::rig::{Post, Rig, SECOND_MS, pushes};
use crate::core::status::{Status, StatusReason};

fn text(id: u8, text: &str) -> Vec<u8> {
    let kind = AppMessageKind::Text(text.to_owned());
    let via = None;
    let id = [id; 16];
    AppMessage { id, kind, via }.encode()
}

fn keep(rig: &mut Rig, body: &[u8]) -> MessageId {
    let kept = rig.device.handle_write(body.to_vec(), rig.now_ms);
    kept.expect("a group of one")
}

/// Whether a step queues a message of the app, or pushes anything.
fn leaves(step: &Step) -> bool {
    let is_sync = |change: &Change| match change {
        Change::OutboxMessageAdded(message, _) => matches!(message.kind, OutboxKind::Sync { .. }),
        Change::OutboxEntryAdded(_) => true,
        _ => false,
    };
    step.changes.iter().any(is_sync) || !pushes(&step.effects).is_empty()
}

#[test]
fn message_in_a_group_of_one_is_stored_but_never_queued() {
    let mut rig = Rig::new(1, "alone");
    rig.connect();
    let id = keep(&mut rig, &text(1, "milk"));
    // The message takes the fast path for sends, and needs no outbox rows.
    let step = rig.device.drain_sends().expect("what send leaves");
    assert!(!leaves(&step));
    let [Change::SequenceSaved(_), Change::MessageStored(row)] = step.changes.as_slice() else {
        panic!("{:?}", step.changes);
    };
    assert!(row.own && row.recipients.is_empty());
    assert_eq!((row.id, &row.author), (id, &rig.device.me().id));
    assert_eq!((row.app_id, row.sent_at_ms), (Some([1; 16]), rig.now_ms));
    let told = [Effect::TellMessageStored(id)];
    assert_eq!(format!("{:?}", step.effects), format!("{told:?}"));
    rig.store.commit(step.changes);
    assert_eq!(rig.device.status(), Status::NotJoined);
    for pause_ms in [0, 60 * SECOND_MS, OUTBOX_LIFE_MS + SECOND_MS] {
        assert!(pushes(&rig.advance(pause_ms)).is_empty());
    }
    assert!(rig.store.issues.is_empty() && rig.store.deliveries.is_empty());
    assert_eq!(rig.bodies(), [text(1, "milk")]);
}

#[test]
fn local_messages_survive_a_restart_without_reusing_sequence_numbers() {
    let mut rig = Rig::new(2, "alone");
    let mut ids = vec![keep(&mut rig, b"a"), keep(&mut rig, b"b")];
    rig.drain();
    let last = rig.store.sequence;
    rig.now_ms -= 60 * SECOND_MS;
    assert!(pushes(&rig.restart_online()).is_empty());
    assert!(rig.device.is_group_of_one());
    ids.push(keep(&mut rig, b"c"));
    // Simulate a crash before this step is committed.
    rig.take_step();
    rig.restart();
    assert_eq!(rig.bodies(), [b"a", b"b"]);
    ids.pop();
    ids.push(keep(&mut rig, b"d"));
    rig.drain();
    assert!(rig.store.sequence > last, "whatever the clock says");
    let stored: Vec<MessageId> = rig.store.rows.values().map(|row| row.id).collect();
    assert_eq!(stored, ids);
    assert_eq!(rig.store.repeats, 0);
}

#[test]
fn local_messages_are_not_sent_to_later_members() {
    let mut post = Post::new(3);
    for body in [text(1, "mine"), text(2, "also mine")] {
        keep(&mut post.rigs[0], &body);
        post.rigs[0].drain();
        post.rigs[0].restart();
        post.rigs[0].connect();
    }
    for joiner in [1, 2] {
        post.admit(0, joiner);
        post.confirm_copies();
        let queued = post.rigs[0].store.bodies.values();
        let syncs = queued.filter(|(message, _)| matches!(message.kind, OutboxKind::Sync { .. }));
        assert_eq!(syncs.count(), 0);
        let rig = &mut post.rigs[0];
        let sent = rig
            .device
            .handle_write(text(9 + u8::try_from(joiner).unwrap(), "ours"), rig.now_ms);
        let sent = sent.expect("a member");
        post.run_until_idle(0);
        let row = post.rigs[0].store.rows.values().find(|row| row.id == sent);
        assert_eq!(row.expect("stored").recipients.len(), joiner);
    }
    let rig = &mut post.rigs[0];
    rig.restart();
    rig.connect();
    rig.advance(OUTBOX_LIFE_MS + SECOND_MS);
    post.run_until_idle(0);
    assert_eq!(post.rigs[0].bodies().len(), 4);
    let (nine, ten) = (text(10, "ours"), text(11, "ours"));
    assert_eq!(post.rigs[1].bodies(), [nine, ten.clone()]);
    assert_eq!(post.rigs[2].bodies(), [ten]);
    // A retry can't send the local messages either, because they have no failed recipients.
    let rig = &mut post.rigs[0];
    let (position, row) = rig.store.rows.first_key_value().expect("kept");
    let handle = MessageHandle {
        position: *position,
        ids: vec![row.id],
        body: row.body.clone(),
        failed: Vec::new(),
        has_left: false,
    };
    let again = rig.device.handle_retry(handle.clone(), rig.now_ms);
    assert_eq!(again, Err(EngineError::MemberNotFound));
    rig.device.handle_delete_message(handle);
    assert!(!leaves(&rig.take_step()));
}

#[test]
fn newcomer_receives_new_messages_before_it_confirms_the_words() {
    let mut post = Post::new(2);
    keep(&mut post.rigs[0], &text(1, "before"));
    post.pair(0, 1);
    // The joiner hasn't confirmed the pairing words yet.
    let rig = &mut post.rigs[0];
    let written = rig.device.handle_write(text(2, "after"), rig.now_ms);
    written.expect("a member");
    post.run_until_idle(0);
    assert_eq!(post.rigs[1].bodies(), [text(2, "after")]);
}

#[test]
fn local_messages_are_refused_once_the_device_has_been_in_a_group() {
    type End = fn(&mut Post);
    let ends: [(End, StatusReason); 3] = [
        (
            |post| {
                let rig = &mut post.rigs[1];
                rig.device.handle_leave(rig.now_ms).expect("a member");
                post.run_until_idle(1);
            },
            StatusReason::Left,
        ),
        (
            |post| {
                let id = post.rigs[1].device.me().id;
                let rig = &mut post.rigs[0];
                rig.device
                    .handle_remove(&id, AddedServers::Drop, rig.now_ms)
                    .expect("a member");
                post.run_until_idle(0);
            },
            StatusReason::Removed,
        ),
        (
            |post| {
                let rig = &mut post.rigs[1];
                rig.device.handle_destroy(rig.now_ms).expect("a member");
                post.run_until_idle(1);
            },
            StatusReason::Destroyed,
        ),
    ];
    for (end, reason) in ends {
        let mut post = Post::group(2);
        for is_again in [false, true] {
            let rig = &mut post.rigs[1];
            assert!(!rig.device.is_group_of_one());
            if !is_again {
                rig.restart();
                rig.connect();
            }
        }
        end(&mut post);
        let rig = &mut post.rigs[1];
        for _ in 0..2 {
            let status = Status::NotJoined;
            assert_eq!(rig.device.status(), status, "{reason:?}");
            assert!(!rig.device.is_group_of_one(), "{reason:?}");
            let refused = Err(EngineError::NotMember { status });
            assert_eq!(rig.device.handle_write(b"x".to_vec(), rig.now_ms), refused);
            assert!(rig.take_step().is_empty());
            rig.restart();
        }
    }
}

#[test]
fn joiner_does_not_send_its_local_messages_to_the_group() {
    let mut post = Post::new(2);
    let kept = text(1, "mine");
    keep(&mut post.rigs[1], &kept);
    post.run_until_idle(1);
    // The device asks to join and then cancels.
    let token = open_window(&mut post.rigs[0]);
    let rig = &mut post.rigs[1];
    rig.device
        .handle_join(&token, rig.now_ms)
        .expect("another's");
    let status = Status::PendingJoin;
    let refused = Err(EngineError::NotMember { status });
    assert_eq!(rig.device.handle_write(kept.clone(), rig.now_ms), refused);
    let before = rig.device.me().id;
    // Advance the RNG, which would otherwise generate the device's original keys again.
    let _ = DeviceSecrets::generate(&mut rig.rng);
    rig.device.handle_cancel_join(&mut rig.rng);
    rig.drain();
    rig.restart();
    rig.connect();
    assert_ne!(rig.device.me().id, before, "it goes on under fresh keys");
    keep(rig, b"still alone");
    rig.drain();
    // The device asks again and is admitted.
    post.pair(0, 1);
    post.rigs[1].device.handle_confirm_words();
    post.run_until_idle(1);
    assert_eq!(post.rigs[1].device.status(), Status::Member);
    assert_eq!(post.rigs[1].bodies(), [kept, b"still alone".to_vec()]);
    assert_eq!(post.rigs[0].bodies(), Vec::<Vec<u8>>::new());
    let rig = &mut post.rigs[1];
    let written = rig.device.handle_write(text(3, "ours"), rig.now_ms);
    written.expect("a member");
    post.run_until_idle(1);
    assert_eq!(post.rigs[0].bodies(), [text(3, "ours")]);
}

#[test]
fn local_message_is_refused_if_too_large_or_sequence_numbers_ran_out() {
    let mut rig = Rig::new(7, "alone");
    rig.settings.max_payload_bytes = Some(9);
    rig.restart();
    let long = rig.device.handle_write(vec![0; 10], rig.now_ms);
    assert_eq!(long, Err(EngineError::PayloadTooLarge { max: 9 }));
    assert!(rig.take_step().is_empty());
    keep(&mut rig, &[0; 9]);
    rig.drain();
    rig.store.sequence = SEQUENCE_MAX;
    rig.restart();
    let used_up = StorageFault::SequenceExhausted;
    let refused = rig.device.handle_write(Vec::new(), rig.now_ms);
    assert_eq!(refused, Err(EngineError::Storage(used_up)));
    assert!(rig.take_step().is_empty());
}
