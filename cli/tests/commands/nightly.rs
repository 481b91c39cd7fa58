//! A backup that is made again and again under one name, and the profile that it is made of.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::fs;
use std::path::Path;

use sealpost_testkit::template::copy_folder;
use serde_json::{Value, json};

use crate::program::{Ended, databases, program, succeed};

/// Makes the profile `home` with a group of one, two texts and a file.
fn prepare(folder: &Path) {
    succeed(folder, "home", &["init", "--key-store", "file"]);
    succeed(folder, "home", &["group", "new", "Home"]);
    fs::write(folder.join("photo"), "pixels").unwrap();
    for sent in [
        &["one"][..],
        &["two"],
        &["--file", folder.join("photo").to_str().unwrap()],
    ] {
        succeed(folder, "home", &[&["send"], sent].concat());
    }
    fs::write(folder.join("passphrase"), "four plain words").unwrap();
}

fn with_backup(folder: &Path, profile: &str, arguments: &[&str]) -> Ended {
    let paths = ["nightly.bak", "passphrase"].map(|name| folder.join(name));
    let [file, passphrase] = paths.each_ref().map(|path| path.to_str().unwrap());
    Ended::run(
        folder,
        profile,
        &[arguments, &[file, "--passphrase-file", passphrase]].concat(),
    )
}

/// Makes the backup, and returns why the earlier one was kept, if it was.
#[track_caller]
fn back_up(folder: &Path, profile: &str, options: &[&str]) -> Option<String> {
    let before = fs::read(folder.join("nightly.bak")).ok();
    let made = with_backup(folder, profile, &[&["backup"], options].concat());
    assert_eq!(made.exit, 0, "{made:?}");
    assert_ne!(fs::read(folder.join("nightly.bak")).ok(), before);
    let kept = made
        .said
        .iter()
        .find(|report| report["type"] == "backup_kept")?;
    assert_eq!(fs::read(kept["file"].as_str().unwrap()).ok(), before);
    kept["reason"].as_str().map(str::to_owned)
}

#[test]
fn earlier_backup_is_kept_for_whatever_only_it_has() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    prepare(folder);
    copy_folder(&folder.join("home"), &folder.join("yesterday")).unwrap();
    succeed(folder, "home", &["send", "today"]);
    succeed(folder, "empty", &["init", "--key-store", "file"]);
    assert_eq!(back_up(folder, "home", &[]), None);
    let complete = fs::read(folder.join("nightly.bak")).unwrap();
    for (profile, options, reason) in [
        ("home", &["--without-files"][..], "files"),
        ("yesterday", &[], "messages"),
        ("empty", &[], "groups"),
    ] {
        assert_eq!(back_up(folder, profile, options).as_deref(), Some(reason));
        fs::write(folder.join("nightly.bak"), &complete).unwrap();
    }
    fs::write(folder.join("nightly.bak"), &complete[..complete.len() - 1]).unwrap();
    assert_eq!(back_up(folder, "home", &[]).as_deref(), Some("unreadable"));
    fs::write(folder.join("passphrase"), "four other words").unwrap();
    assert_eq!(back_up(folder, "home", &[]).as_deref(), Some("passphrase"));
    fs::write(folder.join("passphrase"), "four other words \n").unwrap();
    let refused = with_backup(folder, "home", &["backup"]);
    assert_eq!(
        (refused.exit, refused.only_code()),
        (3, "passphrase-untypable")
    );
}

#[test]
fn deleted_messages_and_a_move_to_a_new_computer_keep_no_backup() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    prepare(folder);
    assert_eq!(back_up(folder, "home", &["--without-files"]), None);
    succeed(folder, "home", &["delete", "1"]);
    succeed(folder, "home", &["group", "timer", "1d"]);
    assert_eq!(back_up(folder, "home", &[]), None);

    succeed(folder, "new", &["init", "--key-store", "file"]);
    assert_eq!(
        with_backup(folder, "new", &["restore"]).said[0]["continued"],
        json!([1])
    );
    assert_eq!(
        succeed(folder, "new", &["group", "timer"])[0]["seconds"],
        86_400
    );
    succeed(folder, "new", &["send", "three"]);
    succeed(folder, "new", &["delete", "--local", "1"]);
    succeed(folder, "new", &["group", "rename", "Flat"]);
    assert_eq!(back_up(folder, "new", &[]), None);
    // Beside the group that goes on, a restored one is only its history.
    assert_eq!(
        with_backup(folder, "new", &["restore"]).said[0]["continued"],
        json!([])
    );
    for group in ["1", "2"] {
        succeed(
            folder,
            "new",
            &["group", "clear", "--yes", "--group", group],
        );
    }
    assert_eq!(back_up(folder, "new", &[]), None);
}

#[test]
fn database_that_lacks_its_last_page_gives_nearly_all_messages() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    prepare(folder);
    let mut tail = crate::program::Running::start(folder, "home", &["tail", "--stdin"]);
    for _ in 0..300 {
        tail.type_line(&"text ".repeat(50));
        tail.wait_for_type("kept_here");
    }
    drop(tail);
    succeed(folder, "home", &["messages"]);
    let database = &databases(folder, "home")[0];
    let bytes = fs::read(database).unwrap();
    for cut in [4_096, 5_000] {
        fs::write(database, &bytes[..bytes.len() - cut]).unwrap();
        let exported = succeed(folder, "home", &["export"]);
        assert!(
            exported[0]["messages"].as_u64() > Some(250),
            "{}",
            exported[0]
        );
    }
    assert!(succeed(folder, "home", &["messages"]).len() > 250);
}

#[test]
fn commands_share_the_apps_profile_unless_their_own_is_in_use() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let chosen = || {
        let output = program(folder)
            .args(["--json", "init", "--key-store", "file"])
            .output();
        serde_json::from_slice::<Value>(&output.unwrap().stdout).unwrap()["profile"].take()
    };
    assert_eq!(chosen(), "default");
    succeed(folder, "cli", &["init", "--key-store", "file"]);
    assert_eq!(chosen(), "default");
    fs::remove_dir_all(folder.join("default")).unwrap();
    assert_eq!(chosen(), "cli");
    succeed(folder, "default", &["init", "--key-store", "file"]);
    succeed(folder, "cli", &["group", "new", "Home"]);
    assert_eq!(chosen(), "cli");
}
