//! `make bench NAME=files`: files from one command line to another through a relay on loopback,
//! beside the baseline, and beside croc and magic-wormhole through their own relays.
//!
//! A time runs from starting the sender until sender and recipients have exited. Relays run and
//! devices are paired beforehand; the source is in the page cache, and the disk is synced before
//! each run. Only Sealpost and the baseline sync what they write. The variants take turns, every
//! result is verified by SHA-256, and each peer is represented by its fastest variant.
//!
//! `scripts/bench-files` provides the peers and a network with nothing but loopback.

mod backup;
mod by_code;
mod large;
mod peers;
mod pipes;

use std::path::PathBuf;

use anyhow::{Context as _, bail, ensure};
use peers::{Peers, Route};
use sealpost_bench::delay;
use sealpost_bench::group::{Build, Group, Setup};
use sealpost_bench::source::Source;
use sealpost_bench::timing::{median, summary};
use sealpost_tests::fixtures::terminal::say;

const MIB: u64 = 1 << 20;

/// A variant that is this many times slower than its tool's best isn't repeated.
const HOPELESS: f64 = 2.0;

/// How many times as long as the baseline a transfer may take.
const RELEASE_RATIO_MAX: f64 = 1.1;

const CASES: [&str; 9] = [
    "file",
    "folder",
    "group",
    "pipes",
    "latency",
    "large",
    "backup",
    "code",
    "code-large",
];

/// croc's variants for a single file.
const CROC_FILE_FLAGS: &[&[&str]] = &[&[], &["--hash=imohash"], &["--hash=imohash", "--no-multi"]];

struct Options {
    only: Vec<String>,
    rounds: u64,
    file_mib: u64,
    folder_files: u64,
    large_mib: u64,
}

fn options() -> anyhow::Result<Options> {
    let mut options = Options {
        only: CASES.map(str::to_owned).into(),
        rounds: 5,
        file_mib: 512,
        folder_files: 10_000,
        large_mib: 4_096,
    };
    let mut words = std::env::args().skip(1);
    while let Some(word) = words.next() {
        let value = words.next().context("an option needs a value")?;
        let number = || value.parse().ok().filter(|number| *number > 0);
        let number = || number().with_context(|| format!("{word} needs a positive number"));
        match word.as_str() {
            "--only" => options.only = value.split(',').map(str::to_owned).collect(),
            "--rounds" => options.rounds = number()?,
            "--file-mib" => options.file_mib = number()?,
            "--folder-files" => options.folder_files = number()?,
            "--large-mib" => options.large_mib = number()?,
            _ => bail!("there is no option {word}"),
        }
    }
    let is_known = |case: &String| CASES.contains(&case.as_str());
    ensure!(options.only.iter().all(is_known), "the cases are {CASES:?}");
    Ok(options)
}

/// One way to move a source into a folder.
struct Variant {
    tool: Tool,
    flags: &'static [&'static str],
    seconds: Vec<f64>,
    is_dropped: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Tool {
    Sealpost,
    Release,
    Croc,
    Wormhole,
    SyncedCopies,
}

impl Variant {
    fn name(&self) -> String {
        let tool = match self.tool {
            Tool::Sealpost => "sealpost",
            Tool::Release => "baseline",
            Tool::Croc => "croc",
            Tool::Wormhole => "wormhole",
            Tool::SyncedCopies => "two synced copies",
        };
        [&[tool], self.flags].concat().join(" ")
    }

    fn run(&self, peers: &Peers, source: &Source, is_delayed: bool) -> anyhow::Result<f64> {
        let setup = Setup {
            build: match self.tool {
                Tool::Release => Build::Release,
                _ => Build::Current,
            },
            is_delayed,
            ..Setup::default()
        };
        let target = tempfile::tempdir()?;
        let seconds = match self.tool {
            Tool::Sealpost | Tool::Release => {
                Group::with(1, setup)?.transfer(source, &[target.path()])
            }
            Tool::Croc => peers.croc(self.flags, is_delayed, source, target.path()),
            Tool::Wormhole => peers.wormhole(Route::Relayed, source, target.path()),
            Tool::SyncedCopies => peers::synced_copies(source, target.path()),
        }?;
        source.verify(target.path())?;
        Ok(seconds)
    }
}

fn main() -> anyhow::Result<()> {
    let (options, peers) = (options()?, Peers::start()?);
    let mut misses = Vec::new();
    let (file_mib, rounds) = (options.file_mib, options.rounds);
    for case in &options.only {
        let folder = tempfile::tempdir()?;
        let file = |mib| Source::file(folder.path(), mib * MIB);
        match case.as_str() {
            "file" => {
                say(&format!("\nOne file of {file_mib} MiB"));
                let source = file(file_mib)?;
                let (ratio, miss) = compare(&peers, &source, CROC_FILE_FLAGS, false, rounds)?;
                misses.extend(miss);
                say(&format!(
                    "  Sealpost is {ratio:.2} times as fast as the faster peer (floor 1, aim 1.5)"
                ));
                misses.extend((ratio < 1.0).then_some("slower than a peer"));
            }
            "folder" => {
                say(&format!("\n{} files of 4 KiB", options.folder_files));
                let source = Source::folder(folder.path(), options.folder_files)?;
                let (ratio, miss) = compare(&peers, &source, &[&["--zip"], &[]], false, rounds)?;
                misses.extend(miss);
                say(&format!(
                    "  Sealpost is {ratio:.2} times as fast as the faster peer (aim 3)"
                ));
            }
            "group" => {
                say(&format!("\nOne file of {file_mib} MiB to five recipients"));
                misses.extend(five_recipients(&file(file_mib)?, rounds)?);
            }
            "pipes" => {
                say(&format!("\nOne file of {file_mib} MiB through pipes"));
                misses.extend(pipes::measure(&file(file_mib)?, rounds)?);
            }
            "latency" => {
                let (source, round_trip) = (file(file_mib)?, delay::ROUND_TRIP);
                say(&format!(
                    "\nOne file of {file_mib} MiB with a round trip of {round_trip:?} to the relay"
                ));
                let (ratio, miss) = compare(&peers, &source, CROC_FILE_FLAGS, true, rounds)?;
                misses.extend(miss);
                say(&format!(
                    "  Sealpost is {ratio:.2} times as fast as croc (aim 1)"
                ));
            }
            "backup" => misses.extend(backup::measure(&file(options.large_mib)?)?),
            "code" => misses.extend(by_code::compare(&peers, &file(file_mib)?, rounds)?),
            "code-large" => misses.extend(by_code::measure_memory(&file(options.large_mib)?)?),
            _ => {
                say(&format!(
                    "\nTexts and memory during a file of {} MiB",
                    options.large_mib
                ));
                misses.extend(large::measure(&file(options.large_mib)?)?);
            }
        }
    }
    ensure!(misses.is_empty(), "missed: {}", misses.join(", "));
    Ok(())
}

/// Prints each variant's times, and returns the faster peer's median divided by Sealpost's, and
/// the result of [`compare_with_release`]. With a delay, croc is the only peer.
fn compare(
    peers: &Peers,
    source: &Source,
    croc_flags: &[&'static [&'static str]],
    is_delayed: bool,
    rounds: u64,
) -> anyhow::Result<(f64, Option<&'static str>)> {
    let mut variants = vec![(Tool::Sealpost, &[][..]), (Tool::Release, &[][..])];
    variants.extend(croc_flags.iter().map(|flags| (Tool::Croc, *flags)));
    if !is_delayed {
        variants.extend([(Tool::Wormhole, &[][..]), (Tool::SyncedCopies, &[])]);
    }
    let variants = variants.into_iter().map(|(tool, flags)| Variant {
        tool,
        flags,
        seconds: Vec::new(),
        is_dropped: false,
    });
    let mut variants: Vec<_> = variants.collect();
    for round in 0..rounds as usize {
        for turn in 0..variants.len() {
            let index = (turn + round) % variants.len();
            let best = best_of(&variants, variants[index].tool);
            let variant = &mut variants[index];
            variant.is_dropped |= round > 0 && median(&variant.seconds) > HOPELESS * best;
            if variant.is_dropped {
                continue;
            }
            match variant.run(peers, source, is_delayed) {
                Ok(seconds) => variant.seconds.push(seconds),
                Err(error) if matches!(variant.tool, Tool::Sealpost | Tool::Release) => {
                    return Err(error);
                }
                Err(error) => say(&format!("  {} failed: {error:#}", variant.name())),
            }
        }
    }
    let own = best_of(&variants, Tool::Sealpost);
    for variant in &variants {
        let ratio = median(&variant.seconds) / own;
        let times = times(&variant.seconds, source.bytes);
        say(&format!(
            "  {:32} {times}  {ratio:5.2} × Sealpost's time",
            variant.name()
        ));
    }
    let [croc, wormhole] = [Tool::Croc, Tool::Wormhole].map(|tool| best_of(&variants, tool));
    let have_finished = croc.is_finite() && (is_delayed || wormhole.is_finite());
    ensure!(have_finished, "a peer never finished");
    let miss = compare_with_release(own, best_of(&variants, Tool::Release));
    Ok((croc.min(wormhole) / own, miss))
}

/// Prints the ratio of two times, and returns the goal if it was missed.
fn compare_with_release(own: f64, release: f64) -> Option<&'static str> {
    let ratio = own / release;
    say(&format!(
        "  Sealpost takes {ratio:.2} times as long as the baseline (limit {RELEASE_RATIO_MAX})"
    ));
    (ratio > RELEASE_RATIO_MAX).then_some("over 10 % slower than the baseline")
}

fn five_recipients(source: &Source, rounds: u64) -> anyhow::Result<Vec<&'static str>> {
    let (mut own, mut release, mut uploaded) = (Vec::new(), Vec::new(), 0);
    for _ in 0..rounds {
        for (build, seconds) in [(Build::Current, &mut own), (Build::Release, &mut release)] {
            let setup = Setup {
                build,
                ..Setup::default()
            };
            let (group, folder) = (Group::with(5, setup)?, tempfile::tempdir()?);
            let targets = ["1", "2", "3", "4", "5"].map(|name| folder.path().join(name));
            seconds.push(group.transfer(source, &targets.each_ref().map(PathBuf::as_path))?);
            targets
                .iter()
                .try_for_each(|target| source.verify(target))?;
            if build == Build::Current {
                uploaded = group.uploaded_bytes()?.max(uploaded);
            }
        }
    }
    for (name, seconds) in [("sealpost", &own), ("baseline", &release)] {
        say(&format!("  {name:32} {}", times(seconds, 5 * source.bytes)));
    }
    let ratio = uploaded as f64 / source.bytes as f64;
    say(&format!(
        "  The sender uploaded {ratio:.3} times the file's size, padding included"
    ));
    let misses = [
        (ratio > 1.05).then_some("uploaded more than once"),
        compare_with_release(median(&own), median(&release)),
    ];
    Ok(misses.into_iter().flatten().collect())
}

fn best_of(variants: &[Variant], tool: Tool) -> f64 {
    let own = variants.iter().filter(|variant| variant.tool == tool);
    own.map(|variant| median(&variant.seconds))
        .fold(f64::INFINITY, f64::min)
}

fn times(seconds: &[f64], bytes: u64) -> String {
    let speed = bytes as f64 / MIB as f64 / median(seconds);
    format!("{} {speed:5.0} MiB/s", summary(seconds))
}
