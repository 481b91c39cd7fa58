//! Identifies a server that accepts connections but isn't the expected relay endpoint.
//!
//! The first probe checks whether the relay's two ports were swapped. Then come a TLS hello and, if
//! that is inconclusive, an HTTP request; neither identifies this device. A relay with a different
//! key is recognised by its reply to input that it doesn't understand.

use std::net::SocketAddr;
use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::version::Dialect;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

use super::{Door, Program, at_port};
use crate::core::status::ConnectFailure;
use crate::core::timing::RELAY_TEST_PROGRAM_MS;
use crate::net::PRODUCT;
use crate::net::dial::{RawConnection, reach};
use crate::net::session::handshake::{HandshakeFault, Peer, open_push, probe};
use crate::net::timing::Timing;

/// A greeting of TLS 1.2 with one cipher suite and without a name: whoever speaks TLS answers
/// with a greeting or an alert.
const TLS_HELLO: [u8; 50] = {
    let mut hello = [0; 50];
    // A record, in it a greeting, in it the version; then 32 bytes that are random elsewhere,
    // and no session.
    let head: [u8; 11] = [0x16, 3, 1, 0, 45, 1, 0, 0, 41, 3, 3];
    // One cipher suite, no compression, no extensions.
    let tail: [u8; 6] = [0, 2, 0xc0, 0x2f, 1, 0];
    let mut at = 0;
    while at < head.len() {
        hello[at] = head[at];
        at += 1;
    }
    let mut at = 0;
    while at < tail.len() {
        hello[44 + at] = tail[at];
        at += 1;
    }
    hello
};

/// How many bytes of an answer are looked at.
const ANSWER_BYTES_MAX: usize = 512;

/// Identifies the program that listens on the relay's receive or push port.
pub(super) async fn identify(
    timing: &Timing,
    addresses: &[SocketAddr],
    endpoint: Door,
    relay: &RelayAddress,
) -> Program {
    let port = if endpoint == Door::Push {
        relay.push_port()
    } else {
        relay.receive_port()
    };
    let addresses = at_port(addresses, port);
    if let Some(program) =
        other_endpoint(timing, addresses.clone(), endpoint, relay.public_key()).await
    {
        return program;
    }
    let mut has_closed = false;
    let http_hello = format!("GET / HTTP/1.0\r\nUser-Agent: {PRODUCT}\r\n\r\n");
    for hello in [&TLS_HELLO[..], http_hello.as_bytes()] {
        match ask(timing, addresses.clone(), hello).await {
            Said::Bytes(bytes) => {
                if let Some(program) = Program::of_answer(&bytes) {
                    return program;
                }
            }
            Said::Closed => has_closed = true,
            Said::Nothing => {}
        }
    }
    if has_closed {
        Program::Closes
    } else {
        Program::Silent
    }
}

/// Checks whether the port for `endpoint` really serves a relay's other endpoint.
async fn other_endpoint(
    timing: &Timing,
    addresses: Vec<SocketAddr>,
    endpoint: Door,
    relay: &NoisePublic,
) -> Option<Program> {
    let asked = async {
        let raw = RawConnection::from(reach(timing, addresses).await.ok()?);
        if endpoint == Door::Receive {
            let is_push_port = is_push_port(timing, raw, relay).await;
            return is_push_port.then_some(Program::OtherDoor);
        }
        match probe(timing, Peer::new(*relay, Dialect::Sealpost), raw).await {
            Ok(()) => Some(Program::OtherDoor),
            Err(fault) if fault == HandshakeFault::from(ConnectFailure::WrongKey) => {
                Some(Program::OtherRelay)
            }
            Err(_) => None,
        }
    };
    timeout(probe_timeout(), asked).await.ok().flatten()
}

/// Whether it is the push port of the relay with this key.
pub(super) async fn is_push_port(timing: &Timing, raw: RawConnection, relay: &NoisePublic) -> bool {
    let peer = Peer::new(*relay, Dialect::Sealpost);
    let opened = timeout(probe_timeout(), open_push(timing, peer, raw)).await;
    opened.is_ok_and(|opened| opened.is_ok())
}

enum Said {
    Bytes(Vec<u8>),
    Closed,
    Nothing,
}

async fn ask(timing: &Timing, addresses: Vec<SocketAddr>, hello: &[u8]) -> Said {
    let answer = async {
        let Ok(mut stream) = reach(timing, addresses).await else {
            return Said::Closed;
        };
        let mut bytes = vec![0; ANSWER_BYTES_MAX];
        // What isn't taken says as much as what isn't answered.
        drop(stream.write_all(hello).await);
        let mut held = 0;
        while let Some(rest) = bytes.get_mut(held..).filter(|rest| !rest.is_empty()) {
            match stream.read(rest).await {
                Ok(read) if read > 0 => held += read,
                _ => break,
            }
            // Web servers name HTTPS further down; the others have said it all.
            if !bytes.starts_with(b"HTTP/") {
                break;
            }
        }
        bytes.truncate(held);
        if bytes.is_empty() {
            Said::Closed
        } else {
            Said::Bytes(bytes)
        }
    };
    timeout(probe_timeout(), answer)
        .await
        .unwrap_or(Said::Nothing)
}

const fn probe_timeout() -> Duration {
    Duration::from_millis(RELAY_TEST_PROGRAM_MS)
}
