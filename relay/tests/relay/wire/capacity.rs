//! How a full inbox and a full relay are reported.

use sealpost_testkit::CapturedLog;
use sealpost_testkit::TestRelay;
use sealpost_testkit::wait::until;

use super::program::{command, fail, succeed};
use crate::peer::client::{Session, device};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn health_fails_for_a_full_relay_but_not_for_a_full_inbox() {
    let relay = TestRelay::start_with(|config| {
        config.store.inbox_blobs_max = 1;
        config.store.inboxes_max = 2;
    })
    .await;
    let address = format!("127.0.0.1:{}", relay.ports().health.unwrap());
    let health = || {
        let mut health = command(relay.directory().path());
        health
            .arg("health")
            .env("TRUESEAL_RELAY_LISTEN_HEALTH", &address);
        health.output().unwrap()
    };
    let mut sender = Session::push(&relay).await;
    sender.store(device(1).public(), b"x").await;
    assert!(succeed(health()).contains("1 inbox is full"));
    sender.store(device(2).public(), b"x").await;
    assert!(fail(health()).contains("The relay is full"));
}

#[tokio::test]
async fn many_refusals_are_logged_once() {
    let Some(log) = CapturedLog::in_subprocess() else {
        return;
    };
    let relay = TestRelay::start_with(|config| config.store.inboxes_max = 1).await;
    let mut sender = Session::push(&relay).await;
    for number in 0..100 {
        sender.store(device(number % 2).public(), b"x").await;
        if number == 1 {
            until("it is logged", || log.text().contains("the relay is full")).await;
        }
    }
    assert_eq!(log.text().matches("the relay is full").count(), 1);
}
