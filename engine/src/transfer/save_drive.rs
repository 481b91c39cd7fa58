//! A transfer's access to the drive that it is saved on. Every call blocks.
//!
//! A save waits for a slow drive for as long as that takes, as `cp` does. But a drive that hangs
//! must not keep the save from being paused, cancelled or moved, nor the group from closing. All
//! I/O on it is therefore a [`drive_call`], in a queue that is named after the partial folder.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::sleep;
use std::time::Duration;
use std::{io, mem};

use sealpost_protocol::transfer::safe_item_name;

use super::folder::{self, Checkpoint, FolderWriter};
use super::handle::Transfer;
use super::records::Record;
use super::{Destination, SaveCause, TransferError};
use crate::core::transfer::Failure;
use crate::net::timing::DRIVE_STOP_GRACE;
use crate::os::drive::MountPoint;
use crate::os::drive_call::{self, DRIVE_TIMEOUT};

/// The delays before further attempts to remove a partial folder.
const REMOVAL_RETRIES: [Duration; 2] = [Duration::from_millis(100), Duration::from_secs(1)];

const ABANDONED: TransferError = TransferError::Destination(io::ErrorKind::TimedOut);

/// While this exists, the transfer abandons a call that takes longer than [`DRIVE_STOP_GRACE`].
pub(super) struct Hurry<'a>(&'a Transfer);

impl Drop for Hurry<'_> {
    fn drop(&mut self) {
        self.0.hurries.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Transfer {
    pub(super) fn hurry(&self) -> Hurry<'_> {
        self.hurries.fetch_add(1, Ordering::Relaxed);
        Hurry(self)
    }

    /// Whether to abandon a call to a drive that has been silent for this long.
    pub(super) fn gives_up(&self, silence: Duration) -> bool {
        let is_hurried = self.hurries.load(Ordering::Relaxed) > 0;
        silence >= DRIVE_STOP_GRACE && (is_hurried || self.group.closing.is_cancelled())
    }

    /// Runs I/O of the save in progress.
    pub(super) fn on_drive<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let label = (self.live().record.as_ref()).map(|record| record.partial_label.clone());
        let queue = label.unwrap_or_default();
        drive_call::in_queue(&queue, |silence| self.gives_up(silence), work)
    }

    /// Fails if the save in progress would write under an empty mount point.
    pub(super) fn check_mounted(&self, record: &Record) -> Result<(), TransferError> {
        let mount_point = record.mount_point.clone();
        if mount_point == MountPoint::default() {
            return Ok(());
        }
        let is_mounted = self.on_drive(move || Ok(mount_point.is_mounted()));
        if is_mounted.map_err(|error| self.save_error(error, None))? {
            return Ok(());
        }
        self.note_save_fault(SaveCause::Unmounted, None);
        Err(TransferError::Destination(io::ErrorKind::NotFound))
    }

    /// Converts an error of the save in progress, and remembers its cause. `entry` is the path, from
    /// the destination on, of what was being written.
    pub(super) fn save_error(&self, error: io::Error, entry: Option<PathBuf>) -> TransferError {
        let kind = error.kind();
        let folder = self.record().destination.map(|to| to.folder);
        let cause = match folder {
            Some(folder) if kind != io::ErrorKind::TimedOut => {
                self.on_drive(move || Ok(SaveCause::of(&error, &folder)))
            }
            _ => Err(error),
        };
        match cause.unwrap_or_else(|error| SaveCause::System(error.to_string())) {
            SaveCause::Full => TransferError::DiskFull,
            cause => {
                self.note_save_fault(cause, entry);
                TransferError::Destination(kind)
            }
        }
    }

    /// The fault is stored with the job's failure. Without an `entry`, it names the first item.
    fn note_save_fault(&self, cause: SaveCause, entry: Option<PathBuf>) {
        if let Some(record) = &mut self.live().record
            && let Some(Destination { folder, name, .. }) = &record.destination
        {
            let own_name = || Some(safe_item_name(&self.offer.items.first()?.name));
            let first_item = || name.clone().or_else(own_name).unwrap_or_default().into();
            let path = folder.join(entry.unwrap_or_else(first_item));
            record.save_fault = Some(cause.at(&path));
        }
    }
}

impl Record {
    /// Whether the drive of the save in progress has stopped answering. This doesn't block.
    pub(super) fn is_drive_silent(&self) -> bool {
        self.destination.is_some() && drive_call::silence(&self.partial_label) >= DRIVE_TIMEOUT
    }
}

/// Removes a partial folder. If its drive doesn't answer, that is left to happen in the background.
pub(super) fn discard(folder: &Path, label: &str) -> io::Result<()> {
    let (folder, partial_label) = (folder.to_owned(), label.to_owned());
    let remove = move || {
        // FUSE and NFS keep a deleted file under a hidden name until they have seen it closed.
        for delay in REMOVAL_RETRIES {
            match folder::discard(&folder, &partial_label) {
                Err(error) if error.kind() == io::ErrorKind::DirectoryNotEmpty => sleep(delay),
                outcome => return outcome,
            }
        }
        folder::discard(&folder, &partial_label)
    };
    drive_call::in_queue(label, |silence| silence >= DRIVE_TIMEOUT, remove)
}

/// A [`FolderWriter`] that is used and closed only in calls that can be abandoned.
pub(super) struct SaveWriter {
    transfer: Arc<Transfer>,
    /// An abandoned call keeps it.
    writer: Option<FolderWriter>,
}

impl SaveWriter {
    pub(super) const fn new(transfer: Arc<Transfer>, writer: FolderWriter) -> Self {
        let writer = Some(writer);
        Self { transfer, writer }
    }

    /// Verifies chunk `index`, decrypts it in place and appends its content to the files. The last
    /// chunk completes them. The call borrows the buffer, so that no content is copied.
    pub(super) fn write(&mut self, index: u32, chunk: &mut Vec<u8>) -> Result<(), TransferError> {
        let mut writer = self.writer.take().ok_or(ABANDONED)?;
        let (access, mut buffer) = (self.transfer.offer.access.clone(), mem::take(chunk));
        let is_last = index + 1 == access.layout().chunks();
        let called = self.transfer.on_drive(move || {
            let written = access.open(index, &mut buffer).map(|(_, content)| {
                writer.write(content)?;
                if is_last { writer.complete() } else { Ok(()) }
            });
            Ok((writer, buffer, written))
        });
        let failed = |error, entry| self.transfer.save_error(error, entry);
        let (writer, buffer, written) = called.map_err(|error| failed(error, None))?;
        *chunk = buffer;
        let writer = self.writer.insert(writer);
        let written = written.map_err(|_| Failure::Damaged)?;
        written.map_err(|error| failed(error, writer.current_path()))
    }

    /// See [`FolderWriter::checkpoint`]. This doesn't block.
    pub(super) fn checkpoint(&mut self) -> Result<Checkpoint, TransferError> {
        let writer = self.writer.as_mut().ok_or(ABANDONED)?;
        writer.checkpoint().map_err(TransferError::destination)
    }
}

impl Drop for SaveWriter {
    /// Closes the files as disk work of the transfer, because closing waits for a network share too.
    fn drop(&mut self) {
        if let Some(writer) = self.writer.take() {
            let close = move || {
                drop(writer);
                Ok(())
            };
            drop(self.transfer.spawn(|transfer| transfer.on_drive(close)));
        }
    }
}
