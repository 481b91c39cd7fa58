//! The device's standing with its relay: its access token, its registration and rejected copies.

use rand_core::CryptoRngCore;
use sealpost_protocol::access::{AccessToken, MemberToken};
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;

use super::Device;
use crate::core::relay_access::{AccessPlan, RelayState, WaitingCopies};
use crate::core::roster::Pin;
use crate::core::status::Phase;
use crate::core::step::{Change, PushId, PushOutcome};

impl Device {
    /// Keeps an access token. It is only ever shown to the relay with the key `relay`.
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

    /// The relay has answered the requests of an [`AccessPlan`].
    pub fn handle_registration(&mut self, rejection: Option<Rejection>) {
        if self.registration_rejection.is_some() && rejection.is_none() {
            self.outbox.clear_backoff();
        }
        self.registration_rejection = rejection;
    }

    /// A push that was repeated in an extension session was rejected again. Call it in place of
    /// [`Device::handle_push_outcome`].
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

    /// What the relay with the key `relay` has to be told.
    #[must_use]
    pub fn access_plan(&self, relay: NoisePublic) -> AccessPlan {
        let join = self.pairing.join_record();
        let admitter = join.filter(|_| self.phase == Phase::PendingJoin);
        let admitter = admitter.map(|join| join.admitter.noise);
        let members = self.members().into_iter().map(|member| member.keys.noise);
        let access = self
            .roster
            .as_ref()
            .and_then(|roster| roster.access.as_ref());
        let token = access
            .filter(|(of, _)| *of == relay)
            .map(|(_, token)| token.clone());
        let announced = |pin: &Pin| {
            let (of, token) = pin.announcement.as_ref()?.1.member_token.as_ref()?;
            (*of == relay).then(|| token.clone())
        };
        // Former members count too: a group goes on after the holder of its token has left.
        let pins = self.roster.iter().flat_map(|roster| roster.pins.values());
        AccessPlan {
            relay,
            me: self.keys.noise,
            peers: members.chain(admitter).collect(),
            own: token.zip(self.own_member_token().map(|(_, token)| token)),
            announced: pins.filter_map(announced).collect(),
            is_joining: admitter.is_some(),
        }
    }

    /// Why the relay doesn't serve the group, and whose copies wait.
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
        }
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
