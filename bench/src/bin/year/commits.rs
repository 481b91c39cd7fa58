//! How well work shares its commits: a photo that arrives alone, and a burst of texts.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use sealpost_bench::syncs;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};

use crate::Trial;
use crate::content::{SMALL_WIDTH, text, write_photos};
use crate::daemon::Daemons;
use crate::pair::Pair;
use crate::space::file_sizes;
use crate::table::{Goal, Sample};
use crate::usage::{Usage, wait_until_quiet};

const PHOTO_SYNCS: Goal = Goal::AtMost(12.0);
const TEXT_SYNCS: Goal = Goal::AtMost(1.0);
const TEXT_CPU: Goal = Goal::ShareOfRelease(0.5);

/// What one small photo costs a quiet recipient that saves it automatically.
pub(crate) fn photo(trial: &Trial<'_>) -> Result<Vec<Sample>> {
    let (mut pair, folder) = (Pair::new(trial.version)?, tempfile::tempdir()?);
    let saved = folder.path().join("saved");
    pair.save_to(&saved)?;
    let trace = Trace::attach(&mut pair.recipient);
    let daemons = Daemons::start(&pair)?;
    let totals_after = |number: u32| -> Result<[f64; 2]> {
        let photo = write_photos(folder.path(), number..number + 1, SMALL_WIDTH)?;
        daemons.move_photos(&photo, &saved)?;
        wait_until_quiet(daemons.ids())?;
        let files = file_sizes(&pair.recipient.data())?.len();
        Ok([trace.syncs()?, files as f64])
    };
    // The first photo also creates what all of them share.
    let (mut before, mut samples) = (totals_after(0)?, Vec::new());
    for number in 1..=trial.rounds {
        let after = totals_after(number)?;
        let [syncs, files] = [0, 1].map(|index| after[index] - before[index]);
        samples.extend([
            Sample::new("a photo arrives: syncs", PHOTO_SYNCS, syncs),
            Sample::new("a photo arrives: files left", Goal::None, files),
        ]);
        before = after;
    }
    Ok(samples)
}

/// What a text costs both devices together in a burst, which has 2,000 texts at the full size.
pub(crate) fn burst(trial: &Trial<'_>) -> Result<Vec<Sample>> {
    let count = trial.photos / 5 * 2;
    let per_text = |values: [f64; 2]| (values[0] + values[1]) / f64::from(count);
    let mut samples = Vec::new();
    for _ in 0..trial.rounds {
        let pair = Pair::new(trial.version)?;
        let usage = Tails::start(&pair)?.burst(count)?;
        let cpu = per_text(usage.map(|usage| usage.cpu_ms));
        let written = per_text(usage.map(|usage| usage.written_kib));
        samples.extend([
            Sample::new("a text in a burst: CPU ms", TEXT_CPU, cpu),
            Sample::new("a text in a burst: KiB written", Goal::None, written),
        ]);
    }

    let mut pair = Pair::new(trial.version)?;
    let traces = [&mut pair.sender, &mut pair.recipient].map(Trace::attach);
    let mut tails = Tails::start(&pair)?;
    let before = [traces[0].syncs()?, traces[1].syncs()?];
    tails.burst(count)?;
    let syncs = per_text([
        traces[0].syncs()? - before[0],
        traces[1].syncs()? - before[1],
    ]);
    samples.push(Sample::new("a text in a burst: syncs", TEXT_SYNCS, syncs));
    Ok(samples)
}

/// The sender's `tail --stdin` and the recipient's `tail`, which hold their profiles.
struct Tails {
    sending: RunningCommand,
    receiving: RunningCommand,
}

impl Tails {
    /// Starts both, and waits until they have exchanged a text and are quiet.
    fn start(pair: &Pair) -> Result<Self> {
        let mut tails = Self {
            sending: pair.sender.start(&["tail", "--stdin"])?,
            receiving: pair.recipient.start(&["tail"])?,
        };
        tails.burst(1)?;
        Ok(tails)
    }

    fn burst(&mut self, count: u32) -> Result<[Usage; 2]> {
        let texts = Vec::from_iter((0..count).map(text));
        Usage::during([self.sending.id(), self.receiving.id()], || {
            self.sending.type_line(&texts.join("\n"))?;
            for text in &texts {
                let message = self.receiving.wait_for("message")?;
                ensure!(message["text"] == *text, "texts are lost or out of order");
            }
            Ok(())
        })
    }
}

/// The syncs of a device's next command.
struct Trace(PathBuf);

impl Trace {
    fn attach(device: &mut Device) -> Self {
        let path = device.folder().join("trace");
        let mut options = syncs::strace_options(&path);
        // The command keeps the process id that it was started with.
        options.push("--daemonize".into());
        device.run_under("strace", options);
        Self(path)
    }

    fn syncs(&self) -> Result<f64> {
        let count = syncs::count(&self.0);
        ensure!(count > 0, "strace has seen no sync");
        Ok(count as f64)
    }
}
