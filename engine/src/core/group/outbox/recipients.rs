//! Per-recipient outbox operations: reporting on queues, and moving a queue to a new key.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::marks::Cursor;
use super::pushing::InFlight;
use super::queue::Queue;
use super::{Outbox, Ready};
use crate::core::group::step::{Change, OutboxEntry, OutboxKind, PushId, Step};

impl Outbox {
    /// Returns the copy that an unanswered push carries.
    pub(in crate::core) fn copy_of(&self, push: PushId) -> Option<Ready> {
        self.in_flight.get(&push).map(|flight| flight.copy.clone())
    }

    /// Whether a copy for the recipient is parked, waiting, kept or in flight.
    pub(in crate::core) fn has_copies_for(&self, recipient: &NoisePublic) -> bool {
        self.queues
            .get(recipient)
            .is_some_and(|queue| !queue.is_idle())
    }

    /// Whether a copy for the recipient is on its way, so that a query will follow it.
    pub(in crate::core) fn is_sending_to(&self, recipient: &NoisePublic) -> bool {
        let queue = self.queues.get(recipient);
        queue.is_some_and(|queue| !queue.copies.is_empty())
    }

    pub(in crate::core) fn has_waiting_for(&self, recipient: &NoisePublic) -> bool {
        self.queues.get(recipient).is_some_and(Queue::has_unsent)
    }

    /// Whether this copy is in the outbox, and its recipient hasn't confirmed it.
    pub(in crate::core) fn is_unconfirmed(&self, recipient: &NoisePublic, sequence: u64) -> bool {
        let queue = self.queues.get(recipient);
        queue.is_some_and(|of| of.copies.contains(sequence) && !of.confirmed.contains(&sequence))
    }

    /// Pushes the recipient's unconfirmed `Sync` copies again, because its prekey has changed. If it
    /// has lost the old one, later copies would otherwise overtake them. They stay *On relay*.
    pub(in crate::core) fn push_again(&mut self, recipient: &NoisePublic) {
        let Some(queue) = self.queues.get_mut(recipient) else {
            return;
        };
        for lane in queue.lanes.values_mut() {
            lane.outdated = lane.outdated.max(lane.stored);
            (lane.stored.sync, lane.queries.losses) = (0, 0);
        }
        for InFlight {
            copy, is_outdated, ..
        } in self.in_flight.values_mut()
        {
            *is_outdated |=
                copy.recipient.noise == *recipient && queue.copies.sync.contains(&copy.sequence);
        }
    }

    /// Returns the relay that gets the recipient's copies first.
    pub(in crate::core) fn primary_of(&self, recipient: &NoisePublic) -> Option<NoisePublic> {
        self.queues.get(recipient)?.primary
    }

    pub(in crate::core) fn heard_on(&self, recipient: &NoisePublic) -> Option<NoisePublic> {
        self.queues.get(recipient)?.heard_on
    }

    /// Returns the last `Sync` copy ahead of each control message, with its recipient.
    pub(in crate::core) fn copies_before_control(&self) -> Vec<(NoisePublic, u64)> {
        let copies = self
            .queues
            .iter()
            .flat_map(|(recipient, Queue { copies, .. })| {
                let before =
                    |next: &u64| Some((*recipient, *copies.sync.range(..next).next_back()?));
                copies.control.iter().filter_map(before)
            });
        copies.collect()
    }

    /// Moves a `Sync` copy among the control messages, so that it is neither held nor overtaken.
    pub(in crate::core) fn treat_as_control(&mut self, recipient: &NoisePublic, sequence: u64) {
        if let Some(queue) = self.queues.get_mut(recipient)
            && queue.copies.sync.remove(&sequence)
        {
            queue.copies.control.insert(sequence);
        }
    }

    /// Replaces the reason for a copy's temporary refusal with a more specific one.
    pub(in crate::core) fn refine_rejection(&mut self, copy: &Ready, rejection: Rejection) {
        if let Some(lane) = self.lane_of(copy) {
            lane.rejection = lane.rejection.map(|_| rejection);
        }
    }

    /// The recipients with a waiting manifest or a refused copy: their keys, whether a manifest
    /// waits, and the reason for the refusal.
    pub(in crate::core) fn obstructed(
        &self,
    ) -> impl Iterator<Item = (DeviceKeys, bool, Option<Rejection>)> {
        let is_manifest = |sequence: u64| {
            let queued = self.messages.get(&sequence);
            queued.is_some_and(|queued| queued.kind == OutboxKind::GroupManifest)
        };
        let waiting = self.queues.values().filter(|queue| queue.has_waiting());
        waiting.filter_map(move |queue| {
            let control = Cursor {
                sync: 0,
                ..Cursor::END
            };
            let has_manifest = queue.copies.between(queue.kept, control).any(is_manifest);
            // One relay's refusal is no obstacle while another relay takes the copies.
            let used = queue
                .lanes
                .values()
                .filter(|lane| lane.counts && lane.reach != Cursor::START);
            let is_moving = used
                .clone()
                .any(|lane| lane.is_up && lane.rejection.is_none());
            let rejection = used.filter(|_| !is_moving).find_map(|lane| lane.rejection);
            (has_manifest || rejection.is_some()).then_some((
                queue.recipient,
                has_manifest,
                rejection,
            ))
        })
    }

    /// Readdresses the copies of each recipient whose `pinned` key differs from the queued one.
    /// Marks and pushes in flight concern the old key, so all those copies are pushed again.
    pub(in crate::core) fn redirect(
        &mut self,
        pinned: impl Fn(&SigningPublic) -> Option<DeviceKeys>,
        step: &mut Step,
    ) {
        let new_keys = |queue: &Queue| pinned(&queue.recipient.signing).unwrap_or(queue.recipient);
        let moved = self
            .queues
            .extract_if(.., |_, queue| new_keys(queue) != queue.recipient);
        let mut entries = Vec::new();
        // Remove all copies before adding any, because two recipients may swap keys.
        for (old, queue) in moved {
            self.in_flight
                .retain(|_, flight| flight.copy.recipient.noise != old);
            self.admissions.retain(|_, first| *first != old);
            if queue.saved.is_some() {
                step.changes.push(Change::MarksSaved(old, None));
            }
            for &sequence in queue.copies.control.iter().chain(queue.copies.all_sync()) {
                if let Some(queued) = self.messages.get_mut(&sequence) {
                    queued.copies = queued.copies.saturating_sub(1);
                }
                step.changes.push(Change::OutboxEntryRemoved {
                    sequence,
                    recipient: old,
                });
                entries.push(OutboxEntry {
                    sequence,
                    recipient: new_keys(&queue),
                });
            }
        }
        for entry in entries {
            self.add_copy(entry.sequence, entry.recipient);
            // A former member's queue may exist under the new key, with marks beyond this copy.
            let queue = self.queue_for(entry.recipient);
            let cursors = queue.lanes.values_mut().map(|lane| &mut lane.stored);
            for cursor in cursors.chain([&mut queue.kept]) {
                queue.copies.rewind(cursor, entry.sequence);
            }
            step.changes.push(Change::OutboxEntryAdded(entry));
        }
    }
}
