//! A simulated device: the real state machine, its disk, and the state of its shell.

use std::ops::{Deref, DerefMut};

use rand_chacha::ChaCha8Rng;
use sealpost_protocol::key::{DeviceKeys, NoiseSecret};

use super::disk::Disk;
use super::network::Route;
use super::{Scenario, World};
use crate::core::group::device::Device;
use crate::core::status::Phase;

/// One device. It dereferences to the state that its scenario keeps for it.
pub(crate) struct Node<T> {
    pub(crate) state: T,
    pub(crate) disk: Disk,
    pub(crate) device: Device,
    /// The keys under which the world knows it. The device replaces its own when it is removed.
    pub(crate) keys: DeviceKeys,
    pub(crate) secret: NoiseSecret,
    /// Its own source of randomness, if it doesn't draw from the world's.
    pub(crate) rng: Option<ChaCha8Rng>,
    /// How far its clock is ahead.
    pub(crate) clock_error_ms: i64,
    pub(crate) home: usize,
    /// Its route to each relay.
    pub(crate) routes: Vec<Route>,
    pub(crate) is_running: bool,
    /// Whether its user has switched on its relay, if it has one.
    pub(crate) stands_in: bool,
    /// Counts the times that its shell has closed all connections.
    pub(super) run: u64,
    pub(super) wakeup_ms: Option<u64>,
}

impl<T> Node<T> {
    /// Closes every connection without reporting to the machine.
    pub(super) fn close_connections(&mut self) {
        self.run += 1;
        self.routes.iter_mut().for_each(Route::close);
    }

    /// Ends its program.
    pub(crate) fn stop(&mut self) {
        self.close_connections();
        (self.is_running, self.wakeup_ms) = (false, None);
    }

    pub(crate) fn can_act(&self) -> bool {
        self.is_running && self.disk.phase == Phase::Member
    }
}

impl<T> Deref for Node<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.state
    }
}

impl<T> DerefMut for Node<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.state
    }
}

impl<S: Scenario> World<S> {
    /// Adds a device whose program isn't running yet, and returns its number.
    pub(crate) fn install(&mut self, disk: Disk, home: usize, routes: Vec<Route>) -> usize {
        let device = disk.start(&self.relays[home].address, self.now_ms);
        self.keys.record(device.keys().noise, &disk);
        self.nodes.push(Node {
            state: S::NodeState::default(),
            keys: device.keys(),
            secret: disk.secrets.noise.clone(),
            disk,
            device,
            rng: None,
            clock_error_ms: 0,
            home,
            routes,
            is_running: false,
            stands_in: false,
            run: 0,
            wakeup_ms: None,
        });
        self.nodes.len() - 1
    }

    /// Returns a device's machine, with the time and the randomness that its inputs need.
    pub(crate) fn machine(&mut self, node: usize) -> (&mut Device, u64, &mut ChaCha8Rng) {
        let (now_ms, node) = (self.clock_ms(node), &mut self.nodes[node]);
        let rng = node.rng.as_mut().unwrap_or(&mut self.rng);
        (&mut node.device, now_ms, rng)
    }
}
