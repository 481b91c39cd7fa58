//! Batches: the relay stores a prefix, and applies its limits to each envelope.

use sealpost_protocol::extension::{Batch, Response};
use sealpost_protocol::limit::{BATCH_COPIES_MAX, BODY_BYTES_LIMIT_MIN};

use super::*;

/// A batch for device 1, with envelopes of these sizes that are numbered from `first`.
fn batch(first: u64, sizes: &[usize]) -> Batch {
    let envelopes = (first..)
        .zip(sizes)
        .map(|(number, bytes)| envelope(number, *bytes));
    Batch::new(key(1), envelopes.collect())
}

async fn push(relay: &TestRelay, batch: Batch) -> (u32, Option<Rejection>) {
    let mut session = Extension::open(relay).await;
    match session.send(Request::PushBatch(batch)).await {
        Response::BatchStored { count, rejection } => (count, rejection),
        other => panic!("unexpected response: {other:?}"),
    }
}

/// Asserts that device 1 receives exactly the envelopes `0..count`, in order.
async fn assert_inbox(relay: &TestRelay, count: u64) {
    assert_eq!(relay.stats().blobs, count);
    let mut receiver = Session::receive(relay, &device(1)).await;
    for number in 0..count {
        assert_eq!(number_of(&receiver.hear_blob().await.1), number);
    }
}

#[tokio::test]
async fn batches_survive_a_restart_in_order() {
    let mut relay = TestRelay::start().await;
    let full = batch(0, &[300; BATCH_COPIES_MAX]);
    assert_eq!(push(&relay, full).await, (64, None));
    assert_eq!(push(&relay, batch(64, &[9_000, 9])).await, (2, None));
    relay.restart().await;
    assert_inbox(&relay, 66).await;
}

#[tokio::test]
async fn small_envelope_does_not_overtake_one_that_the_inbox_has_no_room_for() {
    let relay = TestRelay::start_with(|config| config.store.inbox_bytes_max = 70_000).await;
    assert_eq!(push(&relay, batch(0, &[50_000])).await, (1, None));
    let answer = push(&relay, batch(1, &[9, 30_000, 9])).await;
    assert_eq!(answer, (1, Some(Rejection::InboxFull)));
    assert_eq!(push(&relay, batch(2, &[9, 9])).await, (2, None));
    assert_inbox(&relay, 4).await;
}

#[tokio::test]
async fn size_limit_applies_to_each_envelope() {
    let relay =
        TestRelay::start_with(|config| config.sessions.body_bytes_max = BODY_BYTES_LIMIT_MIN).await;
    let too_large = Some(Rejection::TooLarge);
    assert_eq!(push(&relay, batch(0, &[9_000, 9])).await, (0, too_large));
    let answer = push(&relay, batch(0, &[8_000, 8_000, 9_000, 9])).await;
    assert_eq!(answer, (2, too_large));
    assert_inbox(&relay, 2).await;
}

#[tokio::test]
async fn rate_applies_to_each_envelope_and_the_rest_fits_a_share() {
    let relay = TestRelay::builder().config(|config| config.sessions.push_rate.burst = 3);
    let relay = relay.clock(TestClock::frozen_at(NOW_MS)).start().await;
    let share = DeliveryToken::from_bytes([1; 32]);
    let mut session = Extension::open(&relay).await;
    assert_eq!(session.allow(&device(1), &[&share]).await, Done);
    let answer = push(&relay, batch(0, &[9; 5])).await;
    assert_eq!(answer, (3, Some(Rejection::RateLimited)));
    let mut rest = batch(3, &[9; 2]);
    rest.delivery_token = Some(share);
    assert_eq!(push(&relay, rest).await, (2, None));
    assert_inbox(&relay, 5).await;
}

#[tokio::test]
async fn private_relay_takes_a_batch_for_an_unknown_key_only_with_a_member_token() {
    let (relay, ..) = private_group(TestRelay::start().await).await;
    let mut batch = Batch::new(key(9), vec![envelope(0, 9); 2]);
    let answer = push(&relay, batch.clone()).await;
    assert_eq!(answer, (0, Some(Rejection::NotRegistered)));
    batch.member_token = Some(member_token(1));
    assert_eq!(push(&relay, batch).await, (2, None));
    assert_eq!(relay.stats().blobs, 2);
}

#[tokio::test]
async fn batch_on_a_disk_below_its_floor_stores_nothing() {
    let relay = TestRelay::start_with(|config| config.store.disk_free_bytes_min = 1 << 60).await;
    let answer = push(&relay, batch(0, &[9; 3])).await;
    assert_eq!(answer, (0, Some(Rejection::RelayFull)));
    assert_eq!((relay.stats().blobs, relay.stats().inboxes), (0, 0));
}
