//! The outbox: decides which message is pushed next, to whom, and when it is retried.
//!
//! A message has one *copy* per recipient. Each recipient has a queue, and each queue has a *lane*
//! per relay, with its own backoff. The outbox holds only metadata. The bodies are in the store,
//! and are cached for one step.
//!
//! Invariants:
//! - A lane pushes its queue's copies in sequence order and skips none, so a copy that awaits a
//!   retry blocks those behind it. Only control messages may overtake, and only while all `Sync`
//!   copies for the recipient are *held*, for example until the user confirms the pairing words.
//! - A copy that is [parked](parking) is on no lane, and so blocks none.
//! - At most one batch per lane, and [`timing::PUSHES_IN_FLIGHT_MAX`] per relay, are in flight.
//! - A copy is removed only when its recipient confirms it, or it fails permanently, expires or is
//!   withdrawn. If no confirmation can be expected, the acknowledgements of its relays are enough.
//!   Being in flight isn't stored, so such a copy is pushed again after a restart.
//! - `sendFailed` is raised once per message and reason.
//! - One step expires, abandons or withdraws at most [`timing::COPIES_REMOVED_AT_ONCE_MAX`] copies.
//!   The copies of a deleted message don't count towards that limit.
//!
//! The sending rules are in `docs/wire/delivery.md` and `docs/wire/several-relays.md`.

pub(crate) mod backlog;
mod contact;
pub(super) mod holds;
mod keeping;
pub(crate) mod marks;
mod outcomes;
mod parking;
pub(super) mod pusher;
mod pushing;
mod querying;
mod queue;
mod recipients;
mod relays;
mod routing;
mod undelivered;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use sealpost_protocol::body::Body;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::limit::OUTBOX_LIFE_MS;
use sealpost_protocol::message_id::MessageId;

use self::marks::Cursor;
use self::pushing::InFlight;
pub(in crate::core) use self::pushing::Ready;
use self::queue::Queue;
pub(in crate::core) use self::routing::{Recipient, Relay, Stage, Topology};
pub(in crate::core) use self::undelivered::Unconfirmed;
use super::conversation::{Resendable, Written};
use super::inbox;
use super::issue::{DeliveryIssue, SendFailure};
use super::message::{CopyOutcome, DeliveryState};
use super::step::{
    Change, Lookup, LookupError, OutboxBody, OutboxEntry, OutboxKind, OutboxMessage, PushId, Step,
};
use crate::core::timing;

#[derive(Default)]
pub(in crate::core) struct Outbox {
    messages: BTreeMap<u64, Queued>,
    /// The keys of `messages` by Message ID.
    sequences: BTreeMap<MessageId, u64>,
    queues: BTreeMap<NoisePublic, Queue>,
    /// The relays and members of the last step that had any relay.
    topology: Option<Topology>,
    /// The relays that take ordered batches.
    batching: BTreeSet<NoisePublic>,
    /// Whether the per-step limit has left marks or confirmations for the next step.
    has_unapplied_marks: bool,
    /// The new members whose admission manifest is still queued, by its sequence number. Manifests
    /// for other recipients with the same or a higher number wait for that copy.
    admissions: BTreeMap<u64, NoisePublic>,
    in_flight: BTreeMap<PushId, InFlight>,
    last_push: u64,
    /// How many pushes that bypass the queues, such as receipts, are unanswered.
    untracked: usize,
    /// Bodies by sequence number, cached for one step so that uncommitted ones can be sealed.
    bodies: BTreeMap<u64, Vec<u8>>,
    /// The relays that refused the Transport Version, and until when pushes to them are paused.
    refused_version_until_ms: BTreeMap<NoisePublic, u64>,
    /// The sent messages whose delivery states have changed since the last drain.
    changed: BTreeSet<MessageId>,
    /// The copies that have expired or been released unconfirmed since the last drain.
    unconfirmed: Vec<Unconfirmed>,
    /// What became of the latest removed `Sync` copies, oldest first. This isn't stored.
    outcomes: VecDeque<(MessageId, CopyOutcome)>,
    /// How many copies have counted towards the per-step removal limit since the last drain.
    removed: usize,
}

/// A message that still has at least one copy in the outbox.
struct Queued {
    id: MessageId,
    kind: OutboxKind,
    first: Option<NoisePublic>,
    reported: BTreeSet<SendFailure>,
    /// Whether the relay has stored a copy of the message. This is forgotten on restart.
    reached_relay: bool,
    /// Invariant: the number of queue entries with this sequence number; never 0.
    copies: usize,
}

impl Outbox {
    /// Rebuilds the outbox from its rows, skipping messages without copies and orphaned copies.
    pub(super) fn restore(
        author: &SigningPublic,
        messages: Vec<OutboxMessage>,
        entries: Vec<OutboxEntry>,
    ) -> Self {
        let mut outbox = Self::default();
        for message in messages {
            let queued = Queued {
                id: MessageId::derive(author, message.sequence),
                kind: message.kind,
                first: message.first,
                reported: message.reported.into_iter().collect(),
                reached_relay: false,
                copies: 0,
            };
            outbox.messages.insert(message.sequence, queued);
        }
        for entry in entries {
            outbox.add_copy(entry.sequence, entry.recipient);
        }
        outbox.messages.retain(|_, queued| queued.copies > 0);
        let messages = outbox.messages.iter();
        outbox.sequences = messages
            .map(|(sequence, queued)| (queued.id, *sequence))
            .collect();
        outbox
    }

    /// Queues one message for its recipients. Without recipients nothing is queued.
    pub(super) fn add(
        &mut self,
        message: OutboxMessage,
        id: MessageId,
        body: Vec<u8>,
        recipients: &[DeviceKeys],
        step: &mut Step,
    ) {
        if recipients.is_empty() {
            return;
        }
        let sequence = message.sequence;
        debug_assert!(
            !self.messages.contains_key(&sequence),
            "a sequence number is used once"
        );
        let queued = Queued {
            id,
            kind: message.kind,
            first: message.first,
            reported: BTreeSet::new(),
            reached_relay: false,
            copies: 0,
        };
        self.messages.insert(sequence, queued);
        self.sequences.insert(id, sequence);
        self.bodies.insert(sequence, body.clone());
        step.changes
            .push(Change::OutboxMessageAdded(message, OutboxBody(body)));
        for recipient in recipients {
            self.add_copy(sequence, *recipient);
            step.changes.push(Change::OutboxEntryAdded(OutboxEntry {
                sequence,
                recipient: *recipient,
            }));
        }
    }

    /// Changes the body of a message, unless a relay is known to have a copy or may be getting one.
    pub(super) fn rewrite_unsent(
        &mut self,
        id: MessageId,
        rewrite: impl FnOnce(&[u8]) -> Option<Vec<u8>>,
        lookup: &impl Lookup,
        step: &mut Step,
    ) {
        if let Some(&sequence) = self.sequences.get(&id)
            && !self.is_sent(id)
            && let Ok(Some(body)) = lookup.outbox_body(sequence)
            && let Some(body) = rewrite(&body)
        {
            self.bodies.insert(sequence, body.clone());
            step.changes
                .push(Change::OutboxBodyReplaced(sequence, OutboxBody(body)));
        }
    }

    /// Returns the queued messages that `author` has deleted from its own history, by their counters.
    pub(super) fn deleted(
        &self,
        author: &MemberId,
        lookup: &impl Lookup,
    ) -> Result<BTreeMap<u64, Written>, LookupError> {
        let mut deleted = BTreeMap::new();
        for (sequence, queued) in &self.messages {
            if let OutboxKind::Sync { sent_at_ms } = queued.kind
                && let Some(body) = lookup.outbox_body(*sequence)?
                && let decoded = Body::decode(&body)
                && let (Some(id), Some(serial)) = (decoded.id, decoded.attributes.serial)
                && lookup.is_deleted(author, &id)?
            {
                let written = Written {
                    message: Resendable {
                        position: None,
                        body,
                    },
                    id: Some(queued.id),
                    at_ms: sent_at_ms,
                    is_in_audience: false,
                    is_unsent: !self.is_sent(queued.id),
                };
                deleted.insert(serial.counter, written);
            }
        }
        Ok(deleted)
    }

    /// Whether a relay is known to have a copy that is still queued, or may be getting one.
    fn is_sent(&self, id: MessageId) -> bool {
        let is_sent = |queue: &Queue, sequence| {
            queue.copies.covers(queue.marked(), sequence) || queue.is_pushing(sequence)
        };
        !self.copies_of(&[id], is_sent).is_empty()
    }

    /// Removes a copy as failed, and raises `SendFailed` once per message and reason. A kept copy
    /// that expires raises nothing, because it was on a relay. See [`Self::take_unconfirmed`].
    pub(super) fn fail(
        &mut self,
        recipient: &NoisePublic,
        sequence: u64,
        failure: SendFailure,
        now_ms: u64,
        step: &mut Step,
    ) {
        let is_kept = |queue: &Queue| queue.copies.covers(queue.kept, sequence);
        if failure == SendFailure::Expired && self.queues.get(recipient).is_some_and(is_kept) {
            let state = DeliveryState::OnRelay { at_ms: now_ms };
            return self.remove_copy(recipient, sequence, state, step);
        }
        let Some(queued) = self.messages.get_mut(&sequence) else {
            return;
        };
        let id = queued.id;
        let is_new = queued.reported.insert(failure);
        self.remove_copy(recipient, sequence, DeliveryState::Failed(failure), step);
        if !is_new {
            return;
        }
        let issue = DeliveryIssue::SendFailed {
            message: id,
            failure,
        };
        inbox::raise(issue, now_ms, step);
        if failure == SendFailure::Expired {
            self.attribute_expiry(recipient, sequence, step);
        }
        if self.messages.contains_key(&sequence) {
            step.changes
                .push(Change::OutboxFailureReported { sequence, failure });
        }
    }

    /// Keeps a message from raising `SendFailed` if it expires.
    pub(super) fn mute_expiry(&mut self, sequence: u64, step: &mut Step) {
        if let Some(queued) = self.messages.get_mut(&sequence) {
            let failure = SendFailure::Expired;
            queued.reported.insert(failure);
            step.changes
                .push(Change::OutboxFailureReported { sequence, failure });
        }
    }

    /// Fails expired `Sync` copies, except those in flight. Returns `false` if the per-step removal
    /// limit left some for the next step.
    pub(super) fn expire(&mut self, now_ms: u64, step: &mut Step) -> bool {
        let has_expired = |sequence: &u64| {
            let queued = self.messages.get(sequence);
            queued.is_some_and(|queued| is_expired(queued.kind, now_ms))
        };
        let copies = self.queues.iter().flat_map(|(noise, queue)| {
            let expired = queue
                .copies
                .all_sync()
                .filter(|sequence| has_expired(sequence));
            expired
                .filter(move |sequence| !queue.is_pushing(**sequence))
                .map(|sequence| (*noise, *sequence))
        });
        let (copies, is_complete) = take_up_to(copies, self.removal_budget());
        self.removed = self.removed.saturating_add(copies.len());
        for (recipient, sequence) in copies {
            self.fail(&recipient, sequence, SendFailure::Expired, now_ms, step);
        }
        is_complete
    }

    /// Fails a copy that was about to be pushed. If the per-step removal limit has been reached,
    /// this returns `false` and leaves the copy for the next step.
    pub(super) fn give_up(
        &mut self,
        copy: &Ready,
        failure: SendFailure,
        now_ms: u64,
        step: &mut Step,
    ) -> bool {
        if self.removal_budget() == 0 {
            return false;
        }
        self.removed = self.removed.saturating_add(1);
        self.fail(&copy.recipient.noise, copy.sequence, failure, now_ms, step);
        true
    }

    /// Resets the per-step removal limit, and forgets the cached bodies.
    pub(super) fn end_step(&mut self) {
        self.removed = 0;
        self.bodies.clear();
    }

    /// Returns how many more copies may be removed in this step. This bounds the transaction size.
    const fn removal_budget(&self) -> usize {
        timing::COPIES_REMOVED_AT_ONCE_MAX.saturating_sub(self.removed)
    }

    /// Withdraws the `Sync` copies of every recipient for which `keeps` returns `false`. Returns
    /// `false` if the per-step removal limit left some for the next step.
    pub(super) fn withdraw_sync(
        &mut self,
        keeps: impl Fn(&DeviceKeys) -> bool,
        step: &mut Step,
    ) -> bool {
        let spared = |queue: &Queue| if keeps(&queue.recipient) { u64::MAX } else { 0 };
        self.withdraw_sync_behind(spared, step)
    }

    /// Like [`Self::withdraw_sync`], for the copies that no relay has acknowledged.
    pub(super) fn withdraw_unmarked(&mut self, step: &mut Step) -> bool {
        self.withdraw_sync_behind(|queue| queue.marked().sync, step)
    }

    fn withdraw_sync_behind(&mut self, spared: impl Fn(&Queue) -> u64, step: &mut Step) -> bool {
        let copies = self.queues.iter().flat_map(|(noise, queue)| {
            let spared = Cursor {
                sync: spared(queue),
                ..Cursor::END
            };
            let parked = queue
                .copies
                .parked
                .iter()
                .filter(move |_| spared.sync < u64::MAX);
            let unspared = queue.copies.between(spared, Cursor::END);
            unspared
                .chain(parked.copied())
                .map(|sequence| (*noise, sequence))
        });
        let (copies, is_complete) = take_up_to(copies, self.removal_budget());
        self.removed = self.removed.saturating_add(copies.len());
        self.withdraw(copies, step);
        is_complete
    }

    /// Withdraws the queued join request (`Pair`), if there is one.
    pub(super) fn withdraw_pair(&mut self, step: &mut Step) {
        let copies = self
            .pairs()
            .map(|(queue, sequence)| (queue.recipient.noise, sequence));
        let copies = copies.collect();
        self.withdraw(copies, step);
    }

    /// Returns whether the queued join request is in flight, or `None` if none is queued.
    pub(super) fn pair_in_flight(&self) -> Option<bool> {
        self.pairs()
            .next()
            .map(|(queue, sequence)| queue.is_pushing(sequence))
    }

    fn pairs(&self) -> impl Iterator<Item = (&Queue, u64)> {
        self.queues
            .values()
            .flat_map(|queue| {
                queue
                    .copies
                    .control
                    .iter()
                    .map(move |sequence| (queue, *sequence))
            })
            .filter(|(_, sequence)| {
                self.messages
                    .get(sequence)
                    .is_some_and(|queued| queued.kind == OutboxKind::Pair)
            })
    }

    /// Withdraws a message, given all its ids, unless a copy is in flight or has reached a relay.
    pub(super) fn cancel(&mut self, ids: &[MessageId], step: &mut Step) {
        let mut messages = ids
            .iter()
            .filter_map(|id| self.messages.get(self.sequences.get(id)?));
        let is_pushing = |flight: &InFlight| flight.message.is_some_and(|id| ids.contains(&id));
        let is_marked = |queue: &Queue, sequence| queue.copies.covers(queue.marked(), sequence);
        if !messages.any(|queued| queued.reached_relay)
            && !self.in_flight.values().any(is_pushing)
            && self.copies_of(ids, is_marked).is_empty()
        {
            self.withdraw_messages(ids, step);
        }
    }

    /// Erases the kept copies of a deleted message. Its waiting copies are still sent.
    pub(super) fn erase_kept(&mut self, ids: &[MessageId], step: &mut Step) {
        for (recipient, sequence) in self.copies_of(ids, Queue::is_waiting) {
            if let Some(queue) = self.queues.get_mut(&recipient) {
                queue.deleted.insert(sequence);
            }
        }
        let kept = self.copies_of(ids, |queue, sequence| !queue.is_waiting(sequence));
        self.withdraw(kept, step);
    }

    /// Withdraws all copies of the messages with these ids.
    pub(super) fn withdraw_messages(&mut self, ids: &[MessageId], step: &mut Step) {
        self.withdraw(self.copies_of(ids, |_, _| true), step);
        for id in ids {
            self.changed.remove(id);
        }
    }

    fn copies_of(
        &self,
        ids: &[MessageId],
        is_match: impl Fn(&Queue, u64) -> bool,
    ) -> Vec<(NoisePublic, u64)> {
        ids.iter()
            .filter_map(|id| self.sequences.get(id))
            .flat_map(|sequence| self.queues.values().map(move |queue| (queue, *sequence)))
            .filter(|(queue, sequence)| {
                queue.copies.is_sync(*sequence) && is_match(queue, *sequence)
            })
            .map(|(queue, sequence)| (queue.recipient.noise, sequence))
            .collect()
    }

    /// Empties the outbox in memory only. `Change::GroupWiped` deletes the stored rows. The pushes in
    /// flight are forgotten too, because their sessions are closed without reporting the outcomes.
    pub(super) fn clear(&mut self) {
        *self = Self {
            last_push: self.last_push,
            ..Self::default()
        };
    }

    /// Returns the sent messages whose delivery states have changed since the last call.
    pub(super) fn take_changed(&mut self) -> BTreeSet<MessageId> {
        std::mem::take(&mut self.changed)
    }

    #[cfg(test)]
    pub(super) fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    /// Whether any copy has yet to reach a relay that counts.
    pub(super) fn has_waiting(&self) -> bool {
        self.queues.values().any(Queue::has_unsent)
    }

    /// Like [`Self::has_waiting`], but ignores parked copies and, while leaving, the members that
    /// have no room for the leave.
    pub(super) fn has_deliverable(&self, is_leaving: bool) -> bool {
        let is_skipped = |queue: &Queue| {
            let stays_full = queue.is_inbox_full() && queue.contact.has_stayed_full();
            is_leaving && (stays_full || queue.lacks_room_for_leave())
        };
        let mut queues = self.queues.values().filter(|queue| !is_skipped(queue));
        queues.any(Queue::has_waiting)
    }

    pub(super) fn waiting_copies(&self, counts: impl Fn(&DeviceKeys) -> bool) -> usize {
        let queues = self.queues.values().filter(|of| counts(&of.recipient));
        queues.map(Queue::waiting_copies).sum()
    }

    pub(super) fn is_in_flight(&self, message: &MessageId, recipient: &NoisePublic) -> bool {
        let is_match = |flight: &InFlight| {
            flight.message == Some(*message) && flight.copy.recipient.noise == *recipient
        };
        self.in_flight.values().any(is_match)
    }

    fn queue_for(&mut self, recipient: DeviceKeys) -> &mut Queue {
        self.queues
            .entry(recipient.noise)
            .or_insert_with(|| Queue::new(recipient))
    }

    fn add_copy(&mut self, sequence: u64, recipient: DeviceKeys) {
        let Some(queued) = self.messages.get_mut(&sequence) else {
            return;
        };
        let queue = self
            .queues
            .entry(recipient.noise)
            .or_insert_with(|| Queue::new(recipient));
        let copies = match queued.kind {
            OutboxKind::Sync { .. } => {
                // The queue may have been created for a removed member that claimed the same Noise
                // key. Update its owner, or this copy would be withdrawn as that member's.
                queue.recipient = recipient;
                &mut queue.copies.sync
            }
            OutboxKind::Pair | OutboxKind::Revoke | OutboxKind::GroupManifest => {
                &mut queue.copies.control
            }
        };
        if copies.insert(sequence) {
            queued.copies = queued.copies.saturating_add(1);
        }
        if queued.first == Some(recipient.noise) {
            self.admissions.insert(sequence, recipient.noise);
        }
    }

    /// Removes a copy and records its delivery `state`, but a kept copy stays *On relay* unless it
    /// fails. The message is removed with its last copy.
    fn remove_copy(
        &mut self,
        recipient: &NoisePublic,
        sequence: u64,
        state: DeliveryState,
        step: &mut Step,
    ) {
        self.note_outcome(recipient, sequence, state);
        let Some(queue) = self.queues.get_mut(recipient) else {
            return;
        };
        let is_on_relay = matches!(state, DeliveryState::OnRelay { .. });
        let changes_state = queue.is_waiting(sequence)
            || matches!(state, DeliveryState::Failed(_))
            || (is_on_relay && queue.is_accepted_after_all(sequence));
        if (is_on_relay || state == DeliveryState::Failed(SendFailure::Expired))
            && let Some(queued) = self.messages.get(&sequence)
        {
            self.unconfirmed
                .extend(queue.unconfirmed(sequence, queued, is_on_relay));
        }
        if !queue.copies.remove(sequence) {
            return;
        }
        queue.confirmed.remove(&sequence);
        queue.deleted.remove(&sequence);
        if self.admissions.get(&sequence) == Some(recipient) {
            self.admissions.remove(&sequence);
        }
        step.changes.push(Change::OutboxEntryRemoved {
            sequence,
            recipient: *recipient,
        });
        if let Some(message) = self.sync_id(sequence).filter(|_| changes_state) {
            self.note_delivery(recipient, message, state, step);
        }
        let Some(queued) = self.messages.get_mut(&sequence) else {
            return;
        };
        queued.copies = queued.copies.saturating_sub(1);
        if queued.copies == 0 {
            self.sequences.remove(&queued.id);
            self.messages.remove(&sequence);
            step.changes.push(Change::OutboxMessageRemoved { sequence });
        }
    }

    fn note_delivery(
        &mut self,
        recipient: &NoisePublic,
        message: MessageId,
        state: DeliveryState,
        step: &mut Step,
    ) {
        if let Some(queue) = self.queues.get(recipient) {
            let member = queue.recipient.signing.member_id();
            step.changes.push(Change::DeliveryChanged {
                message,
                member,
                state,
            });
            self.changed.insert(message);
        }
    }

    /// Returns the Message ID of the queued message with this sequence number, if it is a `Sync`.
    fn sync_id(&self, sequence: u64) -> Option<MessageId> {
        let queued = self.messages.get(&sequence)?;
        matches!(queued.kind, OutboxKind::Sync { .. }).then_some(queued.id)
    }

    fn withdraw(&mut self, copies: Vec<(NoisePublic, u64)>, step: &mut Step) {
        for (recipient, sequence) in copies {
            // If the copy is in flight and reaches the relay, `handle_outcome` corrects its state.
            self.remove_copy(&recipient, sequence, DeliveryState::Withdrawn, step);
        }
    }
}

/// Collects up to `limit` copies, and returns whether that exhausted the iterator.
fn take_up_to<T>(mut copies: impl Iterator<Item = T>, limit: usize) -> (Vec<T>, bool) {
    let first = copies.by_ref().take(limit).collect();
    (first, copies.next().is_none())
}

/// Returns whether a copy has been in the outbox for too long. Only `Sync` messages expire.
pub(super) const fn is_expired(kind: OutboxKind, now_ms: u64) -> bool {
    match kind {
        OutboxKind::Sync { sent_at_ms } => now_ms >= sent_at_ms.saturating_add(OUTBOX_LIFE_MS),
        OutboxKind::Pair | OutboxKind::Revoke | OutboxKind::GroupManifest => false,
    }
}

#[cfg(test)]
mod routing_tests;
#[cfg(test)]
mod tests;
