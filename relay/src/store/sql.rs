//! Statements that run on SQLite and on PostgreSQL.
//!
//! The tables of links, wormholes and registrations are the same in both, so their statements are
//! written once, in the SQL that both understand. Parameters are `?1`, `?2` and so on, and values
//! convert through rusqlite's traits. Every method blocks.

use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ValueRef};
use rusqlite::{Connection, ToSql};

use crate::store::database_error::DatabaseError;

pub(crate) type Result<T, E = SqlError> = std::result::Result<T, E>;

/// The values of a statement's parameters, from [`rusqlite::params`].
pub(crate) type Values<'a> = &'a [&'a dyn ToSql];

#[derive(Debug)]
pub(crate) enum SqlError {
    Sqlite(rusqlite::Error),
    Postgres(DatabaseError),
    /// A row is missing, or has a value that this release can't have written.
    Damaged,
}

impl From<rusqlite::Error> for SqlError {
    fn from(error: rusqlite::Error) -> Self {
        Self::Sqlite(error)
    }
}

impl From<DatabaseError> for SqlError {
    fn from(error: DatabaseError) -> Self {
        Self::Postgres(error)
    }
}

/// A connection, usually inside a transaction.
pub(crate) trait Sql {
    /// Runs a statement, and returns how many rows it has changed.
    fn run(&self, statement: &str, values: Values<'_>) -> Result<u64>;

    /// Runs a query, and passes each row to `read`.
    fn each(
        &self,
        query: &str,
        values: Values<'_>,
        read: &mut dyn FnMut(Row<'_>) -> Result<()>,
    ) -> Result<()>;
}

impl dyn Sql + '_ {
    /// Runs a query, converts each row with `read` and collects the results.
    pub(crate) fn all<T, C: Default + Extend<T>>(
        &self,
        query: &str,
        values: Values<'_>,
        read: impl Fn(Row<'_>) -> Result<T>,
    ) -> Result<C> {
        let mut all = C::default();
        self.each(query, values, &mut |row| {
            read(row).map(|one| all.extend([one]))
        })?;
        Ok(all)
    }

    /// Runs a query that returns at most one row, and converts that row with `read`.
    pub(crate) fn optional<T>(
        &self,
        query: &str,
        values: Values<'_>,
        read: impl Fn(Row<'_>) -> Result<T>,
    ) -> Result<Option<T>> {
        let mut found = None;
        self.each(query, values, &mut |row| {
            read(row).map(|one| found = Some(one))
        })?;
        Ok(found)
    }

    /// Runs a query that returns one row with one column, and returns that value.
    pub(crate) fn value<T: FromSql>(&self, query: &str, values: Values<'_>) -> Result<T> {
        let found = self.optional(query, values, |row| row.get(0))?;
        found.ok_or(SqlError::Damaged)
    }
}

/// The columns of a row, as a database returns them.
pub(crate) trait Columns {
    /// Returns the value in column `index`, or `None` if there is no such column.
    fn column(&self, index: usize) -> Option<ValueRef<'_>>;
}

#[derive(Clone, Copy)]
pub(crate) struct Row<'a>(pub(crate) &'a dyn Columns);

impl<'a> Row<'a> {
    /// Reads a column, and treats a value that doesn't fit `T` as corruption.
    pub(crate) fn get<T: FromSql>(self, index: usize) -> Result<T> {
        let value = self.0.column(index).ok_or(SqlError::Damaged)?;
        T::column_result(value).map_err(|_| SqlError::Damaged)
    }

    pub(crate) fn text(self, index: usize) -> Result<String> {
        self.get::<Text>(index).map(|text| text.0)
    }

    pub(crate) fn values(self) -> impl Iterator<Item = ValueRef<'a>> {
        (0..).map_while(move |index| self.0.column(index))
    }
}

/// A string from a client. PostgreSQL stores it as `bytea`, because `text` can't contain U+0000.
pub(crate) struct Text(pub(crate) String);

impl FromSql for Text {
    fn column_result(value: ValueRef<'_>) -> FromSqlResult<Self> {
        let text = str::from_utf8(value.as_bytes()?).map_err(FromSqlError::other)?;
        Ok(Self(text.to_owned()))
    }
}

impl Columns for rusqlite::Row<'_> {
    fn column(&self, index: usize) -> Option<ValueRef<'_>> {
        self.get_ref(index).ok()
    }
}

impl Sql for Connection {
    fn run(&self, statement: &str, values: Values<'_>) -> Result<u64> {
        Ok(self.prepare_cached(statement)?.execute(values)? as u64)
    }

    fn each(
        &self,
        query: &str,
        values: Values<'_>,
        read: &mut dyn FnMut(Row<'_>) -> Result<()>,
    ) -> Result<()> {
        let mut statement = self.prepare_cached(query)?;
        let mut rows = statement.query(values)?;
        while let Some(row) = rows.next()? {
            read(Row(row))?;
        }
        Ok(())
    }
}
