//! Connection errors that are caused by a proxy or a reverse proxy.

use sealpost_engine::link::RelayUrl;
use sealpost_engine::net::{PathFault, path_fault};
use sealpost_protocol::address::RelayAddress;

use super::{Error, ErrorCode};

/// The port that sessions fall back to.
const HTTPS_PORT: u16 = 443;

impl From<PathFault> for Error {
    fn from(fault: PathFault) -> Self {
        let side = if fault.is_of_proxy() {
            "proxy"
        } else {
            "server"
        };
        Self::new(ErrorCode::PathBlocked)
            .with_word("kind", fault.code())
            .with_reason(&format!("{side}.{}", fault.code()))
    }
}

impl Error {
    /// Replaces an error about the web port at `url` with its cause, if a proxy is known to be it.
    #[must_use]
    pub fn at_web_port(self, url: &RelayUrl) -> Self {
        let is_about_path = self.code == ErrorCode::CodeRelayUnreached
            || (self.code == ErrorCode::LinkProblem && self.reason == "misbehaves");
        let fault = path_fault(url.host(), url.port()).filter(|_| is_about_path);
        fault.map_or(self, Self::from)
    }

    /// The same for an error about a session with `relay`.
    #[must_use]
    pub(crate) fn at_relay(self, relay: &RelayAddress) -> Self {
        let is_unreached = self.code == ErrorCode::RelayUnreachable
            && matches!(self.reason.as_str(), "noAnswer" | "refused");
        let fault = session_fault(relay, self.reason == "noAnswer").filter(|_| is_unreached);
        fault.map_or(self, Self::from)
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
