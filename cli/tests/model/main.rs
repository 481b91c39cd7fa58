//! Random histories of real clients on a real relay, checked against a model of who may hold which
//! text. `docs/testing.md` says how to run it and how to add a feature.
//!
//! A seed determines the steps, but not the timing of the threads within a step.

#![expect(clippy::unwrap_used, reason = "a test that can't go on has failed")]
#![expect(
    clippy::print_stderr,
    reason = "a failure shows the steps that led to it"
)]

mod addressing;
mod device;
mod fetching;
mod keeping_once;
mod model;
mod phone;
mod prekeys;
mod reading;
mod relay;
#[cfg(target_os = "linux")]
mod safety;
mod steps;
mod world;
mod year;

use std::time::{Duration, Instant};

use sealpost_testkit::tier::{by_tier, number_from};

use crate::steps::Step;
use crate::world::World;

const STEPS_PER_HISTORY: usize = 80;

#[tokio::test(flavor = "multi_thread")]
async fn every_text_reaches_its_audience_and_nobody_else_until_it_is_deleted() {
    run_histories(by_tier(1, 12), run).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn addressed_messages_stay_with_their_devices() {
    addressing::run_scripted().await;
}

/// Chance seldom moves a file after its copy was dropped, and then asks for it.
#[tokio::test(flavor = "multi_thread")]
async fn file_that_is_moved_after_its_copy_was_dropped_comes_from_a_member() {
    let mut world = World::new(1).await;
    for (actor, step) in [
        (0, Step::Admit { has_history: false }),
        (0, Step::File),
        (1, Step::FetchAgain),
        (1, Step::SaveFile { is_in_trash: false }),
        (1, Step::DropCopies),
        (0, Step::DropCopies),
        (1, Step::MoveFile),
        (1, Step::FetchAgain),
        (1, Step::DropCopies),
        (0, Step::DeleteFile),
        (0, Step::Converge),
    ] {
        world.take_as(actor, step).await;
    }
    let replaced = world.ordinary_files.iter().map(|one| one.has_replaced_copy);
    assert_eq!(Vec::from_iter(replaced), [true, true]);
    world.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn members_agree_and_no_text_is_lost_after_one_fault_of_each_kind() {
    year::run_scripted().await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn members_agree_and_no_text_is_lost_after_a_random_year() {
    run_histories(6, year::run).await;
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn sent_means_safe_for_one_computer_with_phones() {
    if let Some(disks) = sealpost_testkit::disk::small("1m", &[]) {
        safety::run_alone(&disks).await;
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn sent_means_safe_after_one_fault_of_each_kind() {
    if let Some(disks) = sealpost_testkit::disk::small("1m", &[]) {
        safety::run_scripted(&disks).await;
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
async fn file_on_a_relay_out_of_reach_arrives_once_another_has_room() {
    if let Some(disks) = sealpost_testkit::disk::small("1m", &[]) {
        safety::run_out_of_reach(&disks).await;
    }
}

#[cfg(target_os = "linux")]
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn sent_means_safe_after_a_random_history_of_faults() {
    if let Some(disks) = sealpost_testkit::disk::small("1m", &[]) {
        run_histories(8, async |seed| safety::run(seed, &disks).await).await;
    }
}

/// Runs the first `count` seeds, unless the environment names a seed or a duration.
async fn run_histories(count: u64, history: impl AsyncFn(u64)) {
    let run = async |seed| {
        eprintln!("SEALPOST_SEED={seed}");
        history(seed).await;
    };
    let only = number_from("SEALPOST_SEED");
    let first = only.unwrap_or(1);
    if let Some(seconds) = number_from("SEALPOST_MODEL_SECONDS") {
        let end = Instant::now() + Duration::from_secs(seconds);
        for seed in (first..).take_while(|_| Instant::now() < end) {
            run(seed).await;
        }
    } else {
        for seed in first..=only.unwrap_or(count) {
            run(seed).await;
        }
    }
}

async fn run(seed: u64) {
    let mut world = World::new(seed).await;
    for _ in 0..2 {
        world.take(Step::Admit { has_history: false }).await;
    }
    for _ in 0..STEPS_PER_HISTORY {
        let step = world.random_step();
        world.take(step).await;
    }
    world.take(Step::Converge).await;
    world.close().await;
}
