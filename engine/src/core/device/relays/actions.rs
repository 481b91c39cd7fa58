//! What the local user does to the relay list: hosting, choosing servers and removing members.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::limit::GROUP_SERVERS_MAX;
use sealpost_protocol::relay_statement::{HostedRelay, ServerChoice, ServerState};

use crate::core::device::Device;
use crate::core::relay_list::{
    AddedServers, Hosting, ListedState, RelayKind, RelayListError, RemovalImpact, Selected,
};
use crate::core::status::{Connection, Phase};

impl Device {
    /// Offers this device's relay to the group, or withdraws it. The offer is stored, but the
    /// relay's key and local address aren't, so call this again whenever the relay has started.
    pub fn handle_hosting(&mut self, hosting: Option<Hosting>, now_ms: u64) {
        if !self.relays.is_enabled {
            return;
        }
        let me = self.keys.signing;
        self.relays.hosting = hosting;
        if self.relays.hosting.is_none() {
            self.change_relays(now_ms, |list| list.set_hosted(me, None));
        }
        self.list_own_relay(now_ms);
        self.schedule_statement();
        self.update_routes();
    }

    /// Adds a server for the whole group, or gives a listed one a new address or access token.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Hosted`], [`RelayListError::Full`], [`RelayListError::Disabled`], or
    /// `notMember`.
    pub fn handle_add_server(
        &mut self,
        address: RelayAddress,
        token: Option<AccessToken>,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        self.check_may_choose()?;
        let key = *address.public_key();
        let state = match self
            .selected_relay(key)
            .filter(|relay| !relay.state.has_ended())
        {
            Some(relay) if relay.is_owned => return Err(RelayListError::Hosted),
            Some(relay) => relay.server_state(),
            None => self.check_server_room().map(|()| ServerState::Active)?,
        };
        let mut choice = ServerChoice::new(address.clone(), state, 0);
        choice.is_adder = !self.relay_list().is_original(key, self.home());
        self.choose_server(choice, now_ms)?;
        if let Some(token) = token {
            self.handle_access_token(key, token);
        }
        self.handle_approve_relay(address)
    }

    /// Makes a server the one that all members try first. A retired one is put to use again.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`], or as [`Device::handle_add_server`].
    pub fn handle_prefer_server(
        &mut self,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        let (state, address) = self.listed_server(relay)?;
        match state {
            ListedState::Preferred => return Ok(()),
            ListedState::Active => {}
            _ => self.check_server_room()?,
        }
        self.choose_server(
            ServerChoice::new(address, ServerState::Preferred, 0),
            now_ms,
        )
    }

    /// Retires a server for the whole group. It remains a fallback for 30 days.
    ///
    /// # Errors
    ///
    /// [`RelayListError::LastRelay`], or as [`Device::handle_prefer_server`].
    pub fn handle_retire_server(
        &mut self,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        let (state, address) = self.listed_server(relay)?;
        if state == ListedState::Retired {
            return Ok(());
        }
        if self
            .relays
            .selected
            .iter()
            .all(|other| other.key == relay || other.state.has_ended())
        {
            return Err(RelayListError::LastRelay);
        }
        self.choose_server(ServerChoice::new(address, ServerState::Retired, 0), now_ms)
    }

    /// Lets this device dial a listed relay at `address`, even if that is private. It takes the
    /// whole address, so that a member can't replace the one that the user has seen.
    ///
    /// # Errors
    ///
    /// [`RelayListError::Unknown`].
    pub fn handle_approve_relay(&mut self, address: RelayAddress) -> Result<(), RelayListError> {
        let key = *address.public_key();
        let relay = self
            .selected_relay(key)
            .filter(|relay| relay.state != ListedState::Dropped);
        relay.ok_or(RelayListError::Unknown)?;
        self.change_relays(self.relays.now_ms, |list| {
            if let Some(listing) = list.relays.get_mut(&key) {
                (listing.pinned, listing.trusted) = (Some(address.clone()), Some(address));
            }
        });
        Ok(())
    }

    /// Returns what [`Device::handle_remove_with`] would do to the relays.
    #[must_use]
    pub fn removal_impact(&self, member: &MemberId, servers: AddedServers) -> RemovalImpact {
        let Some(key) = member.signing_key() else {
            return RemovalImpact::default();
        };
        let [without_servers, chosen] = [AddedServers::Drop, servers].map(|servers| {
            let mut list = self.relay_list().clone();
            list.remove(self.keys.signing, key, servers, self.relays.home.as_ref());
            list.select(self.home())
        });
        let dropped = || self.dropped_in(&without_servers);
        let describe = |relay| self.describe_relay(relay);
        let hosted = dropped().map(describe);
        let hosted = hosted.filter(|of| of.kind == RelayKind::Hosted).collect();
        let servers = dropped().filter(|of| !of.is_owned).map(describe).collect();
        let drops_home = self
            .dropped_in(&chosen)
            .any(|relay| Some(relay.key) == self.home());
        let stranded = self
            .home_bound_members()
            .filter(|old| drops_home && old.id != *member);
        RemovalImpact {
            hosted,
            servers,
            stranded: stranded.collect(),
            leaves_no_relay: self.leaves_no_relay(&chosen),
        }
    }
}

impl Device {
    /// Applies this device's removal of `member` to the list. Call it before the manifest is
    /// queued: the others must learn which relays remain before they drop any.
    pub(in crate::core::device) fn remove_relays_of(
        &mut self,
        member: SigningPublic,
        servers: AddedServers,
        now_ms: u64,
    ) {
        if self.relay_list().entries_of(member).next().is_none() {
            return;
        }
        let (me, home) = (self.keys.signing, self.relays.home.clone());
        self.change_servers(now_ms, |list| {
            list.remove(me, member, servers, home.as_ref())
        });
        let sequence = self.send_statement(|_, _| true, now_ms);
        self.change_relays(now_ms, |list| {
            list.record(member, now_ms).removal_sequence = sequence
        });
    }

    /// Whether the outbox message `sequence` is a statement that belongs to a removal. It goes
    /// wherever the removal goes, and ahead of it.
    pub(in crate::core::device) fn accompanies_removal(&self, sequence: u64) -> bool {
        let mut records = self.relay_list().members.values();
        records.any(|record| record.removal_sequence == Some(sequence))
    }

    /// Saves an access token with its relay's listing. Returns `false` if there is none.
    pub(in crate::core::device) fn save_listed_token(
        &mut self,
        relay: NoisePublic,
        token: &AccessToken,
    ) -> bool {
        self.relays.is_enabled
            && self.change_relays(self.relays.now_ms, |list| {
                let listing = list.relays.get_mut(&relay);
                listing
                    .map(|listing| listing.access = Some(token.clone()))
                    .is_some()
            })
    }

    /// Enters the running relay in the list, once this device is a member.
    pub(super) fn list_own_relay(&mut self, now_ms: u64) {
        let Some(hosting) = self
            .relays
            .hosting
            .as_ref()
            .filter(|_| self.phase == Phase::Member)
        else {
            return;
        };
        let (me, key) = (self.keys.signing, *hosting.local.public_key());
        let since_ms = match self.relay_list().hosted_by(me) {
            _ if self.home() == Some(key) => 0,
            Some(hosted) => hosted.since_ms,
            None => now_ms,
        };
        let hosted = HostedRelay::new(key, hosting.public.clone(), since_ms);
        let token = AccessToken::of_owner(&hosting.secret);
        self.change_relays(now_ms, |list| {
            list.add_owner(me, key);
            list.set_hosted(me, Some(&hosted));
        });
        self.handle_access_token(key, token);
    }

    /// Whether the list `later` drops a relay and has none left that can be expected to work.
    fn leaves_no_relay(&self, later: &[Selected]) -> bool {
        let answers = |relay: &Selected| self.relay_connection(relay.key) == Connection::Connected;
        // A server's silence means nothing while this device may be offline, and a member's
        // computer is often off. But a server that was retired has probably been shut down.
        let loses_connection = self.dropped_in(later).any(answers);
        let works = |relay: &Selected| {
            let was_in_use = self
                .selected_relay(relay.key)
                .is_some_and(|now| !now.state.has_ended());
            answers(relay) || relay.is_owned || (was_in_use && !loses_connection)
        };
        self.dropped_in(later).next().is_some()
            && !later.iter().filter(|of| !of.state.has_ended()).any(works)
    }

    /// The relays that are dropped in `later`, but not yet.
    fn dropped_in(&self, later: &[Selected]) -> impl Iterator<Item = &Selected> {
        self.relays.selected.iter().filter(move |relay| {
            let is_dropped =
                |of: &Selected| of.key == relay.key && of.state == ListedState::Dropped;
            !is_dropped(relay) && later.iter().any(is_dropped)
        })
    }

    fn choose_server(&mut self, choice: ServerChoice, now_ms: u64) -> Result<(), RelayListError> {
        let me = self.keys.signing;
        self.change_servers(now_ms, |list| list.choose(me, choice))
    }

    pub(super) fn selected_relay(&self, key: NoisePublic) -> Option<&Selected> {
        self.relays.selected.iter().find(|relay| relay.key == key)
    }

    fn listed_server(
        &self,
        key: NoisePublic,
    ) -> Result<(ListedState, RelayAddress), RelayListError> {
        self.check_may_choose()?;
        let address = self.relay_list().address(key, self.relays.home.as_ref());
        match (self.selected_relay(key), address) {
            (Some(relay), _) if relay.is_owned => Err(RelayListError::Hosted),
            (Some(relay), Some(address)) if relay.state != ListedState::Dropped => {
                Ok((relay.state, address))
            }
            _ => Err(RelayListError::Unknown),
        }
    }

    fn check_may_choose(&self) -> Result<(), RelayListError> {
        if !self.relays.is_enabled {
            return Err(RelayListError::Disabled);
        }
        if self.phase != Phase::Member && !self.is_group_of_one() {
            return Err(self.not_member().into());
        }
        Ok(())
    }

    fn check_server_room(&self) -> Result<(), RelayListError> {
        let servers = self
            .relays
            .selected
            .iter()
            .filter(|of| !of.is_owned && !of.state.has_ended());
        let max = GROUP_SERVERS_MAX;
        (servers.count() < max)
            .then_some(())
            .ok_or(RelayListError::Full { max })
    }
}
