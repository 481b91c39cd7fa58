//! The link actor's inputs, view and handle.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Actor;
use crate::actor::ActorRef;
use crate::actor::channel::{Interface, Shared};
use crate::core::group::prekeys::Protection;
use crate::core::link::{Answer, LinkName, RequestId, WatchEvent};
use crate::link::error::LinksError;
use crate::link::event::LinksEvent;
use crate::link::info::LinkInfo;
use crate::link::transport::{LinkAddress, LinkTransport};
use crate::net::LinkFailure;
use crate::os::tasks::{Busy, Settled};

/// The inputs that only the link actor accepts.
pub(in crate::link) enum LinkInput {
    /// A request of a machine was answered, or not.
    Answered {
        run: u64,
        id: RequestId,
        outcome: Result<Answer, LinkFailure>,
        /// Held until the requests that follow from the answer have begun.
        busy: Busy,
    },
    /// A watch saw something.
    Watched { watch: u64, event: WatchEvent },
    /// A watch is over.
    WatchEnded { watch: u64 },
    /// The relay in this program.
    Here(Option<Arc<dyn LinkTransport>>),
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

impl Interface for Actor {
    type Input = LinkInput;
    type View = View;
    type Event = LinksEvent;
    type Error = LinksError;
    const CLOSED: LinksError = LinksError::Closed;
}

/// The handle to the actor, which ends when this is dropped.
pub(in crate::link) type ActorHandle = ActorRef<Shared<Actor>>;

impl ActorHandle {
    pub(in crate::link) fn set_here(&self, transport: Option<Arc<dyn LinkTransport>>) {
        self.shared.input(LinkInput::Here(transport));
    }

    /// See [`Links::finish_work`](crate::link::Links::finish_work).
    pub(in crate::link) async fn finish_work(&self) -> Result<Settled, LinksError> {
        let tasks = self.call(|actor| Ok(actor.fetch_watched())).await?;
        tasks.until_idle().await;
        // This call runs after the events of the last answer are published.
        let due_ms = self.call(|actor| Ok(actor.next_timer_ms())).await?;
        Ok(tasks.until_idle().await.and(tasks.timer_at(due_ms)))
    }
}
