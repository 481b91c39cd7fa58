//! Copies the store of a single relay into an empty cluster, and verifies the copy.
//!
//! All rows go in one transaction, which commits only if every table reads back with the same
//! digest. Chunks are written outside of it, under names that a second attempt uses again.

use std::path::Path;
use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use rusqlite::Connection;
use rusqlite::types::ValueRef;
use sealpost_protocol::key::NoisePublic;
use sha2::{Digest as _, Sha256};
use tokio::runtime::Handle;
use tokio_postgres::binary_copy::BinaryCopyInWriter;

use super::totals::{Kind, Tally};
use super::transaction::{Mode, Transaction, Value};
use super::transfers::records::Records;
use super::transfers::{BucketError, ChunkError, ChunkKey, ChunkStorage};
use super::{Cluster, schema};
use crate::files::{ChunkFolder, ChunkStore as _};
use crate::store::database_error::DatabaseError;
use crate::store::sql::{Sql, SqlError, values};
use crate::store::{SpoolFolder, StoreOpenError, open_exclusively};

/// The tables that have the same columns in both databases.
const SAME_TABLES: [&str; 17] = [
    "mailboxes",
    "directions",
    "envelopes",
    "wormhole_mailboxes",
    "wormhole_sides",
    "wormhole_nameplates",
    "wormhole_nameplate_sides",
    "wormhole_messages",
    "mailbox_message_acks",
    "wormhole_usage_nameplates",
    "wormhole_usage_mailboxes",
    "wormhole_usage_clients",
    "wormhole_usage_current",
    "access_tokens",
    "access_groups",
    "registrations",
    "devices",
];

/// Derives the rest from what was copied. The sequences continue above every number in use.
const FINISH: &str = "
    INSERT INTO recipients (key, blobs, bytes, first_expiry)
    SELECT recipient, count(*), sum(length(envelope)), min(expires_at) FROM blobs GROUP BY recipient;
    SELECT setval('numbers', greatest(nextval('numbers'), (SELECT max(id) FROM mailboxes),
        (SELECT max(id) FROM wormhole_mailboxes), (SELECT max(id) FROM wormhole_nameplates),
        (SELECT max(arrival) FROM wormhole_messages)));
    SELECT setval(pg_get_serial_sequence('access_tokens', 'id'), max(id)) FROM access_tokens";

/// What was copied and verified.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
#[non_exhaustive]
pub struct Imported {
    /// Blobs that wait.
    pub blobs: u64,
    /// Mailboxes of links.
    pub mailboxes: u64,
    /// Wormhole mailboxes.
    pub wormholes: u64,
    /// Access tokens.
    pub tokens: u64,
    /// File transfers that are stored or being uploaded.
    pub transfers: u64,
}

/// Why nothing was imported.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum ImportError {
    /// There is nothing to copy.
    #[error("there is no store to copy")]
    Missing,
    /// The single relay's store can't be read, or its relay is running.
    #[error("{0}")]
    Source(#[from] StoreOpenError),
    /// The folder of its files can't be read.
    #[error("the folder of file transfers can't be read ({0})")]
    Files(std::io::ErrorKind),
    /// The cluster's database can't be used.
    #[error("{0}")]
    Database(#[from] DatabaseError),
    /// The cluster's bucket can't be used.
    #[error("{0}")]
    Bucket(BucketError),
    /// The cluster has been in use.
    #[error("the database already holds a relay's data")]
    NotEmpty,
    /// What was read back differs from what was written.
    #[error("the copy of `{0}` differs from the original")]
    Mismatch(&'static str),
}

impl From<SqlError> for ImportError {
    fn from(error: SqlError) -> Self {
        match error {
            SqlError::Postgres(error) => Self::Database(error),
            error => Self::Source(error.into()),
        }
    }
}

impl From<ChunkError> for ImportError {
    fn from(error: ChunkError) -> Self {
        match error {
            ChunkError::Database(error) => Self::Database(error),
            ChunkError::Bucket(error) => Self::Bucket(error),
            ChunkError::Missing => Self::Mismatch("chunks"),
        }
    }
}

type Result<T> = std::result::Result<T, ImportError>;

impl Cluster {
    /// Copies the store at `path`, with its files, and makes `key` the cluster's. The store's relay
    /// must be stopped. The store keeps its contents, but is upgraded to this release's format.
    ///
    /// # Errors
    ///
    /// Why it can't be copied. The cluster then has none of it, except for chunks that nothing
    /// refers to, which the next attempt overwrites.
    pub async fn import(&self, path: &Path, key: NoisePublic) -> Result<Imported> {
        if !path.is_file() {
            return Err(ImportError::Missing);
        }
        let (database, chunks) = (Arc::clone(&self.database), Arc::clone(&self.chunks));
        let path = path.to_owned();
        let importing = tokio::task::spawn_blocking(move || {
            let (source, _lock) = open_exclusively(&path)?;
            database.transact_here(Mode::Write, |target| {
                check_empty(target)?;
                schema::claim_key(target, key)?;
                let imported = copy_rows(&source, &SpoolFolder::beside(&path), target)?;
                let transfers = copy_transfers(&ChunkFolder::beside(&path), target, &*chunks)?;
                Ok(Imported {
                    transfers,
                    ..imported
                })
            })
        });
        importing
            .await
            .unwrap_or(Err(StoreOpenError::Panicked.into()))
    }
}

/// Also keeps the relays of the cluster from writing until the import has ended.
fn check_empty(target: &Transaction<'_>) -> Result<()> {
    target.batch("SET LOCAL idle_in_transaction_session_timeout = 0")?;
    for table in ["recipients", "blobs", "transfers"]
        .iter()
        .chain(&SAME_TABLES)
    {
        target.batch(&format!("LOCK TABLE {table} IN EXCLUSIVE MODE"))?;
        if target
            .sql()
            .value(&format!("SELECT EXISTS (SELECT FROM {table})"), &[])?
        {
            return Err(ImportError::NotEmpty);
        }
    }
    Ok(())
}

fn copy_rows(
    source: &Connection,
    spool: &SpoolFolder,
    target: &Transaction<'_>,
) -> Result<Imported> {
    let sql: &dyn Sql = source;
    copy_table(target, "blobs", |write| {
        let query = "SELECT key, blobs.id, expires_at FROM blobs
            LEFT JOIN recipients ON recipients.id = recipient";
        sql.each(query, &[], &mut |row| {
            let envelope = spool.envelope(source, row.get(1)?);
            let envelope = envelope.ok().flatten().ok_or(SqlError::Damaged)?;
            write(&Vec::from_iter(
                row.values()
                    .chain([ValueRef::Null, ValueRef::Blob(&envelope)]),
            ))
        })
    })?;
    for table in SAME_TABLES {
        copy_table(target, table, |write| {
            let query = format!("SELECT * FROM {table}");
            sql.each(&query, &[], &mut |row| write(&Vec::from_iter(row.values())))
        })?;
    }
    let is_private: bool = sql.value("SELECT is_private FROM access", &[])?;
    let statement = "UPDATE access SET is_private = ?1, generation = generation + 1";
    target.run(statement, values![is_private])?;
    let timeline: Option<Vec<u8>> = sql.value("SELECT state FROM timeline", &[])?;
    target.run("UPDATE timeline SET state = ?1", values![timeline])?;
    let ids_reserved: i64 = sql.value("SELECT ids_reserved FROM meta", &[])?;
    let statement = "SELECT setval('blob_ids', greatest(nextval('blob_ids'), ?1))";
    target.run(statement, values![ids_reserved])?;
    target.batch(FINISH)?;
    count(target)
}

/// Sets the totals.
fn count(target: &Transaction<'_>) -> Result<Imported> {
    let tally = |kind, containers: &str, items: &str| {
        let query = format!("SELECT (SELECT count(*) FROM {containers}), {items}");
        let tally = target.sql().optional(&query, &[], |row| {
            let sum = |index| Ok::<_, SqlError>(row.get::<Option<i64>>(index)?.unwrap_or(0));
            Ok(Tally([sum(0)?, sum(1)?, sum(2)?]))
        });
        let tally = tally?.unwrap_or_default();
        target.count(kind, tally);
        Ok::<_, SqlError>(tally.0.map(i64::cast_unsigned))
    };
    let blobs = "count(*), sum(length(envelope)) FROM blobs";
    let envelopes = "count(*), sum(length(envelope)) FROM envelopes";
    let messages = "sum(messages)::bigint, sum(bytes)::bigint FROM wormhole_mailboxes";
    let tokens: i64 = target
        .sql()
        .value("SELECT count(*) FROM access_tokens", &[])?;
    Ok(Imported {
        blobs: tally(Kind::Inboxes, "recipients", blobs)?[1],
        mailboxes: tally(Kind::Links, "mailboxes", envelopes)?[0],
        wormholes: tally(Kind::Wormholes, "wormhole_mailboxes", messages)?[0],
        tokens: tokens.cast_unsigned(),
        transfers: 0,
    })
}

type WriteRow<'a> = dyn FnMut(&[ValueRef<'_>]) -> std::result::Result<(), SqlError> + 'a;

/// Fills `table` with the rows that `produce` writes, then reads them back.
fn copy_table(
    target: &Transaction<'_>,
    table: &'static str,
    produce: impl FnOnce(&mut WriteRow<'_>) -> std::result::Result<(), SqlError>,
) -> Result<()> {
    let (client, query) = (target.client, format!("SELECT * FROM {table}"));
    let statement = target.wait(client.prepare(&query))?;
    let types = Vec::from_iter(
        statement
            .columns()
            .iter()
            .map(|column| column.type_().clone()),
    );
    let sink = target.wait(client.copy_in(&format!("COPY {table} FROM STDIN BINARY")))?;
    let mut writer = pin!(BinaryCopyInWriter::new(sink, &types));
    let (mut written, mut read) = (TableDigest::default(), TableDigest::default());
    produce(&mut |values| {
        if values.len() != types.len() {
            return Err(SqlError::Damaged);
        }
        written.add(values.iter().copied());
        let values = values.iter().copied().map(Value);
        target.wait(writer.as_mut().write_raw(values))
    })?;
    target.wait(writer.finish())?;
    target.each(&query, &[], &mut |row| {
        read.add(row.values());
        Ok(())
    })?;
    (read == written)
        .then_some(())
        .ok_or(ImportError::Mismatch(table))
}

/// The sum of the rows' hashes, which doesn't depend on their order.
#[derive(Default, Eq, PartialEq)]
struct TableDigest(u128);

impl TableDigest {
    fn add<'a>(&mut self, row: impl Iterator<Item = ValueRef<'a>>) {
        let mut hash = Sha256::new();
        for value in row {
            let (kind, number, bytes) = match value {
                ValueRef::Null | ValueRef::Real(_) => (0, 0, [].as_slice()),
                ValueRef::Integer(number) => (1, number.cast_unsigned(), [].as_slice()),
                ValueRef::Text(bytes) | ValueRef::Blob(bytes) => (2, bytes.len() as u64, bytes),
            };
            hash.update([kind]);
            hash.update(number.to_be_bytes());
            hash.update(bytes);
        }
        let first = hash.finalize().first_chunk().copied();
        self.0 = self.0.wrapping_add(first.map_or(0, u128::from_be_bytes));
    }
}

/// Returns how many are live.
fn copy_transfers(
    source: &ChunkFolder,
    transaction: &Transaction<'_>,
    chunks: &dyn ChunkStorage,
) -> Result<u64> {
    let unreadable = |error: std::io::Error| ImportError::Files(error.kind());
    let (runtime, mut live) = (Handle::current(), 0);
    for (id, record) in source.load().map_err(unreadable)? {
        let record = record.map_err(unreadable)?;
        let now_ms = record.active_at_ms;
        let records = Records {
            transaction,
            now_ms,
        };
        records.save(id, &record)?;
        if records.read(id)?.as_ref() != Some(&record) {
            return Err(ImportError::Mismatch("transfers"));
        }
        let Ok(stored) = record.stored() else {
            continue;
        };
        let hash = Sha256::digest(id.as_bytes());
        let upload = hash.first_chunk().copied().map_or(0, i64::from_be_bytes);
        records.set_upload(id, 0, upload)?;
        for index in 0..stored {
            let mut chunk = vec![0; record.layout.chunk_bytes(index).unwrap_or(0)];
            source
                .read_chunk(&id, index, &mut chunk)
                .map_err(unreadable)?;
            let (key, original) = (ChunkKey { upload, index }, Bytes::copy_from_slice(&chunk));
            runtime.block_on(chunks.write(key, original.clone()))?;
            runtime.block_on(chunks.read(key, &mut chunk))?;
            if chunk != original {
                return Err(ImportError::Mismatch("chunks"));
            }
        }
        live += 1;
    }
    Ok(live)
}
