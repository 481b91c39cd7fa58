//! Profiles that were copied or restored, through a real relay.

use std::fs;

use sealpost_engine::Engine;
use sealpost_engine::core::issue::DeliveryIssue;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::{until, until_async};

use super::devices::{Home, paired_group};

/// Whether `engine` lists `issue` among its delivery issues.
async fn has(engine: &Engine, issue: &DeliveryIssue) -> bool {
    let listed = engine.delivery_issues(100).await.unwrap();
    listed.iter().any(|stored| stored.issue == *issue)
}

async fn until_either_has(engines: [&Engine; 2], issue: &DeliveryIssue) {
    until_async("either engine reports the issue", async || {
        has(engines[0], issue).await || has(engines[1], issue).await
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_store_is_reported_and_its_new_messages_are_delivered() {
    let (_relay, [(home_a, a), (_home_b, b)]) = paired_group().await;
    a.engine.close().await;
    let backup = fs::read(home_a.database()).unwrap();
    let a = home_a.start(None).await;
    a.engine.send(text_body("before")).await.unwrap();
    b.until_received(1).await;
    a.engine.close().await;
    assert!(!has_restored(&home_a).await, "nothing happened yet");
    fs::write(home_a.database(), backup).unwrap();
    let a = home_a.start(None).await;
    assert!(has(&a.engine, &DeliveryIssue::StoreRestored).await);
    a.engine.send(text_body("after")).await.unwrap();
    b.until_received(2).await;
    assert_eq!(b.history().await.1, ["before", "after"]);
}

async fn has_restored(home: &Home) -> bool {
    let engine = home.try_open(None).await.unwrap();
    let is_reported = has(&engine, &DeliveryIssue::StoreRestored).await;
    engine.close().await;
    is_reported
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_profile_copies_are_detected_with_shared_or_copied_keys() {
    for with_keys in [false, true] {
        let (_relay, [(home_a, a), (_home_b, b)]) = paired_group().await;
        a.engine.close().await;
        let home_copy = home_a.copy(with_keys);
        let a = home_a.start(None).await;
        until("the first one is connected", || {
            a.engine.connection() == sealpost_engine::core::status::Connection::Connected
        })
        .await;
        let copy = home_copy.start(None).await;
        let is_behind = has(&copy.engine, &DeliveryIssue::StoreRestored).await;
        assert_eq!(is_behind, !with_keys, "keys in common tell at once");
        until_either_has([&a.engine, &copy.engine], &DeliveryIssue::DeviceCopied).await;
        // Both copies can send, and the peer receives the messages of both.
        a.engine.send(text_body("from the first")).await.unwrap();
        b.until_received(1).await;
        copy.engine.send(text_body("from the copy")).await.unwrap();
        b.until_received(2).await;
        assert_eq!(b.history().await.1, ["from the first", "from the copy"]);
    }
}
