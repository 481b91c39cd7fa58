//! Sending: queues this device's messages in the outbox and seals them into envelopes. A message
//! without recipients is only stored.
//!
//! The rules are in `docs/wire/delivery.md`.

use rand_core::CryptoRngCore;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::error::EngineError;
use crate::core::event::{Event, Member};
use crate::core::issue::SendFailure;
use crate::core::message::{MessageHandle, NewMessage};
use crate::core::outbox::{Ready, is_expired};
use crate::core::status::Phase;
use crate::core::step::{Change, Effect, Lookup, OutboxKind, OutboxMessage, Push, PushId};

impl Device {
    /// Stores a message in the history and queues a copy for every other member.
    ///
    /// # Errors
    ///
    /// `payloadTooLarge`, `notMember`, or `storage` when the sequence numbers are used up.
    pub fn handle_send(&mut self, body: Vec<u8>, now_ms: u64) -> Result<MessageId, EngineError> {
        self.check_size(&body)?;
        if self.phase != Phase::Member {
            return Err(self.not_member());
        }
        let sequence = self.next_sequence(now_ms)?;
        let recipients = self.members();
        let keys: Vec<DeviceKeys> = recipients.iter().map(|member| member.keys).collect();
        let id = self.store_own(sequence, body.clone(), recipients, now_ms);
        self.queue(
            sequence,
            OutboxKind::Sync { sent_at_ms: now_ms },
            None,
            body,
            &keys,
        );
        Ok(id)
    }

    /// Stores a message in the history of a group that never had another member. It is never sent.
    /// It still uses up a sequence number, so that its id stays unique; sequence numbers follow the
    /// clock and have gaps anyway.
    ///
    /// # Errors
    ///
    /// `payloadTooLarge`; `notMember` unless [`Device::is_group_of_one`]; `storage` when the
    /// sequence numbers are used up.
    pub fn handle_keep(&mut self, body: Vec<u8>, now_ms: u64) -> Result<MessageId, EngineError> {
        self.check_size(&body)?;
        if !self.is_group_of_one() {
            return Err(self.not_member());
        }
        let sequence = self.next_sequence(now_ms)?;
        Ok(self.store_own(sequence, body, Vec::new(), now_ms))
    }

    /// Calls [`Device::handle_keep`] in a group of one, and [`Device::handle_send`] otherwise.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_send`].
    pub fn handle_write(&mut self, body: Vec<u8>, now_ms: u64) -> Result<MessageId, EngineError> {
        if self.is_group_of_one() {
            self.handle_keep(body, now_ms)
        } else {
            self.handle_send(body, now_ms)
        }
    }

    pub(super) const fn check_size(&self, body: &[u8]) -> Result<(), EngineError> {
        let max = self.body_bytes_max;
        if body.len() > max {
            return Err(EngineError::PayloadTooLarge { max });
        }
        Ok(())
    }

    /// Consumes `sequence` and adds this device's message to the history.
    fn store_own(
        &mut self,
        sequence: u64,
        body: Vec<u8>,
        recipients: Vec<Member>,
        now_ms: u64,
    ) -> MessageId {
        let id = self.take_sequence(sequence);
        let me = self.me();
        let decoded = Body::decode(&body);
        let row = NewMessage {
            id,
            own: true,
            author: me.id,
            author_name: me.name,
            app_id: decoded.id,
            body,
            sent_at_ms: now_ms,
            stored_at_ms: now_ms,
            recipients,
        };
        self.store_message(row, &decoded.kind);
        id
    }

    /// Resends a message from the history to the recipients for which it failed. The id in its body
    /// stays the same, so that no device shows it twice.
    ///
    /// # Errors
    ///
    /// `notMember`; `memberNotFound` if the message failed for none of the current members;
    /// `storage` when the sequence numbers are used up.
    pub fn handle_retry(
        &mut self,
        message: MessageHandle,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        if self.phase != Phase::Member {
            return Err(self.not_member());
        }
        let mut recipients = self.members();
        recipients.retain(|member| message.failed.contains(&member.id));
        if recipients.is_empty() {
            return Err(EngineError::MemberNotFound);
        }
        let sequence = self.next_sequence(now_ms)?;
        let id = self.take_sequence(sequence);
        let keys: Vec<DeviceKeys> = recipients.iter().map(|member| member.keys).collect();
        self.step.changes.push(Change::MessageResent {
            position: message.position,
            id,
            members: recipients.into_iter().map(|member| member.id).collect(),
        });
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue(sequence, kind, None, message.body, &keys);
        for id in message.ids {
            self.emit(Event::MessageChanged { id });
        }
        Ok(id)
    }

    /// Deletes a message from the local history. Its queued copies are withdrawn only if none has
    /// been pushed yet, so that the message reaches either all of its recipients or none.
    pub fn handle_delete_message(&mut self, message: MessageHandle) {
        let position = message.position;
        self.step.changes.push(Change::MessageDeleted { position });
        if !message.has_left {
            self.outbox.cancel(&message.ids, &mut self.step);
        }
        for id in message.ids {
            self.emit(Event::MessageChanged { id });
        }
    }

    /// Adds a visible message to the history, or applies a received group name. Ignores other
    /// kinds.
    pub(super) fn store_message(&mut self, row: NewMessage, kind: &BodyKind) {
        match kind {
            BodyKind::GroupName { name, version } if !row.own => {
                self.receive_group_name(name, *version, row.stored_at_ms);
            }
            kind if kind.is_shown() => {
                self.step.effects.push(Effect::TellMessageStored(row.id));
                self.step.changes.push(Change::MessageStored(row));
            }
            _ => {}
        }
    }

    /// Queues a control message under the next sequence number, or drops it if none is left.
    pub(super) fn queue_control(
        &mut self,
        kind: OutboxKind,
        first: Option<NoisePublic>,
        body: Vec<u8>,
        recipients: &[DeviceKeys],
        now_ms: u64,
    ) {
        if recipients.is_empty() {
            return;
        }
        if let Ok(sequence) = self.next_sequence(now_ms) {
            self.take_sequence(sequence);
            self.queue(sequence, kind, first, body, recipients);
        }
    }

    pub(super) fn queue(
        &mut self,
        sequence: u64,
        kind: OutboxKind,
        first: Option<NoisePublic>,
        body: Vec<u8>,
        recipients: &[DeviceKeys],
    ) {
        let id = MessageId::derive(&self.keys.signing, sequence);
        let message = OutboxMessage {
            sequence,
            kind,
            first,
            reported: Vec::new(),
        };
        let pinned = |to: &DeviceKeys| self.pin(&to.signing).map_or(*to, |pin| pin.member.keys);
        let recipients: Vec<DeviceKeys> = recipients.iter().map(pinned).collect();
        self.bodies.insert(sequence, body.clone());
        self.outbox
            .add(message, id, body, &recipients, &mut self.step);
    }

    /// Seals and pushes every copy that is ready. Expired copies are failed instead; if they exceed
    /// the per-step removal limit, the remaining work is left for the next step.
    pub(super) fn push_ready(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) {
        let mut has_room = true;
        while has_room {
            let ready = self.outbox.ready(now_ms, |to| self.holds_sync(to));
            if ready.is_empty() {
                return;
            }
            for copy in ready {
                has_room &= self.push(&copy, now_ms, rng, lookup);
            }
        }
    }

    /// Pushes a marker that identifies this process to the device's own inbox, when one is due. A
    /// process that receives another's marker can tell that the profile has been copied.
    pub(super) fn push_marker(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        if self.phase != Phase::Member {
            return;
        }
        let Some(marker) = self.runs.take_due() else {
            return;
        };
        let body = marker.to_body();
        if let Some(sequence) = self.push_untracked(self.keys.noise, &body, now_ms, rng) {
            self.runs.sent(sequence);
        }
    }

    /// Pushes a `Sync` once, without the outbox. Returns its sequence number if it was sealed.
    pub(super) fn push_untracked(
        &mut self,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Option<u64> {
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
        let envelope = seal(&sealing, rng).ok()?;
        self.untracked_pushes = self.untracked_pushes.saturating_add(1);
        self.step.effects.push(Effect::Push(Push {
            id: PushId::UNTRACKED,
            recipient,
            envelope,
        }));
        Some(sequence)
    }

    /// Seals and pushes one copy, postpones it if its body can't be read, or fails it. Returns
    /// `false` if the copy should fail but the per-step removal limit has been reached.
    fn push(
        &mut self,
        copy: &Ready,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) -> bool {
        let recipient = copy.recipient.noise;
        if is_expired(copy.kind, now_ms) {
            let failure = SendFailure::Expired;
            return self.outbox.give_up(copy, failure, now_ms, &mut self.step);
        }
        if !self.bodies.contains_key(&copy.sequence)
            && let Ok(Some(body)) = lookup.outbox_body(copy.sequence)
        {
            self.bodies.insert(copy.sequence, body);
        }
        let Some(body) = self.bodies.get(&copy.sequence) else {
            // A failure to read the store may be temporary, so retry instead of failing the copy.
            self.outbox.postpone(&recipient, false, now_ms, rng);
            return true;
        };
        let (tag, timestamp_ms) = stamp(copy.kind, now_ms);
        let sealing = Sealing {
            author: &self.secrets.signing,
            recipient: &recipient,
            sequence: copy.sequence,
            timestamp_ms,
            tag,
            body,
        };
        match seal(&sealing, rng) {
            Ok(envelope) => {
                let id = self.outbox.start(copy);
                self.step.effects.push(Effect::Push(Push {
                    id,
                    recipient,
                    envelope,
                }));
                true
            }
            Err(_) => self
                .outbox
                .give_up(copy, SendFailure::Malformed, now_ms, &mut self.step),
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
