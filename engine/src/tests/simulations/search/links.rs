//! `make sim-link`: the fault simulation of links, with a line for each combination of faults.
//!
//! `SEALPOST_HISTORIES` sets the number of histories per combination. `SEALPOST_ONLY` runs the lines
//! whose title contains that text, such as `moving keys`.
//!
//! The engine is compared with a naive baseline client. Fails if the engine loses a message, leaves
//! a slot occupied or delivers twice, unless devices were restored from older copies. Always fails
//! if a copy of a device's keys opens a past message of a phone's link.

use std::time::Instant;

use super::{number, setting};
use crate::tests::simulations::link::{Account, Row, Rules, run_many};
use crate::tests::simulations::say;

#[test]
#[ignore = "make sim-link"]
fn every_combination_of_faults_keeps_the_promise() {
    let histories = number("HISTORIES").unwrap_or(4_000);
    let (first, only) = (
        number("FIRST").unwrap_or(1),
        setting("ONLY").unwrap_or_default(),
    );
    let mut is_kept = true;
    for row in Row::ALL {
        for (rules, label) in [
            (Rules::Product, "fixed keys"),
            (Rules::MovingKeys, "moving keys"),
            (Rules::Seed, "baseline"),
        ] {
            let title = format!("{}, {label}", row.name());
            if !title.contains(&only) {
                continue;
            }
            let begun = Instant::now();
            let account = run_many(row, rules, first, histories);
            let seconds = begun.elapsed().as_secs();
            say(&format!("{title}: {} ({seconds} s)", account.line()));
            is_kept &= rules == Rules::Seed || passes(row, &account);
        }
    }
    assert!(is_kept);
}

fn passes(row: Row, account: &Account) -> bool {
    let sum = &account.sum;
    let is_delivered = match row {
        Row::ClientsRestored => true,
        Row::OneClientRestored => sum.lost == sum.set_back && sum.repeated == 0,
        _ => account.broken.is_empty() && sum.repeated == 0,
    };
    is_delivered && sum.unreadable == 0 && !sum.secrecy.is_broken()
}
