//! Distinct reasons for connection failures, sending without a handler, and leaving a group.

use std::sync::Arc;

use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_engine::core::event::Event;
use sealpost_engine::core::status::{ConnectFailure, Connection, Status, StatusReason};
use sealpost_engine::keys::KeyStoreError;
use sealpost_engine::{Engine, EngineError, system_rng};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoiseSecret;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::until;
use sealpost_testkit::{TestClock, TestRelay};
use tokio::net::TcpListener;

use super::devices::{Device, Home, pair};

/// Returns the failure that a device reports when it connects to `address`.
async fn failure_at(address: RelayAddress) -> Option<ConnectFailure> {
    let home = Home::new("Laptop");
    let device = home.start(Some(address)).await;
    let failure = || match device.engine.connection() {
        Connection::Disconnected(failure) => failure,
        _ => None,
    };
    let is_conclusive = |failure| !matches!(failure, None | Some(ConnectFailure::NoHandler));
    until("the attempt ends", || is_conclusive(failure())).await;
    failure()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_wrong_address_has_its_own_reason() {
    let relay = TestRelay::start().await;
    let good = relay.address();
    let other_key = NoiseSecret::generate(&mut system_rng()).public();
    let at = |key, host: &str, receive| RelayAddress::new(key, host, receive, 9).unwrap();
    let wrong_key = at(other_key, "127.0.0.1", good.receive_port());
    assert_eq!(failure_at(wrong_key).await, Some(ConnectFailure::WrongKey));
    let nowhere = at(*good.public_key(), "sealpost-test.invalid", 7700);
    assert_eq!(
        failure_at(nowhere).await,
        Some(ConnectFailure::NameNotFound)
    );
    let closed = TcpListener::bind("127.0.0.1:0")
        .await
        .unwrap()
        .local_addr()
        .unwrap()
        .port();
    let refusing = at(*good.public_key(), "127.0.0.1", closed);
    assert_eq!(failure_at(refusing).await, Some(ConnectFailure::Refused));
    // The relay's push port expects a different handshake than its receive port.
    let wrong_port = at(*good.public_key(), "127.0.0.1", good.push_port());
    let failure = failure_at(wrong_port).await;
    let expected = [
        Some(ConnectFailure::SomethingElse),
        Some(ConnectFailure::Unavailable),
    ];
    assert!(expected.contains(&failure), "{failure:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn engine_that_may_send_without_a_handler_opens_no_receive_session() {
    let relay = TestRelay::start().await;
    let (home_a, home_b) = (Home::new("Laptop"), Home::new("Phone"));
    let open = |home: &Home| {
        let builder = Engine::builder(home.options(Some(relay.address())));
        builder.send_without_handler().open()
    };
    let a = Device::new(open(&home_a).await.unwrap());
    let b = Device::new(open(&home_b).await.unwrap());
    pair(&a, &b).await;
    a.engine.close().await;
    let sender = open(&home_a).await.unwrap();
    sender
        .send(text_body("from a program that only sends"))
        .await
        .unwrap();
    b.until_received(1).await;
    let idle = Connection::Disconnected(Some(ConnectFailure::NoHandler));
    assert_eq!(sender.connection(), idle);
    assert_eq!(sender.push_failure(), None);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_that_leaves_keeps_its_history_and_rejoins_with_new_keys() {
    let relay = TestRelay::start().await;
    let (home_a, mut home_b) = (Home::new("Laptop"), Home::new("Phone"));
    let clock = TestClock::frozen_at(SystemClock.now_ms());
    home_b.clock = Arc::<TestClock>::clone(&clock);
    let a = home_a.start(Some(relay.address())).await;
    let b = home_b.start(Some(relay.address())).await;
    pair(&a, &b).await;
    a.engine.send(text_body("remember this")).await.unwrap();
    b.until_received(1).await;
    let before = b.engine.me();
    // While the key store is locked, the wipe must be postponed as a whole.
    home_b.keys.fail_with(Some(KeyStoreError::Locked));
    b.engine.leave().await.unwrap();
    until("the others hear of it", || a.engine.members().is_empty()).await;
    assert_eq!(b.engine.status(), Status::Leaving);
    assert_eq!(b.engine.me().keys, before.keys);
    home_b.keys.fail_with(None);
    until("the wipe is done", || {
        clock.advance(1_000);
        b.engine.wake();
        b.engine.status() == Status::NotJoined
    })
    .await;
    assert_ne!(b.engine.me().keys, before.keys);
    assert_eq!(b.history().await.0, ["remember this"]);
    let left = Some(StatusReason::Left);
    until("the listener hears why", || {
        b.was_told(|event| matches!(event, Event::StatusChanged { reason, .. } if *reason == left))
    })
    .await;
    let status = Status::NotJoined;
    assert_eq!(
        b.engine.send(text_body("x")).await,
        Err(EngineError::NotMember { status })
    );
    let fresh = b.engine.me();
    b.engine.close().await;
    let b = home_b.start(None).await;
    assert_eq!(b.engine.me().keys, fresh.keys);
    pair(&a, &b).await;
    a.engine.send(text_body("welcome back")).await.unwrap();
    b.until_received(2).await;
}
