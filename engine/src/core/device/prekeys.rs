//! Connects the [rules for prekeys](crate::core::prekeys) to announcements, queries and the store.

use std::collections::BTreeMap;
use std::sync::Arc;

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::wrapper::{Prekey, PrekeyStatus};

use super::Device;
use crate::core::event::Member;
use crate::core::keyring::Keyring;
use crate::core::prekeys::{Activity, Exchange, Prekeys, Protection, Reaction};
use crate::core::status::Phase;
use crate::core::step::{Change, Lookup, OutboxKind};

/// The part of the prekeys' state that isn't stored.
#[derive(Default)]
pub(super) struct PrekeyState {
    /// A store that has prekeys uses them unasked, because the members go on wrapping.
    pub(super) is_enabled: bool,
    activity: BTreeMap<SigningPublic, Activity>,
    keyring: Option<Arc<Keyring>>,
    pub(super) next_rotation_ms: Option<u64>,
    /// The announcements of members for which the next drain has yet to make a prekey.
    early: Vec<(SigningPublic, (u64, Prekey), PrekeyStatus)>,
    is_changed: bool,
    has_erased: bool,
}

impl Device {
    /// Gives the messages between up-to-date members forward secrecy. It implies, and is called
    /// like, [`Device::enable_several_relays`], whose kept copies make up for a lost prekey.
    pub fn enable_prekeys(&mut self) {
        self.enable_several_relays();
        self.prekeys.is_enabled = self.roster.is_some();
        self.may_announce = true;
    }

    /// Returns for each other member whether the messages to and from it have forward secrecy.
    #[must_use]
    pub fn protection(&self, now_ms: u64) -> BTreeMap<MemberId, Protection> {
        let describe = |Member { id, keys, .. }| {
            let pin = self.pin(&keys.signing);
            let is_capable = pin.and_then(|pin| pin.has_feature(Capabilities::PREKEYS));
            let protection = match self.exchange(&keys.signing) {
                Some(exchange) => exchange.protection(is_capable, now_ms),
                None if self.prekeys.is_enabled => Protection::Waiting,
                None => Protection::Off,
            };
            match (
                protection,
                self.outbox.contact(&keys.noise).unheard_since_ms(),
            ) {
                (Protection::Protected, Some(since_ms)) => (id, Protection::Silent { since_ms }),
                _ => (id, protection),
            }
        };
        self.members().into_iter().map(describe).collect()
    }

    /// Returns the keys that open wrappers. Whoever keeps them must fetch them after each commit,
    /// so that no erased secret stays in memory.
    pub(crate) const fn keyring(&self) -> Option<&Arc<Keyring>> {
        self.prekeys.keyring.as_ref()
    }

    pub(super) fn exchange(&self, member: &SigningPublic) -> Option<&Exchange> {
        self.roster.as_ref()?.prekeys.get(member)
    }

    pub(super) fn change_exchange<T>(
        &mut self,
        member: &SigningPublic,
        change: impl FnOnce(&mut Exchange, &mut Activity) -> T,
    ) -> Option<T> {
        let exchange = self.roster.as_mut()?.prekeys.get_mut(member)?;
        let before = exchange.clone();
        let result = change(exchange, self.prekeys.activity.entry(*member).or_default());
        if *exchange != before {
            let has_erased = before.previous.is_some() && before.previous != exchange.previous;
            self.note_prekeys_changed(has_erased);
        }
        Some(result)
    }

    /// Passes a member's message to its exchange, and does what that requires.
    pub(super) fn react_to(
        &mut self,
        member: &SigningPublic,
        handle: impl FnOnce(&mut Exchange, &mut Activity) -> Reaction,
    ) {
        let Some(to) = self.member(member).filter(|_| self.phase == Phase::Member) else {
            return;
        };
        let last = self.exchange(member).map_or(0, |of| of.announcement);
        match self.change_exchange(member, handle) {
            None | Some(Reaction::Nothing) => return,
            Some(Reaction::Repeat) if self.outbox.is_unconfirmed(&to.keys.noise, last) => return,
            Some(Reaction::Repeat | Reaction::Confirm) => {}
            Some(Reaction::Rewrap) => {
                self.outbox.push_again(&to.keys.noise);
                self.restart_splits(&to.keys.noise);
            }
        }
        self.announce_again(member);
    }

    /// Applies the prekey fields of a member's announcement.
    pub(super) fn receive_prekey(
        &mut self,
        from: SigningPublic,
        offer: (u64, Prekey),
        status: PrekeyStatus,
    ) {
        if self.exchange(&from).is_some() {
            self.react_to(&from, |exchange, activity| {
                exchange.handle_announcement(offer, status, activity)
            });
        } else if self.prekeys.is_enabled {
            self.prekeys.early.push((from, offer, status));
        }
    }

    /// Where copies aren't kept, no query reveals a lost prekey, but a request for a receipt may.
    pub(super) fn check_prekeys_without_queries(&mut self, member: &SigningPublic, now_ms: u64) {
        if !self.follows_relays(member, now_ms) {
            self.react_to(member, |exchange, _| match exchange.theirs {
                Some(_) => Reaction::Repeat,
                None => Reaction::Nothing,
            });
        }
    }

    /// Makes a prekey for each new member, and erases those of members that are removed for good.
    pub(super) fn sync_prekeys(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        let (Some(roster), Some(membership)) = (&mut self.roster, &self.membership) else {
            return;
        };
        if !self.prekeys.is_enabled || self.phase != Phase::Member {
            return;
        }
        let (count, view) = (roster.prekeys.len(), membership.view());
        let tombs = &membership.snapshot().tombs;
        let may_return =
            |member: &_| roster.pins.contains_key(member) && !tombs.contains_key(member);
        roster
            .prekeys
            .retain(|member, _| view.contains_key(member) || may_return(member));
        self.prekeys
            .activity
            .retain(|member, _| roster.prekeys.contains_key(member));
        let has_erased = roster.prekeys.len() < count;
        let is_new =
            |member: &_| *member != self.keys.signing && !roster.prekeys.contains_key(member);
        let new = Vec::from_iter(view.keys().copied().filter(is_new));
        roster.prekeys.extend(
            new.iter()
                .map(|member| (*member, Exchange::new(now_ms, rng))),
        );
        if has_erased || !new.is_empty() {
            self.note_prekeys_changed(has_erased);
        }
        for member in &new {
            self.announce_again(member);
        }
        for (from, offer, status) in std::mem::take(&mut self.prekeys.early) {
            if new.contains(&from) {
                self.receive_prekey(from, offer, status);
            }
        }
    }

    /// Replaces the prekeys that are due and can be announced now, and returns whether there were
    /// any. Call it after pushing the answers to queries.
    pub(super) fn rotate_prekeys(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) -> bool {
        let (mut due_ms, mut is_any) = (Vec::new(), false);
        for to in self.reachable() {
            let outcome = self.change_exchange(&to.signing, |exchange, activity| {
                let has_rotated = exchange.rotate(activity, now_ms, rng);
                due_ms.extend(exchange.rotation_ms(activity, now_ms));
                has_rotated
            });
            if outcome == Some(true) {
                self.announce_again(&to.signing);
                is_any = true;
            }
        }
        self.prekeys.next_rotation_ms = due_ms.into_iter().min();
        is_any
    }

    /// Holds back the history offer with this counter if the member's prekey may be on its way, and
    /// returns whether it did. The offer's key opens the whole history.
    pub(super) fn hold_offer(&mut self, member: &SigningPublic, counter: u64) -> bool {
        let hold = |exchange: &mut Exchange, _: &mut _| exchange.held_offer = Some(counter);
        !self.has_announced(member) && self.change_exchange(member, hold).is_some()
    }

    /// Queues the held history offers of the members that have announced themselves since.
    pub(super) fn release_offers(&mut self, now_ms: u64, lookup: &impl Lookup) {
        let held = self.view().filter_map(|member| {
            let counter = self.exchange(&member.keys.signing)?.held_offer?;
            let is_due = self.phase == Phase::Member && self.has_announced(&member.keys.signing);
            is_due.then_some((member.keys, counter))
        });
        for (to, counter) in Vec::from_iter(held) {
            let in_step = self
                .step
                .changes
                .iter()
                .rev()
                .find_map(|change| match change {
                    Change::HistoryOffered(offer)
                        if offer.is_own && offer.member.keys.signing == to.signing =>
                    {
                        Some(offer.body.clone())
                    }
                    _ => None,
                });
            let Ok(stored) = lookup.resendable(counter, &to.signing.member_id()) else {
                continue;
            };
            self.change_exchange(&to.signing, |exchange, _| exchange.held_offer = None);
            if let Some(body) = in_step.or(stored.map(|offer| offer.body)) {
                let kind = OutboxKind::Sync { sent_at_ms: now_ms };
                self.queue_control(kind, None, body, &[to], now_ms);
            }
        }
    }

    /// Adds the prekeys to the step if they have changed.
    pub(super) fn save_prekeys(&mut self) {
        if std::mem::take(&mut self.prekeys.is_changed) {
            self.step.changes.push(Change::PrekeysSaved {
                prekeys: self.copy_of_prekeys(),
                has_erased: std::mem::take(&mut self.prekeys.has_erased),
            });
        }
    }

    /// Resets the state in memory to what the roster holds, after a start or a wipe.
    pub(super) fn load_prekeys(&mut self) {
        let keyring = self.new_keyring();
        self.prekeys = PrekeyState {
            is_enabled: self.prekeys.is_enabled || keyring.is_some(),
            keyring,
            ..PrekeyState::default()
        };
    }

    fn note_prekeys_changed(&mut self, has_erased: bool) {
        self.prekeys.is_changed = true;
        self.prekeys.has_erased |= has_erased;
        self.prekeys.keyring = self.new_keyring();
    }

    fn new_keyring(&self) -> Option<Arc<Keyring>> {
        let prekeys = Some(self.copy_of_prekeys()).filter(|prekeys| !prekeys.is_empty())?;
        Some(Arc::new(Keyring {
            secret: self.secrets.noise.clone(),
            public: self.keys.noise,
            prekeys,
        }))
    }

    fn copy_of_prekeys(&self) -> Prekeys {
        let roster = self.roster.as_ref();
        roster.map(|of| of.prekeys.clone()).unwrap_or_default()
    }
}
