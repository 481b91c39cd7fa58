//! The cap on held blobs counts blobs on the relay, whatever their content.

use std::ops::Range;

use sealpost_protocol::limit::{HELD_BLOBS_MAX, RELAY_LIFE_MS_MAX};

use super::receiving::of_version;
use crate::core::group::issue::{DeliveryIssue, Unreadable};
use crate::core::group::tests::rig::{Rig, SECOND_MS, acknowledged, issues};

const CAP: u64 = HELD_BLOBS_MAX as u64;
const DAY_MS: u64 = 24 * 3_600 * SECOND_MS;

fn connected() -> Rig {
    let mut rig = Rig::new(1, "reader");
    rig.connect();
    rig
}

/// Delivers newer-version blobs under these ids; `content` gives each one's filler. Returns
/// the acknowledged ids, after checking that each was reported as dropped and no other was.
fn deliver(rig: &mut Rig, ids: Range<u64>, content: impl Fn(u64) -> u64) -> Vec<u64> {
    for id in ids {
        let envelope = of_version(2, content(id));
        rig.device.handle_deliver(rig.session, id, envelope);
    }
    let effects = rig.drain();
    let dropped = DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld);
    let reported = issues(&effects).into_iter().filter(|it| *it == dropped);
    let acknowledged = acknowledged(&effects);
    assert_eq!(reported.count(), acknowledged.len());
    assert!(rig.store.held.len() <= HELD_BLOBS_MAX);
    acknowledged
}

const fn identical(_id: u64) -> u64 {
    u64::MAX
}

const fn distinct(id: u64) -> u64 {
    id
}

#[test]
fn identical_blobs_each_count_against_the_cap() {
    let mut rig = connected();
    let acknowledged = deliver(&mut rig, 0..CAP + 200, identical);
    assert_eq!(acknowledged, Vec::from_iter(0..200));
    assert_eq!(rig.store.held.len(), 1, "the remaining copies keep the row");
}

#[test]
fn a_row_is_removed_with_the_last_copy_of_its_blob() {
    let mut rig = connected();
    deliver(&mut rig, 0..2, identical);
    let row = *rig.store.held.keys().next().expect("one row");
    assert_eq!(deliver(&mut rig, 2..CAP + 1, distinct), [0]);
    assert!(rig.store.held.contains_key(&row));
    assert_eq!(deliver(&mut rig, CAP + 1..CAP + 2, distinct), [1]);
    assert!(!rig.store.held.contains_key(&row));
}

#[test]
fn a_blob_redelivered_within_a_session_counts_once() {
    let mut rig = connected();
    for _ in 0..3 {
        assert!(deliver(&mut rig, 0..CAP, distinct).is_empty());
    }
}

#[test]
fn the_cap_holds_across_sessions_and_restarts() {
    for content in [identical, distinct] {
        let mut rig = connected();
        assert!(deliver(&mut rig, 0..CAP, content).is_empty());
        rig.connect();
        assert_eq!(deliver(&mut rig, 0..CAP + 1, content), [0]);
        rig.restart();
        rig.connect();
        assert_eq!(deliver(&mut rig, 1..CAP + 2, content), [1]);
    }
}

#[test]
fn a_lost_ack_drops_the_same_blob_again_and_no_other() {
    let mut rig = connected();
    for _ in 0..3 {
        assert_eq!(deliver(&mut rig, 0..CAP + 1, distinct), [0]);
        rig.connect();
    }
}

#[test]
fn blobs_that_are_gone_from_the_relay_do_not_count_in_the_next_session() {
    let mut rig = connected();
    deliver(&mut rig, 0..CAP, distinct);
    rig.connect();
    assert!(deliver(&mut rig, CAP..2 * CAP, distinct).is_empty());
}

#[test]
fn a_clock_jump_past_the_relay_ttl_does_not_raise_the_cap() {
    let mut rig = connected();
    deliver(&mut rig, 0..CAP, distinct);
    let effects = rig.advance(RELAY_LIFE_MS_MAX + DAY_MS);
    assert!(acknowledged(&effects).is_empty(), "they may be messages");
    assert_eq!(deliver(&mut rig, CAP..CAP + 2, distinct), [0, 1]);
}

#[test]
fn late_copies_still_count_after_the_first_one_expired() {
    let mut rig = connected();
    deliver(&mut rig, 0..1, identical);
    rig.advance(RELAY_LIFE_MS_MAX - DAY_MS);
    rig.connect();
    deliver(&mut rig, 0..CAP, identical);
    rig.advance(2 * DAY_MS);
    assert_eq!(deliver(&mut rig, CAP..CAP + 2, distinct), [0, 1]);
}
