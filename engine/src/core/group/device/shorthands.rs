//! The forms of earlier releases for inputs that have since gained an argument.

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::MemberId;

use super::{Device, RestoreError, Settings};
use crate::core::error::EngineError;
use crate::core::group::features::Features;
use crate::core::group::members::roster::Roster;
use crate::core::group::relays::relay_list::AddedServers;
use crate::core::group::step::{SessionId, Snapshot};
use crate::core::status::Connection;

/// # Shorthands from earlier releases
///
/// Each has the errors of the method that it links.
impl Device {
    /// [`Self::restore_with`] for a shell that stores no [`Roster`]. The machine then sends no
    /// announcements and pins no member's key.
    pub fn restore(
        snapshot: Snapshot,
        settings: Settings,
        now_ms: u64,
    ) -> Result<Self, RestoreError> {
        let roster = Roster::default();
        Self::build(snapshot, roster, Features::PLAIN, settings, now_ms)
    }

    /// [`Self::handle_connection_on`] for the configured relay.
    pub fn handle_connection(&mut self, connection: Connection) {
        self.handle_no_session(self.home_slot(), connection);
    }

    /// [`Self::handle_session_started_on`] for the configured relay.
    pub fn handle_session_started(&mut self, session: SessionId) {
        self.handle_new_session(self.home_slot(), session);
    }

    /// [`Self::handle_registration_on`] for the configured relay.
    pub fn handle_registration(&mut self, rejection: Option<Rejection>) {
        self.registrations
            .handle_answer(None, rejection, &mut self.cx.outbox);
    }

    /// [`Self::handle_remove_with`], dropping the servers that the member added.
    pub fn handle_remove(&mut self, member: &MemberId, now_ms: u64) -> Result<(), EngineError> {
        self.handle_remove_with(member, AddedServers::Drop, now_ms)
    }
}
