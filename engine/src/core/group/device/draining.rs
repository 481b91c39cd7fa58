//! The order in which the parts act in a drain, and their timers.

use rand_core::CryptoRng;

use super::Device;
use crate::core::group::event::Event;
use crate::core::group::inbox;
use crate::core::group::message::Message;
use crate::core::group::outbox::holds::Holds;
use crate::core::group::outbox::pusher::Pusher;
use crate::core::group::step::{Change, HandlerRun, Lookup, Step};
use crate::core::status::Connection;
use crate::core::timing;

/// Taking the results.
impl Device {
    /// Processes the waiting blobs as far as possible, seals the copies that are ready to be
    /// pushed, and returns all writes and effects that have accumulated since the last drain.
    ///
    /// It works in five stages, each of which relies on those before it:
    /// 1. **Receive**, because a blob may hold a removal, after which nothing more may be sealed for
    ///    that member.
    /// 2. **Queue** what follows from the member list: prekeys, announcements and statements.
    /// 3. **Route** the copies, withdraw obsolete ones, and end the group if nothing is left to send.
    /// 4. **Push**, now that it is known which inboxes have been read, and who may be written to.
    /// 5. **Save** and report what the earlier stages have changed in memory.
    pub(crate) fn drain(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRng,
        lookup: &impl Lookup,
    ) -> Step {
        self.receive(now_ms, rng, lookup);
        self.queue(now_ms, rng, lookup);
        self.route(now_ms, rng, lookup);
        self.push(now_ms, rng, lookup);
        self.save(now_ms, lookup);
        std::mem::take(&mut self.cx.step)
    }

    /// Processes waiting blobs and returns the next handler run without waiting for a drain, so
    /// that many received messages share one commit. After a crash, the handler sees the
    /// uncommitted messages again. Returns `None` if no run is ready, or if the pending step writes
    /// anything but received messages: the handler must not act on a group change whose commit may
    /// fail.
    pub(crate) fn run_ahead(
        &mut self,
        now_ms: u64,
        lookup: &impl Lookup,
    ) -> Option<(HandlerRun, Message)> {
        if !self.cx.step.holds_only_records() {
            return None;
        }
        self.process_blobs(now_ms, lookup);
        let step = &mut self.cx.step;
        step.holds_only_records().then(|| step.take_run())?
    }

    /// Returns the pending step if it holds only newly sent messages, so that `send` can commit and
    /// return without waiting for encryption. A [`Device::drain`] must follow to seal and push
    /// them.
    pub(crate) fn drain_sends(&mut self) -> Option<Step> {
        let step = &mut self.cx.step;
        step.holds_only_sends().then(|| std::mem::take(step))
    }

    fn receive(&mut self, now_ms: u64, rng: &mut impl CryptoRng, lookup: &impl Lookup) {
        self.sessions.check_absence(&mut self.cx, now_ms);
        // A sweep may have expired copies, and a blob may show that their recipient is back.
        self.note_undelivered(now_ms, lookup);
        self.process_blobs(now_ms, lookup);
        // Concurrent manifests are merged only once the inbox is empty.
        self.fire_membership_timer(now_ms, rng);
    }

    fn queue(&mut self, now_ms: u64, rng: &mut impl CryptoRng, lookup: &impl Lookup) {
        // An announcement carries a prekey, and is the first message that a member gets.
        self.exchanges.follow_members(&mut self.cx, now_ms, rng);
        self.announce(now_ms, rng);
        self.exchanges.release_offers(&mut self.cx, now_ms, lookup);
        self.relays.share(&mut self.cx, now_ms);
    }

    fn route(&mut self, now_ms: u64, rng: &mut impl CryptoRng, lookup: &impl Lookup) {
        // A device that never receives would never learn of an announcement.
        let receives = self.sessions.reads_before_sending(&self.cx);
        let outdated = self.outdated_members(now_ms).filter(|_| receives);
        let outdated = outdated.map(|keys| keys.noise).collect();
        self.cx.outbox.park(&outdated, lookup);
        let is_closing = self.sessions.is_closing();
        self.relays.route_copies(&mut self.cx, is_closing, now_ms);
        // Routing has put a removal's statement out of reach of an ending group's withdrawal.
        self.withdraw_obsolete_copies();
        self.finish_ending(rng);
        // A group that ends and is wiped in one step causes one event.
        self.cx.lifecycle.report(None, &mut self.cx.step);
        // The copies that are left decide which relays have to be read.
        self.sessions.advance(&mut self.cx, &self.relays, now_ms);
    }

    fn push(&mut self, now_ms: u64, rng: &mut impl CryptoRng, lookup: &impl Lookup) {
        // Nothing in this stage changes the members, their reports or the connection.
        let holds = self.holds();
        // Repairs and resends are queued first, so that they leave in this step.
        if self.compare_summaries(now_ms, rng) {
            self.announce(now_ms, rng);
        }
        self.correct_unnoticed(&holds, now_ms, lookup);
        self.push_probes(now_ms, rng);
        self.follow_clocks(&holds, now_ms, lookup);
        self.check_contacts(now_ms);
        // Queries and requests for receipts are about copies, and must not overtake them.
        self.push_copies(&holds, now_ms, rng, lookup);
        self.push_answers(&holds, now_ms, rng);
        self.push_queries(&holds, now_ms, rng);
        self.push_receipts(&holds, now_ms, rng);
        // A rotation waits for the answers, because it makes a member push unconfirmed copies again.
        let reachable = holds.reachable();
        if self.exchanges.rotate(&mut self.cx, reachable, now_ms, rng) {
            self.announce(now_ms, rng);
            self.push_copies(&holds, now_ms, rng, lookup);
        }
        let sources = self.sessions.sources();
        self.runs.push_marker(&mut self.cx, sources, now_ms, rng);
        self.push_refusals(now_ms, rng);
    }

    fn save(&mut self, now_ms: u64, lookup: &impl Lookup) {
        let cx = &mut self.cx;
        self.invitations
            .choose_relay(cx, &self.relays, &self.sessions);
        self.joining.report(cx);
        for id in cx.outbox.take_changed() {
            cx.emit(Event::MessageChanged { id });
        }
        cx.outbox.save_marks(&mut cx.step);
        self.exchanges.save(&mut cx.step);
        self.comparisons
            .save(cx, self.options.timer_source(), self.naming.source());
        // Pushing may have expired further copies, which changes the members' receipt state.
        self.note_undelivered(now_ms, lookup);
        self.peers.save(&mut self.cx.step);
        self.exchanges.forget_finished_splits(&self.cx.outbox);
        self.cx.outbox.end_step();
        self.cx.inbox.forget_recorded();
        self.invitations.note_drained();
    }

    fn push_copies(
        &mut self,
        holds: &Holds,
        now_ms: u64,
        rng: &mut impl CryptoRng,
        lookup: &impl Lookup,
    ) {
        // The marked copies of an ending group aren't held, so the others must be gone first.
        if self.spreads_before_wipe() && self.needs_withdrawal {
            return;
        }
        let pusher = Pusher {
            cx: &mut self.cx,
            exchanges: &mut self.exchanges,
            holds,
            now_ms,
            rng,
            lookup,
        };
        pusher.push_ready();
    }

    /// Returns who may be sent `Sync` messages. Nobody may while the member list lacks this device,
    /// and neither may a device that a member calls removed.
    pub(super) fn holds(&self) -> Holds {
        let may_send = self.may_send_sync() && self.cx.members.is_listed();
        let mut released = self.cx.members.other_keys();
        released.retain(|to| may_send && !self.comparisons.is_reported_removed(&to.signing));
        let is_connected = self.connection() == Connection::Connected;
        Holds::new(released, is_connected, self.spreads_before_wipe())
    }

    /// Whether this is a member that has read its inbox, and whose pairing words are confirmed.
    pub(super) fn may_send_sync(&self) -> bool {
        self.cx.is_member() && !self.sessions.awaits_inbox(&self.cx) && self.joining.is_confirmed()
    }
}

/// Timers.
impl Device {
    /// Fires the timers that are due. Call it at [`Device::next_wakeup`]; extra calls are harmless.
    pub(crate) fn handle_wakeup(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        let cx = &mut self.cx;
        if cx.inbox.has_handler()
            && let Some(handled) = cx.inbox.handle_wakeup(now_ms, &mut cx.step)
        {
            self.finish_message(handled, now_ms);
        }
        while let Some(at) = self.runs.take_held(now_ms) {
            inbox::acknowledge(at, &mut self.cx.step);
        }
        self.fire_membership_timer(now_ms, rng);
        let is_sweep_due = now_ms >= self.next_sweep_ms
            || self.next_sweep_ms.saturating_sub(now_ms) > timing::SWEEP_INTERVAL_MS;
        if is_sweep_due {
            let is_complete = self.cx.outbox.expire(now_ms, &mut self.cx.step);
            // If the per-step limit left expired copies behind, sweep again immediately.
            let pause_ms = if is_complete {
                timing::SWEEP_INTERVAL_MS
            } else {
                0
            };
            self.next_sweep_ms = now_ms.saturating_add(pause_ms);
            self.held.remove_expired(now_ms, &mut self.cx.step);
            self.cx.save(Change::HandledPurged { before_ms: now_ms });
        }
    }

    /// Returns when [`Device::handle_wakeup`] is next due, in Unix ms. The system clock can jump,
    /// so the shell should also check it periodically instead of sleeping until then.
    #[must_use]
    pub(crate) fn next_wakeup(&self) -> Option<u64> {
        let (cx, holds) = (&self.cx, self.holds());
        // The timer for merging concurrent manifests doesn't run while the group is ending.
        let membership = cx.members.membership().filter(|_| cx.is_member());
        [
            cx.outbox.next_wakeup(|to| holds.holds_copies(to)),
            cx.outbox.next_timer_ms(),
            cx.inbox.next_wakeup().filter(|_| cx.inbox.has_handler()),
            membership.and_then(|membership| membership.next_timer()),
            self.runs.next_wakeup(),
            self.sessions.next_wakeup(),
            self.peers.next_wakeup(cx, holds.reachable()),
            self.exchanges.next_wakeup(),
            self.needs_withdrawal.then_some(0),
            Some(self.next_sweep_ms),
        ]
        .into_iter()
        .flatten()
        .min()
    }
}
