//! Tracks whether a device has read its inbox, and so whether it may send.
//!
//! The inbox may hold a member's removal. A device that pushed first would seal its messages for
//! that member. The rule is in `docs/wire/delivery.md`.

use crate::core::group::step::SessionId;
use crate::core::status::{ConnectFailure, Connection};
use crate::core::timing::CATCH_UP_MS_MAX;

/// A device's progress in reading the blobs that were waiting on its relays.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum InboxState {
    /// There is no Receive Session yet. Messages wait in the outbox.
    #[default]
    Connecting,
    /// The last attempt to connect failed. Messages wait in the outbox.
    Offline,
    /// The waiting blobs are being read. Messages wait in the outbox.
    Fetching,
    /// All blobs that were waiting have been handled.
    Current,
    /// Fetching has taken [`CATCH_UP_MS_MAX`], as under a flood, so messages are sent regardless.
    Overdue,
}

/// When a device that has a handler reads its inbox.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Receiving {
    /// Receives all the time.
    #[default]
    Always,
    /// Doesn't receive until it has something to send, and then switches to [`Self::ForSending`].
    OnDemand,
    /// Receives only to catch up before sending, so the user doesn't see the incoming messages yet.
    ForSending,
}

/// The progress of one relay's Receive Session. Every session starts from the beginning.
#[derive(Default)]
pub(in crate::core) struct CatchUp {
    state: InboxState,
    session: Option<SessionId>,
    started_ms: Option<u64>,
    /// Whether the relay has delivered every blob that it held when the session started.
    is_drained: bool,
    failure: Option<ConnectFailure>,
}

impl CatchUp {
    pub(in crate::core) fn handle_session_started(&mut self, session: SessionId) {
        *self = Self {
            state: InboxState::Fetching,
            session: Some(session),
            ..Self::default()
        };
    }

    /// Records that no session is up. The state stays `Offline` during automatic reconnects.
    pub(in crate::core) fn handle_no_session(&mut self, connection: Connection) {
        let (state, failure) = match connection {
            Connection::Disconnected(Some(ConnectFailure::NoHandler)) => {
                (InboxState::Connecting, None)
            }
            Connection::Disconnected(Some(failure)) => (InboxState::Offline, Some(failure)),
            Connection::RelayVersionUnsupported { .. } => (InboxState::Offline, None),
            _ if self.state == InboxState::Offline => return,
            _ => (InboxState::Connecting, None),
        };
        *self = Self {
            state,
            failure,
            ..Self::default()
        };
    }

    /// Returns to `Connecting` when the user asks to reconnect, so that callers wait for the
    /// result.
    pub(in crate::core) fn handle_reconnect(&mut self) {
        if self.state == InboxState::Offline && self.failure != Some(ConnectFailure::NoRelay) {
            *self = Self::default();
        }
    }

    pub(in crate::core) fn handle_drained(&mut self, session: SessionId) {
        self.is_drained |= self.session == Some(session);
    }

    /// Updates the state. `undecided` counts the delivered blobs that aren't handled yet.
    pub(in crate::core) fn advance(&mut self, undecided: usize, now_ms: u64) {
        if !matches!(self.state, InboxState::Fetching | InboxState::Overdue) {
            return;
        }
        // A clock that was set back must not extend the wait.
        let started_ms = self.started_ms.map_or(now_ms, |at_ms| at_ms.min(now_ms));
        self.started_ms = Some(started_ms);
        if self.is_drained && undecided == 0 {
            self.state = InboxState::Current;
        } else if now_ms.saturating_sub(started_ms) >= CATCH_UP_MS_MAX {
            self.state = InboxState::Overdue;
        }
    }

    pub(in crate::core) const fn state(&self) -> InboxState {
        self.state
    }

    pub(in crate::core) const fn failure(&self) -> Option<ConnectFailure> {
        self.failure
    }

    pub(in crate::core) const fn allows_sending(&self) -> bool {
        matches!(self.state, InboxState::Current | InboxState::Overdue)
    }

    /// When fetching becomes overdue.
    pub(in crate::core) fn next_wakeup(&self) -> Option<u64> {
        let started_ms = self.started_ms?;
        (self.state == InboxState::Fetching).then(|| started_ms.saturating_add(CATCH_UP_MS_MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fetching_since(now_ms: u64) -> CatchUp {
        let mut catch_up = CatchUp::default();
        catch_up.handle_session_started(SessionId(2));
        catch_up.advance(0, now_ms);
        catch_up
    }

    #[test]
    fn sending_waits_until_this_session_is_drained_and_its_blobs_are_handled() {
        let mut catch_up = fetching_since(0);
        catch_up.handle_drained(SessionId(1));
        catch_up.advance(0, 1);
        assert!(!catch_up.allows_sending());
        catch_up.handle_drained(SessionId(2));
        catch_up.advance(1, 2);
        assert!(!catch_up.allows_sending());
        catch_up.advance(0, 3);
        catch_up.advance(5, CATCH_UP_MS_MAX);
        assert_eq!(catch_up.state(), InboxState::Current);
        catch_up.handle_no_session(Connection::Connecting);
        assert!(!catch_up.allows_sending());
    }

    #[test]
    fn endless_inbox_delays_sending_by_30_seconds_even_if_the_clock_is_set_back() {
        let mut catch_up = fetching_since(900_000);
        catch_up.advance(9, 1_000);
        assert_eq!(catch_up.next_wakeup(), Some(31_000));
        catch_up.advance(9, 30_999);
        assert!(!catch_up.allows_sending());
        catch_up.advance(9, 31_000);
        assert_eq!(catch_up.state(), InboxState::Overdue);
        assert_eq!(catch_up.next_wakeup(), None);
        catch_up.handle_drained(SessionId(2));
        catch_up.advance(0, 32_000);
        assert_eq!(catch_up.state(), InboxState::Current);
    }

    #[test]
    fn time_offline_never_allows_sending() {
        let mut catch_up = fetching_since(0);
        catch_up.handle_no_session(Connection::Disconnected(Some(ConnectFailure::Refused)));
        catch_up.handle_no_session(Connection::Connecting);
        catch_up.advance(0, 10 * CATCH_UP_MS_MAX);
        assert_eq!(catch_up.failure(), Some(ConnectFailure::Refused));
        assert!(!catch_up.allows_sending());
        catch_up.handle_session_started(SessionId(3));
        catch_up.advance(0, 10 * CATCH_UP_MS_MAX);
        assert!(!catch_up.allows_sending());
    }
}
