//! Opens a group with all of its relays, and chooses among them.

use sealpost_protocol::address::RelayAddress;

use super::Engine;
use crate::group::actor::Mode;
use crate::group::{OpenError, OpenOptions};

impl Engine {
    /// Like [`Self::open_on_demand`], but uses every relay in [`Self::relays`], and keeps
    /// each copy until its recipient confirms it. [`Self::relay`] remains the configured relay.
    ///
    /// [`Self::close`] then takes up to a second to put unconfirmed copies on all connected relays.
    ///
    /// # Errors
    ///
    /// Any [`OpenError`].
    pub async fn open_with_several_relays(options: OpenOptions) -> Result<Self, OpenError> {
        Self::start(options, Mode::SeveralRelays).await
    }

    /// Returns the relay to name in an invitation: the preferred one that is connected, or else
    /// [`Self::relay`]. While a pairing window is open, it changes only if that relay fails.
    ///
    /// The address of this device's own relay is the local one, which others may be unable to dial.
    #[must_use]
    pub fn invitation_relay(&self) -> Option<RelayAddress> {
        self.actor
            .view()
            .invitation_relay
            .clone()
            .or_else(|| self.relay())
    }
}
