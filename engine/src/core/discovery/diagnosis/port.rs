//! The results of connecting to a port, and the choice of the most informative one for a host.

use std::cmp::Reverse;
use std::net::IpAddr;

use super::network::{InterfaceLook, place};
use crate::core::status::ConnectFailure;

/// What came of connecting to a port.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum PortFact {
    /// Nobody tried.
    #[default]
    Untried,
    /// Something took the connection.
    Open,
    /// The computer answered that nothing listens there.
    Refused,
    /// Nothing answered at all.
    Silent,
    /// Somebody answered that the computer, or this port of it, can't be reached: the system
    /// itself, a router, or a firewall that turns away.
    Unreachable,
    /// No way leads there from this computer.
    NoWay,
    /// This computer itself forbids it.
    Forbidden,
}

impl PortFact {
    /// Whether the relay's computer answered, whatever it said.
    #[must_use]
    pub(crate) const fn is_answer(self) -> bool {
        matches!(self, Self::Open | Self::Refused)
    }

    /// How much it says, where the addresses of one host fail in several ways.
    const fn informativeness(self) -> u8 {
        match self {
            Self::Untried => 0,
            // The other family often has no way at all.
            Self::NoWay => 1,
            Self::Unreachable => 2,
            Self::Silent => 3,
            Self::Forbidden => 4,
            Self::Refused => 5,
            Self::Open => 6,
        }
    }

    /// What is told of it as a failure; `None` for an open port.
    #[must_use]
    pub(crate) const fn failure(self) -> Option<ConnectFailure> {
        match self {
            Self::Open => None,
            Self::Refused => Some(ConnectFailure::Refused),
            _ => Some(ConnectFailure::NoAnswer),
        }
    }
}

/// Picks the address whose result best explains why a port is unreachable. On a tie the nearest
/// address wins, because more is known about its network.
#[must_use]
pub(crate) fn most_telling(
    tried: &[(IpAddr, PortFact)],
    interfaces: &[InterfaceLook<'_>],
) -> Option<(IpAddr, PortFact)> {
    let nearness = |address: IpAddr| Reverse(place(interfaces, address));
    let rank = |one: &&(IpAddr, PortFact)| (one.1.informativeness(), nearness(one.0));
    // Of several equal ones the last is taken, and the first is the one the system prefers.
    tried.iter().rev().max_by_key(rank).copied()
}
