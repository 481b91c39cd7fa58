//! A lossless in-memory network. It delivers pushes between devices until all are idle,
//! acknowledges every push, and reports success for every handler run.

use std::collections::{BTreeMap, VecDeque};

use super::{Announces, Rig, START_MS, words};
use crate::core::group::event::Event;
use crate::core::group::prekeys::Protection;
use crate::core::group::step::{Effect, Push, PushOutcome};
use crate::core::timing::RECEIPT_INTERVAL_MS;

/// How many intervals between queries [`Post::confirm_copies`] waits.
const CONFIRMATION_ROUNDS: u64 = 2;

/// The network's blob ids start here, above those of the blobs that tests deliver themselves.
const BLOB_ID_BASE: u64 = 1 << 32;

/// A set of test devices connected by a lossless network.
pub(crate) struct Post {
    pub(crate) rigs: Vec<Rig>,
    /// Each device's effects that the network didn't consume, such as events and issues, in order.
    pub(crate) effects: Vec<Vec<Effect>>,
    /// The blobs that a new session delivers again, by id.
    unacknowledged: BTreeMap<u64, Push>,
    last_blob: u64,
}

impl Post {
    /// Unpaired devices, each with a session up.
    pub(crate) fn new(count: usize) -> Self {
        Self::of(&vec![Announces::Everything; count])
    }

    /// Like [`Self::new`], with one device for each of `devices`.
    pub(crate) fn of(devices: &[Announces]) -> Self {
        let mut post = Self {
            rigs: Vec::new(),
            effects: Vec::new(),
            unacknowledged: BTreeMap::new(),
            last_blob: BLOB_ID_BASE,
        };
        for (number, announces) in (0..).zip(devices) {
            let mut rig = Rig::new(number + 1, &format!("device {number}"));
            rig.announces = *announces;
            post.effects.push(rig.connect());
            post.rigs.push(rig);
        }
        post
    }

    /// Devices in one group, admitted one after another by the first. They have exchanged their
    /// announcements and prekeys, their outboxes are empty, and their clocks show [`START_MS`].
    pub(crate) fn group(count: usize) -> Self {
        let post = Self::group_of(&vec![Announces::Everything; count]);
        for rig in &post.rigs {
            let protection = Vec::from_iter(rig.device.protection(rig.now_ms).into_values());
            assert_eq!(protection, vec![Protection::Protected; count - 1]);
            assert!(rig.store.entries.is_empty() && rig.store.issues.is_empty());
        }
        post
    }

    /// Like [`Self::group`], with one device for each of `devices`.
    pub(crate) fn group_of(devices: &[Announces]) -> Self {
        let mut post = Self::of(devices);
        for rig in &mut post.rigs {
            rig.now_ms = START_MS - CONFIRMATION_ROUNDS * RECEIPT_INTERVAL_MS;
        }
        for joiner in 1..devices.len() {
            post.admit(0, joiner);
        }
        post.confirm_copies();
        post
    }

    /// Pairs two devices, and lets the joiner confirm the words.
    pub(crate) fn admit(&mut self, admitter: usize, joiner: usize) {
        self.pair(admitter, joiner);
        self.rigs[joiner].device.handle_confirm_words();
        self.run_until_idle(joiner);
    }

    /// Lets one device admit another.
    pub(crate) fn pair(&mut self, admitter: usize, joiner: usize) {
        let rig = &mut self.rigs[admitter];
        let token = rig
            .device
            .handle_start_pairing(rig.now_ms, &mut rig.rng)
            .expect("a window can be opened");
        let rig = &mut self.rigs[joiner];
        rig.device
            .handle_join(&token, rig.now_ms)
            .expect("the token is another's");
        self.run_until_idle(joiner);
        let window = self.rigs[admitter]
            .device
            .pairing()
            .window
            .expect("the window is open");
        let request = window.requests.first().expect("the joiner asked").id;
        let rig = &mut self.rigs[admitter];
        rig.device
            .handle_accept(request, rig.now_ms, &mut rig.rng)
            .expect("the request is open");
        self.run_until_idle(admitter);
    }

    /// Advances all clocks by the time that the devices take to confirm each other's kept copies.
    pub(crate) fn confirm_copies(&mut self) {
        for _ in 0..CONFIRMATION_ROUNDS {
            for rig in &mut self.rigs {
                rig.now_ms += RECEIPT_INTERVAL_MS;
                rig.device.handle_wakeup(rig.now_ms, &mut rig.rng);
            }
            (0..self.rigs.len()).for_each(|index| self.run_until_idle(index));
        }
    }

    /// Like [`Self::restart`], after [`Rig::upgrade`].
    pub(crate) fn upgrade(&mut self, index: usize) {
        self.rigs[index].upgrade();
        self.restart(index);
    }

    /// Restarts a device, connects it, and runs until all devices are idle.
    pub(crate) fn restart(&mut self, index: usize) {
        self.rigs[index].rebuild();
        self.reconnect(index);
        self.run_until_idle(index);
    }

    /// Drains a device, and runs the resulting effects on all devices until none is left.
    pub(crate) fn run_until_idle(&mut self, index: usize) {
        let mut queue = VecDeque::from([index]);
        while let Some(index) = queue.pop_front() {
            let effects = self.rigs[index].drain();
            for effect in effects {
                for next in self.run_effect(index, effect) {
                    if !queue.contains(&next) {
                        queue.push_back(next);
                    }
                }
            }
        }
    }

    /// Returns the events that a device has emitted since the last call.
    pub(crate) fn take_events(&mut self, index: usize) -> Vec<Event> {
        std::mem::take(&mut self.effects[index])
            .into_iter()
            .filter_map(|effect| match effect {
                Effect::Tell(event) => Some(event),
                _ => None,
            })
            .collect()
    }

    fn reconnect(&mut self, index: usize) {
        let rig = &mut self.rigs[index];
        rig.start_session();
        for (blob, push) in &self.unacknowledged {
            if push.recipient == rig.noise() {
                rig.device
                    .handle_deliver(rig.session, *blob, push.envelope.clone());
            }
        }
        rig.device.handle_inbox_drained(rig.session);
    }

    /// Acknowledges a push, and delivers it. Returns its recipient if anything has arrived there.
    fn deliver(&mut self, from: usize, mut push: Push) -> Option<usize> {
        let rig = &mut self.rigs[from];
        rig.device
            .handle_push_outcome(push.id, PushOutcome::Stored, rig.now_ms, &mut rig.rng);
        let to = self
            .rigs
            .iter()
            .position(|rig| rig.noise() == push.recipient)?;
        if let Ok([from, to]) = self.rigs.get_disjoint_mut([from, to]) {
            push.envelope = to.filter_from(from, push.envelope)?;
        }
        let rig = &mut self.rigs[to];
        self.last_blob += 1;
        rig.device
            .handle_deliver(rig.session, self.last_blob, push.envelope.clone());
        self.unacknowledged.insert(self.last_blob, push);
        Some(to)
    }

    /// Runs one effect, and returns the devices that now need to be drained.
    fn run_effect(&mut self, index: usize, effect: Effect) -> Vec<usize> {
        match effect {
            Effect::Push(batch) => {
                let pushes = batch.pushes.into_iter();
                let recipients = pushes.filter_map(|push| self.deliver(index, push));
                std::iter::once(index).chain(recipients).collect()
            }
            Effect::StartHandler { run, .. } => {
                let rig = &mut self.rigs[index];
                rig.device.handle_handler_outcome(run, Ok(()), rig.now_ms);
                vec![index]
            }
            Effect::ComputeWords(request) => {
                self.rigs[index]
                    .device
                    .handle_words(request.target, words());
                vec![index]
            }
            Effect::Acknowledge { blob, .. } => {
                self.unacknowledged.remove(&blob);
                Vec::new()
            }
            Effect::RestartIdentity | Effect::RestartSession(_) => {
                self.reconnect(index);
                vec![index]
            }
            other => {
                self.effects[index].push(other);
                Vec::new()
            }
        }
    }
}
