//! What keeps automatic saving from using its folder.

use std::io::ErrorKind;
use std::path::Path;

use sealpost_engine::transfer::{SaveFault, TransferError};

use crate::error::{Error, ErrorCode};

/// A problem with the destination folder that delays saving.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum FolderProblem {
    Missing,
    /// Its drive isn't mounted, although the path may exist.
    Unmounted,
    /// Its drive doesn't answer.
    Silent,
    Full,
    /// A save has failed, for this cause if it is known.
    Unwritable(Option<SaveFault>),
}

impl FolderProblem {
    /// The API has three reasons, so the others are kinds of one of them.
    pub(super) fn to_error(&self, folder: &Path) -> Error {
        let mut error = match self {
            Self::Missing => ErrorCode::FileNotSaved.of_kind("folderMissing"),
            Self::Unmounted => ErrorCode::FileNotSaved
                .of_kind("folderMissing")
                .with_word("kind", "folderUnmounted"),
            Self::Silent => ErrorCode::FileNotSaved
                .of_kind("folderUnwritable")
                .with_word("kind", "folderSilent"),
            Self::Full => ErrorCode::FileNotSaved.of_kind("folderFull"),
            Self::Unwritable(None) => ErrorCode::FileNotSaved.of_kind("folderUnwritable"),
            Self::Unwritable(Some(fault)) => {
                Error::from(fault.clone()).with_reason("folderUnwritable")
            }
        };
        error.path.get_or_insert(folder.display().to_string());
        error
    }
}

impl From<TransferError> for FolderProblem {
    fn from(refusal: TransferError) -> Self {
        match refusal {
            TransferError::DiskFull => Self::Full,
            TransferError::Destination(ErrorKind::TimedOut) => Self::Silent,
            TransferError::Destination(ErrorKind::NotFound) => Self::Missing,
            _ => Self::Unwritable(None),
        }
    }
}
