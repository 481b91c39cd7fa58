//! The reasons why a session ends. They are logged, so they identify no device or message.

use std::io;

use sealpost_protocol::channel::{ChannelError, HandshakeError, RecordError};

use crate::metrics::EndingKind;
use crate::store::StoreError;

#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(super) enum Ending {
    #[error("closed by the device")]
    Closed,
    #[error("connection lost")]
    Disconnected,
    /// The connection didn't start with the prefix of a supported transport version.
    #[error("transport version not supported")]
    Unsupported,
    #[error("handshake deadline")]
    HandshakeDeadline,
    #[error("handshake failed: {0}")]
    Handshake(#[from] HandshakeError),
    /// The byte stream couldn't be split into length-prefixed Noise messages.
    #[error("malformed record: {0}")]
    Record(#[from] RecordError),
    /// A message couldn't be decrypted.
    #[error("channel failed: {0}")]
    Channel(#[from] ChannelError),
    /// A Push Session has reached its maximum duration.
    #[error("push session deadline")]
    PushDeadline,
    /// The device sent or read nothing before a timeout.
    #[error("idle")]
    Idle,
    #[error("too many malformed frames")]
    Malformed,
    /// The device already has the maximum number of Receive Sessions.
    #[error("too many sessions of one device")]
    TooManySessions,
    /// The connection limit was reached, and a newer connection took this one's slot.
    #[error("too many connections")]
    Evicted,
    /// An upload was rejected after it had begun.
    #[error("upload stopped")]
    UploadStopped,
    #[error("store failed: {0}")]
    Store(#[from] StoreError),
    #[error("relay stops")]
    Stopping,
}

impl From<&Ending> for EndingKind {
    fn from(ending: &Ending) -> Self {
        match ending {
            Ending::Closed => Self::Closed,
            Ending::Disconnected => Self::Disconnected,
            Ending::Unsupported => Self::Unsupported,
            Ending::HandshakeDeadline => Self::HandshakeDeadline,
            Ending::Handshake(_) => Self::Handshake,
            Ending::Record(_) => Self::Record,
            Ending::Channel(_) => Self::Channel,
            Ending::PushDeadline => Self::PushDeadline,
            Ending::Idle => Self::Idle,
            Ending::Malformed => Self::Malformed,
            Ending::TooManySessions => Self::TooManySessions,
            Ending::Evicted => Self::TooManyConnections,
            Ending::UploadStopped => Self::UploadStopped,
            Ending::Store(_) => Self::Store,
            Ending::Stopping => Self::Stopping,
        }
    }
}

impl From<io::Error> for Ending {
    fn from(_: io::Error) -> Self {
        Self::Disconnected
    }
}
