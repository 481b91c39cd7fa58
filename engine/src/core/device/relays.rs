//! The device's relays: turns the [relay list](crate::core::relay_list) into routes.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::interface::is_public;
use sealpost_protocol::key::{NoisePublic, SigningPublic};
use sealpost_protocol::limit::{GROUP_HOSTS_MAX, GROUP_SERVERS_MAX};

use super::Device;
use crate::core::event::Member;
use crate::core::relay_list::{
    GroupRelay, GroupRelays, Hosting, ListedState, RelayKind, RelayList, RelayRole, RelayRoute,
    Selected,
};
use crate::core::status::Connection;
use crate::core::step::Change;
use crate::core::timing::UNANNOUNCED_MEMBER_MS;

mod actions;
mod forwarding;
mod statements;
#[cfg(test)]
mod tests;

/// How many retired relays are routes at a time besides the retained ones, and how many dropped.
const ENDED_RELAYS_MAX: usize = GROUP_SERVERS_MAX + GROUP_HOSTS_MAX;

static EMPTY: RelayList = RelayList::NEW;

/// What a device knows about its relays beyond the stored list.
#[derive(Default)]
pub(super) struct Relays {
    is_enabled: bool,
    home: Option<RelayAddress>,
    hosting: Option<Hosting>,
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
    /// The rejected registrations on relays other than home.
    pub(super) rejections: BTreeMap<NoisePublic, Rejection>,
}

impl Relays {
    pub(super) fn new(now_ms: u64) -> Self {
        Self {
            now_ms,
            ..Self::default()
        }
    }
}

/// Inputs from the shell.
impl Device {
    /// Makes the device use all relays of its group. Call it after [`Device::restore_with`] and
    /// before the first drain. It has no effect after [`Device::restore`].
    pub fn enable_several_relays(&mut self) {
        self.relays.is_enabled = self.roster.is_some();
        self.update_routes();
    }

    /// Reports the current address of the configured relay, which is called *home*.
    pub fn handle_home(&mut self, home: Option<&RelayAddress>) {
        if self.relays.home.as_ref() != home {
            self.relays.home = home.cloned();
            self.may_announce = true;
            self.schedule_statement();
            self.update_routes();
        }
    }

    /// Saves the address at which a listed relay has proven its key. After a
    /// [public-only](RelayAddress::public_only) one, the device returns to the shared address.
    pub fn handle_relay_found(&mut self, address: RelayAddress) {
        self.change_relays(self.relays.now_ms, |list| {
            if let Some(listing) = list.relays.get_mut(address.public_key()) {
                listing.trusted = Some(address).filter(|address| !address.is_public_only());
            }
        });
    }

    /// Reports whether vetting has refused a relay's shared address, which then needs approval.
    pub fn handle_address_refused(&mut self, relay: NoisePublic, is_refused: bool) {
        if is_refused {
            self.relays.refused.insert(relay);
        } else {
            self.relays.refused.remove(&relay);
        }
    }
}

/// Queries.
impl Device {
    /// Returns whether [`Device::enable_several_relays`] has taken effect.
    #[must_use]
    pub const fn uses_several_relays(&self) -> bool {
        self.relays.is_enabled
    }

    /// The key of the configured relay.
    #[must_use]
    pub fn home(&self) -> Option<NoisePublic> {
        self.relays.home.as_ref().map(|home| *home.public_key())
    }

    /// The relays in order of preference, including home. Outside a group, there is only home.
    #[must_use]
    pub fn relay_routes(&self) -> &[RelayRoute] {
        &self.relays.routes
    }

    /// The route with the key `relay`.
    #[must_use]
    pub fn relay_route(&self, relay: NoisePublic) -> Option<&RelayRoute> {
        self.relays.routes.iter().find(|route| route.key == relay)
    }

    /// Returns whether a present or former member is served on all relays, and not only on home.
    /// One that has announced nothing is for 30 days, because its announcement may be stranded.
    #[must_use]
    pub fn follows_relays(&self, member: &SigningPublic, now_ms: u64) -> bool {
        let Some(pin) = self.pin(member).filter(|_| self.relays.is_enabled) else {
            return false;
        };
        pin.has_feature(Capabilities::SEVERAL_RELAYS)
            .unwrap_or_else(|| {
                let record = self.relay_list().members.get(member);
                record.is_none_or(|of| now_ms.saturating_sub(of.since_ms) < UNANNOUNCED_MEMBER_MS)
            })
    }

    /// Returns the relays and the members that can't follow them, for display.
    #[must_use]
    pub fn group_relays(&self) -> GroupRelays {
        let (unannounced_members, old_members) = self
            .home_bound_members()
            .partition(|member| self.follows_relays(&member.keys.signing, self.relays.now_ms));
        GroupRelays {
            relays: self
                .relays
                .selected
                .iter()
                .map(|relay| self.describe_relay(relay))
                .collect(),
            old_members,
            unannounced_members,
        }
    }

    pub(super) fn relay_list(&self) -> &RelayList {
        let roster = self.roster.as_ref().filter(|_| self.relays.is_enabled);
        roster.map_or(&EMPTY, |roster| &roster.relays)
    }

    /// The other members that haven't announced that they use several relays.
    fn home_bound_members(&self) -> impl Iterator<Item = Member> {
        let is_bound = |member: &SigningPublic| {
            let announced = self
                .pin(member)
                .and_then(|pin| pin.has_feature(Capabilities::SEVERAL_RELAYS));
            *member != self.keys.signing && announced != Some(true)
        };
        let members = self.view().filter(|_| self.relays.is_enabled);
        members
            .filter(move |member| is_bound(&member.keys.signing))
            .map(Member::of)
    }

    fn describe_relay(&self, relay: &Selected) -> GroupRelay {
        let route = self.route_to(relay, RelayRole::Active);
        let connection = self.relay_connection(relay.key);
        let is_refused = !route.is_address_trusted && self.relays.refused.contains(&relay.key);
        let is_new = relay.stated != route.address && relay.stated != route.shared_address;
        let is_wanted = relay.state <= ListedState::Active && connection != Connection::Connected;
        let is_local = route.is_home || route.is_own;
        let needs_approval =
            is_wanted && !is_local && relay.stated.is_some() && (is_refused || is_new);
        let member = route
            .host
            .or(relay.adder)
            .and_then(|member| match self.pin(&member) {
                Some(pin) => Some(Member::of(&pin.member)),
                None => (member == self.keys.signing).then(|| self.me()),
            });
        GroupRelay {
            key: relay.key,
            address: route
                .address
                .filter(|_| !needs_approval)
                .or_else(|| relay.stated.clone()),
            kind: route.host.map_or(RelayKind::Server, |_| RelayKind::Hosted),
            member,
            state: relay.state,
            is_home: route.is_home,
            is_own: route.is_own,
            connection,
            needs_approval,
            rejection: if route.is_home {
                self.registration_rejection
            } else {
                self.relays.rejections.get(&relay.key).copied()
            },
        }
    }
}

impl Device {
    /// Adopts the inputs that the shell gave to `last`, the machine that this one replaces.
    pub(super) fn take_over_relays(&mut self, last: &Self) {
        self.relays.is_enabled |= last.relays.is_enabled;
        self.relays.home.clone_from(&last.relays.home);
        self.relays.hosting.clone_from(&last.relays.hosting);
        self.update_routes();
    }

    /// Clears the list in memory, as [`Change::GroupWiped`] does in the store.
    pub(super) fn forget_relays(&mut self) {
        if let Some(roster) = &mut self.roster {
            roster.relays = RelayList::NEW;
        }
        self.relays.refused.clear();
        self.relays.rejections.clear();
        self.update_routes();
    }

    /// Runs `change` on the list, saves the result if it differs, and updates the routes.
    pub(super) fn change_relays<T>(
        &mut self,
        now_ms: u64,
        change: impl FnOnce(&mut RelayList) -> T,
    ) -> T {
        let home = self.home();
        let Some(roster) = &mut self.roster else {
            return change(&mut RelayList::default());
        };
        let before = roster.relays.clone();
        let result = change(&mut roster.relays);
        roster.relays.discard_fatal_claims(home);
        roster.relays.place_activated(&before, home);
        roster.relays.note_ends(home, now_ms);
        if roster.relays != before {
            let changes = &mut self.step.changes;
            changes.retain(|change| !matches!(change, Change::RelayListSaved(_)));
            changes.push(Change::RelayListSaved(roster.relays.clone()));
            self.schedule_statement();
        }
        self.relays.now_ms = now_ms;
        self.update_routes();
        result
    }

    /// Retains a relay on which a member was heard. Releases those whose time is over, once the
    /// active relays have shown that they reach everybody.
    pub(super) fn update_retained(&mut self, heard_on: NoisePublic, now_ms: u64) {
        if self.home() != Some(heard_on) && self.relay_list().can_retain(heard_on, now_ms) {
            self.change_relays(now_ms, |list| list.set_retained(heard_on, true));
        }
        while let Some(relay) = self.relay_list().overdue_relay(now_ms)
            && !self.wants_fallback()
            && !self.outbox.is_sole_relay(relay)
        {
            self.change_relays(now_ms, |list| list.set_retained(relay, false));
        }
    }

    /// Whether `relay` has a route whatever the members state.
    fn keeps_route(&self, relay: NoisePublic) -> bool {
        self.home() == Some(relay) || self.relay_list().is_retained(relay)
    }

    fn update_routes(&mut self) {
        let home = self.home();
        let mut selected = self.relay_list().select(home);
        let has_active = selected
            .iter()
            .any(|relay| relay.state <= ListedState::Active);
        // A member that has announced nothing may have joined through any of the retired relays.
        let has_unannounced = self.view().any(|member| {
            let pin = self.pin(&member.keys.signing);
            member.keys != self.keys && pin.is_some_and(|pin| pin.announcement.is_none())
        });
        let mut ended = BTreeMap::<ListedState, usize>::new();
        selected.retain(|relay| {
            if !relay.state.has_ended() || self.keeps_route(relay.key) {
                return true;
            }
            let may_be_a_home = has_unannounced && relay.state == ListedState::Retired;
            let is_recent = !has_active || may_be_a_home || !self.has_lapsed(relay.key);
            let count = ended.entry(relay.state).or_default();
            *count += usize::from(is_recent);
            is_recent && *count <= ENDED_RELAYS_MAX
        });
        let route = |relay| Some(self.route_to(relay, self.role_of(relay, has_active)?));
        let mut routes: Vec<RelayRoute> = selected.iter().filter_map(route).collect();
        routes.sort_by_key(|route| route.role);
        (self.relays.selected, self.relays.routes) = (selected, routes);
    }

    fn role_of(&self, relay: &Selected, has_active: bool) -> Option<RelayRole> {
        let is_home = self.home() == Some(relay.key);
        if !self.phase.has_group() {
            return is_home.then_some(RelayRole::Active);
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

    /// Whether the relay has been out of use for so long that no copy can be left on it.
    pub(super) fn has_lapsed(&self, relay: NoisePublic) -> bool {
        let listing = self.relay_list().relays.get(&relay);
        listing.is_some_and(|listing| listing.has_lapsed(self.relays.now_ms))
    }

    fn route_to(&self, relay: &Selected, role: RelayRole) -> RelayRoute {
        let has_key = |address: &&RelayAddress| *address.public_key() == relay.key;
        let home = self.relays.home.as_ref().filter(has_key);
        let local = self
            .relays
            .hosting
            .as_ref()
            .map(|own| &own.local)
            .filter(has_key);
        let is_own = local.is_some() || relay.host == Some(self.keys.signing);
        let listing = self.relay_list().relays.get(&relay.key).filter(|_| !is_own);
        let trusted = home.or(local).or_else(|| listing?.trusted.as_ref());
        let shared = listing.and_then(|listing| {
            let shared = if relay.is_owned {
                &relay.stated
            } else {
                &listing.pinned
            };
            shared
                .as_ref()
                .filter(|address| address.ip().is_none_or(is_public))
        });
        // Home always has a route, but a removed device must not be dialled for ever.
        let is_given_up = role == RelayRole::Dropped && self.has_lapsed(relay.key);
        RelayRoute {
            key: relay.key,
            address: trusted.or(shared).filter(|_| !is_given_up).cloned(),
            is_address_trusted: trusted.is_some(),
            shared_address: shared.cloned(),
            role,
            is_preferred: relay.state == ListedState::Preferred,
            is_home: home.is_some(),
            is_own,
            host: is_own.then_some(self.keys.signing).or(relay.host),
        }
    }
}
