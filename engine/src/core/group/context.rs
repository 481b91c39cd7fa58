//! What every part of a [`Device`](super::device::Device) works with, and the ways to send.

use rand_core::CryptoRng;
use sealpost_protocol::envelope::{MessageTag, Sealing, seal};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};

use super::conversation::Resendable;
use super::event::{Event, Member};
use super::identity::Identity;
use super::inbox::Inbox;
use super::lifecycle::Lifecycle;
use super::members::Members;
use super::members::roster::MemberChange;
use super::outbox::Outbox;
use super::repair::Records;
use super::step::{Change, Effect, OutboxKind, OutboxMessage, Push, PushBatch, Step};
use crate::core::error::EngineError;
use crate::core::status::{Phase, StatusReason};

/// The basic parts of a device, which it lends to the others. It has no state of its own.
pub(in crate::core) struct Context {
    pub(super) identity: Identity,
    pub(super) lifecycle: Lifecycle,
    pub(super) members: Members,
    pub(super) records: Records,
    pub(super) inbox: Inbox,
    pub(super) outbox: Outbox,
    /// The writes and effects since the last drain.
    pub(super) step: Step,
}

/// Queries.
impl Context {
    pub(crate) const fn phase(&self) -> Phase {
        self.lifecycle.phase()
    }

    pub(crate) fn is_member(&self) -> bool {
        self.phase() == Phase::Member
    }

    pub(crate) const fn own_key(&self) -> SigningPublic {
        self.identity.keys().signing
    }

    /// This device, under the name that the group knows it by.
    pub(crate) fn me(&self) -> Member {
        self.members.get(&self.own_key()).unwrap_or_else(|| Member {
            id: self.own_key().member_id(),
            name: self.identity.name().clone(),
            keys: self.identity.keys(),
        })
    }
}

/// Writes and events.
impl Context {
    pub(crate) fn save(&mut self, change: Change) {
        self.step.changes.push(change);
    }

    pub(crate) fn emit(&mut self, event: Event) {
        self.step.effects.push(Effect::Tell(event));
    }

    pub(crate) fn enter(&mut self, phase: Phase, reason: Option<StatusReason>) {
        self.lifecycle.enter(phase, reason, &mut self.step);
    }

    pub(crate) fn emit_members(&mut self) {
        let members = self.members.others().map(Member::of).collect();
        self.emit(Event::MembersChanged(members));
    }

    /// Adds an entry to the log of member changes.
    pub(crate) fn log(&mut self, change: MemberChange) {
        self.save(Change::MemberChangeNoted(change));
        self.emit_members();
    }
}

/// Sending.
impl Context {
    pub(crate) fn take_sequence(&mut self, now_ms: u64) -> Result<u64, EngineError> {
        let sequence = self.identity.next_sequence(now_ms)?;
        self.identity.use_sequence(sequence, &mut self.step);
        Ok(sequence)
    }

    /// Queues a `Sync` under the next sequence number, and returns that. Does nothing without
    /// recipients, or if no number is left.
    pub(crate) fn send(&mut self, body: Vec<u8>, to: &[DeviceKeys], now_ms: u64) -> Option<u64> {
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.send_as(kind, None, body, to, now_ms)
    }

    /// Like [`Self::send`], for any kind of message. The copy for `first` goes ahead of the others.
    pub(crate) fn send_as(
        &mut self,
        kind: OutboxKind,
        first: Option<NoisePublic>,
        body: Vec<u8>,
        to: &[DeviceKeys],
        now_ms: u64,
    ) -> Option<u64> {
        to.first()?;
        let sequence = self.take_sequence(now_ms).ok()?;
        self.queue(sequence, kind, first, body, to);
        Some(sequence)
    }

    /// Queues an earlier message under a new sequence number, and returns that.
    pub(crate) fn resend(
        &mut self,
        message: Resendable,
        to: &[DeviceKeys],
        now_ms: u64,
    ) -> Result<u64, EngineError> {
        let sequence = self.take_sequence(now_ms)?;
        if let Some(position) = message.position {
            self.save(Change::MessageResent {
                position,
                id: self.identity.message_id(sequence),
                members: to.iter().map(|to| to.signing.member_id()).collect(),
            });
        }
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue(sequence, kind, None, message.body, to);
        Ok(sequence)
    }

    /// Queues a message whose sequence number has been taken, for its recipients' pinned keys.
    pub(crate) fn queue(
        &mut self,
        sequence: u64,
        kind: OutboxKind,
        first: Option<NoisePublic>,
        body: Vec<u8>,
        to: &[DeviceKeys],
    ) {
        let message = OutboxMessage {
            sequence,
            kind,
            first,
            reported: Vec::new(),
        };
        let pinned = |to: &DeviceKeys| Some(self.members.pin(&to.signing)?.member.keys);
        let to = Vec::from_iter(to.iter().map(|to| pinned(to).unwrap_or(*to)));
        let id = self.identity.message_id(sequence);
        self.outbox.add(message, id, body, &to, &mut self.step);
    }

    pub(crate) fn push(&mut self, relay: NoisePublic, pushes: Vec<Push>) {
        self.step
            .effects
            .push(Effect::Push(PushBatch { relay, pushes }));
    }

    /// Pushes a `Sync` once, without the outbox. Returns its sequence number if it was sealed.
    pub(crate) fn push_untracked(
        &mut self,
        relay: NoisePublic,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Option<u64> {
        let (sequence, envelope) = self.seal_untracked(recipient, body, now_ms, rng)?;
        let push = Push {
            id: self.outbox.start_untracked(),
            recipient,
            envelope,
        };
        self.push(relay, vec![push]);
        Some(sequence)
    }

    /// Seals a `Sync` under a new sequence number, and returns that with the envelope.
    pub(crate) fn seal_untracked(
        &mut self,
        recipient: NoisePublic,
        body: &[u8],
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> Option<(u64, Vec<u8>)> {
        let sequence = self.take_sequence(now_ms).ok()?;
        let sealing = Sealing {
            author: &self.identity.secrets().signing,
            recipient: &recipient,
            sequence,
            timestamp_ms: now_ms,
            tag: MessageTag::Sync,
            body,
        };
        Some((sequence, seal(&sealing, rng).ok()?))
    }
}
