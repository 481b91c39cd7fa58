//! The in-memory index of all inboxes: the id, size and expiry time of each waiting blob.
//!
//! The index enforces quotas, keeps arrival order and notifies sessions of new blobs. A blob enters
//! it only after its commit. It does no I/O, and takes the time as an argument.
//!
//! Invariants:
//! - the ids in an inbox are in ascending order;
//! - an inbox without blobs, reservations or watchers has no entry;
//! - the totals are the sums over all entries.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;

use super::envelope_cache::EnvelopeCache;
use super::{BlobId, PutRefusal, PutRoom, Seconds};
use crate::limits::{InboxUsage, StoreLimits, charged_bytes, is_nearly_full};
use crate::os::lock;
use crate::store::shares::ShareLease;

/// The limits on one batch from [`Inboxes::after`]. The byte limit bounds the memory that a session
/// holds while its device doesn't read.
pub(crate) const CHUNK_BLOBS_MAX: usize = 64;
pub(crate) const CHUNK_BYTES_MAX: usize = 65_536;

/// The index entry of a stored blob. It omits the envelope, and so takes only 16 bytes.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) struct IndexEntry {
    pub(super) id: u64,
    pub(super) bytes: u32,
    pub(super) expires_at: Seconds,
}

/// A blob that was removed from the index, and still has to be deleted from the database.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) struct Removed {
    pub(super) recipient: NoisePublic,
    pub(super) id: u64,
    pub(super) bytes: u32,
}

/// A blob to deliver, with its Envelope if that is still in memory.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) id: BlobId,
    pub(super) envelope: Option<Bytes>,
}

/// The statistics of a store. All values are totals, which identify no device.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub struct Sums {
    /// Blobs that are waiting for delivery.
    pub blobs: u64,
    /// The total size of the waiting blobs' envelopes.
    pub bytes: u64,
    /// Inboxes that hold a blob or have a put in progress.
    pub inboxes: u64,
}

/// Which limits of a store are reached.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
#[non_exhaustive]
pub struct Capacity {
    /// Whether the limit on inboxes, on bytes or on free disk space is reached.
    pub is_full: bool,
    /// How many inboxes have reached their own limit.
    pub full_inboxes: u64,
}

/// Checks that `charge` more bytes fit into both an inbox with `usage` and the whole store, which
/// currently holds `charged` bytes in `filled` non-empty inboxes.
pub(crate) fn check_room(
    limits: &StoreLimits,
    usage: InboxUsage,
    charged: u64,
    filled: u64,
    charge: u64,
) -> Result<(), PutRefusal> {
    if usage.blobs >= limits.inbox_blobs_max
        || usage.bytes.saturating_add(charge) > limits.inbox_bytes_max
    {
        return Err(PutRefusal::InboxFull);
    }
    if charged.saturating_add(charge) > limits.total_bytes_max_for(usage.is_watched)
        || (usage.blobs == 0 && filled >= limits.inboxes_max_for(usage.is_watched))
    {
        return Err(PutRefusal::Unavailable);
    }
    Ok(())
}

#[derive(Default)]
struct Inbox {
    /// The stored blobs, in ascending order of id.
    waiting: VecDeque<IndexEntry>,
    bytes: u64,
    /// A lower bound on the expiry times in `waiting`. The oldest blob doesn't always expire first,
    /// because the configured lifetime may have changed since it arrived.
    first_expiry: Option<Seconds>,
    /// Puts that aren't committed yet, which also count against the quota.
    reserved_blobs: u64,
    reserved_bytes: u64,
    notifiers: Vec<Arc<Notify>>,
}

impl Inbox {
    fn blobs(&self) -> u64 {
        self.waiting.len() as u64
    }

    fn usage(&self) -> InboxUsage {
        let blobs = self.blobs().saturating_add(self.reserved_blobs);
        let bytes = charged_bytes(blobs, self.bytes.saturating_add(self.reserved_bytes));
        InboxUsage {
            blobs,
            bytes,
            is_watched: self.is_watched(),
        }
    }

    fn is_filled(&self) -> bool {
        !self.waiting.is_empty() || self.reserved_blobs > 0
    }

    fn is_watched(&self) -> bool {
        !self.notifiers.is_empty()
    }

    fn is_idle(&self) -> bool {
        !self.is_filled() && !self.is_watched()
    }

    fn may_have_expired(&self, now: Seconds) -> bool {
        self.first_expiry.is_some_and(|first| first <= now)
    }

    fn remove_expired(&mut self, now: Seconds, mut on_removed: impl FnMut(IndexEntry)) {
        let bytes = &mut self.bytes;
        self.waiting.retain(|waiting| {
            let is_expired = waiting.expires_at <= now;
            if is_expired {
                *bytes = bytes.saturating_sub(u64::from(waiting.bytes));
                on_removed(*waiting);
            }
            !is_expired
        });
        self.first_expiry = self.waiting.iter().map(|waiting| waiting.expires_at).min();
    }

    /// Shrinks a large queue once it is less than a quarter full, so that one remaining blob can't
    /// pin the memory of a past flood. Shrinking geometrically keeps the amortized cost constant.
    fn shrink(&mut self) {
        let (blobs, capacity) = (self.waiting.len(), self.waiting.capacity());
        if capacity > CHUNK_BLOBS_MAX && blobs.saturating_mul(4) < capacity {
            self.waiting.shrink_to(blobs.saturating_mul(2));
        }
    }
}

#[derive(Default)]
pub(super) struct Inboxes {
    limits: StoreLimits,
    inboxes: BTreeMap<NoisePublic, Inbox>,
    cache: EnvelopeCache,
    blobs: u64,
    bytes: u64,
    reserved_blobs: u64,
    reserved_bytes: u64,
    filled: u64,
    full: u64,
    /// The space that blobs occupy in senders' reserved shares, by blob id. Removal frees it.
    leases: BTreeMap<u64, ShareLease>,
    /// The bytes that link mailboxes count against the storage limit of the whole relay.
    mailbox_charge: u64,
    /// The bytes that wormhole mailboxes count against the storage limit of the whole relay.
    wormhole_charge: u64,
}

impl Inboxes {
    pub(super) fn new(limits: StoreLimits) -> Self {
        Self {
            limits,
            ..Self::default()
        }
    }

    /// Reserves `charge` bytes for a link mailbox. Returns `false` if the relay is full.
    pub(super) fn take_room(&mut self, charge: u64) -> bool {
        let has_room = self.has_room_for(charge);
        if has_room {
            self.mailbox_charge = self.mailbox_charge.saturating_add(charge);
        }
        has_room
    }

    /// Reserves `charge` bytes for a wormhole mailbox. Returns `false` if the relay is full.
    pub(super) fn take_wormhole_room(&mut self, charge: u64) -> bool {
        let has_room = self.has_room_for(charge);
        if has_room {
            self.wormhole_charge = self.wormhole_charge.saturating_add(charge);
        }
        has_room
    }

    fn has_room_for(&self, charge: u64) -> bool {
        self.charged().saturating_add(charge) <= self.limits.total_bytes_max
    }

    /// The bytes of all inboxes and of the other endpoints' mailboxes, as the quota counts them.
    fn charged(&self) -> u64 {
        let blobs = self.blobs.saturating_add(self.reserved_blobs);
        let bytes = self.bytes.saturating_add(self.reserved_bytes);
        [self.mailbox_charge, self.wormhole_charge]
            .into_iter()
            .fold(charged_bytes(blobs, bytes), u64::saturating_add)
    }

    /// Sets the link mailboxes' actual usage, which replaces reservations when a transaction ends.
    pub(super) fn set_mailbox_charge(&mut self, charge: u64) {
        self.mailbox_charge = charge;
    }

    pub(super) fn set_wormhole_charge(&mut self, charge: u64) {
        self.wormhole_charge = charge;
    }

    /// Reserves quota for one blob. The caller must then call [`Self::insert`] or
    /// [`Self::release`].
    pub(super) fn reserve(&mut self, recipient: NoisePublic, bytes: u32) -> Result<(), PutRefusal> {
        let usage = self.usage(recipient);
        let charge = charged_bytes(1, bytes.into());
        check_room(&self.limits, usage, self.charged(), self.filled, charge)?;
        self.reserve_unchecked(recipient, bytes);
        Ok(())
    }

    /// Like [`Self::reserve`], but skips the quotas if the put has space in a reserved share.
    pub(super) fn reserve_in(
        &mut self,
        room: &PutRoom,
        recipient: NoisePublic,
        bytes: u32,
    ) -> Result<(), PutRefusal> {
        if room.lease.is_none() {
            return self.reserve(recipient, bytes);
        }
        self.reserve_unchecked(recipient, bytes);
        Ok(())
    }

    fn reserve_unchecked(&mut self, recipient: NoisePublic, bytes: u32) {
        self.change(recipient, |inbox| {
            inbox.reserved_blobs = inbox.reserved_blobs.saturating_add(1);
            inbox.reserved_bytes = inbox.reserved_bytes.saturating_add(bytes.into());
        });
    }

    /// Moves the share lease, if any, out of `room` and holds it until blob `id` is removed.
    pub(super) fn keep_lease(&mut self, id: u64, room: &mut PutRoom) {
        if let Some(lease) = room.lease.take() {
            self.leases.insert(id, lease);
        }
    }

    /// Releases the quota that was reserved for a put that failed.
    pub(super) fn release(&mut self, recipient: NoisePublic, bytes: u32) {
        self.change(recipient, |inbox| {
            inbox.reserved_blobs = inbox.reserved_blobs.saturating_sub(1);
            inbox.reserved_bytes = inbox.reserved_bytes.saturating_sub(u64::from(bytes));
        });
    }

    /// Turns a reservation into a stored blob, and wakes the recipient's sessions.
    pub(super) fn insert(&mut self, recipient: NoisePublic, waiting: IndexEntry, envelope: &Bytes) {
        let is_watched = self.change(recipient, |inbox| {
            inbox.reserved_blobs = inbox.reserved_blobs.saturating_sub(1);
            inbox.reserved_bytes = inbox
                .reserved_bytes
                .saturating_sub(u64::from(waiting.bytes));
            inbox.append(waiting);
            for notifier in &inbox.notifiers {
                notifier.notify_one();
            }
            inbox.is_watched()
        });
        if is_watched {
            self.cache.insert(waiting.id, envelope.clone());
        }
    }

    /// Fills an inbox with the entries loaded at startup, which must be in ascending order of id.
    pub(super) fn restore(&mut self, recipient: NoisePublic, waiting: VecDeque<IndexEntry>) {
        self.change(recipient, |inbox| inbox.fill(waiting));
    }

    /// Removes a blob from the inbox of `recipient`. Returns `None` if it isn't in that inbox.
    pub(super) fn remove(&mut self, recipient: NoisePublic, id: u64) -> Option<Removed> {
        self.inboxes.get(&recipient)?;
        let waiting = self.change(recipient, |inbox| {
            let index = inbox
                .waiting
                .binary_search_by_key(&id, |waiting| waiting.id)
                .ok()?;
            let waiting = inbox.waiting.remove(index)?;
            inbox.bytes = inbox.bytes.saturating_sub(u64::from(waiting.bytes));
            inbox.shrink();
            Some(waiting)
        })?;
        self.forget(id);
        Some(Removed {
            recipient,
            id,
            bytes: waiting.bytes,
        })
    }

    /// Removes and returns one inbox's expired blobs, so that they don't count against its quota.
    pub(super) fn remove_expired_of(
        &mut self,
        recipient: NoisePublic,
        now: Seconds,
    ) -> Vec<Removed> {
        let is_due = |inbox: &Inbox| inbox.may_have_expired(now);
        if self.inboxes.get(&recipient).is_some_and(is_due) {
            return self.expire_inbox(recipient, now);
        }
        Vec::new()
    }

    /// Removes expired blobs one inbox at a time, and stops once it has at least `enough` of them.
    pub(super) fn remove_expired(&mut self, now: Seconds, enough: usize) -> Vec<Removed> {
        let due = self
            .inboxes
            .iter()
            .filter(|(_, inbox)| inbox.may_have_expired(now));
        let due: Vec<NoisePublic> = due.map(|(recipient, _)| *recipient).take(enough).collect();
        let mut removed = Vec::new();
        for recipient in due {
            if removed.len() >= enough {
                break;
            }
            removed.append(&mut self.expire_inbox(recipient, now));
        }
        removed
    }

    fn expire_inbox(&mut self, recipient: NoisePublic, now: Seconds) -> Vec<Removed> {
        let mut removed = Vec::new();
        self.change(recipient, |inbox| {
            inbox.remove_expired(now, |gone| {
                removed.push(Removed {
                    recipient,
                    id: gone.id,
                    bytes: gone.bytes,
                })
            });
            inbox.shrink();
        });
        for gone in &removed {
            self.forget(gone.id);
        }
        removed
    }

    fn forget(&mut self, id: u64) {
        self.cache.remove(id);
        self.leases.remove(&id);
    }

    pub(super) fn watch(&mut self, device: NoisePublic, notifier: Arc<Notify>) {
        self.change(device, |inbox| inbox.notifiers.push(notifier));
    }

    fn unwatch(&mut self, device: NoisePublic, notifier: &Arc<Notify>) {
        self.change(device, |inbox| {
            inbox
                .notifiers
                .retain(|other| !Arc::ptr_eq(other, notifier))
        });
    }

    /// Applies `step` to one inbox, then updates the totals and drops the entry if it is unused.
    fn change<T>(&mut self, recipient: NoisePublic, step: impl FnOnce(&mut Inbox) -> T) -> T {
        let inbox = self.inboxes.entry(recipient).or_default();
        let before = (
            inbox.blobs(),
            inbox.bytes,
            inbox.is_filled(),
            inbox.reserved_blobs,
            inbox.reserved_bytes,
        );
        let was_full = self.limits.is_inbox_full(inbox.usage());
        let result = step(inbox);
        let adjust = |total: &mut u64, from: u64, to: u64| {
            *total = total.saturating_sub(from).saturating_add(to);
        };
        adjust(&mut self.blobs, before.0, inbox.blobs());
        adjust(&mut self.bytes, before.1, inbox.bytes);
        adjust(
            &mut self.filled,
            u64::from(before.2),
            u64::from(inbox.is_filled()),
        );
        let is_full = self.limits.is_inbox_full(inbox.usage());
        adjust(&mut self.full, was_full.into(), is_full.into());
        adjust(&mut self.reserved_blobs, before.3, inbox.reserved_blobs);
        adjust(&mut self.reserved_bytes, before.4, inbox.reserved_bytes);
        if inbox.is_idle() {
            self.inboxes.remove(&recipient);
        }
        result
    }

    /// Returns the next batch of unexpired blobs for `device` with ids above `after`.
    pub(super) fn after(&self, device: NoisePublic, after: BlobId, now: Seconds) -> Vec<Found> {
        let Some(inbox) = self.inboxes.get(&device) else {
            return Vec::new();
        };
        let start = inbox
            .waiting
            .partition_point(|waiting| waiting.id <= after.as_u64());
        let mut bytes = 0_usize;
        let mut found = Vec::new();
        let live = inbox
            .waiting
            .range(start..)
            .filter(|waiting| waiting.expires_at > now);
        for waiting in live.take(CHUNK_BLOBS_MAX) {
            bytes = bytes.saturating_add(waiting.bytes as usize);
            if bytes > CHUNK_BYTES_MAX && !found.is_empty() {
                break;
            }
            let envelope = self.cache.find(waiting.id);
            found.push(Found {
                id: BlobId::from_u64(waiting.id),
                envelope,
            });
        }
        found
    }

    /// Returns the totals. This must take constant time, because the caller holds the shared lock.
    pub(super) fn stats(&self) -> Sums {
        Sums {
            blobs: self.blobs,
            bytes: self.bytes,
            inboxes: self.filled,
        }
    }

    pub(super) fn usage(&self, device: NoisePublic) -> InboxUsage {
        let inbox = self.inboxes.get(&device);
        inbox.map(Inbox::usage).unwrap_or_default()
    }

    pub(super) fn capacity(&self) -> Capacity {
        Capacity {
            is_full: self.filled >= self.limits.inboxes_max
                || is_nearly_full(self.charged(), self.limits.total_bytes_max),
            full_inboxes: self.full,
        }
    }

    /// Returns the earliest expiry among the oldest blob of each inbox. This scans all inboxes.
    pub(super) fn first_expiry_ms(&self) -> Option<u64> {
        let fronts = self
            .inboxes
            .values()
            .filter_map(|inbox| inbox.waiting.front());
        fronts.map(|waiting| waiting.expires_at.as_ms()).min()
    }
}

impl Inbox {
    fn fill(&mut self, waiting: VecDeque<IndexEntry>) {
        self.bytes = waiting.iter().map(|waiting| u64::from(waiting.bytes)).sum();
        self.first_expiry = waiting.iter().map(|waiting| waiting.expires_at).min();
        self.waiting = waiting;
    }

    fn append(&mut self, waiting: IndexEntry) {
        debug_assert!(
            self.waiting.back().is_none_or(|last| last.id < waiting.id),
            "ids of an inbox ascend"
        );
        self.bytes = self.bytes.saturating_add(u64::from(waiting.bytes));
        let first = self.first_expiry.unwrap_or(waiting.expires_at);
        self.first_expiry = Some(first.min(waiting.expires_at));
        self.waiting.push_back(waiting);
    }
}

/// A handle to the index, which the endpoints, the expiry task and the writer share.
#[derive(Clone)]
pub(super) struct SharedInboxes(Arc<Mutex<Inboxes>>);

impl SharedInboxes {
    pub(super) fn new(inboxes: Inboxes) -> Self {
        Self(Arc::new(Mutex::new(inboxes)))
    }

    /// Locks the index and ignores poisoning. A panic under the lock may leave the totals off by
    /// one blob, which is no reason to stop delivering.
    pub(super) fn lock(&self) -> MutexGuard<'_, Inboxes> {
        lock(&self.0)
    }

    pub(super) fn watch(&self, device: NoisePublic, notifier: Arc<Notify>) -> InboxWatch {
        self.lock().watch(device, Arc::clone(&notifier));
        InboxWatch {
            inboxes: self.clone(),
            device,
            notifier,
        }
    }
}

/// A subscription to new blobs in an inbox. Dropping it unsubscribes.
pub struct InboxWatch {
    inboxes: SharedInboxes,
    device: NoisePublic,
    notifier: Arc<Notify>,
}

impl Drop for InboxWatch {
    fn drop(&mut self) {
        self.inboxes.lock().unwatch(self.device, &self.notifier);
    }
}

#[cfg(test)]
mod tests;
