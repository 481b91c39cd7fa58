//! Keeps a transfer's records in the group's database, where they share commits with other writes.
//!
//! They are sealed under a key from the offer, so deleting the message makes them unreadable.
//! Earlier releases and a restore store them as files, which are read if the database has none.

use std::path::PathBuf;

use sealpost_protocol::limit::KEY_BYTES;
use serde::{Deserialize, Serialize};

use super::duplicates::SavePlace;
use super::file_name::Naming;
use super::handle::Transfer;
use super::storage::Storage;
use super::{Changes, Destination, FinishedSave, Group, SaveFault, TransferError};
use crate::core::error::StorageFault;
use crate::core::transfer::{Failure, Plan};
use crate::group::store::Store;
use crate::group::store::transfers::{RecordKind, TransferState};
use crate::os::drive::MountPoint;
use crate::os::home::MovedHome;

/// A transfer's persistent state, stored as sealed JSON. Missing fields take their default.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Record {
    pub(super) plan: Plan,
    /// The sender's [`sealpost_protocol::transfer::TransferSeed`].
    pub(super) seed: Option<[u8; KEY_BYTES]>,
    /// How many chunks the relay had when the upload was paused, failed or ended.
    pub(super) uploaded: u32,
    /// The key of the relay that has the upload. It is recorded only if the group has several.
    pub(super) relay: Option<[u8; KEY_BYTES]>,
    /// The destination of the save in progress.
    pub(super) destination: Option<Destination>,
    /// The label in the partial folder's name. It is random, as devices may share a destination.
    pub(super) partial_label: String,
    /// How the files in the partial folder are named.
    pub(super) naming: Naming,
    /// Whether the user asked for the save in progress. Release 0.2 didn't record that.
    pub(super) is_manual_save: bool,
    /// Whether a save was ever requested. Release 0.3 didn't record that.
    pub(super) was_save_requested: bool,
    /// Whether the save in progress only serves to hand the files to another program.
    pub(super) is_save_for_opening: bool,
    /// The umask of the program that asked for the save in progress, if it gave one.
    pub(super) umask: Option<u32>,
    /// Where the destination's drive was mounted when the save was requested.
    pub(super) mount_point: MountPoint,
    /// Why a save last failed.
    pub(super) save_fault: Option<SaveFault>,
    /// What the send or the last save changed or left out.
    pub(super) changes: Option<Changes>,
    /// The path, for display, of the source file that last couldn't be read.
    pub(super) failed_source: Option<String>,
    /// The final names of the top-level items, set when the save is about to rename them.
    pub(super) names: Vec<String>,
    /// The completed saves, newest first.
    pub(super) finished_saves: Vec<FinishedSave>,
    /// The paths from the last completed save, one for each top-level item that the offer names.
    pub(super) saved: Vec<PathBuf>,
    /// When the last save was completed; 0 if release 0.2 or 0.3 made it.
    pub(super) saved_at_ms: u64,
    /// The save for which the profile's copy was dropped. A later save doesn't take its place.
    pub(super) only_copy: Option<SavePlace>,
    /// Whether the profile's copy was ever dropped in favour of a save or the source.
    pub(super) was_copy_dropped: bool,
    /// For an outgoing history, the store's count of deleted messages when it was exported.
    pub(super) deletions: u64,
}

impl Record {
    /// Opens the record that the database holds as `sealed`, or else reads it from its file.
    /// Returns `None` if it is missing or damaged. Blocks on disk I/O.
    pub(super) fn read(
        storage: &Storage,
        sealed: Option<&[u8]>,
    ) -> Result<Option<Self>, TransferError> {
        let json = match sealed {
            Some(sealed) => storage.open(sealed),
            None => storage.record_file()?,
        };
        Ok(json.and_then(|json| Self::parse(&json)))
    }

    fn parse(json: &[u8]) -> Option<Self> {
        let mut record: Self = serde_json::from_slice(json).ok()?;
        // Release 0.4 stored a cancelled download as a plan without a goal.
        if record.seed.is_none() && record.plan == Plan::default() {
            let stored: serde_json::Value = serde_json::from_slice(json).ok()?;
            record.plan.is_declined = stored["plan"]["is_declined"].is_null();
        }
        Some(record)
    }

    /// Rewrites the paths that lie in a former home folder.
    pub(super) fn follow(&mut self, home: &MovedHome) {
        let finished = self
            .finished_saves
            .iter_mut()
            .map(|save| &mut save.destination);
        let folders = finished.map(|destination| &mut destination.folder);
        let only_copy = self.only_copy.iter_mut().map(|place| &mut place.folder);
        for path in folders.chain(only_copy).chain(&mut self.saved) {
            home.follow(path);
        }
        if let Some(destination) = &mut self.destination
            && home.follow(&mut destination.folder)
        {
            self.mount_point = MountPoint::default();
        }
    }

    pub(super) fn seal(&self, storage: &Storage) -> Result<Vec<u8>, TransferError> {
        storage.seal(&serde_json::to_vec(self).map_err(|_| Failure::Storage)?)
    }
}

/// When a write to the database reaches the disk.
#[derive(Clone, Copy)]
pub(super) enum Durability {
    /// Before the call returns.
    Synced,
    /// With the next synced write, or when the group is idle. Only a power failure can lose it, and
    /// then also all later writes. Use it where that merely repeats some work.
    Deferred,
}

impl Durability {
    pub(super) fn run<T>(
        self,
        store: &Store,
        write: impl FnOnce(&Store) -> Result<T, StorageFault>,
    ) -> Result<T, StorageFault> {
        match self {
            Self::Synced => write(store),
            Self::Deferred => store.without_sync(write),
        }
    }
}

impl Group {
    /// Stores the first record of an outgoing transfer. Its offer's commit makes it durable.
    pub(super) async fn add_record(
        &self,
        storage: &Storage,
        record: &Record,
    ) -> Result<(), TransferError> {
        let (label, sealed) = (storage.label().to_owned(), record.seal(storage)?);
        let add =
            move |store: &Store| store.set_transfer_record(&label, RecordKind::State, &sealed);
        let added = self.store_deferred(add).await;
        added.map_err(TransferError::of_record)
    }
}

// These methods block until the group's actor has run them.
impl Transfer {
    /// Stores `record`, without changing the one in memory.
    pub(super) fn store_record(
        &self,
        record: &Record,
        durability: Durability,
    ) -> Result<(), TransferError> {
        let partial_save = record.destination.as_ref().map(|destination| {
            let folder = destination.folder.to_string_lossy().into_owned();
            (folder, record.partial_label.clone())
        });
        let (plan, held) = (record.plan, self.plan().1);
        let state = TransferState {
            position: self.position,
            label: self.storage.label().to_owned(),
            sealed: record.seal(&self.storage)?,
            stage: plan.stage(held),
            needs_review: !held.is_kept() || plan.is_lack_of_room_reported,
            partial_save,
            finished_save: record.finished_saves.first().map(|save| save.id.clone()),
        };
        self.in_store(move |store| {
            durability.run(store, |store| store.set_transfer_state(&state))
        })?;
        if matches!(durability, Durability::Synced) {
            self.storage.remove_record_file();
        }
        Ok(())
    }

    /// Returns what [`Self::set_saved_files`] has stored, unless it is damaged.
    pub(super) fn saved_files(&self) -> Result<Option<Vec<u8>>, TransferError> {
        let label = self.storage.label().to_owned();
        match self.in_store(move |store| store.transfer_record(&label, RecordKind::SavedFiles))? {
            Some(sealed) => Ok(self.storage.open(&sealed)),
            None => self.storage.saved_files_file(),
        }
    }

    /// Stores where a save has put the files. That is durable no later than the save's outcome.
    pub(super) fn set_saved_files(&self, files: &[u8]) -> Result<(), TransferError> {
        let (label, sealed) = (self.storage.label().to_owned(), self.storage.seal(files)?);
        let kind = RecordKind::SavedFiles;
        self.in_store(move |store| {
            store.without_sync(|store| store.set_transfer_record(&label, kind, &sealed))
        })
    }

    fn in_store<T: Send + 'static>(
        &self,
        run: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, TransferError> {
        let outcome = self.group.engine.actor().change_store_blocking(run);
        outcome.map_err(|error| TransferError::of_record(error.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn download_that_release_0_4_has_cancelled_stays_declined() {
        let is_declined = |json: &[u8]| Record::parse(json).unwrap().plan.is_declined;
        assert!(is_declined(
            br#"{"plan":{"upload":"Done","wants_copy":false}}"#
        ));
        assert!(!is_declined(br#"{"plan":{"wants_copy":true}}"#));
        assert!(!is_declined(
            &serde_json::to_vec(&Record::default()).unwrap()
        ));
    }
}
