//! One recipient's copies, and a *lane* for each relay that they may go to.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Included};

use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};

use super::marks::{Cursor, Marks, Queries, SoleRelay};
use crate::core::group::contact::Contact;
use crate::core::group::issue::SendFailure;
use crate::core::timing;

pub(super) struct Queue {
    pub(super) recipient: DeviceKeys,
    pub(super) copies: Copies,
    /// The copies that a counting relay has acknowledged. Those behind it are *waiting*.
    pub(super) kept: Cursor,
    /// The last `Sync` copy that may be shown as refused by the recipient's clock.
    pub(super) refused_through: u64,
    /// Whether this step sends a query on each connected relay, even without a copy to list.
    pub(super) wants_query: bool,
    /// The copies that the recipient has confirmed, until a step has room to remove them.
    pub(super) confirmed: BTreeSet<u64>,
    /// The waiting copies whose message the user has deleted. They are sent, but not kept.
    pub(super) deleted: BTreeSet<u64>,
    pub(super) lanes: BTreeMap<NoisePublic, Lane>,
    pub(super) sole: Option<SoleRelay>,
    /// Whether the recipient needs an update.
    pub(super) is_outdated: bool,
    pub(super) contact: Contact,
    /// The time of the recipient's latest envelope in this run, more precise than `contact`.
    pub(super) active_ms: Option<u64>,
    /// The best of the relays on which the recipient was last heard.
    pub(super) heard_on: Option<NoisePublic>,
    /// The relay that gets new copies first, and receipts.
    pub(super) primary: Option<NoisePublic>,
    /// Runs while copies could be pushed and none is confirmed.
    pub(super) silence: Timeout,
    /// Whether the recipient is a member that is expected to answer queries.
    pub(super) expects_answers: bool,
    /// What the store holds for this queue.
    pub(super) saved: Option<Marks>,
}

impl Queue {
    pub(super) fn new(recipient: DeviceKeys) -> Self {
        Self {
            recipient,
            copies: Copies::default(),
            kept: Cursor::START,
            refused_through: 0,
            wants_query: false,
            confirmed: BTreeSet::new(),
            deleted: BTreeSet::new(),
            lanes: BTreeMap::new(),
            sole: None,
            is_outdated: false,
            contact: Contact::default(),
            active_ms: None,
            heard_on: None,
            primary: None,
            silence: Timeout::default(),
            expects_answers: false,
            saved: None,
        }
    }

    pub(super) fn has_waiting(&self) -> bool {
        self.copies.first(self.kept, Cursor::END).is_some()
    }

    /// Whether a copy is waiting or parked.
    pub(super) fn has_unsent(&self) -> bool {
        self.has_waiting() || !self.copies.parked.is_empty()
    }

    pub(super) fn is_waiting(&self, sequence: u64) -> bool {
        self.copies.contains(sequence) && !self.copies.covers(self.kept, sequence)
    }

    /// Returns the copies that any relay has acknowledged, whether or not it counts.
    pub(super) fn marked(&self) -> Cursor {
        self.lanes
            .values()
            .map(|lane| lane.stored)
            .fold(self.kept, Cursor::max)
    }

    pub(super) fn lane(&self, relay: Option<NoisePublic>) -> Option<&Lane> {
        self.lanes.get(&relay?)
    }

    pub(super) fn waiting_copies(&self) -> usize {
        self.copies.between(self.kept, Cursor::END).count()
    }

    pub(super) fn is_idle(&self) -> bool {
        self.copies.is_empty()
            && self.copies.parked.is_empty()
            && self.lanes.values().all(|lane| lane.pushing.is_empty())
    }

    pub(super) fn is_pushing(&self, sequence: u64) -> bool {
        self.lanes
            .values()
            .any(|lane| lane.pushing.contains(&sequence))
    }
}

/// The sequence numbers of a queue's copies.
#[derive(Default)]
pub(super) struct Copies {
    /// The copies that are never held.
    pub(super) control: BTreeSet<u64>,
    pub(super) sync: BTreeSet<u64>,
    /// The `Sync` copies that wait for the recipient's update. No cursor covers them.
    pub(super) parked: BTreeSet<u64>,
}

impl Copies {
    /// Whether no copy is on the lanes.
    pub(super) fn is_empty(&self) -> bool {
        self.control.is_empty() && self.sync.is_empty()
    }

    pub(super) fn contains(&self, sequence: u64) -> bool {
        self.control.contains(&sequence) || self.is_sync(sequence)
    }

    pub(super) fn is_sync(&self, sequence: u64) -> bool {
        self.sync.contains(&sequence) || self.parked.contains(&sequence)
    }

    pub(super) fn all_sync(&self) -> impl Iterator<Item = &u64> {
        self.sync.union(&self.parked)
    }

    pub(super) fn remove(&mut self, sequence: u64) -> bool {
        self.control.remove(&sequence)
            || self.sync.remove(&sequence)
            || self.parked.remove(&sequence)
    }

    /// Returns the copies behind `after` and up to `through`, control messages first.
    pub(super) fn between(
        &self,
        after: Cursor,
        through: Cursor,
    ) -> impl DoubleEndedIterator<Item = u64> {
        let control = range(&self.control, after.control, through.control);
        control.chain(range(&self.sync, after.sync, through.sync))
    }

    /// Returns the oldest copy behind `after` and up to `through`.
    pub(super) fn first(&self, after: Cursor, through: Cursor) -> Option<u64> {
        let control = range(&self.control, after.control, through.control).take(1);
        control
            .chain(range(&self.sync, after.sync, through.sync).take(1))
            .min()
    }

    /// Whether the copy exists and belongs to the prefix `cursor`.
    pub(super) fn covers(&self, mut cursor: Cursor, sequence: u64) -> bool {
        self.class_of(sequence, &mut cursor)
            .is_some_and(|(_, last)| sequence <= *last)
    }

    /// Extends the prefix `cursor` by a copy, unless that would skip another. That happens when the
    /// cursor was rewound while the copy was in flight.
    pub(super) fn advance(&self, cursor: &mut Cursor, sequence: u64) {
        if let Some((class, last)) = self.class_of(sequence, cursor)
            && range(class, *last, sequence).next() == Some(sequence)
        {
            *last = sequence;
        }
    }

    /// Shortens the prefix `cursor` so that it ends before a copy.
    pub(super) fn rewind(&self, cursor: &mut Cursor, sequence: u64) {
        if let Some((_, last)) = self.class_of(sequence, cursor) {
            *last = sequence.saturating_sub(1).min(*last);
        }
    }

    /// Returns the set that holds a copy, and the part of `cursor` that applies to that set.
    fn class_of<'a>(
        &self,
        sequence: u64,
        cursor: &'a mut Cursor,
    ) -> Option<(&BTreeSet<u64>, &'a mut u64)> {
        [
            (&self.control, &mut cursor.control),
            (&self.sync, &mut cursor.sync),
        ]
        .into_iter()
        .find(|(class, _)| class.contains(&sequence))
    }
}

fn range(set: &BTreeSet<u64>, after: u64, through: u64) -> impl DoubleEndedIterator<Item = u64> {
    set.range((Excluded(after), Included(through.max(after))))
        .copied()
}

/// The progress of one queue on one relay.
#[derive(Default)]
pub(super) struct Lane {
    /// The copies that the relay has acknowledged.
    pub(super) stored: Cursor,
    /// The copies that the relay took under an earlier prekey, and so would probably take again.
    pub(super) outdated: Cursor,
    /// The copies that the relay should get now.
    pub(super) reach: Cursor,
    /// For a dropped relay, the sequence number of the removal that dropped it.
    pub(super) removal: u64,
    /// Whether a Receive Session with the relay is up.
    pub(super) is_up: bool,
    /// Whether an `Ack` ends a copy's waiting.
    pub(super) counts: bool,
    /// Whether an `Ack` removes a copy, because nobody confirms a join request.
    pub(super) is_final: bool,
    /// The copies of the unanswered batch.
    pub(super) pushing: BTreeSet<u64>,
    /// Runs while a batch is unanswered.
    pub(super) stall: Timeout,
    pub(super) failures: u32,
    /// Whether the last push failed for lack of an answer, as opposed to a refusal by the relay.
    pub(super) is_unanswered: bool,
    /// Why the relay refused the last push, if it may accept it later.
    pub(super) rejection: Option<Rejection>,
    /// The copy that the relay refused permanently. It blocks the lane for as long as it exists.
    pub(super) refused: Option<(u64, SendFailure)>,
    pub(super) retry_at_ms: u64,
    /// When the recipient was last heard on the relay, unless it has fallen silent since.
    pub(super) heard_ms: Option<u64>,
    pub(super) queries: Queries,
    /// Since when a timed query has had something to ask and a relay to ask through.
    pub(super) askable_ms: Option<u64>,
}

impl Lane {
    /// Returns the oldest copy behind `after` that the relay lacks and should get.
    pub(super) fn next(&self, copies: &Copies, after: u64, holds_sync: bool) -> Option<u64> {
        let sync = if holds_sync { 0 } else { self.reach.sync };
        let next = copies.first(
            self.stored.max(Cursor::at(after)),
            Cursor { sync, ..self.reach },
        );
        next.filter(|next| self.refused.is_none_or(|(refused, _)| refused != *next))
    }

    pub(super) const fn is_due(&self, now_ms: u64) -> bool {
        // A retry further away than the maximum backoff means that the clock was set back.
        now_ms >= self.retry_at_ms
            || self.retry_at_ms.saturating_sub(now_ms) > timing::BACKOFF_MAX_MS
    }

    pub(super) const fn clear_backoff(&mut self) {
        self.failures = 0;
        self.is_unanswered = false;
        self.retry_at_ms = 0;
    }
}

/// A timeout of [`timing::SPREAD_AFTER_MS`].
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Timeout {
    #[default]
    Stopped,
    Running {
        until_ms: u64,
    },
    Expired,
}

impl Timeout {
    /// Starts or continues the timeout. A clock that was set back doesn't extend it.
    pub(super) fn run(&mut self, now_ms: u64) {
        let latest_ms = now_ms.saturating_add(timing::SPREAD_AFTER_MS);
        *self = match *self {
            Self::Stopped => Self::Running {
                until_ms: latest_ms,
            },
            Self::Running { until_ms } if now_ms < until_ms => Self::Running {
                until_ms: until_ms.min(latest_ms),
            },
            Self::Running { .. } | Self::Expired => Self::Expired,
        };
    }

    pub(super) const fn due_ms(self) -> Option<u64> {
        match self {
            Self::Running { until_ms } => Some(until_ms),
            Self::Stopped | Self::Expired => None,
        }
    }
}
