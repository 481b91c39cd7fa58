//! The shell's reports about its sessions and pushes, and what it should connect to.

use std::collections::BTreeSet;

use rand_core::CryptoRng;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{NoisePublic, SigningPublic};

use super::Device;
use crate::core::group::sessions::catch_up::{InboxState, Receiving};
use crate::core::group::sessions::run_marker::{OwnRuns, RunMarker};
use crate::core::group::step::{PushId, PushOutcome, SessionId};
use crate::core::status::{ConnectFailure, Connection, Phase};

/// Receive Sessions.
impl Device {
    /// Sets when the device reads its inbox.
    pub(crate) fn handle_receiving(&mut self, receiving: Receiving) {
        // A session opened only for sending skipped the check for a copied profile, so run it now.
        if self.receives_for_sending() && self.sessions.is_online(&self.cx) {
            self.handle_look_for_copy();
        }
        self.sessions.set_receiving(receiving);
    }

    /// Lets the device send without reading its inbox for as long as it has no handler.
    pub(crate) const fn allow_sending_without_handler(&mut self) {
        self.sessions.allow_sending_without_handler();
    }

    /// Clears every backoff, because the user has asked to reconnect now.
    pub(crate) fn handle_reconnect(&mut self) {
        self.sessions.handle_reconnect();
        self.cx.outbox.clear_backoff();
    }

    /// Reports the state of the connection to `relay` while no session is up.
    pub(crate) fn handle_connection(&mut self, relay: NoisePublic, connection: Connection) {
        self.sessions
            .handle_no_session(&mut self.cx, &self.relays, relay, connection);
    }

    /// Reports a new Receive Session with `relay`, and so clears that relay's backoffs. The session
    /// replaces the relay's earlier one, and its id must be unique across all relays.
    pub(crate) fn handle_session_started(&mut self, relay: NoisePublic, session: SessionId) {
        self.sessions
            .handle_started(&mut self.cx, &self.relays, relay, session);
        self.forget_ended_sessions();
    }

    /// Reports that the relay has delivered every blob that it held when `session` started.
    pub(crate) fn handle_inbox_drained(&mut self, session: SessionId) {
        self.sessions.handle_drained(&self.cx, session);
    }

    /// Reports the end of a Receive Session. `connection` is the resulting state for its relay.
    pub(crate) fn handle_session_ended(&mut self, session: SessionId, connection: Connection) {
        self.sessions
            .handle_ended(&mut self.cx, &self.relays, session, connection);
        self.forget_ended_sessions();
    }

    /// Reports that the program is about to exit. From now on, unconfirmed copies and their queries
    /// go to all reachable relays at once. The shell then drains until its pushes are answered.
    pub(crate) fn handle_closing(&mut self, now_ms: u64) {
        self.sessions.handle_closing();
        self.relays.route_copies(&mut self.cx, true, now_ms);
    }

    /// Makes an on-demand member start receiving, because it must read its inbox before it sends.
    pub(crate) fn handle_demand(&mut self) {
        self.sessions.handle_demand(&self.cx);
    }

    /// Restarts catching up, because the sessions may have missed blobs, as during a sleep.
    pub(crate) fn handle_session_stale(&mut self) {
        self.sessions.handle_stale();
    }

    /// Marks the relays as offline after a caller timed out, so that later callers don't wait too.
    pub(crate) fn handle_connect_timeout(&mut self) {
        self.sessions.handle_connect_timeout();
    }

    /// Forgets the blobs that ended sessions left unacknowledged. New sessions deliver them again.
    fn forget_ended_sessions(&mut self) {
        let inbox = &self.cx.inbox;
        self.held.retain_sessions(|session| inbox.is_up(session));
        self.deferred.forget_ended_sessions(inbox);
    }
}

/// Pushes.
impl Device {
    /// Reports the result of one push of an [`Effect::Push`](crate::core::group::step::Effect::Push).
    pub(crate) fn handle_push_outcome(
        &mut self,
        push: PushId,
        outcome: PushOutcome,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let cx = &mut self.cx;
        self.sessions.handle_push(cx, &self.relays, outcome);
        if self.exchanges.continues_split(cx, push, outcome) {
            return cx.outbox.handle_skipped(push);
        }
        let had_join_request =
            cx.phase() == Phase::PendingJoin && cx.outbox.pair_in_flight().is_some();
        cx.outbox
            .handle_outcome(push, outcome, now_ms, rng, &mut cx.step);
        if had_join_request
            && cx.outbox.pair_in_flight().is_none()
            && outcome != PushOutcome::Stored
        {
            self.joining.handle_rejected_push(cx);
        }
    }

    /// Reports that a refused push was retried in an extension session and rejected again. Call
    /// this instead of [`Device::handle_push_outcome`].
    pub(crate) fn handle_push_rejection(
        &mut self,
        push: PushId,
        rejection: Rejection,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let copy = self.cx.outbox.copy_of(push);
        self.handle_push_outcome(push, PushOutcome::Refused(rejection.refusal()), now_ms, rng);
        if let Some(copy) = copy {
            self.cx.outbox.refine_rejection(&copy, rejection);
        }
    }

    /// Reports that a push wasn't answered because an earlier one of its batch wasn't stored.
    pub(crate) fn handle_push_skipped(&mut self, push: PushId) {
        self.cx.outbox.handle_skipped(push);
    }

    /// Reports whether a relay takes ordered batches. Until then, it gets one copy at a time.
    pub(crate) fn handle_batch_support(&mut self, relay: NoisePublic, is_supported: bool) {
        self.cx.outbox.set_batching(relay, is_supported);
    }

    /// How many pushes outside the outbox, such as receipts, the relay hasn't answered.
    #[must_use]
    pub(crate) const fn untracked_pushes(&self) -> usize {
        self.cx.outbox.untracked_pushes()
    }

    /// Whether so many copies are queued for `relay` that the shell should ask it about batches.
    #[must_use]
    pub(crate) fn has_backlog(&self, relay: NoisePublic) -> bool {
        self.cx.outbox.has_backlog(relay)
    }
}

/// Detecting a copied profile.
impl Device {
    /// Sets the [`RunMarker`]s of this run and of earlier runs on this store. Call it before
    /// sending.
    pub(crate) fn handle_runs(&mut self, current: RunMarker, known: BTreeSet<RunMarker>) {
        self.runs = OwnRuns::new(current, known, self.cx.identity.last_sequence());
    }

    /// Schedules a push of the [`RunMarker`] to this device's own inbox, to detect a copied
    /// profile.
    pub(crate) const fn handle_look_for_copy(&mut self) {
        self.runs.schedule_send();
    }

    /// Like [`Device::handle_look_for_copy`], for one relay.
    pub(crate) fn handle_look_for_copy_on(&mut self, relay: NoisePublic) {
        self.runs.schedule_send_on(relay);
    }

    /// Returns how many times this run's marker has made the round trip through the relay.
    #[must_use]
    pub(crate) const fn own_returns(&self) -> u64 {
        self.runs.returns()
    }
}

/// The state of the connections.
impl Device {
    /// Returns the state of the connection to the relay. Of several relays, one connected is
    /// enough, but this device's own counts only if it is home or a member answers there.
    #[must_use]
    pub(crate) const fn connection(&self) -> Connection {
        self.sessions.connection()
    }

    /// Returns the state of the connection to one relay.
    #[must_use]
    pub(crate) fn relay_connection(&self, relay: NoisePublic) -> Connection {
        self.sessions.connection_to(relay)
    }

    /// Returns the relay of a session that is up.
    #[must_use]
    pub(crate) fn relay_of(&self, session: SessionId) -> Option<NoisePublic> {
        self.cx.inbox.relay_of(session)
    }

    /// Returns whether the shell should keep a Receive Session open. That requires a message
    /// handler, except while the group is ending.
    #[must_use]
    pub(crate) const fn wants_receive_session(&self) -> bool {
        self.sessions.wants_session(&self.cx)
    }

    /// Returns whether the shell should keep a Receive Session open with `relay`.
    #[must_use]
    pub(crate) fn listens_on(&self, relay: NoisePublic) -> bool {
        self.sessions.listens_on(&self.cx, &self.relays, relay)
    }

    /// The number of unprocessed blobs.
    #[must_use]
    pub(crate) fn inbox_waiting(&self) -> usize {
        self.cx.inbox.waiting()
    }

    /// Whether a member was heard on `relay` within about an hour, and hasn't fallen silent since.
    #[must_use]
    pub(crate) fn is_answering_on(&self, relay: NoisePublic) -> bool {
        self.cx.outbox.is_heard_on(relay)
    }

    /// Returns the relay on which a member was last heard since this machine started.
    #[must_use]
    pub(crate) fn last_heard_on(&self, member: &SigningPublic) -> Option<NoisePublic> {
        let member = self.cx.members.get(member)?;
        self.cx.outbox.heard_on(&member.keys.noise)
    }

    /// Whether `relay` is owed a copy, may bring an answer, or is where a member is reached.
    #[must_use]
    pub(crate) fn needs_relay(&self, relay: NoisePublic) -> bool {
        self.cx.outbox.needs(relay)
    }

    pub(crate) fn is_connected_to(&self, relay: NoisePublic) -> bool {
        self.cx.inbox.is_connected_to(relay)
    }

    /// Whether the device reads this relay's inbox whenever it receives.
    pub(crate) fn reads_from(&self, relay: NoisePublic) -> bool {
        self.sessions.sources().any(|source| source == relay)
    }

    /// Like [`Device::inbox_waiting`], for one relay.
    pub(crate) fn inbox_waiting_on(&self, relay: NoisePublic) -> usize {
        self.cx.inbox.waiting_on(relay)
    }

    pub(crate) fn inbox_state(&self) -> InboxState {
        self.sessions.inbox_state()
    }

    /// Whether the device is reading its inbox only because it has something to send.
    pub(crate) fn receives_for_sending(&self) -> bool {
        self.sessions.receiving() == Receiving::ForSending
    }

    /// Whether copies wait in the outbox while the inbox is still to be read.
    pub(crate) fn has_held_copies(&self) -> bool {
        self.sessions.awaits_inbox(&self.cx) && self.cx.outbox.has_waiting()
    }

    /// Returns the connection failure that keeps the waiting copies from being pushed at all.
    pub(crate) fn catch_up_failure(&self) -> Option<ConnectFailure> {
        let lacks_relay = self.relay_routes().is_empty() && self.cx.outbox.has_waiting();
        self.sessions
            .failure()
            .filter(|_| lacks_relay || self.has_held_copies())
    }
}
