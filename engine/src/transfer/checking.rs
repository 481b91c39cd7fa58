//! Finds the profile's copies that are damaged, and sets them aside.

use std::path::PathBuf;

use super::handle::Transfer;
use super::{TransferError, Transfers, blocking};
use crate::core::transfer::Failure;
use crate::db;

impl Transfers {
    /// Verifies every complete copy, and returns the position and the file of each damaged one.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn damaged_copies(&self) -> Result<Vec<(u64, PathBuf)>, TransferError> {
        let mut damaged = Vec::new();
        for row in self
            .rows_from(0)
            .await?
            .iter()
            .filter(|row| !row.is_history)
        {
            let transfer = match self.group.read_stored(row.position).await {
                Err(TransferError::Unknown) => continue,
                transfer => transfer?,
            };
            let file = blocking(move || transfer.storage.damaged_chunks(&transfer.offer.access));
            damaged.extend(file.await.map(|file| (row.position, file)));
        }
        Ok(damaged)
    }

    /// Renames a damaged copy. The files are then read from where they were saved or sent, or
    /// downloaded again.
    ///
    /// # Errors
    ///
    /// As [`Self::fetch`].
    pub async fn set_copy_aside(&self, position: u64) -> Result<(), TransferError> {
        let set_aside = |transfer: &Transfer| {
            let Some(file) = transfer.storage.damaged_chunks(&transfer.offer.access) else {
                return Ok(());
            };
            db::file::retire(&file).map_err(|_| Failure::Storage)?;
            transfer.remove_chunks()?;
            transfer.update(|record| record.plan.handle_copy_removed())
        };
        self.change(position, set_aside).await
    }
}
