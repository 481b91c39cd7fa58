//! Seals the outbox's copies, and the messages that bypass it, into envelopes for the relays.

use rand_core::CryptoRngCore;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::{BATCH_BYTES_MAX, BATCH_COPIES_MAX};

use super::Device;
use crate::core::issue::SendFailure;
use crate::core::outbox::{Ready, is_expired};
use crate::core::step::{Effect, Lookup, OutboxKind, Push, PushBatch, PushId};

/// Why a copy wasn't sealed.
enum SealError {
    /// The store couldn't be read, which may be temporary.
    Unreadable,
    Failed(SendFailure),
}

impl Device {
    /// Seals and pushes every copy that is ready. Expired copies are failed instead; if they exceed
    /// the per-step removal limit, the remaining work is left for the next step.
    pub(super) fn push_ready(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) {
        // The marked copies of an ending group aren't held, so the others must be gone first.
        let mut has_room = !(self.spreads_before_wipe() && self.needs_withdrawal);
        while has_room {
            let ready = self.outbox.ready(now_ms, |to| self.holds_copies(to));
            if ready.is_empty() {
                return;
            }
            for copy in ready {
                if self.outbox.contains(&copy) {
                    has_room &= self.push_batch(copy, now_ms, rng, lookup);
                }
            }
        }
    }

    /// Pushes a `Sync` once, without the outbox, to where `recipient` can be expected.
    pub(super) fn push_untracked(
        &mut self,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        for relay in self.relays_for(recipient) {
            self.push_untracked_on(relay, recipient, body, now_ms, rng);
        }
    }

    /// Pushes a `Sync` once, without the outbox, to `relay` or else home. Returns its sequence
    /// number if it was sealed.
    pub(super) fn push_untracked_on(
        &mut self,
        relay: Option<NoisePublic>,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Option<u64> {
        let (sequence, envelope) = self.seal_untracked(recipient, body, now_ms, rng)?;
        self.untracked_pushes = self.untracked_pushes.saturating_add(1);
        self.emit_pushes(
            relay,
            vec![Push {
                id: PushId::UNTRACKED,
                recipient,
                envelope,
            }],
        );
        Some(sequence)
    }

    /// Seals a `Sync` under a new sequence number, and returns that with the envelope.
    pub(super) fn seal_untracked(
        &mut self,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Option<(u64, Vec<u8>)> {
        let sequence = self.next_sequence(now_ms).ok()?;
        self.take_sequence(sequence);
        let sealing = Sealing {
            author: &self.secrets.signing,
            recipient: &recipient,
            sequence,
            timestamp_ms: now_ms,
            tag: MessageTag::Sync,
            body,
        };
        Some((sequence, seal(&sealing, rng).ok()?))
    }

    /// Pushes a copy and those that fit behind it, postpones it if its body can't be read, or fails
    /// it. Returns `false` if it should fail but the per-step removal limit has been reached.
    fn push_batch(
        &mut self,
        mut copy: Ready,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) -> bool {
        let envelope = match self.seal_copy(&copy, now_ms, rng, lookup) {
            Ok(envelope) => envelope,
            Err(SealError::Unreadable) => {
                self.outbox.postpone(&copy, false, now_ms, rng);
                return true;
            }
            Err(SealError::Failed(failure)) => {
                return self.outbox.give_up(&copy, failure, now_ms, &mut self.step);
            }
        };
        let (is_split, mut wrapping) = (self.needs_split(&copy, &envelope), None);
        let blob = match is_split {
            true => self.wrap_split(&copy, &envelope, now_ms, rng),
            false => self.wrap_whole(&copy, envelope, &mut wrapping, rng),
        };
        let Some(blob) = blob else {
            return self
                .outbox
                .give_up(&copy, SendFailure::Malformed, now_ms, &mut self.step);
        };
        let (is_held, mut bytes) = (self.holds_copies(&copy.recipient), blob.len());
        let mut pushes = vec![self.start_push(&copy, blob)];
        // A copy that can't be sealed or is split ends the batch, and is dealt with when it is first.
        while !is_split
            && pushes.len() < BATCH_COPIES_MAX
            && bytes < BATCH_BYTES_MAX
            && let Some(next) = self.outbox.follower(&copy, is_held)
            && let Ok(envelope) = self.seal_copy(&next, now_ms, rng, lookup)
            && !self.needs_split(&next, &envelope)
            && let Some(blob) = self.wrap_whole(&next, envelope, &mut wrapping, rng)
            && bytes + blob.len() <= BATCH_BYTES_MAX
        {
            bytes += blob.len();
            pushes.push(self.start_push(&next, blob));
            copy = next;
        }
        self.emit_pushes(copy.relay, pushes);
        true
    }

    fn seal_copy(
        &mut self,
        copy: &Ready,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) -> Result<Vec<u8>, SealError> {
        if is_expired(copy.kind, now_ms) {
            return Err(SealError::Failed(SendFailure::Expired));
        }
        if !self.bodies.contains_key(&copy.sequence)
            && let Ok(Some(body)) = lookup.outbox_body(copy.sequence)
        {
            self.bodies.insert(copy.sequence, body);
        }
        let (tag, timestamp_ms) = stamp(copy.kind, now_ms);
        let sealing = Sealing {
            author: &self.secrets.signing,
            recipient: &copy.recipient.noise,
            sequence: copy.sequence,
            timestamp_ms,
            tag,
            body: self
                .bodies
                .get(&copy.sequence)
                .ok_or(SealError::Unreadable)?,
        };
        seal(&sealing, rng).map_err(|_| SealError::Failed(SendFailure::Malformed))
    }

    fn start_push(&mut self, copy: &Ready, envelope: Vec<u8>) -> Push {
        Push {
            id: self.outbox.start(copy),
            recipient: copy.recipient.noise,
            envelope,
        }
    }

    fn emit_pushes(&mut self, relay: Option<NoisePublic>, pushes: Vec<Push>) {
        let step = &mut self.step;
        match relay {
            Some(relay) => step.batches.push(PushBatch { relay, pushes }),
            None => step.effects.extend(pushes.into_iter().map(Effect::Push)),
        }
    }
}

/// Returns an envelope's tag and timestamp. A `Sync` keeps its original time; others use `now_ms`.
const fn stamp(kind: OutboxKind, now_ms: u64) -> (MessageTag, u64) {
    match kind {
        OutboxKind::Pair => (MessageTag::Pair, now_ms),
        OutboxKind::Sync { sent_at_ms } => (MessageTag::Sync, sent_at_ms),
        OutboxKind::Revoke => (MessageTag::Revoke, now_ms),
        OutboxKind::GroupManifest => (MessageTag::GroupManifest, now_ms),
    }
}
