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

/// What a group is opened with.
pub struct OpenOptions {
    /// The directory of the profile: its database stands there.
    pub directory: PathBuf,
    /// Which group of the profile.
    pub namespace: Namespace,
    /// The profile that the keys belong to.
    pub profile_id: ProfileId,
    /// The relay from now on; `None` keeps the one that the group's store names.
    pub relay: Option<RelayAddress>,
    /// The name that this device shows to others. Cleaned before use.
    pub device_name: String,
    /// Where the keys are.
    pub key_store: Arc<dyn KeyStore>,
    /// What time it is.
    pub clock: Arc<dyn Clock>,
    /// A lower limit for bodies than the protocol's; a higher one is clamped.
    pub max_payload_bytes: Option<usize>,
}

/// Why a group can't be opened. Its data is as it was. The text is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// The key store could not be asked, or what it holds is damaged.
    #[error("the keys can't be read: {0}")]
    KeyStore(#[from] KeyStoreError),
    /// The group's store is there and the key store has no keys for it. A fresh identity is
    /// never made up over an existing store.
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
    /// A stable name for each kind.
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
