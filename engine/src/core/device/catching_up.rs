//! Holds outgoing messages until the inbox has been read. See [`crate::core::catch_up`].

use super::Device;
use crate::core::catch_up::{CatchUp, InboxState, Receiving};
use crate::core::status::{ConnectFailure, Connection, Phase};
use crate::core::step::SessionId;

impl Device {
    /// Sets the receive mode. The shell must then report to [`Self::handle_inbox_drained`].
    pub fn handle_receiving(&mut self, receiving: Receiving) {
        // A session opened only for sending skipped the check for a copied profile, so run it now.
        if self.receives_for_sending() && self.is_online() {
            self.handle_look_for_copy();
        }
        self.receiving = receiving;
    }

    /// Makes an on-demand member start receiving, because it must read its inbox before it sends.
    pub(crate) fn handle_demand(&mut self) {
        if self.receiving == Receiving::OnDemand && self.phase == Phase::Member {
            self.receiving = Receiving::ForSending;
        }
    }

    /// Reports that the relay has delivered every blob that it held when `session` started.
    pub fn handle_inbox_drained(&mut self, session: SessionId) {
        if let Some(relay) = self.inbox.relay_of(session) {
            self.connections
                .entry(relay)
                .catch_up
                .handle_drained(session);
        }
    }

    /// Restarts catching up, because the sessions may have missed blobs, as during a sleep.
    pub(crate) fn handle_session_stale(&mut self) {
        self.connections
            .change_all(|catch_up| *catch_up = CatchUp::default());
    }

    /// Marks the relays as offline after a caller timed out, so that later callers don't wait too.
    pub(crate) fn handle_connect_timeout(&mut self) {
        let failure = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
        self.connections.change_all(|catch_up| {
            if catch_up.state() == InboxState::Connecting {
                catch_up.handle_no_session(failure);
            }
        });
    }

    /// Whether the device is reading its inbox only because it has something to send.
    pub(crate) fn receives_for_sending(&self) -> bool {
        self.receiving == Receiving::ForSending
    }

    /// Whether copies wait in the outbox while the inbox is still to be read.
    pub(crate) fn has_held_copies(&self) -> bool {
        self.awaits_inbox() && self.outbox.has_waiting()
    }

    /// Returns the connection failure that prevents catching up, if the outbox is waiting for that.
    pub(crate) fn catch_up_failure(&self) -> Option<ConnectFailure> {
        self.connections
            .failure()
            .filter(|_| self.has_held_copies())
    }

    pub(crate) fn inbox_state(&self) -> InboxState {
        match self.receiving {
            Receiving::Untracked => InboxState::default(),
            _ => self.connections.inbox_state(),
        }
    }

    pub(super) fn advance_catch_up(&mut self, now_ms: u64) {
        if self.outbox.has_waiting() {
            self.handle_demand();
        }
        self.update_sources();
        if self.receiving != Receiving::Untracked {
            self.connections.advance(&self.inbox, now_ms);
            // A relay that was only being read to the end must stop being a source before the shell
            // closes its session. Otherwise it would count as unread, and be dialled again.
            self.update_sources();
        }
        self.emit_connection();
    }

    /// Whether `Sync` messages wait until the inbox is read.
    pub(super) fn awaits_inbox(&self) -> bool {
        let reads_first = match self.receiving {
            Receiving::Untracked => false,
            Receiving::WithHandler => self.has_handler,
            Receiving::OnDemand | Receiving::ForSending | Receiving::Always => true,
        };
        reads_first && self.phase == Phase::Member && !self.connections.allows_sending()
    }
}
