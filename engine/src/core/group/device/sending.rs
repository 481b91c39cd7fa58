//! Sending: queues this device's messages in the outbox. A message without recipients is only
//! stored.
//!
//! The rules are in `docs/wire/delivery.md`.

use std::collections::BTreeSet;

use sealpost_protocol::addressing::{Addressee, Addressing};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::key::{DeviceKeys, MemberId};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::conversation::Resendable;
use crate::core::group::event::{Event, Member};
use crate::core::group::group_name::GroupName;
use crate::core::group::message::{CopyOutcome, MessageHandle, NewMessage};
use crate::core::group::step::{Change, Effect, OutboxKind};

/// Sending.
impl Device {
    /// Stores a message in the history and queues a copy for every other member, or only for its
    /// addressees if it has any.
    ///
    /// # Errors
    ///
    /// `payloadTooLarge`, `notMember`, or `storage` when the sequence numbers are used up.
    /// `memberNotFound` if an addressee can't get it.
    pub(crate) fn handle_send(
        &mut self,
        body: Vec<u8>,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        self.check_size(&body)?;
        self.cx.lifecycle.require_member()?;
        self.handle_write(body, now_ms)
    }

    /// Like [`Device::handle_send`], but in a group of one it only stores the message.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_send`].
    pub(crate) fn handle_write(
        &mut self,
        body: Vec<u8>,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        self.check_size(&body)?;
        self.cx.lifecycle.require_member_or_alone()?;
        let decoded = Body::decode(&body);
        let members = self.recipients_of(&body, &decoded.kind)?;
        let recipients = Vec::from_iter(members.iter().map(|member| member.keys));
        let sequence = self.cx.take_sequence(now_ms)?;
        let (id, me) = (self.cx.identity.message_id(sequence), self.me());
        let row = NewMessage {
            id,
            own: true,
            author: me.id,
            author_name: me.name,
            app_id: decoded.id,
            body: body.clone(),
            sent_at_ms: now_ms,
            stored_at_ms: now_ms,
            recipients: members,
        };
        self.store_message(row, &me.keys, &decoded.kind);
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.cx.queue(sequence, kind, None, body, &recipients);
        Ok(id)
    }

    /// Returns the members that get a new message. It fails unless every addressee is known to be
    /// up to date, because another might pass the message on.
    fn recipients_of(&self, body: &[u8], kind: &BodyKind) -> Result<Vec<Member>, EngineError> {
        let (mut members, known) = (self.members(), &self.cx.members);
        // A program's own bytes may look like that field by chance.
        let is_app_message = matches!(kind, BodyKind::Text(_) | BodyKind::Files(_));
        let Some(addressing) = Addressing::of_body(body).filter(|_| is_app_message) else {
            return Ok(members);
        };
        members.retain(|member| {
            let key = &member.keys.signing;
            addressing.reaches(key) && known.is_current(key)
        });
        let is_reached = |to: &Addressee| {
            let key = to.endpoint.member;
            key == self.cx.own_key() || members.iter().any(|member| member.keys.signing == key)
        };
        match !addressing.to.is_empty() && addressing.to.iter().all(is_reached) {
            true => Ok(members),
            false => Err(EngineError::MemberNotFound),
        }
    }

    /// Resends a message from the history to the recipients for which it failed. The id in its body
    /// stays the same, so that no device shows it twice.
    ///
    /// # Errors
    ///
    /// `notMember`; `memberNotFound` if the message failed for none of the current members;
    /// `storage` when the sequence numbers are used up.
    pub(crate) fn handle_retry(
        &mut self,
        message: MessageHandle,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        let cx = &mut self.cx;
        cx.lifecycle.require_member()?;
        let mut recipients = cx.members.other_keys();
        recipients.retain(|to| message.failed.contains(&to.signing.member_id()));
        if recipients.is_empty() {
            return Err(EngineError::MemberNotFound);
        }
        let (position, body) = (Some(message.position), message.body);
        let sequence = cx.resend(Resendable { position, body }, &recipients, now_ms)?;
        for id in message.ids {
            cx.emit(Event::MessageChanged { id });
        }
        Ok(cx.identity.message_id(sequence))
    }

    /// Like [`Self::handle_delete_message`], but withdraws the queued copies if none has been pushed
    /// yet, so that the message reaches either all of its recipients or none.
    pub(crate) fn handle_discard_message(&mut self, message: MessageHandle) {
        if !message.has_left {
            self.cx.outbox.cancel(&message.ids, &mut self.cx.step);
        }
        self.handle_delete_message(message);
    }

    /// Deletes a message from the local history. Its waiting copies are still sent, and its kept
    /// copies are erased.
    pub(crate) fn handle_delete_message(&mut self, message: MessageHandle) {
        let (cx, position) = (&mut self.cx, message.position);
        cx.save(Change::MessageDeleted { position });
        cx.outbox.erase_kept(&message.ids, &mut cx.step);
        for id in message.ids {
            cx.emit(Event::MessageChanged { id });
        }
    }

    /// Erases the kept copies of these outbox messages. Their waiting copies are still sent.
    pub(crate) fn erase_kept_copies(&mut self, sequences: &[u64]) {
        let ids = Vec::from_iter(sequences.iter().map(|of| self.cx.identity.message_id(*of)));
        self.cx.outbox.erase_kept(&ids, &mut self.cx.step);
    }

    /// Like [`Self::erase_kept_copies`] for an expired offer, which is of no use after an update.
    pub(crate) fn erase_offer_copies(&mut self, sequences: &[u64]) {
        let ids = Vec::from_iter(sequences.iter().map(|of| self.cx.identity.message_id(*of)));
        self.cx.outbox.withdraw_parked(&ids, &mut self.cx.step);
        self.erase_kept_copies(sequences);
    }

    /// Returns whether a copy of `message` for `member` is being pushed. The store still records it
    /// as `Waiting`, so callers use this to show [`crate::core::group::message::DeliveryState::Sending`].
    #[must_use]
    pub(crate) fn is_sending(&self, message: &MessageId, member: &MemberId) -> bool {
        let member = member
            .signing_key()
            .and_then(|key| self.cx.members.get(&key));
        member.is_some_and(|listed| self.cx.outbox.is_in_flight(message, &listed.keys.noise))
    }

    /// Counts the copies that haven't reached a relay where their recipient can be expected.
    /// Those that wait for a member's update, or for the proof of its removal, are left out.
    #[must_use]
    pub(crate) fn waiting_copies(&self) -> u64 {
        let counts = |to: &DeviceKeys| !self.comparisons.is_reported_removed(&to.signing);
        self.cx.outbox.waiting_copies(counts) as u64
    }

    pub(crate) fn copy_outcomes(&self, message: &MessageId) -> Vec<CopyOutcome> {
        self.cx.outbox.outcomes(message)
    }

    /// Returns the sequence numbers of the messages that ending the group would withdraw.
    pub(crate) fn unsent_sequences(&self) -> BTreeSet<u64> {
        self.cx.outbox.unsent()
    }

    /// Counts the waiting copies that aren't worth waiting for. An ending group skips them itself.
    pub(crate) fn stalled_copies(&self) -> u64 {
        let is_reported = |to: &DeviceKeys| self.comparisons.is_reported_removed(&to.signing);
        let counts = |to: &DeviceKeys| self.cx.is_member() && !is_reported(to);
        self.cx.outbox.stalled_copies(counts) as u64
    }

    pub(super) const fn check_size(&self, body: &[u8]) -> Result<(), EngineError> {
        let max = self.body_bytes_max;
        if body.len() > max {
            return Err(EngineError::PayloadTooLarge { max });
        }
        Ok(())
    }

    /// Adds a visible message to the history, or applies a group name or device info. Ignores other
    /// kinds.
    pub(super) fn store_message(&mut self, row: NewMessage, author: &DeviceKeys, kind: &BodyKind) {
        let (cx, now_ms) = (&mut self.cx, row.stored_at_ms);
        match kind {
            BodyKind::GroupName { name, version } if !row.own => {
                if let Some(name) = GroupName::received_at(name, *version, now_ms) {
                    self.naming.receive(cx, &author.signing, name);
                }
            }
            BodyKind::Control(ControlMessage::DeviceInfo(info)) => {
                self.infos.insert(&author.signing, info.clone());
                if let Some(relay) = info.hosted_relay {
                    self.relays.receive_claim(cx, author.signing, relay, now_ms);
                }
            }
            kind if kind.is_shown() => {
                cx.step.effects.push(Effect::TellMessageStored(row.id));
                cx.save(Change::MessageStored(row));
            }
            _ => {}
        }
    }
}
