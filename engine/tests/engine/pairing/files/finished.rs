//! A start skips the transfers that have finished, and finds all others.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn an_offer_that_an_earlier_run_left_alone_is_fetched_under_a_higher_limit() {
    let (_relay, [a, mut b]) = members().await;
    a.upload(&[7; 5_000]).await;
    let position = b.arrival(1).await;
    b.transfers.refresh().await;
    b.restart().await;
    b.transfers.set_auto_fetch(4_999);
    b.transfers.refresh().await;
    b.until(position, State::Offered).await;
    b.transfers.set_auto_fetch(5_000);
    b.transfers.refresh().await;
    assert!(b.until(position, State::Done).await.is_kept);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_finished_transfer_that_got_new_work_is_resumed_at_the_next_start() {
    let (mut relay, [a, mut b]) = members().await;
    a.upload(b"photo").await;
    let position = b.arrival(1).await;
    b.transfers.set_auto_fetch(100);
    b.transfers.refresh().await;
    b.until(position, State::Done).await;
    until_relay_holds(&relay, 0).await;
    b.transfers.remove_copy(position).await.unwrap();
    relay.stop().await;
    b.transfers.fetch(position).await.unwrap();
    b.restart().await;
    relay.resume().await;
    until_async("the copy is back", async || {
        a.transfers.refresh().await;
        b.transfers.space_used().await > 0
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_that_was_deleted_from_the_profile_by_hand_is_on_offer_again() {
    let (relay, [a, mut b]) = members().await;
    a.upload(b"photo").await;
    let position = b.arrival(1).await;
    b.transfers.fetch(position).await.unwrap();
    until_relay_holds(&relay, 0).await;
    b.transfers.close().await;
    fs::remove_dir_all(b.path("files")).unwrap();
    b.restart().await;
    let status = b.transfers.status(position).await.unwrap();
    assert_eq!((status.state, status.is_readable), (State::Offered, false));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_offer_is_found_by_its_id_before_and_after_it_was_examined() {
    let (_relay, [a, b]) = members().await;
    a.upload(b"one").await;
    a.upload(b"two").await;
    let position = b.arrival(2).await;
    let offers = b.device.engine.file_offers(vec![position]).await.unwrap();
    let id = *offers[&position].access.id();
    for _ in 0..2 {
        assert_eq!(b.transfers.search(id).await.unwrap(), [position].into());
        b.transfers.refresh().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_download_of_a_file_that_was_saved_once_stays_paused_after_a_restart() {
    let (mut relay, [a, mut b]) = members().await;
    a.upload(b"photo").await;
    let position = b.arrival(1).await;
    b.save(position).await;
    b.assert_saved(position, b"photo").await;
    until_relay_holds(&relay, 0).await;
    b.transfers.remove_copy(position).await.unwrap();
    fs::remove_dir_all(b.path("out")).unwrap();
    relay.stop().await;
    b.transfers.fetch(position).await.unwrap();
    b.transfers.pause(position).await.unwrap();
    b.restart().await;
    assert_eq!(
        b.transfers.status(position).await.unwrap().state,
        State::Paused
    );
}
