//! File transfers of a cluster: [`records`] in PostgreSQL, and [`chunks`] there or in a bucket.
//!
//! Each upload stores its chunks under its own random number. A relay can't stop another relay's
//! writes, but late chunks of a replaced upload are never recorded, and so are never read.

mod bucket;
mod chunks;
pub(super) mod records;

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use bytes::Bytes;
use rand_core::Rng as _;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, PayloadKey, TransferId};
use tokio::task::JoinHandle;

pub use self::bucket::{BucketError, BucketVariableError, check_bucket_variables};
pub(super) use self::chunks::{ChunkError, ChunkKey, ChunkStorage, chunk_storage};
use self::records::{Failure, Found, LATEST, Records};
use super::database::Database;
use super::notifier::Topic;
use crate::files::record::Record;
use crate::files::{Buffer, Files, Transfers, Upload, UploadRequest};
use crate::os::{lock, system_rng};
use crate::store::database_error::DatabaseError;

#[derive(Clone)]
pub(super) struct ClusterTransfers {
    database: Arc<Database>,
    chunks: Arc<dyn ChunkStorage>,
    files: Arc<Files>,
    /// Held during garbage collection, which deletes the chunks that no transfer refers to.
    collecting: Arc<tokio::sync::Mutex<()>>,
    /// Held by the task that waits for `collecting`, so that at most one collection is queued.
    waiting: Arc<tokio::sync::Mutex<()>>,
    /// Serializes quota checks in this process, so that waiting uploads hold no pooled connection.
    admitting: Arc<tokio::sync::Mutex<()>>,
}

impl ClusterTransfers {
    pub(super) fn new(
        database: &Arc<Database>,
        chunks: Arc<dyn ChunkStorage>,
        files: Arc<Files>,
    ) -> Arc<Self> {
        Arc::new(Self {
            database: Arc::clone(database),
            chunks,
            files,
            collecting: Arc::default(),
            waiting: Arc::default(),
            admitting: Arc::default(),
        })
    }

    /// Converts a failure to a rejection, and counts storage errors other than a full database.
    fn reject(&self, failure: impl Into<Failure>) -> Rejection {
        match failure.into() {
            Failure::Rejected(rejection) => rejection,
            Failure::Storage(ChunkError::Database(DatabaseError::Full)) => Rejection::RelayFull,
            Failure::Storage(error) => self.files.count_failure(error),
        }
    }

    async fn change<T: Send + 'static>(
        &self,
        job: impl FnOnce(Records<'_>) -> Result<T, Failure> + Send + 'static,
    ) -> Result<T, Rejection> {
        let now_ms = self.files.clock.now_ms();
        let writing = self.database.write(move |transaction| {
            job(Records {
                transaction,
                now_ms,
            })
        });
        writing.await.map_err(|failure| self.reject(failure))
    }

    /// Returns a live transfer's record, and the number of the upload that holds chunk `index`.
    async fn look_up(&self, id: TransferId, index: u32) -> Result<Found, Rejection> {
        let found = records::look_up(&self.database, id, index).await;
        let found = found.map_err(|error| self.reject(error))?;
        Found::live(found, self.files.clock.now_ms())
    }

    /// Looks the transfer up now and after every change, until `probe` has a result.
    async fn wait_for<T>(
        &self,
        id: TransferId,
        index: u32,
        probe: impl Fn(Result<Found, Rejection>) -> Option<T>,
    ) -> T {
        let changes = self
            .database
            .notifier
            .subscribe(Topic::transfer(&id), Arc::default());
        loop {
            changes.changed().await;
            if let Some(result) = probe(self.look_up(id, index).await) {
                return result;
            }
        }
    }

    async fn edit(
        &self,
        id: TransferId,
        edit: impl FnOnce(&mut Record) -> Result<(), Rejection> + Send + 'static,
    ) -> Result<(), Rejection> {
        if self.change(move |records| records.edit(id, edit)).await? {
            self.collect_later();
        }
        Ok(())
    }

    /// Schedules garbage collection in the background, because deleting a large file takes seconds.
    fn collect_later(&self) {
        let Ok(waiting) = Arc::clone(&self.waiting).try_lock_owned() else {
            return;
        };
        let (this, closed) = (self.clone(), self.database.closed.clone());
        tokio::spawn(closed.run_until_cancelled_owned(async move {
            let _collecting = this.collecting.lock().await;
            drop(waiting);
            this.collect().await
        }));
    }

    /// Deletes the chunks that no transfer refers to. The next run retries any failed deletion.
    async fn collect(&self) -> Result<(), Rejection> {
        while let Some(garbage) = self.change(|records| Ok(records.next_garbage()?)).await? {
            let deleted = self.chunks.delete_from(garbage.from).await;
            deleted.map_err(|error| self.reject(error))?;
            self.change(move |records| Ok(records.forget_garbage(garbage)?))
                .await?;
        }
        Ok(())
    }

    async fn expire_all(&self) -> Result<(), Rejection> {
        let due_ms = self.files.due_ms();
        for id in self.change(move |records| Ok(records.due(due_ms)?)).await? {
            let expiring = self.change(move |records| Ok(records.expire(id, due_ms)?));
            let was_live = expiring.await?;
            self.files.counters().expired += u64::from(was_live);
        }
        let _collecting = self.collecting.lock().await;
        self.collect().await
    }
}

#[async_trait]
impl Transfers for ClusterTransfers {
    async fn upload(&self, request: UploadRequest) -> Result<Box<dyn Upload>, Rejection> {
        if !self.files.clock.is_set() {
            return Err(Rejection::Unavailable);
        }
        let (id, number) = (request.id, system_rng().next_u64().cast_signed());
        let (life_ms, growing) = (self.files.config.life_ms, request.clone());
        let _admitting = self.admitting.lock().await;
        let (record, has_expired) = self
            .change(move |records| records.begin(&request, number, life_ms))
            .await?;
        self.files.counters().expired += u64::from(has_expired);
        self.collect_later();
        Ok(Box::new(ClusterUpload {
            transfers: self.clone(),
            id,
            number,
            growing: (record.unreserved_bytes() > 0).then_some(growing),
            record,
            writes: Mutex::default(),
        }))
    }

    async fn find(&self, id: TransferId) -> Result<(), Rejection> {
        self.look_up(id, LATEST).await.map(drop)
    }

    async fn created(&self, id: TransferId) {
        let is_known = |found| !matches!(found, Err(Rejection::TransferUnknown));
        self.wait_for(id, LATEST, |found| is_known(found).then_some(()))
            .await;
    }

    async fn read(&self, id: TransferId, index: u32) -> Result<(PayloadKey, Buffer), Rejection> {
        let waiting = self.wait_for(id, index, |found| match found {
            Ok(Found { record, upload }) => match record.layout.chunk_bytes(index) {
                Some(length) => (index < record.chunks).then_some(Ok((upload, length))),
                None => Some(Err(Rejection::Malformed)),
            },
            Err(rejection) => Some(Err(rejection)),
        });
        let (upload, length) = waiting.await?;
        let mut chunk = self.files.buffer(length).await?;
        if let Err(error) = self
            .chunks
            .read(ChunkKey { upload, index }, &mut chunk)
            .await
        {
            // If the transfer ended during the read, report that instead of a storage failure.
            self.find(id).await?;
            return Err(self.reject(error));
        }
        let key = PayloadKey::seal(&mut chunk, &mut system_rng());
        Ok((key.map_err(|_| Rejection::Unavailable)?, chunk))
    }

    async fn release(&self, id: TransferId, token: TokenHash) -> Result<(), Rejection> {
        self.edit(id, move |record| record.release(token)).await
    }

    async fn cancel(&self, id: TransferId) -> Result<(), Rejection> {
        self.edit(id, Record::cancel).await
    }

    async fn expire(&self) {
        let _ = self.expire_all().await;
    }

    async fn probe(&self) {
        if let Err(error) = self.chunks.check().await {
            self.files.count_failure(error);
        }
    }

    fn fault(&self) -> Option<String> {
        self.chunks.fault().map(|error| error.to_string())
    }

    fn usage(&self) -> (usize, u64) {
        lock(&self.database.stats).transfers
    }
}

/// A chunk's index, and the task that stores it.
type Write = (u32, JoinHandle<Result<(), ChunkError>>);

struct ClusterUpload {
    transfers: ClusterTransfers,
    id: TransferId,
    number: i64,
    /// The request for rechecking quotas at each commit, unless the full size is already reserved.
    growing: Option<UploadRequest>,
    /// The transfer's record at the start of this upload.
    record: Record,
    /// The uncommitted chunk writes, which run concurrently up to the session's in-flight limit.
    writes: Mutex<VecDeque<Write>>,
}

#[async_trait]
impl Upload for ClusterUpload {
    fn layout(&self) -> Layout {
        self.record.layout
    }

    fn first(&self) -> u32 {
        self.record.chunks
    }

    async fn write(&self, index: u32, key: PayloadKey, mut chunk: Buffer) -> Result<(), Rejection> {
        key.open(&mut chunk).map_err(|_| Rejection::Malformed)?;
        self.transfers.files.counters().received_bytes += chunk.len() as u64;
        let upload = self.number;
        let (chunks, chunk) = (Arc::clone(&self.transfers.chunks), Bytes::from_owner(chunk));
        let writing = async move { chunks.write(ChunkKey { upload, index }, chunk).await };
        lock(&self.writes).push_back((index, tokio::spawn(writing)));
        Ok(())
    }

    async fn commit(&self, chunks: u32) -> Result<(), Rejection> {
        let next = || lock(&self.writes).pop_front_if(|(index, _)| *index < chunks);
        while let Some((_, writing)) = next() {
            let written = writing.await.map_err(|_| Rejection::Unavailable)?;
            written.map_err(|error| self.transfers.reject(error))?;
        }
        let (id, number, growing) = (self.id, self.number, self.growing.clone());
        let _admitting = match growing {
            Some(_) => Some(self.transfers.admitting.lock().await),
            None => None,
        };
        self.transfers
            .change(move |records| records.advance(id, number, chunks, growing.as_ref()))
            .await
    }

    async fn revoked(&self) -> Rejection {
        let waiting = self
            .transfers
            .wait_for(self.id, LATEST, |found| match found {
                Ok(found) => (found.upload != self.number).then_some(Rejection::Unavailable),
                Err(rejection) => Some(rejection),
            });
        waiting.await
    }
}
