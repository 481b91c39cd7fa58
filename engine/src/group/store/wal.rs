//! Idle maintenance, and how the store keeps its WAL small.
//!
//! No reader can block a checkpoint: the exclusive lock keeps other programs out, and the store's
//! own reads end before its next write. The WAL therefore stays near one checkpoint interval plus
//! the largest transaction. Large jobs are split into batches, both by the store (`wipe.rs`,
//! `search.rs`, `schema.rs`) and by the state machine when it withdraws or expires outbox entries
//! ([`crate::core::timing::COPIES_REMOVED_AT_ONCE_MAX`]).

use super::Store;
use crate::core::error::StorageFault;

impl Store {
    /// Runs one batch of idle maintenance, and returns `true` if no work is left. A job that fails
    /// doesn't block the others; its error is returned once they are done.
    pub(crate) fn tidy_step(&self) -> Result<bool, StorageFault> {
        let mut failed = None;
        for step in [
            Self::pass_step,
            Self::clear_step,
            Self::withdraw_step,
            Self::index_step,
        ] {
            match step(self) {
                Ok(true) => {}
                Ok(false) => return Ok(false),
                Err(fault) => failed = Some(fault),
            }
        }
        failed.map_or(Ok(true), Err)
    }

    /// Continues a pass that a full disk has interrupted or caused.
    fn pass_step(&self) -> Result<bool, StorageFault> {
        self.connection.pass_step()
    }

    /// Checkpoints if the WAL has grown long. SQLite doesn't, so every loop of commits calls this.
    pub(crate) fn checkpoint_if_due(&self) {
        self.connection.checkpoint_if_due();
    }

    /// Checkpoints and truncates the WAL. A failure is only logged.
    pub(crate) fn truncate_wal(&self) {
        self.connection.truncate_wal();
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::super::{configure, connect, schema};
    use super::*;
    use crate::core::group::group_name::GroupName;
    use crate::core::group::step::Change;
    use crate::keys::IdentityId;

    const KEY: [u8; 32] = [7; 32];
    const WAL_BYTES_MAX: u64 = 64 * 1_024 * 1_024;

    fn wal_bytes(database: &Path) -> u64 {
        let mut path = database.as_os_str().to_owned();
        path.push("-wal");
        fs::metadata(path).unwrap().len()
    }

    fn write(store: &mut Store, rows: u64) {
        let mut changes = Vec::new();
        for row in 0..rows {
            let text = format!("{row} ").repeat(500);
            let name = GroupName { version: row, text };
            let is_mine = true;
            changes.push(Change::GroupNamed { name, is_mine });
            store.apply(&changes, None).unwrap();
            changes.clear();
        }
    }

    #[test]
    fn wal_stays_small_despite_a_second_reader_and_can_be_truncated() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("group.db");
        let first = IdentityId::from_bytes([1; 16]);
        let mut store = Store::open(&path, &KEY, &first).unwrap();
        // This reader would block checkpoints if it could start a transaction.
        let reader = rusqlite::Connection::open(&path).unwrap();
        let key = super::super::key_text(&KEY);
        reader.key(None::<&str>, key.as_bytes(), false).unwrap();
        reader.busy_timeout(std::time::Duration::ZERO).unwrap();
        reader.execute_batch("BEGIN").unwrap();
        let read = reader.query_row("SELECT count(*) FROM device", [], |row| {
            row.get::<_, i64>(0)
        });
        assert!(read.is_err(), "the store is held alone");
        // Far more pages than a checkpoint interval has.
        write(&mut store, 3_000);
        let busy = wal_bytes(&path);
        assert!(busy > 0 && busy <= WAL_BYTES_MAX, "{busy}");
        store.truncate_wal();
        assert_eq!(wal_bytes(&path), 0);
        // Neither a read nor a change that matches no row writes to the WAL.
        store.unread().unwrap();
        let purge = Change::HandledPurged { before_ms: 1 };
        assert!(!store.apply(&[purge], None).unwrap().has_written);
        assert_eq!(wal_bytes(&path), 0);
    }

    #[test]
    #[ignore = "slow"]
    fn outbox_migration_runs_in_batches_and_resumes_after_a_crash() {
        const MESSAGES: u32 = 1_050;
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("group.db");
        let first = IdentityId::from_bytes([1; 16]);
        fs::write(&path, b"").unwrap();
        let mut old = connect(&path, &KEY).unwrap();
        // The outbox is about as large as the WAL limit. One transaction would write twice that.
        schema::fill_earlier_outbox(&mut old, &first, MESSAGES, 60_000);
        configure(&old).unwrap();
        schema::begin_migration(&mut old, &first);
        let mut largest = wal_bytes(&path);
        for _ in 0..5 {
            assert!(!schema::move_outbox(&mut old).unwrap());
            largest = largest.max(wal_bytes(&path));
        }
        drop(old);
        let store = Store::open(&path, &KEY, &first).unwrap();
        largest = largest.max(wal_bytes(&path));
        assert!(largest <= WAL_BYTES_MAX, "{largest}");
        assert_eq!(store.outbox_copies(), Ok(u64::from(MESSAGES)));
        let read = |row: &rusqlite::Row<'_>| Ok((row.get(0)?, row.get(1)?));
        let (messages, bytes): (u32, u32) = store
            .connection
            .query_row(
                "SELECT count(*), sum(length(body)) FROM outbox_message WHERE kind = 2",
                [],
                read,
            )
            .unwrap();
        assert_eq!((messages, bytes), (MESSAGES, MESSAGES * 60_000));
        let left = "SELECT count(*) FROM sqlite_master WHERE name GLOB '*_3'";
        let left: i64 = store
            .connection
            .query_row(left, [], |row| row.get(0))
            .unwrap();
        assert_eq!(left, 0);
    }
}
