//! Dispatches events and delivery issues to listeners.
//!
//! Owns the listeners, their queue and the thread that calls them one at a time, so that a slow
//! listener delays neither messages nor the actor. Events are queued until the first listener is
//! registered. Issues are not, because the store keeps them.
//!
//! Invariants:
//! - listeners are called in the order of emission;
//! - of the states that replace each other (members, connection, pairing) only the latest is
//!   queued, so a slow or missing listener costs a bounded amount of memory.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::mem::{discriminant, take};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;

use sealpost_protocol::message_id::MessageId;
use tokio::sync::oneshot;

use super::store::Applied;
use crate::actor::subscription::Subscription;
use crate::core::group::conversation::ConversationEvent;
use crate::core::group::event::Event;
use crate::core::group::issue::DeliveryIssue;
use crate::os::mutex::lock;

type Listener<T> = Arc<dyn Fn(T) + Send + Sync>;

/// The queue from the actor to the listener thread. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Notices {
    shared: Arc<Shared>,
}

#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    queue: VecDeque<Notice>,
    /// The ids that have a `MessageChanged` event in the queue, so that each is queued only once.
    changed: BTreeSet<MessageId>,
    event_listeners: BTreeMap<u64, Listener<Event>>,
    issue_listeners: BTreeMap<u64, Listener<DeliveryIssue>>,
    conversation_listeners: BTreeMap<u64, Listener<ConversationEvent>>,
    listeners_made: u64,
    /// Whether an event listener was ever registered. Until then, events stay queued.
    had_event_listener: bool,
    is_closed: bool,
}

enum Notice {
    Event(Event),
    Issue(DeliveryIssue),
    Conversation(ConversationEvent),
    /// Dropped when its turn has come.
    Flush(oneshot::Sender<()>),
}

impl Notices {
    /// Starts the thread that calls the listeners.
    pub(crate) fn start() -> std::io::Result<Self> {
        let notices = Self {
            shared: Arc::default(),
        };
        let shared = Arc::clone(&notices.shared);
        thread::Builder::new()
            .name("sealpost-notices".to_owned())
            .spawn(move || shared.run())?;
        Ok(notices)
    }

    pub(crate) fn emit(&self, event: Event) {
        self.shared.lock().add_event(event);
        self.shared.changed.notify_one();
    }

    /// Emits the changes that a commit made to the message history to the current listeners.
    pub(crate) fn report(&self, applied: &Applied) {
        if applied.changed.is_empty() && applied.events.is_empty() {
            return;
        }
        let mut state = self.shared.lock();
        if !state.conversation_listeners.is_empty() {
            let events = applied.events.iter().cloned();
            state.queue.extend(events.map(Notice::Conversation));
        }
        for &id in &applied.changed {
            state.add_event(Event::MessageChanged { id });
        }
        drop(state);
        self.shared.changed.notify_one();
    }

    pub(crate) fn listen_to_conversation(
        &self,
        listener: impl Fn(ConversationEvent) + Send + Sync + 'static,
    ) -> Subscription {
        let state = self.shared.lock();
        self.subscribe(state, |state| &mut state.conversation_listeners, listener)
    }

    /// Emits a delivery issue to the current listeners.
    pub(crate) fn raise(&self, issue: DeliveryIssue) {
        self.shared.lock().queue.push_back(Notice::Issue(issue));
        self.shared.changed.notify_one();
    }

    pub(crate) fn has_issue_listener(&self) -> bool {
        !self.shared.lock().issue_listeners.is_empty()
    }

    pub(crate) fn listen(&self, listener: impl Fn(Event) + Send + Sync + 'static) -> Subscription {
        let mut state = self.shared.lock();
        state.had_event_listener = true;
        let subscription = self.subscribe(state, |state| &mut state.event_listeners, listener);
        self.shared.changed.notify_one();
        subscription
    }

    pub(crate) fn listen_to_issues(
        &self,
        listener: impl Fn(DeliveryIssue) + Send + Sync + 'static,
    ) -> Subscription {
        let state = self.shared.lock();
        self.subscribe(state, |state| &mut state.issue_listeners, listener)
    }

    /// Adds `listener` to the map that `listeners` selects, and then releases the lock.
    fn subscribe<T: 'static>(
        &self,
        mut state: MutexGuard<'_, State>,
        listeners: fn(&mut State) -> &mut BTreeMap<u64, Listener<T>>,
        listener: impl Fn(T) + Send + Sync + 'static,
    ) -> Subscription {
        state.listeners_made += 1;
        let id = state.listeners_made;
        listeners(&mut state).insert(id, Arc::new(listener));
        let shared = Arc::clone(&self.shared);
        Subscription::new(move || {
            // Drop the listener outside the lock. It may own the last `Engine`, and closing the
            // group takes the same lock.
            let listener = listeners(&mut shared.lock()).remove(&id);
            drop(listener);
        })
    }

    /// Waits until the listeners have returned from all that is queued for them.
    pub(crate) async fn flush(&self) {
        let (marker, flushed) = oneshot::channel();
        {
            let mut state = self.shared.lock();
            if state.is_closed {
                return;
            }
            state.queue.push_back(Notice::Flush(marker));
        }
        self.shared.changed.notify_one();
        let _ = flushed.await;
    }

    /// Makes the listener thread exit once it has dispatched the queued notices.
    pub(crate) fn close(&self) {
        self.shared.lock().is_closed = true;
        self.shared.changed.notify_one();
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    fn run(&self) {
        while let Some(call) = self.next() {
            call();
        }
        // Drop the listeners outside the lock, because one of them may own the last `Engine`.
        let mut state = self.lock();
        let listeners = (
            take(&mut state.event_listeners),
            take(&mut state.issue_listeners),
            take(&mut state.conversation_listeners),
        );
        drop(state);
        drop(listeners);
    }

    /// Blocks until a notice can be dispatched. Returns `None` once the queue is closed and
    /// drained.
    fn next(&self) -> Option<Box<dyn FnOnce()>> {
        let mut state = self.lock();
        loop {
            if let Some(call) = state.take() {
                return Some(call);
            }
            if state.is_closed {
                return None;
            }
            state = self
                .changed
                .wait(state)
                .unwrap_or_else(PoisonError::into_inner);
        }
    }
}

impl State {
    fn add_event(&mut self, event: Event) {
        if self.had_event_listener && self.event_listeners.is_empty() {
            return;
        }
        let replaces = match &event {
            Event::MembersChanged(_)
            | Event::ConnectionChanged(_)
            | Event::PairingChanged
            | Event::GroupRenamed => true,
            // Don't queue these for a future listener, which can read the history instead.
            Event::MessageStored { .. } | Event::MessageChanged { .. }
                if !self.had_event_listener =>
            {
                return;
            }
            Event::MessageChanged { id } => {
                if !self.changed.insert(*id) {
                    return;
                }
                false
            }
            Event::StatusChanged { .. }
            | Event::JoinRequested(_)
            | Event::StaleRequest { .. }
            | Event::AdmissionDropped { .. }
            | Event::MessageStored { .. } => false,
        };
        if replaces {
            let kind = discriminant(&event);
            self.queue.retain(|waiting| match waiting {
                Notice::Event(of) => discriminant(of) != kind,
                Notice::Issue(_) | Notice::Conversation(_) | Notice::Flush(_) => true,
            });
        }
        self.queue.push_back(Notice::Event(event));
    }

    /// Removes the first notice that can be dispatched, and returns a closure that dispatches it.
    fn take(&mut self) -> Option<Box<dyn FnOnce()>> {
        let may_emit = |notice: &Notice| match notice {
            Notice::Event(_) => self.had_event_listener,
            Notice::Issue(_) | Notice::Conversation(_) | Notice::Flush(_) => true,
        };
        let place = self.queue.iter().position(may_emit)?;
        match self.queue.remove(place)? {
            Notice::Event(event) => {
                if let Event::MessageChanged { id } = &event {
                    self.changed.remove(id);
                }
                Some(dispatch(&self.event_listeners, event))
            }
            Notice::Conversation(event) => Some(dispatch(&self.conversation_listeners, event)),
            Notice::Issue(issue) => Some(dispatch(&self.issue_listeners, issue)),
            Notice::Flush(marker) => Some(Box::new(|| drop(marker))),
        }
    }
}

fn dispatch<T: Clone + 'static>(
    listeners: &BTreeMap<u64, Listener<T>>,
    notice: T,
) -> Box<dyn FnOnce()> {
    let listeners: Vec<_> = listeners.values().cloned().collect();
    Box::new(move || {
        for listener in listeners {
            // A panic must neither end the shared thread nor skip the remaining listeners.
            if catch_unwind(AssertUnwindSafe(|| listener(notice.clone()))).is_err() {
                tracing::error!("a listener panicked");
            }
        }
    })
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use sealpost_testkit::wait::TIMEOUT;

    use super::*;
    use crate::core::status::{Connection, Status, StatusReason};

    fn status(status: Status) -> Event {
        Event::StatusChanged {
            status,
            reason: Some(StatusReason::Created),
        }
    }

    #[test]
    fn early_events_reach_the_first_listener_with_state_events_coalesced() {
        let notices = Notices::start().unwrap();
        notices.emit(status(Status::PendingJoin));
        notices.emit(Event::ConnectionChanged(Connection::Connecting));
        notices.emit(Event::MessageStored { position: 1 });
        notices.emit(status(Status::Member));
        notices.emit(Event::ConnectionChanged(Connection::Connected));
        let (told, tells) = mpsc::channel();
        let _subscription = notices.listen(move |event| told.send(event).unwrap());
        let next = || tells.recv_timeout(TIMEOUT).unwrap();
        assert!(matches!(
            next(),
            Event::StatusChanged {
                status: Status::PendingJoin,
                ..
            }
        ));
        assert!(matches!(
            next(),
            Event::StatusChanged {
                status: Status::Member,
                ..
            }
        ));
        assert!(matches!(
            next(),
            Event::ConnectionChanged(Connection::Connected)
        ));
        notices.emit(Event::MessageStored { position: 2 });
        assert!(matches!(next(), Event::MessageStored { position: 2 }));
        notices.close();
        assert!(
            tells.recv().is_err(),
            "the thread ends and drops the listener"
        );
    }

    #[test]
    fn a_listener_that_panics_or_is_cancelled_does_not_stop_the_others() {
        let notices = Notices::start().unwrap();
        let (told, tells) = mpsc::channel();
        let broken = notices.listen(|_| panic!("on purpose"));
        drop(notices.listen(move |event| told.send(event).unwrap()));
        notices.emit(status(Status::Member));
        broken.cancel();
        notices.emit(status(Status::Leaving));
        let mut seen = std::iter::from_fn(|| tells.recv_timeout(TIMEOUT).ok());
        assert!(seen.any(|event| matches!(
            event,
            Event::StatusChanged {
                status: Status::Leaving,
                ..
            }
        )));
        notices.close();
    }

    #[test]
    fn later_listeners_get_the_event_on_which_one_panics() {
        let notices = Notices::start().unwrap();
        let (sender, events) = mpsc::channel();
        notices.listen(|_| panic!("on purpose"));
        notices.listen(move |event| sender.send(event).unwrap());
        notices.emit(Event::GroupRenamed);
        notices.close();
        assert!(matches!(events.recv(), Ok(Event::GroupRenamed)));
    }

    #[test]
    fn message_changed_events_are_coalesced_for_a_slow_listener() {
        let notices = Notices::start().unwrap();
        let (told, tells) = mpsc::channel();
        let (go_on, may_go_on) = mpsc::channel::<()>();
        let may_go_on = Mutex::new(may_go_on);
        let _subscription = notices.listen(move |event| {
            if let Event::MessageChanged { id } = event {
                told.send(id).unwrap();
                let _ = may_go_on.lock().unwrap().recv_timeout(TIMEOUT);
            }
        });
        let id = |number| MessageId::from_bytes([number; 32]);
        notices.emit(Event::MessageChanged { id: id(0) });
        assert_eq!(tells.recv_timeout(TIMEOUT).unwrap(), id(0));
        // While the listener is blocked on message 0, messages 1 and 2 change seven times. Message
        // 0 changes again too, and must be reported again because the listener may have read it.
        for number in [1, 2, 1, 1, 2, 0, 2, 1] {
            notices.emit(Event::MessageChanged { id: id(number) });
        }
        notices.close();
        drop(go_on);
        let rest: Vec<_> = tells.iter().collect();
        assert_eq!(rest, [id(1), id(2), id(0)]);
    }

    #[test]
    fn issues_do_not_wait_behind_events_that_nobody_listens_to() {
        let notices = Notices::start().unwrap();
        notices.emit(status(Status::Member));
        assert!(!notices.has_issue_listener());
        let (told, tells) = mpsc::channel();
        let _subscription = notices.listen_to_issues(move |issue| told.send(issue).unwrap());
        assert!(notices.has_issue_listener());
        notices.raise(DeliveryIssue::Unauthorized);
        assert_eq!(
            tells.recv_timeout(TIMEOUT).unwrap(),
            DeliveryIssue::Unauthorized
        );
        notices.close();
    }
}
