//! Receiving: decides what happens to each blob, one at a time.
//!
//! The rules are in `docs/wire/delivery.md`.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::ControlMessage;
use sealpost_protocol::envelope::{MessageTag, OpenedEnvelope};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::wrapper::Wrapper;
use sha2::{Digest, Sha256};

use super::Device;
use crate::core::group::conversation::StoredFileNotice;
use crate::core::group::inbox::{
    self, Blob, BlobRef, Handled, Novelty, ReadOutcome, acknowledge, reject,
};
use crate::core::group::issue::{DeliveryIssue, HandlerError, Unreadable};
use crate::core::group::message::{Message, NewMessage};
use crate::core::group::step::{Change, Effect, HandlerRun, Lookup, SessionId};
use crate::core::status::Phase;

const MALFORMED: DeliveryIssue = DeliveryIssue::Unreadable(Unreadable::Malformed);

/// Blobs and the message handler.
impl Device {
    /// Raises an issue that was found outside this machine, such as in a transfer.
    pub(crate) fn handle_issue(&mut self, issue: DeliveryIssue, now_ms: u64) {
        inbox::raise(issue, now_ms, &mut self.cx.step);
    }

    /// Queues a blob that the relay delivered, to be processed when the machine is drained.
    #[cfg(test)]
    pub(crate) fn handle_deliver(&mut self, session: SessionId, blob: u64, envelope: Vec<u8>) {
        let unwrapped = self.keyring().and_then(|keyring| keyring.open(&envelope));
        let outcome = unwrapped.unwrap_or_else(|| inbox::read(&envelope, &self.secrets().noise));
        self.handle_decrypted(session, blob, envelope, outcome);
    }

    /// Like [`Self::handle_deliver`], for a caller that has run [`inbox::read`] already.
    pub(crate) fn handle_decrypted(
        &mut self,
        session: SessionId,
        blob: u64,
        envelope: Vec<u8>,
        outcome: ReadOutcome,
    ) {
        // After a change of keys, the old identity's session lives on until the next commit.
        if let Some(relay) = self.cx.inbox.relay_of(session)
            && !self.cx.step.restarts_identity()
        {
            self.sessions.handle_delivery(relay);
            let at = BlobRef { session, blob };
            self.cx.inbox.add(at, envelope, outcome);
        }
    }

    /// Raises a delivery issue for an unexpected frame from the relay. The shell closes the
    /// session.
    pub(crate) fn handle_bad_frame(&mut self, now_ms: u64) {
        inbox::raise(MALFORMED, now_ms, &mut self.cx.step);
    }

    /// Records whether a message handler is registered. A running handler is allowed to finish.
    pub(crate) fn handle_handler_set(&mut self, is_set: bool) {
        self.cx.inbox.set_handler(is_set);
    }

    /// Reports that `run` couldn't start because the message handler was removed in the meantime.
    /// The message is retried once [`Device::handle_handler_set`] reports a new handler.
    pub(crate) fn handle_handler_missing(&mut self, run: HandlerRun) {
        self.cx.inbox.set_handler(false);
        self.cx.inbox.handle_missing_handler(run);
    }

    /// Reports the result of a handler run. Failures are retried a limited number of times.
    pub(crate) fn handle_handler_outcome(
        &mut self,
        run: HandlerRun,
        outcome: Result<(), HandlerError>,
        now_ms: u64,
    ) {
        if let Some(handled) = self.cx.inbox.handle_outcome(run, outcome, now_ms) {
            self.finish_message(handled, now_ms);
        }
    }

    /// Processes waiting blobs in order until one needs the message handler or none is left.
    /// Without a registered handler, blobs are processed only while the group is ending.
    pub(super) fn process_blobs(&mut self, now_ms: u64, lookup: &impl Lookup) {
        self.cx.inbox.check_redelivery(&mut self.cx.step);
        while self.wants_receive_session() {
            self.deferred.redeliver(&mut self.cx, &self.relays);
            let Some(blob) = self.cx.inbox.take_next() else {
                return;
            };
            let at = blob.at;
            if let Some(opened) = self.open(blob, now_ms) {
                self.receive_envelope(at, opened, now_ms, lookup);
            }
        }
    }

    /// Stores a handled message, or an issue if the handler gave up, and acknowledges its blob.
    pub(super) fn finish_message(&mut self, handled: Handled, now_ms: u64) {
        let (cx, message) = (&mut self.cx, handled.message);
        cx.inbox
            .record(message.id, message.sent_at_ms, now_ms, &mut cx.step);
        if let Some(error) = handled.gave_up {
            let message = message.id;
            let issue = DeliveryIssue::HandlerGaveUp { message, error };
            inbox::raise(issue, now_ms, &mut cx.step);
        } else {
            let (body, from) = (Body::decode(&message.body), message.from.keys);
            self.peers.handle_stored(&from.signing, &body, true, now_ms);
            if cx.is_member() && cx.members.contains(&from.signing) {
                self.options
                    .correct_timer(cx, from, &body.attributes, now_ms);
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
            self.store_message(row, &from, &body.kind);
            if self.receives_for_sending() {
                self.cx.save(Change::TimerDeferred(message.id));
            }
        }
        if let Some(at) = handled.at {
            acknowledge(at, &mut self.cx.step);
        }
    }

    /// Returns a blob's envelope if it is readable and recent. Otherwise holds or drops the blob.
    fn open(&mut self, blob: Blob, now_ms: u64) -> Option<OpenedEnvelope> {
        let outcome = match (blob.outcome, self.keyring()) {
            // The session may have lacked a new prekey, or the first part of a split wrapper.
            (outcome @ ReadOutcome::Newer { .. }, Some(keyring)) => {
                keyring.open(&blob.envelope).unwrap_or(outcome)
            }
            (outcome, _) => outcome,
        };
        if let ReadOutcome::Opened(opened, prekey) = &outcome {
            if let Some(prekey) = *prekey {
                self.exchanges
                    .handle_opened(&self.cx, &opened.author, prekey, now_ms);
            }
            self.read_clock(opened, now_ms);
        }
        let (cx, outcome) = (&mut self.cx, outcome.check_age(now_ms));
        let digest = || Sha256::digest(&blob.envelope).into();
        if let ReadOutcome::Newer { version } = outcome
            && Wrapper::parse(&blob.envelope).is_none()
        {
            self.held
                .hold(digest(), version, blob.at, now_ms, &mut cx.step);
            return None;
        }
        if !self.held.is_empty() {
            self.held.release(&digest(), &mut cx.step);
        }
        let issue = match outcome {
            ReadOutcome::Opened(opened, _) => return Some(opened),
            ReadOutcome::Unusable(reason) => Some(DeliveryIssue::Unreadable(reason)),
            // A wrapper that no prekey opens is junk, a stale copy, or a copy that its author will
            // wrap again. None of those is worth an issue.
            ReadOutcome::Newer { .. } => None,
        };
        self.conclude(blob.at, issue.map_or(Ok(()), Err), now_ms);
        None
    }

    fn receive_envelope(
        &mut self,
        at: BlobRef,
        opened: OpenedEnvelope,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        let Some(relay) = self.relay_of(at.session) else {
            return;
        };
        self.relays
            .note_heard(&mut self.cx, &opened.author, relay, now_ms);
        if opened.author != self.cx.own_key() && self.sessions.has_caught_up_on(relay) {
            self.relays.note_reached(relay);
        }
        let verdict = match opened.tag {
            MessageTag::Sync => return self.receive_sync(at, relay, opened, now_ms, lookup),
            MessageTag::GroupManifest if self.skips_repeat(at, &opened, lookup) => return,
            MessageTag::GroupManifest => self.receive_manifest(&opened, now_ms),
            MessageTag::Pair => self.receive_pair(relay, &opened),
            MessageTag::Revoke => self.receive_revoke(&opened, now_ms),
        };
        self.conclude(at, verdict, now_ms);
        // This includes a member that has just left. Strangers can't fill the table.
        if opened.tag == MessageTag::GroupManifest
            && self.cx.members.was_ever_member(&opened.author)
        {
            self.record_copy(&opened, now_ms);
        }
    }

    fn receive_sync(
        &mut self,
        at: BlobRef,
        relay: NoisePublic,
        opened: OpenedEnvelope,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        let (cx, author) = (&mut self.cx, opened.author);
        if author == cx.own_key() {
            return self.runs.receive(at, &opened, now_ms, &mut cx.step);
        }
        let body = Body::decode(&opened.body);
        if let BodyKind::Control(ControlMessage::Encapsulation(first_part)) = body.kind {
            self.exchanges
                .handle_encapsulation(cx, &author, relay, first_part);
            return acknowledge(at, &mut cx.step);
        }
        let request = match body.kind {
            BodyKind::Control(_) => self.receive_repair_fields(&opened, relay, now_ms),
            _ => None,
        };
        let from = self.cx.members.get(&author).map(|member| member.keys);
        // A member's visible message is compared with the stored one, to detect a reused id.
        let is_compared = !body.kind.is_hidden() && from.is_some();
        if !is_compared && self.skips_repeat(at, &opened, lookup) {
            return;
        }
        let (cx, relays) = (&mut self.cx, &self.relays);
        if self
            .deferred
            .defers(cx, relays, at.session, author, &body.kind)
        {
            return;
        }
        let admitter = self.joining.awaited_admitter(cx).map(|of| of.signing);
        match body.kind {
            BodyKind::Control(ControlMessage::JoinRefusal(refusal)) if admitter == Some(author) => {
                self.joining.handle_refusal(cx, &refusal);
            }
            // A stranger's control message is dropped without an issue, as no message is lost.
            BodyKind::Control(ControlMessage::Announcement(stated)) => {
                self.receive_announcement(&opened, stated, now_ms);
                self.record_members_copy(&opened, now_ms);
            }
            BodyKind::Control(ControlMessage::Relays(stated)) => {
                self.relays.receive_statement(cx, &opened, stated, now_ms);
                self.record_members_copy(&opened, now_ms);
            }
            BodyKind::Control(ControlMessage::Copies(message)) => {
                if let Some(from) = from {
                    self.check_restores(&opened, now_ms, lookup);
                    self.compare_sequences(&from, &opened, &message, now_ms);
                    self.receive_copy_control(&from, relay, message, request, lookup);
                }
            }
            BodyKind::Receipt(message) => {
                if let Some(from) = from.filter(|_| cx.is_member()) {
                    // A failed lookup can be ignored, because a later request prompts another receipt.
                    let _ = self.receive_receipt(from, opened.sequence, message, now_ms, lookup);
                }
            }
            BodyKind::FileNotice(notice) => {
                if from.is_some() && cx.is_member() {
                    cx.save(Change::FileNoticeReceived(Box::new(StoredFileNotice {
                        member: author.member_id(),
                        notice,
                        sent_at_ms: opened.timestamp_ms.min(now_ms),
                    })));
                }
                self.record_members_copy(&opened, now_ms);
            }
            _ => return self.receive_content(at, opened, &body, now_ms, lookup),
        }
        acknowledge(at, &mut self.cx.step);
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
        let (id, issue) = (opened.message_id(), DeliveryIssue::Unauthorized);
        let Some(from) = self.cx.members.get(&opened.author) else {
            // A removed member sends until it learns of its removal, so that issue isn't stored.
            if self.cx.members.is_removed(&opened.author) {
                self.cx.step.effects.push(Effect::Raise(issue));
                return acknowledge(at, &mut self.cx.step);
            }
            return reject(at, issue, now_ms, &mut self.cx.step);
        };
        if !self.cx.is_member() || self.receive_action(&from, &opened, body, now_ms) {
            self.record_copy(&opened, now_ms);
            return acknowledge(at, &mut self.cx.step);
        }
        let (inbox, step) = (&mut self.cx.inbox, &mut self.cx.step);
        match inbox.check_novelty(&opened, body.id, step, lookup) {
            Err(_) => inbox.restart_session(at.session, step),
            Ok(Novelty::Redelivered) => acknowledge(at, step),
            Ok(Novelty::Resent) => {
                self.peers
                    .handle_stored(&opened.author, body, false, now_ms);
                inbox.record(id, opened.timestamp_ms, now_ms, step);
                acknowledge(at, step);
            }
            Ok(Novelty::ConflictingId) => {
                inbox.record(id, opened.timestamp_ms, now_ms, step);
                reject(at, DeliveryIssue::IdReused { message: id }, now_ms, step);
            }
            Ok(Novelty::New) => {
                let message = Message {
                    id,
                    from,
                    sent_at_ms: opened.timestamp_ms,
                    body: opened.body,
                };
                inbox.run_handler(at, message, step);
            }
        }
    }

    fn receive_pair(
        &mut self,
        relay: NoisePublic,
        opened: &OpenedEnvelope,
    ) -> Result<(), DeliveryIssue> {
        let body = PairBody::decode(&opened.body).map_err(|_| MALFORMED)?;
        let cx = &mut self.cx;
        let is_valid = self.invitations.handle_pair(cx, opened.author, body, relay);
        is_valid.then_some(()).ok_or(DeliveryIssue::Unauthorized)
    }

    fn receive_manifest(
        &mut self,
        opened: &OpenedEnvelope,
        now_ms: u64,
    ) -> Result<(), DeliveryIssue> {
        let manifest = SignedManifest::decode(&opened.body).map_err(|_| MALFORMED)?;
        let (cx, author) = (&mut self.cx, opened.author);
        match (cx.phase(), cx.members.membership_mut()) {
            (Phase::NotJoined, _) => return Err(DeliveryIssue::Unauthorized),
            (Phase::PendingJoin, _) => {
                if let Some(group) = self.joining.handle_manifest(cx, author, manifest, now_ms) {
                    self.enter_group(group, now_ms);
                }
            }
            (Phase::Member, Some(membership)) => {
                membership
                    .handle_manifest(&author, manifest.clone(), now_ms)
                    .map_err(|_| DeliveryIssue::Unauthorized)?;
                self.follow_membership(now_ms);
                self.peers.handle_manifest(opened, &manifest, now_ms);
            }
            // Membership changes no longer matter to a device whose group is ending.
            _ => {}
        }
        Ok(())
    }

    fn receive_revoke(
        &mut self,
        opened: &OpenedEnvelope,
        now_ms: u64,
    ) -> Result<(), DeliveryIssue> {
        // Without a group, a Revoke is ignored whoever sent it.
        if self.cx.members.was_ever_member(&opened.author) {
            self.begin_destroying(Some(&opened.author), now_ms);
        } else if self.cx.phase().has_group() {
            return Err(DeliveryIssue::Unauthorized);
        }
        Ok(())
    }

    /// Acknowledges a blob, after raising the issue if it was rejected.
    fn conclude(&mut self, at: BlobRef, verdict: Result<(), DeliveryIssue>, now_ms: u64) {
        match verdict {
            Ok(()) => acknowledge(at, &mut self.cx.step),
            Err(issue) => reject(at, issue, now_ms, &mut self.cx.step),
        }
    }

    /// Acknowledges a copy of a message that another relay has delivered already, and returns
    /// whether the blob is dealt with. Membership doesn't matter, as it may have ended since.
    fn skips_repeat(&mut self, at: BlobRef, opened: &OpenedEnvelope, lookup: &impl Lookup) -> bool {
        let (inbox, step) = (&mut self.cx.inbox, &mut self.cx.step);
        let is_repeat = match (opened.tag, self.cx.members.contains(&opened.author)) {
            (MessageTag::Sync, false) => inbox.has_arrived(&opened.message_id(), lookup),
            _ => inbox.is_repeated_control(opened, lookup),
        };
        match is_repeat {
            Ok(false) => return false,
            Ok(true) => acknowledge(at, step),
            Err(_) => inbox.restart_session(at.session, step),
        }
        true
    }

    /// Records a message that needs no handler, so that its author can learn that it has arrived.
    fn record_copy(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        let cx = &mut self.cx;
        cx.inbox.record_control(opened, now_ms, &mut cx.step);
    }

    /// Like [`Self::record_copy`], for a message that has no effect unless a member sent it.
    fn record_members_copy(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        if self.cx.members.contains(&opened.author) {
            self.record_copy(opened, now_ms);
        }
    }
}
