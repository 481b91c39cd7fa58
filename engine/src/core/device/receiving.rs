//! Receiving: decides what happens to each blob, one at a time.
//!
//! The rules are in `docs/wire/delivery.md`.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::{MessageTag, OpenedEnvelope};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::wrapper::Wrapper;
use sha2::{Digest, Sha256};

use super::Device;
use crate::core::edit::is_same_message;
use crate::core::event::Event;
use crate::core::inbox::{self, Blob, BlobRef, Handled, ReadOutcome, acknowledge, reject};
use crate::core::issue::{DeliveryIssue, Unreadable};
use crate::core::message::{Message, NewMessage};
use crate::core::pairing::PairOutcome;
use crate::core::run_marker::RunMarker;
use crate::core::status::{Ending, Phase};
use crate::core::step::{Change, Effect, Lookup, LookupError, StoredContent};

/// The result of checking an incoming message against those already received.
enum DedupOutcome {
    New,
    /// The same Message ID was already handled: the network or the relay repeated the message.
    Redelivered,
    /// The author resent an already received message under a new Message ID.
    Resent,
    /// The envelope's Message ID, or the id in its body, already belongs to different content.
    ConflictingId,
}

const MALFORMED: DeliveryIssue = DeliveryIssue::Unreadable(Unreadable::Malformed);

impl Device {
    /// Processes waiting blobs in order until one needs the message handler or none is left.
    /// Without a registered handler, blobs are processed only while the group is ending.
    pub(super) fn process_blobs(&mut self, now_ms: u64, lookup: &impl Lookup) {
        self.inbox.check_redelivery(&mut self.step);
        while self.wants_receive_session() {
            self.redeliver_deferred();
            let Some(blob) = self.inbox.take_next() else {
                return;
            };
            self.process_blob(blob, now_ms, lookup);
        }
    }

    fn process_blob(&mut self, blob: Blob, now_ms: u64, lookup: &impl Lookup) {
        let outcome = match (blob.outcome, self.keyring()) {
            // The session may have lacked a new prekey, or the first part of a split wrapper.
            (outcome @ ReadOutcome::Newer { .. }, Some(keyring)) => {
                keyring.open(&blob.envelope).unwrap_or(outcome)
            }
            (outcome, _) => outcome,
        };
        if let ReadOutcome::Opened(opened, Some(prekey)) = &outcome {
            self.change_exchange(&opened.author, |exchange, activity| {
                exchange.handle_opened(*prekey, activity, now_ms)
            });
        }
        if let ReadOutcome::Opened(opened, _) = &outcome {
            self.read_clock(opened, now_ms);
        }
        let opened = match outcome.check_age(now_ms) {
            ReadOutcome::Newer { .. }
                if self.prekeys.is_enabled && Wrapper::parse(&blob.envelope).is_some() =>
            {
                self.release_held(&blob.envelope);
                return self.drop_wrapper(blob.at, now_ms);
            }
            ReadOutcome::Newer { version } => {
                let digest = digest_of(&blob.envelope);
                self.held
                    .hold(digest, version, blob.at, now_ms, &mut self.step);
                return;
            }
            ReadOutcome::Unusable(reason) => {
                self.release_held(&blob.envelope);
                let issue = DeliveryIssue::Unreadable(reason);
                reject(blob.at, issue, now_ms, &mut self.step);
                return;
            }
            ReadOutcome::Opened(opened, _) => opened,
        };
        self.release_held(&blob.envelope);
        if let Some(relay) = self.relay_of(blob.at.session) {
            self.note_heard(&opened.author, relay, now_ms);
        }
        match opened.tag {
            MessageTag::Pair => self.receive_pair(blob.at, &opened, now_ms),
            MessageTag::Sync => self.receive_sync(blob.at, opened, now_ms, lookup),
            MessageTag::Revoke => self.receive_revoke(blob.at, &opened, now_ms),
            MessageTag::GroupManifest => self.receive_manifest(blob.at, &opened, now_ms, lookup),
        }
    }

    /// Drops a wrapper that no prekey opens. It is junk, a stale copy, or a copy that its author has
    /// kept and will wrap again. So it is worth an issue only if this device's copies aren't kept.
    fn drop_wrapper(&mut self, at: BlobRef, now_ms: u64) {
        match self.uses_several_relays() {
            true => acknowledge(at, &mut self.step),
            false => reject(at, MALFORMED, now_ms, &mut self.step),
        }
    }

    /// Stores a handled message, or an issue if the handler gave up, and acknowledges its blob.
    pub(super) fn finish_message(&mut self, handled: Handled, now_ms: u64) {
        let Handled {
            message,
            at,
            gave_up,
        } = handled;
        self.inbox
            .record(message.id, message.sent_at_ms, now_ms, &mut self.step);
        match gave_up {
            Some(error) => {
                let issue = DeliveryIssue::HandlerGaveUp {
                    message: message.id,
                    error,
                };
                inbox::raise(issue, now_ms, &mut self.step);
            }
            None => {
                let body = Body::decode(&message.body);
                self.note_stored(&message.from.keys.signing, &body, true, now_ms);
                if self.phase == Phase::Member && self.member(&message.from.keys.signing).is_some()
                {
                    self.correct_timer(message.from.keys, &body.attributes, now_ms);
                }
                let row = NewMessage {
                    id: message.id,
                    own: false,
                    author: message.from.id,
                    author_name: message.from.name,
                    app_id: body.id,
                    body: message.body,
                    sent_at_ms: message.sent_at_ms,
                    stored_at_ms: now_ms,
                    recipients: Vec::new(),
                };
                self.store_message(row, &body.kind);
                if self.receives_for_sending() {
                    self.step.changes.push(Change::TimerDeferred(message.id));
                }
            }
        }
        if let Some(at) = at {
            acknowledge(at, &mut self.step);
        }
    }

    fn receive_sync(
        &mut self,
        at: BlobRef,
        opened: OpenedEnvelope,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        if opened.author == self.keys.signing {
            self.receive_own(at, &opened, now_ms);
            return;
        }
        let body = Body::decode(&opened.body);
        let relay = self.relay_of(at.session);
        if self.prekeys.is_enabled
            && let BodyKind::Control(ControlMessage::Encapsulation(first_part)) = body.kind
        {
            self.change_exchange(&opened.author, |exchange, _| {
                exchange.handle_encapsulation(relay, first_part)
            });
            return acknowledge(at, &mut self.step);
        }
        let request = match body.kind {
            BodyKind::Control(_) => {
                self.receive_repair_fields(&opened.author, relay, &opened.body, now_ms)
            }
            _ => None,
        };
        // A member's visible message is compared with the stored one, to detect a reused id.
        let is_compared = !body.kind.is_hidden() && self.member(&opened.author).is_some();
        if (!is_compared && self.skips_repeat(at, &opened, lookup))
            || self.defers_sync(at.session, opened.author, &body.kind)
        {
            return;
        }
        match body.kind {
            BodyKind::Control(ControlMessage::JoinRefusal(refusal))
                if self.awaits_answer_from(opened.author) =>
            {
                self.receive_refusal(&refusal);
            }
            BodyKind::Control(ControlMessage::Announcement(stated)) if self.roster.is_some() => {
                self.receive_announcement(&opened, stated, now_ms);
                self.record_members_copy(&opened, now_ms);
            }
            BodyKind::Control(ControlMessage::Relays(statement)) if self.roster.is_some() => {
                self.receive_relays(&opened, statement, now_ms);
                self.record_members_copy(&opened, now_ms);
            }
            BodyKind::Control(ControlMessage::Copies(message)) if self.roster.is_some() => {
                self.compare_sequences(&opened, &message, now_ms);
                if let Some(relay) = relay {
                    self.receive_copy_control(&opened.author, relay, message, request, lookup);
                }
            }
            BodyKind::Receipt(message) if self.roster.is_some() => {
                self.receive_receipt(&opened.author, message, now_ms, lookup);
            }
            BodyKind::FileNotice(notice) if self.roster.is_some() => {
                self.receive_file_notice(&opened, notice, now_ms);
                self.record_members_copy(&opened, now_ms);
            }
            _ => return self.receive_content(at, opened, &body, now_ms, lookup),
        }
        acknowledge(at, &mut self.step);
    }

    /// Applies an action, or passes a new message to the handler. Only members may send these.
    fn receive_content(
        &mut self,
        at: BlobRef,
        opened: OpenedEnvelope,
        body: &Body,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        let id = opened.message_id();
        let Some(from) = self.member(&opened.author) else {
            self.reject_outsider(at, &opened, now_ms);
            return;
        };
        if self.phase != Phase::Member || self.receive_action(&from, &opened.body, body, now_ms) {
            self.record_members_copy(&opened, now_ms);
            acknowledge(at, &mut self.step);
            return;
        }
        match self.check_duplicate(&id, &from.id, &opened, body, lookup) {
            Err(_) => self.inbox.restart_session(at.session, &mut self.step),
            Ok(DedupOutcome::Redelivered) => acknowledge(at, &mut self.step),
            Ok(DedupOutcome::Resent) => {
                self.note_stored(&opened.author, body, false, now_ms);
                self.inbox
                    .record(id, opened.timestamp_ms, now_ms, &mut self.step);
                acknowledge(at, &mut self.step);
            }
            Ok(DedupOutcome::ConflictingId) => {
                self.inbox
                    .record(id, opened.timestamp_ms, now_ms, &mut self.step);
                let issue = DeliveryIssue::IdReused { message: id };
                reject(at, issue, now_ms, &mut self.step);
            }
            Ok(DedupOutcome::New) => {
                let message = Message {
                    id,
                    from,
                    sent_at_ms: opened.timestamp_ms,
                    body: opened.body,
                };
                self.inbox.run_handler(at, message, &mut self.step);
            }
        }
    }

    /// Acknowledges a copy of a message that another relay has delivered already, and returns
    /// whether the blob is dealt with. Membership doesn't matter, as it may have ended since.
    fn skips_repeat(&mut self, at: BlobRef, opened: &OpenedEnvelope, lookup: &impl Lookup) -> bool {
        if !self.uses_several_relays() {
            return false;
        }
        let is_repeat = match (opened.tag, self.member(&opened.author)) {
            (MessageTag::Sync, None) => self.inbox.has_arrived(&opened.message_id(), lookup),
            _ => self.inbox.is_repeated_control(opened, lookup),
        };
        match is_repeat {
            Ok(false) => return false,
            Ok(true) => acknowledge(at, &mut self.step),
            Err(_) => self.inbox.restart_session(at.session, &mut self.step),
        }
        true
    }

    /// Records a message that needs no handler, so that its author can learn that it has arrived.
    fn record_copy(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        if self.uses_several_relays() {
            self.inbox.record_control(opened, now_ms, &mut self.step);
        }
    }

    /// Like [`Self::record_copy`], for a message that has no effect unless a member sent it.
    fn record_members_copy(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        if self.member(&opened.author).is_some() {
            self.record_copy(opened, now_ms);
        }
    }

    /// Rejects a message from a non-member. A removed member keeps sending until it learns of its
    /// removal, which is harmless, so in that case the issue is reported but not stored.
    fn reject_outsider(&mut self, at: BlobRef, opened: &OpenedEnvelope, now_ms: u64) {
        let (issue, membership) = (DeliveryIssue::Unauthorized, self.membership.as_ref());
        if membership.is_some_and(|known| known.snapshot().tombs.contains_key(&opened.author)) {
            self.step.effects.push(Effect::Raise(issue));
            acknowledge(at, &mut self.step);
        } else {
            reject(at, issue, now_ms, &mut self.step);
        }
    }

    /// Handles a `Sync` signed with this device's key. Its run marker reveals a copied profile.
    fn receive_own(&mut self, at: BlobRef, opened: &OpenedEnvelope, now_ms: u64) {
        match RunMarker::of_body(&opened.body) {
            Some(marker) if self.runs.check_marker(marker, opened.sequence) => {
                let sequence = opened.sequence;
                if let Some(at) = self.runs.hold(marker, at, sequence, now_ms) {
                    acknowledge(at, &mut self.step);
                }
            }
            Some(_) => reject(at, DeliveryIssue::DeviceCopied, now_ms, &mut self.step),
            None => reject(at, DeliveryIssue::Unauthorized, now_ms, &mut self.step),
        }
    }

    /// Checks whether a message was already received, first by Message ID and then by body id.
    fn check_duplicate(
        &self,
        id: &MessageId,
        author: &MemberId,
        opened: &OpenedEnvelope,
        body: &Body,
        lookup: &impl Lookup,
    ) -> Result<DedupOutcome, LookupError> {
        if self.inbox.is_handled(id, lookup)? {
            let stored = match self.stored_in_step(|row| row.id == *id) {
                Some(stored) => Some(stored),
                None => lookup.stored_message(id)?,
            };
            // With no stored row to compare, as when the handler gave up, assume a duplicate.
            let is_other = stored.is_some_and(|stored| {
                !is_same_message(&stored.body, &opened.body)
                    || stored.sent_at_ms != opened.timestamp_ms
            });
            return Ok(if is_other {
                DedupOutcome::ConflictingId
            } else {
                DedupOutcome::Redelivered
            });
        }
        let Some(app_id) = body.id else {
            return Ok(DedupOutcome::New);
        };
        let is_match = |row: &NewMessage| row.author == *author && row.app_id == Some(app_id);
        let stored = match self.stored_in_step(is_match) {
            Some(stored) => Some(stored),
            None => lookup.stored_app_message(author, &app_id)?,
        };
        Ok(match stored {
            // A resend must not bring back a message that was deleted.
            None if lookup.is_deleted(author, &app_id)? => DedupOutcome::Resent,
            None => DedupOutcome::New,
            Some(stored) if is_same_message(&stored.body, &opened.body) => DedupOutcome::Resent,
            Some(_) => DedupOutcome::ConflictingId,
        })
    }

    /// Finds a message that the pending step will store, and that `Lookup` therefore can't see yet.
    fn stored_in_step(&self, is_match: impl Fn(&NewMessage) -> bool) -> Option<StoredContent> {
        self.step.changes.iter().find_map(|change| match change {
            Change::MessageStored(row) if is_match(row) => Some(StoredContent {
                sent_at_ms: row.sent_at_ms,
                body: row.body.clone(),
            }),
            _ => None,
        })
    }

    fn receive_pair(&mut self, at: BlobRef, opened: &OpenedEnvelope, now_ms: u64) {
        let Ok(body) = PairBody::decode(&opened.body) else {
            reject(at, MALFORMED, now_ms, &mut self.step);
            return;
        };
        let is_own = body.keys.noise == self.keys.noise || body.keys.signing == self.keys.signing;
        let may_ask =
            body.keys.signing == opened.author && !is_own && !self.matches_only_one_key(&body);
        let outcome = if may_ask {
            let is_member = self.view().any(|member| member.keys == body.keys);
            let relay = self.relay_of(at.session);
            self.pairing.handle_pair(body, is_member, relay)
        } else {
            PairOutcome::Refused
        };
        match outcome {
            PairOutcome::New(words) => {
                self.step.effects.push(Effect::ComputeWords(words));
                acknowledge(at, &mut self.step);
            }
            PairOutcome::Known => acknowledge(at, &mut self.step),
            PairOutcome::Stale { name, spent } => {
                self.emit(Event::StaleRequest { name, spent });
                reject(at, DeliveryIssue::Unauthorized, now_ms, &mut self.step);
            }
            PairOutcome::Refused => reject(at, DeliveryIssue::Unauthorized, now_ms, &mut self.step),
        }
    }

    fn receive_manifest(
        &mut self,
        at: BlobRef,
        opened: &OpenedEnvelope,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        if self.skips_repeat(at, opened, lookup) {
            return;
        }
        self.apply_manifest(at, opened, now_ms);
        // This includes a member that has just left. Strangers can't fill the table.
        if self.was_ever_member(&opened.author) {
            self.record_copy(opened, now_ms);
        }
    }

    fn apply_manifest(&mut self, at: BlobRef, opened: &OpenedEnvelope, now_ms: u64) {
        let Ok(manifest) = SignedManifest::decode(&opened.body) else {
            reject(at, MALFORMED, now_ms, &mut self.step);
            return;
        };
        match self.phase {
            Phase::NotJoined => {
                reject(at, DeliveryIssue::Unauthorized, now_ms, &mut self.step);
            }
            Phase::PendingJoin => {
                self.receive_before_admission(opened.author, manifest, now_ms);
                acknowledge(at, &mut self.step);
            }
            Phase::Member => {
                let verdict = self.receive_as_member(&opened.author, manifest, now_ms);
                match verdict {
                    Ok(()) => acknowledge(at, &mut self.step),
                    Err(issue) => reject(at, issue, now_ms, &mut self.step),
                }
            }
            // Membership changes no longer matter to a device whose group is ending.
            Phase::Ending(_) => acknowledge(at, &mut self.step),
        }
    }

    fn receive_revoke(&mut self, at: BlobRef, opened: &OpenedEnvelope, now_ms: u64) {
        let was_ever_member = match (self.phase, &self.membership) {
            // Without a group, a Revoke is ignored whoever sent it.
            (Phase::NotJoined | Phase::PendingJoin, _) | (_, None) => {
                acknowledge(at, &mut self.step);
                return;
            }
            (_, Some(membership)) => membership.has_ever_held(&opened.author),
        };
        if !was_ever_member {
            reject(at, DeliveryIssue::Unauthorized, now_ms, &mut self.step);
            return;
        }
        if self.phase != Phase::Ending(Ending::Destroyed) {
            self.begin_destroying(Some(&opened.author), now_ms);
        }
        acknowledge(at, &mut self.step);
    }

    /// Whether a join request shares one of its two keys with a member, but not the other.
    fn matches_only_one_key(&self, body: &PairBody) -> bool {
        self.view().any(|member| {
            (member.keys.noise == body.keys.noise) != (member.keys.signing == body.keys.signing)
        })
    }

    fn release_held(&mut self, envelope: &[u8]) {
        if !self.held.is_empty() {
            self.held.release(&digest_of(envelope), &mut self.step);
        }
    }
}

fn digest_of(envelope: &[u8]) -> [u8; 32] {
    Sha256::digest(envelope).into()
}
