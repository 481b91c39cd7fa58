//! Opens a session over TCP or, where that fails, over WebSocket (`docs/wire/transport.md`).
//!
//! Strict firewalls drop packets or answer in the relay's place. So the second transport starts
//! while the first is still trying, and only a completed handshake counts.

use std::pin::pin;

use futures_util::future::{Either, select};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_local;
use sealpost_protocol::limit::{PUSH_SESSION_PATH, RECEIVE_SESSION_PATH};
use tokio::time::timeout;

use super::SessionFault;
use super::handshake::HandshakeFault;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::status::ConnectFailure;
use crate::net::dial::{Dialler, RawConnection};
use crate::net::timing::{FALLBACK_DELAY, FALLBACK_TIMEOUT, Timing};
use crate::net::vetting::Scope;
use crate::net::{self, Transport, websocket};

/// One of the two TCP ports on which a relay accepts Noise sessions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Port {
    Receive,
    Push,
}

impl Port {
    pub(crate) fn of(self, relay: &RelayAddress) -> u16 {
        match self {
            Self::Receive => relay.receive_port(),
            Self::Push => relay.push_port(),
        }
    }

    const fn path(self) -> &'static str {
        match self {
            Self::Receive => RECEIVE_SESSION_PATH,
            Self::Push => PUSH_SESSION_PATH,
        }
    }
}

impl Dialler {
    /// Connects to a port of `relay` and runs `handshake`, once for each transport that is tried.
    pub(crate) async fn open<T, F>(
        &self,
        timing: &Timing,
        relay: &RelayAddress,
        port: Port,
        handshake: impl Fn(RawConnection) -> F,
    ) -> Result<T, HandshakeFault>
    where
        F: Future<Output = Result<T, HandshakeFault>>,
    {
        let handshake = &handshake;
        let attempt = |transport| {
            Box::pin(async move {
                let raw = match self {
                    Self::Network => connect(timing, relay, port, transport).await?,
                    #[cfg(test)]
                    Self::Mock(mock) => mock()?,
                };
                handshake(raw).await
            })
        };
        if !(matches!(self, Self::Network) && has_fallback(relay)) {
            return attempt(Transport::Tcp).await;
        }
        let raced = race(net::preferred_transport(relay.host()), attempt).await;
        net::note_transport(relay.host(), raced.as_ref().ok().map(|won| won.0));
        raced.map(|(_, opened)| opened)
    }
}

/// Whether to try WebSocket too. It needs a TLS certificate, which a relay on a LAN doesn't have.
pub(crate) fn has_fallback(relay: &RelayAddress) -> bool {
    let host = relay.host();
    !(host == "localhost" || host.ends_with(".local") || relay.ip().is_some_and(is_local))
}

/// Connects to a port of `relay` by one transport.
pub(crate) async fn connect(
    timing: &Timing,
    relay: &RelayAddress,
    port: Port,
    transport: Transport,
) -> Result<RawConnection, ConnectFailure> {
    let connected = match transport {
        Transport::Tcp => {
            net::connect(timing, relay.host(), port.of(relay), Scope::of(relay)).await?
        }
        Transport::WebSocket => {
            // Port 443 may belong to anything, so its failures say nothing about the relay.
            let failure = ConnectFailure::NoAnswer;
            let url = RelayUrl::https_of_relay(relay).map_err(|_| failure)?;
            let opening = websocket::open_stream(&url, port.path(), None);
            let opened = timeout(net::with_allowance(timing.dial), opening).await;
            opened.ok().and_then(Result::ok).ok_or(failure)?
        }
    };
    Ok(connected.into())
}

/// Races both transports, giving `first` a head start. Returns the winner and its result.
async fn race<T, F>(
    first: Transport,
    attempt: impl Fn(Transport) -> F,
) -> Result<(Transport, T), HandshakeFault>
where
    F: Future<Output = Result<T, HandshakeFault>>,
{
    let second = match first {
        Transport::Tcp => Transport::WebSocket,
        Transport::WebSocket => Transport::Tcp,
    };
    let (mut leading, mut trailing) = (pin!(attempt(first)), pin!(attempt(second)));
    let early = match timeout(FALLBACK_DELAY, leading.as_mut()).await {
        Ok(result) => Either::Left(result),
        Err(_) => match select(leading.as_mut(), trailing.as_mut()).await {
            Either::Left((result, _)) => Either::Left(result),
            Either::Right((result, _)) => Either::Right(result),
        },
    };
    let (of_first, of_second) = match early {
        Either::Left(Ok(opened)) => return Ok((first, opened)),
        Either::Right(Ok(opened)) => return Ok((second, opened)),
        Either::Left(Err(fault)) if first == Transport::Tcp && is_relays_answer(fault) => {
            return Err(fault);
        }
        Either::Left(Err(fault)) => {
            match timeout(net::with_allowance(FALLBACK_TIMEOUT), trailing).await {
                Ok(Ok(opened)) => return Ok((second, opened)),
                Ok(Err(other)) => (fault, other),
                Err(_) => (fault, ConnectFailure::NoAnswer.into()),
            }
        }
        Either::Right(Err(other)) => match leading.await {
            Ok(opened) => return Ok((first, opened)),
            Err(fault) => (fault, other),
        },
    };
    let (tcp, web) = match first {
        Transport::Tcp => (of_first, of_second),
        Transport::WebSocket => (of_second, of_first),
    };
    // Port 443 may serve a different relay, so report its error only if TCP got no answer at all.
    match tcp == ConnectFailure::NoAnswer.into() {
        true => Err(web),
        false => Err(tcp),
    }
}

/// Whether `fault` proves that a relay answered, in which case another transport wouldn't help.
const fn is_relays_answer(fault: HandshakeFault) -> bool {
    matches!(
        fault,
        HandshakeFault::Known(
            SessionFault::Unsupported { .. } | SessionFault::Failed(ConnectFailure::WrongKey)
        )
    )
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use sealpost_protocol::key::NoisePublic;
    use tokio::time::{Instant, sleep};

    use super::ConnectFailure::{NoAnswer, Refused, SomethingElse, WrongKey};
    use super::Transport::{Tcp, WebSocket};
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn first_completed_handshake_wins_and_failures_are_reported_promptly() {
        // Each attempt is a pair of its duration in milliseconds and its result.
        let (works, dropped) = ((10, Ok(())), (10_000, Err(NoAnswer)));
        let fails = |failure| (10, Err(failure));
        for (first, tcp, web, expected, took_ms) in [
            (Tcp, works, works, Ok(Tcp), 10),
            (Tcp, dropped, works, Ok(WebSocket), 1_010),
            (Tcp, fails(Refused), works, Ok(WebSocket), 20),
            (Tcp, fails(SomethingElse), works, Ok(WebSocket), 20),
            (Tcp, (8_000, Ok(())), fails(NoAnswer), Ok(Tcp), 8_000),
            (Tcp, fails(WrongKey), works, Err(WrongKey), 10),
            (Tcp, fails(Refused), dropped, Err(Refused), 3_010),
            (Tcp, fails(Refused), fails(WrongKey), Err(Refused), 20),
            (Tcp, dropped, fails(WrongKey), Err(WrongKey), 10_000),
            (WebSocket, dropped, works, Ok(WebSocket), 10),
            (WebSocket, works, fails(NoAnswer), Ok(Tcp), 20),
            (WebSocket, works, dropped, Ok(Tcp), 1_010),
            (WebSocket, fails(Refused), fails(NoAnswer), Err(Refused), 20),
        ] {
            let begun = Instant::now();
            let attempt = |transport| async move {
                let (ms, result) = if transport == Tcp { tcp } else { web };
                sleep(Duration::from_millis(ms)).await;
                result.map_err(HandshakeFault::from)
            };
            let won = race(first, attempt).await.map(|(transport, ())| transport);
            let expected = (expected.map_err(HandshakeFault::from), took_ms);
            assert_eq!(
                (won, begun.elapsed().as_millis()),
                expected,
                "{tcp:?} {web:?}"
            );
        }
    }

    #[test]
    fn local_relays_are_not_tried_on_port_443() {
        for (host, expected) in [
            ("relay.example", true),
            ("203.0.113.9", true),
            ("192.168.1.7", false),
            ("attic.local", false),
            ("localhost", false),
        ] {
            let relay = RelayAddress::new(NoisePublic::from_bytes([7; 32]), host, 1, 2).unwrap();
            assert_eq!(has_fallback(&relay), expected, "{host}");
        }
    }
}
