//! A deterministic simulation of devices and a relay under network faults and crashes.
//!
//! Each run, called a *history*, is determined by its seed. Messages are lost, repeated and
//! delayed, acknowledgements are lost, sessions break, the relay refuses pushes, handlers fail, and
//! devices crash before a commit, after it or between two effects. Then the faults stop, and the
//! delivery guarantees are checked.
//!
//! `SEALPOST_HISTORIES=n` runs more histories, `SEALPOST_SEED=n` repeats one.

mod relay;
mod world;

use sealpost_testkit::tier::{by_tier, number_from};
use world::{Departure, Faults, World};

/// The number of random events in one history before the faults stop.
const EVENTS: usize = 300;

fn history(seed: u64, members: usize, newcomers: usize, faults: &Faults) {
    let mut world = World::new(seed, members, newcomers, *faults);
    world.run(EVENTS);
    world.run_until_idle();
    world.check();
}

fn history_with(seed: u64, departure: Departure) {
    let mut world = World::new(seed, 3, 0, Faults::ALL);
    world.run(EVENTS / 3);
    world.depart(departure);
    world.run(EVENTS / 3);
    world.run_until_idle();
    world.check();
}

fn run(first_seed: u64, members: usize, newcomers: usize, faults: &Faults) {
    run_each(first_seed, |seed| history(seed, members, newcomers, faults));
}

/// Runs a history for each seed, and prints the seed if it fails.
fn run_each(first_seed: u64, history: impl Fn(u64) + std::panic::RefUnwindSafe) {
    let histories = number_from("SEALPOST_HISTORIES").unwrap_or(by_tier(12, 120));
    let seeds = match number_from("SEALPOST_SEED") {
        Some(seed) => seed..seed + 1,
        None => first_seed..first_seed + histories,
    };
    for seed in seeds {
        let done = std::panic::catch_unwind(|| history(seed));
        if let Err(failure) = done {
            println!("history failed: SEALPOST_SEED={seed}");
            std::panic::resume_unwind(failure);
        }
    }
}

#[test]
fn two_devices_under_every_fault() {
    run(1, 2, 0, &Faults::ALL);
}

#[test]
#[ignore = "slow"]
fn three_devices_under_every_fault() {
    run(100_000, 3, 0, &Faults::ALL);
}

#[test]
#[ignore = "slow"]
fn a_third_device_joins_under_every_fault() {
    run(200_000, 2, 1, &Faults::ALL);
}

#[test]
#[ignore = "slow"]
fn two_devices_join_at_once_without_crashes() {
    run(300_000, 2, 2, &Faults::NO_CRASHES);
}

#[test]
#[ignore = "slow"]
fn a_member_leaves_under_every_fault() {
    run_each(400_000, |seed| history_with(seed, Departure::Leave));
}

#[test]
#[ignore = "slow"]
fn a_member_is_removed_under_every_fault() {
    run_each(500_000, |seed| history_with(seed, Departure::Remove));
}

#[test]
#[ignore = "slow"]
fn a_group_is_destroyed_under_every_fault() {
    run_each(600_000, |seed| history_with(seed, Departure::Destroy));
}

#[test]
fn one_history_of_two_joins_passes() {
    history(301_679, 2, 2, &Faults::NO_CRASHES);
}

#[test]
fn the_same_seed_gives_the_same_history() {
    let logged = || {
        let mut world = World::new(7, 2, 1, Faults::ALL);
        world.keep_log();
        world.run(EVENTS);
        world.run_until_idle();
        world.log().to_vec()
    };
    assert_eq!(logged(), logged());
}
