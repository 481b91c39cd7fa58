//! Reads this computer's addresses. [`sealpost_protocol::interface`] decides which are useful.

use std::net::{IpAddr, SocketAddr, UdpSocket};

use sealpost_protocol::interface::{DEFAULT_ROUTE_PROBES, InterfaceFact, choices};

/// An address at which other devices may reach this computer.
#[derive(Clone, PartialEq, Eq)]
pub struct OwnAddress {
    /// What the system calls its interface.
    pub interface: String,
    /// The address.
    pub address: IpAddr,
    /// Whether only the members of a VPN reach it.
    pub is_tunnel: bool,
}

impl OwnAddress {
    /// An address of an interface.
    #[must_use]
    pub fn new(interface: &str, address: IpAddr, is_tunnel: bool) -> Self {
        Self {
            interface: interface.to_owned(),
            address,
            is_tunnel,
        }
    }
}

/// This computer's addresses, best first. Those of tunnels come last.
#[must_use]
pub fn own_addresses() -> Vec<OwnAddress> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let sources: Vec<IpAddr> = DEFAULT_ROUTE_PROBES
        .into_iter()
        .filter_map(source)
        .collect();
    choices(interfaces.iter().map(fact), &sources)
        .iter()
        .map(|one| OwnAddress::new(one.name, one.address, one.is_tunnel()))
        .collect()
}

/// The addresses at which other devices of the network reach this computer, best first. Empty
/// without a network.
#[must_use]
pub fn reachable_addresses() -> Vec<IpAddr> {
    let addresses = own_addresses().into_iter().filter(|one| !one.is_tunnel);
    addresses.map(|one| one.address).collect()
}

pub(crate) fn fact(interface: &if_addrs::Interface) -> InterfaceFact<'_> {
    InterfaceFact {
        name: &interface.name,
        address: interface.ip(),
        is_point_to_point: interface.is_p2p(),
        is_up: interface.is_oper_up(),
    }
}

/// The address from which the system would send to `target`. Nothing is sent.
fn source(target: SocketAddr) -> Option<IpAddr> {
    let any = if target.is_ipv4() {
        "0.0.0.0:0"
    } else {
        "[::]:0"
    };
    let socket = UdpSocket::bind(any).ok()?;
    socket.connect(target).ok()?;
    Some(socket.local_addr().ok()?.ip())
}
