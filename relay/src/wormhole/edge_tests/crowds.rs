//! Tests of a third side on one code: all sides are refused, and notified if they support that.

use serde_json::{Value, json};

use super::Server;

const CLAIM: &str = r#"{"type":"claim","nameplate":"4"}"#;

fn claim() -> Value {
    serde_json::from_str(CLAIM).unwrap()
}

/// Two sides that have claimed nameplate 4 and opened its mailbox; the second one counts its
/// messages and so may be told more.
fn two(server: &mut Server) -> (u32, u32, Value) {
    let old = server.bound("app", "a");
    let new = server.0.connect();
    let bind = json!({
        "type": "bind", "appid": "app", "side": "b", "mailbox-abilities": ["message-seqnum-v1"],
    });
    server.send(new, bind);
    let mailbox = server.send(old, claim())[0]["mailbox"].clone();
    assert_eq!(server.send(new, claim())[0]["mailbox"], mailbox);
    let open = json!({"type": "open", "mailbox": mailbox});
    server.send(old, open.clone());
    assert_eq!(server.send(new, open)[0]["type"], "opened");
    (old, new, mailbox)
}

fn told(server: &mut Server, client: u32) -> Vec<(Value, Value)> {
    let heard = server.heard(client);
    let told = heard.iter().map(|one| {
        assert_eq!(one["type"], "error");
        assert!(one["server_tx"].is_number());
        (one["error"].clone(), one["orig"].clone())
    });
    told.collect()
}

#[test]
fn a_third_side_is_said_to_those_who_count_and_to_nobody_else() {
    for by in ["claim", "open", "close"] {
        let mut server = Server::new();
        let (old, new, mailbox) = two(&mut server);
        let third = server.bound("app", "c");
        let command = match by {
            "claim" => claim(),
            by => json!({"type": by, "mailbox": mailbox}),
        };
        assert_eq!(server.refused(third, command), "crowded", "{by}");
        assert!(
            server.heard(old).is_empty(),
            "{by}: an old client sees the protocol as it was"
        );
        assert_eq!(
            told(&mut server, new),
            [(json!("crowded"), Value::Null)],
            "{by}"
        );
    }
}

#[test]
fn it_is_said_once_however_many_come_and_ask() {
    let mut server = Server::new();
    let (_, new, mailbox) = two(&mut server);
    for side in ["c", "c", "d", "a", "b", "e"] {
        let client = server.bound("app", side);
        let open = json!({"type": "open", "mailbox": mailbox});
        assert_eq!(server.refused(client, open), "crowded");
        assert_eq!(server.refused(client, claim()), "crowded");
    }
    assert_eq!(told(&mut server, new).len(), 1);
}

/// Whoever has claimed and not yet opened is refused when it opens, as all of them are.
#[test]
fn whoever_comes_behind_the_third_is_refused_too() {
    let mut server = Server::new();
    let first = server.bound("app", "a");
    let mailbox = server.send(first, claim())[0]["mailbox"].clone();
    let open = json!({"type": "open", "mailbox": mailbox});
    let second = server.bound("app", "b");
    server.send(second, claim());
    let third = server.bound("app", "c");
    assert_eq!(server.refused(third, claim()), "crowded");
    for client in [first, second] {
        assert_eq!(server.refused(client, open.clone()), "crowded");
    }
}

/// A nameplate that both have released leads to another mailbox: whoever comes late meets nobody.
#[test]
fn whoever_claims_after_both_have_released_is_no_third_side() {
    let mut server = Server::new();
    let (old, new, mailbox) = two(&mut server);
    server.send(old, json!({"type": "release"}));
    let late = server.bound("app", "c");
    server.send(new, json!({"type": "release"}));
    assert_ne!(server.send(late, claim())[0]["mailbox"], mailbox);
    assert!(server.heard(new).is_empty());
}

#[test]
fn one_release_is_not_enough_for_a_third_to_be_let_in() {
    let mut server = Server::new();
    let (old, new, _) = two(&mut server);
    server.send(new, json!({"type": "release"}));
    let third = server.bound("app", "c");
    assert_eq!(server.refused(third, claim()), "crowded");
    assert_eq!(told(&mut server, new).len(), 1);
    assert!(server.heard(old).is_empty());
}
