//! Notices that a member has stopped answering. See `docs/silent-devices.md`.
//!
//! Time counts only from a copy that the member should have answered, so an idle group has no
//! silent members. It is judged only after the inbox has been read, where an answer may be waiting.

use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

use crate::core::timing::{
    ANSWER_OVERDUE_MS, CONTACT_PRECISION_MS, SILENCE_RECHECK_MS, SILENT_AFTER_MS,
};

/// A problem with one member. Unlike a delivery issue, it ends with its cause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum MemberIssue {
    /// The member hasn't answered for a week. It may be off, or gone for good.
    Silent {
        /// When it was last heard or, if that is unknown, first failed to answer, in Unix ms.
        since_ms: u64,
    },
    /// The two clocks differ so much that messages are refused.
    ClockDiffers {
        /// The member's clock minus this device's.
        by_ms: i64,
    },
    /// Another member says that this one is removed. Its messages wait for the proof, so this issue
    /// can't be dismissed.
    ReportedRemoved {
        /// The other member.
        reporter: SigningPublic,
    },
    /// The member needs an update. Its messages wait for that, so this issue can't be dismissed.
    NeedsUpdate,
    /// The member was restored from an older copy, and lacks messages or their edits. The user
    /// decides whether they are sent again.
    Restored {
        /// How many messages that concerns.
        messages: u64,
    },
    /// This device wrote messages before it had heard of the member, and can't tell yet whether the
    /// member had joined by then. They wait until it can, or until the user decides.
    JoinedUnnoticed {
        /// How many messages wait.
        messages: u64,
    },
}

/// The stored record of when one member was heard. Its times are coarse, so that it rarely changes.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Contact {
    #[prost(uint64, optional, tag = "1")]
    heard_ms: Option<u64>,
    #[prost(message, optional, tag = "2")]
    wait: Option<Wait>,
    /// Whether the user has dismissed the present difference between the clocks.
    #[prost(bool, tag = "3")]
    pub(super) is_clock_dismissed: bool,
}

/// The wait for an answer, from the first copy since the member was last heard.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
struct Wait {
    #[prost(uint64, tag = "1")]
    since_ms: u64,
    #[prost(bool, tag = "3")]
    is_overdue: bool,
    /// When an overdue answer was first found missing from an inbox that would still have held it.
    #[prost(uint64, optional, tag = "4")]
    missed_ms: Option<u64>,
    #[prost(bool, tag = "5")]
    is_silent: bool,
    #[prost(bool, tag = "6")]
    is_dismissed: bool,
    /// Since when copies have been waiting because the member's inbox was full.
    #[prost(uint64, optional, tag = "7")]
    full_since_ms: Option<u64>,
    #[prost(bool, tag = "8")]
    has_stayed_full: bool,
}

/// What one step knows about the copies for a member.
#[derive(Clone, Copy)]
pub(in crate::core) struct Observation {
    pub(super) expects_answers: bool,
    /// Whether a relay holds copies that the member hasn't confirmed.
    pub(super) has_unconfirmed: bool,
    /// Whether its inbox is full, or `None` if copies wait for a reason that isn't known to be that.
    pub(super) is_inbox_full: Option<bool>,
    pub(super) has_read_own_inbox: bool,
}

impl Contact {
    /// Records that the member was running at `at_ms`. An envelope from before the wait, such as
    /// one that a relay has withheld, doesn't end it.
    pub(super) fn note_active(&mut self, at_ms: u64) {
        if self
            .heard_ms
            .is_none_or(|last| at_ms.saturating_sub(last) >= CONTACT_PRECISION_MS)
        {
            self.heard_ms = Some(at_ms);
        }
        self.wait.take_if(|wait| wait.since_ms <= at_ms);
    }

    pub(super) fn check(&mut self, seen: Observation, now_ms: u64) {
        // A clock that was set back voids what was concluded while it was ahead.
        self.heard_ms
            .take_if(|at_ms| *at_ms > now_ms.saturating_add(ANSWER_OVERDUE_MS));
        self.wait.take_if(|wait| wait.is_ahead_of(now_ms));
        let is_asked = seen.expects_answers && seen.has_unconfirmed;
        if is_asked || seen.is_inbox_full == Some(true) {
            self.wait.get_or_insert(Wait {
                since_ms: now_ms - now_ms % CONTACT_PRECISION_MS,
                ..Wait::default()
            });
        }
        let Some(wait) = &mut self.wait else {
            return;
        };
        // Copies that have just expired were waiting for room until now, so judge first.
        wait.judge(seen, now_ms);
        let is_full = seen.is_inbox_full.unwrap_or_else(|| wait.is_inbox_full());
        wait.full_since_ms = is_full.then(|| wait.full_since_ms.unwrap_or(now_ms).min(now_ms));
        wait.has_stayed_full = wait
            .full_since_ms
            .is_some_and(|since_ms| now_ms - since_ms >= ANSWER_OVERDUE_MS);
        // A member that needs an update may answer nothing, so only
        // a full inbox says that it doesn't read.
        if !seen.expects_answers && !is_full && !wait.is_silent {
            self.wait = None;
        }
    }

    /// When the member was last heard, or up to [`CONTACT_PRECISION_MS`] before that.
    pub(super) const fn last_heard_ms(&self) -> Option<u64> {
        self.heard_ms
    }

    /// Since when the member hasn't been heard, if its answer is overdue.
    pub(super) fn unheard_since_ms(&self) -> Option<u64> {
        let wait = self.wait.filter(|wait| wait.is_overdue)?;
        Some(self.heard_ms.unwrap_or(wait.since_ms))
    }

    /// Whether the member's inbox has been full for a day, in which the member wasn't heard.
    pub(super) fn has_stayed_full(&self) -> bool {
        self.wait.is_some_and(|wait| wait.has_stayed_full)
    }

    /// Whether it is the member's doing, and not the connection's, if a copy for it expires.
    pub(super) fn explains_expiry(&self) -> bool {
        self.wait
            .is_some_and(|wait| wait.is_inbox_full() || wait.is_silent)
    }

    /// Returns the member's issue, and whether it is dismissed. A wrong clock explains a silence.
    pub(super) fn issue(&self, clock_ms: Option<i64>) -> Option<(MemberIssue, bool)> {
        if let Some(by_ms) = clock_ms {
            return Some((MemberIssue::ClockDiffers { by_ms }, self.is_clock_dismissed));
        }
        let wait = self.wait.filter(|wait| wait.is_silent)?;
        let since_ms = self.unheard_since_ms()?;
        Some((MemberIssue::Silent { since_ms }, wait.is_dismissed))
    }

    /// Hides the member's present issue until it has ended.
    pub(super) const fn dismiss(&mut self, has_clock_issue: bool) {
        self.is_clock_dismissed = has_clock_issue;
        if let Some(wait) = &mut self.wait {
            wait.is_dismissed = wait.is_silent && !has_clock_issue;
        }
    }
}

impl Wait {
    const fn is_inbox_full(&self) -> bool {
        self.full_since_ms.is_some()
    }

    const fn is_ahead_of(&self, now_ms: u64) -> bool {
        let judged_after_ms = match (self.is_silent, self.is_overdue) {
            (true, _) => SILENT_AFTER_MS,
            (false, true) => ANSWER_OVERDUE_MS,
            (false, false) => 0,
        };
        now_ms < self.since_ms.saturating_add(judged_after_ms)
    }

    fn judge(&mut self, seen: Observation, now_ms: u64) {
        let waited_ms = now_ms.saturating_sub(self.since_ms);
        let is_known = seen.has_read_own_inbox || self.is_inbox_full();
        if self.is_silent || waited_ms < ANSWER_OVERDUE_MS || !is_known {
            return;
        }
        self.is_overdue = true;
        // An answer to older copies may have expired while this device was away.
        let is_conclusive = seen.has_unconfirmed || waited_ms < RELAY_LIFE_MS_MAX;
        self.missed_ms = is_conclusive.then(|| self.missed_ms.unwrap_or(now_ms).min(now_ms));
        // After this device's absence or a jump of its clock, a member needs time to answer.
        let is_rechecked = self
            .missed_ms
            .is_some_and(|at_ms| now_ms - at_ms >= SILENCE_RECHECK_MS);
        self.is_silent = waited_ms >= SILENT_AFTER_MS && (is_rechecked || self.is_inbox_full());
    }
}
