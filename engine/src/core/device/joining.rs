//! The device's pairing operations: admitting another device, and joining a group.
//!
//! See `docs/wire/pairing.md`.

use rand_core::CryptoRngCore;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::control_message::{ControlMessage, JoinRefusal, RefusalReason};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest::{self, GroupId, SignedManifest};
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::pair::PairBody;
use sealpost_protocol::token::PairingToken;

use super::Device;
use crate::core::catch_up::InboxState;
use crate::core::error::EngineError;
use crate::core::event::{Event, JoinProgress, JoinRequestId, Spent};
use crate::core::membership::{IssueError, Membership, has_room_before_anchor, is_anchor};
use crate::core::relay_list::{RelayRole, RelayRoute};
use crate::core::status::{Phase, StatusReason};
use crate::core::step::{BufferedManifest, Change, Effect, JoinRecord, OutboxKind, WordsTarget};

/// Pairing on the inviting device.
impl Device {
    /// Opens a pairing window with a new secret and returns its token. Any open window is closed.
    ///
    /// # Errors
    ///
    /// `notMember` while joining, or while a group ends.
    pub fn handle_start_pairing(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Result<PairingToken, EngineError> {
        match self.phase {
            Phase::NotJoined | Phase::Member => {}
            Phase::PendingJoin | Phase::Ending(_) => {
                return Err(self.not_member());
            }
        }
        self.invitation_relay = None;
        let token = self.pairing.open(self.keys, now_ms, rng);
        self.emit(Event::PairingChanged);
        Ok(token)
    }

    /// Admits the requesting device and closes the pairing window. Creates the group if necessary.
    ///
    /// # Errors
    ///
    /// `pairingClosed` if the request isn't one of the open window; `removedBefore` or
    /// `keysMismatch` if its keys can't be admitted; `groupFull`; `storage` when the sequence
    /// numbers are used up.
    pub fn handle_accept(
        &mut self,
        request: JoinRequestId,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Result<(), EngineError> {
        let (keys, name) = self
            .pairing
            .requester(request)
            .ok_or(EngineError::PairingClosed)?;
        self.next_sequence(now_ms)?;
        match self.phase {
            Phase::NotJoined => self.create_group(keys, name, now_ms, rng)?,
            Phase::Member => self.admit(&keys, &name, now_ms)?,
            Phase::PendingJoin | Phase::Ending(_) => return Err(EngineError::PairingClosed),
        }
        if let Some(relay) = self.pairing.relay_of(request) {
            self.note_heard(&keys.signing, relay, now_ms);
        }
        self.pairing.close_accepted(keys);
        self.emit(Event::PairingChanged);
        self.send_group_name(&[keys], now_ms);
        self.send_timer(&[keys], now_ms);
        Ok(())
    }

    /// Declines a join request. The same device can't ask again in this pairing window.
    pub fn handle_dismiss(&mut self, request: JoinRequestId) {
        if self.pairing.dismiss(request) {
            self.emit(Event::PairingChanged);
        }
    }

    /// Closes the pairing window, which invalidates its token.
    pub fn handle_cancel_pairing(&mut self) {
        if self.pairing.close(Spent::Closed) {
            self.emit(Event::PairingChanged);
        }
    }

    /// Reports the result of an [`Effect::ComputeWords`].
    pub fn handle_words(&mut self, target: WordsTarget, words: [String; 4]) {
        match target {
            WordsTarget::Request(id) => {
                let members: Vec<manifest::Member> = self.view().cloned().collect();
                let (own_keys, own_name) = (&self.keys, &self.name);
                let shown = self.pairing.set_request_words(id, words, |keys, name| {
                    look_alike(&members, own_keys, own_name, keys, name)
                });
                if let Some(request) = shown {
                    self.emit(Event::JoinRequested(request));
                    self.emit(Event::PairingChanged);
                }
            }
            WordsTarget::Join(number) => {
                if self.pairing.set_join_words(number, words) {
                    self.emit(Event::PairingChanged);
                }
            }
        }
    }

    /// Sends the pending refusals. A refusal that is lost only leaves its recipient waiting, so
    /// refusals bypass the outbox, which holds `Sync` messages for members only.
    pub(super) fn push_refusals(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        for (recipient, refusal) in self.pairing.take_refusals() {
            let body = ControlMessage::JoinRefusal(refusal).encode(rng);
            self.push_untracked(recipient.noise, &body, now_ms, rng);
        }
    }

    /// Returns the address for an invitation, unless that is the configured relay's.
    pub(crate) fn invitation_relay(&self) -> Option<RelayAddress> {
        let route = self.relay_route(self.invitation_relay?)?;
        route.guarded_address().filter(|_| !route.is_home)
    }

    /// Chooses the first active relay that is connected. An open window keeps its relay until that
    /// fails, because another relay means another invitation.
    pub(super) fn choose_invitation_relay(&mut self) {
        let is_active = |route: &&RelayRoute| route.role == RelayRole::Active;
        let active = self.session_routes().iter().filter(is_active);
        // The newcomer trusts the address, and only a session shows that it has passed vetting.
        let mut active = active
            .filter(|route| route.is_home || !route.has_zone())
            .filter(|route| route.is_address_trusted || self.is_connected_to(Some(route.key)))
            .map(|route| Some(route.key));
        let is_open = self.pairing.is_open();
        let current = active
            .clone()
            .find(|relay| is_open && *relay == self.invitation_relay);
        let has_not_failed = |relay: &_| {
            let state = self.connections.get(*relay);
            state.is_some_and(|state| state.catch_up.state() != InboxState::Offline)
        };
        let chosen = current
            .filter(has_not_failed)
            .or_else(|| active.clone().find(|relay| self.is_connected_to(*relay)))
            .or(current)
            .or_else(|| active.find(has_not_failed))
            .flatten();
        let before = std::mem::replace(&mut self.invitation_relay, chosen);
        let home = self.home();
        if is_open && before.or(home) != chosen.or(home) {
            self.emit(Event::PairingChanged);
        }
    }

    fn create_group(
        &mut self,
        keys: DeviceKeys,
        name: DeviceName,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Result<(), EngineError> {
        let me = manifest::Member {
            keys: self.keys,
            name: self.name.clone(),
        };
        let joiner = manifest::Member { keys, name };
        let group = GroupId::generate(rng);
        let membership = Membership::genesis(group, me, joiner, &self.secrets.signing, now_ms)
            .map_err(|error| Self::to_engine_error(&error))?;
        self.membership = Some(membership);
        self.keep_group_name();
        self.set_phase(Phase::Member, Some(StatusReason::Created));
        self.run_membership_effects(Some(keys.noise), now_ms);
        Ok(())
    }

    fn admit(
        &mut self,
        keys: &DeviceKeys,
        name: &DeviceName,
        now_ms: u64,
    ) -> Result<(), EngineError> {
        let Some(membership) = &mut self.membership else {
            return Err(EngineError::PairingClosed);
        };
        membership
            .issue_admission(keys, name, &self.secrets.signing, now_ms)
            .map_err(|error| Self::to_engine_error(&error))?;
        self.run_membership_effects(Some(keys.noise), now_ms);
        Ok(())
    }

    /// Converts a failure to issue a manifest into the engine's public error.
    pub(super) const fn to_engine_error(error: &IssueError) -> EngineError {
        match error {
            IssueError::GroupFull { max } => EngineError::GroupFull { max: *max },
            IssueError::TombsFull { max } => EngineError::GroupWornOut { max: *max },
            IssueError::MemberUnknown => EngineError::MemberNotFound,
            IssueError::NotListed => EngineError::NotListed,
            IssueError::NoParent => EngineError::ManifestAwaited,
            IssueError::VersionExhausted => EngineError::VersionsExhausted,
            IssueError::RemovedBefore => EngineError::RemovedBefore,
            IssueError::KeysMismatch => EngineError::KeysMismatch,
            IssueError::Manifest(_) => EngineError::PairingClosed,
        }
    }
}

/// Pairing on the joining device.
impl Device {
    /// Sends a join request to the device that issued `token`, replacing any join in progress.
    ///
    /// # Errors
    ///
    /// `alreadyInGroup`, `invalidPairingToken` for this device's own token, or `storage` when
    /// the sequence numbers are used up.
    pub fn handle_join(&mut self, token: &PairingToken, now_ms: u64) -> Result<(), EngineError> {
        match self.phase {
            Phase::NotJoined | Phase::PendingJoin => {}
            Phase::Member | Phase::Ending(_) => return Err(EngineError::AlreadyInGroup),
        }
        let admitter = token.keys();
        if admitter.noise == self.keys.noise || admitter.signing == self.keys.signing {
            return Err(EngineError::InvalidPairingToken);
        }
        let sequence = self.next_sequence(now_ms)?;
        self.drop_join();
        let record = JoinRecord {
            admitter,
            secret: token.secret().clone(),
            confirmed: false,
            is_refused: false,
            refusal: None,
        };
        self.step.changes.push(Change::JoinSaved(record.clone()));
        self.pairing.join(record);
        self.set_phase(Phase::PendingJoin, None);
        let body = PairBody::new(token, &self.keys, self.name.clone()).encode();
        self.take_sequence(sequence);
        self.queue(sequence, OutboxKind::Pair, None, body, &[admitter]);
        self.request_join_words();
        self.emit(Event::PairingChanged);
        Ok(())
    }

    /// Cancels a pending join and generates new keys. Does nothing in any other status.
    ///
    /// New keys are needed because the request may still be accepted. The group would then list an
    /// absent device, and once it removed that device it would never admit the same keys again.
    pub fn handle_cancel_join(&mut self, rng: &mut impl CryptoRngCore) {
        if self.phase == Phase::PendingJoin {
            self.pairing.end_join();
            self.forget_group();
            self.set_phase(Phase::NotJoined, None);
            self.replace_identity(rng);
            self.emit(Event::PairingChanged);
        }
    }

    /// Records that the user confirmed the pairing words, which releases held outgoing messages.
    pub fn handle_confirm_words(&mut self) {
        let Some(record) = self.pairing.confirm().cloned() else {
            return;
        };
        if self.phase == Phase::Member {
            self.pairing.end_join();
            self.step.changes.push(Change::JoinRemoved);
        } else {
            self.step.changes.push(Change::JoinSaved(record));
        }
        self.emit(Event::PairingChanged);
    }

    /// Handles the user's report that the pairing words differ: cancels the join, or leaves the
    /// group if already admitted. Does nothing if the device is admitted and the words were
    /// confirmed.
    ///
    /// # Errors
    ///
    /// As [`Device::handle_leave`].
    pub fn handle_refuse_words(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> Result<(), EngineError> {
        if self.phase == Phase::Member && self.pairing.join_record().is_some() {
            return self.handle_leave(now_ms);
        }
        self.handle_cancel_join(rng);
        Ok(())
    }

    /// Enters the group if `manifest` is the awaited admission. Otherwise buffers it, up to a
    /// limit.
    pub(super) fn receive_before_admission(
        &mut self,
        author: SigningPublic,
        manifest: SignedManifest,
        now_ms: u64,
    ) {
        let Some(join) = self.pairing.join_record() else {
            return;
        };
        if is_anchor(&manifest, &author, &self.keys, &join.admitter.signing) {
            self.enter_group(manifest, now_ms);
            return;
        }
        let authors = self.buffered.iter().map(|kept| &kept.author);
        let has_room = has_room_before_anchor(authors, &author, &join.admitter.signing);
        let kept = BufferedManifest { author, manifest };
        if has_room && !self.buffered.contains(&kept) {
            self.step
                .changes
                .push(Change::ManifestBuffered(kept.clone()));
            self.buffered.push(kept);
        }
    }

    /// Why the inviting device refused the pending join, if it did.
    #[must_use]
    pub fn join_refusal(&self) -> Option<RefusalReason> {
        let join = self.pairing.join_record();
        join.filter(|_| self.phase == Phase::PendingJoin)?.refusal
    }

    /// Whether this device has asked `device` to admit it, and is waiting for the answer.
    pub(super) fn awaits_answer_from(&self, device: SigningPublic) -> bool {
        let admitter = self.pairing.join_record().map(|join| join.admitter.signing);
        self.phase == Phase::PendingJoin && admitter == Some(device)
    }

    /// Records the inviter's refusal and withdraws the request, unless it is for another
    /// invitation.
    pub(super) fn receive_refusal(&mut self, refusal: &JoinRefusal) {
        if let Some(record) = self.pairing.handle_refusal(refusal) {
            self.step.changes.push(Change::JoinSaved(record.clone()));
            self.outbox.withdraw_pair(&mut self.step);
        }
    }

    pub(super) fn join_progress(&self) -> JoinProgress {
        if self.phase != Phase::PendingJoin {
            return JoinProgress::Admitted;
        }
        match self.outbox.pair_in_flight() {
            Some(true) => JoinProgress::Sending,
            Some(false) => JoinProgress::Queued,
            None if self.pairing.is_join_refused() => JoinProgress::Refused,
            None => JoinProgress::OnRelay,
        }
    }

    /// Emits `PairingChanged` if the join's progress has changed since it was last reported.
    pub(super) fn emit_join_progress(&mut self) {
        let progress = self.pairing.join_record().map(|_| self.join_progress());
        if self.reported_progress != progress {
            self.reported_progress = progress;
            self.emit(Event::PairingChanged);
        }
    }

    /// Asks the shell to compute the pairing words for this device's join, unless they are known.
    pub(super) fn request_join_words(&mut self) {
        if let Some(request) = self.pairing.wanted_words(self.keys) {
            self.step.effects.push(Effect::ComputeWords(request));
        }
    }

    /// Closes the pairing window and abandons any join in progress.
    pub(super) fn end_pairing(&mut self) {
        let was_open = self.pairing.close(Spent::Closed);
        let was_joining = self.pairing.end_join();
        if was_joining {
            self.step.changes.push(Change::JoinRemoved);
        }
        if was_open || was_joining {
            self.emit(Event::PairingChanged);
        }
    }

    fn enter_group(&mut self, anchor: SignedManifest, now_ms: u64) {
        let buffered = self.take_buffered();
        let membership = Membership::anchored(self.keys, anchor, buffered, now_ms);
        self.membership = Some(membership);
        self.pin_joiner(now_ms);
        let admitter = self.pairing.join_record().map(|join| join.admitter.signing);
        // Reset the disappearing-message timer, so that one set earlier can't override the group's.
        self.change_options(|options| {
            (options.lifetime_s, options.timer_version) = (None, 0);
            options.history_from = admitter;
        });
        for session in std::mem::take(&mut self.deferred).into_keys() {
            self.inbox.restart_session(session, &mut self.step);
        }
        self.demote_group_name();
        self.outbox.withdraw_pair(&mut self.step);
        if self.pairing.join_record().is_none_or(|join| join.confirmed) {
            self.pairing.end_join();
            self.step.changes.push(Change::JoinRemoved);
        }
        self.set_phase(Phase::Member, Some(StatusReason::Joined));
        self.run_membership_effects(None, now_ms);
        self.emit(Event::PairingChanged);
    }

    /// Discards the join in progress, including its queued request and its buffered manifests.
    fn drop_join(&mut self) {
        self.outbox.withdraw_pair(&mut self.step);
        self.take_buffered();
        if self.pairing.end_join() {
            self.step.changes.push(Change::JoinRemoved);
        }
    }

    fn take_buffered(&mut self) -> Vec<(SigningPublic, SignedManifest)> {
        if !self.buffered.is_empty() {
            self.step.changes.push(Change::BufferedManifestsRemoved);
        }
        let buffered = std::mem::take(&mut self.buffered);
        buffered
            .into_iter()
            .map(|kept| (kept.author, kept.manifest))
            .collect()
    }
}

/// Finds a name of this device or a member that could be confused with a requester's `name`.
fn look_alike(
    members: &[manifest::Member],
    own_keys: &DeviceKeys,
    own_name: &DeviceName,
    keys: &DeviceKeys,
    name: &DeviceName,
) -> Option<DeviceName> {
    let members = members.iter().map(|member| (&member.keys, &member.name));
    std::iter::once((own_keys, own_name))
        .chain(members)
        .find(|(of, called)| *of != keys && called.looks_like(name))
        .map(|(_, called)| called.clone())
}
