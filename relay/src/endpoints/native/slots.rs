//! A connection limit that admits a new connection by evicting an old, unprotected one.
//!
//! If new connections were refused at the limit, idle attackers could lock out every device.
//!
//! Invariants:
//! - a protected connection is never evicted;
//! - once unfinished handshakes hold more than an eighth of the slots, a new connection evicts one
//!   of them instead of an established session.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use tokio::sync::Notify;

use crate::os::lock;

pub(super) struct Slots {
    max: usize,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    last: u64,
    /// All three maps are keyed by an increasing number, so the first entry is the oldest.
    handshakes: BTreeMap<u64, Arc<Notify>>,
    sessions: BTreeMap<u64, Arc<Notify>>,
    protected: BTreeMap<u64, Arc<Notify>>,
}

impl State {
    fn remove(&mut self, number: u64) -> Option<Arc<Notify>> {
        [
            &mut self.handshakes,
            &mut self.sessions,
            &mut self.protected,
        ]
        .into_iter()
        .find_map(|class| class.remove(&number))
    }
}

/// One connection's slot, free again when this is dropped.
pub(super) struct Slot {
    slots: Arc<Slots>,
    number: u64,
    eviction: Arc<Notify>,
}

impl Slots {
    pub(super) fn new(max: usize) -> Arc<Self> {
        let state = Mutex::default();
        Arc::new(Self { max, state })
    }

    /// Takes a slot, evicting another connection if necessary. Returns `None` if all are protected.
    pub(super) fn take(self: &Arc<Self>) -> Option<Slot> {
        let mut state = lock(&self.state);
        let handshakes = state.handshakes.len();
        if handshakes + state.sessions.len() + state.protected.len() >= self.max {
            let (_, oldest) = match handshakes > self.max / 8 || state.sessions.is_empty() {
                true => state.handshakes.pop_first()?,
                false => state.sessions.pop_first()?,
            };
            oldest.notify_one();
        }
        state.last += 1;
        let (number, eviction) = (state.last, Arc::<Notify>::default());
        state.handshakes.insert(number, Arc::clone(&eviction));
        Some(Slot {
            slots: Arc::clone(self),
            number,
            eviction,
        })
    }
}

impl Slot {
    /// Marks the connection as an established session, which can still be evicted.
    pub(super) fn establish(&self) {
        self.move_to(|state| &mut state.sessions);
    }

    /// Exempts the connection from eviction. This is for registered devices.
    pub(super) fn protect(&self) {
        self.move_to(|state| &mut state.protected);
    }

    /// Exempts the connection from eviction, unless half of all slots are already protected.
    pub(super) fn protect_if_room(&self) {
        let mut state = lock(&self.slots.state);
        if state.protected.len() < self.slots.max / 2
            && let Some(eviction) = state.remove(self.number)
        {
            state.protected.insert(self.number, eviction);
        }
    }

    /// Resolves when a newer connection has taken this slot, so that this one must close.
    pub(super) async fn evicted(&self) {
        self.eviction.notified().await;
    }

    fn move_to(&self, class: fn(&mut State) -> &mut BTreeMap<u64, Arc<Notify>>) {
        let mut state = lock(&self.slots.state);
        if let Some(eviction) = state.remove(self.number) {
            class(&mut state).insert(self.number, eviction);
        }
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        lock(&self.slots.state).remove(self.number);
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    fn take(slots: &Arc<Slots>, count: usize, then: fn(&Slot)) -> Vec<Slot> {
        let taken = (0..count).map(|_| slots.take().unwrap());
        taken.inspect(then).collect()
    }

    fn evicted(slots: &[Slot]) -> Vec<usize> {
        let is_evicted = |index: &usize| slots[*index].evicted().now_or_never().is_some();
        (0..slots.len()).filter(is_evicted).collect()
    }

    #[test]
    fn new_session_evicts_the_oldest_unprotected_one() {
        let slots = Slots::new(4);
        let protected = take(&slots, 1, Slot::protect);
        let sessions = take(&slots, 5, Slot::establish);
        assert!(evicted(&protected).is_empty());
        assert_eq!(evicted(&sessions), [0, 1]);
    }

    #[test]
    fn silent_connections_evict_an_eighth_of_the_sessions_at_most() {
        let slots = Slots::new(16);
        let sessions = take(&slots, 16, Slot::establish);
        let silent = take(&slots, 100, |_| ());
        assert_eq!(evicted(&sessions), [0, 1, 2]);
        assert_eq!(evicted(&silent), Vec::from_iter(0..97));
    }

    #[test]
    fn self_declared_devices_protect_half_of_the_slots_at_most() {
        let slots = Slots::new(4);
        let declared = take(&slots, 4, Slot::protect_if_room);
        let _members = take(&slots, 2, Slot::protect);
        assert_eq!(evicted(&declared), [2, 3]);
    }

    #[test]
    fn connection_is_turned_away_only_while_every_slot_is_protected() {
        let slots = Slots::new(2);
        let mut protected = take(&slots, 2, Slot::protect);
        assert!(slots.take().is_none());
        protected.pop();
        assert!(slots.take().is_some());
    }
}
