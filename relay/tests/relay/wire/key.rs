//! When the program creates a key, and what it reports.
//!
//! Most of these tests need Unix, because `HOME` doesn't move the default folder on Windows.

#![cfg_attr(
    windows,
    expect(
        dead_code,
        unused_imports,
        reason = "most helpers serve the Unix tests"
    )
)]

use std::fs;
use std::path::Path;
use std::process::{Output, Stdio};

use super::program::{Running, command, fail, run_command, succeed};

/// Runs a subcommand for a relay whose receive port is `port`.
fn relay(folder: &Path, port: u16, arguments: &str) -> Output {
    let mut relay = command(folder);
    relay.env("TRUESEAL_RELAY_LISTEN_RECEIVE", format!("127.0.0.1:{port}"));
    relay.args(arguments.split(' ')).output().unwrap()
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

fn entries(folder: &Path) -> usize {
    fs::read_dir(folder).unwrap().count()
}

#[test]
#[cfg(unix)]
fn a_new_key_is_announced_once_on_stderr() {
    for arguments in ["pubkey", "address --host relay.example --receive-port 1"] {
        let folder = tempfile::tempdir().unwrap();
        let [first, second] = [(); 2].map(|()| relay(folder.path(), 0, arguments));
        let notice = stderr(&first);
        assert!(
            notice.starts_with("Created a new relay key in "),
            "{notice}"
        );
        assert!(notice.contains("keypair.hex"), "{notice}");
        assert_eq!(stderr(&second), "");
        assert_eq!(succeed(first), succeed(second));
    }
    let folder = tempfile::tempdir().unwrap();
    let mut running = Running::start(run_command(folder.path()).stderr(Stdio::piped()));
    let errors = running.child.stderr.take().unwrap();
    drop(running);
    assert!(
        std::io::read_to_string(errors)
            .unwrap()
            .starts_with("Created a new relay key in ")
    );
}

#[test]
#[cfg(unix)]
fn no_key_is_created_beside_a_running_relay() {
    let folder = tempfile::tempdir().unwrap();
    let running = Running::start(&mut run_command(folder.path()));
    let relay = |arguments| relay(folder.path(), running.receive_port, arguments);
    for arguments in [
        "pubkey",
        "address --host a.example",
        "pubkey --data-dir dta",
        "pubkey --data-dir .",
    ] {
        let error = fail(relay(arguments));
        assert!(error.contains("already listens on port"), "{error}");
    }
    assert!(fail(relay("run")).contains("is in use"));
    assert_eq!(entries(folder.path()), 1);
    succeed(relay("pubkey --data-dir data"));
    fs::create_dir(folder.path().join("second")).unwrap();
    succeed(relay("pubkey --data-dir second"));
}

#[test]
#[cfg(unix)]
fn an_unused_default_key_beside_a_running_relay_gets_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    let key = succeed(relay(folder.path(), 0, "pubkey"));
    let running = Running::start(&mut run_command(folder.path()));
    let output = relay(folder.path(), running.receive_port, "pubkey");
    assert!(stderr(&output).starts_with("Warning: no relay has run with the key"));
    assert_eq!(succeed(output), key);
}

#[test]
#[cfg(unix)]
fn other_subcommands_and_invalid_arguments_create_nothing() {
    let folder = tempfile::tempdir().unwrap();
    for arguments in ["health", "backup copy.db", "address --host a/b"] {
        let mut relay = command(folder.path());
        relay.env("TRUESEAL_RELAY_LISTEN_HEALTH", "off");
        fail(relay.args(arguments.split(' ')).output().unwrap());
    }
    let check = relay(folder.path(), 0, "check-config");
    assert!(stderr(&check).starts_with("There is no key in "));
    succeed(check);
    assert_eq!(entries(folder.path()), 0);
}

#[test]
fn check_config_refuses_a_key_that_run_would_refuse() {
    let folder = tempfile::tempdir().unwrap();
    for (stored, cause) in [
        ("not a key", "64 hex digits"),
        (&"8".repeat(64), "a different key"),
    ] {
        fs::write(folder.path().join("keypair.hex"), stored).unwrap();
        let mut check = command(folder.path());
        check.args(["check-config", "--data-dir", "."]);
        check.env("TRUESEAL_RELAY_KEYPAIR_HEX", "7".repeat(64));
        assert!(fail(check.output().unwrap()).contains(cause));
    }
}

#[cfg(unix)]
#[test]
fn root_creates_no_key_in_another_users_folder() {
    let folder = tempfile::tempdir().unwrap();
    if std::os::unix::fs::chown(folder.path(), Some(7_700), None).is_err() {
        return sealpost_testkit::skip::because("only root can give a folder to another user");
    }
    for arguments in [
        "pubkey",
        "pubkey --data-dir .",
        "pubkey --data-dir a/b",
        "run --listen-push :0",
    ] {
        let error = fail(relay(folder.path(), 0, arguments));
        assert!(error.contains("belongs to user 7700"), "{error}");
    }
    assert_eq!(entries(folder.path()), 0);
    drop(Running::start(&mut run_command(folder.path())));
}
