//! Interoperability of clients that number their messages and clients that don't.

use serde_json::{Value, json};

use super::{Server, phases};

/// A connection of a side that has the mailbox open, and what it was sent for that.
fn opened(server: &mut Server, side: &str, is_new: bool) -> (u32, Vec<Value>) {
    let client = server.0.connect();
    let mut bind = json!({"type": "bind", "appid": "app", "side": side});
    if is_new {
        bind["mailbox-abilities"] = json!(["message-seqnum-v1"]);
    }
    assert!(server.send(client, bind).is_empty());
    let sent = server.send(client, json!({"type": "open", "mailbox": "box"}));
    (client, sent)
}

/// The keys that frames have had since before there were acknowledgements.
const OLD_KEYS: [&str; 7] = [
    "body",
    "id",
    "phase",
    "server_rx",
    "server_tx",
    "side",
    "type",
];

fn keys(frame: &Value) -> Vec<&str> {
    let mut keys: Vec<_> = frame
        .as_object()
        .unwrap()
        .keys()
        .map(String::as_str)
        .collect();
    keys.sort_unstable();
    keys
}

#[test]
fn old_and_old_see_the_protocol_as_it_was() {
    let mut server = Server::new();
    let (author, sent) = opened(&mut server, "x", false);
    assert!(sent.is_empty(), "nobody is told opened");
    let (reader, _) = opened(&mut server, "y", false);
    let echo = server.add(author, "pake", None);
    let heard = server.heard(reader);
    let (_, replayed) = opened(&mut server, "y", false);
    for frames in [echo, heard, replayed] {
        assert_eq!(frames.len(), 1);
        assert_eq!(keys(&frames[0]), OLD_KEYS);
    }
}

#[test]
fn new_to_old_carries_numbers_and_stays_till_the_end() {
    let mut server = Server::new();
    let (author, _) = opened(&mut server, "x", true);
    let (reader, _) = opened(&mut server, "y", false);
    server.add(author, "pake", Some(0));
    assert_eq!(server.heard(reader)[0]["seqnum"], 0);
    // The author acknowledges what has no number by its phase alone.
    server.add(reader, "pake", None);
    server.heard(author);
    server.ack(author, "y", 5);
    assert_eq!(server.replayed("y", "box"), ["pake", "pake"]);
    server.delete(author, "y", "pake");
    let (_, replayed) = opened(&mut server, "x", true);
    assert_eq!(phases(&replayed[1..]), ["pake"]);
    assert_eq!(replayed[1]["side"], "x", "its own row is still there");
}

#[test]
fn old_to_new_is_forgotten_by_its_phase() {
    let mut server = Server::new();
    let (author, _) = opened(&mut server, "x", false);
    let (reader, _) = opened(&mut server, "y", true);
    for phase in ["pake", "version"] {
        let echo = server.add(author, phase, None);
        assert_eq!(keys(&echo[0]), OLD_KEYS);
    }
    server.heard(reader);
    server.delete(reader, "x", "pake");
    assert_eq!(server.replayed("x", "box"), ["version"]);
}

#[test]
fn new_and_new_have_numbers_acknowledgements_and_opened() {
    let mut server = Server::new();
    let (author, sent) = opened(&mut server, "x", true);
    assert_eq!(sent[0]["type"], "opened");
    let (reader, _) = opened(&mut server, "y", true);
    for number in 0..5 {
        server.add(author, &number.to_string(), Some(number));
    }
    server.heard(reader);
    server.ack(reader, "x", 3);
    let (_, sent) = opened(&mut server, "y", true);
    assert_eq!(sent[0]["acked"], json!({"x": 3}));
    assert_eq!(phases(&sent[1..]), ["4"]);
}

/// Deleting by phase needs nothing of the other side.
#[test]
fn the_phase_form_alone_works_with_every_peer() {
    for is_new in [false, true] {
        let mut server = Server::new();
        let (author, _) = opened(&mut server, "x", is_new);
        let (reader, _) = opened(&mut server, "y", false);
        server.add(author, "pake", is_new.then_some(0));
        server.heard(reader);
        let ack = json!({"type": "message-ack", "their-side": "x", "their-phase": "pake"});
        assert!(server.send(reader, ack).is_empty());
        assert!(server.replayed("y", "box").is_empty());
    }
}

/// What an old client has begun goes on after its upgrade: old rows have no number and stay.
#[test]
fn a_client_may_be_upgraded_in_the_middle() {
    let mut server = Server::new();
    let (old, _) = opened(&mut server, "x", false);
    let (reader, _) = opened(&mut server, "y", true);
    server.add(old, "pake", None);
    server.0.disconnect(old);
    let (new, sent) = opened(&mut server, "x", true);
    assert_eq!(sent[0]["seqnums"], json!({}));
    assert_eq!(phases(&sent[1..]), ["pake"]);
    server.add(new, "0", Some(0));
    server.heard(reader);
    server.ack(reader, "x", 0);
    assert_eq!(server.replayed("y", "box"), ["pake"]);
}
