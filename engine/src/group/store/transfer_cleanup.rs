//! The state that `transfer::cleanup` needs to delete the files of deleted messages.

use rusqlite::{Connection, params};
use sealpost_protocol::key::MemberId;

use super::Store;
use super::history::member;
use super::offers::IS_OFFER;
use crate::core::error::StorageFault;
use crate::core::group::message::AppMessageId;
use crate::db::{Queries as _, fault, integer};

/// How many deleted offers are cleaned up in one step.
const DELETED_AT_ONCE: i64 = 256;

/// What the transfers have yet to follow.
#[derive(Clone, Copy)]
pub(crate) struct CleanupsDue {
    /// How many members were removed, counting the end of this device's own membership.
    pub(crate) removals: u64,
    /// How many events may have left files that belong to no offer.
    pub(crate) sweeps: u64,
    /// Whether an offer was deleted, replaced or has expired.
    pub(crate) has_deletions: bool,
}

/// An offer that was deleted, replaced or has expired.
pub(crate) struct DeletedOffer {
    /// Its row in the table `deleted_offer`; 0 if the expired message is still stored.
    pub(crate) id: i64,
    pub(crate) position: u64,
    pub(crate) author: MemberId,
    pub(crate) app_id: AppMessageId,
    /// The position of the message that has the same author and id now, if there is one.
    pub(crate) successor: Option<u64>,
}

/// Notes that another body has replaced the offer at `position`. Triggers note the deleted ones.
pub(super) fn note_replaced(connection: &Connection, position: i64) -> Result<(), StorageFault> {
    let sql = "INSERT INTO deleted_offer (position, author, app_id)
               SELECT position, author, app_id FROM message WHERE position = ?1";
    connection.write(sql, [position])
}

/// Like [`Store::request_sweep`], for a caller that is inside a transaction.
pub(super) fn request_sweep(connection: &Connection) -> Result<(), StorageFault> {
    connection.write("UPDATE device SET sweeps_due = sweeps_due + 1", [])
}

/// Selects the offers that have expired by `?1`. They stay in the store while the disk is full, and
/// removing their files makes room.
fn expired_offers() -> String {
    format!(
        "SELECT 0, position, author, app_id FROM message INDEXED BY message_expiring
         WHERE expires_at_ms <= ?1 AND {IS_OFFER} AND app_id IS NOT NULL"
    )
}

impl Store {
    pub(crate) fn cleanups_due(&self) -> Result<CleanupsDue, StorageFault> {
        let sql = format!(
            "SELECT cleanups_due, sweeps_due, EXISTS (SELECT 1 FROM deleted_offer) OR EXISTS ({})
             FROM device",
            expired_offers()
        );
        let (removals, sweeps, has_deletions) =
            self.connection.tuple(&sql, [integer(self.time())])?;
        Ok(CleanupsDue {
            removals,
            sweeps,
            has_deletions,
        })
    }

    /// Records that the transfers have followed `count` of [`CleanupsDue::removals`].
    pub(crate) fn finish_removals(&self, count: u64) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET cleanups_due = max(cleanups_due - ?1, 0)";
        self.connection.write(sql, [integer(count)])
    }

    /// Requests a search for files that belong to no offer.
    pub(crate) fn request_sweep(&self) -> Result<(), StorageFault> {
        request_sweep(&self.connection)
    }

    /// Takes back `count` calls of [`Self::request_sweep`].
    pub(crate) fn finish_sweeps(&self, count: u64) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET sweeps_due = max(sweeps_due - ?1, 0)";
        self.connection.write(sql, [integer(count)])
    }

    /// Returns the next deleted offers after the one with the id `after`. Once there are none,
    /// returns the expired ones.
    pub(crate) fn deleted_offers(&self, after: i64) -> Result<Vec<DeletedOffer>, StorageFault> {
        let read = |(id, position, author, app_id): (_, _, String, AppMessageId)| {
            let sql = "SELECT position FROM message WHERE author = ?1 AND app_id = ?2";
            Ok(DeletedOffer {
                id,
                position,
                successor: self.connection.optional(sql, params![author, app_id])?,
                author: member(author)?,
                app_id,
            })
        };
        let sql = "SELECT id, position, author, app_id FROM deleted_offer
                   WHERE id > ?1 ORDER BY id LIMIT ?2";
        let deleted = self.connection.rows(sql, [after, DELETED_AT_ONCE], read)?;
        if !deleted.is_empty() {
            return Ok(deleted);
        }
        self.connection
            .rows(&expired_offers(), [integer(self.time())], read)
    }

    /// Deletes the rows of the transfers called `labels`, and the notes of the deleted offers `ids`.
    pub(crate) fn forget_transfers(
        &self,
        labels: &[String],
        ids: &[i64],
    ) -> Result<(), StorageFault> {
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        for label in labels {
            self.remove_transfer_records(label)?;
            transaction.write("DELETE FROM partial_save WHERE label = ?1", [label])?;
        }
        for id in ids {
            transaction.write("DELETE FROM deleted_offer WHERE id = ?1", [id])?;
        }
        transaction.commit().map_err(fault)
    }

    /// Returns the label of every transfer that has a record or a partial folder.
    pub(crate) fn transfer_labels(&self) -> Result<Vec<String>, StorageFault> {
        let sql = "SELECT label FROM transfer_record UNION SELECT label FROM partial_save";
        self.connection.column(sql, [])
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

    /// Returns the `folder` and `partial_label` from the last [`Self::set_partial_save`].
    pub(crate) fn partial_save(
        &self,
        label: &str,
    ) -> Result<Option<(String, String)>, StorageFault> {
        let sql = "SELECT folder, partial_label FROM partial_save WHERE label = ?1";
        self.connection.optional_tuple(sql, [label])
    }
}
