//! This device's attempt to join another device's group. It survives restarts.
//!
//! A join ends once the device is admitted *and* its user has confirmed the pairing words. The
//! other side is in [`super::invitations`], and the protocol in `docs/wire/pairing.md`.

use sealpost_protocol::control_message::{JoinRefusal, RefusalReason};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::token::PairingToken;

use crate::core::error::EngineError;
use crate::core::group::context::Context;
use crate::core::group::event::{Event, JoinProgress, PairingJoin};
use crate::core::group::membership::{Membership, has_room_before_anchor, is_anchor};
use crate::core::group::step::{
    BufferedManifest, Change, Effect, JoinRecord, OutboxKind, WordsRequest, WordsTarget,
};
use crate::core::status::Phase;

#[cfg(test)]
mod tests;

#[derive(Default)]
pub(in crate::core) struct Joining {
    record: Option<JoinRecord>,
    /// Tells this attempt's pairing words from those of earlier ones.
    number: u64,
    words: Option<[String; 4]>,
    /// The manifests that have arrived ahead of the admission.
    buffered: Vec<BufferedManifest>,
    /// The progress at the last drain, kept to emit an event only when it changes.
    reported: Option<JoinProgress>,
}

/// Inputs.
impl Joining {
    pub(crate) fn restore(
        cx: &mut Context,
        record: Option<JoinRecord>,
        buffered: Vec<BufferedManifest>,
    ) -> Self {
        let mut joining = Self {
            buffered,
            ..Self::default()
        };
        let is_unfinished = |record: &JoinRecord| {
            cx.phase() == Phase::PendingJoin || (cx.is_member() && !record.confirmed)
        };
        if let Some(record) = record.filter(is_unfinished) {
            joining.begin(cx, record);
            joining.reported = Some(joining.progress(cx));
        }
        joining
    }

    /// Sends a join request to the device that issued `token`, replacing any join in progress.
    pub(crate) fn start(
        &mut self,
        cx: &mut Context,
        token: &PairingToken,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        if cx.phase().has_group() {
            return Err(EngineError::AlreadyInGroup);
        }
        let (admitter, me) = (token.keys(), cx.identity.keys());
        if admitter.noise == me.noise || admitter.signing == me.signing {
            return Err(EngineError::InvalidPairingToken);
        }
        cx.identity.next_sequence(now_ms)?;
        cx.outbox.withdraw_pair(&mut cx.step);
        self.take_buffered(cx);
        self.end(cx);
        let record = JoinRecord {
            admitter,
            secret: token.secret().clone(),
            confirmed: false,
            is_refused: false,
            refusal: None,
        };
        cx.save(Change::JoinSaved(record.clone()));
        cx.enter(Phase::PendingJoin, None);
        let body = PairBody::new(token, &me, cx.identity.name().clone()).encode();
        cx.send_as(OutboxKind::Pair, None, body, &[admitter], now_ms);
        self.begin(cx, record);
        cx.emit(Event::PairingChanged);
        Ok(())
    }

    /// Stores the pairing words of an attempt, unless it is no longer the current one.
    pub(crate) fn set_words(&mut self, cx: &mut Context, number: u64, words: [String; 4]) {
        if self.record.is_some() && self.number == number {
            self.words = Some(words);
            cx.emit(Event::PairingChanged);
        }
    }

    /// Marks the pairing words as confirmed, unless they aren't computed yet and so can't have been
    /// compared.
    pub(crate) fn confirm(&mut self, cx: &mut Context) {
        let record = self.record.as_mut();
        let Some(record) = record.filter(|of| !of.confirmed && self.words.is_some()) else {
            return;
        };
        record.confirmed = true;
        if cx.is_member() {
            self.end(cx);
        } else {
            cx.save(Change::JoinSaved(record.clone()));
        }
        cx.emit(Event::PairingChanged);
    }

    /// Records that the relay has refused the join request permanently.
    pub(crate) fn handle_rejected_push(&mut self, cx: &mut Context) {
        if let Some(record) = &mut self.record {
            record.is_refused = true;
            cx.save(Change::JoinSaved(record.clone()));
        }
    }

    /// Records the inviter's refusal and withdraws the request, unless it is for another
    /// invitation.
    pub(crate) fn handle_refusal(&mut self, cx: &mut Context, refusal: &JoinRefusal) {
        if let Some(record) = self.record.as_mut().filter(|of| refusal.is_for(&of.secret)) {
            record.refusal = Some(refusal.reason);
            cx.save(Change::JoinSaved(record.clone()));
            cx.outbox.withdraw_pair(&mut cx.step);
        }
    }

    /// Returns the new membership if `manifest` is the awaited admission. Otherwise buffers it, up
    /// to a limit.
    pub(crate) fn handle_manifest(
        &mut self,
        cx: &mut Context,
        author: SigningPublic,
        manifest: SignedManifest,
        now_ms: u64,
    ) -> Option<Membership> {
        let (me, admitter) = (cx.identity.keys(), self.record.as_ref()?.admitter.signing);
        if is_anchor(&manifest, &author, &me, &admitter) {
            let buffered = self.take_buffered(cx);
            return Some(Membership::anchored(me, manifest, buffered, now_ms));
        }
        let authors = self.buffered.iter().map(|kept| &kept.author);
        let has_room = has_room_before_anchor(authors, &author, &admitter);
        let kept = BufferedManifest { author, manifest };
        if has_room && !self.buffered.contains(&kept) {
            cx.save(Change::ManifestBuffered(kept.clone()));
            self.buffered.push(kept);
        }
        None
    }

    /// Withdraws the request, and ends the join unless its words are yet to be confirmed.
    pub(crate) fn handle_admitted(&mut self, cx: &mut Context) {
        cx.outbox.withdraw_pair(&mut cx.step);
        if self.is_confirmed() {
            self.end(cx);
        }
    }

    /// Deletes the record of the join, whether it succeeded or not. Returns whether there was one.
    pub(crate) fn end(&mut self, cx: &mut Context) -> bool {
        let was_joining = self.record.take().is_some();
        if was_joining {
            cx.save(Change::JoinRemoved);
        }
        was_joining
    }

    /// Forgets the join in memory, as [`Change::GroupWiped`] does in the store.
    pub(crate) fn wipe(&mut self) {
        self.record = None;
        self.buffered.clear();
    }

    /// Emits `PairingChanged` if the progress has changed since it was last reported.
    pub(crate) fn report(&mut self, cx: &mut Context) {
        let progress = self.record.as_ref().map(|_| self.progress(cx));
        if self.reported != progress {
            self.reported = progress;
            cx.emit(Event::PairingChanged);
        }
    }

    /// Starts an attempt, and asks the shell to compute its pairing words.
    fn begin(&mut self, cx: &mut Context, record: JoinRecord) {
        self.number = self.number.saturating_add(1);
        cx.step.effects.push(Effect::ComputeWords(WordsRequest {
            target: WordsTarget::Join(self.number),
            admitter: record.admitter,
            joiner: cx.identity.keys(),
            secret: record.secret.clone(),
        }));
        (self.record, self.words) = (Some(record), None);
    }

    fn take_buffered(&mut self, cx: &mut Context) -> Vec<(SigningPublic, SignedManifest)> {
        if !self.buffered.is_empty() {
            cx.save(Change::BufferedManifestsRemoved);
        }
        let buffered = self.buffered.drain(..);
        buffered.map(|kept| (kept.author, kept.manifest)).collect()
    }
}

/// Queries.
impl Joining {
    pub(crate) const fn is_active(&self) -> bool {
        self.record.is_some()
    }

    /// Whether there are no pairing words that the user has yet to confirm.
    pub(crate) fn is_confirmed(&self) -> bool {
        self.record.as_ref().is_none_or(|record| record.confirmed)
    }

    pub(crate) fn wants_words(&self, number: u64) -> bool {
        self.is_active() && self.number == number && self.words.is_none()
    }

    /// The device that this one has asked to admit it, while it waits for the answer.
    pub(crate) fn awaited_admitter(&self, cx: &Context) -> Option<DeviceKeys> {
        Some(self.pending(cx)?.admitter)
    }

    pub(crate) fn refusal(&self, cx: &Context) -> Option<RefusalReason> {
        self.pending(cx)?.refusal
    }

    pub(crate) fn describe(&self, cx: &Context) -> Option<PairingJoin> {
        self.record.as_ref().map(|record| PairingJoin {
            words: self.words.clone(),
            confirmed: record.confirmed,
            progress: self.progress(cx),
            admitter: record.admitter,
        })
    }

    fn progress(&self, cx: &Context) -> JoinProgress {
        let Some(record) = self.pending(cx) else {
            return JoinProgress::Admitted;
        };
        match cx.outbox.pair_in_flight() {
            Some(true) => JoinProgress::Sending,
            Some(false) => JoinProgress::Queued,
            None if record.is_refused || record.refusal.is_some() => JoinProgress::Refused,
            None => JoinProgress::OnRelay,
        }
    }

    fn pending(&self, cx: &Context) -> Option<&JoinRecord> {
        let record = self.record.as_ref();
        record.filter(|_| cx.phase() == Phase::PendingJoin)
    }
}
