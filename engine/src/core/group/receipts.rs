//! Receipt state for one member: which of its messages to confirm, and which of ours to resend.
//!
//! A message is resent only on evidence. Copies for one recipient arrive in order, so a receipt for
//! a later message, or the answer to a later request, shows that an unconfirmed one is lost. A member
//! that is offline gets a small request now and then, never a second copy.
//!
//! Receipts and requests bypass the outbox. If one is lost, the next request makes up for it.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{Action, CounterRange, Receipt, ReceiptRequest, Serial};
use sealpost_protocol::key::SigningPublic;
use sealpost_protocol::limit::{HOLDINGS_RANGES_MAX, RECEIPT_RANGES_MAX};

use self::counters::Counters;
use self::member_clock::MemberClock;
pub(in crate::core) use self::peers::Peers;
use self::peers::restores::Losses;
use self::peers::unnoticed::{Admission, Agreement, LateTimer};
use self::undelivered::Undelivered;
use crate::core::group::conversation::addressed::may_reach;
use crate::core::timing::{
    READ_RECEIPT_MESSAGES_MAX, RECEIPT_DELAY_MS, RECEIPT_INTERVAL_MS, RECEIPT_PROBES_MAX,
    RECEIPT_RANGES_REPEATED, RECEIPT_REQUEST_FIRST_MS, RECEIPT_REQUEST_MAX_MS, RESEND_ATTEMPTS_MAX,
    RESEND_HISTORY_MAX, RESENDS_AT_ONCE_MAX, doubled_ms,
};

mod counters;
pub(super) mod member_clock;
mod peers;
mod undelivered;
mod witness;

/// The state of receipts in both directions, and of the member's clock. It is stored as one
/// protobuf value.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct Peer {
    #[prost(message, required, tag = "1")]
    incoming: Incoming,
    #[prost(message, required, tag = "2")]
    outgoing: Outgoing,
    #[prost(message, required, tag = "8")]
    clock: MemberClock,
    #[prost(message, required, tag = "9")]
    undelivered: Undelivered,
    #[prost(message, required, tag = "10")]
    losses: Losses,
    #[prost(message, optional, tag = "11")]
    agreement: Option<Agreement>,
    #[prost(message, optional, tag = "12")]
    admission: Option<Admission>,
    #[prost(message, optional, tag = "13")]
    late_timer: Option<LateTimer>,
}

impl Peer {
    /// Creates the state for a member that joined after this device's message `last_counter`.
    /// Recent counters start as unconfirmed, so that deletions missing from its passed-on history
    /// are sent.
    fn new(last_counter: u64) -> Self {
        let mut peer = Self::default();
        peer.outgoing.joined = last_counter;
        peer.outgoing.checked = last_counter.saturating_sub(RESENDS_AT_ONCE_MAX as u64);
        peer
    }
}

/// Tracks which of the member's messages this device has stored, and when to send a receipt.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Incoming {
    /// The ranges of stored message counters, with the most recently updated range last.
    #[prost(message, repeated, tag = "1")]
    ranges: Vec<CounterRange>,
    #[prost(uint64, tag = "2")]
    read: u64,
    /// The member's receipt request that the next receipt will answer.
    #[prost(message, optional, tag = "3")]
    request: Option<ReceiptRequest>,
    /// Whether the member has asked to hold receipts back.
    #[prost(bool, tag = "4")]
    is_deferred: bool,
    /// When the next receipt is due, if one is owed.
    #[prost(uint64, optional, tag = "5")]
    due_ms: Option<u64>,
    #[prost(uint64, tag = "6")]
    last_sent_ms: u64,
    /// Every counter that was ever stored, and those in the oldest gaps between them.
    #[prost(message, required, tag = "7")]
    held: Counters,
}

impl Incoming {
    /// Completes the state from an earlier release, which kept only the latest ranges.
    fn upgrade(&mut self) {
        if self.held.is_empty() {
            let last = self.ranges.iter().map(|range| range.last).max();
            self.held.insert(1..=last.unwrap_or(0));
        }
    }

    /// Adds a stored message to the next receipt. If `is_unread`, the read mark is kept below it.
    fn handle_message(&mut self, serial: Serial, checksum: u32, is_unread: bool, now_ms: u64) {
        let before = serial.counter.saturating_sub(1);
        let continued = self.ranges.iter().rposition(|range| {
            let end = (range.last, range.checksum);
            end == (before, serial.previous) || end == (serial.counter, checksum)
        });
        let first = continued.map_or(serial.counter, |at| self.ranges.remove(at).first);
        self.ranges.push(CounterRange {
            first,
            last: serial.counter,
            checksum,
        });
        self.keep_ranges(RECEIPT_RANGES_MAX);
        self.held.insert(serial.counter..=serial.counter);
        self.held.fill_to(HOLDINGS_RANGES_MAX);
        if is_unread {
            self.read = self.read.min(before);
        }
        self.is_deferred = serial.defers_receipt;
        self.owe_receipt(now_ms);
    }

    fn handle_request(&mut self, request: ReceiptRequest, now_ms: u64) {
        (self.request, self.is_deferred) = (Some(request), false);
        self.owe_receipt(now_ms);
    }

    /// Schedules a read receipt for the member's messages up to `counter`.
    fn handle_read(&mut self, counter: u64, now_ms: u64) {
        if counter > self.read {
            self.read = counter;
            self.owe_receipt(now_ms);
        }
    }

    /// Makes the pending receipt due immediately. Returns whether there is one.
    fn make_due(&mut self) -> bool {
        self.due_ms = self.due_ms.map(|_| 0);
        self.due_ms.is_some()
    }

    const fn next_receipt_ms(&self) -> Option<u64> {
        self.due_ms
    }

    /// Builds the pending receipt if it is due. It includes the read mark only if `discloses_read`.
    fn take_receipt(&mut self, discloses_read: bool, now_ms: u64) -> Option<Receipt> {
        self.due_ms
            .take_if(|due_ms| is_due(*due_ms, RECEIPT_INTERVAL_MS, now_ms))?;
        let mut receipt = Receipt::default();
        receipt.ranges.clone_from(&self.ranges);
        receipt.read = if discloses_read { self.read } else { 0 };
        receipt.request = self.request.take();
        self.keep_ranges(RECEIPT_RANGES_REPEATED);
        self.last_sent_ms = now_ms;
        Some(receipt)
    }

    fn owe_receipt(&mut self, now_ms: u64) {
        if self.is_deferred {
            return;
        }
        let earliest_ms = self
            .last_sent_ms
            .min(now_ms)
            .saturating_add(RECEIPT_INTERVAL_MS);
        let batched_ms = earliest_ms.max(now_ms.saturating_add(RECEIPT_DELAY_MS));
        // Report before `ranges` overflows, or the author would resend the evicted messages.
        let is_filling = self.ranges.len() >= RECEIPT_RANGES_MAX / 2;
        self.due_ms = Some(match is_filling {
            true => now_ms,
            false => self.due_ms.unwrap_or(batched_ms),
        });
    }

    fn keep_ranges(&mut self, count: usize) {
        self.ranges.drain(..self.ranges.len().saturating_sub(count));
    }
}

/// Tracks which of this device's messages the member has confirmed, and which are missing.
#[derive(Clone, PartialEq, Eq, prost::Message)]
struct Outgoing {
    /// Every message counter up to this one is confirmed, listed in `missing` or abandoned.
    #[prost(uint64, tag = "1")]
    checked: u64,
    #[prost(btree_map = "uint64, message", tag = "2")]
    missing: BTreeMap<u64, Missing>,
    #[prost(uint64, tag = "3")]
    read: u64,
    /// How many receipt requests in a row have gone unanswered.
    #[prost(uint32, tag = "4")]
    requests: u32,
    #[prost(uint64, optional, tag = "5")]
    request_due_ms: Option<u64>,
    /// The last message counter that this device used before it learned of the member.
    #[prost(uint64, tag = "6")]
    joined: u64,
    /// The counter of the history offer that was sent to the member, or 0 if there was none.
    #[prost(uint64, tag = "7")]
    history: u64,
    /// The last message counter at which the member is known to have had receipts switched off.
    #[prost(uint64, tag = "8")]
    unreceipted: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
struct Missing {
    #[prost(uint32, tag = "1")]
    attempts: u32,
    /// The sequence number of the last attempt.
    #[prost(uint64, tag = "2")]
    sequence: u64,
    /// Whether this is for the member although it predates [`Outgoing::joined`].
    #[prost(bool, tag = "3")]
    is_for_history: bool,
}

/// The message counters that a receipt shows to be delivered, read or lost.
#[derive(Debug, Default, PartialEq, Eq)]
struct Verdict {
    delivered: Vec<RangeInclusive<u64>>,
    read: Option<RangeInclusive<u64>>,
    lost: Vec<u64>,
}

impl Outgoing {
    /// Applies a receipt. The caller must have dropped ranges whose checksum doesn't match ours.
    fn handle_receipt(&mut self, receipt: &Receipt, last_counter: u64) -> Verdict {
        let ranges = &receipt.ranges;
        let range_of = |counter: u64| {
            let mut ranges = ranges.iter();
            ranges.find(|range| (range.first..=range.last).contains(&counter))
        };
        let unchecked = self.checked.saturating_add(1);
        let mut delivered: Vec<_> = ranges
            .iter()
            .map(|range| unchecked.clamp(range.first, range.last)..=range.last)
            .collect();
        let found = self
            .missing
            .extract_if(.., |counter, _| range_of(*counter).is_some());
        delivered.extend(found.map(|(counter, _)| counter..=counter));

        let ends = ranges.iter().map(|range| range.last);
        let horizon = ends
            .chain(receipt.request.map(|request| request.counter))
            .max();
        let horizon = horizon.unwrap_or(0).min(last_counter);
        self.checked = self.checked.max(horizon.saturating_sub(RESEND_HISTORY_MAX));
        while self.checked < horizon && self.missing.len() < RESENDS_AT_ONCE_MAX {
            self.checked = self.checked.saturating_add(1);
            match range_of(self.checked) {
                Some(range) => self.checked = range.last,
                None => _ = self.missing.entry(self.checked).or_default(),
            }
        }

        self.requests = 0;
        if self.missing.is_empty() {
            self.request_due_ms = None;
        }
        Verdict {
            delivered: merged(delivered),
            read: self.take_read(receipt.read.min(last_counter)),
            lost: self.take_lost(receipt.request),
        }
    }

    fn take_read(&mut self, read: u64) -> Option<RangeInclusive<u64>> {
        let before = std::mem::replace(&mut self.read, read);
        let before = before.max(read.saturating_sub(READ_RECEIPT_MESSAGES_MAX));
        (before < read).then(|| before.saturating_add(1)..=read)
    }

    /// Returns the missing counters to resend: those not resent since `request` was made. Counters
    /// that have no attempts left are dropped instead.
    fn take_lost(&mut self, request: Option<ReceiptRequest>) -> Vec<u64> {
        let asked = request.map_or(0, |request| request.sequence);
        let is_lost = |missing: &Missing| missing.sequence <= asked;
        self.missing
            .retain(|_, missing| !is_lost(missing) || missing.attempts < RESEND_ATTEMPTS_MAX);
        let lost = self.missing.iter().filter(|(_, missing)| is_lost(missing));
        lost.map(|(counter, _)| *counter).collect()
    }

    /// Handles that the message with this counter isn't for the member. If all before it are
    /// settled, the member isn't asked for a receipt, and so doesn't learn when it was sent.
    const fn skip(&mut self, counter: u64) {
        if self.checked.saturating_add(1) == counter {
            self.checked = counter;
        }
    }

    const fn handle_history(&mut self, counter: u64) {
        self.history = counter;
    }

    /// Whether `counter` is the member's history offer, and a receipt may yet show that it is lost.
    fn may_resend_history(&self, counter: u64) -> bool {
        let is_unconfirmed = counter > self.checked || self.missing.contains_key(&counter);
        counter == self.history && counter > self.unreceipted && is_unconfirmed
    }

    /// Tracks something that was queued for a new member afterwards, to resend it if lost.
    fn handle_missed(&mut self, counter: u64, sequence: u64) {
        if self.missing.len() < RESENDS_AT_ONCE_MAX || self.missing.contains_key(&counter) {
            let missing = Missing {
                attempts: 0,
                sequence,
                is_for_history: true,
            };
            self.missing.insert(counter, missing);
        }
    }

    /// Tracks a message that was resent under `sequence`, as `checked` may have passed its counter.
    fn await_receipt(&mut self, counter: u64, sequence: u64) {
        if (self.missing.len() as u64) < RESEND_HISTORY_MAX {
            self.missing.entry(counter).or_default().sequence = sequence;
        }
    }

    /// Records that the member had receipts off up to `last_counter`. Those messages aren't resent:
    /// nothing suggests they were lost, and a later thief of its keys must not be able to get them.
    const fn handle_receipts_off(&mut self, last_counter: u64) {
        self.unreceipted = last_counter;
    }

    /// Whether this device knew of the member when it used `counter`.
    const fn was_member_at(&self, counter: u64) -> bool {
        counter > self.joined
    }

    /// Returns whether the message with this counter and body may be resent to `member`. For a
    /// text, the store also checks that the member was among its recipients.
    fn is_entitled(&self, member: &SigningPublic, counter: u64, body: &[u8]) -> bool {
        if self.is_for_others(member, counter, body) {
            return false;
        }
        let body = Body::decode(body);
        match body.kind {
            BodyKind::Action(Action::Delete { .. } | Action::Expire { .. })
            | BodyKind::HistoryNotice(_) => true,
            _ if counter <= self.unreceipted => false,
            _ if body.attributes.history_messages.is_some() => true,
            _ => {
                let missing = self.missing.get(&counter);
                self.was_member_at(counter) || missing.is_some_and(|missing| missing.is_for_history)
            }
        }
    }

    /// Whether the message with this counter and body is only for members other than `member`.
    fn is_for_others(&self, member: &SigningPublic, counter: u64, body: &[u8]) -> bool {
        let decoded = Body::decode(body);
        !may_reach(body, member)
            || matches!(decoded.kind, BodyKind::HistoryNotice(notice) if notice.author != *member)
            || (decoded.attributes.history_messages.is_some() && counter != self.history)
    }

    /// Records that a lost message was requeued under `sequence`, or stops tracking it if `None`.
    fn handle_resent(&mut self, counter: u64, sequence: Option<u64>) {
        if let (Some(last), Some(sequence)) = (self.missing.remove(&counter), sequence) {
            let attempts = last.attempts.saturating_add(1);
            self.missing.insert(
                counter,
                Missing {
                    attempts,
                    sequence,
                    ..last
                },
            );
        }
    }

    /// Resets the backoff of receipt requests, because the member has shown that it is online.
    const fn handle_activity(&mut self) {
        if self.requests > 0 {
            (self.requests, self.request_due_ms) = (0, None);
        }
    }

    /// Whether the member has ignored so many requests that it probably doesn't support receipts.
    const fn is_silent(&self) -> bool {
        self.requests >= RECEIPT_PROBES_MAX
    }

    /// When to ask for a receipt, if a message is unconfirmed; 0 if that isn't scheduled yet.
    fn next_request_ms(&self, last_counter: u64) -> Option<u64> {
        let is_unconfirmed = self.checked < last_counter || !self.missing.is_empty();
        is_unconfirmed.then(|| self.request_due_ms.unwrap_or(0))
    }

    /// Schedules the next request. Returns whether one is due now.
    fn take_request(&mut self, last_counter: u64, now_ms: u64) -> bool {
        let is_time = |due_ms| is_due(due_ms, RECEIPT_REQUEST_MAX_MS, now_ms);
        if !self.next_request_ms(last_counter).is_some_and(is_time) {
            return false;
        }
        let was_scheduled = self.request_due_ms.is_some();
        self.requests = self.requests.saturating_add(was_scheduled.into());
        let doublings = self.requests.saturating_mul(2);
        let delay_ms = doubled_ms(RECEIPT_REQUEST_FIRST_MS, doublings, RECEIPT_REQUEST_MAX_MS);
        self.request_due_ms = Some(now_ms.saturating_add(delay_ms));
        was_scheduled
    }
}

/// Sorts the ranges and merges those that overlap.
fn merged(mut ranges: Vec<RangeInclusive<u64>>) -> Vec<RangeInclusive<u64>> {
    ranges.sort_by_key(|range| *range.start());
    ranges.dedup_by(|next, kept| {
        let overlaps = next.start() <= kept.end();
        if overlaps {
            *kept = *kept.start()..=*kept.end().max(next.end());
        }
        overlaps
    });
    ranges
}

/// Whether `due_ms` has passed, or is so far ahead that the clock must have been set back.
const fn is_due(due_ms: u64, delay_ms_max: u64, now_ms: u64) -> bool {
    due_ms <= now_ms || due_ms.saturating_sub(now_ms) > delay_ms_max
}
