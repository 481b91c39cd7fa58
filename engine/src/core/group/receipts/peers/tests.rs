use sealpost_protocol::conversation::{Action, Attributes, CounterRange};

use super::*;
use crate::core::group::tests::rig::{Rig, START_MS, context, take_writes};
use crate::core::timing::RECEIPT_DELAY_MS;

/// Returns a device of a group of two, and the other member.
fn pair() -> (Context, Peers, DeviceKeys) {
    let cx = context(2);
    let (mut peers, member) = (Peers::default(), cx.members.other_keys()[0]);
    peers.follow_members(&cx.members);
    (cx, peers, member)
}

fn first_message() -> Body {
    let mut attributes = Attributes::default();
    attributes.serial = Some(Serial::after((0, 0)));
    let action = Action::SetTimer { lifetime_s: None };
    Body::decode(&attributes.add_to(&action.to_body([1; _])))
}

#[test]
fn state_is_saved_when_a_member_joins_and_deleted_when_it_is_gone() {
    let (mut cx, mut peers, _) = pair();
    peers.save(&mut cx.step);
    peers.follow_members(&cx.members);
    peers.save(&mut cx.step);
    peers.follow_members(&Members::default());
    peers.save(&mut cx.step);
    assert!(matches!(
        cx.step.changes[..],
        [Change::PeerSaved(_, Some(_)), Change::PeerSaved(_, None)]
    ));
}

#[test]
fn stored_message_is_confirmed_after_the_delay_unless_receipts_are_off() {
    for (receipts, count) in [(Receipts::Delivery, 1), (Receipts::Off, 0)] {
        let (cx, mut peers, member) = pair();
        peers.handle_stored(&member.signing, &first_message(), true, START_MS);
        let due_ms = START_MS + RECEIPT_DELAY_MS;
        assert_eq!(peers.next_wakeup(&cx, &[member]), Some(due_ms));
        assert_eq!(peers.next_wakeup(&cx, &[]), None);
        let mut take = |now_ms| peers.take_due(&cx, &member, receipts, now_ms).count();
        assert_eq!([due_ms - 1, due_ms, due_ms].map(&mut take), [0, count, 0]);
    }
}

#[test]
fn serials_count_up_and_defer_receipts_without_a_handler() {
    let (mut cx, mut peers, _) = pair();
    peers.count(Some((4, 9)));
    peers.count(None);
    assert_eq!(peers.next_serial(&cx), Some(Serial::after((4, 9))));
    cx.inbox.set_handler(false);
    assert!(peers.next_serial(&cx).unwrap().defers_receipt);
    assert_eq!(peers.next_serial(&context(1)), None);
}

#[test]
fn receipt_for_messages_that_the_store_does_not_know_confirms_nothing() {
    let (mut cx, mut peers, member) = pair();
    peers.count(Some((1, 9)));
    let mut receipt = Receipt::default();
    receipt.ranges.push(CounterRange {
        first: 1,
        last: 1,
        checksum: 9,
    });
    let store = Rig::new(9, "restored").store;
    let lost = peers.handle_receipt(&mut cx, &member, (1, receipt), START_MS, &store);
    assert_eq!(lost, Ok(Vec::new()));
    assert!(take_writes(&mut cx).is_empty());
}
