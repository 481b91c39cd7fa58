//! Passes a backup to or from a caller in pieces, so that it can use a pipe of its own process.
//!
//! The job runs in a task, and the caller's session owns the other end of a bounded channel. Memory
//! use is therefore bounded, and the job ends when the caller disconnects.

use std::io::{self, BufWriter, Cursor, Read, Write};
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::backup::{BackupError, HEAD_BYTES, Progress, Restored, restore_stream};
use sealpost_engine::keys::KeyStore;
use sealpost_engine::profile::Profile;
use sealpost_engine::system_rng;
use tokio::runtime::Handle;
use tokio::sync::{Mutex, mpsc};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::Backups;
use crate::error::{Error, ErrorCode};
use crate::profile::passphrase;
use crate::runtime::lock;
use crate::view::{BackupPiece, BackupSummary, DataWork, Passphrase, RestoredBackup, StartBackup};

/// The largest piece of a backup that a caller is given.
const PIECE_BYTES: usize = 1 << 20;

/// How often a job that waits for its caller checks whether it was cancelled.
const CANCEL_INTERVAL: Duration = Duration::from_millis(100);

/// The streamed backup and the streamed restore of one session.
#[derive(Default)]
pub(crate) struct BackupStreams {
    backup: Mutex<Option<RunningBackup>>,
    restore: Mutex<Option<RunningRestore>>,
}

struct RunningBackup {
    pieces: mpsc::Receiver<Vec<u8>>,
    job: JoinHandle<Result<BackupSummary, Error>>,
}

struct RunningRestore {
    pieces: mpsc::Sender<Vec<u8>>,
    job: JoinHandle<Result<RestoredBackup, Error>>,
}

impl BackupStreams {
    pub(crate) async fn start_backup(
        &self,
        backups: &Arc<Backups>,
        args: StartBackup,
    ) -> Result<(), Error> {
        let passphrase = passphrase::prepare(&args.passphrase.passphrase)?;
        let (backups, with_files) = (Arc::clone(backups), args.with_files);
        let (sender, pieces) = mpsc::channel(1);
        let job = tokio::spawn(async move {
            let written =
                backups.run_backup("-".to_owned(), with_files, move |writer, progress| {
                    let to =
                        BufWriter::with_capacity(PIECE_BYTES, PieceWriter { sender, progress });
                    let written = writer.write_stream(to, &passphrase, &mut system_rng());
                    written.map_err(|error| cancelled_or(error, progress))
                });
            written.await
        });
        *self.backup.lock().await = Some(RunningBackup { pieces, job });
        Ok(())
    }

    /// Returns the backup's next piece or, after the last one, the job's result.
    pub(crate) async fn read(&self) -> Result<BackupPiece, Error> {
        let mut slot = self.backup.lock().await;
        let mut running = slot.take().ok_or_else(not_started)?;
        if let Some(bytes) = running.pieces.recv().await {
            *slot = Some(running);
            return Ok(BackupPiece {
                bytes,
                summary: None,
            });
        }
        let summary = running.job.await.map_err(|_| ErrorCode::Internal)??;
        Ok(BackupPiece {
            bytes: Vec::new(),
            summary: Some(summary),
        })
    }

    pub(crate) async fn start_restore(
        &self,
        backups: &Arc<Backups>,
        args: Passphrase,
    ) -> Result<(), Error> {
        // Jobs run one at a time, so a backup that is piped into its own profile would deadlock.
        let jobs = lock(&backups.jobs).clone();
        if jobs.iter().any(|job| job.0 == DataWork::Backup) {
            return Err(Error::new(ErrorCode::ApiUnavailable).with_reason("backup"));
        }
        let backups = Arc::clone(backups);
        let (pieces, receiver) = mpsc::channel(1);
        let job = tokio::spawn(async move {
            let restored = backups.run_restore(move |profile, keys, progress| {
                restore_pieces(profile, keys, receiver, &args.passphrase, progress)
                    .map_err(|error| cancelled_or(error, progress))
            });
            restored.await
        });
        *self.restore.lock().await = Some(RunningRestore { pieces, job });
        Ok(())
    }

    /// Passes a piece to the restore. Returns the job's result after the last piece, or if the job
    /// has ended early.
    pub(crate) async fn write(
        &self,
        bytes: Vec<u8>,
        is_last: bool,
    ) -> Result<Option<RestoredBackup>, Error> {
        let mut slot = self.restore.lock().await;
        let running = slot.take().ok_or_else(not_started)?;
        // The job would take an empty piece for the end.
        let is_accepted = bytes.is_empty() || running.pieces.send(bytes).await.is_ok();
        if is_accepted && !is_last {
            *slot = Some(running);
            return Ok(None);
        }
        drop(running.pieces);
        Ok(Some(running.job.await.map_err(|_| ErrorCode::Internal)??))
    }
}

/// A caller that has started a stream gets this error if the profile's holder has changed since.
fn not_started() -> Error {
    Error::new(ErrorCode::ApiUnavailable).with_reason("lost")
}

/// A cancellation interrupts a stream as an I/O error, which must not be reported as one.
fn cancelled_or(error: BackupError, progress: &Progress) -> BackupError {
    progress.check().err().unwrap_or(error)
}

fn restore_pieces(
    profile: &Profile,
    keys: &dyn KeyStore,
    receiver: mpsc::Receiver<Vec<u8>>,
    passphrase: &str,
    progress: &Progress,
) -> Result<Restored, BackupError> {
    let mut reader = PieceReader {
        receiver,
        piece: Cursor::default(),
        progress,
    };
    // A stream can't be rewound, so keep the header to try each form of the passphrase on it.
    let mut head = Vec::new();
    (&mut reader)
        .take(HEAD_BYTES as u64)
        .read_to_end(&mut head)
        .map_err(|error| BackupError::Unreadable(error.kind()))?;
    passphrase::try_forms(passphrase, BackupError::WrongPassphrase, |form| {
        let from = head.as_slice().chain(&mut reader);
        restore_stream(profile, keys, from, form, progress, &mut system_rng())
    })
}

struct PieceWriter<'a> {
    sender: mpsc::Sender<Vec<u8>>,
    progress: &'a Progress,
}

impl Write for PieceWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match block_unless_cancelled(self.progress, self.sender.send(bytes.to_vec()))? {
            Ok(()) => Ok(bytes.len()),
            Err(_) => Err(io::ErrorKind::BrokenPipe.into()),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

struct PieceReader<'a> {
    receiver: mpsc::Receiver<Vec<u8>>,
    piece: Cursor<Vec<u8>>,
    progress: &'a Progress,
}

impl Read for PieceReader<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.piece.position() == self.piece.get_ref().len() as u64 {
            let next = block_unless_cancelled(self.progress, self.receiver.recv())?;
            self.piece = Cursor::new(next.unwrap_or_default());
        }
        self.piece.read(buffer)
    }
}

/// Waits on a thread of the blocking pool. A stalled caller must not keep the profile from closing.
fn block_unless_cancelled<T>(progress: &Progress, wait: impl Future<Output = T>) -> io::Result<T> {
    Handle::current().block_on(async {
        let mut wait = std::pin::pin!(wait);
        while progress.check().is_ok() {
            if let Ok(value) = timeout(CANCEL_INTERVAL, &mut wait).await {
                return Ok(value);
            }
        }
        Err(io::Error::other(BackupError::Cancelled))
    })
}
