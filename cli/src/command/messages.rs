//! `messages`: prints what is stored, without waiting for more.

use sealpost_client::view;

use crate::arguments::Messages;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::report::Report;

/// How many messages are read and printed at a time.
pub(super) const PAGE_ROWS: u32 = 200;

pub(super) async fn run(cli: &Invocation, args: &Messages) -> Result<(), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    let mut after = args.after;
    loop {
        let page = page_after(&group, after).await?;
        let Some(last) = page.last() else {
            return Ok(());
        };
        after = last.position;
        cli.output.print_all(page.into_iter().map(Report::from))?;
    }
}

/// The next stored messages after a position; none at the end.
pub(super) async fn page_after(
    group: &OpenGroup<'_>,
    after: u64,
) -> Result<Vec<view::MessageView>, Failure> {
    at_most_after(group, after, u64::MAX).await
}

/// Like [`page_after`], with `count` messages at most.
pub(super) async fn at_most_after(
    group: &OpenGroup<'_>,
    after: u64,
    count: u64,
) -> Result<Vec<view::MessageView>, Failure> {
    if count == 0 {
        return Ok(Vec::new());
    }
    let page = group.api.messages_after(view::MessagesAfter {
        group: group.id.clone(),
        after,
        limit: page_rows(count),
    });
    Ok(page.await?)
}

/// The last stored messages before a position, oldest first. `count` must be at least 1.
pub(super) async fn at_most_before(
    group: &OpenGroup<'_>,
    before: u64,
    count: u64,
) -> Result<Vec<view::MessageView>, Failure> {
    let page = group.api.messages(view::ReadMessages {
        group: group.id.clone(),
        before: Some(before),
        limit: page_rows(count),
    });
    Ok(page.await?.messages)
}

fn page_rows(count: u64) -> u32 {
    PAGE_ROWS.min(count.try_into().unwrap_or(PAGE_ROWS))
}
