//! A profile's key store: the keychain, or a key file with or without a passphrase.
//!
//! There is no automatic fallback to another store, and an unreadable store is never written to.
//! All functions in this module block.

use std::sync::Arc;

use sealpost_engine::core::namespace::Namespace;
use sealpost_engine::keys::{
    KeyFileStore, KeyItem, KeyItemName, KeyStore, KeyStoreError, KeychainStore, PassphraseFileStore,
};
use sealpost_engine::profile::{KeyStoreKind, Profile};

use crate::error::{Error, ErrorCode};
use crate::profile::passphrase;
use crate::profile::settings::{RELAY, RETIRED_GROUPS};
use crate::view::KeyStoreChoice;

/// The keychain of the system: a key store that can be asked whether it is of any use.
pub trait Keychain: KeyStore {
    /// Asks whether items can be read and written, and lets it ask the person to unlock it.
    ///
    /// # Errors
    ///
    /// What is wrong with it.
    fn check(&self) -> Result<(), KeyStoreError>;
}

impl Keychain for KeychainStore {
    fn check(&self) -> Result<(), KeyStoreError> {
        Self::check(self)
    }
}

/// Whether a profile is still without keys, also without that of a relay.
pub(crate) fn may_choose_passphrase(profile: &Profile) -> bool {
    let without_groups = profile.namespaces().is_ok_and(|found| found.is_empty());
    without_groups && profile.key_store().is_none() && RELAY.get(profile).is_none()
}

/// Opens the key store that a profile uses.
pub(crate) fn open(
    profile: &Profile,
    keychain: Arc<dyn Keychain>,
    passphrase: Option<&str>,
) -> Result<Arc<dyn KeyStore>, Error> {
    Ok(match profile.key_store() {
        None | Some(KeyStoreKind::Keychain) => {
            keychain.check()?;
            keychain
        }
        Some(KeyStoreKind::KeyFile) => {
            Arc::new(KeyFileStore::open(&profile.key_file_path()).map_err(key_file_error)?)
        }
        Some(KeyStoreKind::PassphraseFile) => Arc::new(open_passphrase_file(
            profile,
            passphrase.ok_or(ErrorCode::PassphraseNeeded)?,
        )?),
    })
}

pub(crate) fn open_passphrase_file(
    profile: &Profile,
    passphrase: &str,
) -> Result<PassphraseFileStore, Error> {
    let open = |form: &str| PassphraseFileStore::open(&profile.key_file_path(), form);
    passphrase::try_forms(passphrase, KeyStoreError::WrongPassphrase, open).map_err(key_file_error)
}

/// Creates a key file under a passphrase and makes it the profile's key store.
pub(crate) fn create_passphrase_file(
    profile: &Profile,
    passphrase: &str,
) -> Result<Arc<dyn KeyStore>, Error> {
    let store = match PassphraseFileStore::create(
        &profile.key_file_path(),
        &passphrase::prepare(passphrase)?,
    ) {
        // Left by an attempt that ended before the choice was stored; it holds no keys.
        Err(KeyStoreError::AlreadyThere) => open_passphrase_file(profile, passphrase)?,
        created => created?,
    };
    profile.set_key_store(KeyStoreKind::PassphraseFile)?;
    Ok(Arc::new(store))
}

/// Creates a key file without a passphrase and makes it the profile's key store.
pub(crate) fn create_key_file(profile: &Profile) -> Result<(), Error> {
    let path = profile.key_file_path();
    match KeyFileStore::create(&path) {
        Err(KeyStoreError::AlreadyThere) => KeyFileStore::open(&path).map_err(key_file_error)?,
        created => created?,
    };
    Ok(profile.set_key_store(KeyStoreKind::KeyFile)?)
}

/// A damaged key file is not the keychain's fault.
fn key_file_error(error: KeyStoreError) -> Error {
    match error {
        KeyStoreError::Damaged => ErrorCode::KeyFileUnusable.because("damaged"),
        other => other.into(),
    }
}

impl KeyStoreChoice {
    pub(crate) fn of(profile: Option<&Profile>) -> Self {
        match profile.and_then(Profile::key_store) {
            None | Some(KeyStoreKind::Keychain) => Self::Keychain,
            Some(KeyStoreKind::PassphraseFile) => Self::Passphrase,
            Some(KeyStoreKind::KeyFile) => Self::File,
        }
    }
}

/// Moves all keys of a profile to another store. They are read back from it before the profile
/// names it, and removed from the old one only then, so a crash leaves a store with all of them.
pub(crate) fn move_keys(
    profile: &Profile,
    from: &dyn KeyStore,
    to: &dyn KeyStore,
    kind: KeyStoreKind,
) -> Result<(), Error> {
    let id = profile.id();
    let mut groups = profile.namespaces()?;
    let retired = RETIRED_GROUPS.get(profile);
    groups.extend(retired.iter().flat_map(|name| Namespace::parse(name)));
    let mut names: Vec<KeyItemName> = groups
        .iter()
        .map(|namespace| KeyItemName::group(&id, namespace))
        .collect();
    names.extend(KeyItemName::of_profile(&id));
    for name in &names {
        if let Some(item) = from.load(name)? {
            copy_key(to, name, &item)?;
        }
    }
    profile.set_key_store(kind)?;
    for name in &names {
        // What stays behind is a second copy in a place that the person trusted before.
        let _ = from.remove(name);
    }
    Ok(())
}

fn copy_key(to: &dyn KeyStore, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
    to.save(name, item)?;
    let read = to.load(name)?;
    let is_same = read.is_some_and(|read| read.as_bytes() == item.as_bytes());
    is_same.then_some(()).ok_or(KeyStoreError::Damaged)
}
