//! `make bench NAME=year`: what a profile costs after a year of photos and texts, beside the
//! baseline. It fails on a missed goal.
//!
//! Usage: `bench-year CACHE`. The baseline builds a sender's and a recipient's profile with 5,000
//! small photos and 50,000 texts, and two with a tenth of that, once into the folder `CACHE`. Each
//! version then works on its own copy, which this version upgrades at its first start.
//!
//! A figure lasts until the programs are [quiet](usage::wait_until_quiet), so it includes their idle
//! maintenance. CPU time is user and system time, and the median of several rounds. Written bytes
//! are those passed to `write` and its relatives, memory is resident anonymous memory, and syncs are
//! counted under `strace`, in runs of their own. The relay has no limits and isn't measured. Every
//! case checks that its messages and files have arrived or gone.
//!
//! `ONLY` names some of the [`CASES`]. `PHOTOS` (default 5,000) scales every case, and `ROUNDS`
//! defaults to 3. The goals are meant for the full size and optimised programs.

mod cache;
mod commits;
mod content;
mod daemon;
mod growth;
mod history;
mod pair;
mod space;
mod table;
mod usage;

use std::path::PathBuf;

use anyhow::{Context as _, Result, ensure};
use sealpost_tests::fixtures::terminal::{narrator, say};

use self::cache::Cache;
use self::history::History;
use self::pair::Version;
use self::table::{Column, Sample, Size, Table};

/// What a case is run with.
struct Trial<'a> {
    version: Version,
    /// The number of photos in the profile that this size stands for.
    photos: u32,
    rounds: u32,
    cache: &'a Cache,
}

enum Case {
    /// It runs on the cached profiles of both sizes.
    OnHistory(fn(&mut History, &Trial<'_>) -> Result<Vec<Sample>>),
    /// It creates its own profiles, in these sizes.
    Alone(fn(&Trial<'_>) -> Result<Vec<Sample>>, &'static [Size]),
}

const CASES: [(&str, Case); 11] = [
    ("upgrade", Case::OnHistory(History::first_start)),
    ("start", Case::OnHistory(History::start)),
    ("delete-text", Case::OnHistory(History::delete_text)),
    ("expiry", Case::OnHistory(History::expire_text)),
    ("delete-file", Case::OnHistory(History::delete_photo)),
    ("send", Case::OnHistory(History::send)),
    ("groups", Case::Alone(growth::send_among_groups, &Size::ALL)),
    ("memory", Case::Alone(growth::memory, &Size::ALL)),
    ("photo", Case::Alone(commits::photo, &[Size::Full])),
    ("burst", Case::Alone(commits::burst, &[Size::Full])),
    ("space", Case::Alone(space::measure, &[Size::Full])),
];

struct Options {
    cache: Cache,
    only: Vec<String>,
    photos: u32,
    rounds: u32,
}

impl Options {
    fn read() -> Result<Self> {
        let cache = std::env::args_os().nth(1).map(PathBuf::from);
        let variable = |name: &str| std::env::var(name).ok().filter(|text| !text.is_empty());
        let number = |name: &str, default: u32| {
            let number = variable(name).map_or(Some(default), |text| text.parse().ok());
            let number = number.filter(|number| *number > 0);
            number.with_context(|| format!("{name} needs a positive number"))
        };
        let names = CASES.map(|(name, _)| name);
        let only = variable("ONLY").unwrap_or_else(|| names.join(","));
        let options = Self {
            cache: Cache::new(&cache.context("usage: bench-year CACHE")?)?,
            only: only.split(',').map(str::to_owned).collect(),
            photos: number("PHOTOS", 5_000)?,
            rounds: number("ROUNDS", 3)?,
        };
        let is_known = |name: &String| names.contains(&name.as_str());
        ensure!(options.only.iter().all(is_known), "ONLY takes {names:?}");
        ensure!(
            options.photos.is_multiple_of(50) && options.photos >= 10 * options.rounds,
            "PHOTOS needs a multiple of 50 that is at least ten times ROUNDS"
        );
        Ok(options)
    }

    fn trial(&self, column: Column) -> Trial<'_> {
        Trial {
            version: column.version,
            photos: column.size.of(self.photos),
            rounds: self.rounds,
            cache: &self.cache,
        }
    }
}

fn main() -> Result<()> {
    let options = Options::read()?;
    let mut table = Table::default();
    // The figures so far are worth printing even if a case fails.
    let outcome = fill(&mut table, &options);
    say(&format!(
        "\nThe full size stands for {} photos and ten times as many texts.\n\n{table}",
        options.photos
    ));
    outcome?;
    let misses = table.misses();
    ensure!(misses.is_empty(), "missed: {}", misses.join("; "));
    Ok(())
}

fn fill(table: &mut Table, options: &Options) -> Result<()> {
    let is_chosen = |(name, _): &&(&str, Case)| options.only.iter().any(|only| only == name);
    let mut narrate = narrator();
    for column in Column::ALL {
        let trial = options.trial(column);
        let mut history = None;
        for (name, case) in CASES.iter().filter(is_chosen) {
            if matches!(case, Case::Alone(_, sizes) if !sizes.contains(&column.size)) {
                continue;
            }
            narrate(&format!("{column}: {name}"));
            let samples = run(case, &mut history, &trial);
            table.add(
                column,
                samples.with_context(|| format!("{column}: {name}"))?,
            );
        }
    }
    Ok(())
}

/// Runs a case. Those on the cached profiles share one copy, which is kept in `history`.
fn run(case: &Case, history: &mut Option<History>, trial: &Trial<'_>) -> Result<Vec<Sample>> {
    match case {
        Case::OnHistory(measure) => match history {
            Some(history) => measure(history, trial),
            None => measure(history.insert(History::open(trial)?), trial),
        },
        Case::Alone(measure, _) => {
            // Its relay occupies the ports.
            *history = None;
            measure(trial)
        }
    }
}
