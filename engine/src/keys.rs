//! Storage for private keys.
//!
//! A [`KeyStore`] holds named [`item`]s. There are three kinds: the OS keychain ([`keychain`]), a
//! file with or without a passphrase ([`key_file`]), and an in-memory store for tests ([`memory`]).
//!
//! The user chooses a profile's store, and there is no fallback to another one. The profile puts
//! one secret into it, and seals the items under that. An unreadable key is reported, never
//! replaced. The kernel keyring isn't used, because a reboot clears it.
//!
//! Invariants:
//! - All calls block, so an async caller must run them outside its runtime's worker threads.
//! - A saved item is durable when [`KeyStore::save`] returns, except in a keychain.
//! - No error contains an item's name, a path or a key.

pub mod item;
pub mod key_file;
pub mod keychain;
pub(crate) mod layout;
pub mod memory;
pub(crate) mod passphrase;

use std::io;

pub use item::{GroupKeys, Identity, IdentityId, KeyItem, KeyItemName};
pub use key_file::{KeyFileStore, PassphraseFileStore};
pub use keychain::KeychainStore;
pub use memory::MemoryStore;
use rand_core::Rng as _;
use zeroize::Zeroizing;

use crate::os::system_rng;

/// A store of key items, addressed by name.
pub trait KeyStore: Send + Sync + 'static {
    /// Loads the item called `name`; `None` when the store works and has no such item.
    ///
    /// # Errors
    ///
    /// Fails if the store is unavailable or its contents are damaged.
    fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError>;

    /// Saves `item` under `name`, replacing what was there. Durable on return.
    ///
    /// # Errors
    ///
    /// Any [`KeyStoreError`]; the earlier item, if any, is then still there.
    fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError>;

    /// Removes the item called `name`; nothing happens when there is none.
    ///
    /// # Errors
    ///
    /// Any [`KeyStoreError`].
    fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError>;

    /// Checks, without showing a prompt, whether the store would answer at once.
    ///
    /// # Errors
    ///
    /// What keeps it from answering.
    fn probe(&self) -> Result<(), KeyStoreError> {
        Ok(())
    }
}

/// Why a key store operation failed. The error message is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyStoreError {
    /// No keychain is available: the session bus has no Secret Service, or this logon has no
    /// credentials.
    #[error("there is no keychain on this computer")]
    Missing,
    /// The keychain is locked and nothing unlocked it, or it didn't answer in time.
    #[error("the keychain is locked")]
    Locked,
    /// The user dismissed the keychain's unlock prompt.
    #[error("unlocking the keychain was dismissed")]
    Dismissed,
    /// The stored data is corrupt.
    #[error("the stored keys are damaged")]
    Damaged,
    /// The keys belong to another profile.
    #[error("the stored keys belong to another profile")]
    OtherProfile,
    /// The keys were written by a newer version of this program.
    #[error("the stored keys have format {found}; this version knows {known}")]
    TooNew {
        /// The format that was found.
        found: u8,
        /// The newest format that this program knows.
        known: u8,
    },
    /// The passphrase doesn't open the key file.
    #[error("this passphrase does not open the key file")]
    WrongPassphrase,
    /// An unprotected key file can be read by others.
    #[error("the key file can be read by other users of this computer (mode {mode:o})")]
    Exposed {
        /// The permission bits that were found.
        mode: u32,
    },
    /// A key file can't be created because one already exists.
    #[error("there is a key file already")]
    AlreadyThere,
    /// The file could not be read or written.
    #[error("the key file can't be used: {0}")]
    Io(io::ErrorKind),
    /// The keychain failed for an unknown reason.
    #[error("the keychain failed")]
    Failed,
}

impl KeyStoreError {
    /// Returns a stable, machine-readable name for the error.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Missing => "keyStoreMissing",
            Self::Locked => "keyStoreLocked",
            Self::Dismissed => "keyStoreDismissed",
            Self::Damaged => "keyStoreDamaged",
            Self::OtherProfile => "keyStoreOtherProfile",
            Self::TooNew { .. } => "keyStoreTooNew",
            Self::WrongPassphrase => "wrongPassphrase",
            Self::Exposed { .. } => "keyFileExposed",
            Self::AlreadyThere => "keyFileAlreadyThere",
            Self::Io(_) => "keyFile",
            Self::Failed => "keyStoreFailed",
        }
    }
}

impl From<io::Error> for KeyStoreError {
    fn from(error: io::Error) -> Self {
        Self::Io(error.kind())
    }
}

/// Loads the key of a database from the item `name`. Without such an item, generates and saves a
/// key, unless the database `exists` already: then its key is lost, and the result is `None`.
pub(crate) fn database_key(
    key_store: &dyn KeyStore,
    name: &KeyItemName,
    exists: bool,
    decode: impl FnOnce(&KeyItem) -> Result<Zeroizing<[u8; 32]>, KeyStoreError>,
    encode: impl FnOnce(&[u8; 32]) -> KeyItem,
) -> Result<Option<Zeroizing<[u8; 32]>>, KeyStoreError> {
    if let Some(item) = key_store.load(name)? {
        return decode(&item).map(Some);
    }
    if exists {
        return Ok(None);
    }
    let mut key = Zeroizing::new([0; 32]);
    system_rng().fill_bytes(key.as_mut());
    key_store.save(name, &encode(&key))?;
    Ok(Some(key))
}
