//! `save --to -`: writes a single file to the output while it is downloaded into the profile.
//!
//! Every byte is verified before it is written, so a failure leaves the start of the file.

use sealpost_client::view::{self, FilesView, PIECE_BYTES_MAX, TransferView};
use sealpost_client::{Error, ErrorCode};
use tokio::sync::watch;
use tokio::task::{JoinHandle, spawn_blocking};

use super::follow::{Limit, follow, is_running, stopped};
use crate::command::backup::cancelled;
use crate::failure::{Exit, Failure};
use crate::open_group::OpenGroup;
use crate::output::write_bytes;

/// Stands for the available bytes once the download is complete, including its padding.
const COMPLETE: u64 = u64::MAX;

struct Stream<'a> {
    group: &'a OpenGroup<'a>,
    position: u64,
    total_bytes: u64,
    /// How many bytes have been passed to the output.
    offset: u64,
    /// The write that runs while the next piece is read.
    writing: Option<JoinHandle<Result<(), Failure>>>,
}

/// How an attempt ended that neither the download nor the output has failed.
enum End {
    Written,
    Unreadable(Error),
}

pub(super) async fn write_to_output(
    group: &OpenGroup<'_>,
    position: u64,
    files: &FilesView,
    limit: &mut Limit,
) -> Result<(), Failure> {
    if files.item_count != 1 || files.items.iter().any(|item| item.is_folder) {
        return Err(Failure::new("save-not-one-file", Exit::Input));
    }
    let mut stream = Stream {
        group,
        position,
        total_bytes: files.bytes,
        offset: 0,
        writing: None,
    };
    // Reading may find that the local files have changed. The rest is then downloaded.
    let mut downloads = !files.transfer.is_readable;
    while let End::Unreadable(error) = stream.attempt(downloads, limit).await? {
        let transfer = group.api.file_status(group.at(position)).await?;
        if transfer.is_readable || (downloads && is_running(transfer.state)) {
            return Err(error.into());
        } else if downloads {
            return Err(stopped(&transfer, position));
        }
        downloads = true;
    }
    Ok(())
}

impl Stream<'_> {
    async fn attempt(&mut self, downloads: bool, limit: &mut Limit) -> Result<End, Failure> {
        let (group, position) = (self.group, self.position);
        let (progress, available) = watch::channel(0);
        let is_done = |transfer: &TransferView| {
            if is_running(transfer.state) {
                progress.send_replace(transfer.done_bytes);
            }
            transfer.is_readable
        };
        let download = async {
            if downloads {
                group.api.fetch_file(group.at(position)).await?;
                follow(group, position, limit, is_done).await?;
            }
            progress.send_replace(COMPLETE);
            limit.interrupt.as_mut().await;
            Err::<End, Failure>(cancelled())
        };
        tokio::select! {
            biased;
            failed = download => failed,
            end = self.copy(available) => end,
        }
    }

    /// Writes the bytes as they become available.
    async fn copy(&mut self, mut available: watch::Receiver<u64>) -> Result<End, Failure> {
        while self.offset < self.total_bytes {
            let end = at_least(&mut available, self.offset + 1).await?;
            let read = self.group.api.read_bytes(view::ReadFile {
                group: self.group.id.clone(),
                position: self.position,
                offset: self.offset,
                length: (end - self.offset).min(PIECE_BYTES_MAX as u64),
            });
            let piece = match read.await {
                Ok(piece) if piece.is_empty() => return Err(internal()),
                Ok(piece) => piece,
                Err(error) => return Ok(End::Unreadable(error)),
            };
            self.flush().await?;
            self.offset += piece.len() as u64;
            self.writing = Some(spawn_blocking(move || write_bytes(&piece)));
        }
        self.flush().await?;
        // The relay keeps the transfer until the download is complete.
        at_least(&mut available, COMPLETE).await?;
        Ok(End::Written)
    }

    async fn flush(&mut self) -> Result<(), Failure> {
        match self.writing.take() {
            Some(writing) => writing.await.map_err(|_| internal())?,
            None => Ok(()),
        }
    }
}

/// Waits until `wanted` bytes are available, and returns how many are.
async fn at_least(available: &mut watch::Receiver<u64>, wanted: u64) -> Result<u64, Failure> {
    let bytes = available.wait_for(|bytes| *bytes >= wanted).await;
    bytes.map(|bytes| *bytes).map_err(|_| internal())
}

fn internal() -> Failure {
    Error::new(ErrorCode::Internal).into()
}
