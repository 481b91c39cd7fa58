//! `make bench NAME=flood`: how long members' messages take under load, on a relay with the default
//! limits. Exits with 1 if a goal is missed.
//!
//! The relay, the devices and the flood share this process, and keep their data in `TMPDIR`.
//! `ONLY` names some of the parts `texts`, `strangers` and `removal`.

use std::process::ExitCode;
use std::time::Duration;

use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_testkit::TestRelay;
use sealpost_tests::fixtures::flood::scenarios::{
    burst_of_texts, remove_flooding_member, talk_among_strangers,
};
use sealpost_tests::fixtures::terminal::say;

const TEXTS: usize = 2_000;
const TEXTS_GOAL: Duration = Duration::from_secs(5);

const STRANGERS_PUSHES: u64 = 100_000;
const STRANGERS_SESSIONS: usize = 1_000;
const STRANGERS_GOAL: Duration = Duration::from_secs(1);

const REMOVAL_GOAL: Duration = Duration::from_secs(5);

#[tokio::main]
async fn main() -> anyhow::Result<ExitCode> {
    let only = std::env::var("ONLY").unwrap_or_default();
    let is_wanted = |part| only.is_empty() || only.split(',').any(|name| name == part);
    let mut are_met = Vec::new();
    if is_wanted("texts") {
        let took = burst_of_texts(&TestRelay::start().await, TEXTS).await?;
        let what = format!("{TEXTS} texts between two connected devices");
        are_met.push(report(&what, took, TEXTS_GOAL));
    }
    if is_wanted("strangers") {
        let relay = TestRelay::start().await;
        let mut times = talk_among_strangers(&relay, STRANGERS_PUSHES, STRANGERS_SESSIONS).await?;
        times.sort_unstable();
        for (name, index) in [("median", times.len() / 2), ("slowest", times.len() - 1)] {
            let what = format!("private relay, strangers: {name} of {} texts", times.len());
            are_met.push(report(&what, times[index], STRANGERS_GOAL));
        }
    }
    if is_wanted("removal") {
        for (is_connected, state) in [(true, "connected"), (false, "offline")] {
            for bytes in [1, 4_096, BODY_BYTES_MAX] {
                let relay = TestRelay::start().await;
                let times = remove_flooding_member(&relay, is_connected, bytes).await?;
                for (name, took) in [("text", times.text), ("removal", times.removal)] {
                    let what = format!("{state} device, flood of {bytes} B: {name}");
                    are_met.push(report(&what, took, REMOVAL_GOAL));
                }
            }
        }
    }
    anyhow::ensure!(
        !are_met.is_empty(),
        "ONLY takes texts, strangers and removal"
    );
    Ok(ExitCode::from(u8::from(are_met.contains(&false))))
}

/// Prints one row, and returns whether its goal is met.
fn report(what: &str, took: Duration, goal: Duration) -> bool {
    let verdict = if took <= goal { "ok" } else { "MISSED" };
    let seconds = took.as_secs_f64();
    say(&format!(
        "{what:<52}{seconds:>8.3} s  (goal {goal:?})  {verdict}"
    ));
    took <= goal
}
