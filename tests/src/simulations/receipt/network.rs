//! The devices of a group, their inboxes and the time that passes between them.

use std::collections::{BTreeMap, BTreeSet};

use rand_chacha::ChaCha8Rng;
use rand_core::{RngCore as _, SeedableRng as _};
use sealpost_engine::core::device::Device;
use sealpost_engine::core::message::AppMessageId;
use sealpost_engine::core::rows::Rows;
use sealpost_engine::core::status::Connection;
use sealpost_engine::core::step::{Change, Effect, Push, PushOutcome, SessionId};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::key::{DeviceKeys, DeviceSecrets};
use sealpost_protocol::name::DeviceName;
use sealpost_protocol::wrapper::Wrapper;

use super::History;
use crate::simulations::Mode;
use crate::simulations::world::key_log::open;
use crate::simulations::world::relay::{RELAY_KEY, relay_address};

const START_MS: u64 = 1_790_812_800_000;

/// The longest time from a push to its answer.
const LATENCY_MS_MAX: u64 = 40;

pub(super) struct Node {
    pub(super) rows: Rows,
    pub(super) keys: DeviceKeys,
    pub(super) mode: Mode,
    device: Device,
    wakeup_ms: Option<u64>,
    /// Counts its starts. The answer to a push from before a crash reaches nobody.
    run: u64,
    session: SessionId,
    is_online: bool,
    inbox: BTreeMap<u64, Vec<u8>>,
    /// The messages that it has ever shown.
    shown: BTreeSet<AppMessageId>,
}

impl Node {
    pub(super) fn position(&self, id: &AppMessageId) -> Option<u64> {
        let found = self
            .rows
            .rows
            .iter()
            .find(|(_, row)| row.app_id == Some(*id));
        found.map(|(position, _)| *position)
    }
}

pub(super) struct Network {
    pub(super) nodes: Vec<Node>,
    pub(super) rng: ChaCha8Rng,
    pub(super) now_ms: u64,
    pub(super) loss_percent: u64,
    /// How often a device crashes between a commit and its effects.
    pub(super) crash_percent: u64,
    pub(super) pushes: u64,
    /// The receipts and requests for them that the relay has stored, if they are being counted.
    pub(super) receipts: Option<u64>,
    pub(super) history: History,
    /// By arrival and number: the sender, its run and the batch.
    in_flight: BTreeMap<(u64, u64), (usize, u64, Vec<Push>)>,
}

impl Network {
    /// A group of devices that run release 0.1, paired without faults.
    pub(super) fn paired(count: usize, seed: u64) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(seed);
        let node = |number| {
            let secrets = DeviceSecrets::generate(&mut rng);
            let keys = secrets.keys();
            let rows = Rows::new(
                secrets,
                DeviceName::clean(&format!("device {number}"), &keys.signing),
            );
            Node {
                device: Mode::NoRoster.start(&rows, &relay_address(), START_MS),
                rows,
                keys,
                mode: Mode::NoRoster,
                wakeup_ms: None,
                run: 0,
                session: SessionId(0),
                is_online: false,
                inbox: BTreeMap::new(),
                shown: BTreeSet::new(),
            }
        };
        let mut network = Self {
            nodes: (0..count).map(node).collect(),
            rng,
            now_ms: START_MS,
            loss_percent: 0,
            crash_percent: 0,
            pushes: 0,
            receipts: None,
            history: History::default(),
            in_flight: BTreeMap::new(),
        };
        (0..count).for_each(|device| network.set_online(device, true));
        (1..count).for_each(|joiner| network.admit(joiner));
        network
    }

    fn admit(&mut self, joiner: usize) {
        let mut rng = ChaCha8Rng::seed_from_u64(self.rng.next_u64());
        let token = self.act(0, |device, now_ms| {
            device.handle_start_pairing(now_ms, &mut rng)
        });
        let token = token.expect("a window can be opened");
        self.act(joiner, |device, now_ms| device.handle_join(&token, now_ms))
            .expect("the token is another's");
        self.run_for(1_000);
        let accepted = self.act(0, |device, now_ms| {
            let request = device.pairing().window.expect("it is open").requests[0].id;
            device.handle_accept(request, now_ms, &mut rng)
        });
        accepted.expect("the request is open");
        self.run_for(1_000);
        self.act(joiner, |device, _| device.handle_confirm_words());
    }

    pub(super) fn below(&mut self, bound: u64) -> u64 {
        self.rng.next_u64() % bound
    }

    /// Gives a device an input, commits its step and carries out the effects.
    pub(super) fn act<T>(&mut self, index: usize, input: impl FnOnce(&mut Device, u64) -> T) -> T {
        let result = input(&mut self.nodes[index].device, self.now_ms);
        while self.step(index) {}
        self.nodes[index].wakeup_ms = self.nodes[index].device.next_wakeup();
        result
    }

    pub(super) fn upgrade(&mut self, index: usize, mode: Mode) {
        self.nodes[index].mode = mode;
        self.restart(index);
        self.act(index, |_, _| ());
    }

    pub(super) fn set_online(&mut self, index: usize, is_online: bool) {
        let node = &mut self.nodes[index];
        node.device
            .handle_session_ended(node.session, Connection::Disconnected(None));
        node.is_online = is_online;
        self.connect(index);
        self.act(index, |_, _| ());
    }

    pub(super) fn expire_inbox(&mut self, index: usize) {
        self.history.lost += std::mem::take(&mut self.nodes[index].inbox).len() as u64;
    }

    pub(super) fn run_for(&mut self, ms: u64) {
        let end_ms = self.now_ms + ms;
        loop {
            let wakeups = self.nodes.iter().enumerate();
            let wakeups = wakeups.filter_map(|(index, node)| Some((node.wakeup_ms?, Some(index))));
            let arrival = self
                .in_flight
                .keys()
                .next()
                .map(|(at_ms, _)| (*at_ms, None));
            let Some((at_ms, woken)) = wakeups
                .chain(arrival)
                .min()
                .filter(|(at_ms, _)| *at_ms <= end_ms)
            else {
                self.now_ms = end_ms;
                return;
            };
            self.now_ms = self.now_ms.max(at_ms);
            if let Some(index) = woken {
                self.nodes[index]
                    .device
                    .handle_wakeup(self.now_ms, &mut self.rng);
                self.act(index, |_, _| ());
            } else if let Some((_, (from, run, batch))) = self.in_flight.pop_first() {
                self.arrive(from, run, batch);
            }
        }
    }

    fn arrive(&mut self, from: usize, run: u64, batch: Vec<Push>) {
        let node = &mut self.nodes[from];
        let is_online = node.is_online;
        if node.run == run {
            let (outcome, answered) = match is_online {
                true => (PushOutcome::Stored, batch.len()),
                false => (PushOutcome::Unanswered, 1),
            };
            for push in &batch[..answered] {
                node.device
                    .handle_push_outcome(push.id, outcome, self.now_ms, &mut self.rng);
            }
            for push in &batch[answered..] {
                node.device.handle_push_skipped(push.id);
            }
            self.act(from, |_, _| ());
        }
        if is_online {
            batch.into_iter().for_each(|push| self.store(push));
        }
    }

    fn store(&mut self, push: Push) {
        if self.below(100) < self.loss_percent {
            self.history.lost += 1;
            return;
        }
        let to = self
            .nodes
            .iter()
            .position(|node| node.keys.noise == push.recipient);
        let to = to.expect("a push goes to a member");
        let (node, blob) = (&mut self.nodes[to], self.history.steps);
        self.history.steps += 1;
        self.history.wrapped += u64::from(Wrapper::parse(&push.envelope).is_some());
        if let Some(receipts) = &mut self.receipts
            && let Some(opened) = open(&node.rows.secrets.noise, &push.envelope)
        {
            *receipts += u64::from(matches!(
                Body::decode(&opened.body).kind,
                BodyKind::Receipt(_)
            ));
        }
        node.inbox.insert(blob, push.envelope.clone());
        if node.is_online {
            node.device
                .handle_deliver(node.session, blob, push.envelope);
            self.act(to, |_, _| ());
        }
    }

    /// Returns whether the device got another input.
    fn step(&mut self, index: usize) -> bool {
        self.history.steps += 1;
        let node = &mut self.nodes[index];
        let step = node.device.drain(self.now_ms, &mut self.rng, &node.rows);
        step.changes
            .into_iter()
            .for_each(|change| self.commit(index, change));
        // Days of retries while it is offline would be nothing but crashes.
        if self.nodes[index].is_online && self.below(100) < self.crash_percent {
            self.restart(index);
            return true;
        }
        let mut has_input = false;
        for effect in step.effects {
            has_input |= self.carry_out(index, effect);
        }
        for batch in step.batches {
            self.send(index, batch.pushes);
        }
        let node = &mut self.nodes[index];
        if node.is_online && node.device.has_backlog(RELAY_KEY) {
            node.device.handle_batch_support(RELAY_KEY, true);
        }
        has_input
    }

    fn send(&mut self, index: usize, batch: Vec<Push>) {
        let arrival_ms = self.now_ms + 1 + self.below(LATENCY_MS_MAX);
        self.pushes += batch.len() as u64;
        let flight = (index, self.nodes[index].run, batch);
        self.in_flight.insert((arrival_ms, self.pushes), flight);
    }

    fn commit(&mut self, index: usize, change: Change) {
        let (node, mut confirmed) = (&mut self.nodes[index], None);
        let last_position = node.rows.last_position;
        match &change {
            Change::Confirmed(confirmation) => confirmed = Some(confirmation.member.clone()),
            Change::MessageResent { .. } => self.history.resent += 1,
            _ => {}
        }
        node.rows.write(vec![change]);
        let added = node
            .rows
            .rows
            .get(&(last_position + 1))
            .and_then(|row| row.app_id);
        if added.is_some_and(|id| !node.shown.insert(id)) {
            self.violate(format!("{index} shows a message twice"));
        }
        let Some(member) = confirmed else { return };
        let recipient = self
            .nodes
            .iter()
            .find(|node| node.keys.signing.member_id() == member);
        let (shown, rows) = (
            &recipient.expect("a member confirms").shown,
            &self.nodes[index].rows,
        );
        let delivered = rows.delivered.iter().filter(|(_, to)| *to == member);
        let mut delivered = delivered.filter_map(|(position, _)| rows.rows.get(position)?.app_id);
        if delivered.any(|id| !shown.contains(&id)) {
            self.violate(format!("{index} shows a message as delivered that isn't"));
        }
    }

    /// Returns whether the device got another input.
    fn carry_out(&mut self, index: usize, effect: Effect) -> bool {
        let node = &mut self.nodes[index];
        match effect {
            Effect::Push(push) => {
                self.send(index, vec![push]);
                return false;
            }
            Effect::Acknowledge { blob, .. } => {
                node.inbox.remove(&blob);
                return false;
            }
            Effect::StartHandler { run, .. } => {
                node.device.handle_handler_outcome(run, Ok(()), self.now_ms)
            }
            Effect::ComputeWords(request) => {
                node.device
                    .handle_words(request.target, ["a", "b", "c", "d"].map(str::to_owned));
            }
            Effect::RestartSession(session) => {
                node.device
                    .handle_session_ended(session, Connection::Disconnected(None));
                self.connect(index);
            }
            _ => return false,
        }
        true
    }

    fn restart(&mut self, index: usize) {
        let node = &mut self.nodes[index];
        node.device = node.mode.start(&node.rows, &relay_address(), self.now_ms);
        node.run += 1;
        self.connect(index);
    }

    fn connect(&mut self, index: usize) {
        let node = &mut self.nodes[index];
        if node.is_online {
            node.session.0 += 1;
            node.device.handle_session_started(node.session);
            for (blob, envelope) in &node.inbox {
                node.device
                    .handle_deliver(node.session, *blob, envelope.clone());
            }
            node.device.handle_inbox_drained(node.session);
        }
    }

    fn violate(&mut self, invariant: String) {
        self.history.violation.get_or_insert(invariant);
    }
}
