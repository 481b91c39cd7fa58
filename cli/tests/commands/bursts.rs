//! Lines that reach `tail --stdin` together share their commits.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::collections::BTreeSet;
use std::io::Write as _;

use sealpost_testkit::sqlcipher::commits;
use serde_json::Value;

use crate::program::{Running, databases, paired, succeed};

/// More than one batch, in few enough bytes that the pipe takes them at once.
const LINES: usize = 70;

fn lines() -> Vec<String> {
    (1..=LINES).map(|number| number.to_string()).collect()
}

fn type_at_once(tail: &mut Running, lines: &[String]) {
    let (input, text) = (tail.child.stdin.as_mut().unwrap(), lines.join("\n") + "\n");
    input.write_all(text.as_bytes()).unwrap();
}

fn field(object: &Value, name: &str) -> String {
    object[name].as_str().unwrap().to_owned()
}

#[test]
fn a_burst_takes_few_commits_and_what_was_queued_survives_a_kill() {
    let folder = tempfile::tempdir().unwrap();
    let folder = folder.path();
    // Without a relay, the count doesn't depend on when its answers arrive.
    drop(paired(folder));
    let mut tail = Running::start(folder, "host", &["tail", "--stdin"]);
    type_at_once(&mut tail, &lines());
    let queued = lines()
        .into_iter()
        .map(|text| (field(&tail.wait_for_type("queued"), "message_id"), text));
    let queued = Vec::from_iter(queued);
    tail.kill();
    let commits = commits(&databases(folder, "host")[0]);
    assert!((2..=LINES / 4).contains(&commits), "{commits} commits");
    let stored = succeed(folder, "host", &["messages"]);
    let stored = stored
        .iter()
        .map(|message| (field(message, "message_id"), field(message, "text")));
    assert_eq!(Vec::from_iter(stored), queued);
}

#[test]
fn a_burst_arrives_in_order_and_each_receipt_is_printed() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let mut sending = Running::start(folder, "host", &["tail", "--stdin"]);
    type_at_once(&mut sending, &lines());
    // A receipt that arrives before its message is printed is part of that message's line.
    sending.wait_for(|line| line["type"] == "message" && line["position"] == LINES);
    let mut receiving = Running::start(folder, "guest", &["tail"]);
    for text in lines() {
        assert_eq!(receiving.wait_for_type("message")["text"], text);
    }
    let mut unconfirmed = BTreeSet::from_iter(1..=LINES as u64);
    while !unconfirmed.is_empty() {
        let receipt = sending.wait_for_type("delivered");
        assert_eq!(receipt["delivered"], 1);
        assert!(unconfirmed.remove(&receipt["position"].as_u64().unwrap()));
    }
}

#[test]
fn a_line_that_is_too_long_is_skipped_within_its_batch() {
    let folder = tempfile::tempdir().unwrap();
    let (folder, _relay) = (folder.path(), paired(folder.path()));
    let mut tail = Running::start(folder, "host", &["tail", "--stdin"]);
    let lines = ["one", "", &"x".repeat(62_000), "two"].map(str::to_owned);
    type_at_once(&mut tail, &lines);
    for text in ["one", "two"] {
        assert_eq!(tail.wait_for_type("message")["text"], text);
    }
}
