//! The state machine of one group on one device. It makes every decision and performs no I/O.
//!
//! [`Device`] combines the outbox, inbox, pairing and membership machines. The I/O code around it,
//! called the *shell*, passes inputs to the `handle_*` methods, along with the time and an RNG.
//! [`Device::drain`] then returns a [`Step`]: writes for one transaction, and effects to run later.
//!
//! Invariants:
//! - An input that returns an error changes nothing, except that a request to leave is remembered
//!   when it fails with `manifestAwaited`.
//! - Every push, acknowledgement and event is an effect, and so runs after the writes it relies on.
//! - Membership state exists in the phases `Member` and `Ending`, and in no others.
//! - A machine restored after any commit continues where this one stopped. It loses only the pushes
//!   in flight, the open pairing window and the count of handler attempts.
//!
//! The protocol rules are in `delivery.md`, `pairing.md` and `membership.md` under `docs/wire/`.

use std::collections::{BTreeMap, BTreeSet};

use rand_core::CryptoRngCore;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, MemberId, SigningPublic};
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::manifest::{self, ManifestHash};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;
use thiserror::Error;

use super::absence::Absence;
use super::catch_up::{Receiving, RelaySlot};
use super::connections::Connections;
use super::error::{EngineError, StorageFault};
use super::event::{Event, JoinProgress, Member, PairingState};
use super::group_name::GroupName;
use super::held::HeldBlobs;
use super::inbox::Inbox;
use super::issue::{DeliveryIssue, HandlerError, Unreadable};
use super::membership::{Cohesion, Membership};
use super::message::Message;
use super::outbox::Outbox;
use super::pairing::Pairing;
use super::roster::Roster;
use super::run_marker::{OwnRuns, RunMarker};
use super::status::{Connection, Phase, Status, StatusReason};
use super::step::{
    BufferedManifest, Change, Effect, HandlerRun, Lookup, PushId, PushOutcome, SessionId, Snapshot,
    Step, WordsTarget,
};
use super::{inbox, sequence, timing};

mod announcing;
mod audience;
mod catching_up;
mod clocks;
mod confirming;
mod connections;
mod conversation;
mod deferring;
mod ending;
mod file_notices;
mod joining;
mod member_issues;
mod members;
mod naming;
mod prekeys;
mod pushing;
mod receipts;
mod receiving;
mod relaying;
mod relays;
mod repairing;
mod routing;
mod sending;
#[cfg(test)]
mod tests;
mod wrapping;

/// The state machine of one group on one device.
pub struct Device {
    secrets: DeviceSecrets,
    keys: DeviceKeys,
    name: DeviceName,
    group_name: Option<GroupName>,
    /// Whether the group's current name was set on this device.
    gave_name: bool,
    body_bytes_max: usize,
    phase: Phase,
    /// Whether this store has ever belonged to a group with other members.
    was_member: bool,
    /// The status in the last `StatusChanged` event, kept to avoid repeating the event.
    reported_status: Status,
    /// The join progress at the last drain, kept to emit an event only when it changes.
    reported_progress: Option<JoinProgress>,
    last_sequence: u64,
    /// The combined state of `connections` in the last `ConnectionChanged` event.
    connection: Connection,
    has_handler: bool,
    receiving: Receiving,
    connections: Connections,
    /// The relay that an invitation names, if the device uses several.
    invitation_relay: RelaySlot,
    outbox: Outbox,
    inbox: Inbox,
    held: HeldBlobs,
    pairing: Pairing,
    buffered: Vec<BufferedManifest>,
    membership: Option<Membership>,
    /// Pinned keys and names, and conversation state. `None` if built by [`Device::restore`].
    roster: Option<Roster>,
    /// Whether some member may lack this device's announcement.
    may_announce: bool,
    /// The members whose receipt state has changed and must be saved in the next drain.
    changed_peers: BTreeSet<SigningPublic>,
    untracked_pushes: usize,
    owed_answers: BTreeMap<SigningPublic, Vec<confirming::OwedAnswer>>,
    /// Whether the program is about to exit.
    is_closing: bool,
    registration_rejection: Option<Rejection>,
    relays: relays::Relays,
    prekeys: prekeys::PrekeyState,
    splits: wrapping::Splits,
    repairs: repairing::Repairs,
    /// The author of each `Sync` that a session leaves unacknowledged until an admission arrives.
    deferred: BTreeMap<SessionId, Vec<SigningPublic>>,
    /// Whether a session was up with no blobs waiting when the membership timer last ran.
    was_drained: bool,
    /// Whether the user has asked to leave, but the manifest for that can't be issued yet.
    wants_leave: bool,
    /// Whether the user chose to wipe an ending group without waiting for its outbox to empty.
    is_forgotten: bool,
    /// Whether the outbox may still hold `Sync` copies for a removed member or an ending group.
    needs_withdrawal: bool,
    next_sweep_ms: u64,
    runs: OwnRuns,
    absence: Absence,
    /// Bodies by sequence number, cached for one step so that uncommitted ones can be sealed.
    bodies: BTreeMap<u64, Vec<u8>>,
    step: Step,
}

/// Configuration that the caller supplies, as opposed to state loaded from the store.
#[derive(Clone, Copy, Debug, Default)]
pub struct Settings {
    /// The largest body that `send` accepts. It defaults to, and is capped at, [`BODY_BYTES_MAX`].
    pub max_payload_bytes: Option<usize>,
}

/// The reason why a [`Snapshot`] is inconsistent and can't be restored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum RestoreError {
    /// The stored phase is `Member` or `Ending`, but the membership rows are missing or invalid.
    #[error("the stored phase needs membership rows")]
    MembershipMissing,
    /// The stored phase is `PendingJoin`, but there is no join record.
    #[error("the stored phase needs a join row")]
    JoinMissing,
}

redacted_debug!(Device { phase });

/// Construction and inputs.
impl Device {
    /// Builds the machine from stored state. The first drain resumes any interrupted work. Unlike
    /// with [`Device::restore_with`], the machine sends no announcements and pins no member's key.
    ///
    /// # Errors
    ///
    /// If the rows contradict each other.
    pub fn restore(
        snapshot: Snapshot,
        settings: Settings,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        Self::build(snapshot, None, settings, now_ms)
    }

    /// Like [`Device::restore`], for a shell that also stores the [`Roster`].
    ///
    /// # Errors
    ///
    /// If the rows contradict each other.
    pub fn restore_with(
        snapshot: Snapshot,
        roster: Roster,
        settings: Settings,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        Self::build(snapshot, Some(roster), settings, now_ms)
    }

    fn build(
        snapshot: Snapshot,
        roster: Option<Roster>,
        settings: Settings,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        let keys = snapshot.secrets.keys();
        let membership = match (snapshot.phase, snapshot.membership) {
            (Phase::NotJoined | Phase::PendingJoin, _) => None,
            (_, None) => return Err(RestoreError::MembershipMissing),
            (_, Some(rows)) => Some(
                Membership::restore(keys, rows, now_ms)
                    .map_err(|_| RestoreError::MembershipMissing)?,
            ),
        };
        if snapshot.phase == Phase::PendingJoin && snapshot.join.is_none() {
            return Err(RestoreError::JoinMissing);
        }
        let limit = settings.max_payload_bytes.unwrap_or(BODY_BYTES_MAX);
        let join = snapshot.join.filter(|join| match snapshot.phase {
            Phase::PendingJoin => true,
            Phase::Member => !join.confirmed,
            Phase::NotJoined | Phase::Ending(_) => false,
        });
        let mut device = Self {
            keys,
            secrets: snapshot.secrets,
            name: snapshot.name,
            group_name: snapshot.group_name,
            gave_name: snapshot.gave_name,
            body_bytes_max: limit.min(BODY_BYTES_MAX),
            phase: snapshot.phase,
            was_member: snapshot.was_member || snapshot.phase.has_group(),
            reported_status: snapshot.phase.status(),
            reported_progress: None,
            last_sequence: snapshot.last_sequence,
            connection: Connection::Disconnected(None),
            has_handler: false,
            receiving: Receiving::default(),
            connections: Connections::default(),
            invitation_relay: None,
            outbox: Outbox::restore(
                &keys.signing,
                snapshot.outbox_messages,
                snapshot.outbox_entries,
            ),
            inbox: Inbox::default(),
            held: HeldBlobs::restore(snapshot.held),
            pairing: Pairing::restore(join),
            buffered: snapshot.buffered,
            membership,
            roster,
            may_announce: false,
            changed_peers: BTreeSet::new(),
            untracked_pushes: 0,
            owed_answers: BTreeMap::new(),
            is_closing: false,
            registration_rejection: None,
            relays: relays::Relays::new(now_ms),
            prekeys: prekeys::PrekeyState::default(),
            splits: BTreeMap::new(),
            repairs: repairing::Repairs::default(),
            deferred: BTreeMap::new(),
            was_drained: false,
            wants_leave: snapshot.wants_leave,
            is_forgotten: false,
            // The previous process may have exited partway through withdrawing copies.
            needs_withdrawal: true,
            next_sweep_ms: now_ms,
            runs: OwnRuns::default(),
            absence: Absence::restore(snapshot.seen_ms),
            bodies: BTreeMap::new(),
            step: Step::default(),
        };
        device.resume(now_ms);
        Ok(device)
    }

    /// Derives the state in memory from the restored rows.
    fn resume(&mut self, now_ms: u64) {
        self.restore_marks();
        if let Some(state) = self.roster.as_mut().and_then(|of| of.repair.take()) {
            self.repairs = repairing::Repairs::restore(state);
        }
        self.load_prekeys();
        self.reported_progress = self.pairing.join_record().map(|_| self.join_progress());
        self.update_sources();
        self.request_join_words();
        self.run_membership_effects(None, now_ms);
    }

    /// Moves in-memory state over from `last`, the machine that this one replaces. An open pairing
    /// window is kept only if the keys are unchanged and the current phase allows pairing.
    pub fn take_over(&mut self, last: &mut Self) {
        let has_window = matches!(self.phase, Phase::NotJoined | Phase::Member);
        let keys = self.keys;
        let members: Vec<DeviceKeys> = self.view().map(|member| member.keys).collect();
        let fits = |of| has_window && of == keys;
        let wanted = self.pairing.take_over(&mut last.pairing, fits, &members);
        self.runs = std::mem::take(&mut last.runs);
        self.receiving = last.receiving;
        self.take_over_relays(last);
        self.prekeys.is_enabled |= last.prekeys.is_enabled;
        self.invitation_relay = last.invitation_relay;
        self.step
            .effects
            .extend(wanted.into_iter().map(Effect::ComputeWords));
    }

    /// Sets the [`RunMarker`]s of this run and of earlier runs on this store. Call it before
    /// sending.
    pub fn handle_runs(&mut self, current: RunMarker, known: BTreeSet<RunMarker>) {
        self.runs = OwnRuns::new(current, known, self.last_sequence);
    }

    /// Schedules a push of the [`RunMarker`] to this device's own inbox, to detect a copied
    /// profile.
    pub const fn handle_look_for_copy(&mut self) {
        self.runs.schedule_send();
    }

    /// Returns how many times this run's marker has made the round trip through the relay.
    #[must_use]
    pub const fn own_returns(&self) -> u64 {
        self.runs.returns()
    }

    /// Records whether a message handler is registered. A running handler is allowed to finish.
    pub fn handle_handler_set(&mut self, is_set: bool) {
        self.has_handler = is_set;
    }

    /// Reports that `run` couldn't start because the message handler was removed in the meantime.
    /// The message is retried once [`Device::handle_handler_set`] reports a new handler.
    pub fn handle_handler_missing(&mut self, run: HandlerRun) {
        self.has_handler = false;
        self.inbox.handle_missing_handler(run);
    }

    /// Queues a blob that the relay delivered, to be processed when the machine is drained.
    pub fn handle_deliver(&mut self, session: SessionId, blob: u64, envelope: Vec<u8>) {
        let unwrapped = self.keyring().and_then(|keyring| keyring.open(&envelope));
        let outcome = unwrapped.unwrap_or_else(|| inbox::read(&envelope, &self.secrets.noise));
        self.handle_decrypted(session, blob, envelope, outcome);
    }

    /// Like [`Self::handle_deliver`], for a caller that has run [`inbox::read`] already.
    pub(crate) fn handle_decrypted(
        &mut self,
        session: SessionId,
        blob: u64,
        envelope: Vec<u8>,
        outcome: inbox::ReadOutcome,
    ) {
        let at = inbox::BlobRef { session, blob };
        // After a change of keys, the old identity's session lives on until the next commit.
        if let Some(relay) = self.inbox.relay_of(session)
            && !self.step.restarts_identity()
        {
            self.connections.entry(relay).silent_since_ms = None;
            self.inbox.add(at, envelope, outcome);
        }
    }

    /// Raises a delivery issue for an unexpected frame from the relay. The shell closes the
    /// session.
    pub fn handle_bad_frame(&mut self, now_ms: u64) {
        let issue = DeliveryIssue::Unreadable(Unreadable::Malformed);
        inbox::raise(issue, now_ms, &mut self.step);
    }

    /// Reports the result of a handler run. Failures are retried a limited number of times.
    pub fn handle_handler_outcome(
        &mut self,
        run: HandlerRun,
        outcome: Result<(), HandlerError>,
        now_ms: u64,
    ) {
        if let Some(handled) = self.inbox.handle_outcome(run, outcome, now_ms) {
            self.finish_message(handled, now_ms);
        }
    }

    /// Reports the result of an [`Effect::Push`].
    pub fn handle_push_outcome(
        &mut self,
        push: PushId,
        outcome: PushOutcome,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        self.update_version_support(outcome);
        if push == PushId::UNTRACKED {
            self.untracked_pushes = self.untracked_pushes.saturating_sub(1);
        }
        if self.continues_split(push, outcome) {
            return self.outbox.handle_skipped(push);
        }
        let has_join_request = |device: &Self| {
            device.phase == Phase::PendingJoin && device.outbox.pair_in_flight().is_some()
        };
        let had_join_request = has_join_request(self);
        self.outbox
            .handle_outcome(push, outcome, now_ms, rng, &mut self.step);
        if had_join_request
            && !has_join_request(self)
            && outcome != PushOutcome::Stored
            && let Some(record) = self.pairing.refuse_join()
        {
            self.step.changes.push(Change::JoinSaved(record.clone()));
        }
    }

    /// Fires the timers that are due. Call it at [`Device::next_wakeup`]; extra calls are harmless.
    pub fn handle_wakeup(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        if self.has_handler
            && let Some(handled) = self.inbox.handle_wakeup(now_ms, &mut self.step)
        {
            self.finish_message(handled, now_ms);
        }
        while let Some(at) = self.runs.take_held(now_ms) {
            inbox::acknowledge(at, &mut self.step);
        }
        self.fire_membership_timer(now_ms, rng);
        let is_sweep_due = now_ms >= self.next_sweep_ms
            || self.next_sweep_ms.saturating_sub(now_ms) > timing::SWEEP_INTERVAL_MS;
        if is_sweep_due {
            let is_complete = self.outbox.expire(now_ms, &mut self.step);
            // If the per-step limit left expired copies behind, sweep again immediately.
            let pause_ms = if is_complete {
                timing::SWEEP_INTERVAL_MS
            } else {
                0
            };
            self.next_sweep_ms = now_ms.saturating_add(pause_ms);
            self.held.remove_expired(now_ms, &mut self.step);
            self.step
                .changes
                .push(Change::HandledPurged { before_ms: now_ms });
        }
    }

    /// Processes waiting blobs and returns the next handler run without waiting for a drain, so
    /// that many received messages share one commit. After a crash, the handler sees the
    /// uncommitted messages again. Returns `None` if no run is ready, or if the pending step writes
    /// anything but received messages: the handler must not act on a group change whose commit may
    /// fail.
    pub fn run_ahead(
        &mut self,
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Option<(HandlerRun, Message)> {
        if !self.step.holds_only_records() {
            return None;
        }
        self.process_blobs(now_ms, lookup);
        if !self.step.holds_only_records() {
            return None;
        }
        self.step.take_run()
    }

    /// Returns the pending step if it holds only newly sent messages, so that `send` can commit and
    /// return without waiting for encryption. A [`Device::drain`] must follow to seal and push
    /// them.
    pub fn drain_sends(&mut self) -> Option<Step> {
        self.step
            .holds_only_sends()
            .then(|| std::mem::take(&mut self.step))
    }

    /// Processes the waiting blobs as far as possible, seals the copies that are ready to be
    /// pushed, and returns all writes and effects that have accumulated since the last drain.
    pub fn drain(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
        lookup: &impl Lookup,
    ) -> Step {
        self.check_absence(now_ms);
        self.note_undelivered(now_ms, lookup);
        self.process_blobs(now_ms, lookup);
        self.fire_membership_timer(now_ms, rng);
        self.sync_prekeys(now_ms, rng);
        self.announce(now_ms, rng);
        self.release_offers(now_ms, lookup);
        self.share_relays(now_ms);
        self.route_copies(now_ms);
        self.withdraw_obsolete_copies();
        self.finish_ending(rng);
        // Emitted this late so that a group that ends and is wiped in one step causes one event.
        self.emit_status(None);
        self.advance_catch_up(now_ms);
        if self.compare_summaries(now_ms, rng) {
            self.announce(now_ms, rng);
        }
        self.push_probes(now_ms, rng);
        self.follow_clocks(now_ms, lookup);
        self.check_contacts(now_ms);
        self.push_ready(now_ms, rng, lookup);
        self.push_copy_controls(now_ms, rng);
        self.push_receipts(now_ms, rng);
        if self.rotate_prekeys(now_ms, rng) {
            self.announce(now_ms, rng);
            self.push_ready(now_ms, rng, lookup);
        }
        self.push_marker(now_ms, rng);
        self.push_refusals(now_ms, rng);
        self.choose_invitation_relay();
        self.emit_join_progress();
        for id in self.outbox.take_changed() {
            self.emit(Event::MessageChanged { id });
        }
        self.outbox.save_marks(&mut self.step);
        self.save_prekeys();
        if self.roster.is_some() {
            self.repairs.save(&mut self.step);
        }
        self.note_undelivered(now_ms, lookup);
        self.save_peers();
        self.forget_finished_splits();
        self.outbox.end_step();
        self.inbox.forget_recorded();
        self.pairing.note_drained();
        self.bodies.clear();
        std::mem::take(&mut self.step)
    }
}

/// Queries.
impl Device {
    /// Returns when [`Device::handle_wakeup`] is next due, in Unix ms. The system clock can jump,
    /// so the shell should also check it periodically instead of sleeping until then.
    #[must_use]
    pub fn next_wakeup(&self) -> Option<u64> {
        // The timer for merging concurrent manifests doesn't run while the group is ending.
        let membership = self
            .membership
            .as_ref()
            .filter(|_| self.phase == Phase::Member)
            .and_then(Membership::next_timer);
        [
            self.outbox.next_wakeup(|to| self.holds_copies(to)),
            self.outbox.next_timer_ms(),
            self.inbox.next_wakeup().filter(|_| self.has_handler),
            membership,
            self.runs.next_wakeup(),
            self.connections.next_wakeup(),
            self.next_receipt_ms(),
            self.prekeys.next_rotation_ms,
            self.needs_withdrawal.then_some(0),
            Some(self.next_sweep_ms),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Returns the device's membership status, such as joining, member or leaving.
    #[must_use]
    pub const fn status(&self) -> Status {
        self.phase.status()
    }

    /// Returns whether this device has never had other members and isn't joining a group. In that
    /// state, messages are only stored locally; see [`Device::handle_keep`].
    #[must_use]
    pub const fn is_group_of_one(&self) -> bool {
        matches!(self.phase, Phase::NotJoined) && !self.was_member
    }

    /// Returns the state of the connection to the relay. Of several relays, one connected is
    /// enough, but this device's own counts only if it is home or a member answers there.
    #[must_use]
    pub const fn connection(&self) -> Connection {
        self.connection
    }

    /// The secret keys of the identity in use.
    #[must_use]
    pub const fn secrets(&self) -> &DeviceSecrets {
        &self.secrets
    }

    /// The public keys of the identity in use.
    #[must_use]
    pub const fn keys(&self) -> DeviceKeys {
        self.keys
    }

    /// This device, under the name that the group knows it by.
    #[must_use]
    pub fn me(&self) -> Member {
        self.member(&self.keys.signing).unwrap_or_else(|| Member {
            id: self.keys.signing.member_id(),
            name: self.name.clone(),
            keys: self.keys,
        })
    }

    /// The other members.
    #[must_use]
    pub fn members(&self) -> Vec<Member> {
        self.view()
            .filter(|member| member.keys.signing != self.keys.signing)
            .map(Member::of)
            .collect()
    }

    /// The group's name, if it has one.
    #[must_use]
    pub fn group_name(&self) -> Option<&str> {
        self.group_name.as_ref().map(|name| name.text.as_str())
    }

    /// The current manifest's version and hash: equal on all devices that agree.
    #[must_use]
    pub fn manifest(&self) -> Option<(u64, ManifestHash)> {
        let current = self.membership.as_ref()?.current();
        Some((current.version(), current.hash()))
    }

    /// Returns whether the other members appear to share this device's view of the group, or `None`
    /// if it isn't a member. `heard` lists the members from which it has received a message.
    #[must_use]
    pub fn cohesion(&self, heard: &BTreeSet<SigningPublic>) -> Option<Cohesion> {
        let membership = self.membership.as_ref();
        let membership = membership.filter(|_| self.phase == Phase::Member)?;
        Some(membership.cohesion(heard))
    }

    /// Returns whether the pairing words for `target` still need to be computed.
    #[must_use]
    pub fn wants_words(&self, target: WordsTarget) -> bool {
        self.pairing.wants_words(target)
    }

    /// Returns the open pairing window and the unfinished join, if any, for display.
    #[must_use]
    pub fn pairing(&self) -> PairingState {
        self.pairing.state(self.join_progress())
    }

    /// The largest body that `send` takes.
    #[must_use]
    pub const fn max_payload_bytes(&self) -> usize {
        self.body_bytes_max
    }

    /// Returns whether the shell should keep a Receive Session open. That requires a message
    /// handler, except while the group is ending.
    #[must_use]
    pub const fn wants_receive_session(&self) -> bool {
        let is_wanted = !matches!(self.receiving, Receiving::OnDemand);
        (self.has_handler && is_wanted) || matches!(self.phase, Phase::Ending(_))
    }

    /// The number of unprocessed blobs. The shell stops reading at [`timing::INBOX_WAITING_MAX`].
    #[must_use]
    pub fn inbox_waiting(&self) -> usize {
        self.inbox.waiting()
    }

    /// Returns whether a copy of `message` for `member` is being pushed. The store still records it
    /// as `Waiting`, so callers use this to show [`super::message::DeliveryState::Sending`].
    #[must_use]
    pub fn is_sending(&self, message: &MessageId, member: &MemberId) -> bool {
        member
            .signing_key()
            .and_then(|key| self.member(&key))
            .is_some_and(|listed| self.outbox.is_in_flight(message, &listed.keys.noise))
    }

    /// The members, with their pinned keys and names.
    fn view(&self) -> impl Iterator<Item = &manifest::Member> {
        self.membership
            .iter()
            .flat_map(|membership| membership.view().values())
            .map(|listed| self.pinned(listed))
    }

    fn member(&self, key: &SigningPublic) -> Option<Member> {
        let listed = self.membership.as_ref()?.view().get(key)?;
        Some(Member::of(self.pinned(listed)))
    }

    /// Returns whether `Sync` messages for `to` must stay in the outbox: because none may be sent,
    /// the member list currently lacks either device, or a member calls the recipient removed.
    fn holds_sync(&self, to: &DeviceKeys) -> bool {
        let lists_both = |of: &Membership| of.is_listed() && of.view().contains_key(&to.signing);
        !self.may_send_sync()
            || !self.membership.as_ref().is_some_and(lists_both)
            || self.is_reported_removed(to)
    }

    /// Whether this is a member that has read its inbox, and whose pairing words are confirmed.
    fn may_send_sync(&self) -> bool {
        self.phase == Phase::Member
            && !self.awaits_inbox()
            && self.pairing.join_record().is_none_or(|join| join.confirmed)
    }
}

impl Device {
    fn emit(&mut self, event: Event) {
        self.step.effects.push(Effect::Tell(event));
    }

    /// The error for a call that the current status doesn't allow.
    const fn not_member(&self) -> EngineError {
        let status = self.status();
        EngineError::NotMember { status }
    }

    fn set_phase(&mut self, phase: Phase, reason: Option<StatusReason>) {
        self.phase = phase;
        self.was_member |= phase.has_group();
        self.step.changes.push(Change::PhaseSaved(phase));
        if !matches!(phase, Phase::Ending(_)) {
            self.emit_status(reason);
        }
    }

    fn emit_status(&mut self, reason: Option<StatusReason>) {
        let status = self.phase.status();
        if self.reported_status != status || reason.is_some() {
            self.reported_status = status;
            self.emit(Event::StatusChanged { status, reason });
        }
    }

    /// Records the time of contact with the relay, and raises `AwayTooLong` after a long absence.
    fn check_absence(&mut self, now_ms: u64) {
        if self.phase != Phase::Member || self.connection != Connection::Connected {
            return;
        }
        let check = self.absence.check(now_ms);
        if check.should_save {
            self.step.changes.push(Change::SeenSaved(now_ms));
        }
        if let Some(since_ms) = check.since_ms {
            inbox::raise(
                DeliveryIssue::AwayTooLong { since_ms },
                now_ms,
                &mut self.step,
            );
        }
    }

    /// The next sequence number: above the last one and not below the clock, so that a restored
    /// store doesn't reuse a number.
    fn next_sequence(&self, now_ms: u64) -> Result<u64, EngineError> {
        sequence::next(self.last_sequence, now_ms)
            .ok_or(EngineError::Storage(StorageFault::SequenceExhausted))
    }

    fn take_sequence(&mut self, sequence: u64) -> MessageId {
        debug_assert!(
            sequence > self.last_sequence,
            "a sequence number is used once"
        );
        self.last_sequence = sequence;
        self.step.changes.push(Change::SequenceSaved(sequence));
        MessageId::derive(&self.keys.signing, sequence)
    }
}
