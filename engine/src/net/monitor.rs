//! Detects network changes and clock jumps for the whole process.
//!
//! A single thread polls the network interfaces and the clock for as long as there are subscribers.
//! It wakes them only on a change, so an idle program with many groups polls no more often than one
//! with a single group. [`crate::core::discovery::uplink`] decides what a change means for connections.
//! Addresses are neither passed to subscribers nor logged.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

use sealpost_protocol::interface::{DEFAULT_ROUTE_PROBES, InterfaceFact};
use tokio::sync::watch;

use crate::core::discovery::uplink::{NetworkChange, RouteChanges, Uplink, Uplinks};
use crate::os::clock::Clock;
use crate::os::mutex::lock;

const POLL_INTERVAL: Duration = Duration::from_secs(3);

/// The first poll only records a baseline, so it is delayed to leave the CPU to program start-up.
const FIRST_POLL_DELAY: Duration = Duration::from_millis(20);

/// If the wall clock and the monotonic clock diverge by this much between two checks, the computer
/// was suspended or its clock was set.
const JUMP_MIN: Duration = Duration::from_secs(20);

/// The smallest wall-clock jump that wakes subscribers, so that they can recheck their timers.
const STEP_MIN: Duration = Duration::from_secs(1);

/// A poll that is late by this much means that the process was suspended.
const SUSPEND_MIN: Duration = Duration::from_secs(20);

/// A change of network or clock.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Notice {
    /// How connections should react to a network change. `None` if only the clock jumped.
    pub(crate) network: Option<NetworkChange>,
}

/// A subscription to the monitor. Dropping it unsubscribes.
pub(crate) struct MonitorGuard(u64);

/// Calls `notify` on the monitor's thread whenever the network changes or `clock` jumps.
pub(crate) fn watch(
    clock: Arc<dyn Clock>,
    notify: impl Fn(Notice) + Send + 'static,
) -> MonitorGuard {
    let mut state = state();
    let number = state.count;
    state.count = state.count.saturating_add(1);
    let jumps = ClockJumps::of(STEP_MIN, Instant::now(), clock.now_ms());
    let notify = Box::new(notify);
    let watcher = Watcher {
        clock,
        jumps,
        notify,
    };
    state.watchers.insert(number, watcher);
    start(&mut state);
    MonitorGuard(number)
}

/// Returns a counter that is incremented whenever open connections should recheck their routes.
pub(crate) fn route_changes() -> watch::Receiver<u64> {
    let route_changes = ROUTE_CHANGES.subscribe();
    start(&mut state());
    route_changes
}

impl Drop for MonitorGuard {
    fn drop(&mut self) {
        state().watchers.remove(&self.0);
    }
}

struct Watcher {
    clock: Arc<dyn Clock>,
    jumps: ClockJumps,
    notify: Box<dyn Fn(Notice) + Send>,
}

#[derive(Default)]
struct State {
    watchers: BTreeMap<u64, Watcher>,
    count: u64,
    is_polling: bool,
}

static STATE: LazyLock<Mutex<State>> = LazyLock::new(Mutex::default);
static ROUTE_CHANGES: LazyLock<watch::Sender<u64>> = LazyLock::new(|| watch::channel(0).0);

fn state() -> MutexGuard<'static, State> {
    lock(&STATE)
}

/// Starts the polling thread unless it is already running.
fn start(state: &mut State) {
    if !state.is_polling {
        let thread = thread::Builder::new().name("sealpost-around".to_owned());
        // If spawning fails, changes go unnoticed, but a dead session still hits its idle timeout.
        state.is_polling = thread.spawn(run).is_ok();
    }
}

/// Polls until no subscriber is left.
fn run() {
    thread::sleep(FIRST_POLL_DELAY);
    let began = Instant::now();
    let first = poll();
    let mut uplinks = Uplinks::new(first.uplinks);
    let mut route_changes = RouteChanges::new(first.routes);
    let mut polled_at = began;
    loop {
        thread::sleep(POLL_INTERVAL);
        let now = Instant::now();
        if now.saturating_duration_since(polled_at) >= POLL_INTERVAL + SUSPEND_MIN {
            tracing::debug!("the process stood still");
            uplinks.handle_suspend();
        }
        polled_at = now;
        let seen = poll();
        let at = now.saturating_duration_since(began).as_millis();
        let network = uplinks.handle_poll(seen.uplinks, u64::try_from(at).unwrap_or(u64::MAX));
        if let Some(change) = network {
            tracing::debug!(?change, "the network changed");
        }
        if route_changes.handle_poll(seen.routes) {
            ROUTE_CHANGES.send_modify(|count| *count = count.wrapping_add(1));
        }
        let mut state = state();
        if state.watchers.is_empty() && ROUTE_CHANGES.receiver_count() == 0 {
            state.is_polling = false;
            return;
        }
        state.notify(Notice { network }, now);
    }
}

impl State {
    fn notify(&mut self, notice: Notice, now: Instant) {
        for watcher in self.watchers.values_mut() {
            let has_stepped = watcher.jumps.has_jumped(now, watcher.clock.now_ms());
            if notice.network.is_some() || has_stepped {
                (watcher.notify)(notice);
            }
        }
    }
}

struct Snapshot {
    /// The addresses of the interfaces that connect this computer to a network, including tunnels
    /// and modems. Container bridges are excluded: they come and go without affecting connections.
    uplinks: BTreeSet<Uplink>,
    /// The addresses of all interfaces that are up, and the source addresses of the default routes.
    routes: BTreeSet<Uplink>,
}

fn poll() -> Snapshot {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let up = interfaces.iter().filter(|one| one.is_oper_up());
    let name = |one: &if_addrs::Interface| (one.name.clone(), one.ip());
    let mut routes: BTreeSet<Uplink> = up.map(name).collect();
    let default_sources = DEFAULT_ROUTE_PROBES.into_iter().filter_map(source);
    routes.extend(default_sources.map(|source| (String::new(), source)));
    let is_uplink = |one: &&if_addrs::Interface| fact(one).is_uplink();
    let uplinks = interfaces.iter().filter(is_uplink).map(name).collect();
    Snapshot { uplinks, routes }
}

/// Returns the source address that the OS would use to reach `to`, without sending a packet.
pub(crate) fn source(to: SocketAddr) -> Option<IpAddr> {
    let any: SocketAddr = match to {
        SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
        SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
    };
    let socket = UdpSocket::bind(any).ok()?;
    socket.connect(to).ok()?;
    socket.local_addr().ok().map(|from| from.ip())
}

/// Like [`source`], for a host. Any port will do, because nothing is sent.
pub(crate) fn source_to(host: IpAddr) -> Option<IpAddr> {
    source((host, 9).into())
}

pub(crate) fn fact(interface: &if_addrs::Interface) -> InterfaceFact<'_> {
    InterfaceFact {
        name: &interface.name,
        address: interface.ip(),
        is_point_to_point: interface.is_p2p(),
        is_up: interface.is_oper_up(),
    }
}

/// Detects a suspend or a clock adjustment by comparing the wall clock with the monotonic clock.
pub(crate) struct ClockJumps {
    min: Duration,
    seen: Instant,
    seen_ms: u64,
}

impl ClockJumps {
    pub(crate) const fn new(now: Instant, now_ms: u64) -> Self {
        Self::of(JUMP_MIN, now, now_ms)
    }

    const fn of(min: Duration, now: Instant, now_ms: u64) -> Self {
        Self {
            min,
            seen: now,
            seen_ms: now_ms,
        }
    }

    pub(crate) fn has_jumped(&mut self, now: Instant, now_ms: u64) -> bool {
        self.jumped_by(now, now_ms).is_some()
    }

    /// Returns the wall clock's jump since the last call in milliseconds, if it is at least `min`.
    pub(crate) fn jumped_by(&mut self, now: Instant, now_ms: u64) -> Option<i64> {
        let awake = now.saturating_duration_since(self.seen);
        let awake_ms = u64::try_from(awake.as_millis()).unwrap_or(u64::MAX);
        let expected_ms = self.seen_ms.saturating_add(awake_ms);
        (self.seen, self.seen_ms) = (now, now_ms);
        let has_jumped = Duration::from_millis(now_ms.abs_diff(expected_ms)) >= self.min;
        has_jumped.then(|| signed(now_ms).saturating_sub(signed(expected_ms)))
    }
}

fn signed(at_ms: u64) -> i64 {
    i64::try_from(at_ms).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{Receiver, channel};

    use sealpost_testkit::wait::TIMEOUT;

    use super::*;
    use crate::os::clock::SteppedClock;

    const NOW_MS: u64 = 1_700_000_000_000;

    fn watched(clock: &Arc<SteppedClock>, now: Instant) -> (State, Receiver<Notice>) {
        let (sender, notices) = channel();
        let clock: Arc<dyn Clock> = Arc::<SteppedClock>::clone(clock);
        let jumps = ClockJumps::of(STEP_MIN, now, clock.now_ms());
        let notify = Box::new(move |notice| sender.send(notice).unwrap());
        let watchers = BTreeMap::from([(
            0,
            Watcher {
                clock,
                jumps,
                notify,
            },
        )]);
        let state = State {
            watchers,
            ..State::default()
        };
        (state, notices)
    }

    #[test]
    fn subscribers_are_woken_only_by_a_clock_jump_or_network_change() {
        let clock = Arc::new(SteppedClock::new(NOW_MS));
        let mut now = Instant::now();
        let (mut state, notices) = watched(&clock, now);
        let poll = |state: &mut State, clock_ms: u64, notice: Notice, now: &mut Instant| {
            *now += POLL_INTERVAL;
            clock.advance(clock_ms);
            state.notify(notice, *now);
        };
        for drift_ms in [2_990, 3_000, 3_010].repeat(1_000) {
            poll(&mut state, drift_ms, Notice::default(), &mut now);
        }
        assert!(notices.try_recv().is_err(), "a clock drifts");
        // A jump that is too small to count as a suspend still wakes subscribers.
        poll(&mut state, 8_000, Notice::default(), &mut now);
        assert_eq!(notices.try_iter().count(), 1);
        clock.set(NOW_MS);
        poll(&mut state, 0, Notice::default(), &mut now);
        assert_eq!(notices.try_iter().count(), 1);
        let network = Some(NetworkChange::Renew);
        poll(&mut state, 3_000, Notice { network }, &mut now);
        assert_eq!(notices.try_iter().collect::<Vec<_>>(), [Notice { network }]);
    }

    #[test]
    fn clock_jump_notifies_every_subscriber() {
        let clock = Arc::new(SteppedClock::new(NOW_MS));
        let (sender, notices) = channel();
        let watching: Vec<MonitorGuard> = (0..3)
            .map(|number| {
                let sender = sender.clone();
                let clock: Arc<dyn Clock> = Arc::<SteppedClock>::clone(&clock);
                watch(clock, move |_| sender.send(number).unwrap())
            })
            .collect();
        clock.advance(60_000);
        let mut seen: Vec<i32> = (0..3)
            .map(|_| notices.recv_timeout(TIMEOUT).unwrap())
            .collect();
        seen.sort_unstable();
        assert_eq!(seen, [0, 1, 2]);
        drop(watching);
        drop(sender);
        // The iterator ends only if unsubscribing has dropped every sender.
        assert!(notices.iter().count() < 1_000);
    }
}
