//! Store Reset: empties a store that is too old for this version to read.
//!
//! A reset happens only after the file has opened under its key and shown a version below the
//! oldest supported one. Everything is deleted, including the message history, which can't be read
//! any more. The device gets a new identity, which must be in the key store before the reset.

use std::path::Path;

use rusqlite::Connection;

use super::{Store, configure, connect, issues, schema};
use crate::core::error::StorageFault;
use crate::core::group::issue::DeliveryIssue;
use crate::db::encrypted::is_outdated;
use crate::db::{OpenFault, Queries, begin, fault};
use crate::keys::IdentityId;

impl Store {
    /// Drops and recreates all tables in one transaction, with `fresh` as the identity, and adds a
    /// `StoreReset` issue to inform the user. Fails unless the store's version is below `floor`.
    pub(crate) fn reset(
        floor: u32,
        path: &Path,
        key: &[u8; 32],
        fresh: &IdentityId,
        now_ms: u64,
    ) -> Result<(), OpenFault> {
        let mut connection = connect(path, key)?;
        let found = schema::version(&connection)?;
        if !is_outdated(found, floor) {
            return Err(StorageFault::Unavailable.into());
        }
        tracing::warn!(found, floor, "a store is too old and starts afresh");
        configure(&connection).map_err(fault)?;
        connection
            .pragma_update(None, "foreign_keys", "OFF")
            .map_err(fault)?;
        let transaction = begin(&mut connection)?;
        while let Some(table) = next_table(&transaction)? {
            transaction
                .execute_batch(&format!("DROP TABLE \"{}\"", table.replace('"', "\"\"")))
                .map_err(fault)?;
        }
        schema::make(&transaction, fresh)?;
        // The old data is unreadable, so assume that the device has been in a group.
        transaction.write("UPDATE device SET was_member = 1", [])?;
        issues::add(&transaction, now_ms, &DeliveryIssue::StoreReset)?;
        transaction.commit().map_err(fault)?;
        Ok(())
    }
}

/// Returns the next table to drop. Virtual tables come first, because they own shadow tables.
fn next_table(connection: &Connection) -> Result<Option<String>, StorageFault> {
    connection.optional(
        "SELECT name FROM pragma_table_list
             WHERE schema = 'main' AND type IN ('table', 'virtual')
                 AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'
             ORDER BY type = 'virtual' DESC LIMIT 1",
        [],
    )
}
