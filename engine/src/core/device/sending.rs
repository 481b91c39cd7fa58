//! Sending: queues this device's messages in the outbox. A message without recipients is only
//! stored.
//!
//! The rules are in `docs/wire/delivery.md`.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::error::EngineError;
use crate::core::event::{Event, Member};
use crate::core::message::{MessageHandle, NewMessage};
use crate::core::status::Phase;
use crate::core::step::{Change, Effect, OutboxKind, OutboxMessage};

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
    /// been pushed yet, so that the message reaches either all of its recipients or none. Kept
    /// copies are erased.
    pub fn handle_delete_message(&mut self, message: MessageHandle) {
        let position = message.position;
        self.step.changes.push(Change::MessageDeleted { position });
        if !message.has_left {
            self.outbox.cancel(&message.ids, &mut self.step);
        }
        self.outbox.erase_kept(&message.ids, &mut self.step);
        for id in message.ids {
            self.emit(Event::MessageChanged { id });
        }
    }

    /// Erases the kept copies of these outbox messages. Their waiting copies are still sent.
    pub(crate) fn erase_kept_copies(&mut self, sequences: &[u64]) {
        let id = |sequence: &u64| MessageId::derive(&self.keys.signing, *sequence);
        let ids = Vec::from_iter(sequences.iter().map(id));
        self.outbox.erase_kept(&ids, &mut self.step);
    }

    /// Adds a visible message to the history, or applies a received group name. Ignores other
    /// kinds.
    pub(super) fn store_message(&mut self, row: NewMessage, kind: &BodyKind) {
        match kind {
            BodyKind::GroupName { name, version } if !row.own => {
                self.receive_group_name(&row.author, name, *version, row.stored_at_ms);
            }
            BodyKind::Control(ControlMessage::DeviceInfo(info)) => {
                self.receive_relay_claim(&row.author, info, row.stored_at_ms);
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
}
