//! The metrics of the store.

use std::time::Duration;

use prometheus::{Histogram, IntCounter};

use super::MetricSet;

const PUSHES_BOUNDS: &[f64] = &[
    1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 512.0, 1_024.0, 2_048.0, 4_096.0,
];

/// The histogram buckets for commit time, from a fast disk's 0.1 ms to a failing disk's seconds.
const SECONDS_BOUNDS: &[f64] = &[
    0.0001, 0.000_25, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 5.0,
];

#[derive(Debug)]
pub(crate) struct StoreMetrics {
    pub(crate) set: MetricSet,
    pushes: Histogram,
    seconds: Histogram,
    pub(crate) failures: IntCounter,
    pub(crate) read_failures: IntCounter,
    pub(crate) expired: IntCounter,
}

impl Default for StoreMetrics {
    fn default() -> Self {
        let set = MetricSet::default();
        let counter = |name, help| set.counter(name, &[], help);
        Self {
            pushes: set.histogram(
                "commit_pushes",
                PUSHES_BOUNDS,
                "Pushes, and requests to mailboxes, that shared a commit.",
            ),
            seconds: set.histogram(
                "commit_duration_seconds",
                SECONDS_BOUNDS,
                "Duration of commits that a client waits for.",
            ),
            failures: counter("commit_failures_total", "Commits that failed."),
            read_failures: counter("read_failures_total", "Reads of waiting blobs that failed."),
            expired: counter("expired_blobs_total", "Blobs that expired undelivered."),
            set,
        }
    }
}

impl StoreMetrics {
    /// Records a commit of `pushes` writes, including mailbox requests, that took `time`. Commits
    /// that no client waited for are left out, because they would skew the histograms.
    pub(crate) fn commit(&self, pushes: usize, time: Duration) {
        if pushes > 0 {
            let pushes = u32::try_from(pushes).unwrap_or(u32::MAX);
            self.pushes.observe(pushes.into());
            self.seconds.observe(time.as_secs_f64());
        }
    }
}
