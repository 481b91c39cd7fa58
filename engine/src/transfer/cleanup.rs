//! Cleans up transfers after messages are deleted or members are removed.
//!
//! The store notes each such change in the transaction that makes it. A crash therefore never loses
//! a cleanup, and a cleanup touches only the transfers that it concerns. All files are searched only
//! after an event that may have left some without an offer, such as an interrupted send.

use std::io::ErrorKind;
use std::path::Path;

use super::handle::Transfer;
use super::{
    Destination, Group, TransferError, Transfers, blocking, ignore_unknown, label_of, labels_of,
    save_drive, storage,
};
use crate::group::store::Store;
use crate::group::store::transfer_cleanup::DeletedOffer;
use crate::os::drive_call::{self, DRIVE_TIMEOUT};

impl Transfers {
    /// Removes the files of deleted messages, ends transfers from and to removed members, and
    /// notifies the relay in the background. Starts no upload or download.
    ///
    /// Call it after opening the group, and whenever a message is deleted or the members change.
    pub async fn clean_up(&self) {
        let _guard = self.group.cleaning.lock().await;
        if let Err(error) = self.try_clean_up().await {
            tracing::debug!(%error, "transfers weren't cleaned up");
        }
        self.group.start_making_room();
        self.group.start_requests();
    }

    async fn try_clean_up(&self) -> Result<(), TransferError> {
        self.group.check_open()?;
        // These two write to the database. If the disk is full, files must be deleted all the same.
        let refused = self.refuse_closed_requests().await;
        let withdrawn = self.withdraw_leftover_requests().await;
        self.remove_obsolete().await.and(refused).and(withdrawn)
    }

    async fn remove_obsolete(&self) -> Result<(), TransferError> {
        let due = self.group.store(Store::cleanups_due).await?;
        let mut outcome = Ok(());
        if due.removals > 0 {
            outcome = self.follow_removals(due.removals).await;
        }
        if due.removals > 0 || due.has_deletions {
            // Notify the relay now, because the next step waits for any send in progress.
            self.group.start_requests();
        }
        if due.has_deletions {
            outcome = self.remove_deleted().await.and(outcome);
        }
        // A send in progress has requested a sweep in case it is interrupted.
        if due.sweeps > 0
            && let Ok(_creating) = self.group.creating.try_lock()
        {
            outcome = self.sweep_if_due().await.and(outcome);
        }
        self.erase_from_histories().await.and(outcome)
    }

    async fn erase_from_histories(&self) -> Result<(), TransferError> {
        for history in self.history_offers().await? {
            if history.is_own {
                self.load(history.position).await?.erase_deleted().await?;
            }
        }
        Ok(())
    }

    async fn follow_removals(&self, count: u64) -> Result<(), TransferError> {
        self.end_removed().await?;
        let finish = move |store: &Store| store.finish_removals(count);
        self.group.store_deferred(finish).await
    }

    /// Removes the data of the offers that the store has noted as deleted.
    async fn remove_deleted(&self) -> Result<(), TransferError> {
        // Block new downloads and sends, because one could have a deleted offer's label.
        let _refreshing = self.group.refreshing.lock().await;
        let _creating = self.group.creating.lock().await;
        let (mut after, mut outcome) = (0, Ok(()));
        loop {
            let read = move |store: &Store| store.deleted_offers(after);
            let offers = self.group.store(read).await?;
            // A transfer that was read before its deletion would otherwise create files again.
            self.cache.invalidate_reads();
            let (mut labels, mut ids) = (Vec::new(), Vec::new());
            for offer in &offers {
                match self.remove_files_of(offer).await {
                    Ok(removed) => {
                        labels.extend(removed);
                        ids.push(offer.id);
                    }
                    Err(error) => outcome = Err(error),
                }
            }
            outcome = self.group.forget(labels, ids).await.and(outcome);
            match offers.last() {
                Some(last) if last.id > after => after = last.id,
                _ => return outcome,
            }
        }
    }

    /// Removes a deleted offer's files, unless its successor uses them. Returns their labels.
    async fn remove_files_of(&self, offer: &DeletedOffer) -> Result<Vec<String>, TransferError> {
        let successor = offer.successor;
        let read = move |store: &Store| successor.map_or(Ok(None), |at| store.offer_row(at));
        let used = self.group.store(read).await?.as_ref().map(label_of);
        let mut labels = Vec::from(labels_of(&offer.author, &offer.app_id));
        labels.retain(|label| Some(label) != used.as_ref());
        match self.cache.get(offer.position) {
            Some(transfer) if Some(transfer.storage.label()) != used.as_deref() => {
                ignore_unknown(self.remove(transfer).await)?;
            }
            Some(_) => {}
            None => self.cache.forget_id(offer.position),
        }
        for label in &labels {
            self.group.remove_files(label.clone()).await?;
        }
        Ok(labels)
    }

    /// The caller holds the lock `creating`.
    async fn sweep_if_due(&self) -> Result<(), TransferError> {
        let due = self.group.store(Store::cleanups_due).await?.sweeps;
        if due > 0 {
            self.sweep().await?;
            let finish = move |store: &Store| store.finish_sweeps(due);
            self.group.store_deferred(finish).await?;
        }
        Ok(())
    }

    /// Removes all files and records that belong to no offer. The caller holds the lock `creating`.
    async fn sweep(&self) -> Result<(), TransferError> {
        // List them before the offers, so that those of an offer that arrives meanwhile are spared.
        let folder = self.group.folder.clone();
        let mut orphans = blocking(move || storage::labels(&folder)).await;
        orphans.extend(self.group.store(Store::transfer_labels).await?);
        for row in self.rows_from(0).await? {
            orphans.remove(&label_of(&row));
        }
        let (mut removed, mut outcome) = (Vec::new(), Ok(()));
        for label in orphans {
            match self.group.remove_files(label.clone()).await {
                Ok(()) => removed.push(label),
                Err(error) => outcome = Err(error),
            }
        }
        self.group.forget(removed, Vec::new()).await.and(outcome)
    }
}

impl Group {
    /// Removes the files of the transfer called `label`, in the profile and in its partial folder.
    async fn remove_files(&self, label: String) -> Result<(), TransferError> {
        let (folder, saved_label) = (self.folder.clone(), label.clone());
        blocking(move || storage::remove_files(&folder, &label)).await?;
        let partial = self.store(move |store| store.partial_save(&saved_label));
        let Some((folder, partial_label)) = partial.await? else {
            return Ok(());
        };
        // Each attempt on a drive that hangs would leave another thread waiting.
        if drive_call::silence(&partial_label) >= DRIVE_TIMEOUT {
            return Err(TransferError::Destination(ErrorKind::TimedOut));
        }
        let discarded = blocking(move || save_drive::discard(Path::new(&folder), &partial_label));
        discarded.await.map_err(TransferError::destination)
    }

    /// Deletes the records of the transfers called `labels`, whose files have been removed, and the
    /// notes of the deleted offers `ids`.
    async fn forget(&self, labels: Vec<String>, ids: Vec<i64>) -> Result<(), TransferError> {
        if labels.is_empty() && ids.is_empty() {
            return Ok(());
        }
        // A power failure must not bring back files that nothing refers to any more.
        let folder = self.folder.clone();
        blocking(move || storage::sync_removals(&folder)).await?;
        self.store_deferred(move |store| store.forget_transfers(&labels, &ids))
            .await
    }
}

impl Transfer {
    /// Reloads whether the offer is passed on or cancelled, and whether its author is still a
    /// member. Fails with [`TransferError::Unknown`] if the offer has been deleted or replaced.
    pub(super) async fn check_current(&self) -> Result<(), TransferError> {
        let position = self.position;
        let read = move |store: &Store| store.offer_row(position);
        let row = self.group.store(read).await?;
        let row = row.filter(|row| label_of(row) == self.storage.label());
        let row = row.ok_or(TransferError::Unknown)?;
        let mut live = self.live();
        (live.is_passed_on, live.departure) = (row.is_passed_on, row.departure);
        live.is_cancelled = row.is_cancelled;
        Ok(())
    }

    /// Stores the location of the partial folder, so that it can be removed after the message is
    /// deleted. Storing the record does that too, but one from an earlier release may lack it.
    pub(super) async fn register_partial_folder(
        &self,
        destination: &Destination,
    ) -> Result<(), TransferError> {
        let (label, partial_label) = (self.storage.label().to_owned(), self.record().partial_label);
        let folder = destination.folder.to_string_lossy().into_owned();
        let note = move |store: &Store| store.set_partial_save(&label, &folder, &partial_label);
        self.group.store(note).await
    }
}
