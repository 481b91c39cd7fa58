//! Finds out when something happened on a member's device, by this device's clock.
//!
//! The two clocks needn't agree, because only the time that has passed on each is used. The rules
//! are in `docs/wire/gaps.md`.

/// Clocks that are known to be this close count as equal.
const TOLERANCE_MS: u64 = 5_000;

/// What one member's envelopes reveal about the time of an event.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(in crate::core) struct Witness {
    /// The time by the member's clock.
    #[prost(uint64, tag = "1")]
    pub(super) stamp_ms: u64,
    #[prost(uint64, tag = "2")]
    earliest_ms: u64,
    #[prost(uint64, tag = "3")]
    latest_ms: u64,
}

/// When an envelope of the witness was stamped.
#[derive(Clone, Copy)]
pub(super) struct Sighting {
    /// The time by the member's clock.
    pub(super) stamp_ms: u64,
    /// A time by this device's clock at which the envelope didn't exist yet, or 0.
    pub(super) after_ms: u64,
    /// When the envelope arrived.
    pub(super) before_ms: u64,
}

/// The span in which an event lies, by this device's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) earliest_ms: u64,
    pub(super) latest_ms: u64,
}

impl Span {
    pub(super) const UNKNOWN: Self = Self {
        earliest_ms: 0,
        latest_ms: u64::MAX,
    };

    /// Whether the event preceded `at_ms`, if that is known.
    pub(super) fn precedes(self, at_ms: u64) -> Option<bool> {
        let is_after = at_ms > self.latest_ms;
        (is_after || at_ms <= self.earliest_ms).then_some(is_after)
    }

    /// Whether more envelopes would reveal little more.
    pub(super) const fn is_narrow(self) -> bool {
        self.latest_ms.saturating_sub(self.earliest_ms) <= TOLERANCE_MS
    }
}

impl Witness {
    pub(super) const fn new(stamp_ms: u64, now_ms: u64) -> Self {
        Self {
            stamp_ms,
            earliest_ms: 0,
            latest_ms: now_ms,
        }
    }

    /// Narrows the span, and returns whether that has changed it.
    pub(super) fn handle_sighting(&mut self, seen: Sighting) -> bool {
        let before = *self;
        if let Some(passed_ms) = seen.stamp_ms.checked_sub(self.stamp_ms) {
            self.earliest_ms = (self.earliest_ms).max(seen.after_ms.saturating_sub(passed_ms));
            self.latest_ms = self.latest_ms.min(seen.before_ms.saturating_sub(passed_ms));
        }
        *self != before
    }

    pub(super) fn span(&self) -> Span {
        let (earliest_ms, latest_ms) = (self.earliest_ms, self.latest_ms);
        let span = Span {
            earliest_ms: earliest_ms.min(latest_ms),
            latest_ms: earliest_ms.max(latest_ms),
        };
        // The bounds contradict each other if a clock has jumped.
        if earliest_ms.saturating_sub(latest_ms) > TOLERANCE_MS {
            Span::UNKNOWN
        } else if span.is_narrow() && (span.earliest_ms..=span.latest_ms).contains(&self.stamp_ms) {
            Span {
                earliest_ms: self.stamp_ms,
                latest_ms: self.stamp_ms,
            }
        } else {
            span
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The event was at 100 s, and a round trip took from 500 s to 502 s.
    fn witness(offset_ms: i64) -> Witness {
        let stamp = |ms: u64| ms.checked_add_signed(offset_ms).unwrap();
        let mut witness = Witness::new(stamp(100_000), 400_000);
        assert_eq!(witness.span().precedes(200_000), None);
        witness.handle_sighting(Sighting {
            stamp_ms: stamp(501_000),
            after_ms: 500_000,
            before_ms: 502_000,
        });
        witness
    }

    #[test]
    fn round_trip_dates_an_event_whatever_the_members_clock_shows() {
        let times = [98_000, 99_500, 100_500, 102_000];
        let verdicts = |offset_ms| times.map(|at_ms| witness(offset_ms).span().precedes(at_ms));
        assert_eq!(verdicts(0), [false, false, true, true].map(Some));
        for offset_ms in [-90_000, 9_000_000] {
            assert_eq!(verdicts(offset_ms), [Some(false), None, None, Some(true)]);
        }
    }

    #[test]
    fn jump_of_a_clock_voids_the_span() {
        let mut witness = witness(0);
        witness.handle_sighting(Sighting {
            stamp_ms: 660_000,
            after_ms: 0,
            before_ms: 600_000,
        });
        assert_eq!(witness.span(), Span::UNKNOWN);
    }
}
