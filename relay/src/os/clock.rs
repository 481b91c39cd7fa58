//! The machine's clocks, behind a trait so that tests can control them.
//!
//! This is the only place where the crate reads the time of day. Lifetimes and token buckets
//! use it through `expiry`. Socket timeouts use the runtime's timer instead, and tests configure short ones.

use std::sync::LazyLock;
use std::time::{Instant, SystemTime, UNIX_EPOCH};

use rand_core::Rng as _;

use super::system_rng;

/// A source of wall-clock time.
pub trait Clock: Send + Sync + 'static {
    /// The present time in Unix milliseconds.
    fn now_ms(&self) -> u64;

    /// Returns whether the time is plausible. A computer that has lost its clock boots decades in
    /// the past, and blobs stored at that time would all expire when the clock is corrected.
    fn is_set(&self) -> bool {
        true
    }

    /// Reads a clock that nobody can set, by default the process's monotonic one. The relay
    /// compares the two to notice when the wall clock jumps.
    fn uptime(&self) -> Uptime {
        static START: LazyLock<(u64, Instant)> =
            LazyLock::new(|| (system_rng().next_u64(), Instant::now()));
        Uptime {
            origin: START.0,
            ms: u64::try_from(START.1.elapsed().as_millis()).unwrap_or(u64::MAX),
        }
    }
}

/// A reading of a monotonic clock, which may stand still while the machine sleeps.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Uptime {
    /// Identifies the moment from which it counts. Readings of different origins aren't compared.
    pub origin: u64,
    /// The milliseconds since then.
    pub ms: u64,
}

/// The start of 2025. No relay ran before then, so an earlier time means that the clock is unset.
const EARLIEST_MS: u64 = 1_735_689_600_000;

/// The clock of the operating system.
#[derive(Clone, Copy, Debug, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now_ms(&self) -> u64 {
        SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .map_or(0, |since| {
                u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
            })
    }

    fn is_set(&self) -> bool {
        self.now_ms() >= EARLIEST_MS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_system_clock_is_past_2025() {
        assert!(SystemClock.is_set());
    }
}
