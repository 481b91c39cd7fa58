//! A byte rate that many connections share, first come, first served.

use std::time::Duration;

/// Unused time that can be caught up on, so that late timers don't lower the rate.
const BURST: Duration = Duration::from_millis(100);

/// Schedules writes. Times are measured from any fixed moment.
pub(crate) struct Pacer {
    bytes_per_second: u64,
    /// When everything reserved so far has been paid for.
    free_at: Duration,
}

impl Pacer {
    pub(crate) fn new(bytes_per_second: u64) -> Self {
        Self {
            bytes_per_second: bytes_per_second.max(1),
            free_at: Duration::ZERO,
        }
    }

    /// Reserves `bytes` and returns how long to wait before writing them.
    pub(crate) fn reserve(&mut self, bytes: u64, now: Duration) -> Duration {
        let nanoseconds = bytes.saturating_mul(1_000_000_000);
        let cost = Duration::from_nanos(nanoseconds.div_ceil(self.bytes_per_second));
        let start = self.free_at.max(now.saturating_sub(BURST));
        self.free_at = start.saturating_add(cost);
        self.free_at.saturating_sub(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reservations_queue_at_the_rate() {
        let mut pacer = Pacer::new(1_000);
        let waits = [500, 500, 2_000].map(|bytes| pacer.reserve(bytes, Duration::ZERO));
        assert_eq!(waits, [500, 1_000, 3_000].map(Duration::from_millis));
    }

    #[test]
    fn a_long_silence_earns_only_the_burst() {
        let (mut pacer, now) = (Pacer::new(1_000), Duration::from_secs(3_600));
        assert_eq!(pacer.reserve(100, now), Duration::ZERO);
        assert_eq!(pacer.reserve(100, now), Duration::from_millis(100));
    }
}
