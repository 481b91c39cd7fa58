//! The channel from the handle to the actor, and the state that they share.

use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};

use sealpost_protocol::limit::WORMHOLE_FRAME_BYTES_MAX;
use tokio::sync::{Semaphore, oneshot};
use zeroize::Zeroizing;

use super::Actor;
use crate::actor::{ActorRef, Control};
use crate::net::LinkFailure;
use crate::net::monitor::Notice;
use crate::os::mutex::lock;
use crate::wormhole::error::WormholesError;
use crate::wormhole::event::{Listeners, WormholesEvents};
use crate::wormhole::info::WormholeInfo;
use crate::wormhole::name::WormholeName;

/// Frames that came and weren't looked at yet may take so much together.
const ROOM_BYTES: usize = 4 * WORMHOLE_FRAME_BYTES_MAX;

/// What a frame takes of it at least, so that small ones are bounded too.
const FRAME_BYTES_MIN: usize = 4_096;

/// Runs a call, and answers it.
pub(super) type Call = Box<dyn FnOnce(&mut Actor) + Send>;

/// What the thread can be given.
pub(super) enum Input {
    /// A call.
    Call(Call),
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
    /// Try now.
    Hurry,
    /// The network or the clock changed.
    Network(Notice),
    /// Close.
    Close(oneshot::Sender<()>),
    /// Nobody holds the wormholes any more.
    Abandon,
}

/// What the thread shares with its handle and its connections.
pub(in crate::wormhole) struct Shared {
    inputs: Sender<Input>,
    /// The committed state.
    view: Mutex<Arc<Vec<WormholeInfo>>>,
    pub(super) listeners: Listeners,
    /// Room for frames that weren't looked at yet.
    pub(super) room: Semaphore,
}

/// What a frame takes of the room.
pub(super) fn room_of(text: &str) -> usize {
    text.len().clamp(FRAME_BYTES_MIN, ROOM_BYTES)
}

impl Shared {
    pub(super) fn new(inputs: Sender<Input>) -> Self {
        Self {
            inputs,
            view: Mutex::default(),
            listeners: Listeners::default(),
            room: Semaphore::new(ROOM_BYTES),
        }
    }

    /// Gives the thread an input; nothing happens once it is gone.
    pub(super) fn input(&self, input: Input) {
        drop(self.inputs.send(input));
    }

    pub(super) fn set_view(&self, view: Vec<WormholeInfo>) {
        *lock(&self.view) = Arc::new(view);
    }
}

impl Control for Shared {
    fn stop(&self, closed: Option<oneshot::Sender<()>>) {
        self.input(closed.map_or(Input::Abandon, Input::Close));
    }

    fn notify(&self, notice: Notice) {
        self.input(Input::Network(notice));
    }
}

/// The handle to the actor, which ends when this is dropped.
pub(in crate::wormhole) type ActorHandle = ActorRef<Shared>;

impl ActorHandle {
    /// The committed state.
    pub(in crate::wormhole) fn view(&self) -> Arc<Vec<WormholeInfo>> {
        Arc::clone(&lock(&self.shared.view))
    }

    pub(in crate::wormhole) fn listen(&self) -> WormholesEvents {
        self.shared.listeners.listen()
    }

    pub(in crate::wormhole) fn hurry(&self) {
        self.shared.input(Input::Hurry);
    }

    /// Queues a message and answers once it is durable.
    pub(in crate::wormhole) async fn send(
        &self,
        name: &WormholeName,
        body: Zeroizing<Vec<u8>>,
    ) -> Result<u64, WormholesError> {
        let (answer, answered) = oneshot::channel();
        let name = name.clone();
        self.shared.input(Input::Send { name, body, answer });
        answered.await.unwrap_or(Err(WormholesError::Closed))
    }

    /// Runs a call and answers once its changes are durable.
    pub(in crate::wormhole) async fn call<T: Send + 'static>(
        &self,
        run: impl FnOnce(&mut Actor) -> Result<T, WormholesError> + Send + 'static,
    ) -> Result<T, WormholesError> {
        let (reply, answer) = oneshot::channel();
        self.shared.input(Input::Call(Box::new(move |actor| {
            // A caller that has gone away takes no answer; the call stands.
            drop(reply.send(run(actor)));
        })));
        answer.await.unwrap_or(Err(WormholesError::Closed))
    }
}
