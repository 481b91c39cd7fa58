//! What `status` says about the other devices, and `send --left`.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::path::Path;

use serde_json::{Value, json};

use crate::program::{Ended, Running, paired, program, settle, succeed};

/// Starts the daemon of the profile `host` with a group on its relay, and makes the profile `guest`.
fn group_of_one(folder: &Path) -> Running {
    for (profile, name) in [("host", "Laptop"), ("guest", "Desk")] {
        succeed(folder, profile, &["init", "--key-store", "file"]);
        succeed(folder, profile, &["rename", name]);
    }
    let mut daemon = Running::start(folder, "host", &["daemon", "--relay-host", "127.0.0.1"]);
    daemon.wait_for_type("daemon_running");
    succeed(folder, "host", &["group", "new", "Home"]);
    daemon
}

/// Like [`group_of_one`], and lets `guest` into the group.
fn hosted_group(folder: &Path) -> Running {
    let daemon = group_of_one(folder);
    let alone = Ended::run(folder, "host", &["send", "Alone", "--wait", "--left"]);
    assert_eq!((alone.exit, alone.only_code()), (9, "nobody-to-leave-for"));
    let mut pair = Running::start(folder, "host", &["pair", "--accept", "--history", "none"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    succeed(folder, "guest", &["join", link.as_str().unwrap(), "--yes"]);
    assert!(pair.child.wait().unwrap().success());
    daemon
}

/// The other device's `reach`, `waiting` and `waiting_here`.
fn other(folder: &Path, profile: &str) -> Value {
    let device = succeed(folder, profile, &["status"])[0]["devices"][0].take();
    json!([device["reach"], device["waiting"], device["waiting_here"]])
}

#[test]
fn on_the_host_wait_keeps_its_meaning_and_left_waits_for_the_other_computer() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, daemon) = (folder.path(), hosted_group(folder.path()));
    let said = succeed(folder, "host", &["send", "Milk", "--wait"]);
    assert_eq!(said[1]["on_relay"], 1);
    assert_eq!(said[1]["waits_here_for"], json!(["Desk"]));
    let file = folder.join("list.txt");
    std::fs::write(&file, "Eggs").unwrap();
    std::thread::scope(|scope| {
        for content in [&["Tea"][..], &["--file", file.to_str().unwrap()]] {
            let arguments = [&["send", "--wait", "3", "--left"], content].concat();
            scope.spawn(move || {
                let ended = Ended::run(folder, "host", &arguments);
                assert_eq!(ended.exit, 10);
                assert_eq!(ended.errors.last().unwrap()["code"], "not-left-yet");
            });
        }
    });
    settle(folder, &["host"]);
    assert_eq!(other(folder, "host"), json!(["unreachable", 3, 3]));
    let status = program(folder)
        .args(["--profile", "host", "status"])
        .output();
    let text = String::from_utf8(status.unwrap().stdout).unwrap();
    for words in [
        "\n    Desk: not reachable, last heard 2",
        "; 3 messages wait for it (3 on this computer)\n",
        "\n    3 messages wait on this computer.",
    ] {
        assert!(text.contains(words), "{text}");
    }
    assert_eq!(other(folder, "guest"), json!(["reachable", 0, 0]));

    let mut waiting = Running::start(folder, "host", &["send", "Jam", "--wait", "--left"]);
    waiting.wait_for_type("delivery");
    let reading = Running::start(folder, "guest", &["tail"]);
    waiting.wait_for_type("message_left");
    assert!(waiting.child.wait().unwrap().success());

    drop((reading, daemon));
    succeed(folder, "guest", &["send", "Bread"]);
    assert_eq!(other(folder, "guest"), json!(["unreachable", 1, 1]));
}

#[test]
fn message_has_left_once_a_server_has_it() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let said = succeed(folder, "host", &["send", "Milk", "--wait", "--left"]);
    assert_eq!(said[1]["waits_here_for"], Value::Null);
    assert_eq!(said[2]["type"], "message_left");
    let state = other(folder, "host");
    assert_eq!((&state[0], &state[2]), (&json!("unknown"), &json!(0)));
}

#[test]
fn message_for_the_only_computers_phone_cannot_be_waited_for() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _daemon) = (folder.path(), group_of_one(folder.path()));
    let mut pair = Running::start(folder, "host", &["phone", "pair", "--yes"]);
    let url = pair.wait_for_type("phone_code")["url"].clone();
    let join = ["link", "join", "--yes", url.as_str().unwrap()];
    succeed(folder, "guest", &join);
    pair.wait_for_type("phone_paired");
    let file = folder.join("list.txt");
    std::fs::write(&file, "Eggs").unwrap();
    for content in [&["Tea"][..], &["--file", file.to_str().unwrap()]] {
        let send = [&["send", "--to", "Desk"], content].concat();
        succeed(folder, "host", &send);
        for flag in ["--left", "--delivered"] {
            let ended = Ended::run(folder, "host", &[&send[..], &["--wait", flag]].concat());
            assert_eq!(ended.exit, 9, "{flag}");
            let error = ended.errors.last().unwrap();
            assert_eq!(error["code"], "phone-confirms-nothing");
        }
    }
}
