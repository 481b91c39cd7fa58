//! Delivery over several relays: keeping, spreading and confirming copies.

mod clocks;
mod network;
mod outdated;
mod wrapped;

use sealpost_protocol::frame::Refusal;
use sealpost_protocol::limit::OUTBOX_LIFE_MS;
use sealpost_protocol::message_id::MessageId;

use self::network::{Behaviour, Network, key};
use crate::core::group::issue::SendFailure;
use crate::core::group::message::{DeliveryState, MessageHandle};
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::tests::rig::Announces;
use crate::core::status::Status;

fn state(network: &Network, id: &MessageId) -> DeliveryState {
    network.rigs[0]
        .store
        .delivery(id, &network.rigs[1].device.me().id)
        .unwrap()
}

fn set_all(network: &mut Network, behaviour: Behaviour) {
    for relay in &mut network.relays {
        relay.behaviour = behaviour;
    }
}

#[test]
fn acknowledged_copy_stops_waiting_and_is_kept_across_a_restart_until_it_is_confirmed() {
    let mut network = Network::new();
    let id = network.send();
    assert_eq!(network.rigs[0].device.waiting_copies(), 1);
    network.run_steps(0);
    network.restart(0);
    assert!(matches!(
        state(&network, &id),
        DeliveryState::OnRelay { .. }
    ));
    assert_eq!(
        (
            network.rigs[0].device.waiting_copies(),
            network.unconfirmed()
        ),
        (0, 1)
    );
    network.run(10);
    assert!(network.has_all_arrived() && network.rigs[0].store.bodies.is_empty());
    assert_eq!(network.copies(), [1, 0, 0]);
}

#[test]
fn faulty_relay_delays_only_the_first_messages_and_reorders_none() {
    for behaviour in [Behaviour::Silent, Behaviour::Withholds, Behaviour::Discards] {
        let mut network = Network::new();
        network.relays[0].behaviour = behaviour;
        network.send();
        network.run(4);
        assert_eq!(network.copies(), [1, 0, 0]);
        network.send();
        network.run(2);
        assert!(network.has_all_arrived());
        network.run(30);
        network.send();
        network.run(1);
        assert!(network.has_all_arrived());
        assert_eq!(network.copies()[1..], [3, 2]);
        network.relays[0].behaviour = Behaviour::Works;
        network.run(5);
        assert!(network.has_all_arrived() && network.rigs[1].store.issues.is_empty());
    }
}

/// Sends 200 messages to a slow recipient, checks that none is spread, and returns the batch sizes.
fn batches_of_burst(mut network: Network) -> Vec<usize> {
    network.blobs_per_tick = 3;
    network.rigs[0].device.handle_batch_support(key(0), true);
    for _ in 0..200 {
        network.send();
    }
    assert!(network.rigs[0].device.has_backlog(key(0)));
    network.run(15);
    assert!(network.has_all_arrived());
    assert_eq!((network.copies(), network.unconfirmed()), ([200, 0, 0], 0));
    std::mem::take(&mut network.relays[0].batches)
}

#[test]
fn burst_goes_in_batches_and_is_not_spread_while_a_slow_recipient_reads_it() {
    // Wrappers reach the limit on a batch's bytes before the one on its copies.
    assert_eq!(
        batches_of_burst(Network::new()),
        [22, 22, 22, 22, 22, 22, 22, 22, 22, 2]
    );
}

#[test]
fn burst_without_prekeys_goes_in_batches_of_64() {
    let mut network = Network::new();
    network.forget_prekey(0);
    network.rigs[0].device.handle_batch_support(key(0), true);
    for _ in 0..200 {
        network.send();
    }
    network.run_steps(0);
    assert_eq!(network.relays[0].batches, [64, 64, 64, 8]);
    network.run(15);
    assert!(network.has_all_arrived());
}

#[test]
fn refused_batch_is_retried_from_its_first_copy() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Refuses(Refusal::InboxFull));
    network.rigs[0].device.handle_batch_support(key(0), true);
    for _ in 0..5 {
        network.send();
    }
    network.run_steps(0);
    network.relays[0].behaviour = Behaviour::Works;
    network.run(3);
    assert!(network.has_all_arrived());
    assert_eq!(network.relays[0].batches, [5, 1, 4]);
}

#[test]
fn copy_that_every_relay_lost_is_pushed_again_after_an_answer() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Discards);
    network.send();
    network.run(7);
    assert_eq!(network.copies(), [1, 1, 1]);
    network.relays[1].behaviour = Behaviour::Works;
    network.run(15);
    assert!(network.has_all_arrived());
    assert_eq!((network.copies(), network.unconfirmed()), ([1, 2, 1], 0));
}

#[test]
fn permanent_refusal_blocks_its_relay_and_fails_a_copy_only_if_all_refuse() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Refuses(Refusal::TooLarge));
    let id = network.send();
    network.run(1);
    assert_eq!(
        state(&network, &id),
        DeliveryState::Failed(SendFailure::TooLarge)
    );
    network.relays[2].behaviour = Behaviour::Withholds;
    let id = network.send();
    network.send();
    network.run(10);
    assert!(matches!(
        state(&network, &id),
        DeliveryState::OnRelay { .. }
    ));
    // Each refused wrapper is tried a second time, in two parts.
    assert_eq!(network.copies(), [2 + 2, 2 + 2, 2 + 1 + 1]);
}

#[test]
fn short_lived_programs_spread_their_copies_and_back_off_their_queries() {
    let mut network = Network::new();
    network.blobs_per_tick = 0;
    for _ in 0..20 {
        network.send();
        let rig = &mut network.rigs[0];
        rig.device.handle_closing(rig.now_ms);
        network.run(1);
        network.restart(0);
    }
    assert_eq!(network.copies(), [20; 3]);
    assert_eq!(network.relays.map(|relay| relay.inboxes[1].len()), [22; 3]);
}

#[test]
fn kept_copy_is_erased_by_a_deletion_outlives_its_timer_and_expires_as_undelivered() {
    let mut network = Network::new();
    network.blobs_per_tick = 0;
    let ids = [network.send(), network.send(), network.send()];
    network.run(1);
    let device = &mut network.rigs[0].device;
    device.handle_delete_message(MessageHandle {
        position: 1,
        ids: vec![ids[0]],
        body: Vec::new(),
        failed: Vec::new(),
        has_left: true,
    });
    device.handle_expired([2]);
    network.run(1);
    let kept = network.rigs[0].store.bodies.values().map(|(_, body)| body);
    assert!(kept.eq(&network.sent[1..]));
    network.tick(OUTBOX_LIFE_MS);
    assert_eq!(network.unconfirmed(), 0);
    assert_eq!(
        state(&network, &ids[2]),
        DeliveryState::Failed(SendFailure::Expired)
    );
}

#[test]
fn leaving_spreads_marked_copies_first_and_does_not_wait_long_for_a_silent_relay() {
    let mut network = Network::new();
    network.relays[0].behaviour = Behaviour::Discards;
    network.relays[1].behaviour = Behaviour::Silent;
    network.send();
    network.run(1);
    network.send();
    let rig = &mut network.rigs[0];
    rig.device.handle_leave(rig.now_ms).unwrap();
    network.run(6);
    assert_eq!(network.rigs[1].bodies(), network.sent[..1]);
    assert!(network.rigs[1].device.members().is_empty());
    assert_eq!(network.rigs[0].device.status(), Status::NotJoined);
    assert!(network.rigs[0].store.marks.is_empty());
}

#[test]
fn dropped_relay_gets_the_removal_even_after_a_restart_and_nothing_else() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Refuses(Refusal::InboxFull));
    network.blobs_per_tick = 0;
    network.send();
    let (removed, rig) = (network.rigs[1].device.me().id, &mut network.rigs[0]);
    rig.device
        .handle_remove(&removed, AddedServers::Drop, rig.now_ms)
        .unwrap();
    network.run_steps(0);
    network.relays = Default::default();
    network.restart(0);
    network.run(30);
    assert!(!network.rigs[0].device.listens_on(key(0)));
    assert_eq!(
        (network.relays[0].inboxes[1].len(), network.unconfirmed()),
        (1, 0)
    );
    set_all(&mut network, Behaviour::Withholds);
    (network.relays[0].behaviour, network.blobs_per_tick) = (Behaviour::Works, 1);
    network.run(1);
    assert_ne!(network.rigs[1].device.status(), Status::Member);
}

#[test]
fn retired_relay_gets_the_copies_of_a_member_that_is_off() {
    let mut network = Network::new();
    network.blobs_per_tick = 0;
    let rig = &mut network.rigs[0];
    rig.device.handle_retire_server(key(0), rig.now_ms).unwrap();
    network.send();
    network.run(6);
    assert!(network.rigs[0].device.needs_relay(key(0)));
    set_all(&mut network, Behaviour::Silent);
    (network.relays[0].behaviour, network.blobs_per_tick) = (Behaviour::Works, usize::MAX);
    network.run(1);
    assert!(network.has_all_arrived());
}

#[test]
fn queue_from_before_an_upgrade_stays_on_home_until_a_query_is_answered_there() {
    let mut network = Network::new();
    network.rigs[0].store.marks.clear();
    network.restart(0);
    network.relays[2].behaviour = Behaviour::Withholds;
    network.send();
    network.run(10);
    assert_eq!(network.copies(), [0, 0, 1]);
    network.relays[2].behaviour = Behaviour::Works;
    network.run(1);
    network.relays[2].behaviour = Behaviour::Silent;
    network.send();
    network.run(6);
    assert!(network.has_all_arrived());
}

#[test]
fn upgraded_member_is_reached_without_home_even_if_nothing_was_sent_to_it_since() {
    let mut network = Network::with_second(Announces::OneRelay);
    network.rigs[1].upgrade();
    network.restart(1);
    network.run(10);
    network.relays[2].behaviour = Behaviour::Silent;
    network.send();
    network.run(6);
    assert!(network.has_all_arrived());
}

#[test]
fn waiting_copy_of_a_deleted_message_is_sent_but_not_kept_even_after_a_restart() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Silent);
    let id = network.send();
    network.run_steps(0);
    network.rigs[0].device.handle_delete_message(MessageHandle {
        position: 1,
        ids: vec![id],
        body: Vec::new(),
        failed: Vec::new(),
        has_left: true,
    });
    network.run_steps(0);
    set_all(&mut network, Behaviour::Works);
    network.restart(0);
    assert_eq!(network.unconfirmed(), 0);
    network.run(1);
    assert!(network.has_all_arrived());
}

#[test]
fn removal_waits_until_a_relay_that_is_not_dropped_has_it() {
    let mut network = Network::new();
    set_all(&mut network, Behaviour::Refuses(Refusal::InboxFull));
    (network.relays[0].behaviour, network.blobs_per_tick) = (Behaviour::Works, 0);
    let (removed, rig) = (network.rigs[1].device.me().id, &mut network.rigs[0]);
    rig.device
        .handle_remove(&removed, AddedServers::Drop, rig.now_ms)
        .unwrap();
    network.run(1);
    assert_eq!(network.relays[0].inboxes[1].len(), 1);
    assert_eq!(network.rigs[0].device.waiting_copies(), 1);
    set_all(&mut network, Behaviour::Works);
    network.run(30);
    assert_eq!(network.rigs[0].device.waiting_copies(), 0);
}

#[test]
fn kept_copy_can_be_erased_after_its_message_has_expired() {
    let mut network = Network::new();
    network.blobs_per_tick = 0;
    network.send();
    network.rigs[0].device.handle_expired([1]);
    network.run(1);
    assert_eq!(network.unconfirmed(), 1);
    let sequences = Vec::from_iter(network.rigs[0].store.bodies.keys().copied());
    network.rigs[0].device.erase_kept_copies(&sequences);
    network.run(1);
    assert!(network.rigs[0].store.bodies.is_empty());
}
