//! The connections of a group to its relay (`docs/wire/sessions.md`).
//!
//! This module handles sockets, timeouts, heartbeats and reconnecting. It makes no decisions about
//! messages: it reports incoming blobs to the group's actor and pushes the actor's envelopes.
//!
//! - [`receive`] keeps one long-lived Receive Session open while the group wants one.
//! - [`push`] opens short Push Sessions while there is something to push.
//! - [`batcher`] sends several pushes for one recipient as a [`batch`].
//! - [`registrar`] opens short [`extension`] sessions to register keys and retry refused pushes.
//! - [`dialect`] detects which of the two transport dialects the relay speaks.
//! - [`fallback`] connects over TCP, or over WebSocket if TCP fails.
//! - [`handshake`] and [`record`] run the Noise handshake and split the stream into messages.
//!
//! A Receive Session reads and writes independently, so neither direction blocks the other. Its
//! queue to the actor is bounded in frames and bytes, and the socket isn't read while that queue is
//! full. No address, key or host is logged.

pub(crate) mod activity;
pub(crate) mod backoff;
mod batch;
mod batcher;
pub(crate) mod dialect;
mod drain;
pub(crate) mod extension;
pub(crate) mod fallback;
pub(crate) mod handshake;
pub(crate) mod push;
pub(crate) mod receive;
pub(crate) mod record;
pub(crate) mod registrar;

#[cfg(test)]
pub(crate) mod tests;

use std::sync::Arc;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{NoisePublic, NoiseSecret};
use tokio::sync::OwnedSemaphorePermit;

use crate::core::group::inbox::ReadOutcome;
use crate::core::group::step::{PushId, PushOutcome, SessionId};
use crate::core::status::{ConnectFailure, Connection};

/// An event that a session task sends to the group's actor.
pub(crate) enum Report {
    /// The connection state while no Receive Session is open: connecting, or why it is down.
    Connection(Connection),
    /// A Receive Session is up.
    Started(SessionId),
    /// The relay has delivered all that it held when this session started.
    Drained(SessionId),
    /// A Receive Session ended, leaving the connection in this state.
    Ended(SessionId, Connection),
    /// The relay delivered a blob.
    Delivered {
        session: SessionId,
        /// The relay's id of the blob.
        blob: u64,
        envelope: Vec<u8>,
        outcome: ReadOutcome,
        /// The queue capacity that this blob occupies until the actor drops it.
        place: QueuePermit,
    },
    /// The relay sent a malformed or unexpected frame.
    BadFrame,
    /// A push finished with this outcome.
    Pushed(PushId, PushOutcome),
    /// A push was repeated in an extension session, and rejected again.
    Rejected(PushId, Rejection),
    /// A push has no outcome of its own, because an earlier one of its batch wasn't acknowledged.
    Skipped(PushId),
    /// Whether the relay is known to take batches.
    BatchSupport(bool),
    /// The result of registering with the relay: `Some` if a private relay rejects the group.
    Registration(Option<Rejection>),
    /// The detected dialect changed. Holds the relay's key if it now speaks TrueSeal's dialect.
    TrueSealRelay(Option<NoisePublic>),
}

/// The callback that passes a [`Report`] to the actor.
pub(crate) type Reporter = Arc<dyn Fn(Report) + Send + Sync>;

/// One frame's permits in the bounded queue to the actor. Dropping them lets the session read more.
#[derive(Debug)]
pub(crate) struct QueuePermit {
    _frame: OwnedSemaphorePermit,
    _bytes: OwnedSemaphorePermit,
}

/// The relay that a group's sessions connect to, and the device's identity there.
pub(crate) struct Route {
    pub(crate) relay: RelayAddress,
    /// The device's Noise key, which gives access to its inbox.
    pub(crate) device: NoiseSecret,
}

/// Whether the actor wants a Receive Session.
#[derive(Clone)]
pub(crate) enum ReceiveGoal {
    /// Stay disconnected, and report this reason.
    Idle(Option<ConnectFailure>),
    /// Keep a session open, and reconnect when it fails.
    Connect(Arc<Route>),
}

/// Why a session failed to open, or why it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SessionFault {
    Failed(ConnectFailure),
    /// The relay supports only the Transport Versions `min..=max`, and refused this device's.
    Unsupported {
        min: u16,
        max: u16,
    },
}

impl SessionFault {
    /// The connection state to report after this fault.
    pub(crate) const fn connection(self) -> Connection {
        match self {
            Self::Failed(failure) => Connection::Disconnected(Some(failure)),
            Self::Unsupported { min, max } => Connection::RelayVersionUnsupported { min, max },
        }
    }

    /// The outcome to report for a push that failed with this fault.
    pub(crate) const fn push_outcome(self) -> PushOutcome {
        match self {
            Self::Failed(_) => PushOutcome::Unanswered,
            Self::Unsupported { min, max } => PushOutcome::VersionUnsupported { min, max },
        }
    }
}

impl From<ConnectFailure> for SessionFault {
    fn from(failure: ConnectFailure) -> Self {
        Self::Failed(failure)
    }
}
