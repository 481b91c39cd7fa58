//! Relay access: the device's access token, its registration, and pushes that the relay rejected.

use rand_core::CryptoRngCore;
use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use super::Device;
use crate::core::relay_access::{AccessPlan, RelayState, WaitingCopies};
use crate::core::relay_list::RelayRole;
use crate::core::status::{Ending, Phase};
use crate::core::step::{Change, PushId, PushOutcome};

impl Device {
    /// Saves an access token. It is only ever presented to the relay whose key is `relay`.
    pub fn handle_access_token(&mut self, relay: NoisePublic, token: AccessToken) {
        // The token for home is also kept outside the list, where it outlives the group.
        if self.save_listed_token(relay, &token) && self.home() != Some(relay) {
            return;
        }
        let access = (relay, token);
        if let Some(roster) = &mut self.roster
            && roster.access.as_ref() != Some(&access)
        {
            self.step
                .changes
                .push(Change::AccessTokenSaved(access.clone()));
            roster.access = Some(access);
            self.may_announce = true;
            self.outbox.clear_backoff();
        }
    }

    /// Reports the relay's answer to an [`AccessPlan`]. Success after a rejection clears backoffs.
    pub fn handle_registration(&mut self, rejection: Option<Rejection>) {
        if self.registration_rejection.is_some() && rejection.is_none() {
            self.outbox.clear_backoff();
        }
        self.registration_rejection = rejection;
    }

    /// Like [`Device::handle_registration`], for any of the group's relays.
    pub fn handle_registration_on(&mut self, relay: NoisePublic, rejection: Option<Rejection>) {
        if self.home().is_none_or(|home| home == relay) {
            self.handle_registration(rejection);
        } else if let Some(rejection) = rejection {
            self.relays.rejections.insert(relay, rejection);
        } else if self.relays.rejections.remove(&relay).is_some() {
            self.outbox.clear_backoff();
        }
    }

    /// Reports that a refused push was retried in an extension session and rejected again. Call
    /// this instead of [`Device::handle_push_outcome`].
    pub fn handle_push_rejection(
        &mut self,
        push: PushId,
        rejection: Rejection,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let copy = self.outbox.copy_of(push);
        self.handle_push_outcome(push, PushOutcome::Refused(rejection.refusal()), now_ms, rng);
        if let Some(copy) = copy {
            self.outbox.refine_rejection(&copy, rejection);
        }
    }

    /// Returns the keys and tokens to register with the relay whose key is `relay`.
    #[must_use]
    pub fn access_plan(&self, relay: NoisePublic) -> AccessPlan {
        let join = self.pairing.join_record();
        let admitter = join.filter(|_| self.phase == Phase::PendingJoin);
        let admitter = admitter.map(|join| join.admitter.noise);
        let members = self.members().into_iter().map(|member| member.keys.noise);
        // A dropped relay must not learn of later members.
        let is_used = self
            .relay_route(relay)
            .is_none_or(|route| route.role != RelayRole::Dropped);
        let peers: Vec<NoisePublic> = members.chain(admitter).filter(|_| is_used).collect();
        let (members, announced) = match self.phase {
            Phase::Member if is_used => (peers.clone(), self.announced_tokens(relay)),
            _ => (Vec::new(), Vec::new()),
        };
        let access = self
            .access_token(relay)
            .filter(|_| is_used && self.uses_access_token());
        AccessPlan {
            relay,
            me: self.keys.noise,
            peers,
            members,
            own: access.cloned().zip(self.member_token_for(relay)),
            announced,
            is_joining: admitter.is_some(),
        }
    }

    /// Returns the obstacles to sending: a rejected registration, blocked copies or an unread
    /// inbox.
    #[must_use]
    pub fn relay_state(&self) -> RelayState {
        let waiting = self
            .outbox
            .obstructed()
            .map(|(to, has_manifest, rejection)| WaitingCopies {
                member: to.signing.member_id(),
                name: self.pin(&to.signing).map(|pin| pin.member.name.clone()),
                has_manifest,
                rejection,
            });
        // A relay that the group has left is no obstacle. The list still shows its rejection.
        let home = self.home().and_then(|home| self.relay_route(home));
        let is_in_use = home.is_none_or(|home| home.role == RelayRole::Active);
        RelayState {
            rejection: self.registration_rejection.filter(|_| is_in_use),
            waiting: waiting.collect(),
            inbox: self.inbox_state(),
        }
    }

    fn uses_access_token(&self) -> bool {
        match self.phase {
            // A destroyed group registers an empty member list, which frees the members' quota.
            Phase::Member | Phase::PendingJoin | Phase::Ending(Ending::Destroyed) => true,
            // Registering its own removal would rotate the member token and lock the others out.
            Phase::Ending(_) => false,
            // After a group has ended, the new key uses no quota until the user starts pairing.
            Phase::NotJoined => !self.was_member || self.pairing().window.is_some(),
        }
    }

    /// Returns the member tokens announced for `relay`, with those of former members last. They are
    /// included because a group keeps working after the holder of its access token has left.
    fn announced_tokens(&self, relay: NoisePublic) -> Vec<MemberToken> {
        let pins = self.roster.iter().flat_map(|roster| &roster.pins);
        let announced = pins.filter_map(|(member, pin)| {
            let (of, token) = pin.announcement.as_ref()?.1.member_token.as_ref()?;
            (*of == relay).then_some((*member, token))
        });
        let announced = announced
            .chain(self.relay_list().tokens(relay))
            .map(|(member, token)| (self.member(&member).is_none(), token.clone()));
        let mut announced: Vec<(bool, MemberToken)> = announced.collect();
        announced.sort_by_key(|(is_former, _)| *is_former);
        announced.into_iter().map(|(_, token)| token).collect()
    }

    /// The relay's key and the token for the other members, if this device has an access token.
    pub(super) fn own_member_token(&self) -> Option<(NoisePublic, MemberToken)> {
        let home = self
            .home()
            .filter(|home| self.access_token(*home).is_some());
        let relay = home.or_else(|| Some(self.roster.as_ref()?.access.as_ref()?.0))?;
        Some((relay, self.member_token_for(relay)?))
    }

    fn access_token(&self, relay: NoisePublic) -> Option<&AccessToken> {
        let listed = self.relay_list().relays.get(&relay);
        listed
            .and_then(|listing| listing.access.as_ref())
            .or_else(|| {
                let (of, token) = self.roster.as_ref()?.access.as_ref()?;
                (*of == relay).then_some(token)
            })
    }

    pub(super) fn member_token_for(&self, relay: NoisePublic) -> Option<MemberToken> {
        let token = self.access_token(relay)?;
        let removed = self
            .membership
            .iter()
            .flat_map(|known| known.snapshot().tombs.keys());
        Some(token.member_token(&self.keys.noise, removed))
    }
}
