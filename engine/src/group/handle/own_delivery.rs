//! A round-trip test in which the device sends to its own inbox over its normal sessions.
//!
//! The payload is the run marker (see `core::run_marker`), which the device also sends to itself
//! when a session starts. It takes the same route as a message, but the state machine recognizes it
//! and neither shows nor stores it.

use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::Engine;
use crate::core::discovery::diagnosis::RelayStepFailure;
use crate::core::status::{ConnectFailure, Connection};

const POLL_INTERVAL: Duration = Duration::from_millis(20);

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

impl Engine {
    /// Tests the relay by sending a marker to this device's own inbox and waiting for it. The
    /// device must be a member and have a message handler. Apply your own timeout: if the relay
    /// delivers nothing, this never returns.
    ///
    /// # Errors
    ///
    /// Fails if the relay can't be reached within five seconds, or if the group is closed.
    pub(crate) async fn deliver_to_itself(&self) -> Result<(), RelayStepFailure> {
        self.wait_until_connected().await?;
        let sent = self.actor.call(|device, _, _| {
            let returns = device.own_returns();
            device.handle_look_for_copy();
            Ok(returns)
        });
        let before = sent.await.map_err(|_| ConnectFailure::Lost)?;
        while self.actor.view().own_returns == before {
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn wait_until_connected(&self) -> Result<(), RelayStepFailure> {
        self.reconnect();
        let connected = async {
            while self.connection() != Connection::Connected {
                sleep(POLL_INTERVAL).await;
            }
        };
        if timeout(CONNECT_TIMEOUT, connected).await.is_ok() {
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
