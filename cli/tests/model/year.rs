//! A year of real daemons on two real relays, with faults that make members disagree.
//!
//! Every device has a clock of its own. `judge.rs` lists what must hold once the faults have stopped.

mod computer;
mod judge;
mod steps;

use std::collections::BTreeMap;
use std::sync::Arc;

use rand_chacha::ChaCha8Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_client::view::CreateGroup;
use sealpost_protocol::envelope::{MessageTag, Received};
use sealpost_testkit::TestClock;

use self::computer::Computer;
use self::steps::Step;
use crate::relay::RecordingRelay;

const HOUR_MS: u64 = 60 * 60 * 1_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// The pauses after a step. They give a year about 50 steps.
const PAUSES_MS: [u64; 6] = [0, 0, 2 * HOUR_MS, DAY_MS, 9 * DAY_MS, 33 * DAY_MS];

/// How far the clocks move between two rounds of an exchange, so that queries and receipts are due.
const ROUND_MS: u64 = 2_500;

const ROUNDS_MAX: usize = 12;

struct Year {
    computers: Vec<Computer>,
    /// The first is never retired, so that the members keep a common relay.
    relays: [RecordingRelay; 2],
    /// The true time, which the relays have.
    clock: Arc<TestClock>,
    /// The sum of the pauses. Unlike the clock, it depends only on the seed.
    elapsed_ms: u64,
    /// The recipient and tag of each blob that a relay has stored since this was last cleared.
    pushed: Vec<(usize, MessageTag)>,
    last_number: usize,
    /// The author and the addressee of each addressed text, by its number.
    addressed: BTreeMap<usize, [usize; 2]>,
    rng: ChaCha8Rng,
}

pub(crate) async fn run(seed: u64) {
    let mut year = Year::new(seed).await;
    for step in [Step::Admit, Step::Admit, Step::CopyFolders] {
        year.take(step).await;
    }
    while year.elapsed_ms < 365 * DAY_MS {
        let step = year.random_step();
        year.take(step).await;
        let pause_ms = year.pick(PAUSES_MS).unwrap();
        year.pass(pause_ms).await;
    }
    year.finish().await;
}

/// A year with each fault once, in few enough steps for `make test`.
pub(crate) async fn run_scripted() {
    let mut year = Year::new(1).await;
    for _ in 0..2 {
        year.take_as(0, Step::Admit).await;
    }
    year.take_as(0, Step::CopyFolders).await;
    year.write_to(0, 1).await;
    year.write_to(0, 2).await;
    year.take_as(0, Step::Text).await;
    // The restored member has a gap to repair, of which one text was never meant for it.
    year.take_as(1, Step::RestoreFolder).await;
    year.take_as(0, Step::Text).await;
    assert_eq!(year.addressed.len(), 2);
    year.take_as(2, Step::NeverReturn).await;
    year.take_as(0, Step::CopyFolders).await;
    year.take_as(0, Step::Text).await;
    year.pass(100 * DAY_MS).await;
    year.dismiss(0, 2).await;
    for (actor, step, pause_days) in [
        (1, Step::RenameDevice, 1),
        (1, Step::RestoreFolder, 0),
        (1, Step::StayAway, 0),
        (0, Step::RenameGroup, 0),
        (0, Step::Text, 0),
        (0, Step::LoseRelayStore, 200),
        (0, Step::FalsifyClock, 64),
    ] {
        year.take_as(actor, step).await;
        year.pass(pause_days * DAY_MS).await;
    }
    year.finish().await;
}

impl Year {
    async fn new(seed: u64) -> Self {
        let clock = TestClock::running();
        let relays = [
            RecordingRelay::start(&clock).await,
            RecordingRelay::start(&clock).await,
        ];
        let mut founder = Computer::new(clock.now_ms(), None).await;
        let created = founder.device.api().create_group(CreateGroup {
            name: "Home".to_owned(),
            address: relays[0].address(),
            access_token: None,
        });
        let group = created.await.unwrap().group;
        founder.device.enter(group).await;
        founder.start().await;
        Self {
            computers: vec![founder],
            relays,
            clock,
            elapsed_ms: 0,
            pushed: Vec::new(),
            last_number: 0,
            addressed: BTreeMap::new(),
            rng: ChaCha8Rng::seed_from_u64(seed),
        }
    }

    async fn finish(mut self) {
        eprintln!("the faults stop");
        self.end_faults_due_by(u64::MAX).await;
        self.judge().await;
        for computer in &mut self.computers {
            computer.device.stop().await;
        }
    }

    fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        let mut choices: Vec<T> = choices.into_iter().collect();
        let index = (self.rng.next_u32() as usize).checked_rem(choices.len())?;
        Some(choices.swap_remove(index))
    }

    fn those(&self, fits: impl Fn(&Computer) -> bool) -> Vec<usize> {
        let all = 0..self.computers.len();
        all.filter(|one| fits(&self.computers[*one])).collect()
    }

    fn advance(&self, step_ms: u64) {
        self.clock.advance(step_ms);
        for computer in &self.computers {
            computer.clock.advance(step_ms);
        }
    }

    async fn pass(&mut self, pause_ms: u64) {
        if pause_ms > 0 {
            self.elapsed_ms += pause_ms;
            self.advance(pause_ms);
            self.exchange().await;
        }
        self.end_faults_due_by(self.elapsed_ms).await;
    }

    /// Lets the running devices fetch and answer until nothing is pushed any more.
    async fn exchange(&mut self) {
        let running = self.those(Computer::is_running);
        for _ in 0..ROUNDS_MAX {
            self.advance(ROUND_MS);
            let mut is_sending = false;
            for &one in &running {
                self.computers[one].fetch().await;
                let device = &self.computers[one].device;
                device.api().settle().await.unwrap();
                is_sending |= device.waiting_copies().await > 0;
            }
            if !self.record_pushes() && !is_sending {
                break;
            }
        }
        for one in running {
            self.computers[one].observe().await;
        }
    }

    /// Returns whether a running device was sent anything. Run markers, which a device sends to
    /// itself whenever it reconnects after a jump, are left out.
    fn record_pushes(&mut self) -> bool {
        let mut has_news = false;
        for (inbox, blob) in self.relays.iter_mut().flat_map(RecordingRelay::take_blobs) {
            let is_owner = |one: &Computer| one.device.keys().noise == inbox;
            let to = self.computers.iter().position(is_owner).unwrap();
            let device = &self.computers[to].device;
            let bare = match Received::decode(&blob) {
                Ok(Received::Current(sealed)) => sealed.open(&device.secrets().noise).ok(),
                _ => None,
            };
            if bare.as_ref().map(|bare| bare.author) != Some(device.keys().signing) {
                let tag = bare.map_or(MessageTag::Sync, |bare| bare.tag);
                self.pushed.push((to, tag));
                has_news |= self.computers[to].is_running();
            }
        }
        has_news
    }

    async fn end_faults_due_by(&mut self, by_ms: u64) {
        for (number, computer) in self.computers.iter_mut().enumerate() {
            let is_due = |end_ms: &mut u64| *end_ms <= by_ms;
            if computer.correction_ms.take_if(is_due).is_some() {
                eprintln!("    the clock of device {number} is corrected");
                computer.set_clock(self.clock.now_ms()).await;
            }
            if computer.return_ms.take_if(is_due).is_some() {
                eprintln!("    device {number} returns");
                computer.start().await;
            }
        }
    }
}
