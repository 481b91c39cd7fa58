//! `make bench NAME=baseline`: catching up, a burst and a file, beside the programs of another
//! commit.
//!
//! Usage: `bench-baseline FOLDER`, where the folder holds that commit's `sealpost` and
//! `sealpost-relay`, built like the programs beside this one. The two builds take turns, and every
//! run has a new relay and a new group of two. The benchmark fails if a ratio of the medians exceeds
//! its limit, or if the current programs don't wrap their messages.
//!
//! `ONLY` names some of `catch-up`, `catch-up-singles`, `burst` and `file`. `ROUNDS` defaults to 5.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use sealpost_bench::group::{Build, Group, RUN_TIMEOUT, Setup};
use sealpost_bench::source::Source;
use sealpost_bench::timing::{median, summary, timed};
use sealpost_tests::fixtures::device_process::RunningCommand;
use sealpost_tests::fixtures::relay_process::LIMITS_OFF;
use sealpost_tests::fixtures::relay_store::{RelayStore, wrappers};
use sealpost_tests::fixtures::terminal::say;

const CATCH_UP_TEXTS: usize = 10_000;
const BURST_TEXTS: usize = 2_000;
const TEXT_BYTES: usize = 300;
const FILE_BYTES: u64 = 512 << 20;
const POLL_INTERVAL: Duration = Duration::from_micros(200);

struct Case {
    name: &'static str,
    relay_settings: &'static [(&'static str, &'static str)],
    /// Returns the seconds of one run.
    run: fn(&mut Group) -> Result<f64>,
    ratio_max: f64,
}

const CASES: [Case; 4] = [
    Case {
        name: "catch-up",
        relay_settings: &LIMITS_OFF,
        run: catch_up_on_burst,
        ratio_max: 1.35,
    },
    Case {
        name: "catch-up-singles",
        relay_settings: &LIMITS_OFF,
        run: catch_up_on_singles,
        ratio_max: 1.35,
    },
    Case {
        name: "burst",
        relay_settings: &[],
        run: burst,
        ratio_max: 1.35,
    },
    Case {
        name: "file",
        relay_settings: &[],
        run: file,
        ratio_max: 1.1,
    },
];

fn main() -> Result<()> {
    let folder = std::env::args_os().nth(1).map(PathBuf::from);
    let folder = folder
        .context("usage: bench-baseline FOLDER")?
        .canonicalize()?;
    let variable = |name: &str| std::env::var(name).ok().filter(|text| !text.is_empty());
    let rounds = variable("ROUNDS").map_or(Some(5), |text| text.parse::<usize>().ok());
    let rounds = rounds
        .filter(|rounds| *rounds > 0)
        .context("ROUNDS needs a positive number")?;
    let all = CASES.map(|case| case.name).join(",");
    let mut misses = Vec::new();
    for name in variable("ONLY").as_ref().unwrap_or(&all).split(',') {
        let case = CASES.into_iter().find(|case| case.name == name);
        let case = case.with_context(|| format!("ONLY takes {all}"))?;
        if compare(&case, Build::Folder(&folder), rounds)? > case.ratio_max {
            misses.push(case.name);
        }
    }
    ensure!(misses.is_empty(), "missed: {}", misses.join(", "));
    Ok(())
}

/// Prints the times, and returns the current build's median divided by the baseline's.
fn compare(case: &Case, baseline: Build<'_>, rounds: usize) -> Result<f64> {
    say(case.name);
    let mut seconds = [Vec::new(), Vec::new()];
    for round in 0..rounds {
        for side in [round % 2, 1 - round % 2] {
            let build = [baseline, Build::Current][side];
            let setup = Setup {
                build,
                relay_settings: case.relay_settings,
                is_delayed: false,
            };
            let mut group = Group::with(1, setup)?;
            ensure!(
                wraps(&group)? || build != Build::Current,
                "texts aren't wrapped"
            );
            seconds[side].push((case.run)(&mut group)?);
        }
    }
    let [before, now] = seconds;
    let (ratio, limit) = (median(&now) / median(&before), case.ratio_max);
    say(&format!("  baseline      {}", summary(&before)));
    say(&format!("  this version  {}", summary(&now)));
    say(&format!("  {ratio:.2} times as long (limit {limit})"));
    Ok(ratio)
}

/// Whether a text waits on the relay in a wrapper. Both histories are empty again afterwards.
fn wraps(group: &Group) -> Result<bool> {
    group.sender.run_well(&["send", "probe", "--wait", "60"])?;
    let waiting = RelayStore::open(group.relay.folder())?.waiting()?;
    group.recipients[0].run_well(&["tail", "--count", "1"])?;
    for device in [&group.sender, &group.recipients[0]] {
        device.run_well(&["delete", "1", "--local"])?;
    }
    Ok(!wrappers(&waiting).is_empty())
}

/// Catches up on texts that were pushed in batches, each of which shares one encapsulation.
fn catch_up_on_burst(group: &mut Group) -> Result<f64> {
    // A running relay takes the texts about as fast as they are written, so no batches would form.
    group.relay.stop()?;
    let mut sending = group.sender.start(&["tail", "--stdin"])?;
    write(&mut sending, CATCH_UP_TEXTS - 1)?;
    read(&mut sending, CATCH_UP_TEXTS - 1)?;
    group.relay.resume()?;
    catch_up(group, sending)
}

/// Catches up on texts that were pushed one by one, so that each costs a decapsulation.
fn catch_up_on_singles(group: &mut Group) -> Result<f64> {
    let store = RelayStore::open(group.relay.folder())?;
    let mut sending = group.sender.start(&["tail", "--stdin"])?;
    for number in 1..CATCH_UP_TEXTS {
        let (newest, start) = (store.newest_id()?, Instant::now());
        sending.type_line(&text(number))?;
        sending.wait_for("message")?;
        while store.newest_id()? <= newest {
            ensure!(start.elapsed() < RUN_TIMEOUT, "a text wasn't pushed");
            std::thread::sleep(POLL_INTERVAL);
        }
    }
    let waiting = store.waiting()?;
    let wrappers = wrappers(&waiting);
    let hints: BTreeSet<_> = wrappers.iter().map(|wrapper| wrapper.hint()).collect();
    ensure!(
        hints.len() * 10 >= wrappers.len() * 9,
        "the texts were batched"
    );
    catch_up(group, sending)
}

/// Sends the last text and stops the sender. The time runs from starting the recipient's `tail`
/// until it has printed that text.
fn catch_up(group: &Group, mut sending: RunningCommand) -> Result<f64> {
    // Copies leave in order, so the relay has all of them once it has the last.
    group
        .sender
        .run_well(&["send", &text(CATCH_UP_TEXTS), "--wait", "60"])?;
    sending.terminate()?;
    timed(|| read(&mut group.recipients[0].start(&["tail"])?, CATCH_UP_TEXTS))
}

/// From the first line of input until the recipient has printed the last. Both are connected.
fn burst(group: &mut Group) -> Result<f64> {
    let mut receiving = group.recipients[0].start(&["tail"])?;
    let mut sending = group.sender.start(&["tail", "--stdin"])?;
    sending.type_line("ready")?;
    receiving.wait_for("message")?;
    timed(|| {
        write(&mut sending, BURST_TEXTS)?;
        read(&mut receiving, BURST_TEXTS)
    })
}

/// From starting the sender until both commands have exited.
fn file(group: &mut Group) -> Result<f64> {
    let (folder, target) = (tempfile::tempdir()?, tempfile::tempdir()?);
    let source = Source::file(folder.path(), FILE_BYTES)?;
    let seconds = group.transfer(&source, &[target.path()])?;
    source.verify(target.path())?;
    Ok(seconds)
}

fn write(tail: &mut RunningCommand, count: usize) -> Result<()> {
    tail.type_line(&Vec::from_iter((1..=count).map(text)).join("\n"))
}

fn read(tail: &mut RunningCommand, count: usize) -> Result<()> {
    for number in 1..=count {
        let message = tail.wait_for("message")?;
        ensure!(
            message["text"] == text(number),
            "texts are lost or out of order"
        );
    }
    Ok(())
}

fn text(number: usize) -> String {
    format!("{number:x<TEXT_BYTES$}")
}
