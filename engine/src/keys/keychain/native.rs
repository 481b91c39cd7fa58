//! Keychain Services and the Credential Manager, as `keyring` chooses them.

use std::collections::HashMap;

use keyring_core::{Entry, Error};

use super::{KeyItem, KeyItemName, KeyStoreError, SERVICE, timed};

/// The name of an item that never exists.
const PROBED_ITEM: &str = "probe";

/// Nothing to hold: `keyring` keeps its store for the process.
#[derive(Default)]
pub(super) struct Platform;

#[expect(clippy::unused_self, reason = "the Secret Service has a connection")]
impl Platform {
    pub(super) fn run<T>(
        &self,
        call: impl Fn(&Self) -> Result<T, KeyStoreError>,
    ) -> Result<T, KeyStoreError> {
        call(self)
    }

    /// Reads an item, because a Windows logon without credentials fails only then.
    pub(super) fn probe(&self) -> Result<(), KeyStoreError> {
        read(PROBED_ITEM).map(drop)
    }

    /// The system prompts when an item is used.
    pub(super) fn unlock(&self) -> Result<(), KeyStoreError> {
        self.probe()
    }

    pub(super) fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
        timed(|| read(name.as_str()))
    }

    pub(super) fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
        timed(|| {
            entry(name.as_str())?
                .set_secret(item.as_bytes())
                .map_err(sort)
        })
    }

    pub(super) fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        timed(|| match entry(name.as_str())?.delete_credential() {
            Err(Error::NoEntry) => Ok(()),
            removed => removed.map_err(sort),
        })
    }

    pub(super) const fn forget(&self) {}

    /// The system's own keychain is always there.
    pub(super) fn holder() -> Option<String> {
        Some(String::new())
    }
}

fn read(name: &str) -> Result<Option<KeyItem>, KeyStoreError> {
    match entry(name)?.get_secret() {
        Err(Error::NoEntry) => Ok(None),
        secret => secret.map(KeyItem::from_bytes).map(Some).map_err(sort),
    }
}

fn entry(name: &str) -> Result<Entry, KeyStoreError> {
    // The first call also makes `keyring` choose the store.
    if keyring::Entry::store_status().is_err() {
        return Err(KeyStoreError::Missing);
    }
    let mut modifiers = HashMap::new();
    if cfg!(windows) {
        // By default a credential roams to the user's other computers. Persistence is not part of
        // its name: a roaming one is still found, and is local after the next write.
        modifiers.insert("persistence", "Local");
    }
    Entry::new_with_modifiers(SERVICE, name, &modifiers).map_err(sort)
}

fn sort(error: Error) -> KeyStoreError {
    match error {
        // Windows reports only ERROR_NO_SUCH_LOGON_SESSION in this way, which no unlocking ends.
        Error::NoStorageAccess(_) if cfg!(windows) => KeyStoreError::Missing,
        Error::NoStorageAccess(_) => KeyStoreError::Locked,
        #[cfg(target_os = "macos")]
        Error::PlatformFailure(cause) => cause
            .downcast_ref::<security_framework::base::Error>()
            .map_or(KeyStoreError::Failed, |e| super::sort_os_status(e.code())),
        Error::NoDefaultStore => KeyStoreError::Missing,
        Error::Ambiguous(_) | Error::BadEncoding(_) | Error::BadDataFormat(..) => {
            KeyStoreError::Damaged
        }
        _ => KeyStoreError::Failed,
    }
}
