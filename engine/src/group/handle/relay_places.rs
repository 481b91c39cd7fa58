//! The relay of a group: the address that was given, and where it was found.

use sealpost_protocol::address::RelayAddress;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::finding::RelayPlaces;

impl Engine {
    /// The relay of the group, once it has one: the address to show and to give to others.
    #[must_use]
    pub fn relay(&self) -> Option<RelayAddress> {
        let places = self.relay_places()?;
        Some(places.for_others().clone())
    }

    /// The address of the relay, and where it was found if that is elsewhere.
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

    /// Remembers where the relay of the group was found, and connects to it there, if it is
    /// still the one that was looked for: what a person chose meanwhile stays. Returns whether
    /// it is remembered; durable then.
    pub(crate) async fn move_relay(
        &self,
        from: RelayPlaces,
        to: RelayPlaces,
    ) -> Result<bool, EngineError> {
        self.actor.set_relay(Some(from), to).await
    }
}
