//! What the device registers with each relay, and which relays have rejected that.

use std::collections::BTreeMap;

use sealpost_protocol::access::MemberToken;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use super::Relays;
use super::relay_access::AccessPlan;
use super::relay_list::{RelayRole, RelayRoute};
use crate::core::group::context::Context;
use crate::core::group::outbox::Outbox;
use crate::core::status::{Ending, Phase};

/// The rejections by relay.
#[derive(Default)]
pub(in crate::core) struct Registrations(BTreeMap<NoisePublic, Rejection>);

impl Registrations {
    /// Records a relay's answer. Success after a rejection clears the backoffs.
    pub(crate) fn handle_answer(
        &mut self,
        relay: NoisePublic,
        rejection: Option<Rejection>,
        outbox: &mut Outbox,
    ) {
        if let Some(rejection) = rejection {
            self.0.insert(relay, rejection);
        } else if self.0.remove(&relay).is_some() {
            outbox.clear_backoff();
        }
    }

    pub(crate) fn rejection(&self, route: &RelayRoute) -> Option<Rejection> {
        self.0.get(&route.key).copied()
    }

    /// Returns home's rejection, unless the group has left that relay. The list still shows it.
    pub(crate) fn obstacle(&self, relays: &Relays) -> Option<Rejection> {
        let home = relays.route(relays.home()?)?;
        self.rejection(home)
            .filter(|_| home.role == RelayRole::Active)
    }
}

impl Relays {
    /// Returns the keys and tokens to register with `relay`. `admitter` is the device that this one
    /// has asked to admit it, and `is_inviting` says whether a pairing window is open.
    pub(crate) fn access_plan(
        &self,
        cx: &Context,
        relay: NoisePublic,
        admitter: Option<NoisePublic>,
        is_inviting: bool,
    ) -> AccessPlan {
        let members = cx.members.others().map(|member| member.keys.noise);
        // A dropped relay must not learn of later members.
        let route = self.route(relay);
        let is_used = route.is_none_or(|route| route.role != RelayRole::Dropped);
        let peers: Vec<NoisePublic> = members.chain(admitter).filter(|_| is_used).collect();
        let (members, announced) = match cx.phase() {
            Phase::Member if is_used => (peers.clone(), self.announced_tokens(cx, relay)),
            _ => (Vec::new(), Vec::new()),
        };
        let uses_token = match cx.phase() {
            // A destroyed group registers an empty member list, which frees the members' quota.
            Phase::Member | Phase::PendingJoin | Phase::Ending(Ending::Destroyed) => true,
            // Registering its own removal would rotate the member token and lock the others out.
            Phase::Ending(_) => false,
            // After a group has ended, the new key uses no quota until the user starts pairing.
            Phase::NotJoined => cx.lifecycle.is_group_of_one() || is_inviting,
        };
        let access = self.token(relay).filter(|_| is_used && uses_token);
        AccessPlan {
            relay,
            me: cx.identity.keys().noise,
            peers,
            members,
            own: access.cloned().zip(self.member_token(cx, relay)),
            announced,
            is_joining: admitter.is_some(),
        }
    }

    /// Returns the member tokens announced for `relay`, with those of former members last. They are
    /// included because a group keeps working after the holder of its access token has left.
    fn announced_tokens(&self, cx: &Context, relay: NoisePublic) -> Vec<MemberToken> {
        let announced = cx.members.pins().iter().filter_map(|(member, pin)| {
            let (of, token) = pin.announcement.as_ref()?.1.member_token.as_ref()?;
            (*of == relay).then_some((*member, token))
        });
        let mut announced = Vec::from_iter(announced.chain(self.list.tokens(relay)));
        announced.sort_by_key(|(member, _)| !cx.members.contains(member));
        announced.into_iter().map(|(_, of)| of.clone()).collect()
    }
}
