//! Watches over WebSocket.

use std::time::Duration;

use sealpost_protocol::limit::LINK_MAILBOX_LIFE_MS;
use sealpost_protocol::link::key::Direction;
use sealpost_relay::store::{WatchEnd, WatchFrame};
use sealpost_testkit::wait::until;
use tokio::net::TcpStream;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::handshake::client::Request as Handshake;
use tokio_tungstenite::tungstenite::protocol::frame::coding::CloseCode;
use tokio_tungstenite::tungstenite::{Error, Message};

use super::web_relay::{MAILBOX, NOW_MS, OTHER_TOKEN, TOKEN, WebRelay, at, mailbox, token};

type Socket = WebSocketStream<TcpStream>;

fn handshake(server: &WebRelay, direction: &str) -> Handshake {
    let port = server.port;
    let url = format!("ws://127.0.0.1:{port}/v1/mailboxes/{MAILBOX}/{direction}/watch");
    url.into_client_request().unwrap()
}

fn with(mut handshake: Handshake, name: &'static str, value: &str) -> Handshake {
    handshake.headers_mut().insert(name, value.parse().unwrap());
    handshake
}

async fn open(server: &WebRelay, handshake: Handshake) -> Result<(Socket, Option<String>), u16> {
    let stream = TcpStream::connect(("127.0.0.1", server.port))
        .await
        .unwrap();
    match tokio_tungstenite::client_async(handshake, stream).await {
        Ok((socket, answer)) => {
            let protocol = answer.headers().get("sec-websocket-protocol");
            let protocol = protocol.map(|protocol| protocol.to_str().unwrap().to_owned());
            Ok((socket, protocol))
        }
        Err(Error::Http(answer)) => Err(answer.status().as_u16()),
        Err(other) => panic!("{other}"),
    }
}

async fn watch(server: &WebRelay, direction: &str) -> Socket {
    let handshake = handshake(server, direction);
    let bearer = format!("Bearer {TOKEN}");
    let opened = open(server, with(handshake, "authorization", &bearer)).await;
    opened.unwrap().0
}

/// The next thing that isn't a ping.
async fn next(socket: &mut Socket) -> Option<Message> {
    loop {
        let message = futures_util_next(socket).await?;
        if !matches!(message, Message::Ping(_)) {
            return Some(message);
        }
    }
}

async fn futures_util_next(socket: &mut Socket) -> Option<Message> {
    use futures_util::StreamExt as _;
    socket.next().await?.ok()
}

async fn frame(socket: &mut Socket) -> serde_json::Value {
    match next(socket).await {
        Some(Message::Text(text)) => serde_json::from_str(&text).unwrap(),
        other => panic!("a frame was expected: {other:?}"),
    }
}

async fn close(socket: &mut Socket) -> (u16, String) {
    loop {
        match next(socket).await {
            Some(Message::Close(Some(close))) => {
                return (close.code.into(), close.reason.to_string());
            }
            Some(Message::Text(_)) => {}
            other => panic!("a close was expected: {other:?}"),
        }
    }
}

#[tokio::test]
async fn a_watch_tells_what_happens_in_its_direction() {
    let server = WebRelay::claimed().await;
    server.store("a2b", 41).await;
    let mut socket = watch(&server, "a2b").await;
    let state = serde_json::json!({"type": "state", "last": 41, "count": 1, "created": NOW_MS});
    assert_eq!(frame(&mut socket).await, state);
    let mut other = watch(&server, "b2a").await;
    let empty = serde_json::json!({"type": "state", "last": null, "count": 0, "created": NOW_MS});
    assert_eq!(frame(&mut other).await, empty);
    server.store("a2b", 42).await;
    let stored = serde_json::json!({"type": "stored", "last": 42, "count": 2});
    assert_eq!(frame(&mut socket).await, stored);
    at(&["a2b?through=42"]).delete().send(server.port).await;
    let pruned = serde_json::json!({"type": "pruned", "count": 0});
    assert_eq!(frame(&mut socket).await, pruned);
    assert_eq!(server.relay.stats().watches, 2);
}

/// A browser offers two subprotocols; the one with the token is never echoed.
#[tokio::test]
async fn a_browser_shows_its_token_as_a_subprotocol_that_is_not_echoed() {
    let server = WebRelay::claimed().await;
    let offered = format!("mailbox.watch.v1, bearer.{TOKEN}");
    let handshake = with(
        handshake(&server, "b2a"),
        "sec-websocket-protocol",
        &offered,
    );
    let (mut socket, protocol) = open(&server, handshake).await.unwrap();
    assert_eq!(protocol.as_deref(), Some("mailbox.watch.v1"));
    assert_eq!(frame(&mut socket).await["type"], "state");
}

#[tokio::test]
async fn a_watch_that_may_not_begin_is_refused_before_it_is_one() {
    let server = WebRelay::claimed().await;
    let plain = || handshake(&server, "a2b");
    let other = |token: &str| with(plain(), "authorization", &format!("Bearer {token}"));
    assert_eq!(open(&server, plain()).await.err(), Some(401));
    assert_eq!(open(&server, other(OTHER_TOKEN)).await.err(), Some(403));
    let twice = format!("mailbox.watch.v1, bearer.{TOKEN}, bearer.{TOKEN}");
    let twice = with(plain(), "sec-websocket-protocol", &twice);
    assert_eq!(open(&server, twice).await.err(), Some(401));
    let foreign = with(other(TOKEN), "origin", "https://evil.test");
    assert_eq!(open(&server, foreign).await.err(), Some(403));
    let origin = format!("http://127.0.0.1:{}", server.port);
    let own = with(other(TOKEN), "origin", &origin);
    assert!(open(&server, own).await.is_ok());
    assert_eq!(
        at(&["a2b", "watch"]).get().send(server.port).await.said(),
        (400, "bad_request")
    );
    at(&[]).delete().send(server.port).await;
    assert_eq!(open(&server, other(TOKEN)).await.err(), Some(404));
}

#[tokio::test]
async fn erasing_closes_the_watches_of_both_directions_with_1000_erased() {
    let server = WebRelay::claimed().await;
    let mut sockets = [watch(&server, "a2b").await, watch(&server, "b2a").await];
    at(&[]).delete().send(server.port).await;
    for socket in &mut sockets {
        assert_eq!(close(socket).await, (1000, "erased".to_owned()));
    }
}

#[tokio::test]
async fn every_other_end_has_another_code() {
    let server = WebRelay::claimed().await;
    let mut oldest = watch(&server, "a2b").await;
    let mut others = Vec::new();
    for _ in 0..4 {
        others.push(watch(&server, "a2b").await);
    }
    assert_eq!(close(&mut oldest).await, (4409, "replaced".to_owned()));
    let mut socket = watch(&server, "b2a").await;
    let closing = server.relay.running().close_web();
    let (closed, ()) = tokio::join!(close(&mut socket), closing);
    assert_eq!(closed, (1001, "going away".to_owned()));
}

/// Found by the beat, long before the next sweep. A watch makes no life longer.
#[tokio::test]
async fn a_watch_whose_mailbox_expires_is_told_so() {
    let server = WebRelay::open_with(|web| web.limits.watch_beat = Duration::from_millis(20)).await;
    server.claim().await;
    server.clock.advance(1_000);
    let mut socket = watch(&server, "a2b").await;
    frame(&mut socket).await;
    assert_eq!(frame(&mut socket).await["type"], "beat");
    server.clock.advance(LINK_MAILBOX_LIFE_MS - 1_000);
    assert_eq!(close(&mut socket).await, (4410, "expired".to_owned()));
}

/// A computer that slept for so long that the mailboxes of its phones are over: whatever a phone
/// does first, it is told to come back, and the program behind the relay hears of it.
#[tokio::test]
async fn a_phone_that_wakes_before_its_desktop_does_is_not_lost() {
    let server = WebRelay::open_with(|web| {
        web.claims = sealpost_relay::Claims::Local;
        web.limits.watch_beat = Duration::from_millis(20);
    })
    .await;
    let mailboxes = server.relay.running().mailboxes();
    mailboxes.claim(&mailbox(), &token()).await.unwrap();
    let mut desktop = mailboxes
        .watch(&mailbox(), &token(), Direction::BToA)
        .unwrap();
    desktop.next().await.unwrap();
    let mut phone = watch(&server, "a2b").await;
    server.clock.advance(LINK_MAILBOX_LIFE_MS);
    assert_eq!(close(&mut phone).await, (4410, "expired".to_owned()));
    assert_eq!(server.head("a2b").await.said(), (404, "no_mailbox"));
    assert_eq!(server.store("b2a", 1).await.said(), (404, "no_mailbox"));
    let early = at(&[]).put().send(server.port).await;
    assert_eq!(early.said(), (503, "unavailable"));
    assert_eq!(early.number("retry-after"), Some(30));
    let told = WatchFrame::Ended(WatchEnd::Expired);
    assert_eq!(desktop.next().await, Some(told));
    mailboxes.claim(&mailbox(), &token()).await.unwrap();
    assert_eq!(at(&[]).put().send(server.port).await.status, 204);
}

#[tokio::test]
async fn one_watch_too_many_is_closed_with_1013() {
    let server = WebRelay::open_relay(|config| config.mailboxes.watches_max = 1, |_| ()).await;
    server.claim().await;
    let mut first = watch(&server, "a2b").await;
    let mut second = watch(&server, "b2a").await;
    assert_eq!(close(&mut second).await.0, 1013);
    assert_eq!(frame(&mut first).await["type"], "state");
}

#[tokio::test]
async fn a_watch_beats_and_pings_and_ends_when_nobody_answers() {
    let server = WebRelay::open_with(|web| web.limits.watch_beat = Duration::from_millis(20)).await;
    server.claim().await;
    let mut socket = watch(&server, "a2b").await;
    frame(&mut socket).await;
    // Reading answers pings, so it goes on.
    for _ in 0..6 {
        assert_eq!(frame(&mut socket).await["type"], "beat");
    }
    // Without reading there are no answers.
    until("the unanswered watch is closed", || {
        server.relay.stats().watches == 0
    })
    .await;
}

/// A process that stood still for longer than its beats takes nobody for gone.
#[tokio::test]
async fn beats_that_were_missed_do_not_come_at_once() {
    let beat = Duration::from_millis(20);
    let server = WebRelay::open_with(|web| web.limits.watch_beat = beat).await;
    server.claim().await;
    let mut socket = watch(&server, "a2b").await;
    frame(&mut socket).await;
    for _ in 0..3 {
        // The relay runs on this thread, too.
        std::thread::sleep(10 * beat);
        assert_eq!(frame(&mut socket).await["type"], "beat");
    }
    assert_eq!(server.relay.stats().watches, 1);
}

#[tokio::test]
async fn the_other_side_has_nothing_to_say() {
    use futures_util::SinkExt as _;
    let server = WebRelay::claimed().await;
    let mut socket = watch(&server, "a2b").await;
    for said in [
        Message::text("x".repeat(1_024)),
        Message::binary(vec![7; 10]),
    ] {
        socket.send(said).await.unwrap();
    }
    frame(&mut socket).await;
    server.store("a2b", 1).await;
    assert_eq!(frame(&mut socket).await["type"], "stored");
    socket.send(Message::text("x".repeat(1_025))).await.unwrap();
    let (code, _) = close(&mut socket).await;
    assert_eq!(CloseCode::from(code), CloseCode::Size, "1009");
    let mut chatty = watch(&server, "a2b").await;
    for _ in 0..100 {
        // It may be closed in the middle of them.
        let _ = chatty.send(Message::text("again")).await;
    }
    assert_eq!(close(&mut chatty).await.0, 1013);
}
