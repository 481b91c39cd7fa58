//! Exchanges announcements of each member's key and name, and pins them ([`crate::core::roster`]).

use std::collections::BTreeMap;

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::{Capabilities, ControlMessage, MemberAnnouncement};
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, MemberId, SigningPublic};
use sealpost_protocol::manifest::Member;
use sealpost_protocol::name::DeviceName;
use sha2::{Digest as _, Sha256};

use super::Device;
use crate::core::conversation::{ConversationError, Receipts};
use crate::core::event::Event;
use crate::core::roster::{Pin, Update};
use crate::core::status::Phase;
use crate::core::step::{Change, OutboxKind};

impl Device {
    /// Returns the capabilities that the other members have announced. A member is absent from the
    /// map if it runs release 0.1 or its announcement hasn't arrived yet.
    #[must_use]
    pub fn capabilities(&self) -> BTreeMap<MemberId, Capabilities> {
        let announced = |member: &Member| {
            let (_, stated) = self.pin(&member.keys.signing)?.announcement.as_ref()?;
            Some((member.keys.signing.member_id(), stated.capabilities))
        };
        self.view().filter_map(announced).collect()
    }

    /// Checks that no other member's name looks like `name`, since members would ignore it.
    ///
    /// # Errors
    ///
    /// [`ConversationError::NameTaken`].
    pub fn check_name(&self, name: &str) -> Result<(), ConversationError> {
        let name = DeviceName::clean(name, &self.keys.signing);
        let is_taken = self
            .members()
            .iter()
            .any(|other| other.name.looks_like(&name));
        (!is_taken)
            .then_some(())
            .ok_or(ConversationError::NameTaken)
    }

    /// Renames this device, and announces the name to the members.
    ///
    /// # Errors
    ///
    /// As [`Device::check_name`].
    pub fn handle_rename(&mut self, name: &str, now_ms: u64) -> Result<(), ConversationError> {
        self.check_name(name)?;
        let name = DeviceName::clean(name, &self.keys.signing);
        self.name = name.clone();
        if self.phase == Phase::Member {
            let records = &mut self.repairs.state.records;
            records.sign_name(name.clone(), &self.secrets.signing, now_ms);
            self.adopt_name(self.keys.signing, name, now_ms);
        }
        Ok(())
    }

    /// Pins a name that a member, possibly this device, has signed for itself.
    pub(super) fn adopt_name(&mut self, member: SigningPublic, name: DeviceName, now_ms: u64) {
        let has_noted = if member == self.keys.signing {
            self.update_pins(now_ms, |update| update.rename(member, name))
        } else {
            self.update_pins(now_ms, |update| update.adopt_name(member, name))
        };
        if has_noted {
            self.emit(Event::MembersChanged(self.members()));
        }
    }

    pub(super) fn pin(&self, member: &SigningPublic) -> Option<&Pin> {
        self.roster.as_ref()?.pins.get(member)
    }

    /// Returns the pinned key and name for a manifest entry, or the entry itself if it has no pin.
    pub(super) fn pinned<'a>(&'a self, listed: &'a Member) -> &'a Member {
        self.pin(&listed.keys.signing)
            .map_or(listed, |pin| &pin.member)
    }

    /// Updates the pins from the current member list. Returns whether a member change was logged.
    pub(super) fn follow_manifests(&mut self, now_ms: u64) -> bool {
        let me = self.keys;
        self.update_pins(now_ms, |update| update.follow_manifests(me))
    }

    /// Pins this device's own key and name on admission, so that its admitter can't alter them.
    pub(super) fn pin_joiner(&mut self, now_ms: u64) {
        let (keys, name) = (self.keys, self.name.clone());
        self.update_pins(now_ms, |update| update.pin_joiner(Member { keys, name }));
        self.await_passed_on_servers(now_ms);
    }

    /// Pins the key and name that a member states about itself. Ignores any other device.
    pub(super) fn receive_announcement(
        &mut self,
        opened: &OpenedEnvelope,
        mut stated: MemberAnnouncement,
        now_ms: u64,
    ) {
        let (from, sequence) = (opened.author, opened.sequence);
        if self.phase != Phase::Member || self.member(&from).is_none() {
            return;
        }
        // A restored member announces its earlier name until it has its own record again.
        if let Some(name) = self.repairs.state.records.name_of(&from) {
            stated.name = name.clone();
        }
        // If receipts were off until now, record that before the announcement switches them on.
        self.note_receipts_off(&from);
        let is_first = !self.has_announced(&from);
        let (offer, status) = (
            stated.prekey.take(),
            std::mem::take(&mut stated.prekey_status),
        );
        let was_old = !self.follows_relays(&from, now_ms);
        if is_first || was_old {
            self.repeat_statement(from, now_ms);
        }
        if self.update_pins(now_ms, |update| update.receive(from, sequence, stated)) {
            self.emit(Event::MembersChanged(self.members()));
        }
        // An upgraded member's queue stays on one relay until a copy is confirmed there. Repeating
        // the announcement provides that copy while the relay still works.
        if was_old && self.follows_relays(&from, now_ms) {
            self.announce_again(&from);
        }
        // A prekey counts even if the announcement seems outdated, as it may after a restore.
        if let Some(offer) = offer {
            self.receive_prekey(from, offer, status);
        }
        // A member that is new, or just upgraded from 0.1, lacks the disappearing-message timer.
        if let Some(member) = self.member(&from).filter(|_| is_first) {
            self.pass_on_timer(member.keys, now_ms);
        }
    }

    /// Queues this device's announcement for the members that don't have it.
    pub(super) fn announce(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        if self.phase != Phase::Member || !std::mem::take(&mut self.may_announce) {
            return;
        }
        let stated = self.own_announcement();
        let common = ControlMessage::Announcement(stated.clone());
        let digest = Some(Sha256::digest(common.encode_with_id([0; _])).into());
        let members = self.members().into_iter().map(|member| member.keys);
        let lacks_it =
            |to: &DeviceKeys| self.pin(&to.signing).is_some_and(|pin| pin.sent != digest);
        let recipients: Vec<DeviceKeys> = members.filter(lacks_it).collect();
        if recipients.is_empty() || self.next_sequence(now_ms).is_err() {
            return;
        }
        if !self.prekeys.is_enabled {
            let kind = OutboxKind::Sync { sent_at_ms: now_ms };
            let body = self.add_own_records(common.encode(rng), [None]);
            self.queue_control(kind, None, body, &recipients, now_ms);
        }
        for to in recipients {
            self.announce_prekey(stated.clone(), to, now_ms, rng);
            if let Some(pin) = self.pin_mut(&to.signing) {
                pin.sent = digest;
                let change = Change::PinSaved(Box::new(pin.clone()));
                self.step.changes.push(change);
            }
        }
    }

    /// Returns the part of this device's announcement that is the same for all members.
    pub(super) fn own_announcement(&self) -> MemberAnnouncement {
        let mut stated = MemberAnnouncement::new(self.keys.noise, self.me().name);
        stated.member_token = self.own_member_token();
        if self.uses_several_relays() {
            stated.capabilities.features |= Capabilities::SEVERAL_RELAYS | Capabilities::REPAIR;
        }
        if self.options().receipts == Receipts::Off {
            stated.capabilities.features &= !Capabilities::RECEIPTS;
        }
        if self.prekeys.is_enabled {
            stated.capabilities.features |= Capabilities::PREKEYS;
        }
        stated
    }

    /// Makes the next drain queue an announcement for the member, even if it is unchanged.
    pub(super) fn announce_again(&mut self, member: &SigningPublic) {
        if let Some(pin) = self.pin_mut(member) {
            pin.sent = None;
            self.may_announce = true;
        }
    }

    pub(super) fn has_announced(&self, member: &SigningPublic) -> bool {
        self.pin(member)
            .is_some_and(|pin| pin.announcement.is_some())
    }

    /// Queues the announcement for one member, if there is a prekey for it to add.
    fn announce_prekey(
        &mut self,
        mut stated: MemberAnnouncement,
        to: DeviceKeys,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let Some(exchange) = self.exchange(&to.signing) else {
            return;
        };
        (stated.prekey, stated.prekey_status) = (Some(exchange.offer()), exchange.status());
        let body = self.add_own_records(ControlMessage::Announcement(stated).encode(rng), [None]);
        self.queue_control(
            OutboxKind::Sync { sent_at_ms: now_ms },
            None,
            body,
            &[to],
            now_ms,
        );
        let sequence = self.last_sequence;
        self.change_exchange(&to.signing, |exchange, _| exchange.announcement = sequence);
        // Nothing is lost if it expires, because the member's next query has it repeated.
        self.outbox.mute_expiry(sequence, &mut self.step);
    }

    fn pin_mut(&mut self, member: &SigningPublic) -> Option<&mut Pin> {
        self.roster.as_mut()?.pins.get_mut(member)
    }

    fn update_pins(&mut self, now_ms: u64, change: impl FnOnce(&mut Update<'_>)) -> bool {
        let (Some(roster), Some(membership)) = (&mut self.roster, &self.membership) else {
            return false;
        };
        self.may_announce = true;
        let mut update = Update::new(roster, membership.view());
        change(&mut update);
        let has_noted = update.finish(now_ms, &mut self.step);
        let pinned = |member: &_| Some(roster.pins.get(member)?.member.keys);
        self.outbox.redirect(pinned, &mut self.step);
        self.sync_peers();
        self.schedule_statement();
        has_noted
    }
}
