//! The options and errors of opening a group.

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_protocol::address::RelayAddress;

use crate::core::error::StorageFault;
use crate::core::namespace::Namespace;
use crate::core::profile_id::ProfileId;
use crate::db::OpenFault;
use crate::keys::{KeyStore, KeyStoreError};
use crate::os::clock::Clock;

/// The options for [`Engine::open`](crate::Engine::open).
pub struct OpenOptions {
    /// The profile's directory, which holds the group's database. It is created if it is missing.
    pub directory: PathBuf,
    /// Identifies the group within the profile. Each namespace has its own database and keys.
    pub namespace: Namespace,
    /// The profile that the keys belong to. Pass the same id every time the group is opened.
    pub profile_id: ProfileId,
    /// The relay to use. It replaces the stored address; `None` keeps the stored one.
    pub relay: Option<RelayAddress>,
    /// The name that other members see for this device. It is sanitized before use.
    pub device_name: String,
    /// Holds the device's identity and the key of the database.
    pub key_store: Arc<dyn KeyStore>,
    /// The source of wall-clock time.
    pub clock: Arc<dyn Clock>,
    /// An optional limit on the size of a message body. It can only lower the protocol's limit.
    pub max_payload_bytes: Option<usize>,
}

/// Why a group can't be opened. The group's data is unchanged. The message is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// The key store is unavailable, or its entry for the group is damaged.
    #[error("the keys can't be read: {0}")]
    KeyStore(#[from] KeyStoreError),
    /// The group's store exists, but the key store has no keys for it. The engine never generates
    /// new keys for an existing store.
    #[error("the keys of an existing group are missing")]
    KeysMissing,
    /// The store can't be used: not readable, full, damaged, or open elsewhere.
    #[error("the store can't be used: {0}")]
    Storage(#[from] StorageFault),
    /// The store was written by a newer version of this program.
    #[error("the store has version {found}; this version knows {known}")]
    StoreTooNew {
        /// The version that was found.
        found: u32,
        /// The newest version that this program knows.
        known: u32,
    },
}

impl OpenError {
    /// Returns a stable, machine-readable code for the error.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::KeyStore(error) => error.code(),
            Self::KeysMissing => "keysMissing",
            Self::Storage(_) => "storage",
            Self::StoreTooNew { .. } => "storeTooNew",
        }
    }
}

impl From<OpenFault> for OpenError {
    fn from(fault: OpenFault) -> Self {
        match fault {
            OpenFault::Storage(fault) => Self::Storage(fault),
            OpenFault::Outdated { .. } => Self::Storage(StorageFault::Unavailable),
            OpenFault::TooNew { found, known } => Self::StoreTooNew { found, known },
        }
    }
}
