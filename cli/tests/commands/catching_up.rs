//! A device that only ever sends, as from a cron job, still follows its group.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::path::Path;

use sealpost_testkit::template::copy_folder;
use serde_json::Value;
use tempfile::TempDir;

use crate::program::{Ended, Running, prepared, relay_on, settle, succeed};

/// The profiles `host`, `guest` and `third` in one group. `guest` is the cron job.
struct Group {
    relay: Option<Running>,
    ports: [String; 2],
    folder: TempDir,
}

fn admit(folder: &Path, profile: &str) {
    let init = ["init", "--key-store", "file", "--name", profile];
    succeed(folder, profile, &init);
    let mut pair = Running::start(folder, "host", &["pair", "--accept"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    succeed(folder, profile, &["join", link.as_str().unwrap(), "--yes"]);
    assert!(pair.child.wait().unwrap().success());
}

impl Group {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let (relay, ports) = prepared(folder.path(), "commands-three", || {
            admit(folder.path(), "third");
            succeed(folder.path(), "guest", &["group", "timer"]);
        });
        Self {
            relay: Some(relay),
            ports,
            folder,
        }
    }

    #[track_caller]
    fn succeed(&self, profile: &str, arguments: &[&str]) -> Vec<Value> {
        succeed(self.folder.path(), profile, arguments)
    }

    fn fetch(&self, profile: &str) -> Vec<Value> {
        self.succeed(profile, &["group", "timer"]);
        self.succeed(profile, &["messages"])
    }

    /// The state of the copy for `name` of the last message that `guest` has.
    fn copy_for(&self, name: &str) -> Option<Value> {
        let message = self.succeed("guest", &["messages"]).pop().unwrap();
        let mut copies = message["deliveries"].as_array().unwrap().iter();
        Some(copies.find(|copy| copy["name"] == name)?["state"].clone())
    }

    fn file(&self) -> String {
        let path = self.folder.path().join("report.txt");
        std::fs::write(&path, "the report").unwrap();
        path.to_str().unwrap().to_owned()
    }
}

fn assert_catches_up_before_it_queues(group: &Group, content: &[&str]) {
    group.succeed("host", &["group", "timer", "1h"]);
    group.succeed("host", &["remove", "third", "--yes"]);
    admit(group.folder.path(), "fourth");
    let send = [&["send", "--wait", "60"], content].concat();
    let id = group.succeed("guest", &send)[0]["message_id"].clone();
    assert_eq!(group.copy_for("third"), None);
    let received = group.fetch("fourth").pop().unwrap();
    assert_eq!(received["message_id"], id);
    assert!(received["disappears_at_ms"].is_u64(), "{received}");
}

#[test]
fn send_learns_of_a_removal_a_newcomer_and_a_timer_before_it_queues() {
    assert_catches_up_before_it_queues(&Group::new(), &["the report"]);
}

#[test]
fn send_of_a_file_learns_of_the_same_changes() {
    let group = Group::new();
    assert_catches_up_before_it_queues(&group, &["--file", &group.file()]);
}

#[test]
fn text_queued_offline_is_not_sent_to_a_member_removed_meanwhile() {
    for next in ["status", "daemon"] {
        let mut group = Group::new();
        group.succeed("host", &["remove", "third", "--yes"]);
        group.relay = None;
        assert_eq!(
            group.succeed("guest", &["send", "late"])[0]["type"],
            "queued"
        );
        assert_eq!(group.copy_for("third").unwrap(), "waiting");
        group.relay = Some(relay_on(group.folder.path(), &group.ports).0);
        let mut running = Running::start(group.folder.path(), "guest", &[next]);
        if next == "daemon" {
            running.wait_for_type("daemon_running");
            settle(group.folder.path(), &["guest"]);
        } else {
            assert!(running.child.wait().unwrap().success());
        }
        let mut tail = Running::start(group.folder.path(), "host", &["tail"]);
        assert_eq!(tail.wait_for_type("message")["text"], "late");
        assert_eq!(group.copy_for("third").unwrap(), "withdrawn", "{next}");
    }
}

#[test]
fn send_downloads_no_file_and_leaves_what_it_fetched_unread_for_tail() {
    let group = Group::new();
    group.succeed("host", &["send", "--file", &group.file()]);
    group.succeed("guest", &["send", "done"]);
    assert_eq!(group.succeed("guest", &["status"])[0]["unread"], 1);
    assert!(!group.folder.path().join("guest/files").exists());
    let shown = group.succeed("guest", &["tail", "--count", "1"]);
    assert!(Value::from(shown).to_string().contains("report.txt"));
}

#[test]
fn tail_with_a_count_starts_only_the_timers_of_what_it_prints() {
    let group = Group::new();
    group.succeed("host", &["group", "timer", "1h"]);
    for text in ["one", "two"] {
        group.succeed("host", &["send", "--wait", "60", text]);
    }
    group.succeed("guest", &["send", "done"]);
    group.succeed("guest", &["tail", "--count", "1"]);
    let listed = group.succeed("guest", &["messages"]);
    let [one, two] = [0, 1].map(|at| listed[at]["disappears_at_ms"].as_u64().unwrap());
    assert!(one < two, "{listed:?}");
}

#[test]
fn save_learns_of_a_deletion_before_it_writes_a_kept_file() {
    let group = Group::new();
    let sent = group.succeed("host", &["send", "--wait", "60", "--file", &group.file()]);
    let [first, second] = ["first", "second"].map(|name| group.folder.path().join(name));
    group.succeed("guest", &["save", "1", "--to", first.to_str().unwrap()]);
    let id = sent[0]["message_id"].as_str().unwrap();
    group.succeed("host", &["delete", "--", id]);
    let again = ["save", "1", "--to", second.to_str().unwrap()];
    let ended = Ended::run(group.folder.path(), "guest", &again);
    assert_eq!(ended.only_code(), "transfer-unknown");
    assert!(!second.exists());
}

#[test]
fn restored_profile_sends_nothing_to_a_device_whose_removal_it_has_forgotten() {
    let group = Group::new();
    let (profile, backup) = (group.folder.path().join("guest"), TempDir::new().unwrap());
    copy_folder(&profile, backup.path()).unwrap();
    group.succeed("host", &["remove", "third", "--yes"]);
    group.succeed("guest", &["send", "seen"]);
    assert_eq!(group.copy_for("third"), None);
    group.fetch("host");
    std::fs::remove_dir_all(&profile).unwrap();
    copy_folder(backup.path(), &profile).unwrap();

    // No two commands overlap, so each has to do its part of the repair before it exits.
    group.succeed("host", &["send", "hello"]);
    group.succeed("guest", &["send", "private"]);
    assert_eq!(group.copy_for("third").unwrap(), "waiting");
    let issue = group.succeed("guest", &["issues"]).pop().unwrap();
    assert_eq!([&issue["issue"], &issue["name"]], ["memberHeld", "third"]);
    assert_eq!(group.fetch("host").pop().unwrap()["text"], "private");
    group.fetch("guest");
    assert_eq!(group.copy_for("third").unwrap(), "withdrawn");
}
