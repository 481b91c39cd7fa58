//! Tests of an app whose disk is full or read-only, or holds data that can't be opened.

use std::fs;
#[cfg(target_os = "linux")]
use std::process::Command;

use super::*;
#[cfg(target_os = "linux")]
use crate::view::Mute;
use crate::view::Screen;

/// A disk for all temporary folders, which is larger than the free space that the relay reserves.
#[cfg(target_os = "linux")]
#[track_caller]
fn small_disk() -> Option<PathBuf> {
    sealpost_testkit::disk::small("400m", &["TMPDIR"])
}

#[cfg(target_os = "linux")]
fn texts(messages: &[MessageView]) -> Vec<&str> {
    let texts = messages.iter().filter_map(|one| one.content.plain_text());
    texts.collect()
}

/// Fills the disk and writes, until a write fails. Returns how many succeeded, and the error. One
/// can succeed because a store that becomes idle gives the space of its WAL back.
#[cfg(target_os = "linux")]
async fn write_until_refused<T>(
    ballast: &Path,
    write: impl AsyncFn(u64) -> Result<T, Error>,
) -> (u64, Error) {
    for accepted in 0..10 {
        sealpost_testkit::disk::fill(ballast);
        if let Err(error) = write(accepted).await {
            return (accepted, error);
        }
    }
    panic!("a full disk takes every write");
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_full_disk_refuses_what_it_can_not_keep_and_needs_no_restart() {
    let Some(disk) = small_disk() else {
        return;
    };
    // All temporary folders are on it.
    let Pair {
        laptop: app,
        phone,
        laptop_group: group,
        _data: data,
        ..
    } = Pair::new().await;
    app.send(&group, "before").await;
    let ballast = disk.join("ballast");
    let long = "x".repeat(60_000);
    let send = async |_| {
        let args = SendMessage {
            reply_to: None,
            id: None,
            group: group.clone(),
            text: long.clone(),
        };
        app.controller.send_message(args).await
    };
    let (accepted, refused) = write_until_refused(&ballast, send).await;
    let full = Error::new(ErrorCode::Storage)
        .with_word("kind", "full")
        .with_reason("full");
    assert_eq!(refused, full);
    let mut kept = vec!["before"];
    kept.extend((0..accepted).map(|_| long.as_str()));
    let first_ms = app.clock.now_ms() + 600_000;
    let mute = async |attempt| {
        let until_ms = Some(first_ms + attempt);
        app.controller.mute(Mute { until_ms }).await
    };
    let (accepted, _) = write_until_refused(&ballast, mute).await;
    let view = app.controller.view().await;
    let last_accepted = accepted.checked_sub(1).map(|attempt| first_ms + attempt);
    assert_eq!(view.settings.muted_until_ms, last_accepted);
    assert_eq!(view.screen, Screen::Ready);
    assert_eq!(texts(&app.messages(&group).await), kept);

    // What can be read is there after a start, too.
    phone.controller.quit().await;
    let app = app.restart(data.path(), "laptop").await;
    assert_eq!(app.controller.view().await.screen, Screen::Ready);
    assert_eq!(texts(&app.messages(&group).await), kept);
    fs::remove_file(&ballast).unwrap();
    app.send(&group, "after").await;
    kept.push("after");
    assert_eq!(texts(&app.messages(&group).await), kept);
    app.controller.quit().await;
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn a_folder_that_takes_no_writes_is_named_and_left_alone() {
    let Some(disk) = small_disk() else {
        return;
    };
    let mount_as = |how: &str| {
        let mut command = Command::new("mount");
        // The current options name the owner's id outside this namespace, which is invalid here.
        command.args(["--options-mode", "ignore", "-o", how]);
        command.arg(&disk);
        assert!(command.status().unwrap().success(), "{how}");
    };
    let app = App::fresh(&disk, "default").await;
    let group = app.start_group().await;
    let keychain = Arc::clone(&app.keychain);
    app.controller.quit().await;
    drop(app);
    mount_as("remount,ro");
    let app = App::start(&disk, "default", &keychain).await;
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Failed, "no fresh start");
    let failure = view.failure.expect("it says why");
    assert_eq!(failure.code, ErrorCode::ProfileNotWritable);
    app.controller.quit().await;
    drop(app);
    mount_as("remount,rw");
    let app = App::start(&disk, "default", &keychain).await;
    assert_eq!(app.group(&group).await.id, group);
    app.controller.quit().await;
}

/// Starts the app on a profile in which a file was changed, and checks that it stays so.
async fn start_with(change: impl Fn(&Path) -> (PathBuf, Vec<u8>)) -> Error {
    let data = tempfile::tempdir().unwrap();
    let app = App::fresh(data.path(), "default").await;
    app.start_group().await;
    let keychain = Arc::clone(&app.keychain);
    app.controller.quit().await;
    drop(app);
    let (path, content) = change(&data.path().join("default"));
    fs::write(&path, &content).unwrap();
    let app = App::start(data.path(), "default", &keychain).await;
    let view = app.controller.view().await;
    assert_eq!(view.screen, Screen::Failed, "no fresh start");
    app.controller.quit().await;
    assert!(fs::read(&path).unwrap() == content, "the file was changed");
    view.failure.expect("it says what is wrong")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_profile_of_a_newer_version_is_refused_with_both_versions() {
    let failure = start_with(|profile| {
        let path = profile.join("profile.json");
        let text = fs::read_to_string(&path).unwrap();
        let mut json: serde_json::Value = serde_json::from_str(&text).unwrap();
        json["format"] = 99.into();
        (path, json.to_string().into_bytes())
    })
    .await;
    assert_eq!(failure.code, ErrorCode::ProfileTooNew);
    let numbers = serde_json::to_value(&failure).unwrap();
    assert_eq!(numbers["args"]["found"], 99, "{numbers}");
    assert!(numbers["args"]["known"].as_u64() > Some(0), "{numbers}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_profile_that_can_not_be_read_is_no_fresh_start() {
    let failure = start_with(|profile| {
        fs::remove_file(profile.join("profile.json.copy")).unwrap();
        let path = profile.join("profile.json");
        (path, b"{ \"format\": ".to_vec())
    })
    .await;
    assert_eq!(failure.code, ErrorCode::ProfileDamaged);
}

#[tokio::test(flavor = "multi_thread")]
async fn group_data_that_can_not_be_read_is_said_and_left_alone() {
    let failure = start_with(|profile| {
        let entries = fs::read_dir(profile)
            .unwrap()
            .map(|entry| entry.unwrap().path());
        let is_store = |path: &PathBuf| path.extension().is_some_and(|end| end == "db");
        let store = entries.into_iter().find(is_store).expect("a store");
        let content = vec![0x55; fs::read(&store).unwrap().len()];
        (store, content)
    })
    .await;
    assert!(failure.code == ErrorCode::Storage && failure.is_damage());
    assert!(failure.path.unwrap().contains("trueseal_"));
}
