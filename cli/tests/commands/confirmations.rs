//! `send --delivered` and `--wait` succeed only if the message has got where they say.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::path::Path;

use serde_json::{Value, json};

use crate::program::{Ended, Running, prepared, relay_on, settle, succeed};

/// A group of `host`, `guest` (Ben) and `third` (Cleo), who all know each other's features.
fn trio(folder: &Path) -> (Running, [String; 2]) {
    prepared(folder, "commands-trio", || {
        succeed(folder, "guest", &["rename", "Ben"]);
        succeed(folder, "third", &["init", "--key-store", "file"]);
        succeed(folder, "third", &["rename", "Cleo"]);
        let mut pair = Running::start(folder, "host", &["pair", "--accept"]);
        let link = pair.wait_for_type("invitation")["link"].clone();
        succeed(folder, "third", &["join", link.as_str().unwrap(), "--yes"]);
        assert!(pair.child.wait().unwrap().success());
        let profiles = ["host", "guest", "third"];
        let _tails = profiles.map(|profile| follow(folder, profile));
        settle(folder, &profiles);
    })
}

fn follow(folder: &Path, profile: &str) -> Running {
    let mut tail = Running::start(folder, profile, &["tail"]);
    tail.wait_for_type("connection");
    tail
}

/// Starts `send --wait` on the host, and waits for its first object of the type `until`.
fn sending(folder: &Path, arguments: &[&str], until: &str) -> Running {
    let mut send = Running::start(
        folder,
        "host",
        &[&["send", "--wait", "600"], arguments].concat(),
    );
    send.wait_for_type(until);
    send
}

fn exit_of(mut command: Running) -> Option<i32> {
    command.child.wait().unwrap().code()
}

fn last_code(ended: &Ended) -> (i32, Value) {
    let error = ended.errors.last();
    (
        ended.exit,
        error.map_or(Value::Null, |of| of["code"].clone()),
    )
}

#[test]
fn member_without_receipts_has_to_confirm_its_copy() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    succeed(folder, "guest", &["receipts", "off"]);
    let _cleo = follow(folder, "third");
    for to in [&["--to", "Ben"][..], &[]] {
        let send = [&["send", "off", "--wait", "2", "--delivered"], to].concat();
        let ended = Ended::run(folder, "host", &send);
        assert_eq!(
            last_code(&ended),
            (10, json!("not-confirmed-yet")),
            "{to:?}"
        );
    }
    let _ben = follow(folder, "guest");
    let mut send = sending(folder, &["on", "--delivered"], "delivery");
    let report = send.wait_for_type("delivered");
    assert_eq!([&report["delivered"], &report["of"]], [2, 2]);
    assert_eq!(exit_of(send), Some(0));
}

#[test]
fn removed_addressee_fails_the_send_but_a_removed_member_does_not() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    let (_host, _cleo) = (follow(folder, "host"), follow(folder, "third"));
    let sends = [&["--to", "Ben"][..], &["--to", "Ben", "--to", "Cleo"], &[]]
        .map(|to| sending(folder, &[&["code", "--delivered"], to].concat(), "delivery"));
    succeed(folder, "host", &["remove", "Ben", "--yes"]);
    assert_eq!(sends.map(exit_of), [9, 9, 0].map(Some));
}

#[test]
fn send_to_the_group_fails_if_its_last_recipient_is_removed() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    let _host = follow(folder, "host");
    let send = sending(folder, &["code", "--delivered"], "delivery");
    for name in ["Ben", "Cleo"] {
        succeed(folder, "host", &["remove", name, "--yes"]);
    }
    assert_eq!(exit_of(send), Some(9));
}

#[test]
fn wait_fails_if_an_addressee_is_removed_before_its_copy_has_left() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, (relay, ports)) = (folder.path(), trio(folder.path()));
    let _host = follow(folder, "host");
    drop(relay);
    let send = sending(folder, &["code", "--to", "Ben", "--to", "Cleo"], "queued");
    succeed(folder, "host", &["remove", "Ben", "--yes"]);
    let _relay = relay_on(folder, &ports);
    assert_eq!(exit_of(send), Some(9));
}

#[test]
fn group_without_another_computer_refuses_to_wait_and_stores_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    for name in ["Ben", "Cleo"] {
        succeed(folder, "host", &["remove", name, "--yes"]);
    }
    succeed(folder, "new", &["group", "new", "Alone"]);
    let file = folder.join("list.txt");
    std::fs::write(&file, "Eggs").unwrap();
    for profile in ["new", "host"] {
        for content in [&["Tea"][..], &["--file", file.to_str().unwrap()]] {
            for (flag, code) in [
                ("--delivered", "nobody-to-confirm"),
                ("--left", "nobody-to-leave-for"),
            ] {
                let ended = Ended::run(
                    folder,
                    profile,
                    &[&["send", "--wait", flag], content].concat(),
                );
                assert_eq!(last_code(&ended), (9, json!(code)), "{profile} {content:?}");
            }
        }
        assert_eq!(succeed(folder, profile, &["messages"]).len(), 0);
        assert_eq!(
            succeed(folder, profile, &["send", "Tea"])[0]["type"],
            "kept_here"
        );
    }
}

#[test]
fn files_are_delivered_by_their_download() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    let file = folder.join("film");
    // Too large to be downloaded without being asked for.
    std::fs::File::create(&file)
        .unwrap()
        .set_len(26 << 20)
        .unwrap();
    let (_host, _ben) = (follow(folder, "host"), follow(folder, "guest"));
    let arguments = [
        "--file",
        file.to_str().unwrap(),
        "--to",
        "Ben",
        "--delivered",
    ];
    let mut send = sending(folder, &arguments, "delivery");
    // Receipts arrive in order, so the offer has its own by now.
    succeed(
        folder,
        "host",
        &[
            "send",
            "next",
            "--to",
            "Ben",
            "--wait",
            "600",
            "--delivered",
        ],
    );
    settle(folder, &["host", "guest"]);
    assert_eq!(send.child.try_wait().unwrap(), None);
    let saved = folder.join("saved");
    succeed(folder, "guest", &["save", "--to", saved.to_str().unwrap()]);
    assert_eq!(send.wait_for_type("delivered")["delivered"], 1);
    assert_eq!(exit_of(send), Some(0));
}

#[test]
fn computer_does_not_confirm_for_its_phone() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), trio(folder.path()));
    let mut daemon = Running::start(folder, "guest", &["daemon", "--relay-host", "127.0.0.1"]);
    daemon.wait_for_type("daemon_running");
    succeed(folder, "phone", &["init", "--key-store", "file"]);
    succeed(folder, "phone", &["rename", "Pixel"]);
    let mut pair = Running::start(folder, "guest", &["phone", "pair", "--yes"]);
    let url = pair.wait_for_type("phone_code")["url"].clone();
    succeed(
        folder,
        "phone",
        &["link", "join", "--yes", url.as_str().unwrap()],
    );
    pair.wait_for_type("phone_paired");
    let _host = follow(folder, "host");
    settle(folder, &["host", "guest"]);
    for to in [&["--to", "Pixel"][..], &["--to", "Pixel", "--to", "Ben"]] {
        let send = [&["send", "code", "--wait", "600", "--delivered"], to].concat();
        let ended = Ended::run(folder, "host", &send);
        assert_eq!(last_code(&ended), (9, json!("phone-confirms-nothing")));
    }
    assert_eq!(succeed(folder, "host", &["messages"]).len(), 0);
    succeed(
        folder,
        "host",
        &["send", "code", "--to", "Pixel", "--wait", "--left"],
    );
}

#[test]
fn message_that_disappears_while_it_waits_is_still_followed() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, (relay, ports)) = (folder.path(), trio(folder.path()));
    succeed(folder, "host", &["group", "timer", "5s"]);
    let mut host = follow(folder, "host");
    drop(relay);
    let arguments = ["brief", "--to", "Ben", "--left", "--delivered"];
    let send = sending(folder, &arguments, "queued");
    host.wait_for_type("message_deleted");
    let _relay = relay_on(folder, &ports);
    let mut ben = follow(folder, "guest");
    assert_eq!(ben.wait_for_type("message")["text"], "brief");
    assert_eq!(exit_of(send), Some(0));
}
