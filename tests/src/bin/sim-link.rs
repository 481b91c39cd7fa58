//! `make sim-link`: the fault simulation of links, with a line for each combination of faults.
//!
//! `--histories N` sets the number of histories per combination, `--first N` the first seed. The
//! engine is compared with a naive baseline client. Fails if the engine loses a message, leaves a
//! slot occupied or delivers twice, unless devices were restored from older copies.

use std::process::ExitCode;
use std::time::Instant;

use anyhow::{Context as _, bail};
use sealpost_tests::fixtures::terminal::say;
use sealpost_tests::simulations::link::{Row, Rules, run_many};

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
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        let value = words.next().context("an option needs a value")?;
        match word.as_str() {
            "--histories" => histories = value.parse()?,
            "--first" => first = value.parse()?,
            _ => bail!("there is no option {word}"),
        }
    }
    let mut is_kept = true;
    for row in Row::ALL {
        for (rules, label) in [(Rules::Product, "engine"), (Rules::Seed, "baseline")] {
            let begun = Instant::now();
            let account = run_many(row, rules, first, histories);
            let seconds = begun.elapsed().as_secs();
            say(&format!(
                "{}, {label}: {} ({seconds} s)",
                row.name(),
                account.line()
            ));
            let may_lose = rules == Rules::Seed || row == Row::ClientsRestored;
            is_kept &= may_lose || (account.broken.is_empty() && account.sum.repeated == 0);
        }
    }
    Ok(is_kept)
}
