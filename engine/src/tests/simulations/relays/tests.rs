//! Groups with several relays under faults. `make sim ONLY=relays` runs further seeds.

use sealpost_testkit::tier::by_tier;

use crate::tests::simulations::relays::{Mutation, run, run_logged, run_mutated, year};

#[test]
fn texts_arrive_once_and_in_order_whichever_relays_fail() {
    let histories = by_tier(2, 24);
    let (mut deliveries, mut batches) = (0, 0);
    let (mut rotations, mut splits, mut locked) = (0, 0, 0);
    for seed in 0..histories {
        let history = run(seed);
        assert_eq!(history.violation, None, "make sim ONLY=relays SEED={seed}");
        deliveries += history.deliveries;
        batches += history.batches;
        rotations += history.rotations;
        splits += history.splits;
        locked += history.locked;
    }
    assert!(deliveries > 50 * histories, "{deliveries} deliveries");
    assert!(batches > histories, "{batches} batches");
    assert!(rotations > 4 * histories, "{rotations} rotations");
    assert!(splits > histories, "{splits} split wrappers");
    assert!(
        locked > 50 * histories,
        "{locked} wrappers to erased prekeys"
    );
}

/// Asserts that the mutation causes the violation. The search starts at a seed that is known to
/// show it, and goes on in case a change has given that seed another history.
fn assert_found(first_seed: u64, mutation: Mutation, violation: &str) {
    let seeds = first_seed..first_seed + 100;
    let mut found = seeds.filter_map(|seed| run_mutated(seed, mutation).violation);
    assert!(found.any(|found| found.contains(violation)), "{mutation:?}");
}

#[test]
#[ignore = "slow"]
fn the_judge_fails_when_unconfirmed_copies_may_be_skipped() {
    assert_found(17, Mutation::SkipsUnconfirmedCopies, "is out of order");
    assert_found(7, Mutation::SkipsUnconfirmedCopies, "doesn't arrive");
}

#[test]
#[ignore = "slow"]
fn the_judge_fails_when_a_dropped_relay_is_used() {
    assert_found(1, Mutation::UsesDroppedRelay, "a dropped relay gets");
}

#[test]
fn the_judge_fails_when_prekeys_are_not_erased() {
    assert_found(2, Mutation::NeverErases, "a replaced prekey isn't erased");
}

#[test]
#[ignore = "slow"]
fn the_judge_fails_when_prekeys_are_not_rotated() {
    assert_found(7, Mutation::NeverRotates, "a thief isn't shut out");
}

#[test]
fn the_judge_fails_when_a_known_prekey_is_not_used() {
    assert_found(2, Mutation::ForgetsPrekeys, "a text leaves unwrapped");
}

#[test]
fn a_seed_gives_the_same_history_with_and_without_its_trace() {
    let mut traced = run_logged(2);
    assert!(!std::mem::take(&mut traced.log).is_empty());
    assert_eq!(traced, run(2));
}

#[test]
fn members_agree_and_no_text_is_lost_after_a_year_of_faults() {
    let (histories, mut pairs) = (by_tier(2, 24), 0);
    for seed in 1..=histories {
        let history = year::run(seed);
        assert_eq!(history.violation, None, "make sim ONLY=year SEED={seed}");
        pairs += history.counts.get("pairs compared").unwrap_or(&0);
    }
    assert!(pairs >= histories, "{pairs} pairs were compared");
}

/// Searches like [`assert_found`].
fn assert_found_without_repair(first_seed: u64, violation: &str) {
    let is_found = (first_seed..first_seed + 60).any(|seed| {
        let found = year::run_mutated(seed, Mutation::NeverRepairs).violation;
        found.is_some_and(|found| found.contains(violation))
    });
    assert!(is_found, "{violation}");
}

#[test]
#[ignore = "slow"]
fn members_disagree_after_a_year_without_the_repair() {
    assert_found_without_repair(2, "disagree about");
}

#[test]
#[ignore = "slow"]
fn a_removed_device_is_written_to_after_a_year_without_the_repair() {
    assert_found_without_repair(6, "sealed for a removed device");
}
