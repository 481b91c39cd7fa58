//! A profile: the directory that holds one user's data, locked while it is in use.
//!
//! This module manages `<data-dir>/<profile>/` (mode 0700), but never opens a database. The
//! directory contains `lock`, `profile.json` (mode 0600, with a second copy), one
//! `trueseal_<namespace>.db` per group, the [sealed keys](ProfileKeys), the index `names`, `links.db`,
//! `wormholes.db`, `relay/` for the embedded relay, and during a restore the staging folders of
//! `backup/restore.rs`.
//!
//! Invariants:
//! - Only one process has a profile open. The OS releases the file lock even after a crash.
//! - A failed open changes no existing data.
//! - A directory with databases but no `profile.json` is treated as damaged rather than new,
//!   because a new profile id would make all of its keys inaccessible.

mod keys;
pub(crate) mod names;
pub(crate) mod restore;
pub(crate) mod settings;

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};

use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};

pub use self::keys::{ProfileKeys, RootStore};
pub use self::names::NameIndex;
use crate::core::error::StorageFault;
use crate::core::namespace::Namespace;
pub use crate::core::profile_id::ProfileId;
use crate::db;
use crate::os::{durable_file, mutex, system_rng, twin_file};

/// The format of `profile.json` that this version writes.
const FORMAT: u32 = 1;

const RECORD_FILE: &str = "profile.json";

/// The name of the links' database in a profile's folder.
pub const LINKS_DATABASE: &str = "links.db";

/// The name of the lasting wormholes' database in a profile's folder.
pub const WORMHOLES_DATABASE: &str = "wormholes.db";

const FILES_FOLDER: &str = "files";
pub(crate) const DATABASE_PREFIX: &str = "trueseal_";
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
        let (id, record) = match read_record(&directory)? {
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

    /// The groups of this profile in the order of their creation: one per database, even an empty one.
    ///
    /// # Errors
    ///
    /// [`ProfileError::Io`] when the directory can't be listed.
    pub fn namespaces(&self) -> Result<Vec<Namespace>, ProfileError> {
        list_namespaces(&self.directory, false)
    }

    /// Sets a permanently damaged database aside, by appending `.damaged-` and a number to its name.
    /// `file` is its path within the profile's folder. It must not be open.
    ///
    /// # Errors
    ///
    /// Fails if the file can't be renamed.
    pub fn retire_database(&self, file: &str) -> Result<(), StorageFault> {
        db::file::retire(&self.directory.join(file))
    }

    /// Returns the names of the files that were damaged and have been replaced by their second
    /// copies, and forgets them.
    #[must_use]
    pub fn take_repaired(&self) -> Vec<String> {
        let entries = fs::read_dir(&self.directory)
            .into_iter()
            .flatten()
            .flatten();
        let repaired = entries.filter_map(|entry| {
            let name = entry.file_name().into_string().ok()?;
            let file = name.strip_suffix(twin_file::REPAIRED)?;
            fs::remove_file(entry.path()).ok().map(|()| file.to_owned())
        });
        repaired.collect()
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
    directory.join(database_name(namespace))
}

/// The name of the database of `namespace`.
#[must_use]
pub fn database_name(namespace: &Namespace) -> String {
    format!("{DATABASE_PREFIX}{}{DATABASE_SUFFIX}", namespace.as_str())
}

/// The namespace whose database is called `name`. A sync client's copy of one has none.
#[must_use]
pub fn namespace_of(name: &str) -> Option<Namespace> {
    let text = name.strip_prefix(DATABASE_PREFIX)?;
    let namespace = Namespace::parse(text.strip_suffix(DATABASE_SUFFIX)?).ok();
    namespace.filter(|namespace| !namespace.extends_generated())
}

/// The folder of a group's file transfers, in the profile's `directory`.
#[must_use]
pub fn files_path(directory: &Path, group: &str) -> PathBuf {
    directory.join(FILES_FOLDER).join(group)
}

/// Reads a [setting](Profile::setting) of the profile in `directory` without taking its lock.
#[must_use]
pub fn stored_setting(directory: &Path, key: &str) -> Option<serde_json::Value> {
    let read = |path: &PathBuf| parse_record(&twin_file::read_one(path).ok()??).ok();
    let (_, mut record) = twin_file::paths(&directory.join(RECORD_FILE))
        .iter()
        .find_map(read)?;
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

fn read_record(directory: &Path) -> Result<Option<(ProfileId, Record)>, ProfileError> {
    let is_whole = |bytes: &[u8]| !matches!(parse_record(bytes), Err(ProfileError::Damaged));
    let bytes = twin_file::read(&directory.join(RECORD_FILE), is_whole);
    let bytes = bytes.map_err(|error| ProfileError::Io(error.kind()))?;
    bytes.map(|bytes| parse_record(&bytes)).transpose()
}

fn parse_record(bytes: &[u8]) -> Result<(ProfileId, Record), ProfileError> {
    let RecordFormat { format } =
        serde_json::from_slice(bytes).map_err(|_| ProfileError::Damaged)?;
    if format > FORMAT {
        return Err(ProfileError::TooNew {
            found: format,
            known: FORMAT,
        });
    }
    let record: Record = serde_json::from_slice(bytes).map_err(|_| ProfileError::Damaged)?;
    let id = ProfileId::parse(&record.id).ok_or(ProfileError::Damaged)?;
    Ok((id, record))
}

fn make_record(directory: &Path) -> Result<(ProfileId, Record), ProfileError> {
    let has_links = db::file::exists(&directory.join(LINKS_DATABASE)).unwrap_or(true);
    if !list_namespaces(directory, true)?.is_empty() || has_links {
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
    if bytes.len() as u64 > twin_file::BYTES_MAX {
        // `read_record` couldn't read a larger file back.
        return Err(ProfileError::NotWritable(NotWritable::Other(
            io::ErrorKind::FileTooLarge,
        )));
    }
    Ok(twin_file::write_often(
        &directory.join(RECORD_FILE),
        &bytes,
    )?)
}

/// Lists the groups that have a database, and `with_retired` also those that were set aside.
pub(crate) fn list_namespaces(
    directory: &Path,
    with_retired: bool,
) -> Result<Vec<Namespace>, ProfileError> {
    let unreadable = |error: io::Error| ProfileError::Io(error.kind());
    let mut found = BTreeSet::new();
    for entry in fs::read_dir(directory).map_err(unreadable)? {
        let name = entry.map_err(unreadable)?.file_name();
        let name = name.to_string_lossy();
        let retired = name.split_once(".damaged-").filter(|_| with_retired);
        found.extend(namespace_of(retired.map_or(&name, |(name, _)| name)));
    }
    Ok(found.into_iter().collect())
}

#[cfg(test)]
mod tests;
