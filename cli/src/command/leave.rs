//! `leave`, `group destroy` and `forget`: the end of a group.
//!
//! Leaving and destroying are durable at once, and over when the relay has the news for the
//! others. Until then the same command goes on with them without asking again; `forget` stops
//! waiting, for a relay that is gone for good.

use sealpost_client::event::Event;
use sealpost_client::view::{GroupStatus, RelayRejection, StatusReason, WaitingView};
use sealpost_client::{Error, ErrorCode};
use sealpost_protocol::limit::RELAY_LIFE_MS_MAX;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::arguments::{Confirmed, Dropping};
use crate::failure::{Exit, Failure};
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::open_group::OpenGroup;
use crate::question::Question;
use crate::report::Report;

const DAY_MS: u64 = 24 * 60 * 60 * 1_000;

pub(super) async fn run(cli: &Invocation, args: &Dropping) -> Result<(), Failure> {
    let (drop_unsent, args) = (args.drop_unsent, &args.confirmed);
    let group = cli.group(args.group.group.as_ref()).await?;
    if group.view().await?.status == GroupStatus::Member {
        let is_soon = group
            .api
            .leaving_warning(group.args())
            .await?
            .newcomer
            .is_some();
        let question = Question::new(if is_soon { "leave_soon" } else { "leave" });
        if is_soon && args.yes {
            cli.output.note_as(question.code, "left-soon", &Value::Null);
        }
        question.confirm(args.yes, &mut None, cli.output).await?;
    }
    // Only an attempt that drops nothing sends what it can first.
    let mut waiting = group.view().await?.waiting;
    let mut begun = group.api.leave_group(group.dropping(false)).await;
    if drop_unsent
        && begun
            .as_ref()
            .is_err_and(|error| error.code == ErrorCode::MessagesUnsent)
    {
        waiting = group.view().await?.waiting;
        begun = group.api.leave_group(group.dropping(true)).await;
    }
    let told = finish(&group, begun, StatusReason::Left, waiting).await?;
    cli.output.print(Report::Left {
        group: group.id,
        told,
    })
}

pub(super) async fn destroy(cli: &Invocation, args: &Dropping) -> Result<(), Failure> {
    let (drop_unsent, args) = (args.drop_unsent, &args.confirmed);
    let group = cli.group(args.group.group.as_ref()).await?;
    let view = group.view().await?;
    if matches!(view.status, GroupStatus::Member | GroupStatus::Leaving) {
        cli.output.print(destroy_limits(view.members.len()))?;
        Question::new("destroy")
            .confirm(args.yes, &mut None, cli.output)
            .await?;
    }
    let begun = group.api.destroy_group(group.dropping(drop_unsent)).await;
    let told = finish(&group, begun, StatusReason::Destroyed, Vec::new()).await?;
    cli.output.print(Report::Destroyed {
        group: group.id,
        told,
    })
}

pub(super) async fn forget(cli: &Invocation, args: &Confirmed) -> Result<(), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    let id = match group.view().await?.status {
        GroupStatus::Leaving => "forget",
        GroupStatus::Destroying => "forget-destroying",
        _ => return Err(Failure::new("not-leaving", Exit::Group)),
    };
    Question {
        id,
        ..Question::new("forget")
    }
    .confirm(args.yes, &mut None, cli.output)
    .await?;
    group.api.forget_group(group.args()).await?;
    cli.output.print(Report::Forgotten { group: group.id })
}

pub(crate) const fn destroy_limits(devices: usize) -> Report {
    let cannot = [
        "erase_stolen",
        "reach_later",
        "finish_without_relay",
        "be_undone",
    ];
    Report::DestroyLimits {
        devices,
        reaches_within_days: RELAY_LIFE_MS_MAX / DAY_MS,
        cannot,
    }
}

/// Waits for the relay, and returns whether it has the news. An end that was waiting can complete
/// as soon as this command opens the group, which is no failure.
async fn finish(
    group: &OpenGroup<'_>,
    begun: Result<(), Error>,
    end: StatusReason,
    waiting: Vec<WaitingView>,
) -> Result<bool, Error> {
    let ended = async {
        while !matches!(group.next_event().await, Event::Status { reason, .. } if reason == Some(end))
        {
        }
    };
    match begun {
        Err(error) if timeout(POLL_INTERVAL * 4, ended).await.is_err() => Err(error),
        _ => Ok(flush_and_name_skipped(group, waiting).await),
    }
}

/// Flushes an ending group, and names the members that it has skipped for their full inboxes. The
/// wipe erases that knowledge, so it is collected beforehand, as `waiting`, and during the retries.
async fn flush_and_name_skipped(group: &OpenGroup<'_>, mut waiting: Vec<WaitingView>) -> bool {
    let mut flushed = std::pin::pin!(group.flush());
    let told = loop {
        let look = async {
            sleep(POLL_INTERVAL).await;
            group.view().await
        };
        tokio::select! {
            told = &mut flushed => break told,
            Ok(view) = look => if view.status != GroupStatus::NotJoined {
                waiting = view.waiting;
            }
        }
    };
    waiting.retain(|to| told && to.rejection == Some(RelayRejection::InboxFull));
    for to in waiting {
        group.output.note("not-told", &json!({ "name": to.name }));
    }
    told
}
