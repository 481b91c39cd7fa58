//! Backs a large file up and restores it: in a file without daemons, and in a pipe between two.
//!
//! Argon2id takes 64 MiB for the passphrase, and frees them before the first byte of data moves.
//! Each process therefore has two figures: its growth while data moves, which has the goal, and its
//! growth over its whole life. A daemon grows from its idle size, and a command from nothing.

use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_bench::group::{Group, RUN_TIMEOUT, finish};
use sealpost_bench::source::Source;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::terminal::say;
use tempfile::NamedTempFile;

use crate::MIB;
use crate::large::{GROWTH_MIB_MAX, memory_mib};

const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);

/// Returns the goal that was missed.
pub(crate) fn measure(source: &Source) -> anyhow::Result<Option<&'static str>> {
    say(&format!(
        "\nA backup with {} MiB of files",
        source.bytes / MIB
    ));
    let (group, saved) = (Group::new(1)?, tempfile::tempdir()?);
    group.transfer(source, &[saved.path()])?;
    // From here on, the recipient's saved file is the only copy.
    fs::remove_file(&source.path)?;
    let old = &group.recipients[0];
    let growth = in_a_file(old, source)?.max(in_a_pipe(old, source)?);
    Ok((growth > GROWTH_MIB_MAX).then_some("a backup grew a process by more than 64 MiB"))
}

fn in_a_file(old: &Device, source: &Source) -> anyhow::Result<f64> {
    let (new, file) = (new_device()?, old.folder().join("backup"));
    let path = file.display().to_string();
    let backup = Job::start(
        "backup FILE",
        old.command(&["backup", &path, "--with-files"]),
    )?;
    let written = watch(vec![backup], Vec::new())?;
    let restore = Job::start("restore FILE", new.command(&["restore", &path]))?;
    let restored = watch(vec![restore], Vec::new())?;
    fs::remove_file(file)?;
    verify(&new, source)?;
    Ok(written.max(restored))
}

fn in_a_pipe(old: &Device, source: &Source) -> anyhow::Result<f64> {
    let new = new_device()?;
    let (_old_daemon, old_memory) = daemon("daemon that backs up", old)?;
    let (_new_daemon, new_memory) = daemon("daemon that restores", &new)?;
    let mut backup = Job::start("backup -", old.command(&["backup", "-", "--with-files"]))?;
    let mut restore = new.command(&["restore", "-"]);
    restore.stdin(backup.process.child().stdout.take().context("no output")?);
    let restore = Job::start("restore -", restore)?;
    let growth = watch(vec![backup, restore], vec![old_memory, new_memory])?;
    verify(&new, source)?;
    Ok(growth)
}

fn new_device() -> anyhow::Result<Device> {
    let mut device = Device::new("cli", "New")?;
    device.use_default_log();
    Ok(device)
}

fn daemon(name: &'static str, device: &Device) -> anyhow::Result<(RunningCommand, Memory)> {
    let mut daemon = device.start(&["daemon"])?;
    daemon.wait_for("daemon_running")?;
    let memory = Memory::new(name, daemon.id(), memory_mib(daemon.id(), "VmRSS:")?);
    Ok((daemon, memory))
}

/// Saves the restored file, which the device can't get anywhere else, and compares it.
fn verify(device: &Device, source: &Source) -> anyhow::Result<()> {
    let target = tempfile::tempdir()?;
    finish(&mut device.start(&["save", "1", "--to", &target.path().to_string_lossy()])?)?;
    source.verify(target.path())
}

/// A running `backup` or `restore`.
struct Job {
    name: &'static str,
    process: OwnedProcess,
    errors: NamedTempFile,
}

impl Job {
    fn start(name: &'static str, mut command: Command) -> anyhow::Result<Self> {
        let errors = NamedTempFile::new()?;
        command.env("SEALPOST_BACKUP_PASSPHRASE", "four plain words");
        command.stderr(errors.reopen()?);
        let process = OwnedProcess::start(name, &mut command)?;
        Ok(Self {
            name,
            process,
            errors,
        })
    }

    fn error_output(&self) -> String {
        fs::read_to_string(self.errors.path()).unwrap_or_default()
    }

    /// A job reports its progress with files only after it has derived its key.
    fn is_moving_data(&self) -> bool {
        self.error_output().contains("file_bytes")
    }

    fn has_succeeded(&mut self) -> anyhow::Result<bool> {
        if self.process.is_running() {
            return Ok(false);
        }
        let status = self.process.wait(RUN_TIMEOUT)?;
        ensure!(status.success(), "{}", self.error_output());
        Ok(true)
    }
}

/// One process's resident memory, in MiB.
struct Memory {
    name: &'static str,
    id: u32,
    idle: f64,
    peak: f64,
    peak_with_data: f64,
}

impl Memory {
    const fn new(name: &'static str, id: u32, idle: f64) -> Self {
        Self {
            name,
            id,
            idle,
            peak: idle,
            peak_with_data: idle,
        }
    }

    /// Changes nothing once the process has exited.
    fn sample(&mut self, is_moving_data: bool) {
        self.peak = memory_mib(self.id, "VmHWM:").unwrap_or(self.peak);
        if is_moving_data && let Ok(resident) = memory_mib(self.id, "VmRSS:") {
            self.peak_with_data = self.peak_with_data.max(resident);
        }
    }
}

/// Waits for the jobs, and prints their memory and that of other `processes`. Returns the largest
/// growth while data moved.
fn watch(mut jobs: Vec<Job>, mut processes: Vec<Memory>) -> anyhow::Result<f64> {
    processes.extend(
        jobs.iter()
            .map(|job| Memory::new(job.name, job.process.id(), 0.0)),
    );
    let (start, mut is_moving_data) = (Instant::now(), false);
    for index in 0..jobs.len() {
        while !jobs[index].has_succeeded()? {
            ensure!(start.elapsed() < RUN_TIMEOUT, "the backup took too long");
            is_moving_data = is_moving_data || jobs.iter().all(Job::is_moving_data);
            for process in &mut processes {
                process.sample(is_moving_data);
            }
            std::thread::sleep(SAMPLE_INTERVAL);
        }
    }
    ensure!(
        is_moving_data,
        "the backup was too brief to measure; raise --large-mib"
    );
    let (seconds, mut growth_max) = (start.elapsed().as_secs_f64(), 0.0_f64);
    for process in processes {
        let growth = process.peak_with_data - process.idle;
        let (name, with_key) = (process.name, process.peak - process.idle);
        say(&format!(
            "  {name:20} {seconds:6.1} s {growth:6.1} MiB growth, {with_key:.1} with Argon2id"
        ));
        growth_max = growth_max.max(growth);
    }
    Ok(growth_max)
}
