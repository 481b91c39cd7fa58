//! The comparison with one member: the removals that it has reported, and the rate limits.

use std::collections::BTreeSet;

use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::GROUP_MEMBERS_MAX;
use sealpost_protocol::repair::{Repair, Summary};

use crate::core::timing::{RELAY_STATEMENT_RENEWAL_MS, doubled_ms};

const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

/// The delay before an unchanged difference is acted on again. It grows fourfold, up to a day.
const RETRY_FIRST_MS: u64 = 5_000;

/// The shortest time between two probes of a member that answers.
const PROBE_PAUSE_MS: u64 = 10 * MINUTE_MS;

/// How many of a member's requests are served in a minute.
const REPAIRS_PER_MINUTE_MAX: u32 = 8;

/// The stored part. A series of short-lived programs therefore acts like one that keeps running.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct Peer {
    /// The short ids of the keys that the member calls removed, and whose proof is awaited.
    #[prost(fixed64, repeated, tag = "1")]
    reported: Vec<u64>,
    /// The reported keys for which its repair had no valid proof.
    #[prost(fixed64, repeated, tag = "2")]
    unproven: Vec<u64>,
    #[prost(message, required, tag = "3")]
    pub(super) requests: Attempts,
    #[prost(message, required, tag = "4")]
    pub(super) repetitions: Attempts,
    /// When the last probe was sent, or else when the first summary arrived.
    #[prost(uint64, optional, tag = "5")]
    probed_ms: Option<u64>,
    #[prost(uint32, tag = "6")]
    unanswered_probes: u32,
}

impl Peer {
    /// Records the removals in a summary for which `is_proven` is false. A summary that omits one
    /// doesn't end its report, because summaries on different relays can overtake each other.
    pub(super) fn handle_summary(
        &mut self,
        summary: &Summary,
        is_proven: impl Fn(u64) -> bool,
        now_ms: u64,
    ) {
        self.probed_ms.get_or_insert(now_ms);
        self.unanswered_probes = 0;
        for id in summary.removed.iter().take(GROUP_MEMBERS_MAX) {
            if !self.reported.contains(id) && !self.unproven.contains(id) {
                self.reported.push(*id);
            }
        }
        for ids in [&mut self.reported, &mut self.unproven] {
            ids.retain(|id| !is_proven(*id));
            ids.truncate(GROUP_MEMBERS_MAX);
        }
    }

    /// Ends the reports once the member has sent all the proofs that it has.
    pub(super) fn handle_repair(&mut self, repair: &Repair) {
        if repair.is_complete {
            let reported = self.reported.drain(..);
            let upheld = reported.filter(|id| repair.removal_ages_ms.contains_key(id));
            self.unproven.extend(upheld);
        }
    }

    /// Decides whether a program that has just started sends a probe. Returns how many are then
    /// unanswered.
    pub(super) fn take_start_probe(&mut self, now_ms: u64) -> Option<u32> {
        match self.unanswered_probes {
            0 => self.take_probe(PROBE_PAUSE_MS, now_ms),
            _ => self.take_daily_probe(now_ms),
        }
    }

    /// Like [`Self::take_start_probe`], for a member that is written to but gets no queries.
    pub(super) fn take_daily_probe(&mut self, now_ms: u64) -> Option<u32> {
        self.take_probe(DAY_MS, now_ms)
    }

    /// Like [`Self::take_start_probe`], for replacing the last probe before its relay expires it.
    pub(super) fn take_renewal(&mut self, now_ms: u64) -> Option<u32> {
        self.take_probe(RELAY_STATEMENT_RENEWAL_MS, now_ms)
    }

    pub(super) fn has_reports(&self) -> bool {
        !self.reported.is_empty()
    }

    pub(super) fn reports(&self, id: u64) -> bool {
        self.reported.contains(&id)
    }

    fn take_probe(&mut self, pause_ms: u64, now_ms: u64) -> Option<u32> {
        let is_due = |at_ms: u64| at_ms.abs_diff(now_ms) >= pause_ms;
        self.probed_ms.is_none_or(is_due).then(|| {
            self.probed_ms = Some(now_ms);
            self.unanswered_probes = self.unanswered_probes.saturating_add(1);
            self.unanswered_probes
        })
    }
}

/// Slows down the attempts to repair a difference that doesn't change.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub(super) struct Attempts {
    #[prost(fixed64, tag = "1")]
    difference: u64,
    #[prost(uint32, tag = "2")]
    attempts: u32,
    #[prost(uint64, tag = "3")]
    last_ms: u64,
}

impl Attempts {
    /// Takes the digest of the present difference, if there is one. Returns the number of the
    /// attempt that is due, counted from 1.
    pub(super) fn take(&mut self, difference: Option<u64>, now_ms: u64) -> Option<u32> {
        if difference != Some(self.difference) {
            *self = Self::default();
        }
        self.difference = difference?;
        let pause_ms = self.attempts.checked_sub(1).map_or(0, |repeats| {
            doubled_ms(RETRY_FIRST_MS, repeats.saturating_mul(2), DAY_MS)
        });
        (self.last_ms.abs_diff(now_ms) >= pause_ms).then(|| {
            (self.attempts, self.last_ms) = (self.attempts.saturating_add(1), now_ms);
            self.attempts
        })
    }
}

/// The part that isn't stored.
#[derive(Default)]
pub(super) struct Activity {
    /// The member's latest summary and the relay that brought it, until the inbox has been read.
    pub(super) summary: Option<(NoisePublic, Summary)>,
    /// The number of an unanswered probe, and the relays that it was pushed to.
    pub(super) probe: Option<(u32, BTreeSet<NoisePublic>)>,
    minute: u64,
    repairs: u32,
}

impl Activity {
    /// Counts a request, and returns whether it is within the member's limit.
    pub(super) const fn take_repair(&mut self, now_ms: u64) -> bool {
        if self.minute != now_ms / MINUTE_MS {
            (self.minute, self.repairs) = (now_ms / MINUTE_MS, 0);
        }
        self.repairs = self.repairs.saturating_add(1);
        self.repairs <= REPAIRS_PER_MINUTE_MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lasting_difference_is_retried_daily_and_a_new_one_at_once() {
        let mut backoff = Attempts::default();
        let minutes = (0..10 * DAY_MS).step_by(MINUTE_MS as usize);
        let attempts = minutes.filter_map(|now_ms| backoff.take(Some(1), now_ms));
        assert_eq!(attempts.max(), Some(17));
        assert_eq!(backoff.take(Some(2), 10 * DAY_MS), Some(1));
        assert_eq!(backoff.take(None, 10 * DAY_MS), None);
        assert_eq!(backoff.take(Some(2), 10 * DAY_MS), Some(1));
    }

    #[test]
    fn only_a_complete_repair_ends_a_report_and_it_is_not_believed_again() {
        let summary = Summary {
            removed: vec![7],
            ..Summary::default()
        };
        let mut repair = Repair::default();
        repair.removal_ages_ms.insert(7, 0);
        let mut peer = Peer::default();
        peer.handle_summary(&summary, |_| false, 0);
        peer.handle_summary(&Summary::default(), |_| false, 0);
        peer.handle_repair(&repair);
        assert!(peer.reports(7));
        repair.is_complete = true;
        peer.handle_repair(&repair);
        peer.handle_summary(&summary, |_| false, 0);
        assert!(!peer.has_reports());
    }

    #[test]
    fn requests_beyond_the_limit_wait_for_the_next_minute() {
        let mut activity = Activity::default();
        assert_eq!((0..100).filter(|ms| activity.take_repair(*ms)).count(), 8);
        assert!(activity.take_repair(MINUTE_MS));
    }
}
