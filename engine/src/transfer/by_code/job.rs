//! Connects to the peer and copies the content of an accepted offer.
//!
//! A blocking thread reads or writes the disk, while the job's task hashes, encrypts and uses the
//! network. A bounded queue joins the two.

use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::{mpsc, watch};
use tokio::task::{spawn_blocking, yield_now};
use tokio_util::sync::CancellationToken;

use super::status::{FileStage, FileStatus, Status};
use crate::core::transfer::{Failure, Speed};
use crate::core::wormhole::file_exchange::FileFailure;
use crate::os::clock::Clock;
use crate::transfer::payload::{Payload, PayloadWriter};
use crate::transfer::{TransferError, blocking, joined};
use crate::wormhole::transit::{Connection, TransitError};

/// How much the sender reads at a time. Encrypting it occupies the runtime only briefly.
const BLOCK_BYTES: usize = 256 << 10;

/// How many blocks or records may wait between the disk and the network.
const QUEUED_MAX: usize = 16;

pub(super) enum Content {
    Outgoing(Box<Payload>),
    /// The writer, and how many bytes it expects.
    Incoming(Box<PayloadWriter>, u64),
}

pub(super) struct Job {
    status: watch::Sender<Status>,
    clock: Arc<dyn Clock>,
    stop: CancellationToken,
}

impl Job {
    pub(super) fn new(
        status: watch::Sender<Status>,
        clock: Arc<dyn Clock>,
        stop: CancellationToken,
    ) -> Self {
        Self {
            status,
            clock,
            stop,
        }
    }

    /// Returns only when the files are saved, or the partial ones are removed.
    pub(super) async fn run(
        self,
        connecting: impl Future<Output = Result<Connection, TransitError>>,
        content: Content,
    ) -> Result<(), FileFailure> {
        self.report(|files| files.stage = FileStage::Connecting);
        let connection = match self.unless_stopped(connecting).await {
            Ok(connection) => connection,
            Err(failure) => {
                blocking(move || drop(content)).await;
                return Err(failure);
            }
        };
        self.report(|files| {
            files.stage = FileStage::Moving;
            files.is_relayed = Some(connection.is_relayed());
        });
        match content {
            Content::Outgoing(payload) => self.send(connection, payload).await,
            Content::Incoming(writer, bytes) => self.receive(connection, writer, bytes).await,
        }
    }

    async fn send(
        &self,
        mut connection: Connection,
        payload: Box<Payload>,
    ) -> Result<(), FileFailure> {
        let (queue, mut blocks) = mpsc::channel::<Vec<u8>>(QUEUED_MAX);
        let reading = spawn_blocking(move || {
            payload.stream(BLOCK_BYTES, |block| queue.blocking_send(block).is_ok())
        });
        let sending = async {
            let (mut done_bytes, mut speed) = (0, Speed::default());
            while let Some(block) = blocks.recv().await {
                connection.send(&block).await?;
                done_bytes += block.len() as u64;
                self.report_progress(done_bytes, &mut speed);
                yield_now().await;
            }
            Ok(())
        };
        self.unless_stopped(sending).await?;
        joined(reading).await.map_err(failure_of)?;
        self.report_finishing();
        self.unless_stopped(connection.finish()).await
    }

    async fn receive(
        &self,
        mut connection: Connection,
        mut writer: Box<PayloadWriter>,
        total_bytes: u64,
    ) -> Result<(), FileFailure> {
        let (queue, mut records) = mpsc::channel::<Bytes>(QUEUED_MAX);
        let writing = spawn_blocking(move || {
            while let Some(record) = records.blocking_recv() {
                writer.write(&record)?;
            }
            Ok::<_, TransferError>(writer)
        });
        let receiving = self.fill(queue, &mut connection, total_bytes);
        let received = self.unless_stopped(receiving).await;
        let writer = joined(writing).await.map_err(failure_of)?;
        if received.is_err() {
            blocking(move || drop(writer)).await;
            return received;
        }
        self.report_finishing();
        let stop = self.stop.clone();
        let saved = blocking(move || writer.finish(|| stop.is_cancelled())).await;
        let (path, changes) = saved.map_err(failure_of)?;
        self.report(|files| (files.saved, files.changes) = (Some(path), changes));
        // The files are complete and durable, whether or not the sender learns of it.
        let _ = connection.acknowledge().await;
        Ok(())
    }

    /// Queues records until the content is complete or the writer has failed. The writer refuses
    /// a record that exceeds the offer.
    async fn fill(
        &self,
        queue: mpsc::Sender<Bytes>,
        connection: &mut Connection,
        total_bytes: u64,
    ) -> Result<(), TransitError> {
        let (mut done_bytes, mut speed) = (0, Speed::default());
        while done_bytes < total_bytes {
            let record = tokio::select! {
                record = connection.receive() => record?,
                () = queue.closed() => break,
            };
            done_bytes += record.len() as u64;
            self.report_progress(done_bytes.min(total_bytes), &mut speed);
            let _ = queue.send(record).await;
        }
        Ok(())
    }

    async fn unless_stopped<T>(
        &self,
        work: impl Future<Output = Result<T, TransitError>>,
    ) -> Result<T, FileFailure> {
        match self.stop.run_until_cancelled(work).await {
            Some(Ok(value)) => Ok(value),
            Some(Err(TransitError::Unreachable)) => Err(FileFailure::Unreachable),
            Some(Err(TransitError::Damaged)) => Err(FileFailure::Damaged),
            Some(Err(TransitError::WrongDigest)) => Err(FileFailure::WrongDigest),
            Some(Err(TransitError::Broken)) | None => Err(FileFailure::ConnectionLost),
        }
    }

    fn report_progress(&self, done_bytes: u64, speed: &mut Speed) {
        if speed.handle_progress(self.clock.now_ms(), done_bytes) {
            self.report(|files| {
                files.done_bytes = done_bytes;
                files.bytes_per_second = speed.bytes_per_second();
            });
        }
    }

    fn report_finishing(&self) {
        self.report(|files| {
            files.stage = FileStage::Finishing;
            files.done_bytes = files.total_bytes;
            files.bytes_per_second = None;
        });
    }

    fn report(&self, change: impl FnOnce(&mut FileStatus)) {
        self.status
            .send_if_modified(|status| status.files.as_mut().map(change).is_some());
    }
}

pub(super) fn failure_of(error: TransferError) -> FileFailure {
    match error {
        TransferError::Source(_) => FileFailure::Source,
        TransferError::DiskFull => FileFailure::DiskFull,
        TransferError::Destination(_) => FileFailure::Destination,
        TransferError::Failed(Failure::TooLarge) => FileFailure::TooLarge,
        // The job was interrupted, and the state machine knows why.
        TransferError::Failed(Failure::Cancelled) => FileFailure::ConnectionLost,
        _ => FileFailure::Damaged,
    }
}
