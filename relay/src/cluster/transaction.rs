//! Implements [`Sql`] for a PostgreSQL transaction, so that both back ends can share code.
//! Statements block the thread, so there is no future whose drop could cancel a commit.

use std::cell::{Cell, RefCell};
use std::error::Error;
use std::pin::pin;

use bytes::BytesMut;
use deadpool_postgres::{Client, Object};
use futures_util::TryStreamExt as _;
use rusqlite::types::ValueRef;
use tokio::runtime::Handle;
use tokio_postgres::Statement;
use tokio_postgres::types::{IsNull, ToSql, Type, to_sql_checked};

use super::notifier::Topic;
use super::totals::{self, Kind, Tally};
use crate::store::database_error::DatabaseError;
use crate::store::sql::{Columns, Result, Row, Sql, SqlError, Values, convert, values};

#[derive(Clone, Copy)]
pub(super) enum Mode {
    /// A read-only transaction in which all statements see the same snapshot.
    Read,
    /// A `READ COMMITTED` transaction. Each statement sees newer commits, so lock before reading.
    Write,
}

pub(super) struct Transaction<'a> {
    pub(super) client: &'a Client,
    runtime: &'a Handle,
    counted: RefCell<Vec<(Kind, Tally)>>,
    topics: RefCell<Vec<Topic>>,
    failure: Cell<Option<DatabaseError>>,
}

pub(super) struct Finished<T> {
    pub(super) result: T,
    /// The topics to notify, which are empty unless the transaction committed.
    pub(super) topics: Vec<Topic>,
    /// The last error of the database.
    pub(super) failure: Option<DatabaseError>,
}

/// Closes a connection that may be inside a transaction, instead of returning it to the pool.
struct Unfinished(Option<Client>);

impl Drop for Unfinished {
    fn drop(&mut self) {
        drop(self.0.take().map(Object::take));
    }
}

/// Runs `job`, and commits if it succeeds. This blocks, so async code must not call it.
pub(super) fn run<T, E: From<SqlError>>(
    client: Client,
    runtime: &Handle,
    mode: Mode,
    job: impl FnOnce(&Transaction<'_>) -> Result<T, E>,
) -> Finished<Result<T, E>> {
    let mut unfinished = Unfinished(None);
    let transaction = Transaction {
        client: unfinished.0.insert(client),
        runtime,
        counted: RefCell::default(),
        topics: RefCell::default(),
        failure: Cell::default(),
    };
    let begin = match mode {
        Mode::Read => "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY",
        Mode::Write => "BEGIN",
    };
    let result = (|| {
        transaction.batch(begin)?;
        let value = job(&transaction)?;
        transaction.commit()?;
        Ok(value)
    })();
    let failure = transaction.failure.get();
    let is_finished = result.is_ok() || transaction.batch("ROLLBACK").is_ok();
    let mut topics = transaction.topics.into_inner();
    topics.retain(|_| result.is_ok());
    unfinished.0.take_if(|_| is_finished);
    Finished {
        result,
        topics,
        failure,
    }
}

impl Transaction<'_> {
    /// Blocks on a call to the database, and records any error so that the commit fails too.
    pub(super) fn wait<T>(
        &self,
        call: impl Future<Output = Result<T, tokio_postgres::Error>>,
    ) -> Result<T> {
        self.runtime.block_on(call).map_err(|error| {
            let error = DatabaseError::from(error);
            self.failure.set(Some(error));
            error.into()
        })
    }

    /// Runs statements without parameters.
    pub(super) fn batch(&self, statements: &str) -> Result<()> {
        self.wait(self.client.batch_execute(statements))
    }

    pub(super) fn sql(&self) -> &dyn Sql {
        self
    }

    /// Takes an exclusive advisory lock on `name` and `number`, until the transaction ends.
    pub(super) fn lock(&self, name: &str, number: i64) -> Result<()> {
        let query = "SELECT pg_advisory_xact_lock(hashtextextended(current_schema() || ?1, ?2))";
        self.run(query, values![name, number]).map(drop)
    }

    /// Like [`Self::lock`], with the first eight bytes of `id` as the number.
    pub(super) fn lock_id(&self, name: &str, id: &[u8]) -> Result<()> {
        self.lock(
            name,
            id.first_chunk().copied().map_or(0, i64::from_be_bytes),
        )
    }

    /// Takes a shared advisory lock, which conflicts only with [`Self::lock`].
    pub(super) fn lock_shared(&self, name: &str, number: i64) -> Result<()> {
        let query =
            "SELECT pg_advisory_xact_lock_shared(hashtextextended(current_schema() || ?1, ?2))";
        self.run(query, values![name, number]).map(drop)
    }

    /// Allocates four consecutive numbers from an increasing sequence, and returns the first.
    pub(super) fn draw_numbers(&self) -> Result<u64> {
        Ok(self
            .sql()
            .value::<i64>("SELECT nextval('numbers')", &[])?
            .cast_unsigned())
    }

    /// Records a change to the cluster's totals, which is written just before the commit.
    pub(super) fn count(&self, kind: Kind, change: Tally) {
        if change != Tally::default() {
            self.counted.borrow_mut().push((kind, change));
        }
    }

    /// Notifies `topic` after the commit. The caller must hold the lock on the changed object.
    pub(super) fn publish(&self, topic: Topic) {
        self.topics.borrow_mut().push(topic);
    }

    fn commit(&self) -> Result<()> {
        // Check explicitly, as PostgreSQL silently rolls back a failed transaction on `COMMIT`.
        if let Some(error) = self.failure.get() {
            return Err(error.into());
        }
        for topic in self.topics.borrow().iter() {
            let statement = "INSERT INTO changes VALUES (?1, clock_timestamp())
                ON CONFLICT (topic) DO UPDATE SET changed_at = excluded.changed_at";
            self.run(statement, values![topic.0])?;
        }
        for (kind, Tally([containers, items, bytes])) in self.counted.take() {
            self.run(totals::ADD, values![kind as i64, containers, items, bytes])?;
        }
        self.batch("COMMIT")
    }

    fn prepare<'a>(&self, sql: &str, values: Values<'a>) -> Result<(Statement, Vec<Value<'a>>)> {
        let statement = self.wait(self.client.prepare_cached(&sql.replace('?', "$")))?;
        Ok((statement, convert(values)?.into_iter().map(Value).collect()))
    }
}

impl Sql for Transaction<'_> {
    fn run(&self, statement: &str, values: Values<'_>) -> Result<u64> {
        let (statement, values) = self.prepare(statement, values)?;
        self.wait(self.client.execute_raw(&statement, values))
    }

    fn each(
        &self,
        query: &str,
        values: Values<'_>,
        read: &mut dyn FnMut(Row<'_>) -> Result<()>,
    ) -> Result<()> {
        let (statement, values) = self.prepare(query, values)?;
        let mut rows = pin!(self.wait(self.client.query_raw(&statement, values))?);
        while let Some(row) = self.wait(rows.try_next())? {
            read(Row(&row))?;
        }
        Ok(())
    }
}

/// Adapts a rusqlite value to the parameter type that a PostgreSQL statement expects.
#[derive(Debug)]
pub(super) struct Value<'a>(pub(super) ValueRef<'a>);

impl ToSql for Value<'_> {
    fn to_sql(
        &self,
        kind: &Type,
        out: &mut BytesMut,
    ) -> Result<IsNull, Box<dyn Error + Send + Sync>> {
        match (self.0, kind) {
            (ValueRef::Null, _) => Ok(IsNull::Yes),
            (ValueRef::Integer(number), &Type::BOOL) => (number != 0).to_sql(kind, out),
            (ValueRef::Integer(number), &Type::INT8) => number.to_sql(kind, out),
            (ValueRef::Text(bytes), &Type::TEXT)
            | (ValueRef::Text(bytes) | ValueRef::Blob(bytes), &Type::BYTEA) => {
                bytes.to_sql(kind, out)
            }
            _ => Err("a value of another type than its parameter".into()),
        }
    }

    fn accepts(_: &Type) -> bool {
        true
    }

    to_sql_checked!();
}

impl Columns for tokio_postgres::Row {
    fn column(&self, index: usize) -> Option<ValueRef<'_>> {
        let integer = |number: Option<i64>| number.map(ValueRef::Integer);
        let value = match *self.columns().get(index)?.type_() {
            Type::INT8 => integer(self.try_get(index).ok()?),
            Type::INT4 => integer(self.try_get::<_, Option<i32>>(index).ok()?.map(i64::from)),
            Type::BOOL => integer(self.try_get::<_, Option<bool>>(index).ok()?.map(i64::from)),
            Type::BYTEA => self
                .try_get::<_, Option<&[u8]>>(index)
                .ok()?
                .map(ValueRef::Blob),
            _ => self
                .try_get::<_, Option<&str>>(index)
                .ok()?
                .map(ValueRef::from),
        };
        Some(value.unwrap_or(ValueRef::Null))
    }
}
