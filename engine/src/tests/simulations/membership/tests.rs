//! Stress histories of membership alone: the devices agree, and a planted fault is noticed.
//!
//! `SEALPOST_HISTORIES=n` sets how many histories of the common scenarios are run, and large
//! groups accordingly. `make sim-membership` runs for long.

use std::ops::Range;

use sealpost_testkit::tier::by_tier;

use crate::tests::simulations::histories::Histories;
use crate::tests::simulations::membership::{
    Account, Admission, Failure, Fault, Rule, Scenario, Standing, Traffic, run, run_many, run_told,
};

/// Histories of a common scenario.
const HISTORIES: Histories = Histories { gate: 8, full: 40 };

/// Histories in which a planted fault must show in the full tier.
const HISTORIES_PER_FAULT: u64 = 20;

/// The first seed: the same histories in every run, so that a red test says something new.
const FIRST_SEED: u64 = 1;

fn histories() -> u64 {
    HISTORIES.count("SEALPOST_HISTORIES")
}

fn scenario(id: &str) -> &'static Scenario {
    Scenario::find(id).expect("a scenario")
}

fn account(id: &str, histories: u64) -> Account {
    let seeds = FIRST_SEED..FIRST_SEED + histories.max(1);
    run_many(scenario(id), Rule::Product, seeds, Fault::None)
}

/// No violation at all, also where the goal is a rate: in so few histories one would be a
/// sign of something. For many histories there is `make sim-membership`.
fn assert_unbroken(id: &str, histories: u64) -> Account {
    let account = account(id, histories);
    let told = account.line(scenario(id));
    assert_eq!(account.violations, 0, "{id}: {told} {:?}", account.seeds);
    assert!(account.histories > 0, "{id} had an occasion");
    account
}

#[test]
fn admissions_alone_never_break_the_rule() {
    assert_unbroken("s1", histories());
}

#[test]
fn removed_passive_devices_never_break_the_rule() {
    assert_unbroken("s2", histories());
}

#[test]
fn removed_acting_devices_and_leaves_never_break_the_rule() {
    assert_unbroken("s3", histories());
}

#[test]
fn joiners_that_act_at_once_hardly_ever_break_the_rule() {
    assert_unbroken("s4", histories());
}

/// Regression seeds: histories that once violated the rule, by scenario.
const MENDED: [(&str, &[u64]); 3] = [
    (
        "exact",
        &[
            315, 467, 825, 8_348, 201_206, 7_000_101, 7_000_470, 7_000_864, 7_000_907, 7_001_203,
            7_001_478, 7_005_146, 9_000_633, 9_000_686, 9_001_101,
        ],
    ),
    (
        "s4",
        &[40, 7_001_862, 7_010_861, 20_001_549, 20_011_850, 40_000_847],
    ),
    ("seeded", &[20_000_671, 30_000_072, 30_000_641, 30_000_842]),
];

#[test]
fn histories_that_once_broke_the_rule_keep_it() {
    for (id, seeds) in MENDED {
        for seed in seeds {
            let seeds = *seed..*seed + 1;
            let account = run_many(scenario(id), Rule::Product, seeds, Fault::None);
            assert_eq!(account.violations, 0, "{}", account.line(scenario(id)));
            assert_eq!(account.histories, 1, "{id}-{seed} shows nothing any more");
        }
    }
}

#[test]
fn crashes_and_repeated_blobs_hardly_ever_break_the_rule() {
    assert_unbroken("crashes", histories());
}

#[test]
fn a_group_in_which_most_are_removed_agrees() {
    assert_unbroken("exact", histories());
}

#[test]
#[ignore = "slow"]
fn a_large_group_agrees() {
    assert_unbroken("big", histories() / 50);
}

#[test]
fn an_overfull_group_agrees_on_who_stays() {
    let account = assert_unbroken("overflow", histories() / 20);
    assert!(account.dropped > 0, "somebody had to go");
}

#[test]
fn devices_that_are_away_for_weeks_agree_when_they_are_back() {
    assert_unbroken("weeks", histories() / 4);
}

#[test]
#[ignore = "slow"]
fn a_group_that_has_folded_its_history_agrees() {
    let account = assert_unbroken("old", histories() / 40);
    assert_eq!(account.folded, account.histories, "more than is kept");
}

#[test]
#[ignore = "slow"]
fn a_removed_device_brings_nobody_in_once_all_know() {
    for id in ["known", "month", "puppets", "jumps", "parents"] {
        assert_unbroken(id, histories() / 4);
    }
}

#[test]
#[ignore = "slow"]
fn a_removed_device_brings_nobody_in_through_a_pending_joiner() {
    assert_unbroken("pending", histories() / 4);
}

#[test]
fn puppets_that_were_closed_come_to_nothing_later() {
    assert_unbroken("seeded", histories() / 4);
}

#[test]
fn history_forged_by_a_removed_admitter_changes_nothing() {
    // The first seeds give the admitter no occasion.
    let account = assert_unbroken("history", (histories() / 4).max(5));
    assert!(account.kinds.is_empty(), "{:?}", account.kinds);
}

/// Also for those who haven't heard yet it brings nobody in for good in most cases; it does in
/// some, which shows that what it signs is worth something.
#[test]
#[ignore = "slow"]
fn a_removed_device_lists_puppets_while_its_removal_spreads() {
    for id in ["at-once", "rogue-weeks"] {
        let account = account(id, histories() / 2);
        let told = account.line(scenario(id));
        assert!(account.puppets > 0, "{told}");
        assert!(account.puppets * 2 < account.histories, "{told}");
    }
}

/// For a member that came later the month begins when it came.
#[test]
fn a_month_later_a_removed_device_hardly_removes_anybody() {
    let account = account("month", histories() / 4);
    let removed = account.of(Failure::WrongWipe);
    assert_eq!(removed, 0, "{}", account.line(scenario("month")));
}

#[test]
fn the_published_rule_breaks_its_promise_in_the_same_histories() {
    let seeds = FIRST_SEED..FIRST_SEED + histories();
    let account = run_many(scenario("exact"), Rule::Published, seeds, Fault::None);
    assert!(account.violations * 2 > account.histories);
}

/// Keeps the scenarios from getting easier: the published rule must fail at about the rates to
/// which they were calibrated.
#[test]
#[ignore = "slow"]
fn the_schedules_are_as_hard_as_the_reference() {
    let reference = [
        ("s1", 16),
        ("s2", 14),
        ("s3", 40),
        ("s4", 72),
        ("exact", 85),
    ];
    for (id, percent) in reference {
        let seeds = FIRST_SEED..FIRST_SEED + 100;
        let account = run_many(scenario(id), Rule::Published, seeds, Fault::None);
        let found = 100 * account.violations / account.histories;
        assert!(found.abs_diff(percent) <= 12, "{id}: {found} %");
    }
}

/// A goal that is a rate is neither met nor missed where chance may have decided.
#[test]
fn too_few_histories_tell_nothing() {
    let goal = scenario("exact").goal;
    let standing = |histories, violations| {
        let account = Account {
            histories,
            violations,
            ..Account::default()
        };
        account.standing(goal)
    };
    assert_eq!(standing(100, 0), Standing::Untold);
    assert_eq!(standing(10_000, 0), Standing::Met);
    assert_eq!(standing(10_000, 20), Standing::Untold);
    assert_eq!(standing(10_000, 40), Standing::Missed);
}

/// The gate runs one seed that is known to show the fault, and the full tier measures a rate.
fn seeds_for(fault: Fault) -> Range<u64> {
    let known = match fault {
        Fault::DeafToLeaves => 2,
        _ => FIRST_SEED,
    };
    by_tier(
        known..known + 1,
        FIRST_SEED..FIRST_SEED + HISTORIES_PER_FAULT,
    )
}

/// Checks that a planted fault is found as what it stands for in so many of a hundred
/// histories, and that nothing but a fault that stands for it keeps the world from resting.
fn assert_found(fault: Fault, id: &str, kind: Failure, percent: u64) -> Account {
    let seeds = match kind {
        // Twenty thousand steps each.
        Failure::NoTermination => FIRST_SEED..FIRST_SEED + 1,
        _ => seeds_for(fault),
    };
    let account = run_many(scenario(id), Rule::Product, seeds, fault);
    let told = account.line(scenario(id));
    let least = (account.histories * percent / 100).max(1);
    assert!(account.of(kind) >= least, "{fault:?}: {told}");
    if kind != Failure::NoTermination {
        assert_eq!(account.of(Failure::NoTermination), 0, "{fault:?}: {told}");
    }
    account
}

#[test]
#[ignore = "slow"]
fn it_is_noticed_that_removals_have_no_edges() {
    let kind = Failure::NoTermination;
    assert_found(Fault::NoRemovalEdges, "s4", kind, 100);
}

#[test]
fn it_is_noticed_that_nobody_merges() {
    assert_found(Fault::NobodyMerges, "s4", Failure::Fork, 50);
}

#[test]
fn it_is_noticed_that_one_member_is_dropped() {
    assert_found(Fault::ForgottenMember, "s4", Failure::Fork, 90);
}

#[test]
fn it_is_noticed_that_removals_are_silent() {
    assert_found(Fault::SilentRemovals, "s4", Failure::UndoneRemoval, 50);
}

#[test]
fn it_is_noticed_that_one_device_hears_of_no_removal() {
    let kind = Failure::UndoneRemoval;
    assert_found(Fault::DeafToRemovals, "s3", kind, 40);
}

#[test]
fn it_is_noticed_that_one_device_hears_of_no_leave() {
    let account = assert_found(Fault::DeafToLeaves, "s3", Failure::Ghost, 20);
    let undone = account.of(Failure::UndoneRemoval);
    assert!(undone < account.of(Failure::Ghost), "that is another kind");
}

#[test]
fn it_is_noticed_that_a_device_wipes_unasked() {
    assert_found(Fault::UnaskedWipe, "s1", Failure::WrongWipe, 80);
}

#[test]
fn it_is_noticed_that_an_admission_is_lost() {
    let account = assert_found(Fault::AnchorLost, "s1", Failure::LostAdmission, 80);
    assert_eq!(account.of(Failure::Unlisted), 0, "that is another kind");
}

#[test]
fn it_is_noticed_that_a_device_is_unlisted() {
    assert_found(Fault::AdmissionUnheard, "s1", Failure::Unlisted, 80);
}

#[test]
fn it_is_noticed_that_removed_issuers_count() {
    let fault = Fault::RemovedIssuersCount;
    let seeds = seeds_for(fault);
    let account = run_many(scenario("known"), Rule::Product, seeds, fault);
    // Without the fault it is none; in some histories the attack has no occasion.
    assert!(account.puppets * 3 > account.histories);
}

#[test]
fn the_same_seed_gives_the_same_history() {
    let told = || run_told(scenario("crashes"), Rule::Product, FIRST_SEED);
    let journal = told().journal;
    assert!(!journal.is_empty());
    assert_eq!(journal, told().journal);
    let untold = run(scenario("crashes"), Rule::Product, FIRST_SEED, Fault::None);
    assert_eq!(untold.verdict, told().verdict);
}

/// The manifest to everybody else, its one ancestor to the newcomer, and the newcomer's
/// greeting to everybody but its admitter: not more than 2.2 times what the published rule
/// sends to a quiet group of 32.
#[test]
fn a_quiet_admission_costs_twice_the_members() {
    for (members, blobs) in [(3, 4), (9, 16), (17, 32), (32, 62)] {
        let traffic = Traffic::of(Admission::New(members), Rule::Product);
        assert_eq!(traffic.blobs, blobs, "into a group of {members}");
        let published = Traffic::of(Admission::New(members), Rule::Published);
        assert_eq!(published.blobs, members - 1, "into a group of {members}");
        if members == 32 {
            assert!(traffic.blobs * 10 <= published.blobs * 22);
            assert!(traffic.bytes * 10 <= published.bytes * 22);
        }
    }
}

/// Besides, the newcomer is sent four ancestors and the proofs of sixteen removals: not more
/// than 3.2 times what the published rule sends.
#[test]
fn an_admission_into_an_old_group_costs_three_times_the_members() {
    let traffic = Traffic::of(Admission::Old, Rule::Product);
    let published = Traffic::of(Admission::Old, Rule::Published);
    assert_eq!((traffic.blobs, published.blobs), (31 + 30 + 4 + 32, 31));
    assert!(traffic.blobs * 10 <= published.blobs * 32);
    assert!(traffic.bytes * 10 <= published.bytes * 32);
}
