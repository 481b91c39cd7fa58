//! How calls, handlers and sessions reach the actor.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::Sender;
use std::sync::{Arc, Mutex};

use sealpost_protocol::key::NoisePublic;
use tokio::sync::{oneshot, watch};

use super::view::View;
use crate::actor::BoxFuture;
use crate::actor::handle::{ActorRef, Control};
use crate::actor::subscription::Subscription;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::device::Device;
use crate::core::group::event::Event;
use crate::core::group::issue::{DeliveryIssue, HandlerError};
use crate::core::group::message::Message;
use crate::core::group::prekeys::keyring::Keyring;
use crate::core::group::relays::relay_access::RelayState;
use crate::core::group::relays::relay_list::{GroupRelays, RelayRoute};
use crate::core::group::step::{HandlerRun, WordsRequest};
use crate::core::status::{ConnectFailure, Connection};
use crate::group::notices::Notices;
use crate::group::store::Store;
use crate::net::monitor::Notice;
use crate::net::session::Report;
use crate::net::session::backoff::Failures;
use crate::net::session::dialect::DialectMemory;
use crate::net::session::push::PushFailure;
use crate::net::vetting::VetError;
use crate::os::SystemRng;
use crate::os::mutex::lock;
use crate::os::tasks::{Settled, Tasks};

pub(crate) type MessageHandler =
    Arc<dyn Fn(Message) -> BoxFuture<Result<(), HandlerError>> + Send + Sync>;

/// Replies to a caller, given the result of the commit.
pub(super) type Answer = Box<dyn FnOnce(Result<(), EngineError>) + Send>;

/// A call on the state machine. The `u64` is the current time in Unix ms.
pub(super) type Call = Box<dyn FnOnce(&mut Device, u64, &mut SystemRng) -> Answer + Send>;

/// A call on the state machine that reads the store first. Fails if the store can't be read.
pub(super) type StoredCall =
    Box<dyn FnOnce(&Store, &mut Device, u64) -> Result<Answer, StorageFault> + Send>;

/// Runs on the committed state and can't change the state machine. Returns any storage fault.
pub(super) type Query = Box<dyn FnOnce(&Store, &Device) -> Option<StorageFault> + Send>;

/// A message on the actor's channel.
pub(super) enum Input {
    Call(Call),
    StoredCall(StoredCall),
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
    /// Keep a Receive Session open from now on, even when there is nothing to send.
    KeepReceiving,
    /// A listener of delivery issues was registered, so report the unreported ones.
    IssueListener,
    /// A run of the message handler ended.
    HandlerDone {
        generation: u64,
        run: HandlerRun,
        outcome: Result<(), HandlerError>,
    },
    /// A computation of pairing words finished. `words` is `None` if it failed.
    Words {
        generation: u64,
        request: WordsRequest,
        words: Option<[String; 4]>,
    },
    /// A report from a relay session.
    Session {
        generation: u64,
        relay: NoisePublic,
        report: Report,
    },
    /// The address that a member gave for a relay was checked.
    Vetted {
        generation: u64,
        relay: NoisePublic,
        outcome: Result<(), VetError>,
    },
    /// Register with the relays again. The sender is dropped after the attempts.
    Register(oneshot::Sender<()>),
    /// Reply with a channel per relay, which answers once that relay has delivered every blob.
    Drain(oneshot::Sender<Vec<oneshot::Receiver<()>>>),
    /// Run the timers that are due, and reply once all earlier inputs have had their effects.
    Flush(oneshot::Sender<Flushed>),
    /// Connect to this relay now, skipping the backoff.
    Hurry(NoisePublic),
    /// Connect to all relays now, and retry the queued copies.
    Reconnect,
    /// Read the clock and run the timers that are due.
    Wake,
    /// The network or the clock changed.
    Network(Notice),
    /// Commit and stop. The sender is dropped once the store is closed.
    Close(oneshot::Sender<()>),
    /// The last handle was dropped: stop without committing the current batch.
    Abandon,
}

/// The reply to [`Input::Flush`].
pub(super) struct Flushed {
    /// When the next timer of the state machine or the store is due.
    pub(super) next_timer_ms: Option<u64>,
    /// A channel per relay, which answers or closes once no blob is on its way from there.
    pub(super) drains: Vec<oneshot::Receiver<()>>,
}

/// What the actor shares with its handle, its handlers and its sessions.
pub(crate) struct Shared {
    inputs: Sender<Input>,
    view: Mutex<Arc<View>>,
    /// The part of the view that relay discovery watches.
    route: watch::Sender<Routes>,
    relay_state: watch::Sender<RelayState>,
    group_relays: watch::Sender<GroupRelays>,
    /// Notifies the callers that wait for a change of the view or the store.
    changes: watch::Sender<()>,
    handler: Mutex<Option<MessageHandler>>,
    is_closed: AtomicBool,
    pub(super) notices: Notices,
    pub(super) tasks: Tasks,
    pub(super) push_failure: PushFailure,
    pub(super) dialect: DialectMemory,
    /// Home's count of failed Receive Sessions, kept here so that its backoff survives a rebuild.
    pub(super) receive_failures: Failures,
}

impl Shared {
    pub(super) fn new(inputs: Sender<Input>, notices: Notices, tasks: Tasks, view: View) -> Self {
        Self {
            inputs,
            route: watch::channel(Routes::of(&view)).0,
            view: Mutex::new(Arc::new(view)),
            relay_state: watch::Sender::default(),
            group_relays: watch::Sender::default(),
            changes: watch::Sender::default(),
            handler: Mutex::new(None),
            is_closed: AtomicBool::new(false),
            notices,
            tasks,
            push_failure: PushFailure::default(),
            dialect: DialectMemory::default(),
            receive_failures: Failures::default(),
        }
    }

    /// Sends the actor an input. Does nothing if the actor has stopped.
    pub(super) fn input(&self, input: Input) {
        drop(self.inputs.send(input));
    }

    pub(super) fn handler(&self) -> Option<MessageHandler> {
        lock(&self.handler).clone()
    }

    pub(super) fn keyring(&self) -> Option<Arc<Keyring>> {
        lock(&self.view).keyring.clone()
    }

    pub(super) fn set_view(&self, view: View) {
        let route = Routes::of(&view);
        *lock(&self.view) = Arc::new(view);
        publish(&self.route, route);
    }

    pub(super) fn set_relay_state(&self, device: &Device) {
        publish(&self.group_relays, device.group_relays());
        publish(&self.relay_state, device.relay_state());
    }

    /// Counts a step that has changed the view or the store, and wakes those that wait for one.
    pub(super) fn note_change(&self) {
        self.tasks.note_step();
        self.changes.send_replace(());
    }

    /// Marks the group as closed, drops the message handler and stops the listener thread.
    pub(super) fn end(&self) {
        self.is_closed.store(true, Ordering::SeqCst);
        drop(lock(&self.handler).take());
        self.notices.close();
        self.changes.send_replace(());
    }

    fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::SeqCst)
    }
}

/// Sets a watched value, and wakes the watchers only if it has changed.
fn publish<T: PartialEq>(watched: &watch::Sender<T>, value: T) {
    watched.send_if_modified(|now| std::mem::replace(now, value) != *now);
}

/// The addresses of a group's relays and the state of the connections to them.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Routes {
    pub(crate) places: Option<RelayPlaces>,
    /// The connection to the configured relay, whose addresses are `places`.
    pub(crate) connection: Connection,
    pub(crate) relays: Vec<(RelayRoute, Connection)>,
}

impl Routes {
    fn of(view: &View) -> Self {
        Self {
            places: view.relay.clone(),
            connection: view.home_connection,
            relays: view.relays.clone(),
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
    #[cfg(test)]
    pub(super) fn shared_input(&self, input: Input) {
        self.shared.input(input);
    }

    /// Returns the group's state as of the last commit, without waiting for the actor.
    pub(crate) fn view(&self) -> Arc<View> {
        Arc::clone(&lock(&self.shared.view))
    }

    /// Subscribes to the changes of the view and the store. Closing counts as one.
    pub(crate) fn changes(&self) -> watch::Receiver<()> {
        self.shared.changes.subscribe()
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.shared.is_closed()
    }

    /// Subscribes to changes of the relay's addresses and of the connection state.
    pub(crate) fn routes(&self) -> watch::Receiver<Routes> {
        self.shared.route.subscribe()
    }

    pub(crate) fn relay_states(&self) -> watch::Receiver<RelayState> {
        self.shared.relay_state.subscribe()
    }

    pub(crate) fn group_relays(&self) -> watch::Receiver<GroupRelays> {
        self.shared.group_relays.subscribe()
    }

    pub(crate) fn events(&self) -> &Notices {
        &self.shared.notices
    }

    /// Emits `MembersChanged`, so that listeners notice a new entry in the member history.
    pub(crate) fn report_members(&self) {
        self.events()
            .emit(Event::MembersChanged(self.view().members.clone()));
    }

    /// Why the last attempt to push, or to read the inbox before pushing, couldn't reach the relay.
    pub(crate) fn push_failure(&self) -> Option<ConnectFailure> {
        let view = self.view();
        // The failure of one relay is no obstacle while another works.
        let has_another = view.relays.len() > 1 && view.connection == Connection::Connected;
        let pushing = self.shared.push_failure.last().filter(|_| !has_another);
        view.catch_up_failure.or(pushing)
    }

    /// Runs `run` on the state machine and returns once its changes are durable. A commit error
    /// takes precedence over an error from `run`, because even a refused call can write: a leave
    /// that has to wait is recorded for later.
    pub(crate) async fn call<T: Send + 'static>(
        &self,
        run: impl FnOnce(&mut Device, u64, &mut SystemRng) -> Result<T, EngineError> + Send + 'static,
    ) -> Result<T, EngineError> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::Call(Box::new(move |device, now_ms, rng| {
                let result = run(device, now_ms, rng);
                // If the caller has stopped waiting, the call still takes effect.
                Box::new(move |committed: Result<(), EngineError>| {
                    drop(reply.send(committed.and(result)));
                })
            })));
        answer.await.unwrap_or(Err(EngineError::Closed))
    }

    /// Like [`Self::call`], for a closure that can't fail.
    pub(crate) async fn change(
        &self,
        run: impl FnOnce(&mut Device, u64, &mut SystemRng) + Send + 'static,
    ) -> Result<(), EngineError> {
        self.call(|device, now_ms, rng| {
            run(device, now_ms, rng);
            Ok(())
        })
        .await
    }

    /// Reads the store with `read` and passes the result to `run` on the state machine, atomically.
    /// All earlier calls are committed before the read, and no input runs between the two closures.
    pub(crate) async fn call_with<S, T: Send + 'static>(
        &self,
        read: impl FnOnce(&Store) -> Result<S, StorageFault> + Send + 'static,
        run: impl FnOnce(&mut Device, S, u64) -> Result<T, EngineError> + Send + 'static,
    ) -> Result<T, EngineError> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::StoredCall(Box::new(move |store, device, now_ms| {
                let stored = match read(store) {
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

    /// Runs `read` on the committed state. It must not write rows that the state machine uses.
    pub(crate) async fn query<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Store, &Device) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, EngineError> {
        let answer = self.start_query(read).await;
        Ok(answer.map_err(|_| EngineError::Closed)??)
    }

    fn start_query<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Store, &Device) -> Result<T, StorageFault> + Send + 'static,
    ) -> oneshot::Receiver<Result<T, StorageFault>> {
        let (reply, answer) = oneshot::channel();
        self.shared
            .input(Input::Query(Box::new(move |store, device| {
                let result = read(store, device);
                let fault = result.as_ref().err().copied();
                drop(reply.send(result));
                fault
            })));
        answer
    }

    /// Writes rows that the state machine never reads, such as the draft. Durable on return.
    pub(crate) async fn change_store<T: Send + 'static>(
        &self,
        run: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, EngineError> {
        self.query(move |store, _| run(store)).await
    }

    /// Like [`Self::change_store`], for a thread that may block.
    pub(crate) fn change_store_blocking<T: Send + 'static>(
        &self,
        run: impl FnOnce(&Store) -> Result<T, StorageFault> + Send + 'static,
    ) -> Result<T, EngineError> {
        let answer = self.start_query(move |store, _| run(store)).blocking_recv();
        Ok(answer.map_err(|_| EngineError::Closed)??)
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
            // Drop the handler outside the lock. It may own the last `Engine`, and closing the
            // group takes the same lock.
            let handler = lock(&shared.handler).take();
            drop(handler);
            shared.input(Input::HandlerSet(false));
        }))
    }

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

    /// Waits until each connected relay has delivered its whole inbox, or has failed. Returns
    /// `false` if none has delivered it.
    pub(crate) async fn drain_relays(&self) -> bool {
        let (reply, relays) = oneshot::channel();
        self.shared.input(Input::Drain(reply));
        let mut is_any_drained = false;
        for drained in relays.await.unwrap_or_default() {
            is_any_drained |= drained.await.is_ok();
        }
        is_any_drained
    }

    pub(crate) fn tasks(&self) -> &Tasks {
        &self.shared.tasks
    }

    /// See [`Engine::finish_work`](crate::Engine::finish_work).
    pub(crate) async fn finish_work(&self) -> Settled {
        let tasks = self.tasks();
        tasks.poke();
        tasks.until_idle().await;
        let (reply, flushed) = oneshot::channel();
        self.shared.input(Input::Flush(reply));
        let Ok(flushed) = flushed.await else {
            return Settled::default();
        };
        for drained in flushed.drains {
            let _ = drained.await;
        }
        // The reports of those sessions are steps, which must be counted before this returns.
        let _ = self.query(|_, _| Ok(())).await;
        self.shared.notices.flush().await;
        tasks
            .until_idle()
            .await
            .and(tasks.timer_at(flushed.next_timer_ms))
    }

    /// Connects to one relay now, skipping its backoff.
    pub(crate) fn hurry_relay(&self, relay: NoisePublic) {
        self.shared.input(Input::Hurry(relay));
    }

    pub(crate) fn keep_receiving(&self) {
        self.shared.input(Input::KeepReceiving);
    }

    pub(crate) fn reconnect(&self) {
        self.shared.input(Input::Reconnect);
    }

    pub(crate) fn wake(&self) {
        self.shared.input(Input::Wake);
    }
}
