//! Errors of exchanges by a short code that may carry files.

use sealpost_engine::core::hand_over::HandOverEnd;
use sealpost_engine::transfer::Failure;
use sealpost_engine::transfer::by_code::{FileFailure, Status};
use sealpost_protocol::limit;
use sealpost_protocol::wormhole::uri::UriError;

use super::{Error, ErrorCode};

impl Error {
    /// Why an exchange by code failed. Returns `None` while it runs, and after its success.
    pub fn of_exchange(status: &Status) -> Option<Self> {
        let end = status.standing.end()?;
        match (status.failure(), status.standing.relay_failure()) {
            (Some(failure), _) => Some(failure.into()),
            (None, Some(failure)) => Some(failure.into()),
            (None, None) => (end != HandOverEnd::Done).then(|| end.into()),
        }
    }
}

impl From<FileFailure> for Error {
    fn from(failure: FileFailure) -> Self {
        let under = |code| Self::new(code).with_reason(failure.code());
        match failure {
            FileFailure::Declined
            | FileFailure::CancelledByPeer
            | FileFailure::FailedAtPeer
            | FileFailure::PeerDiskFull => under(ErrorCode::CodeRefusedThere),
            FileFailure::Unreachable | FileFailure::ConnectionLost => under(ErrorCode::CodeSilent),
            FileFailure::DiskFull | FileFailure::Destination => under(ErrorCode::FileNotSaved),
            FileFailure::Source => Failure::SourceChanged.into(),
            // The reason `damaged` stands for a damaged message in the mailbox.
            FileFailure::Damaged => Self::new(ErrorCode::CodeUnusable).with_reason("filesDamaged"),
            FileFailure::TooLarge => under(ErrorCode::CodeUnusable)
                .with_number("max", limit::TRANSFER_ENTRIES_MAX)
                .with_number("maxGib", limit::TRANSFER_BYTES_MAX >> 30),
            _ => under(ErrorCode::CodeUnusable),
        }
    }
}

impl From<UriError> for Error {
    fn from(error: UriError) -> Self {
        match error {
            UriError::Code(error) => error.into(),
            _ => Self::new(ErrorCode::CodeInvalid).with_reason("link"),
        }
    }
}
