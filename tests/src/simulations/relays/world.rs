//! The devices, the relays, and the clock with its queue of events.

use std::collections::{BTreeMap, BTreeSet};

use rand_chacha::ChaCha8Rng;
use rand_core::{RngCore as _, SeedableRng as _};
use sealpost_engine::core::event::JoinRequestId;
use sealpost_engine::core::step::{Push, PushId, SessionId};
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::message_id::MessageId;

use super::judge::{Account, Verdict};
use super::network::{Path, Report};
use super::node::Node;
use super::relay::Relay;
use super::wiretap::Wiretap;
use super::year::Ledger;
use super::{History, Mutation};

pub(super) const START_MS: u64 = 1_790_812_800_000;

/// Something that happens to one device after a delay.
pub(super) enum Event {
    /// An attempt to open a Receive Session ends.
    Dialled(Path, SessionId),
    /// The relay's next blobs arrive.
    Delivered(Path, SessionId),
    /// The session ends unless the relay answers again.
    TimedOut(Path, SessionId),
    /// Pushes arrive at the relay.
    Pushed(Path, Vec<Push>),
    /// The device learns what became of its pushes.
    Reported(Vec<(PushId, Report)>),
    /// The user accepts a request to join.
    Accepted(JoinRequestId),
}

/// What follows once a group has recovered. Weeks take more steps than all the rest.
#[derive(Clone, Copy)]
pub(super) enum Ending {
    Plain,
    IdleWeeks,
    Absence,
    Removal,
}

struct Scheduled {
    node: usize,
    /// The device's [`Node::run`] when the event was scheduled.
    run: u64,
    event: Event,
}

pub(super) struct World {
    pub(super) nodes: Vec<Node>,
    pub(super) relays: Vec<Relay>,
    pub(super) rng: ChaCha8Rng,
    pub(super) now_ms: u64,
    /// How many of the steps end in a crash or a failed commit.
    pub(super) crash_percent: usize,
    /// How many of the announcements the relays acknowledge and lose.
    pub(super) announcement_loss_percent: usize,
    pub(super) account: Account,
    pub(super) history: History,
    pub(super) wiretap: Wiretap,
    /// Whether mishaps take the place of changes to the members and the relays, which a restored
    /// store would forget.
    pub(super) has_mishaps: bool,
    pub(super) ending: Ending,
    /// Whether the history is a [year](super::year), which keeps `ledger` instead of `account`.
    pub(super) is_year: bool,
    pub(super) ledger: Ledger,
    pub(super) is_logged: bool,
    pub(super) mutation: Option<Mutation>,
    /// The texts that some relay has acknowledged, with their recipients. Only a mutation uses it.
    pub(super) acknowledged: BTreeSet<(MessageId, NoisePublic)>,
    /// By time, and then in the order in which they were scheduled.
    events: BTreeMap<(u64, u64), Scheduled>,
    last_id: u64,
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            nodes: Vec::new(),
            relays: Vec::new(),
            rng: ChaCha8Rng::seed_from_u64(seed),
            now_ms: START_MS,
            crash_percent: 0,
            announcement_loss_percent: 0,
            account: Account::default(),
            history: History::default(),
            wiretap: Wiretap::default(),
            has_mishaps: seed.is_multiple_of(2),
            ending: match seed % 8 {
                2 => Ending::Removal,
                3 | 7 => Ending::IdleWeeks,
                4 => Ending::Absence,
                _ => Ending::Plain,
            },
            is_year: false,
            ledger: Ledger::default(),
            is_logged: false,
            mutation: None,
            acknowledged: BTreeSet::new(),
            events: BTreeMap::new(),
            last_id: 0,
        }
    }

    pub(super) const fn next_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    pub(super) fn schedule(&mut self, node: usize, delay_ms: u64, event: Event) {
        let key = (self.now_ms + delay_ms, self.next_id());
        let run = self.nodes[node].run;
        self.events.insert(key, Scheduled { node, run, event });
    }

    pub(super) fn run_for(&mut self, ms: u64) -> Verdict {
        let end_ms = self.now_ms + ms;
        while let Some((at_ms, woken)) = self.next_due().filter(|(at_ms, _)| *at_ms <= end_ms) {
            self.now_ms = self.now_ms.max(at_ms);
            if let Some(node) = woken {
                self.wake(node);
                self.drive(node)?;
            } else if let Some((_, scheduled)) = self.events.pop_first() {
                self.dispatch(scheduled)?;
            }
        }
        self.now_ms = end_ms;
        Ok(())
    }

    /// The time on a device's own clock.
    pub(super) fn clock_ms(&self, node: usize) -> u64 {
        self.now_ms
            .saturating_add_signed(self.nodes[node].clock_error_ms)
    }

    pub(super) fn wake(&mut self, node: usize) {
        let now_ms = self.clock_ms(node);
        self.nodes[node].device.handle_wakeup(now_ms, &mut self.rng);
    }

    /// The time of the next event or timer, and for a timer its device.
    fn next_due(&self) -> Option<(u64, Option<usize>)> {
        let nodes = self.nodes.iter().enumerate();
        let timers = nodes.filter_map(|(index, node)| Some((node.wakeup_ms?, Some(index))));
        let event = self.events.keys().next().map(|(at_ms, _)| (*at_ms, None));
        timers.chain(event).min()
    }

    fn dispatch(&mut self, Scheduled { node, run, event }: Scheduled) -> Verdict {
        let is_same_run = self.nodes[node].run == run;
        match event {
            Event::Pushed(path, pushes) => {
                self.receive_pushes(path, &pushes, is_same_run);
                return Ok(());
            }
            _ if !is_same_run => return Ok(()),
            Event::Dialled(path, session) => self.finish_dial(path, session),
            Event::Delivered(path, session) => self.deliver(path, session),
            Event::TimedOut(path, session) => self.time_out(path, session),
            Event::Reported(reports) => self.report(node, reports),
            Event::Accepted(request) => self.accept(node, request),
        }
        self.drive(node)
    }

    pub(super) fn node_of(&self, key: NoisePublic) -> usize {
        let found = self.nodes.iter().position(|node| node.keys.noise == key);
        found.expect("the key is a device's")
    }

    pub(super) fn relay_of(&self, key: NoisePublic) -> usize {
        let found = self.relays.iter().position(|relay| relay.key() == key);
        found.expect("the key is a relay's")
    }
}

/// Random choices.
impl World {
    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.rng.next_u32() as usize % bound
    }

    pub(super) fn hits(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    pub(super) fn delay_ms(&mut self, longest_ms: u64) -> u64 {
        1 + self.rng.next_u64() % longest_ms
    }

    pub(super) fn pick(&mut self, choices: Vec<usize>) -> Option<usize> {
        (!choices.is_empty()).then(|| choices[self.below(choices.len())])
    }

    pub(super) fn pick_relay(&mut self, fits: impl Fn(&Relay) -> bool) -> Option<usize> {
        let fitting = (0..self.relays.len()).filter(|relay| fits(&self.relays[*relay]));
        self.pick(fitting.collect())
    }
}
