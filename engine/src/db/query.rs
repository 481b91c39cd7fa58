//! Query helpers for the group, link and wormhole stores. Prepared statements are cached.

use rusqlite::types::FromSql;
use rusqlite::{Connection, OptionalExtension as _, Params, Row, Transaction, TransactionBehavior};

use super::fault;
use crate::core::error::StorageFault;

type Result<T> = std::result::Result<T, StorageFault>;

/// Begins a transaction that takes the write lock at once.
pub(crate) fn begin(connection: &mut Connection) -> Result<Transaction<'_>> {
    let begun = connection.transaction_with_behavior(TransactionBehavior::Immediate);
    begun.map_err(fault)
}

/// A tuple that holds the first columns of a row.
pub(crate) trait Columns: for<'a> TryFrom<&'a Row<'a>, Error = rusqlite::Error> {}

impl<T: for<'a> TryFrom<&'a Row<'a>, Error = rusqlite::Error>> Columns for T {}

/// Runs a statement and classifies its errors. A negative value that is read as `u64` counts as
/// damage.
pub(crate) trait Queries {
    /// Runs a statement and returns the number of rows that it changed.
    fn run(&self, sql: &str, params: impl Params) -> Result<usize>;

    /// Runs a statement for its effect.
    fn write(&self, sql: &str, params: impl Params) -> Result<()> {
        self.run(sql, params).map(drop)
    }

    /// Reads every row of a query.
    fn all<T>(
        &self,
        sql: &str,
        params: impl Params,
        read: impl FnMut(&Row<'_>) -> Result<T>,
    ) -> Result<Vec<T>> {
        self.within(sql, params, usize::MAX, |_| 0, read)
    }

    /// Reads rows until their sizes add up to `bytes_max`. The row that reaches it is included.
    fn within<T>(
        &self,
        sql: &str,
        params: impl Params,
        bytes_max: usize,
        size: impl Fn(&T) -> usize,
        read: impl FnMut(&Row<'_>) -> Result<T>,
    ) -> Result<Vec<T>>;

    /// Like [`Self::all`], but passes each row as a tuple.
    fn rows<C: Columns, T>(
        &self,
        sql: &str,
        params: impl Params,
        mut read: impl FnMut(C) -> Result<T>,
    ) -> Result<Vec<T>> {
        self.all(sql, params, |row| read(C::try_from(row).map_err(fault)?))
    }

    /// Reads every row of a query as a tuple.
    fn tuples<C: Columns>(&self, sql: &str) -> Result<Vec<C>> {
        self.rows(sql, [], Ok)
    }

    /// Reads the first column of every row.
    fn column<T: FromSql>(&self, sql: &str, params: impl Params) -> Result<Vec<T>> {
        self.rows(sql, params, |(value,)| Ok(value))
    }

    /// Reads the first row as a tuple, if there is one.
    fn optional_tuple<C: Columns>(&self, sql: &str, params: impl Params) -> Result<Option<C>> {
        self.first(sql, params, |row| C::try_from(row))
    }

    /// Reads a row that must exist as a tuple.
    fn tuple<C: Columns>(&self, sql: &str, params: impl Params) -> Result<C> {
        self.optional_tuple(sql, params)?
            .ok_or(StorageFault::Damaged)
    }

    /// Reads the first row of a query, if there is one.
    fn first<T>(
        &self,
        sql: &str,
        params: impl Params,
        read: impl FnOnce(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Option<T>>;

    /// Reads the first column of the first row, if there is one.
    fn optional<T: FromSql>(&self, sql: &str, params: impl Params) -> Result<Option<T>> {
        self.first(sql, params, |row| row.get(0))
    }

    /// Reads the first column of a row that must exist.
    fn value<T: FromSql>(&self, sql: &str, params: impl Params) -> Result<T> {
        self.optional(sql, params)?.ok_or(StorageFault::Damaged)
    }

    /// Checkpoints and truncates the WAL, so that it keeps no copy of deleted rows. A failure is
    /// only logged, because closing the connection checkpoints too.
    fn truncate_wal(&self);

    /// Rewrites the file and truncates the WAL. `secure_delete` misses the WAL, and the copies that
    /// SQLite leaves when it moves a row. The cost grows with the file, so this suits small stores.
    fn vacuum(&self) -> Result<()>;

    /// Vacuums after a deletion. A failure is only logged, because the deletion is committed.
    fn erase_traces(&self) {
        if let Err(fault) = self.vacuum() {
            tracing::warn!(%fault, "a store can't be vacuumed");
        }
    }
}

impl Queries for Connection {
    fn run(&self, sql: &str, params: impl Params) -> Result<usize> {
        let mut statement = self.prepare_cached(sql).map_err(fault)?;
        statement.execute(params).map_err(fault)
    }

    fn within<T>(
        &self,
        sql: &str,
        params: impl Params,
        bytes_max: usize,
        size: impl Fn(&T) -> usize,
        mut read: impl FnMut(&Row<'_>) -> Result<T>,
    ) -> Result<Vec<T>> {
        let mut statement = self.prepare_cached(sql).map_err(fault)?;
        let mut rows = statement.query(params).map_err(fault)?;
        let (mut found, mut bytes) = (Vec::new(), 0_usize);
        while bytes < bytes_max
            && let Some(row) = rows.next().map_err(fault)?
        {
            let item = read(row)?;
            bytes = bytes.saturating_add(size(&item));
            found.push(item);
        }
        Ok(found)
    }

    fn first<T>(
        &self,
        sql: &str,
        params: impl Params,
        read: impl FnOnce(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Option<T>> {
        let mut statement = self.prepare_cached(sql).map_err(fault)?;
        statement.query_row(params, read).optional().map_err(fault)
    }

    fn truncate_wal(&self) {
        if let Err(error) = self.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |_| Ok(())) {
            let fault = fault(error);
            tracing::debug!(%fault, "the write-ahead log stays for now");
        }
    }

    fn vacuum(&self) -> Result<()> {
        let vacuumed = self.execute_batch("VACUUM");
        self.truncate_wal();
        vacuumed.map_err(fault)
    }
}
