//! Decides when one channel notifies one phone. It does no I/O and knows only positions.
//!
//! Invariants:
//! - A message raises no notification before its grace period ends, or once the phone has seen it.
//! - A group has at most one accepted notification in `INTERVAL_MS`.
//! - Nothing is due during a pause that the service asked for.
//! - Retries and memory are bounded.

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;

use sealpost_engine::net::Posted;
use sealpost_protocol::link::feed::PushOutcome;

/// How long an open page or the window has to report that it shows a message.
const GRACE_MS: u64 = 5_000;

/// The shortest time between two notifications about one group.
const INTERVAL_MS: u64 = 60_000;

/// The delay before each retry.
const RETRY_DELAYS_MS: [u64; 3] = [10_000, 60_000, 300_000];

/// The pause after a 429 without `Retry-After`.
const PAUSE_MS: u64 = 60_000;

/// The most batches that wait in a group. Further messages join the newest one.
const BATCHES_MAX: usize = 64;

#[derive(Default)]
pub(super) struct Schedule {
    groups: BTreeMap<String, Group>,
    paused_until_ms: u64,
    /// The latest reading of the system's clock.
    clock_ms: u64,
    /// The sum of the clock's forward steps. All deadlines use it, so that setting the clock back
    /// postpones nothing.
    elapsed_ms: u64,
}

#[derive(Default)]
struct Group {
    /// The position up to which messages need no notification.
    handled: u64,
    waiting: VecDeque<Batch>,
    not_before_ms: u64,
    retries: usize,
}

/// Messages that were stored together.
struct Batch {
    positions: RangeInclusive<u64>,
    due_at_ms: u64,
}

/// A notification that is due. It stays due until it is reported as skipped or posted.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Due {
    pub(super) group: String,
    /// All waiting messages, so that a burst is one notification.
    pub(super) positions: RangeInclusive<u64>,
    /// The newest position whose grace period is over.
    pub(super) overdue: u64,
}

impl Schedule {
    pub(super) fn handle_stored(
        &mut self,
        group: &str,
        positions: RangeInclusive<u64>,
        now_ms: u64,
    ) {
        let due_at_ms = self.advance(now_ms) + GRACE_MS;
        let group = self.group(group);
        if *positions.end() <= group.handled {
            return;
        }
        let is_full = group.waiting.len() >= BATCHES_MAX;
        match group.waiting.back_mut().filter(|_| is_full) {
            Some(newest) => newest.positions = *newest.positions.start()..=*positions.end(),
            None => group.waiting.push_back(Batch {
                positions,
                due_at_ms,
            }),
        }
    }

    /// Handles that the phone's open page or the window has shown the messages up to `position`.
    pub(super) fn handle_seen(&mut self, group: &str, position: u64) {
        self.group(group).finish(position);
    }

    /// Forgets a deleted group, whose id and positions another one may reuse.
    pub(super) fn handle_deleted(&mut self, group: &str) {
        self.groups.remove(group);
    }

    /// Handles that none of the overdue messages calls for a notification.
    pub(super) fn handle_skipped(&mut self, due: &Due) {
        if let Some(group) = self.groups.get_mut(&due.group) {
            group.finish(due.overdue);
        }
    }

    /// Handles the result of a notification, or of a test if `due` is `None`.
    pub(super) fn handle_posted(&mut self, due: Option<&Due>, posted: Posted, now_ms: u64) {
        let elapsed_ms = self.advance(now_ms);
        let is_limited = posted.outcome == PushOutcome::RateLimited;
        let is_transient = is_limited || posted.outcome == PushOutcome::Unreachable;
        let pause_ms = posted.retry_after_ms.or(is_limited.then_some(PAUSE_MS));
        if let Some(pause_ms) = pause_ms.filter(|_| is_transient) {
            self.paused_until_ms = self.paused_until_ms.max(elapsed_ms + pause_ms);
        }
        let Some(due) = due else { return };
        let Some(group) = self.groups.get_mut(&due.group) else {
            return;
        };
        if let Some(delay_ms) = RETRY_DELAYS_MS.get(group.retries).filter(|_| is_transient) {
            (group.retries, group.not_before_ms) = (group.retries + 1, elapsed_ms + delay_ms);
        } else {
            (group.retries, group.not_before_ms) = (0, elapsed_ms + INTERVAL_MS);
            group.finish(*due.positions.end());
        }
    }

    /// Returns the notification that has been due for longest.
    pub(super) fn poll(&mut self, now_ms: u64) -> Option<Due> {
        if self.timeout_ms(now_ms)? > 0 {
            return None;
        }
        let (_, id) = self.earliest()?;
        let Group {
            waiting, handled, ..
        } = self.groups.get(id)?;
        let first = (handled + 1).max(*waiting.front()?.positions.start());
        let overdue = waiting
            .iter()
            .rfind(|batch| batch.due_at_ms <= self.elapsed_ms)?;
        Some(Due {
            group: id.clone(),
            positions: first..=*waiting.back()?.positions.end(),
            overdue: *overdue.positions.end(),
        })
    }

    /// Returns the time until a notification is due, or `None` if nothing waits.
    pub(super) fn timeout_ms(&mut self, now_ms: u64) -> Option<u64> {
        let elapsed_ms = self.advance(now_ms);
        let (due_at_ms, _) = self.earliest()?;
        Some(
            due_at_ms
                .max(self.paused_until_ms)
                .saturating_sub(elapsed_ms),
        )
    }

    pub(super) fn is_paused(&mut self, now_ms: u64) -> bool {
        self.advance(now_ms) < self.paused_until_ms
    }

    fn earliest(&self) -> Option<(u64, &String)> {
        let deadlines = self.groups.iter().filter_map(|(id, group)| {
            Some((
                group.waiting.front()?.due_at_ms.max(group.not_before_ms),
                id,
            ))
        });
        deadlines.min()
    }

    fn advance(&mut self, now_ms: u64) -> u64 {
        self.elapsed_ms += now_ms.saturating_sub(self.clock_ms);
        self.clock_ms = now_ms;
        self.elapsed_ms
    }

    fn group(&mut self, id: &str) -> &mut Group {
        self.groups.entry(id.to_owned()).or_default()
    }
}

impl Group {
    fn finish(&mut self, position: u64) {
        self.handled = self.handled.max(position);
        self.waiting
            .retain(|batch| *batch.positions.end() > position);
        if self.waiting.is_empty() && self.retries > 0 {
            (self.retries, self.not_before_ms) = (0, 0);
        }
    }
}

#[cfg(test)]
mod tests;
