//! The thread that owns a group: its store, its keys and its state machine.
//!
//! Inputs arrive on one channel. The actor feeds a batch of them to the state machine
//! (`core::device`), takes the resulting `Step` and commits it in one transaction. Only then does
//! it reply, run the effects and answer the batch's queries. All rules of delivery, pairing and
//! membership are in `core`.
//!
//! Invariants:
//! - nothing is pushed, acknowledged, answered or emitted before the commit that it follows from.
//!   The one exception: the handler may be called for the next message while the record of the
//!   previous one waits to share a commit;
//! - every commit is synced, except those that are repeated after a power failure: the rest of a
//!   send, the outcomes of pushes, and the transfers' deferred records;
//! - a failed commit drops the machine and everything in flight, and a new machine is built from
//!   the store;
//! - a new identity is added to the key store, then committed to the database, and only then is the
//!   old one removed, so the database always names keys that exist.

mod call;
mod group;
pub(crate) mod open;
mod relay_tasks;
mod reports;
mod runs;
mod sessions;
mod start;
mod upkeep;
mod vetting;
mod view;

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::pairing_words::pairing_words;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

pub(crate) use self::call::{ActorHandle, Routes};
use self::call::{Answer, Flushed, Input, Query, Shared, StoredCall};
use self::group::Group;
use self::runs::Runs;
use self::sessions::Sessions;
pub(crate) use self::start::{Choices, start};
use self::view::View;
pub(crate) use self::view::with_sending;
use super::store::Applied;
use crate::actor::timeout_until;
use crate::core::backoff::Backoff;
use crate::core::discovery::finding::RelayPlaces;
use crate::core::discovery::uplink::NetworkChange;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::event::Event;
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::message::Message;
use crate::core::group::sessions::catch_up::Receiving;
use crate::core::group::step::{Change, Effect, HandlerRun, Step, WordsRequest};
use crate::core::status::Connection;
use crate::core::timing::{STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS};
use crate::net::monitor::{ClockJumps, MonitorGuard, Notice};
use crate::net::session::receive::ReceiveCommand;
use crate::net::vetting::local_networks;
use crate::os::clock::Clock;
use crate::os::system_rng;

/// How many inputs may share one commit. A received message takes two.
const INPUTS_AT_ONCE_MAX: usize = 256;

/// How long a batch waits for the outcome of a message handler that was started before the commit.
const RUN_AHEAD_TIMEOUT: Duration = Duration::from_millis(1);
/// How long a batch may collect inputs before it is committed.
const TURN_MAX: Duration = Duration::from_millis(10);

/// How long after the last write the actor runs idle maintenance and truncates the WAL.
const TIDY_AFTER: Duration = Duration::from_secs(5);

/// The delay before a failed computation of pairing words is retried.
const WORDS_RETRY_DELAY: Duration = Duration::from_secs(2);

/// Computes pairing words. Returns `None` if Argon2id can't allocate its memory.
type ComputeWords = fn(&WordsRequest) -> Option<[String; 4]>;

/// A request to stop the actor. `closed` is dropped once the store is closed, to wake the callers.
struct End {
    closed: Vec<oneshot::Sender<()>>,
}

/// What waits for the commit of the current batch.
#[derive(Default)]
struct Batch {
    answers: Vec<Answer>,
    /// A query must see all earlier inputs. If each one forced a commit, a reader that follows a
    /// burst would cause a disk sync for every message.
    queries: Vec<Query>,
}

struct Actor {
    inputs: Receiver<Input>,
    shared: Arc<Shared>,
    clock: Arc<dyn Clock>,
    runtime: Handle,
    group: Group,
    relay: Option<RelayPlaces>,
    sessions: Sessions,
    /// How long closing waits for the relays.
    close_timeout: Duration,
    runs: Runs,
    /// Incremented when the state machine is rebuilt or the identity changes. Background tasks tag
    /// their results with it, so that outdated results can be ignored.
    generation: u64,
    /// The backoff after a storage failure. Only a successful write clears it, so a disk that stays
    /// full is retried at growing intervals.
    backoff: Backoff,
    jumps: ClockJumps,
    _monitor: MonitorGuard,
    /// Whether the message handler was started early, before the current batch's commit.
    is_ahead: bool,
    /// Whether the WAL has unsynced rows of a send, which the next send would have to wait for.
    has_unsynced_send: bool,
    /// A send that is durable, but whose history row a storage fault has delayed.
    late_send: Option<MessageId>,
    /// When idle maintenance is due. Every write postpones it.
    tidy_at: Option<Instant>,
    /// Requests for pairing words whose computation hasn't started.
    words: VecDeque<WordsRequest>,
    is_computing: bool,
    compute: ComputeWords,
    /// Set to the storage fault while the state machine has changes that failed to commit and it
    /// couldn't yet be rebuilt from the store.
    stale: Option<StorageFault>,
}

impl Actor {
    /// Runs until the group is closed.
    fn run(mut self) {
        self.commit(Vec::new());
        // Erase the messages that expired while the group was closed, even if it is closed at once.
        while self.expire() {}
        self.erase_history_keys();
        let end = loop {
            let first = self.wait();
            if let Some(end) = self.turn(first) {
                break end;
            }
        };
        self.shared.end();
        self.runs.abandon_all();
        self.sessions.end();
        // Release the store's lock before reporting that the group is closed.
        drop(self.group);
        drop(end.closed);
    }

    /// Waits for the next input or timer. If the actor is idle, it first syncs the WAL, so that the
    /// next send doesn't pay for the previous one's unsynced writes.
    fn wait(&mut self) -> Option<Input> {
        if self.needs_sync() {
            if let Ok(input) = self.inputs.try_recv() {
                return Some(input);
            }
            self.has_unsynced_send = false;
            if let Err(fault) = self.group.store.sync_wal() {
                tracing::debug!(%fault, "the WAL is synced with the next commit instead");
            }
        }
        self.inputs.recv_timeout(self.input_timeout()).ok()
    }

    /// Whether no commit will sync a send's rows soon. Online, the relay's acknowledgement causes one.
    fn needs_sync(&self) -> bool {
        self.has_unsynced_send && self.group.device.connection() != Connection::Connected
    }

    /// Processes one batch: feeds `first` and the inputs queued behind it to the state machine, and
    /// commits them together. Returns `Some` if the actor must stop.
    fn turn(&mut self, first: Option<Input>) -> Option<End> {
        if !self.is_backing_off() {
            self.restore_if_stale();
        }
        self.check_clock(Instant::now());
        let begun = Instant::now();
        let mut batch = Batch::default();
        let mut flushes = Vec::new();
        let mut next = first;
        let mut taken = 0;
        while let Some(input) = next {
            match input {
                Input::Abandon => return Some(End { closed: Vec::new() }),
                Input::Close(closed) => {
                    self.finish(batch);
                    self.erase_history_keys();
                    return Some(self.close(closed));
                }
                Input::Query(query) => {
                    self.restore_if_stale();
                    batch.queries.push(query);
                }
                // The next two inputs use the store, so all earlier inputs are committed first.
                Input::StoredCall(call) => {
                    self.restore_if_stale();
                    // A dummy answer forces the commit even during a backoff, because the call
                    // needs the store and the state machine to agree.
                    batch.answers.push(Box::new(drop));
                    self.finish(std::mem::take(&mut batch));
                    batch.answers.extend(self.feed_stored(call));
                }
                Input::SetRelay { from, to, answer } => {
                    self.restore_if_stale();
                    self.finish(std::mem::take(&mut batch));
                    let is_current = from.is_none() || self.relay == from;
                    let moved = is_current.then(|| self.set_relay(to)).transpose();
                    // The caller may have stopped waiting.
                    let _ = answer.send(moved.map(|moved| moved.is_some()));
                }
                Input::Flush(reply) => flushes.push(reply),
                Input::IssueListener => self.report_issues(),
                Input::Network(notice) => self.handle_notice(notice),
                input => batch.answers.extend(self.feed(input)),
            }
            taken += 1;
            // Check the batch limits before receiving, because a received input can't be put back.
            let has_room = taken < INPUTS_AT_ONCE_MAX && begun.elapsed() < TURN_MAX;
            let may_wait = batch.answers.is_empty();
            next = has_room.then(|| self.next_input(may_wait)).flatten();
        }
        let now_ms = self.clock.now_ms();
        if self
            .group
            .device
            .next_wakeup()
            .is_some_and(|due| due <= now_ms)
        {
            self.group.device.handle_wakeup(now_ms, &mut system_rng());
        }
        self.finish(batch);
        self.finish_late_send();
        self.expire();
        self.erase_history_keys();
        self.queue_missed_actions();
        self.sessions.probe_silent_relays(Instant::now());
        self.tidy();
        for reply in flushes {
            drop(reply.send(Flushed {
                next_timer_ms: self.next_timer_ms(self.clock.now_ms()),
                drains: self.sessions.drain_all(),
            }));
        }
        None
    }

    /// Commits a batch, and then runs its queries in their order.
    fn finish(&mut self, batch: Batch) {
        self.commit(batch.answers);
        for query in batch.queries {
            self.run_query(query);
        }
    }

    /// Reconnects after a clock jump, such as a system sleep, which may have killed the sessions.
    fn check_clock(&mut self, now: Instant) {
        if self.jumps.has_jumped(now, self.clock.now_ms()) {
            tracing::debug!("the clock jumped; starting the sessions afresh");
            self.renew_sessions();
        }
    }

    fn renew_sessions(&mut self) {
        self.group.device.handle_session_stale();
        self.sessions.renew();
    }

    fn handle_notice(&mut self, notice: Notice) {
        self.group.device.handle_local_networks(local_networks());
        match notice.network {
            Some(NetworkChange::Renew) => self.renew_sessions(),
            Some(NetworkChange::Hurry) => self.sessions.hurry(),
            None => {}
        }
    }

    /// Returns the next input of the current batch. If none is queued and `may_wait` is set (no
    /// call is waiting for the commit), waits briefly for a message handler that runs ahead.
    fn next_input(&mut self, may_wait: bool) -> Option<Input> {
        if let Ok(input) = self.inputs.try_recv() {
            return Some(input);
        }
        if !may_wait || !(self.run_ahead() || self.is_ahead) {
            return None;
        }
        self.inputs.recv_timeout(RUN_AHEAD_TIMEOUT).ok()
    }

    /// Starts the handler on the next message before the previous ones are committed, and returns
    /// whether it did. Otherwise, reading a full inbox would cost one disk sync per message.
    fn run_ahead(&mut self) -> bool {
        if self.stale.is_some() || self.is_backing_off() {
            return false;
        }
        let (group, now_ms) = (&mut self.group, self.clock.now_ms());
        let Some((run, message)) = group.device.run_ahead(now_ms, &group.store) else {
            return false;
        };
        self.start_run(run, message);
        self.sessions.release_permits(&self.group.device);
        self.is_ahead = true;
        true
    }

    fn start_run(&mut self, run: HandlerRun, message: Message) {
        let (runtime, shared) = (&self.runtime, &self.shared);
        if !self
            .runs
            .start(runtime, shared, self.generation, run, message)
        {
            self.group.device.handle_handler_missing(run);
        }
    }

    /// Passes one input to the state machine. For a call, returns the reply to send after commit.
    fn feed(&mut self, input: Input) -> Option<Answer> {
        if matches!(input, Input::Call(_)) {
            // An explicit call retries a failed store at once, even during a backoff.
            self.restore_if_stale();
        }
        let now_ms = self.clock.now_ms();
        let device = &mut self.group.device;
        match input {
            Input::Call(call) => return Some(call(device, now_ms, &mut system_rng())),
            Input::HandlerSet(is_set) => device.handle_handler_set(is_set),
            Input::KeepReceiving => device.handle_receiving(Receiving::Always),
            Input::HandlerDone {
                generation,
                run,
                outcome,
            } if generation == self.generation && self.runs.finish(run) => {
                device.handle_handler_outcome(run, outcome, now_ms);
            }
            Input::Words {
                generation,
                request,
                words,
            } => self.handle_words(generation, request, words),
            Input::Session {
                generation,
                relay,
                report,
            } if generation == self.generation => {
                self.shared.tasks.note_step();
                self.feed_report(relay, report, now_ms);
            }
            Input::Vetted {
                generation,
                relay,
                outcome,
            } if generation == self.generation => {
                self.feed_vetting(relay, outcome);
            }
            Input::Register(waiter) => self.sessions.register(Some(waiter), device),
            Input::Drain(reply) => drop(reply.send(self.sessions.drain(device))),
            Input::Hurry(relay) => self.sessions.hurry_relay(relay),
            Input::Reconnect => {
                self.sessions.hurry();
                self.sessions.register(None, device);
                device.handle_reconnect();
                device.handle_local_networks(local_networks());
            }
            // The input is outdated, or its only purpose was to wake the actor.
            _ => {}
        }
        None
    }

    /// Runs a query. If it wrote to the store, schedules idle maintenance.
    fn run_query(&mut self, query: Query) {
        // An earlier query of the batch may have caused a repair, which replaces the store.
        self.group.store.set_time(self.clock.now_ms());
        let written = self.group.store.rows_written();
        let fault = query(&self.group.store, &self.group.device);
        if self.group.store.rows_written() != written {
            self.note_rows();
        }
        if let Some(fault) = fault {
            self.handle_query_fault(fault);
        }
    }

    /// Runs a call that reads the store. All earlier inputs must already be committed.
    fn feed_stored(&mut self, call: StoredCall) -> Option<Answer> {
        let now_ms = self.clock.now_ms();
        match call(&self.group.store, &mut self.group.device, now_ms) {
            Ok(answer) => Some(answer),
            Err(fault) => {
                self.handle_query_fault(fault);
                None
            }
        }
    }

    /// Starts a repair if a query found the store damaged. Other faults only fail that query.
    fn handle_query_fault(&mut self, fault: StorageFault) {
        if fault == StorageFault::Damaged && self.stale.is_none() {
            self.rebuild(fault);
        }
    }

    /// Commits the state machine's pending changes, replies to the callers and runs the effects.
    fn commit(&mut self, mut answers: Vec<Answer>) {
        self.is_ahead = false;
        // Every read is preceded by `commit`, so setting the time here keeps expired messages
        // hidden even while the store can't be written.
        self.group.store.set_time(self.clock.now_ms());
        if let Some(fault) = self.stale {
            answers
                .into_iter()
                .for_each(|answer| answer(Err(fault.into())));
            return;
        }
        let now_ms = self.clock.now_ms();
        if answers.is_empty() && self.is_backing_off() {
            return;
        }
        if !answers.is_empty()
            && let Some(step) = self.group.device.drain_sends()
            && !self.commit_sends(step, std::mem::take(&mut answers))
        {
            return;
        }
        let step = self
            .group
            .device
            .drain(now_ms, &mut system_rng(), &self.group.store);
        let is_awaited = !answers.is_empty() || self.has_unsynced_send;
        let committed = match step.holds_only_push_outcomes() && !is_awaited {
            true => self.group.store.apply_without_sync(&step.changes),
            false => self.group.commit(&step),
        };
        match committed {
            Ok(applied) => {
                self.has_unsynced_send &= !applied.has_written;
                self.note_write(&applied);
                self.publish_view();
                for answer in answers {
                    answer(Ok(()));
                }
                // Order matters: acknowledge before a new goal can end the session, and push only
                // after the sessions know the current relay.
                self.acknowledge(&step);
                if step.restarts_identity() {
                    self.start_sessions().retire();
                }
                self.update_goals();
                self.run_effects(step, &applied);
            }
            Err(fault) => {
                for answer in answers {
                    answer(Err(fault.into()));
                }
                self.rebuild(fault);
            }
        }
    }

    /// Commits a step that contains only sends, and replies as soon as they are durable, before any
    /// envelope is sealed. Returns `false` if a write failed and the state machine was discarded.
    fn commit_sends(&mut self, step: Step, mut answers: Vec<Answer>) -> bool {
        let store = &mut self.group.store;
        let committed = match store.begin_send(&step.changes) {
            Ok(true) => {
                for answer in answers.drain(..) {
                    answer(Ok(()));
                }
                self.has_unsynced_send = true;
                store.finish_send(&step.changes)
            }
            Ok(false) => store.apply(&step.changes, None),
            Err(fault) => Err(fault),
        };
        let fault = committed.as_ref().err().copied();
        for answer in answers {
            answer(fault.map_or(Ok(()), |fault| Err(fault.into())));
        }
        match committed {
            Ok(applied) => {
                self.note_write(&applied);
                self.run_effects(step, &applied);
                true
            }
            Err(fault) => {
                self.rebuild(fault);
                false
            }
        }
    }

    fn note_write(&mut self, applied: &Applied) {
        if applied.has_written {
            self.backoff.reset();
            self.note_rows();
        }
    }

    /// Counts a write as a step, and postpones idle maintenance.
    fn note_rows(&mut self) {
        self.shared.note_change();
        self.tidy_at = Instant::now().checked_add(TIDY_AFTER);
    }

    /// Publishes the state machine's current state for the handle's synchronous getters.
    fn publish_view(&self) {
        let view = View::of(&self.group.device, self.relay.clone());
        self.shared.set_view(view);
        self.shared.set_relay_state(&self.group.device);
    }

    /// Updates which relays the sessions use, whether they receive and how much they may read.
    fn update_goals(&mut self) {
        let device = &self.group.device;
        self.sessions.release_permits(device);
        self.sessions.update_goals(device);
    }

    fn acknowledge(&self, step: &Step) {
        for effect in &step.effects {
            if let Effect::Acknowledge { session, blob } = effect {
                self.sessions
                    .command(*session, ReceiveCommand::Acknowledge(*session, *blob));
            }
        }
    }

    fn run_effects(&mut self, step: Step, applied: &Applied) {
        let written: Vec<DeliveryIssue> =
            step.changes.into_iter().filter_map(written_issue).collect();
        if !step.effects.is_empty() {
            self.shared.note_change();
        }
        let mut has_stored_issue = false;
        for effect in step.effects {
            match effect {
                Effect::Tell(event) => self.shared.notices.emit(event),
                Effect::Raise(issue) if written.contains(&issue) => has_stored_issue = true,
                Effect::Raise(issue) => self.shared.notices.raise(issue),
                Effect::TellMessageStored(id) => {
                    let found = applied.stored.iter().find(|(stored, _)| *stored == id);
                    if let Some(&(_, position)) = found {
                        self.shared.notices.emit(Event::MessageStored { position });
                    }
                }
                Effect::RestartSession(session) => {
                    self.sessions
                        .command(session, ReceiveCommand::Restart(session));
                }
                Effect::Push(batch) => self.sessions.push(batch.relay, batch.pushes),
                Effect::StartHandler { run, message } => self.start_run(run, message),
                Effect::AbandonHandler(run) => self.runs.abandon(run),
                Effect::ComputeWords(request) => {
                    self.words.push_back(request);
                    self.compute_words();
                }
                // `commit` has already run these effects.
                Effect::RestartIdentity | Effect::Acknowledge { .. } => {}
            }
        }
        self.shared.notices.report(applied);
        if has_stored_issue {
            self.report_issues();
        }
    }

    /// Emits the stored delivery issues that haven't been reported yet, if there is a listener.
    fn report_issues(&self) {
        while self.shared.notices.has_issue_listener() {
            let Ok(issues) = self.group.store.unreported_issues() else {
                return;
            };
            let Some(last) = issues.last().map(|issue| issue.id) else {
                return;
            };
            for stored in issues {
                self.shared.notices.raise(stored.issue);
            }
            // If marking fails, the issues are reported again later, which beats losing them.
            if self.group.store.mark_reported(last).is_err() {
                return;
            }
        }
    }

    /// Starts computing the next pairing words that are still needed. Only one computation runs at
    /// a time, because each takes tens of MiB and devices outside the group can trigger them.
    fn compute_words(&mut self) {
        if self.is_computing {
            return;
        }
        let device = &self.group.device;
        let Some(request) = std::iter::from_fn(|| self.words.pop_front())
            .find(|request| device.wants_words(request.target))
        else {
            return;
        };
        self.is_computing = true;
        let (shared, generation) = (Arc::clone(&self.shared), self.generation);
        let (compute, busy) = (self.compute, shared.tasks.busy());
        self.runtime.spawn_blocking(move || {
            let words = compute(&request);
            shared.input(Input::Words {
                generation,
                request,
                words,
            });
            shared.tasks.note_step();
            drop(busy);
        });
    }

    /// Handles a finished computation of pairing words. A failed one goes to the back of the queue.
    fn handle_words(&mut self, generation: u64, request: WordsRequest, words: Option<[String; 4]>) {
        self.is_computing = false;
        if generation == self.generation {
            match words {
                Some(words) => self.group.device.handle_words(request.target, words),
                None if self.group.device.wants_words(request.target) => {
                    self.words.push_back(request);
                }
                None => {}
            }
        }
        self.compute_words();
    }

    fn set_relay(&mut self, relay: RelayPlaces) -> Result<(), EngineError> {
        if let Some(fault) = self.stale {
            return Err(fault.into());
        }
        let found = relay.found.as_ref();
        self.group.store.set_relay(&relay.given, found)?;
        self.group.device.handle_home_moved(relay.current());
        self.relay = Some(relay);
        self.publish_view();
        self.update_goals();
        Ok(())
    }

    /// Recovers from a storage fault: starts a backoff, cancels everything in flight and tries to
    /// rebuild the state machine from the store.
    fn rebuild(&mut self, fault: StorageFault) {
        self.back_off();
        tracing::warn!(%fault, "a step could not be written; starting over from the store");
        if fault == StorageFault::Damaged {
            self.group.request_repair();
        }
        self.runs.abandon_all();
        self.start_sessions().end();
        self.stale = Some(fault);
        self.restore_if_stale();
    }

    /// Replaces the sessions and returns the old ones. This starts a new generation, so the results
    /// of all work in flight will be ignored.
    fn start_sessions(&mut self) -> Sessions {
        self.words.clear();
        self.generation = self.generation.saturating_add(1);
        let fresh = Sessions::new(&self.runtime, &self.shared, self.generation);
        std::mem::replace(&mut self.sessions, fresh)
    }

    /// Rebuilds the state machine from the store if a storage fault has left it stale.
    fn restore_if_stale(&mut self) {
        if self.stale.is_none() {
            return;
        }
        let now_ms = self.clock.now_ms();
        let repaired = self.group.repair(now_ms);
        match repaired.and_then(|()| self.group.restore(now_ms)) {
            Ok(()) => {
                self.stale = None;
                let has_handler = self.shared.handler().is_some();
                self.group.device.handle_handler_set(has_handler);
                self.publish_view();
                self.shared.note_change();
                // The rebuild ended the sessions and may have changed the pairing state. The new
                // state machine emits no events for that.
                let connection = self.group.device.connection();
                let notices = &self.shared.notices;
                notices.emit(Event::ConnectionChanged(connection));
                notices.emit(Event::PairingChanged);
                // A repair leaves a `StoreRepaired` issue to report.
                self.report_issues();
            }
            Err(fault) => {
                self.stale = Some(fault);
                if !self.is_backing_off() {
                    self.back_off();
                }
            }
        }
    }

    fn back_off(&mut self) {
        let now_ms = self.clock.now_ms();
        self.backoff
            .fail(STORE_BACKOFF_FIRST_MS, STORE_BACKOFF_MAX_MS, now_ms);
    }

    fn is_backing_off(&self) -> bool {
        self.backoff
            .lasts(STORE_BACKOFF_MAX_MS, self.clock.now_ms())
    }

    /// When the backoff ends, or else when the next timer or expiry is due.
    fn next_timer_ms(&self, now_ms: u64) -> Option<u64> {
        if self.backoff.lasts(STORE_BACKOFF_MAX_MS, now_ms) {
            return self.backoff.until_ms;
        }
        let wakeup = self.group.device.next_wakeup();
        wakeup.into_iter().chain(self.next_expiry_ms()).min()
    }

    /// The time until the next timer or maintenance.
    fn input_timeout(&self) -> Duration {
        let now_ms = self.clock.now_ms();
        let wait = timeout_until(self.next_timer_ms(now_ms), now_ms, Duration::from_millis(1));
        let upkeep = self
            .tidy_at
            .into_iter()
            .chain(self.sessions.next_probe())
            .min();
        let upkeep = upkeep.map(|due| {
            due.saturating_duration_since(Instant::now())
                .max(RUN_AHEAD_TIMEOUT)
        });
        upkeep.map_or(wait, |upkeep| upkeep.min(wait))
    }
}

fn words_of(request: &WordsRequest) -> Option<[String; 4]> {
    match pairing_words(&request.admitter, &request.joiner, &request.secret) {
        Ok(words) => Some(words.as_array().map(str::to_owned)),
        Err(error) => {
            // The cause is a lack of memory, so an immediate retry would fail too.
            tracing::error!(%error, "no pairing words");
            std::thread::sleep(WORDS_RETRY_DELAY);
            None
        }
    }
}

fn written_issue(change: Change) -> Option<DeliveryIssue> {
    match change {
        Change::IssueAdded { issue, .. } => Some(issue),
        _ => None,
    }
}
