//! The device's [`Phase`] in its group, and the user's pending requests to end it.

use super::event::Event;
use super::step::{Change, Effect, Step};
use crate::core::error::EngineError;
use crate::core::status::{Phase, Status, StatusReason};

pub(in crate::core) struct Lifecycle {
    phase: Phase,
    /// Whether this store has ever belonged to a group with other members.
    was_member: bool,
    /// The status in the last `StatusChanged` event, kept to avoid repeating the event.
    reported: Status,
    /// Whether the user has asked to leave, but the manifest for that can't be issued yet.
    wants_leave: bool,
    /// Whether the user chose to wipe an ending group without waiting for its outbox to empty.
    wants_wipe: bool,
}

impl Lifecycle {
    pub(crate) const fn restore(phase: Phase, was_member: bool, wants_leave: bool) -> Self {
        Self {
            phase,
            was_member: was_member || phase.has_group(),
            reported: phase.status(),
            wants_leave,
            wants_wipe: false,
        }
    }

    /// Saves a new phase. The start of an ending is left to [`Self::report`], so that a group that
    /// ends and is wiped in one step causes one event.
    pub(crate) fn enter(&mut self, phase: Phase, reason: Option<StatusReason>, step: &mut Step) {
        self.phase = phase;
        self.was_member |= phase.has_group();
        if phase == Phase::NotJoined {
            (self.wants_leave, self.wants_wipe) = (false, false);
        }
        step.changes.push(Change::PhaseSaved(phase));
        if !matches!(phase, Phase::Ending(_)) {
            self.report(reason, step);
        }
    }

    /// Emits `StatusChanged` if the status has changed, or there is a reason to give.
    pub(crate) fn report(&mut self, reason: Option<StatusReason>, step: &mut Step) {
        let status = self.phase.status();
        if self.reported != status || reason.is_some() {
            self.reported = status;
            step.effects
                .push(Effect::Tell(Event::StatusChanged { status, reason }));
        }
    }

    /// Saves whether the device should leave as soon as it can issue the manifest for that.
    pub(crate) fn want_leave(&mut self, wants_leave: bool, step: &mut Step) {
        if self.wants_leave != wants_leave {
            self.wants_leave = wants_leave;
            step.changes.push(Change::LeaveWanted(wants_leave));
        }
    }

    /// Lets an ending group be wiped without waiting for its outbox.
    pub(crate) const fn request_wipe(&mut self) -> Result<(), EngineError> {
        if !matches!(self.phase, Phase::Ending(_)) {
            return Err(self.not_member());
        }
        self.wants_wipe = true;
        Ok(())
    }

    pub(crate) const fn forget_membership(&mut self) {
        self.was_member = self.phase.has_group();
    }

    pub(crate) const fn phase(&self) -> Phase {
        self.phase
    }

    pub(crate) const fn is_group_of_one(&self) -> bool {
        matches!(self.phase, Phase::NotJoined) && !self.was_member
    }

    pub(crate) const fn wants_leave(&self) -> bool {
        self.wants_leave
    }

    pub(crate) const fn wants_wipe(&self) -> bool {
        self.wants_wipe
    }

    /// Refuses a call unless the device is a member.
    pub(crate) const fn require_member(&self) -> Result<(), EngineError> {
        match self.phase {
            Phase::Member => Ok(()),
            _ => Err(self.not_member()),
        }
    }

    /// Refuses a call unless the device is a member, or has never had a group.
    pub(crate) const fn require_member_or_alone(&self) -> Result<(), EngineError> {
        match self.is_group_of_one() {
            true => Ok(()),
            false => self.require_member(),
        }
    }

    /// The error for a call that the current status doesn't allow.
    pub(crate) const fn not_member(&self) -> EngineError {
        let status = self.phase.status();
        EngineError::NotMember { status }
    }
}
