//! `backup` and `restore`: all groups in one file under a passphrase.

mod stream;

use std::path::{Path, PathBuf};
use std::time::Duration;

use sealpost_client::rpc::{Access, CallerFiles, Connection};
use sealpost_client::view::{self, GroupView};
use sealpost_client::{Error, ErrorCode};
use serde_json::json;
use tokio::time::{sleep, timeout};

use crate::arguments::{Backup, Restore, is_stream};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::output::{Output, print_status, to_json};
use crate::passphrase::BACKUP;
use crate::report::Report;

/// How often progress is shown. A job that ends sooner shows none.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

pub(super) async fn write(cli: &Invocation, backup: &Backup) -> Result<(), Failure> {
    let is_piped = is_stream(&backup.file);
    if is_piped {
        stream::refuse_terminal(&std::io::stdout())?;
    }
    let groups = cli.stored_groups().await?;
    let passphrase = BACKUP.choose(backup.passphrase.passphrase_file.as_deref())?;
    for group in groups {
        if let Err(error) = group.view().await {
            cli.output.fail(&error.into());
        }
    }
    let api = cli.api().await?;
    let summary = follow(api, make(api, backup, &passphrase), cli.output).await?;
    let written = &summary.backup;
    written.file.as_ref().ok_or_else(cancelled)?;
    for report in reports(&summary, !backup.without_files) {
        // A piped backup occupies the output.
        match (is_piped, cli.output.json) {
            (true, true) => print_status(&to_json(&report)),
            (true, false) => cli.output.print_aside(report)?,
            (false, _) => cli.output.print(report)?,
        }
    }
    if backup.without_files && written.file_messages > 0 {
        let fields = json!({ "messages": written.file_messages });
        cli.output
            .note_as("files-not-included", "backup-without-files", &fields);
    }
    match written.left_out {
        0 => Ok(()),
        count => Err(Failure::new("backup-incomplete", Exit::Data).with("count", count)),
    }
}

async fn make(
    api: &Connection,
    backup: &Backup,
    passphrase: &str,
) -> Result<view::BackupSummary, Failure> {
    if is_stream(&backup.file) {
        return stream::write(api, passphrase, !backup.without_files).await;
    }
    let path = std::path::absolute(&backup.file).unwrap_or_else(|_| backup.file.clone());
    if let Some(folder) = path.parent().filter(|folder| folder.is_dir())
        && is_out_of_reach(api, folder, Access::Write).await?
    {
        let failure = Failure::new("backup-out-of-reach", Exit::Data);
        return Err(failure.with("path", path.to_string_lossy()));
    }
    let (file, with_files) = (file(path, passphrase), !backup.without_files);
    Ok(api
        .create_backup(view::CreateBackup { file, with_files })
        .await?)
}

fn reports(summary: &view::BackupSummary, with_files: bool) -> Vec<Report> {
    let mut reports = vec![Report::Backup {
        groups: summary.backup.groups,
        messages: summary.backup.messages,
    }];
    reports.extend(with_files.then_some(Report::BackupFiles {
        messages: summary.transfers,
        bytes: summary.file_bytes,
    }));
    reports.extend(summary.missing.iter().map(|files| Report::BackupMissing {
        group: files.group.clone(),
        group_name: files.group_name.clone(),
        position: files.position,
        names: files.names.clone(),
    }));
    reports.extend(summary.kept.clone().map(Report::BackupKept));
    reports
}

pub(super) async fn restore(cli: &Invocation, restore: &Restore) -> Result<(), Failure> {
    let passphrase_file = restore.passphrase.passphrase_file.as_deref();
    super::profile::create_unnamed(cli)?;
    let restored = match stream::is_pipe(&restore.file) {
        true => stream::restore(cli, &restore.file, passphrase_file).await?,
        false => restore_file(cli, &restore.file, passphrase_file).await?,
    };
    if !restored.is_done {
        return Err(cancelled());
    }
    let numbers = |ids: &[String]| ids.iter().filter_map(|id| GroupView::number(id)).collect();
    cli.output.print(Report::Restored {
        groups: numbers(&restored.ids),
        continued: numbers(&restored.continued),
        phones: restored.phones,
        messages: restored.messages,
        made_at_ms: restored.made_at_ms,
    })
}

async fn restore_file(
    cli: &Invocation,
    path: &Path,
    passphrase_file: Option<&Path>,
) -> Result<view::RestoredBackup, Failure> {
    let api = cli.api().await?;
    if let Ok(real) = path.canonicalize()
        && is_out_of_reach(api, &real, Access::Read).await?
    {
        return stream::restore(cli, path, passphrase_file).await;
    }
    let passphrase = BACKUP.existing(passphrase_file)?;
    // Another process has another working folder, and another `/dev/stdin`.
    let path = match api.is_holder().await {
        true => path.to_owned(),
        false => path.canonicalize().map_err(|error| unreadable(&error))?,
    };
    follow(api, api.read_backup(file(path, &passphrase)), cli.output).await
}

async fn is_out_of_reach(api: &Connection, path: &Path, access: Access) -> Result<bool, Error> {
    let paths = vec![path.to_owned()];
    CallerFiles(api).is_out_of_reach(paths, access).await
}

pub(super) fn cancelled() -> Failure {
    Failure::new("interrupted", Exit::Interrupted)
}

fn file(path: PathBuf, passphrase: &str) -> view::BackupFile {
    view::BackupFile {
        path: path.into(),
        passphrase: passphrase_argument(passphrase),
    }
}

fn passphrase_argument(passphrase: &str) -> view::Passphrase {
    view::Passphrase {
        passphrase: passphrase.to_owned(),
    }
}

fn unreadable(error: &std::io::Error) -> Failure {
    Failure::from(Error::new(ErrorCode::FileUnreadable)).with_system(error)
}

/// Shows a job's progress. An interrupt cancels the job and waits for it, so that nothing is left.
async fn follow<T, E: Into<Failure>>(
    api: &Connection,
    job: impl Future<Output = Result<T, E>>,
    output: Output,
) -> Result<T, Failure> {
    let mut end = interrupted();
    let mut is_line_open = false;
    let watch = async {
        while timeout(PROGRESS_INTERVAL, &mut end).await.is_err() {
            if let Ok(Some(progress)) = api.data_progress().await
                && let Some(total) = progress.work.total
            {
                is_line_open |= output.progress(progress.work.done, total, progress.file_bytes);
            }
        }
        // Again and again: the job may not have begun yet.
        loop {
            let _ = api.cancel_data_work().await;
            sleep(POLL_INTERVAL).await;
        }
    };
    let outcome = tokio::select! {
        outcome = job => outcome,
        never = watch => never,
    };
    if is_line_open {
        print_status("");
    }
    outcome.map_err(Into::into)
}
