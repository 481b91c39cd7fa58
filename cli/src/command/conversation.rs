//! `react`, `edit`, `delete`, `group timer` and `group clear`.
//!
//! A change is stored before it is reported, and reaches the relay later if it can't now.
//! Nothing that can fail follows an edit or a deletion, so a failure means that it wasn't made.

use sealpost_client::view::{self, MessageView};

use crate::arguments::{Delete, Dropping, Edit, GroupTimer, Lifetime, OfMessage, React};
use crate::failure::Failure;
use crate::input;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::question::Question;
use crate::report::Report;

pub(super) async fn react(cli: &Invocation, args: &React) -> Result<(), Failure> {
    let (group, message) = open(cli, &args.message, true).await?;
    let (id, position, emoji) = (group.id.clone(), message.position, args.emoji.clone());
    group
        .api
        .react(view::React {
            group: id,
            position,
            emoji,
        })
        .await?;
    let (message_id, emoji, told) = (message.id, args.emoji.clone(), group.flush().await);
    cli.output.print(Report::Reacted {
        message_id,
        emoji,
        told,
    })
}

pub(super) async fn edit(cli: &Invocation, args: &Edit) -> Result<(), Failure> {
    let text = input::message(&args.text)?;
    let (group, message) = open(cli, &args.message, true).await?;
    let (id, position) = (group.id.clone(), message.position);
    let kept_by = keepers(&group).await?;
    group
        .api
        .edit_message(view::EditMessage {
            group: id,
            position,
            text,
        })
        .await?;
    let told = group.flush().await;
    cli.output.print(Report::Edited {
        message_id: message.id,
        told,
        kept_by,
    })
}

pub(super) async fn delete(cli: &Invocation, args: &Delete) -> Result<(), Failure> {
    let (group, message) = open(cli, &args.message, !args.local).await?;
    let (told, kept_by) = if args.local {
        group.api.delete_message(group.at(message.position)).await?;
        (false, Vec::new())
    } else {
        let kept_by = keepers(&group).await?;
        group
            .api
            .delete_for_everyone(group.at(message.position))
            .await?;
        (group.flush().await, kept_by)
    };
    cli.output.print(Report::Deleted {
        message_id: message.id,
        local: args.local,
        told,
        kept_by,
    })
}

pub(super) async fn timer(cli: &Invocation, args: &GroupTimer) -> Result<(), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    // A member may have changed it, and the later of two changes has to know of the earlier.
    group.prepare_to_write().await?;
    if let Some(Lifetime(seconds)) = args.lifetime {
        let id = group.id.clone();
        group
            .api
            .set_timer(view::SetTimer { group: id, seconds })
            .await?;
    }
    let told = args.lifetime.is_none() || group.flush().await;
    let seconds = group.view().await?.timer_seconds;
    let kept_by = match seconds {
        Some(_) => keepers(&group).await?,
        None => Vec::new(),
    };
    cli.output.print(Report::Timer {
        group: group.id,
        seconds,
        told,
        kept_by,
    })
}

pub(super) async fn clear(cli: &Invocation, args: &Dropping) -> Result<(), Failure> {
    let (drop_unsent, args) = (args.drop_unsent, &args.confirmed);
    let group = cli.group(args.group.group.as_ref()).await?;
    Question::new("clear")
        .confirm(args.yes, &mut None, cli.output)
        .await?;
    group.api.clear_history(group.dropping(drop_unsent)).await?;
    cli.output.print(Report::Cleared { group: group.id })
}

async fn open<'a>(
    cli: &'a Invocation,
    args: &OfMessage,
    is_shared: bool,
) -> Result<(OpenGroup<'a>, MessageView), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    if is_shared {
        // The inbox may hold new members, and what the others support.
        group.prepare_to_write().await?;
    }
    let message = group.message(&args.id).await?;
    Ok((group, message))
}

/// The names of the members that keep every message as it first arrived.
async fn keepers(group: &OpenGroup<'_>) -> Result<Vec<String>, Failure> {
    let members = group.view().await?.members.into_iter();
    Ok(members
        .filter(|member| !member.applies_changes)
        .map(|member| member.name)
        .collect())
}
