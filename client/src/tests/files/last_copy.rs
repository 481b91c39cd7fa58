//! While its message exists, the last copy of a file stays.

use sealpost_engine::transfer::{CopyCursor, CopyPass};

use super::*;

impl Device {
    /// A computer that is alone in its group.
    async fn alone(data: &Path) -> Self {
        let app = App::fresh(data, "laptop").await;
        let group = app.start_group().await;
        Self { app, group }
    }

    /// Moves the folder of the profile's copies to `disk`.
    #[cfg(target_os = "linux")]
    fn keep_copies_on(&self, disk: &Path) {
        let folder = self.setup().directory().join("files");
        let _ = fs::remove_dir_all(&folder);
        std::os::unix::fs::symlink(disk, folder).unwrap();
    }

    /// The code and the position of each delivery issue.
    #[cfg(target_os = "linux")]
    async fn issues(&self) -> Vec<(String, Option<u64>)> {
        let page = self.json("delivery_issues", json!({ "limit": 100 })).await;
        let issues = serde_json::from_value::<IssuePage>(page).unwrap().issues;
        Vec::from_iter(issues.into_iter().map(|one| (one.code, one.position)))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn large_file_in_a_group_of_one_computer_outlives_its_original() {
    let data = tempfile::tempdir().unwrap();
    let (laptop, path) = (Device::alone(data.path()).await, data.path().join("video"));
    fs::write(&path, vec![7; LARGE]).unwrap();
    let position = laptop.send(&path).await.position;
    fs::remove_file(path).unwrap();
    assert!(laptop.kept_bytes(position).await == vec![7; LARGE]);
}

#[tokio::test(flavor = "multi_thread")]
async fn large_file_outlives_its_original_and_its_upload() {
    let mut scene = Scene::new().await;
    scene.recipient.set_auto_fetch(0).await;
    let (path, bytes) = scene.file("video", LARGE);
    let (_, position) = scene.offer(&path).await;
    fs::remove_file(path).unwrap();
    scene.relay.stop().await;
    scene.relay.delete_store();
    fs::remove_dir_all(scene.relay.store_path().with_extension("files")).unwrap();
    scene.relay.resume().await;
    scene.let_days_pass(31).await;
    pass(RECONNECT_MAX).await;
    let saved = scene.recipient.save_in(position, &scene.downloads()).await;
    assert!(fs::read(&saved[0]).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn large_file_that_waits_for_the_relay_outlives_its_original() {
    let mut scene = Scene::new().await;
    scene.relay.stop().await;
    let (path, bytes) = scene.file("video", LARGE);
    let sent = scene.sender.send(&path).await;
    fs::remove_file(path).unwrap();
    scene.relay.resume().await;
    pass(RECONNECT_MAX).await;
    let position = scene.recipient.position(&sent.id).await;
    let saved = scene.recipient.save_in(position, &scene.downloads()).await;
    assert!(fs::read(&saved[0]).unwrap() == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_survives_a_clock_that_is_far_ahead() {
    let mut scene = Scene::new().await;
    scene.relay.stop().await;
    scene.relay.files_mut().bytes_max = Some(3 << 20);
    scene.relay.resume().await;
    pass(RECONNECT_MAX).await;
    scene.recipient.set_auto_fetch(0).await;
    scene.offer(&scene.file("ballast", 2 * MIB).0).await;
    let (path, bytes) = scene.file("plan", 2 * MIB);
    let sent = scene.sender.send(&path).await;
    settle().await;
    scene.sender.app.clock.advance(40 * DAY_MS);
    settle().await;
    // It starts with the right time.
    scene.sender.quit().await;
    scene.sender.start().await;
    scene.relay.stop().await;
    scene.relay.files_mut().bytes_max = Some(1 << 30);
    scene.relay.resume().await;
    pass(RECONNECT_MAX).await;
    let position = scene.recipient.position(&sent.id).await;
    scene.recipient.fetch(position).await;
    settle().await;
    assert!(scene.recipient.kept_bytes(position).await == bytes);
}

#[tokio::test(flavor = "multi_thread")]
async fn recipient_downloads_within_a_week_what_it_has_not_declined() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.set_auto_fetch(1).await;
    let files = ["untouched", "declined", "saved"].map(|name| scene.file(name, MIB).0);
    let [untouched, declined, saved] = scene.offer_each(files).await;
    scene.set_timer(Some(28 * DAY_MS / 1_000)).await;
    let disappearing = scene.offer_bytes("disappearing", b"soon").await;
    ben.api().cancel_file(ben.at(declined)).await.unwrap();
    ben.save_in(saved, &scene.downloads()).await;
    scene.let_days_pass(2).await;
    assert!(!ben.is_kept(untouched).await);
    scene.let_days_pass(6).await;
    assert!(ben.is_kept(untouched).await);
    for position in [declined, saved, disappearing] {
        assert!(!ben.is_kept(position).await);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn freeing_space_deletes_only_copies_of_files_that_are_in_a_safe_place() {
    let scene = Scene::new().await;
    let (anna, ben) = (&scene.sender, &scene.recipient);
    let [saved, downloaded, only] =
        ["saved", "downloaded", "only"].map(|name| scene.file(name, MIB).0);
    let (_, saved_at) = scene.offer(&saved).await;
    let (_, downloaded_at) = scene.offer(&downloaded).await;
    let (sent, only_at) = scene.offer(&only).await;
    fs::remove_file(only).unwrap();
    ben.save_in(saved_at, &scene.pictures()).await;
    ben.save_in(downloaded_at, &scene.downloads()).await;
    for (device, stay) in [(anna, vec![sent]), (ben, vec![downloaded_at, only_at])] {
        let space = device.json("free_file_space", json!({})).await;
        assert_eq!(
            space["usedBytes"].as_u64().unwrap() >> 20,
            stay.len() as u64
        );
        let listed = space["remaining"].as_array().unwrap().iter();
        let mut listed = Vec::from_iter(listed.map(|copy| copy["position"].as_u64().unwrap()));
        listed.sort_unstable();
        assert_eq!(listed, stay);
    }
    assert_eq!(ben.read(saved_at, 0, u64::MAX).await.unwrap().len(), MIB);
}

#[tokio::test(flavor = "multi_thread")]
async fn freeing_space_keeps_what_no_recipient_has_downloaded_yet() {
    let scene = Scene::new().await;
    scene.recipient.set_auto_fetch(0).await;
    let (sent, _) = scene.offer(&scene.file("plan", MIB).0).await;
    scene.sender.api().free_file_space().await.unwrap();
    assert!(scene.sender.is_kept(sent).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn copy_stays_if_its_file_changes_after_it_was_compared() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    let position = scene.offer_bytes("plan", b"first").await;
    let saved = ben.save_in(position, &scene.pictures()).await;
    scene.let_days_pass(31).await;
    let transfers = ben.api().client.groups.transfers(&ben.group).unwrap();
    let cursor = CopyCursor::default();
    let mut pass = CopyPass::begin(&transfers, ben.setup().directory(), cursor).await;
    let duplicate = pass.next_duplicate().await.unwrap().unwrap();
    let verified = duplicate.verify().await.unwrap();
    fs::write(&saved[0], b"other").unwrap();
    assert_eq!(verified.drop_copy().await, Ok(0));
    assert_eq!(ben.kept_bytes(position).await, b"first");
}

#[tokio::test(flavor = "multi_thread")]
async fn uploads_of_a_removed_computer_can_be_saved_and_are_fetched_before_they_expire() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.set_auto_fetch(1).await;
    let [(first, bytes), (second, _)] = ["first", "second"].map(|name| scene.file(name, MIB));
    let [first, second] = scene.offer_each([first, second]).await;
    scene.sender.quit().await;
    ben.remove_other_computer().await;
    ben.set_auto_fetch(u64::MAX).await;
    settle().await;
    assert_eq!(ben.state(second).await, TransferState::Offered);
    let saved = ben.save_in(first, &scene.downloads()).await;
    assert!(fs::read(&saved[0]).unwrap() == bytes);
    scene.let_days_pass(8).await;
    assert!(ben.is_kept(second).await);
}

#[tokio::test(flavor = "multi_thread")]
async fn files_of_a_removed_computer_that_waited_for_their_folder_are_not_saved() {
    let scene = Scene::new().await;
    let (ben, folder) = (&scene.recipient, scene.downloads());
    ben.json("set_auto_save", json!({ "folder": folder })).await;
    fs::remove_dir(&folder).unwrap();
    let position = scene.offer_bytes("planted", b"run me").await;
    scene.sender.quit().await;
    ben.remove_other_computer().await;
    fs::create_dir(&folder).unwrap();
    scene.let_days_pass(1).await;
    assert!(ben.is_kept(position).await && names_in(&folder).is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn file_in_downloads_is_copied_into_the_profile_when_its_sender_is_removed() {
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.set_auto_fetch(1).await;
    let [(first, bytes), (second, _)] = ["first", "second"].map(|name| scene.file(name, MIB));
    let [downloaded, filed] = scene.offer_each([first, second]).await;
    let saved = ben.save_in(downloaded, &scene.downloads()).await;
    ben.save_in(filed, &scene.pictures()).await;
    scene.sender.quit().await;
    ben.remove_other_computer().await;
    settle().await;
    fs::remove_file(&saved[0]).unwrap();
    assert!(ben.kept_bytes(downloaded).await == bytes);
    assert!(!ben.is_kept(filed).await);
}

/// Returns a disk with 16 MiB above its reserve, and a file whose removal frees 32 MiB more.
#[cfg(target_os = "linux")]
fn nearly_full_disk() -> Option<(PathBuf, PathBuf)> {
    let disk = sealpost_testkit::disk::small("1072m", &[])?;
    let ballast = disk.join("ballast");
    fs::write(&ballast, vec![0; 32 * MIB]).unwrap();
    Some((disk, ballast))
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn download_that_nobody_asked_for_leaves_the_reserve_and_says_so() {
    let Some((disk, ballast)) = nearly_full_disk() else {
        return;
    };
    let scene = Scene::new().await;
    let ben = &scene.recipient;
    ben.keep_copies_on(&disk);
    let files = ["first", "second"].map(|name| scene.file(name, 17 * MIB).0);
    let [asked, unasked] = scene.offer_each(files).await;
    assert!(sealpost_engine::drive::free_bytes(&disk).unwrap() >= 1 << 30);
    assert_eq!(ben.state(asked).await, TransferState::Offered);
    ben.fetch(asked).await;
    scene.let_days_pass(8).await;
    assert!(ben.is_kept(asked).await && !ben.is_kept(unasked).await);
    let issue = ("noRoomForFiles.received".to_owned(), Some(unasked));
    assert_eq!(ben.issues().await, [issue]);
    fs::remove_file(ballast).unwrap();
    scene.let_days_pass(1).await;
    assert!(ben.is_kept(unasked).await);
    assert_eq!(ben.issues().await, []);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn sender_without_room_for_a_copy_says_so_and_fetches_its_upload_back_later() {
    let Some((disk, ballast)) = nearly_full_disk() else {
        return;
    };
    let scene = Scene::new().await;
    let anna = &scene.sender;
    anna.keep_copies_on(&disk);
    scene.recipient.set_auto_fetch(0).await;
    let (path, bytes) = scene.file("video", LARGE);
    let (sent, _) = scene.offer(&path).await;
    assert_eq!(anna.state(sent).await, TransferState::Done);
    let issue = ("noRoomForFiles.sent".to_owned(), Some(sent));
    assert_eq!(anna.issues().await, [issue]);
    fs::remove_file(path).unwrap();
    fs::remove_file(ballast).unwrap();
    scene.let_days_pass(1).await;
    assert!(anna.kept_bytes(sent).await == bytes);
    assert_eq!(anna.issues().await, []);
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn sender_is_told_and_gets_its_copy_also_while_its_upload_waits() {
    let Some((disk, ballast)) = nearly_full_disk() else {
        return;
    };
    let mut scene = Scene::new().await;
    scene.relay.stop().await;
    let anna = &scene.sender;
    anna.keep_copies_on(&disk);
    let sent = anna.send(&scene.file("video", LARGE).0).await.position;
    settle().await;
    let issue = ("noRoomForFiles.sent".to_owned(), Some(sent));
    assert_eq!(anna.issues().await, [issue]);
    fs::remove_file(ballast).unwrap();
    scene.let_days_pass(1).await;
    assert!(anna.is_kept(sent).await);
    assert_eq!(anna.issues().await, []);
}
