//! A command that fails or stops waiting ends with the true reason.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::net::TcpListener;
use std::path::Path;

use crate::program::{Ended, Running, paired, program, succeed};
use crate::{link, wormhole_keep};

const NO_RELAY: &str = "No relay runs at this address";

/// Checks the exit code, the error code, and a part of the explanation.
#[track_caller]
fn assert_ends(ended: &Ended, exit: i32, code: &str, why: &str) {
    let error = ended.errors.last().unwrap();
    assert_eq!((ended.exit, error["code"].as_str()), (exit, Some(code)));
    assert!(error["why"].as_str().unwrap().contains(why), "{error}");
}

/// The guest's next command that receives learns of its removal.
fn remove_guest(folder: &Path) {
    let members = succeed(folder, "host", &["members"]);
    let guest = members.iter().find(|one| one["is_me"] == false).unwrap();
    let remove = ["remove", "--yes", "--", guest["id"].as_str().unwrap()];
    succeed(folder, "host", &remove);
}

#[test]
fn wormhole_that_times_out_blames_the_code_only_if_its_relay_answers() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, running) = link::relay(&folder.path().join("running"), "0");
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let silent = format!("http://{}", listener.local_addr().unwrap());
    let (_, stopped) = link::relay(folder.path(), "0");
    let (send, receive) = (["send", "hello"], ["receive", "3-civil-venture-define"]);
    // Each case waits for seconds, so they run at once.
    std::thread::scope(|scope| {
        for ([verb, value], url, seconds, exit, code, why) in [
            (send, &stopped, "2", 8, "relay-refused", ""),
            (receive, &stopped, "2", 8, "relay-refused", ""),
            (send, &silent, "2", 8, "relay-no-answer", ""),
            (receive, &silent, "2", 8, "relay-no-answer", ""),
            (send, &running, "5", 10, "code-expired", "Nobody used it"),
        ] {
            let arguments = ["wormhole", verb, value, "--relay", url, "--wait", seconds];
            let folder = folder.path();
            scope.spawn(move || {
                assert_ends(&Ended::run(folder, "cli", &arguments), exit, code, why);
            });
        }
    });
}

#[test]
fn declined_join_exits_as_declined() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, mut pair, link) = crate::join_prompt::invite(folder.path());
    pair.type_line("no");
    let ended = Ended::run(folder.path(), "guest", &["join", &link, "--yes"]);
    assert_ends(&ended, 4, "join-refused", "declined");
}

#[test]
fn pair_that_expires_without_a_relay_names_the_relay() {
    let folder = tempfile::tempdir().unwrap();
    drop(paired(folder.path()));
    let ended = Ended::run(folder.path(), "host", &["pair", "--good-for", "3"]);
    assert_ends(&ended, 10, "invitation-expired", NO_RELAY);
}

#[test]
fn save_without_a_relay_does_not_claim_that_nothing_was_sent() {
    let folder = tempfile::tempdir().unwrap();
    drop(paired(folder.path()));
    let ended = Ended::run(folder.path(), "host", &["save", "--wait", "1"]);
    assert_ends(&ended, 10, "transfer-none", NO_RELAY);
}

#[test]
fn lasting_wormhole_without_a_relay_does_not_blame_the_other_side() {
    let folder = tempfile::tempdir().unwrap();
    let (relay, url) = link::relay(folder.path(), "0");
    wormhole_keep::meet(folder.path(), &url);
    drop(relay);
    let send = ["wormhole", "keep", "send", "hello", "--wait", "3"];
    let ended = Ended::run(folder.path(), "anna", &send);
    assert_ends(&ended, 10, "wormhole-not-received", NO_RELAY);
}

#[test]
fn removal_ends_the_commands_that_wait_for_a_message() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    remove_guest(folder);
    for arguments in [["tail", "--count", "1"], ["save", "--wait", "3600"]] {
        let ended = Ended::run(folder, "guest", &arguments);
        assert_ends(&ended, 9, "group-ended", "removed");
    }
    let mut tail = Running::start(folder, "guest", &["tail"]);
    assert_eq!(tail.wait_for_type("status")["reason"], "removed");
}

#[test]
fn commands_say_how_the_membership_ended() {
    for (reason, why) in [
        ("removed", "Another device removed it"),
        ("destroyed", "The group was destroyed"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let (folder, _relay) = (folder.path(), paired(folder.path()));
        succeed(folder, "guest", &["send", "--wait", "60", "hello"]);
        match reason {
            "removed" => remove_guest(folder),
            _ => drop(succeed(folder, "host", &["group", "destroy", "--yes"])),
        }
        let file = folder.join("report.txt");
        std::fs::write(&file, "the report").unwrap();
        // The first one finds the end in its inbox, and the others in the profile.
        for arguments in [
            &["send", "hello"][..],
            &["send", "--file", file.to_str().unwrap()],
            &["edit", "1", "hello again"],
            &["delete", "1"],
            &["react", "1", "👍"],
            &["group", "timer", "1h"],
            &["remove", "host", "--yes"],
            &["compare"],
        ] {
            let ended = Ended::run(folder, "guest", arguments);
            assert_ends(&ended, 9, "not-a-member", why);
            assert!(
                ended.said.is_empty() && ended.errors.len() == 1,
                "{ended:?}"
            );
        }
        for arguments in [&["status"][..], &["group", "list"]] {
            assert_eq!(succeed(folder, "guest", arguments)[0]["reason"], reason);
            let mut as_text = program(folder);
            as_text.args(["--profile", "guest"]).args(arguments);
            let text = String::from_utf8(as_text.output().unwrap().stdout).unwrap();
            let expected = format!("1  Home  no longer a member ({reason})");
            assert!(text.starts_with(&expected), "{text}");
        }
    }
}

#[test]
fn removal_does_not_end_pair_as_an_interruption() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let mut pair = Running::start(folder, "guest", &["pair"]);
    pair.wait_for_type("invitation");
    remove_guest(folder);
    assert_eq!(pair.child.wait().unwrap().code(), Some(9));
}
