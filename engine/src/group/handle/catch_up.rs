//! Waits for the relay to deliver the inbox, before sending or in a short-lived program.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::device::Device;
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::status::{ConnectFailure, Connection, Status};
use crate::core::timing::CATCH_UP_MS_MAX;
use crate::group::store::Store;
use crate::net::timing::probe_timeout;
use crate::os::tasks::Settled;

/// Catching up has to poll, because a blob that doesn't become a message emits no event.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

const CATCH_UP_TIMEOUT: Duration = Duration::from_millis(CATCH_UP_MS_MAX);

impl Engine {
    /// Makes a group that [receives on demand](super::EngineBuilder::receive_on_demand) receive until
    /// it is closed. For disappearing messages that arrived earlier, the timer starts at
    /// [`Self::mark_listed`] or after 30 days.
    pub fn keep_receiving(&self) {
        self.actor.keep_receiving();
    }

    /// Records that the user has seen the messages at `positions`, which starts deferred timers.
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
    /// message uses the current member list and timer. Connecting times out after a few seconds,
    /// and fetching after [`CATCH_UP_MS_MAX`].
    ///
    /// Returns `Current`, `Overdue` or `Offline`. Without a group or a handler, it is `Offline`.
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
                // A fallback: the state machine's own deadline doesn't fire while the store fails.
                InboxState::Fetching => CATCH_UP_TIMEOUT + probe_timeout(),
                outcome => return outcome,
            };
            let changed = states.wait_for(|state| state.inbox != seen);
            if timeout(limit, changed).await.is_err() {
                let noted = self
                    .actor
                    .change(|device, _, _| device.handle_connect_timeout());
                // If the timeout can't be recorded, the next caller simply waits again.
                let _ = noted.await;
                break;
            }
        }
        InboxState::Offline
    }

    /// Like [`Self::wait_for_inbox`], but ignores the previous result. An offline device reconnects
    /// now, and a connected one waits for any blobs that have reached the relay since.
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

    /// Waits until every message that is now on the relay is handled and stored. Returns `false` if
    /// there is no handler, the relay is unreachable, or it takes more than a few seconds.
    pub async fn catch_up(&self) -> bool {
        matches!(timeout(probe_timeout(), self.drain()).await, Ok(Ok(true)))
    }

    /// Waits for the work that is under way: connection attempts, pushes, transfers, the blobs that
    /// are on the relays, the timers that are due, and the listeners.
    ///
    /// That work can cause more. The group has settled once two calls return the same `steps`.
    #[doc(hidden)]
    pub async fn finish_work(&self) -> Settled {
        self.actor.finish_work().await
    }

    async fn drain(&self) -> Result<bool, EngineError> {
        // A query runs after all earlier inputs are committed, so it sees a newly set handler.
        let wants_session = || {
            self.actor
                .query(|_, device| Ok(device.wants_receive_session()))
        };
        if !wants_session().await? {
            return Ok(false);
        }
        while !self.actor.drain_relays().await {
            if !wants_session().await? || has_failed(self.connection()) {
                return Ok(false);
            }
            sleep(POLL_INTERVAL).await;
        }
        self.wait_until(|device| device.inbox_waiting() == 0)
            .await?;
        // Reading only this device's own relay doesn't count, unless other members use it.
        let view = self.actor.view();
        Ok(view.relays.len() < 2 || view.connection == Connection::Connected)
    }

    /// Polls the state machine until `is_done` holds. The caller applies a timeout.
    pub(super) async fn wait_until(&self, is_done: fn(&Device) -> bool) -> Result<(), EngineError> {
        let check = move |_: &Store, device: &Device| Ok(is_done(device));
        while !self.actor.query(check).await? {
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }
}

/// Whether an attempt to connect has failed. `NoHandler` lingers until the first attempt begins.
const fn has_failed(connection: Connection) -> bool {
    match connection {
        Connection::Disconnected(None | Some(ConnectFailure::NoHandler))
        | Connection::Connecting
        | Connection::Connected => false,
        Connection::Disconnected(Some(_)) | Connection::RelayVersionUnsupported { .. } => true,
    }
}
