//! Which files a backup takes, and what keeps them afterwards.

use super::*;

fn passphrase() -> Passphrase {
    Passphrase {
        passphrase: "four plain words".to_owned(),
    }
}

fn backup(scene: &Scene, with_files: bool) -> CreateBackup {
    let file = backup_file(scene);
    CreateBackup { file, with_files }
}

fn backup_file(scene: &Scene) -> BackupFile {
    BackupFile {
        path: scene.data.path().join("backup").into(),
        passphrase: passphrase(),
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn damaged_and_cancelled_copies_are_named_and_leave_the_backup_usable() {
    let scene = Scene::new().await;
    let (sender, api) = (&scene.sender, scene.sender.api());
    let send = async |name: &str| {
        let path = scene.file(name, 10).0;
        let position = sender.send(&path).await.position;
        settle().await;
        assert_eq!(sender.state(position).await, TransferState::Done);
        fs::remove_file(path).unwrap();
        position
    };
    send("damaged").await;
    let folder = sender.setup().directory().join("files").join(&sender.group);
    let mut names = names_in(&folder).into_iter();
    let chunks = folder.join(names.find(|name| name.ends_with(".chunks")).unwrap());
    let mut bytes = fs::read(&chunks).unwrap();
    bytes[100] ^= 1;
    fs::write(chunks, bytes).unwrap();
    let cancelled = send("cancelled").await;
    api.cancel_file(sender.at(cancelled)).await.unwrap();
    send("whole").await;

    let summary = api.create_backup(backup(&scene, true)).await.unwrap();
    let missing = summary.missing.iter().map(|files| files.names.concat());
    assert_eq!(Vec::from_iter(missing), ["damaged", "cancelled"]);
    assert_eq!((summary.transfers, summary.file_bytes), (1, 10));
    assert!(api.read_backup(backup_file(&scene)).await.unwrap().is_done);
}

#[tokio::test(flavor = "multi_thread")]
async fn joining_again_continues_the_restored_copy_that_has_the_files() {
    let scene = Scene::new().await;
    let (sender, (path, bytes)) = (&scene.sender, scene.file("a.bin", 10));
    let position = sender.send(&path).await.position;
    let app = App::fresh(scene.data.path(), "new").await;
    sender
        .api()
        .create_backup(backup(&scene, true))
        .await
        .unwrap();
    let restored = app.controller.read_backup(backup_file(&scene)).await;
    let group = restored.unwrap().ids.remove(0);
    // This copy has more messages, but no files.
    sender.write("later").await;
    sender
        .api()
        .create_backup(backup(&scene, false))
        .await
        .unwrap();
    app.controller
        .read_backup(backup_file(&scene))
        .await
        .unwrap();

    sender
        .api()
        .start_pairing(in_group(&sender.group))
        .await
        .unwrap();
    let rejoin = RejoinGroup {
        group: group.clone(),
        invitation: sender.app.link(&sender.group).await,
        relay_address: None,
    };
    let joining = app.controller.rejoin_group(rejoin).await.unwrap();
    assert_eq!(joining.group, group);
    settle().await;
    assert_eq!(Device { app, group }.kept_bytes(position).await, bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn restore_that_waits_for_its_stream_can_be_cancelled() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let api = &app.controller;
    let streams = &api.backup_streams;
    api.start_restore_stream(passphrase()).await.unwrap();
    // The last piece is taken only after the job has read the first. An empty one isn't the end.
    for bytes in ["SP", "", "BACKUP"] {
        assert!(streams.write(bytes.into(), false).await.unwrap().is_none());
    }
    api.cancel_data_work().await.unwrap();
    until("the end of the job", || {
        api.client.backups.progress().is_none()
    })
    .await;
    let ended = streams.write(Vec::new(), true).await.unwrap();
    assert!(!ended.unwrap().is_done);
}
