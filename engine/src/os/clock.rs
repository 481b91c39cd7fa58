//! The wall clock, behind a trait that tests can replace.
//!
//! The state machines take the time as an argument, in milliseconds since the Unix epoch, so a test
//! can skip thirty or sixty days without waiting.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

/// A source of wall-clock time.
pub trait Clock: Send + Sync + 'static {
    /// Returns the current time in milliseconds since the Unix epoch.
    fn now_ms(&self) -> u64;
}

/// The clock of the operating system.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now_ms(&self) -> u64 {
        // A system time before 1970 is clamped to the epoch.
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .map_or(0, |since| {
                u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
            })
    }
}

/// A clock for tests that moves only through [`Self::advance`] and [`Self::set`].
#[derive(Debug)]
pub struct SteppedClock(AtomicU64);

impl SteppedClock {
    /// Creates a clock that reads `now_ms`.
    #[must_use]
    pub const fn new(now_ms: u64) -> Self {
        Self(AtomicU64::new(now_ms))
    }

    /// Advances the clock by `step_ms`.
    pub fn advance(&self, step_ms: u64) {
        self.0.fetch_add(step_ms, Ordering::SeqCst);
    }

    /// Sets the clock to `now_ms`, which may be earlier than its current time.
    pub fn set(&self, now_ms: u64) {
        self.0.store(now_ms, Ordering::SeqCst);
    }
}

impl Clock for SteppedClock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::SeqCst)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stepped_clock_moves_only_when_told() {
        let clock = SteppedClock::new(7);
        assert_eq!(clock.now_ms(), 7);
        assert_eq!(clock.now_ms(), 7);
        clock.advance(3);
        assert_eq!(clock.now_ms(), 10);
        clock.set(2);
        assert_eq!(clock.now_ms(), 2);
    }

    #[test]
    fn the_system_clock_is_past_the_year_2024() {
        assert!(SystemClock.now_ms() > 1_704_067_200_000);
    }
}
