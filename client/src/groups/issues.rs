//! The delivery issues of all groups in one list.
//!
//! Owns the order (newest first over all groups) and the one action that each issue has.
//! What is an issue is the engine's decision.

use std::collections::BTreeMap;

use sealpost_engine::core::issue::{DeliveryIssue, SendFailure, Unreadable};
use sealpost_engine::engine::Engine;
use sealpost_engine::history::{PAGE_ROWS_MAX, StoredIssue};

use super::Groups;
use super::membership::page_rows;
use crate::error::{Error, ErrorArgument};
use crate::event::Event;
use crate::timeline::Content;
use crate::view::{IssueAction, IssuePage, IssueView, ReadIssues};

/// The engine follows each stale request with the issue `unauthorized`. The window reports the
/// request by name, so the issue is dismissed instead of alarming the person.
#[derive(Default)]
pub(crate) struct StaleIssues {
    expected: usize,
    stored: usize,
}

impl StaleIssues {
    /// Notes a stale request, whose issue comes next.
    pub(crate) const fn expect(&mut self) {
        self.expected = self.expected.saturating_add(1);
    }

    /// Whether `issue` is the one for a stale request.
    pub(crate) fn claim(&mut self, issue: &DeliveryIssue) -> bool {
        let is_expected = self.expected > 0 && *issue == DeliveryIssue::Unauthorized;
        if is_expected {
            self.expected -= 1;
            self.stored = self.stored.saturating_add(1);
        }
        is_expected
    }
}

impl Groups {
    pub(crate) fn handle_issue(&self, group: &str, issue: DeliveryIssue) {
        self.with(group, |group| {
            if !group.stale_issues.claim(&issue) {
                group.issue_count = group.issue_count.saturating_add(1);
            }
        });
        self.context.publish(&Event::Issue {
            group: group.to_owned(),
            code: issue.code().to_owned(),
            message_id: issue.message().map(|id| id.to_text()),
            needs_attention: needs_person(&issue),
        });
    }

    /// Dismisses the issues that [`StaleIssues::claim`] has claimed.
    pub(crate) async fn dismiss_stale_issues(&self) {
        for (group, engine) in self.engines() {
            let count = self
                .with(&group, |group| {
                    std::mem::take(&mut group.stale_issues.stored)
                })
                .unwrap_or(0);
            if count == 0 {
                continue;
            }
            let newest = engine
                .delivery_issues(PAGE_ROWS_MAX)
                .await
                .unwrap_or_default();
            let stale = newest
                .iter()
                .filter(|one| one.issue == DeliveryIssue::Unauthorized);
            for id in stale.take(count).map(|one| one.id).collect::<Vec<_>>() {
                // One that stays is listed like any other.
                let _ = engine.dismiss_issue(id).await;
            }
        }
    }

    /// The delivery issues of all groups, newest first.
    ///
    /// # Errors
    ///
    /// `storage`.
    pub(crate) async fn delivery_issues(&self, args: ReadIssues) -> Result<IssuePage, Error> {
        let skipped = usize::try_from(args.before.unwrap_or_default()).unwrap_or(PAGE_ROWS_MAX);
        let end = skipped.saturating_add(page_rows(args.limit));
        let mut found: Vec<(String, Engine, StoredIssue)> = Vec::new();
        if args.group.is_none() {
            self.ensure_all_open().await?;
        }
        let mut engines = self.engines();
        engines.retain(|(id, _)| args.group.as_ref().is_none_or(|group| group == id));
        for (group, engine) in engines {
            for issue in engine.delivery_issues(end.saturating_add(1)).await? {
                found.push((group.clone(), engine.clone(), issue));
            }
        }
        // Two issues of one moment stay in the order in which they were raised.
        found.sort_by_key(|(_, _, issue)| std::cmp::Reverse((issue.at_ms, issue.id)));
        let next = (found.len() > end).then(|| u64::try_from(end).unwrap_or(u64::MAX));
        let mut issues = Vec::new();
        for (group, engine, issue) in found.into_iter().take(end).skip(skipped) {
            issues.push(issue_view(group, &engine, &issue).await);
        }
        Ok(IssuePage { issues, next })
    }

    /// Takes one issue off the list, or all of a group. Returns whether the issue was there.
    pub(crate) async fn dismiss_issues(
        &self,
        group: &str,
        issue: Option<u64>,
    ) -> Result<bool, Error> {
        let engine = self.engine(group)?;
        let was_there = match issue {
            Some(issue) => engine.dismiss_issue(issue).await?,
            None => engine.dismiss_all_issues().await.map(|()| true)?,
        };
        self.count_issues(group, &engine).await;
        for (id, engine) in self.engines() {
            self.load_details(&id, &engine).await;
        }
        if self
            .state()
            .open
            .values()
            .all(|group| group.state.issue_count == 0)
        {
            self.context.publish(&Event::IssuesCleared);
        }
        self.context.changed();
        Ok(was_there)
    }

    /// Counts a group's issues anew; their number is asked for with every view.
    pub(crate) async fn count_issues(&self, group: &str, engine: &Engine) {
        if let Ok(count) = engine.issue_count().await {
            self.with(group, |group| group.issue_count = count);
        }
    }
}

/// Shows an issue with the message that it is about, as far as that is still there.
async fn issue_view(group: String, engine: &Engine, stored: &StoredIssue) -> IssueView {
    let message = match stored.issue.message() {
        Some(id) => engine.message(*id).await.ok().flatten(),
        None => None,
    };
    let mut args = BTreeMap::new();
    if let Some(version) = stored.issue.version() {
        args.insert("version".to_owned(), ErrorArgument::Number(version.into()));
    }
    if let Some((from, until)) = stored.issue.missing_span(stored.at_ms) {
        args.insert("missingFrom".to_owned(), ErrorArgument::Number(from));
        args.insert("missingUntil".to_owned(), ErrorArgument::Number(until));
    }
    let content = message
        .as_ref()
        .map(|message| Content::from(message.content.clone()));
    let text = content.as_ref().and_then(Content::plain_text);
    IssueView {
        group,
        group_name: engine.group_name().unwrap_or_default(),
        id: stored.id,
        code: stored.issue.code().to_owned(),
        args,
        at_ms: stored.at_ms,
        message_id: stored.issue.message().map(|id| id.to_text()),
        position: message.as_ref().map(|message| message.position),
        action: action(&stored.issue, text.is_some()),
        text: text.map(str::to_owned),
    }
}

/// The one thing to do about an issue. Without its message there is nothing to send again.
fn action(issue: &DeliveryIssue, has_text: bool) -> IssueAction {
    match issue {
        DeliveryIssue::SendFailed { failure, .. } if has_text => match failure {
            SendFailure::Expired => IssueAction::Retry,
            SendFailure::TooLarge | SendFailure::Malformed => IssueAction::CopyText,
        },
        DeliveryIssue::HeldForUpgrade { .. }
        | DeliveryIssue::Unreadable(Unreadable::DroppedWhileHeld) => IssueAction::Update,
        _ => IssueAction::Dismiss,
    }
}

/// Whether an issue needs a person. What anybody can cause with a few bytes, and what nobody
/// here can mend, stays in the list without calling for anyone.
pub(crate) fn needs_person(issue: &DeliveryIssue) -> bool {
    !matches!(
        issue,
        DeliveryIssue::Unreadable(Unreadable::Malformed | Unreadable::Expired)
            | DeliveryIssue::Unauthorized
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_anybody_can_cause_calls_for_nobody() {
        assert!(!needs_person(&DeliveryIssue::Unauthorized));
        assert!(!needs_person(&DeliveryIssue::Unreadable(
            Unreadable::Malformed
        )));
        assert!(needs_person(&DeliveryIssue::DeviceCopied));
        assert!(needs_person(&DeliveryIssue::HeldForUpgrade { version: 2 }));
    }

    #[test]
    fn each_issue_has_the_action_that_helps() {
        let held = DeliveryIssue::HeldForUpgrade { version: 2 };
        assert_eq!(action(&held, false), IssueAction::Update);
        assert_eq!(
            action(&DeliveryIssue::StoreRepaired, false),
            IssueAction::Dismiss
        );
    }
}
