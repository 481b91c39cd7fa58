//! Pairs actors that have no thread, by passing their pushes to each other.
//!
//! The tests that use them never yield to their runtime, so no session connects to the relay.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;

use super::*;
use crate::core::group::prekeys::Protection;
use crate::core::group::step::{Push, PushOutcome, SessionId};
use crate::core::group::tests::rig::words;
use crate::core::timing::RECEIPT_INTERVAL_MS;

pub(super) const RELAY: NoisePublic = NoisePublic::from_bytes([9; 32]);
pub(super) const SESSION: SessionId = SessionId(1);

/// Pairing happens earlier than the test, so that its copies are confirmed by [`NOW_MS`].
const PAIRED_MS: u64 = NOW_MS - RECEIPT_INTERVAL_MS;

/// Returns an actor in a group of two.
pub(super) fn manual_member(home: &Home) -> Actor {
    manual_member_of(home, 2)
}

/// Returns a connected actor in a group of `devices`, with their prekeys and an empty outbox.
pub(super) fn manual_member_of(home: &Home, devices: usize) -> Actor {
    let others: Vec<_> = (1..devices).map(|_| Home::new()).collect();
    let homes = std::iter::once(home).chain(&others);
    let mut actors: Vec<_> = homes.map(connected_actor).collect();
    for joiner in 1..devices {
        admit(&mut actors, joiner);
    }
    exchange(&mut actors, NOW_MS);
    let mut actor = actors.remove(0);
    // The first sweep is due, and would otherwise share a commit with the test's first call.
    actor.turn(None);
    let protection = Vec::from_iter(actor.group.device.protection(NOW_MS).into_values());
    assert_eq!(protection, vec![Protection::Protected; devices - 1]);
    assert_eq!(actor.group.store.outbox_copies(), Ok(0));
    actor
}

/// Gives the device a relay, a handler, and a session that has found the inbox empty.
pub(super) fn connect(actor: &mut Actor) {
    let relay = RelayAddress::new(RELAY, "127.0.0.1", 1, 2);
    let places = RelayPlaces {
        given: relay.unwrap(),
        found: None,
    };
    actor.set_relay(places).unwrap();
    let device = &mut actor.group.device;
    device.handle_handler_set(true);
    device.handle_session_started(RELAY, SESSION);
    device.handle_inbox_drained(SESSION);
}

pub(super) fn connected_actor(home: &Home) -> Actor {
    let mut actor = manual_actor(home);
    connect(&mut actor);
    actor
}

fn admit(actors: &mut [Actor], joiner: usize) {
    let admitter = &mut actors[0].group.device;
    let token = admitter.handle_start_pairing(PAIRED_MS, &mut system_rng());
    let device = &mut actors[joiner].group.device;
    device.handle_join(&token.unwrap(), PAIRED_MS).unwrap();
    exchange(actors, PAIRED_MS);
    let admitter = &mut actors[0].group.device;
    let request = admitter.pairing().window.unwrap().requests[0].id;
    admitter
        .handle_accept(request, PAIRED_MS, &mut system_rng())
        .unwrap();
    actors[joiner].group.device.handle_confirm_words();
    exchange(actors, PAIRED_MS);
}

/// Commits the actors' steps and delivers their pushes, until none has anything left to do.
fn exchange(actors: &mut [Actor], now_ms: u64) {
    loop {
        let pushes = actors
            .iter_mut()
            .flat_map(|actor| take_pushes(&mut actor.group, now_ms));
        let pushes: Vec<_> = pushes.collect();
        if pushes.is_empty() {
            return;
        }
        for push in pushes {
            let mut devices = actors.iter_mut().map(|actor| &mut actor.group.device);
            let recipient = devices.find(|device| device.keys().noise == push.recipient);
            recipient
                .unwrap()
                .handle_deliver(SESSION, push.id.0, push.envelope);
        }
    }
}

/// Commits one step, and returns its pushes after acknowledging them.
fn take_pushes(group: &mut Group, now_ms: u64) -> Vec<Push> {
    let step = group.device.drain(now_ms, &mut system_rng(), &group.store);
    group.commit(&step).unwrap();
    let device = &mut group.device;
    let mut pushes = Vec::new();
    for effect in step.effects {
        match effect {
            Effect::ComputeWords(request) => device.handle_words(request.target, words()),
            Effect::Push(batch) => pushes.extend(batch.pushes),
            _ => {}
        }
    }
    for push in &pushes {
        device.handle_push_outcome(push.id, PushOutcome::Stored, now_ms, &mut system_rng());
    }
    pushes
}
