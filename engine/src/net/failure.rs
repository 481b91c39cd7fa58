//! Why a request to a relay's web port failed.

use crate::core::status::ConnectFailure;

/// Why a relay gave no answer. The text is safe to log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinkFailure {
    /// Nobody knows the host's name.
    #[error("the name isn't found")]
    NameNotFound,
    /// Nothing listens there.
    #[error("refused")]
    Refused,
    /// It was silent for too long.
    #[error("no answer")]
    NoAnswer,
    /// The connection broke.
    #[error("the connection broke")]
    Lost,
    /// Its certificate isn't trusted.
    #[error("the certificate isn't trusted")]
    Certificate,
    /// It takes nobody just now, or nobody more from here.
    #[error("busy")]
    Busy,
    /// Something else than a relay with a web door answers there.
    #[error("something else answers")]
    SomethingElse,
    /// The relay in this process doesn't run.
    #[error("the relay in this process doesn't run")]
    RelayOff,
}

impl LinkFailure {
    /// A stable name for each kind.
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
