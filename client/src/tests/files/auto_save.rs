//! Saving a group's files automatically.

use super::*;
use crate::groups::auto_save::room::Room;
use crate::profile::settings::{AUTO_SAVE, AutoSave};

/// How often a folder that couldn't be used is tried again.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

impl Device {
    async fn save_automatically(&self, folder: Option<&Path>) {
        let args = SetAutoSave {
            group: self.group.clone(),
            folder: folder.map(|path| path.to_owned().into()),
        };
        self.api().set_auto_save(args).await.unwrap();
    }

    /// Asserts that `count` messages wait, and why.
    async fn assert_waiting(&self, count: u64, reason: Option<&str>) {
        let view = self.api().auto_save(in_group(&self.group)).await;
        let view = view.unwrap().unwrap();
        let trouble = view.trouble.as_ref().map(|error| &*error.reason);
        assert_eq!((view.waiting, trouble), (count, reason));
    }

    /// Asserts that the messages up to `position` were looked at, and that their saves have ended.
    #[track_caller]
    fn assert_handled(&self, position: u64) {
        let group = self.api().client.groups.get(&self.group).unwrap();
        let list = group.auto_save.list().unwrap();
        assert!(list.seen_to >= position && list.waiting.is_empty() && list.running.is_empty());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_incoming_files_are_saved_but_not_earlier_own_or_disappearing_ones() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    scene.offer_bytes("earlier", b"a").await;
    ben.save_automatically(Some(&folder)).await;
    ben.send(&scene.file("own", 1).0).await;
    scene.set_timer(Some(3_600)).await;
    scene.offer_bytes("disappearing", b"a").await;
    scene.set_timer(None).await;
    // Neither its size nor a file of the same name keeps it from being saved.
    ben.set_auto_fetch(0).await;
    fs::write(folder.join("plan"), "mine").unwrap();
    let (path, bytes) = scene.file("plan", 2 * MIB);
    ben.assert_handled(scene.offer(&path).await.1);
    assert_eq!(names_in(&folder), ["plan", "plan (2)"]);
    assert!(fs::read(folder.join("plan (2)")).unwrap() == bytes);
    assert_eq!(fs::read(folder.join("plan")).unwrap(), b"mine");
}

#[tokio::test(flavor = "multi_thread")]
async fn passed_on_files_are_not_saved() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "laptop").await;
    let group = app.start_group().await;
    let [old, new] = ["old", "new"].map(|name| data.path().join(name));
    for path in [&old, &new] {
        fs::write(path, "a").unwrap();
    }
    let laptop = Device { app, group };
    laptop.send(&old).await;
    let pair = Pair::with_history(laptop.app, laptop.group, data, HistoryChoice::All).await;
    let (anna, ben, _data) = Device::both(pair);
    let history = ben.app.messages(&ben.group).await;
    assert!(history.len() == 1 && history[0].passed_on_by.is_some());
    let folder = tempfile::tempdir().unwrap();
    ben.choose(folder.path());
    ben.json("choose_auto_save", json!({ "from": 0 })).await;
    let sent = anna.send(&new).await;
    settle().await;
    ben.assert_handled(ben.position(&sent.id).await);
    assert_eq!(names_in(folder.path()), ["new"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn accepted_offer_saves_the_file_that_raised_it_and_turning_off_is_remembered() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    let files = ["earlier", "first"].map(|name| scene.file_with(name, b"a"));
    let [_, first] = scene.offer_each(files).await;
    ben.json("choose_auto_save", json!({ "from": first })).await;
    let group = ben.app.group_json(&ben.group).await;
    assert!(group["autoSave"].is_null(), "the dialog was cancelled");
    ben.choose(&folder);
    ben.json("choose_auto_save", json!({ "from": first })).await;
    settle().await;
    ben.assert_handled(first);
    let group = ben.app.group_json(&ben.group).await;
    assert_eq!(group["autoSave"]["folder"], json!(folder));

    ben.json("stop_auto_save", json!({})).await;
    let group = ben.app.group_json(&ben.group).await;
    assert!(group["autoSave"].is_null() && group["autoSaveDeclined"] == true);
    scene.offer_bytes("while off", b"a").await;
    ben.save_automatically(Some(&folder)).await;
    ben.assert_handled(scene.offer_bytes("last", b"a").await);
    assert_eq!(names_in(&folder), ["first", "last"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_must_be_absolute_and_exist() {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    let group = app.start_group().await;
    for (folder, reason) in [
        ("here".into(), "path"),
        (data.path().join("gone"), "folderMissing"),
    ] {
        let args = SetAutoSave {
            group: group.clone(),
            folder: Some(folder.into()),
        };
        let refused = app.controller.set_auto_save(args).await.unwrap_err();
        assert_eq!(refused.reason, reason);
    }
    assert!(
        app.controller
            .auto_save(in_group(&group))
            .await
            .unwrap()
            .is_none()
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn missing_folder_is_announced_once_and_its_files_outlast_a_restart_and_the_relay() {
    let mut scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.set_auto_fetch(0).await;
    ben.save_automatically(Some(&folder)).await;
    fs::remove_dir(&folder).unwrap();
    let mut position = 0;
    for (count, name) in (1..).zip(["a", "b", "c"]) {
        position = scene.offer_bytes(name, name.as_bytes()).await;
        ben.assert_waiting(count, Some("folderMissing")).await;
        assert!(ben.is_kept(position).await);
    }
    let announced = ben.app.window.announced();
    assert_eq!(announced.len(), 1);
    assert!(
        announced[0].contains("saving automatically isn’t there"),
        "{announced:?}"
    );
    assert!(!folder.exists());

    ben.quit().await;
    scene.relay.stop().await;
    fs::create_dir(&folder).unwrap();
    scene.recipient.start().await;
    settle().await;
    scene.recipient.assert_handled(position);
    scene.recipient.assert_waiting(0, None).await;
    assert_eq!(names_in(&folder), ["a", "b", "c"]);
    assert_eq!(fs::read(folder.join("c")).unwrap(), b"c");
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_that_comes_back_is_noticed() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    fs::remove_dir(&folder).unwrap();
    let files = ["deleted", "kept"].map(|name| scene.file_with(name, b"a"));
    let [deleted, position] = scene.offer_each(files).await;
    ben.assert_waiting(2, Some("folderMissing")).await;
    assert!(ben.is_kept(position).await);
    ben.api().delete_message(ben.at(deleted)).await.unwrap();
    pass(RETRY_INTERVAL).await;
    ben.assert_waiting(1, Some("folderMissing")).await;
    fs::create_dir(&folder).unwrap();
    pass(RETRY_INTERVAL).await;
    ben.assert_handled(position);
    assert_eq!(names_in(&folder), ["kept"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn restart_continues_a_save_and_repeats_none() {
    let mut scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    let files = ["kept", "moved away"].map(|name| scene.file_with(name, b"a"));
    ben.assert_handled(scene.offer_each(files).await[1]);
    fs::remove_file(folder.join("moved away")).unwrap();
    ben.set_auto_fetch(0).await;
    ben.quit().await;

    let (path, bytes) = scene.file("large", 3 * MIB);
    let sent = scene.sender.send(&path).await;
    settle().await;
    assert_eq!(scene.sender.state(sent.position).await, TransferState::Done);
    scene.gate.downloads.stop_at(2 << 20);
    scene.recipient.start().await;
    let position = scene.recipient.until_offered(&sent.id).await;
    scene.recipient.until_progress(position, 1).await;
    scene.recipient.quit().await;
    scene.gate.downloads.lift();
    scene.recipient.start().await;
    settle().await;
    scene.recipient.assert_handled(position);
    assert_eq!(names_in(&folder), ["kept", "large"]);
    assert!(fs::read(folder.join("large")).unwrap() == bytes);
}

/// Cancels the automatic save of a file that isn't fetched into the profile.
async fn cancel_a_save(scene: &Scene) {
    let ben = &scene.recipient;
    ben.set_auto_fetch(0).await;
    let (position, _) = scene.offer_stalling("large").await;
    ben.until_progress(position, 1).await;
    ben.api().cancel_file(ben.at(position)).await.unwrap();
    scene.gate.downloads.lift();
}

#[tokio::test(flavor = "multi_thread")]
async fn cancelled_save_is_not_requested_again() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    cancel_a_save(&scene).await;
    ben.assert_handled(scene.offer_bytes("next", b"a").await);
    assert_eq!(names_in(&folder), ["next"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn list_that_lags_behind_repeats_no_finished_or_cancelled_save() {
    let mut scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    ben.assert_handled(scene.offer_bytes("first", b"a").await);
    let moved = scene.offer_bytes("moved", b"a").await;
    ben.assert_handled(moved);
    fs::remove_file(folder.join("moved")).unwrap();
    cancel_a_save(&scene).await;
    assert!(ben.api().context.setting(AUTO_SAVE)[&ben.group].seen_to < moved);

    scene.recipient.quit().await;
    scene.recipient.start().await;
    let next = scene.offer_bytes("next", b"a").await;
    scene.recipient.assert_handled(next);
    assert_eq!(names_in(&folder), ["first", "next"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn many_files_that_wait_for_their_folder_are_all_saved_when_it_is_back() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    fs::remove_dir(&folder).unwrap();
    // More than a pass looks at.
    let files: [_; 40] = std::array::from_fn(|number| scene.file_with(&number.to_string(), b"a"));
    for position in scene.offer_each(files).await {
        assert!(ben.is_kept(position).await);
    }
    ben.assert_waiting(40, Some("folderMissing")).await;
    fs::create_dir(&folder).unwrap();
    ben.assert_handled(scene.offer_bytes("last", b"a").await);
    assert_eq!(names_in(&folder).len(), 41);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn one_gib_stays_free_and_what_waits_goes_to_the_next_folder() {
    let Some(disk) = sealpost_testkit::disk::small("1027m", &[]) else {
        return;
    };
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    // Both are found at once, and either would fit alone.
    let files = ["first", "second"].map(|name| scene.file(name, 2 * MIB).0);
    let [first, second] = scene.offer_each(files).await;
    ben.choose(&disk);
    ben.json("choose_auto_save", json!({ "from": first })).await;
    let small = scene.offer_bytes("small", b"a").await;
    for position in [first, small] {
        ben.saved(position).await;
    }
    ben.assert_waiting(1, Some("folderFull")).await;
    assert_eq!(names_in(&disk), ["first", "small"]);
    assert_eq!(ben.app.window.announced().len(), 1);

    ben.save_automatically(Some(&scene.downloads())).await;
    settle().await;
    ben.assert_handled(second);
    assert_eq!(names_in(&scene.downloads()), ["second"]);
}

/// Waits until the gate has let a part of a transfer through, and lets the rest follow just after
/// the disks have reported 100 MiB each. Returns the bytes that count as claimed in the folder and
/// in the profile.
async fn claims_of_a_finishing_transfer(scene: &Scene, position: u64, is_shared: bool) -> [u64; 2] {
    const FREE: u64 = 100 << 20;
    let ben = &scene.recipient;
    ben.until_progress(position, 1 << 20).await;
    let list = AutoSave {
        folder: scene.downloads(),
        waiting: [position].into(),
        ..AutoSave::default()
    };
    let on_disk = async {
        scene.gate.downloads.lift();
        settle().await;
        assert_eq!(ben.state(position).await, TransferState::Done);
        Ok(Room {
            folder: Some(FREE),
            profile: Some(FREE),
            is_shared,
        })
    };
    let transfers = ben.api().client.groups.transfers(&ben.group).unwrap();
    let room = Room::unclaimed(&transfers, &list, on_disk).await.unwrap();
    [room.folder, room.profile].map(|room| FREE - room.unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn save_that_ends_while_the_disk_is_measured_still_claims_what_it_had_left() {
    let scene = Scene::new().await;
    scene.recipient.set_auto_fetch(0).await;
    let (position, _) = scene.offer_stalling("video").await;
    scene
        .recipient
        .save(position, &scene.downloads())
        .await
        .unwrap();
    let [folder, profile] = claims_of_a_finishing_transfer(&scene, position, true).await;
    assert!((3 << 20..STALLING as u64).contains(&folder), "{folder}");
    assert_eq!(profile, folder, "both are on one disk");
}

#[tokio::test(flavor = "multi_thread")]
async fn save_claims_its_whole_size_while_it_downloads_into_the_profile() {
    let scene = Scene::new().await;
    let (position, _) = scene.offer_stalling("video").await;
    scene.recipient.until_progress(position, 1).await;
    scene
        .recipient
        .save(position, &scene.downloads())
        .await
        .unwrap();
    let [folder, _] = claims_of_a_finishing_transfer(&scene, position, false).await;
    assert_eq!(folder, STALLING as u64);
}

#[tokio::test(flavor = "multi_thread")]
async fn download_from_an_earlier_pass_claims_what_it_has_left_in_the_profile() {
    let scene = Scene::new().await;
    let (position, _) = scene.offer_stalling("video").await;
    let [folder, profile] = claims_of_a_finishing_transfer(&scene, position, false).await;
    assert_eq!(folder, 0);
    assert!((4 << 20..STALLING as u64).contains(&profile), "{profile}");
}

#[tokio::test(flavor = "multi_thread")]
async fn request_creates_no_folder_under_an_empty_mount_point() {
    let scene = Scene::new().await;
    let (_, position) = scene.offer(&scene.file("a", 9).0).await;
    let (ben, empty) = (&scene.recipient, scene.data.path().join("usb"));
    fs::create_dir(&empty).unwrap();
    let drive = serde_json::from_value(json!(empty)).unwrap();
    let destination = crate::groups::into_folder(empty.join("photos"));
    let transfers = ben.api().client.groups.transfers(&ben.group).unwrap();
    let saving = transfers.save_automatically(position, destination, drive);
    assert!(saving.await.is_err());
    assert!(names_in(&empty).is_empty());
}
