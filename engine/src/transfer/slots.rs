//! Limits concurrent transfers, so that one member's transfers can't starve the others.
//!
//! A transfer first acquires a permit for its origin. An incoming transfer then also acquires one
//! from a shared pool, of which one origin can hold at most half. Outgoing ones skip that pool.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use sealpost_protocol::key::{MemberId, SigningPublic};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};

use crate::os::mutex::lock;

/// The party whose concurrency limit a transfer counts against.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    Own,
    Member(MemberId),
    /// The member that passed the history on. All passed-on offers share one limit, because that
    /// member can forge their authors.
    Admitter,
    /// The member for which this device uploads a transfer again.
    Requester(SigningPublic),
}

/// The concurrency limits for one class of transfers, such as the small ones.
pub(super) struct Slots {
    per_origin: usize,
    origins: Mutex<BTreeMap<Origin, Arc<Semaphore>>>,
    received: Semaphore,
}

/// A permit to run one transfer, released on drop.
pub(super) struct Slot<'a> {
    _origin: OwnedSemaphorePermit,
    _received: SemaphorePermit<'a>,
}

impl Slots {
    pub(super) fn new(per_origin: usize) -> Self {
        Self {
            per_origin,
            origins: Mutex::default(),
            received: Semaphore::new(2 * per_origin),
        }
    }

    /// Waits for a slot. Never returns `None`, because the semaphores are never closed.
    pub(super) async fn acquire(&self, origin: Origin) -> Option<Slot<'_>> {
        let shared = u32::from(origin != Origin::Own);
        Some(Slot {
            _origin: self.of(origin).acquire_owned().await.ok()?,
            _received: self.received.acquire_many(shared).await.ok()?,
        })
    }

    pub(super) fn try_acquire(&self, origin: Origin) -> Option<Slot<'_>> {
        let shared = u32::from(origin != Origin::Own);
        Some(Slot {
            _origin: self.of(origin).try_acquire_owned().ok()?,
            _received: self.received.try_acquire_many(shared).ok()?,
        })
    }

    fn of(&self, origin: Origin) -> Arc<Semaphore> {
        let new = || Arc::new(Semaphore::new(self.per_origin));
        Arc::clone(lock(&self.origins).entry(origin).or_insert_with(new))
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    #[test]
    fn an_origin_gets_half_of_the_slots_and_own_transfers_need_none_of_them() {
        let slots = Slots::new(1);
        let member = |byte| Origin::Member(SigningPublic::from_bytes([byte; 32]).member_id());
        let _first = slots.try_acquire(member(1)).unwrap();
        assert!(slots.try_acquire(member(1)).is_none());
        let _second = slots.try_acquire(member(2)).unwrap();
        let mut waiting = Box::pin(slots.acquire(Origin::Admitter));
        assert!(waiting.as_mut().now_or_never().is_none());
        assert!(slots.acquire(Origin::Own).now_or_never().is_some());
    }
}
