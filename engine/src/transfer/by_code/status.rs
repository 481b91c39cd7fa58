//! What an exchange reports.

use std::path::PathBuf;

use sealpost_protocol::transfer::safe_item_name;
use sealpost_protocol::wormhole::files::Offer;

use crate::core::wormhole::file_exchange::{FileFailure, Outcome};
use crate::core::wormhole::hand_over::{HandOverEnd, Stage};
use crate::transfer::Changes;
use crate::wormhole::Standing;

/// The state of an exchange.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Status {
    /// The state of the code. Its stage is [`Stage::Passing`] from an offer of files to the end.
    pub standing: Standing,
    /// The files. A recipient learns of them with the offer.
    pub files: Option<FileStatus>,
}

impl Status {
    /// Why the files failed. This is more precise than [`Standing::end`], so report it instead.
    #[must_use]
    pub fn failure(&self) -> Option<FileFailure> {
        self.files.as_ref()?.failure
    }

    /// Adopts the state of the hand-over, and returns whether that has changed.
    pub(super) fn set_standing(&mut self, standing: Standing) -> bool {
        let is_changed = self.standing != standing;
        if let Some(end) = standing.end() {
            self.set_outcome(Ok(end), standing.since_ms);
        }
        self.standing = standing;
        is_changed
    }

    pub(super) fn set_outcome(&mut self, outcome: Outcome, now_ms: u64) {
        self.standing.since_ms = now_ms;
        self.standing.stage = Stage::Over(match outcome {
            Ok(end) => end,
            Err(FileFailure::Declined) => HandOverEnd::RefusedThere,
            Err(_) => HandOverEnd::Damaged,
        });
        if let Some(files) = &mut self.files {
            files.stage = FileStage::Ended;
            files.bytes_per_second = None;
            files.failure = outcome.err();
        }
    }
}

/// How far the files of an exchange are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileStage {
    /// The recipient hasn't decided yet.
    Offered,
    /// The two sides are connecting.
    Connecting,
    /// The content is being transferred.
    Moving,
    /// The recipient is unpacking the content and making it durable.
    Finishing,
    /// The exchange has ended.
    Ended,
}

/// The file or folder of an exchange, and its progress.
#[derive(Clone, PartialEq, Eq)]
pub struct FileStatus {
    /// The offered name, made safe to show and to save.
    pub name: String,
    /// Whether it is a folder.
    pub is_folder: bool,
    /// The offered size of the files, once unpacked.
    pub bytes: u64,
    /// The offered number of files. Some senders count folders too.
    pub files: u64,
    /// How far the transfer is.
    pub stage: FileStage,
    /// How many of [`Self::total_bytes`] have been transferred.
    pub done_bytes: u64,
    /// The size of the file, or of the folder's archive.
    pub total_bytes: u64,
    /// The recent speed, while content is moving.
    pub bytes_per_second: Option<u64>,
    /// Whether the connection uses a transit relay, once there is a connection.
    pub is_relayed: Option<bool>,
    /// Where the recipient has saved the file or folder.
    pub saved: Option<PathBuf>,
    /// What this side has renamed or left out.
    pub changes: Changes,
    /// Why the transfer failed.
    pub failure: Option<FileFailure>,
}

redacted_debug!(FileStatus { stage, failure });

impl FileStatus {
    pub(super) fn offered(offer: &Offer, changes: Changes) -> Self {
        Self {
            name: safe_item_name(&offer.name),
            is_folder: offer.folder.is_some(),
            bytes: offer.folder.map_or(offer.stream_bytes, |all| all.bytes),
            files: offer.folder.map_or(1, |all| all.entries),
            stage: FileStage::Offered,
            done_bytes: 0,
            total_bytes: offer.stream_bytes,
            bytes_per_second: None,
            is_relayed: None,
            saved: None,
            changes,
            failure: None,
        }
    }
}
