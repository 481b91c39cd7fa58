//! Sends *probes*: empty queries for the members that would otherwise not be compared with.

use std::collections::BTreeSet;

use rand_core::CryptoRngCore;
use sealpost_protocol::internal::repair::RepairFields;
use sealpost_protocol::key::{DeviceKeys, NoisePublic};

use crate::core::device::Device;
use crate::core::membership::Membership;

impl Device {
    /// Starts the probes that are due, and pushes each unanswered one to the relays that lack it.
    pub(in crate::core::device) fn push_probes(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) {
        let routes = self.session_routes().iter().map(|route| route.key);
        let relays: Vec<NoisePublic> = routes
            .filter(|relay| self.is_connected_to(Some(*relay)) && self.listens_on(*relay))
            .collect();
        let is_listed = self.membership.as_ref().is_some_and(Membership::is_listed);
        if relays.is_empty() || !is_listed || !self.may_send_sync() {
            return;
        }
        // A program that only sends compares through the queries that follow its messages.
        let is_start =
            !self.receives_for_sending() && !std::mem::replace(&mut self.repairs.has_probed, true);
        let members = self.view().map(|member| member.keys);
        for to in Vec::from_iter(members.filter(|to| to.signing != self.keys.signing)) {
            let due = self.take_probe(&to, is_start, now_ms);
            let activity = self.repairs.activity.entry(to.signing).or_default();
            if let Some(attempt) = due {
                activity.probe = Some((attempt, BTreeSet::new()));
            }
            let Some((attempt, ref mut probed)) = activity.probe else {
                continue;
            };
            for relay in Vec::from_iter(relays.iter().filter(|relay| probed.insert(**relay))) {
                let fields = self.fields_for_probe(&to, attempt, now_ms);
                self.push_empty_query(&to, *relay, &fields, now_ms, rng);
            }
        }
    }

    fn take_probe(&mut self, to: &DeviceKeys, is_start: bool, now_ms: u64) -> Option<u32> {
        let member = &to.signing;
        // Such a member counts as release 0.1, but may only have been off for all that time.
        let is_unheard = !self.has_announced(member) && !self.follows_relays(member, now_ms);
        let gets_no_queries = is_unheard || self.is_reported_removed(to);
        if is_start && self.compares_with(member) == Some(true) {
            // Nothing in a store shows that it was restored, so every start has to ask.
            self.repairs.state.peer(member).take_start_probe(now_ms)
        } else if gets_no_queries && self.outbox.has_waiting_for(&to.noise) {
            self.repairs.state.peer(member).take_daily_probe(now_ms)
        } else if is_unheard && !self.membership.as_ref()?.snapshot().tombs.is_empty() {
            self.repairs.state.peer(member).take_renewal(now_ms)
        } else {
            None
        }
    }

    /// A member that is reported as removed is told nothing, but its answer may refute the report.
    fn fields_for_probe(&self, to: &DeviceKeys, attempt: u32, now_ms: u64) -> RepairFields {
        if self.is_reported_removed(to) {
            return RepairFields::default();
        }
        let is_silent = attempt > 1 || !self.has_announced(&to.signing);
        self.fields_for_query(&to.signing, is_silent.then_some(attempt), now_ms)
    }
}
