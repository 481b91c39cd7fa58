//! A profile's keys, sealed in its folder under one secret that its *root store* holds.
//!
//! A keychain may lose its latest writes, so nothing that matters is written to it more than once.
//! `docs/design/keys.md` has the reasons and the formats.
//!
//! Invariants:
//! - A secret is in a key file or in the [`Pending`] file before anything is sealed under it.
//! - An item that an earlier release put into the root store is removed from there only when its
//!   sealed files, and the secret that opens them, are durable.
//! - Sealed files that can't be opened are renamed, never overwritten.

mod pending;
mod runs;
mod sealed;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use rand_core::Rng as _;
use zeroize::Zeroizing;

use self::pending::Pending;
use self::runs::Runs;
use self::sealed::SealedItem;
use super::{Profile, list_namespaces};
use crate::core::profile_id::ProfileId;
use crate::keys::{GroupKeys, KeyItem, KeyItemName, KeyStore, KeyStoreError};
use crate::os::clock::Clock;
use crate::os::mutex::lock;
use crate::os::system_rng;

type SecretId = [u8; 16];
type Secrets = BTreeMap<SecretId, Zeroizing<[u8; 32]>>;

/// The store that holds a profile's secret.
#[derive(Clone)]
pub enum RootStore {
    /// A keychain, which may write to its disk some time after it has answered.
    Keychain(Arc<dyn KeyStore>),
    /// A key file, whose writes are durable on return.
    File(Arc<dyn KeyStore>),
}

redacted_debug!(RootStore(..));

impl RootStore {
    fn store(&self) -> &dyn KeyStore {
        let (Self::Keychain(store) | Self::File(store)) = self;
        &**store
    }
}

/// The key store of one profile. Once it is open, its root store may lock, restart or end.
pub struct ProfileKeys {
    directory: PathBuf,
    profile: ProfileId,
    root: RootStore,
    clock: Arc<dyn Clock>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// One secret, unless a keychain was replaced for a while and a backup restored meanwhile.
    secrets: Secrets,
    /// The secrets that sealed files name, but the root store lacks.
    lost: Vec<SecretId>,
    /// When the secrets were written to a keychain, until that is known to have kept them.
    pending_since_ms: Option<u64>,
}

redacted_debug!(ProfileKeys(..));

impl ProfileKeys {
    /// Reads the profile's secret, and continues moving the keys of earlier releases. Blocks, and
    /// may show the keychain's prompt. A missing secret isn't an error: its items count as absent.
    ///
    /// # Errors
    ///
    /// The root store doesn't answer, or the profile's folder can't be read.
    pub fn open(
        profile: &Profile,
        root: RootStore,
        clock: Arc<dyn Clock>,
    ) -> Result<Self, KeyStoreError> {
        let keys = Self {
            directory: profile.directory().to_owned(),
            profile: profile.id(),
            root,
            clock,
            state: Mutex::default(),
        };
        let (mut state, mut failure) = (State::default(), None);
        for id in sealed::secret_ids(&keys.directory)? {
            match keys.read_secret(&id) {
                Ok(Some(secret)) => drop(state.secrets.insert(id, secret)),
                Ok(None) => state.lost.push(id),
                Err(error) => failure = Some(error),
            }
        }
        // An earlier secret in a keyring that stays locked must not keep the current one's groups closed.
        if let Some(error) = failure.filter(|_| state.secrets.is_empty()) {
            return Err(error);
        }
        keys.review_pending(&mut state)?;
        *lock(&keys.state) = state;
        Ok(keys)
    }

    /// Whether [`Self::review`] has anything to do.
    #[must_use]
    pub fn needs_review(&self) -> bool {
        let is_due = |since_ms| pending::is_due(since_ms, self.clock.now_ms());
        let state = self.state.try_lock();
        state
            .is_ok_and(|state| !state.lost.is_empty() || state.pending_since_ms.is_some_and(is_due))
    }

    /// Repeats the work of [`Self::open`] in a program that keeps running, if the root store answers
    /// without a prompt. Returns whether a missing secret has come back. Blocks.
    pub fn review(&self) -> bool {
        if self.root.store().probe().is_err() {
            return false;
        }
        // Without the lock, because a secret may have come back in a keyring that prompts.
        let lost = std::mem::take(&mut lock(&self.state).lost);
        let read = Vec::from_iter(lost.into_iter().map(|id| (id, self.read_secret(&id))));
        let mut state = lock(&self.state);
        let known = state.secrets.len();
        for (id, secret) in read {
            match secret {
                Ok(Some(secret)) => drop(state.secrets.insert(id, secret)),
                Ok(None) | Err(KeyStoreError::Missing) => state.lost.push(id),
                // Another attempt could show another prompt.
                Err(_) => {}
            }
        }
        if let Err(error) = self.review_pending(&mut state) {
            tracing::debug!(%error, "the new secret can't be confirmed yet");
        }
        state.secrets.len() > known
    }

    /// Moves the secret to another root store. `commit` must durably make that one the profile's,
    /// and runs when both have the secret. Blocks.
    ///
    /// # Errors
    ///
    /// Either store fails, or `commit` does. The old store then still opens everything.
    pub fn move_to<E: From<KeyStoreError>>(
        &self,
        root: RootStore,
        commit: impl FnOnce() -> Result<(), E>,
    ) -> Result<Self, E> {
        let mut state = lock(&self.state);
        let old_items = self.seal_old_items(&mut state)?;
        let moved = Self {
            directory: self.directory.clone(),
            profile: self.profile,
            root,
            clock: Arc::clone(&self.clock),
            state: Mutex::default(),
        };
        let mut moved_state = State {
            secrets: state.secrets.clone(),
            lost: state.lost.clone(),
            pending_since_ms: None,
        };
        let stored = moved.store_secrets(&mut moved_state).map_err(E::from);
        if let Err(error) = stored.and_then(|()| commit()) {
            if matches!(self.root, RootStore::File(_)) {
                let _ = Pending::erase(&self.directory);
            }
            return Err(error);
        }
        let secrets = state.secrets.keys();
        let secrets = secrets.map(|id| KeyItemName::secret(&self.profile, id));
        for name in secrets.chain(old_items) {
            // What stays behind is a second copy in a place that the user trusted before.
            let _ = self.root.store().remove(&name);
        }
        self.runs().remove();
        if matches!(moved.root, RootStore::File(_)) {
            // The next start tries again.
            let _ = Pending::erase(&self.directory);
        }
        *lock(&moved.state) = moved_state;
        Ok(moved)
    }

    /// Seals every item under a new secret, for a profile that was copied. The old secret stays in the
    /// root store, which the other copy may share. Blocks.
    ///
    /// # Errors
    ///
    /// The root store or the disk fails. Every item then still opens.
    pub fn renew_secret(&self) -> Result<(), KeyStoreError> {
        let mut state = lock(&self.state);
        self.seal_old_items(&mut state)?;
        let (id, secret) = new_secret();
        state.secrets.insert(id, secret.clone());
        self.store_secrets(&mut state)?;
        for name in self.names()? {
            if let Ok(Some(item)) = self.item(&name).read(&state.secrets) {
                self.item(&name).write((&id, &secret), &item)?;
            }
        }
        state.secrets.retain(|known, _| *known == id);
        self.store_secrets(&mut state)
    }

    /// Renames an item's files if they can't be opened, so that a new item can take their place.
    ///
    /// # Errors
    ///
    /// The files can't be read or renamed.
    pub fn set_aside(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        let (state, item) = (lock(&self.state), self.item(name));
        match item.read(&state.secrets) {
            Ok(None) | Err(KeyStoreError::Damaged) => item.set_aside(),
            read => read.map(drop),
        }
    }

    /// The name of the first of an item's two files in the profile's folder.
    #[must_use]
    pub fn file_name(name: &KeyItemName) -> String {
        sealed::file_name(name)
    }

    fn item<'a>(&self, name: &'a KeyItemName) -> SealedItem<'a> {
        SealedItem::new(&self.directory, name)
    }

    fn runs(&self) -> Runs<'_> {
        Runs::new(&self.directory, &self.profile, &self.root)
    }

    fn read_secret(&self, id: &SecretId) -> Result<Option<Zeroizing<[u8; 32]>>, KeyStoreError> {
        let name = KeyItemName::secret(&self.profile, id);
        let item = self.root.store().load(&name)?;
        match item.map(|item| item.secret(&self.profile)).transpose() {
            Err(KeyStoreError::Damaged | KeyStoreError::OtherProfile) => Ok(None),
            secret => secret,
        }
    }

    /// Writes the secrets to the root store, and before that to the pending file of a keychain.
    fn store_secrets(&self, state: &mut State) -> Result<(), KeyStoreError> {
        if matches!(self.root, RootStore::Keychain(_)) && !state.secrets.is_empty() {
            let (since_ms, secrets) = (self.clock.now_ms(), state.secrets.clone());
            Pending { since_ms, secrets }.write(&self.directory)?;
            state.pending_since_ms = Some(since_ms);
        }
        state.secrets.iter().try_for_each(|(id, secret)| {
            let name = KeyItemName::secret(&self.profile, id);
            let item = KeyItem::from_secret(&self.profile, secret);
            self.root.store().save(&name, &item)
        })
    }

    /// Writes the pending secrets again if the keychain has lost them. Once it has kept them long
    /// enough, erases their file and the items of earlier releases.
    fn review_pending(&self, state: &mut State) -> Result<(), KeyStoreError> {
        let (now_ms, is_file) = (self.clock.now_ms(), matches!(self.root, RootStore::File(_)));
        let pending = Pending::read(&self.directory)?;
        if let Some(Pending { since_ms, secrets }) = &pending {
            // Without a time, or after the clock was set back, the wait begins again.
            let mut is_kept = is_file || (1..=now_ms).contains(since_ms);
            for (id, secret) in secrets {
                is_kept &= self.read_secret(id)?.as_ref() == Some(secret);
                state.secrets.insert(*id, secret.clone());
                state.lost.retain(|lost| lost != id);
            }
            state.pending_since_ms = Some(*since_ms);
            if !is_kept {
                return self.store_secrets(state);
            }
            if !is_file && !pending::is_due(*since_ms, now_ms) {
                return Ok(());
            }
        } else if !is_file {
            return Ok(());
        }
        // A failure leaves the old items in use, and the next start tries again.
        let removed = self.seal_old_items(state).and_then(|names| {
            let mut names = names.iter();
            names.try_for_each(|name| self.root.store().remove(name))
        });
        if removed.is_ok() && pending.is_some() {
            Pending::erase(&self.directory)?;
        }
        state.pending_since_ms = None;
        Ok(())
    }

    /// The names of all items that the profile may have.
    fn names(&self) -> Result<Vec<KeyItemName>, KeyStoreError> {
        let groups = list_namespaces(&self.directory, true).map_err(|_| KeyStoreError::Failed)?;
        let groups = groups
            .iter()
            .map(|id| KeyItemName::group(&self.profile, id));
        Ok(groups
            .chain(KeyItemName::of_profile(&self.profile))
            .collect())
    }

    /// Seals the items that the root store still holds itself, and returns their names.
    fn seal_old_items(&self, state: &mut State) -> Result<Vec<KeyItemName>, KeyStoreError> {
        let mut names = Vec::new();
        for name in self.names()? {
            if let Some(item) = self.root.store().load(&name)?
                && item.is_whole(&self.profile)
            {
                if !matches!(self.item(&name).read(&state.secrets), Ok(Some(_))) {
                    self.write(state, &name, &item)?;
                }
                names.push(name);
            }
        }
        Ok(names)
    }

    /// Seals an item, unless only its run marker has changed. Returns whether it replaced another.
    fn write(
        &self,
        state: &mut State,
        name: &KeyItemName,
        item: &KeyItem,
    ) -> Result<bool, KeyStoreError> {
        let mut group = GroupKeys::decode(item, &self.profile).ok();
        let run = group.as_mut().and_then(GroupKeys::take_last_run);
        let lasting = group.as_ref().map(|keys| keys.encode(&self.profile));
        let (lasting, files) = (lasting.as_ref().unwrap_or(item), self.item(name));
        let before = match files.read(&state.secrets) {
            Ok(None) | Err(KeyStoreError::Damaged) => files.set_aside().map(|()| None)?,
            read => read?,
        };
        let is_changed = before.as_ref() != Some(lasting);
        if is_changed {
            self.make_secret(state)?;
            let secret = state.secrets.first_key_value();
            files.write(secret.ok_or(KeyStoreError::Failed)?, lasting)?;
        }
        // Each write would put off the moment at which KWallet stores a pending secret.
        if let (Some(keys), Some(run), None) = (group, run, state.pending_since_ms) {
            self.runs().note(&keys, run);
        }
        Ok(is_changed && before.is_some())
    }

    fn make_secret(&self, state: &mut State) -> Result<(), KeyStoreError> {
        if !state.secrets.is_empty() {
            return Ok(());
        }
        state.secrets.extend([new_secret()]);
        self.store_secrets(state).inspect_err(|_| {
            (state.pending_since_ms, state.secrets) = Default::default();
            // Nothing is sealed under it.
            let _ = Pending::erase(&self.directory);
        })
    }

    /// Removes an earlier release's item, unless that takes a prompt. The review then does it.
    fn remove_old_item(&self, name: &KeyItemName) {
        let root = self.root.store();
        let _ = root.probe().and_then(|()| root.remove(name));
    }
}

fn new_secret() -> (SecretId, Zeroizing<[u8; 32]>) {
    let (mut id, mut secret) = ([0; 16], Zeroizing::new([0; 32]));
    system_rng().fill_bytes(&mut id);
    system_rng().fill_bytes(secret.as_mut());
    (id, secret)
}

impl KeyStore for ProfileKeys {
    fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
        let mut state = lock(&self.state);
        let sealed = self.item(name).read(&state.secrets);
        if let Ok(Some(item)) = &sealed {
            let Ok(mut keys) = GroupKeys::decode(item, &self.profile) else {
                return sealed;
            };
            if let Some(run) = self.runs().last(&keys) {
                keys.set_last_run(run);
            }
            return Ok(Some(keys.encode(&self.profile)));
        }
        // With its secret known and confirmed, the profile has no old items left to ask for.
        let is_moved = !state.secrets.is_empty() && state.pending_since_ms.is_none();
        if is_moved && self.root.store().probe().is_err() {
            return sealed;
        }
        let Some(item) = self.root.store().load(name)? else {
            return sealed;
        };
        // On a full disk, the old item stays in use.
        if item.is_whole(&self.profile)
            && self.write(&mut state, name, &item).is_ok()
            && state.pending_since_ms.is_none()
        {
            self.remove_old_item(name);
        }
        Ok(Some(item))
    }

    fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
        if self.write(&mut lock(&self.state), name, item)? {
            // It holds keys that were meant to be erased.
            self.remove_old_item(name);
        }
        Ok(())
    }

    fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        let _state = lock(&self.state);
        self.remove_old_item(name);
        self.item(name).remove()
    }
}
