//! Real daemons, two relays, phones and the command line, under faults that can lose what was sent.
//!
//! Every computer has a clock and a disk of its own. `judge.rs` states the rules. Linux only,
//! because each disk is a mount in the test's own namespace.

mod computer;
mod files;
mod judge;
mod ledger;
mod steps;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_client::view::{AddRelay, CreateGroup, SetDeviceName};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_testkit::{TestClock, TestRelay};

use self::computer::Computer;
use self::ledger::Ledger;
use self::steps::{Send, Step};
use crate::phone::Phone;

const HOUR_MS: u64 = 60 * 60 * 1_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// How far the clocks move between two rounds of an exchange, so that queries and receipts are due.
const ROUND_MS: u64 = 2_500;
const ROUNDS_MAX: usize = 8;

const REAP_INTERVAL: Duration = Duration::from_millis(200);

const STEPS_PER_HISTORY: usize = 24;

struct Household {
    computers: Vec<Computer>,
    /// They belong to the first computer.
    phones: Vec<Phone>,
    relays: Vec<Relay>,
    /// The true time.
    clock: Arc<TestClock>,
    ledger: Ledger,
    computers_max: usize,
    disks: PathBuf,
    rng: ChaCha8Rng,
}

struct Relay {
    server: TestRelay,
    is_up: bool,
    is_full: bool,
}

/// Every fourth history has a single computer.
pub(crate) async fn run(seed: u64, disks: &Path) {
    let computers_max = if seed.is_multiple_of(4) { 1 } else { 3 };
    let mut household = Household::new(seed, disks, computers_max).await;
    for _ in 0..STEPS_PER_HISTORY {
        let step = household.random_step();
        let running = household.running();
        let actor = household.pick(running).unwrap();
        household.take(actor, step).await;
    }
    household.finish().await;
}

/// Loses a video in each way that is open to a single computer.
pub(crate) async fn run_alone(disks: &Path) {
    let mut household = Household::new(0, disks, 1).await;
    for step in [
        Step::Send(Send::VIDEO),
        Step::Send(Send::PHOTO),
        Step::Send(Send::CONFIRMED_TEXT),
        Step::DeleteOriginal,
        Step::Free,
        Step::SendOnFullDisk,
        Step::Restore,
    ] {
        household.take(0, step).await;
    }
    household.finish().await;
}

/// Only the founder's own relay has room, and the other computer can't reach that.
pub(crate) async fn run_out_of_reach(disks: &Path) {
    let mut household = Household::new(1, disks, 2).await;
    for step in [
        Step::FillRelay(0),
        Step::FillRelay(1),
        Step::Admit,
        Step::Send(Send::PHOTO),
        Step::Days(32),
    ] {
        household.take(0, step).await;
    }
    household.finish().await;
}

/// A history with each fault once, in few enough steps for `make test`.
pub(crate) async fn run_scripted(disks: &Path) {
    let mut household = Household::new(1, disks, 3).await;
    for (actor, step) in [
        (0, Step::Admit),
        (0, Step::FillRelay(0)),
        (0, Step::Send(Send::VIDEO)),
        (0, Step::DeleteOriginal),
        (1, Step::SwitchReceipts),
        (0, Step::SwitchPower),
        (0, Step::Send(Send::CONFIRMED_TEXT)),
        (0, Step::SendOnFullDisk),
        (0, Step::RebootRelayWithWrongClock),
        (0, Step::SwitchPower),
        (1, Step::SwitchReceipts),
        (0, Step::WriteBehindNewcomer),
        (2, Step::ClearWhileQueued),
        (1, Step::Restore),
        (1, Step::Send(Send::PHOTO)),
        (2, Step::Free),
    ] {
        household.take(actor, step).await;
    }
    household.remove(1, 0).await;
    household.finish().await;
}

impl Household {
    async fn new(seed: u64, disks: &Path, computers_max: usize) -> Self {
        let (clock, mut relays) = (TestClock::running(), Vec::new());
        for _ in 0..2 {
            let server = TestRelay::builder().clock(Arc::clone(&clock));
            let server = server.config(|config| config.reap_interval = REAP_INTERVAL);
            relays.push(Relay {
                server: server.start().await,
                is_up: true,
                is_full: false,
            });
        }
        let mut founder = Computer::new(clock.now_ms(), disks).await;
        let name = "Device 0".to_owned();
        let named = founder.device.api().set_device_name(SetDeviceName { name });
        named.await.unwrap();
        let created = founder.device.api().create_group(CreateGroup {
            name: "Home".to_owned(),
            address: relays[0].server.address().to_text(),
            access_token: None,
        });
        let group = created.await.unwrap().group;
        founder.device.enter(group.clone()).await;
        founder.start().await;
        let added = founder.device.api().add_relay(AddRelay {
            group,
            address: relays[1].server.address().to_text(),
            access_token: None,
            prefer: false,
        });
        added.await.unwrap();
        let mut phones = Vec::new();
        for number in 0..if computers_max == 1 { 2 } else { 1 } {
            let name = format!("Phone {number}");
            phones.push(Phone::pair(&founder.device, 0, name, Arc::clone(&clock)).await);
        }
        Self {
            computers: vec![founder],
            phones,
            relays,
            clock,
            ledger: Ledger::default(),
            computers_max,
            disks: disks.to_owned(),
            rng: ChaCha8Rng::seed_from_u64(seed),
        }
    }

    async fn finish(mut self) {
        self.judge().await;
        for phone in self.phones {
            phone.close().await;
        }
        for computer in &mut self.computers {
            computer.device.stop().await;
        }
    }

    fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        let mut choices: Vec<T> = choices.into_iter().collect();
        let index = (self.rng.next_u32() as usize).checked_rem(choices.len())?;
        Some(choices.swap_remove(index))
    }

    fn members(&self) -> Vec<usize> {
        let all = 0..self.computers.len();
        all.filter(|one| !self.computers[*one].is_removed).collect()
    }

    fn running(&self) -> Vec<usize> {
        let members = self.members().into_iter();
        members
            .filter(|one| self.computers[*one].is_running())
            .collect()
    }

    fn has_relay_with_room(&self) -> bool {
        self.relays.iter().any(|it| it.is_up && !it.is_full)
    }

    fn advance(&self, step_ms: u64) {
        self.clock.advance(step_ms);
        for computer in &self.computers {
            computer.clock.advance(step_ms);
        }
    }

    /// Lets time pass as it does for a computer that is used every few days.
    async fn pass(&mut self, mut span_ms: u64) {
        while span_ms > 0 {
            let step_ms = span_ms.min(4 * DAY_MS);
            self.advance(step_ms);
            self.exchange().await;
            span_ms -= step_ms;
        }
    }

    /// Lets the running devices do what is due after `step_ms`. Returns how many steps they have taken.
    async fn round(&mut self, step_ms: u64) -> u64 {
        self.advance(step_ms);
        let mut steps = 0;
        for one in self.running() {
            steps += self.computers[one].work().await;
        }
        for phone in &mut self.phones {
            phone.collect().await;
        }
        steps
    }

    async fn exchange(&mut self) {
        self.round(ROUND_MS).await;
        self.round(ROUND_MS).await;
        let mut before = self.round(ROUND_MS).await;
        for _ in 0..ROUNDS_MAX {
            if std::mem::replace(&mut before, self.round(0).await) == before {
                break;
            }
        }
    }

    /// Runs the devices until `check` holds. The clocks move ever faster, to get past backoffs.
    async fn insist(&mut self, check: impl AsyncFn(&Self) -> Result<(), String>) {
        let deadline = Instant::now() + TIMEOUT;
        for round in 1.. {
            match check(self).await {
                Ok(()) => return,
                Err(violation) => assert!(round < 40 || Instant::now() < deadline, "{violation}"),
            }
            self.round(ROUND_MS * round.min(60)).await;
        }
    }
}
