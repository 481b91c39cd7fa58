//! The state of a device's connection to each relay, and the combined state that it reports.
//!
//! Any relay may hold a removal, so a device reads all that it can reach before it sends. But a
//! relay that is absent or silent must not stop the group, so once one inbox is read, the wait for
//! the others is bounded. With one relay, the combined state is that relay's. The rules are in
//! `docs/wire/sessions.md`.

use std::collections::BTreeMap;

use sealpost_protocol::key::NoisePublic;

use super::catch_up::{CatchUp, InboxState};
use crate::core::group::inbox::Inbox;
use crate::core::group::step::SessionId;
use crate::core::status::{ConnectFailure, Connection};
use crate::core::timing::{CATCH_UP_MS_MAX, CONNECTING_RELAY_WAIT_MS, SILENT_RELAY_WAIT_MS};

/// A relay whose inbox the device reads.
#[derive(Clone, Copy)]
pub(super) struct Source {
    pub(super) relay: NoisePublic,
    /// Whether a session with it shows that the device is online. That isn't so for the device's
    /// own relay, which is always up, unless other members use it.
    pub(super) counts: bool,
}

/// The state of the connection to one relay.
pub(super) struct RelayConnection {
    pub(super) connection: Connection,
    pub(super) catch_up: CatchUp,
    /// The session that started last. The inbox forgets a session that it asks to restart.
    pub(super) session: Option<SessionId>,
    /// Since when the relay has made no progress although another relay's inbox is read.
    pub(super) silent_since_ms: Option<u64>,
}

impl Default for RelayConnection {
    fn default() -> Self {
        Self {
            connection: Connection::Disconnected(None),
            catch_up: CatchUp::default(),
            session: None,
            silent_since_ms: None,
        }
    }
}

impl RelayConnection {
    /// Whether the relay has neither been read nor failed yet.
    pub(super) const fn is_pending(&self) -> bool {
        matches!(
            self.catch_up.state(),
            InboxState::Connecting | InboxState::Fetching
        )
    }
}

/// The connections to all relays.
#[derive(Default)]
pub(super) struct Connections {
    relays: BTreeMap<NoisePublic, RelayConnection>,
    /// The relays that the device reads. If none is connected, the first one's failure is reported.
    sources: Vec<Source>,
    /// Since when some relay's inbox has been read while another one's is awaited.
    waiting_since_ms: Option<u64>,
    /// The time of the last [`Self::advance`].
    now_ms: u64,
}

/// Inputs.
impl Connections {
    /// Sets the relays that the device reads, of which new ones start in the state `initial`.
    /// Other relays are forgotten once their sessions have ended.
    pub(super) fn set_sources(&mut self, sources: Vec<Source>, initial: Connection, inbox: &Inbox) {
        self.relays.retain(|relay, _| {
            sources.iter().any(|source| source.relay == *relay)
                || inbox.session_on(*relay).is_some()
        });
        for source in &sources {
            self.relays.entry(source.relay).or_insert(RelayConnection {
                connection: initial,
                ..RelayConnection::default()
            });
        }
        self.sources = sources;
    }

    pub(super) fn entry(&mut self, relay: NoisePublic) -> &mut RelayConnection {
        self.relays.entry(relay).or_default()
    }

    /// Applies `change` to every relay's progress, and starts the bounded waits again.
    pub(super) fn change_all(&mut self, change: impl Fn(&mut CatchUp)) {
        self.waiting_since_ms = None;
        for state in self.relays.values_mut() {
            change(&mut state.catch_up);
            state.silent_since_ms = None;
        }
    }

    /// Updates every relay's progress, and the timers of those that lag behind.
    pub(super) fn advance(&mut self, inbox: &Inbox, now_ms: u64) {
        self.now_ms = now_ms;
        for (relay, state) in &mut self.relays {
            match inbox.session_on(*relay) {
                Some(_) => state.catch_up.advance(inbox.waiting_on(*relay), now_ms),
                // A session that is being restarted has dropped its blobs without handling them.
                None => state.catch_up.handle_no_session(Connection::Connecting),
            }
        }
        // A clock that was set back must not extend a wait.
        let start = |since_ms: Option<u64>| since_ms.map_or(now_ms, |at_ms| at_ms.min(now_ms));
        let is_any_read = self.is_any_read();
        for (relay, state) in &mut self.relays {
            let is_silent = is_any_read && state.is_pending() && inbox.waiting_on(*relay) == 0;
            state.silent_since_ms = is_silent.then(|| start(state.silent_since_ms));
        }
        let is_waiting = is_any_read && self.is_any_awaited();
        self.waiting_since_ms = is_waiting.then(|| start(self.waiting_since_ms));
    }
}

/// Queries.
impl Connections {
    pub(super) fn get(&self, relay: NoisePublic) -> Option<&RelayConnection> {
        self.relays.get(&relay)
    }

    /// Returns the relay on which `session` is the latest, even if it has ended.
    pub(super) fn relay_of(&self, session: SessionId) -> Option<NoisePublic> {
        let mut relays = self.relays.iter();
        relays.find_map(|(relay, state)| (state.session == Some(session)).then_some(*relay))
    }

    pub(super) fn sources(&self) -> &[Source] {
        &self.sources
    }

    /// Returns the combined connection state.
    pub(super) fn connection(&self) -> Connection {
        if self
            .counted()
            .any(|state| state.connection == Connection::Connected)
        {
            return Connection::Connected;
        }
        let Some(first) = self.counted().next() else {
            // At most the device's own relay is left, and no member has answered there.
            return Connection::Disconnected(self.failure());
        };
        let may_yet_connect = self.all().any(|state| self.is_awaited(state));
        if first.catch_up.state() == InboxState::Offline && may_yet_connect {
            Connection::Connecting
        } else {
            first.connection
        }
    }

    /// Returns the combined progress of reading the inboxes.
    pub(super) fn inbox_state(&self) -> InboxState {
        let is_any = |wanted| self.all().any(|state| state.catch_up.state() == wanted);
        if !self.is_any_read() {
            let mut pending = [InboxState::Fetching, InboxState::Connecting].into_iter();
            pending
                .find(|state| is_any(*state))
                .unwrap_or(InboxState::Offline)
        } else if !self.allows_sending() {
            InboxState::Fetching
        } else if self.is_any_awaited() || is_any(InboxState::Overdue) {
            InboxState::Overdue
        } else if self.is_counted_read() {
            InboxState::Current
        } else {
            InboxState::Offline
        }
    }

    /// Whether some inbox has been read, and no other is worth waiting for.
    pub(super) fn allows_sending(&self) -> bool {
        let is_overdue = self
            .overdue_at_ms()
            .is_some_and(|at_ms| at_ms <= self.now_ms);
        self.is_any_read() && (is_overdue || !self.is_any_awaited())
    }

    /// Returns why the device is offline, if it is.
    pub(super) fn failure(&self) -> Option<ConnectFailure> {
        match self.counted().next() {
            _ if self.inbox_state() != InboxState::Offline => None,
            Some(first) => first.catch_up.failure(),
            None if self.sources.is_empty() => Some(ConnectFailure::NoRelay),
            None => Some(ConnectFailure::NoAnswer),
        }
    }

    /// Returns when the next wait ends.
    pub(super) fn next_wakeup(&self) -> Option<u64> {
        let waits = self.all().filter_map(|state| self.awaited_until_ms(state));
        let waits = waits
            .chain(self.overdue_at_ms())
            .filter(|at_ms| *at_ms > self.now_ms);
        let fetches = self.all().filter_map(|state| state.catch_up.next_wakeup());
        waits.chain(fetches).min()
    }

    fn all(&self) -> impl Iterator<Item = &RelayConnection> {
        self.sources
            .iter()
            .filter_map(|source| self.get(source.relay))
    }

    fn counted(&self) -> impl Iterator<Item = &RelayConnection> {
        let counted = self.sources.iter().filter(|source| source.counts);
        counted.filter_map(|source| self.get(source.relay))
    }

    fn is_any_read(&self) -> bool {
        self.all().any(|state| state.catch_up.allows_sending())
    }

    fn is_counted_read(&self) -> bool {
        self.counted().any(|state| state.catch_up.allows_sending())
    }

    fn is_any_awaited(&self) -> bool {
        self.all().any(|state| self.is_awaited(state))
    }

    fn is_awaited(&self, state: &RelayConnection) -> bool {
        state.is_pending()
            && self
                .awaited_until_ms(state)
                .is_none_or(|at_ms| at_ms > self.now_ms)
    }

    fn awaited_until_ms(&self, state: &RelayConnection) -> Option<u64> {
        let since_ms = state.silent_since_ms?;
        let wait_ms = match state.catch_up.state() {
            InboxState::Connecting if self.is_counted_read() => CONNECTING_RELAY_WAIT_MS,
            _ => SILENT_RELAY_WAIT_MS,
        };
        Some(since_ms.saturating_add(wait_ms))
    }

    /// Relays that take turns to reconnect would otherwise keep the device waiting for ever.
    fn overdue_at_ms(&self) -> Option<u64> {
        Some(self.waiting_since_ms?.saturating_add(CATCH_UP_MS_MAX))
    }
}
