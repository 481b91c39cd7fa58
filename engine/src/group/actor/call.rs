//! How calls, handlers and sessions reach the actor.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};

use rand_core::OsRng;
use tokio::sync::{oneshot, watch};

use super::view::View;
use crate::actor::BoxFuture;
use crate::actor::handle::{ActorRef, Control};
use crate::actor::subscription::Subscription;
use crate::core::device::Device;
use crate::core::error::{EngineError, StorageFault};
use crate::core::event::Event;
use crate::core::finding::RelayPlaces;
use crate::core::issue::{DeliveryIssue, HandlerError};
use crate::core::message::Message;
use crate::core::relay_access::RelayState;
use crate::core::status::{ConnectFailure, Connection};
use crate::core::step::{HandlerRun, WordsRequest};
use crate::group::notices::Notices;
use crate::group::store::Store;
use crate::net::monitor::Notice;
use crate::net::session::Report;
use crate::net::session::backoff::Failures;
use crate::net::session::dialect::DialectMemory;
use crate::net::session::push::PushFailure;
use crate::os::mutex::lock;

/// The one message handler.
pub(crate) type MessageHandler =
    Arc<dyn Fn(Message) -> BoxFuture<Result<(), HandlerError>> + Send + Sync>;

/// Answers a call, given what became of the commit.
pub(super) type Answer = Box<dyn FnOnce(Result<(), EngineError>) + Send>;

/// Runs a call on the machine.
pub(super) type Call = Box<dyn FnOnce(&mut Device, u64, &mut OsRng) -> Answer + Send>;

/// Runs a call on the machine with what the store holds at that moment, or says why that
/// can't be read.
pub(super) type StoredCall =
    Box<dyn FnOnce(&Store, &mut Device, u64) -> Result<Answer, StorageFault> + Send>;

/// Works on the committed state, without the machine; says what failed.
pub(super) type Query = Box<dyn FnOnce(&Store, &Device) -> Option<StorageFault> + Send>;

/// What the actor can be given.
pub(super) enum Input {
    /// A call on the machine.
    Call(Call),
    /// A call on the machine that rests on what the store holds.
    StoredCall(StoredCall),
    /// Something for the store alone.
    Query(Query),
    /// Changes the relay; with `from`, only if that is still the current one. Answers whether it
    /// was changed.
    SetRelay {
        from: Option<RelayPlaces>,
        to: RelayPlaces,
        answer: oneshot::Sender<Result<bool, EngineError>>,
    },
    /// A message handler was set or cancelled.
    HandlerSet(bool),
    /// Receive from now on, whether or not there is something to send.
    KeepReceiving,
    /// Somebody listens to delivery issues now.
    IssueListener,
    /// A run of the message handler ended.
    HandlerDone {
        generation: u64,
        run: HandlerRun,
        outcome: Result<(), HandlerError>,
    },
    /// Pairing words were computed, or couldn't be.
    Words {
        generation: u64,
        request: WordsRequest,
        words: Option<[String; 4]>,
    },
    /// A session has something to say.
    Session { generation: u64, report: Report },
    /// Register with the relay again. The sender is dropped after the attempt.
    Register(oneshot::Sender<()>),
    /// Answer once the relay has delivered all that it holds.
    Drain(oneshot::Sender<()>),
    /// Connect now.
    Reconnect,
    /// Look at the clock.
    Wake,
    /// The network or the clock changed.
    Network(Notice),
    /// Close the group.
    Close(oneshot::Sender<()>),
    /// Nobody holds the group any more.
    Abandon,
}

/// What the actor shares with its handle, its handlers and its sessions.
pub(crate) struct Shared {
    inputs: Sender<Input>,
    view: Mutex<Arc<View>>,
    /// What of the view the search for the relay follows.
    route: watch::Sender<RelayRoute>,
    relay_state: watch::Sender<RelayState>,
    handler: Mutex<Option<MessageHandler>>,
    is_closed: AtomicBool,
    pub(super) notices: Notices,
    pub(super) push_failure: PushFailure,
    pub(super) dialect: DialectMemory,
    /// Of the Receive Session; a new machine goes on with them.
    pub(super) receive_failures: Failures,
}

impl Shared {
    pub(super) fn new(inputs: Sender<Input>, notices: Notices, view: View) -> Self {
        Self {
            inputs,
            route: watch::channel(RelayRoute::of(&view)).0,
            view: Mutex::new(Arc::new(view)),
            relay_state: watch::Sender::default(),
            handler: Mutex::new(None),
            is_closed: AtomicBool::new(false),
            notices,
            push_failure: PushFailure::default(),
            dialect: DialectMemory::default(),
            receive_failures: Failures::default(),
        }
    }

    /// Gives the actor an input; nothing happens once it is gone.
    pub(super) fn input(&self, input: Input) {
        drop(self.inputs.send(input));
    }

    pub(super) fn handler(&self) -> Option<MessageHandler> {
        lock(&self.handler).clone()
    }

    pub(super) fn set_view(&self, view: View) {
        let route = RelayRoute::of(&view);
        self.route.send_if_modified(|now| {
            let is_other = *now != route;
            *now = route;
            is_other
        });
        *lock(&self.view) = Arc::new(view);
    }

    pub(super) fn set_relay_state(&self, state: RelayState) {
        self.relay_state
            .send_if_modified(|now| std::mem::replace(now, state) != *now);
    }

    /// No call is answered from now on, and what the handler holds is let go.
    pub(super) fn end(&self) {
        self.is_closed.store(true, Ordering::SeqCst);
        drop(lock(&self.handler).take());
        self.notices.close();
    }

    fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::SeqCst)
    }
}

/// Where a group's relay is, and how it is reached.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct RelayRoute {
    pub(crate) places: Option<RelayPlaces>,
    pub(crate) connection: Connection,
}

impl RelayRoute {
    fn of(view: &View) -> Self {
        Self {
            places: view.relay.clone(),
            connection: view.connection,
        }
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
pub(crate) type ActorHandle = ActorRef<Shared>;

impl ActorHandle {
    /// Gives the actor any input.
    #[cfg(test)]
    pub(super) fn shared_input(&self, input: Input) {
        self.shared.input(input);
    }

    /// The committed state.
    pub(crate) fn view(&self) -> Arc<View> {
        Arc::clone(&lock(&self.shared.view))
    }

    /// Where the relay is and how it is reached, and what becomes of both.
    pub(crate) fn routes(&self) -> watch::Receiver<RelayRoute> {
        self.shared.route.subscribe()
    }

    pub(crate) fn relay_states(&self) -> watch::Receiver<RelayState> {
        self.shared.relay_state.subscribe()
    }

    /// Events and their listeners.
    pub(crate) fn events(&self) -> &Notices {
        &self.shared.notices
    }

    /// Reports that the member history has a new line.
    pub(crate) fn report_members(&self) {
        self.events()
            .emit(Event::MembersChanged(self.view().members.clone()));
    }

    /// Why the last attempt to push, or to read the inbox before that, found no relay.
    pub(crate) fn push_failure(&self) -> Option<ConnectFailure> {
        let catching_up = self.view().catch_up_failure;
        catching_up.or_else(|| self.shared.push_failure.last())
    }

    /// Runs a call and answers once its changes are durable. What couldn't be written is the
    /// answer to a refused call, too: one that is refused for now leaves a wish behind.
    pub(crate) async fn call<T: Send + 'static>(
        &self,
        run: impl FnOnce(&mut Device, u64, &mut OsRng) -> Result<T, EngineError> + Send + 'static,
    ) -> Result<T, EngineError> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::Call(Box::new(move |device, now_ms, rng| {
                let result = run(device, now_ms, rng);
                // A caller that has gone away takes no answer; the call stands.
                Box::new(move |committed: Result<(), EngineError>| {
                    drop(reply.send(committed.and(result)));
                })
            })));
        answer.await.unwrap_or(Err(EngineError::Closed))
    }

    /// Runs a call that can't be refused.
    pub(crate) async fn change(
        &self,
        run: impl FnOnce(&mut Device, u64, &mut OsRng) + Send + 'static,
    ) -> Result<(), EngineError> {
        self.call(|device, now_ms, rng| {
            run(device, now_ms, rng);
            Ok(())
        })
        .await
    }

    /// Runs a call on the machine that rests on a row of the store, in one input: whatever was
    /// called before is committed when the row is read, and nothing comes in between.
    pub(crate) async fn call_with<S, T: Send + 'static>(
        &self,
        ask: impl FnOnce(&Store) -> Result<S, StorageFault> + Send + 'static,
        run: impl FnOnce(&mut Device, S, u64) -> Result<T, EngineError> + Send + 'static,
    ) -> Result<T, EngineError> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::StoredCall(Box::new(move |store, device, now_ms| {
                let stored = match ask(store) {
                    Ok(stored) => stored,
                    Err(fault) => {
                        drop(reply.send(Err(fault.into())));
                        return Err(fault);
                    }
                };
                let result = run(device, stored, now_ms);
                Ok(Box::new(move |committed: Result<(), EngineError>| {
                    drop(reply.send(committed.and(result)));
                }))
            })));
        answer.await.unwrap_or(Err(EngineError::Closed))
    }

    /// Asks something of the committed state. Writes nothing that the machine reads.
    pub(crate) async fn query<T: Send + 'static>(
        &self,
        ask: impl FnOnce(&Store, &Device) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, EngineError> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::Query(Box::new(move |store, device| {
                let result = ask(store, device);
                let fault = result.as_ref().err().copied();
                drop(reply.send(result));
                fault
            })));
        match answer.await {
            Ok(result) => result.map_err(EngineError::Storage),
            Err(_) => Err(EngineError::Closed),
        }
    }

    /// Changes what stands in the store alone: the machine never reads it. Durable on return.
    pub(crate) async fn change_store<T: Send + 'static>(
        &self,
        run: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, EngineError> {
        self.query(move |store, _| run(store)).await
    }

    /// Changes the relay; with `from`, only if that is still the current one. Returns whether it
    /// was changed.
    pub(crate) async fn set_relay(
        &self,
        from: Option<RelayPlaces>,
        to: RelayPlaces,
    ) -> Result<bool, EngineError> {
        let (answer, answered) = oneshot::channel();
        self.shared.input(Input::SetRelay { from, to, answer });
        answered.await.unwrap_or(Err(EngineError::Closed))
    }

    /// Registers the message handler.
    pub(crate) fn set_handler(&self, handler: MessageHandler) -> Result<Subscription, EngineError> {
        if self.shared.is_closed() {
            return Err(EngineError::Closed);
        }
        let mut held = lock(&self.shared.handler);
        if held.is_some() {
            return Err(EngineError::MessageHandlerAlreadySet);
        }
        *held = Some(handler);
        drop(held);
        self.shared.input(Input::HandlerSet(true));
        let shared = Arc::clone(&self.shared);
        Ok(Subscription::new(move || {
            // It may hold the group, whose end needs the lock.
            let handler = lock(&shared.handler).take();
            drop(handler);
            shared.input(Input::HandlerSet(false));
        }))
    }

    /// Registers a listener of delivery issues.
    pub(crate) fn listen_to_issues(
        &self,
        listener: impl Fn(DeliveryIssue) + Send + Sync + 'static,
    ) -> Subscription {
        let subscription = self.shared.notices.listen_to_issues(listener);
        self.shared.input(Input::IssueListener);
        subscription
    }

    /// Registers with the relay again, and returns after the attempt.
    pub(crate) async fn register(&self) {
        let (waiter, attempted) = oneshot::channel();
        self.shared.input(Input::Register(waiter));
        drop(attempted.await);
    }

    /// Waits until the relay has delivered all that it holds. `false` without a Receive Session.
    pub(crate) async fn drain_relay(&self) -> bool {
        let (waiter, drained) = oneshot::channel();
        self.shared.input(Input::Drain(waiter));
        drained.await.is_ok()
    }

    /// Receives from now on.
    pub(crate) fn keep_receiving(&self) {
        self.shared.input(Input::KeepReceiving);
    }

    /// Connects now.
    pub(crate) fn reconnect(&self) {
        self.shared.input(Input::Reconnect);
    }

    /// Looks at the clock.
    pub(crate) fn wake(&self) {
        self.shared.input(Input::Wake);
    }
}
