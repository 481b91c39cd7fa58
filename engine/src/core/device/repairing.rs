//! Adds the [repair](crate::core::repair) fields to queries and answers, and receives them.

use std::collections::BTreeMap;

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::Capabilities;
use sealpost_protocol::internal::repair::{RepairFields, Request, short_id};
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};

use super::Device;
use crate::core::event::Member;
use crate::core::repair::{Activity, RepairState};
use crate::core::status::Phase;
use crate::core::step::{Change, MembershipNote, Step};

mod comparing;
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
    /// Returns the members that another member calls removed, each with that other member. They are
    /// sent no messages until it has been asked for the proof, and has answered.
    #[must_use]
    pub fn reported_removals(&self) -> BTreeMap<MemberId, Member> {
        let members = self.members();
        let reported = members.iter().filter_map(|member| {
            let id = self.repairs.state.reporter_of(&member.keys.signing)?;
            let is_reporter = |other: &&Member| short_id(other.keys.signing.as_bytes()) == id;
            Some((member.id.clone(), members.iter().find(is_reporter)?.clone()))
        });
        reported.collect()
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
            self.repairs.activity.entry(*from).or_default().summary = Some((relay, summary));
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

    /// Pushes *probes*: empty queries for members that would otherwise not be compared with.
    pub(super) fn push_probes(&mut self, now_ms: u64, rng: &mut impl CryptoRngCore) {
        let reachable = self.reachable();
        if reachable.is_empty() || !self.is_routing() {
            return;
        }
        // A program that only sends compares through the queries that follow its messages.
        let is_start =
            !self.receives_for_sending() && !std::mem::replace(&mut self.repairs.has_probed, true);
        for to in reachable {
            let Some(attempt) = self.take_probe(&to, is_start, now_ms) else {
                continue;
            };
            let is_silent = attempt > 1 || !self.has_announced(&to.signing);
            let fields = self.fields_for_query(&to.signing, is_silent.then_some(attempt), now_ms);
            let relays = self.relay_routes().iter().map(|route| route.key);
            let read =
                relays.filter(|key| self.listens_on(*key) && self.is_connected_to(Some(*key)));
            for relay in Vec::from_iter(read) {
                self.push_empty_query(&to, relay, &fields, now_ms, rng);
            }
        }
    }

    fn take_probe(&mut self, to: &DeviceKeys, is_start: bool, now_ms: u64) -> Option<u32> {
        let (member, membership) = (&to.signing, self.membership.as_ref()?);
        match self.compares_with(member) {
            // Nothing in a store shows that it was restored, so every start has to ask.
            Some(true) if is_start => self.repairs.state.peer(member).take_start_probe(now_ms),
            Some(_) => None,
            None if self.follows_relays(member, now_ms) => None,
            // The member counts as release 0.1 by now, but may only have been off for all that time.
            None if self.outbox.has_waiting_for(&to.noise) => {
                self.repairs.state.peer(member).take_daily_probe(now_ms)
            }
            None if membership.snapshot().tombs.is_empty() => None,
            None => self.repairs.state.peer(member).take_renewal(now_ms),
        }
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
