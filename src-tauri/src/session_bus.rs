//! Connections to the D-Bus session bus of a Linux desktop.

use std::time::Duration;

use zbus::blocking::Connection;
use zbus::blocking::connection::Builder;

/// Opens a connection on which a call fails unless it is answered within `timeout`.
///
/// # Errors
///
/// There is no session bus.
pub fn connect(timeout: Duration) -> zbus::Result<Connection> {
    Builder::session()?.method_timeout(timeout).build()
}
