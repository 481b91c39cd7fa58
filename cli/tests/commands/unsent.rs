//! No command drops a message that hasn't been sent, unless it is told to.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::path::Path;

use serde_json::Value;

use crate::program::{Ended, paired_with_ports, relay_on, succeed};

/// Pairs `host` and `guest`, and stops their relay. Returns its ports.
fn offline(folder: &Path) -> [String; 2] {
    paired_with_ports(folder).1
}

/// The texts that `profile` has after it has read its inbox.
fn fetched(folder: &Path, profile: &str) -> Vec<Value> {
    succeed(folder, profile, &["files"]);
    let rows = succeed(folder, profile, &["messages"]);
    rows.iter().map(|row| row["text"].clone()).collect()
}

#[track_caller]
fn assert_refused(folder: &Path, arguments: &[&str], count: &str) {
    let ended = Ended::run(folder, "host", arguments);
    assert_eq!(ended.exit, 9, "{ended:?}");
    let error = ended.errors.last().unwrap();
    assert_eq!(error["code"], "messages-unsent");
    assert!(
        error["what"].as_str().unwrap().starts_with(count),
        "{error}"
    );
    assert_eq!(
        succeed(folder, "host", &["group", "list"])[0]["status"],
        "member"
    );
}

/// Queues a file whose upload can't start.
fn queue_file(folder: &Path) {
    let file = folder.join("list.txt");
    std::fs::write(&file, "Eggs").unwrap();
    let send = ["send", "--file", file.to_str().unwrap(), "--wait", "1"];
    assert_eq!(Ended::run(folder, "host", &send).exit, 10);
}

#[test]
fn text_arrives_although_it_was_deleted_or_cleared_here() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, ports) = (folder.path(), offline(folder.path()));
    succeed(folder, "host", &["send", "deleted"]);
    succeed(folder, "host", &["delete", "1", "--local"]);
    let cleared = succeed(folder, "host", &["send", "draft"]);
    succeed(
        folder,
        "host",
        &[
            "edit",
            cleared[0]["message_id"].as_str().unwrap(),
            "cleared",
        ],
    );
    succeed(folder, "host", &["group", "clear", "--yes"]);
    let _relay = relay_on(folder, &ports);
    succeed(folder, "host", &["send", "later", "--wait"]);
    assert_eq!(fetched(folder, "guest"), ["deleted", "cleared", "later"]);
    assert_eq!(fetched(folder, "host"), ["later"]);
}

#[test]
fn leaving_refuses_with_a_count_until_it_can_send_first() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, ports) = (folder.path(), offline(folder.path()));
    succeed(folder, "host", &["send", "deleted"]);
    succeed(folder, "host", &["send", "bye"]);
    assert_refused(folder, &["leave", "--yes"], "2 messages");
    succeed(folder, "host", &["delete", "1", "--local"]);
    assert_refused(folder, &["leave", "--yes"], "2 messages");
    let _relay = relay_on(folder, &ports);
    assert_eq!(
        succeed(folder, "host", &["leave", "--yes"])[0]["told"],
        true
    );
    assert_eq!(fetched(folder, "guest"), ["deleted", "bye"]);
}

#[test]
fn ending_a_group_drops_messages_only_if_told_to() {
    for command in [&["group", "destroy", "--yes"][..], &["leave", "--yes"]] {
        let folder = tempfile::tempdir().unwrap();
        let (folder, ports) = (folder.path(), offline(folder.path()));
        succeed(folder, "host", &["send", "never"]);
        assert_refused(folder, command, "1 message");
        succeed(folder, "host", &[command, &["--drop-unsent"]].concat());
        let _relay = relay_on(folder, &ports);
        Ended::run(folder, "host", command);
        assert_eq!(fetched(folder, "guest").len(), 0);
        assert_eq!(
            succeed(folder, "guest", &["group", "list"])[0]["members"],
            1
        );
    }
}

#[test]
fn unfinished_upload_stops_whatever_would_end_it() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, ports) = (folder.path(), offline(folder.path()));
    queue_file(folder);
    succeed(folder, "host", &["files", "pause", "1"]);
    let _relay = relay_on(folder, &ports);
    // This takes the offer along, so only the upload is left.
    succeed(folder, "host", &["send", "later", "--wait"]);
    for command in [
        &["group", "clear", "--yes"][..],
        &["delete", "1", "--local"],
        &["leave", "--yes"],
        &["group", "destroy", "--yes"],
    ] {
        assert_refused(folder, command, "1 message");
    }
    succeed(folder, "host", &["files", "resume", "1"]);
    succeed(folder, "host", &["group", "clear", "--yes"]);
    succeed(folder, "host", &["leave", "--yes"]);
    let saved = folder.join("saved");
    succeed(folder, "guest", &["save", "--to", saved.to_str().unwrap()]);
    assert_eq!(std::fs::read(saved.join("list.txt")).unwrap(), b"Eggs");
}

#[test]
fn dropped_upload_is_not_offered_and_texts_still_arrive() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, ports) = (folder.path(), offline(folder.path()));
    queue_file(folder);
    succeed(folder, "host", &["files", "cancel", "1"]);
    succeed(folder, "host", &["delete", "1", "--local"]);
    queue_file(folder);
    succeed(folder, "host", &["send", "text"]);
    assert_refused(folder, &["group", "clear", "--yes"], "1 message");
    succeed(
        folder,
        "host",
        &["group", "clear", "--yes", "--drop-unsent"],
    );
    let _relay = relay_on(folder, &ports);
    succeed(folder, "host", &["send", "later", "--wait"]);
    assert_eq!(fetched(folder, "guest"), ["text", "later"]);
}
