//! Connects the members' clocks and the undelivered messages to the inbox and the outbox.
//!
//! This needs kept copies and their queries. The rules are in `docs/wire/clocks.md`.

use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::Action;
use sealpost_protocol::copy_control;
use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};

use super::{Peer, Peers};
use crate::core::group::context::Context;
use crate::core::group::event::Event;
use crate::core::group::identity::sequence;
use crate::core::group::issue::SendFailure;
use crate::core::group::members::Members;
use crate::core::group::message::DeliveryState;
use crate::core::group::outbox::Unconfirmed;
use crate::core::group::receipts::member_clock::is_too_old;
use crate::core::group::step::{Change, Lookup};
use crate::core::timing::{CONTACT_PRECISION_MS, RESENDS_AT_ONCE_MAX};

impl Peers {
    /// Returns the member's clock minus this device's, in ms, while the two are so far apart that
    /// the one that is ahead refuses the other's messages.
    pub(crate) fn clock_difference(&self, member: &SigningPublic) -> Option<i64> {
        self.peers.get(member)?.clock.difference_ms
    }

    /// Returns the highest sequence number that this device has seen from `member`.
    pub(crate) fn highest_sequence(&self, member: &SigningPublic) -> u64 {
        self.peers.get(member).map_or(0, |peer| peer.clock.sequence)
    }

    /// Whether an envelope shows that its author is running. Only a new highest number does,
    /// because a relay can replay the rest.
    pub(crate) fn is_fresh(&self, members: &Members, opened: &OpenedEnvelope, now_ms: u64) -> bool {
        let highest = self.highest_sequence(&opened.author);
        opened.sequence > highest.max(announced_sequence(members, &opened.author))
            && !is_too_old(opened.timestamp_ms, now_ms)
    }

    /// Learns from an envelope's number and timestamp, before the replay window judges it.
    pub(crate) fn read_clock(&mut self, cx: &mut Context, opened: &OpenedEnvelope, now_ms: u64) {
        let (author, stamp_ms) = (&opened.author, opened.timestamp_ms);
        let is_highest = opened.sequence > self.highest_sequence(author);
        let is_fresh = self.is_fresh(&cx.members, opened, now_ms);
        let announced = announced_sequence(&cx.members, author);
        self.change_clock(
            cx,
            author,
            |Peer {
                 clock, undelivered, ..
             }| {
                if is_fresh {
                    undelivered.is_due = !undelivered.is_empty();
                }
                clock.sequence = clock.sequence.max(announced);
                clock.handle_envelope(opened.sequence, stamp_ms, now_ms);
            },
        );
        self.hear_witness(cx, opened, now_ms);
        // If a restart forgot this number, a replay could end a silence that begins before its date.
        if is_highest
            && stamp_ms > now_ms.saturating_add(CONTACT_PRECISION_MS)
            && self.peers.contains_key(author)
        {
            self.changed.insert(*author);
        }
    }

    /// Learns from a member's query or answer whether either device has forgotten sequence numbers.
    /// Returns whether this device should repeat what it stated under numbers that were too low.
    pub(crate) fn compare_sequences(
        &mut self,
        cx: &mut Context,
        from: &DeviceKeys,
        opened: &OpenedEnvelope,
        message: &CopyControl,
        now_ms: u64,
    ) -> bool {
        self.changed.insert(from.signing);
        // The numbers of a restored member may stay low, but a new confirmation is no replay.
        let is_new = |sequence: &u64| cx.outbox.is_unconfirmed(&from.noise, *sequence);
        if matches!(message, CopyControl::Answer { handled, .. } if handled.iter().any(is_new)) {
            cx.outbox.note_active(&from.noise, now_ms);
            self.change_clock(cx, &from.signing, |peer| {
                peer.undelivered.is_due = !peer.undelivered.is_empty();
                peer.clock.handle_latest(opened.timestamp_ms, now_ms);
            });
        }
        let seen = copy_control::highest_sequence(&opened.body);
        let last = cx.identity.last_sequence();
        let Some(sequence) = sequence::after_report(last, seen, now_ms) else {
            return false;
        };
        cx.identity.use_sequence(sequence, &mut cx.step);
        self.change(&from.signing, |peer| peer.clock.take_repeat(now_ms)) == Some(true)
    }

    /// Shows refused copies as failed, and queues the probes and resends that are due.
    pub(crate) fn follow_clocks(
        &mut self,
        cx: &mut Context,
        reachable: &[DeviceKeys],
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        for to in cx.members.other_keys() {
            self.change_clock(cx, &to.signing, |peer| {
                peer.undelivered.is_due |= peer.clock.check(now_ms);
            });
            let Some(peer) = self.peers.get(&to.signing) else {
                continue;
            };
            let clock = peer.clock;
            let resends = peer.undelivered.is_due && !peer.undelivered.is_empty();
            cx.outbox.show_refused(&to.noise, &clock, &mut cx.step);
            if !reachable.contains(&to) {
                continue;
            }
            if clock.wants_probe() {
                self.change(&to.signing, |peer| peer.clock.handle_probed(now_ms));
                cx.outbox.probe_clock(&to.noise);
            }
            if resends && !clock.is_ahead() && cx.members.is_current(&to.signing) {
                self.resend_undelivered(cx, to, now_ms, lookup);
            }
        }
    }

    /// Remembers a copy that this step has removed unconfirmed, and shows it as failed. That isn't
    /// shown for a newcomer or a member that needs an update, because it may confirm no copy.
    pub(crate) fn note_undelivered(
        &mut self,
        cx: &mut Context,
        copy: &Unconfirmed,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        let id = cx.identity.message_id(copy.sequence);
        if cx.members.is_current(&copy.member) && copy.was_on_relay {
            cx.save(Change::DeliveryChanged {
                message: id,
                member: copy.member.member_id(),
                state: DeliveryState::Failed(SendFailure::Expired),
            });
            cx.emit(Event::MessageChanged { id });
        }
        // The store has the body until this step is committed.
        let Ok(Some(body)) = lookup.outbox_body(copy.sequence) else {
            return;
        };
        let body = Body::decode(&body);
        // The correction of the clock has also deleted the message that showed the failure.
        if let Some((stamp_ms, lifetime_s)) = copy.refused_stamp_ms.zip(body.attributes.lifetime_s)
            && now_ms.saturating_sub(stamp_ms) / 1_000 >= u64::from(lifetime_s)
            && !body.kind.is_hidden()
        {
            cx.outbox.raise_expiry(id, now_ms, &mut cx.step);
        }
        // The user decides about a message that never left, but can't repeat a deletion.
        let is_resent =
            copy.was_on_relay || matches!(body.kind, BodyKind::Action(Action::Delete { .. }));
        if is_resent && let Some(serial) = body.attributes.serial {
            self.change(&copy.member, |peer| {
                peer.undelivered.insert(serial.counter);
                peer.clock.handle_expiry(now_ms);
            });
        }
    }

    /// Queues one batch of undelivered messages. The member's answer makes the next one due.
    fn resend_undelivered(
        &mut self,
        cx: &mut Context,
        to: DeviceKeys,
        now_ms: u64,
        lookup: &impl Lookup,
    ) {
        if cx.step.may_delete() {
            return;
        }
        let sends_receipts = cx.members.sends_receipts(&to.signing);
        let (last_counter, mut resent) = (self.last_counter(), 0);
        self.change(&to.signing, |peer| {
            while resent < RESENDS_AT_ONCE_MAX
                && let Some(counter) = peer.undelivered.pop(last_counter)
            {
                let Ok(message) = lookup.undelivered(counter, &to.signing.member_id()) else {
                    peer.undelivered.insert(counter);
                    break;
                };
                let message = message
                    .filter(|of| !peer.outgoing.is_for_others(&to.signing, counter, &of.body));
                if let Some(Ok(sequence)) = message.map(|of| cx.resend(of, &[to], now_ms)) {
                    resent += 1;
                    if sends_receipts == Some(true) {
                        peer.outgoing.await_receipt(counter, sequence);
                    }
                }
            }
            peer.undelivered.is_due = false;
        });
    }

    /// Like [`Self::change`], but a new number and timestamp alone cause no write. They are saved
    /// with the receipt state or the query that follows.
    fn change_clock(
        &mut self,
        cx: &mut Context,
        member: &SigningPublic,
        change: impl FnOnce(&mut Peer),
    ) {
        let Some(peer) = self.peers.get_mut(member) else {
            return;
        };
        let side = |peer: &Peer| peer.clock.difference_ms.map(i64::signum);
        let duties = |peer: &Peer| (peer.clock.wants_probe(), peer.undelivered.is_due);
        let (side_before, duties_before) = (side(peer), duties(peer));
        change(peer);
        let is_visible = side(peer) != side_before;
        if is_visible || duties(peer) != duties_before {
            self.changed.insert(*member);
        }
        if is_visible {
            cx.emit_members();
        }
    }
}

/// A store of an earlier release knows only the number of the member's announcement.
fn announced_sequence(members: &Members, member: &SigningPublic) -> u64 {
    let announced = members.pin(member).and_then(|of| of.announcement.as_ref());
    announced.map_or(0, |(sequence, _)| *sequence)
}
