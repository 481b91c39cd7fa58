//! Checks the relay addresses that other members send.
//!
//! Such an address must not lead to a host in this computer's networks. A name can resolve
//! differently each time, so one check isn't enough: the address is marked as
//! [`RelayAddress::public_only`], and every connection to it applies its [`Scope`] again.

use std::net::IpAddr;

use if_addrs::{IfAddr, Interface};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_routable;
use tokio::time::timeout;

use super::dial::look_up;
use super::monitor::fact;
use super::probe::probe_relay;
use super::timing::probe_timeout;
use super::{is_proxied, proxy_in_use};
use crate::core::discovery::finding::{OwnNetwork, is_outside};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::group::relays::LocalNetworks;
use crate::core::status::{ConnectFailure, Connection};

/// The hosts to which a connection may lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Scope {
    Any,
    /// Public and private addresses, but no loopback or link-local ones.
    Routable,
    /// Public addresses that are in none of this computer's present networks, tunnels included.
    Public,
}

impl Scope {
    pub(crate) const fn of(relay: &RelayAddress) -> Self {
        if relay.is_public_only() {
            Self::Public
        } else {
            Self::Any
        }
    }

    pub(crate) const fn of_url(url: &RelayUrl) -> Self {
        if url.is_public_only() {
            Self::Public
        } else {
            Self::Any
        }
    }

    pub(crate) fn allows(self, ip: IpAddr) -> bool {
        match self {
            Self::Any => true,
            Self::Routable => is_routable(ip),
            Self::Public => is_outside(ip, &own_networks(|_| true)),
        }
    }

    /// Whether `host` is known to be in scope without resolving it, which is a proxy's job.
    pub(crate) fn allows_unresolved(self, host: &str) -> bool {
        self == Self::Any || host.parse().is_ok_and(|ip| self.allows(ip))
    }
}

/// Why a received address can't be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum VetError {
    /// The address isn't public, or it is a name that only the proxy can resolve.
    NeedsApproval,
    /// The relay hasn't proved its key there. A later attempt may succeed.
    Unreachable(Connection),
}

/// Checks that `received` is public, and that the relay proves its key there to a throwaway key.
/// Returns the address to dial from then on. Takes a few seconds at most.
pub(crate) async fn vet(received: &RelayAddress) -> Result<RelayAddress, VetError> {
    let unreachable = |failure| VetError::Unreachable(Connection::Disconnected(Some(failure)));
    if !is_known_to_be_public(received).await.map_err(unreachable)? {
        return Err(VetError::NeedsApproval);
    }
    let address = received.clone().public_only();
    match probe_relay(&address).await {
        Connection::Connected => Ok(address),
        failure => Err(VetError::Unreachable(failure)),
    }
}

async fn is_known_to_be_public(relay: &RelayAddress) -> Result<bool, ConnectFailure> {
    // A DNS query would reveal what the proxy is meant to hide.
    if relay.ip().is_some() || is_proxied(relay.host()) {
        return Ok(Scope::Public.allows_unresolved(relay.host()));
    }
    let resolving = look_up(relay.host(), relay.receive_port(), Scope::Any);
    let found = timeout(probe_timeout(), resolving).await;
    let found = found.map_err(|_| ConnectFailure::NoAnswer)??;
    Ok(found
        .iter()
        .any(|address| Scope::Public.allows(address.ip())))
}

/// Reads what this computer is connected to.
pub(crate) fn local_networks() -> LocalNetworks {
    let all = if_addrs::get_if_addrs().unwrap_or_default();
    LocalNetworks {
        networks: networks_of(&all, |one| !fact(one).is_tunnel()),
        tunnels: networks_of(&all, |one| fact(one).is_tunnel() && fact(one).is_uplink()),
        is_proxied: proxy_in_use().is_some(),
    }
}

/// The networks of this computer's chosen interfaces.
pub(crate) fn own_networks(is_chosen: fn(&Interface) -> bool) -> Vec<OwnNetwork> {
    networks_of(&if_addrs::get_if_addrs().unwrap_or_default(), is_chosen)
}

fn networks_of(interfaces: &[Interface], is_chosen: fn(&Interface) -> bool) -> Vec<OwnNetwork> {
    let chosen = interfaces.iter().filter(|one| is_chosen(one));
    let networks = chosen.map(|one| OwnNetwork {
        address: one.ip(),
        prefix: match &one.addr {
            IfAddr::V4(address) => address.prefixlen,
            IfAddr::V6(address) => address.prefixlen,
        },
    });
    networks.collect()
}

#[cfg(test)]
mod tests {
    use std::io::ErrorKind;
    use std::net::TcpListener;

    use sealpost_protocol::key::NoisePublic;

    use super::*;
    use crate::net::probe::probe_endpoints;

    #[tokio::test]
    async fn received_address_of_this_computer_needs_approval_and_is_never_dialled() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        listener.set_nonblocking(true).unwrap();
        let (key, port) = (
            NoisePublic::from_bytes([7; 32]),
            listener.local_addr().unwrap().port(),
        );
        for host in ["127.0.0.1", "::ffff:127.0.0.1", "localhost"] {
            let address = RelayAddress::new(key, host, port, port).unwrap();
            assert_eq!(vet(&address).await, Err(VetError::NeedsApproval), "{host}");
            // The same holds for a name that was public when it was vetted.
            let refused = Connection::Disconnected(Some(ConnectFailure::NameNotFound));
            assert_eq!(
                probe_endpoints(&address.public_only()).await,
                refused,
                "{host}"
            );
        }
        assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    }

    #[test]
    fn websocket_fallback_keeps_the_scope() {
        let key = NoisePublic::from_bytes([7; 32]);
        let address = RelayAddress::new(key, "relay.example", 1, 2).unwrap();
        let scope = |address| Scope::of_url(&RelayUrl::https_of_relay(&address).unwrap());
        assert_eq!(scope(address.clone()), Scope::Any);
        assert_eq!(scope(address.public_only()), Scope::Public);
    }

    #[test]
    fn proxy_is_given_only_public_ip_addresses() {
        for host in [
            "relay.example",
            "0x7f000001",
            "10.0.0.7",
            "100.64.0.1",
            "fe80::7%eth0",
        ] {
            assert!(!Scope::Public.allows_unresolved(host), "{host}");
            assert!(Scope::Any.allows_unresolved(host), "{host}");
        }
        assert!(Scope::Public.allows_unresolved("2001:db8:2::1"));
    }
}
