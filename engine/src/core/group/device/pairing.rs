//! The device's pairing operations: admitting another device, and joining a group.
//!
//! See `docs/wire/pairing.md`.

use rand_core::CryptoRng;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, RefusalReason};
use sealpost_protocol::manifest::{GroupId, Member};
use sealpost_protocol::token::PairingToken;

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::event::{Event, JoinRequestId, PairingState, Spent};
use crate::core::group::membership::{IssueError, Membership};
use crate::core::group::step::WordsTarget;
use crate::core::status::{Phase, StatusReason};

/// Pairing on the inviting device.
impl Device {
    /// Opens a pairing window with a new secret and returns its token. Any open window is closed.
    ///
    /// # Errors
    ///
    /// `notMember` while joining, or while a group ends.
    pub(crate) fn handle_start_pairing(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<PairingToken, EngineError> {
        if !matches!(self.cx.phase(), Phase::NotJoined | Phase::Member) {
            return Err(self.cx.lifecycle.not_member());
        }
        let token = self.invitations.open(self.keys(), now_ms, rng);
        self.cx.emit(Event::PairingChanged);
        Ok(token)
    }

    /// Admits the requesting device and closes the pairing window. Creates the group if necessary.
    ///
    /// # Errors
    ///
    /// `pairingClosed` if the request isn't one of the open window; `removedBefore` or
    /// `keysMismatch` if its keys can't be admitted; `groupFull`; `storage` when the sequence
    /// numbers are used up.
    pub(crate) fn handle_accept(
        &mut self,
        request: JoinRequestId,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<(), EngineError> {
        let requester = self.invitations.requester(request);
        let (keys, name) = requester.ok_or(EngineError::PairingClosed)?;
        let cx = &mut self.cx;
        cx.identity.next_sequence(now_ms)?;
        let secret = &cx.identity.secrets().signing;
        match (cx.lifecycle.phase(), cx.members.membership_mut()) {
            (Phase::NotJoined, _) => self.create_group(Member { keys, name }, now_ms, rng),
            (Phase::Member, Some(of)) => of.issue_admission(&keys, &name, secret, now_ms),
            _ => return Err(EngineError::PairingClosed),
        }
        .map_err(|error| error.to_engine_error())?;
        self.run_membership_effects(Some(keys.noise), now_ms);
        let cx = &mut self.cx;
        if let Some(relay) = self.invitations.relay_of(request) {
            self.relays.note_heard(cx, &keys.signing, relay, now_ms);
        }
        self.invitations.close_accepted(keys);
        cx.emit(Event::PairingChanged);
        self.naming.send(cx, &[keys], now_ms);
        self.options.send_timer(cx, keys, now_ms);
        Ok(())
    }

    /// Declines a join request. The same device can't ask again in this pairing window.
    pub(crate) fn handle_dismiss(&mut self, request: JoinRequestId) {
        if self.invitations.dismiss(request) {
            self.cx.emit(Event::PairingChanged);
        }
    }

    /// Closes the pairing window, which invalidates its token.
    pub(crate) fn handle_cancel_pairing(&mut self) {
        if self.invitations.close(Spent::Closed) {
            self.cx.emit(Event::PairingChanged);
        }
    }

    /// Returns the address for an invitation, unless that is the configured relay's.
    pub(crate) fn invitation_relay(&self) -> Option<RelayAddress> {
        let route = self.relay_route(self.invitations.relay()?)?;
        route.guarded_address().filter(|_| !route.is_home)
    }

    /// Sends the pending refusals. A refusal that is lost only leaves its recipient waiting, so
    /// refusals bypass the outbox, which holds `Sync` messages for members only.
    pub(super) fn push_refusals(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        for (recipient, refusal) in self.invitations.take_refusals() {
            let body = ControlMessage::JoinRefusal(refusal).encode(rng);
            self.relays
                .push_untracked(&mut self.cx, recipient.noise, &body, now_ms, rng);
        }
    }

    fn create_group(
        &mut self,
        joiner: Member,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<(), IssueError> {
        let cx = &mut self.cx;
        let me = Member {
            keys: cx.identity.keys(),
            name: cx.identity.name().clone(),
        };
        let (group, secret) = (GroupId::generate(rng), &cx.identity.secrets().signing);
        let membership = Membership::genesis(group, me, joiner, secret, now_ms)?;
        cx.members.enter(membership);
        self.naming.reuse(cx);
        cx.enter(Phase::Member, Some(StatusReason::Created));
        Ok(())
    }
}

/// Pairing on the joining device.
impl Device {
    /// Sends a join request to the device that issued `token`, replacing any join in progress.
    ///
    /// # Errors
    ///
    /// `alreadyInGroup`, `invalidPairingToken` for this device's own token, or `storage` when
    /// the sequence numbers are used up.
    pub(crate) fn handle_join(
        &mut self,
        token: &PairingToken,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        self.joining.start(&mut self.cx, token, now_ms)?;
        self.invitations.close(Spent::Closed);
        Ok(())
    }

    /// Cancels a pending join and generates new keys. Does nothing in any other status.
    ///
    /// New keys are needed because the request may still be accepted. The group would then list an
    /// absent device, and once it removed that device it would never admit the same keys again.
    pub(crate) fn handle_cancel_join(&mut self, rng: &mut impl CryptoRng) {
        if self.cx.phase() == Phase::PendingJoin {
            self.forget_group();
            self.cx.enter(Phase::NotJoined, None);
            self.replace_identity(rng);
            self.cx.emit(Event::PairingChanged);
        }
    }

    /// Records that the user confirmed the pairing words, which releases held outgoing messages.
    pub(crate) fn handle_confirm_words(&mut self) {
        self.joining.confirm(&mut self.cx);
    }

    /// Handles the user's report that the pairing words differ: cancels the join, or leaves the
    /// group if already admitted. Does nothing if the device is admitted and the words were
    /// confirmed.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_leave`].
    pub(crate) fn handle_refuse_words(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Result<(), EngineError> {
        if self.cx.is_member() && self.joining.is_active() {
            return self.handle_leave(now_ms);
        }
        self.handle_cancel_join(rng);
        Ok(())
    }

    /// Why the inviting device refused the pending join, if it did.
    #[must_use]
    pub(crate) fn join_refusal(&self) -> Option<RefusalReason> {
        self.joining.refusal(&self.cx)
    }

    /// Becomes a member of the group to which this device has been admitted.
    pub(super) fn enter_group(&mut self, group: Membership, now_ms: u64) {
        let Some(admitter) = self.joining.awaited_admitter(&self.cx) else {
            return;
        };
        self.cx.members.enter(group);
        // This device pins its own key and name, so that its admitter can't alter them.
        let (keys, name) = (self.keys(), self.cx.identity.name().clone());
        self.update_pins(now_ms, |update| update.pin_joiner(Member { keys, name }));
        let cx = &mut self.cx;
        self.relays.enter_group(cx, admitter.signing, now_ms);
        self.options.enter_group(cx, admitter.signing);
        self.deferred.redeliver_all(cx);
        self.naming.demote(cx);
        self.joining.handle_admitted(cx);
        cx.enter(Phase::Member, Some(StatusReason::Joined));
        self.run_membership_effects(None, now_ms);
        self.cx.emit(Event::PairingChanged);
    }
}

/// Pairing on both devices.
impl Device {
    /// Reports the result of an [`Effect::ComputeWords`](crate::core::group::step::Effect::ComputeWords).
    pub(crate) fn handle_words(&mut self, target: WordsTarget, words: [String; 4]) {
        match target {
            WordsTarget::Request(id) => self.invitations.set_words(&mut self.cx, id, words),
            WordsTarget::Join(number) => self.joining.set_words(&mut self.cx, number, words),
        }
    }

    /// Returns whether the pairing words for `target` still need to be computed.
    #[must_use]
    pub(crate) fn wants_words(&self, target: WordsTarget) -> bool {
        match target {
            WordsTarget::Request(id) => self.invitations.wants_words(id),
            WordsTarget::Join(number) => self.joining.wants_words(number),
        }
    }

    /// Returns the open pairing window and the unfinished join, if any, for display.
    #[must_use]
    pub(crate) fn pairing(&self) -> PairingState {
        PairingState {
            window: self.invitations.describe(),
            join: self.joining.describe(&self.cx),
        }
    }
}
