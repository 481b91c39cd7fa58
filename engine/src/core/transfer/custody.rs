//! Decides whether a device must take a copy of a transfer, so that its last copy never goes.
//!
//! The author keeps a copy of everything that it sends. A recipient downloads what it hasn't
//! declined, well before the relay deletes it. A file that the user has saved is left at that,
//! unless it is in a place that doesn't last and no author stands behind it.

use super::{Failure, Holdings, Plan, UploadState};
use crate::core::timing::{CUSTODY_DELAY_MS, CUSTODY_RETRY_MS};

/// The disk space that a copy which nobody has asked for leaves free.
pub const RESERVED_BYTES: u64 = 1 << 30;

/// The same for a copy that merely adds to those of other devices.
const SPARE_COPY_RESERVED_BYTES: u64 = 8 << 30;

/// How soon an offer is fetched after the user has turned automatic downloads on again.
const SETTING_RECHECK_MS: u64 = 24 * CUSTODY_RETRY_MS;

/// What is known about a transfer that is not [busy](Plan::is_busy).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Custody {
    pub(crate) plan: Plan,
    pub(crate) held: Holdings,
    pub(crate) stored_at_ms: u64,
    /// When the relay deletes the author's upload.
    pub(crate) expires_at_ms: u64,
    pub(crate) is_cancelled: bool,
    pub(crate) has_timer: bool,
    pub(crate) is_passed_on: bool,
    pub(crate) is_author_gone: bool,
    /// Whether a recipient has reported its download to this device, the author.
    pub(crate) is_downloaded: bool,
    /// Whether the user has agreed that ordinary files replace the copy.
    pub(crate) is_kept_once: bool,
    pub(crate) fetching: Fetching,
}

/// What the settings say about downloading a transfer automatically.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fetching {
    Never,
    AtOnce,
    /// It is too large to be downloaded at once.
    Late,
}

/// Whether the profile needs a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Need {
    /// Not unless the transfer changes, or its author leaves the group.
    None,
    /// Decide again at this time.
    Later(u64),
    /// Only if the ordinary files can be read, and are in no safe place.
    UnlessSafe,
    Copy,
}

impl Custody {
    pub(crate) fn need(&self, now_ms: u64) -> Need {
        let (plan, held) = (self.plan, self.held);
        let has_ended = self.is_cancelled || plan.is_withdrawn() || plan.is_declined;
        let has_had_files = held.is_own || plan.is_saved || plan.is_released;
        let may_retry = match plan.failure {
            None | Some(Failure::Destination) => true,
            // Release 0.4 ended a download when its author was removed.
            Some(failure) => failure == Failure::Removed && !plan.is_unasked,
        };
        let awaits_user = plan.is_paused || (plan.upload == UploadState::Pending && !may_retry);
        if held.is_kept() || has_ended || awaits_user {
            Need::None
        } else if plan.has_files() && self.is_kept_once {
            Need::UnlessSafe
        } else if held.is_own && plan.has_source {
            match !may_retry && !plan.is_readable(held) {
                // No device could supply it, but the source's drive may come back.
                true => Need::Later(now_ms + CUSTODY_DELAY_MS),
                false => Need::Copy,
            }
        } else if has_had_files {
            match plan.has_files() && self.is_author_gone {
                true => Need::UnlessSafe,
                false => Need::None,
            }
        } else if !may_retry {
            Need::None
        } else {
            self.need_for_offer(now_ms)
        }
    }

    fn need_for_offer(&self, now_ms: u64) -> Need {
        match (self.fetching, self.delay_ms(now_ms)) {
            (Fetching::AtOnce, _) => Need::Copy,
            // The download would start the timer.
            _ if self.has_timer => Need::None,
            (Fetching::Never, _) => Need::Later(now_ms + SETTING_RECHECK_MS),
            (Fetching::Late, 0) => Need::Copy,
            (Fetching::Late, delay_ms) => Need::Later(now_ms + delay_ms),
        }
    }

    /// For how much longer the user is left to save or decline an offer. A clock that was set back
    /// shortens that too.
    fn delay_ms(&self, now_ms: u64) -> u64 {
        let half_life_ms = self.expires_at_ms.saturating_sub(self.stored_at_ms) / 2;
        let delay_ms = half_life_ms.min(CUSTODY_DELAY_MS);
        delay_ms.saturating_sub(now_ms.abs_diff(self.stored_at_ms))
    }

    /// Whether this device can't count on another one to keep the files. A recent download says
    /// little, because it may lie in a downloads folder while the user deletes the original.
    fn is_endangered(&self, now_ms: u64) -> bool {
        let is_recent = now_ms < self.expires_at_ms;
        match self.held.is_own {
            true => is_recent || !self.is_downloaded,
            false => self.is_author_gone || (is_recent && !self.is_passed_on),
        }
    }

    pub(crate) fn reserved_bytes(&self, now_ms: u64) -> u64 {
        match self.is_endangered(now_ms) || self.fetching == Fetching::AtOnce {
            true => RESERVED_BYTES,
            false => SPARE_COPY_RESERVED_BYTES,
        }
    }

    /// Whether the user is to be told that a needed copy doesn't fit.
    pub(crate) fn is_urgent(&self, now_ms: u64) -> bool {
        self.is_endangered(now_ms) && (self.held.is_own || self.delay_ms(now_ms) == 0)
    }

    /// Whether the last attempt at a copy was given up a moment ago.
    pub(crate) fn was_just_tried(&self, now_ms: u64) -> bool {
        let is_recent = |at_ms: u64| at_ms.abs_diff(now_ms) < CUSTODY_RETRY_MS;
        self.plan.given_up_at_ms.is_some_and(is_recent)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 86_400_000;
    const START_MS: u64 = 1_000 * DAY_MS;

    fn offer() -> Custody {
        Custody {
            plan: Plan::default(),
            held: Holdings {
                is_own: false,
                chunks: 30,
                listing_chunks: 1,
                kept: 0,
            },
            stored_at_ms: START_MS,
            expires_at_ms: START_MS + 30 * DAY_MS,
            is_cancelled: false,
            has_timer: false,
            is_passed_on: false,
            is_author_gone: false,
            is_downloaded: false,
            is_kept_once: false,
            fetching: Fetching::Late,
        }
    }

    fn sent() -> Custody {
        let mut sent = offer();
        (sent.held.is_own, sent.plan.has_source) = (true, true);
        sent
    }

    #[test]
    fn offer_is_fetched_after_a_week_or_half_of_its_life_whichever_way_the_clock_moves() {
        let (mut offer, week_ms) = (offer(), 7 * DAY_MS);
        assert_eq!(offer.need(START_MS + 5), Need::Later(START_MS + week_ms));
        assert_eq!(offer.need(START_MS + week_ms), Need::Copy);
        assert_eq!(offer.need(START_MS - week_ms), Need::Copy);
        offer.expires_at_ms = START_MS + 2 * DAY_MS;
        assert_eq!(offer.need(START_MS), Need::Later(START_MS + DAY_MS));
        offer.expires_at_ms = START_MS - DAY_MS;
        assert_eq!(offer.need(START_MS), Need::Copy);
    }

    #[test]
    fn offer_that_the_user_or_its_author_has_dealt_with_is_left_alone() {
        let changes: [fn(&mut Custody); 7] = [
            |offer| offer.plan.is_declined = true,
            |offer| offer.plan.is_paused = true,
            |offer| offer.plan.is_saved = true,
            |offer| offer.plan.is_released = true,
            |offer| offer.plan.failure = Some(Failure::Released),
            |offer| offer.is_cancelled = true,
            |offer| offer.has_timer = true,
        ];
        for change in changes {
            let mut offer = offer();
            change(&mut offer);
            assert_eq!(offer.need(u64::MAX / 2), Need::None, "{offer:?}");
        }
    }

    #[test]
    fn download_that_a_removal_has_ended_is_tried_once_more() {
        let mut offer = offer();
        offer.plan.failure = Some(Failure::Removed);
        assert_eq!(offer.need(START_MS + 8 * DAY_MS), Need::Copy);
        offer.plan.handle_custody();
        offer.plan.handle_failure(Failure::Removed);
        assert_eq!(offer.need(START_MS + 8 * DAY_MS), Need::None);
    }

    #[test]
    fn files_whose_save_has_failed_are_fetched_although_an_earlier_one_was_cancelled() {
        let (mut offer, held) = (offer(), offer().held);
        offer.plan.handle_save(held, false).unwrap();
        offer.plan.handle_cancel(held);
        offer.plan.handle_save(held, false).unwrap();
        offer.plan.handle_failure(Failure::Destination);
        assert!(!offer.plan.is_busy(held));
        assert_eq!(offer.need(START_MS + 8 * DAY_MS), Need::Copy);
        offer.plan.handle_custody();
        assert!(offer.plan.is_busy(held) && offer.plan.failure.is_some());
    }

    #[test]
    fn author_needs_a_copy_whoever_has_downloaded_the_files() {
        let mut sent = sent();
        assert!(sent.need(START_MS) == Need::Copy && sent.is_urgent(START_MS));
        sent.is_downloaded = true;
        assert!(sent.need(START_MS) == Need::Copy && sent.is_urgent(START_MS));
        let later_ms = sent.expires_at_ms;
        assert!(sent.need(later_ms) == Need::Copy && !sent.is_urgent(later_ms));
        assert!(sent.reserved_bytes(later_ms) > RESERVED_BYTES);
        sent.is_kept_once = true;
        assert_eq!(sent.need(START_MS), Need::UnlessSafe);
        sent.plan.upload = UploadState::Withdrawn;
        assert_eq!(sent.need(START_MS), Need::None);
    }

    #[test]
    fn source_that_nobody_could_replace_is_waited_for() {
        let mut sent = sent();
        (sent.plan.unreadable_chunk, sent.plan.failure) = (Some(0), Some(Failure::Released));
        assert_eq!(sent.need(START_MS), Need::Later(START_MS + 7 * DAY_MS));
        sent.plan.unreadable_chunk = None;
        assert_eq!(sent.need(START_MS), Need::Copy);
    }
}
