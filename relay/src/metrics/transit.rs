//! What the transit relay counts.

use std::sync::atomic::AtomicU64;

use super::{Counter, TransitEnding};

/// The stats of the transit port; all zero while it is off.
#[derive(Debug, Default)]
pub(crate) struct TransitMetrics {
    pub(crate) open: AtomicU64,
    pub(crate) pairs: Counter,
    pub(crate) bytes: Counter,
    pub(super) closed: [Counter; TransitEnding::WORDS.len()],
}

impl TransitMetrics {
    pub(crate) fn close(&self, ending: TransitEnding) {
        if let Some(counter) = self.closed.get(ending as usize) {
            counter.add(1);
        }
    }
}
