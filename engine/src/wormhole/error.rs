//! The errors of opening and using lasting wormholes.

use crate::core::error::StorageFault;
use crate::core::wormhole::{SendError, timing};

/// Why a call failed. Nothing was changed by it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WormholesError {
    /// The store couldn't be read or written.
    #[error("storage: {0}")]
    Storage(#[from] StorageFault),
    /// The wormholes are closed.
    #[error("closed")]
    Closed,
    /// There is no such wormhole.
    #[error("no such wormhole")]
    Unknown,
    /// The other side hasn't shown yet that it has the code.
    #[error("the wormhole is still being made")]
    NotMade,
    /// It has ended, or is being ended.
    #[error("the wormhole has ended")]
    Ended,
    /// It stopped, and a person has to decide.
    #[error("the wormhole has stopped")]
    Stopped,
    /// It hasn't ended and hasn't stopped.
    #[error("the wormhole has not ended")]
    NotEnded,
    /// The message is too long for a frame.
    #[error("the message is too long")]
    TooLarge,
    /// Too much already waits for the other side.
    #[error("{max} messages wait already, or too many bytes")]
    Full {
        /// How many may wait.
        max: usize,
    },
    /// There are as many wormholes as there can be.
    #[error("there are {max} wormholes already")]
    TooMany {
        /// How many there may be.
        max: usize,
    },
    /// The name shows nothing.
    #[error("nothing of the name can be seen")]
    NameEmpty,
}

impl WormholesError {
    /// A stable name for each kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Storage(_) => "wormholesStorage",
            Self::Closed => "wormholesClosed",
            Self::Unknown => "wormholeUnknown",
            Self::NotMade => "wormholeNotMade",
            Self::Ended => "wormholeEnded",
            Self::Stopped => "wormholeStopped",
            Self::NotEnded => "wormholeNotEnded",
            Self::TooLarge => "wormholeTooLarge",
            Self::Full { .. } => "wormholeFull",
            Self::TooMany { .. } => "wormholeTooMany",
            Self::NameEmpty => "wormholeNameEmpty",
        }
    }
}

impl From<SendError> for WormholesError {
    fn from(error: SendError) -> Self {
        match error {
            SendError::NotConfirmed => Self::NotMade,
            SendError::TooLarge => Self::TooLarge,
            SendError::Full => Self::Full {
                max: timing::KEPT_ROWS_MAX,
            },
            SendError::Ended => Self::Ended,
        }
    }
}
