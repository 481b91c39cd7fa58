//! Schedules the queries that follow a lane's copies, and applies their answers.
//!
//! A *timed* query lists the oldest copies, and backs off while it goes unanswered. In addition,
//! every [`timing::COPIES_PER_QUERY`] copies are followed by a query for just those. A recipient
//! thus confirms a burst while it reads it, and the copies aren't spread for lack of an answer.

use std::collections::BTreeSet;

use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::limit::QUERY_SEQUENCES_MAX;

use super::Outbox;
use super::marks::{Cursor, Queries};
use super::queue::{Copies, Lane, Timeout};
use super::routing::Stage;
use crate::core::timing;

/// A query that is due.
pub(in crate::core) struct Query {
    pub(in crate::core) recipient: DeviceKeys,
    pub(in crate::core) relay: NoisePublic,
    pub(in crate::core) sequences: Vec<u64>,
    /// For a timed query, its number among those since the last answer, counted from 1.
    pub(in crate::core) attempt: Option<u32>,
}

impl Outbox {
    /// Advances the timers, and returns the queries that are due. Only the `reachable` members may
    /// be sent a `Sync` now.
    pub(in crate::core) fn take_queries(
        &mut self,
        reachable: &BTreeSet<NoisePublic>,
        now_ms: u64,
    ) -> Vec<Query> {
        let mut queries = Vec::new();
        let Some(topology) = &self.topology else {
            return queries;
        };
        for (recipient, queue) in &mut self.queues {
            let may_ask = queue.expects_answers && reachable.contains(recipient);
            if queue.copies.is_empty() || !queue.expects_answers {
                queue.silence = Timeout::Stopped;
            } else if may_ask || !queue.copies.control.is_empty() {
                queue.silence.run(now_ms);
            }
            let wants_query = std::mem::take(&mut queue.wants_query) && may_ask;
            for (relay, lane) in &mut queue.lanes {
                lane.advance_timers(&queue.copies, may_ask, now_ms);
                let is_last_chance = topology.stage == Stage::Closing && lane.pushing.is_empty();
                let unanswered = lane.queries.unanswered;
                let due = lane.take_query(&queue.copies, is_last_chance, now_ms);
                let due = due.or_else(|| (wants_query && lane.is_up).then(Vec::new));
                queries.extend(due.map(|sequences| Query {
                    recipient: queue.recipient,
                    relay: *relay,
                    sequences,
                    attempt: Some(lane.queries.unanswered).filter(|now| *now > unanswered),
                }));
            }
        }
        queries
    }

    /// Applies a member's answer that has arrived through `relay`.
    pub(in crate::core) fn handle_answer(
        &mut self,
        member: &NoisePublic,
        relay: NoisePublic,
        handled: &[u64],
        missing: &[u64],
    ) {
        let Some(queue) = self.queues.get_mut(member) else {
            return;
        };
        for sequence in handled {
            if queue.copies.contains(*sequence) && queue.confirmed.insert(*sequence) {
                queue.silence = Timeout::Stopped;
            }
        }
        if queue.expects_answers && queue.primary == Some(relay) {
            // The query was behind every copy that wasn't kept.
            queue.sole = None;
        }
        let Some(lane) = queue.lanes.get_mut(&relay) else {
            return;
        };
        let before = lane.stored;
        for sequence in missing {
            queue.copies.rewind(&mut lane.stored, *sequence);
        }
        (lane.queries.unanswered, lane.askable_ms) = (0, None);
        if missing.is_empty() {
            lane.queries.losses = 0;
        } else if lane.stored != before {
            lane.queries.losses = lane
                .queries
                .losses
                .saturating_add(1)
                .min(timing::QUERY_LOSSES_MAX);
        }
    }

    /// Returns when the next query is due or a timeout expires.
    pub(in crate::core) fn next_timer_ms(&self) -> Option<u64> {
        let lanes = self
            .lanes()
            .flat_map(|(_, _, lane)| [lane.query_due_ms(), lane.stall.due_ms()]);
        let queues = self.queues.values().map(|queue| queue.silence.due_ms());
        lanes
            .chain(queues)
            .chain([self.has_unapplied_marks.then_some(0)])
            .flatten()
            .min()
    }
}

impl Lane {
    fn advance_timers(&mut self, copies: &Copies, may_ask: bool, now_ms: u64) {
        if !self.pushing.is_empty() {
            self.stall.run(now_ms);
        }
        let has_marks = copies.first(Cursor::START, self.stored).is_some();
        if !has_marks {
            (self.queries.unlisted, self.queries.unanswered) = (0, 0);
        }
        if copies.is_empty() {
            self.queries.losses = 0;
        }
        // A clock that was set back must not extend a delay.
        self.queries.last_ms = self.queries.last_ms.min(now_ms);
        let since_ms = self.askable_ms.unwrap_or(now_ms).min(now_ms);
        self.askable_ms = (may_ask && self.is_up && has_marks).then_some(since_ms);
    }

    fn take_query(
        &mut self,
        copies: &Copies,
        is_last_chance: bool,
        now_ms: u64,
    ) -> Option<Vec<u64>> {
        let mut due_ms = self.query_due_ms()?;
        if is_last_chance {
            due_ms = backoff_end_ms(self.queries).unwrap_or(0);
        }
        let mut marked = copies.between(Cursor::START, self.stored);
        let queries = &mut self.queries;
        if due_ms <= now_ms {
            let oldest = marked.by_ref().take(QUERY_SEQUENCES_MAX).collect();
            if marked.next().is_none() {
                queries.unlisted = 0;
            }
            (queries.unanswered, queries.last_ms) = (queries.unanswered.saturating_add(1), now_ms);
            return Some(oldest);
        }
        // After a loss, only timed queries go out. Otherwise copies that a recipient can't accept
        // would be pushed and reported missing as fast as the network allows.
        (queries.unlisted >= timing::COPIES_PER_QUERY && queries.losses == 0).then(|| {
            let count = std::mem::take(&mut queries.unlisted) as usize;
            marked.rev().take(count.min(QUERY_SEQUENCES_MAX)).collect()
        })
    }

    fn query_due_ms(&self) -> Option<u64> {
        let batched_ms = self.askable_ms?.saturating_add(timing::RECEIPT_DELAY_MS);
        let spaced_ms = self
            .queries
            .last_ms
            .saturating_add(timing::RECEIPT_INTERVAL_MS);
        Some(batched_ms.max(backoff_end_ms(self.queries).unwrap_or(spaced_ms)))
    }
}

/// Returns the end of the backoff after unanswered queries or lost copies, if there were any.
fn backoff_end_ms(queries: Queries) -> Option<u64> {
    let repeats = queries.unanswered.max(queries.losses).checked_sub(1)?;
    let delay_ms = timing::doubled_ms(
        timing::RECEIPT_REQUEST_FIRST_MS,
        repeats.saturating_mul(2),
        timing::RECEIPT_REQUEST_MAX_MS,
    );
    Some(queries.last_ms.saturating_add(delay_ms))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unanswered_queries_after_losses_do_not_multiply_the_delay() {
        let delay_ms = |unanswered, losses| {
            backoff_end_ms(Queries {
                unanswered,
                losses,
                ..Queries::default()
            })
        };
        assert_eq!(delay_ms(0, 0), None);
        for unanswered in 0..=timing::QUERY_LOSSES_MAX {
            assert_eq!(
                delay_ms(unanswered, timing::QUERY_LOSSES_MAX),
                Some(320_000)
            );
        }
        assert_eq!(delay_ms(5, timing::QUERY_LOSSES_MAX), Some(1_280_000));
    }
}
