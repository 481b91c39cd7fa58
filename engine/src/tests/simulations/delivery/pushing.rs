//! The way of a push or a batch from its device to the relay, and of the answer back.

use sealpost_protocol::access::DeliveryToken;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::frame::Refusal;

use super::blob::{set_version, tag_of};
use super::model::Known;
use super::mutation::Mutation;
use super::scenario::{RELAY, World};
use crate::core::group::step::Push;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::network::{Report, reports};

impl World {
    /// Puts a batch on the wire, in the version that the device speaks.
    pub(super) fn send_batch(&mut self, index: usize, mut batch: Vec<Push>) -> Verdict {
        for push in &mut batch {
            if let Some(to) = self.find_node(push.recipient) {
                let known = self.inspect(index, to, push)?;
                set_version(&mut push.envelope, known.version);
                self.known.insert(tag_of(&push.envelope).to_vec(), known);
            }
        }
        self.nodes[index].in_flight.push(batch);
        Ok(())
    }

    /// Opens a blob that leaves its sender, and checks that it may.
    fn inspect(&mut self, index: usize, to: usize, push: &Push) -> Verdict<Known> {
        let read = self.read(to, &push.envelope);
        let (opened, prekey) = read.ok_or("a device seals what can't be opened")?;
        let kind = Body::decode(&opened.body).kind;
        let is_marker = push.recipient == self.nodes[index].keys.noise;
        let is_message = opened.tag == MessageTag::Sync && !is_marker && !kind.is_hidden();
        let sequence = opened.sequence;
        self.note(|_| {
            format!("{index} seals {sequence} for {to}, prekey {prekey:?}, message: {is_message}")
        });
        if let BodyKind::Control(ControlMessage::Encapsulation(first_part)) = kind {
            self.keys.encapsulations.push(first_part);
        }
        self.judge_life(index, is_message, opened.timestamp_ms)?;
        if !is_message {
            self.model
                .control_authors
                .insert(opened.message_id(), index);
        } else if !self.is_ending {
            self.model.judge_pushed(opened.message_id(), to)?;
            // All other devices have exchanged prekeys while they were paired.
            if !self.predates(index, to) && prekey.is_none() {
                return Err("a message leaves unwrapped".to_owned());
            }
            self.history.wrapped += u64::from(prekey.is_some());
        }
        Ok(Known {
            id: is_message.then(|| opened.message_id()),
            recipient: to,
            timestamp_ms: opened.timestamp_ms,
            version: self.nodes[index].version,
            is_marker,
            prekey: prekey.map(|place| self.keys.prekeys[place].id),
        })
    }

    /// The relay stores one batch up to its first failure, and answers it or doesn't.
    pub(super) fn answer(&mut self, index: usize) -> Verdict {
        if self.nodes[index].in_flight.is_empty() {
            return Ok(());
        }
        let which = self.below(self.nodes[index].in_flight.len());
        let batch = self.nodes[index].in_flight.remove(which);
        let (mut stored, mut next) = (0, Report::Stored);
        for push in &batch {
            next = self.answer_push(index, push)?;
            if next != Report::Stored {
                break;
            }
            stored += 1;
        }
        if next == Report::Unanswered {
            // A batch has one answer, so the device doesn't learn of the stored part either.
            stored = 0;
        }
        for push in &batch[..stored] {
            if let Some(Known {
                id: Some(id),
                recipient,
                ..
            }) = self.known(&push.envelope)
                && let Ok(fate) = self.model.fate(id, recipient)
            {
                fate.was_acknowledged = true;
            }
        }
        self.report(index, reports(&batch, stored, next));
        self.step(index)
    }

    fn answer_push(&mut self, index: usize, push: &Push) -> Verdict<Report> {
        let first = self.outcome(index, push, None)?;
        let repeated = self.repeat(index, push, first)?;
        let outcome = repeated.unwrap_or(first);
        let place = self
            .known(&push.envelope)
            .and_then(|known| Some((self.model.sent.get(&known.id?)?.place, known.recipient)));
        self.note(|_| format!("{index} pushes {place:?}: {outcome:?}"));
        let is_temporary = matches!(outcome, Report::Refused(refusal) if !refusal.is_permanent());
        let outcome = match (self.mutation, outcome) {
            (Some(Mutation::SilenceCountsAsAck), Report::Unanswered) => Report::Stored,
            (Some(Mutation::RetryAfterPermanentRefusal), Report::Refused(_)) => {
                Report::Refused(Refusal::Unavailable)
            }
            (Some(Mutation::RefusedCopyOvertaken), _) if is_temporary => {
                self.late.push(vec![duplicate(push)]);
                Report::Stored
            }
            (Some(Mutation::TwoPushesUnanswered), Report::Unanswered) => {
                self.late.push(vec![duplicate(push)]);
                Report::Stored
            }
            (_, outcome) => outcome,
        };
        Ok(match outcome {
            Report::Refused(refusal) if repeated.is_some() => Report::Rejected(refusal.into()),
            outcome => outcome,
        })
    }

    pub(super) fn outcome(
        &mut self,
        index: usize,
        push: &Push,
        token: Option<&DeliveryToken>,
    ) -> Verdict<Report> {
        let (recipient, envelope) = (push.recipient, &push.envelope);
        if self.nodes[index].is_cut() {
            return Ok(Report::Unanswered);
        }
        let sent = self
            .known(envelope)
            .and_then(|known| self.model.sent.get(&known.id?));
        let device = self.device_at(recipient);
        if sent.is_some_and(|sent| sent.malformed_at.contains(&device)) {
            // The relay has become stricter after it took a copy.
            if self.hits_per_mille(200) && self.store_blob(recipient, envelope)? {
                return Ok(Report::Unanswered);
            }
            return Ok(Report::Refused(Refusal::Malformed));
        }
        if self.hits_per_mille(self.faults.refuse) {
            let refusals = [Refusal::Unavailable, Refusal::InternalError];
            return Ok(Report::Refused(refusals[self.below(2)]));
        }
        if self.hits_per_mille(self.faults.lose) {
            // On its way for good, or only for long.
            if self.hits_per_mille(500) {
                self.late.push(vec![duplicate(push)]);
            }
            return Ok(Report::Unanswered);
        }
        if self.is(Mutation::RelayAcksBeforeCommit) {
            self.scenario.unwritten.push((duplicate(push), self.now_ms));
            return Ok(Report::Stored);
        }
        let copies = 1 + usize::from(self.hits_per_mille(self.faults.repeat));
        for copy in 0..copies {
            match self.relays[RELAY].push_with(recipient, envelope, token, self.now_ms) {
                Ok(()) => self.note_stored(envelope)?,
                Err(rejection) if copy == 0 => {
                    return Ok(Report::Refused(rejection.refusal()));
                }
                Err(_) => {}
            }
        }
        if self.hits_per_mille(self.faults.lose) {
            return Ok(Report::Unanswered);
        }
        Ok(Report::Stored)
    }

    /// Push Sessions end with what is unanswered on them.
    pub(super) fn hang_up(&mut self, index: usize) -> Verdict {
        for batch in std::mem::take(&mut self.nodes[index].in_flight) {
            self.report(index, reports(&batch, 0, Report::Unanswered));
            if !self.nodes[index].is_cut() && self.hits_per_mille(500) {
                self.late.push(batch);
            }
        }
        self.step(index)
    }

    /// A batch whose sender stopped waiting reaches the relay.
    pub(super) fn arrive_late(&mut self) -> Verdict {
        if self.late.is_empty() {
            return Ok(());
        }
        let which = self.below(self.late.len());
        for push in self.late.remove(which) {
            if !self.store_blob(push.recipient, &push.envelope)? {
                break;
            }
        }
        Ok(())
    }
}

fn duplicate(push: &Push) -> Push {
    let envelope = push.envelope.clone();
    Push { envelope, ..*push }
}
