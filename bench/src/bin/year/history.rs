//! The cases that run on a copy of the cached profiles.
//!
//! Every round starts new daemons, so that it finds no warm cache and no postponed maintenance.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use sealpost_engine::clock::{Clock as _, SystemClock};
use serde_json::json;

use crate::Trial;
use crate::cache::Contents;
use crate::daemon::{Daemons, position};
use crate::pair::Pair;
use crate::table::{Goal, Sample};
use crate::usage::{Usage, command_cpu_ms, wait_until_quiet};

/// Long enough for the daemons to become quiet between a text's arrival and its expiry.
const TIMER_SECONDS: u32 = 30;

/// A command is over so soon that each round runs it several times.
pub(crate) const COMMANDS_PER_ROUND: u32 = 5;

/// A copy of the cached profiles that has had its first start.
pub(crate) struct History {
    pair: Pair,
    contents: [Contents; 2],
    first_start_time: [Duration; 2],
    first_start_usage: [Usage; 2],
}

impl History {
    pub(crate) fn open(trial: &Trial<'_>) -> Result<Self> {
        let pair = trial.cache.pair(trial.photos, trial.version)?;
        let daemons = Daemons::start(&pair)?;
        let history = Self {
            pair,
            first_start_time: daemons.both().map(|daemon| daemon.start_time),
            first_start_usage: Usage::when_quiet(daemons.ids())?,
            contents: [
                Contents::check(&daemons.sender.api, trial.photos)?,
                Contents::check(&daemons.recipient.api, trial.photos)?,
            ],
        };
        daemons.stop()?;
        Ok(history)
    }

    /// Reports the first start, at which this version upgrades the profiles.
    pub(crate) fn first_start(&mut self, _: &Trial<'_>) -> Result<Vec<Sample>> {
        let seconds = self.first_start_time.map(|time| time.as_secs_f64());
        let cpu = self.first_start_usage.map(|usage| usage.cpu_ms);
        let written = self.first_start_usage.map(|usage| usage.written_kib);
        let samples = [
            Sample::each("first start: s until it serves", Goal::None, seconds),
            Sample::each("first start: CPU ms", Goal::None, cpu),
            Sample::each("first start: KiB written", Goal::None, written),
        ];
        Ok(samples.into_iter().flatten().collect())
    }

    pub(crate) fn start(&mut self, trial: &Trial<'_>) -> Result<Vec<Sample>> {
        let mut samples = Vec::new();
        for _ in 0..trial.rounds {
            let daemons = Daemons::start(&self.pair)?;
            let cpu = Usage::when_quiet(daemons.ids())?.map(|usage| usage.cpu_ms);
            let memory = daemons.memory_kib()?.map(|kib| kib / 1_024.0);
            samples.extend(Sample::each("start: CPU ms", Goal::Flat, cpu));
            samples.extend(Sample::each("start: MiB of memory", Goal::Flat, memory));
            daemons.stop()?;
        }
        Ok(samples)
    }

    pub(crate) fn delete_text(&mut self, _: &Trial<'_>) -> Result<Vec<Sample>> {
        let usage = self.delete(|contents| &mut contents.texts)?;
        let written = usage.map(|usage| usage.written_kib);
        Ok(Sample::each("delete a text: KiB written", Goal::Flat, written).into())
    }

    pub(crate) fn delete_photo(&mut self, trial: &Trial<'_>) -> Result<Vec<Sample>> {
        let mut samples = Vec::new();
        for _ in 0..trial.rounds {
            let usage = self.delete(|contents| &mut contents.photos)?;
            let cpu = usage.map(|usage| usage.cpu_ms);
            samples.extend(Sample::each("delete a photo: CPU ms", Goal::Flat, cpu));
        }
        Ok(samples)
    }

    pub(crate) fn expire_text(&mut self, _: &Trial<'_>) -> Result<Vec<Sample>> {
        let daemons = Daemons::start(&self.pair)?;
        let (sender, text) = (&daemons.sender.api, "This text disappears");
        sender.call("set_timer", json!({ "seconds": TIMER_SECONDS }))?;
        sender.send_text(text)?;
        let (mut positions, mut expiries_ms) = (Vec::new(), Vec::new());
        for daemon in daemons.both() {
            let message = daemon.api.wait_for_text(text, 1)?;
            positions.push(position(&message)?);
            expiries_ms.push(message["disappearsAtMs"].as_u64().context("no timer")?);
        }
        wait_until_quiet(daemons.ids())?;
        let usage = Usage::during(daemons.ids(), || {
            let is_early = expiries_ms.iter().all(|ms| *ms > SystemClock.now_ms());
            ensure!(is_early, "the text expired before the daemons were quiet");
            for expiry_ms in expiries_ms {
                let left_ms = expiry_ms.saturating_sub(SystemClock.now_ms());
                std::thread::sleep(Duration::from_millis(left_ms));
            }
            Ok(())
        })?;
        let written = erased(&daemons, &positions, usage)?.map(|usage| usage.written_kib);
        sender.call("set_timer", json!({}))?;
        wait_until_quiet(daemons.ids())?;
        daemons.stop()?;
        Ok(Sample::each("a text expires: KiB written", Goal::Flat, written).into())
    }

    /// Runs `send` while no other program holds the profile.
    pub(crate) fn send(&mut self, trial: &Trial<'_>) -> Result<Vec<Sample>> {
        let count = trial.rounds * COMMANDS_PER_ROUND;
        let texts = Vec::from_iter((0..count).map(|number| format!("Command {number}")));
        let mut samples = Vec::new();
        for text in &texts {
            let cpu = command_cpu_ms(&self.pair.sender, &["send", text])?;
            samples.push(Sample::new("send: CPU ms", Goal::Flat, cpu));
        }
        let daemons = Daemons::start(&self.pair)?;
        for text in &texts {
            daemons.recipient.api.wait_for_text(text, count)?;
        }
        daemons.stop()?;
        Ok(samples)
    }

    /// Each device deletes its own copy of the middle one among the messages that `kind` selects.
    fn delete(&mut self, kind: fn(&mut Contents) -> &mut Vec<u64>) -> Result<[Usage; 2]> {
        let positions = self.contents.each_mut().map(kind);
        let positions = positions.map(|all| all.remove(all.len() / 2));
        let daemons = Daemons::start_quiet(&self.pair)?;
        let usage = Usage::during(daemons.ids(), || {
            for (daemon, position) in daemons.both().into_iter().zip(positions) {
                let params = json!({ "position": position });
                daemon.api.call("delete_message", params)?;
            }
            Ok(())
        })?;
        let usage = erased(&daemons, &positions, usage)?;
        daemons.stop()?;
        Ok(usage)
    }
}

/// Returns `usage` if each device has lost its message and has written to its database. The API
/// alone wouldn't show that, because it hides an expired message that is still stored.
fn erased(daemons: &Daemons, positions: &[u64], usage: [Usage; 2]) -> Result<[Usage; 2]> {
    for ((daemon, position), usage) in daemons.both().into_iter().zip(positions).zip(usage) {
        let is_erased = !daemon.api.has_message(*position)? && usage.written_kib >= 4.0;
        ensure!(is_erased, "a message wasn't erased");
    }
    Ok(usage)
}
