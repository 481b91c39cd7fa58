//! How long mailboxes live, and what survives a restart of the relay.

use std::time::Duration;

use sealpost_testkit::wait::until;
use serde_json::json;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;

use super::person::{Person, phases, wormhole};
use crate::link::web_relay::WebRelay;

const MINUTE_MS: u64 = 60_000;

/// Pruning runs when the endpoint opens and every five minutes; the age that counts is eleven.
#[tokio::test]
async fn a_mailbox_goes_at_eleven_minutes_and_its_nameplate_with_it() {
    let server = WebRelay::open().await;
    let mut person = Person::bound(server.port, "a").await;
    person.ask(json!({"type": "claim", "nameplate": "4"})).await;
    drop(person);
    let server = server.restart_after(11 * MINUTE_MS - 1).await;
    let mut person = Person::bound(server.port, "x").await;
    let list = json!({"type": "list"});
    let listed = person.ask(list.clone()).await;
    assert_eq!(listed[0]["nameplates"], json!([{"id": "4"}]));
    let server = server.restart_after(1).await;
    until("the first pass is over", || {
        server.relay.stats().wormhole_mailboxes == 0
    })
    .await;
    let mut person = Person::bound(server.port, "x").await;
    assert_eq!(person.ask(list).await[0]["nameplates"], json!([]));
}

#[tokio::test]
async fn a_mailbox_that_is_open_counts_as_active_at_every_pass() {
    let server = WebRelay::open_with(|web| {
        wormhole(web).times.prune_interval = Duration::from_millis(10);
    })
    .await;
    let (mut person, _) = Person::opened(server.port, "a", "open").await;
    person.add("p", "", None).await;
    for _ in 0..3 {
        let (other, _) = Person::opened(server.port, "a", "left").await;
        drop(other);
        // Until the relay has seen the close, a pass would mark this mailbox as active too.
        until("one is left", || {
            server.relay.stats().wormhole_openings == 1
        })
        .await;
        server.clock.advance(60 * MINUTE_MS);
        until("a pass has removed the one that was left", || {
            server.relay.stats().wormhole_mailboxes == 1
        })
        .await;
    }
    person.add("q", "", None).await;
    drop(person);
    let (_, sent) = Person::opened(server.port, "b", "open").await;
    assert_eq!(phases(&sent), ["p", "q"]);
}

/// A mailbox that was pruned is nowhere any more, not even in the memory of whoever had it open.
#[tokio::test]
async fn a_pruned_mailbox_is_a_new_one_when_it_is_opened_again() {
    let server = WebRelay::open().await;
    let (mut person, _) = Person::opened(server.port, "a", "box").await;
    person.add("p", "", Some(0)).await;
    drop(person);
    let server = server.restart_after(11 * MINUTE_MS).await;
    until("it is pruned", || {
        server.relay.stats().wormhole_mailboxes == 0
    })
    .await;
    for side in ["c", "d"] {
        let (mut person, sent) = Person::opened(server.port, side, "box").await;
        assert_eq!(sent.len(), usize::from(side == "d"));
        person.add("p", "", Some(0)).await;
    }
}

/// An exchange goes on after a restart in its middle: what was acknowledged is remembered, what
/// wasn't is delivered, and what is sent again is echoed and not stored.
#[tokio::test]
async fn an_exchange_goes_on_after_a_restart_in_its_middle() {
    let server = WebRelay::open().await;
    let claim = json!({"type": "claim", "nameplate": "4"});
    let mut author = Person::counting(server.port, "a").await;
    let mailbox = author.ask(claim.clone()).await[0]["mailbox"].clone();
    let open = json!({"type": "open", "mailbox": mailbox});
    author.ask(open.clone()).await;
    for number in 0..4 {
        author.add(&number.to_string(), "body", Some(number)).await;
    }
    let mut reader = Person::counting(server.port, "b").await;
    reader.ask(claim.clone()).await;
    reader.ask(open.clone()).await;
    let ack = json!({"type": "message-ack", "side": "a", "seqnum": 1});
    reader.ask(ack).await;
    let stop = tokio::spawn(server.restart_after(1_000));
    for person in [&mut author, &mut reader] {
        assert_eq!(person.rest().await.1, Some(1001));
    }
    let server = stop.await.unwrap();
    let mut author = Person::counting(server.port, "a").await;
    assert_eq!(author.ask(claim.clone()).await[0]["mailbox"], mailbox);
    let sent = author.ask(open.clone()).await;
    assert_eq!(sent[0]["seqnums"], json!({"a": 3}));
    assert_eq!(sent[0]["acked"], json!({"a": 1}));
    assert_eq!(phases(&sent[1..]), ["2", "3"]);
    for number in 1..5 {
        author.add(&number.to_string(), "body", Some(number)).await;
    }
    let mut reader = Person::counting(server.port, "b").await;
    reader.ask(claim).await;
    let sent = reader.ask(open).await;
    assert_eq!(phases(&sent[1..]), ["2", "3", "4"]);
    for person in [&mut author, &mut reader] {
        person.ask(json!({"type": "release"})).await;
        let closed = person.ask(json!({"type": "close", "mood": "happy"})).await;
        assert_eq!(closed[0]["type"], "closed");
    }
    assert_eq!(server.relay.stats().wormhole_mailboxes, 0);
}

/// Who is slow to read has, at the relay's end, everything that others were told is stored.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn what_was_stored_before_the_end_is_sent_before_the_goodbye() {
    const BIG: usize = 6;
    let server = WebRelay::open_with(|web| wormhole(web).rules.limits.bytes_max = 64 << 20).await;
    let mut readers = Vec::new();
    for mailbox in ["1", "2", "3", "4", "5", "6"] {
        let mut reader = Person::connect_narrow(server.port).await;
        reader.welcomed().await;
        let bind = json!({"type": "bind", "appid": "app", "side": "b"});
        reader.ask(bind).await;
        reader
            .ask(json!({"type": "open", "mailbox": mailbox}))
            .await;
        let (mut author, _) = Person::opened(server.port, "a", mailbox).await;
        for number in 0..BIG {
            let body = "x".repeat(1_000_000);
            author.add(&number.to_string(), &body, None).await;
        }
        author.add("last", "", None).await;
        readers.push(reader);
    }
    let stop = tokio::spawn(server.restart_after(1_000));
    for reader in &mut readers {
        let (frames, closed) = reader.rest().await;
        assert_eq!((frames.len(), closed), (BIG + 1, Some(1001)));
        assert_eq!(frames[BIG]["phase"], "last");
    }
    stop.await.unwrap();
}

/// Both claim, neither releases, both close: upstream's last close drops its connection.
#[tokio::test]
async fn the_last_close_is_answered_and_takes_an_unreleased_nameplate_with_it() {
    let server = WebRelay::open().await;
    let mut people = Vec::new();
    for side in ["a", "b"] {
        let mut person = Person::bound(server.port, side).await;
        let claim = json!({"type": "claim", "nameplate": "4"});
        let mailbox = person.ask(claim).await[0]["mailbox"].clone();
        person
            .ask(json!({"type": "open", "mailbox": mailbox}))
            .await;
        people.push(person);
    }
    for person in &mut people {
        let closed = person.ask(json!({"type": "close"})).await;
        assert_eq!(closed[0]["type"], "closed");
    }
    let listed = people[0].ask(json!({"type": "list"})).await;
    assert_eq!(listed[0]["nameplates"], json!([]));
}

/// Upstream's mailbox ids are one space, and the second application's open drops its connection.
#[tokio::test]
async fn two_applications_may_name_their_mailboxes_alike() {
    let server = WebRelay::open().await;
    let mut people = Vec::new();
    for app in ["app", "other app"] {
        let mut person = Person::connect(server.port).await;
        person.welcomed().await;
        let bind = json!({"type": "bind", "appid": app, "side": "s"});
        person.ask(bind).await;
        assert!(
            person
                .ask(json!({"type": "open", "mailbox": "box"}))
                .await
                .is_empty()
        );
        people.push(person);
    }
    people[0].add("p", "", None).await;
    people[1].add("q", "", None).await;
    let sent = people[0].ask(json!({"type": "ping", "ping": 0})).await;
    assert_eq!(sent.len(), 1, "{sent:?}");
}

#[tokio::test]
async fn use_is_recorded_where_an_operator_asks_for_it_and_nowhere_else() {
    for blur_ms in [None, Some(60_000)] {
        let server = WebRelay::open_with(|web| {
            wormhole(web).rules.usage_blur_ms = blur_ms;
            wormhole(web).times.prune_interval = Duration::from_millis(10);
        })
        .await;
        let (mut person, _) = Person::opened(server.port, "a", "box").await;
        let (stays, _) = Person::opened(server.port, "a", "stays").await;
        person.ask(json!({"type": "close", "mood": "lonely"})).await;
        let numbers = |sql: &str| -> Option<[u64; 4]> {
            let row = match server.relay.postgres_row(sql) {
                Some(row) => Vec::from_iter(row.iter().map(|text| text.parse().unwrap())),
                None => {
                    let database = rusqlite::Connection::open(server.relay.store_path()).unwrap();
                    let read = |row: &rusqlite::Row<'_>| {
                        (0..4)
                            .map(|at| row.get(at).map(i64::cast_unsigned))
                            .collect()
                    };
                    database.query_row(sql, [], read).ok()?
                }
            };
            row.try_into().ok()
        };
        let current = "SELECT id, at_ms, blur_ms, openings FROM wormhole_usage_current";
        let counts = "SELECT (SELECT count(*) FROM wormhole_usage_nameplates),
            (SELECT count(*) FROM wormhole_usage_mailboxes),
            (SELECT count(*) FROM wormhole_usage_clients WHERE at_ms % 60000 = 0), 0";
        let now_ms = crate::link::web_relay::NOW_MS;
        match blur_ms {
            Some(blur_ms) => {
                let expected = Some([1, now_ms, blur_ms, 1]);
                until("a pass has noted how the door stands", || {
                    numbers(current) == expected
                })
                .await;
                assert_eq!(numbers(counts), Some([0, 1, 2, 0]));
            }
            None => {
                assert_eq!(numbers(current), None);
                assert_eq!(numbers(counts), Some([0, 0, 0, 0]));
            }
        }
        drop(stays);
    }
}

#[tokio::test]
async fn close_frame_is_answered_and_earlier_commands_are_done() {
    let server = WebRelay::open().await;
    let (mut person, _) = Person::opened(server.port, "a", "box").await;
    person
        .say(json!({"type": "add", "phase": "last", "body": "00"}))
        .await;
    let (code, reason) = (1000.into(), "".into());
    person
        .send(Message::Close(Some(CloseFrame { code, reason })))
        .await;
    assert_eq!(person.rest().await.1, Some(1000));
    until("the message is stored", || {
        server.relay.stats().wormhole_messages == 1
    })
    .await;
}
