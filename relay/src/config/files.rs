//! The configuration of file transfers.

use sealpost_protocol::limit::{RELAY_LIFE_MS_MAX, TRANSFER_LIFE_MS, TRANSFER_LIFE_MS_MAX};

use super::{ConfigError, check_life, invalid};

/// The quota of a private or embedded relay. The largest transfer fits, with its padding.
const DEFAULT_BYTES_MAX: u64 = 128 << 30;

/// The part of it that one access token may use. The largest transfer fits here too.
const DEFAULT_TOKEN_BYTES_MAX: u64 = 80 << 30;

// One check and one error text serve both lifetimes.
const _: () = assert!(TRANSFER_LIFE_MS_MAX == RELAY_LIFE_MS_MAX);

/// The limits of file transfers, which are separate from those of messages.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
#[non_exhaustive]
pub struct FilesConfig {
    /// The bytes of all transfers together; 0 refuses uploads. Without a value, a private relay
    /// stores 128 GiB and an open one nothing.
    pub bytes_max: Option<u64>,
    /// On a private relay, the bytes of one access token's transfers.
    pub token_bytes_max: u64,
    /// How long a transfer is kept after its upload began, at most 30 days.
    pub life_ms: u64,
    /// The disk space that files leave to messages, in addition to
    /// [`StoreLimits::disk_free_bytes_min`](crate::StoreLimits::disk_free_bytes_min).
    pub disk_free_bytes_min: u64,
}

impl Default for FilesConfig {
    fn default() -> Self {
        Self {
            bytes_max: None,
            token_bytes_max: DEFAULT_TOKEN_BYTES_MAX,
            life_ms: TRANSFER_LIFE_MS,
            disk_free_bytes_min: 1 << 30,
        }
    }
}

impl FilesConfig {
    /// The limits of a relay inside an app, which stores files whether it is private or open.
    pub fn bundled() -> Self {
        Self {
            bytes_max: Some(DEFAULT_BYTES_MAX),
            ..Self::default()
        }
    }

    /// The quota that applies in an access mode; 0 if uploads are refused.
    pub(crate) fn quota(&self, is_private: bool) -> u64 {
        let default = if is_private { DEFAULT_BYTES_MAX } else { 0 };
        self.bytes_max.unwrap_or(default)
    }

    pub(crate) fn check(&self) -> Result<(), ConfigError> {
        check_life(self.life_ms).map_err(invalid("files.ttl"))
    }
}
