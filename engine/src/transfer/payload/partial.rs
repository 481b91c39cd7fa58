//! Owns the partial folder of a save that can't be resumed, and removes it whatever the outcome.
//!
//! No store records such a save. A locked file beside the folder shows that its process is alive,
//! so that what a killed process left can be told from a running save.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::{self, JoinHandle};

use rand_core::Rng;
use sealpost_protocol::transfer::{FileAttributes, Listing};

use crate::os::system_rng;
use crate::transfer::file_name::{Naming, UniqueNames};
use crate::transfer::folder::{self, FolderWriter, Modes};
use crate::transfer::storage::check_room;
use crate::transfer::{Changes, Destination};

const LOCK_PREFIX: &str = ".sealpost-";
const LOCK_SUFFIX: &str = ".receiving";

/// A background sync starts after this many bytes, so that little is left to sync at the end.
pub(super) const SYNC_BYTES: usize = 16 << 20;

/// The claim to a partial folder. Dropping it removes the folder.
pub(in crate::transfer) struct Partial {
    destination: Destination,
    label: String,
    _lock: File,
    syncing: Option<JoinHandle<io::Result<()>>>,
}

impl Partial {
    /// Creates the destination, and checks that it is writable and has room for `bytes`.
    pub(in crate::transfer) fn claim(destination: Destination, bytes: u64) -> io::Result<Self> {
        destination.create()?;
        remove_abandoned_saves(&destination.folder);
        check_room(&destination.folder, bytes)?;
        let label = format!("{:016x}", system_rng().next_u64());
        let lock = File::create_new(lock_path(&destination.folder, &label))?;
        // On a file system without locks, no save is ever taken for abandoned.
        drop(lock.lock());
        Ok(Self {
            destination,
            label,
            _lock: lock,
            syncing: None,
        })
    }

    /// Starts to write the files of a listing that has one top-level item.
    pub(super) fn start(self, listing: Listing, attributes: FileAttributes) -> io::Result<Save> {
        // As in an automatic save, no symlink or executable file is created.
        let modes = Modes {
            attributes,
            ..Modes::default()
        };
        self.start_with(listing, modes)
    }

    /// Starts to write the files of any listing.
    pub(in crate::transfer) fn start_with(
        self,
        listing: Listing,
        modes: Modes,
    ) -> io::Result<Save> {
        let naming = match listing.entries() {
            [_] => Naming::default(),
            _ => folder::probe_naming(&self.destination, &self.label)?,
        };
        let names = Arc::new(UniqueNames::new(listing, naming));
        let writer = FolderWriter::open(&self.destination, &self.label, Arc::clone(&names), 0)?;
        Ok(Save {
            writer: writer.with_modes(modes.clone()),
            partial: self,
            names,
            modes,
            unsynced_bytes: 0,
        })
    }

    fn wait_for_sync(&mut self) -> io::Result<()> {
        let joined = self.syncing.take().map_or(Ok(Ok(())), JoinHandle::join);
        joined.map_err(|_| io::ErrorKind::Other)?
    }
}

impl Drop for Partial {
    fn drop(&mut self) {
        drop(self.wait_for_sync());
        drop(remove(&self.destination.folder, &self.label));
    }
}

/// Files that are being written into a partial folder.
pub(in crate::transfer) struct Save {
    /// It is dropped before `partial`, because Windows can't remove an open folder.
    writer: FolderWriter,
    partial: Partial,
    names: Arc<UniqueNames>,
    modes: Modes,
    unsynced_bytes: usize,
}

impl Save {
    /// Appends to the content stream.
    pub(in crate::transfer) fn write(&mut self, content: &[u8]) -> io::Result<()> {
        self.writer.write(content)?;
        self.unsynced_bytes = self.unsynced_bytes.saturating_add(content.len());
        let syncing = self.partial.syncing.as_ref();
        if self.unsynced_bytes >= SYNC_BYTES && syncing.is_none_or(JoinHandle::is_finished) {
            self.partial.wait_for_sync()?;
            self.partial.syncing = Some(thread::Builder::new().spawn(self.writer.checkpoint()?)?);
            self.unsynced_bytes = 0;
        }
        Ok(())
    }

    /// See [`FolderWriter::current_path`].
    pub(in crate::transfer) fn current_path(&self) -> Option<PathBuf> {
        self.writer.current_path()
    }

    /// Makes all files durable. Call it after the last write.
    pub(in crate::transfer) fn complete(&mut self) -> io::Result<()> {
        self.writer.complete()?;
        self.partial.wait_for_sync()?;
        self.writer.checkpoint()?()
    }

    /// Moves the completed item to a free name, and returns its path and what the save changed.
    pub(super) fn publish(self) -> io::Result<(PathBuf, Changes)> {
        let folder = self.partial.destination.folder.clone();
        let (items, changes) = self.publish_all()?;
        Ok((folder.join(&items[0]), changes))
    }

    /// Like [`Self::publish`], but returns the names of all top-level items.
    pub(in crate::transfer) fn publish_all(self) -> io::Result<(Vec<String>, Changes)> {
        drop(self.writer);
        let (destination, label) = (&self.partial.destination, &self.partial.label);
        let mut items = folder::choose_names(destination, self.names.listing())?;
        let changes = folder::finish(destination, label, &self.names, &items, &self.modes)?;
        folder::publish(destination, label, &mut items)?;
        Ok((items, changes))
    }
}

/// Removes the partial files that a process left in `folder` because it was killed while it received
/// by a code. Running saves and those of groups stay. This blocks on disk I/O, and ignores errors.
pub fn remove_abandoned_saves(folder: &Path) {
    for child in fs::read_dir(folder).into_iter().flatten().flatten() {
        if let Some(name) = child.file_name().to_str()
            && let Some(rest) = name.strip_prefix(LOCK_PREFIX)
            && let Some(label) = rest.strip_suffix(LOCK_SUFFIX)
            && child.file_type().is_ok_and(|kind| kind.is_file())
            && let Ok(lock) = File::options().write(true).open(child.path())
            && lock.try_lock().is_ok()
        {
            drop(remove(folder, label));
        }
    }
}

/// Removes the lock file last, so that a removal that fails is tried again.
fn remove(folder: &Path, label: &str) -> io::Result<()> {
    folder::discard(folder, label)?;
    fs::remove_file(lock_path(folder, label))
}

fn lock_path(folder: &Path, label: &str) -> PathBuf {
    folder.join(format!("{LOCK_PREFIX}{label}{LOCK_SUFFIX}"))
}
