//! Keeps one set of [`RelayTasks`] for each relay that the state machine uses.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::NoisePublic;
use tokio::runtime::Handle;
use tokio::sync::oneshot;

use super::call::Shared;
use super::relay_tasks::{RelayTasks, Spawner, Target, timing_of};
use super::vetting::Vetting;
use crate::core::group::device::Device;
use crate::core::group::relays::relay_list::RelayRoute;
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::group::step::{Push, PushOutcome, SessionId};
use crate::core::status::{ConnectFailure, Connection};
use crate::net::session::Report;
use crate::net::session::receive::ReceiveCommand;

/// The least time between two redials of all relays, so that one that flaps causes little traffic.
const REDIAL_INTERVAL_MIN: Duration = Duration::from_secs(30);

/// The relay sessions of one state machine and identity. They are replaced when either changes, so
/// two identities never share a connection and old reports never reach a new state machine.
pub(super) struct Sessions {
    spawner: Spawner,
    relays: BTreeMap<NoisePublic, RelayTasks>,
    vettings: BTreeMap<NoisePublic, Vetting>,
    /// Whether, at the last [`Self::update_goals`], outgoing copies waited for the inbox to be
    /// read.
    had_held_copies: bool,
    /// Whether the device was connected at the last [`Self::update_goals`].
    was_connected: bool,
    /// When all relays were last redialled because the connection was lost.
    redialled_at: Option<Instant>,
}

/// Following the state machine.
impl Sessions {
    /// Returns an empty set. [`Self::update_goals`] spawns the tasks.
    pub(super) fn new(runtime: &Handle, shared: &Arc<Shared>, generation: u64) -> Self {
        Self {
            spawner: Spawner {
                runtime: runtime.clone(),
                shared: Arc::clone(shared),
                generation,
            },
            relays: BTreeMap::new(),
            vettings: BTreeMap::new(),
            had_held_copies: false,
            was_connected: false,
            redialled_at: None,
        }
    }

    /// Starts, redirects and stops tasks as `device` requires.
    pub(super) fn update_goals(&mut self, device: &Device) {
        let routes = device.relay_routes();
        let is_unused = |relay: &NoisePublic| device.relay_route(*relay).is_none();
        for (_, tasks) in self.relays.extract_if(.., |relay, _| is_unused(relay)) {
            tasks.retire_after_reports();
        }
        self.vettings.retain(|key, vetting| {
            let route = device
                .relay_route(*key)
                .filter(|route| !route.is_address_trusted);
            route.is_some_and(|route| route.address.as_ref() == Some(vetting.received()))
                && (vetting.vetted().is_some() || wants_to_dial(*key, device))
        });
        self.skip_backoffs(device);
        for route in routes {
            self.follow_route(route, device);
        }
    }

    fn follow_route(&mut self, route: &RelayRoute, device: &Device) {
        let target = Target {
            address: self.address_to_dial(route, device),
            listens: device.listens_on(route.key),
            idle_reason: (!device.wants_receive_session()).then_some(ConnectFailure::NoHandler),
        };
        let start = || RelayTasks::start(&self.spawner, route);
        let tasks = self.relays.entry(route.key).or_insert_with(start);
        tasks.set_target(target, device);
        if device.is_connected_to(route.key) && device.has_backlog(route.key) {
            tasks.ask_for_batches();
        }
    }

    /// Returns the route's address if it is trusted or vetted. Starts vetting it once it is needed.
    fn address_to_dial(&mut self, route: &RelayRoute, device: &Device) -> Option<RelayAddress> {
        let address = route.address.as_ref()?;
        if route.is_address_trusted {
            return Some(address.clone());
        }
        if wants_to_dial(route.key, device) {
            let start = || Vetting::start(&self.spawner, address, timing_of(route));
            self.vettings.entry(route.key).or_insert_with(start);
        }
        self.vettings.get(&route.key)?.vetted().cloned()
    }

    /// Redials at once when a new message needs the inbox read first, and when the last connected
    /// relay is lost, because another may have returned during its backoff.
    fn skip_backoffs(&mut self, device: &Device) {
        let had_held_copies =
            std::mem::replace(&mut self.had_held_copies, device.has_held_copies());
        if !had_held_copies && device.catch_up_failure().is_some() {
            self.hurry();
        }
        let is_connected = device.connection() == Connection::Connected;
        let is_lost = std::mem::replace(&mut self.was_connected, is_connected) && !is_connected;
        let may_redial = |at: Instant| at.elapsed() >= REDIAL_INTERVAL_MIN;
        if is_lost && self.has_alternatives() && self.redialled_at.is_none_or(may_redial) {
            self.redialled_at = Some(Instant::now());
            self.hurry();
        }
    }

    /// Lets each receiver read as many more blobs as `device` has processed.
    pub(super) fn release_permits(&mut self, device: &Device) {
        for (relay, tasks) in &mut self.relays {
            tasks.release_permits(device.inbox_waiting_on(*relay));
        }
    }
}

/// Commands.
impl Sessions {
    pub(super) fn get(&mut self, relay: NoisePublic) -> Option<&mut RelayTasks> {
        self.relays.get_mut(&relay)
    }

    /// Sends the access plans again. `waiter` is dropped after all attempts.
    pub(super) fn register(&self, waiter: Option<oneshot::Sender<()>>, device: &Device) {
        let waiter = Arc::new(waiter);
        for tasks in self.awaited(device) {
            tasks.register(Some(Box::new(Arc::clone(&waiter))));
        }
    }

    /// Blocks while changed access plans are being sent, but not beyond `deadline`.
    pub(super) fn finish_registering(&self, deadline: Instant, device: &Device) {
        self.awaited(device)
            .for_each(|tasks| tasks.finish_registering(deadline));
    }

    /// Returns a [`RelayTasks::drain`] channel for each relay that is worth waiting for. With
    /// several relays, there is none until it is known which of them can be reached.
    pub(super) fn drain(&self, device: &Device) -> Vec<oneshot::Receiver<()>> {
        if !self.has_alternatives() {
            return self.drain_all();
        }
        if matches!(
            device.inbox_state(),
            InboxState::Connecting | InboxState::Fetching
        ) {
            return Vec::new();
        }
        let connected = self
            .relays
            .iter()
            .filter(|(relay, _)| device.is_connected_to(**relay));
        let drain = |(_, tasks): (_, &RelayTasks)| {
            tasks.command(ReceiveCommand::Probe);
            tasks.drain()
        };
        connected.map(drain).collect()
    }

    /// Returns a [`RelayTasks::drain`] channel for every relay.
    pub(super) fn drain_all(&self) -> Vec<oneshot::Receiver<()>> {
        self.relays.values().map(RelayTasks::drain).collect()
    }

    /// Replaces all connections, which may be dead after a system sleep or a network change.
    pub(super) fn renew(&self) {
        self.relays.values().for_each(RelayTasks::renew);
        self.vettings.values().for_each(Vetting::hurry);
    }

    /// Connects to every relay now, skipping the backoffs.
    pub(super) fn hurry(&self) {
        self.relays.values().for_each(RelayTasks::hurry);
        self.vettings.values().for_each(Vetting::hurry);
    }

    pub(super) fn hurry_relay(&self, relay: NoisePublic) {
        if let Some(tasks) = self.relays.get(&relay) {
            tasks.hurry();
        }
        if let Some(vetting) = self.vettings.get(&relay) {
            vetting.hurry();
        }
    }

    /// Passes a command to the receiver of `session`. A command for a session that has ended is
    /// dropped, as the state machine expects.
    pub(super) fn command(&self, session: SessionId, command: ReceiveCommand) {
        if let Some(tasks) = self
            .relays
            .values()
            .find(|tasks| tasks.session() == Some(session))
        {
            tasks.command(command);
        }
    }

    /// Pushes one recipient's copies in order. They fail if the relay is no longer in use.
    pub(super) fn push(&mut self, relay: NoisePublic, pushes: Vec<Push>) {
        if let Some(tasks) = self.get(relay) {
            tasks.push(pushes);
        } else if let Some((first, rest)) = pushes.split_first() {
            let report = self.spawner.reporter(relay);
            report(Report::Pushed(first.id, PushOutcome::Unanswered));
            rest.iter()
                .for_each(|push| report(Report::Skipped(push.id)));
        }
    }

    /// Whether a push is in flight to a relay that is likely to answer. A relay that the device
    /// doesn't read, such as a dropped one, has no connection to judge that by.
    pub(super) fn expects_answers(&self, device: &Device) -> bool {
        self.relays.iter().any(|(relay, tasks)| {
            tasks.is_pushing() && (device.is_connected_to(*relay) || !device.reads_from(*relay))
        })
    }

    /// Returns when [`Self::probe_silent_relays`] is next due.
    pub(super) fn next_probe(&self) -> Option<Instant> {
        let due = self.relays.values().filter_map(RelayTasks::probe_at).min();
        due.filter(|_| self.has_alternatives())
    }

    /// Probes the relays that leave pushes unanswered, so that a dead one soon counts as down.
    pub(super) fn probe_silent_relays(&mut self, now: Instant) {
        if self.has_alternatives() {
            self.relays
                .values_mut()
                .for_each(|tasks| tasks.probe_if_due(now));
        }
    }

    /// Stops the tasks, but lets the receivers write their pending acknowledgements first. Their
    /// remaining reports carry an old generation and are ignored.
    pub(super) fn retire(self) {
        self.relays.into_values().for_each(RelayTasks::retire);
    }

    /// Aborts all tasks at once.
    pub(super) fn end(&mut self) {
        self.relays.clear();
        self.vettings.clear();
    }

    /// Whether there is more than one relay. Giving up early on the only one would gain nothing.
    fn has_alternatives(&self) -> bool {
        self.relays.len() > 1
    }

    /// The relays that a caller waits for: the connected ones, or else all that the device reads.
    fn awaited<'a>(&'a self, device: &'a Device) -> impl Iterator<Item = &'a RelayTasks> {
        let is_offline = device.connection() != Connection::Connected;
        self.relays.iter().filter_map(move |(relay, tasks)| {
            let is_awaited =
                device.is_connected_to(*relay) || (is_offline && device.reads_from(*relay));
            is_awaited.then_some(tasks)
        })
    }
}

fn wants_to_dial(relay: NoisePublic, device: &Device) -> bool {
    device.listens_on(relay) || device.needs_relay(relay)
}
