//! Exchanges announcements of each member's key and name, and pins them ([`crate::core::group::members::roster`]).

use std::collections::BTreeMap;
use std::sync::Arc;

use rand_core::CryptoRng;
use sealpost_protocol::control_message::{Capabilities, ControlMessage, MemberAnnouncement};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, MemberId, SigningPublic};
use sealpost_protocol::manifest::Member;
use sealpost_protocol::name::DeviceName;
use sha2::{Digest as _, Sha256};

use super::Device;
use crate::core::group::conversation::ConversationError;
use crate::core::group::members::roster::Update;
use crate::core::group::prekeys::Protection;
use crate::core::group::prekeys::keyring::Keyring;

/// What the members announce about themselves.
impl Device {
    /// Returns the capabilities that the other members have announced. A member is absent from the
    /// map until its announcement has arrived.
    #[must_use]
    pub(crate) fn capabilities(&self) -> BTreeMap<MemberId, Capabilities> {
        let announced = |Member { keys, .. }: &Member| {
            let stated = self.cx.members.capabilities(&keys.signing)?;
            Some((keys.signing.member_id(), stated))
        };
        self.cx.members.all().filter_map(announced).collect()
    }

    /// Returns for each other member whether the messages to and from it have forward secrecy.
    #[must_use]
    pub(crate) fn protection(&self, now_ms: u64) -> BTreeMap<MemberId, Protection> {
        let mut protection = self.exchanges.protection(&self.cx, now_ms);
        let outdated = self.outdated_members(now_ms);
        protection.extend(outdated.map(|keys| (keys.signing.member_id(), Protection::TooOld)));
        protection
    }

    /// Whether the member's texts, files and actions wait for its update.
    pub(crate) fn is_outdated(&self, member: &SigningPublic) -> bool {
        self.cx.outbox.is_outdated(member)
    }

    /// Returns the members that need an update before they get texts, files and actions.
    pub(super) fn outdated_members(&self, now_ms: u64) -> impl Iterator<Item = DeviceKeys> {
        let members = self.cx.members.others().map(|member| member.keys);
        members.filter(move |of| self.relays.needs_update(&self.cx, &of.signing, now_ms))
    }

    /// Returns the keys that open wrappers. Whoever keeps them must fetch them after each commit,
    /// so that no erased secret stays in memory.
    pub(crate) const fn keyring(&self) -> Option<&Arc<Keyring>> {
        self.exchanges.keyring()
    }

    /// Checks that no other member's name looks like `name`, since members would ignore it.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NameTaken`].
    pub(crate) fn check_name(&self, name: &str) -> Result<(), ConversationError> {
        let name = DeviceName::clean(name, &self.cx.own_key());
        match self.cx.members.others().any(|of| of.name.looks_like(&name)) {
            true => Err(ConversationError::NameTaken),
            false => Ok(()),
        }
    }

    /// Renames this device, and announces the name to the members.
    ///
    /// # Errors
    ///
    /// As [`Device::check_name`].
    pub(crate) fn handle_rename(
        &mut self,
        name: &str,
        now_ms: u64,
    ) -> Result<(), ConversationError> {
        self.check_name(name)?;
        let (me, cx) = (self.cx.own_key(), &mut self.cx);
        let name = DeviceName::clean(name, &me);
        cx.identity.rename(name.clone());
        if cx.is_member() {
            let secret = &cx.identity.secrets().signing;
            cx.records.sign_name(name.clone(), secret, now_ms);
            self.adopt_name(me, name, now_ms);
        }
        Ok(())
    }

    /// Pins a name that a member, possibly this device, has signed for itself.
    pub(super) fn adopt_name(&mut self, member: SigningPublic, name: DeviceName, now_ms: u64) {
        let is_own = member == self.cx.own_key();
        let has_noted = self.update_pins(now_ms, |update| match is_own {
            true => update.rename(member, name),
            false => update.adopt_name(member, name),
        });
        if has_noted {
            self.cx.emit_members();
        }
    }

    /// Pins the key and name that a member states about itself. Ignores any other device.
    pub(super) fn receive_announcement(
        &mut self,
        opened: &OpenedEnvelope,
        mut stated: MemberAnnouncement,
        now_ms: u64,
    ) {
        let (from, sequence, cx) = (opened.author, opened.sequence, &mut self.cx);
        if !cx.is_member() || !cx.members.contains(&from) {
            return;
        }
        // A restored member announces its earlier name until it has its own record again.
        if let Some(name) = cx.records.name_of(&from) {
            stated.name = name.clone();
        }
        // If receipts were off until now, record that before the announcement switches them on.
        self.peers.note_receipts_off(&cx.members, &from);
        let is_first = !cx.members.has_announced(&from);
        let offer = stated.prekey.take();
        let status = std::mem::take(&mut stated.prekey_status);
        let was_current = cx.members.is_current(&from);
        if self.update_pins(now_ms, |update| update.receive(from, sequence, stated)) {
            self.cx.emit_members();
        }
        let cx = &mut self.cx;
        // The member may have ignored what it got before it joined or was updated.
        if is_first || (!was_current && cx.members.is_current(&from)) {
            self.relays.repeat_statement(cx, from, now_ms);
            cx.members.announce_again(&from);
        }
        // A prekey counts even if the announcement seems outdated, as it may after a restore.
        if let Some(offer) = offer {
            self.exchanges.handle_announcement(cx, from, offer, status);
        }
        // A member that has announced nothing so far may lack the disappearing-message timer.
        if let Some(member) = cx.members.get(&from).filter(|_| is_first) {
            self.options.pass_on_timer(cx, member.keys, now_ms);
        }
    }

    /// Queues this device's announcement for the members that don't have it.
    pub(super) fn announce(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        if !self.cx.is_member() || !self.cx.members.take_scheduled_announcement() {
            return;
        }
        let (stated, cx) = (self.shared_state().own_announcement(), &mut self.cx);
        let common = ControlMessage::Announcement(stated.clone());
        let digest = Sha256::digest(common.encode_with_id([0; _])).into();
        let lacks_it = |to| {
            cx.members
                .pin(&to)
                .is_some_and(|of| of.sent != Some(digest))
        };
        let mut recipients = cx.members.other_keys();
        recipients.retain(|to| lacks_it(to.signing));
        if recipients.is_empty() || cx.identity.next_sequence(now_ms).is_err() {
            return;
        }
        for to in recipients {
            self.exchanges.announce(cx, stated.clone(), to, now_ms, rng);
            cx.members.note_announced(&to.signing, digest, &mut cx.step);
        }
    }

    /// Changes the pins, and updates the parts that depend on them. Returns whether a member change
    /// was logged.
    pub(super) fn update_pins(
        &mut self,
        now_ms: u64,
        change: impl FnOnce(&mut Update<'_>),
    ) -> bool {
        let cx = &mut self.cx;
        let has_noted = cx.members.update_pins(change, now_ms, &mut cx.step);
        let pinned = |member: &_| Some(cx.members.pin(member)?.member.keys);
        cx.outbox.redirect(pinned, &mut cx.step);
        self.peers.follow_members(&cx.members);
        self.relays.schedule_statement();
        has_noted
    }
}
