//! The configuration of the Magic Wormhole transit relay.

use std::net::SocketAddr;
use std::ops::RangeInclusive;
use std::time::Duration;

use super::{CONNECTIONS, ConfigError, check_deadline, check_range, invalid};

/// Bytes of a pair, and bytes per second.
pub(super) const BYTES: RangeInclusive<u64> = 65_536..=1 << 50;

/// Where the transit relay listens, and its limits. Anyone who reaches its port can use it, also on
/// a private relay: the protocol has no authentication.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct TransitConfig {
    /// The address to listen on; off by default.
    pub listen: Option<SocketAddr>,
    /// Open connections, waiting or paired.
    pub connections_max: usize,
    /// Open connections of one address.
    pub connections_per_address_max: usize,
    /// How long a connection may take to send its handshake and find its partner.
    pub wait_timeout: Duration,
    /// How long a pair may go without a byte in either direction.
    pub idle_timeout: Duration,
    /// Bytes that one pair may exchange, both directions together.
    pub pair_bytes_max: u64,
    /// Bytes per second that all pairs share.
    pub bytes_per_second: u64,
}

impl Default for TransitConfig {
    fn default() -> Self {
        Self {
            listen: None,
            connections_max: 200,
            connections_per_address_max: 16,
            // The Python client gives up after the same time.
            wait_timeout: Duration::from_secs(60),
            idle_timeout: Duration::from_secs(600),
            pair_bytes_max: 4 << 30,
            // 100 Mbit/s.
            bytes_per_second: 12_500_000,
        }
    }
}

impl TransitConfig {
    /// The limits on an app's code port, which carries only its own computer's files.
    pub(crate) fn of_code_port() -> Self {
        Self {
            // A sender waits for half an hour while its recipient unpacks a folder.
            idle_timeout: Duration::from_mins(30),
            pair_bytes_max: *BYTES.end(),
            bytes_per_second: *BYTES.end(),
            ..Self::default()
        }
    }

    /// Names the first setting that is out of its range.
    pub(crate) fn check(&self) -> Result<(), ConfigError> {
        let (total, each) = (self.connections_max, self.connections_per_address_max);
        for (setting, value, range) in [
            ("transit.max_connections", total as u64, CONNECTIONS),
            (
                "transit.max_connections_per_address",
                each as u64,
                CONNECTIONS,
            ),
            ("transit.max_pair_bytes", self.pair_bytes_max, BYTES),
            ("transit.bytes_per_second", self.bytes_per_second, BYTES),
        ] {
            check_range(value, *range.start(), *range.end()).map_err(invalid(setting))?;
        }
        check_deadline(self.wait_timeout).map_err(invalid("transit.wait_timeout"))?;
        check_deadline(self.idle_timeout).map_err(invalid("transit.idle_timeout"))
    }
}
