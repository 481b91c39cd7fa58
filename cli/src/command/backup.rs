//! `backup` and `restore`: all groups in one file under a passphrase.

use std::path::PathBuf;
use std::time::Duration;

use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, GroupView};
use sealpost_client::{Error, ErrorCode};
use tokio::time::{sleep, timeout};

use crate::arguments::{Backup, Restore};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL};
use crate::output::{Output, print_status};
use crate::passphrase::BACKUP;
use crate::report::Report;

/// How often progress is shown. A job that ends sooner shows none.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

pub(super) async fn write(cli: &Invocation, backup: &Backup) -> Result<(), Failure> {
    let groups = cli.groups(None).await?;
    let passphrase = BACKUP.choose(backup.passphrase.passphrase_file.as_deref())?;
    for group in groups {
        if let Err(error) = group.view().await {
            cli.output.fail(&error.into());
        }
    }
    let path = std::path::absolute(&backup.file).unwrap_or_else(|_| backup.file.clone());
    let api = cli.api().await?;
    let written = follow(api, api.write_backup(file(path, &passphrase)), cli.output).await?;
    written.file.ok_or_else(cancelled)?;
    cli.output.print(Report::Backup {
        groups: written.groups,
        messages: written.messages,
    })?;
    super::files::note_not_included(cli.output, written.file_messages);
    match written.left_out {
        0 => Ok(()),
        count => Err(Failure::new("backup-incomplete", Exit::Data).with("count", count)),
    }
}

pub(super) async fn restore(cli: &Invocation, restore: &Restore) -> Result<(), Failure> {
    let api = cli.api().await?;
    let passphrase = BACKUP.existing(restore.passphrase.passphrase_file.as_deref())?;
    // Another process has another working folder, and another `/dev/stdin`.
    let path = match api.is_holder().await {
        true => restore.file.clone(),
        false => restore.file.canonicalize().map_err(|error| {
            Failure::from(Error::new(ErrorCode::FileUnreadable)).with_system(&error)
        })?,
    };
    let restored = follow(api, api.read_backup(file(path, &passphrase)), cli.output).await?;
    if !restored.is_done {
        return Err(cancelled());
    }
    let groups = restored
        .ids
        .iter()
        .filter_map(|id| GroupView::number(id))
        .collect();
    cli.output.print(Report::Restored {
        groups,
        messages: restored.messages,
        made_at_ms: restored.made_at_ms,
    })
}

pub(super) fn cancelled() -> Failure {
    Failure::new("interrupted", Exit::Interrupted)
}

fn file(path: PathBuf, passphrase: &str) -> view::BackupFile {
    view::BackupFile {
        path: path.into(),
        passphrase: view::Passphrase {
            passphrase: passphrase.to_owned(),
        },
    }
}

/// Shows a job's progress. An interrupt cancels the job and waits for it, so that nothing is left.
async fn follow<T>(
    api: &Connection,
    job: impl Future<Output = Result<T, Error>>,
    output: Output,
) -> Result<T, Failure> {
    let mut end = interrupted();
    let mut is_line_open = false;
    let watch = async {
        while timeout(PROGRESS_INTERVAL, &mut end).await.is_err() {
            if let Ok(Some(view::DataWorkView {
                done,
                total: Some(total),
                ..
            })) = api.data_work().await
            {
                is_line_open |= output.progress(done, total);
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
    Ok(outcome?)
}
