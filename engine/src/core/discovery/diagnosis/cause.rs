//! The possible causes of a failed relay test, and the rule for an unreachable port.

use sealpost_protocol::version::Unsupported;

use super::{Facts, Neighbour, Place, PortFact};

/// What keeps a relay from working, as far as the facts tell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// This computer is in no network from which a way leads there.
    NoNetwork,
    /// No network knows the name.
    NameUnknown,
    /// The computer is there, and no relay runs on it.
    RelayOff,
    /// The relay is there, and this port isn't its own.
    WrongPort(Door),
    /// Another program has the port.
    OtherProgram {
        /// Which port.
        door: Door,
        /// What kind of program.
        program: Program,
    },
    /// A firewall on the relay's computer drops or turns away what comes to the port.
    Firewall(Door),
    /// A firewall on this computer doesn't let the program out.
    FirewallHere,
    /// The relay's computer is in this network and can't be reached in it: it is off or asleep,
    /// or the network keeps its devices apart.
    ClientIsolation,
    /// The relay's computer is in this network and silent, and the system doesn't tell whether
    /// it is there at all: it is off or asleep, its firewall drops what comes, or the network
    /// keeps its devices apart.
    NoAnswerNear,
    /// What is meant for the local network goes into a VPN.
    Vpn,
    /// The relay's computer is in a private network to which a VPN leads, and doesn't answer: it
    /// is off, or its network isn't the one behind the VPN.
    BehindVpn,
    /// The relay's computer is elsewhere and doesn't answer: it is off, or its router doesn't
    /// let the ports in.
    NoAnswer,
    /// Another key is at that place.
    KeyChanged,
    /// The clocks differ.
    ClockOff {
        /// By how much this computer's is ahead; negative where it is behind.
        ahead_ms: i64,
        /// Whose is off.
        of: ClockOf,
    },
    /// The relay speaks only other Transport Versions.
    Version {
        /// Lowest version that it speaks.
        min: u16,
        /// Highest version that it speaks.
        max: u16,
    },
    /// The relay's disk or its limits are full.
    RelayFull,
    /// The relay takes nobody at the moment.
    RelayBusy,
    /// The relay doesn't do what it should.
    RelayFault,
    /// The connection broke off on its way.
    CutOff,
    /// The relay's web port is closed.
    WebDoorOff,
    /// This computer doesn't trust the web port's TLS certificate.
    Certificate,
}

/// The computer on which a problem has to be fixed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MendedAt {
    /// On this computer.
    Here,
    /// On the relay's computer.
    Relay,
}

impl Cause {
    /// One of each kind, in the order in which they are told about.
    pub const ALL: [Self; 21] = [
        Self::NoNetwork,
        Self::NameUnknown,
        Self::RelayOff,
        Self::WrongPort(Door::Push),
        Self::OtherProgram {
            door: Door::Receive,
            program: Program::Http,
        },
        Self::Firewall(Door::Push),
        Self::FirewallHere,
        Self::ClientIsolation,
        Self::NoAnswerNear,
        Self::Vpn,
        Self::BehindVpn,
        Self::NoAnswer,
        Self::KeyChanged,
        Self::ClockOff {
            ahead_ms: 0,
            of: ClockOf::Either,
        },
        Self::Version { min: 2, max: 2 },
        Self::RelayFull,
        Self::RelayBusy,
        Self::RelayFault,
        Self::CutOff,
        Self::WebDoorOff,
        Self::Certificate,
    ];

    /// The stable name of the cause. Never reused for another meaning.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NoNetwork => "noNetwork",
            Self::NameUnknown => "nameUnknown",
            Self::RelayOff => "relayOff",
            Self::WrongPort(_) => "wrongPort",
            Self::OtherProgram { .. } => "otherProgram",
            Self::Firewall(_) => "firewall",
            Self::FirewallHere => "firewallHere",
            Self::ClientIsolation => "clientIsolation",
            Self::NoAnswerNear => "noAnswerNear",
            Self::Vpn => "vpn",
            Self::BehindVpn => "behindVpn",
            Self::NoAnswer => "noAnswer",
            Self::KeyChanged => "keyChanged",
            Self::ClockOff { .. } => "clockOff",
            Self::Version { .. } => "version",
            Self::RelayFull => "relayFull",
            Self::RelayBusy => "relayBusy",
            Self::RelayFault => "relayFault",
            Self::CutOff => "cutOff",
            Self::WebDoorOff => "webDoorOff",
            Self::Certificate => "certificate",
        }
    }

    /// The computer on which this problem has to be fixed.
    #[must_use]
    pub const fn mended_at(self) -> MendedAt {
        match self {
            Self::RelayOff
            | Self::Firewall(_)
            | Self::NoAnswerNear
            | Self::RelayFull
            | Self::RelayBusy
            | Self::RelayFault
            | Self::WebDoorOff
            | Self::ClockOff {
                of: ClockOf::Relay, ..
            } => MendedAt::Relay,
            _ => MendedAt::Here,
        }
    }

    /// The affected port, if the cause concerns a particular one.
    #[must_use]
    pub const fn door(self) -> Option<Door> {
        match self {
            Self::WrongPort(port)
            | Self::OtherProgram { door: port, .. }
            | Self::Firewall(port) => Some(port),
            _ => None,
        }
    }
}

/// One of a relay's ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Door {
    /// For devices that receive.
    Receive,
    /// For devices that send.
    Push,
    /// For phones and browsers.
    Web,
}

impl Door {
    /// The stable name of the port.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Receive => "receive",
            Self::Push => "push",
            Self::Web => "web",
        }
    }
}

/// What answered where a relay was expected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Program {
    /// A web server.
    Http,
    /// Something that speaks TLS.
    Tls,
    /// A secure shell.
    Ssh,
    /// It takes the connection and says nothing.
    Silent,
    /// It takes the connection and ends it.
    Closes,
    /// The relay itself, at another of its ports.
    OtherDoor,
    /// Another relay.
    OtherRelay,
    /// Anything else.
    Other,
}

impl Program {
    /// The stable name of the kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Tls => "tls",
            Self::Ssh => "ssh",
            Self::Silent => "silent",
            Self::Closes => "closes",
            Self::OtherDoor => "otherDoor",
            Self::OtherRelay => "otherRelay",
            Self::Other => "other",
        }
    }

    /// The kind of program that answers a greeting in TLS, or a question in HTTP, like this;
    /// `None` where the bytes tell nothing.
    #[must_use]
    pub(crate) fn of_answer(bytes: &[u8]) -> Option<Self> {
        match bytes {
            [b'S', b'S', b'H', b'-', ..] => Some(Self::Ssh),
            // A handshake or an alert, of any version of the record layer.
            [0x15 | 0x16, 3, ..] => Some(Self::Tls),
            [b'H', b'T', b'T', b'P', b'/', ..] => {
                let wants_tls = bytes.windows(5).any(|word| word == b"HTTPS");
                Some(if wants_tls { Self::Tls } else { Self::Http })
            }
            [] => None,
            _ if Unsupported::parse(bytes).is_some() => Some(Self::OtherRelay),
            _ => Some(Self::Other),
        }
    }
}

/// Whose clock is off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockOf {
    /// This computer's.
    Here,
    /// The relay's.
    Relay,
    /// One of the two.
    Either,
}

impl ClockOf {
    /// The stable name of the side.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Here => "here",
            Self::Relay => "relay",
            Self::Either => "either",
        }
    }
}

/// The likely reason why one of the relay's ports is unreachable.
pub(super) fn of_port(port: Door, facts: &Facts) -> Cause {
    let network = &facts.network;
    let computer_answers = [Door::Receive, Door::Push, Door::Web]
        .into_iter()
        .any(|other| other != port && facts.port(other).is_answer());
    match facts.port(port) {
        PortFact::Refused if port == Door::Web => Cause::WebDoorOff,
        PortFact::Refused if facts.relay_shown => Cause::WrongPort(port),
        PortFact::Refused | PortFact::Unreachable if network.is_kept_in() => Cause::FirewallHere,
        PortFact::Refused => Cause::RelayOff,
        PortFact::Forbidden if network.has_tunnel => Cause::Vpn,
        PortFact::Forbidden => Cause::FirewallHere,
        PortFact::NoWay => Cause::NoNetwork,
        _ if computer_answers || network.place == Place::Here => Cause::Firewall(port),
        _ if !network.has_network => Cause::NoNetwork,
        _ if network.goes_astray() => Cause::Vpn,
        _ if network.place == Place::SameNetwork => of_neighbour(port, network.neighbour),
        _ if network.place == Place::Private && network.by_tunnel => Cause::BehindVpn,
        _ => Cause::NoAnswer,
    }
}

/// The likely reason why a port on the local network is unreachable. A host that is present answers
/// ARP or neighbour discovery even if its firewall blocks the port.
const fn of_neighbour(port: Door, neighbour: Neighbour) -> Cause {
    match neighbour {
        Neighbour::Present => Cause::Firewall(port),
        Neighbour::Absent => Cause::ClientIsolation,
        Neighbour::Unknown | Neighbour::Unasked => Cause::NoAnswerNear,
    }
}
