//! Kept copies under prekeys that are rotated, lost and restored.

use sealpost_protocol::limit::{BODY_BYTES_MAX, ENVELOPE_OVERHEAD_BYTES_MAX, OUTBOX_LIFE_MS};
use sealpost_protocol::wrapper::Wrapper;

use super::network::{Behaviour, Network, key};
use crate::core::group::device::tests::conversing::offer;
use crate::core::group::device::tests::pairing::confirm_words;
use crate::core::group::prekeys::Protection;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::tests::rig::{Announces, Post};

const HOUR_MS: u64 = 3_600_000;

fn protection(network: &Network, index: usize) -> Protection {
    let rig = &network.rigs[index];
    rig.device.protection(rig.now_ms).pop_first().unwrap().1
}

fn protected() -> Network {
    let mut network = Network::new();
    network.rigs[0].device.handle_batch_support(key(0), true);
    network
}

/// Counts the recorded blobs that the second device's prekeys open.
fn exposed(network: &Network) -> usize {
    let keyring = network.rigs[1].device.keyring().unwrap();
    network
        .recorded
        .iter()
        .filter_map(|blob| keyring.open(blob))
        .count()
}

fn send_and_rotate(network: &mut Network) {
    network.send();
    network.run(3);
    assert!(exposed(network) > 0);
    network.tick(HOUR_MS);
    network.run(10);
    assert_eq!(exposed(network), 0);
}

fn assert_done(network: &mut Network) {
    assert!(network.has_all_arrived());
    assert!(network.rigs.iter().all(|rig| rig.store.issues.is_empty()));
    network.tick(HOUR_MS);
    network.run(10);
    let count = network.recorded.len();
    network.tick(48 * HOUR_MS);
    network.run(10);
    assert_eq!((network.recorded.len(), exposed(network)), (count, 0));
}

#[test]
fn member_without_prekeys_is_protected_once_it_announces_one() {
    let mut network = Network::with_second(Announces::OneRelay);
    assert_eq!(protection(&network, 0), Protection::TooOld);
    network.rigs[1].upgrade();
    network.restart(1);
    network.run(20);
    assert_eq!(protection(&network, 0), Protection::Protected);
    network.restart(0);
    network.restart(1);
    send_and_rotate(&mut network);
    assert_done(&mut network);
}

#[test]
fn stale_wrappers_cause_no_issue_and_no_traffic() {
    let mut network = protected();
    send_and_rotate(&mut network);
    let stale = network
        .recorded
        .drain(..)
        .find(|blob| Wrapper::parse(blob).is_some());
    network.relays[1].inboxes[1].extend(vec![stale.unwrap(); 50]);
    network.run(10);
    assert!(network.recorded.is_empty());
    assert_done(&mut network);
}

#[test]
fn rotation_does_not_make_the_author_push_a_backlog_again() {
    let mut network = protected();
    network.blobs_per_tick = 0;
    network.tick(HOUR_MS);
    (0..100).for_each(|_| _ = network.send());
    network.run(3);
    network.blobs_per_tick = usize::MAX;
    network.run(10);
    let wrappers = network
        .recorded
        .iter()
        .filter_map(|blob| Wrapper::parse(blob));
    assert_eq!((wrappers.count(), exposed(&network)), (100, 0));
}

#[test]
fn either_side_recovers_from_a_restore_and_keeps_the_order() {
    for restored in [0, 1] {
        let mut network = protected();
        let saved = network.rigs[restored].store.snapshot();
        send_and_rotate(&mut network);
        send_and_rotate(&mut network);
        let rows = &mut *network.rigs[restored].store;
        (rows.pins, rows.prekeys, rows.marks) = (saved.pins, saved.prekeys, saved.marks);
        (rows.conversation, rows.relays, rows.repair) =
            (saved.conversation, saved.relays, saved.repair);
        network.restart(restored);
        for _ in 0..10 {
            network.send();
            network.tick(100);
        }
        network.run(10);
        assert_done(&mut network);
    }
}

#[test]
fn expired_announcement_is_repeated_after_the_next_message() {
    let mut network = protected();
    network.send();
    network.run(3);
    super::set_all(&mut network, Behaviour::Silent);
    // Two steps, because one long absence is an issue of its own.
    for ms in [HOUR_MS, OUTBOX_LIFE_MS / 2, OUTBOX_LIFE_MS / 2] {
        network.tick(ms);
    }
    assert!(matches!(
        protection(&network, 1),
        Protection::Unconfirmed { .. }
    ));
    super::set_all(&mut network, Behaviour::Works);
    network.restart(1);
    let store = &network.rigs[1].store;
    let (_, exchange) = store.prekeys.first_key_value().unwrap();
    assert!(!store.bodies.contains_key(&exchange.announcement));
    network.send();
    network.run(10);
    assert_done(&mut network);
}

#[test]
fn full_bodies_pass_every_limit_although_the_recipient_restarts_between_their_parts() {
    for limit in [8_192, BODY_BYTES_MAX] {
        let mut network = protected();
        network.blob_bytes_max = limit + ENVELOPE_OVERHEAD_BYTES_MAX;
        for size in [10, limit, limit - 1, 11] {
            network.send_body(vec![b'x'; size]);
        }
        network.blobs_per_tick = 1;
        for _ in 0..10 {
            network.tick(100);
            network.restart(1);
        }
        assert_eq!(exposed(&network), 4);
        assert_done(&mut network);
    }
}

#[test]
fn removal_needs_no_prekey_and_erases_all() {
    let mut network = protected();
    network.rigs[1].store.prekeys.clear();
    network.restart(1);
    network.send();
    network.run_steps(0);
    let (removed, rig) = (network.rigs[1].device.me().id, &mut network.rigs[0]);
    rig.device
        .handle_remove(&removed, AddedServers::Drop, rig.now_ms)
        .unwrap();
    network.run(10);
    for rig in &network.rigs {
        assert!(rig.device.members().is_empty());
        assert!(rig.store.prekeys.is_empty() && rig.device.keyring().is_none());
    }
}

#[test]
fn history_offer_waits_for_the_joiners_prekey_across_a_restart() {
    let (mut network, mut post) = (Network::new(), Post::new(2));
    // The joiner announces nothing until its user confirms the words.
    post.pair(0, 1);
    network.rigs = post.rigs;
    network.restart(0);
    let (joiner, body) = (
        network.rigs[1].device.me().id,
        offer().to_hidden_body([1; 16]),
    );
    let rig = &mut network.rigs[0];
    rig.device
        .handle_offer_history(&joiner, &body, 1, rig.now_ms)
        .unwrap();
    network.run_steps(0);
    network.restart(0);
    let mut queued = network.rigs[0].store.bodies.values();
    assert!(!queued.any(|(_, queued)| queued.starts_with(&body)));
    assert!(network.rigs[0].device.may_send_history_offer(1));
    network.restart(1);
    confirm_words(&mut network.rigs[1]);
    network.run_steps(1);
    network.run(10);
    assert_eq!(exposed(&network), 1);
}
