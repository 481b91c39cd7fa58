//! Decides which relays the device reads, and follows its sessions with them.
//!
//! [`crate::core::connections`] combines their states. The rules are in `docs/wire/sessions.md`.

use rand_core::CryptoRngCore;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;

use super::Device;
use crate::core::catch_up::{CatchUp, InboxState, Receiving, RelaySlot};
use crate::core::connections::{RelayConnection, Source};
use crate::core::event::Event;
use crate::core::relay_list::{RelayRole, RelayRoute};
use crate::core::status::{Connection, Phase};
use crate::core::step::{PushOutcome, SessionId};

/// The shell's reports.
impl Device {
    /// Clears every backoff, because the user has asked to reconnect now.
    pub fn handle_reconnect(&mut self) {
        // While one relay works, messages needn't wait for the others to fail once more.
        if self.connections.inbox_state() == InboxState::Offline {
            self.connections.change_all(CatchUp::handle_reconnect);
        }
        self.outbox.clear_backoff();
    }

    /// Reports the state of the connection to the configured relay while no session is up. See
    /// [`Device::handle_session_started`].
    pub fn handle_connection(&mut self, connection: Connection) {
        self.handle_no_session(self.home_slot(), connection);
    }

    /// Like [`Device::handle_connection`], for any relay.
    pub fn handle_connection_on(&mut self, relay: NoisePublic, connection: Connection) {
        self.handle_no_session(self.slot_of(relay), connection);
    }

    /// Reports a new Receive Session with the configured relay. That relay is evidently reachable,
    /// so its backoffs are cleared.
    pub fn handle_session_started(&mut self, session: SessionId) {
        self.handle_new_session(self.home_slot(), session);
    }

    /// Like [`Device::handle_session_started`], for any relay. The session replaces that relay's
    /// earlier one, and its id must be unique across all relays.
    pub fn handle_session_started_on(&mut self, relay: NoisePublic, session: SessionId) {
        self.handle_new_session(self.slot_of(relay), session);
    }

    /// Reports the end of a Receive Session. `connection` is the resulting state for its relay.
    pub fn handle_session_ended(&mut self, session: SessionId, connection: Connection) {
        self.inbox.end_session(session);
        self.forget_ended_sessions();
        let relay = self.connections.relay_of(session).flatten();
        if self.inbox.session_on(relay).is_none() {
            self.handle_no_session(relay, connection);
        }
    }

    pub(crate) fn handle_no_session(&mut self, relay: RelaySlot, connection: Connection) {
        // The check of a relay's former address can finish after a session at its new one started.
        if relay.is_some() && self.inbox.session_on(relay).is_some() {
            return;
        }
        self.connections
            .entry(relay)
            .catch_up
            .handle_no_session(connection);
        self.set_connection(relay, connection);
    }

    pub(crate) fn handle_new_session(&mut self, relay: RelaySlot, session: SessionId) {
        self.inbox.start_session(relay, session);
        self.forget_ended_sessions();
        let state = self.connections.entry(relay);
        state.catch_up.handle_session_started(session);
        (state.session, state.silent_since_ms) = (Some(session), None);
        match relay {
            Some(relay) => self.note_relay_up(relay),
            None => self.outbox.clear_backoff(),
        }
        self.absence.begin();
        self.set_connection(relay, Connection::Connected);
    }

    /// Like [`Device::handle_home`]. If the shell has to dial another address, nothing is sent
    /// before the inbox there is read.
    pub(crate) fn handle_home_moved(&mut self, home: &RelayAddress) {
        let key = *home.public_key();
        let address = |device: &Self| device.relay_route(key)?.address.clone();
        let before = address(self);
        self.handle_home(Some(home));
        self.update_sources();
        if address(self) != before {
            let state = self.connections.entry(self.slot_of(key));
            (state.catch_up, state.silent_since_ms) = (CatchUp::default(), None);
        }
    }

    /// Like [`Device::handle_look_for_copy`], for one relay.
    pub(crate) fn handle_look_for_copy_on(&mut self, relay: RelaySlot) {
        self.runs.schedule_send_on(relay);
    }
}

/// Queries about individual relays.
impl Device {
    /// Returns the state of the connection to one relay.
    #[must_use]
    pub fn relay_connection(&self, relay: NoisePublic) -> Connection {
        let state = self.connections.get(self.slot_of(relay));
        state.map_or(Connection::Disconnected(None), |state| state.connection)
    }

    /// Returns the relay of a session that is up, if the device uses several relays.
    #[must_use]
    pub fn relay_of(&self, session: SessionId) -> Option<NoisePublic> {
        self.inbox.relay_of(session).flatten()
    }

    /// Returns whether the shell should keep a Receive Session open with `relay`.
    #[must_use]
    pub fn listens_on(&self, relay: NoisePublic) -> bool {
        self.wants_receive_session()
            && self
                .relay_route(relay)
                .is_some_and(|route| self.is_source(route))
    }

    /// The relays that get sessions under their own keys. A plain device has none.
    pub(crate) fn session_routes(&self) -> &[RelayRoute] {
        if self.uses_several_relays() {
            self.relay_routes()
        } else {
            &[]
        }
    }

    pub(crate) fn home_slot(&self) -> RelaySlot {
        self.slot_of(self.home()?)
    }

    pub(crate) fn is_connected_to(&self, relay: RelaySlot) -> bool {
        self.inbox.session_on(relay).is_some()
    }

    /// Whether the device reads this relay's inbox whenever it receives.
    pub(crate) fn reads_from(&self, relay: RelaySlot) -> bool {
        self.connections
            .sources()
            .iter()
            .any(|source| source.relay == relay)
    }

    /// Like [`Device::inbox_waiting`], for one relay.
    pub(crate) fn inbox_waiting_on(&self, relay: RelaySlot) -> usize {
        self.inbox.waiting_on(relay)
    }

    /// Whether a session is up with a relay that other members use too.
    pub(super) fn is_online(&self) -> bool {
        let mut sources = self.connections.sources().iter();
        sources.any(|source| source.counts && self.is_connected_to(source.relay))
    }

    fn slot_of(&self, relay: NoisePublic) -> RelaySlot {
        self.uses_several_relays().then_some(relay)
    }

    /// Whether the device has begun to catch up on `relay`. It finishes that even if it no longer
    /// needs the relay, which may hold a removal.
    fn is_fetching_from(&self, relay: NoisePublic) -> bool {
        self.receiving != Receiving::Untracked
            && self.reads_from(Some(relay))
            && self
                .connections
                .get(Some(relay))
                .is_some_and(RelayConnection::is_pending)
    }

    fn is_source(&self, route: &RelayRoute) -> bool {
        route.address.is_some()
            && match route.role {
                RelayRole::Active => true,
                // Catching up on one more relay would hold back the last pushes.
                RelayRole::Fallback if self.is_closing => self.reads_from(Some(route.key)),
                RelayRole::Fallback => {
                    // A member can lose its other relays at any time, and then writes here.
                    !self.has_lapsed(route.key)
                        || self.wants_fallback()
                        || self.needs_relay(route.key)
                        || self.is_fetching_from(route.key)
                }
                RelayRole::Dropped => false,
            }
    }
}

impl Device {
    /// Derives from the list of relays which ones the device reads.
    pub(super) fn update_sources(&mut self) {
        let routes = self.session_routes();
        let read = routes.iter().filter(|route| self.is_source(route));
        let mut sources = Vec::from_iter(read.map(|route| Source {
            relay: Some(route.key),
            counts: !route.is_own || route.is_home || self.is_answering_on(route.key),
        }));
        // Front ends explain a failure with the configured address, so report that relay's.
        sources.sort_by_key(|source| source.relay != self.home());
        if routes.is_empty() {
            sources.push(Source {
                relay: None,
                counts: true,
            });
        }
        let initial = if !routes.is_empty() && self.wants_receive_session() {
            Connection::Connecting
        } else {
            Connection::Disconnected(None)
        };
        self.connections.set_sources(sources, initial, &self.inbox);
    }

    /// Emits `ConnectionChanged` if the combined state has changed.
    pub(super) fn emit_connection(&mut self) {
        let connection = self.connections.connection();
        if self.connection != connection {
            self.connection = connection;
            self.emit(Event::ConnectionChanged(connection));
        }
    }

    /// Updates the connection state when a push shows whether the only relay supports our version.
    /// With several relays, each one's Receive Session reports that.
    pub(super) fn update_version_support(&mut self, outcome: PushOutcome) {
        if self.session_routes().len() > 1 {
            return;
        }
        let relay = self.home_slot();
        let was_refused = matches!(self.connection, Connection::RelayVersionUnsupported { .. });
        let connection = match outcome {
            PushOutcome::VersionUnsupported { min, max } => {
                Connection::RelayVersionUnsupported { min, max }
            }
            PushOutcome::Unanswered => return,
            _ if !was_refused => return,
            _ if self.is_connected_to(relay) => Connection::Connected,
            _ => Connection::Disconnected(None),
        };
        self.set_connection(relay, connection);
    }

    /// Pushes a marker that identifies this process to the device's own inboxes, where one is due.
    /// A process that receives another's marker can tell that the profile has been copied.
    pub(super) fn push_marker(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        if self.phase != Phase::Member {
            return;
        }
        let sources = self.connections.sources();
        let in_use = sources.iter().map(|source| source.relay);
        let in_use =
            in_use.filter(|relay| sources.len() == 1 || self.inbox.session_on(*relay).is_some());
        let Some((marker, relays)) = self.runs.take_due(in_use) else {
            return;
        };
        let (me, body) = (self.keys.noise, marker.to_body());
        for relay in relays {
            if let Some(sequence) = self.push_untracked_on(relay, me, &body, now_ms, rng) {
                self.runs.sent(relay, sequence);
            }
        }
    }

    fn set_connection(&mut self, relay: RelaySlot, connection: Connection) {
        self.connections.entry(relay).connection = connection;
        self.update_sources();
        self.emit_connection();
    }

    /// Forgets the blobs that ended sessions left unacknowledged. New sessions deliver them again.
    fn forget_ended_sessions(&mut self) {
        self.held
            .retain_sessions(|session| self.inbox.is_up(session));
        self.deferred
            .retain(|session, _| self.inbox.is_up(*session));
    }
}
