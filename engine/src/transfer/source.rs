//! Reads the files that are being sent, as one content stream. All I/O in this module is blocking.
//!
//! A scan records each file's size and modification time. Every read compares them afterwards,
//! so the bytes of a file that changed are never returned. Only a log may grow; see [`growth`].

mod findings;
mod growth;
mod scan;
mod spool;
mod stored;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use cap_std::ambient_authority;
use cap_std::fs::Dir;
use sealpost_protocol::transfer::{Entry, Listing};

pub(super) use self::findings::Findings;
use self::scan::Scan;
pub(super) use self::spool::BLOCK_BYTES as SPOOL_BLOCK_BYTES;
pub use self::spool::Spool;
use super::changes::Changes;

/// Why something can't be sent. The paths are for the user, and are left out of `Display`.
#[derive(Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum SourceError {
    /// The path doesn't exist.
    #[error("a file is missing")]
    Missing(PathBuf),
    /// The operating system failed to read the file or folder.
    #[error("a file can't be read: {1}")]
    Unreadable(PathBuf, io::ErrorKind),
    /// The file's size or modification time has changed since it was scanned.
    #[error("a file has changed")]
    Changed(PathBuf),
    /// The name of the file or folder is not valid Unicode.
    #[error("a name is not valid Unicode")]
    NameNotUnicode(PathBuf),
    /// The path is a device, a pipe, a socket or something else that lacks a fixed size or a name.
    #[error("not a regular file or a folder")]
    NotAFile(PathBuf),
    /// There are too many files and folders, or their names are too long in total.
    #[error("too many files and folders")]
    TooManyEntries,
    /// The files are too large in total.
    #[error("the files are too large")]
    TooLarge,
    /// The path exceeds the limit on nested folders.
    #[error("folders are nested too deeply")]
    TooDeep(PathBuf),
    /// There are no items.
    #[error("nothing to send")]
    Empty,
}

redacted_debug!(SourceError: Missing, Unreadable, Changed, NameNotUnicode, NotAFile, TooManyEntries, TooLarge, TooDeep, Empty);

impl SourceError {
    /// Converts an I/O error that occurred while reading `path`.
    #[must_use]
    pub fn from_io(path: &Path, error: &io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::NotFound | io::ErrorKind::NotADirectory => Self::Missing(path.into()),
            kind => Self::Unreadable(path.into(), kind),
        }
    }

    /// Like [`Self::from_io`], for a read within the scanned size. An early end means a change.
    fn from_read(path: &Path, error: &io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::UnexpectedEof => Self::Changed(path.into()),
            _ => Self::from_io(path, error),
        }
    }
}

/// Bytes that replace part of a file as it is sent. A patch never changes the file's size.
#[derive(Clone, PartialEq, Eq)]
pub struct Patch {
    /// The file offset of the first replaced byte.
    pub offset: u64,
    /// The bytes to send instead.
    pub bytes: Vec<u8>,
}

redacted_debug!(Patch(..));

impl Patch {
    /// Overwrites the patched part of `buffer`, which was read at `offset`.
    fn apply(&self, offset: u64, buffer: &mut [u8]) {
        let distance = |to: u64, from| usize::try_from(to.saturating_sub(from)).ok();
        let target = distance(self.offset, offset).and_then(|skip| buffer.get_mut(skip..));
        let bytes = distance(offset, self.offset).and_then(|skip| self.bytes.get(skip..));
        if let Some((target, bytes)) = target.zip(bytes) {
            let length = target.len().min(bytes.len());
            target[..length].copy_from_slice(&bytes[..length]);
        }
    }
}

/// A top-level item to send.
pub enum Item {
    /// A file or a folder.
    Path {
        /// The item's path. It may be a symlink, but symlinks inside a folder are never followed.
        path: PathBuf,
        /// The patches for each file, keyed by its path relative to `path` (empty for `path`).
        patches: BTreeMap<PathBuf, Vec<Patch>>,
    },
    /// Data that doesn't come from a file, such as standard input.
    Spooled {
        /// The name that recipients see.
        name: String,
        /// The content.
        spool: Spool,
    },
}

redacted_debug!(Item: Path, Spooled);

impl Item {
    /// A file or a folder that is sent as it is.
    #[must_use]
    pub const fn unpatched(path: PathBuf) -> Self {
        let patches = BTreeMap::new();
        Self::Path { path, patches }
    }
}

/// The size and file count of a path, as returned by [`measure`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Measure {
    /// The total size of the files.
    pub bytes: u64,
    /// How many files there are.
    pub files: u64,
    /// How many symlinks, special files and unreadable files would be left out.
    pub skipped: u64,
    /// Whether the path is a folder.
    pub is_folder: bool,
}

/// Measures a file or a folder without reading its contents.
///
/// # Errors
///
/// Returns the error that would prevent `path` from being sent.
pub fn measure(path: &Path) -> Result<Measure, SourceError> {
    survey(path, false).map(|(measure, _)| measure)
}

/// Like [`measure`], and also returns what would be changed or left out. `skips_unreadable` is as in
/// [`SendOptions`](super::SendOptions).
///
/// # Errors
///
/// As [`measure`].
pub fn survey(path: &Path, skips_unreadable: bool) -> Result<(Measure, Changes), SourceError> {
    let items = vec![Item::unpatched(path.to_owned())];
    let (source, findings) = Scan::new(skips_unreadable, 0).run(items)?;
    let entries = source.listing.entries();
    let measure = Measure {
        bytes: source.listing.content_bytes(),
        files: entries.iter().filter(|entry| entry.size.is_some()).count() as u64,
        skipped: findings.attributes.omitted_count.into(),
        is_folder: entries.first().is_some_and(|entry| entry.size.is_none()),
    };
    Ok((measure, findings.changes))
}

/// The scanned items of one transfer.
pub(crate) struct Source {
    listing: Listing,
    /// The top-level items with their index in the listing. Paths are canonical.
    roots: Vec<(usize, Item)>,
    /// Each entry's modification time at the scan, as returned by [`modified_ns`].
    modified_ns: Vec<i64>,
    /// For each entry, where it ends in the content stream.
    ends: Vec<u64>,
    /// The block hashes of the files that may grow, by their index in the listing.
    hashes: BTreeMap<u32, Vec<u8>>,
    /// The whole content stream, if another process has read the files. There are no roots then.
    packed: Option<Spool>,
}

impl Source {
    /// Returns a source whose content stream is at the start of `spool`.
    pub(super) fn packed(listing: Listing, spool: Spool) -> Self {
        Self {
            listing,
            roots: Vec::new(),
            modified_ns: Vec::new(),
            ends: Vec::new(),
            hashes: BTreeMap::new(),
            packed: Some(spool),
        }
    }

    /// Lists the items, checks that every file can be opened, and hashes those that may be logs.
    ///
    /// # Errors
    ///
    /// The first item that can't be sent, or the first limit that is exceeded.
    pub(crate) fn scan_for_sending(
        items: Vec<Item>,
        skips_unreadable: bool,
    ) -> Result<(Self, Findings), SourceError> {
        Scan::new(skips_unreadable, growth::HASHED_BYTES_MAX).run(items)
    }

    /// Returns `None` if the number of roots or of times doesn't match the listing.
    fn new(
        listing: Listing,
        roots: Vec<Item>,
        times: Vec<i64>,
        hashes: BTreeMap<u32, Vec<u8>>,
    ) -> Option<Self> {
        let entries = listing.entries();
        let top_level = (0..entries.len()).filter(|index| entries[*index].parent.is_none());
        if top_level.clone().count() != roots.len() || times.len() != entries.len() {
            return None;
        }
        Some(Self {
            roots: top_level.zip(roots).collect(),
            ends: content_ends(entries),
            listing,
            modified_ns: times,
            hashes,
            packed: None,
        })
    }

    pub(crate) fn listing(&self) -> &Listing {
        &self.listing
    }

    /// The paths of the top-level files and folders. A spool has none.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.roots.iter().filter_map(|(_, item)| match item {
            Item::Path { path, .. } => Some(path.as_path()),
            Item::Spooled { .. } => None,
        })
    }

    /// Whether all files [look unchanged](Self::looks_unchanged).
    pub(crate) fn looks_intact(&self) -> bool {
        let mut entries = self.listing.entries().iter().enumerate();
        entries.all(|(index, entry)| entry.size.is_none() || self.looks_unchanged(index))
    }

    /// Whether the metadata of the file at `index` fits the scan. The file isn't opened.
    pub(crate) fn looks_unchanged(&self, index: usize) -> bool {
        if self.packed.is_some() {
            return false;
        }
        let (root, inner) = self.locate(index);
        let Item::Path { path, .. } = &self.roots[root].1 else {
            return false;
        };
        let size = self.listing.entries()[index].size.unwrap_or(0);
        let may_grow = self.hashes.contains_key(&(index as u32));
        let path = path.iter().chain(&inner).collect::<PathBuf>();
        path.metadata().is_ok_and(|now| {
            let is_same = now.len() == size && modified_ns(&now) == self.modified_ns[index];
            now.is_file() && (is_same || (may_grow && now.len() >= size))
        })
    }

    /// Fills `buffer` from the content stream.
    ///
    /// # Errors
    ///
    /// A file is missing, unreadable or changed; the buffer's content is then unspecified.
    /// [`SourceError::TooLarge`] if the range ends beyond the content.
    pub(crate) fn read_at(
        &self,
        mut offset: u64,
        mut buffer: &mut [u8],
    ) -> Result<(), SourceError> {
        if let Some(spool) = &self.packed {
            let read = spool.read_at(offset, buffer);
            return read.map_err(|error| SourceError::Unreadable(PathBuf::new(), error.kind()));
        }
        let mut open_root = None;
        while !buffer.is_empty() {
            let index = self.ends.partition_point(|end| *end <= offset);
            let end = *self.ends.get(index).ok_or(SourceError::TooLarge)?;
            let start = index.checked_sub(1).map_or(0, |before| self.ends[before]);
            let left = usize::try_from(end - offset).unwrap_or(usize::MAX);
            let (part, rest) = buffer.split_at_mut(left.min(buffer.len()));
            self.read_file(index, offset - start, part, &mut open_root)?;
            offset += part.len() as u64;
            buffer = rest;
        }
        Ok(())
    }

    /// Reads part of the file at `index`. `open_root` caches the top-level folder's handle.
    fn read_file(
        &self,
        index: usize,
        offset: u64,
        buffer: &mut [u8],
        open_root: &mut Option<(usize, Dir)>,
    ) -> Result<(), SourceError> {
        let (root, inner) = self.locate(index);
        let is_top_level = inner.as_os_str().is_empty();
        let (root_path, patches) = match &self.roots[root].1 {
            Item::Path { path, patches } => (path, patches.get(&inner)),
            Item::Spooled { name, spool } => {
                let read = spool.read_at(offset, buffer);
                return read.map_err(|error| SourceError::Unreadable(name.into(), error.kind()));
            }
        };
        let path = || root_path.iter().chain(&inner).collect::<PathBuf>();
        let failed = |error| SourceError::from_io(&path(), &error);
        let file = if is_top_level {
            open_file(root_path).map_err(failed)?
        } else {
            let folder = match open_root.take().filter(|(open, _)| *open == root) {
                Some((_, folder)) => folder,
                None => Dir::open_ambient_dir(root_path, ambient_authority()).map_err(failed)?,
            };
            // `cap-std` confines the path to the root, in case a subfolder has become a symlink.
            let (_, folder) = open_root.insert((root, folder));
            let file = folder.open_with(&inner, &read_options());
            file.map_err(failed)?.into_std()
        };
        let read = self.read_as_scanned(index, &file, offset, buffer);
        if !read.map_err(|error| SourceError::from_read(&path(), &error))? {
            return Err(SourceError::Changed(path()));
        }
        for patch in patches.into_iter().flatten() {
            patch.apply(offset, buffer);
        }
        Ok(())
    }

    /// Reads part of the open file at `index`. Returns whether the bytes are those of the scan.
    fn read_as_scanned(
        &self,
        index: usize,
        mut file: &File,
        offset: u64,
        buffer: &mut [u8],
    ) -> io::Result<bool> {
        let size = self.listing.entries()[index].size.unwrap_or(0);
        let is_same =
            |now: &Metadata| now.len() == size && modified_ns(now) == self.modified_ns[index];
        // Check before reading too, so that a device node that replaced the file is never read.
        let before = file.metadata()?;
        if !before.is_file() {
            return Ok(false);
        }
        if is_same(&before) {
            let read = (file.seek(SeekFrom::Start(offset))).and_then(|_| file.read_exact(buffer));
            if is_same(&file.metadata()?) {
                return read.map(|()| true);
            }
        }
        match self.hashes.get(&(index as u32)) {
            Some(hashes) => growth::read_verified(file, size, hashes, offset, buffer),
            None => Ok(false),
        }
    }

    /// Returns the index in `roots` of an entry's top-level item, and the entry's path within it.
    fn locate(&self, mut index: usize) -> (usize, PathBuf) {
        let entries = self.listing.entries();
        let mut names = Vec::new();
        while let Some(parent) = entries[index].parent {
            names.push(&entries[index].name);
            index = parent as usize;
        }
        let root = self.roots.partition_point(|(at, _)| *at < index);
        (root, names.iter().rev().collect())
    }
}

/// Returns where each entry ends in the content stream.
pub(super) fn content_ends(entries: &[Entry]) -> Vec<u64> {
    let ends = entries.iter().scan(0, |end, entry| {
        *end += entry.size.unwrap_or(0);
        Some(*end)
    });
    ends.collect()
}

/// The modification time in nanoseconds from the epoch, wrapping; 0 if there is none.
fn modified_ns(metadata: &Metadata) -> i64 {
    let time = metadata.modified().unwrap_or(UNIX_EPOCH);
    match time.duration_since(UNIX_EPOCH) {
        Ok(after) => after.as_nanos() as i64,
        Err(before) => (before.duration().as_nanos() as i64).wrapping_neg(),
    }
}

/// Keeps `open` from blocking on a FIFO, and from acquiring a controlling terminal.
#[cfg(unix)]
const OPEN_FLAGS: i32 = rustix::fs::OFlags::NONBLOCK
    .union(rustix::fs::OFlags::NOCTTY)
    .bits()
    .cast_signed();

fn open_file(path: &Path) -> io::Result<File> {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, OPEN_FLAGS);
    options.read(true).open(path)
}

pub(super) fn read_options() -> cap_std::fs::OpenOptions {
    let mut options = cap_std::fs::OpenOptions::new();
    #[cfg(unix)]
    cap_std::fs::OpenOptionsExt::custom_flags(&mut options, OPEN_FLAGS);
    options.read(true);
    options
}
