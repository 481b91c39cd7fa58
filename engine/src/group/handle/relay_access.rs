//! The group's access to a private relay, and why the relay doesn't take its copies.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::time::timeout;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::relay_access::RelayState;
use crate::net::timing::probe_timeout;

impl Engine {
    /// Keeps an access token for the relay with the key `relay`, in place of an earlier token.
    /// Durable on return. While that is the group's relay, this device registers the members
    /// there and gives them a token with which they can add more.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_access_token(
        &self,
        relay: NoisePublic,
        token: AccessToken,
    ) -> Result<(), EngineError> {
        self.actor
            .change(move |device, _, _| device.handle_access_token(relay, token))
            .await
    }

    /// Why the relay doesn't serve the group, and whose copies it hasn't taken.
    #[must_use]
    pub fn relay_state(&self) -> RelayState {
        self.actor.relay_states().borrow().clone()
    }

    /// Like [`Self::relay_state`], after asking the relay again. Takes a few seconds at most.
    pub async fn refresh_relay_state(&self) -> RelayState {
        let _ = timeout(probe_timeout(), self.actor.register()).await;
        // A query follows the commit of the relay's answer.
        let _ = self.actor.query(|_, _| Ok(())).await;
        self.relay_state()
    }

    /// Follows [`Self::relay_state`]. The receiver doesn't keep the group open.
    #[must_use]
    pub fn watch_relay_state(&self) -> watch::Receiver<RelayState> {
        self.actor.relay_states()
    }
}
