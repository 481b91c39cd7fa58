//! The encrypted database of a profile's lasting wormholes: its schema, migrations and SQL.
//!
//! It stores the core's [`WormholeChange`]s. The file is created by [`crate::db::encrypted`] under
//! its own key ([`crate::keys::KeyItemName::wormholes`]). The wormholes' seeds are stored here and
//! not in the key store, so that seed, counters and messages stay consistent.
//!
//! Invariants:
//! - [`WormholeStore::apply`] writes all changes of a step in one transaction.
//! - A database from a newer version is refused and left unmodified.
//! - A wrong key or a damaged file is an error, and never resets the database.
//! - An ended wormhole leaves only its unhandled messages.

mod apply;
mod read;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

use rusqlite::Connection;

pub(super) use self::apply::{Batch, Of};
pub(super) use self::read::{Amount, WormholeRecord};
use crate::db::{OpenFault, encrypted};

#[cfg(doc)]
use crate::core::wormhole::WormholeChange;

/// Script *n* leads from version *n* to *n* + 1.
const MIGRATIONS: [&str; 1] = [include_str!("store/schema_1.sql")];

/// Where the database of the wormholes is.
pub(super) fn path(directory: &Path) -> PathBuf {
    directory.join(crate::profile::WORMHOLES_DATABASE)
}

/// The open store.
pub(super) struct WormholeStore {
    connection: Connection,
}

impl WormholeStore {
    /// Opens the store at `path`, or makes it.
    pub(super) fn open(path: &Path, key: &[u8; 32]) -> Result<Self, OpenFault> {
        let connection = encrypted::open_migrated(path, key, &MIGRATIONS)?;
        Ok(Self { connection })
    }
}

#[cfg(test)]
impl WormholeStore {
    /// Plays a file of which a part can't be read. `false` ends it.
    pub(super) fn hide_arrived(&self, is_hidden: bool) {
        let (from, to) = if is_hidden {
            ("arrived", "hidden")
        } else {
            ("hidden", "arrived")
        };
        let sql = format!("ALTER TABLE {from} RENAME TO {to}");
        self.connection.execute_batch(&sql).unwrap();
    }

    /// Plays a full disk: the file may not grow. `false` ends it.
    pub(super) fn fill_disk(&self, is_full: bool) {
        encrypted::fill_disk(&self.connection, is_full);
    }
}
