//! A group with several relays: real devices and up to four relays, in one thread.
//!
//! A relay is a server or is hosted by a member. It may lack batches, have small limits, or accept
//! and discard everything. Users write, change the list of relays, and admit, remove and upgrade
//! devices, some of which run release 0.1 or 0.2. Meanwhile connections are cut or fall silent,
//! relays refuse pushes, devices quit or crash, and commits fail.
//!
//! Then the faults stop. At first only one relay is reachable, later all are, and one group in four
//! is then idle for six weeks. `judge.rs` lists what is checked. The same seed gives the same
//! history.

mod faults;
mod judge;
mod mutation;
mod network;
mod node;
mod relay;
mod shell;
mod trace;
mod users;
mod world;

use std::panic::{AssertUnwindSafe, catch_unwind};

use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

pub use self::mutation::Mutation;
use self::world::World;

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

/// How many actions of users and faults a history has.
const TURNS: usize = 50;

/// The upper bounds of the pause after a turn, from a round trip to the longest backoff.
const PAUSES_MS: [u64; 7] = [10, 100, 1_000, 1_000, 10_000, MINUTE_MS, 10 * MINUTE_MS];

/// How long delivery may take once the faults have stopped: a few of the longest backoffs.
const RECOVERY_MS: u64 = 30 * MINUTE_MS;

/// What happened in one history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The first rule that was broken, if any.
    pub violation: Option<String>,
    /// Drains of a device.
    pub steps: u64,
    /// How many arrivals of a text at a member the judge demanded.
    pub deliveries: u64,
    /// Pushes of more than one copy.
    pub batches: u64,
    /// The trace up to the violation, if it was asked for.
    pub log: Vec<String>,
}

/// Runs the history of `seed`.
#[must_use]
pub fn run(seed: u64) -> History {
    run_in(World::new(seed))
}

/// Runs the history of `seed` and keeps its trace.
#[must_use]
pub fn run_logged(seed: u64) -> History {
    let mut world = World::new(seed);
    world.is_logged = true;
    run_in(world)
}

/// Runs the history of `seed` with devices that break one rule.
#[must_use]
pub fn run_mutated(seed: u64, mutation: Mutation) -> History {
    let mut world = World::new(seed);
    world.mutation = Some(mutation);
    world.has_idle_weeks = false;
    run_in(world)
}

fn run_in(mut world: World) -> History {
    let verdict = catch_unwind(AssertUnwindSafe(|| play(&mut world)));
    if let Err(violation) = verdict.unwrap_or_else(|_| Err("a machine panics".to_owned())) {
        world.note_final_state();
        world.history.violation = Some(violation);
    }
    world.history
}

fn play(world: &mut World) -> judge::Verdict {
    world.found_group()?;
    for _ in 0..TURNS {
        if world.hits(60) {
            world.act_as_user()?;
        } else {
            world.inject_fault()?;
        }
        let longest_ms = PAUSES_MS[world.below(PAUSES_MS.len())];
        let pause_ms = world.delay_ms(longest_ms);
        world.run_for(pause_ms)?;
    }

    let all: Vec<usize> = (0..world.relays.len()).collect();
    let last = world.pick_relay(relay::Relay::is_reliable).unwrap_or(0);
    for reachable in [&[last][..], &all] {
        world.stop_faults(reachable)?;
        world.run_for(RECOVERY_MS)?;
        world.judge_delivery(reachable)?;
    }
    world.judge_agreement()?;
    world.run_for(DAY_MS)?;
    world.judge_confirmations()?;
    if !world.has_idle_weeks {
        return Ok(());
    }

    // Copies for a device that can't confirm them are kept until they expire, and then it is asked
    // for a receipt for a week. The idle days lie between two renewals of the list.
    world.run_for(RELAY_LIFE_MS_MAX + 10 * DAY_MS)?;
    let idle_since_ms = world.now_ms;
    world.run_for(2 * DAY_MS)?;
    world.judge_idleness(idle_since_ms)?;

    world.let_all_write()?;
    world.run_for(RECOVERY_MS)?;
    world.judge_delivery(&all)?;
    world.judge_agreement()
}
