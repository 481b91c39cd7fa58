//! Groups of two to five devices, paired once by the real machines and then copied.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, PoisonError};

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

use super::plan::{Kind, Plan};
use crate::core::group::step::{Effect, Push, SessionId};
use crate::tests::simulations::world::clock::START_MS;
use crate::tests::simulations::world::disk::Disk;
use crate::tests::simulations::world::network::{Path, Report, Route};
use crate::tests::simulations::world::relay::RelayPlan;
use crate::tests::simulations::world::{Scenario, Verdict, World};

const SESSION: SessionId = SessionId(1);

/// The disks of a plan's devices, followed by that of its flooder.
pub(super) fn disks(plan: &Plan) -> Vec<Disk> {
    static GROUPS: Mutex<BTreeMap<usize, Vec<Disk>>> = Mutex::new(BTreeMap::new());
    let count = plan.devices + usize::from(plan.kind == Kind::JunkFlood);
    let mut groups = GROUPS.lock().unwrap_or_else(PoisonError::into_inner);
    let mut disks = groups
        .entry(count)
        .or_insert_with(|| pair_all(count))
        .clone();
    let keys = Vec::from_iter(disks.iter().map(|disk| disk.secrets.keys()));
    for (device, disk) in disks.iter_mut().enumerate() {
        for other in (0..count).filter(|other| *other != device && plan.predates(device, *other)) {
            disk.predate(&keys[other], plan.were_announced);
        }
    }
    disks
}

fn pair_all(count: usize) -> Vec<Disk> {
    let rng = ChaCha8Rng::seed_from_u64(count as u64);
    let mut world = World::with_relay(Pairing::default(), rng, RelayPlan::default());
    for index in 0..count {
        let disk = Disk::generate(index, &mut world.rng);
        world.install(disk, 0, vec![Route::new(0)]);
        world.open_session(world.home(index), SESSION);
        world.nodes[index].device.handle_inbox_drained(SESSION);
    }
    (1..count).for_each(|joiner| world.admit(joiner));
    // A program that closes has its kept copies confirmed without delay.
    for index in 0..count {
        world.nodes[index].device.handle_closing(START_MS);
        world.settle(index);
    }
    world.nodes.into_iter().map(|node| node.disk).collect()
}

/// A scenario in which no time passes, and every push reaches its recipient at once.
#[derive(Default)]
struct Pairing {
    /// The devices that have got an input.
    due: VecDeque<usize>,
}

impl Scenario for Pairing {
    type NodeState = ();

    fn run_effect(world: &mut World<Self>, node: usize, effect: Effect) -> Verdict<bool> {
        match effect {
            Effect::ComputeWords(request) => {
                let words = ["one", "two", "three", "four"].map(str::to_owned);
                world.nodes[node].device.handle_words(request.target, words);
            }
            Effect::StartHandler { .. } => _ = world.run_effect(node, effect)?,
            _ => return Ok(false),
        }
        world.due.push_back(node);
        Ok(true)
    }

    fn push(world: &mut World<Self>, path: Path, pushes: Vec<Push>) -> Verdict {
        for push in pushes {
            world.report(path.node, vec![(push.id, Report::Stored)]);
            let to = world.node_of(push.recipient);
            let device = &mut world.nodes[to].device;
            device.handle_deliver(SESSION, push.id.0, push.envelope);
            world.due.extend([path.node, to]);
        }
        Ok(())
    }
}

impl World<Pairing> {
    fn admit(&mut self, joiner: usize) {
        let (admitter, now_ms, rng) = self.machine(0);
        let token = admitter.handle_start_pairing(now_ms, rng);
        let token = token.expect("a window can be opened");
        let joined = self.nodes[joiner].device.handle_join(&token, now_ms);
        joined.expect("the token is another's");
        self.settle(joiner);
        let (admitter, now_ms, rng) = self.machine(0);
        let window = admitter.pairing().window.expect("it is open");
        let request = window.requests.first().expect("the joiner asked").id;
        let accepted = admitter.handle_accept(request, now_ms, rng);
        accepted.expect("the request is open");
        self.settle(0);
        self.nodes[joiner].device.handle_confirm_words();
        self.settle(joiner);
    }

    fn settle(&mut self, first: usize) {
        self.due.push_back(first);
        while let Some(index) = self.due.pop_front() {
            self.run_step(index).expect("nothing is judged");
        }
    }
}
