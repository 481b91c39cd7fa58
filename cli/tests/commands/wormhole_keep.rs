//! Wormholes that stay, between two profiles on a relay of our own: processes that are killed
//! while texts go both ways, and everything that a person can do with one.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use sealpost_testkit::wait::blocking_until;
use serde_json::Value;

use crate::lossy_proxy::LossyProxy;
use crate::program::{Ended, Running};

/// A relay with a web door, on a port of its own choice or on the given one.
fn relay(folder: &Path, web_port: &str) -> (Running, String) {
    let ports = ["--receive-port", "0", "--push-port", "0"];
    let run = [
        "relay",
        "run",
        "--host",
        "127.0.0.1",
        "--web-port",
        web_port,
    ];
    let mut relay = Running::start(folder, "relay", &[&run[..], &ports[..]].concat());
    let url = relay.wait_for_type("relay_running")["web_url"].clone();
    (relay, url.as_str().unwrap().to_owned())
}

/// Two profiles with a wormhole between them.
pub(crate) fn meet(folder: &Path, url: &str) {
    meet_through(folder, url, url);
}

/// The same, with an address of its own for the side that joins.
fn meet_through(folder: &Path, url: &str, join_url: &str) {
    for (profile, name) in [("anna", "Anna"), ("bert", "Bert")] {
        let init = ["init", "--name", name, "--key-store", "file"];
        assert_eq!(Ended::run(folder, profile, &init).exit, 0);
    }
    let new = ["wormhole", "keep", "new", "--relay", url];
    let mut new = Running::start(folder, "anna", &new);
    let code = new.wait_for_type("kept_code")["code"].clone();
    let join = [
        "wormhole",
        "keep",
        "join",
        code.as_str().unwrap(),
        "--relay",
        join_url,
    ];
    let mut join = Running::start(folder, "bert", &join);
    assert_eq!(join.wait_for_type("kept_made")["name"], "Anna");
    assert_eq!(new.wait_for_type("kept_made")["name"], "Bert");
    for mut made in [new, join] {
        assert!(made.child.wait().unwrap().success());
    }
}

/// One side while it is followed: what it said it had stored, and what it printed.
struct Side {
    profile: &'static str,
    running: Option<Running>,
    said: u32,
    queued: BTreeMap<u64, String>,
    printed: BTreeMap<u64, String>,
}

impl Side {
    fn new(profile: &'static str) -> Self {
        Self {
            profile,
            running: None,
            said: 0,
            queued: BTreeMap::new(),
            printed: BTreeMap::new(),
        }
    }

    fn start(&mut self, folder: &Path) {
        let tail = ["wormhole", "keep", "tail", "--stdin"];
        self.running = Some(Running::start(folder, self.profile, &tail));
    }

    /// Types some lines, without waiting for anything.
    fn type_lines(&mut self, count: u32) -> Vec<String> {
        let lines: Vec<_> = (self.said..self.said + count)
            .map(|number| format!("{} {number}", self.profile))
            .collect();
        self.said += count;
        let input = self.running.as_mut().unwrap().child.stdin.as_mut();
        let text = lines.iter().map(|line| format!("{line}\n"));
        let text: String = text.collect();
        input.unwrap().write_all(text.as_bytes()).unwrap();
        lines
    }

    /// Types a line and waits until it is stored.
    fn say(&mut self) {
        let line = self.type_lines(1).remove(0);
        let (queued, printed) = (&mut self.queued, &mut self.printed);
        let stored = self.running.as_mut().unwrap().wait_for(|object| {
            note(object, printed);
            object["type"] == "kept_queued"
        });
        queued.insert(stored["number"].as_u64().unwrap(), line);
    }

    /// Ends the process the hard way, and counts what it had said by then.
    fn kill(&mut self, typed: &[String]) {
        let said = self.running.take().unwrap().kill();
        let mut typed = typed.iter();
        for object in &said {
            note(object, &mut self.printed);
            if object["type"] == "kept_queued" {
                let line = typed.next().unwrap().clone();
                self.queued.insert(object["number"].as_u64().unwrap(), line);
            }
        }
    }

    /// Reads until a text of the other side has come.
    fn wait_for_text(&mut self, wanted: &str) {
        if self.printed.values().any(|text| text == wanted) {
            return;
        }
        let printed = &mut self.printed;
        self.running.as_mut().unwrap().wait_for(|object| {
            note(object, printed);
            object["type"] == "kept_message" && object["text"] == wanted
        });
    }
}

/// A text that came. One that was printed before, and then forgotten too late, comes again
/// under its number and is the same.
fn note(object: &Value, printed: &mut BTreeMap<u64, String>) {
    if object["type"] == "kept_message" {
        let text = object["text"].as_str().unwrap().to_owned();
        let number = object["number"].as_u64().unwrap();
        let before = printed.insert(number, text.clone());
        assert!(before.is_none_or(|before| before == text));
    }
}

/// What one side said is what the other one has: everything that was stored, in order and
/// once, and nothing that was never typed.
fn compare(author: &Side, reader: &Side) {
    for (number, text) in &author.queued {
        assert_eq!(reader.printed.get(number), Some(text), "{number}");
    }
    let mut last = None;
    for text in reader.printed.values() {
        let (profile, number) = text.split_once(' ').unwrap();
        let number: u32 = number.parse().unwrap();
        assert_eq!(profile, author.profile);
        assert!(last < Some(number) && number < author.said, "{text}");
        last = Some(number);
    }
}

#[test]
fn texts_come_once_and_in_order_while_both_sides_and_the_relay_are_killed() {
    let folder = tempfile::tempdir().unwrap();
    let (mut running_relay, url) = relay(folder.path(), "0");
    let port = url.rsplit(':').next().unwrap().to_owned();
    meet(folder.path(), &url);
    let (mut anna, mut bert) = (Side::new("anna"), Side::new("bert"));
    for round in 0..6 {
        for side in [&mut anna, &mut bert] {
            side.start(folder.path());
            side.say();
        }
        // Killed while lines go in, while they go out and while they come.
        let typed = [anna.type_lines(20), bert.type_lines(20)];
        std::thread::sleep(std::time::Duration::from_millis(15 * round));
        if round % 2 == 1 {
            drop(running_relay.kill());
            running_relay = relay(folder.path(), &port).0;
        }
        anna.kill(&typed[0]);
        bert.kill(&typed[1]);
    }
    for side in [&mut anna, &mut bert] {
        side.start(folder.path());
        side.say();
    }
    let last = |side: &Side| format!("{} {}", side.profile, side.said - 1);
    let (last_of_anna, last_of_bert) = (last(&anna), last(&bert));
    anna.wait_for_text(&last_of_bert);
    bert.wait_for_text(&last_of_anna);
    compare(&anna, &bert);
    compare(&bert, &anna);
    assert!(anna.queued.len() > 7 && bert.queued.len() > 7);
}

/// The other side was told that they are here: ending the wormhole doesn't throw them away.
#[test]
fn what_had_come_before_an_end_is_printed_behind_it() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url) = relay(folder.path(), "0");
    meet(folder.path(), &url);
    let keep = |profile: &str, arguments: &[&str]| {
        let arguments = [&["wormhole", "keep"], arguments].concat();
        Ended::run(folder.path(), profile, &arguments)
    };
    for text in ["one", "two"] {
        assert_eq!(keep("anna", &["send", text]).exit, 0);
    }
    // They come to the other side while it does something else.
    blocking_until("the texts have arrived", || {
        keep("bert", &["send", "hello", "--wait", "1"]);
        keep("bert", &["list"]).said[0]["arrived"] == 2
    });
    let _anna = Running::start(folder.path(), "anna", &["wormhole", "keep", "tail"]);
    let ended = keep("bert", &["end"]);
    assert_eq!(ended.said[0]["told"], true, "{ended:?}");
    assert_eq!(ended.only_code(), "wormhole-unread");
    let list = keep("bert", &["list"]);
    assert_eq!(
        (&list.said[0]["state"], &list.said[0]["arrived"]),
        (&"ended".into(), &2.into())
    );
    let tail = keep("bert", &["tail"]);
    let texts: Vec<_> = tail.said.iter().map(|said| said["text"].clone()).collect();
    assert_eq!(texts, ["one", "two"]);
    assert_eq!((tail.exit, tail.only_code()), (4, "wormhole-ended"));
    assert!(keep("bert", &["list"]).said.is_empty());
}

#[test]
fn a_wormhole_is_listed_sent_through_and_ended() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url) = relay(folder.path(), "0");
    meet(folder.path(), &url);
    let keep = |profile: &str, arguments: &[&str]| {
        let arguments = [&["wormhole", "keep"], arguments].concat();
        Ended::run(folder.path(), profile, &arguments)
    };
    let list = keep("anna", &["list"]);
    assert_eq!(list.said.len(), 1, "{list:?}");
    assert_eq!(list.said[0]["state"], "active");
    // The other side isn't on: the relay has it, and nobody else.
    let send = keep("anna", &["send", "hello", "--wormhole", "Bert"]);
    assert_eq!(send.exit, 0, "{send:?}");
    assert_eq!(
        (&send.said[1]["waiting"], &send.said[1]["on_relay"]),
        (&0.into(), &1.into())
    );
    let late = keep("anna", &["send", "again", "--wait", "1"]);
    assert_eq!((late.exit, late.only_code()), (10, "wormhole-not-received"));
    let unknown = keep("anna", &["send", "x", "--wormhole", "Carl"]);
    assert_eq!(unknown.only_code(), "wormhole-unknown");
    let mut tail = Running::start(folder.path(), "bert", &["wormhole", "keep", "tail"]);
    for text in ["hello", "again"] {
        assert_eq!(tail.wait_for_type("kept_message")["text"], text);
    }
    let waited = keep("anna", &["send", "third", "--wait", "30"]);
    assert_eq!(waited.exit, 0, "{waited:?}");
    let ended = keep("anna", &["end"]);
    assert_eq!(ended.said[0]["told"], true, "{ended:?}");
    assert_eq!(tail.wait_for_type("kept_message")["text"], "third");
    assert_eq!(tail.child.wait().unwrap().code(), Some(4));
    let list = keep("bert", &["list"]);
    assert_eq!(
        (&list.said[0]["state"], &list.said[0]["reason"]),
        (&"ended".into(), &"byPeer".into())
    );
    assert_eq!(keep("bert", &["end"]).exit, 0);
    assert!(keep("bert", &["list"]).said.is_empty());
}

#[test]
#[ignore = "slow"]
fn a_text_behind_the_end_of_the_other_side_is_never_said_to_be_there() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url) = relay(folder.path(), "0");
    meet(folder.path(), &url);
    let keep = |profile: &str, arguments: &[&str]| {
        let arguments = [&["wormhole", "keep"], arguments].concat();
        Ended::run(folder.path(), profile, &arguments)
    };
    let ended = keep("anna", &["end"]);
    assert_eq!(ended.said[0]["told"], false, "{ended:?}");
    let send = keep("bert", &["send", "too late", "--wait", "30"]);
    assert_eq!(send.exit, 4, "{send:?}");
    assert!(!send.said.iter().any(|said| said["type"] == "kept_sent"));
    // It may have heard of the end before it took the text.
    let was_taken = send.said.iter().any(|said| said["type"] == "kept_queued");
    let (code, untaken) = match was_taken {
        true => ("wormhole-ended-unread", Value::from(1)),
        false => ("wormhole-ended", Value::Null),
    };
    assert_eq!(send.only_code(), code);
    let list = keep("bert", &["list"]);
    assert_eq!(list.said[0]["untaken"], untaken, "{list:?}");
}

/// The files in a folder whose name begins like this, however deep.
fn files(folder: &Path, name: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files(&path, name));
        } else if path
            .file_name()
            .unwrap()
            .to_string_lossy()
            .starts_with(name)
        {
            found.push(path);
        }
    }
    found
}

#[test]
fn joining_ends_only_when_the_relay_has_the_greeting_that_the_other_side_waits_for() {
    let folder = tempfile::tempdir().unwrap();
    let (_relay, url) = relay(folder.path(), "0");
    let proxy = LossyProxy::start(&url);
    meet_through(folder.path(), &url, &proxy.url);
    assert!(proxy.has_dropped());
}

#[test]
#[ignore = "slow"]
fn texts_that_are_lost_are_said_to_be_whoever_looked_first() {
    let folder = tempfile::tempdir().unwrap();
    let (running_relay, url) = relay(folder.path(), "0");
    let port = url.rsplit(':').next().unwrap().to_owned();
    meet(folder.path(), &url);
    let keep = |profile: &str, arguments: &[&str]| {
        let arguments = [&["wormhole", "keep"], arguments].concat();
        Ended::run(folder.path(), profile, &arguments)
    };
    let mut database = files(folder.path(), "wormholes.db");
    database.retain(|file| file.parent().is_some_and(|parent| parent.ends_with("bert")));
    assert_eq!(database.len(), 1, "closed, it is one file");
    let copy = std::fs::read(&database[0]).unwrap();
    let tail = ["wormhole", "keep", "tail"];
    let mut running = Running::start(folder.path(), "bert", &tail);
    for text in ["one", "two"] {
        let sent = keep("anna", &["send", text, "--wait", "30"]);
        assert_eq!(sent.exit, 0, "{sent:?}");
        running.wait_for_type("kept_message");
    }
    drop(running.kill());
    drop(running_relay.kill());
    for file in files(folder.path(), "inbox.db") {
        std::fs::remove_file(file).unwrap();
    }
    for file in files(database[0].parent().unwrap(), "wormholes.db") {
        std::fs::remove_file(file).unwrap();
    }
    std::fs::write(&database[0], copy).unwrap();
    let (_relay, _) = relay(folder.path(), &port);
    let sent = keep("anna", &["send", "three"]);
    assert_eq!(sent.exit, 0, "{sent:?}");
    // It is found out while a command runs that doesn't read.
    blocking_until("the loss is noticed", || {
        let sent = keep("bert", &["send", "back", "--wait", "1"]);
        assert_eq!(sent.only_code(), "wormhole-not-received");
        keep("bert", &["list"]).said[0]["missed"] == 2
    });
    // To look at the list takes nothing away.
    assert_eq!(keep("bert", &["list"]).said[0]["missed"], 2);
    let mut running = Running::start(folder.path(), "bert", &tail);
    assert_eq!(running.wait_for_type("kept_missed")["count"], 2);
    assert_eq!(running.wait_for_type("kept_message")["text"], "three");
    drop(running.kill());
    let list = keep("bert", &["list"]);
    assert_eq!(list.said[0]["missed"], Value::Null, "{list:?}");
}
