//! Reports the members that don't answer, or whose clock differs. See [`crate::core::contact`].

use std::collections::BTreeMap;

use sealpost_protocol::key::{MemberId, SigningPublic};

use super::Device;
use crate::core::catch_up::InboxState;
use crate::core::contact::{Contact, MemberIssue};
use crate::core::status::Phase;

impl Device {
    /// Returns the issue of each member that has one, unless the user has dismissed it.
    #[must_use]
    pub fn member_issues(&self) -> BTreeMap<MemberId, MemberIssue> {
        let clocks = self.clock_differences();
        let issues = self.contacts().filter_map(|(id, contact)| {
            if let Some(reporter) = self.reporter_of(&id) {
                return Some((id, MemberIssue::ReportedRemoved { reporter }));
            }
            let (issue, is_dismissed) = contact.issue(clocks.get(&id).copied())?;
            (!is_dismissed).then_some((id, issue))
        });
        issues.collect()
    }

    /// Returns the members that have left a copy unanswered for a day, each with the time since
    /// which it hasn't been heard, in Unix ms.
    #[must_use]
    pub fn unanswering_members(&self) -> BTreeMap<MemberId, u64> {
        self.contacts()
            .filter_map(|(id, contact)| Some((id, contact.unheard_since_ms()?)))
            .collect()
    }

    /// Whether the user wants to know what a device has missed. That ends with its membership, and
    /// pauses while its silence is dismissed.
    pub(crate) fn reports_expiries_of(&self, member: &MemberId) -> bool {
        self.contacts()
            .any(|(id, contact)| id == *member && !matches!(contact.issue(None), Some((_, true))))
    }

    /// Counts the waiting copies that aren't worth waiting for. An ending group skips them itself.
    pub(crate) fn stalled_copies(&self) -> u64 {
        match self.phase {
            Phase::Member => {
                self.outbox
                    .stalled_copies(|to| !self.is_reported_removed(to)) as u64
            }
            _ => 0,
        }
    }

    pub(crate) fn handle_dismiss_member_issue(&mut self, member: &MemberId) {
        let has_clock_issue = self.clock_differences().contains_key(member);
        if let Some(member) = member.signing_key().and_then(|key| self.member(&key))
            && let Some(contact) = self.outbox.contact_mut(&member.keys.noise)
        {
            contact.dismiss(has_clock_issue);
        }
    }

    pub(super) fn note_contact(&mut self, member: &SigningPublic, at_ms: u64) {
        if let Some(member) = self.member(member)
            && let Some(contact) = self.outbox.contact_mut(&member.keys.noise)
        {
            contact.note_active(at_ms);
        }
    }

    pub(super) fn check_contacts(&mut self, now_ms: u64) {
        if !self.is_routing() {
            return;
        }
        self.outbox
            .check_contacts(self.inbox_state() == InboxState::Current, now_ms);
        for keys in self.outbox.with_dismissed_clock() {
            if !self
                .clock_differences()
                .contains_key(&keys.signing.member_id())
                && let Some(contact) = self.outbox.contact_mut(&keys.noise)
            {
                contact.is_clock_dismissed = false;
            }
        }
    }

    fn contacts(&self) -> impl Iterator<Item = (MemberId, Contact)> {
        let members = self
            .members()
            .into_iter()
            .filter(|_| self.phase == Phase::Member);
        members.map(|member| (member.id, self.outbox.contact(&member.keys.noise)))
    }
}
