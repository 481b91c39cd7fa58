//! Wipes the state of a group that has ended, without one huge transaction.
//!
//! Deleting a full outbox at once would grow the WAL to the size of the outbox. So the wipe only
//! renames the outbox tables, and marks all pending deliveries as withdrawn by setting one
//! position, `withdrawn_to`. That is fast and atomic. Idle maintenance then deletes the renamed
//! tables and updates the deliveries in batches, resuming after a restart.

use rusqlite::{Transaction, params};

use super::offers::IS_OFFER;
use super::{Store, erasure, membership};
use crate::core::error::StorageFault;
use crate::core::group::message::DeliveryState;
use crate::db::{Queries as _, fault};

/// How many rows one step removes or changes. A body has up to 60 KiB.
const MESSAGES_AT_ONCE: i64 = 200;
const DELIVERIES_AT_ONCE: i64 = 2_000;

/// Separates a renamed outbox table's original name from its random suffix.
const ASIDE: &str = "_aside_";

/// Ends the group on this device. The message history and its tombstones are kept.
pub(super) fn wipe(transaction: &Transaction<'_>) -> Result<(), StorageFault> {
    // Content keys don't wait for idle maintenance, as far as one batch reaches.
    let offers = format!(
        "DELETE FROM outbox_message WHERE {IS_OFFER} AND sequence IN
             (SELECT sequence FROM outbox_message ORDER BY sequence DESC LIMIT ?1)"
    );
    transaction.write(&offers, [MESSAGES_AT_ONCE])?;
    erasure::request_vacuum(transaction)?;
    set_outbox_aside(transaction)?;
    transaction.execute_batch(
        "DELETE FROM draft;
         DELETE FROM device_info;
         DELETE FROM pin;
         DELETE FROM peer;
         DELETE FROM prekeys;
         DELETE FROM repair_state;
         DELETE FROM outbox_marks;
         DELETE FROM counted;
         DELETE FROM passed_to;
         DELETE FROM missed_action;
         DELETE FROM early_action;
         DELETE FROM history_offer;
         DELETE FROM sent_file_request;
         DELETE FROM received_file_request;
         UPDATE device SET lifetime_s = NULL, timer_version = 0, history_from = NULL;
         DELETE FROM sent;
         DELETE FROM pending_join;
         DELETE FROM buffered_manifest;
         DELETE FROM handled;
         DELETE FROM held_blob;
         UPDATE device SET wants_leave = 0, seen_ms = NULL, last_sequence = 0, label_version = 0, label_is_mine = 0,
             withdrawn_to = (SELECT coalesce(max(position), 0) FROM message);",
    ).map_err(fault)?;
    super::relay_list::clear(transaction)?;
    membership::wipe(transaction)
}

/// Renames the outbox tables for later deletion, and creates empty ones in their place.
fn set_outbox_aside(transaction: &Transaction<'_>) -> Result<(), StorageFault> {
    if transaction.value("SELECT NOT EXISTS (SELECT 1 FROM outbox_message)", [])? {
        return Ok(());
    }
    let mark: String = transaction.value("SELECT lower(hex(randomblob(8)))", [])?;
    // Rename both tables before creating either, because SQLite rewrites foreign keys on a rename.
    let tables = ["outbox_entry", "outbox_message"];
    let mut made: Vec<String> = Vec::new();
    for table in tables {
        let sql = "SELECT sql FROM sqlite_master WHERE type = 'table' AND name = ?1";
        made.push(transaction.value(sql, [table])?);
    }
    for table in tables {
        let sql = format!("ALTER TABLE {table} RENAME TO {table}{ASIDE}{mark}");
        transaction.execute_batch(&sql).map_err(fault)?;
    }
    for sql in made.iter().rev() {
        transaction.execute_batch(sql).map_err(fault)?;
    }
    Ok(())
}

impl Store {
    /// Deletes one batch from the outboxes that wipes have renamed, and returns `true` if none is
    /// left. If one outbox can't be cleared, the next one is tried.
    pub(super) fn clear_step(&self) -> Result<bool, StorageFault> {
        self.checkpoint_if_due();
        let mut failed = None;
        for messages in self.outboxes_aside()? {
            match self.clear_outbox(&messages) {
                Ok(()) => return Ok(false),
                Err(fault) => failed = Some(fault),
            }
        }
        failed.map_or(Ok(true), Err)
    }

    fn outboxes_aside(&self) -> Result<Vec<String>, StorageFault> {
        let sql = "SELECT name FROM sqlite_master
             WHERE type = 'table' AND name GLOB 'outbox_message_aside_*' ORDER BY name";
        self.connection.column(sql, [])
    }

    /// Deletes one batch of messages, which cascades to their entries. Drops the tables once empty.
    fn clear_outbox(&self, messages: &str) -> Result<(), StorageFault> {
        let sql = format!(
            "DELETE FROM {messages} WHERE sequence IN
                 (SELECT sequence FROM {messages} LIMIT {MESSAGES_AT_ONCE})"
        );
        let removed = self.connection.run(&sql, [])?;
        if removed > 0 {
            return Ok(());
        }
        let entries = messages.replacen("outbox_message", "outbox_entry", 1);
        // Drop both tables atomically. An earlier release didn't, so one may already be missing.
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        transaction
            .execute_batch(&format!(
                "DROP TABLE IF EXISTS {entries}; DROP TABLE IF EXISTS {messages};"
            ))
            .map_err(fault)?;
        transaction.commit().map_err(fault)
    }

    /// Stores `Withdrawn` for one batch of the deliveries that a wipe cancelled. Reads already
    /// derive that state from `withdrawn_to`. Returns `true` if none is left.
    pub(super) fn withdraw_step(&self) -> Result<bool, StorageFault> {
        let sql = "SELECT withdrawn_to > 0 FROM device";
        let marked: bool = self.connection.value(sql, [])?;
        if !marked {
            return Ok(true);
        }
        let withdrawn = DeliveryState::Withdrawn.code();
        let sql = "UPDATE delivery SET state = ?1 WHERE (position, member) IN
                     (SELECT position, member FROM delivery
                      WHERE state = 'waiting' AND position <= (SELECT withdrawn_to FROM device)
                      LIMIT ?2)";
        let changed = self
            .connection
            .run(sql, params![withdrawn, DELIVERIES_AT_ONCE])?;
        if changed == 0 {
            let sql = "UPDATE device SET withdrawn_to = 0";
            self.connection.run(sql, [])?;
        }
        Ok(false)
    }
}

#[cfg(test)]
mod tests;
