//! Errors of connections to relays, including those that a proxy or a reverse proxy causes.

use sealpost_engine::core::status::{ConnectFailure, Connection};
use sealpost_engine::link::{LinkFailure, RelayUrl};
use sealpost_engine::net::{PathFault, path_fault};
use sealpost_protocol::address::RelayAddress;

use super::{Error, ErrorCode as E};

/// The port that sessions fall back to.
const HTTPS_PORT: u16 = 443;

impl From<ConnectFailure> for Error {
    fn from(failure: ConnectFailure) -> Self {
        E::RelayUnreachable.because(failure.code())
    }
}

impl From<LinkFailure> for Error {
    fn from(failure: LinkFailure) -> Self {
        E::CodeRelayUnreached.of_kind(failure.code())
    }
}

impl From<PathFault> for Error {
    fn from(fault: PathFault) -> Self {
        let error = E::PathBlocked.of_kind(fault.code());
        match fault.is_of_proxy() {
            true => error.within("proxy"),
            false => error.within("server"),
        }
    }
}

impl Error {
    /// Replaces an error about the web port at `url` with its cause, if a proxy is known to be it.
    #[must_use]
    pub fn at_web_port(self, url: &RelayUrl) -> Self {
        let is_about_path = self.code == E::CodeRelayUnreached
            || (self.code == E::LinkProblem && self.reason == "misbehaves");
        let fault = path_fault(url.host(), url.port()).filter(|_| is_about_path);
        fault.map_or(self, Self::from)
    }

    /// The same for an error about a session with `relay`.
    #[must_use]
    pub(crate) fn at_relay(self, relay: &RelayAddress) -> Self {
        let is_unreached = self.code == E::RelayUnreachable
            && matches!(self.reason.as_str(), "noAnswer" | "refused");
        let fault = session_fault(relay, self.reason == "noAnswer").filter(|_| is_unreached);
        fault.map_or(self, Self::from)
    }
}

/// Why a connection to a relay isn't there, unless it is only starting.
pub(crate) fn connection_error(
    connection: Connection,
    relay: Option<&RelayAddress>,
) -> Option<Error> {
    match connection {
        Connection::Connecting
        | Connection::Connected
        | Connection::Disconnected(None | Some(ConnectFailure::NoHandler)) => None,
        Connection::Disconnected(Some(failure)) => Some(match relay {
            Some(relay) => Error::from(failure).at_relay(relay),
            None => failure.into(),
        }),
        Connection::RelayVersionUnsupported { min, max } => {
            let error = E::RelayUnreachable.because("version");
            Some(error.with_number("min", min).with_number("max", max))
        }
    }
}

/// What keeps sessions from `relay`. Port 443 may belong to any website, so only answers that point
/// to a relay count; a gateway's error counts if the relay's own ports are `silent`. The text for
/// status 403 allows for both a filter and an unrelated website.
pub(crate) fn session_fault(relay: &RelayAddress, is_silent: bool) -> Option<PathFault> {
    path_fault(relay.host(), HTTPS_PORT).filter(|fault| match fault {
        PathFault::NoUpgrade | PathFault::Forbidden => true,
        PathFault::BadGateway => is_silent,
        fault => fault.is_of_proxy(),
    })
}
