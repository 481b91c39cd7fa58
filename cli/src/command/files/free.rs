//! `files free`: deletes the copies that only duplicate ordinary files, or one copy by name.

use sealpost_client::view::FileSpace;
use serde_json::Value;

use super::{message_at, print, unknown};
use crate::failure::Failure;
use crate::invocation::Invocation;
use crate::open_group::OpenGroup;
use crate::question::Question;
use crate::report::{FreedReport, Report};

pub(super) async fn duplicates(cli: &Invocation) -> Result<(), Failure> {
    let space = cli.api().await?.free_file_space().await?;
    let report = FreedReport::new(space, false);
    cli.output.print(Report::FilesFreed(report))
}

pub(super) async fn one(group: &OpenGroup<'_>, position: u64, yes: bool) -> Result<(), Failure> {
    let message = message_at(group, position).await?.ok_or_else(unknown)?;
    print(group, std::iter::once(&message)).await?;
    group.output.note("maybe-last-copy", &Value::Null);
    Question::new("remove_copy")
        .confirm(yes, &mut None, group.output)
        .await?;
    let before = group.api.file_space().await?;
    let removed = group.api.remove_file_copy(group.at(position)).await;
    removed.map_err(|error| Failure::from(error).with("position", position))?;
    let after = group.api.file_space().await?;
    let space = FileSpace {
        freed_bytes: before.used_bytes.saturating_sub(after.used_bytes),
        ..after
    };
    let report = FreedReport::new(space, true);
    group.output.print(Report::FilesFreed(report))
}
