//! Per-recipient outbox operations: reporting blocked queues, and moving a queue to a new key.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::{Lane, Outbox};
use crate::core::step::{Change, OutboxEntry, OutboxKind, PushId, Step};

impl Outbox {
    pub(in crate::core) fn recipient_of(&self, push: PushId) -> Option<NoisePublic> {
        self.in_flight.get(&push).map(|flight| flight.recipient)
    }

    /// Whether a copy for the recipient is queued or in flight.
    pub(in crate::core) fn has_copies_for(&self, recipient: &NoisePublic) -> bool {
        self.lanes
            .get(recipient)
            .is_some_and(|lane| !lane.is_idle())
    }

    /// Replaces the reason for a temporary refusal with a more specific one.
    pub(in crate::core) fn refine_rejection(
        &mut self,
        recipient: &NoisePublic,
        rejection: Rejection,
    ) {
        if let Some(lane) = self.lanes.get_mut(recipient) {
            lane.rejection = lane.rejection.map(|_| rejection);
        }
    }

    /// The recipients with a waiting manifest or a refused copy: their keys, whether a manifest
    /// waits, and the reason for the refusal.
    pub(in crate::core) fn obstructed(
        &self,
    ) -> impl Iterator<Item = (DeviceKeys, bool, Option<Rejection>)> {
        let is_manifest = |sequence: &u64| {
            let queued = self.messages.get(sequence);
            queued.is_some_and(|queued| queued.kind == OutboxKind::GroupManifest)
        };
        self.lanes.values().filter_map(move |lane| {
            let has_manifest = lane.control.iter().any(is_manifest);
            let is_obstructed = has_manifest || lane.rejection.is_some();
            is_obstructed.then_some((lane.recipient, has_manifest, lane.rejection))
        })
    }

    /// Readdresses the copies of each recipient whose `pinned` key differs from the queued one. The
    /// outcome of a push in flight to the old key is ignored, so that copy is pushed again.
    pub(in crate::core) fn redirect(
        &mut self,
        pinned: impl Fn(&SigningPublic) -> Option<DeviceKeys>,
        step: &mut Step,
    ) {
        let new_keys = |lane: &Lane| pinned(&lane.recipient.signing).unwrap_or(lane.recipient);
        let moved = self
            .lanes
            .extract_if(.., |_, lane| new_keys(lane) != lane.recipient);
        let mut entries = Vec::new();
        // Remove all copies before adding any, because two recipients may swap keys.
        for (old, lane) in moved {
            self.in_flight.retain(|_, flight| flight.recipient != old);
            self.admissions.retain(|_, first| *first != old);
            for &sequence in lane.control.iter().chain(&lane.sync) {
                if let Some(queued) = self.messages.get_mut(&sequence) {
                    queued.copies = queued.copies.saturating_sub(1);
                }
                step.changes.push(Change::OutboxEntryRemoved {
                    sequence,
                    recipient: old,
                });
                entries.push(OutboxEntry {
                    sequence,
                    recipient: new_keys(&lane),
                });
            }
        }
        for entry in entries {
            self.add_copy(entry.sequence, entry.recipient);
            step.changes.push(Change::OutboxEntryAdded(entry));
        }
    }
}
