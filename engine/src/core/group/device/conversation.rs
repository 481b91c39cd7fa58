//! Sending and receiving replies, reactions, edits, deletions, timers, names and receipts.
//!
//! The rules are in `docs/wire/conversation.md`.

use std::collections::{BTreeMap, BTreeSet};

use rand_core::CryptoRng;
use sealpost_protocol::addressing::{Addressee, Addressing, Endpoint};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{
    Action, Attributes, MessageRef, ReceiptMessage, is_emoji, with_text,
};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::limit::{LIFETIME_S_MAX, LIFETIME_S_MIN};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::Device;
use crate::core::error::EngineError;
use crate::core::group::conversation::{
    ConversationError, HiddenMessage, Options, Receipts, counted,
};
use crate::core::group::event::Member;
use crate::core::group::message::MessageHandle;
use crate::core::group::outbox::holds::Holds;
use crate::core::group::step::{Change, Lookup, LookupError, OutboxKind};

/// The members that get an action.
enum Audience<'a> {
    Group,
    Members(&'a BTreeSet<SigningPublic>),
    /// The participants of an addressed message. The action names them, so that it isn't resent to
    /// any other member, even after that message is gone.
    Participants(Addressing),
}

impl Audience<'_> {
    /// Returns the participants of the message with this body, if it is addressed.
    fn of(message: MessageRef, body: &[u8]) -> Option<Self> {
        let mut addressing = Addressing::of_body(body)?;
        let author = Addressee {
            endpoint: Endpoint::computer(message.author),
            name: DeviceName::derived(&message.author),
        };
        addressing.to.insert(0, author);
        Some(Self::Participants(addressing))
    }

    fn contains(&self, member: &SigningPublic) -> bool {
        match self {
            Self::Group => true,
            Self::Members(members) => members.contains(member),
            Self::Participants(addressing) => addressing.reaches(member),
        }
    }

    const fn addressing(&self) -> Option<&Addressing> {
        match self {
            Self::Participants(addressing) => Some(addressing),
            Self::Group | Self::Members(_) => None,
        }
    }
}

/// The conversation.
impl Device {
    /// Like [`Device::handle_write`], but adds attributes for a receipt, `reply_to` and the group's
    /// disappearing-message timer. If they don't fit, a body that isn't a reply is sent without
    /// them.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_send`].
    pub(crate) fn handle_compose(
        &mut self,
        body: Vec<u8>,
        reply_to: Option<MessageRef>,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        let mut attributes = Attributes::default();
        attributes.serial = self.peers.next_serial(&self.cx);
        attributes.reply_to = reply_to;
        attributes.lifetime_s = self.options().lifetime_s;
        let full = attributes.add_to(&body);
        if full.len() > self.body_bytes_max && reply_to.is_none() {
            return self.handle_write(body, now_ms);
        }
        let (serial, addressing) = (counted(&full), Addressing::of_body(&body));
        let id = self.handle_write(full, now_ms)?;
        self.peers.count_for(serial, addressing.as_ref());
        Ok(id)
    }

    /// Sets this device's reaction to a message, or removes it if `emoji` is `None`. `body` is the
    /// message's stored body: a reaction to an addressed one stays among the devices that have it.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NotEmoji`], or as [`Device::handle_send`].
    pub(crate) fn handle_react(
        &mut self,
        target: MessageRef,
        body: &[u8],
        emoji: Option<String>,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        if emoji.as_deref().is_some_and(|emoji| !is_emoji(emoji)) {
            return Err(ConversationError::NotEmoji);
        }
        let action = Action::React { target, emoji };
        let audience = Audience::of(target, body).unwrap_or(Audience::Group);
        Ok(self.act(&action, Attributes::default(), audience, now_ms)?)
    }

    /// Replaces the text of a message that this device sent, for the members in `audience`. `body`
    /// is its stored body.
    pub(crate) fn handle_edit(
        &mut self,
        audience: &BTreeSet<SigningPublic>,
        target: MessageRef,
        body: &[u8],
        text: String,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        self.check_author(target)?;
        let stored = Body::decode(body);
        if !matches!(stored.kind, BodyKind::Text(_)) {
            return Err(ConversationError::NotText);
        }
        let max = self.body_bytes_max;
        with_text(body, &text, self.cx.identity.next_sequence(now_ms)?)
            .filter(|edited| edited.len() <= max)
            .ok_or(EngineError::PayloadTooLarge { max })?;
        let id = target.id;
        let mut attributes = Attributes::default();
        attributes.lifetime_s = stored.attributes.lifetime_s;
        let audience = Audience::of(target, body).unwrap_or(Audience::Members(audience));
        Ok(self.act(&Action::Edit { id, text }, attributes, audience, now_ms)?)
    }

    /// Deletes one of this device's messages for everyone, and withdraws its unconfirmed copies.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NotAuthor`], or as [`Device::handle_send`].
    pub(crate) fn handle_delete_for_everyone(
        &mut self,
        target: MessageRef,
        message: &MessageHandle,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        self.check_author(target)?;
        let action = Action::Delete { id: target.id };
        let audience = Audience::of(target, &message.body).unwrap_or(Audience::Group);
        self.act(&action, Attributes::default(), audience, now_ms)?;
        let cx = &mut self.cx;
        cx.outbox.withdraw_messages(&message.ids, &mut cx.step);
        Ok(())
    }

    /// Gives this device's message with the stored `body` a lifetime, for everyone who has it.
    pub(super) fn expire_own(&mut self, body: &[u8], lifetime_s: u32, now_ms: u64) {
        let (author, mut attributes) = (self.cx.own_key(), Attributes::default());
        attributes.lifetime_s = Some(lifetime_s);
        if let Some(id) = Body::decode(body).id {
            let audience = Audience::of(MessageRef { author, id }, body).unwrap_or(Audience::Group);
            // This fails only if no sequence number is left, and then nothing can be sent.
            let _ = self.act(&Action::Expire { id }, attributes, audience, now_ms);
        }
    }

    /// Deletes messages whose lifetime is over. Their copies in the outbox are still sent.
    pub(crate) fn handle_expired(&mut self, positions: impl IntoIterator<Item = u64>) {
        for position in positions {
            self.cx.save(Change::MessageDeleted { position });
        }
    }

    /// Sets the lifetime of the group's future messages, for everybody.
    ///
    /// # Errors
    ///
    /// [`ConversationError::LifetimeOutOfRange`], or as [`Device::handle_send`].
    pub(crate) fn handle_set_timer(
        &mut self,
        lifetime_s: Option<u32>,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        if lifetime_s.is_some_and(|seconds| !(LIFETIME_S_MIN..=LIFETIME_S_MAX).contains(&seconds)) {
            return Err(ConversationError::LifetimeOutOfRange);
        }
        let options = self.options();
        if options.lifetime_s != lifetime_s {
            let version = options.timer_version.saturating_add(1);
            let mut attributes = Attributes::default();
            attributes.version = version;
            let action = Action::SetTimer { lifetime_s };
            self.act(&action, attributes, Audience::Group, now_ms)?;
            let (me, timer) = (self.me(), (version, lifetime_s));
            self.options.apply_timer(&mut self.cx, &me, timer, now_ms);
        }
        Ok(())
    }

    /// Renames the group for all members.
    ///
    /// # Errors
    ///
    /// `groupNameEmpty` if `text` has no visible characters; `storage` if sequence numbers ran out.
    pub(crate) fn handle_rename_group(
        &mut self,
        text: &str,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        self.naming.rename(&mut self.cx, text, now_ms)
    }

    /// The group's name, if it has one.
    #[must_use]
    pub(crate) fn group_name(&self) -> Option<&str> {
        self.naming.text()
    }

    /// The group's settings for the conversation.
    #[must_use]
    pub(crate) fn options(&self) -> Options {
        self.options.get()
    }

    /// Applies a member's `Sync` if it is an action, a history offer or a history notice, and
    /// returns whether it was one. These are idempotent, so they need no deduplication record.
    pub(super) fn receive_action(
        &mut self,
        from: &Member,
        opened: &OpenedEnvelope,
        body: &Body,
        now_ms: u64,
    ) -> bool {
        let (cx, author) = (&mut self.cx, from.keys.signing);
        let hidden = || {
            Box::new(HiddenMessage {
                member: from.clone(),
                is_own: false,
                body: opened.body.clone(),
                stored_at_ms: now_ms,
            })
        };
        match &body.kind {
            kind if !kind.is_hidden() => return false,
            BodyKind::Action(Action::SetTimer { lifetime_s }) => {
                let (timer, before) = ((body.attributes.version, *lifetime_s), self.options.get());
                self.options.apply_timer(cx, from, timer, now_ms);
                // A timer without a serial is passed on, and so is older than its timestamp.
                let stamp_ms = body.attributes.serial.map(|_| opened.timestamp_ms);
                self.follow_timer(before, &author, stamp_ms, now_ms);
            }
            BodyKind::Action(Action::Expire { id }) => {
                cx.save(Change::ActionStored(hidden()));
                if self.receives_for_sending() {
                    let target = MessageRef { author, id: *id };
                    self.cx.save(Change::LateTimerDeferred(target, now_ms));
                }
            }
            BodyKind::Action(_) => cx.save(Change::ActionStored(hidden())),
            kind if body.attributes.history_messages.is_some() => {
                let is_offer = matches!(kind, BodyKind::HistoryOffer(_));
                if is_offer && self.options.accept_history(cx, author) {
                    cx.save(Change::HistoryOffered(hidden()));
                }
            }
            BodyKind::HistoryNotice(notice) => self.store_notice(author, notice.clone()),
            _ => return false,
        }
        self.peers.handle_stored(&author, body, false, now_ms);
        true
    }

    /// Stores an action, and queues it for `audience`. If `attributes` has no version, the sequence
    /// number is used, so that the action supersedes this device's earlier ones.
    fn act(
        &mut self,
        action: &Action,
        mut attributes: Attributes,
        audience: Audience<'_>,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        self.cx.lifecycle.require_member_or_alone()?;
        let sequence = self.cx.identity.next_sequence(now_ms)?;
        attributes.serial = self.peers.next_serial(&self.cx);
        if attributes.version == 0 {
            attributes.version = sequence;
        }
        let mut body = attributes.add_to(&action.to_body(self.cx.identity.next_body_id(now_ms)?));
        if let Some(addressing) = audience.addressing() {
            body = addressing.add_to(&body);
        }
        self.check_size(&body)?;
        self.peers.count_for(counted(&body), audience.addressing());
        let (cx, kind) = (&mut self.cx, OutboxKind::Sync { sent_at_ms: now_ms });
        let mut recipients = cx.members.other_keys();
        recipients.retain(|to| audience.contains(&to.signing));
        cx.identity.use_sequence(sequence, &mut cx.step);
        cx.queue(sequence, kind, None, body.clone(), &recipients);
        cx.save(Change::ActionStored(Box::new(HiddenMessage {
            member: cx.me(),
            is_own: true,
            body,
            stored_at_ms: now_ms,
        })));
        Ok(())
    }

    fn check_author(&self, target: MessageRef) -> Result<(), ConversationError> {
        let is_own = target.author == self.cx.own_key();
        is_own.then_some(()).ok_or(ConversationError::NotAuthor)
    }
}

/// Receipts.
impl Device {
    /// Sets which receipts this device sends, and tells the members.
    pub(crate) fn handle_receipts(&mut self, receipts: Receipts) {
        self.options.set_receipts(&mut self.cx, receipts);
    }

    /// Schedules read receipts, if enabled, for each author's messages up to the given counter.
    pub(crate) fn handle_read(&mut self, counters: BTreeMap<SigningPublic, u64>, now_ms: u64) {
        if self.options().receipts == Receipts::Read {
            for (author, counter) in counters {
                self.peers.handle_read(&author, counter, now_ms);
            }
        }
    }

    /// Makes pending receipts due now, skipping the batching delay. Returns whether there are any.
    pub(crate) fn handle_flush_receipts(&mut self) -> bool {
        let holds = self.holds();
        self.peers.flush(holds.reachable())
    }

    /// Handles a member's receipt, or its request for one.
    pub(super) fn receive_receipt(
        &mut self,
        from: DeviceKeys,
        sequence: u64,
        message: ReceiptMessage,
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Result<(), LookupError> {
        let (cx, member) = (&mut self.cx, &from.signing);
        match message {
            ReceiptMessage::Receipt(new) => {
                let new = (sequence, new);
                for counter in self.peers.handle_receipt(cx, &from, new, now_ms, lookup)? {
                    let message = match self.exchanges.held_offer(member) == Some(counter) {
                        true => None,
                        false => lookup.resendable(counter, &member.member_id())?,
                    };
                    self.peers.resend_lost(cx, from, counter, message, now_ms);
                }
            }
            ReceiptMessage::Request(request) => self.peers.handle_request(member, request, now_ms),
        }
        Ok(())
    }

    /// Pushes the receipts and receipt requests that are due.
    pub(super) fn push_receipts(&mut self, holds: &Holds, now_ms: u64, rng: &mut impl CryptoRng) {
        let (receipts, cx) = (self.options().receipts, &mut self.cx);
        for to in holds.reachable() {
            for message in self.peers.take_due(cx, to, receipts, now_ms) {
                let mut id = [0; _];
                rng.fill_bytes(&mut id);
                let body = message.to_body(id);
                self.relays.push_untracked(cx, to.noise, &body, now_ms, rng);
            }
        }
    }
}
