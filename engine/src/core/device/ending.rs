//! Ends the group on this device after it leaves, is removed, or the group is destroyed.
//!
//! A group ends in two steps. First the end is committed together with the messages that announce
//! it to the others, and from then on only those are sent. When none of them is left in the outbox,
//! everything is wiped in one transaction whose last write is the new identity. The message history
//! is kept: any former member can destroy a group, and must not be able to erase other people's
//! history.
//!
//! See `docs/wire/membership.md` for leaving and removal, and `docs/wire/delivery.md` for Revoke.

use rand_core::CryptoRngCore;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, SigningPublic};

use super::Device;
use super::repairing::Repairs;
use crate::core::absence::Absence;
use crate::core::error::EngineError;
use crate::core::event::Event;
use crate::core::group_name::GroupName;
use crate::core::held::HeldBlobs;
use crate::core::status::{Ending, Phase};
use crate::core::step::{Change, Effect, OutboxKind};

impl Device {
    /// Starts destroying the group for all members.
    ///
    /// # Errors
    ///
    /// `notMember` outside a group. Does nothing while it is being destroyed already.
    pub fn handle_destroy(&mut self, now_ms: u64) -> Result<(), EngineError> {
        match self.phase {
            Phase::NotJoined | Phase::PendingJoin => Err(self.not_member()),
            Phase::Ending(Ending::Destroyed) => Ok(()),
            Phase::Member
            | Phase::Ending(Ending::Left | Ending::Removed | Ending::Void | Ending::Full) => {
                self.begin_destroying(None, now_ms);
                Ok(())
            }
        }
    }

    /// Wipes an ending group without waiting to notify the members, for when its relay is gone.
    ///
    /// # Errors
    ///
    /// `notMember` unless the group is ending.
    pub fn handle_forget(&mut self) -> Result<(), EngineError> {
        if !matches!(self.phase, Phase::Ending(_)) {
            return Err(self.not_member());
        }
        self.is_forgotten = true;
        Ok(())
    }

    /// Starts destroying the group, and queues a `Revoke` for every other member except `from`.
    pub(super) fn begin_destroying(&mut self, from: Option<&SigningPublic>, now_ms: u64) {
        let recipients: Vec<DeviceKeys> = self
            .members()
            .into_iter()
            .map(|member| member.keys)
            .filter(|keys| Some(&keys.signing) != from)
            .collect();
        self.begin_ending(Ending::Destroyed);
        self.queue_control(OutboxKind::Revoke, None, Vec::new(), &recipients, now_ms);
    }

    /// Enters the `Ending` phase, in which `Sync` messages are neither sent nor handled.
    pub(super) fn begin_ending(&mut self, ending: Ending) {
        self.set_phase(Phase::Ending(ending), None);
        self.needs_withdrawal = true;
        self.inbox.discard_running(&mut self.step);
        self.end_pairing();
    }

    /// Wipes an ending group once the relays have its copies or the user has chosen not to wait.
    pub(super) fn finish_ending(&mut self, rng: &mut impl CryptoRngCore) {
        if let Phase::Ending(ending) = self.phase
            && (self.is_forgotten || self.has_announced_end())
        {
            self.wipe(ending, rng);
        }
    }

    /// Whether this device ends the group, and first spreads the copies that a relay has
    /// acknowledged. Otherwise its end could overtake them on another relay.
    pub(super) fn spreads_before_wipe(&self) -> bool {
        self.is_routing() && matches!(self.phase, Phase::Ending(Ending::Left | Ending::Destroyed))
    }

    /// Whether the outbox must hold back its `Sync` copies for `to`.
    pub(super) fn holds_copies(&self, to: &DeviceKeys) -> bool {
        !self.spreads_before_wipe() && self.holds_sync(to)
    }

    fn has_announced_end(&self) -> bool {
        // Nobody makes up for a missed `Revoke`, so no flood may suppress it.
        let is_leaving = self.phase != Phase::Ending(Ending::Destroyed);
        !self.outbox.has_deliverable(is_leaving)
            && !self.outbox.is_spreading(|to| self.holds_copies(to))
    }

    fn wipe(&mut self, ending: Ending, rng: &mut impl CryptoRngCore) {
        self.forget_group();
        self.set_phase(Phase::NotJoined, Some(ending.reason()));
        self.emit(Event::MembersChanged(Vec::new()));
        self.replace_identity(rng);
    }

    /// Clears the group's state in memory and in the store. The message history is kept.
    pub(super) fn forget_group(&mut self) {
        self.outbox.clear();
        self.owed_answers.clear();
        self.inbox.end_any_session();
        self.held = HeldBlobs::default();
        self.membership = None;
        if let Some(roster) = &mut self.roster {
            roster.pins.clear();
            roster.prekeys.clear();
            roster.conversation.wipe();
        }
        self.forget_relays();
        self.load_prekeys();
        self.splits.clear();
        self.repairs = Repairs::default();
        self.changed_peers.clear();
        self.registration_rejection = None;
        self.buffered.clear();
        self.bodies.clear();
        self.last_sequence = 0;
        self.is_forgotten = false;
        self.wants_leave = false;
        self.absence = Absence::default();
        self.group_name = self.group_name.take().map(GroupName::left_over);
        self.gave_name = false;
        self.step.changes.push(Change::GroupWiped);
    }

    /// Generates new device keys. If this happens twice in one step, only the last keys are saved.
    pub(super) fn replace_identity(&mut self, rng: &mut impl CryptoRngCore) {
        self.secrets = DeviceSecrets::generate(rng);
        self.keys = self.secrets.keys();
        // The old sessions are closed without reporting the outcomes of their pushes.
        self.untracked_pushes = 0;
        // Drop pending refusals: a joiner accepts them only from the old keys in its invitation.
        self.pairing.take_refusals();
        let changes = &mut self.step.changes;
        changes.retain(|change| !matches!(change, Change::IdentityReplaced(_)));
        changes.push(Change::IdentityReplaced(self.secrets.clone()));
        self.step.effects.push(Effect::RestartIdentity);
    }
}
