//! Receipts on a relay that loses blobs. `make sim` runs further seeds.

use std::ops::Range;

use sealpost_testkit::tier::by_tier;

use crate::tests::simulations::History;
use crate::tests::simulations::receipt::{Burst, burst, run, run_logged};

/// Runs the histories, and asserts that they lose blobs without a violation.
fn assert_unbroken(seeds: Range<u64>) -> Vec<History> {
    let histories: Vec<_> = seeds.clone().map(run).collect();
    for (seed, history) in seeds.zip(&histories) {
        assert_eq!(history.violation, None, "SEED={seed}");
    }
    assert!(mean(&histories, |of| of.lost) > 10, "too few lost blobs");
    histories
}

fn mean(histories: &[History], count: fn(&History) -> u64) -> u64 {
    histories.iter().map(count).sum::<u64>() / histories.len() as u64
}

#[test]
fn every_message_arrives_once_and_none_counts_as_delivered_too_early() {
    let histories = assert_unbroken(0..by_tier(1, 100));
    assert!(histories.iter().all(|history| history.wrapped > 0));
}

fn bursts() -> impl Iterator<Item = Burst> {
    by_tier(&[100][..], &[0, 100, 250])
        .iter()
        .map(|&interval_ms| {
            let pushes = burst(by_tier(4, 32), 100, interval_ms);
            pushes.expect("every message is confirmed")
        })
}

#[test]
fn receipts_add_at_most_a_fifth_to_a_burst() {
    for pushes in bursts() {
        assert!(
            (1..=pushes.copies / 5).contains(&pushes.receipts),
            "{pushes:?}"
        );
        // Queries and their answers are each paced like receipts.
        assert!(pushes.others <= 2 * pushes.copies / 5, "{pushes:?}");
    }
}

#[test]
fn the_same_seed_gives_the_same_history() {
    assert_eq!(run_logged(4), run_logged(4));
}
