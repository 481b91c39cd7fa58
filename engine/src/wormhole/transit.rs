//! The connection that carries a wormhole's files (`docs/wire/wormhole-files.md`).
//!
//! Each side listens, and dials the other's hints and the transit relays. The first connection that
//! completes its handshake at the sender wins, and all others are closed.

mod connection;
mod routes;
#[cfg(test)]
mod tests;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt as _, StreamExt as _};
use rand_core::Rng as _;
use sealpost_protocol::interface::is_loopback_host;
use sealpost_protocol::limit::{TRANSIT_DIRECT_HINTS_MAX, TRANSIT_RELAY_HINTS_MAX};
use sealpost_protocol::wormhole::hints::{Endpoint, Hints};
use sealpost_protocol::wormhole::transit::{CHOSEN, PAIRED, Role, TransitKey};
use tokio::io::AsyncReadExt as _;
use tokio::time::{sleep, timeout};

pub(crate) use self::connection::Connection;
use self::connection::write;
use self::routes::{Route, routes};
use crate::net::listener::Listener;
use crate::net::timing::{
    TRANSIT_ACCEPT_RETRY, TRANSIT_CONNECT_TIMEOUT, TRANSIT_HANDSHAKE_TIMEOUT,
    TRANSIT_HANDSHAKES_MAX, Timing,
};
use crate::net::vetting::Scope;
use crate::net::{self, Stream, monitor};
use crate::os::system_rng;

/// Why a transit connection failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TransitError {
    /// No connection completed its handshake.
    Unreachable,
    /// The connection was closed, or was idle for too long.
    Broken,
    /// A record or the acknowledgement is invalid.
    Damaged,
    /// The recipient acknowledged other bytes than were sent.
    WrongDigest,
}

/// The addresses on which to listen. Loopback is used only by a computer without a network.
pub(crate) fn own_addresses() -> Vec<IpAddr> {
    let mut interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    interfaces.retain(|one| one.is_oper_up() && Scope::Routable.allows(one.ip()));
    if interfaces.is_empty() {
        return vec![Ipv4Addr::LOCALHOST.into()];
    }
    interfaces.sort_by_key(|one| !monitor::fact(one).is_uplink());
    interfaces.truncate(TRANSIT_DIRECT_HINTS_MAX);
    interfaces.iter().map(if_addrs::Interface::ip).collect()
}

/// One side of a transfer, before it is connected.
pub(crate) struct Transit {
    role: Role,
    key: TransitKey,
    /// Identifies this side to transit relays.
    side: u64,
    relay: Option<Endpoint>,
    listeners: Vec<Listener>,
}

/// A connection on which the other side has proved the key.
struct Candidate {
    stream: Box<dyn Stream>,
    is_relayed: bool,
}

impl Transit {
    /// Listens on `addresses`. With none, or with a proxy, only transit relays are used.
    pub(crate) fn open(
        role: Role,
        key: TransitKey,
        relay: Option<Endpoint>,
        addresses: &[IpAddr],
    ) -> Self {
        let listeners = addresses.iter().copied().filter_map(Listener::bind);
        Self {
            role,
            key,
            side: system_rng().next_u64(),
            relay,
            listeners: listeners.collect(),
        }
    }

    /// The hints to send to the other side.
    pub(crate) fn hints(&self) -> Hints {
        let direct = self.listeners.iter().map(|one| one.address.into());
        let relays = self.relay.iter().cloned().chain(self.relay_aliases());
        let relays = relays.take(TRANSIT_RELAY_HINTS_MAX);
        Hints::new(direct.collect(), relays.collect())
    }

    /// If the transit relay is on this computer, the addresses at which others reach it. Other
    /// clients don't learn of it from the mailbox server.
    fn relay_aliases(&self) -> impl Iterator<Item = Endpoint> {
        let is_here = |relay: &&Endpoint| is_loopback_host(relay.host());
        let port = self.relay.as_ref().filter(is_here).map(Endpoint::port);
        let addresses = self.listeners.iter().map(|one| one.address.ip());
        addresses
            .filter(|ip| !ip.is_loopback())
            .filter_map(move |ip| Some(SocketAddr::new(ip, port?).into()))
    }

    /// Connects to the other side, once the offer is accepted. `scope` is that of the mailbox
    /// server, and applies to this side's own transit relay.
    pub(crate) async fn connect(
        self,
        theirs: &Hints,
        scope: Scope,
    ) -> Result<Connection, TransitError> {
        let winner = timeout(TRANSIT_CONNECT_TIMEOUT, self.race(theirs, scope)).await;
        let mut winner = winner.ok().flatten().ok_or(TransitError::Unreachable)?;
        if self.role == Role::Sender {
            write(&mut winner.stream, CHOSEN).await?;
        }
        Ok(Connection::new(winner, self.key.into_cipher(self.role)))
    }

    async fn race(&self, theirs: &Hints, scope: Scope) -> Option<Candidate> {
        let has_proxy = net::proxy_in_use().is_some();
        let mut attempts = FuturesUnordered::new();
        for route in routes(&self.hints(), scope, theirs, has_proxy) {
            attempts.push(self.dial(route).boxed());
        }
        if theirs.connects_directly {
            for listener in &self.listeners {
                attempts.push(self.accept(listener).map(Some).boxed());
            }
        }
        loop {
            if let Some(candidate) = attempts.next().await? {
                return Some(candidate);
            }
        }
    }

    async fn dial(&self, route: Route) -> Option<Candidate> {
        sleep(route.delay).await;
        let (host, port) = (route.endpoint.host(), route.endpoint.port());
        let connected = net::connect(&Timing::default(), host, port, route.scope).await;
        let mut stream = connected.ok()?.stream;
        if route.is_relayed {
            let request = self.key.relay_handshake(self.side);
            write(&mut stream, &request).await.ok()?;
            expect(&mut stream, PAIRED).await?;
        }
        self.handshake(stream, route.is_relayed).await
    }

    /// Anybody can connect to the listener, so handshakes are bounded in number and time.
    async fn accept(&self, listener: &Listener) -> Candidate {
        let mut handshakes = FuturesUnordered::new();
        loop {
            let has_room = handshakes.len() < TRANSIT_HANDSHAKES_MAX;
            tokio::select! {
                accepted = listener.accept(), if has_room => match accepted {
                    Ok(stream) => {
                        let handshake = self.handshake(stream, false);
                        handshakes.push(timeout(TRANSIT_HANDSHAKE_TIMEOUT, handshake));
                    }
                    Err(_) => sleep(TRANSIT_ACCEPT_RETRY).await,
                },
                Some(ended) = handshakes.next() => {
                    if let Ok(Some(candidate)) = ended {
                        return candidate;
                    }
                }
            }
        }
    }

    async fn handshake(&self, mut stream: Box<dyn Stream>, is_relayed: bool) -> Option<Candidate> {
        write(&mut stream, &self.key.handshake(self.role))
            .await
            .ok()?;
        expect(&mut stream, &self.key.handshake(self.role.other())).await?;
        if self.role == Role::Receiver {
            expect(&mut stream, CHOSEN).await?;
        }
        Some(Candidate { stream, is_relayed })
    }
}

/// Reads as many bytes as `expected` has, and returns `None` unless they are the same.
async fn expect(stream: &mut Box<dyn Stream>, expected: &[u8]) -> Option<()> {
    let mut received = vec![0; expected.len()];
    stream.read_exact(&mut received).await.ok()?;
    (received == expected).then_some(())
}
