//! Limits of wormhole mailboxes and their connections (`docs/wire/wormhole.md`).

use std::time::Duration;

use super::Rate;

/// Limits of wormhole mailboxes.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct WormholeLimits {
    /// Mailboxes of the relay.
    pub mailboxes_max: u64,
    /// Messages of one mailbox.
    pub messages_max: u64,
    /// Bytes of one mailbox.
    pub bytes_max: u64,
    /// Bytes of one frame.
    pub frame_bytes_max: usize,
}

impl Default for WormholeLimits {
    fn default() -> Self {
        Self {
            mailboxes_max: 100_000,
            messages_max: 10_000,
            bytes_max: 16 * 1_024 * 1_024,
            frame_bytes_max: 4 * 1_024 * 1_024,
        }
    }
}

impl WormholeLimits {
    /// The bounds of a relay inside an app, which serves its owner and whom it invites.
    pub(crate) const BUNDLED_MAILBOXES_MAX: u64 = 1_000;
}

/// What one address gets of the endpoint. Whoever tries many nameplates spends other people's
/// codes.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct WormholeRates {
    /// Connections that it opens.
    pub connections: Rate,
    /// Nameplates that it asks for, lists and claims, and mailboxes that it opens.
    pub claims: Rate,
}

impl Default for WormholeRates {
    fn default() -> Self {
        let rate = Rate {
            count: 120,
            period: Duration::from_secs(60),
            burst: 120,
        };
        Self {
            connections: rate,
            claims: rate,
        }
    }
}

/// Bytes of messages that wait for one connection to read them.
pub(crate) const WORMHOLE_QUEUE_BYTES_MAX: u64 = 8 * 1_024 * 1_024;

/// The same of all connections together.
pub(crate) const WORMHOLE_QUEUES_BYTES_MAX: u64 = 64 * 1_024 * 1_024;

/// How long things take at most, and how often they are done.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct WormholeTimes {
    /// How often the relay pings a connection.
    pub ping_interval: Duration,
    /// The silence after which a connection is dropped.
    pub silence_max: Duration,
    /// How long the reading of one frame may take at the other end.
    pub write_max: Duration,
    /// How often old mailboxes are pruned.
    pub prune_interval: Duration,
}

impl Default for WormholeTimes {
    fn default() -> Self {
        let minute = Duration::from_secs(60);
        Self {
            ping_interval: minute,
            silence_max: 10 * minute,
            write_max: minute,
            prune_interval: 5 * minute,
        }
    }
}
