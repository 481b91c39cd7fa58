//! The actor thread that owns the store and the state machines of a profile's lasting wormholes.
//!
//! Inputs arrive through one channel and are fed to the state machines in batches. The actor
//! commits each resulting step in one transaction, and only then replies and runs its effects.
//!
//! Invariants:
//! - Nothing is sent, acknowledged, answered or emitted before the commit that it depends on.
//! - After a failed commit, the wormhole's state machines and connections are dropped, and new
//!   machines are built from the store.
//! - Late reports from a replaced connection are ignored.

mod call;
mod calls;
mod commit;
mod connection;
mod entry;
mod start;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

use tokio::runtime::Handle;
use tokio::sync::{Semaphore, oneshot};

pub(super) use self::call::ActorHandle;
use self::call::WormholeInput;
use self::entry::{Entry, Machine};
pub(super) use self::start::start;
use super::error::WormholesError;
use super::name::WormholeName;
use super::store::WormholeStore;
use crate::actor::channel::{Input, Shared};
use crate::actor::timeout_until;
use crate::core::backoff::Backoff;
use crate::core::discovery::uplink::NetworkChange;
use crate::core::wormhole::Wormhole;
use crate::net::LinkFailure;
use crate::net::monitor::{ClockJumps, MonitorGuard};
use crate::os::clock::Clock;
use crate::os::{SystemRng, system_rng};

/// How many inputs may share one commit.
const INPUTS_AT_ONCE_MAX: usize = 512;

/// A timer that is due again at once waits so long, so that no fault can keep the thread busy.
const TIMER_MIN: Duration = Duration::from_millis(1);

/// How many lasting wormholes there may be: each has a connection open.
const WORMHOLES_MAX: usize = 24;

/// How many may have arrived without being handled; the relay keeps what comes then.
const ARRIVED_ROWS_MAX: u64 = 4_096;

/// How many bytes of them.
const ARRIVED_BYTES_MAX: u64 = 32 << 20;

/// The owner of the wormholes.
pub(super) struct Actor {
    inputs: Receiver<Input<Self>>,
    shared: Arc<Shared<Self>>,
    clock: Arc<dyn Clock>,
    runtime: Handle,
    /// Room for frames that weren't looked at yet.
    room: Arc<Semaphore>,
    store: WormholeStore,
    wormholes: BTreeMap<WormholeName, Entry>,
    /// The counter that numbers machines and connections, so that stale reports can be recognised.
    counted: u64,
    /// Sends that are answered with the next commit.
    sends: Vec<Sent>,
    /// While it lasts after a failure of the store, no machine is rebuilt.
    backoff: Backoff,
    jumps: ClockJumps,
    _monitor: MonitorGuard,
}

/// A send that waits for its commit.
struct Sent {
    name: WormholeName,
    number: u64,
    answer: oneshot::Sender<Result<u64, WormholesError>>,
}

impl Actor {
    /// Runs until the wormholes are closed.
    fn run(mut self) {
        let closed = loop {
            let first = self.inputs.recv_timeout(self.input_timeout()).ok();
            if let Some(end) = self.turn(first) {
                break end;
            }
        };
        self.shared.listeners.close();
        self.wormholes.clear();
        // Close the store before signalling completion, so that the caller can reopen it at once.
        drop(self.store);
        drop(closed);
    }

    /// How long an input may be waited for.
    fn input_timeout(&self) -> Duration {
        let now_ms = self.now_ms();
        let timers = self.wormholes.values().filter_map(Entry::next_timer);
        let backoff = self.backoff.until_ms;
        let next = timers.chain(backoff).min();
        timeout_until(next, now_ms, TIMER_MIN)
    }

    /// Takes an input and those that wait behind it, and what is due, and commits all of it.
    /// Returns who closes the wormholes, if somebody does.
    fn turn(&mut self, first: Option<Input<Self>>) -> Option<Option<oneshot::Sender<()>>> {
        self.read_clock();
        let mut next = first;
        let mut taken = 0;
        while let Some(input) = next {
            match input {
                Input::Close(closed) => {
                    self.commit_all();
                    return Some(Some(closed));
                }
                Input::Abandon => return Some(None),
                Input::Call(call) => {
                    // Somebody who asks is worth a try at any time.
                    self.backoff.hurry();
                    self.revive();
                    // What was fed before is committed before: a call's failure is its own.
                    self.commit_all();
                    call(self);
                    self.commit_all();
                }
                Input::Hurry => self.hurry(),
                Input::Network(notice) => match notice.network {
                    Some(NetworkChange::Renew) => self.renew(),
                    Some(NetworkChange::Hurry) => self.hurry(),
                    None => {}
                },
                Input::Own(input) => self.take(input),
            }
            taken += 1;
            let has_room = taken < INPUTS_AT_ONCE_MAX;
            next = has_room.then(|| self.inputs.try_recv().ok()).flatten();
        }
        self.revive();
        self.fire_timers();
        self.commit_all();
        None
    }

    fn take(&mut self, input: WormholeInput) {
        match input {
            WormholeInput::Send { name, body, answer } => match self.feed_send(&name, &body) {
                Ok(number) => self.sends.push(Sent {
                    name,
                    number,
                    answer,
                }),
                Err(error) => drop(answer.send(Err(error))),
            },
            WormholeInput::Opened { run } => self.feed(run, |machine, now_ms| {
                machine.failure = None;
                machine.wormhole.handle_connected(now_ms);
            }),
            WormholeInput::Frame { run, text } => {
                self.room.add_permits(connection::room_of(&text));
                self.feed(run, |machine, now_ms| {
                    machine
                        .wormhole
                        .handle_frame(&text, now_ms, &mut system_rng());
                });
            }
            WormholeInput::Lost { run, failure } => self.lost(run, failure),
        }
    }

    /// Feeds the machine that a connection belongs to.
    fn feed(&mut self, run: u64, feed: impl FnOnce(&mut Machine, u64)) {
        let now_ms = self.now_ms();
        for entry in self.wormholes.values_mut() {
            if let Some(machine) = entry.machine_of(run) {
                feed(machine, now_ms);
                entry.is_fed = true;
                return;
            }
        }
    }

    fn lost(&mut self, run: u64, failure: Option<LinkFailure>) {
        if let Some(failure) = failure {
            tracing::debug!(code = failure.code(), "no mailbox server");
        }
        self.feed(run, |machine, now_ms| {
            machine.connection = None;
            machine.failure = failure;
            machine.wormhole.handle_lost(now_ms, &mut system_rng());
        });
    }

    /// Everything is tried at once.
    fn hurry(&mut self) {
        self.retry_all(Wormhole::handle_online);
    }

    /// Ends the backoff and gives every machine the same input.
    fn retry_all(&mut self, feed: impl Fn(&mut Wormhole, u64, &mut SystemRng)) {
        let now_ms = self.now_ms();
        self.backoff.hurry();
        for entry in self.wormholes.values_mut() {
            for machine in entry.machines_mut() {
                feed(&mut machine.wormhole, now_ms, &mut system_rng());
            }
            entry.is_fed = true;
        }
    }

    /// Notices a clock that jumped, before anything is measured by it.
    fn read_clock(&mut self) {
        let now_ms = self.now_ms();
        if self.jumps.jumped_by(Instant::now(), now_ms).is_none() {
            return;
        }
        tracing::debug!("the clock jumped; trying the wormholes afresh");
        self.renew();
    }

    /// Nobody can tell whether a connection lives: each is opened anew.
    fn renew(&mut self) {
        self.retry_all(Wormhole::handle_clock_jump);
    }

    fn fire_timers(&mut self) {
        let now_ms = self.now_ms();
        for entry in self.wormholes.values_mut() {
            if entry.next_timer().is_some_and(|due_ms| due_ms <= now_ms) {
                for machine in entry.machines_mut() {
                    machine.wormhole.handle_timer(now_ms, &mut system_rng());
                }
                entry.is_fed = true;
            }
        }
    }

    /// A number that nothing had before.
    const fn count(&mut self) -> u64 {
        self.counted = self.counted.saturating_add(1);
        self.counted
    }

    fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }
}
