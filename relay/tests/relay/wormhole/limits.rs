//! Limits per connection and per address, and the relay's timeouts.

use std::time::Duration;

use sealpost_relay::Rate;
use sealpost_testkit::wait::{until, within};
use serde_json::json;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

use super::person::{Person, wormhole};
use crate::link::web_relay::WebRelay;

const SHORT: Duration = Duration::from_millis(40);

/// A deadline that honest connections have to keep as well, on a machine that is busy.
const FAIR: Duration = Duration::from_secs(2);

fn few(count: u32) -> Rate {
    Rate {
        count: 1,
        period: Duration::from_secs(60),
        burst: count,
    }
}

#[tokio::test]
async fn an_address_opens_so_many_connections_in_a_time() {
    let server = WebRelay::open_with(|web| wormhole(web).rates.connections = few(3)).await;
    for _ in 0..3 {
        assert!(Person::connect_as(server.port, &[]).await.is_ok());
    }
    assert_eq!(Person::connect_as(server.port, &[]).await.err(), Some(429));
    server.clock.advance(60_000);
    assert!(Person::connect_as(server.port, &[]).await.is_ok());
}

/// Whoever tries nameplate after nameplate is stopped; the connection lives, and what it has
/// open goes on.
#[tokio::test]
async fn an_address_asks_for_so_many_nameplates_and_mailboxes_in_a_time() {
    let server = WebRelay::open_with(|web| wormhole(web).rates.claims = few(6)).await;
    let (mut first, _) = Person::opened(server.port, "a", "box").await;
    let commands = [
        json!({"type": "allocate"}),
        json!({"type": "claim", "nameplate": "4"}),
        json!({"type": "list"}),
        json!({"type": "open", "mailbox": "m"}),
        json!({"type": "close", "mailbox": "other"}),
    ];
    for command in commands.clone() {
        let mut person = Person::bound(server.port, "b").await;
        let sent = person.ask(command.clone()).await;
        assert!(sent.iter().all(|one| one["type"] != "error"), "{command}");
    }
    for command in commands {
        let mut person = Person::bound(server.port, "b").await;
        let words = "too many requests, try again later";
        assert_eq!(person.refused(command).await, words);
    }
    first.add("p", "", None).await;
    server.clock.advance(60_000);
    let mut person = Person::bound(server.port, "b").await;
    assert!(
        person
            .ask(json!({"type": "open", "mailbox": "m"}))
            .await
            .is_empty()
    );
}

#[tokio::test]
async fn an_address_has_so_many_connections_at_a_time() {
    let server = WebRelay::open_with(|web| web.limits.connections_per_address_max = 2).await;
    let first = Person::connect(server.port).await;
    let _second = Person::connect(server.port).await;
    // Nothing is said to whoever is one too many.
    let mut third = TcpStream::connect(("127.0.0.1", server.port))
        .await
        .unwrap();
    let _ = third.write_all(b"GET / HTTP/1.1\r\nHost: x\r\n\r\n").await;
    let mut answer = Vec::new();
    let _ = third.read_to_end(&mut answer).await;
    assert!(answer.is_empty());
    drop(first);
    Person::connect_in_the_end(server.port, &[]).await;
}

#[tokio::test]
async fn a_list_that_is_off_is_empty_and_names_are_found_all_the_same() {
    let server = WebRelay::open_with(|web| wormhole(web).listing = false).await;
    let mut person = Person::bound(server.port, "a").await;
    let claim = json!({"type": "claim", "nameplate": "4"});
    let mailbox = person.ask(claim.clone()).await[0]["mailbox"].clone();
    let mut other = Person::bound(server.port, "b").await;
    for person in [&mut person, &mut other] {
        let listed = person.ask(json!({"type": "list"})).await;
        assert_eq!(listed[0]["nameplates"], json!([]));
    }
    assert_eq!(other.ask(claim).await[0]["mailbox"], mailbox);
}

/// A mailbox that is full says so and takes more once something was acknowledged.
#[tokio::test]
async fn a_full_mailbox_says_so_and_its_connection_lives() {
    let server = WebRelay::open_with(|web| wormhole(web).rules.limits.messages_max = 2).await;
    let (mut author, _) = Person::opened(server.port, "a", "box").await;
    let (mut reader, _) = Person::opened(server.port, "b", "box").await;
    author.add("0", "", Some(0)).await;
    author.add("1", "", Some(1)).await;
    let add = json!({"type": "add", "phase": "2", "body": "", "seqnum": 2});
    assert_eq!(author.refused(add).await, "mailbox full");
    for phase in ["0", "1"] {
        assert_eq!(reader.next().await.unwrap()["phase"], phase);
    }
    reader
        .ask(json!({"type": "message-ack", "side": "a", "seqnum": 0}))
        .await;
    author.add("2", "", Some(2)).await;
}

/// Pings keep a quiet connection, and only a connection that answers none is dropped.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_connection_that_answers_pings_stays_and_a_silent_one_is_dropped() {
    let server = WebRelay::open_with(|web| {
        let times = &mut wormhole(web).times;
        times.ping_interval = SHORT;
        times.silence_max = FAIR;
    })
    .await;
    // The library answers pings while it reads.
    let (mut quiet, _) = Person::opened(server.port, "a", "box").await;
    let quiet = tokio::spawn(async move {
        let heard = quiet.next().await.unwrap();
        (quiet, heard)
    });
    let mut silent = TcpStream::connect(("127.0.0.1", server.port))
        .await
        .unwrap();
    let upgrade = "GET /v1 HTTP/1.1\r\nHost: relay.test\r\nUpgrade: websocket\r\n\
        Connection: Upgrade\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\
        Sec-WebSocket-Version: 13\r\n\r\n";
    silent.write_all(upgrade.as_bytes()).await.unwrap();
    let mut heard = Vec::new();
    let reading = silent.read_to_end(&mut heard);
    within("the silent connection is closed", reading)
        .await
        .unwrap();
    // The quiet one has outlived that silence.
    let (mut other, _) = Person::opened(server.port, "b", "box").await;
    other.add("p", "", None).await;
    let (_quiet, heard) = quiet.await.unwrap();
    assert_eq!(heard["phase"], "p");
}

/// However little of an answer is read, at some time it is too long.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_connection_that_does_not_read_is_let_go() {
    let server = WebRelay::open_with(|web| {
        wormhole(web).times.write_max = FAIR;
        wormhole(web).rules.limits.bytes_max = 64 << 20;
    })
    .await;
    let (mut author, _) = Person::opened(server.port, "a", "box").await;
    for number in 0..16 {
        author
            .add(&number.to_string(), &"x".repeat(1_000_000), None)
            .await;
    }
    let mut deaf = Person::connect_narrow(server.port).await;
    deaf.welcomed().await;
    deaf.say(json!({"type": "bind", "appid": "app", "side": "b"}))
        .await;
    deaf.say(json!({"type": "open", "mailbox": "box"})).await;
    until("it has the mailbox open", || {
        server.relay.stats().wormhole_openings == 2
    })
    .await;
    until("it is let go", || {
        server.relay.stats().wormhole_openings == 1
    })
    .await;
    author.add("more", "", None).await;
}
