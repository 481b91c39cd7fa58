//! Announces a relay that serves only short codes to other computers.

use sealpost_protocol::announcement::Announcement;
use sealpost_protocol::internal::code_relay::announced_ports;

use super::Relay;
use super::announcer::{AnnounceError, Announcer};
use crate::config::everywhere;

/// See the module.
pub trait AnnounceCodesExt {
    /// Announces the port of [`Relay::open_wormhole_port`], which must listen on every interface,
    /// until the relay stops.
    ///
    /// # Errors
    ///
    /// That port isn't open, or the announcement can't be published.
    fn announce_codes(&self, name: &str) -> Result<(), AnnounceError>;
}

impl AnnounceCodesExt for Relay {
    fn announce_codes(&self, name: &str) -> Result<(), AnnounceError> {
        let port = self.wormhole_port().ok_or(AnnounceError::NotReachable)?;
        let announcement = Announcement::new(self.public_key, announced_ports(port), Some(name));
        let announcement = announcement.map_err(|_| AnnounceError::Refused)?;
        *self.announcer() = Some(Announcer::start(announcement, everywhere(port))?);
        Ok(())
    }
}
