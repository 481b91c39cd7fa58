//! Decides when one channel notifies one phone. It does no I/O and knows only positions.
//!
//! Invariants:
//! - A message raises no notification before its grace period ends, or once the phone has seen it.
//! - A group has at most one accepted notification in `INTERVAL_MS`.
//! - Until the phone looks, each accepted notification doubles the pause before the next, in any
//!   group. Only a group's first one is exempt, so that a busy group doesn't hide a quiet one.
//! - Nothing is due during a pause that the service asked for, or that follows its refusal.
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

/// The pause after a 429 without `Retry-After`, and the first pause of a backoff.
const PAUSE_MS: u64 = 60_000;

/// The longest pause of a backoff.
const BACKOFF_MAX_MS: u64 = 60 * 60_000;

/// After this many unopened notifications, a group's first one waits too. With [`BACKOFF_MAX_MS`],
/// that allows 36 a day, of the 250 that ntfy.sh takes from one address.
const UNOPENED_MAX: u32 = 12;

/// The most batches that wait in a group. Further messages join the newest one.
const BATCHES_MAX: usize = 64;

#[derive(Default)]
pub(super) struct Schedule {
    groups: BTreeMap<String, Group>,
    paused_until_ms: u64,
    /// Counts the accepted notifications since the phone last looked.
    unopened: Backoff,
    /// Counts the refused notifications since the service last accepted a request.
    refused: Backoff,
    /// The latest reading of the system's clock.
    clock_ms: u64,
    /// The sum of the clock's forward steps. All deadlines use it, so that setting the clock back
    /// postpones nothing.
    elapsed_ms: u64,
}

/// A pause that doubles with each event.
#[derive(Default)]
struct Backoff {
    count: u32,
    until_ms: u64,
}

#[derive(Default)]
struct Group {
    /// The position up to which messages need no notification.
    handled: u64,
    waiting: VecDeque<Batch>,
    not_before_ms: u64,
    retries: usize,
    /// Whether the phone has had a notification about it since it last looked.
    is_notified: bool,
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
    /// Continues after a restart. The first notification doesn't wait, because no time is stored.
    pub(super) fn with_unopened(count: u32) -> Self {
        Self {
            unopened: Backoff { count, until_ms: 0 },
            ..Self::default()
        }
    }

    /// How many notifications the phone hasn't looked at, as far as that matters.
    pub(super) fn unopened(&self) -> u32 {
        self.unopened.count.min(UNOPENED_MAX)
    }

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

    /// Handles that the phone's open page has shown the messages up to `position`.
    pub(super) fn handle_seen(&mut self, group: &str, position: u64) {
        self.group(group).finish(position);
    }

    /// Handles that the phone's page is on its screen.
    pub(super) fn handle_looked(&mut self, now_ms: u64) {
        if std::mem::take(&mut self.unopened).count == 0 {
            return;
        }
        // The page reports one group at a time, so what was held back gets a new grace period.
        let not_before_ms = self.advance(now_ms) + GRACE_MS;
        for group in self.groups.values_mut() {
            group.not_before_ms = group.not_before_ms.max(not_before_ms);
            group.is_notified = false;
        }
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
        let is_accepted = posted.outcome == PushOutcome::Accepted;
        if is_accepted {
            self.refused = Backoff::default();
        }
        let Some(due) = due else { return };
        if is_accepted {
            self.unopened.extend(elapsed_ms);
        } else if is_limited || posted.outcome == PushOutcome::Refused {
            self.refused.extend(elapsed_ms);
        }
        let Some(group) = self.groups.get_mut(&due.group) else {
            return;
        };
        group.is_notified |= is_accepted;
        if let Some(delay_ms) = RETRY_DELAYS_MS.get(group.retries).filter(|_| is_transient) {
            (group.retries, group.not_before_ms) = (group.retries + 1, elapsed_ms + delay_ms);
        } else {
            (group.retries, group.not_before_ms) = (0, elapsed_ms + INTERVAL_MS);
            group.finish(*due.positions.end());
        }
    }

    /// Returns the notification that is due next.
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
        let resume_at_ms = self.paused_until_ms.max(self.refused.until_ms);
        Some(due_at_ms.max(resume_at_ms).saturating_sub(elapsed_ms))
    }

    /// Whether the service has asked for a pause, which applies to tests too.
    pub(super) fn is_paused(&mut self, now_ms: u64) -> bool {
        self.advance(now_ms) < self.paused_until_ms
    }

    /// Of groups that wait for the same pause, one without a notification is first, then the oldest.
    fn earliest(&self) -> Option<(u64, &String)> {
        let deadlines = self.groups.iter().filter_map(|(id, group)| {
            let own_ms = group.waiting.front()?.due_at_ms.max(group.not_before_ms);
            let is_held = group.is_notified || self.unopened.count >= UNOPENED_MAX;
            let held_until_ms = if is_held { self.unopened.until_ms } else { 0 };
            Some((own_ms.max(held_until_ms), group.is_notified, own_ms, id))
        });
        deadlines.min().map(|(due_at_ms, _, _, id)| (due_at_ms, id))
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

impl Backoff {
    fn extend(&mut self, elapsed_ms: u64) {
        let pause_ms = PAUSE_MS.saturating_mul(2_u64.saturating_pow(self.count));
        self.until_ms = elapsed_ms + pause_ms.min(BACKOFF_MAX_MS);
        self.count = self.count.saturating_add(1);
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
