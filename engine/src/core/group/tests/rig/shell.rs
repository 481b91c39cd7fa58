//! A test device with a minimal shell, which commits each step and returns its effects.

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{DeviceSecrets, NoisePublic};
use sealpost_protocol::name::DeviceName;

use super::{Announces, Store};
use crate::core::group::device::{Device, Settings};
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::sessions::catch_up::Receiving;
use crate::core::group::step::{Effect, Push, SessionId, Step};

pub(crate) const SECOND_MS: u64 = 1_000;

/// The tests' initial time. It is late enough that subtracting the Replay Window can't underflow.
pub(crate) const START_MS: u64 = 1_790_812_800_000;

/// The key of the relay that a device is configured with by default.
pub(crate) const HOME: NoisePublic = NoisePublic::from_bytes([9; 32]);

/// A device under test, with its store, simulated clock and seeded RNG.
pub(crate) struct Rig {
    pub(crate) store: Store,
    pub(crate) device: Device,
    pub(crate) now_ms: u64,
    pub(crate) rng: ChaCha8Rng,
    pub(crate) session: SessionId,
    pub(crate) announces: Announces,
    /// The settings and the configured relay take effect at the next restart.
    pub(crate) settings: Settings,
    pub(crate) home: RelayAddress,
    last_blob: u64,
}

impl Rig {
    pub(crate) fn new(seed: u64, name: &str) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let secrets = DeviceSecrets::generate(&mut rng);
        let name = DeviceName::clean(name, &secrets.keys().signing);
        Self::with_store(seed, Store::new(secrets, name))
    }

    /// Restores a device from an existing store.
    pub(crate) fn with_store(seed: u64, store: Store) -> Self {
        let settings = Settings::default();
        let mut rig = Self {
            device: restore(&store, settings, START_MS),
            store,
            now_ms: START_MS,
            rng: ChaCha8Rng::seed_from_u64(seed),
            session: SessionId(0),
            announces: Announces::Everything,
            settings,
            home: RelayAddress::new(HOME, "home.example", 1, 2).unwrap(),
            last_blob: 0,
        };
        rig.set_up();
        rig.advance(0);
        rig
    }

    /// Makes the calls with which the actor starts a device that receives on demand.
    fn set_up(&mut self) {
        self.device.handle_home(Some(&self.home));
        self.device.handle_receiving(Receiving::OnDemand);
    }

    pub(crate) fn noise(&self) -> NoisePublic {
        self.device.keys().noise
    }

    /// Drains without committing. Like the actor, the shell then turns on batches for each
    /// connected relay that has a backlog.
    pub(crate) fn take_step(&mut self) -> Step {
        let device = &mut self.device;
        let step = device.drain(self.now_ms, &mut self.rng, &self.store);
        for relay in Vec::from_iter(device.relay_routes().iter().map(|route| route.key)) {
            if device.is_connected_to(relay) && device.has_backlog(relay) {
                device.handle_batch_support(relay, true);
            }
        }
        step
    }

    /// Drains the device, commits the changes and returns the effects.
    pub(crate) fn drain(&mut self) -> Vec<Effect> {
        let step = self.take_step();
        self.store.commit(step.changes);
        step.effects
    }

    /// Drops the machine and builds it from the store. Its first step is left to be drained.
    pub(crate) fn rebuild(&mut self) {
        self.device = restore(&self.store, self.settings, self.now_ms);
        self.set_up();
    }

    /// Replaces the machine as the actor does after a failed commit.
    pub(crate) fn recover(&mut self) {
        let mut device = restore(&self.store, self.settings, self.now_ms);
        device.take_over(&mut self.device);
        self.device = device;
    }

    /// Restarts the device. It has no session afterwards, and so holds back its `Sync` messages.
    pub(crate) fn restart(&mut self) -> Vec<Effect> {
        self.rebuild();
        self.drain()
    }

    /// Restarts the device and connects it, in two steps.
    pub(crate) fn restart_online(&mut self) -> Vec<Effect> {
        let mut effects = self.restart();
        effects.extend(self.connect());
        effects
    }

    /// Sets a handler, and asks a device that receives on demand to keep receiving.
    pub(crate) fn listen(&mut self) {
        self.device.handle_handler_set(true);
        self.device.handle_receiving(Receiving::Always);
    }

    /// Starts a Receive Session on home, whose inbox has yet to be read.
    pub(crate) fn start_session(&mut self) {
        self.listen();
        self.session = SessionId(self.session.0 + 1);
        self.device
            .handle_session_started(*self.home.public_key(), self.session);
    }

    /// Starts a Receive Session on home that finds the inbox empty.
    pub(crate) fn connect(&mut self) -> Vec<Effect> {
        self.start_session();
        self.device.handle_inbox_drained(self.session);
        self.drain()
    }

    /// Delivers an envelope on the session that is up, under a fresh blob id.
    pub(crate) fn deliver(&mut self, envelope: &[u8]) -> Vec<Effect> {
        self.last_blob += 1;
        self.device
            .handle_deliver(self.session, self.last_blob, envelope.to_vec());
        self.drain()
    }

    /// Delivers an envelope and reports success for the handler run that it starts.
    pub(crate) fn receive(&mut self, envelope: &[u8]) -> Vec<Effect> {
        let mut effects = self.deliver(envelope);
        let runs: Vec<_> = effects
            .iter()
            .filter_map(|effect| match effect {
                Effect::StartHandler { run, .. } => Some(*run),
                _ => None,
            })
            .collect();
        for run in runs {
            self.device.handle_handler_outcome(run, Ok(()), self.now_ms);
            effects.extend(self.drain());
        }
        effects
    }

    /// Advances the clock by `ms` and fires the timers that are due.
    pub(crate) fn advance(&mut self, ms: u64) -> Vec<Effect> {
        self.now_ms += ms;
        self.device.handle_wakeup(self.now_ms, &mut self.rng);
        let effects = self.drain();
        self.check_wakeup();
        effects
    }

    /// Asserts that the next wake-up is in the future, so that a real shell wouldn't busy-loop.
    pub(crate) fn check_wakeup(&self) {
        let due = self
            .device
            .next_wakeup()
            .expect("a sweep is always due some time");
        assert!(due > self.now_ms, "due {} ms ago", self.now_ms - due);
    }

    /// The bodies of the rows, in the order of the history.
    pub(crate) fn bodies(&self) -> Vec<Vec<u8>> {
        let rows = self.store.rows.values();
        rows.map(|row| row.body.clone()).collect()
    }
}

fn restore(store: &Store, settings: Settings, now_ms: u64) -> Device {
    let device = Device::restore(store.snapshot(), settings, now_ms);
    device.expect("a store is consistent after every commit")
}

/// Fixed pairing words, which stand in for the slow key derivation.
pub(crate) fn words() -> [String; 4] {
    ["one", "two", "three", "four"].map(str::to_owned)
}

/// The pushes among the effects.
pub(crate) fn pushes(effects: &[Effect]) -> Vec<&Push> {
    effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Push(batch) => Some(&batch.pushes),
            _ => None,
        })
        .flatten()
        .collect()
}

/// The issues raised among the effects.
pub(crate) fn issues(effects: &[Effect]) -> Vec<DeliveryIssue> {
    effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Raise(issue) => Some(issue.clone()),
            _ => None,
        })
        .collect()
}

/// The blobs acknowledged among the effects.
pub(crate) fn acknowledged(effects: &[Effect]) -> Vec<u64> {
    effects
        .iter()
        .filter_map(|effect| match effect {
            Effect::Acknowledge { blob, .. } => Some(*blob),
            _ => None,
        })
        .collect()
}
