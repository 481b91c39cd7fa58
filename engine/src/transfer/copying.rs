//! Copies a transfer into the profile from its source or its saved files.
//!
//! An upload follows the copy that runs beside it, so each chunk is sealed once, and the source is
//! no longer needed long before a slow upload ends.

use std::sync::Arc;

use super::TransferError;
use super::handle::Transfer;
use super::parallel::for_each_index;
use super::records::Durability;
use super::storage::Reserve;
use crate::core::transfer::{Failure, Fault, Plan, RESERVED_BYTES};
use crate::os::mutex::lock;

/// Each batch of chunks is synced. The first is small, so that an upload can begin at once.
const BATCH_CHUNKS_MIN: u32 = 2;
const BATCH_CHUNKS_MAX: u32 = 32;

impl Transfer {
    /// Runs [`Task::Copy`](crate::core::transfer::Task). If the files are gone, the plan goes on
    /// with a download.
    pub(super) async fn copy(self: &Arc<Self>) -> Result<(), Fault> {
        use Failure::{SourceChanged, SourceMissing, SourceUnreadable};

        // These copies take turns, because together they would only slow the disk down.
        let _turn = self.group.copying.lock().await;
        match self.copy_chunks().await.map_err(Fault::from) {
            Err(Fault::Failed(SourceChanged | SourceMissing | SourceUnreadable)) => {
                let noted = self.on_disk(|transfer| transfer.set_files_readable(false));
                noted.await?;
            }
            Err(_) => self.give_up_copy().await,
            Ok(()) => {}
        }
        Ok(())
    }

    /// Runs `upload`, and beside it the copy that is still wanted. A source that can't be read is
    /// left to the upload, which meets the same error.
    pub(super) async fn copy_beside(
        self: &Arc<Self>,
        upload: impl Future<Output = Result<(), Fault>>,
    ) -> Result<(), Fault> {
        let (plan, held) = self.plan();
        let is_wanted = plan.wants_unasked_copy() && !held.is_kept();
        self.live().is_copying = is_wanted;
        let copy = async {
            match is_wanted {
                true if self.copy_chunks().await == Err(TransferError::DiskFull) => {
                    self.give_up_copy().await;
                }
                // The upload may wait for days. Storing the record has the issue reviewed now.
                true if plan.is_lack_of_room_reported && self.plan().1.is_kept() => {
                    self.change_beside_upload(|_| {}).await;
                }
                _ => {}
            }
            self.live().is_copying = false;
            self.chunk_stored.notify_waiters();
        };
        tokio::join!(copy, upload).1
    }

    /// Waits until the copy has chunk `index`, or has stopped.
    pub(super) async fn until_copied(&self, index: u32) {
        self.wait_for_chunks(|live| live.is_copying && index >= live.held.kept)
            .await;
    }

    /// Ends a copy that nobody has asked for.
    pub(super) async fn give_up_copy(self: &Arc<Self>) {
        let now_ms = self.group.engine.now_ms();
        self.change_beside_upload(move |plan| plan.handle_no_room(now_ms))
            .await;
    }

    /// Changes the plan without stopping the job. On a full disk, the job's next write stores it.
    async fn change_beside_upload(
        self: &Arc<Self>,
        change: impl FnOnce(&mut Plan) + Send + 'static,
    ) {
        self.on_disk(|transfer| {
            let _updating = lock(&transfer.updating);
            let mut record = transfer.record();
            change(&mut record.plan);
            transfer.store_or_cache(Durability::Synced, record);
        })
        .await;
    }

    async fn copy_chunks(self: &Arc<Self>) -> Result<(), TransferError> {
        while !self.plan().1.is_kept() {
            self.on_disk(Self::copy_batch).await?;
        }
        Ok(())
    }

    fn copy_batch(&self) -> Result<(), TransferError> {
        let (held, storage) = (self.plan().1, &self.storage);
        let count = held.kept.clamp(BATCH_CHUNKS_MIN, BATCH_CHUNKS_MAX);
        let end = held.chunks.min(held.kept + count);
        storage.mark_incomplete()?;
        storage.check_room(held.chunks, Reserve::Unasked(RESERVED_BYTES))?;
        for_each_index(end - held.kept, |offset, chunk| {
            self.read_from_files(held.kept + offset, chunk)?;
            storage.write_chunk(held.kept + offset, chunk)
        })?;
        storage.keep(end)?;
        self.live().held.kept = end;
        self.chunk_stored.notify_waiters();
        Ok(())
    }
}
