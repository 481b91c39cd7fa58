//! The operations on one transfer: each stores its change, then applies it to the ledger, then
//! notifies the sessions that wait.
//!
//! Only the latest [`Upload`] may write or commit. A chunk that is uploaded again has a new salt,
//! so a late write of a replaced session would corrupt it.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};

use async_trait::async_trait;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, PayloadKey, TransferId};
use tokio::sync::watch;

use super::record::Record;
use super::{Buffer, LocalTransfers, Upload, UploadRequest};
use crate::os::{lock, system_rng};

/// The locks and the change notifier of one transfer id, shared by all sessions that use the id.
pub(super) struct Transfer {
    local: Arc<LocalTransfers>,
    id: TransferId,
    /// Held while the record changes. Taken before `chunk_lock`.
    record_lock: Mutex<()>,
    /// Held while a chunk is written, which may overlap a commit.
    chunk_lock: Mutex<()>,
    /// The number of the only upload that may write. It changes only while both locks are held. The
    /// channel also notifies its receivers of every change to the record.
    epoch: watch::Sender<u64>,
    uploads: AtomicUsize,
}

/// Proves that the caller holds a transfer's `record_lock`.
type Locked<'a> = MutexGuard<'a, ()>;

pub(super) struct LocalUpload {
    transfer: Arc<Transfer>,
    epoch: u64,
    request: UploadRequest,
    first: u32,
}

impl Transfer {
    pub(super) fn new(local: Arc<LocalTransfers>, id: TransferId) -> Self {
        Self {
            local,
            id,
            record_lock: Mutex::default(),
            chunk_lock: Mutex::default(),
            epoch: watch::Sender::new(0),
            uploads: AtomicUsize::new(0),
        }
    }

    pub(super) const fn id(&self) -> &TransferId {
        &self.id
    }

    pub(super) fn is_uploading(&self) -> bool {
        self.uploads.load(Ordering::Relaxed) > 0
    }

    /// Creates the transfer or resumes it, if the quotas and the disk have room for all of it.
    pub(super) async fn upload(
        self: &Arc<Self>,
        request: UploadRequest,
    ) -> Result<LocalUpload, Rejection> {
        self.change(move |this, locked| {
            let local = &this.local;
            if !local.files.clock.is_set() {
                return Err(Rejection::Unavailable);
            }
            let now_ms = local.files.clock.now_ms();
            this.remove_if_due(locked, now_ms)?;
            let (record, is_new) = {
                let mut ledger = local.ledger();
                let record = ledger.admit(&request, now_ms, local.files.config.life_ms)?;
                let is_new = ledger.get(&this.id).is_none();
                // Insert before writing to disk, so that concurrent uploads see the quota as used.
                ledger.insert(this.id, record.clone());
                (record, is_new)
            };
            let prepared = this.prepare(&record, is_new);
            if prepared.is_err() && is_new {
                local.ledger().remove(&this.id);
                // Wake any download that saw the record and is now waiting for its chunks.
                this.epoch.send_modify(|_| ());
                let _ = local.store.remove(&this.id);
            }
            prepared?;
            this.uploads.fetch_add(1, Ordering::Relaxed);
            Ok(LocalUpload {
                transfer: Arc::clone(this),
                epoch: this.revoke_upload(locked),
                request,
                first: record.chunks,
            })
        })
        .await
    }

    fn prepare(&self, record: &Record, is_new: bool) -> Result<(), Rejection> {
        let local = &self.local;
        if record.missing_bytes() > 0 {
            local.check_disk(record.missing_bytes() + local.promised_bytes(&self.id))?;
        }
        local.checked_upload_start(match is_new {
            true => local.store.create(&self.id, record),
            // The chunk count is about to be acknowledged to the sender, so sync the record again.
            // A relay that was killed may have written it without syncing.
            false => local.store.update(&self.id, record),
        })
    }

    /// Returns the layout and the number of durable chunks, or fails if the transfer isn't live.
    pub(super) fn progress(&self) -> Result<(Layout, u32), Rejection> {
        self.local.check_open(&self.id)?;
        let (ledger, now_ms) = (self.local.ledger(), self.local.files.clock.now_ms());
        let record = ledger.current(&self.id, now_ms)?;
        Ok((record.layout, record.stored()?))
    }

    pub(super) async fn created(&self) {
        let is_known = || self.progress() != Err(Rejection::TransferUnknown);
        self.wait_for(|| is_known().then_some(())).await;
    }

    /// Waits until a chunk is durable, and returns it encrypted for the wire, with the key used.
    pub(super) async fn read(
        self: &Arc<Self>,
        index: u32,
    ) -> Result<(PayloadKey, Buffer), Rejection> {
        let length = self.wait_for(|| match self.progress() {
            Ok((layout, chunks)) => match layout.chunk_bytes(index) {
                Some(length) => (index < chunks).then_some(Ok(length)),
                None => Some(Err(Rejection::Malformed)),
            },
            Err(rejection) => Some(Err(rejection)),
        });
        let length = length.await?;
        let (mut chunk, this) = (self.local.files.buffer(length).await?, Arc::clone(self));
        let job = move || {
            let read = this.local.store.read_chunk(&this.id, index, &mut chunk);
            // If the transfer ended during the read, report that instead of a storage failure.
            this.progress()?;
            this.local.checked(read)?;
            let key = PayloadKey::seal(&mut chunk, &mut system_rng());
            Ok((key.map_err(|_| Rejection::Unavailable)?, chunk))
        };
        self.local.run(job).await
    }

    pub(super) async fn release(self: &Arc<Self>, token: TokenHash) -> Result<(), Rejection> {
        self.edit(move |record| record.release(token)).await
    }

    pub(super) async fn cancel(self: &Arc<Self>) -> Result<(), Rejection> {
        self.edit(Record::cancel).await
    }

    /// Removes the transfer, after checking again under its lock that it has expired.
    pub(super) async fn expire(self: &Arc<Self>) -> Result<(), Rejection> {
        self.change(|this, locked| this.remove_if_due(locked, this.local.files.clock.now_ms()))
            .await
    }

    /// Changes the record. If that ends the transfer, its chunks are deleted in the background,
    /// because deleting a large file takes seconds.
    async fn edit(
        self: &Arc<Self>,
        edit: impl FnOnce(&mut Record) -> Result<(), Rejection> + Send + 'static,
    ) -> Result<(), Rejection> {
        // Reject unknown ids from memory first, so that they can't tie up the blocking threads.
        self.record()?;
        self.change(|this, locked| {
            let before = this.record()?;
            let mut record = before.clone();
            edit(&mut record)?;
            if record == before {
                return Ok(());
            }
            let has_ended = !record.is_live();
            this.save(locked, record)?;
            if has_ended {
                this.revoke_upload(locked);
                tokio::spawn(Arc::clone(this).clean_up());
            }
            Ok(())
        })
        .await
    }

    /// Deletes the chunks of a transfer that has just ended, and any tombstones over the limit. If
    /// a deletion fails, it is retried when that transfer expires.
    async fn clean_up(self: Arc<Self>) {
        let removing = self.change(|this, _| match this.is_tombstone() {
            true => this.local.checked(this.local.store.remove_chunks(&this.id)),
            false => Ok(()),
        });
        let _ = removing.await;
        let surplus = self.local.ledger().surplus_tombstones();
        for id in surplus {
            let displaced = self.local.transfer(id);
            let removing = displaced.change(|this, locked| match this.is_tombstone() {
                true => this.remove(locked),
                false => Ok(()),
            });
            let _ = removing.await;
        }
    }

    fn is_tombstone(&self) -> bool {
        let ledger = self.local.ledger();
        ledger.get(&self.id).is_some_and(|record| !record.is_live())
    }

    fn record(&self) -> Result<Record, Rejection> {
        self.local.check_open(&self.id)?;
        let now_ms = self.local.files.clock.now_ms();
        self.local.ledger().current(&self.id, now_ms).cloned()
    }

    /// Runs `job` on a blocking thread, under the record's lock.
    async fn change<T: Send + 'static>(
        self: &Arc<Self>,
        job: impl FnOnce(&Arc<Self>, &Locked<'_>) -> Result<T, Rejection> + Send + 'static,
    ) -> Result<T, Rejection> {
        self.local.check_open(&self.id)?;
        let this = Arc::clone(self);
        let locked = move || job(&this, &lock(&this.record_lock));
        self.local.run(locked).await
    }

    fn save(&self, _: &Locked<'_>, record: Record) -> Result<(), Rejection> {
        let local = &self.local;
        local.checked(local.store.update(&self.id, &record))?;
        local.ledger().insert(self.id, record);
        self.epoch.send_modify(|_| ());
        Ok(())
    }

    fn remove_if_due(&self, locked: &Locked<'_>, now_ms: u64) -> Result<(), Rejection> {
        let record = self.local.ledger().get(&self.id).cloned();
        let due_ms = self.local.files.due_ms();
        if let Some(record) = record.filter(|record| record.is_due_by(now_ms, due_ms)) {
            self.remove(locked)?;
            self.local.files.counters().expired += u64::from(record.is_live());
        }
        Ok(())
    }

    fn remove(&self, locked: &Locked<'_>) -> Result<(), Rejection> {
        self.revoke_upload(locked);
        self.local.checked(self.local.store.remove(&self.id))?;
        self.local.ledger().remove(&self.id);
        Ok(())
    }

    /// Invalidates the present upload once its write has finished, and returns the next epoch.
    fn revoke_upload(&self, _: &Locked<'_>) -> u64 {
        let _chunk = lock(&self.chunk_lock);
        self.epoch.send_modify(|epoch| *epoch += 1);
        *self.epoch.borrow()
    }

    /// Calls `probe` now and after every change, until it has a result.
    async fn wait_for<T>(&self, probe: impl Fn() -> Option<T>) -> T {
        let mut changes = self.epoch.subscribe();
        loop {
            if let Some(result) = probe() {
                return result;
            }
            // Can't fail, because `self` holds the sender.
            let _ = changes.changed().await;
        }
    }

    /// Fails if the upload numbered `epoch` has been replaced or its transfer has ended.
    fn check_epoch(&self, epoch: u64) -> Result<(), Rejection> {
        let is_valid = *self.epoch.borrow() == epoch;
        match is_valid {
            true => Ok(()),
            false => self.progress().and(Err(Rejection::Unavailable)),
        }
    }
}

impl Drop for Transfer {
    fn drop(&mut self) {
        let mut in_use = lock(&self.local.in_use);
        // Another thread may already have inserted a new handle for this id, which must stay.
        if in_use
            .get(&self.id)
            .is_some_and(|one| one.strong_count() == 0)
        {
            in_use.remove(&self.id);
        }
    }
}

#[async_trait]
impl Upload for LocalUpload {
    fn layout(&self) -> Layout {
        self.request.layout
    }

    fn first(&self) -> u32 {
        self.first
    }

    async fn write(&self, index: u32, key: PayloadKey, mut chunk: Buffer) -> Result<(), Rejection> {
        let (this, epoch) = (Arc::clone(&self.transfer), self.epoch);
        let job = move || {
            key.open(&mut chunk).map_err(|_| Rejection::Malformed)?;
            let (local, _chunk) = (&this.local, lock(&this.chunk_lock));
            this.check_epoch(epoch)?;
            local.check_disk(chunk.len() as u64)?;
            local.checked(local.store.write_chunk(&this.id, index, &chunk))?;
            local.files.counters().received_bytes += chunk.len() as u64;
            Ok(())
        };
        self.transfer.local.run(job).await
    }

    async fn commit(&self, chunks: u32) -> Result<(), Rejection> {
        let (this, epoch) = (Arc::clone(&self.transfer), self.epoch);
        let request = self.request.clone();
        let job = move || {
            let synced = this.local.store.sync_chunks(&this.id);
            let locked = lock(&this.record_lock);
            this.check_epoch(epoch)?;
            this.local.checked(synced)?;
            let mut record = this.record()?;
            (record.chunks, record.active_at_ms) = (chunks, this.local.files.clock.now_ms());
            // Recheck the disk, so that if concurrent uploads can't all fit, some are stopped early
            // enough for one to finish.
            if let rest @ 1.. = record.unreserved_bytes() {
                this.local
                    .check_disk(match this.local.promised_bytes(&this.id) {
                        0 => rest,
                        promised => record.missing_bytes() + promised,
                    })?;
            }
            this.local.ledger().grow(&request, &record)?;
            this.save(&locked, record)
        };
        self.transfer.local.run(job).await
    }

    async fn revoked(&self) -> Rejection {
        let probe = || self.transfer.check_epoch(self.epoch).err();
        self.transfer.wait_for(probe).await
    }
}

impl Drop for LocalUpload {
    fn drop(&mut self) {
        self.transfer.uploads.fetch_sub(1, Ordering::Relaxed);
    }
}
