//! Backups in pipes. The profile's holder may be another process, so the bytes pass through the API.

use std::io::{self, IsTerminal};
use std::path::Path;

use sealpost_client::rpc::Connection;
use sealpost_client::view::{BackupSummary, RestoredBackup, StartBackup};
use tokio::io::AsyncWriteExt as _;

use super::{cancelled, follow, passphrase_argument, unreadable};
use crate::arguments::is_stream;
use crate::failure::{Exit, Failure};
use crate::input::{Pieces, read_pieces};
use crate::interrupt::interrupted;
use crate::invocation::Invocation;
use crate::passphrase::BACKUP;

/// Whether a path stands for the input or names a pipe, as a shell's `<(COMMAND)` does.
pub(super) fn is_pipe(path: &Path) -> bool {
    #[cfg(unix)]
    {
        use std::os::unix::fs::FileTypeExt as _;
        if path
            .metadata()
            .is_ok_and(|found| found.file_type().is_fifo())
        {
            return true;
        }
    }
    is_stream(path)
}

pub(super) fn refuse_terminal(stream: &impl IsTerminal) -> Result<(), Failure> {
    match stream.is_terminal() {
        true => Err(Failure::usage("usage-backup-terminal")),
        false => Ok(()),
    }
}

/// Writes a backup to the output.
pub(super) async fn write(
    api: &Connection,
    passphrase: &str,
    with_files: bool,
) -> Result<BackupSummary, Failure> {
    let (mut output, mut end) = (tokio::io::stdout(), interrupted());
    let args = StartBackup {
        passphrase: passphrase_argument(passphrase),
        with_files,
    };
    api.start_backup_stream(args).await?;
    loop {
        let piece = api.read_backup_stream().await?;
        if let Some(summary) = piece.summary {
            return Ok(summary);
        }
        let written = async {
            output.write_all(&piece.bytes).await?;
            output.flush().await
        };
        let written = tokio::select! {
            biased;
            () = &mut end => return Err(cancelled()),
            written = written => written,
        };
        written.map_err(|error| Failure::new("output", Exit::Other).with_system(&error))?;
    }
}

/// Restores a backup from the input or from a named pipe.
pub(super) async fn restore(
    cli: &Invocation,
    path: &Path,
    passphrase_file: Option<&Path>,
) -> Result<RestoredBackup, Failure> {
    if is_stream(path) {
        refuse_terminal(&io::stdin())?;
        if passphrase_file.is_some_and(is_stream) {
            return Err(Failure::usage("usage-input-twice"));
        }
    }
    // Until the pipe's writer has begun, it may need the terminal for a prompt, or this profile.
    let mut pieces = read_pieces(path.to_owned());
    let first = next_piece(&mut pieces).await?;
    let api = cli.api().await?;
    let passphrase = BACKUP.existing(passphrase_file)?;
    api.start_restore_stream(passphrase_argument(&passphrase))
        .await?;
    follow(api, pass_pieces(api, first, pieces), cli.output).await
}

async fn pass_pieces(
    api: &Connection,
    mut bytes: Vec<u8>,
    mut pieces: Pieces,
) -> Result<RestoredBackup, Failure> {
    let mut end = interrupted();
    loop {
        if let Some(restored) = api.write_restore_stream(&bytes).await? {
            return Ok(restored);
        }
        bytes = tokio::select! {
            biased;
            () = &mut end => {
                api.cancel_data_work().await?;
                // The answer to an empty piece comes once the job has removed what it wrote.
                Vec::new()
            }
            piece = next_piece(&mut pieces) => piece?,
        };
    }
}

/// Returns the next piece, which is empty at the end.
async fn next_piece(pieces: &mut Pieces) -> Result<Vec<u8>, Failure> {
    let piece = pieces.recv().await.transpose();
    Ok(piece
        .map_err(|error| unreadable(&error))?
        .unwrap_or_default())
}
