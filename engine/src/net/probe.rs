//! Checks that the relay at an address has the expected key, before the address is stored.
//!
//! A probe starts a Receive Session handshake with a throwaway key and stops once the relay has
//! presented its own key, so it doesn't identify this device. Nor does a Push Session handshake.
//! The caller decides what a failure means; it may still queue a request for an unreachable relay.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::version::Dialect;
use tokio::time::timeout;

use super::dial::Dialler;
use super::session::SessionFault;
use super::session::dialect::in_either_dialect;
use super::session::fallback::{Port, has_fallback};
use super::session::handshake::{open_push, probe};
use super::timing::{Timing, probe_timeout};
use crate::core::discovery::relay_url::{RelayUrl, RelayUrlError};
use crate::core::status::{ConnectFailure, Connection};
use crate::net;

/// Returns [`Connection::Connected`] if the relay at `address` answers with the expected key, and
/// the failure otherwise. Probes only the receive port, and takes a few seconds at most.
pub async fn probe_relay(address: &RelayAddress) -> Connection {
    // Don't report a full relay: the caller might trust a server that never proved to be one.
    let silence = ConnectFailure::SomethingElse;
    with_timeout(probe_port(address, Port::Receive, silence)).await
}

/// Returns the relay's HTTP base URL, which depends on the transport that reaches the relay.
///
/// # Errors
///
/// Fails if the relay's host name isn't valid in a URL.
pub async fn probe_web_url(address: &RelayAddress) -> Result<RelayUrl, RelayUrlError> {
    if has_fallback(address) {
        // As a side effect, the probe records the working transport, which `web_url` reads.
        probe_relay(address).await;
    }
    net::web_url(address)
}

/// Like [`probe_relay`], but requires the expected key at both ports. Use it for a discovered
/// address, which is stored without the user's confirmation. A port that closes without sending
/// anything may belong to a full relay, so it yields [`ConnectFailure::Unavailable`].
pub(crate) async fn probe_endpoints(address: &RelayAddress) -> Connection {
    with_timeout(async {
        probe_port(address, Port::Receive, ConnectFailure::Unavailable).await?;
        probe_port(address, Port::Push, ConnectFailure::Unavailable).await
    })
    .await
}

async fn with_timeout(probing: impl Future<Output = Result<(), SessionFault>>) -> Connection {
    match timeout(probe_timeout(), probing).await {
        Ok(Ok(())) => Connection::Connected,
        Ok(Err(fault)) => fault.connection(),
        Err(_) => failed(ConnectFailure::NoAnswer),
    }
}

/// Checks the relay's key at one port. A close without a reply is reported as `silence`.
async fn probe_port(
    address: &RelayAddress,
    port: Port,
    silence: ConnectFailure,
) -> Result<(), SessionFault> {
    let timing = &Timing::default();
    let open = |peer| {
        Dialler::Network.open(timing, address, port, move |raw| async move {
            match port {
                Port::Receive => probe(timing, peer, raw).await,
                Port::Push => open_push(timing, peer, raw).await.map(drop),
            }
        })
    };
    let opened = in_either_dialect(*address.public_key(), Dialect::Sealpost, open).await;
    opened.map(drop).map_err(|fault| fault.or_silence(silence))
}

const fn failed(failure: ConnectFailure) -> Connection {
    Connection::Disconnected(Some(failure))
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::channel::{
        ExpectPushHello, ExpectReceiveHello, PUSH_HELLO_BYTES, RECEIVE_HELLO_BYTES,
    };
    use sealpost_protocol::key::NoiseSecret;
    use sealpost_protocol::version::{PREFIX_BYTES, Prefix};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;
    use crate::os::system_rng;

    /// Accepts one connection and replies to its hello with `answer(hello)`. Returns the port.
    async fn serve(answer: impl FnOnce(Vec<u8>) -> Vec<u8> + Send + 'static) -> u16 {
        serve_after(RECEIVE_HELLO_BYTES, answer).await
    }

    async fn serve_after(
        bytes: usize,
        answer: impl FnOnce(Vec<u8>) -> Vec<u8> + Send + 'static,
    ) -> u16 {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let port = listener.local_addr().unwrap().port();
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.unwrap();
            let mut hello = vec![0; PREFIX_BYTES + 2 + bytes];
            stream.read_exact(&mut hello).await.unwrap();
            stream.write_all(&answer(hello)).await.unwrap();
        });
        port
    }

    fn relay_answer(secret: NoiseSecret) -> impl FnOnce(Vec<u8>) -> Vec<u8> {
        move |hello| {
            let hello = hello.get(PREFIX_BYTES + 2..).unwrap();
            let expected =
                ExpectReceiveHello::with_prefix(Prefix::SEALPOST, &secret, &mut system_rng())
                    .unwrap();
            expected.handle_hello(hello).unwrap().1
        }
    }

    fn address(secret: &NoiseSecret, port: u16) -> RelayAddress {
        RelayAddress::new(secret.public(), "127.0.0.1", port, port).unwrap()
    }

    #[tokio::test]
    async fn probe_distinguishes_the_right_relay_from_other_servers() {
        let secret = NoiseSecret::from_bytes([7; 32]);
        let port = serve(relay_answer(secret.clone())).await;
        assert_eq!(
            probe_relay(&address(&secret, port)).await,
            Connection::Connected
        );

        let port = serve(relay_answer(NoiseSecret::from_bytes([8; 32]))).await;
        let connection = probe_relay(&address(&secret, port)).await;
        assert_eq!(connection, failed(ConnectFailure::WrongKey));

        let port = serve(|_| b"HTTP/1.1 400 Bad Request\r\n\r\n".to_vec()).await;
        let connection = probe_relay(&address(&secret, port)).await;
        assert_eq!(connection, failed(ConnectFailure::SomethingElse));

        let port = serve(|_| Vec::new()).await;
        let connection = probe_relay(&address(&secret, port)).await;
        assert_eq!(connection, failed(ConnectFailure::SomethingElse));
    }

    #[tokio::test]
    async fn endpoint_probe_fails_unless_both_ports_are_right() {
        let secret = NoiseSecret::from_bytes([7; 32]);
        let pushed = |secret: NoiseSecret| {
            move |hello: Vec<u8>| {
                let hello = hello.get(PREFIX_BYTES + 2..).unwrap();
                let expected =
                    ExpectPushHello::with_prefix(Prefix::SEALPOST, &secret, &mut system_rng())
                        .unwrap();
                expected.handle_hello(hello).unwrap().1
            }
        };
        let receive = serve(relay_answer(secret.clone())).await;
        let push = serve_after(PUSH_HELLO_BYTES, pushed(secret.clone())).await;
        let both = RelayAddress::new(secret.public(), "127.0.0.1", receive, push).unwrap();
        assert_eq!(probe_endpoints(&both).await, Connection::Connected);
        let receive = serve(relay_answer(secret.clone())).await;
        let other = serve(relay_answer(secret.clone())).await;
        let one = RelayAddress::new(secret.public(), "127.0.0.1", receive, other).unwrap();
        assert_ne!(probe_endpoints(&one).await, Connection::Connected);
    }

    #[tokio::test]
    async fn port_that_closes_silently_is_reported_as_unavailable() {
        let secret = NoiseSecret::from_bytes([7; 32]);
        let receive = serve(relay_answer(secret.clone())).await;
        let push = serve_after(PUSH_HELLO_BYTES, |_| Vec::new()).await;
        for (receive, push) in [(serve(|_| Vec::new()).await, 1), (receive, push)] {
            let full = RelayAddress::new(secret.public(), "127.0.0.1", receive, push).unwrap();
            let answer = probe_endpoints(&full).await;
            assert_eq!(answer, failed(ConnectFailure::Unavailable));
        }
    }

    #[tokio::test]
    async fn a_port_where_nothing_listens_is_refused() {
        let listener = TcpListener::bind(("127.0.0.1", 0)).await.unwrap();
        let port = listener.local_addr().unwrap().port();
        drop(listener);
        let secret = NoiseSecret::from_bytes([7; 32]);
        let connection = probe_relay(&address(&secret, port)).await;
        assert_eq!(connection, failed(ConnectFailure::Refused));
    }
}
