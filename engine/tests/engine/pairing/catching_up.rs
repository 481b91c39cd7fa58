//! A device reads its inbox before it sends.

use std::sync::Arc;

use sealpost_engine::Engine;
use sealpost_engine::group::{DeliveryState, InboxState};
use sealpost_testkit::devices::text_body;
use sealpost_testkit::wait::until_async;
use sealpost_testkit::{TestClock, TestRelay};
use tokio::sync::Semaphore;

use super::devices::{Device, Home, pair};

const HOUR_MS: u64 = 60 * 60 * 1_000;

/// Pairs Alice with Bob and closes Bob. Returns Alice, both homes and Bob's clock.
async fn alice_and_closed_bob(relay: &TestRelay) -> (Device, [Home; 2], Arc<TestClock>) {
    let (mut homes, clock) = (["Alice", "Bob"].map(Home::new), TestClock::running());
    homes[1].clock = Arc::<TestClock>::clone(&clock);
    let alice = homes[0].start(Some(relay.address())).await;
    let bob = homes[1].start(Some(relay.address())).await;
    pair(&alice, &bob).await;
    bob.engine.close().await;
    (alice, homes, clock)
}

async fn flush(engine: &Engine) {
    let is_empty = async || engine.outbox_copies().await == Ok(0);
    until_async("the outbox is empty", is_empty).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn device_that_wakes_holds_its_copies_until_it_has_read_its_inbox() {
    let relay = TestRelay::start().await;
    let (alice, homes, clock) = alice_and_closed_bob(&relay).await;
    let bob = homes[1].try_open(None).await.unwrap();
    // A blocked handler leaves the rest of the inbox unread, as if the computer were suspended.
    let asleep = Arc::new(Semaphore::new(0));
    let gate = Arc::clone(&asleep);
    let handler = bob.on_message(move |_| {
        let gate = Arc::clone(&gate);
        Box::pin(async move {
            gate.acquire().await.unwrap_err();
            Ok(())
        })
    });
    handler.unwrap();
    assert_eq!(bob.wait_for_inbox().await, InboxState::Current);
    alice.engine.send(text_body("goodbye")).await.unwrap();
    flush(&alice.engine).await;
    alice.engine.leave().await.unwrap();
    flush(&alice.engine).await;

    clock.advance(HOUR_MS);
    let id = bob.send(text_body("after the sleep")).await.unwrap();
    asleep.close();
    flush(&bob).await;
    let copies = bob.message(id).await.unwrap().unwrap().deliveries;
    assert_eq!(copies[0].state, DeliveryState::Withdrawn);
}

#[tokio::test(flavor = "multi_thread")]
async fn engine_that_may_send_without_a_handler_does_not_read_its_inbox() {
    let relay = TestRelay::start().await;
    let (alice, homes, _) = alice_and_closed_bob(&relay).await;
    alice
        .engine
        .send(text_body("stays on the relay"))
        .await
        .unwrap();
    flush(&alice.engine).await;
    let bob = Engine::builder(homes[1].options(None)).send_without_handler();
    let bob = bob.open().await.unwrap();
    assert_eq!(bob.wait_for_inbox().await, InboxState::Offline);
    bob.send(text_body("hello")).await.unwrap();
    alice.until_received(1).await;
    assert_eq!(bob.unread().await, Ok(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn timer_of_a_message_fetched_for_sending_starts_when_it_is_listed_or_after_30_days() {
    let relay = TestRelay::start().await;
    let (alice, homes, clock) = alice_and_closed_bob(&relay).await;
    alice.engine.set_timer(Some(2 * 60 * 60)).await.unwrap();
    for text in ["listed", "never listed"] {
        alice.engine.write_text(text).await.unwrap();
    }
    flush(&alice.engine).await;
    let bob = Engine::builder(homes[1].options(None))
        .receive_on_demand()
        .open()
        .await
        .unwrap();
    bob.on_message(|_| Box::pin(async { Ok(()) })).unwrap();
    assert_eq!(bob.wait_for_inbox().await, InboxState::Current);
    let first = bob.messages_after(0, 1).await.unwrap()[0].position;
    bob.close().await;

    // The first message is listed at hour 24, and again at hour 25, which doesn't restart its timer.
    let start_ms = clock.now_ms();
    for (hour, left) in [
        (24, 2),
        (25, 2),
        (26, 1),
        (30 * 24 + 1, 1),
        (30 * 24 + 2, 0),
    ] {
        let margin_ms = if hour == 24 { 0 } else { HOUR_MS / 2 };
        clock.set(start_ms + hour * HOUR_MS + margin_ms);
        let bob = homes[1].try_open(None).await.unwrap();
        assert_eq!(bob.message_count().await, Ok(left), "hour {hour}");
        bob.mark_listed(vec![first]).await.unwrap();
        bob.close().await;
    }
}
