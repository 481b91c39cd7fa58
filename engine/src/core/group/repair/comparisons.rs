//! The comparisons with all members: when to ask, repeat or probe, and whom a member calls removed.
//!
//! A *probe* is an empty query for a member that would otherwise not be compared with.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::repair::{RepairFields, Summary, digest, short_id};
use sealpost_protocol::signed_record::SignedRecord;

use super::peer::{Activity, Peer};
use super::shared_state::is_small;
use super::{RepairState, Source};
use crate::core::group::context::Context;
use crate::core::group::members::Members;
use crate::core::group::relays::Relays;
use crate::core::group::step::Change;

/// From this attempt on, a request also asks for manifests from before this device's admission.
/// After a reported removal it does so at once, because the answer ends the report.
const THOROUGH_ATTEMPT: u32 = 3;

#[derive(Default)]
pub(in crate::core) struct Comparisons {
    /// By the short id of each member.
    peers: BTreeMap<u64, Peer>,
    activity: BTreeMap<SigningPublic, Activity>,
    has_probed: bool,
    /// What the store holds.
    saved: RepairState,
}

/// A probe for one member on one relay.
pub(in crate::core) struct Probe {
    pub(crate) to: DeviceKeys,
    pub(crate) relay: NoisePublic,
    /// Its number among the unanswered probes, counted from 1.
    pub(crate) attempt: u32,
}

impl Comparisons {
    pub(crate) fn restore(saved: RepairState) -> Self {
        Self {
            peers: saved.peers.clone(),
            saved,
            ..Self::default()
        }
    }

    /// Saves the comparisons, the records and the sources of the settings, if any has changed.
    pub(crate) fn save(&mut self, cx: &mut Context, timer: Source, group_name: Source) {
        let saved = &self.saved;
        let is_same = (&self.peers, &cx.records) == (&saved.peers, &saved.records)
            && (timer, group_name) == (saved.timer, saved.group_name);
        if !is_same {
            self.saved = RepairState {
                peers: self.peers.clone(),
                records: cx.records.clone(),
                timer,
                group_name,
            };
            cx.save(Change::RepairSaved(self.saved.clone()));
        }
    }

    /// Forgets a former member, and so the removals that it has reported.
    pub(crate) fn remove(&mut self, member: &SigningPublic) {
        self.activity.remove(member);
        self.peers.remove(&short_id(member.as_bytes()));
    }

    /// Keeps a member's summary, which has arrived through `relay`, until the inbox has been read.
    pub(crate) fn handle_summary(
        &mut self,
        members: &Members,
        from: &SigningPublic,
        relay: NoisePublic,
        fields: &RepairFields,
        now_ms: u64,
    ) {
        let Some((summary, membership)) = fields.summary.as_ref().zip(members.membership()) else {
            return;
        };
        let peer = self.peer(from);
        if let Some(repair) = &fields.repair {
            peer.handle_repair(repair);
        }
        peer.handle_summary(summary, |id| membership.has_removed(id), now_ms);
        let activity = self.activity.entry(*from).or_default();
        (activity.summary, activity.probe) = (Some((relay, summary.clone())), None);
    }

    /// Returns each member's latest summary, with the relay that brought it.
    pub(crate) fn take_summaries(&mut self) -> Vec<(SigningPublic, (NoisePublic, Summary))> {
        let activity = self.activity.iter_mut();
        Vec::from_iter(activity.filter_map(|(key, of)| Some((*key, of.summary.take()?))))
    }

    /// Counts a member's request, and returns whether it is within its limit.
    pub(crate) fn take_repair(&mut self, from: &SigningPublic, now_ms: u64) -> bool {
        self.activity.entry(*from).or_default().take_repair(now_ms)
    }

    /// Returns the fields of a request, if the member may have manifests or records that this device
    /// lacks.
    pub(crate) fn take_request(
        &mut self,
        cx: &Context,
        to: &SigningPublic,
        ours: &Summary,
        theirs: &Summary,
        now_ms: u64,
    ) -> Option<RepairFields> {
        let (membership, peer) = (cx.members.membership()?, self.peer(to));
        let signed = [ours, theirs].map(|of| [of.members, of.manifest, of.records]);
        // A partial repair counts as progress, even if it hasn't changed the members yet.
        let known = membership.snapshot().manifests.len() as u64;
        let parts = signed.as_flattened().iter().chain(&theirs.removed);
        let difference = (signed[0] != signed[1] || peer.has_reports())
            .then(|| digest(parts.chain([&known]).map(|part| part.to_le_bytes())));
        let attempt = peer.requests.take(difference, now_ms)?;
        let mut request = membership.request(attempt >= THOROUGH_ATTEMPT || peer.has_reports());
        request.records = Vec::from_iter(cx.records.iter().map(SignedRecord::id));
        request.wants_small = is_small(attempt);
        Some(RepairFields {
            summary: (!self.is_reported_removed(to)).then(|| ours.clone()),
            request: Some(request),
            ..RepairFields::default()
        })
    }

    /// Takes the digest of what the member lacks of this device's own statements, if anything.
    /// Returns whether a repetition is due.
    pub(crate) fn take_repetition(
        &mut self,
        to: &SigningPublic,
        difference: Option<u64>,
        now_ms: u64,
    ) -> bool {
        self.peer(to).repetitions.take(difference, now_ms).is_some()
    }

    /// Starts the probes that are due, and returns each unanswered one for those of the `connected`
    /// relays that lack it. A program that only sends compares through the queries that follow its
    /// messages, and so doesn't probe at its start.
    pub(crate) fn take_probes(
        &mut self,
        cx: &Context,
        relays: &Relays,
        connected: &[NoisePublic],
        only_sends: bool,
        now_ms: u64,
    ) -> Vec<Probe> {
        let is_start = !only_sends && !std::mem::replace(&mut self.has_probed, true);
        let mut probes = Vec::new();
        for to in cx.members.other_keys() {
            let due = self.take_probe(cx, relays, &to, is_start, now_ms);
            let activity = self.activity.entry(to.signing).or_default();
            if let Some(attempt) = due {
                activity.probe = Some((attempt, BTreeSet::new()));
            }
            if let Some((attempt, ref mut probed)) = activity.probe {
                let lacking = connected.iter().copied().filter(|of| probed.insert(*of));
                probes.extend(lacking.map(|relay| Probe { to, relay, attempt }));
            }
        }
        probes
    }

    /// Returns a member that calls `device` removed, and has yet to send the proof.
    pub(crate) fn reporter_of(
        &self,
        members: &Members,
        device: &SigningPublic,
    ) -> Option<SigningPublic> {
        let id = self.reporter_id(device)?;
        let mut members = members.all().map(|member| member.keys.signing);
        members.find(|key| short_id(key.as_bytes()) == id)
    }

    pub(crate) fn is_reported_removed(&self, device: &SigningPublic) -> bool {
        self.reporter_id(device).is_some()
    }

    fn take_probe(
        &mut self,
        cx: &Context,
        relays: &Relays,
        to: &DeviceKeys,
        is_start: bool,
        now_ms: u64,
    ) -> Option<u32> {
        let member = &to.signing;
        // Such a member may only have been off, or its announcement may have been lost.
        let is_outdated = relays.needs_update(cx, member, now_ms);
        let gets_no_queries = is_outdated || self.is_reported_removed(member);
        if is_start && cx.members.is_current(member) {
            // Nothing in a store shows that it was restored, so every start has to ask.
            self.peer(member).take_start_probe(now_ms)
        } else if gets_no_queries && cx.outbox.has_waiting_for(&to.noise) {
            self.peer(member).take_daily_probe(now_ms)
        } else if is_outdated && cx.members.removed().next().is_some() {
            self.peer(member).take_renewal(now_ms)
        } else {
            None
        }
    }

    fn reporter_id(&self, device: &SigningPublic) -> Option<u64> {
        let id = short_id(device.as_bytes());
        let mut peers = self.peers.iter();
        peers.find_map(|(member, peer)| peer.reports(id).then_some(*member))
    }

    fn peer(&mut self, member: &SigningPublic) -> &mut Peer {
        self.peers.entry(short_id(member.as_bytes())).or_default()
    }
}
