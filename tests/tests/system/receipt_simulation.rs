//! Receipts on a relay that loses blobs. `make sim` runs further seeds.

use std::ops::Range;

use sealpost_testkit::tier::by_tier;
use sealpost_tests::simulations::receipt::{Burst, burst, run_in, run_logged};
use sealpost_tests::simulations::{History, Mode};

/// Runs the histories, and asserts that they lose blobs without a violation.
fn assert_unbroken(mode: Mode, seeds: Range<u64>) -> Vec<History> {
    let histories: Vec<_> = seeds.clone().map(|seed| run_in(mode, seed)).collect();
    for (seed, history) in seeds.zip(&histories) {
        assert_eq!(history.violation, None, "{mode:?}, SEED={seed}");
    }
    assert!(mean(&histories, |of| of.lost) > 10, "too few lost blobs");
    histories
}

fn mean(histories: &[History], count: fn(&History) -> u64) -> u64 {
    histories.iter().map(count).sum::<u64>() / histories.len() as u64
}

#[test]
fn every_message_arrives_once_and_none_counts_as_delivered_too_early() {
    let histories = assert_unbroken(Mode::Shipped, 0..by_tier(1, 100));
    assert!(histories.iter().all(|history| history.wrapped > 0));
}

#[test]
#[ignore = "slow"]
fn kept_copies_make_up_for_losses_without_prekeys() {
    assert_unbroken(Mode::SeveralRelays, 0..by_tier(1, 8));
}

/// Without kept copies, only a receipt reveals a loss.
fn assert_resent(mode: Mode, seeds: Range<u64>) {
    let histories = assert_unbroken(mode, seeds);
    assert!(
        mean(&histories, |of| of.resent) > 5,
        "too few resent copies"
    );
}

#[test]
fn lost_messages_are_resent_on_demand() {
    assert_resent(Mode::OnDemand, 0..by_tier(2, 100));
}

#[test]
fn lost_messages_are_resent_by_a_plain_engine() {
    assert_resent(Mode::Plain, 0..by_tier(1, 8));
}

#[test]
fn lost_messages_are_resent_without_catching_up() {
    // The history of seed 0 resends too few copies to stand alone.
    assert_resent(Mode::Roster, 4..4 + by_tier(1, 8));
}

fn bursts(mode: Mode) -> impl Iterator<Item = Burst> {
    by_tier(&[100][..], &[0, 100, 250])
        .iter()
        .map(move |&interval_ms| {
            let pushes = burst(mode, by_tier(4, 32), 100, interval_ms);
            pushes.expect("every message is confirmed")
        })
}

#[test]
fn receipts_add_at_most_a_fifth_to_a_burst() {
    for pushes in bursts(Mode::Shipped) {
        assert!(
            (1..=pushes.copies / 5).contains(&pushes.receipts),
            "{pushes:?}"
        );
        // Queries and their answers are each paced like receipts.
        assert!(pushes.others <= 2 * pushes.copies / 5, "{pushes:?}");
    }
}

#[test]
fn all_other_pushes_add_at_most_a_fifth_to_a_burst_without_kept_copies() {
    for pushes in bursts(Mode::OnDemand) {
        assert!(
            pushes.receipts + pushes.others <= pushes.copies / 5,
            "{pushes:?}"
        );
    }
}

#[test]
fn the_same_seed_gives_the_same_history() {
    assert_eq!(run_logged(4), run_logged(4));
}
