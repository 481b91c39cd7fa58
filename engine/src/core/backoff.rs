//! Exponential backoff.

use super::timing::doubled_ms;

/// The consecutive failures of an operation, and the pause before its next attempt.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Backoff {
    pub(crate) failures: u32,
    /// When the pause ends, if there is one.
    pub(crate) until_ms: Option<u64>,
}

impl Backoff {
    /// Counts a failure, and returns its pause: `first_ms`, doubled for each earlier one.
    pub(crate) fn next_pause_ms(&mut self, first_ms: u64, max_ms: u64) -> u64 {
        let pause_ms = doubled_ms(first_ms, self.failures, max_ms);
        self.failures = self.failures.saturating_add(1);
        pause_ms
    }

    /// Counts a failure, and starts its pause.
    pub(crate) fn fail(&mut self, first_ms: u64, max_ms: u64, now_ms: u64) {
        let pause_ms = self.next_pause_ms(first_ms, max_ms);
        self.wait(pause_ms, now_ms);
    }

    pub(crate) const fn wait(&mut self, pause_ms: u64, now_ms: u64) {
        self.until_ms = Some(now_ms.saturating_add(pause_ms));
    }

    /// Ends the pause. The next one is as long as it would have been.
    pub(crate) const fn hurry(&mut self) {
        self.until_ms = None;
    }

    pub(crate) fn reset(&mut self) {
        *self = Self::default();
    }

    /// Returns the end of the pause, while it lasts.
    pub(crate) fn until(self, now_ms: u64) -> Option<u64> {
        self.until_ms.filter(|until_ms| *until_ms > now_ms)
    }

    /// Whether the pause lasts. One of more than `max_ms` means that the clock was set back.
    pub(crate) fn lasts(self, max_ms: u64, now_ms: u64) -> bool {
        self.until(now_ms)
            .is_some_and(|until_ms| until_ms - now_ms <= max_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pause_doubles_up_to_its_limit_and_ends_if_the_clock_is_set_back() {
        let mut backoff = Backoff::default();
        for pause_ms in [10, 20, 30, 30] {
            backoff.hurry();
            assert!(!backoff.lasts(30, 100));
            backoff.fail(10, 30, 100);
            assert!(backoff.lasts(30, 99 + pause_ms) && !backoff.lasts(30, 100 + pause_ms));
        }
        assert!(!backoff.lasts(30, 99));
    }
}
