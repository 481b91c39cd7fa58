//! Exponential backoff for reconnecting: one second, doubling up to a limit, with ±20 % jitter.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use rand_core::RngCore;

use super::SessionFault;
use crate::core::status::ConnectFailure;
use crate::core::timing::{doubled_ms, jittered_ms};
use crate::net::timing::{JITTER_PERCENT, Timing};

/// The number of consecutive failures. Clones share it, so it survives a restart of the task.
#[derive(Clone, Debug, Default)]
pub(crate) struct Failures(Arc<AtomicU32>);

/// Computes reconnect delays from the number of consecutive failures.
#[derive(Debug)]
pub(crate) struct Backoff {
    timing: Timing,
    failures: Failures,
}

impl Backoff {
    pub(crate) const fn new(timing: Timing, failures: Failures) -> Self {
        Self { timing, failures }
    }

    /// Clears the failure count, so that the next delay is the initial one.
    pub(crate) fn reset(&mut self) {
        self.failures.0.store(0, Ordering::Relaxed);
    }

    /// Counts a failure and returns the delay before the next attempt. `fault` selects the limit.
    pub(crate) fn delay(&mut self, fault: SessionFault, rng: &mut impl RngCore) -> Duration {
        let failures = self.failures.0.load(Ordering::Relaxed);
        self.failures
            .0
            .store(failures.saturating_add(1), Ordering::Relaxed);
        let [first_ms, max_ms] = [self.timing.reconnect_first, self.longest(fault)]
            .map(|delay| u64::try_from(delay.as_millis()).unwrap_or(u64::MAX));
        let delay_ms = doubled_ms(first_ms, failures, max_ms);
        Duration::from_millis(jittered_ms(delay_ms, JITTER_PERCENT, rng.next_u64()))
    }

    const fn longest(&self, fault: SessionFault) -> Duration {
        match fault {
            SessionFault::Unsupported { .. }
            | SessionFault::Failed(ConnectFailure::SomethingElse | ConnectFailure::WrongKey) => {
                self.timing.reconnect_persistent_max
            }
            SessionFault::Failed(_) => self.timing.reconnect_max,
        }
    }
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha20Rng;
    use rand_core::SeedableRng;

    use super::*;

    fn delays(fault: SessionFault, count: usize) -> Vec<u64> {
        let mut rng = ChaCha20Rng::seed_from_u64(5);
        let mut backoff = Backoff::new(Timing::default(), Failures::default());
        let mut next = || u64::try_from(backoff.delay(fault, &mut rng).as_millis()).unwrap();
        std::iter::repeat_with(&mut next).take(count).collect()
    }

    #[test]
    fn delays_double_from_one_to_thirty_seconds_with_jitter() {
        let middle = [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000];
        let refused = ConnectFailure::Refused.into();
        for (delay, middle) in delays(refused, middle.len()).into_iter().zip(middle) {
            assert!(
                (middle * 4 / 5..=middle * 6 / 5).contains(&delay),
                "{delay} {middle}"
            );
        }
    }

    #[test]
    fn wrong_key_backs_off_to_five_minutes() {
        let last = *delays(ConnectFailure::WrongKey.into(), 40).last().unwrap();
        assert!((240_000..=360_000).contains(&last), "{last}");
    }

    #[test]
    fn a_reset_starts_again_at_one_second() {
        let mut rng = ChaCha20Rng::seed_from_u64(5);
        let failures = Failures(Arc::new(AtomicU32::new(9)));
        let mut backoff = Backoff::new(Timing::default(), failures);
        backoff.reset();
        let delay = backoff.delay(ConnectFailure::Lost.into(), &mut rng);
        assert!(delay <= Duration::from_millis(1_200));
    }

    #[test]
    fn failures_outlive_the_task_that_counts_them() {
        let mut rng = ChaCha20Rng::seed_from_u64(5);
        let failures = Failures::default();
        let fault = ConnectFailure::Refused.into();
        for _ in 0..4 {
            let mut backoff = Backoff::new(Timing::default(), failures.clone());
            backoff.delay(fault, &mut rng);
        }
        let mut backoff = Backoff::new(Timing::default(), failures);
        assert!(backoff.delay(fault, &mut rng) >= Duration::from_secs(12));
    }
}
