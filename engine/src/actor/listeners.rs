//! Event queues for the listeners of an actor.
//!
//! An event only names the state that changed, and the listener then reads that state. Equal events
//! can therefore be coalesced, which bounds the memory that a slow listener costs. An event is
//! delivered after the commit that caused it.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, Weak};

use tokio::sync::Notify;

use crate::os::mutex::lock;

/// One listener's stream of events, starting at the time it subscribed.
pub struct Events<E> {
    queue: Arc<Queue<E>>,
}

struct Queue<E> {
    state: Mutex<State<E>>,
    changed: Notify,
}

struct State<E> {
    waiting: VecDeque<E>,
    is_closed: bool,
}

impl<E> Queue<E> {
    fn new() -> Self {
        let state = State {
            waiting: VecDeque::new(),
            is_closed: false,
        };
        Self {
            state: Mutex::new(state),
            changed: Notify::new(),
        }
    }

    fn lock(&self) -> MutexGuard<'_, State<E>> {
        lock(&self.state)
    }
}

impl<E> Events<E> {
    /// Waits for the next event. Returns `None` once the stream is closed and empty. Cancel safe.
    pub async fn next(&mut self) -> Option<E> {
        loop {
            let changed = self.queue.changed.notified();
            {
                let mut state = self.queue.lock();
                if let Some(event) = state.waiting.pop_front() {
                    return Some(event);
                }
                if state.is_closed {
                    return None;
                }
            }
            changed.await;
        }
    }
}

/// The listeners of one actor.
///
/// Events are held back until [`Self::publish`], which the actor calls once the new state is
/// readable. A listener that was notified earlier could read the old state and would never be
/// notified again.
pub(crate) struct Listeners<E> {
    queues: Mutex<Vec<Weak<Queue<E>>>>,
    pending: Mutex<Vec<E>>,
}

impl<E> Default for Listeners<E> {
    fn default() -> Self {
        Self {
            queues: Mutex::default(),
            pending: Mutex::default(),
        }
    }
}

impl<E: Clone + PartialEq> Listeners<E> {
    pub(crate) fn listen(&self) -> Events<E> {
        let queue = Arc::new(Queue::new());
        self.lock().push(Arc::downgrade(&queue));
        Events { queue }
    }

    /// Queues an event for every listener, until the next [`Self::publish`].
    pub(crate) fn emit(&self, event: &E) {
        let mut pending = lock(&self.pending);
        if !pending.contains(event) {
            pending.push(event.clone());
        }
    }

    /// Whether any event waits for [`Self::publish`].
    pub(crate) fn has_pending(&self) -> bool {
        !lock(&self.pending).is_empty()
    }

    /// Delivers the queued events.
    pub(crate) fn publish(&self) {
        let pending = std::mem::take(&mut *lock(&self.pending));
        for event in pending {
            self.each(|state| {
                if !state.waiting.contains(&event) {
                    state.waiting.push_back(event.clone());
                }
            });
        }
    }

    /// Delivers the pending events and ends every listener's stream.
    pub(crate) fn close(&self) {
        self.publish();
        self.each(|state| state.is_closed = true);
    }

    fn each(&self, change: impl Fn(&mut State<E>)) {
        self.lock().retain(|listener| {
            let Some(queue) = listener.upgrade() else {
                return false;
            };
            change(&mut queue.lock());
            queue.changed.notify_one();
            true
        });
    }

    fn lock(&self) -> MutexGuard<'_, Vec<Weak<Queue<E>>>> {
        lock(&self.queues)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn equal_events_are_coalesced_and_queued_events_survive_close() {
        let listeners = Listeners::default();
        let (mut one, gone) = (listeners.listen(), listeners.listen());
        drop(gone);
        for event in ["changed", "arrived", "changed", "changed"] {
            listeners.emit(&event);
        }
        assert!(
            one.queue.lock().waiting.is_empty(),
            "nothing can be seen yet"
        );
        listeners.publish();
        assert_eq!(one.next().await, Some("changed"));
        listeners.emit(&"changed");
        listeners.close();
        assert_eq!(one.next().await, Some("arrived"));
        assert_eq!(one.next().await, Some("changed"));
        assert_eq!(one.next().await, None);
        assert_eq!(listeners.lock().len(), 1, "who is gone is forgotten");
    }
}
