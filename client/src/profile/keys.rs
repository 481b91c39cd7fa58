//! A profile's key store: the keychain, or a key file with or without a passphrase.
//!
//! There is no automatic fallback to another store, and an unreadable store is never written to.
//! All functions in this module block.

use std::sync::Arc;

use sealpost_engine::keys::{
    KeyFileStore, KeyStore, KeyStoreError, KeychainStore, PassphraseFileStore,
};
use sealpost_engine::profile::{KeyStoreKind, Profile, ProfileKeys, RootStore};

use crate::error::{Error, ErrorCode};
use crate::profile::passphrase;
use crate::profile::settings::RELAY;
use crate::profile::setup::Setup;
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

pub(crate) fn uses_keychain(profile: &Profile) -> bool {
    matches!(profile.key_store(), None | Some(KeyStoreKind::Keychain))
}

/// Opens a profile's keys, with the store that it uses.
pub(crate) fn open(
    profile: &Profile,
    setup: &Setup,
    passphrase: Option<&str>,
) -> Result<Arc<ProfileKeys>, Error> {
    let root = match profile.key_store() {
        None | Some(KeyStoreKind::Keychain) => RootStore::Keychain(setup.keychain.clone()),
        Some(KeyStoreKind::KeyFile) => {
            let file = KeyFileStore::open(&profile.key_file_path());
            RootStore::File(Arc::new(file.map_err(key_file_error)?))
        }
        Some(KeyStoreKind::PassphraseFile) => {
            let passphrase = passphrase.ok_or(ErrorCode::PassphraseNeeded)?;
            RootStore::File(Arc::new(open_passphrase_file(profile, passphrase)?))
        }
    };
    open_with(profile, setup, root)
}

pub(crate) fn open_with(
    profile: &Profile,
    setup: &Setup,
    root: RootStore,
) -> Result<Arc<ProfileKeys>, Error> {
    Ok(ProfileKeys::open(profile, root, Arc::clone(&setup.clock))?.into())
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
) -> Result<RootStore, Error> {
    let store = match PassphraseFileStore::create(
        &profile.key_file_path(),
        &passphrase::prepare(passphrase)?,
    ) {
        // Left by an attempt that ended before the choice was stored; it holds no keys.
        Err(KeyStoreError::AlreadyThere) => open_passphrase_file(profile, passphrase)?,
        created => created?,
    };
    profile.set_key_store(KeyStoreKind::PassphraseFile)?;
    Ok(RootStore::File(Arc::new(store)))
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
