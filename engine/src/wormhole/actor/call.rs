//! The wormhole actor's inputs and handle.

use tokio::sync::oneshot;
use zeroize::Zeroizing;

use super::Actor;
use crate::actor::ActorRef;
use crate::actor::channel::{Interface, Shared};
use crate::net::LinkFailure;
use crate::wormhole::error::WormholesError;
use crate::wormhole::event::WormholesEvent;
use crate::wormhole::info::WormholeInfo;
use crate::wormhole::name::WormholeName;

/// The inputs that only the wormhole actor accepts.
pub(in crate::wormhole) enum WormholeInput {
    /// Something to send; it shares a commit with what else waits.
    Send {
        name: WormholeName,
        body: Zeroizing<Vec<u8>>,
        answer: oneshot::Sender<Result<u64, WormholesError>>,
    },
    /// A connection is open.
    Opened { run: u64 },
    /// A frame came over a connection.
    Frame { run: u64, text: String },
    /// A connection is gone, or none could be opened.
    Lost {
        run: u64,
        failure: Option<LinkFailure>,
    },
}

impl Interface for Actor {
    type Input = WormholeInput;
    type View = Vec<WormholeInfo>;
    type Event = WormholesEvent;
    type Error = WormholesError;
    const CLOSED: WormholesError = WormholesError::Closed;
}

/// The handle to the actor, which ends when this is dropped.
pub(in crate::wormhole) type ActorHandle = ActorRef<Shared<Actor>>;

impl ActorHandle {
    /// Queues a message and answers once it is durable.
    pub(in crate::wormhole) async fn send(
        &self,
        name: &WormholeName,
        body: Zeroizing<Vec<u8>>,
    ) -> Result<u64, WormholesError> {
        let (answer, answered) = oneshot::channel();
        let name = name.clone();
        self.shared
            .input(WormholeInput::Send { name, body, answer });
        answered.await.unwrap_or(Err(WormholesError::Closed))
    }
}
