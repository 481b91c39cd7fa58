//! An index of the groups' names, so that a command that names a group needn't open the others.
//!
//! The index is only a cache. Each entry holds the size and modification time that the group's
//! database had when it was closed, and counts only while they are unchanged and there is no WAL.
//! A crash, an earlier release or a replaced file therefore makes an entry void, never wrong.
//!
//! The file is a nonce `[12]` and the entries, encrypted with ChaCha20-Poly1305. Its key is derived
//! from the oldest group's database key, so that reading it takes one request to the key store. It
//! isn't synced, because a file that can't be decrypted counts as empty.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use chacha20poly1305::ChaCha20Poly1305;
use chacha20poly1305::aead::{Aead as _, KeyInit as _};
use rand_core::Rng as _;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use super::{Profile, database_path};
use crate::core::namespace::Namespace;
use crate::db::file::beside;
use crate::keys::{GroupKeys, KeyItemName, KeyStore};
use crate::os::{durable_file, system_rng, twin_file};

const FILE_NAME: &str = "names";
const KEY_LABEL: &[u8] = b"sealpost name index key v1\0";
const NONCE_BYTES: usize = 12;

/// The names that a profile's groups had when they were last closed. All methods block.
pub struct NameIndex {
    directory: PathBuf,
    cipher: ChaCha20Poly1305,
    entries: Entries,
}

/// The entries by namespace.
type Entries = BTreeMap<String, Entry>;

#[derive(Serialize, Deserialize)]
struct Entry {
    database: Stamp,
    /// A digest, so that the file's size doesn't reveal the name's length.
    name: String,
}

/// Identifies the contents of a closed database without reading them.
#[derive(PartialEq, Eq, Serialize, Deserialize)]
struct Stamp {
    bytes: u64,
    modified: SystemTime,
}

impl NameIndex {
    /// Reads a profile's index. Returns `None` if its key is unavailable, or if the profile has
    /// fewer than two groups and so needs none.
    pub fn open(profile: &Profile, key_store: &dyn KeyStore) -> Option<Self> {
        let namespaces = profile.namespaces().ok()?;
        let [oldest, _, ..] = namespaces.as_slice() else {
            return None;
        };
        let item = key_store.load(&KeyItemName::group(&profile.id(), oldest));
        let keys = GroupKeys::decode(&item.ok()??, &profile.id()).ok()?;
        let hash = Sha256::new_with_prefix(KEY_LABEL).chain_update(keys.database_key());
        let key = Zeroizing::new(<[u8; 32]>::from(hash.finalize()));
        let mut index = Self {
            directory: profile.directory().to_owned(),
            cipher: ChaCha20Poly1305::new((&*key).into()),
            entries: Entries::new(),
        };
        index.entries = index.read().unwrap_or_default();
        Some(index)
    }

    /// Returns `true` if the group is closed and certainly isn't called `name`.
    #[must_use]
    pub fn rules_out(&self, group: &str, name: &str) -> bool {
        self.entries.get(group).is_some_and(|entry| {
            entry.name != digest(name) && entry.is_current(&self.directory, group)
        })
    }

    /// Records the names of groups that were just closed, and writes the index. Void entries, such
    /// as those of deleted groups, are dropped.
    ///
    /// # Errors
    ///
    /// The file can't be written. That only makes a later command open more groups.
    pub fn save(mut self, closed: Vec<(String, Option<String>)>) -> io::Result<()> {
        let directory = &self.directory;
        self.entries
            .retain(|group, entry| entry.is_current(directory, group));
        for (group, name) in closed {
            if let Some(database) = Stamp::of(directory, &group) {
                let name = digest(&name.unwrap_or_default());
                self.entries.insert(group, Entry { database, name });
            }
        }
        self.write()
    }

    /// Removes a profile's index, if it has one.
    ///
    /// # Errors
    ///
    /// The file can't be removed.
    pub fn remove(profile: &Profile) -> io::Result<()> {
        durable_file::remove_unsynced(&profile.directory().join(FILE_NAME))
    }

    fn read(&self) -> Option<Entries> {
        let bytes = fs::read(self.directory.join(FILE_NAME)).ok()?;
        let (nonce, sealed) = bytes.split_first_chunk::<NONCE_BYTES>()?;
        serde_json::from_slice(&self.cipher.decrypt(nonce.into(), sealed).ok()?).ok()
    }

    fn write(&self) -> io::Result<()> {
        let mut nonce = [0; NONCE_BYTES];
        system_rng().fill_bytes(&mut nonce);
        let plain = serde_json::to_vec(&self.entries)?;
        let sealed = self.cipher.encrypt(&nonce.into(), plain.as_slice());
        let bytes = [
            &nonce[..],
            &sealed.map_err(|_| io::ErrorKind::FileTooLarge)?,
        ]
        .concat();
        twin_file::overwrite(&self.directory.join(FILE_NAME), &bytes)
    }
}

redacted_debug!(NameIndex);

impl Entry {
    fn is_current(&self, directory: &Path, group: &str) -> bool {
        Stamp::of(directory, group).is_some_and(|now| now == self.database)
    }
}

impl Stamp {
    /// Returns `None` if the group's database is missing or open, or wasn't closed properly.
    fn of(directory: &Path, group: &str) -> Option<Self> {
        let path = database_path(directory, &Namespace::parse(group).ok()?);
        if beside(&path, "-wal").try_exists().ok()? {
            return None;
        }
        let metadata = fs::metadata(path).ok()?;
        Some(Self {
            bytes: metadata.len(),
            modified: metadata.modified().ok()?,
        })
    }
}

fn digest(name: &str) -> String {
    hex::encode(Sha256::digest(name))
}
