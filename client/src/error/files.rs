//! Errors of file transfers. Each uses the same string as its `kind` argument and its reason.

use std::io;
use std::path::PathBuf;

use sealpost_engine::core::error::StorageFault;
use sealpost_engine::transfer::{Failure, SaveCause, SaveFault, SourceError, TransferError};
use sealpost_protocol::limit;

use super::{Error, ErrorCode};

fn of_kind(code: ErrorCode, kind: &str) -> Error {
    Error::new(code).with_word("kind", kind).with_reason(kind)
}

fn source(kind: &str) -> Error {
    of_kind(ErrorCode::FileSourceUnusable, kind)
}

fn refused(kind: &str) -> Error {
    of_kind(ErrorCode::FileRefused, kind)
}

fn unavailable(kind: &str) -> Error {
    of_kind(ErrorCode::FileUnavailable, kind)
}

/// The session has no such spool, or a piece of it is missing.
pub(crate) fn spool_lost() -> Error {
    source("spoolLost")
}

/// The group has no relay to download from.
pub(crate) fn no_relay() -> Error {
    unavailable("noRelay")
}

/// The path to save to isn't valid Unicode, and so can't be recorded.
pub(crate) fn destination_not_unicode() -> Error {
    of_kind(ErrorCode::FileNotSaved, "nameNotUnicode")
}

/// The folder for automatic saving can't be used; `kind` says why.
pub(crate) fn folder_unusable(kind: &str) -> Error {
    of_kind(ErrorCode::FileNotSaved, kind)
}

/// A message's files can't be forwarded; `kind` says why.
pub(crate) fn not_forwarded(kind: &str) -> Error {
    unavailable(kind)
}

/// A file in the profile can't be written.
pub(crate) fn write_error(error: io::Error) -> Error {
    match error.kind() {
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => StorageFault::Full.into(),
        kind => Error::from(StorageFault::Unavailable).with_system(kind),
    }
}

impl From<SourceError> for Error {
    fn from(error: SourceError) -> Self {
        let at = |kind, path: PathBuf| Self {
            path: Some(path.display().to_string()),
            ..source(kind)
        };
        match error {
            SourceError::Missing(path) => at("missing", path),
            SourceError::Unreadable(path, kind) => at("unreadable", path).with_system(kind),
            SourceError::Changed(path) => at("changed", path),
            SourceError::NameNotUnicode(path) => at("nameNotUnicode", path),
            SourceError::NotAFile(path) => at("notAFile", path),
            SourceError::TooDeep(path) => at("tooDeep", path),
            SourceError::TooManyEntries => {
                source("tooMany").with_number("max", limit::TRANSFER_ENTRIES_MAX)
            }
            SourceError::TooLarge => source("tooLarge")
                .with_number("max", limit::TRANSFER_BYTES_MAX)
                .with_number("maxGib", limit::TRANSFER_BYTES_MAX >> 30),
            SourceError::Empty => source("empty"),
            _ => source("unreadable"),
        }
    }
}

impl Error {
    /// Why a transfer waits for a relay that answers.
    pub(crate) fn relay_storage() -> Self {
        refused("storage")
    }

    /// Names the member from which a transfer is to come.
    pub(crate) fn awaited_member(name: &str) -> Self {
        unavailable("awaitedMember").with_word("name", name)
    }
}

impl From<SaveFault> for Error {
    fn from(fault: SaveFault) -> Self {
        let not_saved = |kind| of_kind(ErrorCode::FileNotSaved, kind);
        let error = match fault.cause {
            SaveCause::Unmounted => not_saved("driveUnmounted"),
            SaveCause::Full => not_saved("driveFull"),
            SaveCause::NoInodes => not_saved("noInodes"),
            SaveCause::TooLarge => not_saved("tooLargeForDrive"),
            SaveCause::System(words) => not_saved("refused").with_word("system", words),
            _ => ErrorCode::FileNotSaved.into(),
        };
        Self {
            path: Some(fault.path),
            ..error
        }
    }
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::SourceChanged => source("changed"),
            Failure::SourceMissing => source("missing"),
            Failure::SourceUnreadable => source("unreadable"),
            Failure::Damaged => unavailable("damaged"),
            Failure::Expired => unavailable("expired"),
            Failure::Cancelled => unavailable("cancelled"),
            Failure::Released => unavailable("released"),
            Failure::Removed => unavailable("removed"),
            Failure::RelayTooOld => refused("relayTooOld"),
            Failure::FilesDisabled => refused("disabled"),
            Failure::TooLarge => refused("tooLarge"),
            Failure::Destination => ErrorCode::FileNotSaved.into(),
            Failure::Storage => StorageFault::Unavailable.into(),
            _ => Self::new(ErrorCode::Internal).caused_by(failure),
        }
    }
}

impl From<TransferError> for Error {
    fn from(error: TransferError) -> Self {
        match error {
            TransferError::Unknown => ErrorCode::FileUnknown.into(),
            TransferError::Failed(failure) => failure.into(),
            TransferError::Source(error) => error.into(),
            TransferError::Destination(kind) => {
                Self::new(ErrorCode::FileNotSaved).with_system(kind)
            }
            TransferError::DiskFull => StorageFault::Full.into(),
            TransferError::CaptionTooLong => {
                Self::new(ErrorCode::CaptionTooLong).with_number("max", limit::CAPTION_BYTES_MAX)
            }
            TransferError::NotHere => unavailable("notHere"),
            TransferError::Engine(error) => error.into(),
            TransferError::RepliedMessageUnknown => ErrorCode::MessageUnknown.into(),
            _ => Self::new(ErrorCode::Internal).caused_by(error),
        }
    }
}
