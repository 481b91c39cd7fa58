//! The first and last step of a save: opening its partial folder, and publishing the files. Both
//! block on disk I/O.

use std::io::ErrorKind;

use sealpost_protocol::limit::{CHUNK_BYTES, CHUNKS_IN_FLIGHT_MAX};

use super::folder::{self, FolderWriter};
use super::handle::Transfer;
use super::storage::{self, Count, Record};
use super::{Destination, TransferError};
use crate::core::transfer::Fault;

const IN_FLIGHT_BYTES: u64 = CHUNKS_IN_FLIGHT_MAX as u64 * CHUNK_BYTES as u64;

impl Transfer {
    /// Reopens the partial folder at its last checkpoint, or starts over if files are missing.
    pub(super) fn open_folder(
        &self,
        destination: &Destination,
    ) -> Result<FolderWriter, TransferError> {
        let (access, label) = (&self.offer.access, &self.record().partial_label);
        // Always redo the last chunk: resuming removes trailing empty files and folders, and only
        // writing the last chunk creates them again.
        let saved = self.live().saved.min(access.layout().chunks() - 1);
        self.live().saved = saved;
        let offset = access.parts(saved).content.start;
        let resumed = (offset > 0).then(|| self.listing()).transpose()?;
        let writer =
            match resumed.map(|listing| FolderWriter::open(destination, label, listing, offset)) {
                Some(Err(error)) if error.kind() == ErrorKind::NotFound => None,
                opened => opened.transpose().map_err(TransferError::destination)?,
            };
        let (writer, offset) = match writer {
            Some(writer) => (writer, offset),
            None => {
                self.storage
                    .set_count(Count::Saved, 0)
                    .map_err(TransferError::storage)?;
                self.live().saved = 0;
                let writer = FolderWriter::open(destination, label, self.listing()?, 0);
                (writer.map_err(TransferError::destination)?, 0)
            }
        };
        // Chunks written after the last checkpoint may already occupy disk space.
        let missing = (access.content_bytes() - offset).saturating_sub(if offset > 0 {
            IN_FLIGHT_BYTES
        } else {
            0
        });
        storage::check_room(&destination.folder, missing).map_err(TransferError::destination)?;
        Ok(writer)
    }

    /// Moves the saved items to their final names. The names are recorded first, so that the move
    /// can be completed after a crash between two renames.
    pub(super) fn publish(&self, destination: &Destination) -> Result<(), Fault> {
        let Record {
            mut names,
            partial_label,
            ..
        } = self.record();
        if names.is_empty() {
            names = folder::choose_names(destination, &self.listing()?)
                .map_err(TransferError::destination)?;
            self.update(|record| record.names.clone_from(&names))?;
        }
        match folder::publish(destination, &partial_label, &mut names) {
            // The written files have been deleted, so make the next attempt write them again.
            Err(error) if error.kind() == ErrorKind::NotFound => {
                self.update(|record| record.names.clear())?;
                return Err(Fault::Connection);
            }
            published => published.map_err(TransferError::destination)?,
        }
        if let Some(record) = &mut self.live().record {
            record.names = names;
        }
        Ok(())
    }
}
