//! The space that files take, their deletion, and backups.

use super::*;

#[tokio::test(flavor = "multi_thread")]
async fn deleting_copies_keeps_their_messages() {
    let mut scene = Scene::new().await;
    let files = ["one", "two"].map(|name| scene.file(name, MIB).0);
    let positions = scene.offer_each(files).await;
    assert_eq!(scene.transfers_on_relay(), 0);
    let recipient = &scene.recipient;
    for position in positions {
        assert_eq!(recipient.kept_bytes(position).await.len(), MIB);
    }
    assert_eq!(recipient.used_bytes().await >> 20, 2);
    recipient
        .api()
        .remove_file_copy(recipient.at(positions[0]))
        .await
        .unwrap();
    assert_eq!(recipient.used_bytes().await >> 20, 1);
    let removed = recipient.api().remove_file_copy(recipient.at(positions[1]));
    removed.await.unwrap();
    assert_eq!(recipient.used_bytes().await, 0);

    recipient.quit().await;
    scene.recipient.start().await;
    let recipient = &scene.recipient;
    let message = recipient.message(positions[1]).await;
    assert!(!files_of(&message).transfer.is_kept);
    recipient.fetch(positions[0]).await;
    settle().await;
    assert_eq!(recipient.kept_bytes(positions[0]).await.len(), MIB);

    scene.sender.api().free_file_space().await.unwrap();
    fs::remove_dir_all(scene.data.path().join("sources")).unwrap();
    recipient.fetch(positions[1]).await;
    settle().await;
    let released = because(ErrorCode::FileUnavailable, "released");
    assert_eq!(recipient.failure(positions[1]).await, released);
}

#[tokio::test(flavor = "multi_thread")]
async fn deleting_a_message_removes_its_copy_but_not_what_was_saved() {
    let scene = Scene::new().await;
    let (recipient, (path, bytes)) = (&scene.recipient, scene.file("a.bin", MIB));
    let (_, position) = scene.offer(&path).await;
    assert!(recipient.is_kept(position).await);
    let saved = recipient.save_in(position, &scene.downloads()).await;
    recipient
        .api()
        .delete_message(recipient.at(position))
        .await
        .unwrap();
    assert_eq!(recipient.used_bytes().await, 0);
    let read = recipient.read(position, 0, 1).await;
    assert_eq!(read.unwrap_err().code, ErrorCode::FileUnknown);
    assert!(fs::read(&saved[0]).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn deleting_a_history_removes_its_files_and_unfinished_saves() {
    let scene = Scene::new().await;
    let (recipient, downloads) = (&scene.recipient, scene.downloads());
    let (_, kept) = scene.offer(&scene.file("kept.bin", 10).0).await;
    assert!(recipient.is_kept(kept).await);
    recipient.set_auto_fetch(0).await;
    let (position, _) = scene.offer_stalling("a.bin").await;
    recipient.save(position, &downloads).await.unwrap();
    until("the partial file", || !names_in(&downloads).is_empty()).await;
    let folder = recipient.setup().directory().join("files");
    assert_eq!(names_in(&folder), [&*recipient.group]);

    let group = || in_group(&recipient.group);
    recipient.api().leave_group(group().into()).await.unwrap();
    let is_out = |view: &AppView| find(view, &recipient.group).status == GroupStatus::NotJoined;
    recipient.app.window.until("the end", is_out).await;
    recipient.api().delete_group_history(group()).await.unwrap();
    assert!(names_in(&folder).is_empty() && names_in(&downloads).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn clearing_a_history_removes_a_save_that_was_paused_before_a_restart() {
    let mut scene = Scene::new().await;
    let (recipient, downloads) = (&scene.recipient, scene.downloads());
    recipient.set_auto_fetch(0).await;
    let (position, _) = scene.offer_stalling("a.bin").await;
    recipient.save(position, &downloads).await.unwrap();
    until("the partial file", || !names_in(&downloads).is_empty()).await;
    let paused = recipient.api().pause_file(recipient.at(position));
    paused.await.unwrap();
    recipient.quit().await;

    scene.recipient.start().await;
    let recipient = &scene.recipient;
    assert_eq!(
        recipient.status(position).await.state,
        TransferState::Paused
    );
    assert!(!names_in(&downloads).is_empty());
    let cleared = recipient
        .api()
        .clear_history(in_group(&recipient.group).into());
    cleared.await.unwrap();
    assert!(names_in(&downloads).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_offer_is_fetched_once_the_group_is_joined_again() {
    let scene = Scene::new().await;
    let (recipient, (path, bytes)) = (&scene.recipient, scene.file("a.bin", MIB));
    recipient.set_auto_fetch(0).await;
    let (own, _) = scene.offer(&path).await;
    assert_eq!(scene.sender.state(own).await, TransferState::Done);
    recipient.app.send(&recipient.group, "a text").await;
    let backup = || BackupFile {
        path: scene.data.path().join("backup").into(),
        passphrase: Passphrase {
            passphrase: "four plain words".to_owned(),
        },
    };
    let made = recipient
        .api()
        .create_backup(CreateBackup {
            file: backup(),
            with_files: false,
        })
        .await
        .unwrap()
        .backup;
    assert_eq!((made.messages, made.file_messages), (2, 1));

    let app = App::fresh(scene.data.path(), "new").await;
    let group = app
        .controller
        .read_backup(backup())
        .await
        .unwrap()
        .ids
        .remove(0);
    let restored = Device { app, group };
    let position = restored.app.messages(&restored.group).await[0].position;
    let refused = restored.api().fetch_file(restored.at(position)).await;
    let no_relay = because(ErrorCode::FileUnavailable, "noRelay");
    assert_eq!(cause(refused.unwrap_err()), no_relay);
    assert_eq!(
        restored.status(position).await.state,
        TransferState::Offered
    );

    let sender = &scene.sender;
    sender
        .api()
        .start_pairing(in_group(&sender.group))
        .await
        .unwrap();
    let rejoin = RejoinGroup {
        group: restored.group.clone(),
        invitation: sender.app.link(&sender.group).await,
        relay_address: None,
    };
    restored.api().rejoin_group(rejoin).await.unwrap();
    settle().await;
    assert!(restored.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn exports_name_files_and_count_them() {
    let scene = Scene::new().await;
    let sender = &scene.sender;
    sender.send(&scene.file("minutes.txt", 10).0).await;
    let file = scene.data.path().join("export.txt");
    *sender.app.window.file.lock().unwrap() = Some(file.clone());
    assert_eq!(
        sender.api().export_messages().await.unwrap().file_messages,
        1
    );
    assert!(fs::read_to_string(file).unwrap().contains("minutes.txt"));

    let id = sender.group.clone();
    let opened = sender.api().open_export(OpenExport { id }).await.unwrap();
    assert_eq!(opened.file_messages, 1);
    let rows = sender
        .api()
        .read_export(ReadExport { after: 0 })
        .await
        .unwrap();
    assert_eq!(files_of(&rows[0]).items[0].name, "minutes.txt");
}
