//! Replies, reactions, edits, deletions, timers, receipts and the history for a new device.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::program::{Ended, Running, prepared, program, succeed};

/// The profiles `host` and `guest` in one group.
struct Pair {
    _relay: Running,
    folder: TempDir,
}

impl Pair {
    fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let (_relay, _) = prepared(folder.path(), "commands-named", || {
            succeed(folder.path(), "host", &["rename", "Anna"]);
            succeed(folder.path(), "guest", &["rename", "Ben"]);
            // This fetches the new name.
            succeed(folder.path(), "host", &["group", "timer"]);
        });
        Self { _relay, folder }
    }

    fn start(&self, profile: &str, arguments: &[&str]) -> Running {
        Running::start(self.folder.path(), profile, arguments)
    }

    #[track_caller]
    fn succeed(&self, profile: &str, arguments: &[&str]) -> Vec<Value> {
        let ended = Ended::run(self.folder.path(), profile, arguments);
        assert_eq!(ended.exit, 0, "{ended:?}");
        ended.said
    }

    #[track_caller]
    fn fail(&self, profile: &str, arguments: &[&str], exit: i32, code: &str) {
        let ended = Ended::run(self.folder.path(), profile, arguments);
        assert_eq!(
            (ended.exit, ended.only_code()),
            (exit, code),
            "{arguments:?}"
        );
    }

    #[track_caller]
    fn send(&self, profile: &str, arguments: &[&str]) -> String {
        let said = self.succeed(profile, &[&["send", "--wait", "60"], arguments].concat());
        said[0]["message_id"].as_str().unwrap().to_owned()
    }

    /// What a person reads.
    fn text(&self, profile: &str, arguments: &[&str]) -> String {
        let mut command = program(self.folder.path());
        let output = command
            .args(["--profile", profile])
            .args(arguments)
            .output();
        String::from_utf8(output.unwrap().stdout).unwrap()
    }

    fn texts(&self, profile: &str) -> Vec<Value> {
        let rows = self.succeed(profile, &["messages"]);
        rows.iter().map(|row| row["text"].clone()).collect()
    }
}

#[test]
fn replies_reactions_edits_and_deletions_reach_tail_and_export() {
    let pair = Pair::new();
    let (mut anna, mut ben) = (
        pair.start("host", &["tail"]),
        pair.start("guest", &["tail"]),
    );
    let question = pair.send("host", &["Lunch at 12?"]);
    assert_eq!(ben.wait_for_type("message")["author_name"], "Anna");
    assert_eq!(anna.wait_for_type("delivered")["delivered"], 1);

    pair.send("guest", &["Yes", "--reply", &question]);
    let reply = anna.wait_for(|line| line["text"] == "Yes");
    assert_eq!(reply["reply_to"]["message_id"], *question);
    pair.succeed("guest", &["react", "1", "👍🏽"]);
    let reactions = json!([{ "emoji": "👍🏽", "name": "Ben" }]);
    assert_eq!(
        anna.wait_for_type("message_reacted")["reactions"],
        reactions
    );
    let edited = pair.succeed("host", &["edit", &question, "Lunch at 1?"]);
    assert_eq!(edited[0]["kept_by"], json!([]));
    assert_eq!(ben.wait_for_type("message_edited")["text"], "Lunch at 1?");

    let shown = pair.text("host", &["messages"]);
    for part in [
        "you [edited]: Lunch at 1?",
        "👍🏽 Ben",
        "Ben: delivered",
        "Ben [reply to 1]: Yes",
    ] {
        assert!(shown.contains(part), "{part} in {shown}");
    }
    let exported = pair.succeed("guest", &["export"]);
    assert_eq!(
        (&exported[1]["edited"], &exported[1]["reactions"]),
        (&json!(true), &reactions)
    );
    assert_eq!(exported[2]["reply_to"]["position"], 1);

    pair.succeed("guest", &["react", &question, "--remove"]);
    assert_eq!(
        anna.wait_for_type("message_reacted")["reactions"],
        Value::Null
    );
    pair.succeed("host", &["delete", &question]);
    assert_eq!(
        ben.wait_for_type("message_deleted")["message_id"],
        *question
    );
    let left = pair.succeed("guest", &["messages"]);
    assert_eq!(
        left[0]["reply_to"],
        json!({ "position": null, "message_id": null })
    );
    assert_eq!(pair.texts("host"), ["Yes"]);

    pair.succeed("host", &["delete", "2", "--local"]);
    assert_eq!(
        (pair.texts("host").len(), pair.texts("guest").len()),
        (0, 1)
    );
}

#[test]
fn mistakes_are_named_and_change_nothing() {
    let pair = Pair::new();
    let id = pair.send("host", &["mine"]);
    pair.succeed("guest", &["tail", "--count", "1"]);
    for (arguments, exit, code) in [
        (&["edit", &id, "theirs"][..], 3, "message-not-own"),
        (&["delete", &id], 3, "message-not-own"),
        (&["react", &id, "+1"], 3, "reaction-invalid"),
        (&["react", "7", "👍"], 3, "message-unknown"),
        (&["delete", "0", "--local"], 3, "message-unknown"),
        (
            &["delete", "18446744073709551615", "--local"],
            3,
            "message-unknown",
        ),
        (&["send", "hi", "--reply", "nonsense"], 3, "message-unknown"),
        (&["send", "hi", "--delivered"], 2, "usage"),
        (&["group", "timer", "2s"], 3, "timer-invalid"),
        (&["group", "timer", "soon"], 2, "usage"),
        (&["rename", "ANNA"], 3, "name-taken"),
        (&["rename", " "], 3, "name-empty"),
    ] {
        pair.fail("guest", arguments, exit, code);
    }
    pair.fail("host", &["edit", &id, " "], 3, "text-empty");
    pair.fail(
        "host",
        // 70,200 bytes, in fewer than the 32,767 characters of a Windows command line.
        &["edit", &id, &"€".repeat(23_400)],
        3,
        "text-too-large",
    );
    assert_eq!(
        Ended::run(pair.folder.path(), "guest", &["group", "clear"]).exit,
        4
    );
    assert_eq!(
        [pair.texts("host"), pair.texts("guest")],
        [["mine"], ["mine"]]
    );
}

#[test]
fn waiting_for_delivery_ends_with_the_receipt_and_names_a_member_without_receipts() {
    let pair = Pair::new();
    pair.fail(
        "host",
        &["send", "offline", "--wait", "2", "--delivered"],
        10,
        "not-confirmed-yet",
    );
    let mut waiting = pair.start("host", &["send", "--wait", "--delivered", "online"]);
    waiting.wait_for_type("delivery");
    // It sends its receipt before it exits.
    pair.succeed("guest", &["tail", "--count", "2"]);
    assert_eq!(waiting.wait_for_type("delivered")["delivered"], 1);
    assert!(waiting.child.wait().unwrap().success());

    assert_eq!(
        pair.succeed("guest", &["receipts"])[0]["receipts"],
        "delivery"
    );
    pair.succeed("guest", &["receipts", "read"]);
    let mut anna = pair.start("host", &["tail"]);
    anna.wait_for_type("connection");
    let ben = pair.start("guest", &["tail"]);
    pair.send("host", &["read this"]);
    // A read receipt also covers the earlier messages, which may be reported first.
    anna.wait_for(|line| line["read"] == 1 && line["position"] == 3);
    drop((anna, ben));

    pair.succeed("guest", &["receipts", "off"]);
    let send = ["send", "unconfirmed", "--wait", "2", "--delivered"];
    let ended = Ended::run(pair.folder.path(), "host", &send);
    assert_eq!((ended.exit, ended.only_code()), (10, "not-confirmed-yet"));
    assert_eq!(ended.said[2]["no_receipts"], json!(["Ben"]));
}

#[test]
fn messages_disappear_on_both_devices_and_clearing_stays_on_one() {
    let pair = Pair::new();
    let (mut anna, mut ben) = (
        pair.start("host", &["tail"]),
        pair.start("guest", &["tail"]),
    );
    pair.send("host", &["stays"]);
    assert_eq!(
        pair.text("host", &["group", "timer", "5s"]),
        "New messages disappear after 5 seconds.\n"
    );
    assert_eq!(pair.succeed("guest", &["group", "timer"])[0]["seconds"], 5);
    let id = pair.send("guest", &["goes"]);
    for tail in [&mut anna, &mut ben] {
        assert_eq!(tail.wait_for_type("message_deleted")["message_id"], *id);
    }
    let lines = pair.text("guest", &["members", "--history"]);
    assert!(
        lines.contains("Anna set new messages to disappear after 5 seconds"),
        "{lines}"
    );
    pair.succeed("host", &["group", "clear", "--yes"]);
    assert_eq!(
        (pair.texts("host"), pair.texts("guest")),
        (vec![], vec![json!("stays")])
    );
}

#[test]
fn a_new_device_gets_the_history_once_without_deleted_messages() {
    let pair = Pair::new();
    let first = pair.send("guest", &["first"]);
    pair.succeed("host", &["tail", "--count", "1"]);
    pair.succeed("host", &["react", &first, "❤️"]);
    let secret = pair.send("host", &["secret"]);
    pair.succeed("host", &["delete", &secret]);
    pair.succeed("host", &["group", "timer", "1d"]);
    pair.send("host", &["second", "--reply", &first]);
    let expiry = pair.succeed("host", &["messages"])[1]["disappears_at_ms"].clone();

    pair.succeed("third", &["init", "--key-store", "file", "--name", "Cleo"]);
    let mut inviting = pair.start("host", &["pair", "--accept", "--history", "30d"]);
    let link = inviting.wait_for_type("invitation")["link"].clone();
    pair.succeed("third", &["join", link.as_str().unwrap(), "--yes"]);
    let sent = inviting.wait_for_type("history_sent");
    assert_eq!(
        (&sent["messages"], &sent["uploaded"]),
        (&json!(2), &json!(true))
    );
    assert_eq!(sent["pending"], Value::Null);
    assert!(inviting.child.wait().unwrap().success());
    pair.send("host", &["new"]);

    let mut tail = pair.start("third", &["tail"]);
    let mut rows: Vec<_> = (0..3).map(|_| tail.wait_for_type("message")).collect();
    rows.sort_by_key(|row| row["position"].as_u64());
    let column = |name: &str| Value::from_iter(rows.iter().map(|row| row[name].clone()));
    assert_eq!(column("text"), json!(["first", "second", "new"]));
    assert_eq!(column("passed_on_by"), json!(["Anna", "Anna", null]));
    assert_eq!(
        (
            &rows[0]["reactions"][0]["emoji"],
            &rows[1]["disappears_at_ms"]
        ),
        (&json!("❤️"), &expiry)
    );
    assert_eq!(rows[1]["reply_to"]["position"], rows[0]["position"]);
    let export = pair.text("third", &["export"]);
    assert!(export.contains("[passed on by Anna]: first"), "{export}");

    // Its author's changes reach a passed-on message, once the author knows the new member.
    pair.succeed("guest", &["group", "timer"]);
    pair.succeed("guest", &["delete", &first]);
    let next = tail.wait_for(|line| line["type"].as_str().unwrap().starts_with("message"));
    assert_eq!(next["type"], "message_deleted");
    assert_eq!(pair.texts("third"), ["second", "new"]);
    assert_eq!(
        pair.succeed("third", &["group", "timer"])[0]["seconds"],
        86_400
    );
}

#[test]
fn a_relay_without_files_is_named_before_anybody_is_invited() {
    let folder = tempfile::tempdir().unwrap();
    let run = |profile, arguments: &[&str]| Ended::run(folder.path(), profile, arguments);
    for profile in ["relay", "host"] {
        run(profile, &["init", "--key-store", "file"]);
    }
    let relay = "relay run --host 127.0.0.1 --receive-port 0 --push-port 0";
    let mut relay = Running::start(folder.path(), "relay", &Vec::from_iter(relay.split(' ')));
    let address = relay.wait_for_type("relay_running")["address"].clone();
    run(
        "host",
        &["group", "new", "Home", "--relay", address.as_str().unwrap()],
    );
    let ended = run("host", &["pair", "--history", "all"]);
    assert_eq!(
        (ended.exit, ended.only_code(), ended.said.len()),
        (8, "relay-no-files", 0)
    );
}

#[test]
#[ignore = "slow"]
fn a_backup_keeps_edits_replies_reactions_timers_and_receipts() {
    let pair = Pair::new();
    let _ben = pair.start("guest", &["tail"]);
    let first = pair.send("host", &["first", "--delivered"]);
    pair.succeed("host", &["edit", &first, "edited"]);
    pair.succeed("host", &["react", &first, "🎉"]);
    pair.succeed("host", &["group", "timer", "1w"]);
    pair.send("host", &["second", "--reply", &first, "--delivered"]);
    let [file, passphrase] =
        ["backup", "passphrase"].map(|name| pair.folder.path().join(name).display().to_string());
    std::fs::write(&passphrase, "four plain words").unwrap();
    pair.succeed("host", &["backup", &file, "--passphrase-file", &passphrase]);
    pair.succeed("new", &["init", "--key-store", "file"]);
    pair.succeed("new", &["restore", &file, "--passphrase-file", &passphrase]);
    let restored = pair.succeed("new", &["messages"]);
    assert_eq!(restored, pair.succeed("host", &["messages"]));
    assert!(restored[0]["deliveries"][0]["delivered_at_ms"].is_u64());
    assert!(restored[1]["disappears_at_ms"].is_u64());
}

#[test]
#[ignore = "slow"]
fn history_for_a_silent_joiner_stays_pending_and_arrives_once_it_answers() {
    let pair = Pair::new();
    pair.send("host", &["earlier"]);
    pair.succeed("third", &["init", "--key-store", "file", "--name", "Cleo"]);
    let mut inviting = pair.start("host", &["pair", "--accept", "--history", "all"]);
    let link = inviting.wait_for_type("invitation")["link"].clone();
    pair.succeed(
        "third",
        &["join", link.as_str().unwrap(), "--yes", "--no-wait"],
    );
    assert_eq!(inviting.wait_for_type("accepted")["delivered"], true);
    let sent = inviting.wait_for_type("history_sent");
    assert_eq!([&sent["uploaded"], &sent["pending"]], [true, true]);
    assert!(inviting.child.wait().unwrap().success());
    let members = pair.succeed("host", &["members"]);
    let cleo = members.iter().find(|one| one["name"] == "Cleo").unwrap();
    assert_eq!(cleo["protection"], "waiting");

    pair.succeed("third", &["join", "--yes"]);
    let _host = pair.start("host", &["tail"]);
    let mut tail = pair.start("third", &["tail"]);
    assert_eq!(tail.wait_for_type("message")["text"], "earlier");
}

#[test]
fn members_shows_protection_after_short_commands_alone() {
    let pair = Pair::new();
    for profile in ["host", "guest", "host", "guest"] {
        pair.send(profile, &["hello"]);
    }
    for profile in ["host", "guest"] {
        let members = pair.succeed(profile, &["members"]);
        let other = members.iter().find(|one| one["is_me"] == false).unwrap();
        assert_eq!(other["protection"], "protected");
        let text = pair.text(profile, &["members"]);
        assert_eq!(text.matches("encrypted, with forward secrecy").count(), 1);
    }
}

#[test]
fn send_to_names_its_device_or_sends_nothing() {
    let pair = Pair::new();
    let path = pair.folder.path().join("note.txt");
    std::fs::write(&path, "hello").unwrap();
    let file = ["--file", path.to_str().unwrap()];
    for content in [&["hello"][..], &file] {
        let unknown = [&["send", "--to", "Ben", "--to", "Carl"], content].concat();
        pair.fail("host", &unknown, 9, "addressee-unknown");
        let own = [&["send", "--to", "Anna"], content].concat();
        pair.fail("host", &own, 3, "addressee-is-this-device");
        pair.send("host", &[&["--to", "ben"], content].concat());
    }
    let said = pair.succeed("guest", &["tail", "--count", "2"]);
    let messages = Vec::from_iter(said.iter().filter(|one| one["type"] == "message"));
    assert_eq!(messages.len(), 2);
    assert!(
        messages
            .iter()
            .all(|one| one["to"] == json!([{ "name": "Ben" }]))
    );

    let original = messages[0]["message_id"].as_str().unwrap();
    pair.send("guest", &["thanks", "--reply", original]);
    for command in ["messages", "export"] {
        let printed = pair.text("guest", &[command]);
        assert!(printed.contains("Anna [to Ben]: hello"), "{printed}");
        assert!(printed.contains("you [to Anna] [reply to"), "{printed}");
    }
}
