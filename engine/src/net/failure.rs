//! Why a request to a relay's web port failed.

use crate::core::status::ConnectFailure;

/// Why a request to a relay got no usable response. The error message is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkFailure {
    /// The host name could not be resolved.
    #[error("the name isn't found")]
    NameNotFound,
    /// The host refused the connection.
    #[error("refused")]
    Refused,
    /// The connection or the request timed out.
    #[error("no answer")]
    NoAnswer,
    /// The connection broke.
    #[error("the connection broke")]
    Lost,
    /// The server's TLS certificate isn't trusted.
    #[error("the certificate isn't trusted")]
    Certificate,
    /// The relay has too many connections, in total or from this network.
    #[error("busy")]
    Busy,
    /// The server that answered is not a relay's web port.
    #[error("something else answers")]
    SomethingElse,
    /// The embedded relay isn't running.
    #[error("the relay in this process doesn't run")]
    RelayOff,
}

impl LinkFailure {
    /// Returns a stable, machine-readable name for the failure.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NameNotFound => "nameNotFound",
            Self::Refused => "refused",
            Self::NoAnswer => "noAnswer",
            Self::Lost => "lost",
            Self::Certificate => "certificate",
            Self::Busy => "busy",
            Self::SomethingElse => "somethingElse",
            Self::RelayOff => "relayOff",
        }
    }
}

impl From<ConnectFailure> for LinkFailure {
    fn from(failure: ConnectFailure) -> Self {
        match failure {
            ConnectFailure::NameNotFound => Self::NameNotFound,
            ConnectFailure::Refused => Self::Refused,
            ConnectFailure::Lost => Self::Lost,
            ConnectFailure::NoAnswer => Self::NoAnswer,
            _ => Self::SomethingElse,
        }
    }
}
