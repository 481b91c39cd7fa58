//! Brings the transfers in line with the store after messages or members have gone.
//!
//! The store counts those changes in the transaction that makes them. So no crash loses one, and
//! finding that there is nothing to do is cheap enough for every command.

use std::collections::BTreeSet;

use super::handle::Transfer;
use super::{
    Destination, TransferError, Transfers, blocking, folder, label_of, storage, unless_gone,
};
use crate::os::mutex::lock;

impl Transfers {
    /// Removes what is left of deleted messages, ends the transfers from and to removed members,
    /// and starts to tell the relay. It begins no upload or download.
    ///
    /// Call it after opening the group, and whenever a message is deleted or the members change.
    pub async fn clean_up(&self) {
        let _only = self.group.cleaning.lock().await;
        if let Err(error) = self.try_clean_up().await {
            tracing::debug!(%error, "transfers weren't cleaned up");
        }
        self.group.start_requests();
    }

    async fn try_clean_up(&self) -> Result<(), TransferError> {
        self.group.check_open()?;
        let actor = self.group.engine.actor();
        let due = actor.query(|store, _| store.cleanups_due()).await?;
        if due > 0 {
            let ended = self.end_removed().await;
            // The relay needn't wait for the next step, which a running send holds up.
            self.group.start_requests();
            self.try_delete_orphans().await.and(ended)?;
            actor
                .change_store(move |store| store.finish_cleanups(due))
                .await?;
        }
        for history in self.history_offers().await? {
            if history.is_own {
                self.load(history.position).await?.erase_deleted().await?;
            }
        }
        Ok(())
    }

    /// Does what [`Self::delete`] does for all transfers whose messages are gone. What can't be
    /// removed now is removed by the next [`Self::clean_up`].
    pub async fn delete_orphans(&self) {
        drop(self.try_delete_orphans().await);
    }

    async fn try_delete_orphans(&self) -> Result<(), TransferError> {
        // Neither a download nor a send begins meanwhile, whose files would look like orphans.
        let _refreshing = self.group.refreshing.lock().await;
        let _creating = self.group.creating.lock().await;
        let (loaded, actor) = (lock(&self.loaded).clone(), self.group.engine.actor());
        let saves = actor.query(|store, _| store.partial_saves()).await?;
        let rows = self.rows_from(0).await?;
        let labels: BTreeSet<String> = rows.iter().map(label_of).collect();
        let is_there = |at: &u64| rows.binary_search_by_key(at, |row| row.position).is_ok();
        lock(&self.unloaded).retain(|position, _| is_there(position));
        let mut outcome = Ok(());
        for transfer in loaded.into_values() {
            if !labels.contains(transfer.storage.label()) {
                outcome = outcome.and(unless_gone(self.remove(transfer).await));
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
        let destination = Destination {
            folder: folder.into(),
            name: None,
            replace: false,
        };
        // A folder that can't be written now is tried again after the next deletion.
        if blocking(move || folder::discard(&destination, &partial_label))
            .await
            .is_ok()
        {
            let actor = self.group.engine.actor();
            actor
                .change_store(move |store| store.remove_partial_save(&label))
                .await?;
        }
        Ok(())
    }
}

impl Transfer {
    /// Reads again who stands behind its offer. Fails with [`TransferError::Unknown`] if that has
    /// been deleted or replaced.
    pub(super) async fn check_current(&self) -> Result<(), TransferError> {
        let (actor, position) = (self.group.engine.actor(), self.position);
        let row = actor
            .query(move |store, _| store.offer_row(position))
            .await?;
        let row = row.filter(|row| label_of(row) == self.storage.label());
        let row = row.ok_or(TransferError::Unknown)?;
        let mut live = self.live();
        (live.is_passed_on, live.departure) = (row.is_passed_on, row.departure);
        Ok(())
    }

    /// Records the partial folder in the store, since the record can't be read without the offer.
    pub(super) async fn note_save(&self, destination: &Destination) -> Result<(), TransferError> {
        let (label, partial_label) = (self.storage.label().to_owned(), self.record().partial_label);
        let folder = destination.folder.to_string_lossy().into_owned();
        let actor = self.group.engine.actor();
        let noted = actor
            .change_store(move |store| store.set_partial_save(&label, &folder, &partial_label));
        Ok(noted.await?)
    }
}
