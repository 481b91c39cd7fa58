//! A profile: the directory that holds one user's data, locked while it is in use.
//!
//! This module manages `<data-dir>/<profile>/` (mode 0700), but never opens a database. The
//! directory contains `lock`, `profile.json` (mode 0600, replaced atomically), one
//! `trueseal_<namespace>.db` per group, the index `names`, `links.db`, `wormholes.db`, `relay/` for
//! the embedded relay, and during a restore the staging folders of `backup/restore.rs`.
//!
//! Invariants:
//! - Only one process has a profile open. The OS releases the file lock even after a crash.
//! - A failed open changes no existing data.
//! - A directory with databases but no `profile.json` is treated as damaged rather than new,
//!   because a new profile id would make all of its keys inaccessible.

pub(crate) mod names;
pub(crate) mod restore;
pub(crate) mod settings;

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

pub use self::names::NameIndex;
use crate::core::error::StorageFault;
use crate::core::namespace::Namespace;
pub use crate::core::profile_id::ProfileId;
use crate::db;
use crate::os::{durable_file, mutex, system_rng};

/// The format of `profile.json` that this version writes.
const FORMAT: u32 = 1;

/// The maximum size of `profile.json`.
const RECORD_BYTES_MAX: u64 = 1024 * 1024;

pub(crate) const LINKS_DATABASE: &str = "links.db";
const FILES_FOLDER: &str = "files";
const DATABASE_PREFIX: &str = "trueseal_";
const DATABASE_SUFFIX: &str = ".db";

/// Which key store a profile uses. The user chooses it, and there is no automatic fallback.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum KeyStoreKind {
    /// The keychain of the operating system.
    Keychain,
    /// A key file that is encrypted with a passphrase.
    PassphraseFile,
    /// A key file that only its permissions protect.
    KeyFile,
}

/// The contents of `profile.json`. It has no `Debug` impl because it holds personal data.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Record {
    format: u32,
    id: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    device_name: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    key_store: Option<KeyStoreKind>,
    #[serde(default)]
    groups_made: u32,
    /// The application's settings, which this module stores without interpreting them.
    #[serde(default)]
    settings: BTreeMap<String, serde_json::Value>,
}

/// Only the `format` field, parsed first so that a newer file isn't mistaken for a damaged one.
#[derive(Deserialize)]
struct RecordFormat {
    format: u32,
}

/// A locked profile. Unlocked when dropped.
pub struct Profile {
    directory: PathBuf,
    id: ProfileId,
    record: Mutex<Record>,
    /// Held while the record is written, so that reading it never waits for the disk.
    writing: Mutex<()>,
    // The profile stays locked for as long as this file is open.
    _lock: File,
}

/// Why a profile can't be used. The profile is unchanged, and the error message is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProfileError {
    /// The name isn't 1 to 64 ASCII letters, digits, underscores or hyphens.
    #[error("a profile name has 1 to 64 of the characters A-Z a-z 0-9 _ -")]
    InvalidName,
    /// Another program has the profile open.
    #[error("the profile is in use by another program")]
    InUse {
        /// The id of the process that holds the lock, if known.
        pid: Option<u32>,
    },
    /// The data directory can't be written.
    #[error("the data directory can't be written: {0}")]
    NotWritable(NotWritable),
    /// The profile was written by a newer version of this program.
    #[error("the profile has format {found}; this version knows {known}")]
    TooNew {
        /// The format that was found.
        found: u32,
        /// The newest format that this version knows.
        known: u32,
    },
    /// `profile.json` is invalid, or is missing although the directory contains databases.
    #[error("the profile is damaged")]
    Damaged,
    /// The directory can't be read.
    #[error("the profile can't be read: {0}")]
    Io(io::ErrorKind),
}

impl ProfileError {
    /// Returns a stable, machine-readable name for the error.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::InvalidName => "profileInvalidName",
            Self::InUse { .. } => "profileInUse",
            Self::NotWritable(_) => "profileNotWritable",
            Self::TooNew { .. } => "profileTooNew",
            Self::Damaged => "profileDamaged",
            Self::Io(_) => "profileUnreadable",
        }
    }
}

/// Why a directory can't be written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotWritable {
    /// This user may not write there.
    #[error("permission denied")]
    PermissionDenied,
    /// The file system is mounted for reading only.
    #[error("read-only file system")]
    ReadOnly,
    /// A part of the path is not a directory.
    #[error("a part of the path is not a directory")]
    NotADirectory,
    /// The disk or the quota is full.
    #[error("no space left")]
    Full,
    /// Any other I/O error.
    #[error("{0}")]
    Other(io::ErrorKind),
}

impl NotWritable {
    /// Returns a stable, machine-readable name for the reason.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::PermissionDenied => "permissionDenied",
            Self::ReadOnly => "readOnly",
            Self::NotADirectory => "notADirectory",
            Self::Full => "full",
            Self::Other(_) => "other",
        }
    }
}

impl From<io::Error> for NotWritable {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::PermissionDenied => Self::PermissionDenied,
            io::ErrorKind::ReadOnlyFilesystem => Self::ReadOnly,
            io::ErrorKind::NotADirectory | io::ErrorKind::AlreadyExists => Self::NotADirectory,
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Self::Full,
            kind => Self::Other(kind),
        }
    }
}

impl From<io::Error> for ProfileError {
    fn from(error: io::Error) -> Self {
        Self::NotWritable(error.into())
    }
}

impl Profile {
    /// Opens and locks the profile `name` in `data_dir`, creating it if it doesn't exist.
    ///
    /// # Errors
    ///
    /// Any [`ProfileError`].
    pub fn open(data_dir: &Path, name: &str) -> Result<Self, ProfileError> {
        // A profile name obeys the same grammar as a namespace: both become file names.
        Namespace::parse(name).map_err(|_| ProfileError::InvalidName)?;
        let directory = data_dir.join(name);
        durable_file::create_private_directory(&directory)?;
        let lock = lock(&directory.join("lock"))?;
        let (id, record) = match read_record(&directory.join("profile.json"))? {
            Some(found) => found,
            None => make_record(&directory)?,
        };
        let profile = Self {
            directory,
            id,
            record: Mutex::new(record),
            writing: Mutex::new(()),
            _lock: lock,
        };
        if let Err(error) = profile.finish_restore() {
            // The next open retries the restore. The existing groups are usable in the meantime.
            tracing::warn!(%error, "what was restored can't be put in place yet");
        }
        Ok(profile)
    }

    /// Moves the databases of a committed restore into place and applies its settings.
    pub(crate) fn finish_restore(&self) -> Result<(), ProfileError> {
        restore::finish(&self.directory, |plan| {
            self.change(|record| {
                let groups = plan.namespaces();
                if record.device_name.is_none() {
                    record.device_name = plan.device_name;
                }
                settings::take(&mut record.settings, plan.settings, &groups);
            })
        })
    }

    /// The id of the profile.
    #[must_use]
    pub const fn id(&self) -> ProfileId {
        self.id
    }

    /// The profile's directory, which contains its databases.
    #[must_use]
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// The path of the profile's key file, whether or not the file exists.
    #[must_use]
    pub fn key_file_path(&self) -> PathBuf {
        self.directory.join("keys")
    }

    /// The directory in which the embedded relay stores its data.
    #[must_use]
    pub fn relay_directory(&self) -> PathBuf {
        self.directory.join("relay")
    }

    /// The name that this device shows to others, or `None` if none has been set.
    #[must_use]
    pub fn device_name(&self) -> Option<String> {
        self.record().device_name.clone()
    }

    /// Saves the name that this device shows to others.
    ///
    /// # Errors
    ///
    /// Returns [`ProfileError::NotWritable`] if saving fails. The previous name is kept.
    pub fn set_device_name(&self, name: &str) -> Result<(), ProfileError> {
        self.change(|record| record.device_name = Some(name.to_owned()))
    }

    /// The key store that the user chose, or `None` if there has been no choice yet.
    #[must_use]
    pub fn key_store(&self) -> Option<KeyStoreKind> {
        self.record().key_store
    }

    /// Saves the user's choice of key store.
    ///
    /// # Errors
    ///
    /// Returns [`ProfileError::NotWritable`] if saving fails. The previous choice is kept.
    pub fn set_key_store(&self, kind: KeyStoreKind) -> Result<(), ProfileError> {
        self.change(|record| record.key_store = Some(kind))
    }

    /// Returns the application setting that is stored under `key`.
    #[must_use]
    pub fn setting(&self, key: &str) -> Option<serde_json::Value> {
        self.record().settings.get(key).cloned()
    }

    /// Saves an application setting, or removes it if `value` is `None`.
    ///
    /// # Errors
    ///
    /// Returns [`ProfileError::NotWritable`] if saving fails. The previous value is kept.
    pub fn set_setting(
        &self,
        key: &str,
        value: Option<serde_json::Value>,
    ) -> Result<(), ProfileError> {
        self.change(|record| match value {
            Some(value) => drop(record.settings.insert(key.to_owned(), value)),
            None => drop(record.settings.remove(key)),
        })
    }

    /// The groups of this profile in the order of their creation: one per database.
    ///
    /// # Errors
    ///
    /// [`ProfileError::Io`] when the directory can't be listed.
    pub fn namespaces(&self) -> Result<Vec<Namespace>, ProfileError> {
        list_namespaces(&self.directory)
    }

    /// Removes a group with a permanently damaged database from [`Self::namespaces`], by appending
    /// `.damaged-` and a number to the file's name. The group must not be open.
    ///
    /// # Errors
    ///
    /// Fails if the file can't be moved aside, in which case it stays in place.
    pub fn retire_group(&self, namespace: &Namespace) -> Result<(), StorageFault> {
        db::file::retire(&database_path(self.directory(), namespace))
    }

    /// Generates the namespace for a new group, without creating its database. Only a counter is
    /// saved, which ensures that no namespace is used twice.
    ///
    /// # Errors
    ///
    /// [`ProfileError::NotWritable`].
    pub fn new_namespace(&self, rng: &mut impl CryptoRng) -> Result<Namespace, ProfileError> {
        let mut place = 0;
        self.change(|record| {
            record.groups_made = record.groups_made.saturating_add(1);
            place = record.groups_made;
        })?;
        Ok(Namespace::fresh(place, rng))
    }

    fn record(&self) -> MutexGuard<'_, Record> {
        mutex::lock(&self.record)
    }

    /// Applies `change` to `profile.json`, and to the in-memory copy only if the write succeeds.
    fn change(&self, change: impl FnOnce(&mut Record)) -> Result<(), ProfileError> {
        let _writing = mutex::lock(&self.writing);
        let mut record = self.record().clone();
        change(&mut record);
        write_record(&self.directory, &record)?;
        *self.record() = record;
        Ok(())
    }
}

redacted_debug!(Profile);

/// The file of the database of `namespace` in the profile directory `directory`.
#[must_use]
pub fn database_path(directory: &Path, namespace: &Namespace) -> PathBuf {
    directory.join(format!(
        "{DATABASE_PREFIX}{}{DATABASE_SUFFIX}",
        namespace.as_str()
    ))
}

/// The folder of a group's file transfers, in the profile's `directory`.
#[must_use]
pub fn files_path(directory: &Path, group: &str) -> PathBuf {
    directory.join(FILES_FOLDER).join(group)
}

/// Reads a [setting](Profile::setting) of the profile in `directory` without taking its lock.
#[must_use]
pub fn stored_setting(directory: &Path, key: &str) -> Option<serde_json::Value> {
    let (_, mut record) = read_record(&directory.join("profile.json")).ok()??;
    record.settings.remove(key)
}

fn lock(path: &Path) -> Result<File, ProfileError> {
    let mut options = durable_file::private();
    let mut file = options
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(path)?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            return Err(ProfileError::InUse {
                pid: read_pid(&file),
            });
        }
        Err(TryLockError::Error(error)) => return Err(error.into()),
    }
    // The pid only serves the "in use" error of another process, so a failed write is ignored.
    let pid = std::process::id().to_string();
    // Overwrite in place, because truncating first would make ext4 allocate and write a new block.
    let noted = file.write_all(pid.as_bytes());
    drop(noted.and_then(|()| file.set_len(pid.len() as u64)));
    Ok(file)
}

fn read_pid(mut file: &File) -> Option<u32> {
    let mut text = String::new();
    file.read_to_string(&mut text).ok()?;
    text.trim().parse().ok()
}

fn read_record(path: &Path) -> Result<Option<(ProfileId, Record)>, ProfileError> {
    let mut bytes = Vec::new();
    match File::open(path) {
        Ok(file) => file.take(RECORD_BYTES_MAX).read_to_end(&mut bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => Err(error),
    }
    .map_err(|error| ProfileError::Io(error.kind()))?;
    let RecordFormat { format } =
        serde_json::from_slice(&bytes).map_err(|_| ProfileError::Damaged)?;
    if format > FORMAT {
        return Err(ProfileError::TooNew {
            found: format,
            known: FORMAT,
        });
    }
    let record: Record = serde_json::from_slice(&bytes).map_err(|_| ProfileError::Damaged)?;
    let id = ProfileId::parse(&record.id).ok_or(ProfileError::Damaged)?;
    Ok(Some((id, record)))
}

fn make_record(directory: &Path) -> Result<(ProfileId, Record), ProfileError> {
    let has_links = db::file::exists(&directory.join(LINKS_DATABASE)).unwrap_or(true);
    if !list_namespaces(directory)?.is_empty() || has_links {
        return Err(ProfileError::Damaged);
    }
    let id = ProfileId::generate(&mut system_rng());
    let record = Record {
        format: FORMAT,
        id: id.to_text(),
        device_name: None,
        key_store: None,
        groups_made: 0,
        settings: BTreeMap::new(),
    };
    write_record(directory, &record)?;
    Ok((id, record))
}

fn write_record(directory: &Path, record: &Record) -> Result<(), ProfileError> {
    let mut bytes = serde_json::to_vec_pretty(record).map_err(|_| ProfileError::Damaged)?;
    bytes.push(b'\n');
    if bytes.len() as u64 > RECORD_BYTES_MAX {
        // `read_record` couldn't read a larger file back.
        return Err(ProfileError::NotWritable(NotWritable::Other(
            io::ErrorKind::FileTooLarge,
        )));
    }
    Ok(durable_file::replace(
        &directory.join("profile.json"),
        &bytes,
    )?)
}

pub(crate) fn list_namespaces(directory: &Path) -> Result<Vec<Namespace>, ProfileError> {
    let unreadable = |error: io::Error| ProfileError::Io(error.kind());
    let mut found = Vec::new();
    for entry in fs::read_dir(directory).map_err(unreadable)? {
        let entry = entry.map_err(unreadable)?;
        let name = entry.file_name();
        let text = name
            .to_str()
            .and_then(|name| name.strip_prefix(DATABASE_PREFIX));
        let text = text.and_then(|name| name.strip_suffix(DATABASE_SUFFIX));
        let namespace = text.and_then(|text| Namespace::parse(text).ok());
        // An empty file was left by an interrupted creation and isn't a group.
        if let Some(namespace) = namespace
            && entry.metadata().map_err(unreadable)?.len() > 0
        {
            found.push(namespace);
        }
    }
    found.sort();
    Ok(found)
}

#[cfg(test)]
mod tests;
