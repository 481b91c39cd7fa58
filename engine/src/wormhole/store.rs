//! The store of the lasting wormholes of a profile: one encrypted database beside the others.
//!
//! Owns its schema, its versions and every SQL statement. Decides nothing: what is written
//! follows from the core's [`WormholeChange`]s. The file is one as [`crate::store::encrypted`]
//! makes it, under a key of its own ([`crate::keys::KeyItemName::wormholes`]); the seeds stand
//! in it (amendment 11), so that seed, counters and messages can't come apart.
//!
//! Invariants:
//! - [`WormholeStore::apply`] writes all changes of a step in one transaction or none;
//! - a store of a newer version is refused and not one byte of it changes;
//! - a wrong key and a damaged file are a fault, never a reset;
//! - of a wormhole that is over, nothing is left but what arrived and wasn't handled.

mod apply;
mod read;
mod schema;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};

use rusqlite::Connection;
use rusqlite::config::DbConfig;

pub(super) use self::apply::{Batch, Of};
pub(super) use self::read::{Amount, WormholeRecord};
use crate::core::error::StorageFault;
use crate::store::encrypted::{configure, connect, make_file, set_config};
use crate::store::{OpenFault, Store, fault};

#[cfg(doc)]
use crate::core::wormhole::WormholeChange;

/// The name of the database in the directory of the profile.
const FILE: &str = "wormholes.db";

/// Where the database of the wormholes is.
pub(super) fn path(directory: &Path) -> PathBuf {
    directory.join(FILE)
}

/// The open store.
pub(super) struct WormholeStore {
    connection: Connection,
}

impl WormholeStore {
    /// Opens the store at `path`, or makes it.
    pub(super) fn open(path: &Path, key: &[u8; 32]) -> Result<Self, OpenFault> {
        make_file(path)?;
        let mut connection = connect(path, key)?;
        let found = schema::version(&connection)?;
        let leave_log = DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;
        set_config(&connection, leave_log, false)?;
        configure(&connection).map_err(fault)?;
        schema::migrate(&mut connection, found)?;
        Ok(Self { connection })
    }

    /// Moves the log into the file, which is overwritten where rows were deleted, and leaves
    /// the log empty: nothing of a seed that is gone stays behind. If that fails now, closing
    /// does it.
    pub(super) fn truncate_log(&self) {
        let checkpoint = "PRAGMA wal_checkpoint(TRUNCATE)";
        let done = self.connection.query_row(checkpoint, [], |_| Ok(()));
        if let Err(error) = done {
            let fault = fault(error);
            tracing::debug!(%fault, "the log of the wormholes stays for now");
        }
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
        // Pages that are free already could still be used.
        self.connection.execute_batch("VACUUM").unwrap();
        let pages: i64 = self
            .connection
            .pragma_query_value(None, "page_count", |row| row.get(0))
            .unwrap();
        let limit = if is_full { pages } else { i64::from(u32::MAX) };
        self.connection
            .pragma_update(None, "max_page_count", limit)
            .unwrap();
    }
}
