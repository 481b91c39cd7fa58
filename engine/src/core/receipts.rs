//! The receipts between this device and one member: what to confirm, and what to send again.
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
use sealpost_protocol::limit::RECEIPT_RANGES_MAX;

use super::timing::{
    READ_RECEIPT_MESSAGES_MAX, RECEIPT_DELAY_MS, RECEIPT_INTERVAL_MS, RECEIPT_PROBES_MAX,
    RECEIPT_RANGES_REPEATED, RECEIPT_REQUEST_FIRST_MS, RECEIPT_REQUEST_MAX_MS, RESEND_ATTEMPTS_MAX,
    RESEND_HISTORY_MAX, RESENDS_AT_ONCE_MAX, doubled_ms,
};

/// The state of receipts in both directions. It is stored as one protobuf value.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Peer {
    #[prost(message, required, tag = "1")]
    pub(super) incoming: Incoming,
    #[prost(message, required, tag = "2")]
    pub(super) outgoing: Outgoing,
}

impl Peer {
    /// A member that gets this device's messages after `last_counter`. The last counters before
    /// that count as lost, so that it gets the deletions among them: its history may predate those.
    pub(super) fn new(last_counter: u64) -> Self {
        let mut peer = Self::default();
        peer.outgoing.joined = last_counter;
        peer.outgoing.checked = last_counter.saturating_sub(RESENDS_AT_ONCE_MAX as u64);
        peer
    }
}

/// What this device has stored of the member's messages.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct Incoming {
    /// The one that changed last is last.
    #[prost(message, repeated, tag = "1")]
    ranges: Vec<CounterRange>,
    #[prost(uint64, tag = "2")]
    read: u64,
    /// The request that isn't answered yet.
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
}

impl Incoming {
    /// A message is stored, or was before. `is_unread` says that it is new to the user.
    pub(super) fn handle_message(
        &mut self,
        serial: Serial,
        checksum: u32,
        is_unread: bool,
        now_ms: u64,
    ) {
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
        if is_unread {
            self.read = self.read.min(before);
        }
        self.is_deferred = serial.defers_receipt;
        self.owe_receipt(now_ms);
    }

    pub(super) fn handle_request(&mut self, request: ReceiptRequest, now_ms: u64) {
        (self.request, self.is_deferred) = (Some(request), false);
        self.owe_receipt(now_ms);
    }

    /// The user has read the member's messages up to `counter`.
    pub(super) fn handle_read(&mut self, counter: u64, now_ms: u64) {
        if counter > self.read {
            self.read = counter;
            self.owe_receipt(now_ms);
        }
    }

    /// Makes a receipt that is owed due at once. Returns whether there is one.
    pub(super) fn hurry(&mut self) -> bool {
        self.due_ms = self.due_ms.map(|_| 0);
        self.due_ms.is_some()
    }

    pub(super) const fn next_receipt_ms(&self) -> Option<u64> {
        self.due_ms
    }

    /// The receipt, if it is due.
    pub(super) fn take_receipt(&mut self, discloses_read: bool, now_ms: u64) -> Option<Receipt> {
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
        // Ranges that are dropped before they are reported would be sent again.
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

/// What the member has confirmed of this device's messages.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(super) struct Outgoing {
    /// Each counter up to this one is confirmed, missing or given up.
    #[prost(uint64, tag = "1")]
    checked: u64,
    #[prost(btree_map = "uint64, message", tag = "2")]
    missing: BTreeMap<u64, Missing>,
    #[prost(uint64, tag = "3")]
    read: u64,
    /// How many requests have gone unanswered.
    #[prost(uint32, tag = "4")]
    requests: u32,
    #[prost(uint64, optional, tag = "5")]
    request_due_ms: Option<u64>,
    /// The last counter before this device knew of the member.
    #[prost(uint64, tag = "6")]
    joined: u64,
    /// The counter of the history that was offered to the member, or 0.
    #[prost(uint64, tag = "7")]
    history: u64,
    /// The last counter at which the member is known to have sent no receipts.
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
    /// Whether it changes a message that was passed on to the member, and so may predate the member.
    #[prost(bool, tag = "3")]
    is_for_history: bool,
}

/// What follows from a receipt.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Verdict {
    pub(super) delivered: Vec<RangeInclusive<u64>>,
    pub(super) read: Option<RangeInclusive<u64>>,
    pub(super) lost: Vec<u64>,
}

impl Outgoing {
    /// Takes a receipt whose ranges all end in a message of this device.
    pub(super) fn handle_receipt(&mut self, receipt: &Receipt, last_counter: u64) -> Verdict {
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

    /// The missing messages whose last attempt failed too. Those without attempts left are given up.
    fn take_lost(&mut self, request: Option<ReceiptRequest>) -> Vec<u64> {
        let asked = request.map_or(0, |request| request.sequence);
        let is_lost = |missing: &Missing| missing.sequence <= asked;
        self.missing
            .retain(|_, missing| !is_lost(missing) || missing.attempts < RESEND_ATTEMPTS_MAX);
        let lost = self.missing.iter().filter(|(_, missing)| is_lost(missing));
        lost.map(|(counter, _)| *counter).collect()
    }

    pub(super) const fn handle_history(&mut self, counter: u64) {
        self.history = counter;
    }

    /// An action that the member's history lacks was queued under `sequence`.
    pub(super) fn handle_missed(&mut self, counter: u64, sequence: u64) {
        if self.missing.len() < RESENDS_AT_ONCE_MAX || self.missing.contains_key(&counter) {
            let missing = Missing {
                attempts: 0,
                sequence,
                is_for_history: true,
            };
            self.missing.insert(counter, missing);
        }
    }

    /// The member has sent no receipts up to `last_counter`. That those messages are unconfirmed is
    /// no sign of a loss, and whoever gets hold of its keys later must not be able to fetch them.
    pub(super) const fn handle_receipts_off(&mut self, last_counter: u64) {
        self.unreceipted = last_counter;
    }

    /// Whether this device knew of the member when it used `counter`.
    pub(super) const fn was_member_at(&self, counter: u64) -> bool {
        counter > self.joined
    }

    /// Whether the member, whose key is `member`, may be resent the message with this counter and
    /// body. The store checks that it is in the audience of a text.
    pub(super) fn is_entitled(&self, member: &SigningPublic, counter: u64, body: &[u8]) -> bool {
        let body = Body::decode(body);
        match body.kind {
            BodyKind::Action(Action::Delete { .. }) => true,
            BodyKind::HistoryNotice(notice) => notice.author == *member,
            _ if counter <= self.unreceipted => false,
            _ if body.attributes.history_messages.is_some() => counter == self.history,
            _ => {
                let missing = self.missing.get(&counter);
                self.was_member_at(counter) || missing.is_some_and(|missing| missing.is_for_history)
            }
        }
    }

    /// A lost message was queued under `sequence`, or with `None`, can't be sent again.
    pub(super) fn handle_resent(&mut self, counter: u64, sequence: Option<u64>) {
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

    /// The member is online, so a long pause before the next request is pointless.
    pub(super) const fn handle_activity(&mut self) {
        if self.requests > 0 {
            (self.requests, self.request_due_ms) = (0, None);
        }
    }

    /// Whether the member has left so many requests unanswered that it may send no receipts.
    pub(super) const fn is_silent(&self) -> bool {
        self.requests >= RECEIPT_PROBES_MAX
    }

    /// When to ask for a receipt, if a message is unconfirmed; 0 if that isn't scheduled yet.
    pub(super) fn next_request_ms(&self, last_counter: u64) -> Option<u64> {
        let is_unconfirmed = self.checked < last_counter || !self.missing.is_empty();
        is_unconfirmed.then(|| self.request_due_ms.unwrap_or(0))
    }

    /// Schedules the next request. Returns whether one is due now.
    pub(super) fn take_request(&mut self, last_counter: u64, now_ms: u64) -> bool {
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

/// The same counters, each in one range only.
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

/// A time further away than the longest delay means that the clock was set back.
const fn is_due(due_ms: u64, delay_ms_max: u64, now_ms: u64) -> bool {
    due_ms <= now_ms || due_ms.saturating_sub(now_ms) > delay_ms_max
}
