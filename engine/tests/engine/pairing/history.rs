//! The history operations that the UI uses (search, paging, drafts, deletion and retry), and the
//! size of the database's WAL under traffic.

use std::sync::Arc;

use sealpost_engine::EngineError;
use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_engine::core::issue::SendFailure;
use sealpost_engine::group::{DRAFT_BYTES_MAX, DeliveryState};
use sealpost_protocol::message_id::MessageId;
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::until;
use sealpost_testkit::{TestClock, TestRelay};

use super::devices::{Device, Home, pair, paired_group, until_quiet};
use super::is_on_relay;

const DAY_MS: u64 = 24 * 3_600_000;
const HOUR_MS: u64 = 3_600_000;

fn frozen_clock() -> Arc<TestClock> {
    TestClock::frozen_at(SystemClock.now_ms())
}

async fn state(device: &Device, id: MessageId) -> DeliveryState {
    let message = device.engine.message(id).await.unwrap().unwrap();
    message.deliveries[0].state
}

async fn positions(device: &Device, text: &str) -> Vec<u64> {
    let hits = device.engine.search(text, None, 100).await.unwrap();
    hits.iter().map(|hit| hit.message.position).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn history_supports_search_paging_and_local_deletion() {
    let (_relay, [(_home_a, a), (_home_b, b)]) = paired_group().await;
    for number in 0..30 {
        let text = format!("Straße {number} 東京");
        a.engine.send(text_body(&text)).await.unwrap();
    }
    b.until_received(30).await;
    for device in [&a, &b] {
        let engine = &device.engine;
        assert_eq!(engine.message_count().await.unwrap(), 30);
        let all: Vec<u64> = (1..=30).rev().collect();
        assert_eq!(positions(device, "STRASSE").await, all);
        assert_eq!(positions(device, "京").await, all);
        assert_eq!(positions(device, "29 strasse").await, [30]);
        assert!(positions(device, "  ").await.is_empty());
        let page = engine.search("straße", Some(11), 4).await.unwrap();
        let page: Vec<u64> = page.iter().map(|hit| hit.message.position).collect();
        assert_eq!(page, [10, 9, 8, 7]);
    }
    b.engine.delete_message(30).await.unwrap();
    b.engine.delete_message(30).await.unwrap();
    assert!(positions(&b, "29 strasse").await.is_empty());
    assert_eq!(b.engine.message_count().await.unwrap(), 29);
    assert_eq!(
        positions(&a, "29 strasse").await,
        [30],
        "only on this device"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retried_message_is_delivered_and_a_deleted_queued_one_is_not() {
    let mut relay = TestRelay::start().await;
    let (mut home_a, mut home_b) = (Home::new("Laptop"), Home::new("Phone"));
    let clock = frozen_clock();
    home_a.clock = Arc::<TestClock>::clone(&clock);
    home_b.clock = Arc::<TestClock>::clone(&clock);
    let a = home_a.start(Some(relay.address())).await;
    let b = home_b.start(Some(relay.address())).await;
    pair(&a, &b).await;
    relay.stop().await;
    let failed = a.engine.send(text_body("once more")).await.unwrap();
    let early = a.engine.retry(failed).await;
    assert_eq!(early, Err(EngineError::MemberNotFound), "it waits still");
    clock.advance(31 * DAY_MS);
    a.engine.wake();
    let expired = DeliveryState::Failed(SendFailure::Expired);
    while state(&a, failed).await != expired {
        // The expiry sweep skips a copy that is being pushed, so advance to the next hourly sweep.
        clock.advance(HOUR_MS);
        a.engine.wake();
        tokio::task::yield_now().await;
    }
    let taken_back = a.engine.send(text_body("never mind")).await.unwrap();
    let position = a
        .engine
        .message(taken_back)
        .await
        .unwrap()
        .unwrap()
        .position;
    // The relay is down, so the push fails and the copy returns to the waiting state.
    while state(&a, taken_back).await == DeliveryState::Sending {
        tokio::task::yield_now().await;
    }
    a.engine.discard_message(position).await.unwrap();
    assert!(a.engine.message(taken_back).await.unwrap().is_none());
    a.engine.retry(failed).await.unwrap();
    assert!(matches!(
        state(&a, failed).await,
        DeliveryState::Waiting | DeliveryState::Sending
    ));
    // The retried copy must still be associated with its message after a restart.
    a.engine.close().await;
    let a = home_a.start(None).await;
    relay.resume().await;
    b.engine.reconnect();
    a.engine.reconnect();
    b.until_received(1).await;
    until("the handler ran", || b.handled() == ["once more"]).await;
    while !is_on_relay(&a, failed).await {
        tokio::task::yield_now().await;
    }
    // After a month, both devices also send new prekeys.
    until_quiet(&[&a.engine, &b.engine]).await;
    assert_eq!(a.engine.outbox_copies().await.unwrap(), 0);
    assert_eq!(a.engine.message_count().await.unwrap(), 1);
    assert_eq!(b.engine.message_count().await.unwrap(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_draft_survives_a_restart_and_is_truncated_at_the_limit() {
    let home = Home::new("Laptop");
    let engine = home.try_open(None).await.unwrap();
    assert_eq!(engine.draft().await.unwrap(), "");
    engine
        .set_draft("half a sentence".to_owned())
        .await
        .unwrap();
    engine.close().await;
    let engine = home.try_open(None).await.unwrap();
    assert_eq!(engine.draft().await.unwrap(), "half a sentence");
    // An oversized draft is truncated at a character boundary.
    engine.set_draft("ä".repeat(DRAFT_BYTES_MAX)).await.unwrap();
    let kept = engine.draft().await.unwrap();
    assert_eq!(kept, "ä".repeat(DRAFT_BYTES_MAX / 2));
    engine.set_draft(String::new()).await.unwrap();
    assert_eq!(engine.draft().await.unwrap(), "");
    engine.close().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn the_wal_stays_small_in_a_day_of_traffic() {
    // `LOG_BYTES_MAX` is the promised limit on the WAL. The test writes more than twice `SMALL`,
    // and checks that the WAL never exceeds `SMALL`.
    const LOG_BYTES_MAX: u64 = 64 * 1_024 * 1_024;
    const SMALL: u64 = 8 * 1_024 * 1_024;
    const SENDS_PER_HOUR: u64 = 12;
    const TEXT_BYTES: usize = 20_000;

    let relay = TestRelay::start().await;
    let (mut home_a, mut home_b) = (Home::new("Laptop"), Home::new("Phone"));
    let clock = frozen_clock();
    home_a.clock = Arc::<TestClock>::clone(&clock);
    home_b.clock = Arc::<TestClock>::clone(&clock);
    let a = home_a.start(Some(relay.address())).await;
    let b = home_b.start(Some(relay.address())).await;
    pair(&a, &b).await;
    let log = |home: &Home| {
        let mut path = home.database().into_os_string();
        path.push("-wal");
        std::fs::metadata(path).map_or(0, |found| found.len())
    };
    let (mut largest, mut sent) = (0, 0);
    for _ in 0..24 * SENDS_PER_HOUR {
        clock.advance(HOUR_MS / SENDS_PER_HOUR);
        a.engine.wake();
        b.engine.wake();
        a.engine
            .send(text_body(&"x".repeat(TEXT_BYTES)))
            .await
            .unwrap();
        sent += 1;
        a.engine.set_draft("y".repeat(TEXT_BYTES)).await.unwrap();
        b.engine.mark_read(sent).await.unwrap();
        b.engine.dismiss_issue(sent).await.unwrap();
        largest = largest.max(log(&home_a)).max(log(&home_b));
    }
    let written = sent * TEXT_BYTES as u64 * 3;
    assert!(written > 2 * SMALL, "{written}");
    assert!(largest <= SMALL && SMALL < LOG_BYTES_MAX, "{largest}");
}
