//! A bounded cache of recently committed envelopes, so that delivery to a connected device needs no
//! disk read. It holds only durable envelopes; evicted ones are read from the database.

use std::collections::BTreeMap;

use bytes::Bytes;

use crate::limits::charged_bytes;

/// The capacity of the cache for all inboxes together, including the overhead per blob.
const CACHE_BYTES_MAX: u64 = 8 * 1_024 * 1_024;

#[derive(Default)]
pub(super) struct EnvelopeCache {
    envelopes: BTreeMap<u64, Bytes>,
    /// The size of the cached envelopes with their overhead, which is at most `CACHE_BYTES_MAX`.
    bytes: u64,
}

impl EnvelopeCache {
    /// Caches an envelope, and evicts the oldest ones if the cache is over capacity.
    pub(super) fn insert(&mut self, id: u64, envelope: Bytes) {
        self.bytes = self.bytes.saturating_add(charge(&envelope));
        if let Some(replaced) = self.envelopes.insert(id, envelope) {
            self.bytes = self.bytes.saturating_sub(charge(&replaced));
        }
        while self.bytes > CACHE_BYTES_MAX {
            let Some((_, oldest)) = self.envelopes.pop_first() else {
                break;
            };
            self.bytes = self.bytes.saturating_sub(charge(&oldest));
        }
    }

    pub(super) fn remove(&mut self, id: u64) {
        if let Some(envelope) = self.envelopes.remove(&id) {
            self.bytes = self.bytes.saturating_sub(charge(&envelope));
        }
    }

    pub(super) fn find(&self, id: u64) -> Option<Bytes> {
        self.envelopes.get(&id).cloned()
    }
}

fn charge(envelope: &Bytes) -> u64 {
    charged_bytes(1, envelope.len() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_cache_evicts_the_oldest_envelopes() {
        let mut cache = EnvelopeCache::default();
        let envelope = Bytes::from(vec![1; 60_000]);
        for id in 1..=200 {
            cache.insert(id, envelope.clone());
            assert!(cache.bytes <= CACHE_BYTES_MAX);
        }
        assert!(cache.find(1).is_none());
        assert!(cache.find(200).is_some());
    }

    #[test]
    fn empty_envelopes_are_evicted_too() {
        let mut cache = EnvelopeCache::default();
        for id in 0..100_000 {
            cache.insert(id, Bytes::new());
        }
        assert!(charged_bytes(cache.envelopes.len() as u64, 0) <= CACHE_BYTES_MAX);
    }

    #[test]
    fn removed_and_replaced_bytes_are_counted_once() {
        let mut cache = EnvelopeCache::default();
        cache.insert(1, Bytes::from_static(b"abc"));
        cache.insert(1, Bytes::from_static(b"abcd"));
        assert_eq!(cache.bytes, charged_bytes(1, 4));
        cache.remove(1);
        cache.remove(1);
        assert_eq!(cache.bytes, 0);
    }
}
