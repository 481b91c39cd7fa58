//! `group save-to`: the folder in which the daemon and the app save a group's files.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use sealpost_client::Error;
use sealpost_client::rpc::{Access, CallerFiles, Connection};
use sealpost_client::view::{InGroup, SetAutoSave};
use tokio::time::sleep;

use super::save::Folder;
use crate::arguments::GroupSaveTo;
use crate::failure::{Exit, Failure};
use crate::invocation::Invocation;
use crate::output::Output;
use crate::report::Report;

/// How often the daemon looks for folders that can't be used.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

pub(in crate::command) async fn run(cli: &Invocation, args: &GroupSaveTo) -> Result<(), Failure> {
    let group = cli.group(args.group.group.as_ref()).await?;
    if args.off || args.folder.is_some() {
        let folder = args.folder.as_deref().map(Folder::create).transpose()?;
        if let Some(Folder(path)) = &folder {
            check_reach(group.api, path).await?;
        }
        let change = SetAutoSave {
            group: group.id.clone(),
            folder: folder.map(|folder| folder.0.into()),
        };
        group.api.set_auto_save(change).await?;
    }
    let view = group.api.auto_save(group.args()).await?;
    if let Some(view) = &view
        && let Some(trouble) = view.trouble.clone()
    {
        let warning = explain(group.api, Path::new(&view.folder), trouble).await;
        cli.output.warn(&warning, "save-folder");
    }
    cli.output.print(Report::AutoSave {
        group: group.id,
        waiting: view.as_ref().map_or(0, |view| view.waiting),
        folder: view.map(|view| view.folder),
    })
}

/// Fails if the holder couldn't save in a folder that this command sees.
async fn check_reach(api: &Connection, folder: &Path) -> Result<(), Failure> {
    let (files, paths) = (CallerFiles(api), vec![folder.to_owned()]);
    if files.is_out_of_reach(paths, Access::Write).await? {
        let failure = Failure::new("save-folder-out-of-reach", Exit::Data);
        return Err(failure.with("path", folder.to_string_lossy()));
    }
    Ok(())
}

/// Only this command can tell that a folder is there, which the holder calls missing.
async fn explain(api: &Connection, folder: &Path, trouble: Error) -> Failure {
    if trouble.reason == "folderMissing"
        && folder.is_dir()
        && let Err(out_of_reach) = check_reach(api, folder).await
    {
        return out_of_reach;
    }
    trouble.into()
}

/// Warns once each time that a group's folder can't be used. Never returns.
pub(in crate::command) async fn report_trouble(api: &Connection, output: Output) {
    let mut reported = BTreeSet::new();
    loop {
        sleep(CHECK_INTERVAL).await;
        for group in api.list_groups().await.unwrap_or_default() {
            let view = api
                .auto_save(InGroup {
                    group: group.clone(),
                })
                .await;
            match view.ok().flatten().and_then(|view| view.trouble) {
                Some(trouble) if reported.insert(group.clone()) => {
                    output.warn(&trouble.into(), "save-folder")
                }
                Some(_) => {}
                None => drop(reported.remove(&group)),
            }
        }
    }
}
