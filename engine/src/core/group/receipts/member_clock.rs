//! What a member's envelopes reveal about its clock. The rules are in `docs/wire/clocks.md`.
//!
//! Only the envelope with the highest sequence number counts, so a replay reveals nothing. A
//! *probe* is an extra query here: it shows the member this device's clock, and makes it answer.
//! The probes of `docs/wire/repair.md` have their own schedule.

use sealpost_protocol::limit::REPLAY_WINDOW_MS;

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// A clock that is further ahead refuses this device's messages, given a day for their way.
const AHEAD_MS_MAX: u64 = REPLAY_WINDOW_MS - DAY_MS;

/// The last known state of one member's clock and counter.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct MemberClock {
    /// The highest sequence number among the member's envelopes.
    #[prost(uint64, tag = "1")]
    pub(in crate::core) sequence: u64,
    /// The timestamp of its latest envelope.
    #[prost(uint64, tag = "2")]
    stamp_ms: u64,
    /// The member's clock minus this device's, while one of them refuses the other's messages.
    #[prost(sint64, optional, tag = "3")]
    pub(in crate::core) difference_ms: Option<i64>,
    #[prost(bool, tag = "4")]
    wants_probe: bool,
    #[prost(uint64, tag = "5")]
    probed_ms: u64,
    /// When a report of the member last made this device repeat its announcement.
    #[prost(uint64, tag = "6")]
    repeated_ms: u64,
}

impl MemberClock {
    /// Records an envelope, whether or not the replay window refuses it.
    pub(in crate::core) fn handle_envelope(&mut self, sequence: u64, stamp_ms: u64, now_ms: u64) {
        if sequence > self.sequence {
            self.sequence = sequence;
            self.handle_latest(stamp_ms, now_ms);
        }
        // A low number may also come from a restored member, which the probe then corrects.
        if is_too_old(stamp_ms, now_ms) {
            self.wants_probe |= self.probed_ms.abs_diff(now_ms) >= HOUR_MS;
        }
    }

    /// Records the timestamp of an envelope that can't be a replay.
    pub(in crate::core) fn handle_latest(&mut self, stamp_ms: u64, now_ms: u64) {
        self.wants_probe |= is_too_old(stamp_ms, now_ms) && self.difference_ms.is_none();
        self.stamp_ms = stamp_ms;
        self.difference_ms = self.difference_at(now_ms);
    }

    /// Follows a change of this device's own clock. Returns whether a difference began or ended.
    pub(in crate::core) fn check(&mut self, now_ms: u64) -> bool {
        let known = self.difference_ms.map(i64::signum);
        // A timestamp that has merely grown old says nothing about the member's clock.
        let current = self.difference_at(now_ms);
        let current = current.filter(|ms| *ms > 0 || known == Some(-1));
        let is_changed = current.map(i64::signum) != known;
        if is_changed {
            (self.difference_ms, self.wants_probe) = (current, true);
        }
        is_changed
    }

    /// Records that a copy has expired. After a jump of the clock, the member may well be online.
    pub(in crate::core) const fn handle_expiry(&mut self, now_ms: u64) {
        self.wants_probe |= self.probed_ms.abs_diff(now_ms) >= DAY_MS;
    }

    pub(in crate::core) const fn request_probe(&mut self) {
        self.wants_probe = true;
    }

    pub(in crate::core) const fn wants_probe(&self) -> bool {
        self.wants_probe
    }

    pub(in crate::core) const fn handle_probed(&mut self, now_ms: u64) {
        (self.wants_probe, self.probed_ms) = (false, now_ms);
    }

    /// Returns whether the member may make this device repeat its announcement now.
    pub(in crate::core) const fn take_repeat(&mut self, now_ms: u64) -> bool {
        let is_allowed = self.repeated_ms.abs_diff(now_ms) >= HOUR_MS;
        if is_allowed {
            self.repeated_ms = now_ms;
        }
        is_allowed
    }

    pub(in crate::core) fn is_ahead(&self) -> bool {
        self.difference_ms.is_some_and(i64::is_positive)
    }

    /// Whether the member refuses a message with this timestamp.
    pub(in crate::core) const fn refuses(&self, sent_at_ms: u64) -> bool {
        is_too_old(sent_at_ms, self.stamp_ms)
    }

    fn difference_at(&self, now_ms: u64) -> Option<i64> {
        let is_ahead = self.stamp_ms.saturating_sub(now_ms) > AHEAD_MS_MAX;
        let difference_ms = self.stamp_ms.checked_signed_diff(now_ms)?;
        (is_ahead || is_too_old(self.stamp_ms, now_ms)).then_some(difference_ms)
    }
}

/// Whether a device whose clock shows `clock_ms` refuses an envelope with this timestamp.
pub(in crate::core) const fn is_too_old(stamp_ms: u64, clock_ms: u64) -> bool {
    stamp_ms < clock_ms.saturating_sub(REPLAY_WINDOW_MS)
}
