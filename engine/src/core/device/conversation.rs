//! Sending and receiving replies, reactions, edits, deletions, timers and offers of a history.
//!
//! The rules are in `docs/wire/conversation.md`.

use std::collections::BTreeSet;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{
    Action, Attributes, MessageRef, Serial, is_emoji, with_text,
};
use sealpost_protocol::key::{DeviceKeys, MemberId, SigningPublic};
use sealpost_protocol::limit::{LIFETIME_S_MAX, LIFETIME_S_MIN};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use super::naming::app_id;
use crate::core::conversation::{Conversation, ConversationError, HiddenMessage, Options, counted};
use crate::core::error::EngineError;
use crate::core::event::{Event, Member};
use crate::core::message::MessageHandle;
use crate::core::repair::Source;
use crate::core::roster::{MemberChange, MemberChangeKind};
use crate::core::status::Phase;
use crate::core::step::{Change, OutboxKind};
use crate::core::timing::GROUP_NAME_VERSION_MAX;

impl Device {
    /// Like [`Device::handle_write`], but adds attributes for a receipt, `reply_to` and the group's
    /// disappearing-message timer. If they don't fit, a body that isn't a reply is sent without
    /// them.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_send`].
    pub fn handle_compose(
        &mut self,
        body: Vec<u8>,
        reply_to: Option<MessageRef>,
        now_ms: u64,
    ) -> Result<MessageId, EngineError> {
        let mut attributes = Attributes::default();
        attributes.serial = self.next_serial();
        attributes.reply_to = reply_to;
        attributes.lifetime_s = self.options().lifetime_s;
        let full = attributes.add_to(&body);
        if full.len() > self.body_bytes_max && reply_to.is_none() {
            return self.handle_write(body, now_ms);
        }
        let serial = counted(&full);
        let id = self.handle_write(full, now_ms)?;
        self.count(serial);
        Ok(id)
    }

    /// Sets this device's reaction to a message, or removes it if `emoji` is `None`.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NotEmoji`], or as [`Device::handle_send`].
    pub fn handle_react(
        &mut self,
        target: MessageRef,
        emoji: Option<String>,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        if emoji.as_deref().is_some_and(|emoji| !is_emoji(emoji)) {
            return Err(ConversationError::NotEmoji);
        }
        Ok(self.act(
            &Action::React { target, emoji },
            Attributes::default(),
            now_ms,
        )?)
    }

    /// Replaces the text of a message that this device sent; `body` is its stored body. The edit
    /// goes to the original recipients, inferred from the body's serial. Prefer
    /// [`Engine::edit`](crate::Engine::edit), which also covers passed-on messages and those
    /// without a serial.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NotAuthor`], [`ConversationError::NotText`], or as
    /// [`Device::handle_send`].
    pub fn handle_edit(
        &mut self,
        target: MessageRef,
        body: &[u8],
        text: String,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        let counter = counted(body).map_or(0, |(counter, _)| counter);
        let peers = self.conversation().into_iter().flat_map(|of| &of.peers);
        let audience = peers.filter(|(_, peer)| peer.outgoing.was_member_at(counter));
        let audience = audience.map(|(member, _)| *member).collect();
        self.handle_edit_for(&audience, target, body, text, now_ms)
    }

    /// Like [`Device::handle_edit`], but sends the edit to the members in `audience`.
    pub(crate) fn handle_edit_for(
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
        with_text(body, &text, self.next_sequence(now_ms)?)
            .filter(|edited| edited.len() <= max)
            .ok_or(EngineError::PayloadTooLarge { max })?;
        let id = target.id;
        let mut attributes = Attributes::default();
        attributes.lifetime_s = stored.attributes.lifetime_s;
        let mut recipients = self.members();
        recipients.retain(|member| audience.contains(&member.keys.signing));
        Ok(self.act_for(&recipients, &Action::Edit { id, text }, attributes, now_ms)?)
    }

    /// Deletes one of this device's messages for everyone, and withdraws its unconfirmed copies.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NotAuthor`], or as [`Device::handle_send`].
    pub fn handle_delete_for_everyone(
        &mut self,
        target: MessageRef,
        message: &MessageHandle,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        self.check_author(target)?;
        self.act(
            &Action::Delete { id: target.id },
            Attributes::default(),
            now_ms,
        )?;
        self.outbox.withdraw_messages(&message.ids, &mut self.step);
        Ok(())
    }

    /// Deletes messages whose lifetime is over. Their copies in the outbox are still sent.
    pub fn handle_expired(&mut self, positions: impl IntoIterator<Item = u64>) {
        let deleted = positions.into_iter();
        let deleted = deleted.map(|position| Change::MessageDeleted { position });
        self.step.changes.extend(deleted);
    }

    /// Sets the lifetime of the group's future messages, for everybody.
    ///
    /// # Errors
    ///
    /// [`ConversationError::LifetimeOutOfRange`], or as [`Device::handle_send`].
    pub fn handle_set_timer(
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
            self.act(&Action::SetTimer { lifetime_s }, attributes, now_ms)?;
            self.apply_timer(&self.me(), (version, lifetime_s), now_ms);
        }
        Ok(())
    }

    /// Queues an offer of `messages` earlier messages for `to`. `body` must have no attributes yet.
    ///
    /// # Errors
    ///
    /// `memberNotFound`, or as [`Device::handle_send`].
    pub fn handle_offer_history(
        &mut self,
        to: &MemberId,
        body: &[u8],
        messages: u32,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        if self.phase != Phase::Member {
            return Err(self.not_member());
        }
        let member = self.members().into_iter().find(|member| member.id == *to);
        let member = member.ok_or(EngineError::MemberNotFound)?;
        self.next_sequence(now_ms)?;
        let mut attributes = Attributes::default();
        (attributes.serial, attributes.history_messages) = (self.next_serial(), Some(messages));
        let body = attributes.add_to(body);
        self.count(counted(&body));
        let counter = self.last_counter();
        self.change_peer(&member.keys.signing, |peer| {
            peer.outgoing.handle_history(counter)
        });
        if !self.hold_offer(&member.keys.signing, counter) {
            let kind = OutboxKind::Sync { sent_at_ms: now_ms };
            self.queue_control(kind, None, body.clone(), &[member.keys], now_ms);
        }
        self.step
            .changes
            .push(Change::HistoryOffered(Box::new(HiddenMessage {
                member,
                is_own: true,
                body,
                stored_at_ms: now_ms,
            })));
        Ok(())
    }

    /// The group's settings for the conversation.
    #[must_use]
    pub fn options(&self) -> Options {
        self.conversation().map(|of| of.options).unwrap_or_default()
    }

    /// Applies a member's `Sync` if it is an action, a history offer or a history notice, and
    /// returns whether it was one. These are idempotent, so they need no deduplication record.
    pub(super) fn receive_action(
        &mut self,
        from: &Member,
        bytes: &[u8],
        body: &Body,
        now_ms: u64,
    ) -> bool {
        if self.conversation().is_none() || !body.kind.is_hidden() {
            return false;
        }
        let hidden = Box::new(HiddenMessage {
            member: from.clone(),
            is_own: false,
            body: bytes.to_vec(),
            stored_at_ms: now_ms,
        });
        match &body.kind {
            BodyKind::Action(Action::SetTimer { lifetime_s }) => {
                self.apply_timer(from, (body.attributes.version, *lifetime_s), now_ms);
            }
            BodyKind::Action(_) => self.step.changes.push(Change::ActionStored(hidden)),
            kind if body.attributes.history_messages.is_some() => {
                let is_admitter = self.options().history_from == Some(from.keys.signing);
                if is_admitter && matches!(kind, BodyKind::HistoryOffer(_)) {
                    self.change_options(|options| options.history_from = None);
                    self.step.changes.push(Change::HistoryOffered(hidden));
                }
            }
            BodyKind::HistoryNotice(notice) => self.store_notice(from.keys.signing, notice.clone()),
            _ => return false,
        }
        self.note_stored(&from.keys.signing, body, false, now_ms);
        true
    }

    /// Sends the disappearing-message timer to a member whose message used a different lifetime.
    pub(super) fn correct_timer(&mut self, from: DeviceKeys, attributes: &Attributes, now_ms: u64) {
        let differs =
            attributes.serial.is_some() && attributes.lifetime_s != self.options().lifetime_s;
        if differs && !self.outbox.has_waiting_for(&from.noise) {
            self.pass_on_timer(from, now_ms);
        }
    }

    /// Sends the timer to a member that may lack it, unless it came only from a removed device. If
    /// that may yet turn out, a member that compares takes the timer from a summary instead.
    pub(super) fn pass_on_timer(&mut self, to: DeviceKeys, now_ms: u64) {
        let source = self.repairs.state.timer;
        let is_withheld = match self.compares_with(&to.signing) {
            Some(true) => source.is_unconfirmed(&self.keys.signing),
            _ => source.is_orphaned(),
        };
        if !is_withheld {
            self.send_timer(&[to], now_ms);
        }
    }

    /// Sends the disappearing-message timer to `recipients`, unless it has never been set.
    pub(super) fn send_timer(&mut self, recipients: &[DeviceKeys], now_ms: u64) {
        let Options {
            lifetime_s,
            timer_version,
            ..
        } = self.options();
        if let (1.., Ok(sequence)) = (timer_version, self.next_sequence(now_ms)) {
            let mut attributes = Attributes::default();
            attributes.version = timer_version;
            let id = app_id(&MessageId::derive(&self.keys.signing, sequence));
            let body = attributes.add_to(&Action::SetTimer { lifetime_s }.to_body(id));
            let kind = OutboxKind::Sync { sent_at_ms: now_ms };
            self.queue_control(kind, None, body, recipients, now_ms);
        }
    }

    pub(super) fn conversation(&self) -> Option<&Conversation> {
        Some(&self.roster.as_ref()?.conversation)
    }

    pub(super) fn change_options(&mut self, change: impl FnOnce(&mut Options)) {
        let before = self.options();
        let Some(roster) = &mut self.roster else {
            return;
        };
        let options = &mut roster.conversation.options;
        change(options);
        if *options != before {
            self.step.changes.push(Change::ConversationSaved(*options));
        }
    }

    /// Stores an action that holds no text, and queues it for all other members.
    fn act(
        &mut self,
        action: &Action,
        attributes: Attributes,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        self.act_for(&self.members(), action, attributes, now_ms)
    }

    /// Stores an action and queues it for `recipients`. If `attributes` has no version, the
    /// sequence number is used, so that the action supersedes this device's earlier ones.
    fn act_for(
        &mut self,
        recipients: &[Member],
        action: &Action,
        mut attributes: Attributes,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        if self.phase != Phase::Member && !self.is_group_of_one() {
            return Err(self.not_member());
        }
        let sequence = self.next_sequence(now_ms)?;
        attributes.serial = self.next_serial();
        if attributes.version == 0 {
            attributes.version = sequence;
        }
        let id = app_id(&MessageId::derive(&self.keys.signing, sequence));
        let body = attributes.add_to(&action.to_body(id));
        self.check_size(&body)?;
        self.take_sequence(sequence);
        self.count(counted(&body));
        let recipients: Vec<DeviceKeys> = recipients.iter().map(|to| to.keys).collect();
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue(sequence, kind, None, body.clone(), &recipients);
        self.step
            .changes
            .push(Change::ActionStored(Box::new(HiddenMessage {
                member: self.me(),
                is_own: true,
                body,
                stored_at_ms: now_ms,
            })));
        Ok(())
    }

    /// Adopts a `(version, lifetime_s)` timer if it is newer than the current one.
    pub(super) fn apply_timer(&mut self, from: &Member, timer: (u64, Option<u32>), now_ms: u64) {
        let known = self.options();
        if timer > (known.timer_version, known.lifetime_s) {
            self.replace_timer(from, timer, now_ms);
        }
    }

    /// Adopts a timer, even an older one. The version limit grows with the clock, so that no member
    /// can block changes by using the highest version.
    pub(super) fn replace_timer(&mut self, from: &Member, timer: (u64, Option<u32>), now_ms: u64) {
        let (known, (version, lifetime_s)) = (self.options(), timer);
        if version > GROUP_NAME_VERSION_MAX.saturating_add(now_ms) {
            return;
        }
        self.change_options(|options| (options.timer_version, options.lifetime_s) = timer);
        self.repairs.state.timer = Source::of(&from.keys.signing);
        if lifetime_s != known.lifetime_s {
            self.step
                .changes
                .push(Change::MemberChangeNoted(MemberChange {
                    seen_ms: now_ms,
                    member: from.keys.signing,
                    name: from.name.clone(),
                    kind: MemberChangeKind::TimerSet(lifetime_s),
                }));
            self.emit(Event::MembersChanged(self.members()));
        }
    }

    fn check_author(&self, target: MessageRef) -> Result<(), ConversationError> {
        let is_own = target.author == self.keys.signing;
        is_own.then_some(()).ok_or(ConversationError::NotAuthor)
    }

    /// Returns the serial that receipts will use for the next message, or `None` outside a group.
    pub(super) fn next_serial(&self) -> Option<Serial> {
        let conversation = self
            .conversation()
            .filter(|_| self.phase == Phase::Member)?;
        let mut serial = Serial::after(conversation.last_counted);
        // Receipts would fill the inbox of a program that only sends.
        serial.defers_receipt = !self.has_handler;
        Some(serial)
    }

    pub(super) fn count(&mut self, counted: Option<(u64, u32)>) {
        if let (Some(roster), Some(counted)) = (&mut self.roster, counted) {
            roster.conversation.last_counted = counted;
        }
    }
}
