//! The channel from the handle to the actor, and the state that they share.

use std::collections::BTreeMap;
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};

use tokio::sync::oneshot;

use super::Actor;
use crate::actor::{ActorRef, Control};
use crate::core::group::prekeys::Protection;
use crate::core::link::{Answer, LinkName, RequestId, WatchEvent};
use crate::link::error::LinksError;
use crate::link::event::{LinksEvents, Listeners};
use crate::link::info::LinkInfo;
use crate::link::transport::{LinkAddress, LinkTransport};
use crate::net::LinkFailure;
use crate::net::monitor::Notice;
use crate::os::mutex::lock;

/// Runs a call, and answers it.
pub(super) type Call = Box<dyn FnOnce(&mut Actor) + Send>;

/// What the thread can be given.
pub(super) enum Input {
    /// A call.
    Call(Call),
    /// A request of a machine was answered, or not.
    Answered {
        run: u64,
        id: RequestId,
        outcome: Result<Answer, LinkFailure>,
    },
    /// A watch saw something.
    Watched { watch: u64, event: WatchEvent },
    /// A watch is over.
    WatchEnded { watch: u64 },
    /// The relay in this program.
    Here(Option<Arc<dyn LinkTransport>>),
    /// Try now.
    Hurry,
    /// The network or the clock changed.
    Network(Notice),
    /// Whether somebody looks.
    Watching(bool),
    /// Close.
    Close(oneshot::Sender<()>),
    /// Nobody holds the links any more.
    Abandon,
}

/// What can be seen without asking the thread: the committed state.
#[derive(Default)]
pub(in crate::link) struct View {
    pub(in crate::link) links: Vec<LinkInfo>,
    pub(in crate::link) here: Vec<LinkAddress>,
    /// The mailboxes of the paired links, wherever they are.
    pub(in crate::link) paired: BTreeMap<LinkName, LinkAddress>,
    pub(in crate::link) protection: BTreeMap<LinkName, Protection>,
    pub(in crate::link) erasing: usize,
}

/// What the thread shares with its handle and its requests.
pub(in crate::link) struct Shared {
    inputs: Sender<Input>,
    view: Mutex<Arc<View>>,
    pub(super) listeners: Listeners,
}

impl Shared {
    pub(super) fn new(inputs: Sender<Input>) -> Self {
        Self {
            inputs,
            view: Mutex::default(),
            listeners: Listeners::default(),
        }
    }

    /// Gives the thread an input; nothing happens once it is gone.
    pub(super) fn input(&self, input: Input) {
        drop(self.inputs.send(input));
    }

    pub(super) fn set_view(&self, view: View) {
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
pub(in crate::link) type ActorHandle = ActorRef<Shared>;

impl ActorHandle {
    /// The committed state.
    pub(in crate::link) fn view(&self) -> Arc<View> {
        Arc::clone(&lock(&self.shared.view))
    }

    pub(in crate::link) fn listen(&self) -> LinksEvents {
        self.shared.listeners.listen()
    }

    pub(in crate::link) fn set_here(&self, transport: Option<Arc<dyn LinkTransport>>) {
        self.shared.input(Input::Here(transport));
    }

    pub(in crate::link) fn hurry(&self) {
        self.shared.input(Input::Hurry);
    }

    pub(in crate::link) fn set_watching(&self, is_watching: bool) {
        self.shared.input(Input::Watching(is_watching));
    }

    /// Runs a call and answers once its changes are durable.
    pub(in crate::link) async fn call<T: Send + 'static>(
        &self,
        run: impl FnOnce(&mut Actor) -> Result<T, LinksError> + Send + 'static,
    ) -> Result<T, LinksError> {
        let (reply, answer) = oneshot::channel();
        self.shared.input(Input::Call(Box::new(move |actor| {
            // A caller that has gone away takes no answer; the call stands.
            drop(reply.send(run(actor)));
        })));
        answer.await.unwrap_or(Err(LinksError::Closed))
    }
}
