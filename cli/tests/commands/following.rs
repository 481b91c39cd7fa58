//! Commands that follow show every change, and end when nobody reads their output.

#![cfg(unix)]
#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::program::{Running, paired, program, succeed};
use crate::{link, wormhole_keep};

/// Runs `sealpost ARGUMENTS | head -n LINES`, and returns the exit code of `sealpost`.
fn head(folder: &Path, profile: &str, arguments: &[&str], lines: usize) -> Option<i32> {
    let mut command = program(folder);
    command.args(["--profile", profile]).args(arguments);
    let command = command.stdin(Stdio::null()).stdout(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let output = BufReader::new(child.stdout.take().unwrap());
    assert_eq!(output.lines().take(lines).count(), lines);
    child.wait().unwrap().code()
}

#[test]
fn idle_tail_ends_when_its_reader_does() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    succeed(folder, "host", &["send", "hello"]);
    assert_eq!(head(folder, "guest", &["tail"], 1), Some(0));
    // This one was asked for more than printing.
    assert_eq!(head(folder, "guest", &["tail", "--stdin"], 1), Some(1));
}

#[test]
fn waiting_save_ends_when_its_reader_does() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let save = ["save", "--to", "-", "--wait", "3600"];
    assert_eq!(head(folder, "guest", &save, 0), Some(0));
}

#[test]
fn idle_link_tail_ends_when_its_reader_does() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, url) = link::relay(folder, "0");
    link::init(folder, "desk", "Desk");
    link::init(folder, "phone", "Phone");
    link::pair(folder, &url);
    succeed(folder, "desk", &["link", "send", "hello"]);
    assert_eq!(head(folder, "phone", &["link", "tail"], 1), Some(0));
    let again = succeed(folder, "phone", &["link", "messages"]);
    assert!(again.is_empty(), "{again:?}");
}

#[test]
fn idle_wormhole_tail_ends_when_its_reader_does() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    let (_relay, url) = link::relay(folder, "0");
    wormhole_keep::meet(folder, &url);
    succeed(folder, "anna", &["wormhole", "keep", "send", "hello"]);
    let tail = ["wormhole", "keep", "tail"];
    assert_eq!(head(folder, "bert", &tail, 1), Some(0));
}

#[test]
fn tail_shows_timers_names_and_departures() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let mut tail = Running::start(folder, "guest", &["tail"]);
    succeed(folder, "host", &["group", "timer", "1h"]);
    let timer = tail.wait_for(|line| line["what"] == "timerSet");
    assert_eq!(timer["number"], 3600);
    succeed(folder, "host", &["rename", "Anna"]);
    assert_eq!(tail.wait_for_type("member_change")["name"], "Anna");
    succeed(folder, "host", &["group", "rename", "Family"]);
    assert_eq!(tail.wait_for_type("group_renamed")["name"], "Family");
    succeed(folder, "host", &["leave", "--yes"]);
    assert_eq!(tail.wait_for_type("membership_note")["what"], "left");
}

#[test]
fn tail_shows_the_changes_whose_events_it_missed() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let mut daemon = Running::start(folder, "host", &["daemon"]);
    daemon.wait_for_type("daemon_running");
    let mut tail = Running::start(folder, "host", &["tail"]);
    for text in ["deleted", "edited", "liked", "unchanged"] {
        succeed(folder, "host", &["send", text]);
    }
    tail.wait_for(|line| line["text"] == "unchanged");
    let id = tail.child.id();
    let signal = |name| {
        let kill = format!("kill -{name} {id}");
        assert!(
            Command::new("sh")
                .args(["-c", &kill])
                .status()
                .unwrap()
                .success()
        );
    };
    signal("STOP");
    daemon.kill();
    succeed(folder, "host", &["delete", "1"]);
    succeed(folder, "host", &["edit", "2", "new"]);
    succeed(folder, "host", &["react", "3", "👍"]);
    signal("CONT");
    let mut changes = Vec::new();
    tail.wait_for(|line| {
        if let Some(position) = line["position"].as_u64() {
            changes.push(format!("{position} {}", line["type"].as_str().unwrap()));
        }
        changes.len() == 3
    });
    assert_eq!(
        changes,
        ["1 message_deleted", "2 message_edited", "3 message_reacted"]
    );
    succeed(folder, "host", &["send", "last"]);
    assert_eq!(
        tail.wait_for(|line| line["position"].is_u64())["text"],
        "last"
    );
}
