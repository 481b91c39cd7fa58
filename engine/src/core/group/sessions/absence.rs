//! Detects that the device was offline for so long that the relay may have dropped its messages.
//!
//! A relay keeps blobs for at most [`limit::RELAY_LIFE_MS_MAX`] and then drops them without
//! notifying their senders. So the returning device itself reports since when messages may be
//! missing.
//!
//! During a session, a clock adjustment and a system sleep both look like a jump of the clock. The
//! shell reconnects after a jump, so only the first check of a session reports an absence.
//!
//! After a jump, the new time is saved only once the clock has run steadily for a while. Saving a
//! later time at once would hide an absence from the next session, and an earlier time usually
//! comes from a wrong clock that is soon corrected.

use sealpost_protocol::limit;

use crate::core::timing;

/// Tracks the last time at which the device was connected to its relay.
#[derive(Debug, Default)]
pub(super) struct Absence {
    seen_ms: Option<u64>,
    /// The value that `seen_ms` had before the clock was set back. It applies again once the clock
    /// passes it, so that correcting a clock that was behind doesn't look like an absence.
    superseded_ms: Option<u64>,
    /// The times of the first and the latest check since the clock last jumped.
    steady_span: Option<(u64, u64)>,
    /// Whether a session has started since the last check.
    has_begun: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct AbsenceCheck {
    /// Whether to store the current time. Storing it at every check would keep the disk awake.
    pub(super) should_save: bool,
    /// The start of the absence, if it was long enough for messages to have expired.
    pub(super) since_ms: Option<u64>,
}

impl Absence {
    pub(super) fn restore(seen_ms: Option<u64>) -> Self {
        Self {
            seen_ms,
            ..Self::default()
        }
    }

    /// Records that a session has started, which allows the next check to report an absence.
    pub(super) const fn begin(&mut self) {
        self.has_begun = true;
    }

    /// Compares `now_ms` with the last time of contact. Call this only while a session is up.
    pub(super) fn check(&mut self, now_ms: u64) -> AbsenceCheck {
        let has_begun = std::mem::take(&mut self.has_begun);
        let steady_ms = self.track_steady_time(now_ms);
        let is_steady = steady_ms >= timing::SWEEP_INTERVAL_MS;
        let Some(seen_ms) = self.seen_ms else {
            // This is the group's first session, so there is no earlier time to compare with.
            return self.save(now_ms, None);
        };
        let Some(since_seen_ms) = now_ms.checked_sub(seen_ms) else {
            if !is_steady {
                return AbsenceCheck::default();
            }
            self.superseded_ms = self.superseded_ms.max(self.seen_ms);
            return self.save(now_ms, None);
        };
        let superseded_ms = self
            .superseded_ms
            .filter(|superseded_ms| *superseded_ms <= now_ms);
        let since_ms = superseded_ms.unwrap_or_default().max(seen_ms);
        if now_ms.saturating_sub(since_ms) > limit::RELAY_LIFE_MS_MAX {
            return match (has_begun, is_steady) {
                (true, _) => self.save(now_ms, Some(since_ms)),
                // No session survives a sleep of weeks, so the clock must have been set forward.
                (false, true) => self.save(now_ms, None),
                (false, false) => AbsenceCheck::default(),
            };
        }
        if since_seen_ms >= timing::SWEEP_INTERVAL_MS {
            self.save(now_ms, None)
        } else {
            AbsenceCheck::default()
        }
    }

    /// Returns how long the clock has run without jumping back, or ahead by more than a relay's
    /// TTL.
    fn track_steady_time(&mut self, now_ms: u64) -> u64 {
        let from_ms = match self.steady_span {
            Some((from_ms, last_ms))
                if now_ms >= last_ms && now_ms - last_ms <= limit::RELAY_LIFE_MS_MAX =>
            {
                from_ms
            }
            _ => now_ms,
        };
        self.steady_span = Some((from_ms, now_ms));
        now_ms.saturating_sub(from_ms)
    }

    fn save(&mut self, now_ms: u64, since_ms: Option<u64>) -> AbsenceCheck {
        self.seen_ms = Some(now_ms);
        self.superseded_ms = self
            .superseded_ms
            .filter(|superseded_ms| *superseded_ms > now_ms);
        AbsenceCheck {
            should_save: true,
            since_ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: u64 = 1_800_000_000_000;
    const YEAR: u64 = 365 * 86_400_000;
    const MINUTE: u64 = 60_000;

    /// Starts a session and returns the result of its first check.
    fn begin(absence: &mut Absence, now_ms: u64) -> AbsenceCheck {
        absence.begin();
        absence.check(now_ms)
    }

    /// Checks once a minute and asserts that no absence is reported. Returns the number of saves.
    fn stay(absence: &mut Absence, from_ms: u64, minutes: u64) -> u64 {
        let checks = (0..=minutes).map(|minute| absence.check(from_ms + minute * MINUTE));
        let mut written = 0;
        for check in checks {
            assert_eq!(check.since_ms, None);
            written += u64::from(check.should_save);
        }
        written
    }

    #[test]
    fn absence_beyond_the_relay_ttl_is_reported_once() {
        let mut absence = Absence::default();
        let first = begin(&mut absence, START);
        assert!(first.should_save && first.since_ms.is_none());
        let back = START + limit::RELAY_LIFE_MS_MAX;
        let mut in_time = Absence::restore(Some(START));
        assert_eq!(begin(&mut in_time, back).since_ms, None);
        let mut absence = Absence::restore(Some(START));
        let check = begin(&mut absence, back + 1);
        assert!(check.should_save);
        assert_eq!(check.since_ms, Some(START));
        assert_eq!(absence.check(back + 1), AbsenceCheck::default());
        assert_eq!(begin(&mut absence, back + 1), AbsenceCheck::default());
    }

    #[test]
    fn long_session_is_saved_hourly_and_reports_no_absence() {
        let mut absence = Absence::default();
        absence.begin();
        assert_eq!(stay(&mut absence, START, 60 * 24 * 40 - 1), 24 * 40);
    }

    #[test]
    fn correcting_a_clock_that_was_behind_reports_no_absence() {
        // The clock is corrected either before or after the wrong time is saved, which takes an
        // hour.
        for minutes in [5, 59, 60, 200] {
            let mut absence = Absence::restore(Some(START));
            assert_eq!(
                begin(&mut absence, START - 6 * YEAR),
                AbsenceCheck::default()
            );
            let written = stay(&mut absence, START - 6 * YEAR, minutes);
            assert_eq!(written, minutes / 60, "{minutes} minutes");
            let right = START + MINUTE * minutes;
            assert_eq!(absence.check(right).since_ms, None);
            assert_eq!(begin(&mut absence, right + MINUTE).since_ms, None);
        }
    }

    #[test]
    fn absence_is_reported_even_if_the_clock_was_behind_at_first() {
        for minutes in [0, 5, 200] {
            let mut absence = Absence::restore(Some(START));
            begin(&mut absence, START - 6 * YEAR);
            stay(&mut absence, START - 6 * YEAR, minutes);
            let right = START + limit::RELAY_LIFE_MS_MAX + 1;
            assert_eq!(
                absence.check(right),
                AbsenceCheck::default(),
                "the old session"
            );
            assert_eq!(begin(&mut absence, right).since_ms, Some(START));
        }
    }

    #[test]
    fn long_sleep_is_reported_as_an_absence_by_the_next_session() {
        let mut absence = Absence::default();
        begin(&mut absence, START);
        let awake = START + 2 * limit::RELAY_LIFE_MS_MAX;
        assert_eq!(absence.check(awake), AbsenceCheck::default());
        let check = begin(&mut absence, awake + 1);
        assert!(check.should_save);
        assert_eq!(check.since_ms, Some(START));
    }

    #[test]
    fn clock_set_ahead_during_a_session_reports_no_absence() {
        let mut absence = Absence::default();
        begin(&mut absence, START);
        let ahead = START + 6 * YEAR;
        assert_eq!(stay(&mut absence, ahead, 59), 0, "it may be set back");
        assert_eq!(stay(&mut absence, ahead + 60 * MINUTE, 60), 2);
        assert_eq!(begin(&mut absence, ahead + 121 * MINUTE).since_ms, None);
        // Once the clock is corrected, absences are measured from the corrected time.
        assert_eq!(stay(&mut absence, START, 60), 1);
        let back = START + 60 * MINUTE + limit::RELAY_LIFE_MS_MAX + 1;
        assert!(begin(&mut absence, back).since_ms.is_some());
    }

    #[test]
    fn clock_jump_that_is_undone_within_an_hour_is_ignored() {
        let mut absence = Absence::default();
        begin(&mut absence, START);
        stay(&mut absence, START + 6 * YEAR, 30);
        assert_eq!(
            begin(&mut absence, START + 31 * MINUTE),
            AbsenceCheck::default()
        );
        assert!(absence.check(START + 60 * MINUTE).should_save);
    }

    #[test]
    fn clock_set_back_becomes_the_baseline_after_an_hour() {
        let mut absence = Absence::restore(Some(START));
        let earlier = START - limit::RELAY_LIFE_MS_MAX;
        assert_eq!(begin(&mut absence, earlier), AbsenceCheck::default());
        let steady = earlier + timing::SWEEP_INTERVAL_MS;
        assert_eq!(absence.check(steady - 1), AbsenceCheck::default());
        assert!(absence.check(steady).should_save);
        // `superseded_ms` isn't stored, so it is lost on restart.
        let mut next = Absence::restore(Some(steady));
        let back = steady + limit::RELAY_LIFE_MS_MAX + 1;
        assert_eq!(begin(&mut next, back).since_ms, Some(steady));
    }
}
