//! Transfers that are interrupted: by a restart, a lock, a change of the source or the user.

use std::io::Write as _;

use super::*;

/// Waits until about half of a large transfer is done.
async fn until_middle(device: &Device, position: u64) {
    let is_there = |status: &TransferView| status.done_bytes >= MIDDLE - (2 << 20);
    device.until(position, is_there).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_upload_and_a_save_continue_after_restarts() {
    let mut scene = Scene::new().await;
    // No connection can carry the whole file, so starting over would never finish.
    scene.gate.uploads.stop_at(MIDDLE);
    scene.gate.downloads.stop_at(MIDDLE + (6 << 20));
    let ((path, bytes), folder) = (scene.file("large.bin", LARGE), scene.downloads());
    let (own, position) = scene.offer(&path).await;
    until_middle(&scene.sender, own).await;
    scene.sender.quit().await;
    scene.sender.start().await;
    scene.sender.until_state(own, TransferState::Done).await;

    scene.recipient.save(position, &folder).await.unwrap();
    let is_late = |status: &TransferView| status.done_bytes >= 20 << 20;
    scene.recipient.until(position, is_late).await;
    scene.recipient.quit().await;
    assert!(!folder.join("large.bin").exists());
    scene.recipient.start().await;
    scene.recipient.until_saved(position).await;
    assert_eq!(names_in(&folder), ["large.bin"]);
    assert!(fs::read(folder.join("large.bin")).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn locking_stops_a_download_and_unlocking_continues_it() {
    let scene = Scene::new().await;
    let recipient = &scene.recipient;
    scene.gate.downloads.stop_at(3 << 20);
    let (path, bytes) = scene.file("a.bin", 4 * MIB);
    let (_, position) = scene.offer(&path).await;
    recipient
        .until(position, |status| status.done_bytes > 0)
        .await;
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
    assert!(recipient.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_resumes_transfers_only_when_it_receives() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    scene.gate.uploads.stop_at(MIB as u64);
    let (own, _) = scene.offer(&scene.file("first.bin", 3 * MIB).0).await;
    sender.quit().await;
    scene.gate.uploads.lift();

    // A later and larger upload takes longer than the first one would.
    let api = sender.command().await;
    let (second, _) = scene.file("second.bin", 12 * MIB);
    let sent = api.send_files(sender.sending(&[&second])).await.unwrap();
    let state = async |position| api.file_status(sender.at(position)).await.unwrap().state;
    let is_done = async |position| state(position).await == TransferState::Done;
    until_async("the command's own upload", async || {
        is_done(sent.position).await
    })
    .await;
    assert!(!is_done(own).await);

    api.receive(Receive { group: None }).await.unwrap();
    until_async("the earlier upload", async || is_done(own).await).await;
    api.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_app_takes_over_an_upload_from_a_command() {
    let mut scene = Scene::new().await;
    scene.sender.quit().await;
    scene.gate.uploads.stop_at(3 << 20);
    let (api, (path, bytes)) = (scene.sender.command().await, scene.file("a.bin", 4 * MIB));
    let sent = api
        .send_files(scene.sender.sending(&[&path]))
        .await
        .unwrap();
    let at = scene.sender.at(sent.position);
    let status = async || api.file_status(at.clone()).await.unwrap();
    until_async("the first half", async || {
        status().await.done_bytes > MIB as u64
    })
    .await;

    scene.sender.start().await;
    until_async("the rest", async || {
        status().await.state == TransferState::Done
    })
    .await;
    assert!(!api.is_holder().await);
    scene.gate.uploads.lift();
    let position = scene.recipient.arrival(&sent.id).await;
    assert!(scene.recipient.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_source_that_changes_fails_on_both_sides_and_saves_nothing() {
    let scene = Scene::new().await;
    let (sender, recipient) = (&scene.sender, &scene.recipient);
    scene.gate.uploads.stop_at(3 << 20);
    let ((path, _), folder) = (scene.file("large.bin", LARGE), scene.downloads());
    let (own, position) = scene.offer(&path).await;
    recipient.save(position, &folder).await.unwrap();
    sender.until(own, |status| status.done_bytes > 0).await;
    let mut source = fs::File::options().append(true).open(&path).unwrap();
    source.write_all(b"more").unwrap();
    scene.gate.uploads.lift();

    let changed = because(ErrorCode::FileSourceUnusable, "changed");
    assert_eq!(sender.failure(own).await, changed);
    let delivery = sender.delivery(own).await;
    assert_eq!(
        (delivery.state, delivery.reason),
        (DeliveryState::Failed, Some(FailureReason::Upload))
    );
    let cancelled = because(ErrorCode::FileUnavailable, "cancelled");
    assert_eq!(recipient.failure(position).await, cancelled);
    until("the partial file's removal", || {
        names_in(&folder).is_empty()
    })
    .await;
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
    sender.until_state(sent.position, TransferState::Done).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recipient_cancels_for_itself_and_a_sender_for_all() {
    let scene = Scene::new().await;
    let (sender, recipient) = (&scene.sender, &scene.recipient);
    scene.gate.downloads.stop_at(2 << 20);
    let (own, position) = scene.offer(&scene.file("a.bin", 4 * MIB).0).await;
    recipient
        .until(position, |status| status.done_bytes > 0)
        .await;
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
    sender.until_state(own, TransferState::Done).await;
    scene.until_relay_holds(1).await;

    sender.api().cancel_file(sender.at(own)).await.unwrap();
    scene.until_relay_holds(0).await;
    assert_eq!(sender.delivery(own).await.state, DeliveryState::Failed);
    recipient
        .api()
        .fetch_file(recipient.at(position))
        .await
        .unwrap();
    let cancelled = because(ErrorCode::FileUnavailable, "cancelled");
    assert_eq!(recipient.failure(position).await, cancelled);
}
