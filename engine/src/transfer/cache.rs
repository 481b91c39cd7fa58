//! The transfers that are in memory. A group can have thousands, so idle ones are unloaded.
//!
//! Invariant: a transfer has at most one instance that changes it, and that instance is never older
//! than what is stored. A transfer is therefore cached only if none was unloaded while it was read.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};

use sealpost_protocol::transfer::TransferId;

use super::handle::Transfer;
use crate::core::transfer::Stage;
use crate::os::mutex::lock;

/// Idle transfers are unloaded after this many have been loaded or have ended their work.
const USES_PER_UNLOAD: usize = 32;

/// Changes whenever a transfer that is being read from disk may have become outdated.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Generation(u64);

#[derive(Default)]
pub(super) struct Cache(Mutex<State>);

#[derive(Default)]
struct State {
    loaded: BTreeMap<u64, Arc<Transfer>>,
    /// The ids of the transfers that are known, whether loaded or not, by position.
    ids: BTreeMap<u64, TransferId>,
    generation: Generation,
    uses: usize,
}

impl Cache {
    pub(super) fn get(&self, position: u64) -> Option<Arc<Transfer>> {
        lock(&self.0).loaded.get(&position).cloned()
    }

    pub(super) fn all(&self) -> Vec<Arc<Transfer>> {
        lock(&self.0).loaded.values().cloned().collect()
    }

    pub(super) fn generation(&self) -> Generation {
        lock(&self.0).generation
    }

    /// Caches a transfer whose reading began in generation `read_in`. If another instance is cached,
    /// returns that one. Returns `None` if the transfer has to be read again.
    pub(super) fn insert(&self, stored: Transfer, read_in: Generation) -> Option<Arc<Transfer>> {
        let mut state = lock(&self.0);
        if let Some(cached) = state.loaded.get(&stored.position) {
            return Some(Arc::clone(cached));
        }
        if state.generation != read_in {
            return None;
        }
        let (position, transfer) = (stored.position, Arc::new(stored));
        state.ids.insert(position, *transfer.offer.access.id());
        state.loaded.insert(position, Arc::clone(&transfer));
        state.note_use();
        Some(transfer)
    }

    /// Notes that a transfer's job has ended.
    pub(super) fn note_idle(&self) {
        lock(&self.0).note_use();
    }

    /// Keeps the transfers that are being read from disk out of the cache.
    pub(super) fn invalidate_reads(&self) {
        lock(&self.0).generation.0 += 1;
    }

    /// Unloads a transfer whose data has been removed.
    pub(super) fn remove(&self, position: u64) {
        let mut state = lock(&self.0);
        state.loaded.remove(&position);
        state.ids.remove(&position);
        state.generation.0 += 1;
    }

    /// Unloads all transfers, and returns them.
    pub(super) fn take_all(&self) -> Vec<Arc<Transfer>> {
        let loaded = std::mem::take(&mut lock(&self.0).loaded);
        loaded.into_values().collect()
    }

    pub(super) fn note_ids(&self, ids: impl IntoIterator<Item = (u64, TransferId)>) {
        lock(&self.0).ids.extend(ids);
    }

    pub(super) fn forget_id(&self, position: u64) {
        lock(&self.0).ids.remove(&position);
    }

    pub(super) fn positions_of(&self, id: &TransferId) -> BTreeSet<u64> {
        let state = lock(&self.0);
        let found = state.ids.iter().filter(|(_, other)| *other == id);
        found.map(|(position, _)| *position).collect()
    }
}

impl State {
    fn note_use(&mut self) {
        self.uses += 1;
        if self.uses < USES_PER_UNLOAD {
            return;
        }
        let before = self.loaded.len();
        // A running job or command holds a second reference.
        self.loaded.retain(|_, transfer| {
            Arc::strong_count(transfer) > 1 || transfer.stage() == Stage::Active
        });
        self.generation.0 += u64::from(self.loaded.len() < before);
        self.uses = 0;
    }
}
