//! Statements that run on SQLite and on PostgreSQL.
//!
//! The tables of links, wormholes and registrations are the same in both, so their statements are
//! written once, in the SQL that both understand. Parameters are `?1`, `?2` and so on, and values
//! are rusqlite's. Every method blocks.

use rusqlite::types::{FromSql, FromSqlError, FromSqlResult, ValueRef};
use rusqlite::{Connection, params_from_iter};

use crate::store::database_error::DatabaseError;

pub(crate) type Result<T, E = SqlError> = std::result::Result<T, E>;

/// The values of a statement's parameters, from [`values`].
pub(crate) type Values<'a> = &'a [&'a dyn Parameter];

macro_rules! values {
    ($($value:expr),* $(,)?) => {
        &[$(&$value as &dyn $crate::store::sql::Parameter),*]
    };
}
pub(crate) use values;

/// A value that both databases accept. rusqlite's `ToSql` can only bind to an SQLite statement.
pub(crate) trait Parameter {
    /// Returns the value, or `None` for a number beyond 63 bits.
    fn value(&self) -> Option<ValueRef<'_>>;
}

macro_rules! parameters {
    ($($kind:ty),+ => |$value:ident| $converted:expr) => {$(
        impl Parameter for $kind {
            fn value(&self) -> Option<ValueRef<'_>> {
                let $value = self;
                $converted
            }
        }
    )+};
}

parameters!(bool, u8, u16, i32, u32 => |number| Some(ValueRef::Integer((*number).into())));
parameters!(i64 => |number| Some(ValueRef::Integer(*number)));
parameters!(u64, usize => |number| (*number).try_into().ok().map(ValueRef::Integer));
parameters!(str, String => |text| Some(ValueRef::Text(text.as_bytes())));
parameters!([u8], Vec<u8> => |bytes| Some(ValueRef::Blob(bytes)));

impl<const N: usize> Parameter for [u8; N] {
    fn value(&self) -> Option<ValueRef<'_>> {
        Some(ValueRef::Blob(self))
    }
}

impl<T: Parameter + ?Sized> Parameter for &T {
    fn value(&self) -> Option<ValueRef<'_>> {
        T::value(self)
    }
}

impl<T: Parameter> Parameter for Option<T> {
    fn value(&self) -> Option<ValueRef<'_>> {
        self.as_ref().map_or(Some(ValueRef::Null), T::value)
    }
}

/// Converts a statement's parameters.
pub(crate) fn convert(values: Values<'_>) -> Result<Vec<ValueRef<'_>>> {
    let too_large = || rusqlite::Error::ToSqlConversionFailure("a number beyond 63 bits".into());
    let converted = values
        .iter()
        .map(|value| value.value().ok_or_else(too_large));
    Ok(converted.collect::<Result<_, _>>()?)
}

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
        let values = params_from_iter(convert(values)?);
        Ok(self.prepare_cached(statement)?.execute(values)? as u64)
    }

    fn each(
        &self,
        query: &str,
        values: Values<'_>,
        read: &mut dyn FnMut(Row<'_>) -> Result<()>,
    ) -> Result<()> {
        let mut statement = self.prepare_cached(query)?;
        let mut rows = statement.query(params_from_iter(convert(values)?))?;
        while let Some(row) = rows.next()? {
            read(Row(row))?;
        }
        Ok(())
    }
}
