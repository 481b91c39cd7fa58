//! The addresses of a group's relay: the configured one, and the one that discovery found.

use sealpost_protocol::address::RelayAddress;

use super::Engine;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::EngineError;

impl Engine {
    /// Returns the relay address to display and share, if the group has a relay.
    #[must_use]
    pub fn relay(&self) -> Option<RelayAddress> {
        let places = self.relay_places()?;
        Some(places.for_others().clone())
    }

    /// Returns the relay's configured address and, if it has moved, its discovered address.
    #[must_use]
    pub fn relay_places(&self) -> Option<RelayPlaces> {
        self.actor.view().relay.clone()
    }

    /// Changes the relay of the group and connects to it. Durable on return.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn set_relay(&self, relay: RelayAddress) -> Result<(), EngineError> {
        let places = RelayPlaces {
            given: relay,
            found: None,
        };
        self.actor.set_relay(None, places).await.map(drop)
    }
}
