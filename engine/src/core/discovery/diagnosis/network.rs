//! Classifies the relay's address relative to this computer's networks.

use std::net::IpAddr;
use std::time::Duration;

use sealpost_protocol::interface::is_local;

/// The beginnings of the names, in lower case, of interfaces that a VPN makes.
const TUNNEL_PREFIXES: [&str; 13] = [
    "gpd",
    "ham",
    "ipsec",
    "nordlynx",
    "openvpn",
    "ppp",
    "proton",
    "tailscale",
    "tap",
    "tun",
    "utun",
    "wg",
    "zt",
];

/// What the names of such interfaces contain on Windows.
const TUNNEL_WORDS: [&str; 3] = ["vpn", "wireguard", "wintun"];

/// One address of one interface of this computer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InterfaceLook<'a> {
    /// What the system calls the interface.
    pub name: &'a str,
    /// The address.
    pub address: IpAddr,
    /// How many bits of it name the network.
    pub prefix: u8,
    /// Whether the interface leads to one other computer only.
    pub is_point_to_point: bool,
    /// Whether it is switched on and connected.
    pub is_up: bool,
}

impl InterfaceLook<'_> {
    /// Whether it leads to other computers at all.
    fn leads_out(&self) -> bool {
        let only_here = match self.address {
            IpAddr::V4(address) => address.is_link_local(),
            IpAddr::V6(address) => address.is_unicast_link_local(),
        };
        self.is_up && !self.address.is_loopback() && !only_here
    }

    fn is_tunnel(&self) -> bool {
        let name = self.name.to_lowercase();
        self.leads_out()
            && (self.is_point_to_point
                || TUNNEL_PREFIXES.iter().any(|one| name.starts_with(one))
                || TUNNEL_WORDS.iter().any(|one| name.contains(one)))
    }

    fn holds(&self, other: IpAddr) -> bool {
        let same = |one: u128, other: u128, bits: u8| {
            let rest = u32::from(bits).saturating_sub(u32::from(self.prefix));
            one.checked_shr(rest) == other.checked_shr(rest)
        };
        match (self.address, other) {
            (IpAddr::V4(own), IpAddr::V4(other)) => {
                same(own.to_bits().into(), other.to_bits().into(), 32)
            }
            (IpAddr::V6(own), IpAddr::V6(other)) => same(own.to_bits(), other.to_bits(), 128),
            _ => false,
        }
    }
}

/// Where an address lies, the nearest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    /// On this computer.
    Here,
    /// In a network that this computer is in.
    SameNetwork,
    /// In some private network that it isn't in.
    Private,
    /// Somewhere in the world, or nobody knows.
    #[default]
    Elsewhere,
}

/// What the system knows of a computer in this network after something was to be sent to it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Neighbour {
    /// It is none, or the system tells nobody.
    #[default]
    Unknown,
    /// It was never asked for: nothing left this computer for it.
    Unasked,
    /// It was asked for and doesn't answer.
    Absent,
    /// It answers in the network, whatever it does with its ports.
    Present,
}

impl Neighbour {
    /// Reads it off the state of a neighbour in the tables of Linux; `None` where there is none.
    #[cfg_attr(
        not(any(target_os = "linux", test)),
        expect(dead_code, reason = "only Linux shows its table")
    )]
    pub(crate) const fn of_state(state: Option<u16>) -> Self {
        const INCOMPLETE: u16 = 0x01;
        const REACHABLE: u16 = 0x02;
        const STALE: u16 = 0x04;
        const DELAY: u16 = 0x08;
        const PROBE: u16 = 0x10;
        const FAILED: u16 = 0x20;
        match state {
            None => Self::Unasked,
            // What is known of it is old, and it is being asked again: one that is there answers
            // at once.
            Some(INCOMPLETE | PROBE | FAILED) => Self::Absent,
            Some(REACHABLE | STALE | DELAY) => Self::Present,
            // One that is never asked for.
            Some(_) => Self::Unknown,
        }
    }

    /// Reads it off a connection attempt that failed with `errno` after `took`.
    ///
    /// macOS reports `EHOSTUNREACH` at once, and sends nothing, if the app lacks the Local Network
    /// permission. For an absent neighbour that error comes only after seconds of ARP requests.
    pub(crate) fn of_error(system: System, errno: Option<i32>, took: Duration) -> Option<Self> {
        const MAC_EHOSTUNREACH: i32 = 65;
        const AT_ONCE: Duration = Duration::from_millis(500);
        let is_denied = system == System::Mac && errno == Some(MAC_EHOSTUNREACH) && took < AT_ONCE;
        is_denied.then_some(Self::Unasked)
    }
}

/// The operating system of a computer, for which commands are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum System {
    /// Linux.
    Linux,
    /// Windows.
    Windows,
    /// macOS.
    Mac,
    /// Any other.
    #[default]
    Other,
}

impl System {
    /// That of this computer.
    #[must_use]
    pub const fn here() -> Self {
        if cfg!(target_os = "linux") {
            Self::Linux
        } else if cfg!(windows) {
            Self::Windows
        } else if cfg!(target_os = "macos") {
            Self::Mac
        } else {
            Self::Other
        }
    }

    /// The stable name of the system.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Linux => "linux",
            Self::Windows => "windows",
            Self::Mac => "macos",
            Self::Other => "other",
        }
    }
}

/// The network around this computer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NetworkFacts {
    /// Whether it is in any network.
    pub has_network: bool,
    /// Where the relay's address lies.
    pub place: Place,
    /// Whether what is sent there goes into a tunnel.
    pub by_tunnel: bool,
    /// Whether there is a tunnel at all.
    pub has_tunnel: bool,
    /// What is known of the relay's computer as a neighbour.
    pub neighbour: Neighbour,
}

impl Default for NetworkFacts {
    fn default() -> Self {
        Self {
            has_network: true,
            place: Place::default(),
            by_tunnel: false,
            has_tunnel: false,
            neighbour: Neighbour::default(),
        }
    }
}

impl NetworkFacts {
    /// Reads them off the interfaces, the relay's address and the address of this computer that
    /// the system would choose to reach it.
    #[must_use]
    pub(crate) fn of(
        interfaces: &[InterfaceLook<'_>],
        target: Option<IpAddr>,
        source: Option<IpAddr>,
    ) -> Self {
        let chosen = |one: &&InterfaceLook<'_>| Some(one.address) == source;
        Self {
            has_network: interfaces.iter().any(InterfaceLook::leads_out),
            place: target.map_or(Place::Elsewhere, |target| place(interfaces, target)),
            by_tunnel: interfaces
                .iter()
                .find(chosen)
                .is_some_and(InterfaceLook::is_tunnel),
            has_tunnel: interfaces.iter().any(InterfaceLook::is_tunnel),
            neighbour: Neighbour::Unknown,
        }
    }

    /// Whether what is meant for the network that this computer is in goes into a tunnel instead.
    #[must_use]
    pub(crate) const fn goes_astray(&self) -> bool {
        self.by_tunnel && matches!(self.place, Place::SameNetwork)
    }

    /// Whether nothing that was meant for the relay's computer has left this one.
    #[must_use]
    pub(crate) const fn is_kept_in(&self) -> bool {
        !self.by_tunnel
            && matches!(self.place, Place::SameNetwork)
            && matches!(self.neighbour, Neighbour::Unasked)
    }
}

pub(super) fn place(interfaces: &[InterfaceLook<'_>], target: IpAddr) -> Place {
    let is_own = interfaces.iter().any(|one| one.address == target);
    let holds = |is_tunnel: bool| {
        let mut networks = interfaces.iter().filter(|one| one.leads_out());
        networks.any(|one| one.is_tunnel() == is_tunnel && one.holds(target))
    };
    if target.is_loopback() || is_own {
        Place::Here
    } else if holds(false) {
        Place::SameNetwork
    // One that is inside the tunnel's own network is reached as it should be.
    } else if is_local(target) && !holds(true) {
        Place::Private
    } else {
        Place::Elsewhere
    }
}
