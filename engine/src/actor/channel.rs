//! The channel from a handle to the actor of the links or of the wormholes, and the state that
//! they share.

use std::sync::mpsc::{self, Receiver, Sender};
use std::sync::{Arc, Mutex};

use tokio::sync::oneshot;

use super::handle::{ActorRef, Control};
use super::listeners::{Events, Listeners};
use crate::net::monitor::Notice;
use crate::os::mutex::lock;

/// The types that an actor exchanges with its handle.
pub(crate) trait Interface: 'static {
    /// The inputs that only this actor accepts.
    type Input: Send;
    /// The committed state, which the handle reads without waiting for the actor.
    type View: Default + Send + Sync;
    type Event: Clone + PartialEq + Send;
    type Error: Send;
    /// The error of a call that the actor doesn't answer, because it has stopped.
    const CLOSED: Self::Error;
}

/// A message on the channel of the actor `A`.
pub(crate) enum Input<A: Interface> {
    Own(A::Input),
    /// Runs a call, and answers it.
    Call(Box<dyn FnOnce(&mut A) + Send>),
    /// Retry now, skipping any backoff.
    Hurry,
    /// The network or the clock changed.
    Network(Notice),
    /// Stop. The sender is dropped once the store is closed.
    Close(oneshot::Sender<()>),
    /// The last handle was dropped.
    Abandon,
}

/// What the actor `A` shares with its handle and its tasks.
pub(crate) struct Shared<A: Interface> {
    inputs: Sender<Input<A>>,
    view: Mutex<Arc<A::View>>,
    pub(crate) listeners: Listeners<A::Event>,
}

impl<A: Interface> Shared<A> {
    /// Returns the shared state, and the actor's end of the channel.
    pub(crate) fn channel() -> (Arc<Self>, Receiver<Input<A>>) {
        let (inputs, receiver) = mpsc::channel();
        let shared = Self {
            inputs,
            view: Mutex::default(),
            listeners: Listeners::default(),
        };
        (Arc::new(shared), receiver)
    }

    /// Sends the actor an input. Does nothing if the actor has stopped.
    pub(crate) fn send(&self, input: Input<A>) {
        drop(self.inputs.send(input));
    }

    /// Like [`Self::send`], for one of the actor's own inputs.
    pub(crate) fn input(&self, input: A::Input) {
        self.send(Input::Own(input));
    }

    pub(crate) fn set_view(&self, view: A::View) {
        *lock(&self.view) = Arc::new(view);
    }
}

impl<A: Interface> Control for Shared<A> {
    fn stop(&self, closed: Option<oneshot::Sender<()>>) {
        self.send(closed.map_or(Input::Abandon, Input::Close));
    }

    fn notify(&self, notice: Notice) {
        self.send(Input::Network(notice));
    }
}

impl<A: Interface> ActorRef<Shared<A>> {
    /// The committed state.
    pub(crate) fn view(&self) -> Arc<A::View> {
        Arc::clone(&lock(&self.shared.view))
    }

    pub(crate) fn listen(&self) -> Events<A::Event> {
        self.shared.listeners.listen()
    }

    pub(crate) fn hurry(&self) {
        self.shared.send(Input::Hurry);
    }

    /// Runs a call and answers once its changes are durable.
    pub(crate) async fn call<T: Send + 'static>(
        &self,
        run: impl FnOnce(&mut A) -> Result<T, A::Error> + Send + 'static,
    ) -> Result<T, A::Error> {
        let (reply, answer) = oneshot::channel();
        self.shared.send(Input::Call(Box::new(move |actor| {
            // If the caller has stopped waiting, the call still takes effect.
            drop(reply.send(run(actor)));
        })));
        answer.await.unwrap_or(Err(A::CLOSED))
    }

    /// Like [`Self::call`], for a call on the link or wormhole `name`.
    pub(crate) async fn call_on<Name: Clone + Send + 'static, T: Send + 'static>(
        &self,
        name: &Name,
        run: impl FnOnce(&mut A, &Name) -> Result<T, A::Error> + Send + 'static,
    ) -> Result<T, A::Error> {
        let name = name.clone();
        self.call(move |actor| run(actor, &name)).await
    }
}
