//! The world in which the delivery, receipt and relays simulations run: real devices and the
//! relay's real inboxes, on simulated disks, connections and clocks.
//!
//! The world has no faults of its own and judges nothing. Each simulation is a [`Scenario`], which
//! adds its plan, faults and judges.
//!
//! | Module | Contents |
//! |---|---|
//! | [`node`], [`disk`] | a device's state machine, its store and the state of its shell |
//! | [`shell`] | starting a machine, committing its steps and running their effects |
//! | [`relay`] | a relay and its inboxes |
//! | [`network`] | sessions and pushes between devices and relays |
//! | [`clock`] | the time, and the queue of events that wait for it |
//! | [`users`] | pairing and writing |
//! | [`key_log`] | every prekey, with which a judge reads the traffic |
//!
//! A scenario can let the clock order the network's events, with [`World::drive`] and
//! [`World::run_for`]. It can also choose each step and each answer itself.

pub(super) mod clock;
pub(super) mod disk;
mod history;
pub(super) mod key_log;
pub(super) mod network;
pub(super) mod node;
pub(super) mod relay;
mod scenario;
pub(super) mod shell;
pub(super) mod users;

use std::ops::{Deref, DerefMut};
use std::panic::{AssertUnwindSafe, catch_unwind};

use rand_chacha::ChaCha8Rng;
use rand_core::Rng as _;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::NoisePublic;

use self::clock::{Events, START_MS};
pub(crate) use self::history::History;
use self::key_log::KeyLog;
use self::node::Node;
use self::relay::{Relay, RelayPlan, relay_address};
pub(super) use self::scenario::{Fate, Scenario};

/// The error describes the rule that was broken.
pub(super) type Verdict<T = ()> = Result<T, String>;

/// The state of one history. It dereferences to its scenario's state.
pub(super) struct World<S: Scenario> {
    pub(super) scenario: S,
    pub(super) nodes: Vec<Node<S::NodeState>>,
    pub(super) relays: Vec<Relay>,
    pub(super) rng: ChaCha8Rng,
    /// The true time, which the relays use.
    pub(super) now_ms: u64,
    pub(super) keys: KeyLog,
    pub(super) history: History,
    pub(super) is_logged: bool,
    events: Events,
    last_id: u64,
}

impl<S: Scenario> World<S> {
    /// Creates a world without devices or relays.
    pub(super) fn new(scenario: S, rng: ChaCha8Rng) -> Self {
        Self {
            scenario,
            nodes: Vec::new(),
            relays: Vec::new(),
            rng,
            now_ms: START_MS,
            keys: KeyLog::default(),
            history: History::default(),
            is_logged: false,
            events: Events::new(),
            last_id: 0,
        }
    }

    /// Creates a world with one server, whose key is [`relay::RELAY_KEY`].
    pub(super) fn with_relay(scenario: S, rng: ChaCha8Rng, plan: RelayPlan) -> Self {
        let mut world = Self::new(scenario, rng);
        world.relays.push(Relay::new(relay_address(), plan));
        world
    }

    /// Runs a script, and records the rule that it broke.
    pub(super) fn play(&mut self, script: impl FnOnce(&mut Self) -> Verdict) {
        // A machine that contradicts itself panics in a debug build, which is a violation too.
        let verdict = catch_unwind(AssertUnwindSafe(|| script(self)));
        let verdict = verdict.unwrap_or_else(|_| Err("a machine panics".to_owned()));
        self.history.violation = verdict.err();
    }

    pub(super) fn note(&mut self, line: impl FnOnce(&Self) -> String) {
        if self.is_logged {
            let line = format!("{:>10} ms  {}", self.now_ms - START_MS, line(self));
            self.history.log.push(line);
        }
    }

    pub(super) const fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    pub(super) fn find_node(&self, key: NoisePublic) -> Option<usize> {
        self.nodes.iter().position(|node| node.keys.noise == key)
    }

    pub(super) fn node_of(&self, key: NoisePublic) -> usize {
        self.find_node(key).expect("the key is a device's")
    }

    pub(super) fn relay_of(&self, key: NoisePublic) -> usize {
        let found = self.relays.iter().position(|relay| relay.key() == key);
        found.expect("the key is a relay's")
    }

    /// Opens a blob for the device `to`, as [`KeyLog::read`] does.
    pub(super) fn read(&self, to: usize, blob: &[u8]) -> Option<(OpenedEnvelope, Option<usize>)> {
        let node = &self.nodes[to];
        self.keys.read(node.keys.noise, &node.secret, blob)
    }
}

/// Random choices.
impl<S: Scenario> World<S> {
    /// Returns a number below `bound`, or 0 if there is none.
    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.rng.next_u32() as usize % bound.max(1)
    }

    pub(super) fn hits(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    pub(super) fn hits_per_mille(&mut self, per_mille: u32) -> bool {
        self.rng.next_u32() % 1_000 < per_mille
    }

    pub(super) fn delay_ms(&mut self, longest_ms: u64) -> u64 {
        1 + self.rng.next_u64() % longest_ms
    }

    pub(super) fn pick(&mut self, choices: Vec<usize>) -> Option<usize> {
        (!choices.is_empty()).then(|| choices[self.below(choices.len())])
    }
}

impl<S: Scenario> Deref for World<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.scenario
    }
}

impl<S: Scenario> DerefMut for World<S> {
    fn deref_mut(&mut self) -> &mut S {
        &mut self.scenario
    }
}
