//! Tells a silent connection from a slow one, without taking part in reading it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::time::sleep;

/// Counts the reads from one connection. Clones share the count.
#[derive(Clone, Default)]
pub(crate) struct Activity(Arc<AtomicU64>);

impl Activity {
    pub(super) fn note_read(&self) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }

    /// Runs `work`, and returns its result if nothing was read meanwhile.
    pub(crate) async fn if_quiet_during<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        let before = self.0.load(Ordering::Relaxed);
        let result = work.await;
        (self.0.load(Ordering::Relaxed) == before).then_some(result)
    }

    /// Completes once a whole `period` has passed without a read.
    pub(crate) async fn until_quiet(&self, period: Duration) {
        while self.if_quiet_during(sleep(period)).await.is_none() {}
    }
}
