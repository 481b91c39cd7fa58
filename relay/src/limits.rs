//! The resource limits per recipient, per device and for the whole relay.
//!
//! This module defines the limits, their token buckets ([`rates`]) and their counters
//! ([`occupancy`]). It reads no clock. The native endpoint's limits are keyed on the recipient or
//! the device key, or are global. Only the web endpoint's are keyed on IP addresses, which are kept
//! until the bucket refills.

pub(crate) mod occupancy;
mod rates;
mod web;
mod wormhole;

use std::time::Duration;

pub use rates::Rate;
pub(crate) use rates::{Rates, TokenBucket};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit;
pub(crate) use web::AddressKey;
pub use web::{MailboxLimits, WebLimits};
pub(crate) use wormhole::{WORMHOLE_QUEUE_BYTES_MAX, WORMHOLE_QUEUES_BYTES_MAX};
pub use wormhole::{WormholeLimits, WormholeRates, WormholeTimes};

/// The limit on watches of one direction of a link mailbox. A further watch evicts the oldest.
pub(crate) const WATCHES_PER_DIRECTION_MAX: usize = 4;

/// The minimum time between two notifications of the same kind to a client that watches a mailbox.
pub(crate) const WATCH_FRAME_INTERVAL: Duration = Duration::from_millis(100);

/// How many bytes of envelopes are loaded at a time while a page of a mailbox is streamed. This
/// bounds the memory used by a client that requests a large page and doesn't read it.
pub(crate) const PAGE_PIECE_BYTES_MAX: usize = 65_536;

/// The bytes that each blob is charged in addition to its envelope, for its row, index entry and
/// queue entry. All byte limits include it, because empty envelopes would otherwise be free.
pub const BLOB_OVERHEAD_BYTES: u64 = 256;

/// Returns the bytes that count against quotas for `blobs` envelopes with a total size of `bytes`.
pub(crate) fn charged_bytes(blobs: u64, bytes: u64) -> u64 {
    blobs
        .saturating_mul(BLOB_OVERHEAD_BYTES)
        .saturating_add(bytes)
}

pub(crate) fn is_nearly_full(bytes: u64, max: u64) -> bool {
    bytes > full_threshold(max)
}

/// Returns the usage above which a limit of `max` bytes is reported as full. The margin below `max`
/// is one envelope of maximum size, or a sixteenth of `max` if that is less.
pub(crate) fn full_threshold(max: u64) -> u64 {
    max - charged_bytes(1, limit::ENVELOPE_BYTES_MAX as u64).min(max / 16)
}

/// The space that an inbox reserves for each delivery token, unless its own limit is lower.
pub(crate) const SHARE_BYTES_MAX: u64 = 256 * 1_024;

/// The fewest reserved shares that a relay has room for, however small its store is.
pub(crate) const SHARES_MIN: u64 = 64;

/// A device is *keeping up* while its inbox is within these limits. Only then do its
/// acknowledgements refill its push rate limit, so a flood can't use them to grow a long backlog.
pub(crate) const KEEPING_UP_BLOBS_MAX: u64 = 256;
pub(crate) const KEEPING_UP_BYTES_MAX: u64 = 1_024 * 1_024;

/// The inbox size limit for a guest: a key that was removed from its group, or isn't listed yet.
pub(crate) const GUEST_BYTES_MAX: u64 = 1_024 * 1_024;

/// The limit on Receive Sessions of all unregistered keys together, on a private relay.
pub(crate) const STRANGER_SESSIONS_MAX: usize = 32;

/// The limits for each inbox and for the whole store. In byte limits, a blob counts as the size of
/// its envelope plus [`BLOB_OVERHEAD_BYTES`].
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct StoreLimits {
    /// The maximum number of blobs in one inbox.
    pub inbox_blobs_max: u64,
    /// The maximum number of bytes in one inbox.
    pub inbox_bytes_max: u64,
    /// The maximum number of non-empty inboxes. The limit is 25% higher for a recipient that is
    /// connected, so that a flood of pushes to made-up keys doesn't block its messages.
    pub inboxes_max: u64,
    /// The maximum number of bytes in all inboxes. It is 25% higher for a connected recipient.
    pub total_bytes_max: u64,
    /// Bytes that must stay free on the disk.
    pub disk_free_bytes_min: u64,
}

impl Default for StoreLimits {
    fn default() -> Self {
        Self {
            inbox_blobs_max: 10_000,
            inbox_bytes_max: 268_435_456,
            inboxes_max: 100_000,
            total_bytes_max: 17_179_869_184,
            disk_free_bytes_min: 268_435_456,
        }
    }
}

/// The current usage of one inbox, including puts that aren't committed yet.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
#[non_exhaustive]
pub struct InboxUsage {
    /// The number of blobs.
    pub blobs: u64,
    /// The size of the blobs, including [`BLOB_OVERHEAD_BYTES`] for each.
    pub bytes: u64,
    /// Whether the inbox's device is connected.
    pub is_watched: bool,
}

impl InboxUsage {
    /// Returns whether the backlog is so small that the device counts as keeping up.
    pub(crate) const fn is_short(self) -> bool {
        self.blobs <= KEEPING_UP_BLOBS_MAX && self.bytes <= KEEPING_UP_BYTES_MAX
    }
}

impl StoreLimits {
    pub(crate) fn is_inbox_full(&self, usage: InboxUsage) -> bool {
        usage.blobs > 0
            && (usage.blobs >= self.inbox_blobs_max
                || is_nearly_full(usage.bytes, self.inbox_bytes_max))
    }

    /// Returns the limit on non-empty inboxes, which is higher if the recipient is connected.
    pub(crate) fn inboxes_max_for(&self, is_watched: bool) -> u64 {
        with_headroom(self.inboxes_max, is_watched)
    }

    /// Returns the limit on the store's bytes, which is higher if the recipient is connected.
    pub(crate) fn total_bytes_max_for(&self, is_watched: bool) -> u64 {
        with_headroom(self.total_bytes_max, is_watched)
    }
}

/// Raises `max` by 25% for a connected recipient. Such recipients aren't exempt altogether, because
/// an attacker who generates keys can also connect with each of them.
fn with_headroom(max: u64, is_watched: bool) -> u64 {
    if is_watched {
        max.saturating_add(max.div_ceil(4))
    } else {
        max
    }
}

/// The limits and timeouts for connections to the push and receive ports.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct SessionLimits {
    /// The maximum size of a message body, from which [`Self::envelope_bytes_max`] is derived.
    pub body_bytes_max: usize,
    /// The maximum number of concurrent connections per listener.
    pub connections_max: usize,
    /// The maximum number of concurrent Receive Sessions per device key.
    pub receive_sessions_per_key_max: usize,
    /// The rate limit on pushes to each recipient.
    pub push_rate: PushRate,
    /// The time allowed from accepting a connection to completing its handshake.
    pub handshake: Duration,
    /// The maximum duration of a Push Session, measured from when its connection is accepted.
    pub push_session: Duration,
    /// How long a device may send nothing before its Receive Session is closed.
    pub receive_idle: Duration,
}

impl Default for SessionLimits {
    fn default() -> Self {
        Self {
            body_bytes_max: limit::BODY_BYTES_MAX,
            connections_max: 1_000,
            receive_sessions_per_key_max: 4,
            push_rate: PushRate {
                per_second: 20,
                burst: 500,
            },
            handshake: Duration::from_millis(limit::HANDSHAKE_MS),
            push_session: Duration::from_millis(limit::PUSH_SESSION_MS),
            receive_idle: Duration::from_millis(limit::RECEIVE_IDLE_MS),
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct HealthLimits {
    pub(crate) connections_max: usize,
    /// The maximum lifetime of a connection, regardless of how many requests it makes.
    pub(crate) deadline: Duration,
}

impl Default for HealthLimits {
    fn default() -> Self {
        Self {
            connections_max: 32,
            deadline: Duration::from_secs(10),
        }
    }
}

impl SessionLimits {
    /// Returns the size of the largest envelope that the relay accepts.
    pub fn envelope_bytes_max(&self) -> usize {
        self.body_bytes_max
            .saturating_add(limit::ENVELOPE_OVERHEAD_BYTES_MAX)
            .min(limit::ENVELOPE_BYTES_MAX)
    }
}

/// The token bucket parameters that limit the pushes to one recipient.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct PushRate {
    /// The sustained rate, in pushes per second.
    pub per_second: u32,
    /// The bucket's capacity: the number of pushes allowed at once after an idle period.
    pub burst: u32,
}

impl PushRate {
    pub(crate) const fn as_rate(self) -> Rate {
        Rate {
            count: self.per_second,
            period: Duration::from_secs(1),
            burst: self.burst,
        }
    }
}

/// A rate limiter for pushes, with one token bucket per recipient.
#[derive(Debug)]
pub(crate) struct PushRates(Rates<NoisePublic>);

impl PushRates {
    /// Creates a rate limiter in which every recipient starts with a full bucket.
    pub(crate) fn new(rate: PushRate) -> Self {
        Self(Rates::new(rate.as_rate()))
    }

    /// Takes one token from the bucket of `recipient`. Returns `false` if the bucket is empty.
    pub(crate) fn take(&mut self, recipient: NoisePublic, now_ms: u64) -> bool {
        self.0.take(recipient, now_ms)
    }

    /// Adds `count` tokens to the bucket of `recipient`, up to its capacity.
    pub(crate) fn refill(&mut self, recipient: &NoisePublic, count: u64) {
        self.0.refill(recipient, count);
    }

    /// Frees memory by removing full buckets, which behave the same as absent ones.
    pub(crate) fn sweep(&mut self, now_ms: u64) {
        self.0.sweep(now_ms);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::rates::SWEEP_FLOOR;
    use super::*;

    const TOKEN: u64 = 1_000;

    const RATE: PushRate = PushRate {
        per_second: 20,
        burst: 500,
    };

    fn recipient(byte: u8) -> NoisePublic {
        NoisePublic::from_bytes([byte; 32])
    }

    #[test]
    fn a_burst_passes_and_the_next_waits_for_a_token() {
        let mut rates = PushRates::new(RATE);
        for _ in 0..500 {
            assert!(rates.take(recipient(1), 1_000));
        }
        assert!(!rates.take(recipient(1), 1_000));
        assert!(
            !rates.take(recipient(1), 1_049),
            "20 per second is one per 50 ms"
        );
        assert!(rates.take(recipient(1), 1_050));
        assert!(!rates.take(recipient(1), 1_050));
    }

    #[test]
    fn recipients_do_not_share_tokens() {
        let mut rates = PushRates::new(PushRate {
            per_second: 1,
            burst: 1,
        });
        assert!(rates.take(recipient(1), 0));
        assert!(!rates.take(recipient(1), 0));
        assert!(rates.take(recipient(2), 0));
    }

    #[test]
    fn a_clock_that_steps_back_does_not_lock_a_recipient_out() {
        let mut rates = PushRates::new(PushRate {
            per_second: 1,
            burst: 1,
        });
        assert!(rates.take(recipient(1), 1_000_000));
        assert!(
            !rates.take(recipient(1), 0),
            "the step itself gives nothing"
        );
        assert!(rates.take(recipient(1), 1_000));
    }

    #[test]
    fn full_buckets_are_forgotten_and_others_kept() {
        let mut rates = PushRates::new(RATE);
        assert!(rates.take(recipient(1), 0));
        for _ in 0..400 {
            assert!(rates.take(recipient(2), 0));
        }
        rates.sweep(50);
        assert_eq!(rates.0.len(), 1);
    }

    #[test]
    fn state_stays_bounded_under_pushes_to_ever_new_recipients() {
        let mut rates = PushRates::new(RATE);
        for number in 0..40_000_u64 {
            let mut key = [0; 32];
            key[..8].copy_from_slice(&number.to_be_bytes());
            assert!(rates.take(NoisePublic::from_bytes(key), number));
        }
        assert!(rates.0.len() <= 2 * SWEEP_FLOOR);
    }

    #[test]
    fn the_envelope_limit_follows_the_body_limit() {
        let limits = SessionLimits::default();
        assert_eq!(limits.envelope_bytes_max(), 61_904);
        let low = SessionLimits {
            body_bytes_max: limit::BODY_BYTES_LIMIT_MIN,
            ..limits
        };
        assert_eq!(low.envelope_bytes_max(), 8_656);
    }

    proptest! {
        /// However the pushes are timed, no more pass than the burst plus the tokens refilled.
        #[test]
        fn accepted_pushes_never_exceed_burst_plus_refill(
            steps in prop::collection::vec(0_u64..400, 1..400),
            per_second in 1_u32..50,
            burst in 1_u32..60,
        ) {
            let mut rates = PushRates::new(PushRate { per_second, burst });
            let mut now_ms = 5_000;
            let mut passed = 0_u64;
            for step in &steps {
                now_ms += step;
                passed += u64::from(rates.take(recipient(7), now_ms));
            }
            let inflow = (now_ms - 5_000) * u64::from(per_second) / TOKEN;
            prop_assert!(passed <= u64::from(burst) + inflow);
        }

        /// Sweeping at any moment is invisible to the recipients.
        #[test]
        fn sweeping_changes_no_answer(
            steps in prop::collection::vec((0_u64..200, any::<bool>(), 0_u8..3), 1..300),
        ) {
            let rate = PushRate { per_second: 5, burst: 4 };
            let mut swept = PushRates::new(rate);
            let mut plain = PushRates::new(rate);
            let mut now_ms = 0;
            for (step, sweep, key) in steps {
                now_ms += step;
                if sweep {
                    swept.sweep(now_ms);
                }
                prop_assert_eq!(
                    swept.take(recipient(key), now_ms),
                    plain.take(recipient(key), now_ms)
                );
            }
        }
    }
}
