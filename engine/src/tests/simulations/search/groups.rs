//! `make sim`: simulated histories until the time is up.
//!
//! The simulations share the time by their weights. Progress is printed every ten seconds, and each
//! simulation ends with its totals. A history that fails is reported with its seed.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::{duration, first_seed, number, setting};
use crate::tests::simulations::{History, delivery, receipt, relays, say, transfer};

const PROGRESS: Duration = Duration::from_secs(10);

/// One kind of history.
struct Simulation {
    name: &'static str,
    /// Its share of the time.
    weight: u32,
    run: fn(u64) -> History,
    /// Runs a seed and keeps its log.
    run_logged: fn(u64) -> History,
}

const SIMULATIONS: [Simulation; 5] = [
    Simulation {
        name: "delivery",
        weight: 5,
        run: delivery::run,
        run_logged: delivery::run_logged,
    },
    Simulation {
        name: "relays",
        weight: 3,
        run: relays::run,
        run_logged: relays::run_logged,
    },
    Simulation {
        name: "year",
        weight: 2,
        run: relays::year::run,
        run_logged: relays::year::run_logged,
    },
    Simulation {
        name: "transfers",
        weight: 1,
        run: |seed| of_transfer(transfer::run(seed)),
        run_logged: |seed| of_transfer(transfer::run_logged(seed)),
    },
    Simulation {
        name: "receipts",
        weight: 1,
        run: receipt::run,
        run_logged: receipt::run_logged,
    },
];

fn of_transfer(history: transfer::History) -> History {
    History {
        steps: history.steps,
        violation: history.violation,
        log: history.log,
        ..History::default()
    }
}

#[test]
#[ignore = "make sim"]
fn no_history_has_a_violation() {
    let only = setting("ONLY");
    let is_chosen = |one: &&Simulation| only.as_ref().is_none_or(|only| only == one.name);
    let chosen: Vec<_> = SIMULATIONS.iter().filter(is_chosen).collect();
    let first = chosen
        .first()
        .expect("ONLY is delivery, relays, year, transfers or receipts");
    if let Some(seed) = number("SEED") {
        let history = (first.run_logged)(seed);
        history.log.iter().for_each(|line| say(line));
        return assert_eq!(history.violation, None);
    }
    let weights: u32 = chosen.iter().map(|one| one.weight).sum();
    let (share, first) = (duration() / weights, first_seed());
    let has_receipts = chosen.iter().any(|one| one.name == "receipts");
    assert!(!has_receipts || is_burst_cheap());
    let searches = chosen
        .iter()
        .map(|one| search(one, first, share * one.weight));
    assert_eq!(searches.sum::<u64>(), 0, "violations");
}

/// Whether receipts add at most a fifth to the pushes of a burst in a full group.
fn is_burst_cheap() -> bool {
    let Some(burst) = receipt::burst(32, 100, 100) else {
        say("burst: not all messages were confirmed");
        return false;
    };
    say(&format!(
        "burst of 100 messages to 31 members: {} copies, {} pushes for receipts, {} others",
        burst.copies, burst.receipts, burst.others
    ));
    burst.receipts * 5 <= burst.copies
}

/// Runs the seeds from `first` on; returns the number of histories that failed.
fn search(simulation: &Simulation, first: u64, time: Duration) -> u64 {
    let name = simulation.name;
    let start = Instant::now();
    let end = start + time;
    let next = AtomicU64::new(first);
    let steps = AtomicU64::new(0);
    let violations = AtomicU64::new(0);
    let totals = Mutex::new(BTreeMap::<_, u64>::new());
    let said_at = Mutex::new(start);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while Instant::now() < end {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    let history = (simulation.run)(seed);
                    steps.fetch_add(history.steps, Ordering::Relaxed);
                    for (what, count) in history.counts {
                        let mut totals = totals.lock().unwrap_or_else(PoisonError::into_inner);
                        *totals.entry(what).or_default() += count;
                    }
                    if let Some(violation) = history.violation {
                        violations.fetch_add(1, Ordering::Relaxed);
                        say(&format!("ONLY={name} SEED={seed}: {violation}"));
                    }
                    let mut said_at = said_at.lock().unwrap_or_else(PoisonError::into_inner);
                    if said_at.elapsed() >= PROGRESS {
                        *said_at = Instant::now();
                        let count = next.load(Ordering::Relaxed) - first;
                        let seconds = start.elapsed().as_secs();
                        say(&format!("{seconds:5} s  {count} histories"));
                    }
                }
            });
        }
    });
    for (what, count) in totals.into_inner().unwrap_or_else(PoisonError::into_inner) {
        say(&format!("{count:9} {what}"));
    }
    let histories = next.into_inner() - first;
    let violations = violations.into_inner();
    say(&format!(
        "seeds {} to {}",
        first,
        (first + histories).saturating_sub(1)
    ));
    say(&format!(
        "{name}: {histories} histories, {} steps, {violations} violations",
        steps.into_inner()
    ));
    violations
}
