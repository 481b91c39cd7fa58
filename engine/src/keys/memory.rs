//! An in-memory key store for tests.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use super::{KeyItem, KeyItemName, KeyStore, KeyStoreError};
use crate::os::mutex::lock;

/// Keeps items in memory, and fails on demand.
#[derive(Default)]
pub struct MemoryStore {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    items: BTreeMap<KeyItemName, KeyItem>,
    failure: Option<KeyStoreError>,
}

impl MemoryStore {
    /// Makes an empty store.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// From now on every call fails with `failure`, until it is `None` again.
    pub fn fail_with(&self, failure: Option<KeyStoreError>) {
        self.state().failure = failure;
    }

    /// How many items are held.
    #[must_use]
    pub fn len(&self) -> usize {
        self.state().items.len()
    }

    /// The names of the items that are held.
    #[must_use]
    pub fn names(&self) -> Vec<KeyItemName> {
        self.state().items.keys().cloned().collect()
    }

    /// Whether nothing is held.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    /// The state, unless a failure was injected.
    fn working(&self) -> Result<MutexGuard<'_, State>, KeyStoreError> {
        let state = self.state();
        state.failure.map_or(Ok(state), Err)
    }
}

impl KeyStore for MemoryStore {
    fn probe(&self) -> Result<(), KeyStoreError> {
        self.working().map(drop)
    }

    fn load(&self, name: &KeyItemName) -> Result<Option<KeyItem>, KeyStoreError> {
        Ok(self.working()?.items.get(name).cloned())
    }

    fn save(&self, name: &KeyItemName, item: &KeyItem) -> Result<(), KeyStoreError> {
        let mut state = self.working()?;
        state.items.insert(name.clone(), item.clone());
        Ok(())
    }

    fn remove(&self, name: &KeyItemName) -> Result<(), KeyStoreError> {
        let mut state = self.working()?;
        state.items.remove(name);
        Ok(())
    }
}
