//! Picks the copies that each lane pushes next, and applies the outcomes of those pushes.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use rand_core::CryptoRng;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::message_id::MessageId;

use super::Outbox;
use super::queue::{Lane, Queue, Timeout};
use crate::core::group::issue::SendFailure;
use crate::core::group::message::DeliveryState;
use crate::core::group::step::{Lookup, OutboxKind, PushId, PushOutcome, Step};
use crate::core::timing;

/// A copy that may be sealed and pushed now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::core) struct Ready {
    pub(in crate::core) sequence: u64,
    pub(in crate::core) recipient: DeviceKeys,
    pub(in crate::core) kind: OutboxKind,
    pub(in crate::core) relay: NoisePublic,
}

pub(super) struct InFlight {
    pub(super) copy: Ready,
    /// The Message ID of a waiting `Sync`. It is kept here because the copy may be withdrawn.
    pub(super) message: Option<MessageId>,
    /// Whether the copy was wrapped to a prekey that has been replaced since. It then gets no mark.
    pub(super) is_outdated: bool,
}

impl Outbox {
    /// Returns the first copy of each lane that may push now, up to the limit on pushes in flight.
    /// They are sorted by sequence number, with a new member's copy of its admission ahead of the
    /// other copies.
    pub(in crate::core) fn ready(
        &self,
        now_ms: u64,
        holds_sync: impl Fn(&DeviceKeys) -> bool,
    ) -> Vec<Ready> {
        let heads = self.heads(holds_sync);
        // All recipients share one connection to a relay. When one lane is due to retry after a
        // connection failure, the others that failed that way retry with it.
        let redialled: BTreeSet<NoisePublic> = heads
            .iter()
            .filter(|(_, lane)| lane.is_unanswered && lane.is_due(now_ms))
            .map(|(copy, _)| copy.relay)
            .collect();
        let mut ready: Vec<Ready> = heads
            .into_iter()
            .filter(|(copy, lane)| {
                lane.is_due(now_ms) || (lane.is_unanswered && redialled.contains(&copy.relay))
            })
            .map(|(copy, _)| copy)
            .filter(|copy| self.is_turn_of(copy) && !self.is_version_refused(copy.relay, now_ms))
            .collect();
        ready.sort_by_key(|copy| {
            let goes_first = self.admissions.get(&copy.sequence) == Some(&copy.recipient.noise);
            (copy.sequence, !goes_first)
        });
        let mut busy = self.busy_lanes();
        ready.retain(|copy| {
            let count = busy.entry(copy.relay).or_default();
            *count += 1;
            *count <= timing::PUSHES_IN_FLIGHT_MAX
        });
        ready
    }

    /// Returns the copy that may follow `last` in a batch, if its relay takes batches.
    pub(in crate::core) fn follower(&self, last: &Ready, holds_sync: bool) -> Option<Ready> {
        let relay = self.batching.get(&last.relay)?;
        let queue = self.queues.get(&last.recipient.noise)?;
        // After a failure, one copy is enough to find out whether the relay takes any.
        let lane = queue.lanes.get(relay).filter(|lane| lane.failures == 0)?;
        let sequence = lane.next(&queue.copies, last.sequence, holds_sync)?;
        self.copy(queue, sequence, last.relay)
            .filter(|copy| self.is_turn_of(copy))
    }

    pub(in crate::core) fn set_batching(&mut self, relay: NoisePublic, is_supported: bool) {
        match is_supported {
            true => self.batching.insert(relay),
            false => self.batching.remove(&relay),
        };
    }

    /// Whether the copy is still queued. It may have failed on another lane since it was ready.
    pub(in crate::core) fn contains(&self, copy: &Ready) -> bool {
        let queue = self.queues.get(&copy.recipient.noise);
        queue.is_some_and(|queue| queue.copies.contains(copy.sequence))
    }

    /// Returns the body of a queued message, unless the store can't be read.
    pub(in crate::core) fn load_body(
        &mut self,
        sequence: u64,
        lookup: &impl Lookup,
    ) -> Option<&[u8]> {
        Some(match self.bodies.entry(sequence) {
            Entry::Occupied(cached) => cached.into_mut(),
            Entry::Vacant(place) => place.insert(lookup.outbox_body(sequence).ok()??),
        })
    }

    /// Returns a body that this step has queued or loaded.
    pub(in crate::core) fn cached_body(&self, sequence: u64) -> Option<&[u8]> {
        self.bodies.get(&sequence).map(Vec::as_slice)
    }

    /// Counts a push that bypasses the queues, and returns its id.
    pub(in crate::core) const fn start_untracked(&mut self) -> PushId {
        self.untracked = self.untracked.saturating_add(1);
        PushId::UNTRACKED
    }

    pub(in crate::core) const fn untracked_pushes(&self) -> usize {
        self.untracked
    }

    /// Marks a copy as in flight and returns the id of its push.
    pub(in crate::core) fn start(&mut self, copy: &Ready) -> PushId {
        self.last_push = self.last_push.saturating_add(1);
        let id = PushId(self.last_push);
        if let Some(lane) = self.lane_of(copy) {
            debug_assert!(
                lane.pushing.last() < Some(&copy.sequence),
                "a batch is in order"
            );
            lane.pushing.insert(copy.sequence);
        }
        let queue = self.queues.get(&copy.recipient.noise);
        let is_waiting = queue.is_some_and(|queue| queue.is_waiting(copy.sequence));
        let message = self.sync_id(copy.sequence).filter(|_| is_waiting);
        self.in_flight.insert(
            id,
            InFlight {
                copy: copy.clone(),
                message,
                is_outdated: false,
            },
        );
        self.changed.extend(message);
        id
    }

    /// Marks, removes or reschedules a copy according to its push's outcome. Unknown pushes are
    /// ignored.
    pub(in crate::core) fn handle_outcome(
        &mut self,
        push: PushId,
        outcome: PushOutcome,
        now_ms: u64,
        rng: &mut impl CryptoRng,
        step: &mut Step,
    ) {
        if push == PushId::UNTRACKED {
            self.untracked = self.untracked.saturating_sub(1);
        }
        let Some(flight) = self.end_flight(push) else {
            return;
        };
        let copy = &flight.copy;
        if let Some(lane) = self.lane_of(copy) {
            lane.rejection = match outcome {
                PushOutcome::Refused(refusal) if !refusal.is_permanent() => Some(refusal.into()),
                _ => None,
            };
        }
        match outcome {
            PushOutcome::Stored => self.handle_stored(&flight, now_ms, step),
            PushOutcome::Refused(refusal) if refusal.is_permanent() => {
                self.handle_refused(copy, failure_of(refusal), now_ms, step);
            }
            PushOutcome::Refused(_) => self.postpone(copy, false, now_ms, rng),
            PushOutcome::Unanswered => self.postpone(copy, true, now_ms, rng),
            PushOutcome::VersionUnsupported { .. } => {
                let until_ms = now_ms.saturating_add(timing::VERSION_RETRY_MS);
                self.refused_version_until_ms.insert(copy.relay, until_ms);
            }
        }
    }

    /// Leaves a copy queued that its batch didn't get to.
    pub(in crate::core) fn handle_skipped(&mut self, push: PushId) {
        self.end_flight(push);
    }

    /// Counts a failed attempt on a copy's lane and schedules the retry with exponential backoff.
    pub(in crate::core) fn postpone(
        &mut self,
        copy: &Ready,
        is_unanswered: bool,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        if let Some(lane) = self.lane_of(copy) {
            lane.retry_at_ms = now_ms.saturating_add(backoff_ms(lane.failures, rng));
            lane.failures = lane.failures.saturating_add(1);
            lane.is_unanswered = is_unanswered;
        }
    }

    /// Makes every lane due immediately, for example when the user asks to reconnect.
    pub(in crate::core) fn clear_backoff(&mut self) {
        self.clear_backoff_on(|_| true);
    }

    /// Makes the lanes of some relays due immediately. A relay may have been reconfigured, so
    /// copies that it refused permanently are tried again too.
    pub(in crate::core) fn clear_backoff_on(&mut self, is_match: impl Fn(NoisePublic) -> bool) {
        self.refused_version_until_ms
            .retain(|relay, _| !is_match(*relay));
        let lanes = self.queues.values_mut().flat_map(|queue| &mut queue.lanes);
        for (_, lane) in lanes.filter(|(relay, _)| is_match(**relay)) {
            lane.clear_backoff();
            lane.refused = None;
        }
    }

    /// Returns the earliest time at which a copy can be pushed, if any is waiting only for a timer.
    pub(in crate::core) fn next_wakeup(
        &self,
        holds_sync: impl Fn(&DeviceKeys) -> bool,
    ) -> Option<u64> {
        // A relay without room needs no timer: the next outcome frees a slot and triggers a drain.
        let busy = self.busy_lanes();
        let has_room = |relay| {
            busy.get(&relay)
                .is_none_or(|count| *count < timing::PUSHES_IN_FLIGHT_MAX)
        };
        let paused_ms = |relay| self.refused_version_until_ms.get(&relay).copied();
        self.heads(holds_sync)
            .into_iter()
            .filter(|(copy, _)| has_room(copy.relay) && self.is_turn_of(copy))
            .map(|(copy, lane)| lane.retry_at_ms.max(paused_ms(copy.relay).unwrap_or(0)))
            .min()
    }

    pub(super) fn lane_of(&mut self, copy: &Ready) -> Option<&mut Lane> {
        self.queues
            .get_mut(&copy.recipient.noise)?
            .lanes
            .get_mut(&copy.relay)
    }

    /// Returns every lane with its queue and relay.
    pub(super) fn lanes(&self) -> impl Iterator<Item = (&Queue, NoisePublic, &Lane)> {
        self.queues.values().flat_map(|queue| {
            queue
                .lanes
                .iter()
                .map(move |(relay, lane)| (queue, *relay, lane))
        })
    }

    /// Returns the next copy of each lane that has nothing in flight.
    fn heads(&self, holds_sync: impl Fn(&DeviceKeys) -> bool) -> Vec<(Ready, &Lane)> {
        let mut heads = Vec::new();
        for queue in self
            .queues
            .values()
            .filter(|queue| !queue.copies.is_empty())
        {
            let is_held = holds_sync(&queue.recipient);
            let idle = queue
                .lanes
                .iter()
                .filter(|(_, lane)| lane.pushing.is_empty());
            heads.extend(idle.filter_map(|(relay, lane)| {
                let sequence = lane.next(&queue.copies, 0, is_held)?;
                Some((self.copy(queue, sequence, *relay)?, lane))
            }));
        }
        heads
    }

    fn copy(&self, queue: &Queue, sequence: u64, relay: NoisePublic) -> Option<Ready> {
        Some(Ready {
            sequence,
            recipient: queue.recipient,
            kind: self.messages.get(&sequence)?.kind,
            relay,
        })
    }

    /// Counts the unanswered batches of each relay.
    fn busy_lanes(&self) -> BTreeMap<NoisePublic, usize> {
        let mut busy = BTreeMap::new();
        for (_, relay, _) in self.lanes().filter(|(_, _, lane)| !lane.pushing.is_empty()) {
            *busy.entry(relay).or_default() += 1;
        }
        busy
    }

    fn end_flight(&mut self, push: PushId) -> Option<InFlight> {
        let flight = self.in_flight.remove(&push)?;
        if let Some(lane) = self.lane_of(&flight.copy) {
            lane.pushing.remove(&flight.copy.sequence);
            lane.stall = Timeout::Stopped;
        }
        self.changed.extend(flight.message);
        Some(flight)
    }

    fn handle_stored(&mut self, flight: &InFlight, now_ms: u64, step: &mut Step) {
        let (recipient, sequence) = (flight.copy.recipient.noise, flight.copy.sequence);
        let Some(queue) = self.queues.get_mut(&recipient) else {
            return;
        };
        let Some(lane) = queue.lanes.get_mut(&flight.copy.relay) else {
            return;
        };
        lane.clear_backoff();
        if let Some(queued) = self.messages.get_mut(&sequence) {
            queued.reached_relay = true;
        }
        let state = DeliveryState::OnRelay { at_ms: now_ms };
        if !queue.copies.contains(sequence) {
            // The copy was withdrawn in flight but reached the relay, so correct its state.
            if let Some(message) = flight.message.filter(|_| lane.counts) {
                self.note_delivery(&recipient, message, state, step);
            }
        } else if lane.is_final {
            self.remove_copy(&recipient, sequence, state, step);
        } else if !flight.is_outdated {
            queue.copies.advance(&mut lane.stored, sequence);
            lane.queries.unlisted = lane.queries.unlisted.saturating_add(1);
        }
    }

    fn handle_refused(&mut self, copy: &Ready, failure: SendFailure, now_ms: u64, step: &mut Step) {
        let Some(lane) = self.lane_of(copy) else {
            return;
        };
        lane.clear_backoff();
        if !lane.is_final {
            lane.refused = Some((copy.sequence, failure));
        } else if self.contains(copy) {
            self.fail(&copy.recipient.noise, copy.sequence, failure, now_ms, step);
        }
    }

    /// Returns `false` for a manifest that must wait until a new member's admission is on a relay.
    /// Earlier admissions count too, because later manifests also list that member.
    fn is_turn_of(&self, copy: &Ready) -> bool {
        let is_awaited = |(sequence, first): (&u64, &NoisePublic)| {
            *first != copy.recipient.noise
                && self
                    .queues
                    .get(first)
                    .is_some_and(|queue| is_on_its_way(queue, *sequence))
        };
        copy.kind != OutboxKind::GroupManifest
            || !self.admissions.range(..=copy.sequence).any(is_awaited)
    }

    fn is_version_refused(&self, relay: NoisePublic, now_ms: u64) -> bool {
        // A deadline more than one retry interval away means that the clock was set back.
        self.refused_version_until_ms
            .get(&relay)
            .is_some_and(|until| {
                now_ms < *until && until.saturating_sub(now_ms) <= timing::VERSION_RETRY_MS
            })
    }
}

/// Whether a newcomer's copy has yet to reach its invitation's relay, or any relay if that one is
/// unknown or unreachable. After several refusals, the others stop waiting for it.
fn is_on_its_way(queue: &Queue, sequence: u64) -> bool {
    let is_refused =
        |lane: &Lane| !lane.is_unanswered && lane.failures >= timing::FIRST_COPY_REFUSALS_MAX;
    let invited = queue.lane(queue.heard_on).filter(|lane| {
        lane.is_up
            && !lane.is_unanswered
            && lane.stall != Timeout::Expired
            && lane.refused.is_none()
    });
    let stored = invited.map_or_else(|| queue.marked(), |lane| lane.stored);
    !queue.copies.covers(stored, sequence) && !queue.lanes.values().any(is_refused)
}

fn failure_of(refusal: Refusal) -> SendFailure {
    match refusal {
        Refusal::TooLarge => SendFailure::TooLarge,
        _ => SendFailure::Malformed,
    }
}

/// Returns the retry delay after `failures` earlier failures: exponential backoff with jitter.
fn backoff_ms(failures: u32, rng: &mut impl CryptoRng) -> u64 {
    let delay_ms = timing::backoff_ms(failures);
    timing::jittered_ms(delay_ms, timing::JITTER_PERCENT, rng.next_u32().into())
        .clamp(timing::BACKOFF_FIRST_MS, timing::BACKOFF_MAX_MS)
}
