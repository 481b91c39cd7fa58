//! Measures how long a history of 50,000 messages takes to reach a new device, and fails above 30
//! s.
//!
//! The real programs run on one machine. The time runs from starting `join` until the new device's
//! `tail` has printed the last message, so it includes the pairing.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::relay_process::{FILES_ON, RelayProcess};
use sealpost_tests::fixtures::terminal::say;

const MESSAGES: u32 = 50_000;
const GOAL: Duration = Duration::from_secs(30);

fn main() -> anyhow::Result<()> {
    let relay = RelayProcess::start_with(&FILES_ON)?;
    let (old, new) = (Device::new("cli", "Old")?, Device::new("cli", "New")?);
    old.run_well(&["group", "new", "Bench", "--relay", &relay.address()?])?;
    let mut writing = old.start(&["tail", "--stdin"])?;
    for number in 0..MESSAGES {
        writing.type_line(&text(number))?;
        writing.wait_for("message")?;
    }
    writing.terminate()?;

    let mut inviting = old.start(&["pair", "--accept", "--history", "all"])?;
    let invitation = inviting.wait_for("invitation")?;
    let start = Instant::now();
    new.run_well(&[
        "join",
        invitation["link"].as_str().context("no link")?,
        "--yes",
    ])?;
    let joined = start.elapsed();
    let mut reading = new.start(&["tail"])?;
    for number in 0..MESSAGES {
        ensure!(
            reading.wait_for("message")?["text"] == text(number),
            "message {number} differs"
        );
    }
    let elapsed = start.elapsed();
    say(&format!(
        "{MESSAGES} messages in {elapsed:.1?}, of which pairing {joined:.1?}; goal {GOAL:?}"
    ));
    ensure!(elapsed <= GOAL, "the goal is missed");
    Ok(())
}

/// 20 to 180 bytes.
fn text(number: u32) -> String {
    format!(
        "Message {number}:{}",
        " some words".repeat(1 + number as usize % 15)
    )
}
