//! A removal ends the transfers and histories from and to the removed member.

use sealpost_testkit::devices::text_body;

use super::*;

/// Two members, and a third to which the first has uploaded a history of one message.
async fn with_uploaded_history() -> (TestRelay, [Member; 3]) {
    let (relay, [a, b]) = members().await;
    a.device.engine.send(text_body("earlier")).await.unwrap();
    let c = third(&a, &b, &relay).await;
    a.offer_history(&c).await;
    a.until_histories(0).await;
    c.until_histories(1).await;
    (relay, [a, b, c])
}

#[tokio::test(flavor = "multi_thread")]
async fn the_history_of_a_removed_joiner_is_deleted_on_the_relay() {
    let (mut relay, [mut a, _b, c]) = with_uploaded_history().await;
    until_relay_holds(&relay, 1).await;
    relay.stop().await;
    a.remove(&c).await;
    a.restart().await;
    relay.resume().await;
    until_relay_holds(&relay, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_history_of_a_removed_admitter_is_not_imported() {
    let (_relay, [a, b, c]) = with_uploaded_history().await;
    b.remove(&a).await;
    c.until_members(1).await;
    c.transfers.refresh().await;
    c.until_histories(0).await;
    assert_eq!(c.device.engine.message_count().await, Ok(0));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_history_of_an_admitter_that_left_is_imported() {
    let (_relay, [a, _b, c]) = with_uploaded_history().await;
    a.device.engine.leave().await.unwrap();
    c.until_members(1).await;
    a.transfers.refresh().await;
    c.transfers.refresh().await;
    c.until_histories(0).await;
    assert_eq!(c.device.history().await.0, ["earlier"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_uploaded_for_a_removed_member() {
    let (mut relay, [a, b]) = members().await;
    relay.stop().await;
    let position = a.try_send(b"hello").await.unwrap();
    a.offer_history(&b).await;
    a.remove(&b).await;
    relay.resume().await;
    a.until_histories(0).await;
    assert_eq!(relay.running().file_stats().received_bytes, 0);
    a.until_failed(position).await;
    assert_eq!(a.transfers.read(position, 0..5).await.unwrap(), b"hello");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_stays_on_the_relay_only_for_the_remaining_members() {
    let (relay, [a, b, c]) = members().await;
    a.upload(b"hello").await;
    let (at_b, at_c) = (b.arrival(1).await, c.arrival(1).await);
    a.remove(&c).await;
    c.until_members(0).await;
    c.save(at_c).await;
    c.until_failed(at_c).await;
    b.save(at_b).await;
    b.assert_saved(at_b, b"hello").await;
    until_relay_holds(&relay, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_removed_members_complete_uploads_can_be_saved_but_not_its_unfinished_ones() {
    let (relay, [a, b]) = members().await;
    let contents = content(3);
    a.upload(&contents).await;
    let stored = chunk_file(&relay_folder(&relay));
    let intact = edit(&stored, |bytes| bytes[2 * CHUNK_BYTES] ^= 1);
    let partial = b.arrival(1).await;
    b.save(partial).await;
    b.until_failed(partial).await;
    fs::write(stored, intact).unwrap();
    a.upload(b"hello").await;
    let complete = b.arrival(2).await;
    b.transfers.fetch(complete).await.unwrap();
    b.until(complete, State::Done).await;
    a.offer_only().await;
    let unfinished = b.arrival(3).await;
    b.transfers.fetch(unfinished).await.unwrap();

    b.remove(&a).await;
    b.until(unfinished, State::Failed(Failure::Removed)).await;
    b.transfers.resume(partial).await.unwrap();
    b.assert_saved(partial, &contents).await;
    assert_eq!(b.transfers.read(complete, 0..5).await.unwrap(), b"hello");
}
