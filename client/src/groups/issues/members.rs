//! Builds the one entry that the list of delivery issues has for a member: its silence, its
//! clock, its version, its reported removal or the messages that it lacks, together with those that
//! have expired for it.

use std::collections::{BTreeMap, BTreeSet};

use sealpost_engine::group::{Engine, IssueSummary, MemberIssue};
use sealpost_protocol::key::MemberId;

use crate::error::ErrorArgument::{Number, Word};
use crate::view::{IssueAction, IssueView};

const DAY_MS: u64 = 24 * 3_600_000;

/// How many bytes of a member's key are in its entry's id. JavaScript can represent the result.
const ID_KEY_BYTES: usize = 6;

pub(super) type MemberIssues = BTreeMap<MemberId, MemberIssue>;

/// The members that have an entry.
pub(super) fn members<'a>(
    issues: &'a MemberIssues,
    summary: &'a IssueSummary,
) -> BTreeSet<&'a MemberId> {
    issues.keys().chain(summary.missed.keys()).collect()
}

/// Returns the id of a member's entry, which is above those of all stored issues.
pub(super) fn entry_id(member: &MemberId) -> u64 {
    let key = member
        .signing_key()
        .map(|key| *key.as_bytes())
        .unwrap_or_default();
    key.into_iter()
        .take(ID_KEY_BYTES)
        .fold(1, |id, byte| id << 8 | u64::from(byte))
}

/// Builds the entries. One whose cause still lasts is dated `now_ms`, and so is listed first.
pub(super) fn views(
    group: &str,
    engine: &Engine,
    issues: &MemberIssues,
    summary: &IssueSummary,
    now_ms: u64,
) -> Vec<IssueView> {
    let view = |member: &MemberId| {
        let missed = summary.missed.get(member);
        let mut args = vec![
            ("member", Word(member.as_str().to_owned())),
            ("count", Number(missed.map_or(0, |missed| missed.count))),
        ];
        let (code, at_ms) = match issues.get(member) {
            Some(MemberIssue::Silent { since_ms }) => {
                args.push(("since", Number(*since_ms)));
                ("memberSilent", now_ms)
            }
            Some(MemberIssue::ClockDiffers { by_ms }) => {
                let direction = if *by_ms > 0 { "ahead" } else { "behind" };
                args.push(("direction", Word(direction.to_owned())));
                args.push(("days", Number((by_ms.unsigned_abs() + DAY_MS / 2) / DAY_MS)));
                ("memberClock", now_ms)
            }
            Some(MemberIssue::ReportedRemoved { reporter }) => {
                args.push(("reporter", Word(reporter.member_id().as_str().to_owned())));
                ("memberHeld", now_ms)
            }
            Some(MemberIssue::NeedsUpdate) => ("memberOutdated", now_ms),
            Some(MemberIssue::Restored { messages }) => {
                args.push(("messages", Number(*messages)));
                ("memberRestored", now_ms)
            }
            Some(MemberIssue::JoinedUnnoticed { messages }) => {
                args.push(("messages", Number(*messages)));
                ("memberJoined", now_ms)
            }
            _ => (
                "memberMissed",
                missed.map_or(now_ms, |missed| missed.newest.at_ms),
            ),
        };
        IssueView {
            group: group.to_owned(),
            group_name: engine.group_name().unwrap_or_default(),
            id: entry_id(member),
            code: code.to_owned(),
            args: args
                .into_iter()
                .map(|(name, value)| (name.to_owned(), value))
                .collect(),
            at_ms,
            message_id: None,
            position: None,
            text: None,
            action: match issues.get(member) {
                Some(MemberIssue::Restored { .. } | MemberIssue::JoinedUnnoticed { .. }) => {
                    IssueAction::Retry
                }
                _ => IssueAction::Dismiss,
            },
        }
    };
    members(issues, summary).into_iter().map(view).collect()
}
