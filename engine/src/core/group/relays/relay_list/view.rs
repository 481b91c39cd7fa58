//! The values that callers pass to the relay list and get from it.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{NoisePublic, NoiseSecret, SigningPublic};
use sealpost_protocol::relay_statement::HostAddress;

use crate::core::error::EngineError;
use crate::core::group::event::Member;
use crate::core::status::Connection;

/// One relay, as the code that dials and pushes needs to know it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RelayRoute {
    /// The key that identifies the relay.
    pub key: NoisePublic,
    /// Where to dial it, if that is known.
    pub address: Option<RelayAddress>,
    /// Whether `address` comes from the local user or from mDNS. Any other must be vetted.
    pub is_address_trusted: bool,
    /// The address that the members share, unless it is a private IP address. It isn't trusted.
    pub shared_address: Option<RelayAddress>,
    /// What the relay may be used for.
    pub role: RelayRole,
    /// Whether a member has made it the preferred server.
    pub is_preferred: bool,
    /// Whether it is this device's configured relay.
    pub is_home: bool,
    /// Whether it runs in this device's app.
    pub is_own: bool,
    /// The member in whose app it runs.
    pub host: Option<SigningPublic>,
    /// Where else it may be tried, best first. Only approved addresses aren't public-only.
    pub(crate) alternatives: Vec<RelayAddress>,
    /// Whether `address` is that of a VPN.
    pub(crate) is_by_vpn: bool,
}

impl RelayRoute {
    /// Whether the address names an interface of this computer, and so is useless to others.
    pub(crate) fn has_zone(&self) -> bool {
        self.address.as_ref().is_some_and(RelayAddress::has_zone)
    }

    /// The address, marked as public-only if a member chose it. A dropped relay has none.
    pub(crate) fn guarded_address(&self) -> Option<RelayAddress> {
        match (self.role, self.address.clone()?) {
            (RelayRole::Dropped, _) => None,
            (_, address) if self.is_address_trusted => Some(address),
            (_, address) => Some(address.public_only()),
        }
    }
}

/// What a relay may be used for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum RelayRole {
    /// The relay carries everything.
    Active,
    /// The relay is for members that don't answer elsewhere.
    Fallback,
    /// The relay gets removals, and nothing else.
    Dropped,
}

/// The running relay with which this device serves a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hosting {
    pub(crate) secret: NoiseSecret,
    pub(crate) local: RelayAddress,
    pub(crate) public: Option<RelayAddress>,
    /// `None` keeps what the members were last told, here and in `web_ports`.
    pub(crate) other_addresses: Option<Vec<HostAddress>>,
    pub(crate) web_ports: Option<Vec<u16>>,
}

impl Hosting {
    /// Describes the relay whose private key is `secret`. This device dials it at `local`. The
    /// members are sent `public`, and find it on their own network by mDNS.
    #[must_use]
    pub const fn new(
        secret: NoiseSecret,
        local: RelayAddress,
        public: Option<RelayAddress>,
    ) -> Self {
        Self {
            secret,
            local,
            public,
            other_addresses: None,
            web_ports: None,
        }
    }

    /// Also sends the members these addresses, best first. They try the public ones, and the others
    /// once their user has approved them. Without this call, the addresses last sent remain.
    #[must_use]
    pub fn with_other_addresses(mut self, addresses: Vec<HostAddress>) -> Self {
        self.other_addresses = Some(addresses);
        self
    }

    /// Also tells the members the ports for short codes and phones, for advice on the firewall.
    #[must_use]
    pub fn with_web_ports(mut self, ports: Vec<u16>) -> Self {
        self.web_ports = Some(ports);
        self
    }
}

/// A group's relays, for display.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupRelays {
    /// The relays, in order of preference.
    pub relays: Vec<GroupRelay>,
    /// The members that need an update.
    pub old_members: Vec<Member>,
    /// The members that have announced nothing. After 30 days they need an update instead.
    pub unannounced_members: Vec<Member>,
}

/// One relay of a group, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct GroupRelay {
    /// The key that identifies the relay.
    pub key: NoisePublic,
    /// The address in use or, with `needs_approval`, the one to approve.
    pub address: Option<RelayAddress>,
    /// Whether it is a server or a member's relay.
    pub kind: RelayKind,
    /// The present or former member that hosts or added it.
    pub member: Option<Member>,
    /// Its state in the list.
    pub state: ListedState,
    /// Whether it is this device's configured relay.
    pub is_home: bool,
    /// Whether it runs in this device's app.
    pub is_own: bool,
    /// The state of this device's connection to it.
    pub connection: Connection,
    /// Whether `address` isn't dialled until the user approves it.
    pub needs_approval: bool,
    /// Why the relay hasn't registered this device or its group.
    pub rejection: Option<Rejection>,
    /// The addresses that its host states, and that aren't dialled until the user approves them.
    pub unapproved: Vec<RelayAddress>,
    /// Whether the relay is missing, and approving `unapproved` would probably reach it.
    pub suggests_approval: bool,
    /// Where else it is tried, best first. Only the approved addresses aren't public-only.
    pub alternatives: Vec<RelayAddress>,
    /// The address from outside that its host states. Dial it only as a public-only one.
    pub outside_address: Option<RelayAddress>,
    /// The ports for short codes and phones that its host states.
    pub web_ports: Vec<u16>,
}

/// Where a relay runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum RelayKind {
    /// It doesn't depend on any member's device.
    Server,
    /// It runs in a member's app.
    Hosted,
}

/// A relay's state in the list, from the most used to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum ListedState {
    /// The server that is tried first.
    Preferred,
    /// The relay is in use.
    Active,
    /// The relay waits for a place, because enough others of its kind are in use.
    Standby,
    /// A member has retired the server, or the relay's host has left or switched it off.
    Retired,
    /// The member that hosted or added the relay was removed.
    Dropped,
}

impl ListedState {
    pub(crate) const fn has_ended(self) -> bool {
        matches!(self, Self::Retired | Self::Dropped)
    }
}

/// What a removal does with the servers that the removed member added, or claimed without proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum AddedServers {
    /// The group stops using them.
    Drop,
    /// The remover takes them over.
    Keep,
}

/// What removing a member would do to the group's relays.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RemovalImpact {
    /// The relays in the member's app, which would be dropped.
    pub hosted: Vec<GroupRelay>,
    /// The servers that only this member added, which would be dropped unless they are kept. A
    /// relay that it claims without proof may be a server, and so is in both lists.
    pub servers: Vec<GroupRelay>,
    /// The members that would lose the only relay that they are known to use.
    pub stranded: Vec<Member>,
    /// Whether the removal would drop the last relay in use, not counting servers that seem to be
    /// shut down.
    pub leaves_no_relay: bool,
}

/// Why the relay list wasn't changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RelayListError {
    /// The group has no such relay, or has dropped it.
    #[error("no such relay")]
    Unknown,
    /// The relay runs in a member's app, and only that member switches it on and off.
    #[error("the relay belongs to a member")]
    Hosted,
    /// There is no room for another server.
    #[error("the list is full: {max} servers")]
    Full {
        /// The limit that was reached.
        max: usize,
    },
    /// The group would be left without a relay.
    #[error("the relay is the last one")]
    LastRelay,
    /// The engine refused the operation, or the group is closed.
    #[error(transparent)]
    Engine(#[from] EngineError),
}
