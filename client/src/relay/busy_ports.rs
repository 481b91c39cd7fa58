//! What the embedded relay does when another program has its stored ports.
//!
//! It waits for them, because members know them. It moves only away from another relay on the usual
//! ports, which is that of another user of this computer and will be there again tomorrow.

use std::net::TcpListener;
use std::time::Duration;

use sealpost_engine::core::status::{ConnectFailure, Connection};
use sealpost_engine::probe_relay;
use sealpost_protocol::key::NoisePublic;
use tokio::time::timeout;

use super::{EmbeddedRelay, Phase};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{RELAY, RELAY_OUTSIDE_ADDRESS};

/// How long the program on the relay's port has to show that it is a relay.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

impl EmbeddedRelay {
    /// Why the relay isn't running, if it has failed to start.
    pub(crate) fn failure(&self) -> Option<Error> {
        match &self.state().phase {
            Phase::Failed(error) => Some(error.clone()),
            Phase::Off | Phase::Starting | Phase::On(_) => None,
        }
    }

    /// Whether the relay should run, has failed because of its ports, and would get them now. A
    /// start reads the keychain, so it isn't simply repeated.
    pub(crate) fn can_start_again(&self) -> bool {
        let is_free = |port| TcpListener::bind(self.listen_address(port)).is_ok();
        self.failure()
            .is_some_and(|error| error.code == ErrorCode::RelayPortInUse)
            && self.context.setting(RELAY).is_some_and(|settings| {
                settings.on && is_free(settings.receive_port) && is_free(settings.push_port)
            })
    }

    /// Whether the relay with `key` should leave its stored `ports`, which are in use. Ports that
    /// the user has chosen or forwarded stay.
    pub(super) async fn should_move(&self, key: NoisePublic, ports: (u16, u16)) -> bool {
        let is_movable = ports == self.context.setup.usual_ports
            && self.context.setting(RELAY_OUTSIDE_ADDRESS).is_none();
        let Some(own) = self.own_relay(key).filter(|_| is_movable) else {
            return false;
        };
        let other_relay = Connection::Disconnected(Some(ConnectFailure::WrongKey));
        timeout(PROBE_TIMEOUT, probe_relay(&own.local)).await == Ok(other_relay)
    }
}
