//! `make bench NAME=burst`: how many round trips 200 texts take through a distant relay.
//!
//! Both devices reach the relay through a delaying proxy. The time runs from starting the sender's
//! `tail --stdin` until the recipient has printed the last text, and is divided by the round trip.
//! So it includes every handshake, catching up, and the programs' own work. The benchmark fails if
//! the median of three rounds misses the goal.
//!
//! `ROUND_TRIP_MS` sets the round trip (default 80). With debug programs, use 400, so that the
//! distance still outweighs their work.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_bench::delay;
use sealpost_protocol::address::RelayAddress;
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::terminal::say;

const TEXTS: usize = 200;
const ROUNDS: usize = 3;
const ROUND_TRIPS_GOAL: f64 = 25.0;

fn main() -> anyhow::Result<()> {
    let round_trip = match std::env::var("ROUND_TRIP_MS") {
        Ok(text) => Duration::from_millis(text.parse().context("ROUND_TRIP_MS")?),
        Err(_) => delay::ROUND_TRIP,
    };
    let mut relay = RelayProcess::stopped(&[])?;
    relay.use_default_log();
    relay.resume()?;
    let address = delayed_address(&relay, round_trip)?;
    let mut counts = Vec::new();
    for round in 1..=ROUNDS {
        let took = burst(&address)?;
        let count = took.div_duration_f64(round_trip);
        say(&format!(
            "round {round}: {took:.2?}, {count:.1} round trips"
        ));
        counts.push(count);
    }
    counts.sort_by(f64::total_cmp);
    let median = counts[ROUNDS / 2];
    say(&format!(
        "{TEXTS} texts at {round_trip:?}: {median:.1} round trips (goal {ROUND_TRIPS_GOAL})"
    ));
    ensure!(median <= ROUND_TRIPS_GOAL, "the goal is missed");
    Ok(())
}

fn delayed_address(relay: &RelayProcess, round_trip: Duration) -> anyhow::Result<String> {
    let [receive, push, _] = relay.ports();
    for port in [receive, push] {
        delay::start(Ipv4Addr::LOCALHOST, port, round_trip)?;
    }
    let key = *RelayAddress::parse(&relay.address()?)?.public_key();
    Ok(RelayAddress::new(key, delay::HOST, receive, push)?.to_text())
}

/// Times one burst in a new group.
fn burst(relay: &str) -> anyhow::Result<Duration> {
    let (mut sender, mut recipient) = (Device::new("cli", "Anna")?, Device::new("cli", "Ben")?);
    sender.use_default_log();
    recipient.use_default_log();
    pair(&sender, &recipient, "Bench", relay)?;
    let mut receiving = recipient.start(&["tail"])?;
    sender.run_well(&["send", "ready", "--wait", "60"])?;
    receiving.wait_for("message")?;

    let texts = Vec::from_iter((1..=TEXTS).map(|number| format!("text {number}")));
    let start = Instant::now();
    let mut sending = sender.start(&["tail", "--stdin"])?;
    sending.type_line(&texts.join("\n"))?;
    for text in texts {
        let message = receiving.wait_for("message")?;
        ensure!(message["text"] == text, "texts are lost or out of order");
    }
    Ok(start.elapsed())
}
