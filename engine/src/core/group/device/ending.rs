//! Ends the group on this device after it leaves, is removed, or the group is destroyed.
//!
//! A group ends in two steps. First the end is committed together with the messages that announce
//! it to the others, and from then on only those are sent. When none of them is left in the outbox,
//! everything is wiped in one transaction whose last write is the new identity. The message history
//! is kept: any former member can destroy a group, and must not be able to erase other people's
//! history.
//!
//! See `docs/wire/membership.md` for leaving and removal, and `docs/wire/delivery.md` for Revoke.

use rand_core::CryptoRng;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::event::{Event, Spent};
use crate::core::group::step::{Change, OutboxKind};
use crate::core::status::{Ending, Phase};

/// Ending the group.
impl Device {
    /// Starts destroying the group for all members.
    ///
    /// # Errors
    ///
    /// `notMember` outside a group. Does nothing while it is being destroyed already.
    pub(crate) fn handle_destroy(&mut self, now_ms: u64) -> Result<(), EngineError> {
        if !self.cx.phase().has_group() {
            return Err(self.cx.lifecycle.not_member());
        }
        self.begin_destroying(None, now_ms);
        Ok(())
    }

    /// Wipes an ending group without waiting to notify the members, for when its relay is gone.
    ///
    /// # Errors
    ///
    /// `notMember` unless the group is ending.
    pub(crate) fn handle_forget(&mut self) -> Result<(), EngineError> {
        self.cx.lifecycle.request_wipe()
    }

    /// Starts destroying the group, and queues a `Revoke` for every other member except `from`.
    pub(super) fn begin_destroying(&mut self, from: Option<&SigningPublic>, now_ms: u64) {
        if self.cx.phase() != Phase::Ending(Ending::Destroyed) {
            let mut recipients = self.cx.members.other_keys();
            recipients.retain(|to| Some(&to.signing) != from);
            self.begin_ending(Ending::Destroyed);
            self.cx
                .send_as(OutboxKind::Revoke, None, Vec::new(), &recipients, now_ms);
        }
    }

    /// Enters the `Ending` phase, in which `Sync` messages are neither sent nor handled.
    pub(super) fn begin_ending(&mut self, ending: Ending) {
        let cx = &mut self.cx;
        cx.enter(Phase::Ending(ending), None);
        self.needs_withdrawal = true;
        cx.inbox.discard_running(&mut cx.step);
        let was_inviting = self.invitations.close(Spent::Closed);
        if self.joining.end(cx) || was_inviting {
            cx.emit(Event::PairingChanged);
        }
    }

    /// Withdraws one batch of obsolete `Sync` copies: those for removed members, or all if the
    /// group is ending. The remaining ones are held meanwhile.
    pub(super) fn withdraw_obsolete_copies(&mut self) {
        if !std::mem::take(&mut self.needs_withdrawal) || !self.cx.phase().has_group() {
            return;
        }
        let (keeps_marked, cx) = (self.spreads_before_wipe(), &mut self.cx);
        let keeps_any = cx.is_member() || keeps_marked;
        let keeps = |to: &DeviceKeys| keeps_any && !cx.members.is_removed(&to.signing);
        self.needs_withdrawal = !cx.outbox.withdraw_sync(keeps, &mut cx.step)
            || (keeps_marked && !cx.outbox.withdraw_unmarked(&mut cx.step));
    }

    /// Wipes an ending group once the relays have its copies or the user has chosen not to wait.
    pub(super) fn finish_ending(&mut self, rng: &mut impl CryptoRng) {
        let Phase::Ending(ending) = self.cx.phase() else {
            return;
        };
        let (outbox, holds) = (&self.cx.outbox, self.holds());
        // Nobody makes up for a missed `Revoke`, so no flood may suppress it.
        let is_announced = !outbox.has_deliverable(ending != Ending::Destroyed)
            && !outbox.is_spreading(|to| holds.holds_copies(to));
        if is_announced || self.cx.lifecycle.wants_wipe() {
            self.forget_group();
            self.cx.enter(Phase::NotJoined, Some(ending.reason()));
            self.cx.emit_members();
            self.replace_identity(rng);
        }
    }

    /// Whether this device ends the group, and first spreads the copies that a relay has
    /// acknowledged. Otherwise its end could overtake them on another relay.
    pub(super) fn spreads_before_wipe(&self) -> bool {
        matches!(
            self.cx.phase(),
            Phase::Ending(Ending::Left | Ending::Destroyed)
        )
    }

    /// Clears the group's state in memory and in the store. The message history is kept.
    pub(super) fn forget_group(&mut self) {
        let cx = &mut self.cx;
        cx.outbox.clear();
        cx.inbox.end_any_session();
        (cx.members, cx.records) = Default::default();
        self.relays.wipe(cx);
        self.sessions.wipe();
        self.joining.wipe();
        self.options.wipe();
        self.naming.wipe();
        (self.registrations, self.held, self.owed_answers) = Default::default();
        (self.exchanges, self.peers, self.infos, self.comparisons) = Default::default();
        cx.save(Change::GroupWiped);
    }

    pub(super) fn replace_identity(&mut self, rng: &mut impl CryptoRng) {
        // Drop pending refusals: a joiner accepts them only from the old keys in its invitation.
        self.invitations.take_refusals();
        self.cx.identity.replace(rng, &mut self.cx.step);
    }
}
