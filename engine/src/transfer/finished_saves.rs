//! Remembers where a transfer has been saved, and detects later changes to those files.

use std::fs::{self, Metadata};
use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};
use twox_hash::XxHash3_128;

use super::handle::Transfer;
use super::records::Record;
use super::{Destination, TransferError, Transfers, blocking, parallel};

/// How many destinations a transfer remembers. The oldest is forgotten first.
const SAVES_MAX: usize = 16;

/// The latest completed save of a transfer to one destination.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinishedSave {
    /// A random id, which differs for every save.
    pub id: String,
    /// The destination that was requested.
    pub destination: Destination,
    /// The names that the top-level items got.
    names: Vec<String>,
    /// The files' fingerprint at the end of the save, if it could be read.
    fingerprint: Option<String>,
    /// Whether the files must never replace the profile's copy: a caller wrote them, or they were
    /// saved only to be opened.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) leaves_copy: bool,
}

redacted_debug!(FinishedSave(..));

impl FinishedSave {
    pub(super) const fn new(id: String, destination: Destination, names: Vec<String>) -> Self {
        Self {
            id,
            destination,
            names,
            fingerprint: None,
            leaves_copy: false,
        }
    }

    /// Records the files' present state. Blocks on disk I/O.
    pub(super) fn with_fingerprint(mut self) -> Self {
        self.fingerprint = fingerprint(self.paths().collect()).ok();
        self
    }

    /// The paths of all top-level items.
    pub fn paths(&self) -> impl Iterator<Item = PathBuf> {
        self.names
            .iter()
            .map(|name| self.destination.folder.join(name))
    }

    /// Whether nothing at or below the paths was changed, added or removed since the save. Like
    /// Git's index, this compares metadata and reads no contents.
    pub async fn is_unchanged(self) -> bool {
        blocking(move || {
            fingerprint(self.paths().collect()).is_ok_and(|now| Some(now) == self.fingerprint)
        })
        .await
    }
}

/// Hashes every path at or below those in `level`, and the metadata of all but folders. Follows no
/// link. Blocks on disk I/O.
pub(super) fn fingerprint(mut level: Vec<PathBuf>) -> io::Result<String> {
    let mut hash = XxHash3_128::new();
    while !level.is_empty() {
        let found = parallel::map(&level, |path| Entry::read(path));
        for (path, entry) in std::mem::take(&mut level).iter().zip(found) {
            let entry = entry?;
            hash.write(path.as_os_str().as_encoded_bytes());
            hash.write(&[0, u8::from(matches!(entry, Entry::Folder(_)))]);
            match entry {
                Entry::Folder(children) => level.extend(children),
                Entry::Other(size_and_times) => hash.write(&size_and_times),
            }
        }
    }
    Ok(format!("{:032x}", hash.finish_128()))
}

/// What one path contributes to a fingerprint.
enum Entry {
    /// The sorted paths in a folder.
    Folder(Vec<PathBuf>),
    /// The encoded size and times of anything else.
    Other(Vec<u8>),
}

impl Entry {
    fn read(path: &Path) -> io::Result<Self> {
        let metadata = fs::symlink_metadata(path)?;
        if !metadata.is_dir() {
            let times = times(&metadata).map(|time| time.to_be_bytes());
            return Ok(Self::Other(
                [&metadata.len().to_be_bytes(), times.as_flattened()].concat(),
            ));
        }
        let children = fs::read_dir(path)?.map(|child| child.map(|child| child.path()));
        let mut children = children.collect::<io::Result<Vec<_>>>()?;
        children.sort_unstable_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
        Ok(Self::Folder(children))
    }
}

/// The modification time isn't enough: it is the sender's, so another transfer's file can have it.
#[cfg(unix)]
fn times(metadata: &Metadata) -> [i64; 3] {
    use std::os::unix::fs::MetadataExt as _;
    [metadata.mtime(), metadata.ctime(), metadata.ctime_nsec()]
}

#[cfg(windows)]
fn times(metadata: &Metadata) -> [u64; 2] {
    use std::os::windows::fs::MetadataExt as _;
    [metadata.last_write_time(), metadata.creation_time()]
}

impl Record {
    pub(super) fn remember(&mut self, save: FinishedSave) {
        let saves = &mut self.finished_saves;
        saves.retain(|earlier| earlier.destination != save.destination);
        saves.insert(0, save);
        saves.truncate(SAVES_MAX);
    }
}

impl Transfer {
    /// Adds the save whose files have just been published to `record`. Blocks on disk I/O.
    pub(super) fn add_finished_save(&self, record: &mut Record) {
        let Some(destination) = record.destination.clone() else {
            return;
        };
        let (id, names) = (record.partial_label.clone(), record.names.clone());
        let mut save = FinishedSave::new(id, destination, names);
        save.leaves_copy = record.is_save_for_opening;
        let read = save.clone();
        let read = self.on_drive(move || Ok(read.with_fingerprint()));
        record.remember(read.unwrap_or(save));
    }
}

impl Transfers {
    /// Returns the latest save to each of a transfer's last 16 destinations, newest first. Saves by
    /// release 0.2 aren't among them.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn finished_saves(&self, position: u64) -> Result<Vec<FinishedSave>, TransferError> {
        self.group.check_open()?;
        // Don't cache the transfer, because a caller may go through the whole history.
        let record = match self.find_current(position).await? {
            Some(transfer) => transfer.record(),
            None => self.group.read_stored(position).await?.record(),
        };
        Ok(record.finished_saves)
    }
}
