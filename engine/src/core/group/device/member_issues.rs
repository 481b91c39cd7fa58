//! Follows the members that don't answer, or whose clock differs. See [`crate::core::group::contact`].

use std::collections::BTreeMap;

use sealpost_protocol::copy_control::CopyControl;
use sealpost_protocol::envelope::OpenedEnvelope;
use sealpost_protocol::key::{DeviceKeys, MemberId, NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Device;
use crate::core::group::contact::{Contact, MemberIssue};
use crate::core::group::outbox::backlog::Backlog;
use crate::core::group::outbox::holds::Holds;
use crate::core::group::sessions::catch_up::InboxState;
use crate::core::group::step::Lookup;

/// The members' issues.
impl Device {
    /// Returns the issue of each member that has one, unless the user has dismissed it.
    #[must_use]
    pub(crate) fn member_issues(&self) -> BTreeMap<MemberId, MemberIssue> {
        let issues = self.contacts().filter_map(|(member, contact)| {
            if let Some(reporter) = self.comparisons.reporter_of(&self.cx.members, &member) {
                return Some((
                    member.member_id(),
                    MemberIssue::ReportedRemoved { reporter },
                ));
            }
            if self.is_outdated(&member) {
                return Some((member.member_id(), MemberIssue::NeedsUpdate));
            }
            let (issue, is_dismissed) = contact.issue(self.peers.clock_difference(&member))?;
            (!is_dismissed).then(|| (member.member_id(), issue))
        });
        issues.collect()
    }

    /// Returns the members that have left a copy unanswered for a day, each with the time since
    /// which it hasn't been heard, in Unix ms.
    #[must_use]
    pub(crate) fn unanswering_members(&self) -> BTreeMap<MemberId, u64> {
        self.contacts()
            .filter_map(|(member, contact)| Some((member.member_id(), contact.unheard_since_ms()?)))
            .collect()
    }

    /// Returns what each other member has yet to get. `position_of` finds a message in the history,
    /// and `resent` one that has a copy under another id.
    pub(crate) fn backlogs(
        &self,
        own_relay: Option<NoisePublic>,
        position_of: impl Fn(&MessageId) -> Option<u64>,
        resent: &BTreeMap<MessageId, u64>,
    ) -> Vec<(MemberId, Backlog)> {
        let (members, outbox) = (self.cx.members.others(), &self.cx.outbox);
        let backlogs = members.map(|of| {
            let backlog = outbox.backlog(&of.keys.noise, own_relay, &position_of, resent);
            (of.keys.signing.member_id(), backlog)
        });
        backlogs.collect()
    }

    /// Whether the user wants to know what a device has missed. That ends with its membership, and
    /// pauses while its silence is dismissed.
    pub(crate) fn reports_expiries_of(&self, member: &MemberId) -> bool {
        self.contacts().any(|(key, contact)| {
            let is_dismissed = matches!(contact.issue(None), Some((_, true)));
            key.member_id() == *member && (!is_dismissed || self.is_outdated(&key))
        })
    }

    pub(crate) fn handle_dismiss_member_issue(&mut self, member: &MemberId) {
        if let Some(member) = member
            .signing_key()
            .and_then(|key| self.cx.members.get(&key))
        {
            let (keys, outbox) = (member.keys, &mut self.cx.outbox);
            let has_clock_issue = self.peers.clock_difference(&keys.signing).is_some();
            outbox.dismiss_issue(&keys.noise, has_clock_issue);
        }
    }

    pub(super) fn check_contacts(&mut self, now_ms: u64) {
        let has_read = self.inbox_state() == InboxState::Current;
        let differs = |of: &DeviceKeys| self.peers.clock_difference(&of.signing).is_some();
        self.cx.outbox.check_contacts(has_read, differs, now_ms);
    }

    fn contacts(&self) -> impl Iterator<Item = (SigningPublic, Contact)> {
        let members = self.cx.members.others().filter(|_| self.cx.is_member());
        members.map(|of| (of.keys.signing, self.cx.outbox.contact(&of.keys.noise)))
    }
}

/// The members' clocks.
impl Device {
    /// Learns from an envelope's number and timestamp, before the replay window judges it.
    pub(super) fn read_clock(&mut self, opened: &OpenedEnvelope, now_ms: u64) {
        if self.peers.is_fresh(&self.cx.members, opened, now_ms)
            && let Some(member) = self.cx.members.get(&opened.author)
        {
            let at_ms = opened.timestamp_ms.min(now_ms);
            self.cx.outbox.note_active(&member.keys.noise, at_ms);
        }
        if self.cx.is_member() {
            self.peers.read_clock(&mut self.cx, opened, now_ms);
        }
    }

    /// Repeats what this device has stated, if a query or an answer shows that it did so under
    /// sequence numbers that the members ignore.
    pub(super) fn compare_sequences(
        &mut self,
        from: &DeviceKeys,
        opened: &OpenedEnvelope,
        message: &CopyControl,
        now_ms: u64,
    ) {
        let (is_enabled, cx) = (self.cx.is_member(), &mut self.cx);
        if is_enabled
            && self
                .peers
                .compare_sequences(cx, from, opened, message, now_ms)
        {
            for member in cx.members.other_keys() {
                cx.members.announce_again(&member.signing);
                self.relays.repeat_statement(cx, member.signing, now_ms);
            }
            self.relays.schedule_statement();
        }
    }

    /// Shows refused copies as failed, and queues the probes and resends that are due.
    pub(super) fn follow_clocks(&mut self, holds: &Holds, now_ms: u64, lookup: &impl Lookup) {
        // Routing may have released copies unconfirmed, which may be resent at once.
        self.note_undelivered(now_ms, lookup);
        if self.cx.is_member() {
            self.peers
                .follow_clocks(&mut self.cx, holds.reachable(), now_ms, lookup);
        }
    }

    /// Remembers the copies that this step has removed unconfirmed.
    pub(super) fn note_undelivered(&mut self, now_ms: u64, lookup: &impl Lookup) {
        for copy in self.cx.outbox.take_unconfirmed() {
            // A device that never receives can't tell whether a copy on a relay has arrived.
            let is_known = !copy.was_on_relay || self.sessions.reads_before_sending(&self.cx);
            if self.cx.is_member() && is_known {
                self.peers
                    .note_undelivered(&mut self.cx, &copy, now_ms, lookup);
            }
        }
    }
}
