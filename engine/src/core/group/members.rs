//! The members as this device sees them: those of the [`Membership`], with their [`Pin`]s.
//!
//! It also tracks which members lack this device's announcement.

use std::collections::BTreeMap;

use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::manifest;

use self::roster::{Pin, Update};
use super::event::Member;
use super::membership::Membership;
use super::step::{Change, Step};

pub(crate) mod roster;

#[derive(Default)]
pub(in crate::core) struct Members {
    /// It exists in the phases `Member` and `Ending`, and in no others.
    membership: Option<Membership>,
    pins: BTreeMap<SigningPublic, Pin>,
    /// Whether some member may lack this device's announcement.
    may_announce: bool,
}

/// Changes.
impl Members {
    pub(crate) const fn restore(
        membership: Option<Membership>,
        pins: BTreeMap<SigningPublic, Pin>,
    ) -> Self {
        Self {
            membership,
            pins,
            may_announce: true,
        }
    }

    pub(crate) fn enter(&mut self, membership: Membership) {
        self.membership = Some(membership);
    }

    pub(crate) const fn membership_mut(&mut self) -> Option<&mut Membership> {
        self.membership.as_mut()
    }

    /// Changes and saves the pins. Returns whether a member change was logged.
    pub(crate) fn update_pins(
        &mut self,
        change: impl FnOnce(&mut Update<'_>),
        now_ms: u64,
        step: &mut Step,
    ) -> bool {
        let Some(membership) = &self.membership else {
            return false;
        };
        let mut update = Update::new(&mut self.pins, membership.view());
        self.may_announce = true;
        change(&mut update);
        update.finish(now_ms, step)
    }

    /// Makes the next drain check whether every member has this device's current announcement.
    pub(crate) const fn schedule_announcement(&mut self) {
        self.may_announce = true;
    }

    /// Makes the next drain queue an announcement for the member, even if it is unchanged.
    pub(crate) fn announce_again(&mut self, member: &SigningPublic) {
        if let Some(pin) = self.pins.get_mut(member) {
            pin.sent = None;
            self.may_announce = true;
        }
    }

    /// Returns whether a check of the announcement was scheduled, and clears that.
    pub(crate) fn take_scheduled_announcement(&mut self) -> bool {
        std::mem::take(&mut self.may_announce)
    }

    /// Saves that the announcement with this digest was queued for the member.
    pub(crate) fn note_announced(&mut self, to: &SigningPublic, digest: [u8; 32], step: &mut Step) {
        if let Some(pin) = self.pins.get_mut(to) {
            pin.sent = Some(digest);
            step.changes.push(Change::PinSaved(Box::new(pin.clone())));
        }
    }
}

/// Queries.
impl Members {
    pub(crate) const fn membership(&self) -> Option<&Membership> {
        self.membership.as_ref()
    }

    /// All members, with their pinned keys and names.
    pub(crate) fn all(&self) -> impl Iterator<Item = &manifest::Member> {
        let listed = self.membership.iter().flat_map(|of| of.view().values());
        listed.map(|listed| self.pinned(listed))
    }

    /// Like [`Self::all`], without this device.
    pub(crate) fn others(&self) -> impl Iterator<Item = &manifest::Member> {
        let me = self.membership.as_ref().map(Membership::own_key);
        self.all()
            .filter(move |member| Some(member.keys.signing) != me)
    }

    pub(crate) fn other_keys(&self) -> Vec<DeviceKeys> {
        self.others().map(|member| member.keys).collect()
    }

    pub(crate) fn get(&self, key: &SigningPublic) -> Option<Member> {
        let listed = self.membership.as_ref()?.view().get(key)?;
        Some(Member::of(self.pinned(listed)))
    }

    pub(crate) fn contains(&self, key: &SigningPublic) -> bool {
        self.membership()
            .is_some_and(|of| of.view().contains_key(key))
    }

    /// Whether the member list includes this device.
    pub(crate) fn is_listed(&self) -> bool {
        self.membership().is_some_and(Membership::is_listed)
    }

    /// Whether the device has left or was removed, and so can never return.
    pub(crate) fn is_removed(&self, key: &SigningPublic) -> bool {
        self.membership()
            .is_some_and(|of| of.snapshot().tombs.contains_key(key))
    }

    pub(crate) fn removed(&self) -> impl Iterator<Item = &SigningPublic> {
        let membership = self.membership.iter();
        membership.flat_map(|of| of.snapshot().tombs.keys())
    }

    pub(crate) fn was_ever_member(&self, key: &SigningPublic) -> bool {
        self.membership().is_some_and(|of| of.has_ever_held(key))
    }

    /// The pins of the present and recent members, including this device.
    pub(crate) const fn pins(&self) -> &BTreeMap<SigningPublic, Pin> {
        &self.pins
    }

    pub(crate) fn pin(&self, member: &SigningPublic) -> Option<&Pin> {
        self.pins.get(member)
    }

    /// Returns the pinned key and name for a manifest entry, or the entry itself if it has no pin.
    pub(crate) fn pinned<'a>(&'a self, listed: &'a manifest::Member) -> &'a manifest::Member {
        self.pin(&listed.keys.signing)
            .map_or(listed, |pin| &pin.member)
    }

    pub(crate) fn has_announced(&self, member: &SigningPublic) -> bool {
        self.capabilities(member).is_some()
    }

    /// Whether the member has announced every feature that this device relies on.
    pub(crate) fn is_current(&self, member: &SigningPublic) -> bool {
        self.capabilities(member)
            .is_some_and(Capabilities::is_current)
    }

    /// Whether the member sends receipts, if its announcement has arrived.
    pub(crate) fn sends_receipts(&self, member: &SigningPublic) -> Option<bool> {
        Some(self.capabilities(member)?.features & Capabilities::RECEIPTS != 0)
    }

    pub(crate) fn capabilities(&self, member: &SigningPublic) -> Option<Capabilities> {
        let (_, stated) = self.pin(member)?.announcement.as_ref()?;
        Some(stated.capabilities)
    }
}
