//! A group on the relay of the profile's daemon, which `group new` creates without an address.

use crate::program::{Ended, Running, succeed};

#[test]
fn commands_say_that_the_daemon_is_missing_and_work_once_it_runs() {
    let folder = tempfile::tempdir().unwrap();
    let run = |arguments: &[&str]| Ended::run(folder.path(), "host", arguments);
    succeed(folder.path(), "host", &["init", "--key-store", "file"]);
    let created = run(&["group", "new", "Home"]);
    assert_eq!(
        (created.exit, created.only_code()),
        (0, "relay-needs-daemon")
    );
    assert_eq!(created.said[0]["name"], "Home");
    let refused = run(&["pair"]);
    assert_eq!(
        (refused.exit, refused.only_code()),
        (5, "relay-needs-daemon")
    );

    let start_daemon = || {
        let arguments = ["daemon", "--relay-host", "127.0.0.1"];
        let mut daemon = Running::start(folder.path(), "host", &arguments);
        daemon.wait_for_type("daemon_running");
        daemon
    };
    let daemon = start_daemon();
    let mut pair = Running::start(folder.path(), "host", &["pair", "--accept"]);
    let link = pair.wait_for_type("invitation")["link"].clone();
    succeed(folder.path(), "guest", &["init", "--key-store", "file"]);
    succeed(
        folder.path(),
        "guest",
        &["join", link.as_str().unwrap(), "--yes"],
    );
    assert!(pair.child.wait().unwrap().success());

    drop(daemon);
    let queued = run(&["send", "Milk"]);
    assert_eq!(queued.exit, 0);
    assert_eq!(queued.errors[0]["code"], "relay-needs-daemon");
    let _daemon = start_daemon();
    let mut tail = Running::start(folder.path(), "guest", &["tail"]);
    assert_eq!(tail.wait_for_type("message")["text"], "Milk");
    assert!(run(&["group", "new", "Work"]).errors.is_empty());
}

#[test]
fn refused_group_creates_no_profile() {
    let folder = tempfile::tempdir().unwrap();
    for (arguments, exit) in [
        (&["group", "new", " "][..], 3),
        (&["group", "new", "Home", "--token-file", "token"], 2),
    ] {
        assert_eq!(Ended::run(folder.path(), "host", arguments).exit, exit);
        assert!(!folder.path().join("host").exists());
    }
}
