//! Decides whether a join continues a group that is already in the profile.
//!
//! An invitation doesn't name its group, but it has the inviter's key, and a device has different
//! keys in each group. A restored group that lists the inviter is therefore the invitation's group.
//! Nothing weaker is enough: a history that continued in another group could be passed on there.

use sealpost_client::view::{GroupStatus, HistoryKind, ReadHistory, StatusReason};
use sealpost_protocol::key::MemberId;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;

/// Returns the id of the group that the user named, or else of the most recently restored group
/// that has `inviter` as a member.
pub(super) async fn group_to_continue(
    cli: &Invocation,
    named: Option<&String>,
    inviter: &MemberId,
) -> Result<Option<String>, Failure> {
    if named.is_some() {
        return Ok(Some(cli.group(named).await?.id));
    }
    let mut has_restored = false;
    for group in cli.stored_groups().await?.into_iter().rev() {
        // A damaged group must not prevent joining another.
        let Ok(view) = group.view().await else {
            continue;
        };
        let is_outside = matches!(
            view.status,
            GroupStatus::NotJoined | GroupStatus::PendingJoin
        );
        if is_outside
            && matches!(
                view.status_reason,
                Some(StatusReason::Restored | StatusReason::Separated)
            )
        {
            if had_member(&group, inviter).await? {
                let fields = json!({ "name": view.name });
                cli.output.note("join-continues", &fields);
                return Ok(Some(group.id));
            }
            has_restored = true;
        }
    }
    if has_restored {
        cli.output.note("join-adds-group", &Value::Null);
    }
    Ok(None)
}

/// Whether the group's membership history has `member`, and no end of its membership.
async fn had_member(group: &OpenGroup<'_>, member: &MemberId) -> Result<bool, Failure> {
    let (mut is_listed, mut before) = (false, None);
    loop {
        let args = ReadHistory {
            group: group.id.clone(),
            before,
            limit: u32::MAX,
        };
        let page = group.api.membership_history(args).await?;
        for entry in &page.entries {
            if entry.details.member == member.as_str() {
                if matches!(entry.kind, HistoryKind::Left | HistoryKind::Removed) {
                    return Ok(false);
                }
                is_listed = true;
            }
        }
        before = page.next;
        if before.is_none() {
            return Ok(is_listed);
        }
    }
}
