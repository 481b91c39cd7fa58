//! Maps SQLite and I/O errors to the storage faults that are reported to the user.

use std::io;

use rusqlite::ErrorCode;

use crate::core::error::StorageFault;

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
