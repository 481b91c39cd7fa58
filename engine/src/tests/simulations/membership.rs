//! A stress test of the engine's membership state machine, on a simulated clock and network.
//!
//! Random groups undergo concurrent changes, long offline periods, duplicate blobs and crashes,
//! while a removed device keeps signing. Afterwards all devices come online and must agree. The
//! engine's rule (`docs/wire/membership.md`) is compared with the one that `TrueSeal` published
//! ([`Rule::Published`]). `docs/design/membership.md` has the results and limits.
//!
//! A history is determined by its scenario and its seed. The simulation uses only the engine's
//! public API. It passes manifests as values, without sealing them in envelopes.
//!
//! Known failures, which `make sim-membership SEED=exact-5447` and so on replay:
//!
//! - `exact-5447`: a change builds on a manifest whose own parent hadn't arrived, and everybody
//!   who had that parent is gone. A wiped device stays listed until it is removed again.
//! - `s4-200868`: a member restates a removal without knowing of an admission that the first
//!   remover confirmed, which voids it. Telling the two apart needs a new manifest field.
//! - `exact-8000876`: a device between two partitions can't be reached by either.
//! - `seeded-1883295726961176`, `seeded-1883295726961226`: a Sybil key that was named early gets
//!   in. Neither was traced.

mod account;
mod device;
mod fault;
mod machine;
mod published;
mod rogue;
mod scenario;
mod schedule;
mod tests;
mod traffic;
mod verdict;
mod world;

use std::ops::Range;

pub(crate) use account::{Account, History, Standing};
use device::Device;
pub(crate) use fault::Fault;
use machine::{Machine, Product};
use published::Published;
pub(crate) use scenario::{SCENARIOS, Scenario};
pub(crate) use traffic::{Admission, Traffic};
pub(crate) use verdict::Failure;

/// The rule that the devices follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Rule {
    /// The engine's.
    Product,
    /// The rule that `TrueSeal` published, as a baseline.
    Published,
}

/// Runs one history.
#[must_use]
pub(crate) fn run(scenario: &Scenario, rule: Rule, seed: u64, fault: Fault) -> History {
    run_with(scenario, rule, seed, fault, false)
}

/// Runs one history and tells what happened in it.
#[must_use]
pub(crate) fn run_told(scenario: &Scenario, rule: Rule, seed: u64) -> History {
    run_with(scenario, rule, seed, Fault::None, true)
}

/// Runs the histories of a range of seeds.
#[must_use]
pub(crate) fn run_many(
    scenario: &Scenario,
    rule: Rule,
    seeds: Range<u64>,
    fault: Fault,
) -> Account {
    let mut account = Account::default();
    for seed in seeds {
        account.count(scenario, seed, &run(scenario, rule, seed, fault));
    }
    account
}

fn run_with(scenario: &Scenario, rule: Rule, seed: u64, fault: Fault, is_told: bool) -> History {
    match rule {
        Rule::Product => run_machine::<Product>(scenario, seed, fault, is_told),
        Rule::Published => run_machine::<Published>(scenario, seed, fault, is_told),
    }
}

fn run_machine<M: Machine>(scenario: &Scenario, seed: u64, fault: Fault, is_told: bool) -> History {
    let (verdict, world) = scenario.run::<M>(seed, fault, is_told);
    let mut machines = world.devices.iter().filter_map(Device::machine);
    let has_folded = machines.any(Machine::has_folded);
    History {
        verdict,
        has_folded,
        pushed: world.pushed_count,
        dropped: world.dropped.len(),
        journal: world.journal.unwrap_or_default(),
    }
}
