//! The first and last step of a save: opening its partial folder, and publishing the files. Both
//! block on disk I/O.

use std::io::{self, ErrorKind};
use std::sync::Arc;

use sealpost_protocol::limit::{CHUNK_BYTES, CHUNKS_IN_FLIGHT_MAX};

use super::file_name::UniqueNames;
use super::folder::{self, FolderWriter, Modes, SavedFiles};
use super::handle::Transfer;
use super::records::Record;
use super::storage::{self, Count};
use super::{Destination, TransferError};
use crate::core::transfer::Fault;

const IN_FLIGHT_BYTES: u64 = CHUNKS_IN_FLIGHT_MAX as u64 * CHUNK_BYTES as u64;

impl Transfer {
    /// Reopens the partial folder at its last checkpoint, or starts over if files are missing.
    pub(super) fn open_folder(
        &self,
        destination: &Destination,
    ) -> Result<FolderWriter, TransferError> {
        let record = self.record();
        let (access, label) = (&self.offer.access, &record.partial_label);
        // Always redo the last chunk: resuming removes trailing empty files and folders, and only
        // writing the last chunk creates them again.
        let saved = self.live().saved.min(access.layout().chunks() - 1);
        self.live().saved = saved;
        let offset = access.parts(saved).content.start;
        let resumed = (offset > 0).then(|| self.unique_names()).transpose()?;
        let writer =
            match resumed.map(|names| FolderWriter::open(destination, label, names, offset)) {
                Some(Err(error)) if error.kind() == ErrorKind::NotFound => None,
                opened => opened.transpose().map_err(TransferError::destination)?,
            };
        let (writer, offset) = match writer {
            Some(writer) => (writer, offset),
            None => (self.start_folder(destination, &record)?, 0),
        };
        // Chunks written after the last checkpoint may already occupy disk space.
        let missing = (access.content_bytes() - offset).saturating_sub(if offset > 0 {
            IN_FLIGHT_BYTES
        } else {
            0
        });
        storage::check_room(&destination.folder, missing).map_err(TransferError::destination)?;
        Ok(writer.with_modes(self.modes()))
    }

    /// Creates an empty partial folder. Its naming is recorded before any file is written.
    fn start_folder(
        &self,
        destination: &Destination,
        record: &Record,
    ) -> Result<FolderWriter, TransferError> {
        self.storage.remove_count(Count::Saved)?;
        self.live().saved = 0;
        let (listing, label) = (self.listing()?, &record.partial_label);
        // Each attempt probes again, because another drive may be mounted there by now.
        let naming = if listing.entries().iter().any(|entry| entry.size.is_none()) {
            folder::probe_naming(destination, label).map_err(TransferError::destination)?
        } else {
            record.naming
        };
        if naming != record.naming {
            self.update(|record| record.naming = naming)?;
        }
        let names = Arc::new(UniqueNames::new(listing, naming));
        FolderWriter::open(destination, label, names, 0).map_err(TransferError::destination)
    }

    /// Creates the symlinks, and moves the saved items to their final names. The names are recorded
    /// first, so that the move can be completed after a crash between two renames.
    pub(super) fn publish(&self, destination: &Destination) -> Result<(), Fault> {
        let Record {
            names: mut items,
            partial_label: label,
            ..
        } = self.record();
        let names = self.unique_names()?;
        if items.is_empty() {
            items = folder::choose_names(destination, names.listing())
                .map_err(TransferError::destination)?;
            let finished = folder::finish(destination, &label, &names, &items, &self.modes());
            let changes = self.retry_if_deleted(finished)?;
            self.update(|record| (record.names, record.changes) = (items.clone(), Some(changes)))?;
        }
        self.retry_if_deleted(folder::publish(destination, &label, &mut items))?;
        if let Some(record) = &mut self.live().record {
            record.names.clone_from(&items);
        }
        self.note_saved_files(&SavedFiles::new(destination.folder.clone(), items, names));
        Ok(())
    }

    /// If the written files have been deleted, makes the next attempt write them again.
    fn retry_if_deleted<T>(&self, result: io::Result<T>) -> Result<T, Fault> {
        match result {
            Err(error) if error.kind() == ErrorKind::NotFound => {
                self.update(|record| record.names.clear())?;
                Err(Fault::Connection)
            }
            other => Ok(other.map_err(TransferError::destination)?),
        }
    }

    fn unique_names(&self) -> Result<Arc<UniqueNames>, TransferError> {
        Ok(Arc::new(UniqueNames::new(
            self.listing()?,
            self.record().naming,
        )))
    }

    fn modes(&self) -> Modes {
        Modes {
            attributes: self.offer.attributes.clone(),
            is_manual: self.record().is_manual_save,
        }
    }
}
