//! Dropping the profile's copy of files that exist as ordinary files too.

use super::*;
use crate::profile::settings::COPY_PROGRESS;

/// A file that was sent, and its message's position on both devices.
struct Shared {
    source: PathBuf,
    bytes: Vec<u8>,
    sent: u64,
    received: u64,
}

impl Scene {
    /// Sends a file, after which both profiles have a copy and the relay has none.
    async fn share(&self, name: &str, size: usize) -> Shared {
        let (source, bytes) = self.file(name, size);
        let (sent, received) = self.offer(&source).await;
        assert!(self.recipient.is_kept(received).await);
        assert_eq!(self.sender.state(sent).await, TransferState::Done);
        assert_eq!(self.transfers_on_relay(), 0);
        Shared {
            source,
            bytes,
            sent,
            received,
        }
    }

    /// As [`Self::share`], and the recipient saves it in the pictures folder.
    async fn share_and_save(&self, name: &str, size: usize) -> Shared {
        let shared = self.share(name, size).await;
        let folder = self.pictures();
        self.recipient.save_in(shared.received, &folder).await;
        shared
    }
}

impl Device {
    async fn keep_once(&self, on: bool) -> u64 {
        let choice = SetKeepOnce { on };
        self.api().set_keep_once(choice).await.unwrap();
        self.api().drop_due_copies().await.unwrap()
    }

    /// Runs what the app runs every hour.
    async fn run_pass(&self) {
        let group = self.api().client.groups.get(&self.group).unwrap();
        group.copies.advance().await.unwrap();
    }

    async fn storage(&self) -> GroupStorage {
        self.api().storage().await.unwrap().groups.remove(0)
    }

    async fn contents(&self, position: u64) -> Vec<u8> {
        self.read(position, 0, u64::MAX).await.unwrap()
    }

    /// The only file of the group's transfers that has this extension.
    fn stored_file(&self, extension: &str) -> PathBuf {
        let folder = self.setup().directory().join("files").join(&self.group);
        let mut names = names_in(&folder).into_iter();
        folder.join(names.find(|name| name.ends_with(extension)).unwrap())
    }

    async fn restart_after_days(&mut self, days: u64) {
        self.quit().await;
        self.start().await;
        self.app.clock.advance(days * DAY_MS);
    }
}

/// Changes the first byte, but neither the size nor the modification time.
fn corrupt(path: &Path) {
    let modified = fs::metadata(path).unwrap().modified().unwrap();
    let mut bytes = fs::read(path).unwrap();
    bytes[0] ^= 1;
    fs::write(path, bytes).unwrap();
    let file = fs::File::options().write(true).open(path).unwrap();
    file.set_modified(modified).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn copies_go_only_after_30_days_and_with_consent_and_stay_readable() {
    let mut scene = Scene::new().await;
    let photo = scene.share_and_save("photo", 2 * MIB).await;
    // An offer that is unconfirmed after 30 days is sent again, and keeps its copy meanwhile.
    assert_eq!(scene.sender.delivery(photo.sent).await.delivered, 1);
    let both = [&scene.sender, &scene.recipient];
    scene.pass_days(29);
    for device in both {
        assert_eq!(device.storage().await.freeable_bytes, 0);
    }
    scene.pass_days(2);
    for device in both {
        device.run_pass().await;
        assert_eq!(device.api().drop_due_copies().await.unwrap(), 0);
        assert_eq!(device.keep_once(false).await, 0);
        device.run_pass().await;
        let before = device.storage().await;
        assert!(before.message_bytes > 0 && before.file_bytes > 2 * MIB as u64);
        assert_eq!(before.freeable_bytes, before.file_bytes);
        assert_eq!(device.keep_once(true).await, before.file_bytes);
        let after = device.storage().await;
        assert_eq!((after.file_bytes, after.freeable_bytes), (0, 0));
    }
    for (device, position) in [
        (&mut scene.sender, photo.sent),
        (&mut scene.recipient, photo.received),
    ] {
        device.restart_after_days(31).await;
        assert!(device.contents(position).await == photo.bytes);
        let status = device.status(position).await;
        assert!(status.state == TransferState::Done && status.is_readable && !status.is_kept);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn copy_stays_unless_a_safe_file_has_the_same_bytes() {
    let scene = Scene::new().await;
    let (anna, ben, pictures) = (&scene.sender, &scene.recipient, scene.pictures());
    let changed = scene.share_and_save("changed", 2 * MIB).await;
    corrupt(&changed.source);
    corrupt(&pictures.join("changed"));
    let deleted = scene.share_and_save("deleted", 9).await;
    fs::remove_file(&deleted.source).unwrap();
    fs::remove_file(pictures.join("deleted")).unwrap();
    let temporary = scene.share(".cache/temporary", 9).await;
    let trash = || scene.data.path().join("Trash/files");
    let folders = [
        ben.setup().directory().join("saved"),
        trash(),
        #[cfg(unix)]
        {
            let link = scene.data.path().join("link to the trash");
            std::os::unix::fs::symlink(trash(), &link).unwrap();
            link
        },
    ];
    for folder in &folders {
        ben.save_in(temporary.received, folder).await;
    }
    scene.pass_days(31);
    assert_eq!(anna.keep_once(true).await + ben.keep_once(true).await, 0);
    for file in [changed, deleted, temporary] {
        assert!(anna.is_kept(file.sent).await && ben.is_kept(file.received).await);
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn copy_stays_if_the_saved_file_is_in_memory() {
    let scene = Scene::new().await;
    let (ben, file) = (&scene.recipient, scene.share("a", 9).await);
    let memory = tempfile::tempdir_in("/dev/shm").unwrap();
    ben.save_in(file.received, memory.path()).await;
    scene.pass_days(31);
    assert_eq!(ben.keep_once(true).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn copy_stays_while_its_upload_is_unfinished() {
    let mut scene = Scene::new().await;
    scene.relay.stop().await;
    let position = scene.sender.send(&scene.file("a", 9).0).await.position;
    let anna = &scene.sender;
    anna.api().pause_file(anna.at(position)).await.unwrap();
    scene.pass_days(31);
    assert_eq!(anna.keep_once(true).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn copy_stays_while_a_member_waits_for_it() {
    let scene = Scene::new().await;
    let file = scene.share("a", 9).await;
    scene.sender.quit().await;
    scene.pass_days(31);
    let (anna, ben) = (&scene.sender, &scene.recipient);
    ben.api()
        .remove_file_copy(ben.at(file.received))
        .await
        .unwrap();
    ben.fetch(file.received).await;
    settle().await;
    assert_eq!(ben.state(file.received).await, TransferState::Waiting);
    let engine = ben.api().client.groups.engine(&ben.group).unwrap();
    assert_eq!(engine.outbox_copies().await, Ok(0));

    // A single command stores the request, but doesn't serve it.
    let command = anna.settling_command().await;
    let group = in_group(&anna.group);
    command.prepare_to_write(group).await.unwrap();
    command
        .set_keep_once(SetKeepOnce { on: true })
        .await
        .unwrap();
    assert_eq!(command.drop_due_copies().await.unwrap(), 0);
    command.receive(Receive { group: None }).await.unwrap();
    settle().await;
    assert_eq!(ben.kept_bytes(file.received).await, file.bytes);
    assert!(command.drop_due_copies().await.unwrap() > 0);
    command.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn later_saves_delay_the_drop_and_never_displace_the_only_copy() {
    let scene = Scene::new().await;
    let (ben, file) = (&scene.recipient, scene.share_and_save("a", 9).await);
    let cache = scene.data.path().join(".cache");
    scene.pass_days(20);
    ben.save_in(file.received, &cache).await;
    scene.pass_days(20);
    assert_eq!(ben.keep_once(true).await, 0);
    scene.pass_days(11);
    assert!(ben.keep_once(true).await > 0);
    fs::remove_dir_all(&cache).unwrap();
    assert_eq!(ben.contents(file.received).await, file.bytes);

    let stick = scene.data.path().join("stick");
    ben.save_in(file.received, &stick).await;
    assert_eq!(fs::read(stick.join("a")).unwrap(), file.bytes);
    fs::remove_dir_all(&stick).unwrap();
    assert_eq!(ben.contents(file.received).await, file.bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn photo_is_served_from_its_original_without_the_location() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let path = scene.file_with("a.jpg", LOCATED_JPEG);
    let sending = SendTransfer {
        remove_location: true,
        ..anna.sending(&[&path])
    };
    let sent = anna.api().send_transfer(sending).await.unwrap();
    settle().await;
    let position = ben.position(&sent.id).await;
    let received = ben.kept_bytes(position).await;
    assert_ne!(received, LOCATED_JPEG);
    ben.save_in(position, &scene.pictures()).await;
    assert_eq!(scene.transfers_on_relay(), 0);
    scene.pass_days(31);
    assert!(anna.keep_once(true).await > 0 && ben.keep_once(true).await > 0);
    ben.json("view_image", json!({ "position": position }))
        .await;

    // The saved file goes, so the thumbnail stays and the sender is asked.
    fs::remove_file(scene.pictures().join("a.jpg")).unwrap();
    assert!(ben.read(position, 0, 1).await.is_err());
    let message = ben.message(position).await;
    assert!(files_of(&message).thumbnail.is_some() && !files_of(&message).transfer.is_readable);
    ben.fetch(position).await;
    settle().await;
    assert_eq!(ben.kept_bytes(position).await, received);
    assert_eq!(fs::read(path).unwrap(), LOCATED_JPEG);
}

#[tokio::test(flavor = "multi_thread")]
async fn only_copy_is_forwarded_and_backed_up_and_survives_deletions_and_timers() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let deleted = scene.share_and_save("deleted", 9).await;
    scene.set_timer(Some(35 * DAY_MS / 1_000)).await;
    let expired = scene.share_and_save("expired", 9).await;
    scene.set_timer(None).await;
    scene.pass_days(31);
    for device in [anna, ben] {
        device.keep_once(true).await;
        assert_eq!(device.used_bytes().await, 0);
    }
    let file = BackupFile {
        path: scene.data.path().join("backup").into(),
        passphrase: Passphrase {
            passphrase: "four plain words".to_owned(),
        },
    };
    let with_files = true;
    let backup = ben.api().create_backup(CreateBackup { file, with_files });
    assert!(backup.await.unwrap().file_bytes >= 9);
    let forward = json!({ "positions": [deleted.received], "to": ben.group });
    ben.json("forward_messages", forward).await;
    let forwarded = ben.app.messages(&ben.group).await.pop().unwrap();
    assert_eq!(ben.kept_bytes(forwarded.position).await, deleted.bytes);

    let deletion = anna.api().delete_for_everyone(anna.at(deleted.sent));
    deletion.await.unwrap();
    scene.pass_days(5);
    settle().await;
    for device in [anna, ben] {
        let rows = device.app.messages(&device.group).await;
        assert!(rows.iter().map(|row| &row.id).eq([&forwarded.id]));
        device
            .api()
            .clear_history(in_group(&device.group).into())
            .await
            .unwrap();
    }
    for (name, file) in [("deleted", deleted), ("expired", expired)] {
        assert_eq!(fs::read(file.source).unwrap(), file.bytes);
        assert_eq!(fs::read(scene.pictures().join(name)).unwrap(), file.bytes);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn pass_looks_at_each_copy_once_and_a_monthly_sweep_retries_the_rest() {
    let mut scene = Scene::new().await;
    let (pictures, away) = (scene.pictures(), scene.data.path().join("away"));
    let old = scene.share_and_save("old", 9).await.received;
    fs::rename(pictures.join("old"), &away).unwrap();
    scene.pass_days(2);
    let new = scene.share_and_save("new", 9).await.received;
    let ben = &mut scene.recipient;
    ben.api()
        .set_keep_once(SetKeepOnce { on: true })
        .await
        .unwrap();
    ben.app.clock.advance(29 * DAY_MS);
    ben.run_pass().await;
    assert!(ben.is_kept(old).await && ben.is_kept(new).await);

    fs::rename(&away, pictures.join("old")).unwrap();
    ben.restart_after_days(33).await;
    ben.run_pass().await;
    assert!(ben.is_kept(old).await && !ben.is_kept(new).await);
    ben.app.clock.advance(30 * DAY_MS);
    ben.run_pass().await;
    assert!(!ben.is_kept(old).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn save_without_stamps_replaces_the_copy() {
    let mut scene = Scene::new().await;
    let file = scene.share_and_save("a", 2 * MIB).await;
    let ben = &mut scene.recipient;
    ben.quit().await;
    // Release 0.2 wrote none, and a crash can lose them.
    fs::remove_file(ben.stored_file(".stamps")).unwrap();
    ben.restart_after_days(31).await;
    assert!(ben.keep_once(true).await > 0);
    assert!(ben.contents(file.received).await == file.bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn drop_that_a_crash_interrupted_is_completed() {
    let mut scene = Scene::new().await;
    let file = scene.share_and_save("a", 9).await;
    let ben = &mut scene.recipient;
    let copy = [".chunks", ".complete"].map(|extension| ben.stored_file(extension));
    let copy = copy.map(|path| (fs::read(&path).unwrap(), path));
    ben.app.clock.advance(31 * DAY_MS);
    ben.keep_once(true).await;
    // The crash comes before the count of the chunks is removed, or right after that.
    for left in [&copy[..], &copy[..1]] {
        ben.quit().await;
        for (bytes, path) in left {
            fs::write(path, bytes).unwrap();
        }
        ben.restart_after_days(31).await;
        assert_eq!(ben.contents(file.received).await, file.bytes);
        assert!(ben.storage().await.file_bytes > 0, "counting has deleted");
        ben.api().drop_due_copies().await.unwrap();
        assert_eq!(ben.used_bytes().await, 0);
        assert_eq!(ben.contents(file.received).await, file.bytes);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn chunks_that_lost_their_count_without_a_drop_are_counted_again() {
    let mut scene = Scene::new().await;
    let file = scene.share_and_save("a", 9).await;
    let ben = &mut scene.recipient;
    ben.quit().await;
    let count = ben.stored_file(".complete");
    fs::remove_file(&count).unwrap();
    ben.restart_after_days(31).await;
    ben.api().drop_due_copies().await.unwrap();
    assert_eq!(ben.contents(file.received).await, file.bytes);
    assert!(ben.used_bytes().await > 0 && count.exists());
}

#[tokio::test(flavor = "multi_thread")]
async fn file_that_was_saved_only_for_opening_never_replaces_the_copy() {
    let scene = Scene::new().await;
    let (ben, position) = (&scene.recipient, scene.share("a", 9).await.received);
    let group = ben.api().client.groups.get(&ben.group).unwrap();
    let saving = group.files.save_for_opening(position, scene.pictures());
    saving.await.unwrap();
    settle().await;
    ben.saved(position).await;
    scene.pass_days(31);
    assert_eq!(ben.keep_once(true).await, 0);
    ben.save_in(position, &scene.data.path().join("kept")).await;
    scene.pass_days(31);
    assert!(ben.keep_once(true).await > 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn window_is_asked_once_a_gibibyte_could_be_freed_until_the_user_chooses() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    let state = async || ben.json("view", json!({})).await;
    scene.share_and_save("first", 9).await;
    scene.pass_days(2);
    scene.share_and_save("second", 9).await;
    // The hourly pass has begun a sweep, whose end would count anew just as this file becomes due.
    let profile = ben.api().context.profile().unwrap();
    COPY_PROGRESS.update(&profile, |all| all.clear()).unwrap();
    scene.pass_days(29);
    ben.run_pass().await;
    // Pretend that the first file is just below the threshold.
    let counted = COPY_PROGRESS.update(&profile, |all| {
        let progress = all.get_mut(&ben.group).unwrap();
        std::mem::replace(&mut progress.freeable_bytes, (1 << 30) - 1)
    });
    let copy_bytes = counted.unwrap();
    assert_eq!(2 * copy_bytes, ben.used_bytes().await);
    assert!(state().await["keepOnceOffer"].is_null());
    scene.pass_days(2);
    ben.run_pass().await;
    assert_eq!(state().await["keepOnceOffer"], (1 << 30) - 1 + copy_bytes);

    // Choosing a folder for automatic saving is no choice.
    ben.choose(&scene.pictures());
    ben.json("choose_auto_save", json!({})).await;
    ben.run_pass().await;
    assert!(state().await["keepOnce"].is_null());
    assert_eq!(2 * copy_bytes, ben.used_bytes().await);
    ben.json("set_keep_once", json!({ "on": true })).await;
    let state = state().await;
    assert!(state["keepOnce"] == true && state["keepOnceOffer"].is_null());
    ben.run_pass().await;
    assert_eq!(ben.used_bytes().await, 0);
}
