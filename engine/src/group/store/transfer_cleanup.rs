//! The state that `transfer::cleanup` needs to delete the files of deleted messages.

use rusqlite::params;

use super::Store;
use crate::core::error::StorageFault;
use crate::db::{Queries as _, integer};

impl Store {
    /// How many changes, such as deleted offers, await a transfer cleanup. SQL triggers count them.
    pub(crate) fn cleanups_due(&self) -> Result<u64, StorageFault> {
        self.connection.value("SELECT cleanups_due FROM device", [])
    }

    /// Records that a cleanup has handled `count` changes.
    pub(crate) fn finish_cleanups(&self, count: u64) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET cleanups_due = max(cleanups_due - ?1, 0)";
        self.connection.write(sql, [integer(count)])
    }

    /// A number that grows whenever a message is deleted.
    pub(crate) fn deletion_count(&self) -> Result<u64, StorageFault> {
        self.connection.value("SELECT count(*) FROM deleted", [])
    }

    /// Whether the history holds an author's message with this id in its body.
    pub(crate) fn has_message(&self, author: &str, app_id: &[u8]) -> Result<bool, StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM message WHERE author = ?1 AND app_id = ?2)";
        self.connection.value(sql, params![author, app_id])
    }

    /// Records where the transfer called `label` is being saved.
    pub(crate) fn set_partial_save(
        &self,
        label: &str,
        folder: &str,
        partial_label: &str,
    ) -> Result<(), StorageFault> {
        self.connection.write(
            "INSERT INTO partial_save (label, folder, partial_label) VALUES (?1, ?2, ?3)
             ON CONFLICT DO UPDATE SET folder = ?2, partial_label = ?3 WHERE partial_label <> ?3",
            [label, folder, partial_label],
        )
    }

    /// Returns `(label, folder, partial_label)` for each row of [`Self::set_partial_save`].
    pub(crate) fn partial_saves(&self) -> Result<Vec<(String, String, String)>, StorageFault> {
        self.connection
            .tuples("SELECT label, folder, partial_label FROM partial_save")
    }

    pub(crate) fn remove_partial_save(&self, label: &str) -> Result<(), StorageFault> {
        self.connection
            .write("DELETE FROM partial_save WHERE label = ?1", [label])
    }
}
