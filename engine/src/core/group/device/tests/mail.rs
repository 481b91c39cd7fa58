//! A test network in which a device can crash at a chosen commit: before it, after it, or after its
//! pushes have reached the relay but before they are answered.
//!
//! The device then restarts from its store, and the relay redelivers the unacknowledged blobs.

use std::collections::BTreeSet;

use rand_core::Rng;
use sealpost_protocol::key::NoisePublic;

use crate::core::group::step::{Effect, Push, PushOutcome};
use crate::core::group::tests::rig::{Post, Rig, Store, words};

/// The point in a step at which a device crashes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Moment {
    BeforeTheCommit,
    AfterTheCommit,
    AfterThePushes,
}

impl Moment {
    pub(super) const ALL: [Self; 3] = [
        Self::BeforeTheCommit,
        Self::AfterTheCommit,
        Self::AfterThePushes,
    ];
}

struct Blob {
    id: u64,
    recipient: NoisePublic,
    envelope: Vec<u8>,
}

pub(super) struct Mail {
    pub(super) rigs: Vec<Rig>,
    /// The id of the last blob delivered in each device's current session.
    cursors: Vec<u64>,
    blobs: Vec<Blob>,
    in_flight: Vec<(usize, Push)>,
    last_blob: u64,
    commits: usize,
    stop: Option<(usize, Moment)>,
}

/// The stores of a group, made once per test: pairing costs more than the rest.
pub(super) fn group(members: usize) -> Vec<Store> {
    let post = Post::group(members);
    post.rigs.into_iter().map(|rig| rig.store).collect()
}

impl Mail {
    /// Connects a device for each store. `stop` gives the number of the commit at which to crash.
    pub(super) fn new(stores: &[Store], stop: Option<(usize, Moment)>) -> Self {
        // Avoid the seeds of the original keys, or a wiped device would generate the same keys
        // again.
        let rigs: Vec<Rig> = (1_000..)
            .zip(stores)
            .map(|(seed, store)| Rig::with_store(seed, store.clone()))
            .collect();
        let mut mail = Self {
            cursors: vec![0; rigs.len()],
            rigs,
            blobs: Vec::new(),
            in_flight: Vec::new(),
            last_blob: 0,
            commits: 0,
            stop: None,
        };
        for index in 0..mail.rigs.len() {
            mail.reconnect(index);
        }
        (mail.commits, mail.stop) = (0, stop);
        mail
    }

    /// Whether the planned crash has happened.
    pub(super) const fn was_stopped(&self) -> bool {
        self.stop.is_none()
    }

    /// Drains a device, commits and runs the effects, or crashes the device if that is planned.
    pub(super) fn step(&mut self, index: usize) {
        let step = self.rigs[index].take_step();
        let is_written = !step.changes.is_empty();
        self.commits += usize::from(is_written);
        let stop = self
            .stop
            .filter(|(commit, _)| is_written && *commit == self.commits);
        let moment = stop.map(|(_, moment)| moment);
        if moment.is_some() {
            self.stop = None;
        }
        if moment != Some(Moment::BeforeTheCommit) {
            self.rigs[index].store.commit(step.changes);
        }
        match moment {
            None => self.act(index, step.effects),
            Some(Moment::AfterThePushes) => {
                for push in crate::core::group::tests::rig::pushes(&step.effects) {
                    self.store(push.recipient, push.envelope.clone());
                }
                self.restart(index);
            }
            Some(_) => self.restart(index),
        }
    }

    /// Runs pushes and deliveries until none is left.
    pub(super) fn run_until_idle(&mut self) {
        for index in 0..self.rigs.len() {
            self.step(index);
        }
        while self.push_one() || self.deliver_one() {}
    }

    /// Runs one random push or delivery of a device that isn't `away`. Returns whether there was
    /// one.
    pub(super) fn move_one(&mut self, away: &BTreeSet<usize>, rng: &mut impl Rng) -> bool {
        let pushes = self.in_flight.iter().enumerate();
        let pushes = pushes.filter(|(_, (of, _))| !away.contains(of));
        // The pushes of a batch reach the relay in order.
        let mut lanes = BTreeSet::new();
        let pushes = pushes.filter(|(_, (of, push))| lanes.insert((*of, push.recipient)));
        let pushes: Vec<_> = pushes.map(|(at, _)| at).collect();
        let inboxes = (0..self.rigs.len()).filter(|index| !away.contains(index));
        let inboxes: Vec<_> = inboxes
            .filter(|index| self.next_blob(*index).is_some())
            .collect();
        let occasions = pushes.len() + inboxes.len();
        if occasions == 0 {
            return false;
        }
        let chosen = rng.next_u32() as usize % occasions;
        match pushes.get(chosen) {
            Some(at) => self.push(*at),
            None => self.deliver(inboxes[chosen - pushes.len()]),
        }
        true
    }

    /// Advances a device's clock and fires the timers that are due.
    pub(super) fn pass(&mut self, index: usize, ms: u64) {
        let effects = self.rigs[index].advance(ms);
        self.act(index, effects);
    }

    pub(super) fn restart(&mut self, index: usize) {
        self.in_flight.retain(|(of, _)| *of != index);
        let effects = self.rigs[index].restart();
        self.act(index, effects);
        self.reconnect(index);
    }

    fn reconnect(&mut self, index: usize) {
        self.cursors[index] = 0;
        self.rigs[index].start_session();
        self.report_drained(index);
        self.step(index);
    }

    /// Reports the end of the inbox if the device's session has delivered all of it.
    fn report_drained(&mut self, index: usize) {
        if self.next_blob(index).is_none() {
            let rig = &mut self.rigs[index];
            rig.device.handle_inbox_drained(rig.session);
        }
    }

    fn push_one(&mut self) -> bool {
        if self.in_flight.is_empty() {
            return false;
        }
        self.push(0);
        true
    }

    fn push(&mut self, at: usize) {
        let (index, push) = self.in_flight.remove(at);
        self.store(push.recipient, push.envelope);
        let rig = &mut self.rigs[index];
        rig.device
            .handle_push_outcome(push.id, PushOutcome::Stored, rig.now_ms, &mut rig.rng);
        self.step(index);
    }

    fn store(&mut self, recipient: NoisePublic, envelope: Vec<u8>) {
        self.last_blob += 1;
        self.blobs.push(Blob {
            id: self.last_blob,
            recipient,
            envelope,
        });
    }

    fn deliver_one(&mut self) -> bool {
        let mut inboxes = 0..self.rigs.len();
        let Some(index) = inboxes.find(|index| self.next_blob(*index).is_some()) else {
            return false;
        };
        self.deliver(index);
        true
    }

    /// The next blob of the session of a device.
    fn next_blob(&self, index: usize) -> Option<&Blob> {
        let noise = self.rigs[index].noise();
        let cursor = self.cursors[index];
        let mut blobs = self.blobs.iter();
        blobs.find(|blob| blob.recipient == noise && blob.id > cursor)
    }

    fn deliver(&mut self, index: usize) {
        let blob = self.next_blob(index).expect("something waits");
        let (id, envelope) = (blob.id, blob.envelope.clone());
        self.cursors[index] = id;
        let rig = &mut self.rigs[index];
        rig.device.handle_deliver(rig.session, id, envelope);
        self.report_drained(index);
        self.step(index);
    }

    fn act(&mut self, index: usize, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Push(batch) => {
                    self.in_flight
                        .extend(batch.pushes.into_iter().map(|push| (index, push)));
                }
                Effect::Acknowledge { blob, .. } => self.blobs.retain(|kept| kept.id != blob),
                Effect::StartHandler { run, .. } => {
                    let rig = &mut self.rigs[index];
                    rig.device.handle_handler_outcome(run, Ok(()), rig.now_ms);
                    self.step(index);
                }
                Effect::ComputeWords(request) => {
                    let rig = &mut self.rigs[index];
                    rig.device.handle_words(request.target, words());
                    self.step(index);
                }
                Effect::RestartSession(_) => self.reconnect(index),
                Effect::RestartIdentity => {
                    // The old keys' sessions are closed, so their pushes get no outcome.
                    self.in_flight.retain(|(of, _)| *of != index);
                    self.reconnect(index);
                }
                _ => {}
            }
        }
    }
}
