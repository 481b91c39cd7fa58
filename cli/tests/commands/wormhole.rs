//! Texts and invitations by a code between two command-line clients, on a relay of our own.

#![expect(
    clippy::unwrap_used,
    clippy::expect_used,
    reason = "a test that can't go on has failed"
)]

use std::path::Path;

use sealpost_testkit::wait::blocking_until_some;
use serde_json::{Value, json};

use crate::program::{self, Ended, Running};

/// A relay with a web door: its address, and where the door is.
pub(crate) fn relay(folder: &Path) -> (Running, String, String) {
    let arguments = [
        "relay",
        "run",
        "--host",
        "127.0.0.1",
        "--receive-port",
        "0",
        "--push-port",
        "0",
        "--web-port",
        "0",
    ];
    let mut relay = Running::start(folder, "relay", &arguments);
    let running = relay.wait_for_type("relay_running");
    let text = |name: &str| running[name].as_str().unwrap().to_owned();
    let (address, url) = (text("address"), text("web_url"));
    (relay, address, url)
}

fn init(folder: &Path, profile: &str, name: &str) {
    let init = ["init", "--name", name, "--key-store", "file"];
    assert_eq!(Ended::run(folder, profile, &init).exit, 0);
}

/// A relay, where its web door is, and Anna, who shows a code for a new group there.
fn show_code(folder: &Path, options: &[&str]) -> (Running, String, Running) {
    let (relay, address, url) = relay(folder);
    init(folder, "anna", "Anna");
    let new = ["group", "new", "Home", "--relay", &address];
    assert_eq!(Ended::run(folder, "anna", &new).exit, 0);
    let pair = [&["pair", "--code", "--no-qr", "--web", &url], options].concat();
    let pair = Running::start(folder, "anna", &pair);
    (relay, url, pair)
}

pub(crate) fn code(running: &mut Running) -> String {
    let code = running.wait_for_type("wormhole_code")["code"].clone();
    code.as_str().unwrap().to_owned()
}

#[test]
fn pairing_by_code_says_that_it_needs_the_web_port() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, address) = program::relay(folder.path());
    init(folder.path(), "anna", "Anna");
    let new = ["group", "new", "Home", "--relay", &address];
    assert_eq!(Ended::run(folder.path(), "anna", &new).exit, 0);
    let (stopped, _, url) = relay(&folder.path().join("stopped"));
    drop(stopped);
    let pair = ["pair", "--code", "--web", &url, "--good-for", "2"];
    let ended = Ended::run(folder.path(), "anna", &pair);
    let is_advice = |note: &Value| note["code"] == "code-needs-web-port";
    assert!(ended.errors.iter().any(is_advice), "{ended:?}");
}

#[test]
fn a_text_is_handed_over_by_its_code() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let text = "grüß \"dich\"\nzwei";
    let send = ["wormhole", "send", text, "--relay", &url];
    let mut send = Running::start(folder.path(), "any", &send);
    let code = code(&mut send);
    let receive = ["wormhole", "receive", &code, "--relay", &url];
    let mut receive = Running::start(folder.path(), "other", &receive);
    assert_eq!(receive.wait_for_type("wormhole_text")["text"], text);
    send.wait_for_type("wormhole_received");
}

#[test]
fn one_wrong_guess_spends_a_code_and_both_sides_say_so() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let send = ["wormhole", "send", "secret", "--relay", &url];
    let mut send = Running::start(folder.path(), "any", &send);
    let guess = format!("{}-wrong-guess", number(&code(&mut send)));
    let receive = ["wormhole", "receive", &guess, "--relay", &url];
    let receive = Ended::run(folder.path(), "other", &receive);
    assert_eq!((receive.exit, receive.only_code()), (4, "code-wrong"));
    assert_eq!(send.child.wait().unwrap().code(), Some(4));
}

#[test]
fn a_typed_code_leads_into_the_group() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url, mut pair) = show_code(folder.path(), &["--accept"]);
    init(folder.path(), "bert", "Bert");
    let typed = code(&mut pair).replace('-', " ").to_uppercase();
    let join = ["join", &typed, "--web", &url, "--yes"];
    let mut join = Running::start(folder.path(), "bert", &join);
    pair.wait_for_type("code_used");
    pair.wait_for_type("accepted");
    assert_eq!(join.wait_for_type("joined")["members"], 1);
}

/// A code is good once, so nothing that fails around it may cost more than the code: a device
/// that can't be opened doesn't try it, and behind it the invitation is there to go on with.
#[test]
fn a_join_that_fails_around_a_code_loses_neither_it_nor_the_invitation() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url, mut pair) = show_code(folder.path(), &["--accept"]);
    let code = code(&mut pair);
    let join = ["join", &code, "--web", &url];
    let missing = Ended::run(folder.path(), "bert", &join);
    assert_eq!(missing.only_code(), "profile-missing");
    init(folder.path(), "bert", "Bert");
    // Nobody answers whether to connect to the relay.
    let unanswered = Ended::run(folder.path(), "bert", &join);
    assert_eq!(unanswered.only_code(), "no-answer");
    pair.wait_for_type("code_used");
    let said = &unanswered.said;
    let kept = said.iter().find(|one| one["type"] == "code_invitation");
    let link = kept.expect("the invitation")["link"].clone();
    let join = ["join", link.as_str().unwrap(), "--yes"];
    let mut join = Running::start(folder.path(), "bert", &join);
    pair.wait_for_type("accepted");
    assert_eq!(join.wait_for_type("joined")["members"], 1);
}

/// A typed code names no relay: it is asked for, and until it is known the code stays good.
#[test]
fn a_code_without_a_relay_asks_which_one_it_is_from() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url, mut pair) = show_code(folder.path(), &["--accept"]);
    init(folder.path(), "bert", "Bert");
    let code = code(&mut pair);
    for unanswered in [&["join", &code, "--yes"][..], &["join", &code]] {
        let ended = Ended::run(folder.path(), "bert", unanswered);
        let last = ended.errors.last().expect("an error");
        assert_eq!((ended.exit, &last["code"]), (3, &json!("web-needed")));
    }
    let mut join = Running::start(folder.path(), "bert", &["join", &code]);
    for line in ["9", "http://not a relay", &url] {
        let asked = join.wait_for_type("question");
        assert_eq!(
            (&asked["question"], &asked["answers"]),
            (&json!("code_relay"), &json!([]))
        );
        join.type_line(line);
    }
    assert_eq!(join.wait_for_type("question")["question"], "relay");
    join.type_line("yes");
    pair.wait_for_type("accepted");
    join.wait_for_type("words");
    join.type_line("same");
    assert_eq!(join.wait_for_type("joined")["members"], 1);
}

/// The window is open for its link, too: a code that is spent ends neither it nor a request that
/// has come.
#[test]
fn a_window_outlives_its_code() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url, mut pair) = show_code(folder.path(), &[]);
    init(folder.path(), "bert", "Bert");
    let link = pair.wait_for_type("invitation")["link"].clone();
    let wrong = format!("{}-velvet-cottage-abbey", number(&code(&mut pair)));
    let join = ["join", link.as_str().unwrap(), "--yes"];
    let mut join = Running::start(folder.path(), "bert", &join);
    pair.wait_for_type("join_request");
    pair.wait_for_type("question");
    let guess = ["join", &wrong, "--web", &url];
    init(folder.path(), "carl", "Carl");
    let guess = Ended::run(folder.path(), "carl", &guess);
    assert_eq!(guess.only_code(), "code-wrong");
    pair.type_line("yes");
    pair.wait_for_type("accepted");
    assert_eq!(join.wait_for_type("joined")["members"], 1);
    assert!(pair.child.wait().unwrap().success());
}

fn number(code: &str) -> &str {
    code.split('-').next().unwrap()
}

#[test]
fn what_is_wrong_with_a_code_is_said_before_it_is_tried() {
    let folder = tempfile::tempdir().unwrap();
    let unquoted = Ended::run(folder.path(), "any", &["join", "7", "abbey", "cabin"]);
    assert_eq!(unquoted.only_code(), "code-word-count");
    for (typed, expected) in [
        ("7", "code-no-words"),
        ("7 abbey cabin", "code-word-count"),
        ("7 abbey qqqqq cabin", "code-word"),
    ] {
        let ended = Ended::run(folder.path(), "any", &["join", typed]);
        assert_eq!((ended.exit, ended.only_code()), (3, expected), "{typed}");
    }
}

/// A code is known to one process on each side. A new one in the place of a killed one is a
/// third side: the code is spent, nothing was handed over, and a new code works. What has to
/// survive its process goes through `wormhole keep`.
#[test]
fn a_killed_side_spends_its_code_and_a_new_one_is_good() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, _, url) = relay(folder.path());
    let send = ["wormhole", "send", "secret", "--relay", &url];
    let mut killed = Running::start(folder.path(), "any", &send);
    let spent = code(&mut killed);
    drop(killed.kill());
    // The first to arrive waits for the side that is gone, so the other is one too many.
    let receive = ["wormhole", "receive", &spent, "--relay", &url];
    let mut sides = [(); 2].map(|()| Running::start(folder.path(), "other", &receive));
    let refused = blocking_until_some("a side is refused", || {
        let mut sides = sides.iter_mut();
        sides.find_map(|side| side.child.try_wait().unwrap())
    });
    assert_eq!(refused.code(), Some(4));
    let said = sides.map(Running::kill).concat();
    assert!(said.is_empty(), "nothing was handed over: {said:?}");
    let mut again = Running::start(folder.path(), "any", &send);
    let fresh = code(&mut again);
    let receive = ["wormhole", "receive", &fresh, "--relay", &url];
    let mut receive = Running::start(folder.path(), "other", &receive);
    assert_eq!(receive.wait_for_type("wormhole_text")["text"], "secret");
}
