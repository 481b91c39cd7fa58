//! Cleans up transfers after messages are deleted or members are removed.
//!
//! The store increments a counter in the same transaction as each such change. A crash therefore
//! never loses a cleanup, and checking the counter is cheap enough for every command.

use std::collections::BTreeSet;
use std::path::Path;

use super::handle::Transfer;
use super::{
    Destination, TransferError, Transfers, blocking, ignore_unknown, label_of, save_drive, storage,
};
use crate::group::store::Store;
use crate::os::mutex::lock;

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
        if due > 0 {
            let ended = self.end_removed().await;
            // Notify the relay now, because the next step waits for any send in progress.
            self.group.start_requests();
            self.try_delete_orphans().await.and(ended)?;
            let finished = self.group.store(move |store| store.finish_cleanups(due));
            finished.await?;
        }
        for history in self.history_offers().await? {
            if history.is_own {
                self.load(history.position).await?.erase_deleted().await?;
            }
        }
        Ok(())
    }

    /// Applies [`Self::delete`] to every transfer whose message has been deleted. Anything that
    /// can't be removed now is left for the next [`Self::clean_up`].
    pub async fn delete_orphans(&self) {
        drop(self.try_delete_orphans().await);
    }

    async fn try_delete_orphans(&self) -> Result<(), TransferError> {
        // Block new downloads and sends, because their files would be mistaken for orphans.
        let _refreshing = self.group.refreshing.lock().await;
        let _creating = self.group.creating.lock().await;
        let loaded = lock(&self.loaded).clone();
        let saves = self.group.store(Store::partial_saves).await?;
        let rows = self.rows_from(0).await?;
        let labels: BTreeSet<String> = rows.iter().map(label_of).collect();
        let is_there = |at: &u64| rows.binary_search_by_key(at, |row| row.position).is_ok();
        lock(&self.unloaded).retain(|position, _| is_there(position));
        let mut outcome = Ok(());
        for transfer in loaded.into_values() {
            if !labels.contains(transfer.storage.label()) {
                outcome = outcome.and(ignore_unknown(self.remove(transfer).await));
            }
        }
        for (label, folder, partial_label) in saves {
            if !labels.contains(&label) {
                outcome = outcome.and(self.discard_save(label, folder, partial_label).await);
            }
        }
        let folder = self.group.folder.clone();
        blocking(move || storage::remove_orphans(&folder, &labels)).await;
        outcome
    }

    async fn discard_save(
        &self,
        label: String,
        folder: String,
        partial_label: String,
    ) -> Result<(), TransferError> {
        // If the partial folder can't be removed, its row stays and the next cleanup tries again.
        let discarded = blocking(move || save_drive::discard(Path::new(&folder), &partial_label));
        if discarded.await.is_ok() {
            let remove = move |store: &Store| store.remove_partial_save(&label);
            self.group.store(remove).await?;
        }
        Ok(())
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

    /// Stores the location of the partial folder in the database, so that it can be removed after
    /// the message is deleted. The transfer's own record can't be decrypted without the offer.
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
