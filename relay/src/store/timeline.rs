//! The rule by which a relay tells how old things are, whatever its wall clock does
//! (`docs/relay/clock.md`). The rule reads no clock and does no I/O.
//!
//! Everything that expires is stamped in *relay time*, which starts as Unix time and follows the
//! uptime. Whatever else moves the wall clock forward is time asleep, time off or an error, and
//! these look alike. A step of up to a day is added to relay time. A longer one becomes a *gap*,
//! which ages only what was stored before it, and only after the relay has run for another day.
//!
//! Invariants:
//! - relay time never goes back, and no step adds more than a day to it;
//! - gaps are in the order of time, so those whose grace has ended come first.

use serde::{Deserialize, Serialize};

use super::sql::{Result, Sql, SqlError};
use crate::os::clock::Uptime;

const DAY_MS: u64 = 86_400_000;

/// The longest step that counts at once.
const STEP_MS_MAX: u64 = DAY_MS;

/// For how much uptime a gap doesn't count, so that a wrong clock can be corrected.
const GRACE_MS: u64 = DAY_MS;

/// The two clocks aren't read at the same instant, so a smaller step isn't one yet.
const STEP_MS_MIN: u64 = 1_000;

/// How often a running relay saves its timeline.
pub(crate) const SAVE_INTERVAL_MS: u64 = 300_000;

/// The part of a gap that counts at once, to separate the stamps before it from those after it.
/// Blobs expire in whole seconds.
const MARGIN_MS: u64 = 2_000;

/// Enough gaps for the longest life, which is a wormhole mailbox's 365 days.
const GAPS_MAX: usize = 366;

/// The latest start of relay time, in 2090. A blob's expiry must fit into 32 bits of seconds.
const START_MS_MAX: u64 = 3_800_000_000_000;

/// What a machine's clocks show.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reading {
    pub(crate) wall_ms: u64,
    pub(crate) uptime: Uptime,
}

/// A relay's time and the gaps in it. It is stored as JSON, so its field names must stay.
#[derive(Clone, Debug, Deserialize, Eq, PartialEq, Serialize)]
pub(crate) struct Timeline {
    now_ms: u64,
    /// What the wall clock shows at `now_ms`.
    wall_ms: u64,
    /// The origin and the value of the uptime at `now_ms`.
    uptime: Option<(u64, u64)>,
    /// How far the wall clock has gone back. The step that corrects this is no time.
    behind_ms: u64,
    /// Whether things may have been stamped since this state was saved.
    pub(crate) is_running: bool,
    gaps: Vec<Gap>,
}

#[derive(Clone, Copy, Debug, Deserialize, Eq, PartialEq, Serialize)]
struct Gap {
    /// It ages what has this stamp or an earlier one.
    at_ms: u64,
    length_ms: u64,
    /// The uptime that is left until it counts.
    grace_ms: u64,
}

impl Timeline {
    /// Starts at a Unix time, from which the first reading is a step.
    pub(crate) fn starting_at(wall_ms: u64) -> Self {
        Self {
            now_ms: wall_ms.min(START_MS_MAX),
            wall_ms,
            uptime: None,
            behind_ms: 0,
            is_running: false,
            gaps: Vec::new(),
        }
    }

    /// Moves on to `reading`, and returns whether the wall clock has stepped.
    pub(crate) fn advance(&mut self, Reading { wall_ms, uptime }: Reading) -> bool {
        let before = self.uptime.replace((uptime.origin, uptime.ms));
        let before = before.filter(|(origin, _)| *origin == uptime.origin);
        let elapsed_ms = before.and_then(|(_, ms)| uptime.ms.checked_sub(ms));
        self.run(elapsed_ms.unwrap_or(0));
        let step_ms = wall_ms.abs_diff(self.wall_ms);
        if elapsed_ms.is_some() && step_ms < STEP_MS_MIN {
            return false;
        }
        if wall_ms < self.wall_ms {
            self.step_back(step_ms);
        } else {
            let has_crashed = elapsed_ms.is_none() && self.is_running;
            self.step_forward(step_ms, if has_crashed { SAVE_INTERVAL_MS } else { 0 });
        }
        self.wall_ms = wall_ms;
        true
    }

    /// Takes in what another relay of the cluster has saved since this one last did. That relay
    /// was running, so a gap that it didn't see is an error of this one's clock.
    pub(crate) fn merge(&mut self, other: &Self) {
        self.now_ms = self.now_ms.max(other.now_ms);
        // A clock that is ahead has added its lead at its start, and must not add it at the next.
        let lead_ms = other.wall_ms.saturating_sub(self.wall_ms);
        if lead_ms <= STEP_MS_MAX {
            self.behind_ms = self.behind_ms.max(lead_ms);
        }
        let is_shared = |gap: &Gap| other.gaps.iter().any(|one| one.at_ms == gap.at_ms);
        self.gaps.retain(is_shared);
    }

    pub(crate) const fn now_ms(&self) -> u64 {
        self.now_ms
    }

    /// Returns how much of a life of `life_ms` gaps have taken. Something has expired if relay time
    /// plus this has reached its stamp plus `life_ms`.
    pub(crate) fn gaps_within(&self, life_ms: u64) -> u64 {
        let counted = self.gaps.iter().rev().filter(|gap| gap.grace_ms == 0);
        counted.fold(0, |taken_ms, gap| {
            let left_ms = life_ms.saturating_sub(self.now_ms.saturating_sub(gap.at_ms));
            taken_ms.max(taken_ms.saturating_add(gap.length_ms).min(left_ms))
        })
    }

    /// Converts the end of a life of `life_ms` from relay time to the wall clock's.
    pub(crate) fn on_wall(&self, expiry_ms: u64, life_ms: u64) -> u64 {
        let stamp_ms = expiry_ms.saturating_sub(life_ms);
        let since = self.gaps.iter().filter(|gap| gap.at_ms >= stamp_ms);
        let aged_ms = since.fold(self.now_ms, |sum, gap| sum.saturating_add(gap.length_ms));
        (expiry_ms.saturating_add(self.wall_ms)).saturating_sub(aged_ms)
    }

    fn run(&mut self, elapsed_ms: u64) {
        self.now_ms = self.now_ms.saturating_add(elapsed_ms);
        self.wall_ms = self.wall_ms.saturating_add(elapsed_ms);
        let latest_first = self.gaps.iter_mut().rev();
        for gap in latest_first.take_while(|gap| gap.grace_ms > 0) {
            gap.grace_ms = gap.grace_ms.saturating_sub(elapsed_ms);
        }
    }

    /// Takes back the gaps that don't count yet, the latest first.
    fn step_back(&mut self, mut step_ms: u64) {
        for gap in self.gaps.iter_mut().rev().filter(|gap| gap.grace_ms > 0) {
            let taken_ms = gap.length_ms.min(step_ms);
            (gap.length_ms, step_ms) = (gap.length_ms - taken_ms, step_ms - taken_ms);
        }
        self.gaps.retain(|gap| gap.length_ms > 0);
        self.behind_ms = self.behind_ms.saturating_add(step_ms);
    }

    /// `unsaved_ms` is how far stamps may be ahead of relay time.
    fn step_forward(&mut self, mut step_ms: u64, unsaved_ms: u64) {
        // A much shorter step is time off, as the clock may have been right to go back.
        if step_ms.saturating_add(STEP_MS_MAX) >= self.behind_ms {
            let corrected_ms = step_ms.min(self.behind_ms);
            (self.behind_ms, step_ms) = (self.behind_ms - corrected_ms, step_ms - corrected_ms);
        }
        if step_ms <= STEP_MS_MAX {
            self.now_ms = self.now_ms.saturating_add(step_ms);
            return;
        }
        let margin_ms = unsaved_ms + MARGIN_MS;
        self.now_ms = self.now_ms.saturating_add(margin_ms);
        if self.gaps.len() >= GAPS_MAX {
            self.gaps.remove(0);
        }
        self.gaps.push(Gap {
            at_ms: self.now_ms - 1,
            length_ms: step_ms - margin_ms,
            grace_ms: GRACE_MS,
        });
    }
}

/// Returns a store's relay time as it was last saved, or `wall_ms` if it has none yet.
pub(super) fn stored_now_ms(sql: &dyn Sql, wall_ms: u64) -> Result<u64> {
    Ok(read(sql)?.map_or(wall_ms, |timeline| timeline.now_ms()))
}

pub(crate) fn read(sql: &dyn Sql) -> Result<Option<Timeline>> {
    let state: Option<Vec<u8>> = sql.value("SELECT state FROM timeline", &[])?;
    let timeline = state.map(|state| serde_json::from_slice(&state));
    timeline.transpose().map_err(|_| SqlError::Damaged)
}

#[cfg(test)]
mod tests;
