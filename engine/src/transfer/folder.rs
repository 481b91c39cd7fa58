//! Saves a transfer's contents into a folder. All I/O in this module is blocking.
//!
//! Everything is first written into a hidden partial folder inside the destination, through
//! `cap-std`, which confines each path to it. [`publish`] then renames the top-level items, so a
//! partial file never has its final name. Files are only ever created, never opened if they
//! exist, except for the one that a resumed save continues.

mod finish;
mod mark;
mod modes;
mod probe;
mod publish;
mod saved;
mod sync;
#[cfg(test)]
mod tests;
mod tree;
#[cfg(windows)]
mod windows;

use std::fs::File;
use std::io::{self, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use cap_std::ambient_authority;
#[cfg(not(windows))]
use cap_std::fs::Dir;
use cap_std::fs::OpenOptions;
use serde::{Deserialize, Serialize};

pub(super) use self::finish::finish;
pub(crate) use self::modes::Modes;
pub(super) use self::probe::probe_naming;
pub(crate) use self::publish::{choose_names, publish};
pub(crate) use self::saved::SavedFiles;
use self::sync::Syncer;
use self::tree::{Cursor, Tree};
#[cfg(windows)]
use self::windows::Dir;
use super::file_name::UniqueNames;
use crate::os::durable_file;

/// Where a transfer is saved.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Destination {
    /// The folder that receives the top-level items. It is created if it is missing.
    pub folder: PathBuf,
    /// The user's name for the item, in place of the sender's. It must be one path component,
    /// and the transfer must have a single top-level item.
    pub name: Option<String>,
    /// Whether a file replaces an existing file called `name`. A folder is never replaced, nor is
    /// anything under a name that the sender chose.
    pub replace: bool,
}

redacted_debug!(Destination(..));

impl Destination {
    fn open(&self) -> io::Result<Dir> {
        Dir::open_ambient_dir(&self.folder, ambient_authority())
    }

    pub(super) fn create(&self) -> io::Result<Dir> {
        let parents = durable_file::parents_of_missing(&self.folder);
        std::fs::create_dir_all(&self.folder)?;
        for parent in parents {
            sync::folder(&Dir::open_ambient_dir(parent, ambient_authority())?)?;
        }
        self.open()
    }
}

/// A closure that syncs to disk everything written before the checkpoint was taken.
pub(crate) type Checkpoint = Box<dyn FnOnce() -> io::Result<()> + Send>;

/// Writes a transfer's content stream into its partial folder.
///
/// After an error, drop the writer and open a new one at the last checkpoint. Drop it before
/// [`publish`] or [`discard`] as well: Windows can't rename or remove a folder that is open.
pub(crate) struct FolderWriter {
    tree: Arc<Tree>,
    cursor: Cursor,
    syncer: Arc<Syncer>,
    modes: Modes,
    /// The index of the first listing entry that hasn't been created yet.
    next: usize,
    /// The partly written file, if any. It is the entry before `next`.
    current: Option<OpenFile>,
}

struct OpenFile {
    file: File,
    missing_bytes: u64,
}

impl FolderWriter {
    /// Starts a save, or resumes it at a `content_offset` that a checkpoint made durable.
    ///
    /// # Errors
    ///
    /// `NotFound` if earlier output is missing or truncated; the caller must then restart at 0.
    /// `InvalidInput` if the destination's name is invalid for the listing. Any I/O error.
    pub(super) fn open(
        destination: &Destination,
        label: &str,
        names: Arc<UniqueNames>,
        content_offset: u64,
    ) -> io::Result<Self> {
        publish::check_name(destination, names.listing())?;
        if content_offset > names.listing().content_bytes() {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        if content_offset == 0 {
            create_partial(&destination.create()?, &partial_name(label))?;
        }
        let tree = Tree::open(destination, label, names)?;
        let mut writer = Self {
            cursor: Cursor::new(Arc::clone(&tree)),
            syncer: Arc::new(Syncer::new(Arc::clone(&tree))?),
            tree,
            modes: Modes::default(),
            next: 0,
            current: None,
        };
        if content_offset > 0 {
            writer.resume(content_offset)?;
        }
        Ok(writer)
    }

    /// Sets the permissions of the files and folders that are still to be created.
    pub(super) fn with_modes(self, mut modes: Modes) -> Self {
        // A default ACL takes the place of the umask.
        (modes.umask).take_if(|_| modes::has_default_acl(&self.tree.root));
        Self { modes, ..self }
    }

    /// Appends to the content stream.
    ///
    /// # Errors
    ///
    /// `InvalidInput` beyond the end of the content. Any I/O error.
    pub(crate) fn write(&mut self, mut content: &[u8]) -> io::Result<()> {
        while !content.is_empty() {
            let Some(current) = &mut self.current else {
                self.create_next()?;
                continue;
            };
            let missing = usize::try_from(current.missing_bytes).unwrap_or(usize::MAX);
            let (part, rest) = content.split_at(missing.min(content.len()));
            current.file.write_all(part)?;
            current.missing_bytes -= part.len() as u64;
            content = rest;
            self.close_if_whole();
        }
        Ok(())
    }

    /// Returns a closure that makes everything written so far durable. It may run on another thread
    /// while writing continues.
    pub(crate) fn checkpoint(&mut self) -> io::Result<Checkpoint> {
        let (syncer, whole, end) = (Arc::clone(&self.syncer), self.whole_entries(), self.next);
        Ok(Box::new(move || syncer.sync(whole, end)))
    }

    /// Creates the empty files and folders that follow the last content byte, and sets the folders'
    /// modification times. Call it before the last checkpoint.
    ///
    /// # Errors
    ///
    /// `UnexpectedEof` if content is missing. Any I/O error.
    pub(crate) fn complete(&mut self) -> io::Result<()> {
        let tree = Arc::clone(&self.tree);
        let entries = tree.names.entries();
        while self.current.is_none() && self.next < entries.len() {
            self.create_next()?;
        }
        if self.current.is_some() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        for (index, entry) in entries.iter().enumerate() {
            if entry.size.is_none()
                && let Ok(folder) = self.cursor.folder(Some(index))?.open(".")
            {
                let folder = folder.into_std();
                mark::as_downloaded(&folder, || tree.path_of(index));
                set_modified(&folder, entry.modified_s);
            }
        }
        self.cursor.close();
        Ok(())
    }

    /// Returns the path, from the destination on, of the entry that is being written or is next.
    pub(super) fn current_path(&self) -> Option<PathBuf> {
        let index = self.whole_entries();
        (index < self.tree.names.entries().len()).then(|| self.tree.published_path_of(index))
    }

    /// Returns how many entries at the start of the listing are completely written.
    fn whole_entries(&self) -> usize {
        self.next - usize::from(self.current.is_some())
    }

    fn create_next(&mut self) -> io::Result<()> {
        let index = self.next;
        let entry = self.tree.names.entries().get(index);
        let entry = entry.ok_or(io::ErrorKind::InvalidInput)?;
        let (size, mode) = (entry.size, self.modes.of(index, entry));
        let (parent, name) = self.cursor.locate(index)?;
        if let Some(missing_bytes) = size {
            let file = modes::create_file(parent, name, mode)?.into_std();
            self.modes.undo_own_umask(mode, || file.try_clone());
            mark::as_downloaded(&file, || self.tree.path_of(index));
            self.current = Some(OpenFile {
                file,
                missing_bytes,
            });
        } else {
            modes::create_folder(parent, &name, mode)?;
            let open = || Ok(parent.open(&name)?.into_std());
            self.modes.undo_own_umask(mode, open);
        }
        self.next += 1;
        self.close_if_whole();
        Ok(())
    }

    fn close_if_whole(&mut self) {
        if let Some(whole) = self.current.take_if(|open| open.missing_bytes == 0) {
            let entry = &self.tree.names.entries()[self.next - 1];
            set_modified(&whole.file, entry.modified_s);
        }
    }

    /// Returns the partial folder to its state just after `content_offset` bytes were written.
    fn resume(&mut self, content_offset: u64) -> io::Result<()> {
        let tree = Arc::clone(&self.tree);
        let entries = tree.names.entries();
        let mut end = 0;
        while end < content_offset {
            end += entries[self.next].size.unwrap_or(0);
            self.next += 1;
        }
        // Remove the entries created after the checkpoint. Do so before checking the earlier ones,
        // in case the file system treats a removed name as equal to an earlier name.
        for (index, entry) in entries.iter().enumerate().skip(self.next) {
            if entry.parent.is_none_or(|at| (at as usize) < self.next) {
                let (parent, name) = self.cursor.locate(index)?;
                remove(parent, &name)?;
            }
        }
        for (index, entry) in entries.iter().enumerate().take(self.next) {
            let missing_bytes = if index + 1 == self.next {
                end - content_offset
            } else {
                0
            };
            let (parent, name) = self.cursor.locate(index)?;
            let found = parent.symlink_metadata(&name)?;
            let is_intact = match entry.size {
                None => found.is_dir(),
                Some(size) => {
                    found.is_file() && (size - missing_bytes..=size).contains(&found.len())
                }
            };
            if !is_intact {
                return Err(io::ErrorKind::NotFound.into());
            }
            if let Some(size) = entry.size.filter(|_| missing_bytes > 0) {
                let file = parent.open_with(name, OpenOptions::new().write(true))?;
                let mut file = file.into_std();
                file.seek(SeekFrom::Start(size - missing_bytes))?;
                self.current = Some(OpenFile {
                    file,
                    missing_bytes,
                });
            }
        }
        self.syncer.set_durable(self.whole_entries());
        Ok(())
    }
}

/// Removes the partial folder of a save, if there is one.
///
/// # Errors
///
/// Any I/O error.
pub(crate) fn discard(destination: &Path, label: &str) -> io::Result<()> {
    match if_found(Dir::open_ambient_dir(destination, ambient_authority()))? {
        Some(folder) => remove(&folder, &partial_name(label)),
        None => Ok(()),
    }
}

fn partial_name(label: &str) -> String {
    format!(".sealpost-{label}.partial")
}

/// Creates an empty, hidden partial folder. On Unix, other users can't enter it.
fn create_partial(folder: &Dir, name: &str) -> io::Result<()> {
    remove(folder, name)?;
    #[cfg(unix)]
    modes::create_folder(folder, name, 0o700)?;
    #[cfg(windows)]
    folder.create_hidden_dir(name)?;
    sync::folder(folder)
}

/// Opens the partial folder. Fails with `NotFound` if a symlink or a file has replaced it.
fn open_partial(folder: &Dir, name: &str) -> io::Result<Dir> {
    if !folder.symlink_metadata(name)?.is_dir() {
        return Err(io::ErrorKind::NotFound.into());
    }
    folder.open_dir(name)
}

/// Removes the file or folder `name` if it exists, without following symlinks.
fn remove(folder: &Dir, name: &str) -> io::Result<()> {
    match if_found(folder.symlink_metadata(name))? {
        Some(found) if found.is_dir() => folder.remove_dir_all(name),
        Some(_) => folder.remove_file(name),
        None => Ok(()),
    }
}

fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Sets the modification time, unless it is unknown (0) or in the future. Errors are ignored.
fn set_modified(file: &File, modified_s: u64) {
    let time = SystemTime::UNIX_EPOCH.checked_add(Duration::from_secs(modified_s));
    if let Some(time) = time.filter(|time| modified_s > 0 && *time <= SystemTime::now()) {
        drop(file.set_modified(time));
    }
}
