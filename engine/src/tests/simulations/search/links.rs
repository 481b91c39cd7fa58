//! `make sim-link`: the fault simulation of links, with a line for each combination of faults.
//!
//! `--histories N` sets the number of histories per combination, `--first N` the first seed.
//! `--only TEXT` runs the lines whose title contains that text, such as `moving keys`.
//!
//! The engine is compared with a naive baseline client. Fails if the engine loses a message, leaves
//! a slot occupied or delivers twice, unless devices were restored from older copies. Always fails
//! if a copy of a device's keys opens a past message of a phone's link.

use std::process::ExitCode;
use std::time::Instant;

use anyhow::{Context as _, bail};
use sealpost_tests::fixtures::terminal::say;
use sealpost_tests::simulations::link::{Account, Row, Rules, run_many};

fn main() -> ExitCode {
    match simulate() {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            say(&format!("The simulation can't run: {error:#}"));
            ExitCode::FAILURE
        }
    }
}

fn simulate() -> anyhow::Result<bool> {
    let (mut histories, mut first) = (4_000, 1);
    let mut only = String::new();
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        let value = words.next().context("an option needs a value")?;
        match word.as_str() {
            "--histories" => histories = value.parse()?,
            "--first" => first = value.parse()?,
            "--only" => only = value,
            _ => bail!("there is no option {word}"),
        }
    }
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
    Ok(is_kept)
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
