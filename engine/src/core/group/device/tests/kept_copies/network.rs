//! Two members and three relays, each of which can misbehave.

use std::collections::VecDeque;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::frame::Refusal;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::message_id::MessageId;

use crate::core::group::step::{Effect, Push, PushId, PushOutcome, SessionId};
use crate::core::group::tests::rig::{Announces, HOME, Post, Rig, SECOND_MS};

const TICK_MS: u64 = 100;

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Behaviour {
    #[default]
    Works,
    /// It answers and delivers nothing, but its connections stay open.
    Silent,
    /// It stores blobs, but doesn't deliver them.
    Withholds,
    Discards,
    Refuses(Refusal),
}

#[derive(Default)]
pub(super) struct Relay {
    pub(super) behaviour: Behaviour,
    pub(super) inboxes: [VecDeque<Vec<u8>>; 2],
    /// The size of each batch of outbox copies that the first device has pushed.
    pub(super) batches: Vec<usize>,
}

/// The first relay is preferred, and the last is home.
pub(super) struct Network {
    pub(super) rigs: Vec<Rig>,
    pub(super) relays: [Relay; 3],
    /// How many blobs the second device takes from each relay in a tick.
    pub(super) blobs_per_tick: usize,
    pub(super) sent: Vec<Vec<u8>>,
    /// Every blob that a relay has stored.
    pub(super) recorded: Vec<Vec<u8>>,
    pub(super) blob_bytes_max: usize,
}

pub(super) fn key(relay: usize) -> NoisePublic {
    [
        NoisePublic::from_bytes([7; 32]),
        NoisePublic::from_bytes([8; 32]),
        HOME,
    ][relay]
}

fn address(relay: usize) -> RelayAddress {
    RelayAddress::new(key(relay), &format!("203.0.113.{}", relay + 1), 7700, 7701).unwrap()
}

fn session(relay: usize) -> SessionId {
    SessionId(100 + relay as u64)
}

impl Network {
    pub(super) fn new() -> Self {
        Self::with_second(Announces::Everything)
    }

    /// Builds an idle group whose servers the second device has added, unless it is outdated.
    pub(super) fn with_second(announces: Announces) -> Self {
        let mut network = Self {
            rigs: Post::group_of(&[Announces::Everything, announces]).rigs,
            relays: Default::default(),
            blobs_per_tick: usize::MAX,
            sent: Vec::new(),
            recorded: Vec::new(),
            blob_bytes_max: usize::MAX,
        };
        network.restart(0);
        network.restart(1);
        network.run(5);
        let rig = &mut network.rigs[usize::from(announces == Announces::Everything)];
        for relay in [0, 1] {
            rig.device
                .handle_add_server(address(relay), None, rig.now_ms)
                .unwrap();
        }
        rig.device.handle_prefer_server(key(0), rig.now_ms).unwrap();
        network.run(20);
        // A restart forgets where the other device was heard.
        network.restart(0);
        network.restart(1);
        network.run(5);
        assert!(network.unconfirmed() == 0 || announces == Announces::OneRelay);
        network.relays = Default::default();
        network.recorded.clear();
        network
    }

    pub(super) fn restart(&mut self, index: usize) {
        let rig = &mut self.rigs[index];
        rig.rebuild();
        rig.listen();
        self.run_steps(index);
    }

    /// Restarts a device without the other's prekey, so that it wraps nothing until that is repeated.
    pub(super) fn forget_prekey(&mut self, index: usize) {
        for exchange in self.rigs[index].store.prekeys.values_mut() {
            exchange.theirs = None;
        }
        self.restart(index);
    }

    /// Sends a message from the first device.
    pub(super) fn send(&mut self) -> MessageId {
        self.send_body(format!("message {}", self.sent.len()).into_bytes())
    }

    pub(super) fn send_body(&mut self, body: Vec<u8>) -> MessageId {
        let rig = &mut self.rigs[0];
        self.sent.push(body.clone());
        rig.device.handle_send(body, rig.now_ms).unwrap()
    }

    pub(super) fn has_all_arrived(&self) -> bool {
        self.rigs[1].bodies() == self.sent
    }

    pub(super) fn unconfirmed(&self) -> usize {
        self.rigs[0].store.entries.len()
    }

    pub(super) fn copies(&self) -> [usize; 3] {
        self.relays
            .each_ref()
            .map(|relay| relay.batches.iter().sum())
    }

    pub(super) fn run(&mut self, seconds: u64) {
        (0..seconds * SECOND_MS / TICK_MS).for_each(|_| self.tick(TICK_MS));
    }

    pub(super) fn tick(&mut self, ms: u64) {
        for (index, limit) in [usize::MAX, self.blobs_per_tick].into_iter().enumerate() {
            let rig = &mut self.rigs[index];
            rig.now_ms += ms;
            rig.device.handle_wakeup(rig.now_ms, &mut rig.rng);
            for (number, relay) in self.relays.iter_mut().enumerate() {
                let inbox = &mut relay.inboxes[index];
                if relay.behaviour == Behaviour::Works && rig.device.cx.inbox.is_up(session(number))
                {
                    for envelope in inbox.drain(..limit.min(inbox.len())) {
                        rig.device.handle_deliver(session(number), 0, envelope);
                    }
                }
            }
            self.run_steps(index);
            self.rigs[index].check_wakeup();
        }
    }

    /// Connects a device to its relays, and runs its steps until it has nothing left to do.
    pub(super) fn run_steps(&mut self, index: usize) {
        loop {
            let rig = &mut self.rigs[index];
            for (relay, state) in self.relays.iter().enumerate() {
                if rig.device.listens_on(key(relay)) && !rig.device.cx.inbox.is_up(session(relay)) {
                    rig.device
                        .handle_session_started(key(relay), session(relay));
                }
                let is_read = match state.behaviour {
                    Behaviour::Works => state.inboxes[index].is_empty(),
                    Behaviour::Silent => false,
                    _ => true,
                };
                if is_read {
                    rig.device.handle_inbox_drained(session(relay));
                }
            }
            let step = rig.take_step();
            if step.is_empty() {
                return;
            }
            rig.store.commit(step.changes);
            for effect in step.effects {
                match effect {
                    Effect::Push(batch) => self.push(index, batch.relay, batch.pushes),
                    Effect::StartHandler { run, .. } => {
                        let rig = &mut self.rigs[index];
                        rig.device.handle_handler_outcome(run, Ok(()), rig.now_ms);
                    }
                    _ => {}
                }
            }
        }
    }

    fn push(&mut self, from: usize, to: NoisePublic, pushes: Vec<Push>) {
        let relay = &mut self.relays[(0..3).find(|relay| key(*relay) == to).unwrap()];
        if from == 0 && pushes[0].id != PushId::UNTRACKED {
            relay.batches.push(pushes.len());
        }
        let [rig, other] = self.rigs.get_disjoint_mut([from, 1 - from]).unwrap();
        let mut has_refused = false;
        for push in pushes {
            let outcome = match relay.behaviour {
                Behaviour::Silent => return,
                _ if has_refused => {
                    rig.device.handle_push_skipped(push.id);
                    continue;
                }
                Behaviour::Refuses(refusal) => PushOutcome::Refused(refusal),
                _ if push.envelope.len() > self.blob_bytes_max => {
                    PushOutcome::Refused(Refusal::TooLarge)
                }
                Behaviour::Discards => PushOutcome::Stored,
                Behaviour::Works | Behaviour::Withholds => {
                    self.recorded.push(push.envelope.clone());
                    relay.inboxes[1 - from].extend(other.filter_from(rig, push.envelope));
                    PushOutcome::Stored
                }
            };
            has_refused = outcome != PushOutcome::Stored;
            rig.device
                .handle_push_outcome(push.id, outcome, rig.now_ms, &mut rig.rng);
        }
    }
}
