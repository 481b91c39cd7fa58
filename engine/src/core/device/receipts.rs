//! Sends and processes receipts, and resends lost messages. See [`crate::core::receipts`].

use std::collections::BTreeMap;

use rand_core::CryptoRngCore;
use sealpost_protocol::body::Body;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::conversation::{Receipt, ReceiptMessage, ReceiptRequest, checksum};
use sealpost_protocol::key::{DeviceKeys, SigningPublic};

use super::Device;
use crate::core::conversation::{Confirmation, Conversation, Receipts, Resendable};
use crate::core::receipts::Peer;
use crate::core::status::{Connection, Phase};
use crate::core::step::{Change, Lookup, LookupError, OutboxKind};

impl Device {
    /// Sets which receipts this device sends, and tells the members.
    pub fn handle_receipts(&mut self, receipts: Receipts) {
        self.change_options(|options| options.receipts = receipts);
        self.may_announce = true;
    }

    /// Schedules read receipts, if enabled, for each author's messages up to the given counter.
    pub fn handle_read(&mut self, counters: BTreeMap<SigningPublic, u64>, now_ms: u64) {
        if self.options().receipts == Receipts::Read {
            for (author, counter) in counters {
                self.change_peer(&author, |peer| peer.incoming.handle_read(counter, now_ms));
            }
        }
    }

    /// Makes pending receipts due now, skipping the batching delay. Returns whether there are any.
    pub fn handle_flush_receipts(&mut self) -> bool {
        let mut is_any = false;
        for to in self.reachable() {
            is_any |= self.change_peer(&to.signing, |peer| peer.incoming.make_due()) == Some(true);
        }
        is_any
    }

    /// How many pushes outside the outbox, such as receipts, the relay hasn't answered.
    #[must_use]
    pub const fn untracked_pushes(&self) -> usize {
        self.untracked_pushes
    }

    /// Adds a stored message to the next receipt for its author. `is_unread` says that the local
    /// user has yet to read it.
    pub(super) fn note_stored(
        &mut self,
        author: &SigningPublic,
        body: &Body,
        is_unread: bool,
        now_ms: u64,
    ) {
        if let Some(serial) = body.attributes.serial
            && let Some(id) = &body.id
        {
            self.change_peer(author, |peer| {
                let checksum = checksum(id);
                peer.incoming
                    .handle_message(serial, checksum, is_unread, now_ms);
                peer.outgoing.handle_activity();
            });
        }
    }

    /// Handles a receipt or a request for one. If its sender isn't a member, it is dropped without
    /// a delivery issue, because no message is lost.
    pub(super) fn receive_receipt(
        &mut self,
        from: &SigningPublic,
        message: ReceiptMessage,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        match message {
            _ if self.phase != Phase::Member => {}
            ReceiptMessage::Receipt(receipt) => {
                // A failed lookup can be ignored, because a later receipt request prompts another.
                let _ = self.take_receipt(from, receipt, now_ms, lookup);
            }
            ReceiptMessage::Request(request) => {
                self.check_prekeys_without_queries(from, now_ms);
                self.change_peer(from, |peer| {
                    peer.incoming.handle_request(request, now_ms);
                    peer.outgoing.handle_activity();
                });
            }
            _ => {}
        }
    }

    fn take_receipt(
        &mut self,
        from: &SigningPublic,
        mut receipt: Receipt,
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Result<(), LookupError> {
        for range in std::mem::take(&mut receipt.ranges) {
            if lookup.counted_checksum(range.last)? == Some(range.checksum) {
                receipt.ranges.push(range);
            }
        }
        self.note_receipts_off(from);
        let last_counter = self.last_counter();
        let take = |peer: &mut Peer| peer.outgoing.handle_receipt(&receipt, last_counter);
        let (Some(verdict), Some(member)) = (self.change_peer(from, take), self.member(from))
        else {
            return Ok(());
        };
        let delivered = verdict.delivered.into_iter().map(|range| (range, false));
        for (counters, is_read) in delivered.chain(verdict.read.map(|range| (range, true))) {
            self.step.changes.push(Change::Confirmed(Confirmation {
                member: member.id.clone(),
                counters,
                is_read,
                at_ms: now_ms,
            }));
        }
        // Resend only when the member's queue is empty, so that its receipts can't fill the outbox.
        if !self.step.may_delete() && !self.outbox.has_copies_for(&member.keys.noise) {
            for counter in verdict.lost {
                let sequence = self.resend(counter, member.keys, now_ms, lookup)?;
                self.change_peer(from, |peer| peer.outgoing.handle_resent(counter, sequence));
            }
        }
        Ok(())
    }

    /// Queues a lost message for one member, and returns its new sequence number.
    fn resend(
        &mut self,
        counter: u64,
        to: DeviceKeys,
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Result<Option<u64>, LookupError> {
        if self
            .exchange(&to.signing)
            .is_some_and(|of| of.held_offer == Some(counter))
        {
            return Ok(None);
        }
        let member = to.signing.member_id();
        let peer = self.conversation().and_then(|of| of.peers.get(&to.signing));
        let is_entitled = |message: &Resendable| {
            peer.is_some_and(|peer| {
                peer.outgoing
                    .is_entitled(&to.signing, counter, &message.body)
            })
        };
        let message = lookup.resendable(counter, &member)?.filter(is_entitled);
        Ok(message.and_then(|message| self.queue_resend(message, to, now_ms)))
    }

    /// Queues a message for one member under a new sequence number, and returns that number.
    pub(super) fn queue_resend(
        &mut self,
        message: Resendable,
        to: DeviceKeys,
        now_ms: u64,
    ) -> Option<u64> {
        let sequence = self.next_sequence(now_ms).ok()?;
        let id = self.take_sequence(sequence);
        if let Some(position) = message.position {
            let members = vec![to.signing.member_id()];
            self.step.changes.push(Change::MessageResent {
                position,
                id,
                members,
            });
        }
        let kind = OutboxKind::Sync { sent_at_ms: now_ms };
        self.queue(sequence, kind, None, message.body, &[to]);
        Some(sequence)
    }

    /// Pushes the receipts and receipt requests that are due.
    pub(super) fn push_receipts(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        let (receipts, counter) = (self.options().receipts, self.last_counter());
        for to in self.reachable() {
            let may_request = self.may_request(&to);
            let request = ReceiptRequest {
                counter,
                sequence: self.last_sequence,
            };
            let due = self.change_peer(&to.signing, |peer| {
                let receipt = peer
                    .incoming
                    .take_receipt(receipts == Receipts::Read, now_ms);
                let receipt = receipt.filter(|_| receipts != Receipts::Off);
                let asks = may_request && peer.outgoing.take_request(counter, now_ms);
                [
                    receipt.map(ReceiptMessage::Receipt),
                    asks.then_some(ReceiptMessage::Request(request)),
                ]
            });
            for message in due.into_iter().flatten().flatten() {
                let mut id = [0; _];
                rng.fill_bytes(&mut id);
                self.push_untracked(to.noise, &message.to_body(id), now_ms, rng);
            }
        }
    }

    pub(super) fn save_peers(&mut self) {
        for member in std::mem::take(&mut self.changed_peers) {
            let peer = self.conversation().and_then(|of| of.peers.get(&member));
            let change = Change::PeerSaved(member, peer.cloned().map(Box::new));
            self.step.changes.push(change);
        }
    }

    /// When the next receipt or request is due.
    pub(super) fn next_receipt_ms(&self) -> Option<u64> {
        let peers = &self.conversation()?.peers;
        let due = |to: DeviceKeys| {
            let peer = peers.get(&to.signing)?;
            let request = peer.outgoing.next_request_ms(self.last_counter());
            let request = request.filter(|_| self.may_request(&to));
            request
                .into_iter()
                .chain(peer.incoming.next_receipt_ms())
                .min()
        };
        self.reachable().into_iter().filter_map(due).min()
    }

    /// Deletes the receipt state of former members, and creates it for new ones.
    pub(super) fn sync_peers(&mut self) {
        let (Some(roster), Some(membership)) = (&mut self.roster, &self.membership) else {
            return;
        };
        let Conversation {
            peers,
            last_counted,
            ..
        } = &mut roster.conversation;
        let view = membership.view();
        let former = peers.extract_if(.., |member, _| !view.contains_key(member));
        self.changed_peers.extend(former.map(|(member, _)| member));
        for member in view.keys().filter(|member| **member != self.keys.signing) {
            peers.entry(*member).or_insert_with(|| {
                self.changed_peers.insert(*member);
                Peer::new(last_counted.0)
            });
        }
    }

    pub(super) fn last_counter(&self) -> u64 {
        self.conversation().map_or(0, |of| of.last_counted.0)
    }

    /// Returns the members to which receipts and receipt requests can be pushed right now.
    pub(super) fn reachable(&self) -> Vec<DeviceKeys> {
        if self.phase != Phase::Member || self.connection != Connection::Connected {
            return Vec::new();
        }
        let members = self.view().map(|member| member.keys);
        members
            .filter(|to| to.signing != self.keys.signing && !self.holds_sync(to))
            .collect()
    }

    /// Returns whether to ask `to` for a receipt. Its queue must be empty: a request bypasses the
    /// outbox, and any copies that it overtook would appear to be lost.
    fn may_request(&self, to: &DeviceKeys) -> bool {
        // A member with no announcement may not support receipts, so stop if it never answers.
        let sends_receipts = self.announces_receipts(&to.signing).unwrap_or_else(|| {
            let peer = self.conversation().and_then(|of| of.peers.get(&to.signing));
            peer.is_some_and(|peer| !peer.outgoing.is_silent())
        });
        sends_receipts && !self.outbox.has_copies_for(&to.noise)
    }

    /// Rules out resending the messages so far, if the member has announced that it sends no
    /// receipts. Silence doesn't count, because the member may only be offline.
    pub(super) fn note_receipts_off(&mut self, member: &SigningPublic) {
        if self.announces_receipts(member) == Some(false) {
            let counter = self.last_counter();
            self.change_peer(member, |peer| peer.outgoing.handle_receipts_off(counter));
        }
    }

    /// Whether the history offer with this counter waits for a prekey, or may have to be resent.
    pub(crate) fn may_send_history_offer(&self, counter: u64) -> bool {
        self.roster.as_ref().is_some_and(|roster| {
            let is_held = roster
                .prekeys
                .values()
                .any(|of| of.held_offer == Some(counter));
            is_held
                || roster.conversation.peers.iter().any(|(member, peer)| {
                    peer.outgoing.may_resend_history(counter)
                        && self.announces_receipts(member) != Some(false)
                })
        })
    }

    /// Whether the member sends receipts, if its announcement has arrived.
    pub(super) fn announces_receipts(&self, member: &SigningPublic) -> Option<bool> {
        self.pin(member)?.has_feature(Capabilities::RECEIPTS)
    }

    pub(super) fn change_peer<T>(
        &mut self,
        member: &SigningPublic,
        change: impl FnOnce(&mut Peer) -> T,
    ) -> Option<T> {
        let peer = self.roster.as_mut()?.conversation.peers.get_mut(member)?;
        let before = peer.clone();
        let result = change(peer);
        if *peer != before {
            self.changed_peers.insert(*member);
        }
        Some(result)
    }
}
