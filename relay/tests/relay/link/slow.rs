//! Slow clients time out and don't block others.
//!
//! The times are configured short, and nothing here measures how long something took.

use std::time::Duration;

use sealpost_protocol::link::key::Direction;
use sealpost_testkit::wait::{until_async, within};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};

use super::client::{Request, read_answer};
use super::web_relay::{TOKEN, WebRelay, at, mailbox, token};

const SHORT: Duration = Duration::from_millis(50);

async fn connect(server: &WebRelay) -> TcpStream {
    TcpStream::connect(("127.0.0.1", server.port))
        .await
        .unwrap()
}

/// However it ends, it ends.
async fn ends(mut stream: TcpStream) {
    let _ = within("the relay closes", stream.read_to_end(&mut Vec::new())).await;
}

#[tokio::test]
async fn whoever_says_nothing_or_half_a_header_is_let_go() {
    let server = WebRelay::open_with(|web| web.limits.header_read = SHORT).await;
    for said in [
        "",
        "GET /v1/in",
        "GET /v1/info HTTP/1.1\r\nHost: relay.test\r\n",
    ] {
        let mut stream = connect(&server).await;
        stream.write_all(said.as_bytes()).await.unwrap();
        ends(stream).await;
    }
}

/// One byte now and then doesn't buy more time.
#[tokio::test]
async fn a_header_that_trickles_in_has_one_time_for_all_of_it() {
    let server = WebRelay::open_with(|web| web.limits.header_read = 4 * SHORT).await;
    let mut stream = connect(&server).await;
    let mut end = [0; 1];
    loop {
        if stream.write_all(b"G").await.is_err() {
            return;
        }
        let heard = tokio::time::timeout(SHORT / 5, stream.read(&mut end)).await;
        if matches!(heard, Ok(Ok(0) | Err(_))) {
            return;
        }
    }
}

#[tokio::test]
async fn a_body_that_does_not_come_is_not_waited_for() {
    let server = WebRelay::open_with(|web| web.limits.body_read = SHORT).await;
    // A commit may take longer than that on a busy disk; the relay's process waits.
    let mailboxes = server.relay.running().mailboxes();
    mailboxes.claim(&mailbox(), &token()).await.unwrap();
    let path = at(&["a2b", "1"]).0;
    let mut stream = connect(&server).await;
    let head = format!(
        "PUT {path} HTTP/1.1\r\nHost: relay.test\r\nAuthorization: Bearer {TOKEN}\r\n\
         Content-Length: 1000\r\n\r\n"
    );
    stream.write_all(head.as_bytes()).await.unwrap();
    stream.write_all(&[7; 500]).await.unwrap();
    ends(stream).await;
    let head = mailboxes.head(&mailbox(), &token(), Direction::AToB);
    assert_eq!(head.unwrap().last, None);
}

#[tokio::test]
async fn a_connection_stays_for_the_next_request() {
    let server = WebRelay::open_with(|web| web.limits.header_read = SHORT).await;
    let info = Request::new("GET", "/v1/info");
    // A busy machine may take longer than that for the first header; it connects anew then.
    let mut stream = loop {
        let mut stream = connect(&server).await;
        let _ = stream.write_all(info.head().as_bytes()).await;
        if let Some(answer) = read_answer(&mut stream, false).await {
            assert_eq!(answer.status, 200);
            break stream;
        }
    };
    // Longer than a header may take: the time between two requests is another one.
    tokio::time::sleep(2 * SHORT).await;
    assert_eq!(info.send_on(&mut stream).await.status, 200);
}

#[tokio::test]
async fn a_connection_does_not_stay_for_ever() {
    let server = WebRelay::open_with(|web| web.limits.idle = SHORT).await;
    let mut stream = connect(&server).await;
    let info = Request::new("GET", "/v1/info");
    assert_eq!(info.send_on(&mut stream).await.status, 200);
    ends(stream).await;
}

/// A connection that doesn't read its answers keeps neither a place nor the relay.
#[tokio::test]
async fn whoever_does_not_read_is_let_go_and_others_are_served_meanwhile() {
    let server = WebRelay::open_with(|web| {
        web.limits.idle = 4 * SHORT;
        web.limits.body_read = 4 * SHORT;
        web.limits.connections_max = 1;
    })
    .await;
    // A commit may take longer than that on a busy disk; the relay's process waits.
    let mailboxes = server.relay.running().mailboxes();
    mailboxes.claim(&mailbox(), &token()).await.unwrap();
    for sequence in 1..=16 {
        let large = vec![7; 65_536].into();
        mailboxes
            .put(&mailbox(), &token(), Direction::AToB, sequence, large)
            .await
            .unwrap();
    }
    let mut deaf = connect(&server).await;
    // Hundreds of pages of more than a megabyte, none of which is read.
    let get = at(&["a2b"]).get().head().repeat(100);
    let _ = tokio::time::timeout(SHORT, deaf.write_all(get.as_bytes())).await;
    // The only place comes free without a word of that connection.
    until_async("another client is served", async || {
        let mut stream = connect(&server).await;
        let head = at(&["a2b"]).head().head();
        let _ = stream.write_all(head.as_bytes()).await;
        let answer = read_answer(&mut stream, true).await;
        answer.is_some_and(|answer| answer.status == 200)
    })
    .await;
    drop(deaf);
}

/// The relay reads a page as fast as it is taken, and keeps none in memory: of one that isn't
/// read, the rest isn't there any more once it was pruned, and the answer is cut.
///
/// Nothing here waits: what the system keeps of a page is a small part of it, so that the relay
/// can't have come far, however much time it had.
#[tokio::test]
async fn a_page_that_is_not_read_is_not_in_memory() {
    let server = WebRelay::claimed().await;
    for sequence in 1..=16 {
        let put = at(&["a2b", &sequence.to_string()])
            .put()
            .body(&vec![7; 65_536]);
        assert_eq!(put.send(server.port).await.status, 201);
    }
    let mut slow = connect_narrowly(&server).await;
    let get = at(&["a2b"]).get().head();
    slow.write_all(get.as_bytes()).await.unwrap();
    // With its first byte, the page is under way.
    slow.peek(&mut [0]).await.unwrap();
    let pruned = at(&["a2b?through=16"]).delete().send(server.port).await;
    assert_eq!(pruned.status, 204);
    let mut came = Vec::new();
    // A connection that is cut may end in any way.
    let _ = within("the page ends or is cut", slow.read_to_end(&mut came)).await;
    let announced = 16 * 65_536 * 4 / 3;
    assert!(came.starts_with(b"HTTP/1.1 200 "), "no page came");
    assert!(
        came.len() < announced / 2,
        "{} bytes of {announced} were somewhere in memory",
        came.len()
    );
}

/// A connection of which the system keeps a few thousand bytes on either side. On the loopback
/// interface, what it keeps for the sender grows with the size of a segment.
async fn connect_narrowly(server: &WebRelay) -> TcpStream {
    let socket = TcpSocket::new_v4().unwrap();
    socket.set_recv_buffer_size(16 * 1_024).unwrap();
    #[cfg(unix)]
    socket2::SockRef::from(&socket).set_tcp_mss(1_024).unwrap();
    let address = ([127, 0, 0, 1], server.port).into();
    socket.connect(address).await.unwrap()
}

#[tokio::test]
async fn slow_bodies_of_many_hold_up_nobody_else() {
    let server = WebRelay::claimed().await;
    let path = |sequence: usize| at(&["b2a", &sequence.to_string()]).0;
    let mut slow = Vec::new();
    for sequence in 1..=60 {
        let mut stream = connect(&server).await;
        let head = format!(
            "PUT {} HTTP/1.1\r\nHost: relay.test\r\nAuthorization: Bearer {TOKEN}\r\n\
             Content-Length: 60000\r\n\r\n",
            path(sequence)
        );
        stream.write_all(head.as_bytes()).await.unwrap();
        stream.write_all(&[7; 59_999]).await.unwrap();
        slow.push(stream);
    }
    for sequence in 1..=5 {
        assert_eq!(server.store("a2b", sequence).await.status, 201);
    }
    for (number, stream) in slow.iter_mut().enumerate() {
        stream.write_all(&[7]).await.unwrap();
        let answer = read_answer(stream, false).await.unwrap();
        assert_eq!(answer.status, 201, "{number}");
    }
}

#[tokio::test]
async fn a_header_block_has_a_size() {
    let server = WebRelay::open().await;
    let mut stream = connect(&server).await;
    let head = format!(
        "GET /v1/info HTTP/1.1\r\nHost: relay.test\r\nX: {}\r\n\r\n",
        "x".repeat(20_000)
    );
    let _ = stream.write_all(head.as_bytes()).await;
    // Hyper's own answer, or the end.
    let answer = read_answer(&mut stream, false).await;
    assert!(answer.is_none_or(|answer| answer.status == 431));
    let within = Request::new("GET", "/v1/info").header("X", &"x".repeat(12_000));
    assert_eq!(within.send(server.port).await.status, 200);
}
