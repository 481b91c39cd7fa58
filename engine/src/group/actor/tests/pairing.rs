//! Tests of pairing when a commit fails.

use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::pair::PairBody;

use super::*;
use crate::core::group::event::JoinRequestId;
use crate::core::group::step::WordsTarget;
use crate::core::group::tests::rig::words;

/// An actor with an open window and a request that can be accepted.
fn actor_with_request(home: &Home) -> Actor {
    let mut actor = connected_actor(home);
    let now_ms = home.clock.now_ms();
    let device = &mut actor.group.device;
    let token = device
        .handle_start_pairing(now_ms, &mut system_rng())
        .unwrap();
    let joiner = DeviceSecrets::generate(&mut system_rng());
    let name = DeviceName::derived(&joiner.keys().signing);
    let sealing = Sealing {
        author: &joiner.signing,
        recipient: &token.keys().noise,
        sequence: now_ms,
        timestamp_ms: now_ms,
        tag: MessageTag::Pair,
        body: &PairBody::new(&token, &joiner.keys(), name).encode(),
    };
    let envelope = seal(&sealing, &mut system_rng()).unwrap();
    device.handle_deliver(SESSION, 1, envelope);
    actor.commit(Vec::new());
    let target = WordsTarget::Request(JoinRequestId(1));
    actor.group.device.handle_words(target, words());
    actor.commit(Vec::new());
    actor
}

#[tokio::test]
async fn failed_commit_of_an_accept_leaves_the_pairing_window_unchanged() {
    let home = Home::new();
    let mut actor = actor_with_request(&home);
    let now_ms = home.clock.now_ms();
    let requests = |actor: &Actor| {
        let window = actor.group.device.pairing().window?;
        Some((window.token.to_text(), window.requests))
    };
    let before = requests(&actor).unwrap();
    actor.group.store.fill_disk(true);
    let device = &mut actor.group.device;
    device
        .handle_accept(before.1[0].id, now_ms, &mut system_rng())
        .unwrap();
    // Enough rows to need another page.
    (0..200).for_each(|_| device.handle_bad_frame(now_ms));
    actor.commit(Vec::new());
    assert!(requests(&actor).unwrap() == before);
    assert!(actor.group.device.members().is_empty());
    actor.group.store.fill_disk(false);
    actor.backoff.reset();
    let device = &mut actor.group.device;
    device
        .handle_accept(before.1[0].id, now_ms, &mut system_rng())
        .unwrap();
    actor.commit(Vec::new());
    assert!(requests(&actor).is_none());
    assert_eq!(actor.group.device.members().len(), 1);
    actor.rebuild(StorageFault::Full);
    assert!(requests(&actor).is_none(), "what is written stays so");
}
