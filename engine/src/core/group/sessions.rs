//! Decides which relays the device reads, and follows its sessions with them.
//!
//! Outgoing messages wait until the inboxes have been [read](self::catch_up). The rules are in
//! `docs/wire/sessions.md`.

use sealpost_protocol::key::NoisePublic;

use self::absence::Absence;
use self::catch_up::{CatchUp, InboxState, Receiving};
use self::connections::{Connections, RelayConnection, Source};
use super::context::Context;
use super::event::Event;
use super::inbox;
use super::issue::DeliveryIssue;
use super::relays::Relays;
use super::relays::relay_list::{RelayRole, RelayRoute};
use super::step::{Change, PushOutcome, SessionId};
use crate::core::status::{ConnectFailure, Connection, Phase};

mod absence;
pub(crate) mod catch_up;
mod connections;
pub(crate) mod run_marker;

pub(in crate::core) struct Sessions {
    receiving: Receiving,
    sends_without_handler: bool,
    connections: Connections,
    /// The combined state of `connections` in the last `ConnectionChanged` event.
    connection: Connection,
    absence: Absence,
    /// Whether the program is about to exit.
    is_closing: bool,
}

/// Inputs.
impl Sessions {
    pub(crate) fn restore(seen_ms: Option<u64>) -> Self {
        Self {
            receiving: Receiving::default(),
            sends_without_handler: false,
            connections: Connections::default(),
            connection: Connection::Disconnected(None),
            absence: Absence::restore(seen_ms),
            is_closing: false,
        }
    }

    /// Adopts the choices that the shell made for the machine that this one replaces.
    pub(crate) fn take_over(&mut self, cx: &Context, relays: &Relays, last: &Self) {
        self.receiving = last.receiving;
        self.sends_without_handler = last.sends_without_handler;
        self.update_sources(cx, relays);
    }

    pub(crate) fn wipe(&mut self) {
        self.absence = Absence::default();
    }

    pub(crate) const fn set_receiving(&mut self, receiving: Receiving) {
        self.receiving = receiving;
    }

    pub(crate) const fn allow_sending_without_handler(&mut self) {
        self.sends_without_handler = true;
    }

    pub(crate) const fn handle_closing(&mut self) {
        self.is_closing = true;
    }

    /// Makes an on-demand member start receiving, because it must read its inbox before it sends.
    pub(crate) fn handle_demand(&mut self, cx: &Context) {
        if self.receiving == Receiving::OnDemand && cx.is_member() {
            self.receiving = Receiving::ForSending;
        }
    }

    pub(crate) fn handle_started(
        &mut self,
        cx: &mut Context,
        relays: &Relays,
        relay: NoisePublic,
        session: SessionId,
    ) {
        cx.inbox.start_session(relay, session);
        let state = self.connections.entry(relay);
        state.catch_up.handle_session_started(session);
        (state.session, state.silent_since_ms) = (Some(session), None);
        // The relay is evidently reachable.
        cx.outbox.clear_backoff_on(|lane| lane == relay);
        self.absence.begin();
        self.set_connection(cx, relays, relay, Connection::Connected);
    }

    pub(crate) fn handle_delivery(&mut self, relay: NoisePublic) {
        self.connections.entry(relay).silent_since_ms = None;
    }

    pub(crate) fn handle_drained(&mut self, cx: &Context, session: SessionId) {
        if let Some(relay) = cx.inbox.relay_of(session) {
            let state = self.connections.entry(relay);
            state.catch_up.handle_drained(session);
        }
    }

    pub(crate) fn handle_ended(
        &mut self,
        cx: &mut Context,
        relays: &Relays,
        session: SessionId,
        connection: Connection,
    ) {
        cx.inbox.end_session(session);
        if let Some(relay) = self.connections.relay_of(session) {
            self.handle_no_session(cx, relays, relay, connection);
        }
    }

    pub(crate) fn handle_no_session(
        &mut self,
        cx: &mut Context,
        relays: &Relays,
        relay: NoisePublic,
        connection: Connection,
    ) {
        // The check of a relay's former address can finish after a session at its new one started.
        if !cx.inbox.is_connected_to(relay) {
            let state = self.connections.entry(relay);
            state.catch_up.handle_no_session(connection);
            self.set_connection(cx, relays, relay, connection);
        }
    }

    /// Starts catching up on a relay again, because it is now dialled at another address.
    pub(crate) fn handle_moved(&mut self, relay: NoisePublic) {
        let state = self.connections.entry(relay);
        (state.catch_up, state.silent_since_ms) = (CatchUp::default(), None);
    }

    /// Starts catching up on all relays again, because the sessions may have missed blobs.
    pub(crate) fn handle_stale(&mut self) {
        self.connections
            .change_all(|catch_up| *catch_up = CatchUp::default());
    }

    pub(crate) fn handle_connect_timeout(&mut self) {
        let failure = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
        self.connections.change_all(|catch_up| {
            if catch_up.state() == InboxState::Connecting {
                catch_up.handle_no_session(failure);
            }
        });
    }

    pub(crate) fn handle_reconnect(&mut self) {
        // While one relay works, messages needn't wait for the others to fail once more.
        if self.connections.inbox_state() == InboxState::Offline {
            self.connections.change_all(CatchUp::handle_reconnect);
        }
    }

    /// Updates the connection state when a push shows whether the only relay supports our version.
    /// With several relays, each one's Receive Session reports that.
    pub(crate) fn handle_push(&mut self, cx: &mut Context, relays: &Relays, outcome: PushOutcome) {
        let [RelayRoute { key: relay, .. }] = *relays.routes() else {
            return;
        };
        let was_refused = matches!(self.connection, Connection::RelayVersionUnsupported { .. });
        let connection = match outcome {
            PushOutcome::VersionUnsupported { min, max } => {
                Connection::RelayVersionUnsupported { min, max }
            }
            PushOutcome::Unanswered => return,
            _ if !was_refused => return,
            _ if cx.inbox.is_connected_to(relay) => Connection::Connected,
            _ => Connection::Disconnected(None),
        };
        self.set_connection(cx, relays, relay, connection);
    }

    fn set_connection(
        &mut self,
        cx: &mut Context,
        relays: &Relays,
        relay: NoisePublic,
        connection: Connection,
    ) {
        self.connections.entry(relay).connection = connection;
        self.update_sources(cx, relays);
        self.report(cx);
    }
}

/// The work of a drain.
impl Sessions {
    /// Records the time of contact with the relay, and raises `AwayTooLong` after a long absence.
    pub(crate) fn check_absence(&mut self, cx: &mut Context, now_ms: u64) {
        if !cx.is_member() || self.connection != Connection::Connected {
            return;
        }
        let check = self.absence.check(now_ms);
        if check.should_save {
            cx.save(Change::SeenSaved(now_ms));
        }
        if let Some(since_ms) = check.since_ms {
            let issue = DeliveryIssue::AwayTooLong { since_ms };
            inbox::raise(issue, now_ms, &mut cx.step);
        }
    }

    /// Updates which relays are read, and how far.
    pub(crate) fn advance(&mut self, cx: &mut Context, relays: &Relays, now_ms: u64) {
        if cx.outbox.has_waiting() {
            self.handle_demand(cx);
        }
        self.update_sources(cx, relays);
        self.connections.advance(&cx.inbox, now_ms);
        // A relay that was only being read to the end must stop being a source before the shell
        // closes its session. Otherwise it would count as unread, and be dialled again.
        self.update_sources(cx, relays);
        self.report(cx);
    }

    /// Derives from the routes which relays the device reads.
    pub(crate) fn update_sources(&mut self, cx: &Context, relays: &Relays) {
        let read = relays
            .routes()
            .iter()
            .filter(|of| self.is_source(cx, relays, of));
        let mut sources = Vec::from_iter(read.map(|route| Source {
            relay: route.key,
            counts: !route.is_own || route.is_home || cx.outbox.is_heard_on(route.key),
        }));
        // Front ends explain a failure with the configured address, so report that relay's.
        sources.sort_by_key(|source| Some(source.relay) != relays.home());
        let initial = if self.wants_session(cx) {
            Connection::Connecting
        } else {
            Connection::Disconnected(None)
        };
        self.connections.set_sources(sources, initial, &cx.inbox);
    }

    /// Emits `ConnectionChanged` if the combined state has changed.
    fn report(&mut self, cx: &mut Context) {
        let connection = self.connections.connection();
        if self.connection != connection {
            self.connection = connection;
            cx.emit(Event::ConnectionChanged(connection));
        }
    }
}

/// Queries.
impl Sessions {
    pub(crate) const fn receiving(&self) -> Receiving {
        self.receiving
    }

    pub(crate) const fn is_closing(&self) -> bool {
        self.is_closing
    }

    pub(crate) const fn connection(&self) -> Connection {
        self.connection
    }

    pub(crate) fn connection_to(&self, relay: NoisePublic) -> Connection {
        let state = self.connections.get(relay);
        state.map_or(Connection::Disconnected(None), |state| state.connection)
    }

    /// Whether the relay is read or being dialled, and the last attempt hasn't failed.
    pub(crate) fn may_connect_to(&self, relay: NoisePublic) -> bool {
        let state = self.connections.get(relay);
        state.is_some_and(|state| state.catch_up.state() != InboxState::Offline)
    }

    /// Whether the blobs that were waiting on the relay have been read, so that any other is new.
    pub(crate) fn has_caught_up_on(&self, relay: NoisePublic) -> bool {
        let state = self.connections.get(relay);
        state.is_some_and(|state| state.catch_up.state() == InboxState::Current)
    }

    /// Whether a session is up with a relay that other members use too.
    pub(crate) fn is_online(&self, cx: &Context) -> bool {
        let mut sources = self.connections.sources().iter();
        sources.any(|source| source.counts && cx.inbox.is_connected_to(source.relay))
    }

    pub(crate) fn failure(&self) -> Option<ConnectFailure> {
        self.connections.failure()
    }

    pub(crate) fn inbox_state(&self) -> InboxState {
        self.connections.inbox_state()
    }

    /// Whether `Sync` messages wait until the inbox is read.
    pub(crate) fn awaits_inbox(&self, cx: &Context) -> bool {
        self.reads_before_sending(cx) && cx.is_member() && !self.connections.allows_sending()
    }

    pub(crate) const fn reads_before_sending(&self, cx: &Context) -> bool {
        cx.inbox.has_handler() || !self.sends_without_handler
    }

    pub(crate) const fn wants_session(&self, cx: &Context) -> bool {
        let is_wanted = !matches!(self.receiving, Receiving::OnDemand);
        (cx.inbox.has_handler() && is_wanted) || matches!(cx.phase(), Phase::Ending(_))
    }

    pub(crate) fn listens_on(&self, cx: &Context, relays: &Relays, relay: NoisePublic) -> bool {
        let is_source = |route| self.is_source(cx, relays, route);
        self.wants_session(cx) && relays.route(relay).is_some_and(is_source)
    }

    /// The relays whose inboxes the device reads whenever it receives.
    pub(crate) fn sources(&self) -> impl ExactSizeIterator<Item = NoisePublic> {
        self.connections.sources().iter().map(|source| source.relay)
    }

    pub(crate) fn next_wakeup(&self) -> Option<u64> {
        self.connections.next_wakeup()
    }

    fn is_source(&self, cx: &Context, relays: &Relays, route: &RelayRoute) -> bool {
        let is_read = || self.sources().any(|relay| relay == route.key);
        // Catching up is finished even if the relay is no longer needed, as it may hold a removal.
        let is_fetching = || {
            let state = self.connections.get(route.key);
            state.is_some_and(RelayConnection::is_pending)
        };
        route.address.is_some()
            && match route.role {
                RelayRole::Active => true,
                // Catching up on one more relay would hold back the last pushes.
                RelayRole::Fallback if self.is_closing => is_read(),
                RelayRole::Fallback => {
                    // A member can lose its other relays at any time, and then writes here.
                    !relays.has_lapsed(route.key)
                        || relays.wants_fallback(cx)
                        || cx.outbox.needs(route.key)
                        || (is_read() && is_fetching())
                }
                RelayRole::Dropped => false,
            }
    }
}
