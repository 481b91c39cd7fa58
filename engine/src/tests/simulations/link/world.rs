//! Runs two devices and a relay, and injects the faults.

use std::collections::BTreeSet;

use sealpost_protocol::link::key::{Direction, LinkId, LinkKey, LinkKeys, Role};
use sealpost_protocol::link::payload::PayloadId;

use super::Row;
use super::account::History;
use super::device::{Device, Input};
use super::line::{ModelRelay, SeededRng};
use super::mutation::Mutation;
use super::program::{Program, hide_epochs};
use super::recording::Recording;
use super::store::ModelStore;
use crate::core::link::timing::{ACK_ROOM_MS, BACKOFF_MAX_MS};
use crate::core::link::{Answer, LinkRequest, RowKind, WatchClose, WatchEvent};

/// Steps of a history while things go wrong.
const STEPS: u32 = 1_400;

/// The most steps until it has to be quiet.
const QUIET_STEPS: u32 = 60_000;

/// For so long it may take until everything has arrived when nothing goes wrong any more: the
/// slowest rule is the daily claim.
const QUIET_MS: u64 = 49 * 60 * 60 * 1_000;

/// A link is idle after this long without a PUT: longer than an owed acknowledgement can wait.
const IDLE_MS: u64 = ACK_ROOM_MS + BACKOFF_MAX_MS;

/// Requests, and as many answers, that get lost, in per mille.
const LOSS_PER_MILLE: u64 = 100;

/// Copies of itself that the relay, and each device, has: the newest ones.
const COPIES: usize = 4;

/// A state's keys.
const KEYS: u64 = 3;

/// One history of the engine's machine.
pub(super) struct World {
    row: Row,
    rng: SeededRng,
    now_ms: u64,
    keys: LinkKeys,
    relay: ModelRelay,
    relay_copies: Vec<ModelRelay>,
    devices: [Device; 2],
    device_copies: [Vec<ModelStore>; 2],
    /// Everything that was ever durable in an outbox, by who queued it, in order.
    queued: [Vec<PayloadId>; 2],
    /// What a device had and lost by being set back.
    set_back: BTreeSet<PayloadId>,
    history: History,
    is_quiet: bool,
    has_phone: bool,
    /// Whether the devices mostly wait for an acknowledgement before they queue more. Keys move in
    /// those pauses.
    is_calm: bool,
    /// The device that [`Row::OneClientRestored`] sets back.
    restored: usize,
    recording: Recording,
    /// The time of the last PUT, or of the end of the faults if that is later.
    silent_since_ms: u64,
}

impl World {
    pub(super) fn new(row: Row, seed: u64) -> Self {
        let mut rng = SeededRng::new(seed);
        let (key, id) = (LinkKey::generate(&mut rng.0), LinkId::generate(&mut rng.0));
        let keys = LinkKeys::derive(&key, &id);
        let store = |role| ModelStore::new(key.clone(), id, role);
        let devices = [Role::A, Role::B].map(|role| Device::new(store(role), true));
        Self {
            row,
            rng,
            now_ms: 1_795_000_000_000,
            keys,
            relay: ModelRelay::default(),
            relay_copies: Vec::new(),
            devices,
            device_copies: [Vec::new(), Vec::new()],
            queued: [Vec::new(), Vec::new()],
            set_back: BTreeSet::new(),
            history: History::default(),
            is_quiet: false,
            has_phone: false,
            is_calm: false,
            restored: usize::from(seed.is_multiple_of(2)),
            recording: Recording::default(),
            silent_since_ms: 0,
        }
    }

    /// A computer and its phone, each of which may begin as an old release.
    pub(super) fn with_phone(row: Row, seed: u64, mutation: Option<Mutation>) -> Self {
        let mut world = Self::new(row, seed);
        world.has_phone = true;
        world.is_calm = !seed.is_multiple_of(5);
        for device in &mut world.devices {
            device.mutation = mutation;
            device.program = if world.rng.happens(300) {
                Program::Old
            } else {
                Program::current(device.store.role)
            };
        }
        world
    }

    pub(super) fn run(mut self) -> History {
        for step in 0..STEPS {
            if self.has_phone {
                self.exercise_keys(step);
            }
            self.go_wrong();
            self.step();
        }
        self.is_quiet = true;
        for at in 0..2 {
            if self.devices[at].link.is_none() {
                self.devices[at].start(self.now_ms, &mut self.rng);
            }
            self.give(at, Input::Look(true));
            if self.has_phone && self.row.restores_clients() {
                // What a restored reader has forgotten is acknowledged only with the next message.
                let id = PayloadId::generate(&mut self.rng.0);
                self.give(at, Input::Queue(RowKind::Msg, id));
                self.note_queued(at);
            }
        }
        self.silent_since_ms = self.now_ms;
        let end_ms = self.now_ms + QUIET_MS;
        let mut steps = 0;
        while self.now_ms < end_ms && steps < QUIET_STEPS && !self.is_settled() {
            self.step();
            steps += 1;
        }
        self.judge()
    }

    /// Now and then, updates an old release or copies a device's keys.
    fn exercise_keys(&mut self, step: u32) {
        for device in &mut self.devices {
            if self.rng.happens(5) || step == STEPS / 2 {
                device.update();
            }
            if self.rng.happens(2) {
                self.recording.try_copy_of(device, false);
            }
        }
    }

    /// Nothing waits, nothing is stored, nothing is on its way, and the devices have stopped writing.
    fn is_settled(&self) -> bool {
        let is_idle = |device: &Device| {
            device.store.waiting() == 0 && device.request.is_none() && device.inbox.is_empty()
        };
        let is_silent = !self.has_phone || self.now_ms >= self.silent_since_ms + IDLE_MS;
        is_silent && self.relay.slots() == 0 && self.devices.iter().all(is_idle)
    }

    /// One of the two devices does one thing.
    fn step(&mut self) {
        let at = usize::from(self.rng.happens(500));
        if self.devices[at].link.is_none() {
            if self.rng.happens(300) {
                self.devices[at].start(self.now_ms, &mut self.rng);
            }
        } else if let Some(input) = self.devices[at].inbox.pop_front() {
            self.give(at, input);
        } else if let Some((id, request)) = self.devices[at].request.take() {
            let answer = self.send_from(at, &request);
            self.devices[at].inbox.push_back(Input::Answer(id, answer));
        } else {
            self.pass_time(at);
        }
        self.note_queued(at);
    }

    fn give(&mut self, at: usize, input: Input) {
        let may_crash = !self.is_quiet;
        self.devices[at].take(input, self.now_ms, &mut self.rng, may_crash);
    }

    /// Records a device's request, and returns the answer as its program understands it.
    fn send_from(&mut self, at: usize, request: &LinkRequest) -> Answer {
        let role = self.devices[at].store.role;
        if let LinkRequest::Put {
            sequence, envelope, ..
        } = request
        {
            self.recording.record(&self.keys, role, *sequence, envelope);
            self.silent_since_ms = self.now_ms;
        }
        let mut answer = self.send(request);
        if let Answer::Done(done) = &mut answer
            && self.devices[at].ignores_epochs()
        {
            for found in &mut done.envelopes {
                hide_epochs(found, &self.keys, role.reads(), &mut self.rng);
            }
        }
        answer
    }

    /// A request over the line; watchers hear of what it changed.
    fn send(&mut self, request: &LinkRequest) -> Answer {
        self.history.requests += 1;
        self.now_ms += self.rng.below(40);
        if !self.is_quiet && self.rng.happens(LOSS_PER_MILLE) {
            return Answer::NoAnswer;
        }
        let answer = self.relay.perform(&self.keys, request, self.now_ms);
        if let Answer::Done(done) = &answer {
            let told = match request {
                LinkRequest::Put {
                    direction,
                    sequence,
                    ..
                } if done.is_new => Some((*direction, WatchEvent::Stored { last: *sequence })),
                LinkRequest::Prune { direction, .. } => Some((*direction, WatchEvent::Pruned)),
                _ => None,
            };
            if let Some((direction, event)) = told {
                self.tell_watchers(direction, event);
            }
        }
        let is_lost = !self.is_quiet && self.rng.happens(LOSS_PER_MILLE);
        if is_lost { Answer::NoAnswer } else { answer }
    }

    fn tell_watchers(&mut self, direction: Direction, event: WatchEvent) {
        for device in &mut self.devices {
            if device.watches.contains(&direction) {
                device.inbox.push_back(Input::Watch(direction, event));
            }
        }
    }

    /// Nothing to do: a message is queued, or time goes by until somebody has something to do.
    fn pass_time(&mut self, at: usize) {
        let per_mille = match self.devices[at].store.waiting() {
            _ if !self.is_calm => 500,
            0 => 200,
            1 => 30,
            _ => 5,
        };
        if !self.is_quiet && self.rng.happens(per_mille) {
            let id = PayloadId::generate(&mut self.rng.0);
            let kind = if self.rng.happens(250) {
                let key = self.rng.below(KEYS);
                RowKind::State {
                    collapse: format!("key {key}"),
                }
            } else {
                RowKind::Msg
            };
            self.give(at, Input::Queue(kind, id));
            return;
        }
        let is_busy = |device: &Device| device.request.is_some() || !device.inbox.is_empty();
        if self.devices.iter().any(is_busy) {
            self.now_ms += self.rng.below(50);
        } else {
            let timer = |device: &Device| device.link.as_ref().and_then(|link| link.next_timer());
            let next = self.devices.iter().filter_map(timer).min();
            // A watch isn't silent as long as its relay lives: it beats.
            for device in &mut self.devices {
                for direction in device.watches.clone() {
                    device
                        .inbox
                        .push_back(Input::Watch(direction, WatchEvent::Beat));
                }
            }
            self.now_ms = next.map_or(self.now_ms + 1_000, |next| next.max(self.now_ms + 1));
        }
        self.run_timers();
    }

    fn run_timers(&mut self) {
        for at in 0..2 {
            let timer = self.devices[at]
                .link
                .as_ref()
                .and_then(|link| link.next_timer());
            if timer.is_some_and(|at_ms| at_ms <= self.now_ms) {
                self.give(at, Input::Timer);
            }
        }
    }

    /// Copies are made, and now and then something goes wrong that a row has.
    fn go_wrong(&mut self) {
        if self.rng.happens(30) {
            keep(&mut self.relay_copies, self.relay.clone());
            for at in 0..2 {
                let copy = self.devices[at].store.clone();
                keep(&mut self.device_copies[at], copy);
            }
        }
        if self.rng.happens(10) {
            let at = usize::from(self.rng.happens(500));
            self.give(at, Input::Online);
        }
        if self.rng.happens(10) {
            let at = usize::from(self.rng.happens(500));
            self.devices[at].disconnect();
        }
        if self.rng.happens(10) {
            // The phone goes into a pocket, or comes out of it.
            let is_watching = self.rng.happens(if self.is_calm { 850 } else { 500 });
            self.give(1, Input::Look(is_watching));
        }
        if self.row.vanishes() && self.rng.happens(6) {
            self.vanish();
        }
        if self.row.restores_relay() && self.rng.happens(6) {
            self.restore_relay();
        }
        if self.row.restores_clients() && self.rng.happens(4) {
            self.restore_client();
        }
    }

    fn vanish(&mut self) {
        self.relay.vanish(&self.keys, self.now_ms);
        self.now_ms += 1_000;
        // The close frame arrives or the connection is gone without one.
        let close = if self.rng.happens(500) {
            WatchClose::Expired
        } else {
            WatchClose::Other
        };
        for device in &mut self.devices {
            device
                .inbox
                .retain(|input| !matches!(input, Input::Watch(..)));
            for direction in std::mem::take(&mut device.watches) {
                let closed = WatchEvent::Closed(close);
                device.inbox.push_back(Input::Watch(direction, closed));
            }
        }
    }

    /// The relay stops, and another one starts from the copy: every connection ends.
    fn restore_relay(&mut self) {
        if self.relay_copies.is_empty() {
            return;
        }
        let at = self.rng.below(self.relay_copies.len() as u64);
        self.relay = self.relay_copies[usize::try_from(at).unwrap_or(0)].clone();
        for device in &mut self.devices {
            device.disconnect();
        }
    }

    /// A device is set back: what it queued or got since then is gone with it.
    fn restore_client(&mut self) {
        let at = if self.row == Row::OneClientRestored {
            self.restored
        } else {
            usize::from(self.rng.happens(500))
        };
        if self.device_copies[at].is_empty() {
            return;
        }
        let which = self.rng.below(self.device_copies[at].len() as u64);
        let copy = self.device_copies[at][usize::try_from(which).unwrap_or(0)].clone();
        let device = &mut self.devices[at];
        device.crash();
        let held = |store: &ModelStore| -> BTreeSet<PayloadId> {
            store.arrived.iter().chain(&store.queued).copied().collect()
        };
        let gone = held(&device.store);
        self.set_back.extend(gone.difference(&held(&copy)));
        self.recording.note_restored(copy.role);
        device.store = copy;
    }

    /// At most one is queued in a step.
    fn note_queued(&mut self, at: usize) {
        let last = self.devices[at].store.queued.last().copied();
        let is_noted = |id: &PayloadId| self.queued[at].contains(id);
        if let Some(last) = last.filter(|last| !is_noted(last)) {
            self.queued[at].push(last);
        }
    }

    fn judge(mut self) -> History {
        self.history.is_settled = self.is_settled();
        self.history.stuck = self.relay.slots();
        for at in 0..2 {
            let device = &self.devices[at];
            self.history.crashes += device.crashes;
            self.history.failed += device.failed;
            self.history.unreadable += device.store.unreadable();
            if self.has_phone {
                self.recording.try_copy_of(device, true);
            }
            self.history.waiting += device.store.waiting() as u64;
            let reader = &self.devices[1 - at].store;
            let arrived: BTreeSet<_> = reader.arrived.iter().copied().collect();
            self.history.repeated += (reader.arrived.len() - arrived.len()) as u64;
            self.history.sent += self.queued[at].len() as u64;
            for id in &self.queued[at] {
                if arrived.contains(id) || device.store.superseded.contains(id) {
                    continue;
                }
                self.history.lost += 1;
                self.history.set_back += u64::from(self.set_back.contains(id));
            }
            if self.row == Row::Plain {
                self.history.reordered += out_of_order(&self.queued[at], &reader.arrived);
            }
        }
        self.history.secrecy = self.recording.secrecy;
        self.history
    }
}

/// How many of `arrived` come before one that was queued before them.
fn out_of_order(queued: &[PayloadId], arrived: &[PayloadId]) -> u64 {
    let place = |id: &PayloadId| queued.iter().position(|other| other == id);
    let places: Vec<_> = arrived.iter().filter_map(place).collect();
    let falls = |pair: &&[usize]| pair[1] < pair[0];
    places.windows(2).filter(falls).count() as u64
}

fn keep<T>(copies: &mut Vec<T>, copy: T) {
    copies.push(copy);
    if copies.len() > COPIES {
        copies.remove(0);
    }
}
