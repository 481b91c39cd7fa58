//! Relay access: the device's access token, its registration, and pushes that the relay rejected.

use rand_core::CryptoRngCore;
use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use super::Device;
use crate::core::relay_access::{AccessPlan, RelayState, WaitingCopies};
use crate::core::status::{Ending, Phase};
use crate::core::step::{Change, PushId, PushOutcome};

impl Device {
    /// Saves an access token. It is only ever presented to the relay whose key is `relay`.
    pub fn handle_access_token(&mut self, relay: NoisePublic, token: AccessToken) {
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

    /// Reports that a refused push was retried in an extension session and rejected again. Call
    /// this instead of [`Device::handle_push_outcome`].
    pub fn handle_push_rejection(
        &mut self,
        push: PushId,
        rejection: Rejection,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let recipient = self.outbox.recipient_of(push);
        self.handle_push_outcome(push, PushOutcome::Refused(rejection.refusal()), now_ms, rng);
        if let Some(recipient) = recipient {
            self.outbox.refine_rejection(&recipient, rejection);
        }
    }

    /// Returns the keys and tokens to register with the relay whose key is `relay`.
    #[must_use]
    pub fn access_plan(&self, relay: NoisePublic) -> AccessPlan {
        let join = self.pairing.join_record();
        let admitter = join.filter(|_| self.phase == Phase::PendingJoin);
        let admitter = admitter.map(|join| join.admitter.noise);
        let members = self.members().into_iter().map(|member| member.keys.noise);
        let peers: Vec<NoisePublic> = members.chain(admitter).collect();
        let (members, announced) = match self.phase {
            Phase::Member => (peers.clone(), self.announced_tokens(relay)),
            _ => (Vec::new(), Vec::new()),
        };
        let access = self
            .roster
            .as_ref()
            .and_then(|roster| roster.access.as_ref());
        let access = access.filter(|(of, _)| *of == relay && self.uses_access_token());
        let own = access.zip(self.own_member_token());
        AccessPlan {
            relay,
            me: self.keys.noise,
            peers,
            members,
            own: own.map(|((_, token), (_, member_token))| (token.clone(), member_token)),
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
        RelayState {
            rejection: self.registration_rejection,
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
            (*of == relay).then(|| (self.member(member).is_none(), token.clone()))
        });
        let mut announced: Vec<(bool, MemberToken)> = announced.collect();
        announced.sort_by_key(|(is_former, _)| *is_former);
        announced.into_iter().map(|(_, token)| token).collect()
    }

    /// The relay's key and the token for the other members, if this device has an access token.
    pub(super) fn own_member_token(&self) -> Option<(NoisePublic, MemberToken)> {
        let (relay, token) = self.roster.as_ref()?.access.as_ref()?;
        let removed = self
            .membership
            .iter()
            .flat_map(|known| known.snapshot().tombs.keys());
        Some((*relay, token.member_token(&self.keys.noise, removed)))
    }
}
