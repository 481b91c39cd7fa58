//! How long a person should have to wait for something.
//!
//! Tests print such times but never fail on them, because a busy machine makes any of them
//! long. `make bench-waits` runs the same scenarios one at a time and enforces the goals.

use std::time::Duration;

use anyhow::ensure;

use crate::terminal::say;

/// Set by `make bench-waits`.
const ENFORCE_VARIABLE: &str = "SEALPOST_ENFORCE_TIME_GOALS";

/// Prints how long `what` took, beside its goal.
///
/// # Errors
///
/// In the benchmark, when the goal is missed.
pub fn report(what: &str, took: Duration, goal: Duration) -> anyhow::Result<()> {
    let line = format!("time: {what}: {took:.1?} (goal: under {goal:?})");
    say(&line);
    let is_enforced = std::env::var_os(ENFORCE_VARIABLE).is_some();
    ensure!(took < goal || !is_enforced, line);
    Ok(())
}
