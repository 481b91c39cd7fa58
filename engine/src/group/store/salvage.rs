//! Copies what can be read of a damaged store into a new one.
//!
//! Unreadable pages are skipped. The damaged file is kept beside the new one, under its name with
//! `.damaged-` and a number. Nothing is changed if:
//! - the key is wrong or the first page is damaged, because the two can't be distinguished;
//! - the state machine can't be built from the new store;
//! - the store has another version, in which case it is refused or reset as usual.
//!
//! Putting the new store in place takes two steps, and between them the damaged file is without its
//! WAL. A marker exists from before the first step until after the second, so callers must call
//! [`finish`] before they open the store.
//!
//! A page that fails its check breaks SQLCipher's connection permanently, so the file is reopened
//! after each failure.

use std::fs;
use std::io;
use std::path::Path;

use rusqlite::config::DbConfig;
use rusqlite::types::Value;
use rusqlite::{Connection, params_from_iter};

use super::{FLOOR, Store, connect, schema};
use crate::core::error::StorageFault;
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::step::Change;
use crate::db::encrypted::is_outdated;
use crate::db::file::{beside, copy, next_damaged_path, put, remove};
use crate::db::{OpenFault, Queries, fault, io_fault};
use crate::keys::IdentityId;
use crate::os::durable_file;

/// After this many read failures, the search for readable rows between damaged pages stops.
const FAILURES_MAX: u32 = 2_000;

/// The suffix of the marker file that requests a repair at the next start.
const MARKER: &str = ".repair-wanted";

/// The marker file's content once the repaired store is complete and only needs to be renamed.
const READY: &[u8] = b"ready";

/// The suffix of the repaired store until it replaces the damaged one.
const FRESH: &str = ".repair";

/// The tables that the migration from version 3 moves in batches (`schema.rs`). Rows that haven't
/// been moved yet are in a table whose name ends in [`MOVED_FROM`].
const MOVED: [&str; 2] = ["outbox_message", "outbox_entry"];
const MOVED_FROM: &str = "_3";

/// Replaces the store at `path` with its readable rows, provided that `is_usable` accepts the
/// result.
pub(crate) fn repair(
    floor: u32,
    path: &Path,
    key: &[u8; 32],
    first: &IdentityId,
    now_ms: u64,
    is_usable: impl FnOnce(&Store) -> bool,
) -> Result<(), OpenFault> {
    let kept = next_damaged_path(path)?;
    let fresh = beside(path, FRESH);
    let mut outcome = copy(path, &kept)
        .and_then(|()| remove(&fresh))
        .map_err(|error| io_fault(&error).into())
        .and_then(|()| copy_readable(floor, &kept, &fresh, key, first, now_ms, is_usable).map(drop))
        .and_then(|()| make_ready(path).map_err(|error| io_fault(&error).into()));
    if outcome.is_err() {
        // A failed repair isn't retried. Remove the marker first, so that it never says `READY`
        // while the new store is missing.
        drop(durable_file::remove(&beside(path, MARKER)));
        // Leftover files are harmless: the next attempt clears its destination first.
        drop(remove(&fresh));
        drop(remove(&kept));
    } else {
        outcome = finish(path).map_err(OpenFault::from);
    }
    // Opening the damaged copy creates an empty WAL if it had none, so remove that.
    let wal = beside(&kept, "-wal");
    if fs::metadata(&wal).is_ok_and(|found| found.len() == 0) {
        drop(durable_file::remove_unsynced(&wal));
    }
    outcome
}

/// Writes `READY` to the marker file. Fails if part of the new store is still in its WAL.
fn make_ready(path: &Path) -> io::Result<()> {
    let wal = beside(&beside(path, FRESH), "-wal");
    if fs::metadata(&wal).is_ok_and(|found| found.len() > 0) {
        return Err(io::Error::other("the new store has a log"));
    }
    durable_file::replace(&beside(path, MARKER), READY)
}

/// Moves a repaired store into place, if one is ready. Call it before opening the store: after an
/// interrupted repair, `path` may be the damaged file without its WAL.
pub(crate) fn finish(path: &Path) -> Result<(), StorageFault> {
    let mark = beside(path, MARKER);
    let finished = match fs::read(&mark) {
        Ok(content) if content == READY => {
            let fresh = beside(path, FRESH);
            let put = match fresh.try_exists() {
                Ok(true) => put(&fresh, path),
                // The rename has already happened, so only the marker is left to remove.
                found => found.map(drop),
            };
            put.and_then(|()| durable_file::remove(&mark))
        }
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    };
    finished.map_err(|error| io_fault(&error))
}

/// Requests a repair at the next start, for damage that was found while the store was open.
pub(crate) fn want(path: &Path) {
    // If the marker can't be written, a later read will detect the damage again.
    drop(fs::write(beside(path, MARKER), b""));
}

pub(crate) fn is_wanted(path: &Path) -> bool {
    beside(path, MARKER).exists()
}

fn copy_readable(
    floor: u32,
    kept: &Path,
    fresh: &Path,
    key: &[u8; 32],
    first: &IdentityId,
    now_ms: u64,
    is_usable: impl FnOnce(&Store) -> bool,
) -> Result<u32, OpenFault> {
    let mut source = Source::open(kept, key)?;
    source.check_version(floor)?;
    let mut target = Store::open(fresh, key, first)?;
    let tables = tables(&target.connection)?;
    target
        .connection
        .execute_batch("PRAGMA foreign_keys = OFF; BEGIN IMMEDIATE")
        .map_err(fault)?;
    for table in &tables {
        let name = &table.name;
        target
            .connection
            .write(&format!("DELETE FROM {name}"), [])?;
        source.copy_table(table, &target.connection)?;
        if MOVED.contains(&name.as_str()) {
            source.copy_table(&table.before_it_moved(), &target.connection)?;
        }
    }
    source.copy_sequences(&target.connection)?;
    target
        .connection
        .execute_batch(KEEP_POSITIONS)
        .map_err(fault)?;
    super::addressed::rebuild(&target.connection)?;
    target
        .connection
        .execute_batch(
            "DELETE FROM resend WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM reaction WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM passed_to WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM unread_from_phone WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM sent_file_request WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM received_file_request WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM delivery WHERE position NOT IN (SELECT position FROM message);
             DELETE FROM outbox_entry WHERE sequence NOT IN (SELECT sequence FROM outbox_message);
             DELETE FROM outbox_message WHERE sequence NOT IN (SELECT sequence FROM outbox_entry);
             COMMIT; PRAGMA foreign_keys = ON;",
        )
        .map_err(fault)?;
    target.finish_pending_sends()?;
    if !is_usable(&target) {
        return Err(StorageFault::Damaged.into());
    }
    let repaired = Change::IssueAdded {
        at_ms: now_ms,
        issue: DeliveryIssue::StoreRepaired,
    };
    target.apply(&[repaired], None)?;
    tracing::warn!(failures = source.failures, "a damaged store was read");
    Ok(source.failures)
}

/// Copies the readable rows of the store at `path` into a new store in the folder `scratch`,
/// without changing `path`. Returns the new store, and whether anything was unreadable.
pub(crate) fn read_out(
    path: &Path,
    key: &[u8; 32],
    first: &IdentityId,
    scratch: &Path,
    now_ms: u64,
) -> Result<(Store, bool), OpenFault> {
    let fresh = beside(path, FRESH);
    let is_ready = fs::read(beside(path, MARKER)).is_ok_and(|content| content == READY);
    // If a repair was interrupted just before its rename, read the repaired store instead.
    let from = if is_ready && fresh.exists() {
        &fresh
    } else {
        path
    };
    let (kept, read) = (scratch.join("kept.db"), scratch.join("read.db"));
    copy(from, &kept).map_err(|error| io_fault(&error))?;
    let failures = copy_readable(FLOOR, &kept, &read, key, first, now_ms, |_| true)?;
    // Free the space early, because `scratch` may be on a small disk.
    drop(remove(&kept));
    let store = Store::open(&read, key, first)?;
    // With a wrong key or a damaged first page, nothing is copied. Report that as an error.
    if failures > 0 && store.identity().is_err() && store.message_count()? == 0 {
        return Err(StorageFault::Damaged.into());
    }
    Ok((store, failures > 0))
}

/// Raises the position counter above every position that is still referenced. Otherwise a new
/// message could reuse a lost message's position and inherit its read or delivery state.
const KEEP_POSITIONS: &str = "
    INSERT INTO sqlite_sequence (name, seq) SELECT 'message', 0
        WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'message');
    UPDATE sqlite_sequence SET seq = max(seq,
        (SELECT coalesce(max(max(read_position, withdrawn_to)), 0) FROM device),
        (SELECT coalesce(max(position), 0) FROM delivery),
        (SELECT coalesce(max(position), 0) FROM counted),
        (SELECT coalesce(max(position), 0) FROM resend)) WHERE name = 'message';";

#[derive(Clone)]
struct Table {
    name: String,
    /// The table's name in the damaged file.
    source: String,
    columns: Vec<String>,
    has_rowid: bool,
    /// The columns by which rows are ordered: the row id, or the primary key.
    order: String,
}

impl Table {
    /// The same table, read from the version 3 table whose rows a migration hasn't moved yet.
    fn before_it_moved(&self) -> Self {
        Self {
            source: format!("{}{MOVED_FROM}", self.name),
            ..self.clone()
        }
    }
}

/// Lists the tables to copy. The search tables and `transfer` are left out, because they are rebuilt.
fn tables(connection: &Connection) -> Result<Vec<Table>, StorageFault> {
    let sql = "SELECT name, wr FROM pragma_table_list
         WHERE type = 'table' AND schema = 'main' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'
             AND name NOT IN ('store_version', 'search_expiring', 'transfer')";
    connection.rows(sql, [], |(name, is_without_rowid): (String, bool)| {
        let columns = names(connection, &name, "cid >= 0")?;
        let order = if is_without_rowid {
            names(connection, &name, "pk > 0 ORDER BY pk")?
        } else {
            vec!["rowid".to_owned()]
        };
        Ok(Table {
            source: name.clone(),
            name,
            columns,
            has_rowid: !is_without_rowid,
            order: order.join(", "),
        })
    })
}

fn names(connection: &Connection, table: &str, which: &str) -> Result<Vec<String>, StorageFault> {
    let sql = format!("SELECT name FROM pragma_table_info(?1) WHERE {which}");
    connection.column(&sql, [table])
}

/// The damaged file.
struct Source<'a> {
    path: &'a Path,
    key: &'a [u8; 32],
    connection: Connection,
    failures: u32,
}

impl<'a> Source<'a> {
    fn open(path: &'a Path, key: &'a [u8; 32]) -> Result<Self, OpenFault> {
        Ok(Self {
            path,
            key,
            connection: Self::connect(path, key)?,
            failures: 0,
        })
    }

    /// Without this setting, SQLite reads nothing of a file that is shorter than its header says.
    fn connect(path: &Path, key: &[u8; 32]) -> Result<Connection, OpenFault> {
        let connection = connect(path, key)?;
        connection
            .set_db_config(DbConfig::SQLITE_DBCONFIG_WRITABLE_SCHEMA, true)
            .map_err(fault)?;
        Ok(connection)
    }

    /// Fails if the store is too new or too old. An unreadable version is accepted, because the
    /// other tables may be intact.
    fn check_version(&mut self, floor: u32) -> Result<(), OpenFault> {
        match schema::version(&self.connection) {
            Ok(found) if is_outdated(found, floor) => Err(OpenFault::Outdated { found }),
            Err(too_new @ OpenFault::TooNew { .. }) => Err(too_new),
            Ok(_) => Ok(()),
            Err(_) => self.reopen(),
        }
    }

    fn reopen(&mut self) -> Result<(), OpenFault> {
        self.failures = self.failures.saturating_add(1);
        self.connection = Self::connect(self.path, self.key)?;
        Ok(())
    }

    /// Copies the `AUTOINCREMENT` counters, so that no row id is reused.
    fn copy_sequences(&mut self, target: &Connection) -> Result<(), OpenFault> {
        let sql = "SELECT name, seq FROM sqlite_sequence";
        let Ok(found) = self.connection.tuples::<(String, i64)>(sql) else {
            return self.reopen();
        };
        for (name, seq) in found {
            for sql in [
                "INSERT INTO sqlite_sequence (name, seq) SELECT ?1, ?2
                 WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = ?1)
                     AND EXISTS (SELECT 1 FROM sqlite_master WHERE name = ?1)",
                "UPDATE sqlite_sequence SET seq = max(seq, ?2) WHERE name = ?1",
            ] {
                target.write(sql, (&name, seq))?;
            }
        }
        Ok(())
    }

    /// Copies a table from both ends up to the first unreadable rows, then bisects the gap.
    fn copy_table(&mut self, table: &Table, target: &Connection) -> Result<(), OpenFault> {
        let order = &table.order;
        let Some(table) = &self.common_columns(table) else {
            return Ok(());
        };
        let (last, is_all) = self.copy(table, target, &format!("ORDER BY {order}"))?;
        if is_all {
            return Ok(());
        }
        let backwards = order.replace(", ", " DESC, ") + " DESC";
        let (first, _) = self.copy(table, target, &format!("ORDER BY {backwards}"))?;
        if let (true, Some(last), Some(first)) = (table.has_rowid, last, first) {
            self.search(
                table,
                target,
                last.saturating_add(1),
                first.saturating_sub(1),
            )?;
        }
        Ok(())
    }

    /// Restricts `table` to the columns that the damaged file has, since it may have an older
    /// schema. Returns `None` if the file lacks the table.
    fn common_columns(&self, table: &Table) -> Option<Table> {
        // If the column list is unreadable, assume that all columns exist and try the rows anyway.
        let there = names(&self.connection, &table.source, "cid >= 0").ok();
        let is_there = |column: &String| there.as_ref().is_none_or(|there| there.contains(column));
        let columns = table.columns.iter().filter(|column| is_there(column));
        let columns: Vec<String> = columns.cloned().collect();
        (!columns.is_empty()).then(|| Table {
            columns,
            ..table.clone()
        })
    }

    /// Copies the readable rows with ids from `low` to `high`, halving the range after a failure.
    fn search(
        &mut self,
        table: &Table,
        target: &Connection,
        low: i64,
        high: i64,
    ) -> Result<(), OpenFault> {
        if low > high || self.failures >= FAILURES_MAX {
            return Ok(());
        }
        let rows = format!("WHERE rowid BETWEEN {low} AND {high} ORDER BY rowid");
        let (last, is_all) = self.copy(table, target, &rows)?;
        if is_all || low == high {
            return Ok(());
        }
        let low = last.map_or(low, |last| last.saturating_add(1));
        let middle = low.saturating_add(high.saturating_sub(low) / 2);
        self.search(table, target, low, middle)?;
        self.search(table, target, middle.saturating_add(1), high)
    }

    /// Copies rows until one is unreadable. Returns the id of the last copied row, and whether all
    /// selected rows were copied.
    fn copy(
        &mut self,
        table: &Table,
        target: &Connection,
        which: &str,
    ) -> Result<(Option<i64>, bool), OpenFault> {
        let columns = table.columns.join(", ");
        let id = if table.has_rowid { "rowid" } else { "0" };
        let (name, source) = (&table.name, &table.source);
        let select = format!("SELECT {id}, {columns} FROM {source} NOT INDEXED {which}");
        let places = vec!["?"; table.columns.len()].join(", ");
        let insert = format!("INSERT OR IGNORE INTO {name} ({columns}) VALUES ({places})");
        let mut insert = target.prepare_cached(&insert).map_err(fault)?;
        let mut last = None;
        let mut read = || -> Result<(), Fault> {
            let mut statement = self.connection.prepare(&select).map_err(|_| Fault::Read)?;
            let mut rows = statement.query([]).map_err(|_| Fault::Read)?;
            while let Some(row) = rows.next().map_err(|_| Fault::Read)? {
                let values = (1..=table.columns.len()).map(|place| row.get(place));
                let values = values.collect::<rusqlite::Result<Vec<Value>>>();
                insert
                    .execute(params_from_iter(values.map_err(|_| Fault::Read)?))
                    .map_err(Fault::Write)?;
                last = Some(row.get(0).map_err(|_| Fault::Read)?);
            }
            Ok(())
        };
        match read() {
            Ok(()) => Ok((last, true)),
            // A constraint violation means a damaged source row. Any other write error is fatal.
            Err(Fault::Write(error)) if !is_refused(&error) => Err(fault(error).into()),
            Err(_) => {
                self.reopen()?;
                Ok((last, false))
            }
        }
    }
}

/// Whether a row failed to be read from the damaged store or to be written to the new one.
enum Fault {
    Read,
    Write(rusqlite::Error),
}

fn is_refused(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(rusqlite::ErrorCode::ConstraintViolation)
}

#[cfg(test)]
mod tests;
