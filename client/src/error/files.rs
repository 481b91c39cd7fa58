//! Errors of file transfers, in a group or by a short code.

use std::io;
use std::path::PathBuf;

use sealpost_engine::StorageFault;
use sealpost_engine::transfer::by_code::FileFailure;
use sealpost_engine::transfer::{Failure, SaveCause, SaveFault, SourceError, TransferError};
use sealpost_protocol::limit;

use super::{Error, ErrorCode as E};

/// The session has no such spool, or a piece of it is missing.
pub(crate) fn spool_lost() -> Error {
    E::FileSourceUnusable.of_kind("spoolLost")
}

/// The path to save to isn't valid Unicode, and so can't be recorded.
pub(crate) fn destination_not_unicode() -> Error {
    E::FileNotSaved.of_kind("nameNotUnicode")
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
        let source = |kind| E::FileSourceUnusable.of_kind(kind);
        let at = |kind, path: PathBuf| source(kind).with_path(path.display());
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

impl From<SaveFault> for Error {
    fn from(fault: SaveFault) -> Self {
        let not_saved = |kind| E::FileNotSaved.of_kind(kind);
        let error = match fault.cause {
            SaveCause::Unmounted => not_saved("driveUnmounted"),
            SaveCause::Full => not_saved("driveFull"),
            SaveCause::NoInodes => not_saved("noInodes"),
            SaveCause::TooLarge => not_saved("tooLargeForDrive"),
            SaveCause::System(words) => not_saved("refused").with_system(words),
        };
        error.with_path(fault.path)
    }
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::SourceChanged => E::FileSourceUnusable.of_kind("changed"),
            Failure::SourceMissing => E::FileSourceUnusable.of_kind("missing"),
            Failure::SourceUnreadable => E::FileSourceUnusable.of_kind("unreadable"),
            Failure::Damaged => E::FileUnavailable.of_kind("damaged"),
            Failure::Expired => E::FileUnavailable.of_kind("expired"),
            Failure::Cancelled => E::FileUnavailable.of_kind("cancelled"),
            Failure::Released => E::FileUnavailable.of_kind("released"),
            Failure::Removed => E::FileUnavailable.of_kind("removed"),
            Failure::RelayTooOld => E::FileRefused.of_kind("relayTooOld"),
            Failure::FilesDisabled => E::FileRefused.of_kind("disabled"),
            Failure::TooLarge => E::FileRefused.of_kind("tooLarge"),
            Failure::Destination => E::FileNotSaved.into(),
            Failure::Storage => StorageFault::Unavailable.into(),
            _ => E::Internal.into(),
        }
    }
}

impl From<TransferError> for Error {
    fn from(error: TransferError) -> Self {
        match error {
            TransferError::Unknown => E::FileUnknown.into(),
            TransferError::Failed(failure) => failure.into(),
            TransferError::Source(error) => error.into(),
            TransferError::Destination(kind) => Self::new(E::FileNotSaved).with_system(kind),
            TransferError::DiskFull => StorageFault::Full.into(),
            TransferError::CaptionTooLong => {
                E::CaptionTooLong.with_number("max", limit::CAPTION_BYTES_MAX)
            }
            TransferError::NotHere => E::FileUnavailable.of_kind("notHere"),
            TransferError::CopyNeeded => E::FileUnavailable.of_kind("copyNeeded"),
            TransferError::Engine(error) => error.into(),
            TransferError::RepliedMessageUnknown => E::MessageUnknown.into(),
            _ => E::Internal.into(),
        }
    }
}

impl From<FileFailure> for Error {
    fn from(failure: FileFailure) -> Self {
        match failure {
            FileFailure::Declined => E::CodeRefusedThere.because("declined"),
            FileFailure::CancelledByPeer => E::CodeRefusedThere.because("cancelledByPeer"),
            FileFailure::FailedAtPeer => E::CodeRefusedThere.because("failedAtPeer"),
            FileFailure::PeerDiskFull => E::CodeRefusedThere.because("peerDiskFull"),
            FileFailure::Unreachable => E::CodeSilent.because("unreachable"),
            FileFailure::ConnectionLost => E::CodeSilent.because("connectionLost"),
            FileFailure::DiskFull => E::FileNotSaved.because("diskFull"),
            FileFailure::Destination => E::FileNotSaved.because("destination"),
            FileFailure::Source => Failure::SourceChanged.into(),
            FileFailure::Damaged => E::CodeUnusable.because("filesDamaged"),
            FileFailure::WrongDigest => E::CodeUnusable.because("wrongDigest"),
            FileFailure::TooLarge => E::CodeUnusable
                .because("tooLarge")
                .with_number("max", limit::TRANSFER_ENTRIES_MAX)
                .with_number("maxGib", limit::TRANSFER_BYTES_MAX >> 30),
        }
    }
}
