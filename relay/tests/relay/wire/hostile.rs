//! Tests with misbehaving clients. Each checks that well-behaved devices can exchange blobs
//! meanwhile.

use std::io;
use std::time::Duration;

use sealpost_protocol::frame::Frame;
use sealpost_testkit::wait::until;
use sealpost_testkit::{TestRelay, subprocess};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::peer::client::{IO_TIMEOUT, Said, Session, envelope, new_device, number_of};
use crate::peer::raw_client::{PORTS, PREFIX, Port, RawClient, connect_to, read_to_end, record};

/// A deadline that ends within a test, and long enough for an honest handshake on a machine
/// that is busy.
const SHORT: Duration = Duration::from_secs(2);

/// Hostile clients of each kind.
const CROWD: usize = 40;

/// Blobs that must come through while an attack lasts.
const HONEST_BLOBS: u64 = 30;

/// Two honest devices: every blob is acknowledged and arrives, one by one and in order.
async fn assert_honest_go_on(relay: &TestRelay) {
    let alice = new_device();
    let mut receiver = Session::receive(relay, &alice).await;
    for number in 0..HONEST_BLOBS {
        // Use a new session for each blob, because a shortened deadline applies to this one too.
        let mut sender = Session::push(relay).await;
        let sent = envelope(number, 1_000);
        assert_eq!(sender.store(alice.public(), &sent).await, Said::Ack);
        let (id, delivered) = receiver.hear_blob().await;
        assert_eq!(delivered, sent);
        receiver.acknowledge(id).await;
    }
    receiver.assert_nothing_waits().await;
}

async fn wait_until_alone(relay: &TestRelay) {
    until("the relay has got rid of them", || {
        relay.stats().connections == 0
    })
    .await;
}

/// A handshake that arrives byte by byte, for longer than its deadline.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn slow_handshakes_time_out_without_blocking_others() {
    let relay = TestRelay::start_with(|config| config.sessions.handshake = SHORT).await;
    let mut crowd = Vec::new();
    for number in 0..CROWD {
        let kind = PORTS[number % 2];
        let bytes = match kind {
            Port::Push => [PREFIX.as_slice(), &record(&[7; 48])].concat(),
            Port::Receive => [PREFIX.as_slice(), &record(&[7; 32])].concat(),
        };
        let stream = connect_to(&relay, kind).await;
        crowd.push(tokio::spawn(drip(stream, bytes)));
    }
    assert_honest_go_on(&relay).await;
    for dripping in crowd {
        let sent = dripping.await.unwrap();
        assert!(sent < 38, "cut off before the handshake was whole: {sent}");
    }
    wait_until_alone(&relay).await;
}

/// Sends bytes slowly until the relay closes, and returns how many were sent.
async fn drip(mut stream: TcpStream, bytes: Vec<u8>) -> usize {
    let mut sent = 0;
    for byte in bytes {
        let pause = tokio::time::sleep(SHORT / 10);
        let mut answer = [0; 100];
        tokio::select! {
            () = pause => {}
            _ = stream.read(&mut answer) => return sent,
        }
        if stream.write_all(&[byte]).await.is_err() {
            return sent;
        }
        sent += 1;
    }
    sent
}

/// Peers stall before the prefix, within it, or after the handshake. Only a timeout distinguishes
/// them from slow peers.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn silent_peers_time_out_without_blocking_others() {
    let relay = TestRelay::start_with(|config| {
        config.sessions.handshake = SHORT;
        config.sessions.push_session = SHORT * 3;
        config.sessions.receive_idle = SHORT * 3;
    })
    .await;
    let mut silent = Vec::new();
    let mut sessions = Vec::new();
    for _ in 0..CROWD / 8 {
        for kind in PORTS {
            silent.push(connect_to(&relay, kind).await);
            let mut stream = connect_to(&relay, kind).await;
            stream.write_all(b"TSR").await.unwrap();
            silent.push(stream);
        }
        sessions.push(RawClient::push(&relay).await);
        sessions.push(RawClient::receive(&relay, &new_device()).await);
    }
    assert_honest_go_on(&relay).await;
    wait_until_alone(&relay).await;
    drop((silent, sessions));
}

/// Connections that end in a reset, at every stage.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_that_are_reset_hold_nobody_up() {
    let relay = TestRelay::start().await;
    for number in 0..CROWD {
        let stream = match number % 4 {
            0 => connect_to(&relay, Port::Push).await,
            1 => connect_to(&relay, Port::Receive).await,
            2 => RawClient::push(&relay).await.stream,
            _ => {
                let mut client = RawClient::receive(&relay, &new_device()).await;
                client.send(&[0x07, 0, 0, 0, 0]).await.unwrap();
                client.stream
            }
        };
        // Zero linger makes the close send a reset instead of a FIN.
        stream.set_zero_linger().unwrap();
        drop(stream);
    }
    assert_honest_go_on(&relay).await;
    wait_until_alone(&relay).await;
}

/// For a device that doesn't read, the relay buffers one batch of blobs, not the whole inbox.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn devices_that_never_read_use_little_memory_and_block_no_others() {
    // Other tests in the same process would add to the measured memory.
    if !subprocess::is_child() {
        return subprocess::rerun_current_test();
    }
    let relay = TestRelay::start().await;
    let hoarder = new_device();
    let mut sender = Session::push(&relay).await;
    for number in 0..INBOX_BLOBS {
        let blob = envelope(number, INBOX_BLOB_BYTES);
        assert_eq!(sender.store(hoarder.public(), &blob).await, Said::Ack);
    }
    let before = resident_bytes();
    let mut sessions = Vec::new();
    for _ in 0..4 {
        let mut session = Session::receive_narrow(&relay, &hoarder).await;
        session.say(&Frame::Heartbeat).await.unwrap();
        sessions.push(session);
    }
    assert_honest_go_on(&relay).await;
    if let (Some(before), Some(after)) = (before, resident_bytes()) {
        let grown = after.saturating_sub(before);
        let inboxes = 4 * INBOX_BLOBS * INBOX_BLOB_BYTES as u64;
        assert!(
            grown < inboxes / 2,
            "{grown} bytes more for {inboxes} that wait"
        );
    }
    // A session that finally reads still gets every blob.
    let mut session = sessions.pop().unwrap();
    let mut number = 0;
    while number < INBOX_BLOBS {
        match session.hear().await.unwrap() {
            Said::Deliver(_, envelope) => {
                assert_eq!(number_of(&envelope), number);
                number += 1;
            }
            other => assert_eq!(other, Said::Heartbeat),
        }
    }
}

/// What waits in the inbox of a device that doesn't read: 18 MB.
const INBOX_BLOBS: u64 = 300;
const INBOX_BLOB_BYTES: usize = 60_000;

/// Returns the resident memory of this process (relay and clients), if the OS reports it.
fn resident_bytes() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find(|line| line.starts_with("VmRSS:"))?;
    let kib: u64 = line.split_whitespace().nth(1)?.parse().ok()?;
    Some(kib * 1_024)
}

/// If a client never reads its answers, the relay stops reading instead of buffering them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn pushers_that_never_read_their_answers_are_stopped_and_hold_nobody_up() {
    let relay = TestRelay::start_with(|config| {
        config.sessions.push_session = Duration::from_secs(5);
        config.sessions.push_rate.burst = 1_000_000;
        config.store.inbox_blobs_max = 1_000_000;
    })
    .await;
    let mut crowd = Vec::new();
    for _ in 0..4 {
        let session = RawClient::push(&relay).await;
        crowd.push(tokio::spawn(push_without_reading(session)));
    }
    let mut honest = Session::push(&relay).await;
    assert_eq!(
        honest
            .store(new_device().public(), &envelope(0, 1_000))
            .await,
        Said::Ack
    );
    assert!(
        !crowd.iter().any(|pushing| pushing.is_finished()),
        "answered only after the attack"
    );
    drop(honest);
    assert_honest_go_on(&relay).await;
    for pushing in crowd {
        let ended = tokio::time::timeout(IO_TIMEOUT, pushing).await;
        assert!(ended.unwrap().unwrap().is_err(), "it was cut off");
    }
    wait_until_alone(&relay).await;
}

async fn push_without_reading(mut session: RawClient) -> io::Result<()> {
    let mut push = vec![0x01, 0, 0, 0, 32];
    push.extend_from_slice(new_device().public().as_bytes());
    loop {
        session.send(&push).await?;
    }
}

/// Silent connections take all slots of one port: registered devices stay, and new sessions get in.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connection_flood_spares_existing_sessions_and_admits_new_ones() {
    let relay = TestRelay::start_with(|config| {
        config.sessions.connections_max = CROWD;
        config.sessions.handshake = Duration::from_secs(3_600);
    })
    .await;
    relay.make_private("home");
    relay.operator().set_private(false).unwrap();
    for flooded in PORTS {
        let alice = new_device();
        relay
            .operator()
            .register("home", &[alice.public()])
            .unwrap();
        let mut sender = Session::push(&relay).await;
        let mut receiver = Session::receive(&relay, &alice).await;
        assert_eq!(sender.store(new_device().public(), b"in").await, Said::Ack);
        receiver.assert_nothing_waits().await;
        let mut crowd = Vec::new();
        for _ in 0..CROWD * 4 {
            crowd.push(connect_to(&relay, flooded).await);
        }
        for over in &mut crowd[..CROWD * 3] {
            assert_eq!(read_to_end(over).await, b"", "the oldest are closed");
        }
        for number in 0..HONEST_BLOBS {
            let sent = envelope(number, 300);
            assert_eq!(sender.store(alice.public(), &sent).await, Said::Ack);
            assert_eq!(receiver.hear_blob().await.1, sent);
        }
        drop(Session::receive(&relay, &new_device()).await);
        drop(Session::push(&relay).await);
        drop((crowd, sender, receiver));
        wait_until_alone(&relay).await;
    }
    assert_honest_go_on(&relay).await;
}

/// Malformed frames are cheap to send, so the relay disconnects clients that keep sending them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn floods_of_malformed_frames_and_heartbeats_hold_nobody_up() {
    let relay = TestRelay::start().await;
    let mut crowd = Vec::new();
    for number in 0..CROWD / 2 {
        let device = new_device();
        let client = match number % 2 {
            0 => RawClient::push(&relay).await,
            _ => RawClient::receive(&relay, &device).await,
        };
        crowd.push(tokio::spawn(send_until_closed(client, &[0x03, 0, 0, 0, 1])));
    }
    let beating = RawClient::receive(&relay, &new_device()).await;
    let beating = tokio::spawn(send_until_closed(beating, &[0x03, 0, 0, 0, 0]));
    assert_honest_go_on(&relay).await;
    for client in crowd {
        let ended = tokio::time::timeout(IO_TIMEOUT, client).await;
        assert!(ended.unwrap().unwrap().is_err(), "sent away");
    }
    beating.abort();
}

/// Sends `frame` repeatedly, and never reads the replies.
async fn send_until_closed(mut client: RawClient, frame: &'static [u8]) -> io::Result<()> {
    loop {
        client.send(frame).await?;
        tokio::task::yield_now().await;
    }
}
