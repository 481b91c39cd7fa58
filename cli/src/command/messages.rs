//! `messages`: prints what is stored, without waiting for more.

use sealpost_client::view;

use crate::arguments::Messages;
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::report::Report;

/// How many messages are read and printed at a time.
const PAGE_ROWS: u32 = 200;

pub(super) async fn run(cli: &Invocation, args: &Messages) -> Result<(), Failure> {
    print_after(&cli.group(args.group.group.as_ref()).await?, args.after)
        .await
        .map(drop)
}

/// Prints every stored message after a position, and returns the position of the last.
pub(super) async fn print_after(group: &OpenGroup<'_>, mut after: u64) -> Result<u64, Failure> {
    loop {
        let page = group
            .api
            .messages_after(view::MessagesAfter {
                group: group.id.clone(),
                after,
                limit: PAGE_ROWS,
            })
            .await?;
        let Some(last) = page.last() else {
            return Ok(after);
        };
        after = last.position;
        group.output.print_all(page.into_iter().map(Report::from))?;
    }
}
