//! The announcement of a relay that serves only short codes (`docs/wire/announcement.md`).
//!
//! It names its web port as its receive port and its push port too. No other relay can, and earlier
//! releases still find its web port.

use crate::address::RelayAddress;
use crate::announcement::AnnouncedPorts;

/// The ports that such a relay announces.
#[must_use]
pub const fn announced_ports(web_port: u16) -> AnnouncedPorts {
    AnnouncedPorts {
        receive: web_port,
        push: web_port,
        web: Some(web_port),
    }
}

/// Whether the relay that has announced `address` can serve groups.
#[must_use]
pub fn serves_groups(address: &RelayAddress) -> bool {
    address.receive_port() != address.push_port()
}
