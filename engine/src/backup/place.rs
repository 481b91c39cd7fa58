//! Checks a backup's destination and manages its temporary file.
//!
//! A backup may take the place only of another backup, which is renamed if it has to stay. The
//! temporary file has a random name and is locked while it is written, so concurrent backups to one
//! destination don't collide. Cleanup removes only this program's own unlocked temporary files.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use rand_core::CryptoRng;

use super::BackupError;
use super::seal::MAGIC;
use crate::os::{durable_file, utc};

/// Ends the name of a backup that isn't whole yet; before it stand a point and so many digits.
const UNFINISHED: &str = ".part";
const DIGITS: usize = 16;

/// The place of a backup.
pub(crate) struct Place {
    /// No link: what it points to.
    path: PathBuf,
    folder: PathBuf,
    name: OsString,
}

impl Place {
    pub(crate) fn of(path: &Path) -> Result<Self, BackupError> {
        // Its folder is synced, which has no name where the path is relative.
        let mut path = std::path::absolute(path).map_err(BackupError::of_writing)?;
        if fs::symlink_metadata(&path).is_ok_and(|found| found.is_symlink()) {
            // The file that it stands for is what is to be replaced, and not the link.
            path = fs::canonicalize(&path).map_err(BackupError::of_writing)?;
        }
        let none = BackupError::Unwritable(io::ErrorKind::InvalidInput);
        Ok(Self {
            folder: path.parent().ok_or(none)?.to_owned(),
            name: path.file_name().ok_or(none)?.to_owned(),
            path,
        })
    }

    /// Returns the path of the backup that is here, if there is one. Fails for any other file.
    pub(crate) fn earlier(&self) -> Result<Option<&Path>, BackupError> {
        match fs::symlink_metadata(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(BackupError::of_writing(error)),
            Ok(found) if !found.is_file() || !is_backup(&self.path) => Err(BackupError::Occupied),
            Ok(_) => Ok(Some(&self.path)),
        }
    }

    /// Renames the backup that is here with its date, or else that of its file. Returns the new path.
    pub(crate) fn keep_earlier(&self, made_at_ms: Option<u64>) -> Result<PathBuf, BackupError> {
        let modified_ms = || {
            let modified = fs::metadata(&self.path).ok()?.modified().ok()?;
            u64::try_from(modified.duration_since(UNIX_EPOCH).ok()?.as_millis()).ok()
        };
        let time = utc::to_text(made_at_ms.or_else(modified_ms).unwrap_or_default());
        let date = String::from_iter(time.chars().take_while(|c| c.is_ascii_digit() || *c == '-'));
        let dated = |number: u32| {
            let mut name = self.path.file_stem().unwrap_or_default().to_owned();
            name.push(format!(".{date}"));
            name.extend((number > 1).then(|| OsString::from(format!("-{number}"))));
            let path = self.folder.join(name);
            path.with_added_extension(self.path.extension().unwrap_or_default())
        };
        let mut paths = (1..=u32::MAX).map(dated);
        let kept = paths.find(|path| fs::symlink_metadata(path).is_err());
        let kept = kept.ok_or(BackupError::Occupied)?;
        fs::rename(&self.path, &kept).map_err(BackupError::of_writing)?;
        Ok(kept)
    }

    /// Whether a text may be put here: in place of another file, but not of a backup.
    pub(crate) fn check_text(&self) -> Result<(), BackupError> {
        match fs::symlink_metadata(&self.path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            Err(error) => Err(BackupError::of_writing(error)),
            Ok(found) if found.is_file() && !is_backup(&self.path) => Ok(()),
            Ok(_) => Err(BackupError::Unwritable(io::ErrorKind::AlreadyExists)),
        }
    }

    /// Removes what attempts left that were stopped.
    pub(crate) fn clear_left_over(&self) {
        let Ok(entries) = fs::read_dir(&self.folder) else {
            // A folder may be written without being read.
            return;
        };
        for entry in entries.flatten() {
            if self.is_unfinished(&entry.file_name())
                && entry.file_type().is_ok_and(|kind| kind.is_file())
                && is_abandoned(&entry.path())
            {
                // What can't be removed is removed before the next one.
                drop(fs::remove_file(entry.path()));
            }
        }
    }

    fn unfinished(&self, rng: &mut impl CryptoRng) -> PathBuf {
        let mut name = self.name.clone();
        name.push(format!(".{:0DIGITS$x}{UNFINISHED}", rng.next_u64()));
        self.folder.join(name)
    }

    fn is_unfinished(&self, name: &std::ffi::OsStr) -> bool {
        let digits = name
            .as_encoded_bytes()
            .strip_prefix(self.name.as_encoded_bytes())
            .and_then(|rest| rest.strip_prefix(b"."))
            .and_then(|rest| rest.strip_suffix(UNFINISHED.as_bytes()));
        digits.is_some_and(|digits| {
            digits.len() == DIGITS && digits.iter().all(u8::is_ascii_hexdigit)
        })
    }
}

/// The file beside the place, removed unless it is put there.
pub(crate) struct Unfinished {
    path: PathBuf,
    /// Holds the lock.
    file: File,
    is_in_place: bool,
}

impl Unfinished {
    pub(crate) fn start(place: &Place, rng: &mut impl CryptoRng) -> Result<Self, BackupError> {
        let path = place.unfinished(rng);
        let file = durable_file::private()
            .write(true)
            .create_new(true)
            .open(&path)
            .map_err(BackupError::of_writing)?;
        let unfinished = Self {
            path,
            file,
            is_in_place: false,
        };
        // Where a file system has no locks, nobody takes the file for one that was left.
        if let Err(error) = unfinished.file.try_lock() {
            tracing::debug!(%error, "a backup is written without a lock");
        }
        Ok(unfinished)
    }

    /// The file, for writing.
    pub(crate) fn file(&self) -> Result<File, BackupError> {
        self.file.try_clone().map_err(BackupError::of_writing)
    }

    pub(crate) fn put_in_place(self, place: &Place) -> Result<(), BackupError> {
        self.put_in_place_and(place, durable_file::sync_directory)
    }

    /// The folder is synced by `sync`. From the renaming on the backup stands there.
    pub(crate) fn put_in_place_and(
        mut self,
        place: &Place,
        sync: impl FnOnce(&Path) -> io::Result<()>,
    ) -> Result<(), BackupError> {
        fs::rename(&self.path, &place.path).map_err(BackupError::of_writing)?;
        self.is_in_place = true;
        sync(&place.folder).map_err(|error| BackupError::NotSynced(error.kind()))
    }
}

impl Drop for Unfinished {
    fn drop(&mut self) {
        if !self.is_in_place {
            // What can't be removed is removed before the next one.
            drop(fs::remove_file(&self.path));
        }
    }
}

fn is_backup(path: &Path) -> bool {
    begin_of(path).is_ok_and(|begin| begin == MAGIC)
}

/// Whether it is an attempt that nobody works at any more.
fn is_abandoned(path: &Path) -> bool {
    // Of one that was stopped soon nothing was written.
    let is_ours = begin_of(path).is_ok_and(|begin| begin.is_empty() || begin == MAGIC);
    is_ours && File::open(path).is_ok_and(|file| file.try_lock().is_ok())
}

/// The first bytes of a regular file.
fn begin_of(path: &Path) -> io::Result<Vec<u8>> {
    let mut begin = Vec::new();
    let file = File::open(path)?;
    file.take(MAGIC.len() as u64).read_to_end(&mut begin)?;
    Ok(begin)
}
