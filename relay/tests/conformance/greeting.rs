//! The version prefix and the handshake (`docs/wire/transport.md`).

use sealpost_protocol::address::RelayAddress;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::peer::client::{Said, Session, new_device};
use crate::peer::raw_client::{PORTS, PREFIX, Port, RawClient, connect_to, read_to_end, record};

const UNSUPPORTED: &[u8] = b"unsupported 1..1\n";

async fn answer_to(relay: &RelayAddress, kind: Port, first: &[u8]) -> Vec<u8> {
    let mut stream = connect_to(relay, kind).await;
    stream.write_all(first).await.unwrap();
    read_to_end(&mut stream).await
}

pub(crate) async fn unknown_prefix_is_answered_with_the_supported_versions(relay: RelayAddress) {
    // A handshake behind the prefix, as a client of another version would send it.
    let next_version = [b"TSRL\x00\x02".as_slice(), &record(&[7; 48])].concat();
    let zero_version = b"TSRL\x00\x00".to_vec();
    // Clients from before there were versions start with a length.
    let unversioned = record(&[7; 32]);
    let web = b"GET / HTTP/1.1\r\nHost: relay.example\r\n\r\n".to_vec();
    let four_bytes = b"HELO".to_vec();
    let much = vec![b'x'; 250];
    for kind in PORTS {
        for first in [
            &next_version,
            &zero_version,
            &unversioned,
            &web,
            &four_bytes,
            &much,
        ] {
            let answer = answer_to(&relay, kind, first).await;
            assert_eq!(answer, UNSUPPORTED, "after {} bytes", first.len());
        }
    }
}

/// Changing any byte of the prefix gets the connection refused, whatever follows.
pub(crate) async fn every_byte_of_the_prefix_counts(relay: RelayAddress) {
    for kind in PORTS {
        for (place, right) in PREFIX.into_iter().enumerate() {
            for wrong in [right ^ 1, right ^ 0x80, 0xff] {
                let mut first = PREFIX.to_vec();
                first[place] = wrong;
                first.extend(record(&[7; 48]));
                assert_eq!(answer_to(&relay, kind, &first).await, UNSUPPORTED);
            }
        }
    }
}

/// The relay half-closes first, so that late input causes no reset that would lose the answer.
pub(crate) async fn version_refusal_tolerates_further_input(relay: RelayAddress) {
    for kind in PORTS {
        let mut stream = connect_to(&relay, kind).await;
        stream.write_all(b"TSRL\x00\x02").await.unwrap();
        let mut answer = vec![0; UNSUPPORTED.len()];
        stream.read_exact(&mut answer).await.unwrap();
        assert_eq!(answer, UNSUPPORTED);
        assert_eq!(stream.read(&mut [0; 9]).await.unwrap(), 0, "a half-close");
        stream.write_all(&[7; 100]).await.unwrap();
    }
}

/// A device that half-closes behind too short a prefix still gets its answer.
pub(crate) async fn half_a_prefix_and_a_half_close_are_answered(relay: RelayAddress) {
    for kind in PORTS {
        let mut stream = connect_to(&relay, kind).await;
        stream.write_all(b"TSRL").await.unwrap();
        stream.shutdown().await.unwrap();
        assert_eq!(read_to_end(&mut stream).await, UNSUPPORTED);
    }
}

/// Uses only the Noise library to check the pattern names, the prefix as prologue, the empty
/// payloads, the message sizes (32, 96 and 64 bytes; 48 and 48) and the relay's key.
pub(crate) async fn both_handshakes_follow_the_wire_format(relay: RelayAddress) {
    RawClient::push(&relay).await;
    RawClient::receive(&relay, &new_device()).await;
}

/// A Noise prologue that differs from the prefix on the wire indicates tampering.
pub(crate) async fn the_prefix_is_bound_into_the_handshake(relay: RelayAddress) {
    let hello = RawClient::push_hello_over(&relay, b"TSRL\x00\x02");
    let first = [PREFIX.as_slice(), &record(&hello)].concat();
    assert_eq!(answer_to(&relay, Port::Push, &first).await, b"");
}

pub(crate) async fn fragmented_prefix_is_reassembled(relay: RelayAddress) {
    let mut stream = connect_to(&relay, Port::Receive).await;
    for byte in b"TSRL\x00\x09" {
        stream.write_all(&[*byte]).await.unwrap();
        tokio::task::yield_now().await;
    }
    assert_eq!(read_to_end(&mut stream).await, UNSUPPORTED);
}

pub(crate) async fn invalid_handshake_is_closed_without_a_reply(relay: RelayAddress) {
    let hello = |bytes: usize| [PREFIX.as_slice(), &record(&vec![7; bytes])].concat();
    for (kind, message) in [
        (Port::Push, hello(47)),
        (Port::Push, hello(49)),
        (Port::Push, hello(48)),
        (Port::Push, hello(65_535)),
        (Port::Receive, hello(31)),
        (Port::Receive, hello(33)),
        (Port::Receive, [PREFIX.as_slice(), &[0, 0]].concat()),
    ] {
        assert_eq!(answer_to(&relay, kind, &message).await, b"");
    }
}

pub(crate) async fn the_third_message_must_prove_the_devices_key(relay: RelayAddress) {
    let mut stream = connect_to(&relay, Port::Receive).await;
    let hello = [PREFIX.as_slice(), &record(&[7; 32])].concat();
    stream.write_all(&hello).await.unwrap();
    let reply = crate::peer::raw_client::read_record(&mut stream)
        .await
        .unwrap();
    assert_eq!(reply.len(), 96);
    stream.write_all(&record(&[7; 64])).await.unwrap();
    assert_eq!(read_to_end(&mut stream).await, b"");
}

pub(crate) async fn a_client_with_another_relays_key_gets_no_session(relay: RelayAddress) {
    let other = new_device().public();
    let stream = connect_to(&relay, Port::Push).await;
    assert!(Session::push_on(stream, other).await.is_err());
    let stream = connect_to(&relay, Port::Receive).await;
    let received = Session::receive_on(stream, other, &new_device()).await;
    assert!(received.is_err());
}

/// Half-open connections and random bytes, with and without a prefix, don't affect other sessions.
pub(crate) async fn random_input_does_not_affect_other_sessions(relay: RelayAddress) {
    let mut crowd = Vec::new();
    for seed in 1..=120_u64 {
        let kind = PORTS[(seed % 2) as usize];
        let mut stream = connect_to(&relay, kind).await;
        let mut bytes = random_bytes(seed, (seed * seed % 500) as usize);
        if seed % 3 == 0 {
            bytes.splice(0..0, PREFIX);
        }
        // The relay may already have closed the connection.
        let _ = stream.write_all(&bytes).await;
        crowd.push(stream);
    }
    let alice = new_device();
    let mut sender = Session::push(&relay).await;
    let mut receiver = Session::receive(&relay, &alice).await;
    for number in 0..20 {
        let envelope = random_bytes(number + 1, 1_000);
        assert_eq!(sender.store(alice.public(), &envelope).await, Said::Ack);
        assert_eq!(receiver.hear_blob().await.1, envelope);
    }
}

/// Xorshift, so that a seed gives the same bytes everywhere.
fn random_bytes(seed: u64, count: usize) -> Vec<u8> {
    let mut state = seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1;
    let mut next = || {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        state.to_be_bytes()[0]
    };
    (0..count).map(|_| next()).collect()
}
