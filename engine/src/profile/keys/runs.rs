//! The markers of the groups' last runs, which reveal a database that was put back.
//!
//! They share one keychain item, which a restored folder doesn't bring along. Beside a key file
//! they are in a file of their own. A lost write leaves an earlier marker, which the database knows
//! too, so failures are ignored and nothing is synced.

use std::path::{Path, PathBuf};

use super::RootStore;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::core::profile_id::ProfileId;
use crate::keys::{GroupKeys, KeyItem, KeyItemName, KeyStoreError};
use crate::os::{durable_file, twin_file};

const FILE_NAME: &str = "runs";

/// The start of an identity's id, and its marker.
type Entry = [u8; 8 + 16];

/// How many markers are kept, newest first. A Windows credential holds 2,560 bytes.
const ENTRIES_MAX: usize = 100;

pub(super) struct Runs<'a> {
    path: PathBuf,
    profile: &'a ProfileId,
    root: &'a RootStore,
}

impl<'a> Runs<'a> {
    pub(super) fn new(directory: &Path, profile: &'a ProfileId, root: &'a RootStore) -> Self {
        let path = directory.join(FILE_NAME);
        Self {
            path,
            profile,
            root,
        }
    }

    pub(super) fn last(&self, keys: &GroupKeys) -> Option<RunMarker> {
        let (tag, entries) = (tag(keys)?, self.read().ok()?);
        let entry = entries.iter().find(|entry| entry.starts_with(tag))?;
        Some(RunMarker::from_bytes(*entry.last_chunk()?))
    }

    pub(super) fn note(&self, keys: &GroupKeys, run: RunMarker) {
        let (Some(tag), Ok(entries)) = (tag(keys), self.read()) else {
            return;
        };
        let others = entries.iter().filter(|entry| !entry.starts_with(tag));
        let mut bytes = [tag, run.as_bytes()].concat();
        bytes.extend(others.take(ENTRIES_MAX - 1).flatten());
        let item = KeyItem::from_runs(self.profile, &bytes);
        let is_saved = match self.root {
            RootStore::Keychain(store) => store.save(&self.name(), &item).is_ok(),
            RootStore::File(_) => twin_file::overwrite(&self.path, item.as_bytes()).is_ok(),
        };
        tracing::debug!(is_saved, "the run's marker is written");
    }

    pub(super) fn remove(&self) {
        match self.root {
            RootStore::Keychain(store) => drop(store.remove(&self.name())),
            RootStore::File(_) => drop(durable_file::remove_unsynced(&self.path)),
        }
    }

    /// Fails rather than show a prompt. A damaged item counts as empty.
    fn read(&self) -> Result<Vec<Entry>, KeyStoreError> {
        let item = match self.root {
            RootStore::Keychain(store) => store.probe().and_then(|()| store.load(&self.name()))?,
            RootStore::File(_) => {
                twin_file::read_one(&self.path)?.map(|bytes| KeyItem::from_bytes(bytes.to_vec()))
            }
        };
        let bytes = item.as_ref().and_then(|item| item.runs(self.profile).ok());
        Ok(bytes.unwrap_or_default().as_chunks().0.to_vec())
    }

    fn name(&self) -> KeyItemName {
        KeyItemName::runs(self.profile)
    }
}

/// Markers belong to an identity, so a copy of the profile that has got new ones shares none.
fn tag(keys: &GroupKeys) -> Option<&[u8]> {
    keys.first_identity()?.id.as_bytes().get(..8)
}
