//! Connects the [rules for prekeys](super) to announcements, queries and the store.

use std::collections::BTreeMap;
use std::sync::Arc;

use rand_core::CryptoRng;
use sealpost_protocol::control_message::{ControlMessage, MemberAnnouncement};
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::wrapper::{Encapsulation, Prekey, PrekeyId, PrekeyStatus};

use super::keyring::Keyring;
use super::{Activity, Exchange, Prekeys, Protection, Reaction};
use crate::core::group::context::Context;
use crate::core::group::identity::Identity;
use crate::core::group::step::{Change, Lookup, Step};

#[cfg(test)]
mod tests;
mod wrapping;

/// The exchanges with all members, and what this run has seen of them.
#[derive(Default)]
pub(in crate::core) struct Exchanges {
    stored: Prekeys,
    activity: BTreeMap<SigningPublic, Activity>,
    keyring: Option<Arc<Keyring>>,
    next_rotation_ms: Option<u64>,
    /// The announcements of members for which the next drain has yet to make a prekey.
    early: Vec<(SigningPublic, (u64, Prekey), PrekeyStatus)>,
    splits: wrapping::Splits,
    is_changed: bool,
    has_erased: bool,
}

/// The members' messages.
impl Exchanges {
    pub(crate) fn restore(stored: Prekeys, identity: &Identity) -> Self {
        Self {
            keyring: Keyring::new(identity, &stored),
            stored,
            ..Self::default()
        }
    }

    /// Applies the prekey fields of a member's announcement.
    pub(crate) fn handle_announcement(
        &mut self,
        cx: &mut Context,
        from: SigningPublic,
        offer: (u64, Prekey),
        status: PrekeyStatus,
    ) {
        if self.stored.contains_key(&from) {
            self.react(cx, &from, |exchange, activity| {
                exchange.handle_announcement(offer, status, activity)
            });
        } else {
            self.early.push((from, offer, status));
        }
    }

    pub(crate) fn handle_query(
        &mut self,
        cx: &mut Context,
        from: &SigningPublic,
        status: PrekeyStatus,
        lacks_copies: bool,
    ) {
        self.react(cx, from, |exchange, activity| {
            exchange.handle_query(status, lacks_copies, activity)
        });
    }

    /// Records that the member's queries have been answered, so that a rotation needn't wait.
    pub(crate) fn handle_answered(&mut self, member: &SigningPublic) {
        if let Some(activity) = self.activity.get_mut(member) {
            activity.opened_ms = None;
        }
    }

    pub(crate) fn handle_opened(
        &mut self,
        cx: &Context,
        from: &SigningPublic,
        prekey: PrekeyId,
        now_ms: u64,
    ) {
        self.change(cx, from, |exchange, activity| {
            exchange.handle_opened(prekey, activity, now_ms)
        });
    }

    pub(crate) fn handle_encapsulation(
        &mut self,
        cx: &Context,
        from: &SigningPublic,
        relay: NoisePublic,
        first_part: Encapsulation,
    ) {
        self.change(cx, from, |exchange, _| {
            exchange.handle_encapsulation(Some(relay), first_part)
        });
    }

    /// Passes a member's message to its exchange, and does what that requires.
    fn react(
        &mut self,
        cx: &mut Context,
        member: &SigningPublic,
        handle: impl FnOnce(&mut Exchange, &mut Activity) -> Reaction,
    ) {
        let Some(to) = cx.members.get(member).filter(|_| cx.is_member()) else {
            return;
        };
        let last = self.stored.get(member).map_or(0, |of| of.announcement);
        match self.change(cx, member, handle) {
            None | Some(Reaction::Nothing) => return,
            Some(Reaction::Repeat) if cx.outbox.is_unconfirmed(&to.keys.noise, last) => return,
            Some(Reaction::Repeat | Reaction::Confirm) => {}
            Some(Reaction::Rewrap) => {
                cx.outbox.push_again(&to.keys.noise);
                self.splits.restart(&to.keys.noise);
            }
        }
        cx.members.announce_again(member);
    }

    fn change<T>(
        &mut self,
        cx: &Context,
        member: &SigningPublic,
        change: impl FnOnce(&mut Exchange, &mut Activity) -> T,
    ) -> Option<T> {
        let exchange = self.stored.get_mut(member)?;
        let before = exchange.clone();
        let result = change(exchange, self.activity.entry(*member).or_default());
        if *exchange != before {
            let has_erased = before.previous.is_some() && before.previous != exchange.previous;
            self.note_changed(cx, has_erased);
        }
        Some(result)
    }

    fn note_changed(&mut self, cx: &Context, has_erased: bool) {
        self.is_changed = true;
        self.has_erased |= has_erased;
        self.keyring = Keyring::new(&cx.identity, &self.stored);
    }
}

/// The work of a drain.
impl Exchanges {
    /// Makes a prekey for each new member, and erases those of members that are removed for good.
    pub(crate) fn follow_members(
        &mut self,
        cx: &mut Context,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        if !cx.is_member() {
            return;
        }
        let (count, members) = (self.stored.len(), &cx.members);
        let may_return = |member: &_| members.pin(member).is_some() && !members.is_removed(member);
        self.stored
            .retain(|member, _| members.contains(member) || may_return(member));
        self.activity
            .retain(|member, _| self.stored.contains_key(member));
        let has_erased = self.stored.len() < count;
        let others = members.others().map(|member| member.keys.signing);
        let new = Vec::from_iter(others.filter(|member| !self.stored.contains_key(member)));
        for member in &new {
            self.stored.insert(*member, Exchange::new(now_ms, rng));
            cx.members.announce_again(member);
        }
        if has_erased || !new.is_empty() {
            self.note_changed(cx, has_erased);
        }
        for (from, offer, status) in std::mem::take(&mut self.early) {
            if new.contains(&from) {
                self.handle_announcement(cx, from, offer, status);
            }
        }
    }

    /// Queues the announcement for one member, if there is a prekey for it to add.
    pub(crate) fn announce(
        &mut self,
        cx: &mut Context,
        mut stated: MemberAnnouncement,
        to: DeviceKeys,
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) {
        let Some(exchange) = self.stored.get(&to.signing) else {
            return;
        };
        (stated.prekey, stated.prekey_status) = (Some(exchange.offer()), exchange.status());
        let body = ControlMessage::Announcement(stated).encode(rng);
        let body = cx.records.add_own(&cx.own_key(), body, [None]);
        if let Some(sequence) = cx.send(body, &[to], now_ms) {
            self.change(cx, &to.signing, |of, _| of.announcement = sequence);
            // Nothing is lost if it expires, because the member's next query has it repeated.
            cx.outbox.mute_expiry(sequence, &mut cx.step);
        }
    }

    /// Replaces the prekeys that are due and can be announced now, and returns whether there were
    /// any.
    pub(crate) fn rotate(
        &mut self,
        cx: &mut Context,
        reachable: &[DeviceKeys],
        now_ms: u64,
        rng: &mut impl CryptoRng,
    ) -> bool {
        let (mut due_ms, mut is_any) = (Vec::new(), false);
        for to in reachable {
            let outcome = self.change(cx, &to.signing, |exchange, activity| {
                let has_rotated = exchange.rotate(activity, now_ms, rng);
                due_ms.extend(exchange.rotation_ms(activity, now_ms));
                has_rotated
            });
            if outcome == Some(true) {
                cx.members.announce_again(&to.signing);
                is_any = true;
            }
        }
        self.next_rotation_ms = due_ms.into_iter().min();
        is_any
    }

    /// Holds back the history offer with this counter if the member's prekey may be on its way, and
    /// returns whether it did. The offer's key opens the whole history.
    pub(crate) fn hold_offer(&mut self, cx: &Context, to: &SigningPublic, counter: u64) -> bool {
        let hold = |exchange: &mut Exchange, _: &mut _| exchange.held_offer = Some(counter);
        !cx.members.has_announced(to) && self.change(cx, to, hold).is_some()
    }

    /// Queues the held history offers of the members that have announced themselves since.
    pub(crate) fn release_offers(&mut self, cx: &mut Context, now_ms: u64, lookup: &impl Lookup) {
        let held = cx.members.others().filter_map(|member| {
            let counter = self.held_offer(&member.keys.signing)?;
            let is_due = cx.is_member() && cx.members.has_announced(&member.keys.signing);
            is_due.then_some((member.keys, counter))
        });
        for (to, counter) in Vec::from_iter(held) {
            let in_step = cx.step.history_offer_for(&to.signing);
            let Ok(stored) = lookup.resendable(counter, &to.signing.member_id()) else {
                continue;
            };
            self.change(cx, &to.signing, |exchange, _| exchange.held_offer = None);
            if let Some(body) = in_step.or(stored.map(|offer| offer.body)) {
                cx.send(body, &[to], now_ms);
            }
        }
    }

    /// Adds the prekeys to the step if they have changed.
    pub(crate) fn save(&mut self, step: &mut Step) {
        if std::mem::take(&mut self.is_changed) {
            step.changes.push(Change::PrekeysSaved {
                prekeys: self.stored.clone(),
                has_erased: std::mem::take(&mut self.has_erased),
            });
        }
    }
}

/// Queries.
impl Exchanges {
    pub(crate) const fn keyring(&self) -> Option<&Arc<Keyring>> {
        self.keyring.as_ref()
    }

    pub(crate) const fn next_wakeup(&self) -> Option<u64> {
        self.next_rotation_ms
    }

    /// Returns what a query tells the member about the prekeys.
    pub(crate) fn status(&self, member: &SigningPublic) -> Option<PrekeyStatus> {
        self.stored.get(member).map(Exchange::status)
    }

    /// Returns the counter of the history offer that waits for the member's prekey.
    pub(crate) fn held_offer(&self, member: &SigningPublic) -> Option<u64> {
        self.stored.get(member)?.held_offer
    }

    pub(crate) fn holds_offer(&self, counter: u64) -> bool {
        let mut exchanges = self.stored.values();
        exchanges.any(|of| of.held_offer == Some(counter))
    }

    pub(crate) fn protection(&self, cx: &Context, now_ms: u64) -> BTreeMap<MemberId, Protection> {
        let describe = |keys: DeviceKeys| {
            let protection = match self.stored.get(&keys.signing) {
                Some(exchange) => exchange.protection(now_ms),
                None => Protection::Waiting,
            };
            let unheard_ms = cx.outbox.contact(&keys.noise).unheard_since_ms();
            let protection = match (protection, unheard_ms) {
                (Protection::Protected, Some(since_ms)) => Protection::Silent { since_ms },
                _ => protection,
            };
            (keys.signing.member_id(), protection)
        };
        cx.members.other_keys().into_iter().map(describe).collect()
    }
}
