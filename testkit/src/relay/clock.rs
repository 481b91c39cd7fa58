//! The clock of a [`TestRelay`](super::TestRelay), whose time of day a test can make wrong.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::SeqCst};

use sealpost_relay::{Clock, Uptime};

/// What is wrong with the clock of a relay's machine.
#[derive(Default)]
pub(super) struct Faults {
    pub(super) error_ms: AtomicI64,
    pub(super) reboots: AtomicU64,
}

/// The true clock, as a machine with these faults shows it.
pub(super) struct FaultyClock(pub(super) Arc<dyn Clock>, pub(super) Arc<Faults>);

impl Clock for FaultyClock {
    fn now_ms(&self) -> u64 {
        let error_ms = self.1.error_ms.load(SeqCst);
        self.0.now_ms().saturating_add_signed(error_ms)
    }

    fn is_set(&self) -> bool {
        self.0.is_set()
    }

    fn uptime(&self) -> Uptime {
        let Uptime { origin, ms } = self.0.uptime();
        let origin = origin.wrapping_add(self.1.reboots.load(SeqCst));
        Uptime { origin, ms }
    }
}
