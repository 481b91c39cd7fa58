//! The outbox: decides which message is pushed next, to whom, and when it is retried.
//!
//! A message has one *copy* per recipient, and each recipient has a queue with its own backoff. The
//! outbox holds only metadata: the bodies are in the store, and the device seals them.
//!
//! Invariants:
//! - Copies for one recipient are pushed in sequence order, so a copy that awaits a retry blocks
//!   those behind it. Only control messages may overtake, and only while all `Sync` copies for the
//!   recipient are *held*, for example until the user confirms the pairing words.
//! - At most one push per recipient, and [`timing::PUSHES_IN_FLIGHT_MAX`] in total, are in flight.
//! - A copy is removed only when the relay acknowledges it, or it fails permanently, expires or is
//!   withdrawn. Being in flight isn't stored, so such a copy is pushed again after a restart.
//! - `sendFailed` is raised once per message and reason.
//! - One step expires, abandons or withdraws at most [`timing::COPIES_REMOVED_AT_ONCE_MAX`] copies.
//!   The copies of a deleted message don't count towards that limit.
//!
//! The sending rules are in `docs/wire/delivery.md`.

mod recipients;

use std::collections::{BTreeMap, BTreeSet};

use rand_core::CryptoRngCore;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::limit::OUTBOX_LIFE_MS;
use sealpost_protocol::message_id::MessageId;

use super::issue::{DeliveryIssue, SendFailure};
use super::message::DeliveryState;
use super::step::{
    Change, OutboxBody, OutboxEntry, OutboxKind, OutboxMessage, PushId, PushOutcome, Step,
};
use super::{inbox, timing};

#[derive(Default)]
pub(super) struct Outbox {
    messages: BTreeMap<u64, Queued>,
    lanes: BTreeMap<NoisePublic, Lane>,
    /// The new members whose admission manifest is still queued, by its sequence number. Manifests
    /// for other recipients with the same or a higher number wait for that copy.
    admissions: BTreeMap<u64, NoisePublic>,
    in_flight: BTreeMap<PushId, InFlight>,
    last_push: u64,
    /// All pushes are paused until this time, because the relay refused the Transport Version.
    refused_version_until_ms: Option<u64>,
    /// The sent messages whose delivery states have changed since the last drain.
    changed: BTreeSet<MessageId>,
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
    /// Invariant: the number of lane entries with this sequence number; never 0.
    copies: usize,
}

/// One recipient's queue of copies, as sequence numbers, and its retry state.
struct Lane {
    recipient: DeviceKeys,
    control: BTreeSet<u64>,
    sync: BTreeSet<u64>,
    pushing: Option<PushId>,
    failures: u32,
    /// Whether the last push failed for lack of an answer, as opposed to a refusal by the relay.
    is_unanswered: bool,
    /// Why the relay refused the last push, if it may accept it later.
    rejection: Option<Rejection>,
    retry_at_ms: u64,
}

struct InFlight {
    recipient: NoisePublic,
    sequence: u64,
    /// The Message ID of a `Sync`. It is kept here because the copy may be withdrawn in flight.
    message: Option<MessageId>,
}

/// A copy that may be sealed and pushed now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Ready {
    pub(super) sequence: u64,
    pub(super) recipient: DeviceKeys,
    pub(super) kind: OutboxKind,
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

    /// Returns the copies that may be pushed now, up to the limit on pushes in flight. They are
    /// sorted by sequence number, with a new member's copy of its admission ahead of the other
    /// copies.
    pub(super) fn ready(
        &self,
        now_ms: u64,
        holds_sync: impl Fn(&DeviceKeys) -> bool,
    ) -> Vec<Ready> {
        if self.is_version_refused(now_ms) {
            return Vec::new();
        }
        // All recipients share one connection to the relay. When one lane is due to retry after a
        // connection failure, the others that failed that way retry with it.
        let is_dial_due = self
            .lanes
            .values()
            .any(|lane| lane.is_unanswered && lane.has_head(&holds_sync) && lane.is_due(now_ms));
        let mut ready: Vec<(u64, bool, Ready)> = self
            .lanes
            .iter()
            .filter(|(_, lane)| {
                lane.pushing.is_none()
                    && (lane.is_due(now_ms) || (lane.is_unanswered && is_dial_due))
            })
            .filter_map(|(noise, lane)| {
                let sequence = lane.head(&holds_sync)?;
                let queued = self.messages.get(&sequence)?;
                if !self.is_turn_of(noise, sequence, queued) {
                    return None;
                }
                let goes_first = queued.first.as_ref() == Some(noise);
                let ready = Ready {
                    sequence,
                    recipient: lane.recipient,
                    kind: queued.kind,
                };
                Some((sequence, !goes_first, ready))
            })
            .collect();
        ready.sort_by_key(|(sequence, is_later, _)| (*sequence, *is_later));
        let room = timing::PUSHES_IN_FLIGHT_MAX.saturating_sub(self.in_flight.len());
        ready
            .into_iter()
            .take(room)
            .map(|(_, _, ready)| ready)
            .collect()
    }

    /// Marks a copy as in flight and returns the id of its push.
    pub(super) fn start(&mut self, ready: &Ready) -> PushId {
        self.last_push = self.last_push.saturating_add(1);
        let id = PushId(self.last_push);
        let recipient = ready.recipient.noise;
        if let Some(lane) = self.lanes.get_mut(&recipient) {
            debug_assert!(lane.pushing.is_none(), "one unanswered push per recipient");
            lane.pushing = Some(id);
        }
        let message = self.sync_id(ready.sequence);
        self.in_flight.insert(
            id,
            InFlight {
                recipient,
                sequence: ready.sequence,
                message,
            },
        );
        self.changed.extend(message);
        id
    }

    /// Removes or reschedules a copy according to its push's outcome. Unknown pushes are ignored.
    pub(super) fn handle_outcome(
        &mut self,
        push: PushId,
        outcome: PushOutcome,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        step: &mut Step,
    ) {
        let Some(flight) = self.in_flight.remove(&push) else {
            return;
        };
        if let Some(lane) = self.lanes.get_mut(&flight.recipient) {
            lane.pushing = None;
            lane.rejection = match outcome {
                PushOutcome::Refused(refusal) if !refusal.is_permanent() => Some(refusal.into()),
                _ => None,
            };
        }
        let (recipient, sequence) = (flight.recipient, flight.sequence);
        let is_waiting = self
            .lanes
            .get(&recipient)
            .is_some_and(|lane| lane.contains(sequence));
        self.changed.extend(flight.message);
        match outcome {
            PushOutcome::Stored => {
                self.reset_backoff(&recipient);
                if let Some(queued) = self.messages.get_mut(&sequence) {
                    queued.reached_relay = true;
                }
                let state = DeliveryState::OnRelay { at_ms: now_ms };
                if is_waiting {
                    self.remove_copy(&recipient, sequence, state, step);
                } else if let Some(message) = flight.message {
                    // The copy was withdrawn in flight but reached the relay, so correct its state.
                    self.note_delivery(&recipient, message, state, step);
                }
            }
            PushOutcome::Refused(refusal) if refusal.is_permanent() => {
                self.reset_backoff(&recipient);
                // Don't report a failure for a copy that was withdrawn while in flight.
                if is_waiting {
                    let failure = failure_of(refusal);
                    self.fail(&recipient, sequence, failure, now_ms, step);
                }
            }
            PushOutcome::Refused(_) => self.postpone(&recipient, false, now_ms, rng),
            PushOutcome::Unanswered => self.postpone(&recipient, true, now_ms, rng),
            PushOutcome::VersionUnsupported { .. } => {
                self.refused_version_until_ms =
                    Some(now_ms.saturating_add(timing::VERSION_RETRY_MS));
            }
        }
        self.drop_idle_lane(&recipient);
    }

    /// Counts a failed attempt for `recipient` and schedules the retry with exponential backoff.
    pub(super) fn postpone(
        &mut self,
        recipient: &NoisePublic,
        is_unanswered: bool,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let Some(lane) = self.lanes.get_mut(recipient) else {
            return;
        };
        lane.retry_at_ms = now_ms.saturating_add(backoff_ms(lane.failures, rng));
        lane.failures = lane.failures.saturating_add(1);
        lane.is_unanswered = is_unanswered;
    }

    /// Removes a copy as failed, and raises `SendFailed` once per message and reason.
    pub(super) fn fail(
        &mut self,
        recipient: &NoisePublic,
        sequence: u64,
        failure: SendFailure,
        now_ms: u64,
        step: &mut Step,
    ) {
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
        if self.messages.contains_key(&sequence) {
            step.changes
                .push(Change::OutboxFailureReported { sequence, failure });
        }
    }

    /// Makes every lane due immediately, for example after a reconnect.
    pub(super) fn clear_backoff(&mut self) {
        self.refused_version_until_ms = None;
        for lane in self.lanes.values_mut() {
            lane.clear_backoff();
        }
    }

    /// Fails expired `Sync` copies, except those in flight. Returns `false` if the per-step removal
    /// limit left some for the next step.
    pub(super) fn expire(&mut self, now_ms: u64, step: &mut Step) -> bool {
        let has_expired = |sequence: &u64| {
            let queued = self.messages.get(sequence);
            queued.is_some_and(|queued| is_expired(queued.kind, now_ms))
        };
        let copies = self.lanes.iter().flat_map(|(noise, lane)| {
            let in_flight_copy = self.in_flight_sequence(lane);
            let expired = lane.sync.iter().filter(|sequence| has_expired(sequence));
            expired
                .filter(move |sequence| Some(**sequence) != in_flight_copy)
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

    /// Resets the per-step removal limit.
    pub(super) const fn end_step(&mut self) {
        self.removed = 0;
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
        let lanes = self.lanes.iter();
        let taken = lanes.filter(|(_, lane)| !keeps(&lane.recipient));
        let copies = taken.flat_map(|(noise, lane)| {
            let copies = lane.sync.iter();
            copies.map(|sequence| (*noise, *sequence))
        });
        let (copies, is_complete) = take_up_to(copies, self.removal_budget());
        self.removed = self.removed.saturating_add(copies.len());
        self.withdraw(copies, step);
        is_complete
    }

    /// Withdraws the queued join request (`Pair`), if there is one.
    pub(super) fn withdraw_pair(&mut self, step: &mut Step) {
        let is_pair = |sequence: &&u64| {
            let queued = self.messages.get(sequence);
            queued.is_some_and(|queued| queued.kind == OutboxKind::Pair)
        };
        let lanes = self.lanes.iter();
        let copies = lanes.flat_map(|(noise, lane)| {
            let pairs = lane.control.iter().filter(is_pair);
            pairs.map(|sequence| (*noise, *sequence))
        });
        let copies = copies.collect();
        self.withdraw(copies, step);
    }

    /// Returns whether the queued join request is in flight, or `None` if none is queued.
    pub(super) fn pair_in_flight(&self) -> Option<bool> {
        let is_pair = |queued: &Queued| queued.kind == OutboxKind::Pair;
        let waiting = self.messages.iter().find(|(_, queued)| is_pair(queued));
        let (sequence, _) = waiting?;
        Some(
            self.in_flight
                .values()
                .any(|push| push.sequence == *sequence),
        )
    }

    /// Withdraws a message, given all its ids, unless a copy is in flight or has reached the relay.
    pub(super) fn cancel(&mut self, ids: &[MessageId], step: &mut Step) {
        let is_match = |message: &MessageId| ids.contains(message);
        let reached_relay = |queued: &Queued| queued.reached_relay && is_match(&queued.id);
        let is_pushing = |flight: &InFlight| flight.message.as_ref().is_some_and(is_match);
        if !self.messages.values().any(reached_relay) && !self.in_flight.values().any(is_pushing) {
            self.withdraw_messages(ids, step);
        }
    }

    /// Withdraws all queued copies of the messages with these ids.
    pub(super) fn withdraw_messages(&mut self, ids: &[MessageId], step: &mut Step) {
        let queued = self
            .messages
            .iter()
            .filter(|(_, queued)| ids.contains(&queued.id));
        let sequences: Vec<u64> = queued.map(|(sequence, _)| *sequence).collect();
        for sequence in sequences {
            let lanes = self.lanes.iter();
            let holding = lanes.filter(|(_, lane)| lane.sync.contains(&sequence));
            let recipients: Vec<NoisePublic> = holding.map(|(noise, _)| *noise).collect();
            for recipient in recipients {
                self.remove_copy(&recipient, sequence, DeliveryState::Withdrawn, step);
            }
        }
        for id in ids {
            self.changed.remove(id);
        }
    }

    /// Empties the outbox in memory only. `Change::GroupWiped` deletes the stored rows.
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

    pub(super) fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    pub(super) fn is_in_flight(&self, message: &MessageId, recipient: &NoisePublic) -> bool {
        self.lanes
            .get(recipient)
            .and_then(|lane| self.in_flight.get(&lane.pushing?))
            .is_some_and(|flight| flight.message == Some(*message))
    }

    /// Returns the earliest time at which a copy can be pushed, if any is waiting only for a timer.
    pub(super) fn next_wakeup(&self, holds_sync: impl Fn(&DeviceKeys) -> bool) -> Option<u64> {
        if self.in_flight.len() >= timing::PUSHES_IN_FLIGHT_MAX {
            // No timer is needed: the next push outcome frees a slot and triggers a drain.
            return None;
        }
        let due = self
            .lanes
            .iter()
            .filter(|(noise, lane)| {
                lane.pushing.is_none()
                    && lane.head(&holds_sync).is_some_and(|sequence| {
                        self.messages
                            .get(&sequence)
                            .is_some_and(|queued| self.is_turn_of(noise, sequence, queued))
                    })
            })
            .map(|(_, lane)| lane.retry_at_ms)
            .min()?;
        Some(due.max(self.refused_version_until_ms.unwrap_or(0)))
    }

    fn add_copy(&mut self, sequence: u64, recipient: DeviceKeys) {
        let Some(queued) = self.messages.get_mut(&sequence) else {
            return;
        };
        let lane = self
            .lanes
            .entry(recipient.noise)
            .or_insert_with(|| Lane::new(recipient));
        let copies = match queued.kind {
            OutboxKind::Sync { .. } => {
                // The lane may have been created for a removed member that claimed the same Noise
                // key. Update its owner, or this copy would be withdrawn as that member's.
                lane.recipient = recipient;
                &mut lane.sync
            }
            OutboxKind::Pair | OutboxKind::Revoke | OutboxKind::GroupManifest => &mut lane.control,
        };
        if copies.insert(sequence) {
            queued.copies = queued.copies.saturating_add(1);
        }
        if queued.first == Some(recipient.noise) {
            self.admissions.insert(sequence, recipient.noise);
        }
    }

    /// Removes a copy and records its delivery `state`. The message is removed with its last copy.
    fn remove_copy(
        &mut self,
        recipient: &NoisePublic,
        sequence: u64,
        state: DeliveryState,
        step: &mut Step,
    ) {
        let Some(lane) = self.lanes.get_mut(recipient) else {
            return;
        };
        if !lane.remove(sequence) {
            return;
        }
        if self.admissions.get(&sequence) == Some(recipient) {
            self.admissions.remove(&sequence);
        }
        step.changes.push(Change::OutboxEntryRemoved {
            sequence,
            recipient: *recipient,
        });
        if let Some(message) = self.sync_id(sequence) {
            self.note_delivery(recipient, message, state, step);
        }
        self.drop_idle_lane(recipient);
        let Some(queued) = self.messages.get_mut(&sequence) else {
            return;
        };
        queued.copies = queued.copies.saturating_sub(1);
        if queued.copies == 0 {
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
        if let Some(lane) = self.lanes.get(recipient) {
            let member = lane.recipient.signing.member_id();
            step.changes.push(Change::DeliveryChanged {
                message,
                member,
                state,
            });
            self.changed.insert(message);
        }
    }

    fn drop_idle_lane(&mut self, recipient: &NoisePublic) {
        if self.lanes.get(recipient).is_some_and(Lane::is_idle) {
            self.lanes.remove(recipient);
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

    fn reset_backoff(&mut self, recipient: &NoisePublic) {
        if let Some(lane) = self.lanes.get_mut(recipient) {
            lane.clear_backoff();
        }
    }

    /// Returns `false` for a manifest that must wait until a new member's admission is on the
    /// relay. Earlier admissions count too, because later manifests also list that member.
    fn is_turn_of(&self, recipient: &NoisePublic, sequence: u64, queued: &Queued) -> bool {
        queued.kind != OutboxKind::GroupManifest
            || self
                .admissions
                .range(..=sequence)
                .all(|(_, first)| first == recipient || self.is_refused(first))
    }

    /// Whether the relay has refused a new member's copy so often that others stop waiting for it.
    fn is_refused(&self, recipient: &NoisePublic) -> bool {
        self.lanes.get(recipient).is_none_or(|lane| {
            !lane.is_unanswered && lane.failures >= timing::FIRST_COPY_REFUSALS_MAX
        })
    }

    fn in_flight_sequence(&self, lane: &Lane) -> Option<u64> {
        let push = lane.pushing?;
        self.in_flight.get(&push).map(|flight| flight.sequence)
    }

    fn is_version_refused(&self, now_ms: u64) -> bool {
        // A deadline more than one retry interval away means that the clock was set back.
        self.refused_version_until_ms.is_some_and(|until| {
            now_ms < until && until.saturating_sub(now_ms) <= timing::VERSION_RETRY_MS
        })
    }
}

impl Lane {
    const fn new(recipient: DeviceKeys) -> Self {
        Self {
            recipient,
            control: BTreeSet::new(),
            sync: BTreeSet::new(),
            pushing: None,
            failures: 0,
            is_unanswered: false,
            rejection: None,
            retry_at_ms: 0,
        }
    }

    /// Returns the lowest queued sequence number, skipping `Sync` copies while they are held.
    fn head(&self, holds_sync: impl Fn(&DeviceKeys) -> bool) -> Option<u64> {
        let control = self.control.first().copied();
        let sync = self
            .sync
            .first()
            .copied()
            .filter(|_| !holds_sync(&self.recipient));
        control.into_iter().chain(sync).min()
    }

    fn has_head(&self, holds_sync: impl Fn(&DeviceKeys) -> bool) -> bool {
        self.pushing.is_none() && self.head(holds_sync).is_some()
    }

    const fn is_due(&self, now_ms: u64) -> bool {
        // A retry further away than the maximum backoff means that the clock was set back.
        now_ms >= self.retry_at_ms
            || self.retry_at_ms.saturating_sub(now_ms) > timing::BACKOFF_MAX_MS
    }

    fn contains(&self, sequence: u64) -> bool {
        self.control.contains(&sequence) || self.sync.contains(&sequence)
    }

    fn remove(&mut self, sequence: u64) -> bool {
        self.control.remove(&sequence) || self.sync.remove(&sequence)
    }

    fn is_idle(&self) -> bool {
        self.control.is_empty() && self.sync.is_empty() && self.pushing.is_none()
    }

    const fn clear_backoff(&mut self) {
        self.failures = 0;
        self.is_unanswered = false;
        self.retry_at_ms = 0;
    }
}

/// Collects up to `limit` copies, and returns whether that exhausted the iterator.
fn take_up_to(
    mut copies: impl Iterator<Item = (NoisePublic, u64)>,
    limit: usize,
) -> (Vec<(NoisePublic, u64)>, bool) {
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

fn failure_of(refusal: Refusal) -> SendFailure {
    match refusal {
        Refusal::TooLarge => SendFailure::TooLarge,
        _ => SendFailure::Malformed,
    }
}

/// Returns the retry delay after `failures` earlier failures: exponential backoff with jitter.
fn backoff_ms(failures: u32, rng: &mut impl CryptoRngCore) -> u64 {
    let delay_ms = timing::backoff_ms(failures);
    timing::jittered_ms(delay_ms, timing::JITTER_PERCENT, rng.next_u32().into())
        .clamp(timing::BACKOFF_FIRST_MS, timing::BACKOFF_MAX_MS)
}

#[cfg(test)]
mod tests;
