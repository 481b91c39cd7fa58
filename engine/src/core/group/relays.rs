//! The device's relays: turns the [relay list](self::relay_list) into routes.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::interface::is_public;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::limit::{GROUP_HOSTS_MAX, GROUP_SERVERS_MAX};
use sealpost_protocol::relay_statement::HostedRelay;

pub(in crate::core) use self::overview::Overview;
pub(in crate::core) use self::registrations::Registrations;
use self::relay_list::{Hosting, ListedState, RelayList, RelayRole, RelayRoute, Selected};
pub(crate) use self::stated::LocalNetworks;
use self::stated::Stated;
use super::context::Context;
use super::step::Change;
use crate::core::timing::UNANNOUNCED_MEMBER_MS;

mod choices;
mod overview;
mod registrations;
pub(crate) mod relay_access;
pub(crate) mod relay_list;
mod routing;
mod stated;
mod statements;
#[cfg(test)]
mod tests;

/// How many retired relays are routes at a time besides the retained ones, and how many dropped.
const ENDED_RELAYS_MAX: usize = GROUP_SERVERS_MAX + GROUP_HOSTS_MAX;

/// What a device knows about its relays.
#[derive(Default)]
pub(in crate::core) struct Relays {
    list: RelayList,
    /// The access token for home. It is also kept outside the list, where it outlives the group.
    access: Option<(NoisePublic, AccessToken)>,
    home: Option<RelayAddress>,
    hosting: Option<Hosting>,
    /// When this device's stated addresses have changed within the last sweep interval.
    address_changes_ms: Vec<u64>,
    local_networks: LocalNetworks,
    /// Whether another device has reached the own relay since the start or a change of network.
    is_own_relay_reached: bool,
    /// The time of the last update, for the inputs and queries that aren't given one.
    now_ms: u64,
    /// When the statements were last compared with those sent, or `None` if that is due.
    shared_ms: Option<u64>,
    /// The devices admitted in this step, to which the relays are yet to be passed on.
    newcomers: Vec<NoisePublic>,
    /// The members removed in this step, whose removals may have to be forwarded.
    newly_removed: Vec<SigningPublic>,
    selected: Vec<Selected>,
    routes: Vec<RelayRoute>,
    /// The relays whose shared address has failed vetting.
    refused: BTreeSet<NoisePublic>,
}

/// Inputs.
impl Relays {
    pub(crate) fn restore(
        cx: &Context,
        list: RelayList,
        access: Option<(NoisePublic, AccessToken)>,
        now_ms: u64,
    ) -> Self {
        let mut relays = Self {
            list,
            access,
            now_ms,
            ..Self::default()
        };
        relays.update_routes(cx);
        relays
    }

    /// Adopts the inputs that the shell gave to the machine that this one replaces.
    pub(crate) fn take_over(&mut self, cx: &Context, last: &Self) {
        self.home.clone_from(&last.home);
        self.hosting.clone_from(&last.hosting);
        self.local_networks.clone_from(&last.local_networks);
        self.update_routes(cx);
    }

    /// Clears the list in memory, as [`Change::GroupWiped`] does in the store.
    pub(crate) fn wipe(&mut self, cx: &Context) {
        self.list = RelayList::NEW;
        self.refused.clear();
        self.update_routes(cx);
    }

    pub(crate) fn set_home(&mut self, cx: &mut Context, home: Option<&RelayAddress>) {
        if self.home.as_ref() != home {
            self.home = home.cloned();
            cx.members.schedule_announcement();
            self.schedule_statement();
            self.update_routes(cx);
        }
    }

    pub(crate) fn set_local_networks(&mut self, cx: &Context, local_networks: LocalNetworks) {
        // Another network may come with other firewall rules.
        self.is_own_relay_reached &= self.local_networks == local_networks;
        self.local_networks = local_networks;
        self.update_routes(cx);
    }

    /// Records that another device has just put a blob on `relay`.
    pub(crate) fn note_reached(&mut self, relay: NoisePublic) {
        let is_own = |own: &Hosting| *own.local.public_key() == relay;
        self.is_own_relay_reached |= self.hosting.as_ref().is_some_and(is_own);
    }

    pub(crate) fn handle_found(&mut self, cx: &mut Context, address: RelayAddress) {
        let key = *address.public_key();
        let hosted = self.selected(key).and_then(|of| self.list.statement_on(of));
        let others = hosted.into_iter().flat_map(HostedRelay::other_addresses);
        let mut others = others.map(|stated| stated.address.clone());
        let reached = others.find(|stated| stated.clone().public_only() == address);
        self.change(cx, self.now_ms, |list| {
            if let Some(listing) = list.relays.get_mut(&key) {
                listing.trusted = Some(address).filter(|address| !address.is_public_only());
                listing.reached = reached;
            }
        });
    }

    pub(crate) fn set_refused(&mut self, relay: NoisePublic, is_refused: bool) {
        match is_refused {
            true => self.refused.insert(relay),
            false => self.refused.remove(&relay),
        };
    }

    /// Saves an access token with its relay's listing, and as home's if it is or has no listing.
    pub(crate) fn save_token(&mut self, cx: &mut Context, relay: NoisePublic, token: AccessToken) {
        self.change(cx, self.now_ms, |list| {
            if let Some(listing) = list.relays.get_mut(&relay) {
                listing.access = Some(token.clone());
            }
        });
        let is_other = self.list.relays.contains_key(&relay) && self.home() != Some(relay);
        let access = (relay, token);
        if !is_other && self.access.as_ref() != Some(&access) {
            cx.save(Change::AccessTokenSaved(access.clone()));
            self.access = Some(access);
            cx.members.schedule_announcement();
            cx.outbox.clear_backoff();
        }
    }

    /// Runs `change` on the list, saves the result if it differs, and updates the routes.
    pub(crate) fn change<T>(
        &mut self,
        cx: &mut Context,
        now_ms: u64,
        change: impl FnOnce(&mut RelayList) -> T,
    ) -> T {
        let (home, home_address) = (self.home(), self.home.clone());
        let list = &mut self.list;
        let before = list.clone();
        let result = change(list);
        list.approve_used(home_address.as_ref());
        list.discard_fatal_claims(home);
        list.place_activated(&before, home);
        list.note_ends(home, now_ms);
        if *list != before {
            let changes = &mut cx.step.changes;
            changes.retain(|change| !matches!(change, Change::RelayListSaved(_)));
            changes.push(Change::RelayListSaved(list.clone()));
            self.schedule_statement();
        }
        self.now_ms = now_ms;
        self.update_routes(cx);
        result
    }
}

/// Queries.
impl Relays {
    pub(crate) const fn list(&self) -> &RelayList {
        &self.list
    }

    pub(crate) fn home(&self) -> Option<NoisePublic> {
        self.home.as_ref().map(|home| *home.public_key())
    }

    pub(crate) fn routes(&self) -> &[RelayRoute] {
        &self.routes
    }

    pub(crate) fn route(&self, relay: NoisePublic) -> Option<&RelayRoute> {
        self.routes.iter().find(|route| route.key == relay)
    }

    /// Whether a member has announced too few features, or nothing for 30 days. Until then it is a
    /// newcomer, whose announcement may be on its way. The list records since when it is a member.
    pub(crate) fn needs_update(&self, cx: &Context, member: &SigningPublic, now_ms: u64) -> bool {
        match cx.members.capabilities(member) {
            Some(announced) => !announced.is_current(),
            None => (self.list.members.get(member))
                .is_some_and(|of| now_ms.saturating_sub(of.since_ms) >= UNANNOUNCED_MEMBER_MS),
        }
    }

    /// Sorts `routes`, which are in the group's order of preference, by their use to a newcomer.
    ///
    /// This device reaches its own relay whatever its firewall does, so that one comes first only
    /// while members are heard there. A relay behind a VPN comes last.
    pub(crate) fn sort_for_newcomer(&self, cx: &Context, routes: &mut [&RelayRoute]) {
        // A user who gives out a VPN's address has chosen this device's relay.
        let own = self.list.hosted_by(cx.own_key());
        let given_out = own.and_then(|own| own.other_addresses().first());
        if given_out.is_some_and(|stated| stated.is_vpn) {
            return;
        }
        let is_reached = |relay| self.is_own_relay_reached && cx.outbox.is_heard_on(relay);
        routes.sort_by_key(|route| (route.is_by_vpn, route.is_own && !is_reached(route.key)));
    }

    /// Whether the relay has been out of use for so long that no copy can be left on it.
    pub(crate) fn has_lapsed(&self, relay: NoisePublic) -> bool {
        let listing = self.list.relays.get(&relay);
        listing.is_some_and(|listing| listing.has_lapsed(self.now_ms))
    }

    /// The relay's key and the token for the other members, if this device has an access token.
    pub(crate) fn own_member_token(&self, cx: &Context) -> Option<(NoisePublic, MemberToken)> {
        let home = self.home().filter(|home| self.token(*home).is_some());
        let relay = home.or_else(|| Some(self.access.as_ref()?.0))?;
        Some((relay, self.member_token(cx, relay)?))
    }

    fn member_token(&self, cx: &Context, relay: NoisePublic) -> Option<MemberToken> {
        let token = self.token(relay)?;
        Some(token.member_token(&cx.identity.keys().noise, cx.members.removed()))
    }

    fn token(&self, relay: NoisePublic) -> Option<&AccessToken> {
        let listed = self.list.relays.get(&relay);
        listed.and_then(|of| of.access.as_ref()).or_else(|| {
            let (of, token) = self.access.as_ref()?;
            (*of == relay).then_some(token)
        })
    }

    fn selected(&self, key: NoisePublic) -> Option<&Selected> {
        self.selected.iter().find(|relay| relay.key == key)
    }

    /// The addresses of `relay`, if another member hosts it and has it switched on.
    fn stated<'a>(&'a self, cx: &Context, relay: &Selected) -> Option<Stated<'a>> {
        let hosted = self.list.statement_on(relay);
        Some(Stated {
            hosted: hosted
                .filter(|_| relay.host != Some(cx.own_key()) && !relay.state.has_ended())?,
            approvals: &self.list.relays.get(&relay.key)?.approvals,
            local_networks: &self.local_networks,
        })
    }
}

/// Deriving the routes.
impl Relays {
    fn update_routes(&mut self, cx: &Context) {
        let mut selected = self.list.select(self.home());
        let has_active = selected
            .iter()
            .any(|relay| relay.state <= ListedState::Active);
        // A member that has announced nothing may have joined through any of the retired relays.
        let has_unannounced = cx
            .members
            .others()
            .any(|of| !cx.members.has_announced(&of.keys.signing));
        let mut ended = BTreeMap::<ListedState, usize>::new();
        selected.retain(|relay| {
            if !relay.state.has_ended() || self.keeps_route(relay.key) {
                return true;
            }
            let is_needed = relay.state == ListedState::Retired && (!has_active || has_unannounced);
            let is_recent = is_needed || !self.has_lapsed(relay.key);
            let count = ended.entry(relay.state).or_default();
            *count += usize::from(is_recent);
            is_recent && *count <= ENDED_RELAYS_MAX
        });
        let route = |relay| Some(self.route_to(cx, relay, self.role_of(cx, relay, has_active)?));
        let mut routes: Vec<RelayRoute> = selected.iter().filter_map(route).collect();
        routes.sort_by_key(|route| route.role);
        (self.selected, self.routes) = (selected, routes);
    }

    /// Whether `relay` has a route whatever the members state.
    fn keeps_route(&self, relay: NoisePublic) -> bool {
        self.home() == Some(relay) || self.list.is_retained(relay)
    }

    fn role_of(&self, cx: &Context, relay: &Selected, has_active: bool) -> Option<RelayRole> {
        if !cx.phase().has_group() {
            return (self.home() == Some(relay.key)).then_some(RelayRole::Active);
        }
        Some(match relay.state {
            ListedState::Preferred | ListedState::Active => RelayRole::Active,
            ListedState::Standby => self.keeps_route(relay.key).then_some(RelayRole::Fallback)?,
            // Concurrent retirements must not take the group's last relay.
            ListedState::Retired if !has_active => RelayRole::Active,
            ListedState::Retired => RelayRole::Fallback,
            ListedState::Dropped => RelayRole::Dropped,
        })
    }

    fn route_to(&self, cx: &Context, relay: &Selected, role: RelayRole) -> RelayRoute {
        let has_key = |address: &&RelayAddress| *address.public_key() == relay.key;
        let home = self.home.as_ref().filter(has_key);
        let local = self.hosting.as_ref().map(|own| &own.local).filter(has_key);
        let is_own = local.is_some() || relay.host == Some(cx.own_key());
        let listing = self.list.relays.get(&relay.key).filter(|_| !is_own);
        let trusted = home.or(local).or_else(|| listing?.trusted.as_ref());
        // These still count after the host's removal, which its relay has yet to get.
        let hosted = self.list.statement_on(relay).filter(|_| !is_own);
        let others = hosted.map_or(&[][..], HostedRelay::other_addresses);
        let shared = listing.and_then(|listing| {
            let is_stated =
                |reached: &&RelayAddress| others.iter().any(|of| of.address == **reached);
            let shared = match relay.is_owned {
                true => listing
                    .reached
                    .as_ref()
                    .filter(is_stated)
                    .or(relay.stated.as_ref()),
                false => listing.pinned.as_ref(),
            };
            shared.filter(|address| address.ip().is_none_or(is_public))
        });
        let address = trusted.or(shared);
        let mut alternatives = match self.stated(cx, relay).filter(|_| !is_own) {
            Some(stated) => stated.allowed(),
            None => Vec::from_iter(shared.map(|shared| shared.clone().public_only())),
        };
        // The address in use remains an alternative if it is guarded now, and has been approved.
        let is_guarded = trusted.is_none_or(RelayAddress::is_public_only);
        alternatives.retain(|other| {
            let is_used = address.is_some_and(|used| used.to_text() == other.to_text());
            !is_used || (is_guarded && !other.is_public_only())
        });
        let is_stated_vpn =
            |used: &RelayAddress| others.iter().any(|of| of.is_vpn && of.address == *used);
        // Home always has a route, but a removed device must not be dialled for ever.
        let is_given_up = role == RelayRole::Dropped && self.has_lapsed(relay.key);
        RelayRoute {
            key: relay.key,
            address: address.filter(|_| !is_given_up).cloned(),
            is_address_trusted: trusted.is_some(),
            shared_address: shared.cloned(),
            role,
            is_preferred: relay.state == ListedState::Preferred,
            is_home: home.is_some(),
            is_own,
            host: is_own.then_some(cx.own_key()).or(relay.host),
            alternatives,
            is_by_vpn: address
                .is_some_and(|used| is_stated_vpn(used) || self.local_networks.is_in_vpn(used)),
        }
    }
}
