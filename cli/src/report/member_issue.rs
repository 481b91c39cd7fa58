//! What `issues` prints about a member, such as one that doesn't answer.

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
    #[serde(skip_serializing_if = "Option::is_none")]
    reporter_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    messages: Option<ErrorArgument>,
}

impl MemberIssueReport {
    /// Returns `None` if the issue isn't about a member.
    fn new(issue: &IssueView, members: &[MemberView]) -> Option<Self> {
        let argument = |name| issue.args.get(name).cloned();
        let id_and_name = |key| {
            let ErrorArgument::Word(id) = argument(key)? else {
                return None;
            };
            let listed = members.iter().find(|one| one.id == id);
            let name = listed.map_or(&id, |one| &one.name).clone();
            Some((id, name))
        };
        let (member, name) = id_and_name("member")?;
        Some(Self {
            member,
            name,
            silent_at_ms: argument("since"),
            days: argument("days"),
            direction: argument("direction"),
            reporter_name: id_and_name("reporter").map(|(_, name)| name),
            messages: argument("messages"),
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
