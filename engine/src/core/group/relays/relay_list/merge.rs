//! Records statements in the list, and reads this device's own from it.

use std::cmp::Reverse;

use sealpost_protocol::access::MemberToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::relay_statement::{HostedRelay, ServerChoice, ServerState};

use super::{
    AddedServers, Departure, Entry, ListedState, RELAYS_PER_MEMBER_MAX, RelayList, RelayListError,
};
use crate::core::timing::{GROUP_NAME_VERSION_MAX, UNANNOUNCED_MEMBER_MS};

/// The author under which an original server is passed on, so that no removal affects it.
const NOBODY: SigningPublic = SigningPublic::from_bytes([0; _]);

impl RelayList {
    /// Records that a member's device info names `relay` as its own, unless the member is gone.
    pub(crate) fn claim(&mut self, member: SigningPublic, relay: NoisePublic) {
        if self.departure(member).is_none()
            && let Some(entry) = self.entry(relay, member)
        {
            entry.is_claimed = true;
        }
    }

    /// Records that `member` has proven that it holds the private key of `relay`.
    pub(crate) fn add_owner(&mut self, member: SigningPublic, relay: NoisePublic) {
        if let Some(entry) = self.entry(relay, member) {
            entry.is_owner = true;
        }
    }

    /// Replaces the relay that `member` has switched on. One that it doesn't own counts as none.
    pub(crate) fn set_hosted(&mut self, member: SigningPublic, hosted: Option<&HostedRelay>) {
        for (key, entry) in self.entries_of_mut(member) {
            let hosted = hosted.filter(|hosted| hosted.key == key && entry.is_owner);
            entry.hosted = hosted.map(HostedRelay::without_proofs);
        }
    }

    /// Takes an admitter's word for the relay of `host`, unless that member has spoken for itself.
    pub(crate) fn accept_passed_on(&mut self, host: SigningPublic, hosted: &HostedRelay) {
        if self.members.get(&host).is_none_or(|of| of.received == 0) {
            self.add_owner(host, hosted.key);
            self.set_hosted(host, Some(hosted));
        }
    }

    /// Retires the passed-on relay of another member that has not confirmed it in time. A member
    /// that hosts nothing sends no statement, so an admitter's false word would otherwise last.
    pub(crate) fn expire_passed_on(&mut self, host: SigningPublic, now_ms: u64) {
        let record = self.record(host, now_ms);
        if record.received == 0 && now_ms.saturating_sub(record.since_ms) >= UNANNOUNCED_MEMBER_MS {
            self.set_hosted(host, None);
        }
    }

    /// Replaces the member tokens that `member` has stated.
    pub(crate) fn set_tokens(
        &mut self,
        member: SigningPublic,
        tokens: Vec<(NoisePublic, MemberToken)>,
    ) {
        self.entries_of_mut(member)
            .for_each(|(_, entry)| entry.token = None);
        for (relay, token) in tokens {
            if let Some(entry) = self.entry(relay, member) {
                entry.token = Some(token);
            }
        }
    }

    /// Records a received choice, unless its author has made a later one. The limit on versions
    /// grows with the clock, so that no member can take the last one.
    pub(crate) fn merge(&mut self, author: SigningPublic, choice: ServerChoice, now_ms: u64) {
        if choice.version <= GROUP_NAME_VERSION_MAX.saturating_add(now_ms) {
            self.insert(author, choice);
        }
    }

    /// Forgets the choices to use another member's server that `author` no longer states. It has
    /// dropped that server, which a device that never knew the removed adder can't work out itself.
    pub(crate) fn withdraw_unstated(
        &mut self,
        author: SigningPublic,
        is_stated: impl Fn(NoisePublic) -> bool,
    ) {
        for (relay, entry) in self.entries_of_mut(author) {
            entry.choice.take_if(|choice| {
                !choice.is_adder && choice.state != ServerState::Retired && !is_stated(relay)
            });
        }
    }

    /// Records a choice of this device, with a version that outranks all others.
    pub(crate) fn choose(
        &mut self,
        me: SigningPublic,
        mut choice: ServerChoice,
    ) -> Result<(), RelayListError> {
        let decisions = self.relays.keys().filter_map(|relay| self.decision(*relay));
        let highest = decisions.map(|(_, known)| known.version).max();
        choice.version = highest.unwrap_or(0).saturating_add(1);
        self.insert(me, choice).ok_or(RelayListError::Full {
            max: RELAYS_PER_MEMBER_MAX,
        })
    }

    /// Whether the group used `relay` without anybody adding it. No member can become the adder of
    /// such a server, because its removal would then cut the others off.
    pub(crate) fn is_original(&self, relay: NoisePublic, home: Option<NoisePublic>) -> bool {
        let is_a_home = home == Some(relay) || self.choices(relay).any(|(_, of)| of.version == 0);
        let was_hosted = self.entries(relay).any(|(_, entry)| entry.is_owner);
        is_a_home && !was_hosted && !self.choices(relay).any(|(_, choice)| choice.is_adder)
    }

    /// Records that this device, `me`, removes `member`, and makes the choices that go with that.
    pub(crate) fn remove(
        &mut self,
        me: SigningPublic,
        member: SigningPublic,
        servers: AddedServers,
        home: Option<&RelayAddress>,
    ) {
        let mut choices = Vec::new();
        // The preferred server is restated last, so that it keeps the highest version.
        for relay in self
            .select(home.map(|home| *home.public_key()))
            .iter()
            .rev()
        {
            let entry = self.entries(relay.key).find(|(of, _)| *of == member);
            let (Some((_, entry)), Some(address)) = (entry, self.address(relay.key, home)) else {
                continue;
            };
            if relay.is_owned || relay.state == ListedState::Dropped {
                continue;
            }
            if self.claimants(relay.key).any(|claimant| claimant == member) {
                // Retiring the relay confirms the claim, so a kept one must be active.
                let mut choice = ServerChoice::new(address, ServerState::Retired, 0);
                if servers == AddedServers::Keep {
                    choice.state = relay.server_state().max(ServerState::Active);
                    choice.is_adder = entry.choice.as_ref().is_some_and(|of| of.is_adder);
                }
                choices.push(choice);
            } else if let (Some(stated), AddedServers::Keep) = (&entry.choice, servers) {
                let mut choice = ServerChoice::new(address, relay.server_state(), 0);
                choice.is_adder = stated.is_adder;
                choices.push(choice);
            }
        }
        for choice in choices {
            // A full list must not prevent a removal.
            let _ = self.choose(me, choice);
        }
        self.members.entry(member).or_default().departure = Some(Departure::Removed);
    }

    /// The address under which this device states a choice about `relay`.
    pub(crate) fn address(
        &self,
        relay: NoisePublic,
        home: Option<&RelayAddress>,
    ) -> Option<RelayAddress> {
        let pinned = self
            .relays
            .get(&relay)
            .and_then(|listing| listing.pinned.as_ref());
        pinned
            .or(home.filter(|home| *home.public_key() == relay))
            .cloned()
    }

    /// This device's choices. A statement has limited room, so those for servers in use come first,
    /// and then the newest.
    pub(crate) fn own_choices(&self, me: SigningPublic) -> Vec<ServerChoice> {
        let choices = self.entries_of(me).filter_map(|entry| entry.choice.clone());
        let mut choices: Vec<ServerChoice> = choices.collect();
        choices.sort_by_key(|choice| {
            let listing = self.relays.get(choice.address.public_key());
            (
                listing.is_some_and(|of| of.ended_ms.is_some()),
                Reverse(choice.version),
            )
        });
        choices
    }

    /// The choices that a newcomer needs: for each server, the deciding one and an adder's. The
    /// invitation may have named another relay, so `home` is included even if nobody listed it.
    pub(crate) fn choices_for_newcomer(
        &self,
        home: Option<&RelayAddress>,
    ) -> Vec<(SigningPublic, ServerChoice)> {
        let home_key = home.map(|home| *home.public_key());
        let relays = self.select(home_key);
        let mut choices = Vec::new();
        for relay in relays
            .iter()
            .filter(|of| !of.is_owned && of.state != ListedState::Dropped)
        {
            let Some(address) = self.address(relay.key, home) else {
                continue;
            };
            let decision = self.decision(relay.key);
            let adder = self
                .valid_choices(relay.key)
                .find(|(_, choice)| choice.is_adder);
            for (author, choice) in decision
                .into_iter()
                .chain(adder.filter(|_| adder != decision))
            {
                let mut choice = choice.clone();
                choice.address = address.clone();
                choices.push((author, choice));
            }
            if self.is_original(relay.key, home_key) && relays.len() > 1 {
                choices.push((NOBODY, ServerChoice::new(address, ServerState::Active, 0)));
            }
        }
        choices
    }

    /// The active relays of the members other than `me`, with their hosts. A host that was off
    /// during an admission may be reachable on its own relay only.
    pub(crate) fn hosts_for_newcomer(
        &self,
        me: SigningPublic,
    ) -> Vec<(SigningPublic, HostedRelay)> {
        self.select(None)
            .into_iter()
            .filter(|relay| relay.is_owned && relay.state == ListedState::Active)
            .filter_map(|relay| relay.host.filter(|host| *host != me))
            .filter_map(|host| Some((host, self.hosted_by(host)?.clone())))
            .collect()
    }

    /// Returns `None` if the author has reached its limit.
    fn insert(&mut self, author: SigningPublic, choice: ServerChoice) -> Option<()> {
        let (relay, address) = (*choice.address.public_key(), choice.address.clone());
        let known = self
            .entry(relay, author)?
            .choice
            .get_or_insert_with(|| choice.clone());
        let is_adder = known.is_adder || choice.is_adder;
        if (choice.version, choice.state) > (known.version, known.state) {
            *known = choice;
        }
        known.is_adder = is_adder;
        self.relays.get_mut(&relay)?.pinned.get_or_insert(address);
        Some(())
    }

    fn entries_of_mut(
        &mut self,
        member: SigningPublic,
    ) -> impl Iterator<Item = (NoisePublic, &mut Entry)> {
        let listings = self.relays.iter_mut();
        listings.filter_map(move |(key, listing)| Some((*key, listing.entries.get_mut(&member)?)))
    }
}
