//! The last phase of a history, in which the faults stop and the outcome is checked.

use std::collections::BTreeMap;

use sealpost_relay::store::BlobId;

use super::model::Sent;
use super::plan::Faults;
use super::scenario::{RELAY, World};
use crate::core::group::issue::{DeliveryIssue, SendFailure};
use crate::core::group::message::DeliveryState;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::DAY_MS;
use crate::tests::simulations::world::network::Reach;

/// Rounds of a second after which a history that goes on is taken never to end.
const ROUNDS_MAX: usize = 3_000;

/// The number of one-second rounds after which only a full, abandoned inbox can still delay the end
/// of a group. Revokes are retried indefinitely (`docs/wire/delivery.md`), so the group ends when
/// the blobs in that inbox expire.
const ENDING_ROUNDS: usize = 1_000;

/// Days in which the relay has let go of everything. From then on each day, which is a round,
/// takes one copy for that inbox.
const ENDING_DAYS: usize = 31;

/// While only kept copies are left, the pauses double up to this. Queries are at most a day apart.
const CONFIRMATION_PAUSE_MS_MAX: u64 = 4 * DAY_MS;

impl World {
    /// The faults end; everything that is under way comes to its end.
    pub(super) fn settle(&mut self) -> Verdict {
        self.faults = Faults::NONE;
        self.write_promised()?;
        let has_newer = self.nodes.iter().any(|node| node.version > 1);
        for index in 0..self.nodes.len() {
            self.set_reach(index, Reach::Up);
            if has_newer {
                self.upgrade(index)?;
            }
            self.connect(index)?;
        }
        let copies: usize = self.nodes.iter().map(|node| node.disk.entries.len()).sum();
        let rounds = if self.is_ending {
            ENDING_ROUNDS + ENDING_DAYS + copies
        } else {
            ROUNDS_MAX
        };
        let mut pause_ms = 1_000;
        for round in 0..rounds {
            for index in 0..self.nodes.len() {
                if !self.nodes[index].is_up() {
                    self.connect(index)?;
                }
                self.answer(index)?;
                self.deliver(index)?;
                self.finish_handler(index)?;
            }
            self.arrive_late()?;
            self.write_promised()?;
            if self.is_quiet() {
                if !self.awaits_confirmation() {
                    return Ok(());
                }
                if pause_ms > CONFIRMATION_PAUSE_MS_MAX {
                    return Err("a kept copy is never confirmed".to_owned());
                }
                self.wait(pause_ms)?;
                pause_ms *= 2;
                continue;
            }
            let is_patient = self.is_ending && round >= ENDING_ROUNDS;
            self.wait(if is_patient { DAY_MS } else { 1_000 })?;
        }
        Err("it never gets quiet".to_owned())
    }

    fn is_quiet(&self) -> bool {
        self.late.is_empty()
            && self.nodes.iter().all(|node| {
                !node.is_ahead
                    && node.in_flight.is_empty()
                    && node.runs.is_empty()
                    && node.device.waiting_copies() == 0
                    && !node.disk.has_sends_left()
                    && node.device.inbox_waiting() == 0
                    && self.relays[RELAY]
                        .next(node.keys.noise, BlobId::START, self.now_ms)
                        .is_none()
            })
    }

    /// Whether a device keeps a copy that should be confirmed. The two instances of a copied device
    /// take each other's queries and answers.
    fn awaits_confirmation(&self) -> bool {
        self.nodes.iter().enumerate().any(|(from, node)| {
            node.disk.entries.keys().any(|(_, recipient)| {
                let to = self
                    .nodes
                    .iter()
                    .position(|node| node.keys.noise == *recipient);
                to.is_none_or(|to| !self.has_copied_end(from, to))
            })
        })
    }

    pub(super) fn judge_end(&self) -> Verdict {
        let ids: Vec<_> = self.nodes.iter().map(|node| node.device.me().id).collect();
        let state = |sent: &Sent, id, reader: usize| {
            let disk = &self.nodes[sent.author].disk;
            let position = disk.position(&id)?;
            disk.deliveries
                .get(&(position, ids[reader].clone()))
                .copied()
        };
        self.model.judge_end(state, |from, to| {
            // No copies are kept for a member that has announced nothing for 30 days.
            let may_be_unannounced = self.predates(from, to) && !self.plan.were_announced;
            !may_be_unannounced && !self.has_copied_end(from, to)
        })?;
        self.judge_failed()?;
        self.judge_given_up()?;
        self.judge_copies()
    }

    /// Every message that failed has its issue in the store, once under each of its ids. A kept
    /// copy that expires or is refused as too old has none.
    fn judge_failed(&self) -> Verdict {
        for (index, node) in self.nodes.iter().enumerate() {
            let mut said = BTreeMap::new();
            for issue in &node.disk.issues {
                if let DeliveryIssue::SendFailed { message, failure } = issue {
                    *said.entry((*message, *failure)).or_insert(0_usize) += 1;
                }
            }
            let says =
                |count: usize| format!("device {index} says {count} times that a send failed");
            if let Some(count) = said.values().find(|count| **count > 1) {
                return Err(says(*count));
            }
            for ((position, member), state) in &node.disk.deliveries {
                let DeliveryState::Failed(failure) = state else {
                    continue;
                };
                let handle = node.disk.message_handle(*position);
                let ids = handle.map(|handle| handle.ids).unwrap_or_default();
                let reader = self.device_called(member);
                let mut fates = ids
                    .iter()
                    .filter_map(|id| self.model.fates.get(&(*id, reader)));
                let was_kept = *failure == SendFailure::Expired && fates.any(|of| of.was_on_relay);
                if !was_kept && !ids.iter().any(|id| said.contains_key(&(*id, *failure))) {
                    return Err(says(0));
                }
            }
        }
        Ok(())
    }

    /// Where a device exists twice, one of the two says so.
    fn judge_copies(&self) -> Verdict {
        let is_told = |device: usize| {
            self.nodes.iter().any(|node| {
                node.device_of == device && node.disk.issues.contains(&DeliveryIssue::DeviceCopied)
            })
        };
        let copy = self.nodes.get(self.plan.devices);
        if copy.is_some_and(|copy| !is_told(copy.device_of)) && !self.moves_a_life() {
            return Err("a device exists twice, and neither says so".to_owned());
        }
        Ok(())
    }

    /// Every message that was given up has its issue in the store, once.
    fn judge_given_up(&self) -> Verdict {
        for ((id, reader), fate) in &self.model.fates {
            if self.model.is_copied(*reader) || !self.model.sent[id].others.is_empty() {
                continue;
            }
            let issues = &self.nodes[*reader].disk.issues;
            let count = issues
                .iter()
                .filter(|issue| issue.code() == "handlerGaveUp" && issue.message() == Some(id))
                .count();
            if count != usize::from(fate.has_given_up) {
                return Err(format!(
                    "device {reader} says {count} times that the handler gave up"
                ));
            }
        }
        Ok(())
    }
}
