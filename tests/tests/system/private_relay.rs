//! Real engines on a private relay.

use sealpost_protocol::control_message::RefusalReason;
use sealpost_protocol::extension::Rejection;
use sealpost_testkit::TestRelay;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::settle::settle;
use sealpost_tests::fixtures::engine_device::EngineDevice;

const TOKEN_NAME: &str = "Family";

/// A private relay and a group of two, of which only the first device has an access token.
async fn private_group() -> (TestRelay, EngineDevice, EngineDevice) {
    let relay = TestRelay::start().await;
    let token = relay.make_private(TOKEN_NAME);
    let (holder, member) = (device("Alice", &relay).await, device("Bob", &relay).await);
    let key = *relay.address().public_key();
    holder.engine.set_access_token(key, token).await.unwrap();
    holder.admit(&member).await.unwrap();
    (relay, holder, member)
}

async fn device(name: &str, relay: &TestRelay) -> EngineDevice {
    EngineDevice::start(name, relay.address()).await.unwrap()
}

async fn exchange(first: &EngineDevice, second: &EngineDevice, text: &str) {
    for device in [first, second] {
        device.engine.send(text_body(text)).await.unwrap();
    }
    settle().await;
    for device in [first, second] {
        assert_eq!(device.received().last().unwrap(), text);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_revoked_token_stops_at_once_and_a_new_one_releases_what_waited() {
    let (relay, alice, bob) = private_group().await;
    exchange(&alice, &bob, "before").await;

    relay.operator().revoke(TOKEN_NAME).unwrap();
    for device in [&alice, &bob] {
        device.engine.send(text_body("after")).await.unwrap();
    }
    settle().await;
    for device in [&alice, &bob] {
        let state = device.engine.relay_state();
        assert!(state.waiting.iter().any(|to| to.rejection.is_some()));
        assert_eq!(state.rejection, Some(Rejection::TokenUnknown));
        assert_eq!(device.received(), ["before"]);
        assert_eq!(device.engine.outbox_copies().await.unwrap(), 1);
    }

    let (key, token) = (*relay.address().public_key(), relay.make_private("Again"));
    alice.engine.set_access_token(key, token).await.unwrap();
    settle().await;
    for device in [&alice, &bob] {
        assert_eq!(device.received(), ["before", "after"]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_admits_a_device_while_the_holder_of_the_token_is_away() {
    let (relay, mut alice, bob) = private_group().await;
    alice.engine.close().await;
    let cleo = device("Cleo", &relay).await;
    bob.admit(&cleo).await.unwrap();
    exchange(&bob, &cleo, "without Alice").await;

    alice.reopen().await.unwrap();
    settle().await;
    exchange(&alice, &cleo, "with Alice").await;
    assert_eq!(relay.operator().tokens().unwrap()[0].keys.len(), 3);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_declined_joiner_learns_of_it_and_is_not_registered() {
    let (relay, alice, bob) = private_group().await;
    for inviter in [&alice, &bob] {
        let joiner = device("Cleo", &relay).await;
        let request = inviter.invite(&joiner).await.unwrap();
        inviter.engine.dismiss(request).await.unwrap();
        settle().await;
        assert_eq!(joiner.engine.join_refusal(), Some(RefusalReason::Declined));
    }
    assert_eq!(relay.operator().tokens().unwrap()[0].keys.len(), 2);
}
