//! Exponential backoff for reconnecting: one second, doubling up to a limit, with ±20 % jitter.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use rand_core::Rng;

use super::SessionFault;
use crate::core::backoff::Backoff;
use crate::core::status::ConnectFailure;
use crate::core::timing::jittered_ms;
use crate::net::timing::{JITTER_PERCENT, Timing};
use crate::os::mutex::lock;

/// The number of consecutive failures. Clones share it, so it survives a restart of the task.
#[derive(Clone, Debug, Default)]
pub(crate) struct Failures(Arc<Mutex<Backoff>>);

impl Failures {
    /// Makes the next delay the initial one.
    pub(crate) fn reset(&self) {
        lock(&self.0).reset();
    }

    /// Counts a failure and returns the delay before the next attempt. `fault` selects the limit.
    pub(crate) fn delay(
        &self,
        timing: Timing,
        fault: SessionFault,
        rng: &mut impl Rng,
    ) -> Duration {
        let longest = match fault {
            SessionFault::Unsupported { .. }
            | SessionFault::Failed(ConnectFailure::SomethingElse | ConnectFailure::WrongKey) => {
                timing.reconnect_persistent_max
            }
            SessionFault::Failed(_) => timing.reconnect_max,
        };
        let [first_ms, max_ms] = [timing.reconnect_first, longest]
            .map(|delay| u64::try_from(delay.as_millis()).unwrap_or(u64::MAX));
        let delay_ms = lock(&self.0).next_pause_ms(first_ms, max_ms);
        Duration::from_millis(jittered_ms(delay_ms, JITTER_PERCENT, rng.next_u64()))
    }
}

#[cfg(test)]
mod tests {
    use rand_chacha::ChaCha20Rng;
    use rand_core::SeedableRng;

    use super::*;

    fn delays(fault: SessionFault, count: usize) -> Vec<u64> {
        let mut rng = ChaCha20Rng::seed_from_u64(5);
        let (failures, timing) = (Failures::default(), Timing::default());
        let mut next =
            || u64::try_from(failures.delay(timing, fault, &mut rng).as_millis()).unwrap();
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
        let failures = Failures::default();
        lock(&failures.0).failures = 9;
        failures.reset();
        let delay = failures.delay(Timing::default(), ConnectFailure::Lost.into(), &mut rng);
        assert!(delay <= Duration::from_millis(1_200));
    }

    #[test]
    fn failures_outlive_the_task_that_counts_them() {
        let mut rng = ChaCha20Rng::seed_from_u64(5);
        let failures = Failures::default();
        let fault = ConnectFailure::Refused.into();
        for task in vec![failures.clone(); 4] {
            task.delay(Timing::default(), fault, &mut rng);
        }
        assert!(failures.delay(Timing::default(), fault, &mut rng) >= Duration::from_secs(12));
    }
}
