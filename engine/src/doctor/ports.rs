//! Resolves the relay's host, connects to its two ports, and records what the OS reports.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use sealpost_protocol::address::RelayAddress;
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::{PortFact, at_port, neighbour};
use crate::core::discovery::diagnosis::{
    InterfaceLook, Neighbour, NetworkFacts, Place, System, most_telling,
};
use crate::core::status::ConnectFailure;
use crate::core::timing::{RELAY_TEST_PORT_MS, RELAY_TEST_STEP_MS};
use crate::net::Transport;
use crate::net::dial::{RawConnection, look_up, reach};
use crate::net::monitor::source_to;
use crate::net::session::fallback::{self, Port};
use crate::net::timing::Timing;
use crate::net::vetting::Scope;

/// How the test reaches the relay's ports.
pub(super) enum Target {
    /// At these addresses; none if the name isn't known.
    Direct(Vec<SocketAddr>),
    /// As a session does, through a proxy or over WebSocket.
    Indirect(Transport),
}

impl Default for Target {
    fn default() -> Self {
        Self::Direct(Vec::new())
    }
}

impl Target {
    pub(super) const fn is_unresolved(&self) -> bool {
        matches!(self, Self::Direct(addresses) if addresses.is_empty())
    }

    pub(super) async fn connect(
        &self,
        timing: &Timing,
        relay: &RelayAddress,
        port: Port,
    ) -> Result<RawConnection, ConnectFailure> {
        match self {
            Self::Direct(addresses) => {
                let addresses = at_port(addresses, port.of(relay));
                reach(timing, addresses).await.map(RawConnection::from)
            }
            Self::Indirect(transport) => fallback::connect(timing, relay, port, *transport).await,
        }
    }
}

/// The results of resolving the host and connecting to both ports.
#[derive(Default)]
pub(super) struct PortsProbe {
    pub(super) target: Target,
    pub(super) look_up_took: Duration,
    pub(super) receive: Option<RawConnection>,
    pub(super) receive_fact: PortFact,
    pub(super) receive_took: Duration,
    /// With when it was connected: a relay waits only so long for what comes.
    pub(super) push: Option<(RawConnection, Instant)>,
    pub(super) push_fact: PortFact,
    pub(super) push_took: Duration,
    pub(super) network: NetworkFacts,
}

/// Looks the host up and connects to both ports at once.
pub(super) async fn probe(relay: RelayAddress) -> PortsProbe {
    let begun = Instant::now();
    let found = look_up(relay.host(), relay.receive_port(), Scope::of(&relay));
    let found = timeout(Duration::from_millis(RELAY_TEST_STEP_MS), found).await;
    let addresses = found.ok().and_then(Result::ok).unwrap_or_default();
    let look_up_took = begun.elapsed();
    if addresses.is_empty() {
        return PortsProbe {
            look_up_took,
            network: inspect_network(None),
            ..PortsProbe::default()
        };
    }
    let receive = connect(at_port(&addresses, relay.receive_port()));
    let push = connect(at_port(&addresses, relay.push_port()));
    let (receive, push) = tokio::join!(receive, push);
    // Diagnose the network for the receive port's address if that port failed, else the push
    // port's.
    let judged = if receive.fact == PortFact::Open {
        push.address
    } else {
        receive.address
    };
    let mut network = inspect_network(judged);
    network.neighbour = receive.neighbour.unwrap_or(network.neighbour);
    PortsProbe {
        target: Target::Direct(addresses),
        look_up_took,
        receive: receive.stream.map(Into::into),
        receive_fact: receive.fact,
        receive_took: receive.took,
        push: push.stream.map(|stream| (stream.into(), Instant::now())),
        push_fact: push.fact,
        push_took: push.took,
        network,
    }
}

/// What came of connecting.
struct Connected {
    stream: Option<TcpStream>,
    /// The address that this was found at.
    address: Option<IpAddr>,
    fact: PortFact,
    /// What an error showed of the other computer.
    neighbour: Option<Neighbour>,
    took: Duration,
}

/// Connects to all of these at once and takes the first that answers; of several failures, the
/// one that says most counts.
async fn connect(addresses: Vec<SocketAddr>) -> Connected {
    let begun = Instant::now();
    // Until they say something they are silent.
    let silent = addresses.iter().map(|one| (one.ip(), PortFact::Silent));
    let mut facts: Vec<(IpAddr, PortFact)> = silent.collect();
    let mut tries = JoinSet::new();
    for address in addresses {
        tries.spawn(async move { (address.ip(), TcpStream::connect(address).await) });
    }
    let mut neighbour = None;
    let reached = async {
        while let Some(tried) = tries.join_next().await {
            match tried {
                Ok((address, Ok(stream))) => return Some((address, stream)),
                Ok((address, Err(error))) => {
                    let (errno, took) = (error.raw_os_error(), begun.elapsed());
                    neighbour = neighbour.or(Neighbour::of_error(System::here(), errno, took));
                    let has_route = source_to(address).is_some();
                    let fact = of_error(&error, address, System::here(), has_route);
                    let known = facts.iter_mut().filter(|known| known.0 == address);
                    known.for_each(|known| known.1 = fact);
                }
                Err(_) => {}
            }
        }
        None
    };
    let reached = timeout(Duration::from_millis(RELAY_TEST_PORT_MS), reached).await;
    let took = begun.elapsed();
    if let Ok(Some((address, stream))) = reached {
        // Small frames must not wait for each other.
        drop(stream.set_nodelay(true));
        return Connected {
            stream: Some(stream),
            address: Some(address),
            fact: PortFact::Open,
            neighbour: None,
            took,
        };
    }
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let looks: Vec<InterfaceLook<'_>> = interfaces.iter().map(look_of).collect();
    let (address, fact) = most_telling(&facts, &looks).unzip();
    Connected {
        stream: None,
        address,
        fact: fact.unwrap_or_default(),
        neighbour,
        took,
    }
}

/// What an error of connecting to `address` says; `has_route` where the system knows a way there.
fn of_error(error: &io::Error, address: IpAddr, system: System, has_route: bool) -> PortFact {
    match error.kind() {
        io::ErrorKind::ConnectionRefused | io::ErrorKind::ConnectionReset => PortFact::Refused,
        io::ErrorKind::HostUnreachable => PortFact::Unreachable,
        // There is a way, and somebody on it answered so.
        io::ErrorKind::NetworkUnreachable if has_route => PortFact::Unreachable,
        io::ErrorKind::NetworkUnreachable
        | io::ErrorKind::NetworkDown
        | io::ErrorKind::AddrNotAvailable => PortFact::NoWay,
        io::ErrorKind::PermissionDenied if is_turned_away(error, address, system, has_route) => {
            PortFact::Unreachable
        }
        io::ErrorKind::PermissionDenied => PortFact::Forbidden,
        _ if is_host_down(error, system) => PortFact::Unreachable,
        _ => PortFact::Silent,
    }
}

/// Whether what the system calls a missing right is the answer of a firewall elsewhere: Linux
/// says so of IPv6, in which "administratively prohibited" is another answer than "unreachable".
fn is_turned_away(error: &io::Error, address: IpAddr, system: System, has_route: bool) -> bool {
    const NO_ACCESS: i32 = 13;
    system == System::Linux
        && has_route
        && address.is_ipv6()
        && error.raw_os_error() == Some(NO_ACCESS)
}

/// Whether the system says that the computer is down, which has no kind of its own.
fn is_host_down(error: &io::Error, system: System) -> bool {
    let number = match system {
        System::Linux => 112,
        System::Mac => 64,
        System::Windows => 10_064,
        System::Other => return false,
    };
    error.raw_os_error() == Some(number)
}

/// The network around this computer, as seen on the way to an address. Nothing is sent.
pub(super) fn inspect_network(target: Option<IpAddr>) -> NetworkFacts {
    let Ok(interfaces) = if_addrs::get_if_addrs() else {
        return NetworkFacts::default();
    };
    let looks: Vec<InterfaceLook<'_>> = interfaces.iter().map(look_of).collect();
    let source = target.and_then(source_to);
    let facts = NetworkFacts::of(&looks, target, source);
    let neighbour = target.filter(|_| facts.place == Place::SameNetwork);
    NetworkFacts {
        neighbour: neighbour.map_or_else(Default::default, neighbour::of),
        ..facts
    }
}

fn look_of(interface: &if_addrs::Interface) -> InterfaceLook<'_> {
    let prefix = match &interface.addr {
        if_addrs::IfAddr::V4(address) => address.prefixlen,
        if_addrs::IfAddr::V6(address) => address.prefixlen,
    };
    InterfaceLook {
        name: &interface.name,
        address: interface.ip(),
        prefix,
        is_point_to_point: interface.is_p2p(),
        is_up: interface.is_oper_up(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_says_who_turned_the_connection_away() {
        use PortFact::{Forbidden, NoWay, Refused, Silent, Unreachable};
        let four: IpAddr = [192, 168, 1, 7].into();
        let (linux, mac, windows) = (System::Linux, System::Mac, System::Windows);
        let of_kind =
            |kind: io::ErrorKind, has_route| of_error(&kind.into(), four, linux, has_route);
        for (kind, with_way, without) in [
            (io::ErrorKind::ConnectionRefused, Refused, Refused),
            (io::ErrorKind::ConnectionReset, Refused, Refused),
            (io::ErrorKind::HostUnreachable, Unreachable, Unreachable),
            (io::ErrorKind::NetworkUnreachable, Unreachable, NoWay),
            (io::ErrorKind::AddrNotAvailable, NoWay, NoWay),
            (io::ErrorKind::PermissionDenied, Forbidden, Forbidden),
            (io::ErrorKind::TimedOut, Silent, Silent),
        ] {
            assert_eq!(of_kind(kind, true), with_way, "{kind:?}");
            assert_eq!(of_kind(kind, false), without, "{kind:?}");
        }
        // A computer that is down, by the numbers of each system.
        for (number, system) in [(112, linux), (64, mac), (10_064, windows)] {
            let error = io::Error::from_raw_os_error(number);
            assert_eq!(of_error(&error, four, system, true), Unreachable);
            assert_eq!(of_error(&error, four, System::Other, true), Silent);
        }
    }

    /// The numbers of Linux, which only Linux gives their kinds.
    #[cfg(target_os = "linux")]
    #[test]
    fn a_firewall_that_prohibits_in_ipv6_is_none_of_this_computer() {
        use PortFact::{Forbidden, Unreachable};
        let (no_access, not_permitted) = (13, 1);
        let four: IpAddr = [192, 168, 1, 7].into();
        let six: IpAddr = std::net::Ipv6Addr::LOCALHOST.into();
        for (number, address, has_route, fact) in [
            (no_access, six, true, Unreachable),
            // A route that prohibits.
            (no_access, six, false, Forbidden),
            (no_access, four, true, Forbidden),
            (not_permitted, six, true, Forbidden),
        ] {
            let error = io::Error::from_raw_os_error(number);
            let found = of_error(&error, address, System::Linux, has_route);
            assert_eq!(found, fact, "{number} {address} {has_route}");
        }
    }
}
