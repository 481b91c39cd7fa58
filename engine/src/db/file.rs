//! File operations on a closed database, which keep it together with its WAL.

use std::path::{Path, PathBuf};
use std::{fs, io};

use super::io_fault;
use crate::core::error::StorageFault;
use crate::os::durable_file;
pub(crate) use crate::os::durable_file::beside;

/// The maximum number of damaged copies of one database. Once it is reached, repairs fail.
const KEPT_MAX: u32 = 100;

/// Whether there is a store at `path`. An empty file, left by an interrupted creation, isn't one.
pub(crate) fn exists(path: &Path) -> Result<bool, StorageFault> {
    match fs::metadata(path) {
        Ok(found) => Ok(found.len() > 0),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(io_fault(&error)),
    }
}

/// Moves whatever is left of the store at `path` aside, to the next free `.damaged-N` name.
pub(crate) fn retire(path: &Path) -> Result<(), StorageFault> {
    let kept = next_damaged_path(path)?;
    // The WAL goes first, because SQLite would replay it into a new file.
    for suffix in ["-shm", "-wal", ""] {
        match durable_file::rename(&beside(path, suffix), &beside(&kept, suffix)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(io_fault(&error)),
            _ => {}
        }
    }
    Ok(())
}

/// Returns the first unused path of the form `PATH.damaged-N`.
pub(crate) fn next_damaged_path(path: &Path) -> Result<PathBuf, StorageFault> {
    (1..=KEPT_MAX)
        .map(|number| beside(path, &format!(".damaged-{number}")))
        .find(|kept| !kept.exists())
        .ok_or(StorageFault::Damaged)
}

/// Copies a database with the WAL that belongs to it.
pub(crate) fn copy(from: &Path, to: &Path) -> io::Result<()> {
    remove(to)?;
    for suffix in ["", "-wal"] {
        let bytes = match fs::read(beside(from, suffix)) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() == io::ErrorKind::NotFound && !suffix.is_empty() => continue,
            Err(error) => return Err(error),
        };
        durable_file::replace(&beside(to, suffix), &bytes)?;
    }
    Ok(())
}

/// Replaces the database at `path` with `fresh`. The old WAL is removed first, because SQLite would
/// replay it into the new file.
pub(crate) fn put(fresh: &Path, path: &Path) -> io::Result<()> {
    for wal in ["-wal", "-shm"] {
        durable_file::remove_unsynced(&beside(fresh, wal))?;
        durable_file::remove(&beside(path, wal))?;
    }
    durable_file::rename(fresh, path)
}

pub(crate) fn remove(path: &Path) -> io::Result<()> {
    for suffix in ["", "-wal", "-shm"] {
        durable_file::remove_unsynced(&beside(path, suffix))?;
    }
    Ok(())
}
