//! Compares the available time sources to decide which computer's clock is wrong.

use super::{ClockOf, RelayStepFailure};

/// What a difference has to be at least to matter: clocks that nobody sets drift by seconds.
pub(crate) const CLOCK_OFF_MS: u64 = 2 * 60 * 1_000;

/// Before this, nothing of this program existed: 2025-01-01. A clock that says so is off.
const EARLIEST_MS: u64 = 1_735_689_600_000;

/// What says what time it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClockFacts {
    /// This computer's clock.
    pub here_ms: u64,
    /// The relay's, at the same moment.
    pub relay_ms: Option<u64>,
    /// By how much this computer's is ahead of those that wrote its newest messages, where they
    /// agree that it is off: a negative number.
    pub messages_off_ms: Option<i64>,
}

impl ClockFacts {
    /// Whether anything but this computer says what time it is.
    #[must_use]
    pub(crate) const fn has_witness(&self) -> bool {
        self.relay_ms.is_some() || self.messages_off_ms.is_some() || self.here_ms < EARLIEST_MS
    }

    /// What is wrong with the clocks, if something is.
    #[must_use]
    pub(crate) fn failure(&self) -> Option<RelayStepFailure> {
        let ahead_of_relay = self.relay_ms.map(|relay_ms| ahead(self.here_ms, relay_ms));
        let off = |ahead_ms: &i64| ahead_ms.unsigned_abs() >= CLOCK_OFF_MS;
        let (ahead_ms, of) = match (ahead_of_relay.filter(off), self.messages_off_ms) {
            (Some(ahead_ms), Some(messages_ms)) if (ahead_ms < 0) == (messages_ms < 0) => {
                (ahead_ms, ClockOf::Here)
            }
            (Some(ahead_ms), _) => (ahead_ms, self.blamed()),
            // The relay says that this clock is right: the others are off together.
            (None, Some(_)) if ahead_of_relay.is_some() => return None,
            (None, Some(messages_ms)) => (messages_ms, ClockOf::Here),
            (None, None) if self.here_ms < EARLIEST_MS => {
                (ahead(self.here_ms, EARLIEST_MS), ClockOf::Here)
            }
            (None, None) => return None,
        };
        Some(RelayStepFailure::ClockOff { ahead_ms, of })
    }

    fn blamed(&self) -> ClockOf {
        if self.here_ms < EARLIEST_MS {
            ClockOf::Here
        } else if self.relay_ms.is_some_and(|relay_ms| relay_ms < EARLIEST_MS) {
            ClockOf::Relay
        } else {
            ClockOf::Either
        }
    }
}

fn ahead(here_ms: u64, there_ms: u64) -> i64 {
    let apart = i64::try_from(here_ms.abs_diff(there_ms)).unwrap_or(i64::MAX);
    if here_ms < there_ms {
        apart.saturating_neg()
    } else {
        apart
    }
}
