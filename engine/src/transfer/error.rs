//! [`TransferError`], and the conversion of disk and connection errors into a job's [`Fault`].

use std::io;

use sealpost_protocol::transfer::ChunkError;

use super::SourceError;
use crate::core::error::{EngineError, StorageFault};
use crate::core::status::ConnectFailure;
use crate::core::transfer::{Failure, Fault};
use crate::net::session::SessionFault;

/// The error of a transfer operation. Its text is safe to log.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TransferError {
    /// The message is gone, or offers no files.
    #[error("no such transfer")]
    Unknown,
    /// The transfer has failed or can't be started.
    #[error(transparent)]
    Failed(#[from] Failure),
    /// A file to be sent can't be read.
    #[error(transparent)]
    Source(#[from] SourceError),
    /// The destination folder can't be written, or the chosen name is invalid for this transfer.
    #[error("the destination can't be written: {0}")]
    Destination(io::ErrorKind),
    /// A disk of this device is full.
    #[error("the disk is full")]
    DiskFull,
    /// The caption is longer than [`sealpost_protocol::limit::CAPTION_BYTES_MAX`].
    #[error("the caption is too long")]
    CaptionTooLong,
    /// The contents aren't on this device.
    #[error("the contents are not here")]
    NotHere,
    /// The group refuses the offer, or is closed.
    #[error(transparent)]
    Engine(#[from] EngineError),
    /// The message that is being replied to no longer exists.
    #[error("no such message")]
    RepliedMessageUnknown,
    /// An unfinished upload or save needs the copy in the profile.
    #[error("the copy is still needed")]
    CopyNeeded,
}

impl TransferError {
    /// Converts an I/O error that occurred in the profile's folder.
    pub(super) fn storage(error: io::Error) -> Self {
        if is_full(&error) {
            Self::DiskFull
        } else {
            Failure::Storage.into()
        }
    }

    /// Converts the error of reading or writing a record in the database.
    pub(super) fn of_record(error: Self) -> Self {
        match error {
            Self::Engine(EngineError::Storage(StorageFault::Full)) => Self::DiskFull,
            other => other,
        }
    }

    /// Converts an I/O error that occurred in a save's destination folder.
    pub(super) fn destination(error: io::Error) -> Self {
        if is_full(&error) {
            Self::DiskFull
        } else {
            Self::Destination(error.kind())
        }
    }
}

fn is_full(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded
    )
}

impl From<ChunkError> for TransferError {
    fn from(_: ChunkError) -> Self {
        Failure::Damaged.into()
    }
}

impl From<TransferError> for Fault {
    fn from(error: TransferError) -> Self {
        match error {
            TransferError::Failed(failure) => failure.into(),
            TransferError::Source(SourceError::Changed(_)) => Failure::SourceChanged.into(),
            TransferError::Source(SourceError::Missing(_)) => Failure::SourceMissing.into(),
            TransferError::Source(_) => Failure::SourceUnreadable.into(),
            TransferError::Destination(_) => Failure::Destination.into(),
            TransferError::DiskFull => Self::DiskFull,
            // The group is closing or its store is briefly unavailable, so retry later.
            TransferError::Engine(_) => Self::Connection,
            TransferError::Unknown
            | TransferError::CaptionTooLong
            | TransferError::CopyNeeded
            | TransferError::NotHere
            | TransferError::RepliedMessageUnknown => Failure::Storage.into(),
        }
    }
}

impl From<ConnectFailure> for Fault {
    fn from(_: ConnectFailure) -> Self {
        Self::Connection
    }
}

impl From<SessionFault> for Fault {
    fn from(_: SessionFault) -> Self {
        Self::Connection
    }
}
