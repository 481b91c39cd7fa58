//! `make sim-membership`: runs the membership simulation and prints one line per scenario.
//!
//! Each line compares the engine's rule with the published one, and a history in which the engine's
//! rule failed is reported with its seed. A goal for a failure rate is met only if the 95 %
//! confidence interval lies below it. The run fails if the interval lies above the goal, or if an
//! invariant is broken.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use super::{duration, first_seed, setting};
use crate::tests::simulations::membership::{
    Account, Admission, Fault, Rule, SCENARIOS, Scenario, Standing, Traffic, run, run_told,
};
use crate::tests::simulations::say;

/// The share of a scenario's time that the published rule gets: its rates are no small ones.
const PUBLISHED_SHARE: u32 = 12;

#[test]
#[ignore = "make sim-membership"]
fn no_goal_is_missed() {
    let find = |id: &str| Scenario::find(id).expect("a scenario");
    if let Some(seed) = setting("SEED") {
        let (id, seed) = seed.rsplit_once('-').expect("a seed such as s4-17");
        return assert!(tell(find(id), seed.parse().expect("a number")));
    }
    let chosen = match setting("ONLY") {
        Some(id) => vec![find(&id)],
        None => {
            print_traffic();
            SCENARIOS.iter().collect()
        }
    };
    let weights: u32 = chosen.iter().map(|scenario| scenario.weight).sum();
    let (first, mut is_none_missed) = (first_seed(), true);
    for scenario in chosen {
        is_none_missed &= compare(scenario, first, duration() * scenario.weight / weights);
    }
    assert!(is_none_missed);
}

/// Prints what one admission to an idle group sends under both rules.
fn print_traffic() {
    let admissions = [
        ("into 3", Admission::New(3)),
        ("into 9", Admission::New(9)),
        ("into 17", Admission::New(17)),
        ("into 32", Admission::New(32)),
        ("into 32, after 16 removals", Admission::Old),
    ];
    for (title, admission) in admissions {
        let [engine, published] = [Rule::Product, Rule::Published].map(|rule| {
            let Traffic { blobs, bytes } = Traffic::of(admission, rule);
            format!("{blobs} blobs, {bytes} bytes")
        });
        say(&format!(
            "admission {title}: {engine}; published rule: {published}"
        ));
    }
}

/// Runs one history under the engine's rule and prints it.
fn tell(scenario: &Scenario, seed: u64) -> bool {
    let history = run_told(scenario, Rule::Product, seed);
    history.journal.iter().for_each(|line| say(line));
    say(&format!("{}-{seed}: {:?}", scenario.id, history.verdict));
    let mut account = Account::default();
    account.count(scenario, seed, &history);
    account.violations == 0
}

/// Runs one scenario under both rules and prints its line.
fn compare(scenario: &Scenario, first: u64, time: Duration) -> bool {
    let of_published = time / PUBLISHED_SHARE;
    let product = run_for(scenario, Rule::Product, first, time - of_published);
    let published = run_for(scenario, Rule::Published, first, of_published);
    let standing = product.standing(scenario.goal);
    say(&format!("{}: {:?}", scenario.title, scenario.goal));
    say(&format!("    engine: {}", product.line(scenario)));
    say(&format!("    published rule: {}", published.line(scenario)));
    say(match standing {
        Standing::Met => "    met",
        Standing::Missed => "    GOAL MISSED",
        Standing::Untold => "    too few histories to tell",
    });
    for seed in &product.seeds {
        say(&format!(
            "    make sim-membership SEED={}-{seed}",
            scenario.id
        ));
    }
    standing != Standing::Missed
}

/// Runs histories on every core until the time is up.
fn run_for(scenario: &Scenario, rule: Rule, first: u64, time: Duration) -> Account {
    let end = Instant::now() + time;
    let next = AtomicU64::new(first);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let mut total = Account::default();
    std::thread::scope(|scope| {
        let run_some = || {
            let mut account = Account::default();
            while Instant::now() < end {
                let seed = next.fetch_add(1, Ordering::Relaxed);
                account.count(scenario, seed, &run(scenario, rule, seed, Fault::None));
            }
            account
        };
        let threads: Vec<_> = (0..threads).map(|_| scope.spawn(run_some)).collect();
        for thread in threads {
            match thread.join() {
                Ok(account) => total.add(account),
                Err(panic) => std::panic::resume_unwind(panic),
            }
        }
    });
    total
}
