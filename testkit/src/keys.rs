//! The keys of a profile that a program has made.

use std::sync::Arc;

use sealpost_engine::clock::SystemClock;
use sealpost_engine::keys::{KeyFileStore, KeyStoreError};
use sealpost_engine::profile::{Profile, ProfileKeys, RootStore};

/// Opens the keys of a profile whose key file has no passphrase.
///
/// # Errors
///
/// The key file can't be opened.
pub fn of(profile: &Profile) -> Result<ProfileKeys, KeyStoreError> {
    let file = Arc::new(KeyFileStore::open(&profile.key_file_path())?);
    ProfileKeys::open(profile, RootStore::File(file), Arc::new(SystemClock))
}
