//! Bugs of the upstream Python mailbox server, and the correct behaviour in each case.

use serde_json::json;

use super::{Server, phases};

/// Fault 1: an exception drops the connection. Every wrong value in every place of every command
/// is answered, and the connection goes on.
#[test]
fn no_value_in_any_place_ends_a_connection() {
    let places = [
        ("bind", "appid"),
        ("bind", "side"),
        ("bind", "client_version"),
        ("bind", "mailbox-abilities"),
        ("claim", "nameplate"),
        ("release", "nameplate"),
        ("open", "mailbox"),
        ("add", "phase"),
        ("add", "body"),
        ("add", "seqnum"),
        ("add", "id"),
        ("message-ack", "side"),
        ("message-ack", "seqnum"),
        ("message-ack", "their-side"),
        ("message-ack", "their-phase"),
        ("delete", "their-side"),
        ("delete", "their-phase"),
        ("close", "mailbox"),
        ("close", "mood"),
        ("ping", "ping"),
        ("list", "type"),
    ];
    let long = "x".repeat(10_000);
    let values = [
        json!(null),
        json!(true),
        json!(-1),
        json!(1.5),
        json!(9_007_199_254_740_992_u64),
        json!(""),
        json!("\u{0}"),
        json!("4\n"),
        json!("٤"),
        json!(long),
        json!([]),
        json!(["a", 1]),
        json!({}),
        json!({"a": {"b": []}}),
    ];
    let mut server = Server::new();
    for (kind, place) in places {
        for value in &values {
            let client = server.bound("app", "a");
            server.send(client, json!({"type": "open", "mailbox": "box"}));
            let mut command = json!({
                "type": kind, "appid": "app", "side": "b", "nameplate": "4", "mailbox": "box",
                "phase": "p", "body": "", "their-side": "b", "their-phase": "p",
            });
            command[place] = value.clone();
            let text = command.to_string();
            assert!(server.0.handle(client, text.as_bytes()), "{text}");
            let heard = server.heard(client);
            assert_eq!(heard[0]["type"], "ack", "{text}");
            let ping = json!({"type": "ping", "ping": 1});
            assert!(
                server.0.handle(client, ping.to_string().as_bytes()),
                "{text}"
            );
            assert_eq!(server.heard(client).pop().unwrap()["type"], "pong");
            server.0.disconnect(client);
        }
    }
}

/// Fault 3: a close that deletes takes this side's claims on all nameplates, of all applications.
#[test]
fn the_last_close_takes_its_own_nameplate_and_no_other() {
    let mut server = Server::new();
    let claim = |nameplate: &str| json!({"type": "claim", "nameplate": nameplate});
    let list = json!({"type": "list"});
    let elsewhere = server.bound("other app", "a");
    server.send(elsewhere, claim("4"));
    let kept = server.bound("app", "a");
    server.send(kept, claim("5"));
    let client = server.bound("app", "a");
    let mailbox = server.send(client, claim("4"))[0]["mailbox"].clone();
    server.send(client, json!({"type": "open", "mailbox": mailbox}));
    server.close(client);
    for (client, left) in [(kept, "5"), (elsewhere, "4")] {
        let listed = server.send(client, list.clone());
        assert_eq!(listed[0]["nameplates"], json!([{"id": left}]));
        let released = server.send(client, json!({"type": "release"}));
        assert_eq!(released[0]["type"], "released");
        let listed = server.send(client, list.clone());
        assert_eq!(listed[0]["nameplates"], json!([]), "it was still claimed");
    }
}

/// Fault 4: a delete matches side and phase in every mailbox of every application.
#[test]
fn a_delete_reaches_its_own_mailbox_of_its_own_application() {
    let mut server = Server::new();
    let mut readers = Vec::new();
    for (app, mailbox) in [("app", "box"), ("app", "other box"), ("other app", "box")] {
        let author = server.bound(app, "a");
        let reader = server.bound(app, "b");
        for client in [author, reader] {
            server.send(client, json!({"type": "open", "mailbox": mailbox}));
        }
        server.add(author, "pake", None);
        server.heard(reader);
        readers.push((app, mailbox, reader));
    }
    let (_, _, reader) = readers[0];
    server.delete(reader, "a", "pake");
    for (app, mailbox, _) in readers {
        let client = server.bound(app, "b");
        let sent = server.send(client, json!({"type": "open", "mailbox": mailbox}));
        let expected = usize::from((app, mailbox) != ("app", "box"));
        assert_eq!(phases(&sent).len(), expected, "{app}, {mailbox}");
    }
}

/// Fault 5: mailboxes in memory survive their pruning.
#[test]
fn a_pruned_mailbox_is_a_new_one_when_it_is_opened_again() {
    let mut server = Server::new();
    let (author, _) = server.opened("a", "box");
    server.add(author, "pake", Some(0));
    server.opened("b", "box");
    server.0.restart();
    server.0.now_ms += 11 * 60_000;
    server.0.prune();
    assert_eq!(server.0.shelf.counts(), (0, 0));
    let (fresh, sent) = server.opened("c", "box");
    assert!(sent.is_empty());
    assert_eq!(phases(&server.add(fresh, "pake", None)), ["pake"]);
    let (_, sent) = server.opened("d", "box");
    assert_eq!(phases(&sent), ["pake"], "the sides of before are forgotten");
}
