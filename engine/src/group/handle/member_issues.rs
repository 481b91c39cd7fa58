//! Reports the members that don't answer, or whose clock differs.

use std::collections::BTreeMap;

use sealpost_protocol::key::MemberId;

use super::Engine;
use crate::core::error::EngineError;
use crate::core::group::contact::MemberIssue;
use crate::core::group::history::StoredIssue;
use crate::group::store::Store;

impl Engine {
    /// Returns the issue of each member that has one, unless it is dismissed. No event reports a
    /// change.
    ///
    /// # Errors
    ///
    /// [`EngineError::Closed`].
    pub async fn member_issues(&self) -> Result<BTreeMap<MemberId, MemberIssue>, EngineError> {
        self.actor
            .query(|_, device| Ok(device.member_issues()))
            .await
    }
}

/// The methods with which the client presents [`Engine::member_issues`]. They fail with
/// [`EngineError::Storage`] or [`EngineError::Closed`].
pub trait MemberIssuesExt {
    /// Returns the members that have left a message unanswered for a day, each with the time since
    /// which it hasn't been heard, in Unix ms.
    fn unanswering_members(
        &self,
    ) -> impl Future<Output = Result<BTreeMap<MemberId, u64>, EngineError>> + Send;

    /// Counts those of [`Engine::outbox_copies`] that aren't worth waiting for, because their
    /// recipient has a full inbox and hasn't answered for a day.
    fn stalled_copies(&self) -> impl Future<Output = Result<u64, EngineError>> + Send;

    /// Hides a member's issue until it has ended, and dismisses the delivery issues that are
    /// attributed to that member.
    fn dismiss_member_issue(
        &self,
        member: MemberId,
    ) -> impl Future<Output = Result<(), EngineError>> + Send;

    /// Like [`Engine::individual_issues`], without those counted in `IssueSummary::attributed`.
    fn unattributed_issues(
        &self,
        limit: usize,
    ) -> impl Future<Output = Result<Vec<StoredIssue>, EngineError>> + Send;
}

impl MemberIssuesExt for Engine {
    async fn unanswering_members(&self) -> Result<BTreeMap<MemberId, u64>, EngineError> {
        self.actor
            .query(|_, device| Ok(device.unanswering_members()))
            .await
    }

    async fn stalled_copies(&self) -> Result<u64, EngineError> {
        self.actor
            .query(|_, device| Ok(device.stalled_copies()))
            .await
    }

    async fn dismiss_member_issue(&self, member: MemberId) -> Result<(), EngineError> {
        let id = member.clone();
        self.actor
            .change(move |device, _, _| device.handle_dismiss_member_issue(&id))
            .await?;
        self.actor
            .change_store(move |store| store.remove_attributed(&member))
            .await
    }

    async fn unattributed_issues(&self, limit: usize) -> Result<Vec<StoredIssue>, EngineError> {
        self.read_issues(Store::unattributed_issues, limit).await
    }
}
