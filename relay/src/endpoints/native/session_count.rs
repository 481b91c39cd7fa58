//! Limits the number of Receive Sessions per device. Only connected devices have an entry.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};

use sealpost_protocol::key::NoisePublic;

use crate::mutex::lock;

#[derive(Debug)]
pub(super) struct SessionCount {
    per_key_max: usize,
    counts: Mutex<Counts>,
}

#[derive(Debug, Default)]
struct Counts {
    by_key: BTreeMap<NoisePublic, usize>,
    total: u64,
}

impl SessionCount {
    pub(super) fn new(per_key_max: usize) -> Self {
        Self {
            per_key_max,
            counts: Mutex::default(),
        }
    }

    /// Counts a session until the permit is dropped. Returns `None` if `device` is at its limit.
    pub(super) fn enter(&self, device: NoisePublic) -> Option<SessionPermit<'_>> {
        let mut counts = self.lock();
        let count = counts.by_key.get(&device).copied().unwrap_or_default();
        if count >= self.per_key_max {
            return None;
        }
        counts.by_key.insert(device, count.saturating_add(1));
        counts.total = counts.total.saturating_add(1);
        Some(SessionPermit {
            sessions: self,
            device,
        })
    }

    pub(super) fn total(&self) -> u64 {
        self.lock().total
    }

    fn lock(&self) -> MutexGuard<'_, Counts> {
        lock(&self.counts)
    }
}

#[derive(Debug)]
pub(super) struct SessionPermit<'a> {
    sessions: &'a SessionCount,
    device: NoisePublic,
}

impl Drop for SessionPermit<'_> {
    fn drop(&mut self) {
        let mut counts = self.sessions.lock();
        counts.total = counts.total.saturating_sub(1);
        match counts.by_key.get_mut(&self.device) {
            Some(count) if *count > 1 => *count = count.saturating_sub(1),
            _ => {
                counts.by_key.remove(&self.device);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fifth_session_is_refused_until_another_closes() {
        let sessions = SessionCount::new(4);
        let device = NoisePublic::from_bytes([1; 32]);
        let mut places: Vec<_> = (0..4).map(|_| sessions.enter(device).unwrap()).collect();
        assert!(sessions.enter(device).is_none());
        assert!(sessions.enter(NoisePublic::from_bytes([2; 32])).is_some());
        places.pop();
        assert!(sessions.enter(device).is_some());
        places.clear();
        assert_eq!(sessions.total(), 0);
        assert!(sessions.lock().by_key.is_empty());
    }
}
