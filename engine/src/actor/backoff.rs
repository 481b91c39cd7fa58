//! How long an actor pauses after its store has failed.

use crate::core::timing::doubled_ms;

const BACKOFF_FIRST_MS: u64 = 1_000;
pub(crate) const BACKOFF_MAX_MS: u64 = 60_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Backoff {
    pub(crate) until_ms: u64,
    pub(crate) failures: u32,
}

impl Backoff {
    /// Starts a backoff at `now_ms`. Its length doubles with each of the earlier `failures`.
    pub(crate) fn after(failures: u32, now_ms: u64) -> Self {
        Self {
            until_ms: now_ms.saturating_add(doubled_ms(BACKOFF_FIRST_MS, failures, BACKOFF_MAX_MS)),
            failures: failures.saturating_add(1),
        }
    }

    /// Whether the backoff is still running. A clock that was set back can't extend it beyond
    /// [`BACKOFF_MAX_MS`].
    pub(crate) const fn lasts(self, now_ms: u64) -> bool {
        now_ms < self.until_ms && self.until_ms - now_ms <= BACKOFF_MAX_MS
    }
}
