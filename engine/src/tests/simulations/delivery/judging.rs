//! The checks that run during a history: each step against the model, and each expiry against the
//! clock that governs it.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::{HELD_BLOBS_MAX, OUTBOX_LIFE_MS, RELAY_LIFE_MS_MAX};
use sealpost_protocol::message_id::MessageId;

use super::blob::tag_of;
use super::model::Known;
use super::mutation::Mutation;
use super::scenario::{Delivery, RELAY, World};
use crate::core::group::issue::{DeliveryIssue, Unreadable};
use crate::core::group::prekeys::Exchange;
use crate::core::group::step::{Change, Effect, SessionId, Step};
use crate::tests::simulations::world::{Scenario as _, Verdict};

/// The relay counts lives in whole seconds, and ends none too early.
const RELAY_SECOND_MS: u64 = 1_000;

impl World {
    /// Compares a step with what the model expects of it.
    pub(super) fn judge(&mut self, index: usize, step: &Step) -> Verdict {
        let clock_ms = self.clock_ms(index);
        let device = self.nodes[index].device_of;
        let mut reported = [0_i32; 2];
        let mut finished = BTreeMap::new();
        for change in &step.changes {
            match change {
                Change::MessageStored(row) if !row.own => {
                    self.model.judge_shown(row.id, device, &row.body)?;
                }
                Change::DeliveryChanged {
                    message,
                    member,
                    state,
                } => {
                    let reader = self.device_called(member);
                    self.model.note_told(*message, reader, *state);
                }
                // Its age was judged when it came; the handler may have taken weeks.
                Change::MessageHandled { id, .. } => {
                    let begun = self.nodes[index].begun.remove(id);
                    finished.insert(*id, begun);
                }
                Change::IssueAdded { issue, .. } => {
                    self.model.judge_issue(issue, device, clock_ms)?;
                    match issue {
                        DeliveryIssue::Unreadable(Unreadable::Expired) => reported[0] += 1,
                        DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld) => {
                            reported[1] += 1;
                        }
                        _ => {}
                    }
                }
                _ => {}
            }
        }
        self.judge_acknowledgements(index, step, reported, finished)
    }

    /// Matches a step's acknowledgements with the expired and dropped blobs that it has `reported`.
    /// `finished` has its handled messages, each with the session in which its handler began.
    fn judge_acknowledgements(
        &mut self,
        index: usize,
        step: &Step,
        mut reported: [i32; 2],
        mut finished: BTreeMap<MessageId, Option<SessionId>>,
    ) -> Verdict {
        let (clock_ms, version) = (self.clock_ms(index), self.nodes[index].version);
        // How many blobs may have been found too old, or not, depending on when they came.
        let mut either = 0;
        for effect in &step.effects {
            let Effect::Acknowledge { session, blob } = effect else {
                continue;
            };
            let known = self.nodes[index]
                .taken
                .get(&(*session, *blob))
                .ok_or("a blob is acknowledged that was never delivered")?;
            // The first acknowledgement of a message that is done with is that of its run; any
            // other is that of a copy, which is judged as it comes. The run's may be as well,
            // where another session brought the message again.
            let run = known.id.and_then(|id| finished.remove(&id));
            let read_ms = if run.is_some() { 0 } else { clock_ms };
            if run.is_some_and(|begun| begun != Some(*session)) && known.is_aged(clock_ms) {
                either += 1;
            }
            if run.is_none() && known.version <= version && self.lacks_prekey(index, known, step) {
                // The device may have opened it before it erased the prekey.
                either += i32::from(known.is_aged(clock_ms));
                let sent = known.id.and_then(|id| self.model.sent.get(&id));
                let has_copied_end =
                    sent.is_some_and(|sent| self.has_copied_end(sent.author, index));
                self.scenario.model.note_unreadable(known, has_copied_end)?;
                continue;
            }
            match self
                .scenario
                .model
                .judge_acknowledged(known, version, read_ms)?
            {
                Some(Unreadable::Expired) => reported[0] -= 1,
                Some(_) => reported[1] -= 1,
                None => {}
            }
        }
        if !(0..=either).contains(&reported[0]) || reported[1] != 0 {
            return Err(format!("issues and acknowledgements differ: {reported:?}"));
        }
        Ok(())
    }

    /// Whether the blob is wrapped to a prekey that the device doesn't have after `step`.
    fn lacks_prekey(&self, index: usize, known: &Known, step: &Step) -> bool {
        let saved = step.changes.iter().find_map(|change| match change {
            Change::PrekeysSaved { prekeys, .. } => Some(prekeys),
            _ => None,
        });
        let prekeys = saved.unwrap_or(&self.nodes[index].disk.prekeys);
        let mut secrets = prekeys.values().flat_map(Exchange::secrets);
        known
            .prekey
            .is_some_and(|id| secrets.all(|secret| secret.public().id() != id))
    }

    /// Whether the sender or the recipient exists twice.
    pub(super) fn has_copied_end(&self, from: usize, to: usize) -> bool {
        let is_copied = |index: usize| self.model.is_copied(self.nodes[index].device_of);
        is_copied(from) || is_copied(to)
    }

    /// A connected device leaves at most [`HELD_BLOBS_MAX`] blobs unacknowledged, besides those
    /// it is still processing: its queue, and one run marker for a few seconds.
    pub(super) fn judge_unacknowledged(&self, index: usize) -> Verdict {
        let node = &self.nodes[index];
        let count = node.unacknowledged.len();
        let count = count.saturating_sub(node.device.inbox_waiting());
        if !node.is_up() || count <= HELD_BLOBS_MAX {
            return Ok(());
        }
        let has_marker = node.unacknowledged.iter().any(|blob| {
            let known = node.taken.get(&(node.session(), *blob));
            known.is_some_and(|known| known.is_marker)
        });
        let count = count - usize::from(has_marker);
        if count > HELD_BLOBS_MAX {
            return Err(format!(
                "a connected device leaves {count} blobs unacknowledged"
            ));
        }
        Ok(())
    }

    /// The number of a device; one that doesn't exist where nobody is called so.
    pub(super) fn device_called(&self, member: &MemberId) -> usize {
        let mut nodes = self.nodes.iter();
        let found = nodes.find(|node| node.keys.signing.member_id() == *member);
        found.map_or(usize::MAX, |node| node.device_of)
    }

    /// A message must not leave its outbox after its life there.
    pub(super) fn judge_life(&self, index: usize, is_message: bool, sent_at_ms: u64) -> Verdict {
        // With another Replay Window the device was told another time.
        let clock_ms = if self.is(Mutation::OutboxLifeOneDayLonger) {
            self.clock_ms(index)
        } else {
            Delivery::drain_clock_ms(self, index)
        };
        if is_message && clock_ms >= sent_at_ms.saturating_add(OUTBOX_LIFE_MS) {
            return Err("a message is pushed after its life in the outbox".to_owned());
        }
        Ok(())
    }

    /// A blob must not be delivered after its life on the relay.
    pub(super) fn judge_delivered(&self, envelope: &[u8]) -> Verdict {
        let last = self
            .stored_at_ms
            .get(tag_of(envelope))
            .and_then(|times| times.last().copied());
        let is_over = |at| self.now_ms >= at + RELAY_LIFE_MS_MAX + RELAY_SECOND_MS;
        if last.is_some_and(is_over) {
            return Err("the relay delivers a blob after its time".to_owned());
        }
        Ok(())
    }

    /// A session delivers blobs in the order in which the relay accepted them.
    pub(super) fn judge_arrival_order(&mut self, index: usize, envelope: &[u8]) -> Verdict {
        let node = &mut self.nodes[index];
        let mut later = self.relays[RELAY].arrivals[node.arrivals_passed..].iter();
        let skipped = later.position(|(to, arrived)| *to == node.keys.noise && arrived == envelope);
        node.arrivals_passed += 1 + skipped.ok_or("a blob overtook one that arrived earlier")?;
        Ok(())
    }

    pub(super) fn note_outlived(&mut self, envelope: &[u8]) -> Verdict {
        let first = self
            .stored_at_ms
            .get(tag_of(envelope))
            .and_then(|times| times.first().copied());
        if first.is_some_and(|at| self.now_ms < at + RELAY_LIFE_MS_MAX) {
            return Err("the relay dropped a blob before its time".to_owned());
        }
        match self.known(envelope) {
            Some(known) if !self.is_ending => {
                // A kept copy that the relay has lost can arrive behind later ones
                // (`docs/wire/several-relays.md`).
                if let Some(id) = known.id {
                    self.model.fate(id, known.recipient)?.may_be_late = true;
                }
                self.model.note_gone(&known, true)
            }
            _ => Ok(()),
        }
    }
}
