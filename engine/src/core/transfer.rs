//! The state machines of a file transfer, without I/O.
//!
//! A [`Plan`] selects the next [`Task`], [`Upload`] and [`Download`] track the chunks in flight
//! during one attempt, and [`Retries`] decides whether to retry after a [`Fault`].
//!
//! Chunks move in order, so the state of every copy is one number: how many leading chunks are
//! durable. After a crash, a transfer continues from that number.

mod asking;
mod custody;
pub(crate) mod drive_folders;
pub(crate) mod duplicates;
mod flow;
mod placement;
mod places;
mod plan;
mod retries;
mod search;
mod speed;

pub(crate) use asking::{Asking, AskingStep, RequestState, SentRequest};
pub use custody::RESERVED_BYTES;
pub(crate) use custody::{Custody, Fetching, Need};
pub(crate) use drive_folders::{DriveFolders, MissingDrive};
pub(crate) use duplicates::{CopyCursor, KeptCopy, Visit};
pub(crate) use flow::{Download, Upload};
pub(crate) use placement::{FileRelay, Placement};
pub(crate) use places::{Mount, Places};
pub(crate) use plan::{Holdings, Plan, Stage, Task, UploadState};
pub(crate) use retries::{Fault, Next, Retries};
pub(crate) use search::Search;
use serde::{Deserialize, Serialize};
pub(crate) use speed::Speed;

/// The state of a transfer on this device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum State {
    /// The files are on offer, and no download has been requested.
    Offered,
    /// Chunks are being uploaded to the relay.
    Uploading,
    /// Chunks are being downloaded from the relay.
    Downloading,
    /// The files are being saved from local data, without the relay.
    Saving,
    /// The transfer is blocked, and will resume automatically.
    Waiting(Wait),
    /// The user has paused the transfer.
    Paused,
    /// The files have been uploaded, downloaded into the profile, or saved.
    Done,
    /// The transfer has failed, and won't be retried automatically.
    Failed(Failure),
}

/// What a transfer waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// The relay can't be reached.
    Relay,
    /// The sender, or a member that was asked for the files, hasn't uploaded the next chunk.
    Sender,
    /// This device's phone is the sender, and hasn't delivered all chunks yet.
    Phone,
    /// The relay's disk or quota is full.
    RelayFull,
    /// A disk of this device is full.
    DiskFull,
    /// A private relay doesn't know this device.
    NotRegistered,
    /// The relay answers, but its disk, database or bucket fails.
    RelayStorage,
}

/// Why a transfer has failed. The variant names are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Failure {
    /// A file changed while it was being sent.
    #[error("a file has changed")]
    SourceChanged,
    /// A file to be sent is gone.
    #[error("a file is missing")]
    SourceMissing,
    /// A file to be sent can't be read.
    #[error("a file can't be read")]
    SourceUnreadable,
    /// A chunk fails verification, or the contents don't match the offer.
    #[error("the transfer is damaged")]
    Damaged,
    /// The transfer's lifetime on the relay is over, and no member could supply it.
    #[error("the transfer has expired")]
    Expired,
    /// The sender has cancelled the transfer.
    #[error("the transfer was cancelled")]
    Cancelled,
    /// The relay no longer has the transfer, and no member could supply it.
    #[error("the transfer is no longer on the relay")]
    Released,
    /// The relay's version doesn't support file transfers.
    #[error("the relay doesn't support files")]
    RelayTooOld,
    /// The relay's operator hasn't allowed files.
    #[error("the relay stores no files")]
    FilesDisabled,
    /// The transfer is larger than the relay allows.
    #[error("the transfer is too large for the relay")]
    TooLarge,
    /// The destination folder can't be written.
    #[error("the destination can't be written")]
    Destination,
    /// The profile's folder can't be read or written.
    #[error("the profile can't be written")]
    Storage,
    /// The sender, or every recipient, is no longer in the group.
    #[error("the sender or the recipient is no longer a member")]
    Removed,
}

impl Failure {
    /// Whether the missing chunks will never come, so that a partial copy is useless.
    #[must_use]
    pub const fn is_final(self) -> bool {
        matches!(
            self,
            Self::SourceChanged | Self::Expired | Self::Cancelled | Self::Released | Self::Removed
        )
    }
}

#[cfg(test)]
mod tests;
