//! What `issues` prints about a member that doesn't answer, or whose clock differs.

use sealpost_client::ErrorArgument;
use sealpost_client::view::{IssueView, MemberView};
use serde::Serialize;

use super::Report;

#[derive(Clone, PartialEq, Serialize)]
pub(super) struct MemberIssueReport {
    member: String,
    name: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    silent_at_ms: Option<ErrorArgument>,
    #[serde(skip_serializing_if = "Option::is_none")]
    days: Option<ErrorArgument>,
    #[serde(skip_serializing_if = "Option::is_none")]
    direction: Option<ErrorArgument>,
}

impl MemberIssueReport {
    /// Returns `None` if the issue isn't about a member.
    fn new(issue: &IssueView, members: &[MemberView]) -> Option<Self> {
        let argument = |name| issue.args.get(name).cloned();
        let ErrorArgument::Word(member) = argument("member")? else {
            return None;
        };
        let listed = members.iter().find(|one| one.id == member);
        Some(Self {
            name: listed.map_or(&member, |one| &one.name).clone(),
            member,
            silent_at_ms: argument("since"),
            days: argument("days"),
            direction: argument("direction"),
        })
    }
}

impl Report {
    /// Reports a delivery issue, and names the member that it is about, if any.
    pub(crate) fn of_issue(issue: IssueView, members: &[MemberView]) -> Self {
        let member = MemberIssueReport::new(&issue, members);
        let mut report = Self::from(issue);
        if let Self::DeliveryIssue(issue) = &mut report {
            issue.member = member;
        }
        report
    }
}
