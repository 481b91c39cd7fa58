//! The last copy of a file goes only if the user deletes it by name.

use std::fs::{self, File};

use serde_json::{Value, json};

use super::{LARGE_BYTES, Pair, numbers, stdout};
use crate::program::{Ended, relay, succeed};

impl Pair {
    /// The position of the newest transfer.
    fn newest(&self, profile: &str) -> String {
        self.succeed(profile, &["files"]).last().unwrap()["position"].to_string()
    }

    fn contents(&self, profile: &str, position: &str) -> Vec<u8> {
        let save = ["save", position, "--to", "-", "--wait", "120"];
        stdout(self.command(profile, &save).output().unwrap())
    }

    /// Has the host send a file through a pipe, and the guest download it. Returns its position.
    fn send_piped(&self) -> String {
        let input = File::open(self.file("input", "pasted")).unwrap();
        let send = ["send", "--file", "-", "--name", "note.txt", "--wait", "120"];
        stdout(self.command("host", &send).stdin(input).output().unwrap());
        self.contents("guest", &self.newest("guest"));
        self.newest("host")
    }
}

fn note<'a>(ended: &'a Ended, code: &str) -> Option<&'a str> {
    let note = ended.errors.iter().find(|one| one["code"] == code)?;
    note["text"].as_str()
}

#[test]
fn large_file_in_a_group_of_one_outlives_its_original() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, address) = relay(folder);
    succeed(folder, "alone", &["init", "--key-store", "file"]);
    succeed(folder, "alone", &["group", "new", "A", "--relay", &address]);
    let (path, content) = (folder.join("holiday.mp4"), numbers(LARGE_BYTES));
    fs::write(&path, &content).unwrap();
    let send = ["send", "--file", path.to_str().unwrap(), "--wait", "60"];
    succeed(folder, "alone", &send);
    fs::remove_file(&path).unwrap();
    let save = ["save", "1", "--to", folder.to_str().unwrap()];
    succeed(folder, "alone", &save);
    assert!(fs::read(path).unwrap() == content);
}

#[test]
fn large_file_is_copied_by_the_time_that_send_returns() {
    let pair = Pair::new();
    let path = pair.file("video", numbers(LARGE_BYTES));
    let sent = pair.run("host", &["send", "--file", &path, "--wait", "120"]);
    assert_eq!((sent.exit, note(&sent, "keep-originals")), (0, None));
    assert_eq!(pair.succeed("host", &["files"])[0]["is_kept"], true);
}

#[test]
fn large_file_that_waits_for_the_relay_outlives_its_original() {
    let (mut pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    let position = pair.queue_large(&content);
    fs::remove_file(pair.path("large.bin")).unwrap();
    pair.succeed("host", &["files", "resume", &position, "--wait", "120"]);
    assert!(pair.contents("guest", &pair.newest("guest")) == content);
}

#[cfg(target_os = "linux")]
#[test]
fn send_without_room_for_a_copy_says_to_keep_the_original() {
    if !super::mounts::may_mount() {
        return;
    }
    let mut pair = Pair::new();
    let _disk = pair.deny_host_large_copies();
    let path = pair.file("video", numbers(LARGE_BYTES));
    let sent = pair.run("host", &["send", "--file", &path, "--wait", "120"]);
    assert_eq!(sent.exit, 0, "{sent:?}");
    assert!(note(&sent, "keep-originals").unwrap().contains("no room"));

    let daemon = pair.daemon("host");
    crate::program::settle(pair.folder.path(), &["host"]);
    let issues = pair.succeed("host", &["issues"]);
    assert_eq!(issues[0]["issue"], "noRoomForFiles.sent");
    assert_eq!(issues[0]["position"].to_string(), pair.newest("host"));
    daemon.kill();

    pair.relay = None;
    let sent = pair.run("host", &["send", "--file", &path, "--wait", "0"]);
    assert_eq!(sent.exit, 10, "{sent:?}");
    assert!(note(&sent, "keep-originals").unwrap().contains("unchanged"));
}

#[test]
fn free_keeps_and_names_the_only_copy_of_a_piped_file() {
    let pair = Pair::new();
    let position = pair.send_piped();
    let freed = &pair.succeed("host", &["files", "free"])[0];
    assert_eq!(pair.contents("host", &position), b"pasted");
    assert_eq!(freed["freed_bytes"], 0);
    assert_eq!(freed["remaining_count"], 1);
    assert_eq!(freed["remaining"][0]["position"].to_string(), position);
    let printed = stdout(pair.command("host", &["files", "free"]).output().unwrap());
    let printed = String::from_utf8(printed).unwrap();
    let listed = format!("\n  Home, position {position}: note.txt (");
    assert!(printed.contains(&listed), "{printed}");
    assert!(!printed.contains("only ones"), "{printed}");
}

#[test]
fn free_deletes_the_copy_of_a_file_that_is_saved_outside_of_downloads() {
    let pair = Pair::new();
    for folder in ["Downloads", "Pictures"] {
        pair.send(&pair.file(&format!("for {folder}"), folder));
        pair.succeed("guest", &["save", "--to", &pair.text(folder)]);
    }
    let printed = stdout(pair.command("guest", &["files", "free"]).output().unwrap());
    let listed = pair.succeed("guest", &["files"]);
    let kept = Value::from_iter(listed.iter().map(|one| one["is_kept"].clone()));
    assert_eq!(kept, json!([true, false]));
    let printed = String::from_utf8(printed).unwrap();
    for words in ["the only ones on this computer", ": for Downloads ("] {
        assert!(printed.contains(words), "{printed}");
    }
}

#[test]
fn copy_is_deleted_by_name_only_after_a_warning_and_a_yes() {
    let pair = Pair::new();
    let position = pair.send_piped();
    let is_kept = || pair.succeed("host", &["files"])[0]["is_kept"] == true;
    let asked = pair.run("host", &["files", "free", &position]);
    assert_eq!((asked.exit, is_kept()), (4, true), "{asked:?}");
    assert_eq!(asked.said[0]["items"][0]["name"], "note.txt");
    assert_eq!(asked.said[1]["question"], "remove_copy");
    assert!(note(&asked, "maybe-last-copy").is_some());

    let said = pair.succeed("host", &["files", "free", &position, "--yes"]);
    assert!(said[1]["freed_bytes"].as_u64() > Some(0) && !is_kept());
    let unknown = ["files", "free", "99", "--yes"];
    pair.fail("host", &unknown, 3, "transfer-unknown");
}

#[test]
fn deleting_a_copy_that_an_upload_needs_fails() {
    let mut pair = Pair::new();
    let position = pair.queue_large(b"not uploaded");
    pair.succeed("host", &["files", "pause", &position]);
    let free = ["files", "free", &position, "--yes"];
    pair.fail("host", &free, 9, "copy-needed");
    assert_eq!(pair.succeed("host", &["files"])[0]["is_kept"], true);
    pair.succeed("host", &["files", "cancel", &position]);
    pair.succeed("host", &free);
}

#[test]
fn removal_warns_of_files_that_are_not_here_and_leaves_their_uploads() {
    let (pair, content) = (Pair::new(), numbers(LARGE_BYTES));
    pair.send(&pair.file("video", &content));
    let position = pair.newest("guest");
    let members = pair.succeed("guest", &["members"]);
    let host = members.iter().find(|member| member["is_me"] == false);
    let host = host.unwrap()["id"].as_str().unwrap();
    let asked = pair.command("guest", &["remove", "--", host]).output();
    let removed = pair.run("guest", &["remove", "--yes", "--", host]);
    assert_eq!(removed.exit, 0, "{removed:?}");
    assert!(pair.contents("guest", &position) == content);

    let asked = String::from_utf8(asked.unwrap().stderr).unwrap();
    assert!(asked.contains("you may lose these files?"), "{asked}");
    let warning = note(&removed, "removal-risks-files").unwrap();
    assert!(warning.starts_with("1 message has files"), "{warning}");
}
