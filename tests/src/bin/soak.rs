//! `make soak`: checks that a relay under load loses nothing when it is killed every few seconds.
//! `make soak-cluster` adds `--cluster`.
//!
//! `SECONDS` sets the duration (60 by default), and `SEED` repeats a plan. The last line has the
//! totals, and the program fails if they show a fault.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context as _;
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::soak::{Plan, run, run_cluster};
use sealpost_tests::fixtures::stream_account::StreamTally;
use sealpost_tests::fixtures::terminal::{conclude, narrator, seed_of_clock};

fn main() -> ExitCode {
    conclude("soak", soak(), StreamTally::is_exact)
}

fn soak() -> anyhow::Result<StreamTally> {
    let seconds = number("SECONDS")?.unwrap_or(60);
    let seed = number("SEED")?.unwrap_or_else(seed_of_clock);
    // The time is that of the soak, whatever is still to be built.
    Program::Relay.built()?;
    let mut tell = narrator();
    tell(&format!("seed {seed}, {seconds} s"));
    let plan = Plan {
        seed,
        time: Duration::from_secs(seconds),
        between_kills: [500, 4_000].map(Duration::from_millis),
    };
    match std::env::args().any(|argument| argument == "--cluster") {
        true => run_cluster(&plan, &mut tell),
        false => run(&plan, &mut tell),
    }
}

/// What the environment sets, if it sets anything.
fn number(variable: &str) -> anyhow::Result<Option<u64>> {
    match std::env::var(variable) {
        Ok(text) if !text.is_empty() => {
            let number = text.parse();
            number
                .with_context(|| format!("{variable} must be a number"))
                .map(Some)
        }
        _ => Ok(None),
    }
}
