//! Transfers on the relay's own disk: the ledger is in memory, and [`super::transfer`] keeps it in
//! step with the [`ChunkStore`].
//!
//! Invariants:
//! - storage is used only on blocking threads, at most [`JOBS_MAX`] of them;
//! - chunks never reduce the free disk space below the sum of the minimums for messages and files.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, Weak};
use std::time::Duration;

use async_trait::async_trait;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{PayloadKey, TransferId};
use tokio::sync::Semaphore;

use super::chunk_store::{ChunkFolder, ChunkStore};
use super::ledger::Ledger;
use super::record::Record;
use super::transfer::Transfer;
use super::{Buffer, Files, Transfers, Upload, UploadRequest};
use crate::config::Config;
use crate::os::lock;

/// The limit on blocking threads for file I/O, which leaves the rest of tokio's pool for messages.
const JOBS_MAX: u32 = 16;

/// How long a stopping relay waits for the disk.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) struct LocalTransfers {
    pub(super) files: Arc<Files>,
    pub(super) store: Box<dyn ChunkStore>,
    disk_free_bytes_min: u64,
    ledger: Mutex<Ledger>,
    /// The shared handle of each transfer that a session or a background job is using.
    pub(super) in_use: Mutex<BTreeMap<TransferId, Weak<Transfer>>>,
    /// The transfers that couldn't be loaded. Their files are left alone.
    unreadable: Mutex<BTreeMap<TransferId, io::ErrorKind>>,
    /// The storage error from the most recent attempt to start an upload, if that attempt failed.
    upload_fault: Mutex<Option<io::ErrorKind>>,
    /// Limits the blocking jobs. It is closed at shutdown, or if the store couldn't be loaded.
    jobs: Arc<Semaphore>,
}

impl LocalTransfers {
    /// Loads the transfers stored next to the database. The caller must hold the database's lock.
    pub(crate) async fn open(relay: &Config, files: Arc<Files>) -> Arc<Self> {
        let store = Box::new(ChunkFolder::beside(&relay.store_path));
        Self::load(store, files, relay.store.disk_free_bytes_min).await
    }

    /// Loads the records. If that fails, file requests are refused but messages are still served.
    async fn load(store: Box<dyn ChunkStore>, files: Arc<Files>, message_floor: u64) -> Arc<Self> {
        let local = Arc::new(Self {
            disk_free_bytes_min: message_floor.saturating_add(files.config.disk_free_bytes_min),
            files,
            store,
            ledger: Mutex::default(),
            in_use: Mutex::default(),
            unreadable: Mutex::default(),
            upload_fault: Mutex::default(),
            jobs: Arc::new(Semaphore::new(JOBS_MAX as usize)),
        });
        let loading = Arc::clone(&local);
        let loaded = local.run(move || loading.checked(loading.store.load()));
        match loaded.await {
            Ok(records) => {
                for (id, record) in records {
                    match record {
                        Ok(record) => local.ledger().insert(id, record),
                        Err(error) => _ = lock(&local.unreadable).insert(id, error.kind()),
                    }
                }
            }
            Err(_) => local.jobs.close(),
        }
        if let Some(fault) = local.fault() {
            tracing::error!("{fault}; check the owner and permissions, then restart the relay");
        }
        local
    }

    /// Returns the shared handle for `id`, even if no such transfer is stored.
    pub(super) fn transfer(self: &Arc<Self>, id: TransferId) -> Arc<Transfer> {
        let mut in_use = lock(&self.in_use);
        in_use.get(&id).and_then(Weak::upgrade).unwrap_or_else(|| {
            let transfer = Arc::new(Transfer::new(Arc::clone(self), id));
            in_use.insert(id, Arc::downgrade(&transfer));
            transfer
        })
    }

    /// Runs `job` on a blocking thread. Once started, it finishes even if the caller is dropped.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce() -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, Rejection> {
        let permit = Arc::clone(&self.jobs).acquire_owned().await;
        let permit = permit.map_err(|_| Rejection::Unavailable)?;
        let running = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            job()
        });
        running.await.unwrap_or(Err(Rejection::Unavailable))
    }

    /// Fails with `Unavailable` if the store is closed or the record couldn't be loaded, so that a
    /// transfer that may exist on disk is never reported as unknown.
    pub(super) fn check_open(&self, id: &TransferId) -> Result<(), Rejection> {
        let is_open = !self.jobs.is_closed() && !lock(&self.unreadable).contains_key(id);
        is_open.then_some(()).ok_or(Rejection::Unavailable)
    }

    /// Converts a storage error to a rejection, and counts it as a failure unless the disk is full.
    pub(super) fn checked<T>(&self, result: io::Result<T>) -> Result<T, Rejection> {
        result.map_err(|error| match error.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Rejection::RelayFull,
            _ => self.files.count_failure(error),
        })
    }

    /// Like [`Self::checked`], but also saves the error for health reports until the next upload
    /// starts. A full disk isn't reported as a fault.
    pub(super) fn checked_upload_start(&self, result: io::Result<()>) -> Result<(), Rejection> {
        let kind = result.as_ref().err().map(io::Error::kind);
        let checked = self.checked(result);
        *lock(&self.upload_fault) = kind.filter(|_| checked != Err(Rejection::RelayFull));
        checked
    }

    /// Checks that writing `bytes` would leave the minimum free disk space. This call blocks.
    pub(super) fn check_disk(&self, bytes: u64) -> Result<(), Rejection> {
        let needed = self.disk_free_bytes_min.saturating_add(bytes);
        let has_room = self.store.free_bytes().is_none_or(|free| free >= needed);
        has_room.then_some(()).ok_or(Rejection::RelayFull)
    }

    /// Returns how many bytes the other active uploads may still write before their next commit.
    pub(super) fn promised_bytes(&self, except: &TransferId) -> u64 {
        let in_use = Vec::from_iter(lock(&self.in_use).values().filter_map(Weak::upgrade));
        let uploading = in_use.iter().filter(|one| one.is_uploading());
        let others = uploading.filter(|one| one.id() != except);
        let promised = |one: &Record| one.missing_bytes().saturating_sub(one.unreserved_bytes());
        others
            .filter_map(|one| self.ledger().get(one.id()).map(promised))
            .sum()
    }

    /// Returns when a transfer was last created or committed a chunk.
    pub(crate) fn latest_activity_ms(&self) -> Option<u64> {
        self.ledger().latest_activity_ms()
    }

    pub(super) fn ledger(&self) -> MutexGuard<'_, Ledger> {
        lock(&self.ledger)
    }
}

#[async_trait]
impl Transfers for Arc<LocalTransfers> {
    async fn upload(&self, request: UploadRequest) -> Result<Box<dyn Upload>, Rejection> {
        Ok(Box::new(self.transfer(request.id).upload(request).await?))
    }

    async fn find(&self, id: TransferId) -> Result<(), Rejection> {
        self.transfer(id).progress().map(drop)
    }

    async fn created(&self, id: TransferId) {
        self.transfer(id).created().await;
    }

    async fn read(&self, id: TransferId, index: u32) -> Result<(PayloadKey, Buffer), Rejection> {
        self.transfer(id).read(index).await
    }

    async fn release(&self, id: TransferId, token: TokenHash) -> Result<(), Rejection> {
        self.transfer(id).release(token).await
    }

    fn awaits_release(&self, id: &TransferId, token: &TokenHash) -> bool {
        let ledger = self.ledger();
        let record = ledger.current(id, self.files.clock.now_ms());
        record.is_ok_and(|record| {
            let is_whole = record.is_live() && record.missing_bytes() == 0;
            is_whole && record.recipients.contains(&(*token, false))
        })
    }

    async fn cancel(&self, id: TransferId) -> Result<(), Rejection> {
        self.transfer(id).cancel().await
    }

    async fn expire(&self) {
        let (now_ms, due_ms) = (self.files.clock.now_ms(), self.files.due_ms());
        let due = self.ledger().due(now_ms, due_ms);
        for id in due {
            let _ = self.transfer(id).expire().await;
        }
    }

    fn fault(&self) -> Option<String> {
        if self.jobs.is_closed() {
            return Some("the folder of file transfers can't be read".to_owned());
        }
        let upload_fault = *lock(&self.upload_fault);
        if let Some(kind) = upload_fault {
            return Some(format!(
                "the latest upload couldn't write to the folder of file transfers ({kind})"
            ));
        }
        let unreadable = lock(&self.unreadable);
        let (count, kind) = (unreadable.len(), unreadable.values().next()?);
        Some(format!(
            "{count} of the records in the folder of file transfers can't be read ({kind})"
        ))
    }

    fn usage(&self) -> (usize, u64) {
        self.ledger().usage()
    }

    async fn close(&self) {
        let _idle = tokio::time::timeout(CLOSE_TIMEOUT, self.jobs.acquire_many(JOBS_MAX)).await;
        self.jobs.close();
    }
}

#[cfg(test)]
mod tests;
