//! Maps SQLite and I/O errors to the storage faults that are reported to the user.

use std::io;

use rusqlite::ErrorCode;

use crate::core::error::StorageFault;
use crate::keys::KeyStoreError;

/// Why a store can't be opened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OpenFault {
    Storage(StorageFault),
    /// The store is older than the oldest version that can be migrated, so it can only be reset.
    Outdated {
        found: u32,
    },
    /// A newer release wrote the store. `known` is the newest version that this one supports.
    TooNew {
        found: u32,
        known: u32,
    },
}

impl From<StorageFault> for OpenFault {
    fn from(fault: StorageFault) -> Self {
        Self::Storage(fault)
    }
}

/// Classifies an SQLite error. Its message is discarded, because it may contain the file's path.
pub(crate) fn fault(error: rusqlite::Error) -> StorageFault {
    let code = error.sqlite_error_code();
    tracing::debug!(?code, "the store failed");
    match code {
        Some(ErrorCode::DiskFull) => StorageFault::Full,
        Some(ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt) => StorageFault::Damaged,
        Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked) => StorageFault::InUse,
        Some(_) => StorageFault::Unavailable,
        // The error is from rusqlite, typically because a stored value has an unexpected type.
        None => StorageFault::Damaged,
    }
}

/// Classifies a file system error.
pub(crate) fn io_fault(error: &io::Error) -> StorageFault {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StorageFault::Full,
        _ => StorageFault::Unavailable,
    }
}

/// Why a group, the links or the wormholes can't be opened. Their data is unchanged.
/// The message is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// The key store is unavailable, or its entry is damaged.
    #[error("the keys can't be read: {0}")]
    KeyStore(#[from] KeyStoreError),
    /// The store exists, but the key store has no keys for it. The engine never generates
    /// new keys for an existing store.
    #[error("the keys of an existing store are missing")]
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
