//! What a running program has used: CPU time, written bytes and memory.

use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};
use sealpost_bench::cpu;
use sealpost_bench::group::finish;
use sealpost_tests::fixtures::device_process::Device;

/// Longer than the 5 s after which a group begins its idle maintenance.
const QUIET_PERIOD: Duration = Duration::from_secs(7);

/// Idle programs use less than this in a quiet period. The bytes are one page of a database.
const BUSY_CPU: Duration = Duration::from_millis(30);
const BUSY_BYTES: u64 = 4_096;

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Long enough for unoptimised programs at the full size.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(1_800);

/// What a process has used since its start, or during some work.
#[derive(Clone, Copy)]
pub(crate) struct Usage {
    pub(crate) cpu_ms: f64,
    pub(crate) written_kib: f64,
}

impl Usage {
    /// What two processes have used since their start, once they are quiet.
    pub(crate) fn when_quiet(processes: [u32; 2]) -> Result<[Self; 2]> {
        wait_until_quiet(processes)?;
        Ok([Self::of(processes[0])?, Self::of(processes[1])?])
    }

    /// What two quiet processes use from the start of `work` until they are quiet again.
    pub(crate) fn during(
        processes: [u32; 2],
        work: impl FnOnce() -> Result<()>,
    ) -> Result<[Self; 2]> {
        let before = [Self::of(processes[0])?, Self::of(processes[1])?];
        work()?;
        let after = Self::when_quiet(processes)?;
        Ok([0, 1].map(|index| Self {
            cpu_ms: after[index].cpu_ms - before[index].cpu_ms,
            written_kib: after[index].written_kib - before[index].written_kib,
        }))
    }

    fn of(process: u32) -> Result<Self> {
        Ok(Self {
            cpu_ms: cpu_ms(process)?,
            written_kib: written_bytes(process)? as f64 / 1_024.0,
        })
    }
}

/// Waits until the processes have neither written a page nor worked for a [`QUIET_PERIOD`].
pub(crate) fn wait_until_quiet(processes: [u32; 2]) -> Result<()> {
    let totals = || -> Result<(Duration, u64)> {
        let threads = processes.into_iter().flat_map(cpu::threads);
        let nanoseconds = threads.map(|(_, (_, nanoseconds))| nanoseconds).sum();
        let bytes = written_bytes(processes[0])? + written_bytes(processes[1])?;
        Ok((Duration::from_nanos(nanoseconds), bytes))
    };
    let (mut since, mut before) = (Instant::now(), totals()?);
    wait_until("the programs are quiet", || {
        let (cpu, bytes) = totals()?;
        // A thread that ends takes its time out of the sum.
        before.0 = before.0.min(cpu);
        if cpu - before.0 >= BUSY_CPU || bytes - before.1 >= BUSY_BYTES {
            (since, before) = (Instant::now(), (cpu, bytes));
        }
        Ok(since.elapsed() >= QUIET_PERIOD)
    })
}

/// Polls `condition` until it is true.
pub(crate) fn wait_until(what: &str, mut condition: impl FnMut() -> Result<bool>) -> Result<()> {
    let start = Instant::now();
    while !condition()? {
        ensure!(start.elapsed() < TIMEOUT, "timed out waiting until {what}");
        std::thread::sleep(POLL_INTERVAL);
    }
    Ok(())
}

/// Runs a command that must succeed, and returns its CPU time in milliseconds.
pub(crate) fn command_cpu_ms(device: &Device, arguments: &[&str]) -> Result<f64> {
    let mut command = device.start(arguments)?;
    let pid = Pid::from_raw(command.id().try_into()?).context("no process id")?;
    // Its clock can be read until it is reaped.
    waitid(
        WaitId::Pid(pid),
        WaitIdOptions::EXITED | WaitIdOptions::NOWAIT,
    )?;
    let cpu_ms = cpu_ms(command.id())?;
    finish(&mut command)?;
    Ok(cpu_ms)
}

pub(crate) fn memory_kib(process: u32) -> Result<f64> {
    Ok(proc_number(process, "smaps_rollup", "Anonymous:")? as f64)
}

fn written_bytes(process: u32) -> Result<u64> {
    proc_number(process, "io", "wchar:")
}

/// Reads a process's CPU clock. The times in `/proc` won't do for a few milliseconds of work: they
/// either come in steps of 10 ms or leave out the threads that have ended. Python makes the call,
/// because Rust would need `unsafe` for it.
fn cpu_ms(process: u32) -> Result<f64> {
    // This is how clock_getcpuclockid(3) derives the id on Linux.
    let clock = (!i32::try_from(process)? << 3) | 2;
    let script = format!("import time; print(time.clock_gettime({clock}))");
    let output = Command::new("python3").args(["-Sc", &script]).output();
    let output = output.context("python3 can't be started")?;
    ensure!(output.status.success(), "a program has no CPU clock");
    Ok(String::from_utf8(output.stdout)?.trim().parse::<f64>()? * 1_000.0)
}

/// The number after `label` in one of the process's files in `/proc`.
fn proc_number(process: u32, file: &str, label: &str) -> Result<u64> {
    let path = format!("/proc/{process}/{file}");
    let text = std::fs::read_to_string(&path).with_context(|| format!("can't read {path}"))?;
    let mut words = text.split_whitespace().skip_while(|word| *word != label);
    let number = words.nth(1).and_then(|word| word.parse().ok());
    number.with_context(|| format!("{path} has no {label}"))
}
