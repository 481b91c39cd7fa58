//! Merges the delivery issues of all groups into one list, and suggests an action for each.
//!
//! Anyone can flood an inbox with *junk*: envelopes that are unreadable, unauthorised, or of a
//! version that no member has announced. A group's junk therefore yields one entry and one event.
//! So do its *held* envelopes, which have a newer version that a member has announced.

mod members;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use sealpost_engine::core::issue::{DeliveryIssue, SendFailure};
use sealpost_engine::group::{Engine, IssueSummary, PAGE_ROWS_MAX, StoredIssue};
use sealpost_protocol::key::MemberId;

use self::members::MemberIssues;
use super::Groups;
use super::membership::page_rows;
use super::scope::Scope;
use crate::error::{Error, ErrorArgument};
use crate::runtime::lock;
use crate::view::event::Event;
use crate::view::timeline::Content;
use crate::view::{IssueAction, IssuePage, IssueView, JUNK_CODE, JUNK_ID, ReadIssues};

/// One group's delivery issues.
pub(crate) struct Issues {
    scope: Arc<Scope>,
    state: Mutex<IssueState>,
}

/// The cached count of a group's delivery issues, and flags that suppress repeated events.
#[derive(Default)]
struct IssueState {
    /// The number of entries in the group's list of issues.
    count: u64,
    /// Whether `count` is up to date.
    is_counted: bool,
    /// The highest end-to-end protocol version that any member had announced at the last count.
    announced_version: u32,
    is_junk_reported: bool,
    is_held_reported: bool,
    /// Whether any junk has a newer protocol version. It stops being junk if a member announces it.
    has_held_junk: bool,
    /// The number of `Unauthorized` issues still expected for join requests with an outdated
    /// invitation. The UI already shows such a request, so its issue is dismissed automatically.
    stale_expected: u64,
    stale_stored: u64,
    member_issues: MemberIssues,
    /// Whether each member answers. A change can show or hide the messages that one has missed.
    answering: BTreeMap<MemberId, bool>,
}

impl IssueState {
    /// Records an issue. Returns `Some(is_junk)` if it needs an event, or `None` for a repeat.
    fn note(&mut self, issue: &DeliveryIssue) -> Option<bool> {
        let (is_junk, was_reported) = match issue {
            DeliveryIssue::Unauthorized if self.stale_expected > 0 => {
                self.stale_expected -= 1;
                self.stale_stored += 1;
                (false, false)
            }
            DeliveryIssue::HeldForUpgrade { version } if *version <= self.announced_version => {
                (false, std::mem::replace(&mut self.is_held_reported, true))
            }
            DeliveryIssue::HeldForUpgrade { .. }
            | DeliveryIssue::Unreadable(_)
            | DeliveryIssue::Unauthorized => {
                self.has_held_junk |= issue.version().is_some();
                (true, std::mem::replace(&mut self.is_junk_reported, true))
            }
            _ => (false, false),
        };
        self.is_counted &= was_reported;
        (!was_reported).then_some(is_junk)
    }

    fn update(&mut self, summary: &IssueSummary) {
        let repeated = [&summary.junk, &summary.held].map(|entry| u64::from(entry.is_some()));
        let members = members::members(&self.member_issues, summary).len() as u64;
        self.count =
            summary.individual - summary.attributed + members + repeated.iter().sum::<u64>();
        self.announced_version = summary.announced_version;
        // A removed member's message is reported as junk but not stored. Reset the flag in that
        // case, so that later junk is still reported.
        if summary.junk.is_none() && std::mem::take(&mut self.is_junk_reported) {
            self.is_counted = false;
        }
    }
}

impl Issues {
    pub(super) fn new(scope: Arc<Scope>) -> Self {
        let state = Mutex::default();
        Self { scope, state }
    }

    /// The number of entries in the list, as [`Self::recount`] last found it.
    pub(super) fn count(&self) -> u64 {
        self.state().count
    }

    /// Makes the next [`Self::recount`] query the store.
    pub(super) fn invalidate(&self) {
        self.state().is_counted = false;
    }

    /// Records that the next `Unauthorized` issue comes from a request with an outdated invitation.
    pub(super) fn expect_stale(&self) {
        let mut state = self.state();
        state.stale_expected = state.stale_expected.saturating_add(1);
    }

    /// Invalidates the count if any junk may need reclassifying, and returns whether it did so.
    pub(super) fn expire_held_junk(&self) -> bool {
        let mut state = self.state();
        state.is_counted &= !state.has_held_junk;
        state.has_held_junk
    }

    fn handle(&self, issue: &DeliveryIssue) {
        let noted = self.state().note(issue);
        if let Some(is_junk) = noted {
            self.scope.context.publish(&Event::Issue {
                group: self.scope.id.clone(),
                code: issue.code().to_owned(),
                message_id: issue.message().map(|id| id.to_text()),
                needs_attention: !is_junk && *issue != DeliveryIssue::Unauthorized,
                is_junk,
            });
        }
    }

    /// Dismisses the `Unauthorized` issues caused by join requests with outdated invitations.
    pub(crate) async fn dismiss_stale(&self) {
        let count = std::mem::take(&mut self.state().stale_stored);
        if count > 0 {
            // If this fails, the issues are merely listed as junk.
            let _ = self.scope.engine.dismiss_unauthorized(count).await;
            self.invalidate();
            self.scope.context.changed();
        }
    }

    async fn dismiss(&self, issue: Option<u64>) -> Result<bool, Error> {
        let engine = &self.scope.engine;
        let was_member_entry = dismiss_member_entries(engine, issue).await?;
        // Each of a member's two questions hides its next issue.
        for _ in (0..2).filter(|_| issue.is_none() && was_member_entry) {
            dismiss_member_entries(engine, None).await?;
        }
        let was_there = match issue {
            Some(_) if was_member_entry => true,
            Some(JUNK_ID) => engine.dismiss_junk().await?,
            Some(issue) => engine.dismiss_with_repeats(issue).await?,
            None => engine.dismiss_all_issues().await.map(|()| true)?,
        };
        let (mut state, is_junk_gone) = (self.state(), issue.is_none_or(|id| id == JUNK_ID));
        state.is_junk_reported &= !is_junk_gone;
        state.has_held_junk &= !is_junk_gone;
        (state.is_held_reported, state.is_counted) = (false, false);
        Ok(was_there)
    }

    /// Reloads the members' issues, which change without an event.
    pub(crate) async fn read_members(&self) {
        let engine = &self.scope.engine;
        let Ok((current, unanswering)) =
            tokio::try_join!(engine.member_issues(), engine.unanswering_members())
        else {
            return;
        };
        let members = engine.members().into_iter().map(|member| member.id);
        let answering = members
            .map(|id| (id.clone(), !unanswering.contains_key(&id)))
            .collect::<BTreeMap<_, _>>();
        let mut state = self.state();
        if state.member_issues != current || state.answering != answering {
            (state.member_issues, state.answering) = (current, answering);
            state.is_counted = false;
            drop(state);
            self.scope.context.changed();
        }
    }

    /// Counts the issues if they have changed. The caller holds the counting lock.
    pub(super) async fn recount(&self) {
        self.dismiss_stale().await;
        self.read_members().await;
        let was_counted = std::mem::replace(&mut self.state().is_counted, true);
        if !was_counted && let Ok(summary) = self.scope.engine.issue_summary().await {
            self.state().update(&summary);
        }
    }

    async fn entries(&self, limit: usize) -> Result<Vec<Entry>, Error> {
        let (engine, now_ms) = (&self.scope.engine, self.scope.context.now_ms());
        let (issues, summary) = tokio::try_join!(engine.member_issues(), engine.issue_summary())?;
        let members = members::views(&self.scope.id, engine, &issues, &summary, now_ms);
        let IssueSummary { junk, held, .. } = summary;
        let repeated = [(junk, true), (held, false)].into_iter();
        let repeated = repeated.filter_map(|(issue, is_junk)| {
            issue.map(|issue| (issue.newest, Some(issue.count), is_junk))
        });
        let individual = engine.unattributed_issues(limit).await?.into_iter();
        let all = repeated.chain(individual.map(|stored| (stored, None, false)));
        Ok(all
            .map(|(stored, count, is_junk)| StoredEntry {
                stored,
                count,
                is_junk,
            })
            .map(Entry::Stored)
            .chain(members.into_iter().map(Entry::Member))
            .collect())
    }

    fn state(&self) -> MutexGuard<'_, IssueState> {
        lock(&self.state)
    }
}

impl Groups {
    pub(crate) fn handle_issue(&self, group: &str, issue: DeliveryIssue) {
        self.visit(group, |group| group.issues.handle(&issue));
    }

    /// Tells the user of a restore in the groups that have no other computer to reveal it.
    pub(crate) async fn report_restore(&self) {
        for (_, engine) in self.engines() {
            if engine.members().is_empty() {
                // A group that is closing or can't be written has nobody to tell.
                let _ = engine.report_restore().await;
            }
        }
    }

    /// Tells the user in every group that two copies of the profile are in use.
    pub(crate) async fn report_copy(&self) {
        for (_, engine) in self.engines() {
            // A group that is closing or can't be written has nobody to tell.
            let _ = engine.report_copy().await;
        }
    }

    /// Returns a page of the delivery issues of one or all groups, newest first. Fails with
    /// `storage`.
    pub(crate) async fn delivery_issues(&self, args: ReadIssues) -> Result<IssuePage, Error> {
        let skipped = usize::try_from(args.before.unwrap_or_default()).unwrap_or(PAGE_ROWS_MAX);
        let end = skipped.saturating_add(page_rows(args.limit));
        let mut found: Vec<(Arc<Scope>, Entry)> = Vec::new();
        if args.group.is_none() {
            self.ensure_all_open().await?;
        }
        let mut groups = self.all();
        groups.retain(|group| args.group.as_ref().is_none_or(|id| *id == group.scope.id));
        for group in groups {
            group.issues.dismiss_stale().await;
            for entry in group.issues.entries(end.saturating_add(1)).await? {
                found.push((Arc::clone(&group.scope), entry));
            }
        }
        // Sort newest first, using the id to order issues that have the same timestamp.
        found.sort_by_key(|(_, one)| std::cmp::Reverse(one.time_and_id()));
        let next = (found.len() > end).then(|| u64::try_from(end).unwrap_or(u64::MAX));
        let mut issues = Vec::new();
        for (scope, issue) in found.into_iter().take(end).skip(skipped) {
            issues.push(match issue {
                Entry::Stored(entry) => entry_view(scope.id.clone(), &scope.engine, &entry).await,
                Entry::Member(view) => view,
            });
        }
        Ok(IssuePage { issues, next })
    }

    /// Dismisses one issue, or all of a group's for `None`. Returns `false` for an unknown issue.
    pub(crate) async fn dismiss_issues(
        &self,
        group: &str,
        issue: Option<u64>,
    ) -> Result<bool, Error> {
        let was_there = self.get(group)?.issues.dismiss(issue).await?;
        self.recount_issues().await;
        Ok(was_there)
    }

    /// Sends a member the messages that its entry is about. Returns `false` for any other issue.
    pub(crate) async fn retry_issue(&self, group: &str, issue: u64) -> Result<bool, Error> {
        let engine = self.get(group)?.scope.engine.clone();
        let mut members = engine.members().into_iter().map(|member| member.id);
        let Some(member) = members.find(|id| members::entry_id(id) == issue) else {
            return Ok(false);
        };
        let is_sent = engine.send_missing(member).await?;
        self.recount_issues().await;
        Ok(is_sent)
    }

    async fn recount_issues(&self) {
        let _counting = self.counting.lock().await;
        for group in self.all() {
            group.issues.recount().await;
        }
        if self.all().iter().all(|group| group.issues.count() == 0) {
            self.context.publish(&Event::IssuesCleared);
        }
        self.context.changed();
    }
}

/// Dismisses the member's entry with this id, or all for `None`. Returns whether there was any.
async fn dismiss_member_entries(engine: &Engine, id: Option<u64>) -> Result<bool, Error> {
    let (issues, summary) = tokio::try_join!(engine.member_issues(), engine.issue_summary())?;
    let mut members = members::members(&issues, &summary);
    members.retain(|member| id.is_none_or(|id| id == members::entry_id(member)));
    for member in &members {
        engine.dismiss_member_issue((*member).clone()).await?;
    }
    Ok(!members.is_empty())
}

enum Entry {
    Stored(StoredEntry),
    Member(IssueView),
}

impl Entry {
    const fn time_and_id(&self) -> (u64, u64) {
        match self {
            Self::Stored(entry) => (entry.stored.at_ms, entry.stored.id),
            Self::Member(view) => (view.at_ms, view.id),
        }
    }
}

/// Either a single issue, or the newest of `count` issues that are shown as one.
struct StoredEntry {
    stored: StoredIssue,
    count: Option<u64>,
    is_junk: bool,
}

async fn entry_view(group: String, engine: &Engine, entry: &StoredEntry) -> IssueView {
    let mut view = issue_view(group, engine, &entry.stored).await;
    if entry.is_junk {
        let newest = std::mem::replace(&mut view.code, JUNK_CODE.to_owned());
        view.args = [("newest".to_owned(), ErrorArgument::Word(newest))].into();
        (view.id, view.action) = (JUNK_ID, IssueAction::Dismiss);
    }
    let count = entry.count.map(ErrorArgument::Number);
    view.args
        .extend(count.map(|count| ("count".to_owned(), count)));
    view
}

/// Builds an issue's view, including the affected message if that still exists.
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

/// Chooses the action to suggest for an issue. Retrying and copying require the message's text.
fn action(issue: &DeliveryIssue, has_text: bool) -> IssueAction {
    match issue {
        DeliveryIssue::SendFailed { failure, .. } if has_text => match failure {
            SendFailure::Expired | SendFailure::Lost => IssueAction::Retry,
            SendFailure::TooLarge | SendFailure::Malformed => IssueAction::CopyText,
        },
        DeliveryIssue::HeldForUpgrade { .. } => IssueAction::Update,
        _ => IssueAction::Dismiss,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn junk_and_held_blobs_are_reported_once_and_other_issues_each_time() {
        let mut state = IssueState {
            announced_version: 2,
            ..IssueState::default()
        };
        let held = |version| DeliveryIssue::HeldForUpgrade { version };
        assert_eq!(state.note(&held(3)), Some(true));
        state.is_counted = true;
        assert_eq!(state.note(&DeliveryIssue::Unauthorized), None);
        assert!(state.is_counted, "more junk causes no query");
        assert_eq!(state.note(&held(2)), Some(false));
        assert_eq!(state.note(&held(2)), None);
        for _ in 0..2 {
            assert_eq!(state.note(&DeliveryIssue::DeviceCopied), Some(false));
        }
    }

    #[test]
    fn held_blob_suggests_update_and_repair_suggests_dismiss() {
        let held = DeliveryIssue::HeldForUpgrade { version: 2 };
        assert_eq!(action(&held, false), IssueAction::Update);
        assert_eq!(
            action(&DeliveryIssue::StoreRepaired, false),
            IssueAction::Dismiss
        );
    }
}
