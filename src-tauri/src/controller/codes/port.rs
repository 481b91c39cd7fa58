//! The port at which the relay on this computer serves short codes.
//!
//! It is open whenever the relay runs, because other members get their codes there too. It is
//! the standard web port if that is free, so that this computer's name or address is enough to
//! reach it. Phones use another port, and can't reach their links through this one.

use std::net::{IpAddr, Ipv4Addr};

use sealpost_engine::link::RelayUrl;
use sealpost_relay::{Relay, StartError, WebConfig};

use super::super::Controller;
use super::Place;
use crate::app_error::{AppError, AppErrorCode};

impl Controller {
    /// Opens the port unless it is open, and returns its number.
    pub(in crate::controller) fn open_code_port(&self, relay: &Relay) -> Result<u16, StartError> {
        if let Some(port) = relay.wormhole_port() {
            return Ok(port);
        }
        let open = |port| {
            let config = WebConfig::bundled(self.listen_address(port), self.own_names());
            relay.open_wormhole_port(config)
        };
        match open(self.shared.setup.usual_web_port) {
            Err(StartError::PortInUse { .. } | StartError::PortForbidden { .. }) => open(0),
            opened => opened,
        }
    }

    /// Where a code is valid on this computer's relay. The caller holds the lifecycle lock.
    pub(super) fn code_place_here(&self) -> Result<Place, AppError> {
        let (relay, address) = {
            let state = self.state();
            let relay = state.relay.running().cloned();
            let relay = relay.ok_or(AppErrorCode::CodeDoorClosed)?;
            (relay, state.relay.address(&self.shared.setup))
        };
        let port = self.open_code_port(&relay)?;
        let host = match self.listen_address(port).ip() {
            ip if ip.is_loopback() => ip,
            _ => IpAddr::V4(Ipv4Addr::LOCALHOST),
        };
        let at = |host: &str| {
            let host = if host.contains(':') {
                format!("[{host}]")
            } else {
                host.to_owned()
            };
            RelayUrl::parse(&format!("http://{host}:{port}"))
        };
        let told = address.ok_or(AppErrorCode::RelayAddressInvalid)?;
        let told = at(told.host()).map_err(|_| AppErrorCode::RelayAddressInvalid)?;
        Ok(Place {
            url: at(&host.to_string()).map_err(|_| AppErrorCode::Internal)?,
            told,
            is_here: true,
        })
    }
}
