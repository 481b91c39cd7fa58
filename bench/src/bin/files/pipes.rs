//! `cat | send --file -` with `save --to - | cat`, beside `send --file PATH` with `save --to DIR`.

use std::fs::File;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, ensure};
use sealpost_bench::group::{Group, RUN_TIMEOUT, finish};
use sealpost_bench::source::Source;
use sealpost_bench::timing::{median, timed};
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::terminal::say;

use crate::times;

const RATIO_MAX: f64 = 2.0;

/// Returns the goals that were missed.
pub(crate) fn measure(source: &Source, rounds: u64) -> anyhow::Result<Vec<&'static str>> {
    let mut misses = Vec::new();
    for (has_daemons, setting) in [(false, "without daemons"), (true, "with daemons")] {
        let (mut paths, mut pipes) = (Vec::new(), Vec::new());
        for _ in 0..rounds {
            paths.push(run(source, has_daemons, by_path)?);
            pipes.push(run(source, has_daemons, by_pipe)?);
        }
        for (name, seconds) in [("paths", &paths), ("pipes", &pipes)] {
            let name = format!("{name} {setting}");
            say(&format!("  {name:32} {}", times(seconds, source.bytes)));
        }
        let ratio = median(&pipes) / median(&paths);
        say(&format!(
            "  Pipes take {ratio:.2} times as long (limit {RATIO_MAX}, aim 1.2)"
        ));
        misses.extend((ratio > RATIO_MAX).then_some("pipes took over twice as long as paths"));
    }
    Ok(misses)
}

fn run(
    source: &Source,
    has_daemons: bool,
    transfer: fn(&Group, &Source, &Path) -> anyhow::Result<()>,
) -> anyhow::Result<f64> {
    let (group, target) = (Group::new(1)?, tempfile::tempdir()?);
    let mut daemons = Vec::new();
    if has_daemons {
        for device in [&group.sender, &group.recipients[0]] {
            let mut daemon = device.start(&["daemon"])?;
            daemon.wait_for("daemon_running")?;
            daemons.push(daemon);
        }
    }
    let seconds = timed(|| transfer(&group, source, target.path()))?;
    source.verify(target.path())?;
    Ok(seconds)
}

fn by_path(group: &Group, source: &Source, target: &Path) -> anyhow::Result<()> {
    let wait = RUN_TIMEOUT.as_secs().to_string();
    let save = ["save", "--to", &target.to_string_lossy(), "--wait", &wait];
    let mut commands = [group.send(source)?, group.recipients[0].start(&save)?];
    commands.iter_mut().try_for_each(finish)
}

fn by_pipe(group: &Group, source: &Source, target: &Path) -> anyhow::Result<()> {
    let wait = RUN_TIMEOUT.as_secs().to_string();
    let send = ["send", "--file", "-", "--name", Source::NAME];
    let mut send = group.sender.command(&send);
    let mut save = group.recipients[0].command(&["save", "--to", "-", "--wait", &wait]);
    let output = File::create(target.join(Source::NAME))?;
    let log = target.join("log");
    let errors = File::create(&log)?;
    send.stdout(Stdio::null()).stderr(errors.try_clone()?);
    let sending = pipeline(Command::new("cat").arg(&source.path), &mut send)?;
    // It holds the pipe's reading end, so `cat` wouldn't notice if the sender failed.
    drop(send);
    let saving = pipeline(save.stderr(errors), Command::new("cat").stdout(output))?;
    for mut process in sending.into_iter().chain(saving) {
        let status = process.wait(RUN_TIMEOUT)?;
        ensure!(status.success(), "{}", std::fs::read_to_string(&log)?);
    }
    Ok(())
}

/// Starts `writer | reader`.
fn pipeline(writer: &mut Command, reader: &mut Command) -> anyhow::Result<[OwnedProcess; 2]> {
    let mut writer = OwnedProcess::start("a pipe's writer", writer.stdout(Stdio::piped()))?;
    let pipe = writer.child().stdout.take().context("there is no pipe")?;
    let reader = OwnedProcess::start("a pipe's reader", reader.stdin(pipe))?;
    Ok([writer, reader])
}
