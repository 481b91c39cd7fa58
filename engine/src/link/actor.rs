//! The actor thread that owns the store, the key and the state machines of a profile's links.
//!
//! Inputs arrive through one channel. The actor feeds each to a state machine, commits the
//! resulting step in one transaction, and only then replies and runs the step's effects.
//!
//! Invariants:
//! - Nothing is sent, answered or emitted before the commit that it depends on.
//! - After a failed commit, the state machine and its requests are dropped, and a new machine is
//!   built from the store.
//! - Late responses and watch events for a dropped machine are ignored.

mod call;
mod calls;
mod commit;
mod entry;
mod erasing;
mod pairing;
mod start;
#[cfg(test)]
mod tests;
mod traffic;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

use sealpost_protocol::link::key::Direction;
use tokio::sync::oneshot;

pub(super) use self::call::ActorHandle;
use self::call::LinkInput;
use self::entry::Entry;
use self::erasing::Erasing;
use self::pairing::PairingEntry;
pub(super) use self::start::start;
use self::traffic::{Traffic, Transports};
use super::store::LinkStore;
use super::transport::LinkTransport;
use crate::actor::channel::{Input, Shared};
use crate::actor::timeout_until;
use crate::core::backoff::Backoff;
use crate::core::discovery::uplink::NetworkChange;
use crate::core::link::pairing::LinkPairing;
use crate::core::link::{Answer, ClockJump, Link, LinkName, RequestId, WatchClose, WatchEvent};
use crate::net::LinkFailure;
use crate::net::monitor::{ClockJumps, MonitorGuard};
use crate::os::clock::Clock;
use crate::os::system_rng;
use crate::os::tasks::Tasks;

/// How many inputs are taken before the timers are looked at.
const INPUTS_AT_ONCE_MAX: usize = 64;

/// A timer that is due again at once waits so long, so that no fault can keep the thread busy.
const TIMER_MIN: Duration = Duration::from_millis(5);

/// How many links there may be: as many as the relay inside the app has mailboxes for, less
/// those that a pairing takes besides.
pub(super) const LINKS_MAX: usize = 24;

/// The owner of the links.
pub(super) struct Actor {
    inputs: Receiver<Input<Self>>,
    shared: Arc<Shared<Self>>,
    clock: Arc<dyn Clock>,
    store: LinkStore,
    tasks: Tasks,
    transports: Transports,
    links: BTreeMap<LinkName, Entry>,
    /// Those that are being paired. A link that a pairing made has the same name.
    pairings: BTreeMap<LinkName, PairingEntry>,
    erasing: Vec<Erasing>,
    /// While it lasts after a failure of the store, no machine is rebuilt.
    backoff: Backoff,
    jumps: ClockJumps,
    /// The last reading of the clock, which was looked at for a jump. Machines get no other: the
    /// clock may be set between any two readings, and what it makes old is given up.
    now_ms: u64,
    _monitor: MonitorGuard,
}

impl Actor {
    /// Runs until the links are closed.
    fn run(mut self) {
        let closed = loop {
            let first = self.inputs.recv_timeout(self.input_timeout()).ok();
            if let Some(end) = self.turn(first) {
                break end;
            }
        };
        self.shared.listeners.close();
        self.links.clear();
        self.pairings.clear();
        self.erasing.clear();
        // Close the store before signalling completion, so that the caller can reopen it at once.
        drop(self.store);
        drop(closed);
    }

    /// How long an input may be waited for.
    fn input_timeout(&self) -> Duration {
        timeout_until(self.next_timer_ms(), self.clock.now_ms(), TIMER_MIN)
    }

    fn next_timer_ms(&self) -> Option<u64> {
        let links = self.links.values().filter_map(Entry::next_timer);
        let pairings = self.pairings.values().filter_map(PairingEntry::next_timer);
        let erasing = self.erasing.iter().filter_map(Erasing::next_timer);
        let backoff = self.backoff.until_ms;
        links.chain(pairings).chain(erasing).chain(backoff).min()
    }

    fn publish(&self) {
        if self.shared.listeners.has_pending() {
            self.tasks.note_step();
        }
        self.shared.listeners.publish();
    }

    /// Runs the timers that are due, and reads each watched mailbox as if its watch had reported an
    /// envelope, because such a report may be on its way. Returns the tracker of the requests.
    fn fetch_watched(&mut self) -> Tasks {
        self.fire_timers();
        let stored = WatchEvent::Stored { last: 0 };
        let watched = self.links.iter().flat_map(|(name, entry)| {
            let directions = entry.traffic.watched_directions().into_iter();
            directions.map(|direction| (name.clone(), direction))
        });
        for (name, direction) in Vec::from_iter(watched) {
            self.feed_watch(&name, direction, stored);
        }
        for name in self.pairings_where(|entry| !entry.traffic.watched_directions().is_empty()) {
            self.watch_pairing(&name, stored);
        }
        self.tasks.clone()
    }

    /// Takes an input and those that wait behind it, and what is due. Returns who closes the
    /// links, if somebody does.
    fn turn(&mut self, first: Option<Input<Self>>) -> Option<Option<oneshot::Sender<()>>> {
        let mut next = first;
        let mut taken = 0;
        while let Some(input) = next {
            self.read_clock();
            match input {
                Input::Close(closed) => return Some(Some(closed)),
                Input::Abandon => return Some(None),
                Input::Call(call) => {
                    // Somebody who asks is worth a try at any time.
                    self.backoff.hurry();
                    self.revive();
                    call(self);
                }
                Input::Hurry => self.hurry(),
                Input::Network(notice) => match notice.network {
                    Some(NetworkChange::Renew) => self.renew(),
                    Some(NetworkChange::Hurry) => self.hurry(),
                    None => {}
                },
                Input::Own(input) => self.take(input),
            }
            self.publish();
            taken += 1;
            let has_room = taken < INPUTS_AT_ONCE_MAX;
            next = has_room.then(|| self.inputs.try_recv().ok()).flatten();
        }
        self.read_clock();
        self.revive();
        self.fire_timers();
        self.publish();
        None
    }

    /// Reads the clock, and notices that it jumped before anything is measured by it.
    fn read_clock(&mut self) {
        let now_ms = self.clock.now_ms();
        self.now_ms = now_ms;
        let Some(by_ms) = self.jumps.jumped_by(Instant::now(), now_ms) else {
            return;
        };
        tracing::debug!("the clock jumped; trying the links afresh");
        let jump = ClockJump { by_ms, now_ms };
        for entry in self.links.values_mut() {
            if let Some(link) = entry.machine.link() {
                link.handle_clock_jump(jump);
            }
        }
        self.rebase_erasing(jump);
        self.renew();
    }

    fn take(&mut self, input: LinkInput) {
        match input {
            LinkInput::Answered {
                run,
                id,
                outcome,
                busy,
            } => {
                self.take_answer(run, id, outcome);
                drop(busy);
            }
            LinkInput::Watched { watch, event } => self.take_watch(watch, event),
            LinkInput::WatchEnded { watch } => {
                self.take_watch(watch, WatchEvent::Closed(WatchClose::Other));
            }
            LinkInput::Here(transport) => self.set_here(transport),
        }
    }

    fn take_answer(&mut self, run: u64, id: RequestId, outcome: Result<Answer, LinkFailure>) {
        let now_ms = self.now_ms;
        let (failure, answer) = match outcome {
            Ok(answer) => (None, answer),
            Err(failure) => (Some(failure), Answer::NoAnswer),
        };
        let has_run = |traffic: &Traffic| traffic.run == run;
        if let Some(entry) = self.links.values_mut().find(|one| has_run(&one.traffic)) {
            entry.failure = failure;
            let name = entry.of.name.clone();
            self.feed_link(&name, |link| {
                link.handle_answer(id, answer, now_ms, &mut system_rng())
            });
        } else if let Some(entry) = self.pairings.values_mut().find(|one| has_run(&one.traffic)) {
            entry.failure = failure;
            let name = entry.of.name.clone();
            self.feed_pairing(&name, |pairing, now_ms| {
                pairing.handle_answer(id, answer, now_ms, &mut system_rng());
            });
        } else if let Some(place) = self.erasing.iter().position(|one| has_run(&one.traffic)) {
            self.take_erased(place, id, answer);
        }
    }

    fn take_watch(&mut self, watch: u64, event: WatchEvent) {
        let is_closed = matches!(event, WatchEvent::Closed(_));
        let watched = |traffic: &mut Traffic| {
            let direction = traffic.watched(watch)?;
            if is_closed {
                traffic.close_watch(direction);
            }
            Some(direction)
        };
        let mut links = self.links.iter_mut();
        let link = links.find_map(|(name, entry)| {
            watched(&mut entry.traffic).map(|direction| (name.clone(), direction))
        });
        if let Some((name, direction)) = link {
            self.feed_watch(&name, direction, event);
            return;
        }
        let mut pairings = self.pairings.iter_mut();
        let pairing =
            pairings.find_map(|(name, entry)| watched(&mut entry.traffic).map(|_| name.clone()));
        if let Some(name) = pairing {
            self.watch_pairing(&name, event);
        }
    }

    /// Gives a link's machine an input, if it has a machine, and commits the result.
    fn feed_link(&mut self, name: &LinkName, feed: impl FnOnce(&mut Link)) {
        let entry = self.links.get_mut(name);
        if let Some(link) = entry.and_then(|entry| entry.machine.link()) {
            feed(link);
            self.commit_or_back_off(name);
        }
    }

    fn feed_watch(&mut self, name: &LinkName, direction: Direction, event: WatchEvent) {
        let now_ms = self.now_ms;
        self.feed_link(name, |link| {
            link.handle_watch(direction, event, now_ms, &mut system_rng())
        });
    }

    fn set_here(&mut self, transport: Option<Arc<dyn LinkTransport>>) {
        let is_on = transport.is_some();
        self.transports.set_here(transport);
        if is_on {
            self.hurry_those(|relay| relay.is_none());
            return;
        }
        // The relay has gone, and its watches with it.
        self.lose_watches(WatchClose::GoingAway, |relay| relay.is_none());
    }

    /// The watches at the relays that are meant are over.
    fn lose_watches(&mut self, close: WatchClose, is_meant: impl Fn(Option<&str>) -> bool) {
        let gone = WatchEvent::Closed(close);
        for name in self.names_where(|entry| is_meant(entry.relay())) {
            let Some(entry) = self.links.get_mut(&name) else {
                continue;
            };
            for direction in entry.traffic.close_watches() {
                self.feed_watch(&name, direction, gone);
            }
        }
        for name in self.pairings_where(|entry| is_meant(entry.of.relay.as_deref())) {
            let entry = self.pairings.get_mut(&name);
            if entry.is_some_and(|entry| !entry.traffic.close_watches().is_empty()) {
                self.watch_pairing(&name, gone);
            }
        }
    }

    /// Nobody can tell whether what is open over the network lives: all of it is opened anew.
    fn renew(&mut self) {
        self.transports.give_up();
        self.lose_watches(WatchClose::Other, |relay| relay.is_some());
        self.hurry();
    }

    /// Everything that waits is tried at once, over new connections.
    fn hurry(&mut self) {
        self.transports.renew();
        self.backoff.hurry();
        self.hurry_those(|_| true);
    }

    /// Tries at once what waits for a relay that is meant.
    fn hurry_those(&mut self, is_meant: impl Fn(Option<&str>) -> bool) {
        let now_ms = self.now_ms;
        for name in self.names_where(|entry| is_meant(entry.relay())) {
            self.feed_link(&name, |link| link.handle_online(now_ms, &mut system_rng()));
        }
        for name in self.pairings_where(|entry| is_meant(entry.of.relay.as_deref())) {
            self.feed_pairing(&name, LinkPairing::handle_online);
        }
        self.hurry_erasing(|erasing| is_meant(erasing.relay.as_deref()));
    }

    fn fire_timers(&mut self) {
        let now_ms = self.now_ms;
        let is_due = |timer: Option<u64>| timer.is_some_and(|due| due <= now_ms);
        for name in self.names_where(|entry| is_due(entry.next_timer())) {
            self.feed_link(&name, |link| link.handle_timer(now_ms, &mut system_rng()));
        }
        for name in self.pairings_where(|entry| is_due(entry.next_timer())) {
            self.feed_pairing(&name, LinkPairing::handle_timer);
        }
        self.fire_erasure_timers(now_ms);
    }

    fn names_where(&self, is_meant: impl Fn(&Entry) -> bool) -> Vec<LinkName> {
        let meant = self.links.iter().filter(|(_, entry)| is_meant(entry));
        meant.map(|(name, _)| name.clone()).collect()
    }

    fn pairings_where(&self, is_meant: impl Fn(&PairingEntry) -> bool) -> Vec<LinkName> {
        let meant = self.pairings.iter().filter(|(_, entry)| is_meant(entry));
        meant.map(|(name, _)| name.clone()).collect()
    }
}
