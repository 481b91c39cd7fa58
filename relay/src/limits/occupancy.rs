//! Counts the sessions, connections or uploads that are open for each key, and limits them.
//!
//! A key has an entry only while it is in use, so the connection limits bound the map's size.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use crate::os::lock;

/// The number of occupants of each key. Clones share their counts.
#[derive(Clone)]
pub(crate) struct Occupancy<K> {
    per_key_max: usize,
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
}

impl<K: Copy + Ord> Occupancy<K> {
    pub(crate) fn new(per_key_max: usize) -> Self {
        Self {
            per_key_max,
            counts: Arc::default(),
        }
    }

    pub(crate) fn unlimited() -> Self {
        Self::new(usize::MAX)
    }

    /// Counts an occupant until it is dropped. Returns `None` if `key` is at its limit.
    pub(crate) fn enter(&self, key: K) -> Option<Occupant<K>> {
        let mut counts = lock(&self.counts);
        let count = counts.get(&key).copied().unwrap_or_default();
        if count >= self.per_key_max {
            return None;
        }
        counts.insert(key, count + 1);
        Some(Occupant {
            counts: Arc::clone(&self.counts),
            key,
        })
    }

    pub(crate) fn contains(&self, key: &K) -> bool {
        lock(&self.counts).contains_key(key)
    }

    pub(crate) fn total(&self) -> u64 {
        lock(&self.counts).values().sum::<usize>() as u64
    }
}

/// Counts against its key's limit until it is dropped.
pub(crate) struct Occupant<K: Ord> {
    counts: Arc<Mutex<BTreeMap<K, usize>>>,
    key: K,
}

impl<K: Ord> Drop for Occupant<K> {
    fn drop(&mut self) {
        let mut counts = lock(&self.counts);
        match counts.get_mut(&self.key) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(counts.remove(&self.key)),
        }
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::key::NoisePublic;

    use super::*;

    #[test]
    fn fifth_session_is_refused_until_another_closes() {
        let sessions = Occupancy::new(4);
        let device = NoisePublic::from_bytes([1; 32]);
        let mut places: Vec<_> = (0..4).map(|_| sessions.enter(device).unwrap()).collect();
        assert!(sessions.enter(device).is_none());
        assert!(sessions.enter(NoisePublic::from_bytes([2; 32])).is_some());
        places.pop();
        assert!(sessions.enter(device).is_some());
        places.clear();
        assert_eq!(sessions.total(), 0);
        assert!(lock(&sessions.counts).is_empty());
    }
}
