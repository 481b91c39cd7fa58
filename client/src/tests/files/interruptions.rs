//! Transfers that are interrupted: by a restart, a lock, a change of the source or the user.

use std::io::Write as _;

use super::*;

/// Where a gate stops a large transfer.
const MIDDLE: u64 = 16 << 20;

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_and_a_save_continue_after_restarts() {
    let mut scene = Scene::new().await;
    // No connection can carry the whole file, so starting over would never finish.
    scene.gate.uploads.stop_at(MIDDLE);
    scene.gate.downloads.stop_at(MIDDLE + (6 << 20));
    let ((path, bytes), folder) = (scene.file("large.bin", LARGE), scene.downloads());
    let sent = scene.sender.send(&path).await;
    scene
        .sender
        .until_progress(sent.position, MIDDLE - (2 << 20))
        .await;
    scene.sender.quit().await;
    scene.sender.start().await;
    settle().await;
    assert_eq!(scene.sender.state(sent.position).await, TransferState::Done);

    let position = scene.recipient.position(&sent.id).await;
    scene.recipient.save(position, &folder).await.unwrap();
    scene.recipient.until_progress(position, 20 << 20).await;
    scene.recipient.quit().await;
    assert!(!folder.join("large.bin").exists());
    scene.recipient.start().await;
    settle().await;
    scene.recipient.saved(position).await;
    assert_eq!(names_in(&folder), ["large.bin"]);
    assert!(fs::read(folder.join("large.bin")).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn locking_stops_a_download_and_unlocking_continues_it() {
    let scene = Scene::new().await;
    let recipient = &scene.recipient;
    let (position, bytes) = scene.offer_stalling("a.bin").await;
    recipient.until_progress(position, 1).await;
    let before = recipient
        .api()
        .client
        .groups
        .transfers(&recipient.group)
        .unwrap();
    recipient.api().lock().await.unwrap();
    assert!(recipient.read(position, 0, 1).await.is_err());
    assert!(
        before.fetch(position).await.is_err(),
        "an old handle is closed"
    );

    scene.gate.downloads.lift();
    recipient.api().try_keychain_again().await.unwrap();
    settle().await;
    assert!(recipient.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_resumes_transfers_only_when_it_receives() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    // Its download would follow the interrupted upload, and never settle.
    scene.recipient.quit().await;
    scene.gate.uploads.stop_at(MIB as u64);
    let first = sender.send(&scene.file("first.bin", 2 * MIB).0).await;
    sender.quit().await;
    scene.gate.uploads.lift();

    let (api, (path, _)) = (sender.settling_command().await, scene.file("second.bin", 9));
    let second = api.send_transfer(sender.sending(&[&path])).await.unwrap();
    let state = async |position| api.file_status(sender.at(position)).await.unwrap().state;
    settle().await;
    assert_eq!(state(second.position).await, TransferState::Done);
    assert_ne!(state(first.position).await, TransferState::Done);

    api.receive(Receive { group: None }).await.unwrap();
    settle().await;
    assert_eq!(state(first.position).await, TransferState::Done);
    api.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_app_takes_over_an_upload_from_a_command() {
    let mut scene = Scene::new().await;
    scene.sender.quit().await;
    scene.gate.uploads.stop_at(3 << 20);
    let (api, (path, bytes)) = (scene.sender.command().await, scene.file("a.bin", 4 * MIB));
    let sent = api
        .send_transfer(scene.sender.sending(&[&path]))
        .await
        .unwrap();
    let at = scene.sender.at(sent.position);
    let status = async || api.file_status(at.clone()).await.unwrap();
    until_async("the first half", async || {
        status().await.done_bytes > MIB as u64
    })
    .await;

    scene.sender.start().await;
    settle().await;
    assert_eq!(status().await.state, TransferState::Done);
    assert!(!api.is_holder().await);
    let position = scene.recipient.position(&sent.id).await;
    assert!(scene.recipient.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_source_that_changes_fails_on_both_sides_and_saves_nothing() {
    let scene = Scene::new().await;
    let (sender, recipient) = (&scene.sender, &scene.recipient);
    scene.gate.uploads.stop_at(3 << 20);
    let ((path, _), folder) = (scene.file("large.bin", LARGE), scene.downloads());
    let sent = sender.send(&path).await;
    let (own, position) = (sent.position, recipient.until_offered(&sent.id).await);
    recipient.save(position, &folder).await.unwrap();
    sender.until_progress(own, 1).await;
    let mut source = fs::File::options().append(true).open(&path).unwrap();
    source.write_all(b"more").unwrap();
    scene.gate.uploads.lift();
    settle().await;

    let changed = because(ErrorCode::FileSourceUnusable, "changed");
    assert_eq!(sender.failure(own).await, changed);
    let delivery = sender.delivery(own).await;
    assert_eq!(
        (delivery.state, delivery.reason),
        (DeliveryState::Failed, Some(FailureReason::Upload))
    );
    let cancelled = because(ErrorCode::FileUnavailable, "cancelled");
    assert_eq!(recipient.failure(position).await, cancelled);
    assert!(names_in(&folder).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn retrying_a_message_continues_an_upload_whose_source_is_back() {
    let mut scene = Scene::new().await;
    scene.gate.uploads.stop_at(MIB as u64);
    let (path, _) = scene.file("large.bin", LARGE);
    let sent = scene.sender.send(&path).await;
    scene.sender.quit().await;
    let elsewhere = path.with_extension("moved");
    fs::rename(&path, &elsewhere).unwrap();
    scene.gate.uploads.lift();
    scene.sender.start().await;
    settle().await;
    let sender = &scene.sender;
    let missing = because(ErrorCode::FileSourceUnusable, "missing");
    assert_eq!(sender.failure(sent.position).await, missing);

    fs::rename(&elsewhere, &path).unwrap();
    let (group, id) = (sender.group.clone(), sent.id);
    sender
        .api()
        .retry_message(RetryMessage { group, id })
        .await
        .unwrap();
    settle().await;
    assert_eq!(sender.state(sent.position).await, TransferState::Done);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_cancels_for_itself_and_a_sender_for_all() {
    let scene = Scene::new().await;
    let (sender, recipient) = (&scene.sender, &scene.recipient);
    let (position, _) = scene.offer_stalling("a.bin").await;
    let own = sender.position(&recipient.message(position).await.id).await;
    recipient.until_progress(position, 1).await;
    recipient
        .api()
        .cancel_file(recipient.at(position))
        .await
        .unwrap();
    assert_eq!(
        recipient.status(position).await.state,
        TransferState::Offered
    );
    assert!(recipient.used_bytes().await < MIB as u64);
    settle().await;
    assert_eq!(sender.state(own).await, TransferState::Done);
    assert_eq!(scene.transfers_on_relay(), 1);

    sender.api().cancel_file(sender.at(own)).await.unwrap();
    settle().await;
    assert_eq!(scene.transfers_on_relay(), 0);
    assert_eq!(sender.delivery(own).await.state, DeliveryState::Failed);
    recipient.fetch(position).await;
    settle().await;
    let cancelled = because(ErrorCode::FileUnavailable, "cancelled");
    assert_eq!(recipient.failure(position).await, cancelled);
}
