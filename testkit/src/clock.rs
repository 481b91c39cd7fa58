//! A wall clock that tests control.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use sealpost_engine::clock::{Clock as _, SystemClock};

/// A wall clock for engines and relays. One instance can serve both.
///
/// All times are Unix milliseconds. Socket timeouts use tokio's timer and are not affected.
///
/// For a relay, moving it forward is time that passes, even while the relay is stopped. To make a
/// relay's clock jump, use [`TestRelay::set_clock_error`](crate::TestRelay::set_clock_error).
#[derive(Debug)]
pub struct TestClock {
    mode: Mode,
    /// Added to [`Self::base_ms`], wrapping, so that it can also move the clock back.
    offset_ms: AtomicU64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mode {
    Running,
    Frozen,
    Unset,
}

impl TestClock {
    /// Creates a clock that follows the system clock, plus whatever the test adds.
    pub fn running() -> Arc<Self> {
        Self::new(Mode::Running, 0)
    }

    /// Creates a clock that stays at `now_ms` until the test moves it.
    pub fn frozen_at(now_ms: u64) -> Arc<Self> {
        Self::new(Mode::Frozen, now_ms)
    }

    /// Creates a frozen clock that a relay doesn't trust, as on a computer that has lost the time.
    pub fn unset_at(now_ms: u64) -> Arc<Self> {
        Self::new(Mode::Unset, now_ms)
    }

    fn new(mode: Mode, offset_ms: u64) -> Arc<Self> {
        let offset_ms = AtomicU64::new(offset_ms);
        Arc::new(Self { mode, offset_ms })
    }

    /// Returns the current time.
    pub fn now_ms(&self) -> u64 {
        let offset_ms = self.offset_ms.load(Ordering::SeqCst);
        self.base_ms().wrapping_add(offset_ms)
    }

    /// Moves the clock forward.
    pub fn advance(&self, step_ms: u64) {
        self.offset_ms.fetch_add(step_ms, Ordering::SeqCst);
    }

    /// Moves the clock forward or back to `now_ms`. A running clock continues from there.
    pub fn set(&self, now_ms: u64) {
        let offset_ms = now_ms.wrapping_sub(self.base_ms());
        self.offset_ms.store(offset_ms, Ordering::SeqCst);
    }

    fn base_ms(&self) -> u64 {
        match self.mode {
            Mode::Running => SystemClock.now_ms(),
            Mode::Frozen | Mode::Unset => 0,
        }
    }
}

impl sealpost_engine::clock::Clock for TestClock {
    fn now_ms(&self) -> u64 {
        Self::now_ms(self)
    }
}

impl sealpost_relay::Clock for TestClock {
    fn now_ms(&self) -> u64 {
        Self::now_ms(self)
    }

    fn is_set(&self) -> bool {
        self.mode != Mode::Unset
    }

    fn uptime(&self) -> sealpost_relay::Uptime {
        let ms = Self::now_ms(self);
        sealpost_relay::Uptime { origin: 0, ms }
    }
}
