//! Creates, opens and migrates SQLCipher databases.
//!
//! Each store ([`crate::group`], [`crate::link`]) defines its own schema. A database is one file in
//! WAL mode, with `synchronous=FULL`, `fullfsync`, `secure_delete=ON` and foreign keys. It has mode
//! 0600 in a directory of mode 0700, and one connection holds an exclusive lock on it.
//!
//! The key is 32 random bytes. It is passed to `sqlite3_key_v2` ([`Connection::key`]) in the raw
//! key syntax `x'…'`. It is never part of an SQL statement, and its hex form is zeroed after use.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Once;
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags, Transaction};
use zeroize::Zeroizing;

use super::{OpenFault, Queries, begin, fault, io_fault};
use crate::core::error::StorageFault;
use crate::os::durable_file;

/// How long opening waits for another connection to release the file's lock.
const BUSY_TIMEOUT: Duration = Duration::from_millis(if cfg!(test) { 20 } else { 5_000 });

/// The capacity of the prepared statement cache, roughly the number of distinct statements.
const STATEMENTS_KEPT: usize = 96;

/// The WAL file is cut back to this size after a checkpoint.
const WAL_BYTES_MAX: i64 = 4 * 1024 * 1024;

/// Initializes SQLCipher, once per process. SQLCipher finishes its setup after SQLite reports being
/// initialized, so threads that race to open the first databases could otherwise find no cipher.
///
/// Every store of this crate calls this before it opens. A program needs it only if it opens its
/// first group while another thread may be making the process's first use of SQLite.
pub fn settle_cipher() {
    static INITIALIZED: Once = Once::new();
    INITIALIZED.call_once(|| {
        reserve_heap();
        drop(Connection::open_in_memory());
    });
}

/// Grows this thread's heap in a few steps. glibc otherwise makes a system call for each page
/// that SQLite and OpenSSL need while they start. Each block is below its `mmap` threshold.
pub(crate) fn reserve_heap() {
    let blocks: [Vec<u8>; 8] = std::array::from_fn(|_| Vec::with_capacity(120_000));
    std::hint::black_box(blocks);
}

/// Opens the database at `path` or creates it, and returns it with the version that it has. A
/// version below `floor` or beyond `scripts` is refused, and the file is left unchanged. The
/// checkpoint on close is still disabled.
pub(crate) fn open(
    path: &Path,
    key: &[u8; 32],
    scripts: &[&str],
    floor: u32,
) -> Result<(Connection, u32), OpenFault> {
    make_file(path)?;
    let connection = connect(path, key)?;
    let found = version(&connection, scripts)?;
    if is_outdated(found, floor) {
        return Err(OpenFault::Outdated { found });
    }
    configure(&connection).map_err(fault)?;
    Ok((connection, found))
}

/// Whether a store of version `found` is too old to migrate. An empty file has version 0.
pub(crate) const fn is_outdated(found: u32, floor: u32) -> bool {
    found != 0 && found < floor
}

/// Opens or creates a database that needs only its `scripts`, and migrates it.
pub(crate) fn open_migrated(
    path: &Path,
    key: &[u8; 32],
    scripts: &[&str],
) -> Result<Connection, OpenFault> {
    let (mut connection, found) = open(path, key, scripts, 1)?;
    set_checkpoint_on_close(&connection, true)?;
    migrate(&mut connection, scripts, found, |_| Ok(()))?;
    Ok(connection)
}

/// Opens the file with its key in exclusive locking mode, with the checkpoint on close disabled.
pub(crate) fn connect(path: &Path, key: &[u8; 32]) -> Result<Connection, OpenFault> {
    settle_cipher();
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(path, flags).map_err(fault)?;
    // Closing must not modify the file until its version is known to be supported.
    set_checkpoint_on_close(&connection, false)?;
    // SQLCipher would otherwise log to the host program's standard error.
    connection
        .pragma_update(None, "cipher_log_level", "NONE")
        .map_err(fault)?;
    connection
        .key(None::<&str>, key_text(key).as_bytes(), false)
        .map_err(fault)?;
    connection.busy_timeout(BUSY_TIMEOUT).map_err(fault)?;
    connection
        .pragma_update(None, "locking_mode", "EXCLUSIVE")
        .map_err(fault)?;
    // On macOS `fsync` leaves data in the drive's cache, and only `F_FULLFSYNC` flushes it.
    // These pragmas don't touch the file, so they are set here, where they also cover the
    // connections and writes that don't go through `configure`.
    for pragma in ["fullfsync", "checkpoint_fullfsync"] {
        connection
            .pragma_update(None, pragma, true)
            .map_err(fault)?;
    }
    Ok(connection)
}

/// Creates an empty file that only its owner can read, unless the file exists. SQLite would create
/// it world-readable.
fn make_file(path: &Path) -> Result<(), OpenFault> {
    match durable_file::private()
        .write(true)
        .create_new(true)
        .open(path)
    {
        Ok(_) => Ok(()),
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        Err(error) => Err(io_fault(&error).into()),
    }
}

/// Formats a key in SQLCipher's raw key syntax, `x'…'`.
pub(crate) fn key_text(key: &[u8; 32]) -> Zeroizing<String> {
    // The exact capacity, so that growing never leaves a copy of the key behind.
    let mut text = Zeroizing::new(String::with_capacity(67));
    text.push_str("x'");
    for byte in key {
        // Writing to a string can't fail.
        let _ = write!(text, "{byte:02x}");
    }
    text.push('\'');
    text
}

/// Sets whether closing the connection moves the WAL into the file.
pub(crate) fn set_checkpoint_on_close(
    connection: &Connection,
    is_on: bool,
) -> Result<(), StorageFault> {
    let set = connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, !is_on);
    set.map(drop).map_err(fault)
}

/// Sets the durability and safety pragmas. This may write, so check the file's version first.
pub(crate) fn configure(connection: &Connection) -> rusqlite::Result<()> {
    connection.set_prepared_statement_cache_capacity(STATEMENTS_KEPT);
    // Otherwise plans depend on bound values, and a statement with `LIMIT ?` is compiled at each use.
    connection.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
    let mode: String =
        connection.pragma_update_and_check(None, "journal_mode", "WAL", |row| row.get(0))?;
    tracing::debug!(wal = mode == "wal", "store opened");
    connection.pragma_update(None, "synchronous", "FULL")?;
    connection.pragma_update(None, "secure_delete", "ON")?;
    connection.pragma_update(None, "foreign_keys", "ON")?;
    connection.pragma_update(None, "trusted_schema", "OFF")?;
    connection.pragma_update(None, "journal_size_limit", WAL_BYTES_MAX)
}

/// Converts a number to SQLite's integer, saturating at 2⁶³−1. Times and sequence numbers never
/// exceed that, and a value that means "for ever" keeps its meaning.
pub(crate) fn integer(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// Converts a stored integer back to `u64`. A negative value means that the store is damaged.
pub(crate) fn number(value: i64) -> Result<u64, StorageFault> {
    u64::try_from(value).map_err(|_| StorageFault::Damaged)
}

/// Reads the schema version, which is 0 for an empty database. This is the first read of the file,
/// so it is where a wrong key or another connection's lock is detected.
fn stored_version(connection: &Connection) -> Result<u32, StorageFault> {
    let tables: i64 = connection.value("SELECT count(*) FROM sqlite_master", [])?;
    if tables == 0 {
        return Ok(0);
    }
    let found: Option<u32> = connection
        .optional("SELECT version FROM store_version", [])
        .map_err(|_| StorageFault::Damaged)?;
    found
        .filter(|found| *found > 0)
        .ok_or(StorageFault::Damaged)
}

/// Reads the schema version, and fails if it is newer than the migration `scripts` support.
pub(crate) fn version(connection: &Connection, scripts: &[&str]) -> Result<u32, OpenFault> {
    let known = u32::try_from(scripts.len()).unwrap_or(u32::MAX);
    match stored_version(connection)? {
        found if found > known => Err(OpenFault::TooNew { found, known }),
        found => Ok(found),
    }
}

/// Migrates a store from version `found` in one transaction. `finish` runs just before the commit.
pub(crate) fn migrate(
    connection: &mut Connection,
    scripts: &[&str],
    found: u32,
    finish: impl FnOnce(&Transaction<'_>) -> Result<(), StorageFault>,
) -> Result<(), StorageFault> {
    if usize::try_from(found).is_ok_and(|found| found >= scripts.len()) {
        return Ok(());
    }
    let transaction = begin(connection)?;
    run_scripts(scripts, &transaction, found)?;
    finish(&transaction)?;
    transaction.commit().map_err(fault)
}

/// Runs the migration scripts that a store of version `found` still needs, and records the new
/// version. Script *n* migrates from version *n* to *n* + 1.
pub(crate) fn run_scripts(
    scripts: &[&str],
    transaction: &Transaction<'_>,
    found: u32,
) -> Result<(), StorageFault> {
    let due = scripts
        .iter()
        .skip(usize::try_from(found).unwrap_or(usize::MAX));
    for script in due {
        transaction.execute_batch(script).map_err(fault)?;
    }
    let sql = "INSERT OR REPLACE INTO store_version (one, version) VALUES (1, ?1)";
    transaction.write(sql, [integer(scripts.len() as u64)])
}

/// Simulates a full disk: the file may not grow. `false` ends it.
#[cfg(test)]
pub(crate) fn fill_disk(connection: &Connection, is_full: bool) {
    // Remove the free pages first, because SQLite could still write to them.
    connection.execute_batch("VACUUM").unwrap();
    let pages: i64 = connection
        .pragma_query_value(None, "page_count", |row| row.get(0))
        .unwrap();
    let limit = if is_full { pages } else { i64::from(u32::MAX) };
    connection
        .pragma_update(None, "max_page_count", limit)
        .unwrap();
}

/// Panics unless commits and checkpoints flush the drive's cache on macOS.
#[cfg(test)]
#[track_caller]
pub(crate) fn assert_full_fsync(connection: &Connection) {
    for pragma in ["fullfsync", "checkpoint_fullfsync"] {
        let is_on = connection.pragma_query_value(None, pragma, |row| row.get(0));
        assert_eq!(is_on, Ok(true), "{pragma}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statement_with_a_bound_limit_is_compiled_once() {
        let connection = Connection::open_in_memory().unwrap();
        configure(&connection).unwrap();
        let mut statement = connection
            .prepare("SELECT name FROM sqlite_master LIMIT ?1")
            .unwrap();
        for limit in 1..=3 {
            assert_eq!(statement.exists([limit]), Ok(false));
        }
        assert_eq!(
            statement.get_status(rusqlite::StatementStatus::RePrepare),
            0
        );
    }

    #[test]
    fn full_fsync_is_on_before_and_after_configure() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("store.db");
        make_file(&path).unwrap();
        let connection = connect(&path, &[7; 32]).unwrap();
        assert_full_fsync(&connection);
        configure(&connection).unwrap();
        assert_full_fsync(&connection);
    }
}
