use rand_chacha::ChaCha20Rng;
use rand_core::{Rng as _, SeedableRng as _};
use sealpost_testkit::sqlcipher;
use tempfile::TempDir;

use super::*;
use crate::db::file;

const KEY: [u8; 32] = [7; 32];
const MARKER: &str = "the deleted marker";
const ROWS: u32 = 6_000;

struct Home(TempDir);

impl Home {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn path(&self) -> PathBuf {
        self.0.path().join("store.db")
    }

    fn open(&self) -> ScrubbedConnection {
        let schema = [
            "CREATE TABLE store_version (one INTEGER PRIMARY KEY, version INTEGER);
                       CREATE TABLE item (id INTEGER PRIMARY KEY, text TEXT)",
        ];
        let (connection, found) = encrypted::open(&self.path(), &KEY, &schema, 1).unwrap();
        let mut connection = ScrubbedConnection::new(connection, &self.path()).unwrap();
        encrypted::migrate(&mut connection, &schema, found, |_| Ok(())).unwrap();
        connection
    }

    /// Whether the file itself has the marker, whatever its WAL holds.
    fn has_marker(&self) -> bool {
        let copy = Self::new();
        fs::copy(self.path(), copy.path()).unwrap();
        assert!(
            sqlcipher::contains(&copy.path(), &KEY, "kept"),
            "the rows are in the WAL"
        );
        sqlcipher::contains(&copy.path(), &KEY, MARKER)
    }
}

fn finish_pass(connection: &ScrubbedConnection) {
    while !connection.pass_step().unwrap() {}
}

/// Stores rows with the marker, makes SQLite move them by growing their neighbours, and deletes them.
fn leave_stray_copies(connection: &Connection) {
    let mut rng = ChaCha20Rng::seed_from_u64(1);
    let transaction = connection.unchecked_transaction().unwrap();
    let store = |id: u32, text: String| {
        let sql = "INSERT INTO item VALUES (?1, ?2) ON CONFLICT DO UPDATE SET text = ?2";
        transaction.write(sql, (id, text)).unwrap();
    };
    for id in 0..ROWS {
        store(
            id,
            format!("{:130}", if id % 4 == 0 { "kept" } else { MARKER }),
        );
    }
    let mut neighbours = Vec::from_iter((0..ROWS).step_by(4));
    neighbours.sort_by_cached_key(|_| rng.next_u32());
    for id in neighbours {
        store(id, "kept".repeat(30 + rng.next_u32() as usize % 600));
    }
    transaction
        .write("DELETE FROM item WHERE id % 4", [])
        .unwrap();
    transaction.commit().unwrap();
}

/// Fills the WAL beyond the length at which a checkpoint is due.
fn write_ballast(connection: &Connection) {
    let sql = "INSERT INTO item VALUES (-1, zeroblob(5000000)); DELETE FROM item WHERE id = -1";
    connection.execute_batch(sql).unwrap();
}

#[test]
fn every_kind_of_checkpoint_scrubs_first() {
    type Checkpoint = fn(&Home, ScrubbedConnection) -> bool;
    let truncation: Checkpoint = |home, connection| {
        connection.try_truncate_wal().unwrap();
        home.has_marker()
    };
    let long_wal: Checkpoint = |home, connection| {
        write_ballast(&connection);
        connection.checkpoint_if_due();
        home.has_marker()
    };
    let closing: Checkpoint = |home, connection| {
        drop(connection);
        assert!(!beside(&home.path(), "-wal").exists());
        home.has_marker()
    };
    let recovery: Checkpoint = |home, _connection| {
        let crashed = Home::new();
        file::copy(&home.path(), &crashed.path()).unwrap();
        drop(crashed.open());
        crashed.has_marker()
    };
    for (case, checkpoint) in [truncation, long_wal, closing, recovery].iter().enumerate() {
        let home = Home::new();
        let connection = home.open();
        connection.try_truncate_wal().unwrap();
        leave_stray_copies(&connection);
        assert!(!checkpoint(&home, connection), "{case}");
    }
}

#[test]
fn a_file_that_was_written_without_scrubbing_gets_a_pass() {
    let home = Home::new();
    let mut connection = home.open();
    connection.stop_scrubbing();
    leave_stray_copies(&connection);
    drop(connection);
    assert!(home.has_marker(), "SQLite left no stray copy");

    let mut percents = Vec::new();
    // The pass resumes after each reopening.
    while let connection = home.open()
        && let Some(percent) = connection.pass_percent().unwrap()
    {
        percents.push(percent);
        connection.pass_step().unwrap();
    }
    assert!(percents.len() > 10 && percents.is_sorted(), "{percents:?}");
    assert!(!home.has_marker());
}

#[test]
fn scrubbing_leaves_commits_synced() {
    let home = Home::new();
    let connection = home.open();
    leave_stray_copies(&connection);
    connection.try_truncate_wal().unwrap();
    let level = connection.pragma_query_value(None, "synchronous", |row| row.get(0));
    assert_eq!(level, Ok(2));
}

#[test]
fn a_wal_that_can_not_be_listed_is_left_to_a_pass() {
    let home = Home::new();
    let mut connection = home.open();
    leave_stray_copies(&connection);
    connection.path = PathBuf::new();
    connection.try_truncate_wal().unwrap();
    assert!(home.has_marker());
    drop(connection);
    finish_pass(&home.open());
    assert!(!home.has_marker());
}

#[test]
fn a_step_does_not_undo_a_reset_of_the_pass() {
    let home = Home::new();
    let mut connection = home.open();
    connection.stop_scrubbing();
    leave_stray_copies(&connection);
    drop(connection);
    let mut connection = home.open();
    assert_eq!(connection.pass_step(), Ok(false));
    assert_eq!(connection.pass_position(), Some(PASS_PAGES_AT_ONCE));
    // The file now seems too short, so the step truncates a WAL that can't be listed.
    connection.path = home.0.path().join("empty");
    fs::write(&connection.path, b"").unwrap();
    assert_eq!(connection.pass_step(), Err(StorageFault::Unavailable));
    assert_eq!(Scrubbed::read(&connection), Ok(Scrubbed::NONE));
}

#[cfg(target_os = "linux")]
#[test]
fn a_wal_that_can_not_grow_is_scrubbed_in_its_own_space() {
    let Some(disk) = sealpost_testkit::disk::small("32m", &[]) else {
        return;
    };
    let home = Home(tempfile::tempdir_in(&disk).unwrap());
    let connection = home.open();
    // This leaves enough free pages that the file needn't grow.
    write_ballast(&connection);
    connection.try_truncate_wal().unwrap();
    leave_stray_copies(&connection);
    sealpost_testkit::disk::fill(&disk.join("ballast"));
    connection.try_truncate_wal().unwrap();
    assert!(!home.has_marker());
    assert_eq!(connection.pass_percent(), Ok(None));
}
