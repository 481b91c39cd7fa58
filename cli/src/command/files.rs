//! `files`: lists a group's transfers, and pauses, resumes or cancels one.

pub(super) mod auto_save;
pub(super) mod changes;
mod direct;
mod follow;
mod free;
mod route;
pub(super) mod save;
pub(super) mod save_all;
pub(super) mod send;
mod stream;
mod target;

use sealpost_client::timeline::Content;
use sealpost_client::view::{self, FilesView, MessageView, TransferState};
use serde_json::{Value, json};

use self::follow::{Limit, follow, is_running};
use crate::arguments::{Files, FilesCommand};
use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::output::Output;
use crate::report::{Report, TransferReport};

/// How many file messages are read at a time.
const PAGE_ROWS: u32 = 50;

/// One attempt waits a few seconds, which a long backlog outlasts.
const CATCH_UP_ATTEMPTS: u32 = 12;

pub(super) async fn run(cli: &Invocation, args: &Files) -> Result<(), Failure> {
    let group = || cli.group(args.group.as_ref());
    match args.command {
        None => list(&group().await?).await,
        Some(FilesCommand::Pause { position }) => {
            let group = group().await?;
            group.api.pause_file(group.at(position)).await?;
            print_one(&group, position).await
        }
        Some(FilesCommand::Cancel { position }) => {
            let group = group().await?;
            group.api.cancel_file(group.at(position)).await?;
            print_one(&group, position).await
        }
        Some(FilesCommand::Resume { position, wait }) => {
            resume(&group().await?, position, &mut Limit::new(wait)).await
        }
        Some(FilesCommand::Free { position, yes }) => match position {
            Some(position) => free::one(&group().await?, position, yes).await,
            None => free::duplicates(cli).await,
        },
    }
}

/// Says that an export has only the names of files, if it has any.
pub(super) fn note_not_included(output: Output, file_messages: u64) {
    if file_messages > 0 {
        let fields = json!({ "count": file_messages });
        output.note("files-not-included", &fields);
    }
}

async fn list(group: &OpenGroup<'_>) -> Result<(), Failure> {
    fetch_messages(group).await?;
    let all = newest_first(group, usize::MAX, |_| true).await?;
    if all.is_empty() && !group.output.json {
        group.output.note("no-files", &Value::Null);
    }
    print(group, all.iter().rev()).await
}

async fn print_one(group: &OpenGroup<'_>, position: u64) -> Result<(), Failure> {
    print(group, message_at(group, position).await?.iter()).await
}

async fn print(
    group: &OpenGroup<'_>,
    messages: impl Iterator<Item = &MessageView>,
) -> Result<(), Failure> {
    let is_served = !group.api.is_holder().await;
    group.output.print_all(messages.filter_map(|message| {
        let report = TransferReport::new(message, files_of(message)?, is_served);
        Some(Report::Transfer(report.into()))
    }))
}

async fn resume(
    group: &OpenGroup<'_>,
    position: Option<u64>,
    limit: &mut Limit,
) -> Result<(), Failure> {
    let is_unfinished = |message: &MessageView| {
        let state = files_of(message).map(|files| files.transfer.state);
        state.is_some_and(|state| state == TransferState::Paused || is_running(state))
    };
    group.prepare_to_write().await?;
    let messages = match position {
        Some(position) => vec![message_at(group, position).await?.ok_or_else(unknown)?],
        None => newest_first(group, usize::MAX, is_unfinished).await?,
    };
    if messages.is_empty() {
        group.output.note("nothing-to-resume", &Value::Null);
    }
    for message in messages.iter().rev() {
        group.api.resume_file(group.at(message.position)).await?;
    }
    // One that fails doesn't keep the others back.
    let mut failed = None;
    for message in messages.iter().rev() {
        match finish(group, message, limit).await {
            Err(failure) if failure.exit == Exit::Interrupted => return Err(failure),
            Err(failure) => failed
                .replace(failure)
                .iter()
                .for_each(|earlier| group.output.fail(earlier)),
            Ok(()) => {}
        }
    }
    failed.map_or(Ok(()), Err)
}

async fn finish(
    group: &OpenGroup<'_>,
    message: &MessageView,
    limit: &mut Limit,
) -> Result<(), Failure> {
    let is_done = |transfer: &view::TransferView| {
        matches!(transfer.state, TransferState::Done | TransferState::Offered)
    };
    follow(group, message.position, limit, is_done).await?;
    print_one(group, message.position).await?;
    match message.delivery.is_some() && !group.outbox(None).await?.is_kept {
        true => send::wait_for_offer(group, message.id.clone(), limit).await,
        false => Ok(()),
    }
}

/// Stores the messages that wait on the relay. Without the relay, it goes on after a note.
async fn fetch_messages(group: &OpenGroup<'_>) -> Result<(), Failure> {
    let mut error = None;
    for _ in 0..CATCH_UP_ATTEMPTS {
        if group.api.catch_up(group.args()).await? {
            return Ok(());
        }
        let view = group.view().await?;
        error = view.connection_error;
        if view.connection.state != view::ConnectionState::Connected {
            break;
        }
    }
    let fields = json!({ "cause": error.map(|error| Failure::from(error).cause()) });
    group
        .output
        .note_as("relay-not-asked", "not-fetched", &fields);
    Ok(())
}

fn files_of(message: &MessageView) -> Option<&FilesView> {
    match &message.content {
        Content::Files(files) => Some(files),
        Content::Text { .. } | Content::Unknown => None,
    }
}

fn unknown() -> Failure {
    Failure::new("transfer-unknown", Exit::Input)
}

/// The file message at a position, if there is one.
async fn message_at(group: &OpenGroup<'_>, position: u64) -> Result<Option<MessageView>, Failure> {
    let page = group.api.files(view::ReadMessages {
        group: group.id.clone(),
        before: position.checked_add(1),
        limit: 1,
    });
    let newest = page.await?.messages.pop();
    Ok(newest.filter(|message| message.position == position))
}

/// Up to `count` of the file messages that are wanted.
async fn newest_first(
    group: &OpenGroup<'_>,
    count: usize,
    is_wanted: impl Fn(&MessageView) -> bool,
) -> Result<Vec<MessageView>, Failure> {
    let (mut found, mut before) = (Vec::new(), None);
    loop {
        let page = group.api.files(view::ReadMessages {
            group: group.id.clone(),
            before,
            limit: PAGE_ROWS,
        });
        let page = page.await?;
        before = page.messages.last().map(|message| message.position);
        let wanted = page.messages.into_iter().filter(&is_wanted);
        found.extend(wanted.take(count - found.len()));
        if !page.more || before.is_none() || found.len() == count {
            return Ok(found);
        }
    }
}
