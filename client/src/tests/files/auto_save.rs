//! Saving a group's files automatically.

use super::*;
use crate::groups::auto_save::room::Room;
use crate::profile::settings::{AUTO_SAVE, AutoSave};

impl Device {
    async fn save_automatically(&self, folder: Option<&Path>) {
        let args = SetAutoSave::new(
            self.group.clone(),
            folder.map(|path| path.to_owned().into()),
        );
        self.api().set_auto_save(args).await.unwrap();
    }

    /// Waits until `count` messages wait for the reason given, or none for any.
    async fn until_waiting(&self, count: u64, reason: Option<&str>) {
        let is_so = async || {
            let view = self.api().auto_save(in_group(&self.group)).await;
            let view = view.unwrap().unwrap();
            (
                view.waiting,
                view.trouble.as_ref().map(|error| &*error.reason),
            ) == (count, reason)
        };
        until_async("the waiting files", is_so).await;
    }

    /// Waits until the messages up to `position` were looked at, and their saves have ended.
    async fn until_handled(&self, position: u64) {
        let group = self.api().client.groups.get(&self.group).unwrap();
        let is_done = || {
            let list = group.auto_save.list().unwrap();
            list.seen_to >= position && list.waiting.is_empty() && list.running.is_empty()
        };
        until("the saves", is_done).await;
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
    ben.until_handled(scene.offer(&path).await.1).await;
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
    let history = ben
        .app
        .until_messages(&ben.group, "the history", |rows| rows.len() == 1);
    assert!(history.await[0].passed_on_by.is_some());
    let folder = tempfile::tempdir().unwrap();
    ben.choose(folder.path());
    ben.json("choose_auto_save", json!({ "from": 0 })).await;
    ben.until_handled(ben.arrival(&anna.send(&new).await.id).await)
        .await;
    assert_eq!(names_in(folder.path()), ["new"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn accepted_offer_saves_the_file_that_raised_it_and_turning_off_is_remembered() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    scene.offer_bytes("earlier", b"a").await;
    let first = scene.offer_bytes("first", b"a").await;
    ben.json("choose_auto_save", json!({ "from": first })).await;
    let group = ben.app.group_json(&ben.group).await;
    assert!(group["autoSave"].is_null(), "the dialog was cancelled");
    ben.choose(&folder);
    ben.json("choose_auto_save", json!({ "from": first })).await;
    ben.until_handled(first).await;
    let group = ben.app.group_json(&ben.group).await;
    assert_eq!(group["autoSave"]["folder"], json!(folder));

    ben.json("stop_auto_save", json!({})).await;
    let group = ben.app.group_json(&ben.group).await;
    assert!(group["autoSave"].is_null() && group["autoSaveDeclined"] == true);
    scene.offer_bytes("while off", b"a").await;
    ben.save_automatically(Some(&folder)).await;
    ben.until_handled(scene.offer_bytes("last", b"a").await)
        .await;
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
        let args = SetAutoSave::new(group.clone(), Some(folder.into()));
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
        ben.until_waiting(count, Some("folderMissing")).await;
        ben.until(position, |status| status.is_kept).await;
    }
    let announced = ben.app.window.until_announced(1).await;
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
    scene.recipient.until_handled(position).await;
    scene.recipient.until_waiting(0, None).await;
    assert_eq!(names_in(&folder), ["a", "b", "c"]);
    assert_eq!(fs::read(folder.join("c")).unwrap(), b"c");
}

#[tokio::test(flavor = "multi_thread")]
async fn folder_that_comes_back_is_noticed() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    fs::remove_dir(&folder).unwrap();
    let deleted = scene.offer_bytes("deleted", b"a").await;
    let position = scene.offer_bytes("kept", b"a").await;
    ben.until_waiting(2, Some("folderMissing")).await;
    ben.api().delete_message(ben.at(deleted)).await.unwrap();
    ben.until(position, |status| status.is_kept).await;
    ben.until_waiting(1, Some("folderMissing")).await;
    fs::create_dir(&folder).unwrap();
    ben.until_handled(position).await;
    assert_eq!(names_in(&folder), ["kept"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn restart_continues_a_save_and_repeats_none() {
    let mut scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    scene.offer_bytes("kept", b"a").await;
    ben.until_handled(scene.offer_bytes("moved away", b"a").await)
        .await;
    fs::remove_file(folder.join("moved away")).unwrap();
    ben.quit().await;

    let (path, bytes) = scene.file("large", LARGE);
    let sent = scene.sender.send(&path).await;
    scene
        .sender
        .until_state(sent.position, TransferState::Done)
        .await;
    scene.gate.downloads.stop_at(MIDDLE);
    scene.recipient.start().await;
    let position = scene.recipient.arrival(&sent.id).await;
    scene
        .recipient
        .until(position, |status| status.done_bytes > 0)
        .await;
    scene.recipient.quit().await;
    scene.gate.downloads.lift();
    scene.recipient.start().await;
    scene.recipient.until_handled(position).await;
    assert_eq!(names_in(&folder), ["kept", "large"]);
    assert!(fs::read(folder.join("large")).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn cancelled_save_is_not_requested_again() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    scene.gate.downloads.stop_at(MIDDLE);
    let position = scene.offer(&scene.file("large", LARGE).0).await.1;
    ben.until(position, |status| status.done_bytes > 0).await;
    ben.api().cancel_file(ben.at(position)).await.unwrap();
    scene.gate.downloads.lift();
    ben.until_handled(scene.offer_bytes("next", b"a").await)
        .await;
    assert_eq!(names_in(&folder), ["next"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn list_that_lags_behind_repeats_no_finished_or_cancelled_save() {
    let mut scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    ben.until_handled(scene.offer_bytes("first", b"a").await)
        .await;
    let moved = scene.offer_bytes("moved", b"a").await;
    ben.until_handled(moved).await;
    fs::remove_file(folder.join("moved")).unwrap();
    scene.gate.downloads.stop_at(MIDDLE);
    let position = scene.offer(&scene.file("large", LARGE).0).await.1;
    ben.until(position, |status| status.done_bytes > 0).await;
    ben.api().cancel_file(ben.at(position)).await.unwrap();
    scene.gate.downloads.lift();
    assert!(ben.api().context.setting(AUTO_SAVE)[&ben.group].seen_to < moved);

    scene.recipient.quit().await;
    scene.recipient.start().await;
    let next = scene.offer_bytes("next", b"a").await;
    scene.recipient.until_handled(next).await;
    assert_eq!(names_in(&folder), ["first", "next"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn many_files_that_wait_for_their_folder_are_all_saved_when_it_is_back() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.save_automatically(Some(&folder)).await;
    fs::remove_dir(&folder).unwrap();
    // More than a pass looks at.
    for number in 0..40 {
        let position = scene.offer_bytes(&number.to_string(), b"a").await;
        ben.until(position, |status| status.is_kept).await;
    }
    ben.until_waiting(40, Some("folderMissing")).await;
    fs::create_dir(&folder).unwrap();
    ben.until_handled(scene.offer_bytes("last", b"a").await)
        .await;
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
    let first = scene.offer(&scene.file("first", 2 * MIB).0).await.1;
    let second = scene.offer(&scene.file("second", 2 * MIB).0).await.1;
    ben.choose(&disk);
    ben.json("choose_auto_save", json!({ "from": first })).await;
    ben.until_saved(first).await;
    ben.until_saved(scene.offer_bytes("small", b"a").await)
        .await;
    ben.until_waiting(1, Some("folderFull")).await;
    assert_eq!(names_in(&disk), ["first", "small"]);
    assert_eq!(ben.app.window.until_announced(1).await.len(), 1);

    ben.save_automatically(Some(&scene.downloads())).await;
    ben.until_handled(second).await;
    assert_eq!(names_in(&scene.downloads()), ["second"]);
}

/// Waits until the gate has let a part of a transfer through, and lets the rest follow just after
/// the disks have reported 100 MiB each. Returns the bytes that count as claimed in the folder and
/// in the profile.
async fn claims_of_a_finishing_transfer(scene: &Scene, position: u64, is_shared: bool) -> [u64; 2] {
    const FREE: u64 = 100 << 20;
    let ben = &scene.recipient;
    ben.until(position, |status| status.done_bytes > 1 << 20)
        .await;
    let list = AutoSave {
        folder: scene.downloads(),
        waiting: [position].into(),
        ..AutoSave::default()
    };
    let on_disk = async {
        scene.gate.downloads.lift();
        ben.until_state(position, TransferState::Done).await;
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

/// Offers a file whose download stops at [`MIDDLE`], and returns its position at the recipient.
async fn offer_behind_gate(scene: &Scene, size: usize) -> u64 {
    scene.gate.downloads.stop_at(MIDDLE);
    scene.offer(&scene.file("video", size).0).await.1
}

#[tokio::test(flavor = "multi_thread")]
async fn save_that_ends_while_the_disk_is_measured_still_claims_what_it_had_left() {
    let (scene, size) = (Scene::new().await, LARGE as u64);
    let position = offer_behind_gate(&scene, LARGE).await;
    scene
        .recipient
        .save(position, &scene.downloads())
        .await
        .unwrap();
    let [folder, profile] = claims_of_a_finishing_transfer(&scene, position, true).await;
    assert!((size - MIDDLE..size).contains(&folder), "{folder}");
    assert_eq!(profile, folder, "both are on one disk");
}

#[tokio::test(flavor = "multi_thread")]
async fn save_claims_its_whole_size_while_it_downloads_into_the_profile() {
    let scene = Scene::new().await;
    let position = offer_behind_gate(&scene, 18 * MIB).await;
    scene
        .recipient
        .save(position, &scene.downloads())
        .await
        .unwrap();
    let [folder, _] = claims_of_a_finishing_transfer(&scene, position, false).await;
    assert_eq!(folder, 18 << 20);
}

#[tokio::test(flavor = "multi_thread")]
async fn download_from_an_earlier_pass_claims_what_it_has_left_in_the_profile() {
    let scene = Scene::new().await;
    let position = offer_behind_gate(&scene, 18 * MIB).await;
    let [folder, profile] = claims_of_a_finishing_transfer(&scene, position, false).await;
    assert_eq!(folder, 0);
    assert!((2 << 20..18 << 20).contains(&profile), "{profile}");
}

#[tokio::test(flavor = "multi_thread")]
async fn request_creates_no_folder_under_an_empty_mount_point() {
    use sealpost_engine::internal::SpecialSavesExt as _;

    let scene = Scene::new().await;
    let (_, position) = scene.offer(&scene.file("a", 9).0).await;
    let (ben, empty) = (&scene.recipient, scene.data.path().join("usb"));
    fs::create_dir(&empty).unwrap();
    let drive = serde_json::from_value(json!(empty)).unwrap();
    let destination = crate::groups::into_folder(empty.join("photos"));
    let transfers = ben.api().client.groups.transfers(&ben.group).unwrap();
    let saving = transfers.save_automatically_on(position, destination, drive);
    assert!(saving.await.is_err());
    assert!(names_in(&empty).is_empty());
}
