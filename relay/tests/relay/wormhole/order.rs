//! The order of acks, messages, errors and replies (`docs/wire/wormhole.md`), also under load and
//! with slow readers.

use std::time::Duration;

use sealpost_testkit::wait::within;
use serde_json::{Value, json};
use tokio_tungstenite::tungstenite::Message;

use super::person::{Person, phases, wormhole};
use crate::link::web_relay::WebRelay;

/// What a command has to be answered, in this order.
type Expected = Vec<(&'static str, Value)>;

/// Commands of every kind, each with its id, and what a connection must be sent for them: the
/// ack first, its own message or reply behind it, and the next command's after that.
fn conversation(side: &str, rounds: u64, body: &str) -> (Vec<Message>, Expected) {
    let (mut commands, mut expected) = (Vec::new(), Vec::new());
    let mut id = 1_000;
    let mut say = |mut command: Value, answer: Option<(&'static str, Value)>| {
        id += 1;
        command["id"] = json!(id);
        let text = command.to_string();
        // Text and binary are one queue.
        let message = if id % 3 == 0 {
            Message::binary(text.into_bytes())
        } else {
            Message::text(text)
        };
        commands.push(message);
        expected.push(("ack", json!(id)));
        expected.extend(answer);
    };
    for round in 0..rounds {
        let phase = format!("{side} {round}");
        let add = json!({"type": "add", "phase": phase, "body": body, "seqnum": round});
        say(add, Some(("message", json!(phase))));
        say(
            json!({"type": "ping", "ping": round}),
            Some(("pong", json!(round))),
        );
        let only = json!("only one open per connection");
        say(json!({"type": "open"}), Some(("error", only)));
        say(json!({"type": "list"}), Some(("nameplates", json!([]))));
        let range = json!("'seqnum' must be an integer from 0 to 9007199254740991");
        let odd = json!({"type": "message-ack", "side": "nobody", "seqnum": -1});
        say(odd, Some(("error", range)));
        say(
            json!({"type": "message-ack", "side": "nobody", "seqnum": 1}),
            None,
        );
        say(
            json!({"type": "no such"}),
            Some(("error", json!("unknown type"))),
        );
    }
    (commands, expected)
}

/// What a frame is compared by.
fn essence(frame: &Value) -> (String, Value) {
    let kind = frame["type"].as_str().unwrap();
    let key = match kind {
        "ack" => "id",
        "message" => "phase",
        "pong" => "pong",
        "error" => "error",
        "nameplates" => "nameplates",
        other => panic!("{other}"),
    };
    (kind.to_owned(), frame[key].clone())
}

/// The frames that answer a connection's own commands, in their order.
fn own(side: &str, frames: &[Value]) -> Vec<(String, Value)> {
    let own = frames
        .iter()
        .filter(|frame| frame["type"] != "message" || frame["side"] == side);
    own.map(essence).collect()
}

fn messages(frames: &[Value]) -> Vec<String> {
    let messages = frames.iter().filter(|frame| frame["type"] == "message");
    let phases = messages.map(|frame| frame["phase"].as_str().unwrap().to_owned());
    phases.collect()
}

fn as_expected(expected: Expected) -> Vec<(String, Value)> {
    let expected = expected.into_iter();
    expected
        .map(|(kind, value)| (kind.to_owned(), value))
        .collect()
}

/// Many connections pour commands in without waiting. Each is answered in its order, and both
/// sides of a mailbox see its messages in one and the same order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn many_who_do_not_wait_are_each_answered_in_order() {
    const MAILBOXES: usize = 6;
    const ROUNDS: u64 = 25;
    let server = WebRelay::open_with(|web| {
        wormhole(web).rates.claims.burst = 1_000_000;
    })
    .await;
    let mut tasks = Vec::new();
    for mailbox in 0..MAILBOXES {
        let mut both = Vec::new();
        for side in ["a", "b"] {
            let (person, _) = Person::opened(server.port, side, &format!("box {mailbox}")).await;
            both.push((side, person));
        }
        for (side, mut person) in both {
            tasks.push(tokio::spawn(async move {
                let (commands, expected) = conversation(side, ROUNDS, "00");
                // The other side's messages come in between.
                let count = expected.len() + ROUNDS as usize;
                let frames = person.pour(commands, count, Duration::ZERO).await;
                assert_eq!(own(side, &frames), as_expected(expected));
                messages(&frames)
            }));
        }
    }
    let mut orders = Vec::new();
    for task in tasks {
        orders.push(task.await.unwrap());
    }
    for both in orders.chunks(2) {
        assert_eq!(both[0], both[1], "one order for both sides");
        assert_eq!(both[0].len(), 2 * ROUNDS as usize);
    }
}

/// A client that reads nothing until the relay can't write any more finds everything in order.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reader_that_comes_late_finds_its_answers_in_order() {
    const ROUNDS: u64 = 60;
    let server = WebRelay::open_with(|web| wormhole(web).rates.claims.burst = 1_000_000).await;
    let mut person = Person::connect_narrow(server.port).await;
    person.welcomed().await;
    let bind = json!({"type": "bind", "appid": "app", "side": "a"});
    person.ask(bind).await;
    person.ask(json!({"type": "open", "mailbox": "box"})).await;
    // Six megabytes of answers, more than the system holds for a reader as narrow as this.
    let (commands, expected) = conversation("a", ROUNDS, &"x".repeat(100_000));
    let late = Duration::from_millis(300);
    let frames = person.pour(commands, expected.len(), late).await;
    assert_eq!(own("a", &frames), as_expected(expected));
}

/// One that never reads is cut with 1013, holds nobody up and gets everything when it opens the
/// mailbox again.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_reader_that_is_too_slow_is_cut_and_gets_everything_at_its_next_open() {
    const MESSAGES: usize = 24;
    let server = WebRelay::open_with(|web| {
        wormhole(web).rules.limits.bytes_max = 64 << 20;
    })
    .await;
    let mut slow = Person::connect_narrow(server.port).await;
    slow.welcomed().await;
    slow.ask(json!({"type": "bind", "appid": "app", "side": "b"}))
        .await;
    slow.ask(json!({"type": "open", "mailbox": "box"})).await;
    let (mut quick, _) = Person::opened(server.port, "b", "box").await;
    let (mut author, _) = Person::opened(server.port, "a", "box").await;
    let body = "x".repeat(1_000_000);
    let expected: Vec<String> = (0..MESSAGES).map(|number| number.to_string()).collect();
    for phase in &expected {
        author.add(phase, &body, None).await;
        assert_eq!(quick.next().await.unwrap()["phase"], **phase);
    }
    let (heard, code) = slow.rest().await;
    assert_eq!(code, Some(1013));
    let heard = phases(&heard);
    assert!(heard.len() < MESSAGES);
    assert_eq!(
        heard,
        expected[..heard.len()],
        "what it was sent, it was sent in order"
    );
    let (_, again) = Person::opened(server.port, "b", "box").await;
    assert_eq!(phases(&again), expected);
}

/// A replay and what is added meanwhile: nothing is left out, nothing comes twice.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_slips_between_a_replay_and_what_comes_live() {
    const MESSAGES: usize = 300;
    let server = WebRelay::open_with(|web| wormhole(web).rates.claims.burst = 1_000_000).await;
    let port = server.port;
    let (mut author, _) = Person::opened(port, "a", "box").await;
    let readers: Vec<_> = (0..8)
        .map(|_| {
            tokio::spawn(async move {
                let mut reader = Person::bound(port, "b").await;
                reader.say(json!({"type": "open", "mailbox": "box"})).await;
                assert_eq!(reader.next().await.unwrap()["type"], "ack");
                let mut frames = Vec::new();
                while frames.len() < MESSAGES {
                    frames.push(reader.next().await.unwrap());
                }
                frames
            })
        })
        .collect();
    let adds = (0..MESSAGES).map(|number| {
        let add = json!({"type": "add", "phase": number.to_string(), "body": "", "id": number});
        Message::text(add.to_string())
    });
    author
        .pour(adds.collect(), 2 * MESSAGES, Duration::ZERO)
        .await;
    for reader in readers {
        let frames = within("the reader finishes", reader).await.unwrap();
        let expected: Vec<String> = (0..MESSAGES).map(|number| number.to_string()).collect();
        assert_eq!(phases(&frames), expected);
    }
}

/// Who has sent something and is gone before the answer has still said it.
#[tokio::test]
async fn what_was_said_before_a_goodbye_is_done() {
    let server = WebRelay::open().await;
    let (mut author, _) = Person::opened(server.port, "a", "box").await;
    for number in 0..50 {
        let add = json!({"type": "add", "phase": number.to_string(), "body": ""});
        author.say(add).await;
    }
    author.send(Message::Close(None)).await;
    drop(author);
    let (mut reader, sent) = Person::opened(server.port, "b", "box").await;
    let mut heard = sent;
    while heard.len() < 50 {
        heard.push(reader.next().await.unwrap());
    }
    let expected: Vec<String> = (0..50).map(|number| number.to_string()).collect();
    assert_eq!(phases(&heard), expected);
}
