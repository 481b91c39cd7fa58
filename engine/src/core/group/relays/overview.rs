//! Describes the relays for the user, and what removing a member would do to them.

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic};

use super::relay_list::{
    AddedServers, GroupRelay, GroupRelays, ListedState, RelayKind, RelayRole, RelayRoute,
    RemovalImpact, Selected,
};
use super::{Registrations, Relays};
use crate::core::group::context::Context;
use crate::core::group::event::Member;
use crate::core::status::Connection;

/// The relays, together with what the device has seen of each.
pub(in crate::core) struct Overview<'a, F> {
    pub(crate) cx: &'a Context,
    pub(crate) relays: &'a Relays,
    pub(crate) registrations: &'a Registrations,
    pub(crate) connection: F,
}

/// What the user could approve for one relay.
#[derive(Default)]
struct Approval {
    /// The address to approve, if the relay isn't dialled at all without that.
    required: Option<RelayAddress>,
    unapproved: Vec<RelayAddress>,
    is_suggested: bool,
}

impl<F: Fn(NoisePublic) -> Connection> Overview<'_, F> {
    pub(crate) fn group_relays(&self) -> GroupRelays {
        let (cx, relays) = (self.cx, self.relays);
        let (old_members, unannounced_members) = self
            .home_bound_members()
            .partition(|of| relays.needs_update(cx, &of.keys.signing, relays.now_ms));
        GroupRelays {
            relays: relays.selected.iter().map(|of| self.describe(of)).collect(),
            old_members,
            unannounced_members,
        }
    }

    pub(crate) fn removal_impact(&self, member: &MemberId, servers: AddedServers) -> RemovalImpact {
        let Some(key) = member.signing_key() else {
            return RemovalImpact::default();
        };
        let home = self.relays.home();
        let [without_servers, chosen] = [AddedServers::Drop, servers].map(|servers| {
            let mut list = self.relays.list.clone();
            list.remove(self.cx.own_key(), key, servers, self.relays.home.as_ref());
            list.select(home)
        });
        let dropped = || self.dropped_in(&without_servers);
        let describe = |relay| self.describe(relay);
        let hosted = dropped().map(describe);
        let hosted = hosted.filter(|of| of.kind == RelayKind::Hosted).collect();
        let servers = dropped().filter(|of| !of.is_owned).map(describe).collect();
        let drops_home = self.dropped_in(&chosen).any(|of| Some(of.key) == home);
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

    /// The other members that aren't known to use several relays.
    fn home_bound_members(&self) -> impl Iterator<Item = Member> {
        let members = &self.cx.members;
        let others = members.others().map(Member::of);
        others.filter(|member| !members.is_current(&member.keys.signing))
    }

    fn describe(&self, relay: &Selected) -> GroupRelay {
        let route = self.relays.route_to(self.cx, relay, RelayRole::Active);
        let connection = (self.connection)(relay.key);
        let approval = self.approval(relay, &route, connection);
        let hosted = self.relays.list.statement_on(relay);
        // The loopback address at which this device dials its own relay is of no use to others.
        let own = hosted.filter(|_| route.is_own && !route.is_home);
        let own = own.and_then(|hosted| hosted.all_addresses().next());
        let address = approval
            .required
            .as_ref()
            .or(own)
            .or(route.address.as_ref());
        let member = route.host.or(relay.adder);
        let member = member.and_then(|member| match self.cx.members.pin(&member) {
            Some(pin) => Some(Member::of(&pin.member)),
            None => (member == self.cx.own_key()).then(|| self.cx.me()),
        });
        GroupRelay {
            key: relay.key,
            rejection: self.registrations.rejection(&route),
            address: address.or(relay.stated.as_ref()).cloned(),
            kind: route.host.map_or(RelayKind::Server, |_| RelayKind::Hosted),
            member,
            state: relay.state,
            is_home: route.is_home,
            is_own: route.is_own,
            connection,
            needs_approval: approval.required.is_some(),
            unapproved: approval.unapproved,
            suggests_approval: approval.is_suggested,
            alternatives: route.alternatives.clone(),
            outside_address: hosted.and_then(|hosted| hosted.address.clone()),
            web_ports: hosted.map_or(Vec::new(), |hosted| hosted.web_ports().to_vec()),
        }
    }

    fn approval(&self, relay: &Selected, route: &RelayRoute, connection: Connection) -> Approval {
        let is_refused = !route.is_address_trusted && self.relays.refused.contains(&relay.key);
        let is_wanted = relay.state <= ListedState::Active && connection != Connection::Connected;
        let may_require = is_wanted && !route.is_home && !route.is_own;
        let Some(stated) = self.relays.stated(self.cx, relay) else {
            let is_new = relay.stated != route.address && relay.stated != route.shared_address;
            return Approval {
                required: relay
                    .stated
                    .clone()
                    .filter(|_| may_require && (is_refused || is_new)),
                ..Approval::default()
            };
        };
        let mut unapproved = Vec::from_iter(stated.unapproved().cloned());
        // Only resolving a name shows that it is private.
        let refused = route.address.clone().filter(|_| is_refused);
        let is_new = |address: &RelayAddress| {
            !unapproved.contains(address) && !route.alternatives.contains(address)
        };
        unapproved.extend(refused.filter(is_new));
        let has_no_path = (is_refused || route.address.is_none()) && route.alternatives.is_empty();
        Approval {
            required: unapproved
                .first()
                .filter(|_| may_require && has_no_path)
                .cloned(),
            is_suggested: is_wanted && stated.is_approval_promising(),
            unapproved,
        }
    }

    /// Whether the list `later` drops a relay and has none left that can be expected to work.
    fn leaves_no_relay(&self, later: &[Selected]) -> bool {
        let answers = |relay: &Selected| (self.connection)(relay.key) == Connection::Connected;
        // A server's silence means nothing while this device may be offline, and a member's
        // computer is often off. But a server that was retired has probably been shut down.
        let loses_connection = self.dropped_in(later).any(answers);
        let works = |relay: &Selected| {
            let now = self.relays.selected(relay.key);
            let was_in_use = now.is_some_and(|now| !now.state.has_ended());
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
}
