//! A group with several relays: real devices and up to four relays, in one thread.
//!
//! A relay is a server or is hosted by a member. It may lack batches, have small limits, or accept
//! and discard everything. Users write, change the list of relays, and admit and remove
//! devices. Meanwhile connections are cut or fall silent,
//! relays refuse pushes, devices quit or crash, and commits fail. Every other group keeps its
//! members and relays, and suffers the faults in `mishaps.rs` instead. All traffic is recorded, and
//! the stores are stolen at a random moment.
//!
//! Then the faults stop. At first only one relay is reachable, and later all are. Some histories
//! go on with six idle weeks, a long absence or a removal. `judge.rs` lists what is checked. The
//! same seed gives the same history.

mod faults;
mod judge;
mod mishaps;
mod mutation;
mod scenario;
mod tests;
mod trace;
mod users;
mod wiretap;
pub(crate) mod year;

use rand_chacha::ChaCha8Rng;
use rand_core::SeedableRng as _;
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;

use self::judge::Theft;
pub(crate) use self::mutation::Mutation;
use self::scenario::{Ending, Relays, World};
use super::world::clock::{DAY_MS, MINUTE_MS};
use super::world::{History, Verdict};

/// How many actions of users and faults a history has.
const TURNS: usize = 50;

/// The upper bounds of the pause after a turn, from a round trip to the life of a prekey.
const PAUSES_MS: [u64; 8] = [
    10,
    100,
    1_000,
    1_000,
    10_000,
    MINUTE_MS,
    10 * MINUTE_MS,
    90 * MINUTE_MS,
];

/// How long delivery may take once the faults have stopped: a few of the longest backoffs.
const RECOVERY_MS: u64 = 30 * MINUTE_MS;

/// Runs the history of `seed`.
#[must_use]
pub(crate) fn run(seed: u64) -> History {
    run_in(world_of(seed), play)
}

/// Runs the history of `seed` and keeps its trace.
#[must_use]
pub(crate) fn run_logged(seed: u64) -> History {
    let mut world = world_of(seed);
    world.is_logged = true;
    run_in(world, play)
}

/// Runs the history of `seed` with devices that break one rule.
#[must_use]
pub(crate) fn run_mutated(seed: u64, mutation: Mutation) -> History {
    let mut world = world_of(seed);
    world.mutation = Some(mutation);
    world.has_mishaps = false;
    world.ending = Ending::Plain;
    run_in(world, play)
}

fn world_of(seed: u64) -> World {
    let scenario = Relays {
        has_mishaps: seed.is_multiple_of(2),
        ending: match seed % 8 {
            2 => Ending::Removal,
            3 | 7 => Ending::IdleWeeks,
            4 => Ending::Absence,
            _ => Ending::Plain,
        },
        ..Relays::default()
    };
    World::new(scenario, ChaCha8Rng::seed_from_u64(seed))
}

fn run_in(mut world: World, script: fn(&mut World) -> Verdict) -> History {
    world.play(script);
    if world.history.violation.is_some() {
        world.note_final_state();
    }
    world.history
}

fn play(world: &mut World) -> Verdict {
    world.found_group()?;
    world.mutate_stores()?;
    let thefts = play_turns(world)?;

    let all: Vec<usize> = (0..world.relays.len()).collect();
    let reliable = (0..all.len()).filter(|relay| world.relays[*relay].is_reliable());
    let last = world.pick(reliable.collect()).unwrap_or(0);
    for reachable in [&[last][..], &all] {
        world.stop_faults(reachable)?;
        world.run_for(RECOVERY_MS)?;
        world.judge_delivery(reachable)?;
    }
    world.judge_agreement()?;
    play_rotation(world, &thefts)?;
    match world.ending {
        Ending::Plain => return Ok(()),
        Ending::IdleWeeks => play_idle_weeks(world)?,
        Ending::Absence => play_absence(world)?,
        Ending::Removal => play_removal(world)?,
    }
    world.let_all_write()?;
    world.run_for(RECOVERY_MS)?;
    world.judge_delivery(&all)?;
    world.judge_agreement()?;
    let thefts = world.steal_stores()?;
    play_rotation(world, &thefts)
}

/// Lets users act and faults happen. Returns the stores that were stolen after one of the turns.
fn play_turns(world: &mut World) -> Verdict<Vec<Theft>> {
    let (theft_turn, mut thefts) = (world.below(TURNS), Vec::new());
    for turn in 0..TURNS {
        match world.below(10) {
            0..2 if world.has_mishaps => world.inject_mishap()?,
            0..6 => world.act_as_user()?,
            _ => world.inject_fault()?,
        }
        let longest_ms = PAUSES_MS[world.below(PAUSES_MS.len())];
        let pause_ms = world.delay_ms(longest_ms);
        world.run_for(pause_ms)?;
        if turn == theft_turn {
            thefts = world.steal_stores()?;
        }
    }
    Ok(thefts)
}

/// Uses every prekey and waits a day. The stores from before that must then open no new text, and
/// the stores from after it no old one.
fn play_rotation(world: &mut World, earlier: &[Theft]) -> Verdict {
    // The first texts reveal the prekeys that a restore has put out of step.
    for pause_ms in [RECOVERY_MS, DAY_MS] {
        world.let_all_write()?;
        world.run_for(pause_ms)?;
    }
    world.judge_confirmations()?;
    world.judge_protection()?;
    let (later, recorded) = (world.steal_stores()?, world.wiretap.blobs.len());
    world.let_all_write()?;
    world.run_for(RECOVERY_MS)?;
    world.judge_healing(earlier, recorded)?;
    world.judge_window(&later, recorded)
}

fn play_idle_weeks(world: &mut World) -> Verdict {
    // Copies for a device that can't confirm them are kept until they expire, and then it is asked
    // for a receipt for a week. The idle days lie between two renewals of the list.
    world.run_for(RELAY_LIFE_MS_MAX + 10 * DAY_MS)?;
    let idle_since_ms = world.now_ms;
    world.push_junk();
    world.apply_reach()?;
    world.run_for(2 * DAY_MS)?;
    world.judge_idleness(idle_since_ms)
}

/// Switches a device off for 60 days while rotations are due, so that their announcements expire.
fn play_absence(world: &mut World) -> Verdict {
    let mut guests = world.members();
    guests.retain(|node| world.relays.iter().all(|relay| relay.host != Some(*node)));
    let Some(absent) = world.pick(guests) else {
        return Ok(());
    };
    world.let_all_write()?;
    world.run_for(RECOVERY_MS / 2)?;
    world.kill(absent)?;
    world.run_for(58 * DAY_MS)?;
    world.let_all_write()?;
    world.run_for(2 * DAY_MS)?;
    world.start(absent);
    world.apply_reach()
}

/// Removes a member while every device has just lost its prekeys.
fn play_removal(world: &mut World) -> Verdict {
    for node in world.members() {
        world.restore(node)?;
    }
    world.remove(0);
    world.apply_reach()
}
