//! Adds the [repair](crate::core::repair) fields to queries and answers, and receives them.

use std::collections::BTreeMap;

use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::internal::repair::{RepairFields, Request, short_id};
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};

use super::Device;
use crate::core::repair::{Activity, RepairState};
use crate::core::status::Phase;
use crate::core::step::{Change, MembershipNote, Step};

mod comparing;
mod probing;
mod records;

/// The room for manifests and records in a repair, and in one that fits every relay.
const REPAIR_BYTES: usize = 48_000;
const SMALL_REPAIR_BYTES: usize = 5_000;

/// The state of repairs, and what this run has seen of it.
#[derive(Default)]
pub(super) struct Repairs {
    pub(super) state: RepairState,
    saved: RepairState,
    activity: BTreeMap<SigningPublic, Activity>,
    has_probed: bool,
}

impl Repairs {
    pub(super) fn restore(state: RepairState) -> Self {
        Self {
            saved: state.clone(),
            state,
            ..Self::default()
        }
    }

    /// Forgets a former member. What it has set remains valid only if it left by itself.
    pub(super) fn handle_departure(&mut self, note: &MembershipNote) {
        let (member, state) = (&note.member.keys.signing, &mut self.state);
        self.activity.remove(member);
        state.remove_peer(member);
        if note.by.as_ref().is_none_or(|by| by.issuer != *member) {
            state.records.remove_author(member);
            state.timer.handle_removal(member);
            state.group_name.handle_removal(member);
        }
    }

    pub(super) fn save(&mut self, step: &mut Step) {
        if self.state != self.saved {
            self.saved.clone_from(&self.state);
            step.changes.push(Change::RepairSaved(self.state.clone()));
        }
    }
}

impl Device {
    /// Returns a member that calls `member` removed, and has yet to send the proof.
    pub(super) fn reporter_of(&self, member: &MemberId) -> Option<SigningPublic> {
        let id = self.repairs.state.reporter_of(&member.signing_key()?)?;
        let mut members = self.view().map(|member| member.keys.signing);
        members.find(|key| short_id(key.as_bytes()) == id)
    }

    pub(super) fn is_reported_removed(&self, device: &DeviceKeys) -> bool {
        self.repairs.state.reporter_of(&device.signing).is_some()
    }

    /// Whether both devices send summaries, if the member's announcement has arrived.
    pub(super) fn compares_with(&self, member: &SigningPublic) -> Option<bool> {
        let is_capable = self.pin(member)?.has_feature(Capabilities::REPAIR)?;
        Some(is_capable && self.uses_several_relays())
    }

    /// Applies the fields beside a control message, and returns its request. Call it before the
    /// message is handled, because the fields may show that its sender is a member.
    pub(super) fn receive_repair_fields(
        &mut self,
        from: &SigningPublic,
        relay: Option<NoisePublic>,
        body: &[u8],
        now_ms: u64,
    ) -> Option<Request> {
        if self.phase != Phase::Member || self.roster.is_none() {
            return None;
        }
        let fields = RepairFields::of_body(body);
        if let Some(repair) = &fields.repair {
            self.membership
                .as_mut()?
                .handle_repair(from, repair, now_ms);
            self.run_membership_effects(None, now_ms);
            self.retry_leave(now_ms);
        }
        self.member(from).filter(|_| self.phase == Phase::Member)?;
        self.receive_records(&fields.records, now_ms);
        if let Some((relay, summary)) = relay.zip(fields.summary) {
            let (membership, peer) = (self.membership.as_ref()?, self.repairs.state.peer(from));
            if let Some(repair) = &fields.repair {
                peer.handle_repair(repair);
            }
            peer.handle_summary(&summary, |id| membership.has_removed(id), now_ms);
            let activity = self.repairs.activity.entry(*from).or_default();
            (activity.summary, activity.probe) = (Some((relay, summary)), None);
        }
        fields.request
    }

    /// Returns the fields for an answer to a query that carried `request`.
    pub(super) fn fields_for_answer(
        &mut self,
        to: &SigningPublic,
        request: Option<Request>,
        now_ms: u64,
    ) -> RepairFields {
        let activity = self.repairs.activity.entry(*to).or_default();
        let request = request.filter(|_| activity.take_repair(now_ms));
        let mut fields = self.fields_for_query(to, None, now_ms);
        if let Some((request, membership)) = request.zip(self.membership.as_ref()) {
            let mut room = room_in_repair(request.wants_small);
            fields.records = self.records_beyond(&request.records, &mut room);
            fields.repair = Some(membership.repair_for(&request, room, now_ms));
        }
        fields
    }

    /// Returns the fields for a query. With the number of an `attempt` to reach a silent member,
    /// they include an introduction if that member may not know this device.
    pub(super) fn fields_for_query(
        &self,
        to: &SigningPublic,
        attempt: Option<u32>,
        now_ms: u64,
    ) -> RepairFields {
        let mut fields = RepairFields {
            summary: self.summary_for(to),
            ..RepairFields::default()
        };
        if let Some((attempt, membership)) = attempt.zip(self.membership.as_ref())
            && self.compares_with(to) != Some(false)
            && membership.may_be_unknown_to(to)
        {
            let mut room = room_in_repair(is_small(attempt));
            fields.records = self.records_beyond(&[], &mut room);
            fields.repair = Some(membership.introduction(room, now_ms));
        }
        fields
    }
}

/// Every second attempt is small, because a relay's refusal of a large one isn't noticed.
const fn is_small(attempt: u32) -> bool {
    attempt.is_multiple_of(2)
}

const fn room_in_repair(is_small: bool) -> usize {
    match is_small {
        true => SMALL_REPAIR_BYTES,
        false => REPAIR_BYTES,
    }
}
