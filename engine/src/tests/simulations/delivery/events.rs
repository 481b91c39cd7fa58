//! Generates a history's random and scripted events, and runs them until all devices are idle.

use sealpost_protocol::message_id::MessageId;
use sealpost_relay::store::BlobId;
use sha2::{Digest as _, Sha256};

use super::blob::set_version;
use super::model::Sent;
use super::mutation::Mutation;
use super::plan::Kind;
use super::scenario::{RELAY, World};
use crate::core::group::issue::HandlerError;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::clock::HOUR_MS;
use crate::tests::simulations::world::network::Reach;

/// How many of the random events are followed by [`World::exchange`].
const EXCHANGES_PER_MILLE: u32 = 150;

impl World {
    /// The whole history.
    pub(super) fn run(&mut self) -> Verdict {
        let plan = self.plan;
        self.note(|_| format!("{plan:?}"));
        for index in 0..self.nodes.len() {
            self.connect(index)?;
        }
        match self.plan.kind {
            Kind::Flood => self.flood()?,
            Kind::Duplicates => self.flood_with_duplicates()?,
            Kind::JunkFlood => {
                let flood = self.draw_flood();
                self.flood_with_junk(flood)?;
            }
            Kind::Aged => self.age()?,
            Kind::Edge => self.live_to_the_edge()?,
            _ => {}
        }
        for _ in 0..self.plan.events {
            self.happen()?;
            if self.hits_per_mille(EXCHANGES_PER_MILLE) {
                self.exchange()?;
            }
        }
        self.history.shown_under_faults = self
            .model
            .fates
            .values()
            .filter(|fate| fate.is_shown)
            .count() as u64;
        self.settle()?;
        self.judge_end()?;
        if self.plan.kind == Kind::Destroyed {
            self.destroy()?;
        }
        Ok(())
    }

    /// Lets every device make progress under the faults. With single events alone, a device that
    /// must first read its inbox would hardly send anything before the faults stop.
    fn exchange(&mut self) -> Verdict {
        for index in 0..self.nodes.len() {
            if !self.nodes[index].is_up() {
                if !self.hits_per_mille(800) {
                    self.set_reach(index, Reach::Up);
                }
                self.connect(index)?;
            }
            for _ in 0..self.nodes.len() {
                self.answer(index)?;
                self.deliver(index)?;
                self.finish_handler(index)?;
            }
        }
        Ok(())
    }

    fn happen(&mut self) -> Verdict {
        let index = self.below(self.nodes.len());
        match self.below(44) {
            40 => self.send_two(index),
            41 | 42 => self.retry(index),
            43 => self.delete(index),
            0..=2 => self.send(index),
            3..=11 => self.answer(index),
            12..=20 => self.deliver(index),
            21..=26 => self.finish_handler(index),
            27 | 28 => self.connect(index),
            29 => self.cut(index),
            30 => self.arrive_late(),
            31 | 32 => {
                let ms = self.below(20_000) as u64;
                self.wait(ms)
            }
            33 => self.switch_network(index),
            34 => self.step_clock(index),
            35 => self.restart_relay(),
            36 if matches!(self.plan.kind, Kind::Days | Kind::Rewound) => {
                let hours = 1 + self.below(15 * 24) as u64;
                self.wait(hours * HOUR_MS)
            }
            37 if self.plan.kind == Kind::Upgrade => self.upgrade(index),
            37..=39 if self.plan.kind == Kind::JunkFlood => self.push_some_junk(),
            38 if self.plan.kind == Kind::Rewound => self.back_up_or_rewind(index),
            38 | 39 if self.plan.kind == Kind::Copied => self.copy(index),
            _ => self.write_promised(),
        }
    }

    pub(super) fn send(&mut self, index: usize) -> Verdict {
        let sent = self.compose(index);
        self.send_composed(index, sent).map(|_| ())
    }

    pub(super) fn send_composed(&mut self, index: usize, mut sent: Sent) -> Verdict<MessageId> {
        let node = &mut self.nodes[index];
        if let Some(reused_ms) = node.reused_ms.pop_front() {
            sent.sent_at_ms = reused_ms;
        }
        node.sent_at_ms.push_back(sent.sent_at_ms);
        let id = node
            .device
            .handle_send(sent.body.clone(), sent.sent_at_ms)
            .map_err(|error| format!("send fails: {error}"))?;
        self.note(|_| format!("{index} sends {}", name(&id)));
        self.sending.push((id, sent));
        self.step(index).map(|_| id)
    }

    /// The relay writes what a mutation made it promise.
    pub(super) fn write_promised(&mut self) -> Verdict {
        for (push, at_ms) in std::mem::take(&mut self.unwritten) {
            let pushed = self.relays[RELAY].push(push.recipient, &push.envelope, at_ms);
            if pushed.is_ok() {
                self.note_stored(&push.envelope)?;
            }
        }
        Ok(())
    }

    /// The relay delivers one blob, or several that are decided in one step.
    pub(super) fn deliver(&mut self, index: usize) -> Verdict {
        let count = if self.hits_per_mille(250) {
            2 + self.below(4)
        } else {
            1
        };
        let mut has_more = true;
        for _ in 0..count {
            has_more = has_more && self.deliver_one(index)?;
        }
        self.report_if_drained(index);
        self.step(index)
    }

    /// Reports to a connected device that it has been delivered its whole inbox, if it has.
    pub(super) fn report_if_drained(&mut self, index: usize) {
        if self.nodes[index].is_up() && self.next_blob(self.home(index)).is_none() {
            let node = &mut self.nodes[index];
            node.device.handle_inbox_drained(node.session());
        }
    }

    /// Hands a device the next blob. Whether there was one.
    pub(super) fn deliver_one(&mut self, index: usize) -> Verdict<bool> {
        let node = &self.nodes[index];
        if !node.is_up() || node.is_cut() {
            return Ok(false);
        }
        let next = if self.is(Mutation::OrderByTimestamp) {
            self.earliest_by_timestamp(index)
        } else {
            self.next_blob(self.home(index))
        };
        let Some((blob, mut envelope)) = next else {
            return Ok(false);
        };
        self.judge_delivered(&envelope)?;
        // That mutation stands for a device that reorders, which the model has to notice.
        if !self.is(Mutation::OrderByTimestamp) {
            self.judge_arrival_order(index, &envelope)?;
        }
        let known = self.known(&envelope);
        let device = self.nodes[index].device_of;
        let node = &mut self.nodes[index];
        let session = node.session();
        node.routes[RELAY].cursor = blob.max(node.routes[RELAY].cursor);
        node.overtaken.insert(blob.as_u64());
        let is_newer = known
            .as_ref()
            .is_some_and(|known| known.version > node.version);
        if let Some(known) = known {
            if !is_newer {
                // A device that speaks the version reads it as its own.
                set_version(&mut envelope, 1);
            } else if let Some(id) = known.id
                && !self.scenario.is_ending
            {
                // Held blobs are handled out of their order.
                self.scenario.model.fate(id, device)?.may_be_late = true;
            }
            node.taken.insert((session, blob.as_u64()), known);
        }
        if is_newer && self.is(Mutation::NewerAcknowledged) {
            self.acknowledge(index, session, blob.as_u64())?;
            return Ok(true);
        }
        self.note(|world| world.describe(index, blob.as_u64()));
        let node = &mut self.nodes[index];
        node.unacknowledged.insert(blob.as_u64());
        node.device.handle_deliver(session, blob.as_u64(), envelope);
        Ok(true)
    }

    /// A delivered blob, for the log.
    fn describe(&self, index: usize, blob: u64) -> String {
        let node = &self.nodes[index];
        let known = node.taken.get(&(node.session(), blob));
        let Some(id) = known.and_then(|known| known.id) else {
            return format!("{index} is delivered {blob}");
        };
        let place = self
            .model
            .sent
            .get(&id)
            .map(|sent| (sent.author, sent.place));
        format!("{index} is delivered {blob}: {} {place:?}", name(&id))
    }

    /// What a mutation delivers next: by the senders' times.
    fn earliest_by_timestamp(&self, index: usize) -> Option<(BlobId, Vec<u8>)> {
        let node = &self.nodes[index];
        self.inbox(index)
            .into_iter()
            .filter(|(blob, _)| !node.overtaken.contains(blob))
            .min_by_key(|(blob, envelope)| {
                let stamped = self.known(envelope).map_or(0, |known| known.timestamp_ms);
                (stamped, *blob)
            })
            .map(|(blob, envelope)| (BlobId::from_u64(blob), envelope))
    }

    pub(super) fn finish_handler(&mut self, index: usize) -> Verdict {
        if self.nodes[index].runs.last().is_none_or(|run| run.is_hung) {
            return Ok(());
        }
        let Some(run) = self.nodes[index].runs.pop() else {
            return Ok(());
        };
        let device = self.nodes[index].device_of;
        let sent = self.model.sent.get(&run.message.id);
        let is_poison = sent.is_some_and(|sent| sent.poison.contains(&device));
        let mut fails = is_poison;
        let may_fail = !is_poison && self.may_fail(index, &run.message.id);
        if may_fail && self.hits_per_mille(self.faults.fail_handler) {
            let failures = &mut self.nodes[index].chance_failures;
            *failures.entry(run.message.id).or_default() += 1;
            fails = true;
        }
        let has_failed = fails && !self.is(Mutation::HandlerFailureIgnored);
        let outcome = if has_failed {
            Err(HandlerError::new("failed"))
        } else {
            Ok(())
        };
        // A handler may send.
        if !fails && !self.is_ending && self.hits_per_mille(50) {
            let sent = self.compose(index);
            let node = &mut self.nodes[index];
            if let Ok(id) = node.device.handle_send(sent.body.clone(), sent.sent_at_ms) {
                self.sending.push((id, sent));
            }
        }
        let clock_ms = self.clock_ms(index);
        let node = &mut self.nodes[index];
        node.device
            .handle_handler_outcome(run.run, outcome, clock_ms);
        if !has_failed {
            node.unrecorded.insert(run.message.id);
        }
        if self.hits_per_mille(400) && self.run_ahead(index)? {
            return if self.sending.is_empty() {
                Ok(())
            } else {
                Err("a run rests on what isn't committed".to_owned())
            };
        }
        self.step(index)
    }

    fn switch_network(&mut self, index: usize) -> Verdict {
        if self.nodes[index].is_cut() {
            self.set_reach(index, Reach::Up);
            return self.connect(index);
        }
        self.go_offline(index)
    }

    /// Somebody sets a clock.
    fn step_clock(&mut self, index: usize) -> Verdict {
        self.commit_ahead(index)?;
        if self.plan.kind == Kind::Days && self.hits_per_mille(200) {
            let hours = self.below(6 * 24) as i64 - 3 * 24;
            self.nodes[index].clock_error_ms += hours * HOUR_MS.cast_signed();
            return Ok(());
        }
        // A store restored while the clock is behind its own numbers uses some of them again.
        // Readers say so (`idReused`), which has tests of its own.
        let back = if self.plan.kind == Kind::Rewound {
            0
        } else {
            180
        };
        let minutes = self.below(240) as i64 - back;
        self.nodes[index].clock_error_ms += minutes * 60_000;
        Ok(())
    }

    fn restart_relay(&mut self) -> Verdict {
        self.unwritten.clear();
        for index in 0..self.nodes.len() {
            self.cut(index)?;
        }
        Ok(())
    }
}

/// Enough of an id to tell messages of a log apart.
pub(super) fn name(id: &MessageId) -> String {
    Sha256::digest(id.as_bytes())
        .iter()
        .take(4)
        .map(|byte| format!("{byte:02x}"))
        .collect()
}

pub(super) fn digest_of(envelope: &[u8]) -> [u8; 32] {
    Sha256::digest(envelope).into()
}
