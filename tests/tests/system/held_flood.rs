//! A flood of identical newer-version blobs must not lock a connected device's inbox.

use sealpost_engine::group::AddedServers;
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::HELD_BLOBS_MAX;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::settle::settle;
use sealpost_testkit::{TestClock, TestRelay, wait};
use sealpost_tests::fixtures::engine_device::EngineDevice;
use sealpost_tests::fixtures::relay_session::RelaySession;

const START_MS: u64 = 1_790_812_800_000;
const INBOX_BLOBS_MAX: u64 = 300;
const FLOOD_BLOBS: u64 = 320;

/// An envelope with nothing but End-to-End Version 2 (field 7).
const NEWER_ENVELOPE: &[u8] = &[0x38, 2];

/// Each of the three devices keeps its run marker on the relay while its clock is frozen.
const RUN_MARKERS: u64 = 3;

async fn start(name: &str, relay: &TestRelay) -> EngineDevice {
    let clock = TestClock::frozen_at(START_MS);
    let device = EngineDevice::start_with_clock(name, relay.address(), clock);
    device.await.unwrap()
}

/// Pushes until the relay has stored [`FLOOD_BLOBS`] copies, which is more than the inbox takes.
async fn flood(relay: &TestRelay, recipient: NoisePublic) {
    let key = *relay.address().public_key();
    let mut session = RelaySession::push(relay.ports().push, key).await.unwrap();
    let push = Frame::Push {
        recipient,
        envelope: NEWER_ENVELOPE,
    };
    for _ in 0..FLOOD_BLOBS {
        wait::until_async("the flooded inbox has room", async || {
            session.say(&push).await.unwrap();
            match Frame::decode(&session.hear().await.unwrap()).unwrap() {
                Frame::Ack => true,
                Frame::Error(Refusal::InboxFull) => false,
                other => panic!("unexpected answer to a push: {other:?}"),
            }
        })
        .await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removal_reaches_a_device_flooded_with_identical_newer_blobs() {
    let relay = TestRelay::start_with(|config| {
        config.store.inbox_blobs_max = INBOX_BLOBS_MAX;
        // Only the inbox limit may stop the flood.
        config.sessions.push_rate.burst = 1_000_000;
        config.sessions.push_session = 10 * wait::TIMEOUT;
    })
    .await;
    let alice = start("Alice", &relay).await;
    let bob = start("Bob", &relay).await;
    let mallory = start("Mallory", &relay).await;
    alice.admit(&bob).await.unwrap();
    alice.admit(&mallory).await.unwrap();
    bob.engine.send(text_body("before")).await.unwrap();
    settle().await;

    flood(&relay, bob.engine.me().keys.noise).await;
    settle().await;
    assert!(relay.stats().blobs <= HELD_BLOBS_MAX as u64 + RUN_MARKERS);

    alice
        .engine
        .remove_with(mallory.engine.me().id, AddedServers::Drop)
        .await
        .unwrap();
    settle().await;
    assert_eq!(bob.engine.members().len(), 1);
    let id = bob.engine.send(text_body("after")).await.unwrap();
    settle().await;
    assert_eq!(alice.received(), ["before", "after"]);
    let sent = bob.engine.message(id).await.unwrap().unwrap();
    let recipients: Vec<_> = sent.deliveries.into_iter().map(|to| to.member).collect();
    assert_eq!(recipients, [alice.engine.me().id]);
    assert_eq!(mallory.received(), ["before"]);
}
