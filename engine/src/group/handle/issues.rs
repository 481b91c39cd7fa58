//! Lists and dismisses delivery issues, with junk summarized as a count, and reports the members
//! that don't answer or whose clock differs.
//!
//! *Junk* is any issue that an outsider who knows a device's public key can cause: `unreadable.*`,
//! `unauthorized`, and `heldForUpgrade` for an End-to-End Version that no member has announced.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::END_TO_END_VERSION;

use super::Engine;
use crate::core::error::{EngineError, StorageFault};
use crate::core::group::contact::MemberIssue;
use crate::core::group::device::Device;
use crate::core::group::history::{IssueSummary, PAGE_ROWS_MAX, StoredIssue};
use crate::core::group::issue::DeliveryIssue;
use crate::group::store::Store;

type ReadPage = fn(&Store, Option<u64>, usize) -> Result<Vec<StoredIssue>, StorageFault>;

impl Engine {
    /// Counts the delivery issues by category: junk, blobs held for an upgrade, and all others.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn issue_summary(&self) -> Result<IssueSummary, EngineError> {
        self.actor
            .query(|store, device| {
                let mut summary = store.issue_summary(announced_version(device))?;
                summary
                    .missed
                    .retain(|member, _| device.reports_expiries_of(member));
                Ok(summary)
            })
            .await
    }

    /// Raises `storeRestored` unless it is listed, because something outside the group has shown
    /// that the profile was put back from an older copy.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn report_restore(&self) -> Result<(), EngineError> {
        self.raise_once(DeliveryIssue::StoreRestored).await
    }

    /// Raises `deviceCopied` unless it is listed, because something outside the group has shown
    /// that two copies of the profile are in use.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn report_copy(&self) -> Result<(), EngineError> {
        self.raise_once(DeliveryIssue::DeviceCopied).await
    }

    async fn raise_once(&self, issue: DeliveryIssue) -> Result<(), EngineError> {
        let code = issue.code();
        if !self
            .actor
            .query(move |store, _| store.has_issue(code))
            .await?
        {
            self.raise(issue).await?;
        }
        Ok(())
    }

    pub(crate) async fn raise(&self, issue: DeliveryIssue) -> Result<(), EngineError> {
        let raised = self.actor.call(move |device, now_ms, _| {
            device.handle_issue(issue, now_ms);
            Ok(())
        });
        raised.await
    }

    pub(super) async fn read_issues(
        &self,
        read_page: ReadPage,
        limit: usize,
    ) -> Result<Vec<StoredIssue>, EngineError> {
        let mut found: Vec<StoredIssue> = Vec::new();
        loop {
            let (before, missing) = (found.last().map(|issue| issue.id), limit - found.len());
            let page = self
                .actor
                .query(move |store, _| read_page(store, before, missing))
                .await?;
            let is_last = page.len() < PAGE_ROWS_MAX;
            found.extend(page);
            if is_last {
                return Ok(found);
            }
        }
    }

    /// Dismisses the junk, meaning the issues that outsiders can cause. Returns whether any
    /// existed.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_junk(&self) -> Result<bool, EngineError> {
        self.actor
            .query(|store, device| store.remove_junk(announced_version(device)))
            .await
    }

    /// Dismisses an issue, and returns whether it existed. If it is counted in
    /// [`IssueSummary::held`], all other issues counted there are dismissed with it.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_with_repeats(&self, id: u64) -> Result<bool, EngineError> {
        self.actor
            .query(move |store, device| store.remove_with_repeats(id, announced_version(device)))
            .await
    }

    /// Dismisses the newest `count` issues that have the code `unauthorized`.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_unauthorized(&self, count: u64) -> Result<(), EngineError> {
        self.actor
            .change_store(move |store| store.remove_unauthorized(count))
            .await
    }

    /// Returns the issue of each member that has one, unless it is dismissed. No event reports a
    /// change.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn member_issues(&self) -> Result<BTreeMap<MemberId, MemberIssue>, EngineError> {
        self.actor.query(member_issues).await
    }

    /// Sends a member the messages that its issue [`MemberIssue::Restored`] or
    /// [`MemberIssue::JoinedUnnoticed`] is about. Returns `false` if it has neither.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn send_missing(&self, member: MemberId) -> Result<bool, EngineError> {
        self.decide_gap(member, true).await
    }

    async fn decide_gap(&self, member: MemberId, sends: bool) -> Result<bool, EngineError> {
        let Some(issue) = self.member_issues().await?.remove(&member) else {
            return Ok(false);
        };
        self.actor
            .call(move |device, _, _| Ok(device.handle_gap_decided(&member, issue, sends)))
            .await
    }
}

/// A question to the user goes before a member's other issues, unless those hold its messages.
fn member_issues(
    store: &Store,
    device: &Device,
) -> Result<BTreeMap<MemberId, MemberIssue>, StorageFault> {
    let mut issues = device.member_issues();
    for member in device.members() {
        if let Some(MemberIssue::ReportedRemoved { .. } | MemberIssue::NeedsUpdate) =
            issues.get(&member.id)
        {
            continue;
        }
        let gaps = device.gaps(&member.keys.signing);
        let lost = store.count_lacking(&member.id, &gaps.lost)?;
        let issue = match (lost, store.count_lacking(&member.id, &gaps.undecided)?) {
            (0, 0) => continue,
            (0, messages) => MemberIssue::JoinedUnnoticed { messages },
            (messages, _) => MemberIssue::Restored { messages },
        };
        issues.insert(member.id, issue);
    }
    Ok(issues)
}

fn announced_version(device: &Device) -> u32 {
    let announced = device.capabilities().into_values();
    let versions = announced.map(|stated| stated.end_to_end_version);
    versions.fold(END_TO_END_VERSION.into(), u32::max)
}

impl Engine {
    /// Returns the members that have left a message unanswered for a day, each with the time since
    /// which it hasn't been heard, in Unix ms.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unanswering_members(&self) -> Result<BTreeMap<MemberId, u64>, EngineError> {
        self.actor
            .query(|_, device| Ok(device.unanswering_members()))
            .await
    }

    /// Counts those of [`Self::outbox_copies`] that aren't worth waiting for, because their
    /// recipient has a full inbox and hasn't answered for a day.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn stalled_copies(&self) -> Result<u64, EngineError> {
        self.actor
            .query(|_, device| Ok(device.stalled_copies()))
            .await
    }

    /// Hides a member's issue until it has ended, and dismisses the delivery issues that are
    /// attributed to that member. If the issue asks whether to send messages, they aren't sent.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn dismiss_member_issue(&self, member: MemberId) -> Result<(), EngineError> {
        if self.decide_gap(member.clone(), false).await? {
            return Ok(());
        }
        let id = member.clone();
        self.actor
            .change(move |device, _, _| device.handle_dismiss_member_issue(&id))
            .await?;
        self.actor
            .change_store(move |store| store.remove_attributed(&member))
            .await
    }

    /// Up to `limit` of the issues that are neither junk, held blobs nor attributed to a member,
    /// newest first.
    ///
    /// # Errors
    ///
    /// [`EngineError::Storage`] or [`EngineError::Closed`].
    pub async fn unattributed_issues(&self, limit: usize) -> Result<Vec<StoredIssue>, EngineError> {
        self.read_issues(Store::unattributed_issues, limit).await
    }
}
