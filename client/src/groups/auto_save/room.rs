//! Works out how much disk space automatic saving may still use.

use std::path::Path;

use sealpost_engine::drive::{free_bytes, is_on_same_drive};
use sealpost_engine::transfer::{Failure, RESERVED_BYTES, State, Status, Transfers, Wait};

use crate::error::Error;
use crate::profile::settings::AutoSave;

/// The number of bytes that may be written in each place, or `None` if that place is missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Room {
    /// The folder to which the files are saved.
    pub(crate) folder: Option<u64>,
    /// The profile's directory, which caches files that can't be saved yet.
    pub(crate) profile: Option<u64>,
    /// Whether both are on one disk, so that what is written to one is missing in the other.
    pub(crate) is_shared: bool,
}

impl Room {
    /// Asks the file systems for their free space. This blocks.
    pub(super) fn on_disk(folder: &Path, profile: &Path) -> Self {
        Self {
            folder: available_bytes(folder),
            profile: available_bytes(profile),
            is_shared: is_on_same_drive(folder, profile),
        }
    }

    /// Like [`Self::on_disk`], for a folder that can't be used.
    pub(super) fn without_folder(profile: &Path) -> Self {
        Self {
            folder: None,
            profile: available_bytes(profile),
            is_shared: false,
        }
    }

    /// Returns what `on_disk` reports, less what the transfers on `list` have yet to write.
    ///
    /// Their progress is read before the disk. Bytes that are written in between then count twice,
    /// which at worst delays a save until the next pass. In the other order they wouldn't count.
    pub(crate) async fn unclaimed(
        transfers: &Transfers,
        list: &AutoSave,
        on_disk: impl Future<Output = Result<Self, Error>>,
    ) -> Result<Self, Error> {
        let (mut to_save, mut to_fetch) = (0_u64, 0_u64);
        for &position in list.running.iter().chain(&list.waiting) {
            // A transfer that can't be loaded isn't writing anything.
            let Ok(status) = transfers.status(position).await else {
                continue;
            };
            if is_being_saved(&status, &list.folder) {
                to_save += status.total_bytes.saturating_sub(status.saved_bytes);
            } else if is_being_fetched(&status) {
                to_fetch += status.total_bytes.saturating_sub(status.done_bytes);
            }
        }
        let mut room = on_disk.await?;
        room.claim_in_folder(to_save);
        room.claim_in_profile(to_fetch);
        Ok(room)
    }

    pub(super) fn claim_in_folder(&mut self, bytes: u64) {
        subtract(&mut self.folder, bytes);
        if self.is_shared {
            subtract(&mut self.profile, bytes);
        }
    }

    pub(super) fn claim_in_profile(&mut self, bytes: u64) {
        subtract(&mut self.profile, bytes);
        if self.is_shared {
            subtract(&mut self.folder, bytes);
        }
    }
}

/// Whether a save continues without a new request. One that is blocked outside `folder` doesn't,
/// because the user has since chosen `folder` and the save is restarted there.
pub(super) fn is_being_saved(status: &Status, folder: &Path) -> bool {
    match (&status.saving_to, status.state) {
        (None, _) | (_, State::Failed(Failure::Destination)) => false,
        (Some(destination), State::Waiting(Wait::DiskFull)) => destination == folder,
        (Some(destination), _) => !status.is_drive_silent || destination == folder,
    }
}

/// Whether a download into the profile has started and is unfinished.
const fn is_being_fetched(status: &Status) -> bool {
    status.saving_to.is_none()
        && !status.is_kept
        && matches!(status.state, State::Downloading | State::Waiting(_))
}

fn subtract(room: &mut Option<u64>, bytes: u64) {
    *room = room.map(|room| room.saturating_sub(bytes));
}

fn available_bytes(folder: &Path) -> Option<u64> {
    // Some network drives don't report their free space, so assume that there is enough.
    let free = || free_bytes(folder).unwrap_or(u64::MAX);
    folder
        .is_dir()
        .then(|| free().saturating_sub(RESERVED_BYTES))
}
