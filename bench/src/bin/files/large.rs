//! What a large transfer does to memory and to texts.
//!
//! The sender runs `daemon` and the recipient `tail --save-to`. A text's time runs from starting
//! `sealpost send` to the recipient's line. Growth is a process's peak resident memory over its
//! whole life, less what was resident before the transfer.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_bench::group::{Group, RUN_TIMEOUT, finish};
use sealpost_bench::source::Source;
use sealpost_bench::timing::{median, quantile, timed};
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::terminal::say;

pub(crate) const GROWTH_MIB_MAX: f64 = 64.0;
const MEDIAN_MS_MAX: f64 = 100.0;
const IDLE_TEXTS: usize = 20;

/// Keeps the texts within the relay's default rate.
const TEXT_PAUSE: Duration = Duration::from_millis(100);

/// Returns the goals that were missed.
pub(crate) fn measure(source: &Source) -> anyhow::Result<Vec<&'static str>> {
    let (group, target) = (Group::new(1)?, tempfile::tempdir()?);
    let mut daemon = group.sender.start(&["daemon"])?;
    daemon.wait_for("daemon_running")?;
    let tail = ["tail", "--save-to", &target.path().to_string_lossy()];
    let mut tail = group.recipients[0].start(&tail)?;
    let idle = (0..IDLE_TEXTS).map(|_| text_ms(&group.sender, &mut tail));
    let idle: Vec<f64> = idle.collect::<Result<_, _>>()?;
    let relay = group.relay.id().context("the relay isn't running")?;
    let processes = [
        ("sender", daemon.id()),
        ("relay", relay),
        ("recipient", tail.id()),
    ];
    let before = processes.map(|(_, id)| memory_mib(id, "VmRSS:"));

    let (mut busy, mut command_mib) = (Vec::new(), 0.0);
    let seconds = timed(|| {
        let (mut sending, deadline) = (group.send(source)?, Instant::now() + RUN_TIMEOUT);
        tail.wait_for("message")?;
        while !target.path().join(Source::NAME).exists() {
            ensure!(Instant::now() < deadline, "{:?}", sending.error()?);
            command_mib = memory_mib(sending.id(), "VmHWM:").unwrap_or(command_mib);
            busy.push(text_ms(&group.sender, &mut tail)?);
        }
        finish(&mut sending)
    })?;
    source.verify(target.path())?;

    say(&format!("  transfer         {seconds:6.1} s"));
    for (name, times) in [("texts before", &idle), ("texts during", &busy)] {
        let [median, p95, most] = [0.5, 0.95, 1.0].map(|share| quantile(times, share));
        let count = times.len();
        say(&format!(
            "  {name:16} {median:6.1} ms median, p95 {p95:.1}, max {most:.1}, n = {count}"
        ));
    }
    let mut growth_max = command_mib;
    for ((name, id), before) in processes.into_iter().zip(before) {
        let (before, peak) = (before?, memory_mib(id, "VmHWM:")?);
        let growth = peak - before;
        growth_max = growth_max.max(growth);
        say(&format!(
            "  {name:16} {growth:6.1} MiB growth, from {before:.1} to {peak:.1}"
        ));
    }
    say(&format!("  `send --file`    {command_mib:6.1} MiB in all"));
    let misses = [
        (growth_max > GROWTH_MIB_MAX).then_some("a process grew by more than 64 MiB"),
        (median(&busy) > MEDIAN_MS_MAX).then_some("texts took more than 100 ms"),
    ];
    Ok(misses.into_iter().flatten().collect())
}

fn text_ms(sender: &Device, tail: &mut RunningCommand) -> anyhow::Result<f64> {
    let start = Instant::now();
    let mut sending = sender.start(&["send", "hello"])?;
    while tail.next(TIMEOUT)?.context("the recipient has exited")?["text"] != "hello" {}
    let elapsed = start.elapsed();
    finish(&mut sending)?;
    std::thread::sleep(TEXT_PAUSE);
    Ok(elapsed.as_secs_f64() * 1e3)
}

pub(crate) fn memory_mib(id: u32, field: &str) -> anyhow::Result<f64> {
    let status = std::fs::read_to_string(format!("/proc/{id}/status"))?;
    let value = status.lines().find_map(|line| line.strip_prefix(field));
    let kib = value.and_then(|value| value.trim().strip_suffix(" kB"));
    Ok(kib.context("the process has exited")?.parse::<f64>()? / 1_024.0)
}
