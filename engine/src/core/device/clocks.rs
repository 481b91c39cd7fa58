//! Connects the members' clocks and the undelivered messages to the inbox and the outbox.
//!
//! The rules are in `docs/wire/clocks.md`.

use std::collections::BTreeMap;

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::conversation::Action;
use sealpost_protocol::copy_control::{self, CopyControl};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, MemberId, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::event::Event;
use crate::core::issue::SendFailure;
use crate::core::member_clock::is_too_old;
use crate::core::message::DeliveryState;
use crate::core::receipts::Peer;
use crate::core::sequence;
use crate::core::status::Phase;
use crate::core::step::{Change, Lookup};
use crate::core::timing::{CONTACT_PRECISION_MS, RESENDS_AT_ONCE_MAX};

impl Device {
    /// Returns each member's clock minus this device's, in ms, while the two are so far apart that
    /// the one that is ahead refuses the other's messages.
    #[must_use]
    pub fn clock_differences(&self) -> BTreeMap<MemberId, i64> {
        let peers = self.conversation().into_iter().flat_map(|of| &of.peers);
        peers
            .filter_map(|(member, peer)| Some((member.member_id(), peer.clock.difference_ms?)))
            .collect()
    }

    /// Learns from an envelope's number and timestamp, before the replay window judges it.
    /// Only a new highest number shows that its author is heard, because a relay can replay the rest.
    pub(super) fn read_clock(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        let (author, stamp_ms) = (&opened.author, opened.timestamp_ms);
        // A store of an earlier release knows only the number of the member's announcement.
        let announced = self.pin(author).and_then(|pin| pin.announcement.as_ref());
        let announced = announced.map_or(0, |(sequence, _)| *sequence);
        let highest = self.peer(author).map_or(0, |peer| peer.clock.sequence);
        if opened.sequence > highest.max(announced) && !is_too_old(stamp_ms, now_ms) {
            self.note_fresh(author, stamp_ms.min(now_ms));
        }
        self.change_clock(author, |peer| {
            peer.clock.sequence = peer.clock.sequence.max(announced);
            peer.clock
                .handle_envelope(opened.sequence, stamp_ms, now_ms);
        });
        // If a restart forgot this number, a replay could end a silence that begins before its date.
        if opened.sequence > highest
            && stamp_ms > now_ms.saturating_add(CONTACT_PRECISION_MS)
            && self.peer(author).is_some()
        {
            self.changed_peers.insert(*author);
        }
    }

    /// Records that an envelope which is no replay shows `member` to have been running at `at_ms`.
    fn note_fresh(&mut self, member: &SigningPublic, at_ms: u64) {
        self.note_contact(member, at_ms);
        self.change_clock(member, |peer| {
            peer.undelivered.is_due = !peer.undelivered.is_empty();
        });
    }

    /// Adds to a query or an answer the highest number that this device has seen from `member`.
    pub(super) fn add_highest_sequence(&self, member: &SigningPublic, body: &mut Vec<u8>) {
        let highest = self.peer(member).map_or(0, |peer| peer.clock.sequence);
        copy_control::add_highest_sequence(body, highest);
    }

    /// Learns from a query or an answer whether either device has forgotten sequence numbers.
    pub(super) fn compare_sequences(
        &mut self,
        opened: &OpenedEnvelope,
        message: &CopyControl,
        now_ms: u64,
    ) {
        let Some(from) = self
            .member(&opened.author)
            .filter(|_| self.follows_clocks())
        else {
            return;
        };
        self.changed_peers.insert(opened.author);
        // The numbers of a restored older release stay low, but a new confirmation is no replay.
        let is_new = |sequence: &u64| self.outbox.is_unconfirmed(&from.keys.noise, *sequence);
        if matches!(message, CopyControl::Answer { handled, .. } if handled.iter().any(is_new)) {
            self.note_fresh(&opened.author, now_ms);
            self.change_clock(&opened.author, |peer| {
                peer.clock.handle_latest(opened.timestamp_ms, now_ms);
            });
        }
        let seen = copy_control::highest_sequence(&opened.body);
        let Some(sequence) = sequence::after_report(self.last_sequence, seen, now_ms) else {
            return;
        };
        self.take_sequence(sequence);
        // The members have ignored what this device stated under the lower numbers.
        if self.change_peer(&opened.author, |peer| peer.clock.take_repeat(now_ms)) == Some(true) {
            for member in self.members() {
                self.announce_again(&member.keys.signing);
                self.repeat_statement(member.keys.signing, now_ms);
            }
            self.schedule_statement();
        }
    }

    /// Shows refused copies as failed, and queues the probes and resends that are due.
    pub(super) fn follow_clocks(&mut self, now_ms: u64, lookup: &impl Lookup) {
        self.note_undelivered(now_ms, lookup);
        if !self.follows_clocks() {
            return;
        }
        for to in Vec::from_iter(self.view().map(|member| member.keys)) {
            self.change_clock(&to.signing, |peer| {
                peer.undelivered.is_due |= peer.clock.check(now_ms);
            });
            let Some(peer) = self.peer(&to.signing) else {
                continue;
            };
            let clock = peer.clock;
            let resends = peer.undelivered.is_due && !peer.undelivered.is_empty();
            self.outbox.show_refused(&to.noise, &clock, &mut self.step);
            if !(resends || clock.wants_probe()) || !self.reachable().contains(&to) {
                continue;
            }
            if clock.wants_probe() {
                self.change_peer(&to.signing, |peer| peer.clock.handle_probed(now_ms));
                self.outbox.probe_clock(&to.noise);
            }
            if resends && !clock.is_ahead() && self.confirms_copies(&to.signing) == Some(true) {
                self.resend_undelivered(to, now_ms, lookup);
            }
        }
    }

    /// Remembers the copies that this step has removed unconfirmed, and shows them as failed. That
    /// isn't shown for a member that has announced nothing, because release 0.1 confirms no copy.
    pub(super) fn note_undelivered(&mut self, now_ms: u64, lookup: &impl Lookup) {
        for copy in self.outbox.take_unconfirmed() {
            let (member, sequence) = (copy.member, copy.sequence);
            let confirms = self.confirms_copies(&member);
            if !self.follows_clocks() || confirms == Some(false) {
                continue;
            }
            let id = MessageId::derive(&self.keys.signing, sequence);
            if confirms.is_some() && copy.was_on_relay {
                self.step.changes.push(Change::DeliveryChanged {
                    message: id,
                    member: member.member_id(),
                    state: DeliveryState::Failed(SendFailure::Expired),
                });
                self.emit(Event::MessageChanged { id });
            }
            // The store has the body until this step is committed.
            let Ok(Some(body)) = lookup.outbox_body(sequence) else {
                continue;
            };
            let body = Body::decode(&body);
            // The correction of the clock has also deleted the message that showed the failure.
            if let Some((stamp_ms, lifetime_s)) =
                copy.refused_stamp_ms.zip(body.attributes.lifetime_s)
                && now_ms.saturating_sub(stamp_ms) / 1_000 >= u64::from(lifetime_s)
                && !body.kind.is_hidden()
            {
                self.outbox.raise_expiry(id, now_ms, &mut self.step);
            }
            // The user decides about a message that never left, but can't repeat a deletion.
            let is_resent =
                copy.was_on_relay || matches!(body.kind, BodyKind::Action(Action::Delete { .. }));
            if is_resent && let Some(serial) = body.attributes.serial {
                self.change_peer(&member, |peer| {
                    peer.undelivered.insert(serial.counter);
                    peer.clock.handle_expiry(now_ms);
                });
            }
        }
    }

    /// Queues one batch of undelivered messages. The member's answer makes the next one due.
    fn resend_undelivered(&mut self, to: DeviceKeys, now_ms: u64, lookup: &impl Lookup) {
        let peer = self.peer(&to.signing).filter(|_| !self.step.may_delete());
        let Some(mut undelivered) = peer.map(|peer| peer.undelivered.clone()) else {
            return;
        };
        let mut resent = Vec::new();
        while resent.len() < RESENDS_AT_ONCE_MAX
            && let Some(counter) = undelivered.pop(self.last_counter())
        {
            let Ok(message) = lookup.undelivered(counter, &to.signing.member_id()) else {
                undelivered.insert(counter);
                break;
            };
            let sequence = message.and_then(|message| self.queue_resend(message, to, now_ms));
            resent.extend(sequence.map(|sequence| (counter, sequence)));
        }
        undelivered.is_due = false;
        let sends_receipts = self.announces_receipts(&to.signing) == Some(true);
        self.change_peer(&to.signing, |peer| {
            peer.undelivered = undelivered;
            for (counter, sequence) in resent.into_iter().filter(|_| sends_receipts) {
                peer.outgoing.await_receipt(counter, sequence);
            }
        });
    }

    /// Like [`Self::change_peer`], but a new number and timestamp alone cause no write. They are
    /// saved with the receipt state or the query that follows.
    fn change_clock(&mut self, member: &SigningPublic, change: impl FnOnce(&mut Peer)) {
        let is_enabled = self.follows_clocks();
        let roster = self.roster.as_mut().filter(|_| is_enabled);
        let Some(peer) = roster.and_then(|of| of.conversation.peers.get_mut(member)) else {
            return;
        };
        let side = |peer: &Peer| peer.clock.difference_ms.map(i64::signum);
        let duties = |peer: &Peer| (peer.clock.wants_probe(), peer.undelivered.is_due);
        let (side_before, duties_before) = (side(peer), duties(peer));
        change(peer);
        let is_visible = side(peer) != side_before;
        if is_visible || duties(peer) != duties_before {
            self.changed_peers.insert(*member);
        }
        if is_visible {
            self.emit(Event::MembersChanged(self.members()));
        }
    }

    fn follows_clocks(&self) -> bool {
        self.phase == Phase::Member && self.is_routing()
    }

    /// Whether the member answers queries, if its announcement has arrived.
    fn confirms_copies(&self, member: &SigningPublic) -> Option<bool> {
        self.pin(member)?.has_feature(Capabilities::SEVERAL_RELAYS)
    }

    fn peer(&self, member: &SigningPublic) -> Option<&Peer> {
        self.conversation()?.peers.get(member)
    }
}
