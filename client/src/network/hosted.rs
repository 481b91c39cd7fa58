//! Corrects the causes that a relay's test finds, if that relay runs in an app.
//!
//! The engine's test sees only an address, and so advises as if it were a server's.

use sealpost_engine::doctor::{Cause, Door, Mend, System, firewall_remedies};
use sealpost_engine::group::{GroupRelay, RelayKind};
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::WEB_PORT;

use crate::error::{Error, ErrorCode};
use crate::groups::Groups;
use crate::relay::EmbeddedRelay;
use crate::view::{RelayTestCause, RelayTestCommand};

/// The app or daemon in which a relay runs.
pub(super) struct Host {
    pub(super) is_here: bool,
    /// Its ports for short codes and phones.
    web_ports: Vec<u16>,
    /// Why the relay hasn't started, if it is this program's.
    failure: Option<Error>,
}

/// Knows which of a group's relays run in an app.
pub(super) struct Hosts<'a> {
    embedded: &'a EmbeddedRelay,
    /// The embedded relay's address, while it is off.
    pub(super) stopped: Option<RelayAddress>,
    /// Whether a member says that it runs the home relay, even if it hasn't listed it.
    has_home_owner: bool,
}

impl<'a> Hosts<'a> {
    pub(super) fn new(
        groups: &Groups,
        embedded: &'a EmbeddedRelay,
        group: &str,
    ) -> Result<Self, Error> {
        Ok(Self {
            embedded,
            stopped: embedded.stopped_address(group, &groups.engine(group)?),
            has_home_owner: groups.relay_owner(group).is_some(),
        })
    }

    /// Where to test the relay with `key`, if it is the embedded one and is off.
    pub(super) fn stopped_address(&self, key: NoisePublic) -> Option<RelayAddress> {
        self.stopped.clone().filter(|own| *own.public_key() == key)
    }

    /// Returns `None` for a server.
    pub(super) fn of(&self, relay: &GroupRelay) -> Option<Host> {
        let is_here = relay.is_own
            || self.embedded.public_key() == Some(relay.key)
            || self.stopped_address(relay.key).is_some();
        let own_ports = self.embedded.web_ports().filter(|_| is_here);
        let mut web_ports = own_ports.unwrap_or_else(|| relay.web_ports.clone());
        if web_ports.is_empty() {
            // A host need not state its ports.
            web_ports.push(WEB_PORT);
        }
        let is_at_member =
            relay.kind == RelayKind::Hosted || (relay.is_home && self.has_home_owner);
        (is_here || is_at_member).then(|| Host {
            is_here,
            web_ports,
            failure: self.embedded.failure().filter(|_| is_here),
        })
    }
}

impl Host {
    /// Corrects `view`, which describes the `cause` that was found at `address`.
    pub(super) fn correct(&self, cause: Cause, address: &RelayAddress, view: &mut RelayTestCause) {
        if let Some(failure) = &self.failure {
            *view = cause_of_error("notStarted", failure.clone());
            return;
        }
        match cause {
            Cause::Firewall(Door::Receive | Door::Push) | Cause::NoAnswerNear => {
                set_commands(view, self.firewall_remedies(address));
            }
            // These commands manage a server.
            Cause::RelayOff | Cause::RelayFull | Cause::RelayFault => {
                set_commands(view, Vec::new())
            }
            Cause::KeyChanged => "addressTaken".clone_into(&mut view.code),
            _ => {}
        }
        view.at_relay &= !self.is_here;
        let place = if self.is_here { "here" } else { "member" };
        view.error = view
            .error
            .take()
            .map(|error| error.with_word("hosted", place));
    }

    /// The cause for this computer's relay at `address`, if it works but some members don't read it.
    pub(super) fn missed(&self, address: &RelayAddress) -> RelayTestCause {
        let mut view = cause_without_test("missed");
        let mut remedies = self.firewall_remedies(address);
        remedies.retain(|remedy| remedy.system == System::here());
        set_commands(&mut view, remedies);
        view
    }

    fn firewall_remedies(&self, address: &RelayAddress) -> Vec<Mend> {
        let ports = [address.receive_port(), address.push_port()];
        firewall_remedies(&[&ports[..], &self.web_ports].concat())
    }
}

/// A cause that isn't one of the engine's.
pub(super) fn cause_without_test(code: &str) -> RelayTestCause {
    cause_of_error(
        code,
        Error::new(ErrorCode::RelayTestFailed).with_reason(code),
    )
}

/// A cause that has the sentences of `error`, and no commands.
pub(super) fn cause_of_error(code: &str, error: Error) -> RelayTestCause {
    RelayTestCause {
        code: code.to_owned(),
        error: Some(error),
        ..RelayTestCause::default()
    }
}

pub(super) fn set_commands(view: &mut RelayTestCause, remedies: Vec<Mend>) {
    let commands = remedies.into_iter().map(|remedy| RelayTestCommand {
        system: remedy.system.code().to_owned(),
        command: remedy.command,
    });
    view.all_commands = commands.collect();
    view.commands = view.all_commands.clone();
    view.commands
        .retain(|one| one.system == System::here().code());
}
