//! Kept copies: when a marked copy stops waiting, when it is released, and how marks are stored.

use std::collections::BTreeMap;

use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::marks::{Cursor, Marks, RelayMarks, relay_key};
use super::queue::{Lane, Queue};
use super::routing::Topology;
use super::{Outbox, take_up_to};
use crate::core::group::issue::SendFailure;
use crate::core::group::message::DeliveryState;
use crate::core::group::relays::relay_list::RelayRole;
use crate::core::group::step::{Change, Step};

impl Outbox {
    /// Adds the stored marks to a restored outbox.
    pub(in crate::core) fn restore_marks(&mut self, stored: BTreeMap<NoisePublic, Marks>) {
        for (noise, marks) in stored {
            let Ok(signing) = marks
                .member
                .as_slice()
                .try_into()
                .map(SigningPublic::from_bytes)
            else {
                continue;
            };
            let queue = self.queue_for(DeviceKeys { noise, signing });
            queue.lanes.extend(marks.relays.iter().filter_map(|marks| {
                let lane = Lane {
                    stored: marks.stored,
                    removal: marks.removal,
                    queries: marks.queries,
                    ..Lane::default()
                };
                Some((relay_key(&marks.relay)?, lane))
            }));
            if let Some(parked) = &marks.parked {
                queue.restore_parked(parked);
            }
            let deleted = marks.deleted.iter().copied();
            queue.deleted = deleted.filter(|of| queue.copies.contains(*of)).collect();
            queue.kept = marks.kept;
            queue.refused_through = marks.refused_through;
            queue.contact = marks.contact;
            queue.sole.clone_from(&marks.sole);
            queue.saved = Some(marks);
        }
    }

    /// Saves the marks that have changed, and forgets the idle queues of former members.
    pub(in crate::core) fn save_marks(&mut self, step: &mut Step) {
        let Some(topology) = &self.topology else {
            return;
        };
        self.queues.retain(|noise, queue| {
            let is_needed = topology.members.contains_key(noise) || !queue.is_idle();
            let marks = is_needed.then(|| queue.marks());
            if marks != queue.saved {
                step.changes
                    .push(Change::MarksSaved(*noise, marks.clone().map(Box::new)));
                queue.saved = marks;
            }
            is_needed
        });
    }

    /// Draws the consequences of new marks, confirmations and refusals, up to the per-step limit.
    pub(in crate::core) fn apply_marks(&mut self, now_ms: u64, step: &mut Step) {
        let state = DeliveryState::OnRelay { at_ms: now_ms };
        let mut is_complete = true;
        for recipient in Vec::from_iter(self.queues.keys().copied()) {
            self.note_confirmations(&recipient, now_ms);
            is_complete &= self.keep_acknowledged(&recipient, state, step);
            let Some((queue, topology)) = self.queues.get(&recipient).zip(self.topology.as_ref())
            else {
                continue;
            };
            let refused = queue.refused_everywhere();
            let released = queue
                .copies
                .between(Cursor::START, queue.released(topology));
            let erased = queue.deleted.range(..=queue.kept.sync);
            let erased = erased.filter(|sequence| !queue.copies.parked.contains(sequence));
            let done = erased.chain(&queue.confirmed).copied().chain(released);
            let (done, is_all) = take_up_to(done, self.removal_budget());
            is_complete &= is_all;
            self.removed = self.removed.saturating_add(done.len());
            for sequence in done {
                self.remove_copy(&recipient, sequence, state, step);
            }
            if let Some((sequence, failure)) = refused {
                self.fail(&recipient, sequence, failure, now_ms, step);
            }
        }
        self.has_unapplied_marks = !is_complete;
    }

    /// Ends the waiting of the copies that a counting relay holds. Returns `false` if the per-step
    /// limit left some for the next step.
    fn keep_acknowledged(
        &mut self,
        recipient: &NoisePublic,
        state: DeliveryState,
        step: &mut Step,
    ) -> bool {
        let budget = self.removal_budget();
        let Some(queue) = self.queues.get_mut(recipient) else {
            return true;
        };
        let counting = queue.lanes.values().filter(|lane| lane.counts);
        let stored = counting
            .map(|lane| lane.stored)
            .fold(queue.kept, Cursor::max);
        let (copies, is_complete) = take_up_to(queue.copies.between(queue.kept, stored), budget);
        for sequence in &copies {
            queue.copies.advance(&mut queue.kept, *sequence);
        }
        self.removed = self.removed.saturating_add(copies.len());
        for sequence in copies {
            if let Some(message) = self.sync_id(sequence) {
                self.note_delivery(recipient, message, state, step);
            }
        }
        is_complete
    }
}

impl Queue {
    fn marks(&self) -> Marks {
        let relays = self.lanes.iter().filter_map(|(relay, lane)| {
            let concerned = lane.stored.max(Cursor {
                control: lane.removal,
                sync: 0,
            });
            self.copies.first(Cursor::START, concerned)?;
            Some(RelayMarks {
                relay: relay.as_bytes().to_vec(),
                stored: lane.stored,
                removal: lane.removal,
                queries: lane.queries,
            })
        });
        Marks {
            member: self.recipient.signing.as_bytes().to_vec(),
            kept: self.kept,
            refused_through: self.refused_through,
            contact: self.contact,
            relays: relays.collect(),
            sole: self.sole.clone(),
            deleted: self.deleted.iter().copied().collect(),
            parked: self.describe_parked(),
        }
    }

    /// Returns the control messages for a device that isn't a member, once every relay has them.
    fn released(&self, topology: &Topology) -> Cursor {
        if self.expects_answers {
            return Cursor::START;
        }
        let unfinished = topology.relays.iter().filter_map(|relay| {
            let lane = self.lanes.get(&relay.key)?;
            let is_owed = relay.role != RelayRole::Dropped || lane.stored.control < lane.removal;
            is_owed.then_some(lane.stored)
        });
        let everywhere = unfinished.fold(self.kept, Cursor::min);
        Cursor {
            sync: 0,
            ..everywhere
        }
    }

    /// Returns a copy that no relay holds, and that all connected relays have refused permanently.
    fn refused_everywhere(&self) -> Option<(u64, SendFailure)> {
        let has_chance = |lane: &Lane, sequence| {
            let has_refused = lane.refused.is_some_and(|(refused, _)| refused == sequence);
            let is_candidate = lane.is_up && (self.sole.is_none() || lane.reach == Cursor::END);
            ((is_candidate || self.copies.covers(lane.outdated, sequence)) && !has_refused)
                || lane.pushing.contains(&sequence)
                || self.copies.covers(lane.stored, sequence)
        };
        // A dropped relay must not be able to cancel the removal of its host.
        let used = self.lanes.values().filter(|lane| lane.reach == Cursor::END);
        let mut refused = used.filter_map(|lane| lane.refused);
        refused.find(|(sequence, _)| {
            !self.confirmed.contains(sequence)
                && !self.lanes.values().any(|lane| has_chance(lane, *sequence))
        })
    }
}
