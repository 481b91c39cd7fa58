//! `export`: prints what can be read of the messages, also of a group that doesn't open.

use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, ExportView, GroupView};
use sealpost_client::{Error, ErrorCode};
use sealpost_protocol::name;

use super::backup::cancelled;
use crate::arguments::InGroup;
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::Invocation;
use crate::output::Output;
use crate::report::Report;

pub(super) async fn run(cli: &Invocation, wanted: &InGroup) -> Result<(), Failure> {
    let api = cli.api().await?;
    let mut end = interrupted();
    let (mut is_found, mut failed) = (wanted.group.is_none(), None);
    for id in api.list_groups().await? {
        let opened = api.open_export(view::OpenExport { id: id.clone() }).await;
        let name = opened.as_ref().ok().and_then(|export| export.name.clone());
        let is_meant = |wanted: &String| {
            GroupView::is_called(&id, wanted) || (name.is_some() && name == name::clean(wanted))
        };
        if !wanted.group.as_ref().is_none_or(is_meant) {
            continue;
        }
        is_found = true;
        let printed = match opened {
            Ok(export) => print(api, id, export, &mut end, cli.output).await,
            Err(error) => Err(error.into()),
        };
        // A group that can't be read doesn't keep the others back.
        match printed {
            Err(failure) if matches!(failure.exit, Exit::Other | Exit::Interrupted) => {
                return Err(failure);
            }
            Err(failure) => failed
                .replace(failure)
                .iter()
                .for_each(|earlier| cli.output.fail(earlier)),
            Ok(()) => {}
        }
    }
    match failed {
        None if is_found => Ok(()),
        failed => Err(failed.unwrap_or_else(|| Error::new(ErrorCode::GroupUnknown).into())),
    }
}

async fn print(
    api: &Connection,
    group: String,
    export: ExportView,
    mut end: impl Future<Output = ()> + Unpin,
    output: Output,
) -> Result<(), Failure> {
    let number = GroupView::number(&group).unwrap_or_default();
    output.print(Report::Export {
        number,
        group,
        name: export.name.unwrap_or_default(),
        messages: export.messages,
        complete: export.complete,
    })?;
    super::files::note_not_included(output, export.file_messages);
    let mut after = 0;
    loop {
        let page = tokio::select! {
            biased;
            () = &mut end => return Err(cancelled()),
            page = api.read_export(view::ReadExport { after }) => page?,
        };
        let Some(last) = page.last() else {
            return Ok(());
        };
        after = last.position;
        let addressed = api.export_addressees(view::InExport::new(&page)).await;
        let addressed = addressed?;
        let reports = page.into_iter().map(Report::from);
        output.print_all(reports.map(|report| report.with_exported_addressees(&addressed)))?;
    }
}
