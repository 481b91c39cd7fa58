//! Groups of two to five devices, paired once by the real machines and then copied.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, PoisonError};

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;
use sealpost_engine::core::device::Device;
use sealpost_engine::core::step::{Effect, PushOutcome, SessionId};
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::name::DeviceName;

use super::plan::{Kind, Plan};
use crate::simulations::Mode;
use crate::simulations::world::disk::Disk;

/// When histories begin: late enough that nothing is before 1970 two months earlier.
pub(super) const START_MS: u64 = 1_790_812_800_000;

const SESSION: SessionId = SessionId(1);

/// The disks of a plan's devices, followed by that of its flooder.
pub(super) fn disks(plan: &Plan) -> Vec<Disk> {
    static GROUPS: Mutex<BTreeMap<Vec<Mode>, Vec<Disk>>> = Mutex::new(BTreeMap::new());
    let count = plan.devices + usize::from(plan.kind == Kind::JunkFlood);
    // Only a device that keeps copies delivers according to what a member has announced.
    let modes = match plan.mode.keeps_copies() {
        true => (0..count).map(|device| plan.mode_of(device)).collect(),
        false => vec![plan.mode; count],
    };
    let mut groups = GROUPS.lock().unwrap_or_else(PoisonError::into_inner);
    groups
        .entry(modes)
        .or_insert_with_key(|modes| pair_all(modes))
        .clone()
}

fn pair_all(modes: &[Mode]) -> Vec<Disk> {
    let mut pairing = Pairing::new(modes);
    for joiner in 1..modes.len() {
        pairing.pair(joiner);
    }
    // A program that closes has its kept copies confirmed without delay.
    for index in 0..modes.len() {
        pairing.devices[index].handle_closing(START_MS);
        pairing.settle(index);
    }
    pairing.disks
}

/// Devices on a post that loses nothing.
struct Pairing {
    disks: Vec<Disk>,
    devices: Vec<Device>,
    rng: ChaCha8Rng,
}

impl Pairing {
    fn new(modes: &[Mode]) -> Self {
        let mut rng = ChaCha8Rng::seed_from_u64(modes.len() as u64);
        let mut disks = Vec::new();
        let mut devices = Vec::new();
        for (number, mode) in modes.iter().enumerate() {
            let secrets = DeviceSecrets::generate(&mut rng);
            let name = DeviceName::clean(&format!("device {number}"), &secrets.keys().signing);
            let disk = Disk::new(secrets, name);
            let mut device = disk.start(*mode, START_MS);
            device.handle_session_started(SESSION);
            device.handle_inbox_drained(SESSION);
            disks.push(disk);
            devices.push(device);
        }
        Self {
            disks,
            devices,
            rng,
        }
    }

    fn pair(&mut self, joiner: usize) {
        let token = self.devices[0]
            .handle_start_pairing(START_MS, &mut self.rng)
            .expect("a window can be opened");
        self.devices[joiner]
            .handle_join(&token, START_MS)
            .expect("the token is another's");
        self.settle(joiner);
        let window = self.devices[0].pairing().window.expect("it is open");
        let request = window.requests.first().expect("the joiner asked").id;
        self.devices[0]
            .handle_accept(request, START_MS, &mut self.rng)
            .expect("the request is open");
        self.settle(0);
        self.devices[joiner].handle_confirm_words();
        self.settle(joiner);
    }

    fn settle(&mut self, first: usize) {
        let mut queue = VecDeque::from([first]);
        while let Some(index) = queue.pop_front() {
            let step = self.devices[index].drain(START_MS, &mut self.rng, &self.disks[index]);
            self.disks[index].commit(step.changes);
            let pushes = step.batches.into_iter().flat_map(|batch| batch.pushes);
            for effect in step.effects.into_iter().chain(pushes.map(Effect::Push)) {
                queue.extend(self.carry(index, effect));
            }
        }
    }

    fn carry(&mut self, index: usize, effect: Effect) -> Vec<usize> {
        match effect {
            Effect::Push(push) => {
                let stored = PushOutcome::Stored;
                self.devices[index].handle_push_outcome(push.id, stored, START_MS, &mut self.rng);
                let to = self
                    .devices
                    .iter()
                    .position(|device| device.keys().noise == push.recipient);
                let Some(to) = to else { return vec![index] };
                self.devices[to].handle_deliver(SESSION, push.id.0, push.envelope);
                vec![index, to]
            }
            Effect::ComputeWords(request) => {
                let words = ["one", "two", "three", "four"].map(str::to_owned);
                self.devices[index].handle_words(request.target, words);
                vec![index]
            }
            Effect::StartHandler { run, .. } => {
                self.devices[index].handle_handler_outcome(run, Ok(()), START_MS);
                vec![index]
            }
            _ => Vec::new(),
        }
    }
}
