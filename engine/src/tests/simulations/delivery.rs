//! Message delivery in whole groups. The engine's state machines and the relay's logic run in one
//! thread on simulated clocks, networks and disks, and are checked against a reference model.
//!
//! The devices share one relay.
//!
//! The seed determines a history and every byte of its log. A history can contain these faults:
//!
//! - Pushes are lost, repeated or delayed, and answers and acknowledgements are lost.
//! - Sessions break, and devices are offline for days.
//! - The relay restarts, refuses pushes or fills up.
//! - Messages expire, or arrive at the exact millisecond of their expiry.
//! - Clocks are wrong by days, and are adjusted.
//! - Message handlers fail, hang, send messages, or run ahead of a batched commit.
//! - Devices are upgraded at different times, and some start from a store without prekeys.
//! - Stores are restored from backups, and devices are copied.
//! - Devices crash before a commit, after it, or between two effects.
//! - Inboxes are flooded with distinct or identical blobs, or by strangers and a removed member.
//!
//! Then the faults stop, and the [`model`] checks the outcome.
//!
//! This simulation uses only the engine's public API. Pairing and removal under the same faults are
//! simulated in `engine/src/core/group/tests/simulation`.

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
mod scenario;
#[cfg(test)]
mod scripted;
mod scripts;
mod tests;
mod tokens;

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;

pub(crate) use self::mutation::Mutation;
use self::plan::Plan;
use self::scenario::World;
use super::History;

/// Seeds of histories that failed once, which the tests run again. What a seed draws changes with
/// the simulation, so `scripted` also keeps what failed, step by step.
pub(crate) const SEEDS_THAT_FAILED: [u64; 12] = [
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

/// Runs the history of a seed.
#[must_use]
pub(crate) fn run(seed: u64) -> History {
    run_with(seed, None, false)
}

/// Runs the history of a seed and keeps its log.
#[must_use]
pub(crate) fn run_logged(seed: u64) -> History {
    run_with(seed, None, true)
}

/// Runs the history of a seed with one check switched off.
#[must_use]
pub(crate) fn run_mutated(seed: u64, mutation: Mutation) -> History {
    run_with(seed, Some(mutation), false)
}

fn run_with(seed: u64, mutation: Option<Mutation>, is_logged: bool) -> History {
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let mut world = World::of_plan(Plan::draw(&mut rng), rng, mutation);
    world.is_logged = is_logged;
    world.play(World::run);
    world.history
}
