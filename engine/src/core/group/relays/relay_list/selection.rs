//! Derives each relay's state from the members' statements, and puts the relays in order.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::limit::{GROUP_HOSTS_MAX, GROUP_SERVERS_MAX};
use sealpost_protocol::relay_statement::ServerState;

use super::{Departure, ListedState, RelayList};

/// A relay of the group, with the state that follows from the statements about it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Selected {
    pub(crate) key: NoisePublic,
    pub(crate) state: ListedState,
    /// The member that owns the relay or claims to.
    pub(crate) host: Option<SigningPublic>,
    /// Whether `host` has proven its ownership, and so decides the state alone.
    pub(crate) is_owned: bool,
    pub(crate) adder: Option<SigningPublic>,
    /// The address that the host or the deciding choice states.
    pub(crate) stated: Option<RelayAddress>,
    /// Among relays of one kind, those with the lowest numbers get the places.
    seniority: u64,
}

impl Selected {
    pub(crate) const fn server_state(&self) -> ServerState {
        match self.state {
            ListedState::Preferred => ServerState::Preferred,
            ListedState::Active | ListedState::Standby => ServerState::Active,
            ListedState::Retired | ListedState::Dropped => ServerState::Retired,
        }
    }
}

impl RelayList {
    /// Returns `home` and every relay that a member has listed, in order of preference.
    pub(crate) fn select(&self, home: Option<NoisePublic>) -> Vec<Selected> {
        let unlisted = home.filter(|home| !self.relays.contains_key(home));
        let keys = self.relays.keys().copied().chain(unlisted);
        let mut relays: Vec<Selected> = keys.filter_map(|key| self.judge(key, home)).collect();
        relays.sort_by_key(|relay| (relay.seniority, relay.key));
        for (is_owned, max) in [(true, GROUP_HOSTS_MAX), (false, GROUP_SERVERS_MAX)] {
            let of_kind = relays.iter_mut().filter(|relay| relay.is_owned == is_owned);
            let surplus = of_kind.filter(|relay| !relay.state.has_ended()).skip(max);
            surplus.for_each(|relay| relay.state = ListedState::Standby);
        }
        self.mark_preferred(&mut relays);
        relays.sort_by_key(|relay| {
            (
                relay.state,
                relay.adder.is_none(),
                home != Some(relay.key),
                relay.is_owned,
            )
        });
        relays
    }

    /// Whether `relay` is dropped, or no member lists it any more.
    pub(crate) fn is_dropped(&self, relay: NoisePublic, home: Option<NoisePublic>) -> bool {
        self.judge(relay, home)
            .is_none_or(|relay| relay.state == ListedState::Dropped)
    }

    /// Forgets the claims that would drop the group's last relay, because a claim may be false.
    /// That relay is then merely retired, so the members can still learn of its successor through
    /// it.
    pub(crate) fn discard_fatal_claims(&mut self, home: Option<NoisePublic>) {
        let relays = self.select(home);
        if relays.iter().any(|relay| !relay.state.has_ended()) {
            return;
        }
        for relay in relays
            .iter()
            .filter(|relay| relay.state == ListedState::Dropped)
        {
            if let Some(listing) = self.relays.get_mut(&relay.key) {
                listing
                    .entries
                    .values_mut()
                    .for_each(|entry| entry.is_claimed = false);
            }
        }
    }

    /// Starts the clock for each relay that is out of use, and resets the others'.
    pub(crate) fn note_ends(&mut self, home: Option<NoisePublic>, now_ms: u64) {
        for relay in self.select(home) {
            if let Some(listing) = self.relays.get_mut(&relay.key) {
                let ended_ms = listing.ended_ms.unwrap_or(now_ms);
                listing.ended_ms = (relay.state > ListedState::Active).then_some(ended_ms);
                listing.is_retained &= relay.state != ListedState::Dropped;
            }
        }
    }

    /// The members that claim to host `relay`. A claim to a server that another member has added is
    /// ignored.
    pub(super) fn claimants(&self, relay: NoisePublic) -> impl Iterator<Item = SigningPublic> {
        self.entries(relay).filter_map(move |(member, entry)| {
            let mut choices = self.valid_choices(relay);
            (entry.is_claimed && !choices.any(|(by, choice)| choice.is_adder && by != member))
                .then_some(member)
        })
    }

    fn mark_preferred(&self, relays: &mut [Selected]) {
        let candidates = relays.iter_mut().filter_map(|relay| {
            let (_, choice) = self.decision(relay.key)?;
            let is_in_use = !relay.is_owned && relay.state == ListedState::Active;
            (is_in_use && choice.state == ServerState::Preferred).then_some((choice.version, relay))
        });
        if let Some((_, relay)) = candidates.max_by_key(|(version, relay)| (*version, relay.key)) {
            relay.state = ListedState::Preferred;
        }
    }

    fn judge(&self, key: NoisePublic, home: Option<NoisePublic>) -> Option<Selected> {
        self.as_owned(key)
            .or_else(|| self.as_server(key, home == Some(key)))
    }

    /// Judges a relay by its owner. It has several if its computer has joined again with new keys.
    /// Once it no longer serves, a member may add it like any server.
    fn as_owned(&self, key: NoisePublic) -> Option<Selected> {
        let owners = self.entries(key).filter(|(_, entry)| entry.is_owner);
        let judged = owners.map(|(owner, entry)| {
            let departure = self.departure(owner);
            let state = match (departure, &entry.hosted) {
                (None, Some(_)) => ListedState::Active,
                (Some(Departure::Removed), _) => ListedState::Dropped,
                _ => ListedState::Retired,
            };
            // A present owner counts first. Among former ones, a removal does.
            let rank = (departure.is_some(), state == ListedState::Retired);
            (rank, state, owner, entry.hosted.as_ref())
        });
        let (_, state, owner, hosted) = judged.min_by_key(|(rank, ..)| *rank)?;
        let is_added = self.valid_choices(key).any(|(_, choice)| choice.is_adder);
        (!state.has_ended() || !is_added).then(|| Selected {
            key,
            state,
            host: Some(owner),
            is_owned: true,
            adder: None,
            stated: hosted.and_then(|hosted| hosted.address.clone()),
            seniority: hosted.map_or(u64::MAX, |hosted| hosted.since_ms),
        })
    }

    fn as_server(&self, key: NoisePublic, is_home: bool) -> Option<Selected> {
        if !is_home && self.choices(key).next().is_none() {
            return None;
        }
        let any_adder = self.choices(key).find(|(_, choice)| choice.is_adder);
        let adder = self.valid_choices(key).find(|(_, choice)| choice.is_adder);
        let is_removed = |member| self.departure(member) == Some(Departure::Removed);
        let host = self.claimants(key).max_by_key(|member| is_removed(*member));
        let decision = self.decision(key).map(|(_, choice)| choice);
        let state = match decision.map(|choice| choice.state) {
            _ if any_adder.is_some() && adder.is_none() => ListedState::Dropped,
            None if !is_home => ListedState::Dropped,
            Some(ServerState::Retired) if host.is_some_and(is_removed) => ListedState::Dropped,
            Some(ServerState::Retired) => ListedState::Retired,
            _ => ListedState::Active,
        };
        let listing = self.relays.get(&key).filter(|_| !is_home);
        Some(Selected {
            key,
            state,
            host,
            is_owned: false,
            adder: adder.or(any_adder).map(|(member, _)| member),
            stated: decision.map(|choice| choice.address.clone()),
            seniority: listing.map_or(0, |listing| u64::from(listing.place) + 1),
        })
    }
}
