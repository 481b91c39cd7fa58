//! All inboxes in memory: ids, sizes and lifetimes of what waits, never the Envelopes.
//!
//! Owns: quotas, arrival order, who is notified on an insert. It mirrors the database and is
//! changed only after the commit. Pure but for the notifiers it wakes: the clock is an argument.
//!
//! Invariants:
//! - ids of an inbox ascend;
//! - an inbox that holds nothing, reserves nothing and is watched by nobody has no entry;
//! - the totals are the sums over all entries.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard};

use bytes::Bytes;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;

use super::fresh::FreshBlobs;
use super::{BlobId, PutRefusal, PutRoom, Seconds};
use crate::limits::{InboxUsage, StoreLimits, charged_bytes, is_nearly};
use crate::mutex::lock;
use crate::shares::ShareLease;

/// Blobs and bytes of one chunk of [`Inboxes::after`]. The bytes bound what a session holds
/// while its device doesn't read.
pub(crate) const CHUNK_BLOBS_MAX: usize = 64;
pub(crate) const CHUNK_BYTES_MAX: usize = 65_536;

/// One blob without its Envelope, 16 bytes.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) struct Waiting {
    pub(super) id: u64,
    pub(super) bytes: u32,
    pub(super) expires_at: Seconds,
}

/// A blob that has left its inbox and must leave the database.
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

/// What is stored, in numbers that name nobody.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub struct Sums {
    /// Blobs that wait.
    pub blobs: u64,
    /// Bytes of their Envelopes.
    pub bytes: u64,
    /// Inboxes in which something waits or is about to.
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

/// Checks that an inbox with `usage` has room for `charge` more bytes, and so has a store that
/// holds `charged` bytes in `filled` inboxes.
pub(crate) fn check_room(
    limits: &StoreLimits,
    usage: InboxUsage,
    (charged, filled): (u64, u64),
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

/// One device's queue.
#[derive(Default)]
struct Inbox {
    /// Invariant: ids ascend.
    waiting: VecDeque<Waiting>,
    bytes: u64,
    /// Invariant: no blob expires earlier. Lifetimes may have changed since the first arrived,
    /// so that isn't always the front.
    first_expiry: Option<Seconds>,
    /// Puts on their way to the disk count against the quota too.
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

    fn remove_expired(&mut self, now: Seconds, mut on_removed: impl FnMut(Waiting)) {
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

    /// Gives memory back once most of a large queue has been drained: what a stranger has
    /// filled mustn't cost memory for as long as one blob of it stays. Halving keeps the copying
    /// in proportion to what was drained.
    fn shrink(&mut self) {
        let (blobs, capacity) = (self.waiting.len(), self.waiting.capacity());
        if capacity > CHUNK_BLOBS_MAX && blobs.saturating_mul(4) < capacity {
            self.waiting.shrink_to(blobs.saturating_mul(2));
        }
    }
}

/// All queues of the relay.
#[derive(Default)]
pub(super) struct Inboxes {
    limits: StoreLimits,
    inboxes: BTreeMap<NoisePublic, Inbox>,
    fresh: FreshBlobs,
    blobs: u64,
    bytes: u64,
    reserved_blobs: u64,
    reserved_bytes: u64,
    filled: u64,
    full: u64,
    /// By blob id, the reserved space that blobs occupy until they leave.
    leases: BTreeMap<u64, ShareLease>,
    /// The bytes that link mailboxes count against the storage limit of the whole relay.
    mailbox_charge: u64,
    /// The same of wormhole mailboxes.
    wormhole_charge: u64,
}

impl Inboxes {
    pub(super) fn new(limits: StoreLimits) -> Self {
        Self {
            limits,
            ..Self::default()
        }
    }

    /// Takes room for an Envelope of a mailbox; false if the relay has none.
    pub(super) fn take_room(&mut self, charge: u64) -> bool {
        let has_room = self.has_room_for(charge);
        if has_room {
            self.mailbox_charge = self.mailbox_charge.saturating_add(charge);
        }
        has_room
    }

    /// The same for a wormhole mailbox or a message of one.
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

    /// What the mailboxes hold, after a commit or one that failed.
    pub(super) fn set_mailbox_charge(&mut self, charge: u64) {
        self.mailbox_charge = charge;
    }

    /// The same of wormhole mailboxes.
    pub(super) fn set_wormhole_charge(&mut self, charge: u64) {
        self.wormhole_charge = charge;
    }

    /// Reserves room for one blob. Whoever reserves must [`Self::insert`] or
    /// [`Self::release`].
    pub(super) fn reserve(&mut self, recipient: NoisePublic, bytes: u32) -> Result<(), PutRefusal> {
        let (totals, charge) = (
            (self.charged(), self.filled),
            charged_bytes(1, bytes.into()),
        );
        check_room(&self.limits, self.usage(recipient), totals, charge)?;
        self.reserve_unchecked(recipient, bytes);
        Ok(())
    }

    /// As [`Self::reserve`], but a put that has a lease is exempt from the quotas.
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

    /// Takes over the lease of an inserted blob, if it has one.
    pub(super) fn keep_lease(&mut self, id: u64, room: &mut PutRoom) {
        if let Some(lease) = room.lease.take() {
            self.leases.insert(id, lease);
        }
    }

    /// Gives back the room of a put that failed.
    pub(super) fn release(&mut self, recipient: NoisePublic, bytes: u32) {
        self.change(recipient, |inbox| {
            inbox.reserved_blobs = inbox.reserved_blobs.saturating_sub(1);
            inbox.reserved_bytes = inbox.reserved_bytes.saturating_sub(u64::from(bytes));
        });
    }

    /// Turns a reservation into a waiting blob and notifies.
    pub(super) fn insert(&mut self, recipient: NoisePublic, waiting: Waiting, envelope: &Bytes) {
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
            self.fresh.insert(waiting.id, envelope.clone());
        }
    }

    /// Fills an inbox with what the database held at start, ids ascending.
    pub(super) fn restore(&mut self, recipient: NoisePublic, waiting: VecDeque<Waiting>) {
        self.change(recipient, |inbox| inbox.fill(waiting));
    }

    /// Takes a blob out of `recipient`'s inbox; nothing if it isn't there.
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

    /// Takes the expired blobs of one inbox, so that they don't count.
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

    /// Takes expired blobs of whole inboxes until `enough` are taken; all of them if fewer.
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
        self.fresh.remove(id);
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

    /// Runs `step` on one inbox and keeps totals and entries right, whatever it does.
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

    /// The next chunk of `device`'s inbox after `after`, without what has expired.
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
            let envelope = self.fresh.find(waiting.id);
            found.push(Found {
                id: BlobId::from_u64(waiting.id),
                envelope,
            });
        }
        found
    }

    /// Takes as long for a million inboxes as for one: whoever asks holds everybody up.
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
                || is_nearly(self.charged(), self.limits.total_bytes_max),
            full_inboxes: self.full,
        }
    }

    /// When the first of the inboxes' oldest blobs expires. Looks at every inbox.
    pub(super) fn first_expiry_ms(&self) -> Option<u64> {
        let fronts = self
            .inboxes
            .values()
            .filter_map(|inbox| inbox.waiting.front());
        fronts.map(|waiting| waiting.expires_at.as_ms()).min()
    }
}

impl Inbox {
    fn fill(&mut self, waiting: VecDeque<Waiting>) {
        self.bytes = waiting.iter().map(|waiting| u64::from(waiting.bytes)).sum();
        self.first_expiry = waiting.iter().map(|waiting| waiting.expires_at).min();
        self.waiting = waiting;
    }

    fn append(&mut self, waiting: Waiting) {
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

/// The inboxes as endpoints, reaper and writer share them.
#[derive(Clone)]
pub(super) struct SharedInboxes(Arc<Mutex<Inboxes>>);

impl SharedInboxes {
    pub(super) fn new(inboxes: Inboxes) -> Self {
        Self(Arc::new(Mutex::new(inboxes)))
    }

    /// A thread that panicked under the lock has left totals that may be off by one blob,
    /// which is no reason to stop delivering.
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

/// Keeps a notifier in place; dropping it takes the notifier away.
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
