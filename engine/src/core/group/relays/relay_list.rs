//! A group's relays: what each member has said about them, and which ones follow from that.
//!
//! Every member states only its own relay and its own decisions about servers. The list is derived
//! from those statements, so their order doesn't matter, nobody can overwrite another's, and
//! removing a member undoes what it said. The rules are in `docs/wire/relay-list.md`.

use std::collections::BTreeMap;

use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::relay_statement::{HostedRelay, RelayStatement, ServerChoice};

pub(crate) use self::approvals::Approvals;
pub(in crate::core) use self::selection::Selected;
pub use self::view::{
    AddedServers, GroupRelay, GroupRelays, Hosting, ListedState, RelayKind, RelayListError,
    RemovalImpact,
};
pub(crate) use self::view::{RelayRole, RelayRoute};

mod approvals;
mod merge;
mod retention;
mod selection;
#[cfg(test)]
mod tests;
mod view;

/// How many relays are recorded for one member in the life of a group. This bounds the store.
pub(in crate::core) const RELAYS_PER_MEMBER_MAX: usize = 64;

/// The stored state behind a group's relays.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct RelayList {
    pub(crate) relays: BTreeMap<NoisePublic, Listing>,
    pub(crate) members: BTreeMap<SigningPublic, MemberRecord>,
}

redacted_debug!(RelayList(..));

/// Everything that this device knows about one relay.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Listing {
    /// A server's position in the order of activation. Later ones can't displace it.
    pub(crate) place: u32,
    /// Whether a member was heard on the relay, which then keeps its route without a place.
    pub(crate) is_retained: bool,
    /// A server's first known address. Only the local user changes it, so that no member can cut
    /// the others off by stating a wrong one.
    pub(crate) pinned: Option<RelayAddress>,
    /// The address that the local user or mDNS gave.
    pub(crate) trusted: Option<RelayAddress>,
    /// The public address at which a host's relay last answered, if it isn't its outside address.
    pub(crate) reached: Option<RelayAddress>,
    pub(crate) approvals: Approvals,
    /// This device's access token, which is never sent to a member.
    pub(crate) access: Option<AccessToken>,
    /// When this device saw the relay being retired, dropped or left without a place.
    pub(crate) ended_ms: Option<u64>,
    pub(crate) entries: BTreeMap<SigningPublic, Entry>,
}

/// What one member has said about one relay.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Entry {
    /// Whether the member has ever proven that it holds the relay's private key.
    pub(crate) is_owner: bool,
    /// Whether its device info has ever named the relay as its own, which proves nothing.
    pub(crate) is_claimed: bool,
    /// Set while the owner has the relay switched on.
    pub(crate) hosted: Option<HostedRelay>,
    pub(crate) choice: Option<ServerChoice>,
    pub(crate) token: Option<MemberToken>,
}

/// The exchange of statements with one present or former member.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct MemberRecord {
    /// When this device first saw the member.
    pub(crate) since_ms: u64,
    pub(crate) departure: Option<Departure>,
    /// The sequence number of its latest statement.
    pub(crate) received: u64,
    /// The digest of the last statement that was queued for it, and the time of that.
    pub(crate) sent: Option<([u8; 32], u64)>,
    /// Whether that statement proved this device's ownership of its relay.
    pub(crate) has_proof: bool,
    /// Whether it admitted this device and has yet to pass on the servers.
    pub(crate) is_admitter: bool,
    /// The sequence number of the statement that this device queued with its removal.
    pub(crate) removal_sequence: Option<u64>,
    /// Whether the history last showed it as a stand-in, and since when.
    pub(crate) noted: (bool, u64),
}

/// How a member ceased to be one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Departure {
    Left,
    Removed,
    /// Its admission doesn't count. Later manifests can reverse that.
    Void,
}

impl Departure {
    /// The stable name, for the store.
    pub(crate) const fn code(self) -> &'static str {
        match self {
            Self::Left => "left",
            Self::Removed => "removed",
            Self::Void => "void",
        }
    }

    pub(crate) fn from_code(code: &str) -> Option<Self> {
        let all = [Self::Left, Self::Removed, Self::Void];
        all.into_iter().find(|departure| departure.code() == code)
    }
}

impl RelayList {
    pub(in crate::core) const NEW: Self = Self {
        relays: BTreeMap::new(),
        members: BTreeMap::new(),
    };

    /// Returns a member's record, which is created if necessary.
    pub(in crate::core) fn record(
        &mut self,
        member: SigningPublic,
        now_ms: u64,
    ) -> &mut MemberRecord {
        self.members.entry(member).or_insert_with(|| MemberRecord {
            since_ms: now_ms,
            ..MemberRecord::default()
        })
    }

    /// Deletes the records of the members that have said nothing and that `is_known` rejects.
    pub(in crate::core) fn prune(&mut self, is_known: impl Fn(&SigningPublic) -> bool) {
        self.members.retain(|member, _| {
            let mut listings = self.relays.values();
            is_known(member) || listings.any(|listing| listing.entries.contains_key(member))
        });
    }

    pub(in crate::core) fn entries_of(
        &self,
        member: SigningPublic,
    ) -> impl Iterator<Item = &Entry> {
        self.relays
            .values()
            .filter_map(move |listing| listing.entries.get(&member))
    }

    /// The relay that `member` has switched on.
    pub(in crate::core) fn hosted_by(&self, member: SigningPublic) -> Option<&HostedRelay> {
        self.entries_of(member)
            .find_map(|entry| entry.hosted.as_ref())
    }

    /// What the host of `relay` states about it, while it has the relay switched on.
    pub(in crate::core) fn statement_on(&self, relay: &Selected) -> Option<&HostedRelay> {
        let entry = self.relays.get(&relay.key)?.entries.get(&relay.host?)?;
        entry.hosted.as_ref().filter(|_| relay.is_owned)
    }

    /// Counts a stated address as approved once this device uses it, because the user, an
    /// invitation or mDNS has given it. It then stays allowed while another one is in use.
    pub(in crate::core) fn approve_used(&mut self, home: Option<&RelayAddress>) {
        let has_departed = |member| {
            self.members
                .get(&member)
                .is_some_and(|of| of.departure.is_some())
        };
        for listing in self.relays.values_mut() {
            let mut entries = listing
                .entries
                .iter()
                .filter(|(member, _)| !has_departed(**member));
            let Some(hosted) = entries.find_map(|(_, entry)| entry.hosted.as_ref()) else {
                continue;
            };
            for used in listing.trusted.iter().chain(home) {
                let approvals = &mut listing.approvals;
                let is_answered = approvals.is_approved(used) || approvals.is_declined(used);
                if !is_answered && hosted.all_addresses().any(|stated| stated == used) {
                    approvals.answer(used.clone(), true);
                }
            }
            listing.approvals.prune(hosted);
        }
    }

    /// Whether this device saw `member` leave. A later merge may have removed it once more.
    pub(in crate::core) fn has_left(&self, member: SigningPublic) -> bool {
        self.departure(member) == Some(Departure::Left)
    }

    /// The latest statement of `member`, without its choices.
    pub(in crate::core) fn relay_and_tokens_of(&self, member: SigningPublic) -> RelayStatement {
        let tokens = self.relays.iter().filter_map(|(relay, listing)| {
            Some((*relay, listing.entries.get(&member)?.token.clone()?))
        });
        let mut statement = RelayStatement::default();
        (statement.hosted, statement.tokens) = (self.hosted_by(member).cloned(), tokens.collect());
        statement
    }

    /// The choice that decides a server's state, and its author.
    pub(in crate::core) fn decision(
        &self,
        relay: NoisePublic,
    ) -> Option<(SigningPublic, &ServerChoice)> {
        self.valid_choices(relay)
            .max_by_key(|(author, choice)| (choice.version, choice.state, *author))
    }

    /// The member tokens for `relay`, each with the member that stated it.
    pub(in crate::core) fn tokens(
        &self,
        relay: NoisePublic,
    ) -> impl Iterator<Item = (SigningPublic, &MemberToken)> {
        self.entries(relay)
            .filter_map(|(member, entry)| Some((member, entry.token.as_ref()?)))
    }

    fn entries(&self, relay: NoisePublic) -> impl Iterator<Item = (SigningPublic, &Entry)> {
        let entries = self
            .relays
            .get(&relay)
            .into_iter()
            .flat_map(|listing| &listing.entries);
        entries.map(|(member, entry)| (*member, entry))
    }

    fn choices(&self, relay: NoisePublic) -> impl Iterator<Item = (SigningPublic, &ServerChoice)> {
        self.entries(relay)
            .filter_map(|(author, entry)| Some((author, entry.choice.as_ref()?)))
    }

    fn valid_choices(
        &self,
        relay: NoisePublic,
    ) -> impl Iterator<Item = (SigningPublic, &ServerChoice)> {
        self.choices(relay)
            .filter(|(author, _)| matches!(self.departure(*author), None | Some(Departure::Left)))
    }

    fn departure(&self, member: SigningPublic) -> Option<Departure> {
        self.members.get(&member)?.departure
    }

    /// Returns an entry, which is created unless the member has reached its limit.
    fn entry(&mut self, relay: NoisePublic, member: SigningPublic) -> Option<&mut Entry> {
        let is_new = self.entries(relay).all(|(known, _)| known != member);
        if is_new && self.entries_of(member).count() >= RELAYS_PER_MEMBER_MAX {
            return None;
        }
        let place = self.next_place();
        let listing = self.relays.entry(relay).or_insert_with(|| Listing {
            place,
            ..Listing::default()
        });
        Some(listing.entries.entry(member).or_default())
    }
}
