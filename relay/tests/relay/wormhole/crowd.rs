//! Three sides on one code.

use serde_json::{Value, json};

use super::person::Person;
use crate::link::web_relay::WebRelay;

fn claim() -> Value {
    json!({"type": "claim", "nameplate": "4"})
}

#[tokio::test]
async fn a_third_side_is_refused_and_those_who_count_are_told() {
    let server = WebRelay::open().await;
    let mut counting = Person::counting(server.port, "a").await;
    let mailbox = counting.ask(claim()).await[0]["mailbox"].clone();
    let open = json!({"type": "open", "mailbox": mailbox});
    assert_eq!(counting.ask(open.clone()).await[0]["type"], "opened");
    let mut old = Person::bound(server.port, "b").await;
    old.ask(claim()).await;
    old.ask(open.clone()).await;
    let mut third = Person::counting(server.port, "c").await;
    assert_eq!(third.refused(claim()).await, "crowded");
    let told = counting.next().await.unwrap();
    assert_eq!(
        (&told["type"], &told["error"]),
        (&json!("error"), &json!("crowded"))
    );
    assert_eq!(told.get("orig"), Some(&Value::Null));
    // It comes before everything that happens later; the old client hears of nothing.
    old.add("p", "", None).await;
    assert_eq!(counting.next().await.unwrap()["phase"], "p");
    assert_eq!(third.refused(open).await, "crowded");
    let add = json!({"type": "add", "phase": "p", "body": ""});
    assert_eq!(third.refused(add).await, "must open mailbox before adding");
    old.add("q", "", None).await;
    assert_eq!(
        counting.next().await.unwrap()["phase"],
        "q",
        "it is said once"
    );
}

#[tokio::test]
async fn a_crowd_stays_crowded_when_connections_and_the_relay_come_again() {
    let server = WebRelay::open().await;
    let mut mailbox = Value::Null;
    for side in ["a", "b"] {
        let mut person = Person::bound(server.port, side).await;
        mailbox = person.ask(claim()).await[0]["mailbox"].clone();
    }
    let mut third = Person::bound(server.port, "c").await;
    assert_eq!(third.refused(claim()).await, "crowded");
    let server = server.restart_after(0).await;
    for side in ["a", "b", "c", "d"] {
        for command in [
            claim(),
            json!({"type": "open", "mailbox": mailbox}),
            json!({"type": "close", "mailbox": mailbox}),
        ] {
            let mut person = Person::bound(server.port, side).await;
            assert_eq!(person.refused(command).await, "crowded", "{side}");
        }
    }
}
