//! Runs each request to a relay, and each mailbox watch, as its own task.
//!
//! A task reports to the actor, and is aborted when its state machine is dropped.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures_util::future::OptionFuture;
use sealpost_protocol::link::key::Direction;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;

use super::Actor;
use super::call::LinkInput;
use crate::actor::channel::Shared;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::link::{LinkRequest, RequestId};
use crate::link::http::HttpTransport;
use crate::link::transport::{LinkAddress, LinkTransport};
use crate::net::LinkFailure;
use crate::os::tasks::Tasks;

/// The transports to the relays.
pub(super) struct Transports {
    runtime: Handle,
    tasks: Tasks,
    shared: Arc<Shared<Actor>>,
    here: Option<Arc<dyn LinkTransport>>,
    over_http: BTreeMap<String, Arc<dyn LinkTransport>>,
    /// Changes whenever what is under way over the network is given up.
    given_up: watch::Sender<u64>,
    /// The counter that numbers machines and watches, so that stale reports can be recognised.
    counted: u64,
}

/// What is under way for one machine. Ended when this is dropped.
pub(super) struct Traffic {
    /// The machine's number, by which the actor routes a response back to it. A response for an
    /// earlier machine is dropped.
    pub(super) run: u64,
    requests: Vec<AbortOnDropHandle<()>>,
    watches: BTreeMap<Direction, (u64, AbortOnDropHandle<()>)>,
}

impl Traffic {
    pub(super) const fn new(run: u64) -> Self {
        Self {
            run,
            requests: Vec::new(),
            watches: BTreeMap::new(),
        }
    }

    /// Ends every request and watch.
    pub(super) fn end(&mut self) {
        *self = Self::new(self.run);
    }

    /// The direction of a watch that is open.
    pub(super) fn watched(&self, watch: u64) -> Option<Direction> {
        let mut watches = self.watches.iter();
        watches.find_map(|(direction, (number, _))| (*number == watch).then_some(*direction))
    }

    /// The directions that have an open watch.
    pub(super) fn watched_directions(&self) -> Vec<Direction> {
        self.watches.keys().copied().collect()
    }

    /// Ends every watch, and says on which directions there were any.
    pub(super) fn close_watches(&mut self) -> Vec<Direction> {
        std::mem::take(&mut self.watches).into_keys().collect()
    }

    /// Ends the watch on a direction, if it is open.
    pub(super) fn close_watch(&mut self, direction: Direction) {
        self.watches.remove(&direction);
    }
}

impl Transports {
    pub(super) fn new(runtime: Handle, tasks: Tasks, shared: Arc<Shared<Actor>>) -> Self {
        Self {
            runtime,
            tasks,
            shared,
            here: None,
            over_http: BTreeMap::new(),
            given_up: watch::channel(0).0,
            counted: 0,
        }
    }

    /// A number that nothing had before.
    pub(super) const fn count(&mut self) -> u64 {
        self.counted = self.counted.saturating_add(1);
        self.counted
    }

    /// The relay in this program.
    pub(super) fn set_here(&mut self, transport: Option<Arc<dyn LinkTransport>>) {
        self.here = transport;
    }

    /// The network has changed.
    pub(super) fn renew(&self) {
        self.over_http
            .values()
            .for_each(|transport| transport.renew());
    }

    /// Nothing that is under way over the network is waited for any more.
    pub(super) fn give_up(&self) {
        self.given_up
            .send_modify(|count| *count = count.wrapping_add(1));
    }

    /// The transport to a relay; none where it is the one in this program and doesn't run.
    fn to(&mut self, relay: Option<&str>) -> Result<Arc<dyn LinkTransport>, LinkFailure> {
        let Some(text) = relay else {
            return self.here.clone().ok_or(LinkFailure::RelayOff);
        };
        if let Some(transport) = self.over_http.get(text) {
            return Ok(Arc::clone(transport));
        }
        // It was read when the link was made.
        let url = RelayUrl::parse(text).map_err(|_| LinkFailure::NameNotFound)?;
        let transport: Arc<dyn LinkTransport> = Arc::new(HttpTransport::new(url));
        self.over_http
            .insert(text.to_owned(), Arc::clone(&transport));
        Ok(transport)
    }

    /// Sends a request in a new task. The actor gets the response as [`LinkInput::Answered`].
    pub(super) fn ask(
        &mut self,
        traffic: &mut Traffic,
        relay: Option<&str>,
        address: LinkAddress,
        id: RequestId,
        request: LinkRequest,
    ) {
        let run = traffic.run;
        let transport = self.to(relay);
        let shared = Arc::clone(&self.shared);
        let mut given_up = relay.map(|_| self.given_up.subscribe());
        // A read is a step only if its answer changes something.
        if !matches!(request, LinkRequest::Head(_) | LinkRequest::Page { .. }) {
            self.tasks.note_step();
        }
        let busy = self.tasks.busy();
        let task = self.runtime.spawn(async move {
            // Only a request over the network is given up.
            let given_up = OptionFuture::from(given_up.as_mut().map(watch::Receiver::changed));
            let outcome = match transport {
                Ok(transport) => tokio::select! {
                    outcome = transport.perform(address, request) => outcome,
                    Some(Ok(())) = given_up => Err(LinkFailure::Lost),
                },
                Err(failure) => Err(failure),
            };
            shared.input(LinkInput::Answered {
                run,
                id,
                outcome,
                busy,
            });
        });
        traffic.requests.retain(|task| !task.is_finished());
        traffic.requests.push(AbortOnDropHandle::new(task));
    }

    /// Watches a direction, in place of an earlier watch on it.
    pub(super) fn watch(
        &mut self,
        traffic: &mut Traffic,
        relay: Option<&str>,
        address: LinkAddress,
        direction: Direction,
    ) {
        traffic.close_watch(direction);
        let watch = self.count();
        let shared = Arc::clone(&self.shared);
        let transport = self.to(relay);
        let task = self.runtime.spawn(async move {
            let reporter = Arc::clone(&shared);
            let sink = Arc::new(move |event| reporter.input(LinkInput::Watched { watch, event }));
            if let Ok(transport) = transport {
                transport.watch(address, direction, sink).await;
            }
            // Whatever the transport reported, and if it reported nothing.
            shared.input(LinkInput::WatchEnded { watch });
        });
        let task = AbortOnDropHandle::new(task);
        traffic.watches.insert(direction, (watch, task));
    }
}
