//! What the local user does to the relay list: hosting, choosing servers and removing members.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::limit::GROUP_SERVERS_MAX;
use sealpost_protocol::relay_statement::{HostedRelay, ServerChoice, ServerState};

use super::Relays;
use super::relay_list::{AddedServers, Hosting, ListedState, RelayListError, Selected};
use crate::core::group::context::Context;
use crate::core::timing::SWEEP_INTERVAL_MS;

/// How often the stated addresses change in one sweep interval. Each change is a message for every
/// member, so a network that flaps would otherwise fill the inboxes of those that are off.
const ADDRESS_CHANGES_MAX: usize = 12;

impl Relays {
    pub(crate) fn set_hosting(&mut self, cx: &mut Context, hosting: Option<Hosting>, now_ms: u64) {
        self.hosting = hosting;
        if self.hosting.is_none() {
            let me = cx.own_key();
            self.change(cx, now_ms, |list| list.set_hosted(me, None));
        }
        self.list_own_relay(cx, now_ms);
        self.schedule_statement();
        self.update_routes(cx);
    }

    pub(crate) fn add_server(
        &mut self,
        cx: &mut Context,
        address: RelayAddress,
        token: Option<AccessToken>,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        cx.lifecycle.require_member_or_alone()?;
        let key = *address.public_key();
        let state = match self.selected(key).filter(|relay| !relay.state.has_ended()) {
            Some(relay) if relay.is_owned => return Err(RelayListError::Hosted),
            Some(relay) => relay.server_state(),
            None => self.check_server_room().map(|()| ServerState::Active)?,
        };
        let mut choice = ServerChoice::new(address.clone(), state, 0);
        choice.is_adder = !self.list.is_original(key, self.home());
        self.choose(cx, choice, now_ms)?;
        if let Some(token) = token {
            self.save_token(cx, key, token);
        }
        self.approve(cx, address)
    }

    pub(crate) fn prefer_server(
        &mut self,
        cx: &mut Context,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        let (state, address) = self.listed_server(cx, relay)?;
        match state {
            ListedState::Preferred => return Ok(()),
            ListedState::Active => {}
            _ => self.check_server_room()?,
        }
        let choice = ServerChoice::new(address, ServerState::Preferred, 0);
        self.choose(cx, choice, now_ms)
    }

    pub(crate) fn retire_server(
        &mut self,
        cx: &mut Context,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        let (state, address) = self.listed_server(cx, relay)?;
        if state == ListedState::Retired {
            return Ok(());
        }
        let remains = |other: &Selected| other.key != relay && !other.state.has_ended();
        if !self.selected.iter().any(remains) {
            return Err(RelayListError::LastRelay);
        }
        let choice = ServerChoice::new(address, ServerState::Retired, 0);
        self.choose(cx, choice, now_ms)
    }

    pub(crate) fn approve(
        &mut self,
        cx: &mut Context,
        address: RelayAddress,
    ) -> Result<(), RelayListError> {
        let key = *address.public_key();
        self.selected(key)
            .filter(|relay| relay.state != ListedState::Dropped)
            .ok_or(RelayListError::Unknown)?;
        self.change(cx, self.now_ms, |list| {
            if let Some(listing) = list.relays.get_mut(&key) {
                if listing.approvals.is_declined(&address) {
                    listing.approvals.answer(address.clone(), true);
                }
                (listing.pinned, listing.trusted) = (Some(address.clone()), Some(address));
            }
        });
        Ok(())
    }

    /// Records the user's answer about some addresses of members' relays.
    pub(crate) fn set_approval(
        &mut self,
        cx: &mut Context,
        addresses: Vec<RelayAddress>,
        is_approved: bool,
    ) -> Result<(), RelayListError> {
        let is_hosted = |address: &RelayAddress| {
            let relay = self.selected(*address.public_key());
            relay.is_some_and(|relay| self.stated(cx, relay).is_some())
        };
        if !addresses.iter().all(is_hosted) {
            return Err(RelayListError::Unknown);
        }
        self.change(cx, self.now_ms, |list| {
            for address in addresses.into_iter().rev() {
                if let Some(listing) = list.relays.get_mut(address.public_key()) {
                    listing
                        .trusted
                        .take_if(|used| !is_approved && *used == address);
                    listing.approvals.answer(address, is_approved);
                }
            }
        });
        Ok(())
    }

    /// Applies this device's removal of `member` to the list. Call it before the manifest is
    /// queued: the others must learn which relays remain before they drop any.
    pub(crate) fn remove_member(
        &mut self,
        cx: &mut Context,
        member: SigningPublic,
        servers: AddedServers,
        now_ms: u64,
    ) {
        if self.list.entries_of(member).next().is_none() {
            return;
        }
        let (me, home) = (cx.own_key(), self.home.clone());
        self.change_servers(cx, now_ms, |list| {
            list.remove(me, member, servers, home.as_ref())
        });
        let sequence = self.send_statement(cx, |_, _| true, now_ms);
        self.change(cx, now_ms, |list| {
            list.record(member, now_ms).removal_sequence = sequence
        });
    }

    /// Enters the running relay in the list, once this device is a member.
    pub(super) fn list_own_relay(&mut self, cx: &mut Context, now_ms: u64) {
        let Some(hosting) = self.hosting.as_ref().filter(|_| cx.is_member()) else {
            return;
        };
        let (me, key) = (cx.own_key(), *hosting.local.public_key());
        let listed = self.list.hosted_by(me);
        let since_ms = match listed {
            _ if self.home() == Some(key) => 0,
            Some(hosted) => hosted.since_ms,
            None => now_ms,
        };
        let (stated, stated_ports) = listed
            .map(|of| (of.other_addresses(), of.web_ports()))
            .unwrap_or_default();
        let ports = hosting.web_ports.as_deref().unwrap_or(stated_ports);
        let mut hosted = HostedRelay::new(key, hosting.public.clone(), since_ms)
            .with_other_addresses(
                hosting
                    .other_addresses
                    .as_deref()
                    .unwrap_or(stated)
                    .to_vec(),
            )
            .with_web_ports(ports.to_vec());
        // Withdrawing addresses, as after setting a proxy, is never delayed.
        let wanted = hosted.other_addresses();
        let only_withdraws =
            wanted.len() < stated.len() && wanted.iter().all(|one| stated.contains(one));
        if wanted != stated && !only_withdraws {
            let changes_ms = &mut self.address_changes_ms;
            changes_ms.retain(|at_ms| at_ms.abs_diff(now_ms) < SWEEP_INTERVAL_MS);
            if changes_ms.len() < ADDRESS_CHANGES_MAX {
                changes_ms.push(now_ms);
            } else {
                hosted = hosted.with_other_addresses(stated.to_vec());
            }
        }
        let token = AccessToken::of_owner(&hosting.secret);
        self.change(cx, now_ms, |list| {
            list.add_owner(me, key);
            list.set_hosted(me, Some(&hosted));
        });
        self.save_token(cx, key, token);
    }

    fn choose(
        &mut self,
        cx: &mut Context,
        choice: ServerChoice,
        now_ms: u64,
    ) -> Result<(), RelayListError> {
        let me = cx.own_key();
        self.change_servers(cx, now_ms, |list| list.choose(me, choice))
    }

    fn listed_server(
        &self,
        cx: &Context,
        key: NoisePublic,
    ) -> Result<(ListedState, RelayAddress), RelayListError> {
        cx.lifecycle.require_member_or_alone()?;
        let address = self.list.address(key, self.home.as_ref());
        match (self.selected(key), address) {
            (Some(relay), _) if relay.is_owned => Err(RelayListError::Hosted),
            (Some(relay), Some(address)) if relay.state != ListedState::Dropped => {
                Ok((relay.state, address))
            }
            _ => Err(RelayListError::Unknown),
        }
    }

    fn check_server_room(&self) -> Result<(), RelayListError> {
        let is_server = |of: &&Selected| !of.is_owned && !of.state.has_ended();
        let max = GROUP_SERVERS_MAX;
        (self.selected.iter().filter(is_server).count() < max)
            .then_some(())
            .ok_or(RelayListError::Full { max })
    }
}
