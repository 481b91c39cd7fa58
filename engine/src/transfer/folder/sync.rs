//! Makes the written part of a partial folder durable.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use cap_std::fs::OpenOptions;

use super::Dir;
use super::tree::{Cursor, Tree};
use crate::os::fsync;

/// Above this many entries, one `syncfs` is cheaper than an `fsync` for each, although it also
/// waits for other programs' writes.
#[cfg(target_os = "linux")]
const SEPARATE_SYNCS_MAX: usize = 16;

/// Files above this size are evicted from the page cache as they are synced. They then displace no
/// other data, and reusing pages is faster than allocating them, especially in a virtual machine.
#[cfg(target_os = "linux")]
const CACHED_BYTES_MAX: u64 = 64 << 20;

pub(super) struct Syncer {
    tree: Arc<Tree>,
    /// The partial folder. It is opened before writing, as `syncfs` reports only later errors.
    #[cfg(unix)]
    root: File,
    /// How many entries at the start of the listing are completely written and synced.
    durable: AtomicUsize,
}

impl Syncer {
    pub(super) fn new(tree: Arc<Tree>) -> io::Result<Self> {
        Ok(Self {
            #[cfg(unix)]
            root: tree.root.open(".")?.into_std(),
            tree,
            durable: AtomicUsize::new(0),
        })
    }

    pub(super) fn set_durable(&self, entries: usize) {
        self.durable.fetch_max(entries, Ordering::SeqCst);
    }

    /// Syncs the entries before `end`. Those before `whole` are complete, so later calls skip them.
    pub(super) fn sync(&self, whole: usize, end: usize) -> io::Result<()> {
        self.sync_entries(self.durable.load(Ordering::SeqCst)..end)?;
        self.set_durable(whole);
        Ok(())
    }

    fn sync_entries(&self, entries: Range<usize>) -> io::Result<()> {
        #[cfg(target_os = "linux")]
        if entries.len() > SEPARATE_SYNCS_MAX && has_syncfs(&self.root) {
            return Ok(rustix::fs::syncfs(&self.root)?);
        }
        let mut cursor = Cursor::new(Arc::clone(&self.tree));
        let mut folders = BTreeSet::new();
        for index in entries {
            folders.insert(self.tree.parent_of(index));
            if self.tree.names.entries()[index].size.is_none() {
                folders.insert(Some(index));
                continue;
            }
            let (parent, name) = cursor.locate(index)?;
            let file = open_to_sync(parent, name)?;
            // A drive that can't sync at all takes files nevertheless.
            fsync::if_supported(flush(&file))?;
            #[cfg(target_os = "linux")]
            if self.tree.names.entries()[index].size > Some(CACHED_BYTES_MAX) {
                let _ = rustix::fs::fadvise(&file, 0, None, rustix::fs::Advice::DontNeed);
            }
        }
        for index in folders {
            on_folder(cursor.folder(index)?, flush)?;
        }
        #[cfg(target_os = "macos")]
        fsync::folder(&self.root)?;
        Ok(())
    }
}

/// Some drives, such as cloud storage, let a file be written only once. Unix can sync a file that
/// is open for reading, but Windows can't.
fn open_to_sync(parent: &Dir, name: String) -> io::Result<File> {
    let opened = match parent.open_with(name.clone(), OpenOptions::new().write(true)) {
        Err(_) if cfg!(unix) => parent.open_with(name, OpenOptions::new().read(true)),
        opened => opened,
    };
    Ok(opened?.into_std())
}

/// Whether `syncfs` works on this file system. FUSE reports success without syncing.
#[cfg(target_os = "linux")]
fn has_syncfs(file: &File) -> bool {
    const FUSE_SUPER_MAGIC: rustix::fs::FsWord = 0x6573_5546;
    rustix::fs::fstatfs(file).is_ok_and(|found| found.f_type != FUSE_SUPER_MAGIC)
}

/// Calls plain `fsync`. On macOS, `sync_all` also flushes the drive's cache, which is slow and is
/// needed only once per checkpoint.
#[cfg(target_os = "macos")]
fn flush(file: &File) -> io::Result<()> {
    Ok(rustix::fs::fsync(file)?)
}

#[cfg(not(target_os = "macos"))]
fn flush(file: &File) -> io::Result<()> {
    fsync::all(file)
}

/// Makes a folder's directory entries durable.
pub(super) fn folder(folder: &Dir) -> io::Result<()> {
    on_folder(folder, fsync::all)
}

/// Calls `sync` on a folder where that is possible: on Unix, and with read permission.
fn on_folder(folder: &Dir, sync: fn(&File) -> io::Result<()>) -> io::Result<()> {
    if !cfg!(unix) {
        return Ok(());
    }
    match folder.open(".") {
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Ok(()),
        opened => fsync::if_supported(sync(&opened?.into_std())),
    }
}
