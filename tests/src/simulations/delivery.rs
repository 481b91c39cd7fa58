//! Message delivery in whole groups. The engine's state machines and the relay's logic run in one
//! thread on simulated clocks, networks and disks, and are checked against a reference model.
//!
//! Devices run [`Mode::Shipped`] on one relay, unless a test names another mode.
//!
//! The seed determines a history and every byte of its log. A history can contain these faults:
//!
//! - Pushes are lost, repeated or delayed, and answers and acknowledgements are lost.
//! - Sessions break, and devices are offline for days.
//! - The relay restarts, refuses pushes or fills up.
//! - Messages expire, or arrive at the exact millisecond of their expiry.
//! - Clocks are wrong by days, and are adjusted.
//! - Message handlers fail, hang, send messages, or run ahead of a batched commit.
//! - Devices are upgraded at different times, and some run release 0.1 or 0.2.
//! - Stores are restored from backups, and devices are copied.
//! - Devices crash before a commit, after it, or between two effects.
//! - Inboxes are flooded with distinct or identical blobs, or by strangers and a removed member.
//!
//! Then the faults stop, and the [`model`] checks the outcome.
//!
//! This simulation uses only the engine's public API. Pairing and removal under the same faults are
//! simulated in `engine/src/core/simulation`.

mod blob;
mod events;
mod group;
mod judging;
mod junk_flood;
mod model;
mod mutation;
mod node;
mod plan;
mod pushing;
mod quiet;
mod rewriting;
#[cfg(test)]
mod scripted;
mod scripts;
mod tokens;
mod world;

use std::panic::{AssertUnwindSafe, catch_unwind};

pub use mutation::Mutation;
use world::World;

use super::Mode;

/// Seeds of histories that failed once in [`Mode::Roster`], in which the tests run them again. What
/// a seed draws changes with the simulation, so `scripted` also keeps what failed, step by step.
pub const SEEDS_THAT_FAILED: [u64; 12] = [
    10,
    35,
    39,
    160,
    315,
    636,
    1_624,
    1_883_268_402_119_172,
    1_883_272_091_027_280,
    1_883_272_091_029_885,
    1_883_284_398_159_197,
    1_883_295_057_982_716,
];

/// What came of one history.
#[derive(Debug)]
pub struct History {
    /// Drains of a machine.
    pub steps: u64,
    /// What it did that it mustn't.
    pub violation: Option<String>,
    /// What happened, where that was asked for.
    pub log: Vec<String>,
    /// Whether some devices ran an earlier release than the others.
    pub is_mixed: bool,
    /// What the devices exchanged.
    pub traffic: Traffic,
}

/// Counts that show which features a history has used.
#[derive(Clone, Copy, Debug, Default)]
pub struct Traffic {
    /// Copies of messages that were pushed in a wrapper.
    pub wrapped: u64,
    /// Pushes of more than one copy.
    pub batches: u64,
    /// Prekeys that were replaced.
    pub rotations: u64,
    /// Messages that a recipient showed before the faults stopped.
    pub shown_under_faults: u64,
}

/// Runs the history of a seed in the shipped mode.
#[must_use]
pub fn run(seed: u64) -> History {
    run_in(Mode::Shipped, seed)
}

/// Runs the history of a seed with devices in any mode.
#[must_use]
pub fn run_in(mode: Mode, seed: u64) -> History {
    run_with(seed, mode, None, false)
}

/// Runs the history of a seed and keeps its log.
#[must_use]
pub fn run_logged(seed: u64) -> History {
    run_with(seed, Mode::Shipped, None, true)
}

/// Runs the history of a seed with one check switched off.
#[must_use]
pub fn run_mutated(seed: u64, mutation: Mutation) -> History {
    run_with(seed, Mode::Shipped, Some(mutation), false)
}

fn run_with(seed: u64, mode: Mode, mutation: Option<Mutation>, keeps_log: bool) -> History {
    let mut world = World::new(seed, mode, mutation, keeps_log);
    // A machine that contradicts itself panics in a debug build: that is a violation too.
    let verdict = catch_unwind(AssertUnwindSafe(|| world.run()));
    let violation = match verdict {
        Ok(verdict) => verdict.err(),
        Err(_) => Some("a machine contradicts itself".to_owned()),
    };
    History {
        steps: world.steps,
        violation,
        log: world.take_log(),
        is_mixed: world.plan.legacy != 0,
        traffic: world.traffic,
    }
}
