//! The encrypted database of a profile's links: its schema, migrations and SQL statements.
//!
//! It stores the core's [`LinkChange`]s, the names that the user gives to devices, and the
//! application's data for each link. The file is created by [`crate::db::encrypted`] under its own
//! key ([`crate::keys::KeyItemName::links`]).
//!
//! Invariants:
//! - [`LinkStore::apply`] writes all changes of a step in one transaction.
//! - A database from a newer version is refused and left unmodified.
//! - A wrong key or a damaged file is an error, and never resets the database.
//! - A replaced key stays in neither the file nor its WAL.
//! - An ended link leaves only its unhandled messages and the task of erasing its mailbox.

mod apply;
mod read;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

use rusqlite::Connection;

use crate::core::error::StorageFault;
use crate::core::link::LinkName;
use crate::db::{OpenFault, Queries as _, encrypted, integer};
use crate::profile::LINKS_DATABASE;

pub(super) use self::apply::{EndRecord, Of};
pub(super) use self::read::LinkRecord;

/// Script *n* leads from version *n* to *n* + 1.
const MIGRATIONS: [&str; 4] = [
    include_str!("store/schema_1.sql"),
    include_str!("store/schema_2.sql"),
    include_str!("store/schema_3.sql"),
    include_str!("store/schema_4.sql"),
];

/// Where the database of the links is.
pub(super) fn path(directory: &Path) -> PathBuf {
    directory.join(LINKS_DATABASE)
}

/// The open store.
pub(super) struct LinkStore {
    connection: Connection,
}

impl LinkStore {
    /// Opens the store at `path`, or makes it.
    pub(super) fn open(path: &Path, key: &[u8; 32]) -> Result<Self, OpenFault> {
        let connection = encrypted::open_migrated(path, key, &MIGRATIONS)?;
        let has_chains: bool = connection.value("SELECT EXISTS (SELECT 1 FROM chains)", [])?;
        let store = Self { connection };
        if has_chains {
            // The last process may have ended between replacing a key and erasing its traces.
            store.connection.erase_traces();
        }
        Ok(store)
    }

    /// Adds a link that has ended, and so has no keys.
    pub(super) fn add_ended(
        &self,
        name: &LinkName,
        peer_name: &str,
        now_ms: u64,
    ) -> Result<(), StorageFault> {
        let sql = "INSERT INTO link (name, role, peer_name, platform, made_at_ms)
                   VALUES (?1, ?2, ?3, '', ?4)";
        let values = (name.as_str(), read::ROLE_A, peer_name, integer(now_ms));
        self.connection.write(sql, values)
    }

    /// Erases the traces of deleted rows from the file and its WAL.
    pub(super) fn vacuum(&self) -> Result<(), StorageFault> {
        self.connection.vacuum()
    }
}

#[cfg(test)]
impl LinkStore {
    /// Plays a full disk: the file may not grow. `false` ends it.
    pub(super) fn fill_disk(&self, is_full: bool) {
        encrypted::fill_disk(&self.connection, is_full);
    }
}
