//! A year in the life of a group, in the same world as the shorter histories.
//!
//! Folders are restored, devices stay off for longer than a relay keeps a blob, clocks are wrong,
//! relays lose their stores, and a member never returns. Meanwhile users change everything that
//! members must agree on. Then the faults stop, and the members write for a few days. `judge.rs`
//! lists what is checked.

mod exceptions;
mod faults;
mod judge;
mod users;

use std::collections::{BTreeMap, BTreeSet};

use self::faults::Folder;
use super::judge::Pair;
use super::scenario::World;
use super::{Mutation, RECOVERY_MS, run_in, world_of};
use crate::tests::simulations::world::clock::{DAY_MS, MINUTE_MS, START_MS};
use crate::tests::simulations::world::{History, Verdict};

const YEAR_MS: u64 = 365 * DAY_MS;

/// The upper bounds of the pause after a turn. They give a year about 75 turns.
const PAUSES_MS: [u64; 6] = [
    1_000,
    MINUTE_MS,
    90 * MINUTE_MS,
    DAY_MS,
    7 * DAY_MS,
    50 * DAY_MS,
];

/// Time passes in jumps of at most this length, as it does for computers that sleep. Their hourly
/// timers would otherwise take most of the steps.
const JUMP_MS_MAX: u64 = 25 * DAY_MS;

/// How long the devices run between two jumps. It covers the delay of a merge.
const AWAKE_MS: u64 = 3 * MINUTE_MS;

/// On how many days the members write before they must agree. The longest backoff is a day, and a
/// repair may reveal a further member or relay.
const RECOVERY_DAYS: usize = 4;

/// After this time, the last copies have expired, and so have the requests for their receipts.
const FADING_MS: u64 = 45 * DAY_MS;

/// What only a year's history keeps track of.
#[derive(Default)]
pub(super) struct Ledger {
    folders: BTreeMap<usize, Vec<Folder>>,
    /// When each absent device returns.
    returns_ms: BTreeMap<usize, u64>,
    /// When each wrong clock is corrected.
    corrections_ms: BTreeMap<usize, u64>,
    /// The device that never returns.
    gone: Option<usize>,
    /// Each invited device, with its admitter.
    invited: BTreeMap<usize, usize>,
    /// The devices that a user has removed or made leave, even if a restore has undone that.
    dismissed: BTreeSet<usize>,
    /// Each device, with the servers about which it may have made a choice.
    pub(super) choices: BTreeSet<(usize, usize)>,
    /// The devices whose folders were put back.
    restored: BTreeSet<usize>,
    /// The texts that each device has ever shown.
    shown: BTreeSet<(usize, u128)>,
    /// The members, each with the removed devices for which it must seal nothing any more.
    barred: BTreeSet<Pair>,
    /// Who has pushed for whom since this was last cleared.
    pushed: BTreeSet<Pair>,
}

/// Runs the year of `seed`.
#[must_use]
pub(crate) fn run(seed: u64) -> History {
    run_in(world_of(seed), play)
}

/// Runs the year of `seed` and keeps its trace.
#[must_use]
pub(crate) fn run_logged(seed: u64) -> History {
    let mut world = world_of(seed);
    world.is_logged = true;
    run_in(world, play)
}

/// Runs the year of `seed` with devices that break one rule.
#[must_use]
pub(crate) fn run_mutated(seed: u64, mutation: Mutation) -> History {
    let mut world = world_of(seed);
    world.mutation = Some(mutation);
    run_in(world, play)
}

fn play(world: &mut World) -> Verdict {
    world.is_year = true;
    world.found_group()?;
    (0..world.nodes.len()).for_each(|node| world.copy_folder(node));
    while world.now_ms < START_MS + YEAR_MS {
        match world.below(10) {
            0..3 => world.inject_lasting_fault()?,
            _ => world.use_group()?,
        }
        world.apply_reach()?;
        let longest_ms = PAUSES_MS[world.below(PAUSES_MS.len())];
        let pause_ms = world.delay_ms(longest_ms);
        world.pass(pause_ms)?;
        world.end_faults_due_by(world.now_ms)?;
    }

    world.note(|_| "* the faults stop".to_owned());
    world.end_faults_due_by(u64::MAX)?;
    for _ in 0..RECOVERY_DAYS {
        world.write_for_a_day()?;
    }
    world.bar_removed_devices();
    world.write_for_a_day()?;
    world.judge_shared_state()?;
    world.judge_texts()?;
    world.judge_losses()?;
    world.pass(FADING_MS)?;
    world.judge_silence()
}

impl World {
    fn pass(&mut self, ms: u64) -> Verdict {
        let end_ms = self.now_ms + ms;
        self.run_for(ms.min(AWAKE_MS))?;
        while self.now_ms < end_ms {
            self.now_ms = end_ms.min(self.now_ms + JUMP_MS_MAX);
            self.run_for(AWAKE_MS)?;
        }
        Ok(())
    }

    fn write_for_a_day(&mut self) -> Verdict {
        for node in self.able_nodes() {
            self.write_text(node, 1);
            self.drive(node)?;
        }
        self.run_for(RECOVERY_MS)?;
        self.pass(DAY_MS)
    }

    /// The running devices that regard themselves as members.
    fn able_nodes(&self) -> Vec<usize> {
        let nodes = 0..self.nodes.len();
        nodes.filter(|node| self.nodes[*node].can_act()).collect()
    }

    /// Whether a device knows `other` as a present or former member.
    fn knows(&self, node: usize, other: usize) -> bool {
        self.view_of(node).contains(&other) || self.nodes[node].knows_removal_of(&self.nodes[other])
    }

    fn count(&mut self, what: &'static str) {
        *self.history.counts.entry(what).or_default() += 1;
    }
}
