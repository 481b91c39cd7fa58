//! The way of a push or a batch from its device to the relay, and of the answer back.

use std::slice;

use sealpost_engine::core::step::{Push, PushOutcome};
use sealpost_protocol::access::DeliveryToken;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::MessageTag;
use sealpost_protocol::frame::Refusal;

use super::blob::{set_version, tag_of};
use super::model::{Known, Verdict};
use super::mutation::Mutation;
use super::world::World;
use crate::simulations::Mode;

/// What a device learns about one push.
#[derive(Clone, Copy)]
struct Answer {
    outcome: PushOutcome,
    /// Whether it answers the repetition with a delivery token.
    is_repeated: bool,
}

impl Answer {
    const NONE: Self = Self {
        outcome: PushOutcome::Unanswered,
        is_repeated: false,
    };
}

impl World {
    /// Puts a batch on the wire, in the version that the device speaks.
    pub(super) fn send_batch(&mut self, index: usize, mut batch: Vec<Push>) -> Verdict {
        self.traffic.batches += u64::from(batch.len() > 1);
        for push in &mut batch {
            if let Some(to) = self
                .nodes
                .iter()
                .position(|node| node.noise == push.recipient)
            {
                let known = self.inspect(index, to, push)?;
                set_version(&mut push.envelope, known.version);
                self.known.insert(tag_of(&push.envelope).to_vec(), known);
            }
        }
        self.nodes[index].in_flight.push(batch);
        Ok(())
    }

    /// Opens a blob that leaves its sender, and checks that it may.
    fn inspect(&mut self, index: usize, to: usize, push: &Push) -> Result<Known, String> {
        let secret = &self.nodes[to].device.secrets().noise;
        let read = self.keys.read(push.recipient, secret, &push.envelope);
        let (opened, prekey) = read.ok_or("a device seals what can't be opened")?;
        let kind = Body::decode(&opened.body).kind;
        let is_marker = push.recipient == self.nodes[index].noise;
        let is_message = opened.tag == MessageTag::Sync && !is_marker && !kind.is_hidden();
        let sequence = opened.sequence;
        self.note(|| {
            format!("{index} seals {sequence} for {to}, prekey {prekey:?}, message: {is_message}")
        });
        if let BodyKind::Control(ControlMessage::Encapsulation(first_part)) = kind {
            self.keys.encapsulations.push(first_part);
        }
        self.judge_life(index, is_message, opened.timestamp_ms)?;
        if !is_message && !self.nodes[to].mode.has_roster() {
            self.model
                .note_control(opened.message_id(), self.nodes[index].device_of, to);
        } else if is_message && !self.is_ending {
            self.model.judge_pushed(opened.message_id(), to)?;
            // The devices have exchanged prekeys while they were paired.
            let have_prekeys = [index, to].map(|node| self.nodes[node].mode) == [Mode::Shipped; 2];
            if have_prekeys && prekey.is_none() {
                return Err("a message leaves unwrapped".to_owned());
            }
            self.traffic.wrapped += u64::from(prekey.is_some());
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
        let mut answers = Vec::new();
        for push in &batch {
            let answer = self.answer_push(index, push)?;
            if answer.outcome == PushOutcome::Unanswered {
                // A batch has one answer, so the device doesn't learn of the stored part either.
                answers.clear();
            }
            answers.push(answer);
            if answer.outcome != PushOutcome::Stored {
                break;
            }
        }
        for (push, answer) in batch.iter().zip(&answers) {
            if let Some(Known {
                id: Some(id),
                recipient,
                ..
            }) = self.known(&push.envelope)
                && let Ok(fate) = self.model.fate(id, recipient)
            {
                fate.was_acknowledged |= answer.outcome == PushOutcome::Stored;
            }
        }
        self.report(index, &batch, &answers);
        self.step(index).map(|_| ())
    }

    fn answer_push(&mut self, index: usize, push: &Push) -> Result<Answer, String> {
        let first = self.outcome(index, push, None)?;
        let repeated = self.repeat(index, push, first)?;
        let outcome = repeated.unwrap_or(first);
        let place = self
            .known(&push.envelope)
            .and_then(|known| Some((self.model.sent.get(&known.id?)?.place, known.recipient)));
        self.note(|| format!("{index} pushes {place:?}: {outcome:?}"));
        let is_temporary =
            matches!(outcome, PushOutcome::Refused(refusal) if !refusal.is_permanent());
        let outcome = match (self.mutation, outcome) {
            (Some(Mutation::SilenceCountsAsAck), PushOutcome::Unanswered) => PushOutcome::Stored,
            (Some(Mutation::RetryAfterPermanentRefusal), PushOutcome::Refused(_)) => {
                PushOutcome::Refused(Refusal::Unavailable)
            }
            (Some(Mutation::RefusedCopyOvertaken), _) if is_temporary => {
                self.relay.delay(slice::from_ref(push));
                PushOutcome::Stored
            }
            (Some(Mutation::TwoPushesUnanswered), PushOutcome::Unanswered) => {
                self.relay.delay(slice::from_ref(push));
                PushOutcome::Stored
            }
            (_, outcome) => outcome,
        };
        Ok(Answer {
            outcome,
            is_repeated: repeated.is_some(),
        })
    }

    /// Gives a device the answers to the first pushes of a batch. The others were skipped.
    fn report(&mut self, index: usize, batch: &[Push], answers: &[Answer]) {
        let clock_ms = self.clock(index);
        let node = &mut self.nodes[index];
        let (device, rng) = (&mut node.device, &mut node.rng);
        for (push, answer) in batch.iter().zip(answers) {
            match answer.outcome {
                PushOutcome::Refused(refusal) if answer.is_repeated => {
                    device.handle_push_rejection(push.id, refusal.into(), clock_ms, rng);
                }
                outcome => device.handle_push_outcome(push.id, outcome, clock_ms, rng),
            }
        }
        for push in &batch[answers.len()..] {
            device.handle_push_skipped(push.id);
        }
    }

    pub(super) fn outcome(
        &mut self,
        index: usize,
        push: &Push,
        token: Option<&DeliveryToken>,
    ) -> Result<PushOutcome, String> {
        let (recipient, envelope) = (push.recipient, &push.envelope);
        if self.nodes[index].is_cut {
            return Ok(PushOutcome::Unanswered);
        }
        let sent = self
            .known(envelope)
            .and_then(|known| self.model.sent.get(&known.id?));
        let device = self.device_at(recipient);
        if sent.is_some_and(|sent| sent.malformed_at.contains(&device)) {
            // The relay has become stricter after it took a copy.
            if self.hits(200) && self.relay.push(recipient, envelope, self.now_ms).is_ok() {
                self.note_stored(envelope)?;
                return Ok(PushOutcome::Unanswered);
            }
            return Ok(PushOutcome::Refused(Refusal::Malformed));
        }
        if self.hits(self.faults.refuse) {
            let refusals = [Refusal::Unavailable, Refusal::InternalError];
            return Ok(PushOutcome::Refused(refusals[self.below(2)]));
        }
        if self.hits(self.faults.lose) {
            // On its way for good, or only for long.
            if self.hits(500) {
                self.relay.delay(slice::from_ref(push));
            }
            return Ok(PushOutcome::Unanswered);
        }
        if self.is(Mutation::RelayAcksBeforeCommit) {
            self.relay.promise(recipient, envelope.clone(), self.now_ms);
            return Ok(PushOutcome::Stored);
        }
        let copies = 1 + usize::from(self.hits(self.faults.repeat));
        for copy in 0..copies {
            match self
                .relay
                .push_with(recipient, envelope, token, self.now_ms)
            {
                Ok(()) => self.note_stored(envelope)?,
                Err(rejection) if copy == 0 => {
                    return Ok(PushOutcome::Refused(rejection.refusal()));
                }
                Err(_) => {}
            }
        }
        if self.hits(self.faults.lose) {
            return Ok(PushOutcome::Unanswered);
        }
        Ok(PushOutcome::Stored)
    }

    /// Push Sessions end with what is unanswered on them.
    pub(super) fn hang_up(&mut self, index: usize) -> Verdict {
        for batch in std::mem::take(&mut self.nodes[index].in_flight) {
            if !self.nodes[index].is_cut && self.hits(500) {
                self.relay.delay(&batch);
            }
            self.report(index, &batch, &[Answer::NONE]);
        }
        self.step(index).map(|_| ())
    }

    /// A batch whose sender stopped waiting reaches the relay.
    pub(super) fn arrive_late(&mut self) -> Verdict {
        if self.relay.late.is_empty() {
            return Ok(());
        }
        let which = self.below(self.relay.late.len());
        let (recipient, envelopes) = self.relay.late.remove(which);
        for envelope in envelopes {
            if self.relay.push(recipient, &envelope, self.now_ms).is_err() {
                break;
            }
            self.note_stored(&envelope)?;
        }
        Ok(())
    }
}
