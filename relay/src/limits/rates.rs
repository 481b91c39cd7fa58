//! Token buckets, one per key.
//!
//! Invariants:
//! - a bucket never holds more than its burst;
//! - a bucket that is full needs no state, so forgetting it changes nothing;
//! - a clock that steps back neither fills a bucket nor stops it from filling again.

use std::collections::BTreeMap;
use std::time::Duration;

/// The parameters of a token bucket.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Rate {
    /// The sustained rate, in tokens per `period`.
    pub count: u32,
    /// The time in which `count` tokens are refilled.
    pub period: Duration,
    /// The bucket's capacity: the number of tokens available at once after an idle period.
    pub burst: u32,
}

impl Rate {
    /// Returns the size of one token in the fixed-point units of a bucket's level. A bucket gains
    /// exactly `count` units per millisecond, so short refills lose nothing to rounding.
    fn token(self) -> u64 {
        u64::try_from(self.period.as_millis())
            .unwrap_or(u64::MAX)
            .max(1)
    }

    fn ceiling(self) -> u64 {
        u64::from(self.burst).saturating_mul(self.token())
    }

    /// How long an empty bucket takes to hold one token again.
    pub fn pause(self) -> Duration {
        let pause_ms = self.token().div_ceil(u64::from(self.count).max(1));
        Duration::from_millis(pause_ms)
    }
}

#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) struct TokenBucket {
    /// The available tokens, multiplied by [`Rate::token`]. It never exceeds [`Rate::ceiling`].
    pub(crate) level: u64,
    pub(crate) filled_at_ms: u64,
}

impl TokenBucket {
    pub(crate) fn full(rate: Rate, now_ms: u64) -> Self {
        Self {
            level: rate.ceiling(),
            filled_at_ms: now_ms,
        }
    }

    /// Adds the tokens that have accrued since the last call.
    pub(crate) fn fill(&mut self, rate: Rate, now_ms: u64) {
        let elapsed_ms = now_ms.saturating_sub(self.filled_at_ms);
        let inflow = elapsed_ms.saturating_mul(u64::from(rate.count));
        self.level = self.level.saturating_add(inflow).min(rate.ceiling());
        self.filled_at_ms = now_ms;
        debug_assert!(
            self.level <= rate.ceiling(),
            "a bucket never holds more than its burst"
        );
    }

    pub(crate) fn take(&mut self, rate: Rate) -> bool {
        match self.level.checked_sub(rate.token()) {
            Some(rest) => {
                self.level = rest;
                true
            }
            None => false,
        }
    }

    /// Adds `count` tokens, up to the bucket's capacity.
    pub(crate) fn refill(&mut self, rate: Rate, count: u64) {
        let inflow = count.saturating_mul(rate.token());
        self.level = self.level.saturating_add(inflow).min(rate.ceiling());
    }

    fn is_full(&self, rate: Rate) -> bool {
        self.level >= rate.ceiling()
    }
}

/// A rate limiter with one token bucket per key. A key without an entry has a full bucket.
#[derive(Debug)]
pub(crate) struct Rates<Key> {
    rate: Rate,
    buckets: BTreeMap<Key, TokenBucket>,
    /// The number of buckets that triggers the next [`Self::sweep`].
    sweep_at: usize,
}

/// The minimum number of buckets that triggers a sweep. Fewer buckets use negligible memory.
pub(super) const SWEEP_FLOOR: usize = 4_096;

impl<Key: Ord> Rates<Key> {
    /// Creates a rate limiter in which every key starts with a full bucket.
    pub(crate) fn new(rate: Rate) -> Self {
        Self {
            rate,
            buckets: BTreeMap::new(),
            sweep_at: SWEEP_FLOOR,
        }
    }

    /// Takes one token from the bucket of `key`. Returns `false` if the bucket is empty.
    pub(crate) fn take(&mut self, key: Key, now_ms: u64) -> bool {
        if self.buckets.len() >= self.sweep_at {
            self.sweep(now_ms);
        }
        let rate = self.rate;
        let bucket = self
            .buckets
            .entry(key)
            .or_insert_with(|| TokenBucket::full(rate, now_ms));
        bucket.fill(rate, now_ms);
        bucket.take(rate)
    }

    /// Adds `count` tokens to the bucket of `key`, up to its capacity.
    pub(crate) fn refill(&mut self, key: &Key, count: u64) {
        if let Some(bucket) = self.buckets.get_mut(key) {
            bucket.refill(self.rate, count);
        }
    }

    /// Returns the rate that applies to each key.
    pub(crate) fn rate(&self) -> Rate {
        self.rate
    }

    /// Frees memory by removing full buckets, which behave the same as absent ones.
    pub(crate) fn sweep(&mut self, now_ms: u64) {
        let rate = self.rate;
        self.buckets.retain(|_, bucket| {
            bucket.fill(rate, now_ms);
            !bucket.is_full(rate)
        });
        // Doubling the threshold keeps the amortized cost of sweeping constant per `take`.
        self.sweep_at = self.buckets.len().saturating_mul(2).max(SWEEP_FLOOR);
    }

    #[cfg(test)]
    pub(super) fn len(&self) -> usize {
        self.buckets.len()
    }
}
