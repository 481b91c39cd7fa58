//! The errors of opening and using links. Each has a stable code and a message that is safe to log.

use sealpost_protocol::link::code::CodeError;

use crate::core::discovery::relay_url::RelayUrlError;
use crate::core::error::StorageFault;

/// Why a call failed. Nothing was changed by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LinksError {
    /// The store couldn't be read or written.
    #[error("storage: {0}")]
    Storage(#[from] StorageFault),
    /// The links are closed.
    #[error("closed")]
    Closed,
    /// There is no such link.
    #[error("no such link")]
    UnknownLink,
    /// The link isn't there yet: its pairing isn't complete.
    #[error("the link is still being paired")]
    StillPairing,
    /// The link is being paired no more.
    #[error("the link is not being paired")]
    NotPairing,
    /// There are no digits to compare yet, or they were answered.
    #[error("there are no digits to compare")]
    NoDigits,
    /// The link hasn't ended: it has to be unpaired.
    #[error("the link has not ended")]
    NotEnded,
    /// The link has ended; only what had arrived is still there.
    #[error("the link has ended")]
    Ended,
    /// Too much already waits to be collected.
    #[error("{max} messages wait already")]
    OutboxFull {
        /// How many may wait.
        max: usize,
    },
    /// There are as many links as there can be.
    #[error("there are {max} links already")]
    TooMany {
        /// How many there may be.
        max: usize,
    },
    /// The body, or what goes with it, is too large.
    #[error("the body is larger than {max} bytes")]
    TooLarge {
        /// The limit, in bytes.
        max: usize,
    },
    /// The name shows nothing.
    #[error("nothing of the name can be seen")]
    NameEmpty,
    /// The text is no pairing code.
    #[error("the pairing code can't be used: {0}")]
    Code(#[from] CodeError),
    /// The address in the code is none.
    #[error("the address of the relay can't be used: {0}")]
    RelayUrl(#[from] RelayUrlError),
}

impl LinksError {
    /// A stable name for each kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Storage(_) => "linksStorage",
            Self::Closed => "linksClosed",
            Self::UnknownLink => "linkUnknown",
            Self::StillPairing => "linkStillPairing",
            Self::NotPairing => "linkNotPairing",
            Self::NoDigits => "linkNoDigits",
            Self::NotEnded => "linkNotEnded",
            Self::Ended => "linkEnded",
            Self::OutboxFull { .. } => "linkOutboxFull",
            Self::TooMany { .. } => "linkTooMany",
            Self::TooLarge { .. } => "linkTooLarge",
            Self::NameEmpty => "linkNameEmpty",
            Self::Code(_) => "linkCode",
            Self::RelayUrl(_) => "linkRelayUrl",
        }
    }
}
