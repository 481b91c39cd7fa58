//! Classifies this computer's network interfaces, which the caller supplies as a list.
//!
//! The result determines which addresses a relay announces, displays and puts into invitations, and
//! when the computer counts as having joined or left a network.
//!
//! Container, virtual machine, tunnel, VPN and point-to-point interfaces are not advertised.
//! Devices on the local network can't reach them, and an announcement there would reach outsiders.
//! The user may still choose a tunnel explicitly. Tunnels and modems do count as network
//! connections, because one may be the only route to a relay.

use core::cmp::Reverse;
use core::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

/// Documentation addresses (RFC 5737, RFC 3849), for asking the system about its default routes.
pub const DEFAULT_ROUTE_PROBES: [SocketAddr; 2] = [
    SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 9),
    SocketAddr::new(
        IpAddr::V6(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1)),
        9,
    ),
];

/// The beginnings of the names, in lower case, of interfaces that lead to nobody outside of this
/// computer, or nowhere that a relay is.
const INNER_PREFIXES: [&str; 29] = [
    "anpi",
    "awdl",
    "bridge1",
    "cali",
    "cilium",
    "cni",
    "docker",
    "dummy",
    "flannel",
    "hyper-v",
    "ifb",
    "kube",
    "llw",
    "lxc",
    "lxd",
    "mpqemubr",
    "ovs",
    "podman",
    "vboxnet",
    "veth",
    "vethernet",
    "virbr",
    "virtualbox",
    "vmenet",
    "vmnet",
    "vmware",
    "vnet",
    "vxlan",
    "wsl",
];

/// The same of tunnels, private networks and modems, which lead somewhere else.
const TUNNEL_PREFIXES: [&str; 16] = [
    "gif",
    "gpd",
    "gre",
    "ham",
    "ipsec",
    "nordlynx",
    "ppp",
    "proton",
    "sit",
    "stf",
    "tailscale",
    "tap",
    "tun",
    "utun",
    "wg",
    "zt",
];

/// What the names of tunnels contain on Windows.
const TUNNEL_WORDS: [&str; 6] = ["vpn", "wireguard", "wintun", "zerotier", "mullvad", "warp"];

/// The fewest hexadecimal digits that count as a container network's id. Docker uses twelve.
const CONTAINER_ID_DIGITS_MIN: usize = 6;

/// One address of one interface.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InterfaceFact<'a> {
    /// What the system calls the interface.
    pub name: &'a str,
    /// The address.
    pub address: IpAddr,
    /// Whether the interface leads to one other computer only.
    pub is_point_to_point: bool,
    /// Whether it is switched on and connected.
    pub is_up: bool,
}

impl InterfaceFact<'_> {
    /// Whether the interface is one of the local network, whatever its addresses are.
    #[must_use]
    pub fn is_of_network(&self) -> bool {
        self.is_up && !self.address.is_loopback() && !self.is_inner() && !self.is_tunnel()
    }

    /// Whether the interface is that of a VPN or a modem.
    #[must_use]
    pub fn is_tunnel(&self) -> bool {
        let name = self.name.to_lowercase();
        self.is_point_to_point
            || has_prefix(&name, &TUNNEL_PREFIXES)
            || TUNNEL_WORDS.iter().any(|word| name.contains(word))
    }

    /// Whether a way to a relay may begin here: by a network, a tunnel or a modem. A tunnel that
    /// knows nobody yet has an address of its own link alone, and so have many that systems
    /// open for themselves.
    #[must_use]
    pub fn is_uplink(&self) -> bool {
        let leads_nowhere = self.is_tunnel() && is_link_local(self.address);
        self.is_up && !self.address.is_loopback() && !self.is_inner() && !leads_nowhere
    }

    /// Whether the interface leads only to containers or virtual machines.
    fn is_inner(&self) -> bool {
        // A Hyper-V switch that is bridged to the real network has any name that its owner chose.
        // On the others, this computer is the gateway.
        let name = self.name.to_lowercase();
        let is_external_switch = name.starts_with("vethernet (")
            && !name.contains("wsl")
            && self.address.is_ipv4()
            && !is_link_local(self.address)
            && !looks_like_gateway(self.address);
        (has_prefix(&name, &INNER_PREFIXES) && !is_external_switch) || is_container_bridge(&name)
    }
}

/// Whether a name is that of Docker's bridges, `br-` and a network's id, or of OpenStack's inner
/// ones. A bridge that a person or OpenWrt has named, such as `br-lan`, is a real network.
fn is_container_bridge(name: &str) -> bool {
    let is_id = |id: &str| {
        id.len() >= CONTAINER_ID_DIGITS_MIN && id.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    matches!(name, "br-int" | "br-tun") || name.strip_prefix("br-").is_some_and(is_id)
}

/// The addresses at which other devices reach this computer, best first, each once. Empty
/// without a network. [`choices`] also considers the default route.
#[must_use]
pub fn reachable<'a>(facts: impl IntoIterator<Item = InterfaceFact<'a>>) -> Vec<IpAddr> {
    let of_network = choices(facts, &[])
        .into_iter()
        .filter(|fact| !fact.is_tunnel());
    of_network.map(|fact| fact.address).collect()
}

/// The addresses that a user can give to other devices, best first, each once.
///
/// `default_sources` are the addresses from which the default routes leave. Their interface comes
/// first whatever its name is, unless it is a tunnel. Tunnels come last.
#[must_use]
pub fn choices<'a>(
    facts: impl IntoIterator<Item = InterfaceFact<'a>>,
    default_sources: &[IpAddr],
) -> Vec<InterfaceFact<'a>> {
    let mut facts: Vec<InterfaceFact<'a>> = facts.into_iter().collect();
    let is_source = |fact: &InterfaceFact<'_>| default_sources.contains(&fact.address);
    let sources = facts.iter().filter(|fact| is_source(fact));
    let defaults: Vec<&str> = sources.map(|fact| fact.name).collect();
    let is_default = |fact: &InterfaceFact<'_>| defaults.contains(&fact.name);
    facts.retain(|fact| {
        fact.is_up && Rank::of(fact.address).is_some() && (is_default(fact) || !fact.is_inner())
    });
    facts.sort_by_key(|fact| {
        let address = fact.address;
        (
            fact.is_tunnel(),
            // Phones and routers handle IPv4 best.
            address.is_ipv6(),
            Reverse(address.is_ipv4() && is_source(fact)),
            Reverse(is_default(fact)),
            Rank::of(address),
            looks_like_gateway(address),
            address,
        )
    });
    facts.dedup_by_key(|fact| fact.address);
    facts
}

/// Whether an address is in the range that providers use behind carrier-grade NAT, and Tailscale
/// for its devices (RFC 6598).
#[must_use]
pub const fn is_shared(address: IpAddr) -> bool {
    matches!(address, IpAddr::V4(address) if matches!(address.octets(), [100, 64..128, ..]))
}

/// Whether a host name or address leads only to the computer on which it is used.
#[must_use]
pub fn is_loopback_host(host: &str) -> bool {
    host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
}

/// Whether devices anywhere on the internet could reach an address.
#[must_use]
pub const fn is_public(address: IpAddr) -> bool {
    let is_reserved = match address {
        // The second pattern is the range of DS-Lite and 464XLAT (RFC 7335).
        IpAddr::V4(address) => matches!(address.octets(), [0 | 224.., ..] | [192, 0, 0, _]),
        IpAddr::V6(address) => address.segments()[0] >> 13 != 1,
    };
    !(is_reserved || is_local(address) || is_shared(address))
}

/// Whether an address leads to one computer across routers, on the internet or in a private
/// network. Loopback, link-local, multicast and reserved addresses don't.
#[must_use]
pub const fn is_routable(address: IpAddr) -> bool {
    let is_private = is_local(address) && !address.is_loopback() && !is_link_local(address);
    is_public(address) || is_shared(address) || is_private
}

/// Host-only adapters give this computer the first address of their network. Windows names them
/// like real ones, such as "Ethernet 2".
const fn looks_like_gateway(address: IpAddr) -> bool {
    matches!(address, IpAddr::V4(address) if matches!(address.octets(), [.., 1]))
}

/// Whether an address means the same computer only within one network: another device there
/// has it in a year, and elsewhere it leads to somebody else.
#[must_use]
pub const fn is_local(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => {
            address.is_private() || address.is_link_local() || address.is_loopback()
        }
        IpAddr::V6(address) => {
            address.is_unique_local() || address.is_unicast_link_local() || address.is_loopback()
        }
    }
}

const fn is_link_local(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(address) => address.is_link_local(),
        IpAddr::V6(address) => address.is_unicast_link_local(),
    }
}

fn has_prefix(interface: &str, prefixes: &[&str]) -> bool {
    let name = interface.to_lowercase();
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}

/// How good an address is in an invitation, best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Private,
    Public,
    UniqueLocal,
    Global,
}

impl Rank {
    /// The rank of an address; nothing for one that only this computer or this link knows.
    const fn of(address: IpAddr) -> Option<Self> {
        match address {
            IpAddr::V4(address) => Self::of_v4(address),
            IpAddr::V6(address) => Self::of_v6(address),
        }
    }

    const fn of_v4(address: Ipv4Addr) -> Option<Self> {
        if address.is_loopback() || address.is_link_local() || address.is_unspecified() {
            None
        } else if address.is_private() {
            Some(Self::Private)
        } else {
            Some(Self::Public)
        }
    }

    const fn of_v6(address: Ipv6Addr) -> Option<Self> {
        if address.is_loopback() || address.is_unicast_link_local() || address.is_unspecified() {
            None
        } else if address.is_unique_local() {
            Some(Self::UniqueLocal)
        } else {
            Some(Self::Global)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fact(name: &'static str, address: &str) -> InterfaceFact<'static> {
        InterfaceFact {
            name,
            address: address.parse().unwrap(),
            is_point_to_point: false,
            is_up: true,
        }
    }

    fn chosen(list: &[(&'static str, &str)]) -> Vec<String> {
        let facts = list.iter().map(|(name, address)| fact(name, address));
        reachable(facts)
            .iter()
            .map(|address| address.to_string())
            .collect()
    }

    #[test]
    fn the_address_of_the_local_network_comes_first() {
        let list = [
            ("lo", "127.0.0.1"),
            ("lo", "::1"),
            ("tun0", "10.8.0.2"),
            ("docker0", "172.17.0.1"),
            ("br-1a2b3c", "172.18.0.1"),
            ("eth0", "fe80::1"),
            ("eth0", "2001:db8::7"),
            ("eth0", "fd00::7"),
            ("eth1", "203.0.113.9"),
            ("wlan0", "192.168.1.7"),
            ("wlan0", "192.168.1.7"),
        ];
        assert_eq!(
            chosen(&list),
            ["192.168.1.7", "203.0.113.9", "fd00::7", "2001:db8::7"]
        );
    }

    #[test]
    fn tunnels_containers_and_machines_within_this_one_are_never_chosen() {
        for name in [
            "docker0",
            "br-0123456789ab",
            "br-int",
            "veth12ab",
            "podman1",
            "cni0",
            "flannel.1",
            "cali9",
            "virbr0",
            "vnet3",
            "vboxnet0",
            "vmnet8",
            "lxcbr0",
            "lxdbr0",
            "tun0",
            "tap1",
            "utun4",
            "wg0",
            "wg0-mullvad",
            "tailscale0",
            "ztabcdef",
            "ppp0",
            "ipsec0",
            "nordlynx",
            "proton0",
            "dummy0",
            "bridge100",
            "awdl0",
            "llw0",
            "vEthernet (WSL)",
            "vmenet0",
            "VirtualBox Host-Only Network",
            "VMware Network Adapter VMnet8",
            "ovs-system",
        ] {
            assert_eq!(chosen(&[(name, "10.1.2.3")]), [""; 0], "{name}");
        }
        for name in [
            "eth0",
            "enp3s0",
            "wlan0",
            "wlp2s0",
            "en0",
            "en5",
            "br0",
            "bridge0",
            "bond0",
            "eth0.12",
            "Ethernet",
            "Wi-Fi",
            "usb0",
            "wwan0",
            "team0",
            "eno1",
            "br-lan",
            "br-lan.10",
            "br-internal",
            "br-0",
        ] {
            assert_eq!(chosen(&[(name, "10.1.2.3")]), ["10.1.2.3"], "{name}");
        }
    }

    #[test]
    fn what_is_off_or_leads_to_one_other_computer_is_left_out() {
        let on = fact("wlan0", "192.168.1.7");
        let off = InterfaceFact { is_up: false, ..on };
        let tunnel = InterfaceFact {
            is_point_to_point: true,
            ..on
        };
        assert_eq!(reachable([off, tunnel]), [on.address; 0]);
        assert_eq!(reachable([off, on]), [on.address]);
    }

    #[test]
    fn a_way_to_a_relay_begins_at_a_network_a_tunnel_or_a_modem() {
        const UP: (bool, bool) = (true, false);
        const DOWN: (bool, bool) = (false, false);
        const PAIRED: (bool, bool) = (true, true);
        for (name, (is_up, is_point_to_point), addresses, counting) in [
            ("wlan0", UP, &["192.168.1.7", "fe80::7"][..], 2),
            ("eth0", UP, &["169.254.3.4"], 1),
            ("eth0", DOWN, &["192.168.1.7"], 0),
            ("lo", UP, &["127.0.0.1", "::1"], 0),
            ("tun0", PAIRED, &["10.8.0.2", "fe80::2"], 1),
            ("tap0", UP, &["10.8.0.2"], 1),
            ("wg0", PAIRED, &["10.7.0.2"], 1),
            ("wg0", DOWN, &["10.7.0.2"], 0),
            ("tailscale0", PAIRED, &["100.64.0.7", "fd7a:115c::7"], 2),
            ("utun4", PAIRED, &["10.9.0.2"], 1),
            ("utun0", PAIRED, &["fe80::3"], 0),
            ("ppp0", PAIRED, &["100.70.1.2"], 1),
            ("wwan0", PAIRED, &["10.64.0.9", "fe80::9"], 1),
            ("docker0", UP, &["172.17.0.1"], 0),
            ("veth12ab", UP, &["fe80::4"], 0),
            ("br-1a2b3c", UP, &["172.18.0.1"], 0),
            ("br-lan", UP, &["192.168.1.1"], 1),
            ("virbr0", UP, &["192.168.122.1"], 0),
            ("vEthernet (WSL)", UP, &["172.20.0.1"], 0),
            ("awdl0", UP, &["fe80::5"], 0),
        ] {
            let facts = addresses.iter().map(|address| InterfaceFact {
                is_up,
                is_point_to_point,
                ..fact(name, address)
            });
            let count = facts.filter(InterfaceFact::is_uplink).count();
            assert_eq!(count, counting, "{name} {addresses:?}");
        }
    }

    #[test]
    fn default_route_decides_unless_it_is_a_tunnel() {
        let wifi = ("Wi-Fi", "192.168.178.20");
        let host_only = ("Ethernet 2", "192.168.56.1");
        let vpn = ("OpenVPN TAP-Windows6", "10.8.0.6");
        let external = ("vEthernet (External)", "192.168.1.30");
        let internal = ("vEthernet (Standardswitch)", "172.20.0.1");
        let (lab, bridge) = (("eth1", "10.0.0.9"), ("br-lan", "192.168.1.1"));
        for (list, source, expected) in [
            (&[host_only, wifi][..], wifi, &[wifi, host_only][..]),
            (&[lab, wifi], wifi, &[wifi, lab]),
            (&[vpn, host_only, wifi], vpn, &[wifi, host_only, vpn]),
            (&[internal, external], external, &[external]),
            (&[vpn, internal, external], vpn, &[external, vpn]),
            (&[("docker0", "172.17.0.1"), bridge], bridge, &[bridge]),
        ] {
            let facts = list.iter().map(|(name, address)| fact(name, address));
            let expected: Vec<_> = expected.iter().map(|one| fact(one.0, one.1)).collect();
            assert_eq!(choices(facts, &[source.1.parse().unwrap()]), expected);
        }
        assert!(fact(external.0, external.1).is_of_network());
    }

    #[test]
    fn addresses_behind_any_nat_are_not_public() {
        for (addresses, expected) in [
            (
                &["203.0.113.9", "100.63.0.1", "100.128.0.1", "2001:db8::1"][..],
                true,
            ),
            (
                &["100.64.0.1", "100.127.9.9", "192.0.0.2", "10.0.0.1"],
                false,
            ),
            (
                &["0.0.0.0", "127.0.0.1", "239.0.0.1", "::", "::ffff:10.0.0.1"],
                false,
            ),
        ] {
            for address in addresses {
                assert_eq!(is_public(address.parse().unwrap()), expected, "{address}");
            }
        }
    }

    #[test]
    fn without_a_network_there_is_none() {
        assert_eq!(
            chosen(&[
                ("lo", "127.0.0.1"),
                ("eth0", "169.254.3.4"),
                ("eth0", "fe80::1")
            ]),
            [""; 0]
        );
    }

    #[test]
    fn a_local_address_is_told_from_one_that_leads_here_from_everywhere() {
        for (address, local) in [
            ("192.168.1.7", true),
            ("10.0.0.1", true),
            ("172.31.0.1", true),
            ("169.254.1.1", true),
            ("127.0.0.1", true),
            ("fe80::1", true),
            ("fd12::1", true),
            ("203.0.113.9", false),
            ("2001:db8::1", false),
        ] {
            assert_eq!(is_local(address.parse().unwrap()), local, "{address}");
        }
    }
}
