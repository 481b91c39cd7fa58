//! Says which file a save couldn't write, and why.

use std::io::{self, ErrorKind};
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::os::drive;

/// What stopped a save.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SaveFault {
    /// The path, for display, that the file or folder was to get.
    pub path: String,
    /// Why it couldn't be written.
    pub cause: SaveCause,
}

redacted_debug!(SaveFault { cause });

/// Why a file couldn't be written. The variant names are part of the stored format.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SaveCause {
    /// The drive that the save began on is no longer mounted.
    Unmounted,
    /// The drive has no room left.
    Full,
    /// The drive may have free space, but can't hold another file.
    NoInodes,
    /// The file exceeds the drive's limit for one file.
    TooLarge,
    /// Any other cause, in the operating system's words.
    System(String),
}

impl SaveCause {
    /// Explains an error that occurred in `folder`. Blocks on that folder's drive.
    pub(super) fn of(error: &io::Error, folder: &Path) -> Self {
        match error.kind() {
            ErrorKind::StorageFull if drive::is_out_of_inodes(folder) => Self::NoInodes,
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => Self::Full,
            ErrorKind::FileTooLarge => Self::TooLarge,
            // Unlike the kind's text, this also names errors such as `EIO` and `ESTALE`.
            _ => Self::System(error.to_string()),
        }
    }

    pub(super) fn at(self, path: &Path) -> SaveFault {
        SaveFault {
            path: path.display().to_string(),
            cause: self,
        }
    }
}
