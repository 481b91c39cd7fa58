//! A simulated device: the real state machine, its store, and the state of its shell.

use std::collections::BTreeSet;

use rand_chacha::ChaCha8Rng;
use sealpost_engine::core::catch_up::Receiving;
use sealpost_engine::core::device::Device;
use sealpost_engine::core::rows::Rows;
use sealpost_engine::core::run_marker::RunMarker;
use sealpost_engine::core::status::Phase;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets, NoiseSecret};
use sealpost_protocol::name::DeviceName;

use super::network::Route;
use crate::simulations::Mode;
use crate::simulations::world::relay::relay_address;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Release {
    /// Uses one relay, and announces nothing.
    V0_1,
    /// Uses one relay, and announces that.
    V0_2,
    Current,
}

impl Release {
    const fn mode(self) -> Mode {
        match self {
            Self::V0_1 => Mode::NoRoster,
            Self::V0_2 => Mode::OnDemand,
            Self::Current => Mode::Shipped,
        }
    }
}

pub(super) struct Node {
    pub(super) rows: Rows,
    pub(super) device: Device,
    /// The keys with which it joins. The device replaces them when it is removed.
    pub(super) keys: DeviceKeys,
    pub(super) release: Release,
    pub(super) was_upgraded: bool,
    pub(super) home: usize,
    /// Its route to each relay.
    pub(super) routes: Vec<Route>,
    pub(super) is_running: bool,
    /// Whether its user has switched on its relay, if it has one.
    pub(super) stands_in: bool,
    /// Counts the times that its shell has closed all connections.
    pub(super) run: u64,
    pub(super) wakeup_ms: Option<u64>,
    /// How far its clock is ahead.
    pub(super) clock_error_ms: i64,
    pub(super) backup: Option<Rows>,
    /// How many prekeys the wiretap had when the backup was last restored.
    pub(super) prekeys_before_restore: usize,
    pub(super) markers: BTreeSet<RunMarker>,
    pub(super) secret: NoiseSecret,
}

impl Node {
    pub(super) fn new(
        number: usize,
        release: Release,
        home: usize,
        routes: Vec<Route>,
        rng: &mut ChaCha8Rng,
    ) -> Self {
        let secrets = DeviceSecrets::generate(rng);
        let (keys, secret) = (secrets.keys(), secrets.noise.clone());
        let name = DeviceName::clean(&format!("device {number}"), &keys.signing);
        let rows = Rows::new(secrets, name);
        Self {
            // Starting the program replaces this machine.
            device: Mode::NoRoster.start(&rows, &relay_address(), 0),
            rows,
            keys,
            release,
            was_upgraded: false,
            home,
            routes,
            is_running: false,
            stands_in: false,
            run: 0,
            wakeup_ms: None,
            clock_error_ms: 0,
            backup: None,
            prekeys_before_restore: 0,
            markers: BTreeSet::new(),
            secret,
        }
    }

    pub(super) fn is_current(&self) -> bool {
        self.release == Release::Current
    }

    pub(super) fn can_act(&self) -> bool {
        self.is_running && self.rows.phase == Phase::Member
    }

    /// Rebuilds the machine from the store, and returns the previous one.
    pub(super) fn rebuild(
        &mut self,
        home: &RelayAddress,
        now_ms: u64,
        rng: &mut ChaCha8Rng,
    ) -> Device {
        let mut device = self.release.mode().start(&self.rows, home, now_ms);
        // Every release catches up here, even 0.1.
        device.handle_receiving(Receiving::Always);
        let marker = RunMarker::generate(rng);
        device.handle_runs(marker, self.markers.clone());
        self.markers.insert(marker);
        self.close_connections();
        std::mem::replace(&mut self.device, device)
    }

    /// Closes every connection without reporting to the machine.
    pub(super) fn close_connections(&mut self) {
        self.run += 1;
        self.routes.iter_mut().for_each(Route::close);
    }

    /// Whether its store holds the removal of `other`.
    pub(super) fn knows_removal_of(&self, other: &Self) -> bool {
        let membership = self.rows.membership.as_ref();
        membership.is_some_and(|known| known.tombs.contains_key(&other.keys.signing))
    }
}
