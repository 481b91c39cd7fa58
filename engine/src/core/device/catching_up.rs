//! Holds outgoing messages until the inbox has been read. See [`crate::core::catch_up`].

use super::Device;
use crate::core::catch_up::{CatchUp, InboxState, Receiving};
use crate::core::status::{ConnectFailure, Connection, Phase};
use crate::core::step::SessionId;

impl Device {
    /// Sets the receive mode. The shell must then report to [`Self::handle_inbox_drained`].
    pub(crate) fn handle_receiving(&mut self, receiving: Receiving) {
        // A session opened only for sending skipped the check for a copied profile, so run it now.
        if self.receives_for_sending() && self.inbox.is_up() {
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
    pub(crate) fn handle_inbox_drained(&mut self, session: SessionId) {
        self.catch_up.handle_drained(session);
    }

    /// Restarts catching up, because the session may have missed blobs, for example during a sleep.
    pub(crate) fn handle_session_stale(&mut self) {
        self.catch_up = CatchUp::default();
    }

    /// Marks the relay as offline after a caller timed out, so that later callers don't wait too.
    pub(crate) fn handle_connect_timeout(&mut self) {
        if self.catch_up.state() == InboxState::Connecting {
            let failure = Connection::Disconnected(Some(ConnectFailure::NoAnswer));
            self.catch_up.handle_no_session(failure);
        }
    }

    /// Whether the device is reading its inbox only because it has something to send.
    pub(crate) fn receives_for_sending(&self) -> bool {
        self.receiving == Receiving::ForSending
    }

    /// Whether copies wait in the outbox while the inbox is still to be read.
    pub(crate) fn has_held_copies(&self) -> bool {
        self.awaits_inbox() && !self.outbox.is_empty()
    }

    /// Returns the connection failure that prevents catching up, if the outbox is waiting for that.
    pub(crate) fn catch_up_failure(&self) -> Option<ConnectFailure> {
        self.catch_up.failure().filter(|_| self.has_held_copies())
    }

    pub(super) fn inbox_state(&self) -> InboxState {
        match self.receiving {
            Receiving::Untracked => InboxState::default(),
            _ => self.catch_up.state(),
        }
    }

    pub(super) fn advance_catch_up(&mut self, now_ms: u64) {
        if !self.outbox.is_empty() {
            self.handle_demand();
        }
        // A session that is being restarted has dropped its blobs without handling them.
        if !self.inbox.is_up() {
            self.catch_up.handle_no_session(Connection::Connecting);
        } else if self.receiving != Receiving::Untracked {
            self.catch_up.advance(self.inbox.waiting(), now_ms);
        }
    }

    /// Whether `Sync` messages wait until the inbox is read.
    pub(super) fn awaits_inbox(&self) -> bool {
        let reads_first = match self.receiving {
            Receiving::Untracked => false,
            Receiving::WithHandler => self.has_handler,
            Receiving::OnDemand | Receiving::ForSending | Receiving::Always => true,
        };
        reads_first && self.phase == Phase::Member && !self.catch_up.allows_sending()
    }
}
