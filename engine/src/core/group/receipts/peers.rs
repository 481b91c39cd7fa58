//! Sends and processes the [receipts](super) of all members, and resends lost messages.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::addressing::Addressing;
use sealpost_protocol::body::Body;
use sealpost_protocol::conversation::{Receipt, ReceiptMessage, ReceiptRequest, Serial, checksum};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};

use super::Peer;
use crate::core::group::context::Context;
use crate::core::group::conversation::{Confirmation, Receipts, Resendable};
use crate::core::group::members::Members;
use crate::core::group::step::{Change, Lookup, LookupError, Step};
use crate::core::timing::RESEND_HISTORY_MAX;

mod clocks;
pub(super) mod restores;
#[cfg(test)]
mod tests;
pub(super) mod unnoticed;

/// The receipt state for every other member, and this device's count of its own messages.
#[derive(Default)]
pub(in crate::core) struct Peers {
    peers: BTreeMap<SigningPublic, Peer>,
    /// The counter and checksum of the last message that this device sent with a serial.
    last_counted: (u64, u32),
    /// The members whose state must be saved in the next drain.
    changed: BTreeSet<SigningPublic>,
    /// Whether this machine has raised `storeRestored`.
    has_reported_restore: bool,
}

/// This device's messages.
impl Peers {
    pub(crate) fn restore(
        mut peers: BTreeMap<SigningPublic, Peer>,
        last_counted: (u64, u32),
    ) -> Self {
        peers.values_mut().for_each(|peer| peer.incoming.upgrade());
        Self {
            peers,
            last_counted,
            ..Self::default()
        }
    }

    /// Returns the serial that receipts will use for the next message, or `None` outside a group.
    pub(crate) fn next_serial(&self, cx: &Context) -> Option<Serial> {
        let mut serial = Serial::after(self.last_counted);
        // Receipts would fill the inbox of a program that only sends.
        serial.defers_receipt = !cx.inbox.has_handler();
        cx.is_member().then_some(serial)
    }

    /// Records the counter and checksum of a message that was sent, if it has a serial.
    pub(crate) fn count(&mut self, counted: Option<(u64, u32)>) {
        self.last_counted = counted.unwrap_or(self.last_counted);
    }

    /// Like [`Self::count`], for a message that may be addressed to some members only.
    pub(crate) fn count_for(&mut self, counted: Option<(u64, u32)>, to: Option<&Addressing>) {
        self.count(counted);
        let Some(((counter, _), to)) = counted.zip(to) else {
            return;
        };
        for (member, peer) in self.peers.iter_mut().filter(|(key, _)| !to.reaches(key)) {
            peer.outgoing.skip(counter);
            self.changed.insert(*member);
        }
    }

    /// Records that the last message offered the history to a member, and returns its counter.
    pub(crate) fn handle_history_offer(&mut self, to: &SigningPublic) -> u64 {
        let counter = self.last_counter();
        self.change(to, |peer| peer.outgoing.handle_history(counter));
        counter
    }

    /// Records that an action which was missing from the member's history has been queued.
    pub(crate) fn handle_missed(&mut self, to: &SigningPublic, counter: u64, sequence: u64) {
        self.change(to, |peer| peer.outgoing.handle_missed(counter, sequence));
    }

    /// Saves what a member's receipt confirms, and returns the counters that should be resent now.
    /// The receipt comes with the sequence number of its envelope.
    pub(crate) fn handle_receipt(
        &mut self,
        cx: &mut Context,
        from: &DeviceKeys,
        (sequence, mut receipt): (u64, Receipt),
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Result<Vec<u64>, LookupError> {
        for range in std::mem::take(&mut receipt.ranges) {
            if lookup.counted_checksum(range.last)? == Some(range.checksum) {
                receipt.ranges.push(range);
            }
        }
        self.note_receipts_off(&cx.members, &from.signing);
        let last_counter = self.last_counter();
        let take = |peer: &mut Peer| {
            (!peer.losses.is_void(sequence)).then(|| {
                let mut verdict = peer.outgoing.handle_receipt(&receipt, last_counter);
                let found = peer.losses.handle_receipt(&receipt, sequence);
                verdict.delivered.extend(found);
                verdict
            })
        };
        let Some(verdict) = self.change(&from.signing, take).flatten() else {
            return Ok(Vec::new());
        };
        let delivered = verdict.delivered.into_iter().map(|range| (range, false));
        for (counters, is_read) in delivered.chain(verdict.read.map(|range| (range, true))) {
            cx.save(Change::Confirmed(Confirmation {
                member: from.signing.member_id(),
                counters,
                is_read,
                at_ms: now_ms,
            }));
        }
        // Resend only when the member's queue is empty, so that its receipts can't fill the outbox.
        let may_resend = !cx.step.may_delete() && !cx.outbox.has_copies_for(&from.noise);
        Ok(if may_resend { verdict.lost } else { Vec::new() })
    }

    /// Queues a lost message for one member, if it still exists and the member may have it.
    pub(crate) fn resend_lost(
        &mut self,
        cx: &mut Context,
        to: DeviceKeys,
        counter: u64,
        message: Option<Resendable>,
        now_ms: u64,
    ) {
        self.change(&to.signing, |Peer { outgoing, .. }| {
            let message = message.filter(|of| outgoing.is_entitled(&to.signing, counter, &of.body));
            let sequence = message.and_then(|message| cx.resend(message, &[to], now_ms).ok());
            outgoing.handle_resent(counter, sequence);
        });
    }

    /// Rules out resending the messages so far, if the member has announced that it sends no
    /// receipts. Silence doesn't count, because the member may only be offline.
    pub(crate) fn note_receipts_off(&mut self, members: &Members, member: &SigningPublic) {
        if members.sends_receipts(member) == Some(false) {
            let counter = self.last_counter();
            self.change(member, |peer| peer.outgoing.handle_receipts_off(counter));
        }
    }

    /// Whether the history offer with this counter may have to be resent.
    pub(crate) fn may_resend_history(&self, members: &Members, counter: u64) -> bool {
        self.peers.iter().any(|(member, peer)| {
            peer.outgoing.may_resend_history(counter)
                && members.sends_receipts(member) != Some(false)
        })
    }

    const fn last_counter(&self) -> u64 {
        self.last_counted.0
    }

    const fn oldest_resendable(&self) -> u64 {
        self.last_counter().saturating_sub(RESEND_HISTORY_MAX - 1)
    }
}

/// The members' messages.
impl Peers {
    /// Adds a stored message to the next receipt for its author. `is_unread` says that the local
    /// user has yet to read it.
    pub(crate) fn handle_stored(
        &mut self,
        author: &SigningPublic,
        body: &Body,
        is_unread: bool,
        now_ms: u64,
    ) {
        if let Some(serial) = body.attributes.serial
            && let Some(id) = &body.id
        {
            self.change(author, |peer| {
                let checksum = checksum(id);
                peer.incoming
                    .handle_message(serial, checksum, is_unread, now_ms);
                peer.outgoing.handle_activity();
            });
        }
    }

    /// Schedules a read receipt for the author's messages up to `counter`.
    pub(crate) fn handle_read(&mut self, author: &SigningPublic, counter: u64, now_ms: u64) {
        self.change(author, |peer| peer.incoming.handle_read(counter, now_ms));
    }

    pub(crate) fn handle_request(
        &mut self,
        from: &SigningPublic,
        request: ReceiptRequest,
        now_ms: u64,
    ) {
        self.change(from, |peer| {
            peer.incoming.handle_request(request, now_ms);
            peer.outgoing.handle_activity();
        });
    }

    /// Makes the pending receipts due now. Returns whether there are any.
    pub(crate) fn flush(&mut self, reachable: &[DeviceKeys]) -> bool {
        let mut is_any = false;
        for to in reachable {
            is_any |= self.change(&to.signing, |peer| peer.incoming.make_due()) == Some(true);
        }
        is_any
    }
}

/// The work of a drain.
impl Peers {
    /// Deletes the state of former members, and creates it for new ones.
    pub(crate) fn follow_members(&mut self, members: &Members) {
        let former = self.peers.extract_if(.., |key, _| !members.contains(key));
        self.changed.extend(former.map(|(member, _)| member));
        for member in members.others().map(|member| member.keys.signing) {
            self.peers.entry(member).or_insert_with(|| {
                self.changed.insert(member);
                Peer::new(self.last_counted.0)
            });
        }
    }

    /// Returns the receipt and the request that are due for a member.
    pub(crate) fn take_due(
        &mut self,
        cx: &Context,
        to: &DeviceKeys,
        receipts: Receipts,
        now_ms: u64,
    ) -> impl Iterator<Item = ReceiptMessage> + use<> {
        let (may_request, counter) = (self.may_request(cx, to), self.last_counter());
        let request = ReceiptRequest {
            counter,
            sequence: cx.identity.last_sequence(),
        };
        let due = self.change(
            &to.signing,
            |Peer {
                 incoming, outgoing, ..
             }| {
                let receipt = incoming.take_receipt(receipts == Receipts::Read, now_ms);
                let receipt = receipt.filter(|_| receipts != Receipts::Off);
                let asks = may_request && outgoing.take_request(counter, now_ms);
                [
                    receipt.map(ReceiptMessage::Receipt),
                    asks.then_some(ReceiptMessage::Request(request)),
                ]
            },
        );
        due.into_iter().flatten().flatten()
    }

    pub(crate) fn save(&mut self, step: &mut Step) {
        for member in std::mem::take(&mut self.changed) {
            let peer = self.peers.get(&member).cloned().map(Box::new);
            step.changes.push(Change::PeerSaved(member, peer));
        }
    }

    /// When the next receipt or request is due.
    pub(crate) fn next_wakeup(&self, cx: &Context, reachable: &[DeviceKeys]) -> Option<u64> {
        let due = |to: &DeviceKeys| {
            let peer = self.peers.get(&to.signing)?;
            let request = peer.outgoing.next_request_ms(self.last_counter());
            let request = request.filter(|_| self.may_request(cx, to));
            let receipt = peer.incoming.next_receipt_ms();
            let correction = peer.has_unexamined().then_some(0);
            request.into_iter().chain(receipt).chain(correction).min()
        };
        reachable.iter().filter_map(due).min()
    }

    /// Returns whether to ask `to` for a receipt. Its queue must be empty: a request bypasses the
    /// outbox, and any copies that it overtook would appear to be lost.
    fn may_request(&self, cx: &Context, to: &DeviceKeys) -> bool {
        // A member with no announcement may not support receipts, so stop if it never answers.
        let announced = cx.members.sends_receipts(&to.signing);
        let sends_receipts = announced.unwrap_or_else(|| {
            let peer = self.peers.get(&to.signing);
            peer.is_some_and(|peer| !peer.outgoing.is_silent())
        });
        sends_receipts && !cx.outbox.has_copies_for(&to.noise)
    }

    fn change<T>(
        &mut self,
        member: &SigningPublic,
        change: impl FnOnce(&mut Peer) -> T,
    ) -> Option<T> {
        let peer = self.peers.get_mut(member)?;
        let before = peer.clone();
        let result = change(peer);
        if *peer != before {
            self.changed.insert(*member);
        }
        Some(result)
    }
}
