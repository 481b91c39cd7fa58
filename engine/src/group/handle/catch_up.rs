//! Waits for the messages that the relay holds, before writing or in a program that runs briefly.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::Engine;
use crate::core::catch_up::{InboxState, Receiving};
use crate::core::error::EngineError;
use crate::core::status::{Connection, Status};
use crate::core::timing::CATCH_UP_MS_MAX;
use crate::group::{OpenError, OpenOptions};
use crate::net::timing::probe_timeout;

/// No event reports that a blob was decided without becoming a message.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

const CATCH_UP_TIMEOUT: Duration = Duration::from_millis(CATCH_UP_MS_MAX);

impl Engine {
    /// Like [`Self::open`], but no message is sent before the inbox has been read, so the caller
    /// must register a handler. That alone doesn't start receiving. Something to send,
    /// [`Self::wait_for_inbox`] and [`Self::keep_receiving`] do.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open_on_demand(options: OpenOptions) -> Result<Self, OpenError> {
        Self::start(options, Receiving::OnDemand).await
    }

    /// Makes a group from [`Self::open_on_demand`] receive until it is closed. The timer of a
    /// message that arrived before this call waits for [`Self::mark_listed`], 30 days at most.
    pub fn keep_receiving(&self) {
        self.actor.keep_receiving();
    }

    /// Notes that the messages at `positions` were shown, which starts the timers that wait for it.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn mark_listed(&self, positions: Vec<u64>) -> Result<(), EngineError> {
        let now_ms = self.now_ms();
        self.actor
            .change_store(move |store| store.mark_listed(&positions, now_ms))
            .await
    }

    /// Waits until the inbox has been read since the device last connected, so that the next
    /// message gets the current members and timer. Connecting gets a few seconds, and fetching
    /// [`CATCH_UP_MS_MAX`].
    ///
    /// Returns `Current`, `Overdue` or `Offline`; the last also without a group or a handler.
    pub async fn wait_for_inbox(&self) -> InboxState {
        let mut states = self.watch_relay_state();
        let demand = self.actor.call(|device, _, _| {
            device.handle_demand();
            Ok(device.wants_receive_session())
        });
        let is_receiving = demand.await == Ok(true);
        while is_receiving && self.status() == Status::Member {
            let seen = states.borrow_and_update().inbox;
            let limit = match seen {
                InboxState::Connecting => probe_timeout(),
                // The machine has its own deadline, but it stands still while its store fails.
                InboxState::Fetching => CATCH_UP_TIMEOUT + probe_timeout(),
                outcome => return outcome,
            };
            let changed = states.wait_for(|state| state.inbox != seen);
            if timeout(limit, changed).await.is_err() {
                let noted = self
                    .actor
                    .change(|device, _, _| device.handle_connect_timeout());
                // If this fails, the next caller waits again.
                let _ = noted.await;
                break;
            }
        }
        InboxState::Offline
    }

    /// Like [`Self::wait_for_inbox`], but relies on no earlier outcome: a device that is offline
    /// connects now, and one that is connected waits for what has reached the relay meanwhile.
    pub async fn recheck_inbox(&self) -> InboxState {
        match self.relay_state().inbox {
            InboxState::Offline => self.reconnect(),
            InboxState::Current if timeout(CATCH_UP_TIMEOUT, self.drain()).await.is_err() => {
                return InboxState::Overdue;
            }
            _ => {}
        }
        self.wait_for_inbox().await
    }

    /// Waits until all that the relay held at the call is handled and stored. Returns `false` if
    /// there is no message handler, the relay can't be reached, or it takes more than a few seconds.
    pub async fn catch_up(&self) -> bool {
        matches!(timeout(probe_timeout(), self.drain()).await, Ok(Ok(true)))
    }

    async fn drain(&self) -> Result<bool, EngineError> {
        // A query follows the commit of all earlier inputs, and so the start of the session.
        let wants_session = self
            .actor
            .query(|_, device| Ok(device.wants_receive_session()));
        if !wants_session.await? {
            return Ok(false);
        }
        while !self.actor.drain_relay().await {
            match self
                .actor
                .query(|_, _| Ok(()))
                .await
                .map(|()| self.actor.view().connection)?
            {
                Connection::Disconnected(Some(_)) | Connection::RelayVersionUnsupported { .. } => {
                    return Ok(false);
                }
                _ => sleep(POLL_INTERVAL).await,
            }
        }
        while self
            .actor
            .query(|_, device| Ok(device.inbox_waiting()))
            .await?
            > 0
        {
            sleep(POLL_INTERVAL).await;
        }
        Ok(true)
    }
}
