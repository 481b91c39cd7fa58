//! The steps of a save around its writes: creating the destination, opening the partial folder, and
//! publishing the files. All block on disk I/O.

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
use crate::os::drive::MountPoint;
use crate::os::drive_call::{self, DRIVE_TIMEOUT};

const IN_FLIGHT_BYTES: u64 = CHUNKS_IN_FLIGHT_MAX as u64 * CHUNK_BYTES as u64;

/// Who wants a save.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum SaveKind {
    /// Nobody asked. The save is refused unless a drive is mounted at this point.
    Automatic(MountPoint),
    /// The user does, perhaps from a program with its own umask.
    Manual { umask: Option<u32> },
    /// The user wants the files in another program, but hasn't chosen to keep them.
    ForOpening,
}

impl SaveKind {
    const fn is_automatic(&self) -> bool {
        matches!(self, Self::Automatic(_))
    }

    fn check_drive(&self) -> io::Result<()> {
        match self {
            Self::Automatic(drive) if !drive.is_mounted() => Err(ErrorKind::NotFound.into()),
            _ => Ok(()),
        }
    }
}

/// A save whose destination exists.
#[derive(Clone)]
pub(super) struct SaveRequest {
    pub(super) destination: Destination,
    kind: SaveKind,
    mount_point: MountPoint,
}

impl SaveRequest {
    pub(super) fn apply(self, record: &mut Record) {
        // A resumed save keeps its kind, because some of its files already exist.
        if record.destination.as_ref() != Some(&self.destination) {
            record.is_manual_save = !self.kind.is_automatic();
            record.umask = None;
        }
        if let SaveKind::Manual { umask } = self.kind {
            record.umask = umask;
        }
        (record.destination, record.mount_point) = (Some(self.destination), self.mount_point);
        record.was_save_requested = true;
        record.is_save_for_opening = self.kind == SaveKind::ForOpening;
        record.save_fault = None;
    }
}

impl Transfer {
    /// Checks and creates a destination. Its drive may hang, so call this without holding a lock.
    pub(super) fn prepare_save(
        &self,
        destination: Destination,
        kind: SaveKind,
    ) -> Result<SaveRequest, TransferError> {
        let is_name_usable = destination.name.is_none() || self.offer.item_count == 1;
        if destination.folder.to_str().is_none() || !is_name_usable {
            return Err(TransferError::Destination(ErrorKind::InvalidInput));
        }
        // Other files queue up behind an automatic request.
        let is_automatic = kind.is_automatic();
        let gives_up = |silence| {
            self.group.closing.is_cancelled() || (is_automatic && silence >= DRIVE_TIMEOUT)
        };
        let create = move || {
            kind.check_drive()?;
            destination.create()?;
            let mount_point = MountPoint::of(&destination.folder);
            // If the drive has left meanwhile, that is the mount point of another one.
            kind.check_drive()?;
            Ok(SaveRequest {
                mount_point,
                destination,
                kind,
            })
        };
        drive_call::run(gives_up, create).map_err(TransferError::destination)
    }

    /// Reopens the partial folder at its last checkpoint, or starts over if files are missing.
    pub(super) fn open_folder(
        &self,
        destination: &Destination,
    ) -> Result<FolderWriter, TransferError> {
        let (record, access) = (self.record(), &self.offer.access);
        self.check_mounted(&record)?;
        // Always redo the last chunk: resuming removes trailing empty files and folders, and only
        // writing the last chunk creates them again.
        let saved = self.live().saved.min(access.layout().chunks() - 1);
        self.live().saved = saved;
        let offset = access.parts(saved).content.start;
        if offset > 0 {
            match self.open_writer(destination, self.unique_names()?, offset) {
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                resumed => return resumed.map_err(|error| self.save_error(error, None)),
            }
        }
        let names = self.start_folder(destination, &record)?;
        let opened = self.open_writer(destination, names, 0);
        opened.map_err(|error| self.save_error(error, None))
    }

    /// Opens the partial folder at `offset`, and checks that the rest of the content fits.
    fn open_writer(
        &self,
        destination: &Destination,
        names: Arc<UniqueNames>,
        offset: u64,
    ) -> io::Result<FolderWriter> {
        let (destination, label) = (destination.clone(), self.record().partial_label);
        // Chunks written after the last checkpoint may already occupy disk space.
        let in_flight = if offset > 0 { IN_FLIGHT_BYTES } else { 0 };
        let missing = (self.offer.access.content_bytes() - offset).saturating_sub(in_flight);
        let modes = self.modes();
        self.on_drive(move || {
            let writer = FolderWriter::open(&destination, &label, names, offset)?;
            storage::check_room(&destination.folder, missing)?;
            Ok(writer.with_modes(modes))
        })
    }

    /// Resets the save's progress and names its files. The naming is recorded before any is written.
    fn start_folder(
        &self,
        destination: &Destination,
        record: &Record,
    ) -> Result<Arc<UniqueNames>, TransferError> {
        self.storage.remove_count(Count::Saved)?;
        self.live().saved = 0;
        let listing = self.listing()?;
        // Each attempt probes again, because another drive may be mounted there by now.
        let naming = if listing.entries().iter().any(|entry| entry.size.is_none()) {
            let (destination, label) = (destination.clone(), record.partial_label.clone());
            let probed = self.on_drive(move || folder::probe_naming(&destination, &label));
            probed.map_err(|error| self.save_error(error, None))?
        } else {
            record.naming
        };
        if naming != record.naming {
            self.update(|record| record.naming = naming)?;
        }
        Ok(Arc::new(UniqueNames::new(listing, naming)))
    }

    /// Creates the symlinks, and moves the saved items to their final names. The names are recorded
    /// first, so that the move can be completed after a crash between two renames.
    pub(super) fn publish(&self, destination: &Destination) -> Result<(), Fault> {
        let (record, names) = (self.record(), self.unique_names()?);
        self.check_mounted(&record)?;
        let (label, mut items) = (record.partial_label, record.names);
        if items.is_empty() {
            items = self.finish(destination.clone(), label.clone(), Arc::clone(&names))?;
        }
        let to = destination.clone();
        let publish = move || folder::publish(&to, &label, &mut items).map(|()| items);
        let items = self.retry_if_deleted(self.on_drive(publish))?;
        if let Some(record) = &mut self.live().record {
            record.names.clone_from(&items);
        }
        self.note_saved_files(&SavedFiles::new(destination.folder.clone(), items, names));
        Ok(())
    }

    /// Completes the partial folder. Records and returns the final names of its items.
    fn finish(
        &self,
        destination: Destination,
        label: String,
        names: Arc<UniqueNames>,
    ) -> Result<Vec<String>, Fault> {
        let modes = self.modes();
        let finished = self.on_drive(move || {
            let items = folder::choose_names(&destination, names.listing())?;
            let changes = folder::finish(&destination, &label, &names, &items, &modes);
            Ok(changes.map(|changes| (items, changes)))
        });
        let finished = finished.map_err(|error| self.save_error(error, None))?;
        let (items, changes) = self.retry_if_deleted(finished)?;
        self.update(|record| (record.names, record.changes) = (items.clone(), Some(changes)))?;
        Ok(items)
    }

    /// If the written files have been deleted, makes the next attempt write them again.
    fn retry_if_deleted<T>(&self, result: io::Result<T>) -> Result<T, Fault> {
        match result {
            Err(error) if error.kind() == ErrorKind::NotFound => {
                self.update(|record| record.names.clear())?;
                Err(Fault::Connection)
            }
            other => Ok(other.map_err(|error| self.save_error(error, None))?),
        }
    }

    fn unique_names(&self) -> Result<Arc<UniqueNames>, TransferError> {
        Ok(Arc::new(UniqueNames::new(
            self.listing()?,
            self.record().naming,
        )))
    }

    fn modes(&self) -> Modes {
        let record = self.record();
        Modes {
            attributes: self.offer.attributes.clone(),
            is_manual: record.is_manual_save,
            umask: record.umask,
        }
    }
}
