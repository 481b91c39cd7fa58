//! Summarises the shared state, and acts on the differences to a member's summary.

use rand_core::CryptoRngCore;
use sealpost_protocol::control_message::MemberAnnouncement;
use sealpost_protocol::internal::repair::{RepairFields, Setting, Summary, digest, short_id};
use sealpost_protocol::internal::signed_record::SignedRecord;
use sealpost_protocol::key::{DeviceKeys, SigningPublic};
use sealpost_protocol::limit::{LIFETIME_S_MAX, LIFETIME_S_MIN, RELAY_STATEMENT_ENTRIES_MAX};
use sealpost_protocol::relay_statement::RelayStatement;

use super::is_small;
use crate::core::device::Device;
use crate::core::event::Member;
use crate::core::repair::Verdict;

/// From this attempt on, a request also asks for manifests from before this device's admission.
/// After a reported removal it does so at once, because the answer ends the report.
const THOROUGH_ATTEMPT: u32 = 3;

impl Device {
    pub(super) fn summary_for(&self, member: &SigningPublic) -> Option<Summary> {
        let (membership, state) = (self.membership.as_ref()?, &self.repairs.state);
        let options = self.options();
        let lifetime_s = options.lifetime_s.map_or(0, u64::from);
        let name = self.group_name.as_ref().filter(|name| name.version > 0);
        let name = name.map(|of| state.group_name.describe(of.version, digest([&of.text])));
        let announced = self.pin(member)?.announcement.as_ref();
        Some(Summary {
            members: digest(membership.view().keys().map(SigningPublic::as_bytes)),
            manifest: short_id(membership.current().hash().as_bytes()),
            removed: membership.recently_removed(),
            records: digest(self.shared_records().map(SignedRecord::as_bytes)),
            timer: state.timer.describe(options.timer_version, lifetime_s),
            group_name: name.unwrap_or_default(),
            announcement: announced.map_or(0, |(_, stated)| announcement_digest(stated)),
            statement: statement_digest(self.relay_list().relay_and_tokens_of(*member)),
        })
    }

    /// Acts on each member's latest summary. That waits until the inbox has been read, which often
    /// ends the difference. Returns whether this device has something to repeat.
    pub(in crate::core::device) fn compare_summaries(
        &mut self,
        now_ms: u64,
        rng: &mut impl CryptoRngCore,
    ) -> bool {
        if !self.may_send_sync() {
            return false;
        }
        let activity = self.repairs.activity.iter_mut();
        let summaries = activity.filter_map(|(key, of)| Some((*key, of.summary.take()?)));
        let mut repeats = false;
        for (key, (relay, theirs)) in Vec::from_iter(summaries) {
            let Some((member, ours)) = self.member(&key).zip(self.summary_for(&key)) else {
                continue;
            };
            // Even a member that is reported as removed is asked, because the report may come from
            // the device that really is.
            if self.listens_on(relay)
                && let Some(fields) = self.take_request(&member.keys, &ours, &theirs, now_ms)
            {
                self.push_empty_query(&member.keys, relay, &fields, now_ms, rng);
            }
            if self.is_reported_removed(&member.keys) {
                continue;
            }
            if ours.members == theirs.members {
                self.compare_timer(&member, ours.timer, theirs.timer, now_ms);
            }
            // Unconfirmed copies may hold what the member lacks, and their answer compares again.
            if !self.outbox.has_copies_for(&member.keys.noise) {
                repeats |= self.repeat_lacking(member.keys, &ours, &theirs, now_ms);
            }
        }
        repeats
    }

    /// Returns the fields of a request, if the member may have manifests or records that this device
    /// lacks.
    fn take_request(
        &mut self,
        to: &DeviceKeys,
        ours: &Summary,
        theirs: &Summary,
        now_ms: u64,
    ) -> Option<RepairFields> {
        let membership = self.membership.as_ref()?;
        let peer = self.repairs.state.peer(&to.signing);
        let signed = [ours, theirs].map(|of| [of.members, of.manifest, of.records]);
        // A partial repair counts as progress, even if it hasn't changed the members yet.
        let known = membership.snapshot().manifests.len() as u64;
        let parts = signed.as_flattened().iter().chain(&theirs.removed);
        let difference = (signed[0] != signed[1] || peer.has_reports())
            .then(|| digest(parts.chain([&known]).map(|part| part.to_le_bytes())));
        let attempt = peer.requests.take(difference, now_ms)?;
        let mut request = membership.request(attempt >= THOROUGH_ATTEMPT || peer.has_reports());
        request.records = Vec::from_iter(self.repairs.state.records.iter().map(SignedRecord::id));
        request.wants_small = is_small(attempt);
        Some(RepairFields {
            summary: (!self.is_reported_removed(to)).then(|| ours.clone()),
            request: Some(request),
            ..RepairFields::default()
        })
    }

    fn compare_timer(&mut self, member: &Member, ours: Setting, theirs: Setting, now_ms: u64) {
        let timer = match u32::try_from(theirs.value) {
            Ok(0) => (theirs.version, None),
            Ok(seconds @ LIFETIME_S_MIN..=LIFETIME_S_MAX) => (theirs.version, Some(seconds)),
            _ => return,
        };
        let source = &mut self.repairs.state.timer;
        match source.compare(ours, theirs, &member.keys.signing) {
            Verdict::Same | Verdict::Keep => {}
            // A newcomer has no timer until it has read its first copies.
            Verdict::Yield if !self.outbox.has_copies_for(&member.keys.noise) => {
                self.replace_timer(member, timer, now_ms);
            }
            Verdict::Yield | Verdict::ByVersion => self.apply_timer(member, timer, now_ms),
        }
    }

    /// Returns whether the member should be sent this device's group name.
    fn compare_group_name(&mut self, to: &SigningPublic, ours: Setting, theirs: Setting) -> bool {
        match self.repairs.state.group_name.compare(ours, theirs, to) {
            Verdict::Same => false,
            Verdict::Keep => ours.version > 0,
            // No message can take a name away, so a group's only name stays even if it is orphaned.
            Verdict::Yield if theirs.version > 0 => {
                self.demote_group_name();
                false
            }
            Verdict::Yield | Verdict::ByVersion => ours.version >= theirs.version,
        }
    }

    /// Repeats the announcement, the statement and the group name, as far as the member lacks them.
    /// Returns whether it did.
    fn repeat_lacking(
        &mut self,
        to: DeviceKeys,
        ours: &Summary,
        theirs: &Summary,
        now_ms: u64,
    ) -> bool {
        let announcement = announcement_digest(&self.own_announcement());
        let statement = statement_digest(self.own_statement());
        let lacks_announcement = announcement != theirs.announcement;
        let lacks_statement = statement != theirs.statement;
        let lacks_name = ours.members == theirs.members
            && self.compare_group_name(&to.signing, ours.group_name, theirs.group_name);
        let parts = [
            [announcement, theirs.announcement],
            [statement, theirs.statement],
            [ours.group_name.value, theirs.group_name.value],
        ];
        let difference = (lacks_announcement || lacks_statement || lacks_name)
            .then(|| digest(parts.as_flattened().iter().map(|part| part.to_le_bytes())));
        let backoff = &mut self.repairs.state.peer(&to.signing).repetitions;
        if backoff.take(difference, now_ms).is_none() {
            return false;
        }
        if lacks_announcement {
            self.announce_again(&to.signing);
        }
        if lacks_statement {
            self.queue_statement(self.own_statement(), &[to], now_ms);
        }
        if lacks_name {
            self.send_group_name(&[to], now_ms);
        }
        true
    }
}

fn announcement_digest(stated: &MemberAnnouncement) -> u64 {
    let token = stated.member_token.as_ref();
    digest([
        stated.capabilities.features.to_be_bytes().as_slice(),
        stated.name.as_str().as_bytes(),
        token.map_or(&[][..], |(_, token)| token.as_bytes()),
    ])
}

/// Covers the hosted relay and the tokens. The choices are compared as records.
fn statement_digest(mut statement: RelayStatement) -> u64 {
    let mut parts = Vec::new();
    if let Some(hosted) = statement.hosted {
        let address = hosted.address.map(|address| address.to_text());
        parts.push(hosted.key.as_bytes().to_vec());
        parts.push(hosted.since_ms.to_be_bytes().to_vec());
        parts.push(address.unwrap_or_default().into_bytes());
    }
    statement.tokens.truncate(RELAY_STATEMENT_ENTRIES_MAX);
    statement.tokens.sort_by_key(|(relay, _)| *relay);
    let tokens = statement.tokens.iter();
    parts.extend(tokens.map(|(_, token)| token.as_bytes().to_vec()));
    digest(parts)
}
