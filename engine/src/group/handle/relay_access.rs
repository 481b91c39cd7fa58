//! The group's access to a private relay, and the relay's reasons for refusing messages.

use sealpost_protocol::access::AccessToken;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::watch;
use tokio::time::timeout;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::relays::relay_access::RelayState;
use crate::net::timing::probe_timeout;

impl Engine {
    /// Saves an access token for the private relay with the key `relay`, replacing any earlier
    /// token. Durable on return. While the group uses that relay, this device registers the members
    /// there and gives them a token with which they can register more.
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

    /// Returns why the relay refuses the group or some recipients, if it does, and the inbox state.
    #[must_use]
    pub fn relay_state(&self) -> RelayState {
        self.actor.relay_states().borrow().clone()
    }

    /// Like [`Self::relay_state`], after asking the relay again. Takes a few seconds at most.
    pub async fn refresh_relay_state(&self) -> RelayState {
        let _ = timeout(probe_timeout(), self.actor.register()).await;
        // This empty query waits until the actor has committed the relay's response.
        let _ = self.actor.query(|_, _| Ok(())).await;
        self.relay_state()
    }

    /// Subscribes to changes of [`Self::relay_state`]. The receiver doesn't keep the group open.
    #[must_use]
    pub fn watch_relay_state(&self) -> watch::Receiver<RelayState> {
        self.actor.relay_states()
    }
}
