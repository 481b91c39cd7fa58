//! Tests that no numbered message overtakes one that wasn't stored. A mailbox records only each
//! side's highest number, which implies that all lower ones were stored.

use serde_json::{Value, json};

use super::{Server, phases};
use crate::wormhole::Rules;

/// The words for what comes behind a message that was refused.
const BEHIND: &str = "a message before it was refused";

fn add(seqnum: u64, bytes: usize) -> Value {
    let (phase, body) = (seqnum.to_string(), "x".repeat(bytes));
    json!({"type": "add", "phase": phase, "body": body, "seqnum": seqnum})
}

/// What the mailbox says that it knows of side `a`.
fn known(server: &mut Server) -> Value {
    let client = server.0.connect();
    let abilities = json!(["message-seqnum-v1"]);
    let bind = json!({"type": "bind", "appid": "app", "side": "a", "mailbox-abilities": abilities});
    server.send(client, bind);
    let sent = server.send(client, json!({"type": "open", "mailbox": "box"}));
    server.0.disconnect(client);
    sent[0]["seqnums"]["a"].clone()
}

#[test]
fn nothing_is_stored_behind_a_message_that_was_refused_for_want_of_room() {
    type Tighten = fn(&mut Server);
    let tight: [(Tighten, &str); 4] = [
        (
            |server| server.0.rules.limits.messages_max = 1,
            "mailbox full",
        ),
        (
            |server| server.0.rules.limits.bytes_max = 550,
            "mailbox full",
        ),
        (
            |server| server.0.rules.limits.bytes_max = 100,
            "message too long for a mailbox",
        ),
        (|server| server.0.shelf.room = Some(0), "relay full"),
    ];
    for (tighten, words) in tight {
        let mut server = Server::new();
        let (author, _) = server.opened("a", "box");
        let (reader, _) = server.opened("b", "box");
        server.send(author, add(0, 200));
        server.heard(reader);
        tighten(&mut server);
        assert_eq!(server.refused(author, add(1, 500)), words);
        // There would be room again, and there is for a small one.
        server.0.rules = Rules::default();
        server.0.shelf.room = None;
        for seqnum in 2..5 {
            assert_eq!(server.refused(author, add(seqnum, 1)), BEHIND, "{words}");
        }
        assert!(server.heard(reader).is_empty());
        assert_eq!(known(&mut server), 0);
        // Repetitions, messages without numbers and other sides are none of it.
        assert_eq!(phases(&server.send(author, add(0, 200))), ["0"]);
        assert_eq!(phases(&server.add(author, "plain", None)), ["plain"]);
        server.heard(reader);
        assert_eq!(phases(&server.send(reader, add(7, 1))), ["7"]);
        server.heard(author);
        // It comes again, and then those behind it.
        for seqnum in 1..5 {
            assert_eq!(phases(&server.send(author, add(seqnum, 1))).len(), 1);
        }
        assert_eq!(known(&mut server), 4);
    }
}

#[test]
fn each_number_that_was_refused_holds_up_the_higher_ones() {
    let mut server = Server::new();
    let (author, _) = server.opened("a", "box");
    server.0.shelf.room = Some(0);
    assert_eq!(server.refused(author, add(5, 1)), "relay full");
    assert_eq!(server.refused(author, add(3, 1)), "relay full");
    server.0.shelf.room = None;
    assert_eq!(server.refused(author, add(5, 1)), BEHIND);
    assert_eq!(server.refused(author, add(4, 1)), BEHIND);
    assert_eq!(phases(&server.send(author, add(3, 1))), ["3"]);
    assert_eq!(server.refused(author, add(5, 1)), BEHIND);
    assert_eq!(known(&mut server), 3);
    assert_eq!(phases(&server.send(author, add(4, 1))), ["4"]);
    assert_eq!(phases(&server.send(author, add(5, 1))), ["5"]);
}

/// The store may be out of reach for one command and there for the next one.
#[test]
fn nothing_is_stored_behind_a_message_that_the_rules_were_never_asked_about() {
    let mut server = Server::new();
    let (author, _) = server.opened("a", "box");
    assert!(
        server
            .0
            .drop_request(author, add(0, 1).to_string().as_bytes())
    );
    server.heard(author);
    assert_eq!(server.refused(author, add(1, 1)), BEHIND);
    for seqnum in 0..2 {
        assert_eq!(phases(&server.send(author, add(seqnum, 1))).len(), 1);
    }
}

/// Another connection was told what the mailbox knows, and begins there.
#[test]
fn a_new_connection_and_a_mailbox_that_is_opened_again_begin_anew() {
    let mut server = Server::new();
    let (author, _) = server.opened("a", "box");
    server.0.shelf.room = Some(0);
    assert_eq!(server.refused(author, add(0, 1)), "relay full");
    server.0.shelf.room = None;
    server.close(author);
    server.send(author, json!({"type": "open", "mailbox": "box"}));
    assert_eq!(phases(&server.send(author, add(1, 1))), ["1"]);
    let (again, _) = server.opened("a", "other box");
    assert_eq!(phases(&server.send(again, add(1, 1))), ["1"]);
}

/// Something is stored under a number that is refused because it was used.
#[test]
fn a_number_that_was_used_holds_nothing_up() {
    let mut server = Server::new();
    let (author, _) = server.opened("a", "box");
    server.send(author, add(0, 1));
    assert_eq!(server.refused(author, add(0, 2)), "seqnum already used");
    assert_eq!(phases(&server.send(author, add(1, 1))), ["1"]);
}
