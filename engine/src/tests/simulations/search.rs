//! The long runs behind `make sim`, `make sim-link` and `make sim-membership`. No tier runs them.
//!
//! `SEALPOST_SECONDS` sets the duration and `SEALPOST_FIRST` the first seed. `SEALPOST_ONLY` selects
//! a part, and `SEALPOST_SEED` replays one history and prints its log.

mod groups;
mod links;
mod membership;

use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// Reads a variable. `make` passes one that isn't set as empty.
fn setting(name: &str) -> Option<String> {
    let value = std::env::var(format!("SEALPOST_{name}"));
    value.ok().filter(|value| !value.is_empty())
}

fn number(name: &str) -> Option<u64> {
    setting(name).map(|text| text.parse().expect("a number"))
}

fn duration() -> Duration {
    Duration::from_secs(number("SECONDS").unwrap_or(60))
}

/// By default, each run has other histories. The seed of one that fails is printed.
fn first_seed() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
    number("FIRST").unwrap_or(now.as_secs() << 20)
}
