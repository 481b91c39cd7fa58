//! Races run over loopback sockets, and timeouts over in-memory streams.

use std::sync::Arc;
use std::time::Duration;

use sealpost_protocol::key::NoiseSecret;
use sealpost_protocol::wormhole::files::StreamDigest;
use sealpost_relay::{Options, Relay, SystemClock};
use sealpost_testkit::loopback_config;
use tokio::io::{AsyncWriteExt as _, DuplexStream};
use tokio::net::TcpStream;
use tokio::time::Instant;

use super::*;
use crate::net::timing::{TRANSIT_ACK_TIMEOUT, TRANSIT_IDLE_TIMEOUT};

const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

fn key() -> TransitKey {
    TransitKey::from_bytes([7; 32])
}

/// The hints of a side that dials but doesn't listen, as wormhole-william's recipient does.
fn only_dialling() -> Hints {
    let mut hints = Hints::default();
    hints.connects_directly = true;
    hints
}

/// Connects both sides and transfers `length` bytes. Returns whether a relay carried them.
async fn transfer(sender: Transit, receiver: Transit, length: usize) -> bool {
    let bytes: Vec<u8> = (0..251).cycle().take(length).collect();
    let (of_sender, of_receiver) = (sender.hints(), receiver.hints());
    let sending = async {
        let mut connection = sender.connect(&of_receiver, Scope::Any).await.unwrap();
        connection.send(&bytes).await.unwrap();
        connection.finish().await.unwrap();
    };
    let receiving = async {
        let mut connection = receiver.connect(&of_sender, Scope::Any).await.unwrap();
        let (mut received, is_relayed) = (Vec::new(), connection.is_relayed());
        while received.len() < length {
            received.extend_from_slice(&connection.receive().await.unwrap());
        }
        assert!(received == bytes);
        connection.acknowledge().await.unwrap();
        is_relayed
    };
    tokio::join!(sending, receiving).1
}

/// A connection, and the other end of its stream.
fn in_memory(role: Role) -> (Connection, DuplexStream) {
    let (here, there) = tokio::io::duplex(1_024);
    let candidate = Candidate {
        stream: Box::new(here),
        is_relayed: false,
    };
    (Connection::new(candidate, key().into_cipher(role)), there)
}

fn first_record(author: Role, plaintext: &[u8]) -> Vec<u8> {
    let mut record = Vec::new();
    key()
        .into_cipher(author)
        .seal(plaintext, &mut record)
        .unwrap();
    record
}

#[tokio::test]
async fn both_sides_choose_the_same_of_several_connections() {
    for length in [0, 1, 3_000_000] {
        let open = |role| Transit::open(role, key(), None, &[LOOPBACK; 4]);
        assert!(!transfer(open(Role::Sender), open(Role::Receiver), length).await);
    }
}

#[tokio::test]
async fn relay_carries_a_transfer_only_without_a_direct_connection() {
    let (folder, mut options) = (tempfile::tempdir().unwrap(), Options::default());
    options.transit.listen = Some((LOOPBACK, 0).into());
    let (config, secret) = (
        loopback_config(folder.path()),
        NoiseSecret::from_bytes([7; 32]),
    );
    let relay = Relay::start_with(config, options, secret, Arc::new(SystemClock));
    let relay = relay.await.unwrap();
    let endpoint = Endpoint::new("127.0.0.1", relay.ports().transit.unwrap());
    for (addresses, length) in [(vec![], 0), (vec![], 300_000), (vec![LOOPBACK], 1)] {
        let sender = Transit::open(Role::Sender, key(), endpoint.clone(), &addresses);
        let receiver = Transit::open(Role::Receiver, key(), None, &[LOOPBACK]);
        assert_eq!(
            transfer(sender, receiver, length).await,
            addresses.is_empty()
        );
    }
}

#[tokio::test]
async fn suggested_relay_on_loopback_is_not_dialled() {
    let listener = std::net::TcpListener::bind((LOOPBACK, 0)).unwrap();
    listener.set_nonblocking(true).unwrap();
    let port = listener.local_addr().unwrap().port();
    let relays = ["127.0.0.1", "localhost"].map(|host| Endpoint::new(host, port).unwrap());
    let transit = Transit::open(Role::Sender, key(), None, &[]);
    let connected = transit
        .connect(&Hints::new(Vec::new(), relays.into()), Scope::Any)
        .await;
    assert_eq!(connected.err(), Some(TransitError::Unreachable));
    listener.accept().unwrap_err();
}

#[tokio::test]
async fn silent_and_wrong_callers_are_bounded_and_never_chosen() {
    let transit = Transit::open(Role::Sender, key(), None, &[LOOPBACK]);
    let (address, greeting) = (transit.listeners[0].address, key().handshake(Role::Sender));
    let racing = tokio::spawn(async { transit.connect(&only_dialling(), Scope::Any).await });
    let call = async || Box::new(TcpStream::connect(address).await.unwrap()) as Box<dyn Stream>;
    let mut strangers = Vec::new();
    for _ in 0..TRANSIT_HANDSHAKES_MAX {
        let mut stranger = call().await;
        expect(&mut stranger, &greeting).await.unwrap();
        strangers.push(stranger);
    }
    let mut late = call().await;
    timeout(Duration::from_millis(100), late.read_u8())
        .await
        .unwrap_err();

    let wrong = TransitKey::from_bytes([8; 32]).handshake(Role::Receiver);
    write(&mut strangers[0], &wrong).await.unwrap();
    strangers[0].read_u8().await.unwrap_err();
    expect(&mut late, &greeting).await.unwrap();

    tokio::time::pause();
    tokio::time::advance(TRANSIT_HANDSHAKE_TIMEOUT).await;
    tokio::time::resume();
    strangers[1].read_u8().await.unwrap_err();

    let mut receiver = call().await;
    write(&mut receiver, &key().handshake(Role::Receiver))
        .await
        .unwrap();
    expect(&mut receiver, &[greeting.as_slice(), CHOSEN].concat())
        .await
        .unwrap();
    racing.await.unwrap().unwrap();
}

#[tokio::test(start_paused = true)]
async fn race_waits_only_while_the_other_side_could_connect() {
    for (theirs, wait) in [
        (Hints::default(), Duration::ZERO),
        (only_dialling(), TRANSIT_CONNECT_TIMEOUT),
    ] {
        let started = Instant::now();
        let transit = Transit::open(Role::Sender, key(), None, &[LOOPBACK]);
        let connected = transit.connect(&theirs, Scope::Any).await;
        assert_eq!(connected.err(), Some(TransitError::Unreachable));
        assert_eq!(started.elapsed(), wait);
    }
}

#[tokio::test(start_paused = true)]
async fn stalled_connection_times_out_in_every_phase() {
    let started = Instant::now();
    let (mut sender, _open) = in_memory(Role::Sender);
    assert_eq!(sender.send(&[0; 2_000]).await, Err(TransitError::Broken));
    assert_eq!(started.elapsed(), TRANSIT_IDLE_TIMEOUT);

    let (mut receiver, mut there) = in_memory(Role::Receiver);
    let stalling = async {
        sleep(TRANSIT_IDLE_TIMEOUT / 2).await;
        there
            .write_all(&first_record(Role::Sender, b""))
            .await
            .unwrap();
    };
    let (received, ()) = tokio::join!(receiver.receive(), stalling);
    assert_eq!(received, Err(TransitError::Broken));
    assert_eq!(started.elapsed(), 2 * TRANSIT_IDLE_TIMEOUT);

    let started = Instant::now();
    let (mut sender, _open) = in_memory(Role::Sender);
    sender.send(b"a").await.unwrap();
    assert_eq!(sender.finish().await, Err(TransitError::Broken));
    assert_eq!(started.elapsed(), TRANSIT_ACK_TIMEOUT);
}

#[tokio::test]
async fn each_bad_acknowledgement_has_its_own_error() {
    let wrong = first_record(Role::Receiver, br#"{"ack":"ok","sha256":"00"}"#);
    for (bytes, error) in [
        (wrong[..50].to_vec(), TransitError::Broken),
        (wrong, TransitError::WrongDigest),
        (first_record(Role::Receiver, b"{}"), TransitError::Damaged),
        (vec![0xff; 4], TransitError::Damaged),
    ] {
        let (sender, mut there) = in_memory(Role::Sender);
        there.write_all(&bytes).await.unwrap();
        drop(there);
        assert_eq!(sender.finish().await, Err(error));
    }
}

#[tokio::test(start_paused = true)]
async fn empty_record_is_written_only_for_an_unacknowledged_empty_transfer() {
    let (sender, mut there) = in_memory(Role::Sender);
    let record = first_record(Role::Receiver, &StreamDigest::default().acknowledgement());
    there.write_all(&record).await.unwrap();
    sender.finish().await.unwrap();
    there.read_u8().await.unwrap_err();

    for bytes in [&b""[..], b"a"] {
        let (mut sender, mut there) = in_memory(Role::Sender);
        sender.send(bytes).await.unwrap();
        sender.finish().await.unwrap_err();
        let mut written = Vec::new();
        there.read_to_end(&mut written).await.unwrap();
        assert_eq!(written, first_record(Role::Sender, bytes));
    }
}
