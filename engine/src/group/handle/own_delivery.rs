//! A delivery of the device to itself, over the sessions that run anyway.
//!
//! What is sent is the marker of this run (see `core::run_marker`), which the device sends to
//! itself at the beginning of every session: the machine knows it again, shows it to nobody and
//! stores nothing. So it goes the whole way of a message, through the relay and the device's
//! own inbox, and neither a session nor a message is disturbed.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::Engine;
use crate::core::diagnosis::RelayStepFailure;
use crate::core::status::{ConnectFailure, Connection};

/// How often it is looked whether it is back.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// How long a session may take to come up before that is the trouble.
const CONNECT_MAX: Duration = Duration::from_secs(5);

impl Engine {
    /// Sends something to this device's own inbox and waits until it is back. Only a member of
    /// a group can, and only while a message handler is registered; it never ends by itself
    /// where the relay delivers nothing.
    ///
    /// # Errors
    ///
    /// Why there is no session with the relay, or that the group was closed.
    pub async fn deliver_to_itself(&self) -> Result<(), RelayStepFailure> {
        self.wait_until_connected().await?;
        let sent = self.actor.call(|device, _, _| {
            let returns = device.own_returns();
            device.handle_look_for_copy();
            Ok(returns)
        });
        let before = sent.await.map_err(|_| ConnectFailure::Lost)?;
        while self.actor.view().own_returns == before {
            sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    async fn wait_until_connected(&self) -> Result<(), RelayStepFailure> {
        self.reconnect();
        let connected = async {
            while self.connection() != Connection::Connected {
                sleep(LOOK_EVERY).await;
            }
        };
        if timeout(CONNECT_MAX, connected).await.is_ok() {
            return Ok(());
        }
        Err(match self.connection() {
            Connection::RelayVersionUnsupported { min, max } => {
                RelayStepFailure::VersionUnsupported { min, max }
            }
            Connection::Disconnected(Some(failure)) => failure.into(),
            _ => ConnectFailure::NoAnswer.into(),
        })
    }
}
