//! What the embedded relay does when another program has its stored ports.
//!
//! It waits for them, because members know them. It moves only away from another relay on the usual
//! ports, which is that of another user of this computer and will be there again tomorrow.

use std::time::Duration;

use sealpost_engine::core::status::{ConnectFailure, Connection};
use sealpost_engine::probe_relay;
use sealpost_protocol::key::NoisePublic;
use sealpost_relay::is_free;
use tokio::time::timeout;

use super::{EmbeddedRelay, Phase};
use crate::error::{Error, ErrorCode};
use crate::profile::settings::{RELAY, RELAY_OUTSIDE_ADDRESS};

/// How long the program on the relay's port has to show that it is a relay.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);

/// What a start may do if the stored ports are in use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum IfBusy {
    MayMove,
    /// The user has just chosen them.
    Fail,
}

impl EmbeddedRelay {
    /// Why the relay isn't running, if it has failed to start.
    pub(crate) fn failure(&self) -> Option<Error> {
        match &self.state().phase {
            Phase::Failed(error) => Some(error.clone()),
            Phase::Off | Phase::Starting | Phase::On(_) => None,
        }
    }

    pub(crate) fn waits_for_ports(&self) -> bool {
        self.failure()
            .is_some_and(|error| error.code == ErrorCode::RelayPortInUse)
    }

    /// Whether the relay waits for its ports, and would now get them or move. A start reads the
    /// keychain, so it isn't simply repeated.
    pub(crate) async fn can_start_again(&self) -> bool {
        let key = self.state().last_key;
        let stored = self
            .context
            .setting(RELAY)
            .filter(|_| self.waits_for_ports());
        let Some((key, stored)) = key.zip(stored) else {
            return false;
        };
        let (receive, push) = (stored.receive_port, stored.push_port);
        let are_free = [receive, push]
            .iter()
            .all(|port| is_free(self.listen_address(*port)));
        are_free || self.should_move(key, (receive, push)).await
    }

    /// Whether the relay with `key` should leave its stored `ports`, which are in use. They stay if
    /// the user has given the relay an address, to which they may have been forwarded.
    pub(super) async fn should_move(&self, key: NoisePublic, ports: (u16, u16)) -> bool {
        let is_movable = ports == self.context.setup.usual_ports
            && self.context.setup.relay_host.is_none()
            && self.context.setting(RELAY_OUTSIDE_ADDRESS).is_none();
        let Some(own) = self.own_relay(key).filter(|_| is_movable) else {
            return false;
        };
        let other_relay = Connection::Disconnected(Some(ConnectFailure::WrongKey));
        timeout(PROBE_TIMEOUT, probe_relay(&own.local)).await == Ok(other_relay)
    }
}
