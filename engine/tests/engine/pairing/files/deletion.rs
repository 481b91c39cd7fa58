//! A deleted message leaves nothing in a partial save or a prepared history.

use sealpost_testkit::devices::text_body;

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn a_partial_save_is_discarded_when_its_message_was_deleted_between_two_runs() {
    let (relay, [a, mut b]) = members().await;
    a.upload(&content(3)).await;
    edit(&chunk_file(&relay_folder(&relay)), |bytes| {
        bytes[2 * CHUNK_BYTES] ^= 1
    });
    let position = b.arrival(1).await;
    b.save(position).await;
    b.until_failed(position).await;
    b.transfers.close().await;
    assert_eq!(entries(&b.path("out")).len(), 1);
    b.device.engine.delete_message(position).await.unwrap();
    b.restart().await;
    assert!(entries(&b.path("out")).is_empty() && entries(&b.path("files")).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_kept_copy_is_unreadable_as_soon_as_its_message_is_deleted() {
    let (_relay, [a, _b]) = members().await;
    let position = a.upload(b"hello").await;
    a.device.engine.delete_message(position).await.unwrap();
    let read = a.transfers.read(position, 0..5).await;
    assert_eq!(read, Err(TransferError::Unknown));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_deleted_text_is_erased_from_a_history_that_waits_for_the_relay() {
    let (mut relay, [a, b]) = members().await;
    // The deleted texts reach into the second chunk.
    let (engine, long) = (&a.device.engine, "hunter2 ".repeat(7_000));
    for text in [&["first"][..], &[long.as_str(); 20], &["late", "last"]].concat() {
        engine.send(text_body(text)).await.unwrap();
    }
    let c = third(&a, &b, &relay).await;
    relay.stop().await;
    a.offer_history(&c).await;
    for position in 2..=21 {
        engine.delete_message(position).await.unwrap();
    }
    a.transfers.refresh().await;
    let position = a.transfers.histories().await.unwrap()[0].position;
    let file = a.transfers.read(position, 0..u64::MAX).await.unwrap();
    assert!(!file.windows(7).any(|part| part == b"hunter2"));

    // Without a refresh, the upload itself notices this deletion.
    engine.delete_message(22).await.unwrap();
    relay.resume().await;
    c.until_histories(1).await;
    c.transfers.refresh().await;
    c.until_histories(0).await;
    assert_eq!(c.device.history().await.0, ["first", "last"]);
}
