//! Schedules *merges*: manifests that list the members when the current manifest doesn't.
//!
//! A device that sees a mismatch waits for its rank times [`MERGE_DELAY_MS`] and a random
//! part, so that usually one device issues the merge and the others see it in time. The
//! delay counts only while the device is online and has drained its inbox.
//!
//! The timer is not stored: a restart derives it again.

use std::collections::{BTreeSet, VecDeque};

use rand_core::Rng;
use sealpost_protocol::key::{SigningPublic, SigningSecret};
use sealpost_protocol::limit::GROUP_MEMBERS_MAX;
use sealpost_protocol::manifest::{ManifestHash, SignedManifest};
use sha2::{Digest, Sha256};

use super::Membership;
use super::bound::{
    CLOSINGS_PER_DAY_MAX, DAY_MS, DRAINED_STEP_MS, MERGE_DELAY_MS, MERGES_PER_FIRING_MAX,
    QUESTIONS_PER_DAY_MAX,
};
use super::unconfirmed::UnconfirmedStep;

/// The volatile state of the merge timer.
#[derive(Clone, Debug)]
pub(super) struct MergeTimer {
    delay: Delay,
    online: bool,
    /// The latest time passed in by the caller, in Unix ms.
    pub(super) now_ms: u64,
    /// How long this device has been online with an empty inbox since it started.
    pub(super) drained_ms: u64,
    /// Limits how many unconfirmed keys are removed per day.
    pub(super) closings: DailyLimit,
    /// Limits how many unconfirmed keys are queried per day.
    pub(super) questions: DailyLimit,
}

impl Default for MergeTimer {
    fn default() -> Self {
        Self {
            delay: Delay::Idle,
            online: false,
            now_ms: 0,
            drained_ms: 0,
            closings: DailyLimit::new(CLOSINGS_PER_DAY_MAX),
            questions: DailyLimit::new(QUESTIONS_PER_DAY_MAX),
        }
    }
}

#[derive(Clone, Copy, Debug, Default)]
enum Delay {
    /// No merge is needed.
    #[default]
    Idle,
    /// A merge is needed, and the next `handle_timer` call while online chooses its delay.
    Wanted,
    /// The timer fires `left_ms` after `since_ms`, if the device stays online.
    Running { left_ms: u64, since_ms: u64 },
    /// The countdown is paused, because the device is offline or has unprocessed blobs.
    Paused { left_ms: u64 },
}

/// What a merge has to do.
enum Merge {
    /// Drop the members that the group has no room for.
    Overflow {
        dropped: BTreeSet<SigningPublic>,
        parent: SignedManifest,
    },
    /// Query or remove keys that have been unconfirmed for too long.
    Unconfirmed(UnconfirmedStep),
    /// Issue a manifest that lists the current members.
    Restate,
}

impl Membership {
    /// Advances the merge timer, and issues the merges that are due.
    ///
    /// Call this at [`Self::next_timer`] and whenever `online_and_drained` changes. That flag means
    /// that a receive session is up and no blob awaits processing. Extra calls are harmless.
    pub(crate) fn handle_timer(
        &mut self,
        now_ms: u64,
        online_and_drained: bool,
        secret: &SigningSecret,
        rng: &mut impl Rng,
    ) {
        self.timer.pass(now_ms, online_and_drained);
        self.update_merge_timer(now_ms);
        if !online_and_drained {
            return;
        }
        self.give_up_if_due(secret, now_ms);
        if matches!(self.timer.delay, Delay::Wanted) {
            let delay_ms = self.draw_delay(rng);
            self.timer.run(delay_ms);
        }
        if self.timer.is_due() {
            self.timer.delay = Delay::Idle;
            self.fire(secret, now_ms);
            self.update_merge_timer(now_ms);
        }
    }

    /// When to call [`Self::handle_timer`] next, Unix ms; it may lie in the past.
    #[must_use]
    pub(crate) fn next_timer(&self) -> Option<u64> {
        if !self.timer.online {
            return None;
        }
        match self.timer.delay {
            Delay::Wanted => Some(self.timer.now_ms),
            Delay::Running { left_ms, since_ms } => Some(since_ms.saturating_add(left_ms)),
            Delay::Idle | Delay::Paused { .. } => self.next_unconfirmed_step(),
        }
    }

    /// Whether a merge, or a query to an unconfirmed key, is pending.
    #[cfg(test)]
    pub(crate) fn is_unsatisfied(&self) -> bool {
        self.needed_merge(self.timer.now_ms).is_some()
    }

    /// Arms the timer if a merge is needed, and cancels it otherwise.
    pub(super) fn update_merge_timer(&mut self, now_ms: u64) {
        self.timer.now_ms = now_ms;
        match (self.needed_merge(now_ms).is_some(), self.timer.delay) {
            (true, Delay::Idle) => self.timer.delay = Delay::Wanted,
            (false, _) => self.timer.delay = Delay::Idle,
            (true, _) => {}
        }
    }

    /// Chooses a random delay within this device's time slot, so that members merge one at a time.
    fn draw_delay(&self, rng: &mut impl Rng) -> u64 {
        let rank = u64::try_from(self.rank()).unwrap_or(u64::MAX);
        let random_ms = rng.next_u64().checked_rem(MERGE_DELAY_MS).unwrap_or(0);
        rank.saturating_mul(MERGE_DELAY_MS)
            .saturating_add(random_ms)
    }

    /// This device's position in an order of the members that each current manifest reshuffles.
    fn rank(&self) -> usize {
        let current = self.current().hash();
        let place = |key: &SigningPublic| {
            let digest = Sha256::new()
                .chain_update(current.as_bytes())
                .chain_update(key.as_bytes());
            <[u8; 32]>::from(digest.finalize())
        };
        let mine = place(&self.me.signing);
        self.view().keys().filter(|key| place(key) < mine).count()
    }

    /// Issues the merges that are still needed when the timer fires, usually one.
    fn fire(&mut self, secret: &SigningSecret, now_ms: u64) {
        for _ in 0..MERGES_PER_FIRING_MAX {
            let issued = match self.needed_merge(now_ms) {
                Some(Merge::Overflow { dropped, parent }) => {
                    let mut members = self.view().clone();
                    members.retain(|key, _| !dropped.contains(key));
                    self.issue_merge(Some(parent), members, secret, now_ms)
                }
                Some(Merge::Unconfirmed(step)) => self.take_unconfirmed_step(step, secret, now_ms),
                Some(Merge::Restate) => self.issue_merge(None, self.view().clone(), secret, now_ms),
                None => return,
            };
            // Without a suitable parent, wait for another member's merge or a later manifest.
            if issued.is_err() {
                return;
            }
        }
    }

    fn needed_merge(&self, now_ms: u64) -> Option<Merge> {
        if !self.is_listed() {
            return None;
        }
        if self.view().len() > GROUP_MEMBERS_MAX {
            return self.overflow();
        }
        let current = self.current();
        let is_stated = self.view().contains_key(current.issuer()) && self.states_view(current);
        let closing = self.closing(now_ms).map(Merge::Unconfirmed);
        let restating = (!is_stated).then_some(Merge::Restate);
        let asking = || self.asking(now_ms).map(Merge::Unconfirmed);
        closing.or(restating).or_else(asking)
    }

    /// Plans the merge that drops the newest members of an overfull group. Returns `None` if this
    /// device is one of them, so that another member issues it.
    fn overflow(&self) -> Option<Merge> {
        let excess = self.view().len().saturating_sub(GROUP_MEMBERS_MAX);
        let mut latest: Vec<_> = self
            .view()
            .keys()
            .map(|key| (self.first_listing(key), *key))
            .collect();
        latest.sort_unstable();
        let dropped: BTreeSet<_> = latest
            .into_iter()
            .rev()
            .take(excess)
            .map(|(_, key)| key)
            .collect();
        if dropped.contains(&self.me.signing) {
            return None;
        }
        let parent = dropped
            .iter()
            .find_map(|key| self.parent_listing(Some(key)))?;
        Some(Merge::Overflow { dropped, parent })
    }

    /// The version and hash of the first accepted manifest that lists a key.
    fn first_listing(&self, key: &SigningPublic) -> (u64, Option<ManifestHash>) {
        if self.known.base.contains_key(key) {
            return (0, None);
        }
        let accepted = self.standing.accepted.iter();
        let listing = accepted
            .filter_map(|hash| Some((self.known.manifest(hash)?, *hash)))
            .filter(|(manifest, _)| manifest.lists(key))
            .map(|(manifest, hash)| (manifest.version(), Some(hash)));
        listing.min().unwrap_or((0, None))
    }
}

impl MergeTimer {
    /// Counts the time since the last call, if the device was online.
    fn pass(&mut self, now_ms: u64, online: bool) {
        self.delay = match self.delay {
            Delay::Running { left_ms, since_ms } => {
                let passed_ms = now_ms.saturating_sub(since_ms);
                let left_ms = left_ms.saturating_sub(passed_ms);
                Delay::Paused { left_ms }
            }
            other @ (Delay::Idle | Delay::Wanted | Delay::Paused { .. }) => other,
        };
        if self.online {
            let passed_ms = now_ms.saturating_sub(self.now_ms).min(DRAINED_STEP_MS);
            self.drained_ms = self.drained_ms.saturating_add(passed_ms);
        }
        self.online = online;
        self.now_ms = now_ms;
        if let (true, Delay::Paused { left_ms }) = (online, self.delay) {
            self.run(left_ms);
        }
    }

    fn run(&mut self, left_ms: u64) {
        let since_ms = self.now_ms;
        self.delay = Delay::Running { left_ms, since_ms };
    }

    fn is_due(&self) -> bool {
        matches!(self.delay, Delay::Running { left_ms: 0, .. })
    }
}

/// A rate limit of `most` actions in a sliding window of 24 hours. It isn't stored.
#[derive(Clone, Debug)]
pub(super) struct DailyLimit {
    most: usize,
    /// The time of each recorded action, oldest first.
    times_ms: VecDeque<u64>,
}

impl DailyLimit {
    const fn new(most: usize) -> Self {
        Self {
            most,
            times_ms: VecDeque::new(),
        }
    }

    /// The number of actions in the last 24 hours.
    pub(super) fn recent(&self, now_ms: u64) -> usize {
        let times = self.times_ms.iter();
        times
            .filter(|at_ms| now_ms < at_ms.saturating_add(DAY_MS))
            .count()
    }

    pub(super) fn remember(&mut self, count: usize, now_ms: u64) {
        self.times_ms
            .retain(|at_ms| now_ms < at_ms.saturating_add(DAY_MS));
        self.times_ms.extend(std::iter::repeat_n(now_ms, count));
    }

    /// The earliest time at which the limit allows another action, in Unix ms.
    pub(super) fn room_ms(&self) -> u64 {
        let before_last = self.most.saturating_sub(1);
        let oldest = self.times_ms.iter().rev().nth(before_last);
        oldest.map_or(0, |at_ms| at_ms.saturating_add(DAY_MS))
    }
}
