//! Decides when the profile's copy of a transfer may give way to ordinary files with the same
//! bytes, and which copies a pass looks at. `places.rs` decides where such files may be.

use serde::{Deserialize, Serialize};

use super::{Holdings, Plan, UploadState};
use crate::core::timing::{COPY_KEPT_MS, COPY_SWEEP_INTERVAL_MS};

/// What decides whether a copy is due, apart from the ordinary files.
#[derive(Clone, Copy, Debug)]
pub(crate) struct KeptCopy {
    pub(crate) plan: Plan,
    pub(crate) held: Holdings,
    /// When the message was stored.
    pub(crate) stored_at_ms: u64,
    /// When the files were last saved; 0 if they never were, or if that wasn't recorded.
    pub(crate) saved_at_ms: u64,
    /// Whether a device still waits for the offer or the files.
    pub(crate) is_awaited: bool,
}

impl KeptCopy {
    /// Whether the copy is old enough, and nothing needs it. A new save restarts the wait, because
    /// people move and delete files mostly soon after they have saved them.
    pub(crate) fn is_due(&self, now_ms: u64) -> bool {
        let age_ms = now_ms.saturating_sub(self.stored_at_ms.max(self.saved_at_ms));
        self.is_unneeded() && age_ms >= COPY_KEPT_MS
    }

    pub(crate) fn is_unneeded(&self) -> bool {
        let (plan, held) = (self.plan, self.held);
        let is_finished = plan.upload == UploadState::Done && plan.failure.is_none();
        held.is_kept() && is_finished && !plan.needs_copy(held) && !self.is_awaited
    }
}

/// How far the passes over a group's copies have come. Store it between passes.
///
/// A pass looks only at the offers that have become old enough since the last one. The copies that
/// had to stay are left to a *sweep*, which looks at all copies. The default cursor asks for one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct CopyCursor {
    /// The position of the first offer that was too young.
    next: u64,
    /// When the last sweep began.
    swept_ms: Option<u64>,
}

/// What a pass does with an offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Visit {
    Examine,
    Skip,
    /// The offer is too young, and so are those that follow it.
    Stop,
}

impl CopyCursor {
    /// Begins a pass, and returns whether it is a sweep.
    pub(crate) fn begin(&mut self, now_ms: u64) -> bool {
        let is_recent = |swept_ms: u64| swept_ms.abs_diff(now_ms) < COPY_SWEEP_INTERVAL_MS;
        let is_sweep = !self.swept_ms.is_some_and(is_recent);
        if is_sweep {
            (self.next, self.swept_ms) = (0, Some(now_ms));
        }
        is_sweep
    }

    pub(crate) const fn next(&self) -> u64 {
        self.next
    }

    /// Moves past an offer, whatever its age.
    pub(crate) const fn pass(&mut self, position: u64) {
        self.next = position + 1;
    }

    /// Decides about the next offer, and moves past it unless the pass stops there.
    pub(crate) const fn visit(&mut self, position: u64, stored_at_ms: u64, now_ms: u64) -> Visit {
        if stored_at_ms.abs_diff(now_ms) < COPY_KEPT_MS {
            return Visit::Stop;
        }
        self.pass(position);
        // An offer that was stored while the clock was far ahead must not hold up the others.
        if stored_at_ms > now_ms {
            Visit::Skip
        } else {
            Visit::Examine
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::core::transfer::Failure;

    const START_MS: u64 = 100 * COPY_KEPT_MS;
    const DUE_MS: u64 = START_MS + COPY_KEPT_MS;

    fn finished_copy() -> KeptCopy {
        KeptCopy {
            plan: Plan::default(),
            held: Holdings {
                is_own: true,
                chunks: 3,
                listing_chunks: 1,
                kept: 3,
            },
            stored_at_ms: START_MS,
            saved_at_ms: 0,
            is_awaited: false,
        }
    }

    #[test]
    fn copy_is_due_30_days_after_its_message_and_its_last_save() {
        let mut copy = finished_copy();
        assert!(!copy.is_due(0) && !copy.is_due(DUE_MS - 1) && copy.is_due(DUE_MS));
        copy.saved_at_ms = START_MS + 5;
        assert!(!copy.is_due(DUE_MS + 4) && copy.is_due(DUE_MS + 5));
    }

    #[test]
    fn copy_that_is_incomplete_or_needed_is_never_due() {
        let changes: [fn(&mut KeptCopy); 6] = [
            |copy| copy.held.kept = 2,
            |copy| copy.is_awaited = true,
            |copy| copy.plan.wants_save = true,
            |copy| copy.plan.upload = UploadState::Pending,
            |copy| copy.plan.upload = UploadState::Withdrawn,
            |copy| copy.plan.failure = Some(Failure::Destination),
        ];
        for change in changes {
            let mut copy = finished_copy();
            change(&mut copy);
            assert!(!copy.is_due(u64::MAX), "{copy:?}");
        }
    }

    #[test]
    fn pass_continues_at_the_first_offer_that_was_too_young() {
        let mut cursor = CopyCursor::default();
        assert!(cursor.begin(DUE_MS));
        assert_eq!(cursor.visit(4, START_MS, DUE_MS), Visit::Examine);
        assert_eq!(cursor.visit(7, START_MS + 1, DUE_MS), Visit::Stop);
        assert!(!cursor.begin(DUE_MS + 1));
        assert_eq!(cursor.next(), 5);
        assert_eq!(cursor.visit(7, START_MS + 1, DUE_MS + 1), Visit::Examine);
    }

    #[test]
    fn sweep_starts_over_after_its_interval_in_either_direction() {
        for now_ms in [
            DUE_MS + COPY_SWEEP_INTERVAL_MS,
            DUE_MS - COPY_SWEEP_INTERVAL_MS,
        ] {
            let mut cursor = CopyCursor::default();
            cursor.begin(DUE_MS);
            cursor.visit(4, START_MS, DUE_MS);
            assert!(cursor.begin(now_ms));
            assert_eq!(cursor.next(), 0);
        }
    }

    #[test]
    fn offer_from_the_far_future_is_passed_over() {
        let mut cursor = CopyCursor::default();
        assert_eq!(cursor.visit(4, DUE_MS, START_MS), Visit::Skip);
        assert_eq!(cursor.next(), 5);
    }
}
