//! The user's commands on a transfer, such as save, pause and cancel. A command is durable when it
//! returns, and its work continues in the background.

use std::collections::BTreeMap;
use std::sync::Arc;

use sealpost_protocol::key::MemberId;

use super::handle::Transfer;
use super::records::{Durability, Record};
use super::saving::{SaveKind, SaveRequest};
use super::{Destination, TransferError, Transfers, blocking, label_of, save_drive, storage};
use crate::core::transfer::{Failure, Holdings, Plan, Task, UploadState};
use crate::group::store::Store;
use crate::os::drive::MountPoint;
use crate::os::mutex::lock;

impl Transfers {
    /// Fetches a transfer into the profile, where it stays encrypted, unless it is readable already.
    /// If the relay no longer has it, the other members are asked for it.
    ///
    /// # Errors
    ///
    /// Fails if the message is not an offer, or the profile can't be written. Also fails if the
    /// transfer was saved before, is gone here and on the relay, and no member can be asked.
    pub async fn fetch(&self, position: u64) -> Result<(), TransferError> {
        let transfer = self.load_for_download(position).await?;
        let (plan, held) = transfer.plan();
        let ask = |transfer: &Transfer| transfer.update(|record| record.plan.is_unasked = false);
        if plan.is_readable(held)
            || plan.awaits_phone(held)
            || (plan.wants_copy && !plan.is_unasked && is_active(&plan))
            || transfer.change_download(ask).await?
        {
            transfer.ensure_running().await;
            return Ok(());
        }
        self.change_plan(position, |plan, held| Ok(plan.handle_fetch(held)?))
            .await
    }

    /// Saves a transfer's files, from what this device has or else directly from the relay. An
    /// unfinished save is resumed if it has the same destination, and discarded otherwise.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`]. Also fails if the destination is unusable.
    pub async fn save(&self, position: u64, destination: Destination) -> Result<(), TransferError> {
        self.start_save(position, destination, SaveKind::Manual { umask: None })
            .await
    }

    /// Like [`Self::save`], for a save that the user didn't ask for. It creates no symlinks and no
    /// executable files.
    ///
    /// # Errors
    ///
    /// As [`Self::save`]. Unless a drive is mounted at `drive`, it creates nothing and fails with
    /// `NotFound`. It downloads nothing of a removed member.
    pub async fn save_automatically(
        &self,
        position: u64,
        destination: Destination,
        drive: MountPoint,
    ) -> Result<(), TransferError> {
        self.start_save(position, destination, SaveKind::Automatic(drive))
            .await
    }

    /// Like [`Self::save`], for files that are only handed to another program. They never replace
    /// the profile's copy.
    ///
    /// # Errors
    ///
    /// As [`Self::save`].
    pub async fn save_for_opening(
        &self,
        position: u64,
        destination: Destination,
    ) -> Result<(), TransferError> {
        self.start_save(position, destination, SaveKind::ForOpening)
            .await
    }

    pub(super) async fn start_save(
        &self,
        position: u64,
        destination: Destination,
        kind: SaveKind,
    ) -> Result<(), TransferError> {
        let transfer = self.load_for_download(position).await?;
        let (record, held) = (transfer.record(), transfer.plan().1);
        let is_suspect = transfer.live().is_author_removed() && !record.plan.is_readable(held);
        if is_suspect && matches!(kind, SaveKind::Automatic(_)) {
            return Err(Failure::Removed.into());
        }
        if record.destination.as_ref() == Some(&destination) && is_active(&record.plan) {
            transfer.ensure_running().await;
            return Ok(());
        }
        let preparing = Arc::clone(&transfer);
        let request = blocking(move || preparing.prepare_save(destination, kind)).await?;
        let save = move |transfer: &Transfer| transfer.request_save(request);
        if !transfer.change_download(save.clone()).await? {
            return self.change(position, save).await;
        }
        if transfer.plan().1.is_kept() {
            // The download may have finished before it saw the save request, so restart the job.
            drop(transfer.stop().await?);
        }
        transfer.ensure_running().await;
        Ok(())
    }

    /// Loads a transfer that the user wants, and looks afresh at where it could come from.
    async fn load_for_download(&self, position: u64) -> Result<Arc<Transfer>, TransferError> {
        let transfer = self.load_rechecked(position).await?;
        transfer.forget_refusals().await?;
        let (plan, held) = transfer.plan();
        // Refuse an impossible download now, or it would mark a saved transfer as failed.
        if plan.is_saved && !plan.is_readable(held) {
            let (members, _) = transfer.members_and_requests().await?;
            if members.is_empty() {
                transfer.check_not_gone().await?;
            }
        }
        Ok(transfer)
    }

    /// Pauses an upload, a download or a save, also across restarts.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn pause(&self, position: u64) -> Result<(), TransferError> {
        self.change_plan(position, |plan, held| {
            plan.handle_pause(held);
            Ok(())
        })
        .await
    }

    /// Resumes a paused transfer, or immediately retries one that has failed or is waiting.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`], or the upload was withdrawn and has to be sent again.
    pub async fn resume(&self, position: u64) -> Result<(), TransferError> {
        self.load(position).await?.forget_refusals().await?;
        self.change_plan(position, |plan, held| Ok(plan.handle_resume(held)?))
            .await
    }

    /// Cancels a download or a save. If there is neither and this device is the sender, deletes the
    /// transfer on the relay.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn cancel(&self, position: u64) -> Result<(), TransferError> {
        self.change_plan(position, |plan, held| {
            plan.handle_cancel(held);
            Ok(())
        })
        .await
    }

    /// Cancels a download or a save. Never deletes the transfer on the relay.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn cancel_download(&self, position: u64) -> Result<(), TransferError> {
        self.change_plan(position, |plan, held| {
            plan.handle_cancel_download(held);
            Ok(())
        })
        .await
    }

    /// Removes the copy in the profile, although it may be the last one. No other is made
    /// automatically.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`]. [`TransferError::CopyNeeded`] during an unfinished upload or save.
    pub async fn remove_copy(&self, position: u64) -> Result<(), TransferError> {
        self.change(position, |transfer| {
            let (plan, held) = transfer.plan();
            if plan.needs_copy(held) {
                return Err(TransferError::CopyNeeded);
            }
            transfer.remove_chunks()?;
            transfer.update(|record| {
                record.plan.handle_copy_removed();
                record.plan.is_declined = true;
            })
        })
        .await
    }

    /// Removes a transfer's data from the profile. Call it before deleting the message.
    ///
    /// In the background, a sender deletes its unfinished upload on the relay, and a recipient
    /// notifies the relay that it no longer needs the chunks.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn delete(&self, position: u64) -> Result<(), TransferError> {
        self.remove(self.load(position).await?).await
    }

    /// Like [`Self::delete`], and also deletes a finished upload on the relay. That is retried
    /// until the relay answers, also after a restart.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn withdraw(&self, position: u64) -> Result<(), TransferError> {
        // `cancel` withdraws the upload only if no download is running, so cancel that first.
        self.cancel_download(position).await?;
        self.cancel(position).await?;
        self.delete(position).await
    }

    pub(super) async fn remove(&self, transfer: Arc<Transfer>) -> Result<(), TransferError> {
        let _stopped = transfer.stop().await?;
        let (plan, held) = transfer.plan();
        // Remove the chunks first, so that a full disk has room to store the relay request.
        transfer.on_disk(Transfer::remove_chunks).await?;
        if matches!(plan.upload, UploadState::Pending | UploadState::Withdrawing) {
            transfer.withdraw().await?;
        } else if !held.is_own && !plan.is_released {
            // If this fails, the transfer expires on the relay.
            drop(transfer.release(Durability::Synced).await);
        }
        let label = transfer.storage.label().to_owned();
        transfer.on_disk(Transfer::remove_files).await?;
        let forget = move |store: &Store| store.remove_transfer_records(&label);
        self.group.store_deferred(forget).await?;
        transfer.live().is_deleted = true;
        transfer.cache_record(Record::default());
        self.cache.remove(transfer.position);
        self.group.changes.send_replace(());
        Ok(())
    }

    /// Returns the disk space, in bytes, that the group's copies use in the profile.
    pub async fn space_used(&self) -> u64 {
        self.copies().await.values().sum()
    }

    /// Returns the position and the size in bytes of each copy in the profile, also of partial ones.
    pub async fn copy_sizes(&self) -> Vec<(u64, u64)> {
        let (copies, rows) = (self.copies().await, self.rows_from(0).await);
        let rows = rows.into_iter().flatten().filter(|row| !row.is_history);
        rows.filter_map(|row| Some((row.position, *copies.get(&label_of(&row))?)))
            .collect()
    }

    /// Removes the partial copies that have expired and aren't being downloaded. Returns the bytes
    /// freed.
    pub async fn remove_expired_parts(&self) -> u64 {
        let mut freed = 0;
        for (position, bytes) in self.copy_sizes().await {
            if self.remove_if_expired(position).await == Ok(true) {
                freed += bytes;
            }
        }
        freed
    }

    async fn remove_if_expired(&self, position: u64) -> Result<bool, TransferError> {
        let transfer = self.load(position).await?;
        let (plan, held) = transfer.plan();
        let is_needed = plan.wants_save
            || (plan.wants_copy && is_active(&plan))
            || (plan.upload == UploadState::Pending && !plan.awaits_phone(held));
        if held.is_kept() || is_needed || !transfer.is_expired() {
            return Ok(false);
        }
        let expire = |plan: &mut Plan, held| {
            if plan.awaits_phone(held) {
                plan.handle_failure(Failure::Expired);
            } else {
                plan.handle_cancel_download(held);
            }
            Ok(())
        };
        self.change_plan(position, expire).await.map(|()| true)
    }

    /// Counts the transfers that can't be read here, and that no member but `member` is known to
    /// have: its own and those of former members, or all if it is the only other one.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn count_only_on(&self, member: &MemberId) -> Result<u64, TransferError> {
        let (is_only_other, mut count) = (self.group.engine.members().len() == 1, 0);
        for row in self.rows_from(0).await? {
            let is_concerned = is_only_other || row.author == *member || row.departure.is_some();
            if is_concerned && !row.is_history && !row.is_cancelled {
                let transfer = self.group.read_stored(row.position).await?;
                let (plan, held) = transfer.plan();
                let is_lost = plan.failure.is_some_and(Failure::is_final);
                count += u64::from(!plan.is_readable(held) && !is_lost);
            }
        }
        Ok(count)
    }

    async fn copies(&self) -> BTreeMap<String, u64> {
        let folder = self.group.folder.clone();
        blocking(move || storage::copies(&folder).collect()).await
    }

    /// Runs `change` on a thread that may block, while the transfer's job is stopped.
    pub(super) async fn change(
        &self,
        position: u64,
        change: impl FnOnce(&Transfer) -> Result<(), TransferError> + Send + 'static,
    ) -> Result<(), TransferError> {
        let transfer = self.load(position).await?;
        let _stopped = transfer.stop().await?;
        transfer.on_disk(change).await?;
        transfer.withdraw_unneeded_requests().await;
        Ok(())
    }

    async fn change_plan(
        &self,
        position: u64,
        change: impl FnOnce(&mut Plan, Holdings) -> Result<(), TransferError> + Send + 'static,
    ) -> Result<(), TransferError> {
        self.change(position, |transfer| {
            let (mut plan, held) = transfer.plan();
            change(&mut plan, held)?;
            transfer.update(|record| record.plan = plan)
        })
        .await
    }
}

impl Transfer {
    /// Removes the partial folder and all files in the profile. Blocks on disk I/O.
    fn remove_files(&self) -> Result<(), TransferError> {
        let record = self.record();
        if let Some(destination) = &record.destination {
            // If this fails, the cleanup after the message's deletion tries again.
            drop(save_drive::discard(
                &destination.folder,
                &record.partial_label,
            ));
        }
        self.storage.remove_all()
    }

    fn is_only_fetching(&self) -> bool {
        let (plan, held) = self.plan();
        !plan.wants_save && plan.next_task(held) == Some(Task::Fetch(held.chunks))
    }

    /// Runs `change` without stopping a running download, to keep the chunks in flight. Returns
    /// `false` if no download is running.
    async fn change_download(
        self: &Arc<Self>,
        change: impl FnOnce(&Self) -> Result<(), TransferError> + Send + 'static,
    ) -> Result<bool, TransferError> {
        // A save may hold `updating` while its drive hangs, so check before locking too.
        if !self.is_only_fetching() {
            return Ok(false);
        }
        let _job = self.job.lock().await;
        self.on_disk(move |transfer| {
            let _updating = lock(&transfer.updating);
            if !transfer.is_only_fetching() {
                return Ok(false);
            }
            change(transfer).map(|()| true)
        })
        .await
    }

    /// Records a save in the plan. Blocks on disk I/O.
    fn request_save(&self, request: SaveRequest) -> Result<(), TransferError> {
        self.finish_published_save(&request.destination);
        let (mut plan, held) = self.plan();
        plan.handle_save(held, self.should_auto_fetch())?;
        self.update(|record| {
            record.plan = plan;
            request.apply(record);
        })
    }
}

const fn is_active(plan: &Plan) -> bool {
    !plan.is_paused && plan.failure.is_none()
}
