//! Compares the members' summaries with this device's state, and [repairs](crate::core::group::repair) it.

use rand_core::CryptoRng;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};
use sealpost_protocol::repair::{RepairFields, Request, Summary, digest};
use sealpost_protocol::signed_record::{Record, SignedRecord};

use super::Device;
use super::confirming::Outgoing;
use crate::core::group::repair::SharedState;

impl Device {
    pub(super) const fn shared_state(&self) -> SharedState<'_> {
        SharedState {
            cx: &self.cx,
            relays: &self.relays,
            options: &self.options,
            naming: &self.naming,
            infos: &self.infos,
        }
    }

    /// Applies the fields beside a control message, and returns its request. Call it before the
    /// message is handled, because the fields may show that its sender is a member.
    pub(super) fn receive_repair_fields(
        &mut self,
        opened: &OpenedEnvelope,
        relay: NoisePublic,
        now_ms: u64,
    ) -> Option<Request> {
        let (from, fields) = (&opened.author, RepairFields::of_body(&opened.body));
        if let Some(repair) = fields.repair.as_ref().filter(|_| self.cx.is_member()) {
            let membership = self.cx.members.membership_mut()?;
            membership.handle_repair(from, repair, now_ms);
            self.follow_membership(now_ms);
        }
        if !self.cx.is_member() || !self.cx.members.contains(from) {
            return None;
        }
        self.receive_records(&fields.records, now_ms);
        self.comparisons
            .handle_summary(&self.cx.members, from, relay, &fields, now_ms);
        fields.request
    }

    /// Acts on each member's latest summary. That waits until the inbox has been read, which often
    /// ends the difference. Returns whether this device has something to repeat.
    pub(super) fn compare_summaries(&mut self, now_ms: u64, rng: &mut impl CryptoRng) -> bool {
        if !self.may_send_sync() {
            return false;
        }
        let mut repeats = false;
        for (key, (relay, theirs)) in self.comparisons.take_summaries() {
            let ours = self.shared_state().summary_for(&key);
            let Some((member, ours)) = self.cx.members.get(&key).zip(ours) else {
                continue;
            };
            // Even a member that is reported as removed is asked, because the report may come from
            // the device that really is.
            if self.listens_on(relay)
                && let Some(fields) = self
                    .comparisons
                    .take_request(&self.cx, &key, &ours, &theirs, now_ms)
            {
                let request = Outgoing::empty_query(member.keys, relay, fields);
                self.push_copy_control(request, now_ms, rng);
            }
            if self.comparisons.is_reported_removed(&key) {
                continue;
            }
            if ours.members == theirs.members {
                let before = self.options();
                self.options
                    .compare_timer(&mut self.cx, &member, theirs.timer, now_ms);
                self.follow_timer(before, &key, None, now_ms);
                if !self.cx.outbox.has_copies_for(&member.keys.noise) {
                    self.peers.note_agreement(&key, now_ms);
                }
            }
            // Unconfirmed copies may hold what the member lacks, and their answer compares again.
            if !self.cx.outbox.is_sending_to(&member.keys.noise) {
                repeats |= self.repeat_lacking(member.keys, &ours, &theirs, now_ms);
            }
        }
        repeats
    }

    /// Pushes the probes that are due to the relays that are being read.
    pub(super) fn push_probes(&mut self, now_ms: u64, rng: &mut impl CryptoRng) {
        let connected = self.relays_being_read();
        if connected.is_empty() || !self.cx.members.is_listed() || !self.may_send_sync() {
            return;
        }
        let (only_sends, cx) = (self.receives_for_sending(), &self.cx);
        let comparisons = &mut self.comparisons;
        for probe in comparisons.take_probes(cx, &self.relays, &connected, only_sends, now_ms) {
            let member = &probe.to.signing;
            let is_silent = probe.attempt > 1 || !self.cx.members.has_announced(member);
            let attempt = is_silent.then_some(probe.attempt);
            let fields = match self.comparisons.is_reported_removed(member) {
                // Such a member is told nothing, but its answer may refute the report.
                true => RepairFields::default(),
                false => self
                    .shared_state()
                    .fields_for_query(member, attempt, now_ms),
            };
            let query = Outgoing::empty_query(probe.to, probe.relay, fields);
            self.push_copy_control(query, now_ms, rng);
        }
    }

    /// Applies the records that are valid and new, including those of this device.
    fn receive_records(&mut self, encoded: &[Vec<u8>], now_ms: u64) {
        let mut choices = Vec::new();
        for signed in encoded.iter().filter_map(|of| SignedRecord::decode(of)) {
            let (cx, author) = (&mut self.cx, *signed.author());
            let has_authority = match signed.record() {
                Record::Name { .. } => cx.members.contains(&author),
                Record::Server(_) => self.relays.accepts_choices_of(cx, &author),
            };
            if has_authority && cx.records.insert(&signed) {
                match signed.record().clone() {
                    Record::Name { name, .. } => self.adopt_name(author, name, now_ms),
                    Record::Server(choice) => choices.push((author, choice)),
                }
            }
        }
        if !choices.is_empty() {
            self.relays.merge_choices(&mut self.cx, choices, now_ms);
        }
    }

    /// Repeats the announcement, the statement, the device info and the group name, as far as the
    /// member lacks them. Returns whether it did.
    fn repeat_lacking(
        &mut self,
        to: DeviceKeys,
        ours: &Summary,
        theirs: &Summary,
        now_ms: u64,
    ) -> bool {
        let ((announcement, statement), cx) = (self.shared_state().own_digests(), &mut self.cx);
        let lacks_announcement = announcement != theirs.announcement;
        let lacks_statement = statement != theirs.statement;
        let info = self.infos.digest_of(&cx.own_key());
        let lacks_info = info != theirs.device_info;
        let lacks_name = ours.members == theirs.members
            && self.naming.compare(cx, &to.signing, theirs.group_name);
        let parts = [
            [announcement, theirs.announcement],
            [statement, theirs.statement],
            [info, theirs.device_info],
            [ours.group_name.value, theirs.group_name.value],
        ];
        let difference = (lacks_announcement || lacks_statement || lacks_info || lacks_name)
            .then(|| digest(parts.as_flattened().iter().map(|part| part.to_le_bytes())));
        if !self
            .comparisons
            .take_repetition(&to.signing, difference, now_ms)
        {
            return false;
        }
        if lacks_announcement {
            cx.members.announce_again(&to.signing);
        }
        if lacks_statement {
            let statement = self.relays.own_statement(cx);
            self.relays.queue_statement(cx, statement, &[to], now_ms);
        }
        if lacks_info {
            self.infos.repeat_own(cx, to, now_ms);
        }
        if lacks_name {
            self.naming.send(cx, &[to], now_ms);
        }
        true
    }
}
