//! Simulated histories: none breaks a promise, and a check switched off is noticed.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

use sealpost_testkit::tier::{by_tier, number_from};

use crate::tests::simulations::History;
use crate::tests::simulations::delivery::{
    Mutation, SEEDS_THAT_FAILED, run, run_logged, run_mutated,
};
use crate::tests::simulations::histories::Histories;

const HISTORIES: Histories = Histories {
    gate: 9,
    full: 2_000,
};

/// Histories in which a mutation must be found.
const HISTORIES_PER_MUTATION: u64 = 500;

/// Runs the seeds on every core, asserts that none has a violation, and returns the histories.
fn assert_unbroken(seeds: Range<u64>) -> Vec<History> {
    let next = AtomicU64::new(seeds.start);
    let run_one = |seed| {
        let history = run(seed);
        assert_eq!(history.violation, None, "SEALPOST_SEED={seed}");
        history
    };
    let run_some = || {
        let taken = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        Vec::from_iter(taken.take_while(|seed| *seed < seeds.end).map(run_one))
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let threads: Vec<_> = (0..threads).map(|_| scope.spawn(run_some)).collect();
        threads
            .into_iter()
            .flat_map(|thread| thread.join().expect("no history has a violation"))
            .collect()
    })
}

/// `SEALPOST_SEED=n` repeats one history, `SEALPOST_HISTORIES=n` runs more of them.
fn seeds(histories: &Histories) -> Range<u64> {
    match number_from("SEALPOST_SEED") {
        Some(seed) => seed..seed + 1,
        None => 1..1 + histories.count("SEALPOST_HISTORIES"),
    }
}

#[test]
fn no_history_breaks_a_promise() {
    let all = assert_unbroken(seeds(&HISTORIES));
    let histories = all.len() as u64;
    // The means say little about a single history.
    if histories >= HISTORIES.gate {
        let mean = |count: fn(&History) -> u64| all.iter().map(count).sum::<u64>() / histories;
        assert!(mean(|of| of.wrapped) > 30, "too few wrapped messages");
        assert!(mean(|of| of.batches) > 5, "too few batches");
        assert!(mean(|of| of.rotations) > 2, "too few rotations");
        assert!(
            mean(|of| of.shown_under_faults) > 5,
            "too few messages under faults"
        );
    }
}

#[test]
#[ignore = "slow"]
fn no_history_that_failed_once_fails_again() {
    for seed in SEEDS_THAT_FAILED {
        assert_unbroken(seed..seed + 1);
    }
}

#[test]
fn the_same_seed_gives_the_same_log() {
    for seed in by_tier(8..9, 7..11) {
        let (first, second) = (run_logged(seed), run_logged(seed));
        assert!(first.log.len() > 50, "a history has a log");
        assert_eq!(first.log.join("\n"), second.log.join("\n"));
    }
}

/// Returns a seed that is known to reveal the mutation, and a part of the violation.
const fn known_case(mutation: Mutation) -> Option<(u64, &'static str)> {
    Some(match mutation {
        Mutation::RelayAcksBeforeCommit
        | Mutation::TwoPushesUnanswered
        | Mutation::RefusedCopyOvertaken
        | Mutation::SilenceCountsAsAck
        | Mutation::OrderByTimestamp => (2, "shown after one that was sent later"),
        Mutation::RelayLifeTooShort => (16, "before its time"),
        Mutation::RelayLifeTooLong => (13, "after its time"),
        Mutation::SendReturnsBeforeCommit => (7, "is lost"),
        Mutation::AckBeforeCommit => (173, "is lost"),
        Mutation::SentRowNotSynced => (8, "is lost"),
        Mutation::LeftSendsNotFinished => (1, "is lost"),
        Mutation::NewerAcknowledged => (2, "is lost"),
        Mutation::LeftSendsFinishedTooLate => (44, "goes on waiting"),
        Mutation::RetryUnderNewAppMessageId => (7, "another body"),
        Mutation::AppMessageIdsForgotten => (22, "the handler runs again"),
        Mutation::CommitWithoutSync => (8, "the handler runs again"),
        Mutation::SuccessNotRecorded
        | Mutation::DedupKeptOneDay
        | Mutation::SharedCommitKeepsLastRecord => (1, "the handler runs again"),
        Mutation::ReplayWindowOneDayLonger => (335, "too old"),
        Mutation::ReplayWindowOneDayShorter => (25, "neither shown nor reported"),
        Mutation::NewSequenceAtReseal => (362, "neither shown nor reported"),
        Mutation::RetryAfterPermanentRefusal => (7, "never gets quiet"),
        Mutation::HandlersSendNotWritten => (1, "never gets quiet"),
        Mutation::HungRunGoesOn => (2, "never gets quiet"),
        Mutation::SequenceReusedAfterRestore => (287, "used twice"),
        Mutation::ControlExpires => (137, "never confirmed"),
        Mutation::HeldOverflowDropsNewest | Mutation::HeldOverflowNotAcknowledged => {
            (174, "blobs unacknowledged")
        }
        Mutation::IssueRecordedAfterAck => (123, "says 0 times"),
        Mutation::HandlerFailureIgnored => (1, "the handler never took"),
        Mutation::OutboxLifeOneDayLonger => (233, "after its life"),
        Mutation::OutboxLifeOneDayShorter => (19, "without its cause: Expired"),
        Mutation::NoLookForCopies => (15, "neither says so"),
        Mutation::RunNotNoted => (1, "without its cause: deviceCopied"),
        Mutation::NoDeliveryTokens => (56, "takes longer"),
        Mutation::DeliveryTokenNotRevoked => (56, "still has a share"),
        // A history in `delivery/scripted.rs` reveals this one.
        Mutation::DeletedThoughItLeft => return None,
    })
}

/// Each mutation must cause its violation in a group whose devices all have prekeys. If its
/// known seed no longer does, the test searches for another one and prints it.
#[test]
#[ignore = "slow"]
fn every_mutation_is_found() {
    for mutation in Mutation::ALL {
        let Some((known, expected)) = known_case(mutation) else {
            continue;
        };
        let reveals = |seed: &u64| {
            let history = run_mutated(*seed, mutation);
            !history.is_mixed
                && history
                    .violation
                    .is_some_and(|found| found.contains(expected))
        };
        let found = std::iter::once(known)
            .chain(1..=HISTORIES_PER_MUTATION)
            .find(reveals);
        println!("{mutation:?}: {found:?}");
        assert!(found.is_some(), "{mutation:?}");
    }
}
