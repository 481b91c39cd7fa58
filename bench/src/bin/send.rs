//! Measures how long `sealpost send` takes, with and without a holder, beside the baseline.
//!
//! Usage: `bench-send OLD_PROGRAM`. Each variant has its own group of two on one relay, and the
//! variants take turns. A time runs from starting the process to its exit, which follows the
//! relay's acknowledgement. Two copies of one program can differ by 5 %, so each variant runs
//! from many copies.
//!
//! All programs are release builds with OpenSSL linked in, as in the packages, and keep their keys
//! in a file. Without a holder, most of the time goes to starting the process, initialising
//! OpenSSL, and opening and closing the database.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::device_process::{Device, pair};
use sealpost_tests::fixtures::program::Program;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use sealpost_tests::fixtures::terminal::say;

const COPIES: usize = 40;
const ROUNDS_PER_COPY: usize = 20;
const ROUNDS: usize = COPIES * ROUNDS_PER_COPY;

fn main() -> anyhow::Result<()> {
    let old: PathBuf = std::env::args_os()
        .nth(1)
        .context("usage: bench-send OLD_PROGRAM")?
        .into();
    let (new, relay) = (Program::Client.built()?, RelayProcess::start()?);
    let mut variants = Vec::new();
    for (name, program) in [
        ("baseline", &old),
        ("no holder", &new),
        ("with a holder", &new),
    ] {
        let mut sender = Device::bare("cli")?;
        sender.use_program(program);
        sender.run_well(&["init", "--key-store", "file"])?;
        pair(
            &sender,
            &Device::new("cli", "Reader")?,
            "Bench",
            &relay.address()?,
        )?;
        variants.push((name, program, sender, Vec::new()));
    }
    let mut daemon = variants[2].2.start(&["daemon"])?;
    daemon.wait_for("daemon_running")?;
    for _ in 0..COPIES {
        let folder = tempfile::tempdir()?;
        for (name, program, ..) in &variants {
            std::fs::copy(program, folder.path().join(name))?;
            std::fs::File::open(folder.path().join(name))?.sync_all()?;
        }
        for _ in 0..ROUNDS_PER_COPY {
            for (name, _, sender, times) in &mut variants {
                times.push(send(&folder.path().join(name), sender)?);
            }
        }
    }
    let mut reference = None;
    for (name, _, _, mut times) in variants {
        times.sort_by(f64::total_cmp);
        let (median, p95) = (times[ROUNDS / 2], times[ROUNDS * 95 / 100]);
        let ratio = median / *reference.get_or_insert(median);
        say(&format!(
            "{name:14} median {median:5.1} ms   p95 {p95:5.1} ms   {ratio:.2} of the baseline"
        ));
    }
    Ok(())
}

/// The milliseconds that one `send` takes, without the log that the tests' devices write.
fn send(program: &Path, sender: &Device) -> anyhow::Result<f64> {
    let mut command = Command::new(program);
    command
        .arg("--data-dir")
        .arg(sender.data())
        .args(["--json", "send", "hello"])
        .env("SEALPOST_DISCOVERY", "off");
    let start = Instant::now();
    let output = command.output()?;
    let elapsed = start.elapsed();
    let is_delivered = String::from_utf8_lossy(&output.stdout).contains("\"on_relay\":1");
    ensure!(output.status.success() && is_delivered, "{output:?}");
    Ok(elapsed.as_secs_f64() * 1e3)
}
