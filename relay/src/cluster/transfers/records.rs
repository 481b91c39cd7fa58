//! The rows of `transfers`, `uploads` and `garbage`.
//!
//! Invariant: the transaction that makes chunks unreachable also lists them in `garbage`.

use std::collections::BTreeMap;

use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::TransferId;

use super::chunks::{ChunkError, ChunkKey};
use crate::cluster::database::Database;
use crate::cluster::notifier::Topic;
use crate::cluster::transaction::Transaction;
use crate::files::UploadRequest;
use crate::files::ledger::TOMBSTONES_MAX;
use crate::files::record::Record;
use crate::store::database_error::DatabaseError;
use crate::store::sql::{Result, Row, Sql as _, SqlError, values};

/// A chunk index above all real ones, which makes a lookup return the transfer's latest upload.
pub(super) const LATEST: u32 = u32::MAX;

/// Discarded chunks are deleted at once, and again after this delay to catch writes in flight.
const LATE_WRITES_MS: u64 = 600_000;

const LOOK_UP: &str = "SELECT record, (SELECT upload FROM uploads
        WHERE transfer = id AND first <= $2 ORDER BY first DESC LIMIT 1)
    FROM transfers WHERE id = $1";

/// Why a transaction is rolled back.
pub(super) enum Failure {
    Rejected(Rejection),
    Storage(ChunkError),
}

impl From<Rejection> for Failure {
    fn from(rejection: Rejection) -> Self {
        Self::Rejected(rejection)
    }
}

impl From<ChunkError> for Failure {
    fn from(error: ChunkError) -> Self {
        Self::Storage(error)
    }
}

impl From<SqlError> for Failure {
    fn from(error: SqlError) -> Self {
        Self::Storage(DatabaseError::from(error).into())
    }
}

/// A transfer's record and the number of one of its uploads, which is 0 if the transfer has ended.
pub(super) struct Found {
    pub(super) record: Record,
    pub(super) upload: i64,
}

impl Found {
    fn of(row: Row<'_>) -> Result<Self> {
        Ok(Self {
            record: Record::decode(&row.get::<Vec<u8>>(0)?).ok_or(SqlError::Damaged)?,
            upload: row.get::<Option<i64>>(1)?.unwrap_or(0),
        })
    }

    /// Reports a missing or expired transfer as unknown, even if its row hasn't been removed yet.
    fn current(found: Option<Self>, now_ms: u64) -> Result<Self, Rejection> {
        let found = found.filter(|found| !found.record.is_due(now_ms));
        found.ok_or(Rejection::TransferUnknown)
    }

    pub(super) fn live(found: Option<Self>, now_ms: u64) -> Result<Self, Rejection> {
        let found = Self::current(found, now_ms)?;
        found.record.stored().map(|_| found)
    }
}

/// Returns a transfer's record, and the number of the upload that holds chunk `index`.
pub(super) async fn look_up(
    database: &Database,
    id: TransferId,
    index: u32,
) -> Result<Option<Found>> {
    let (primary, id) = (database.primary()?, id.as_bytes().as_slice());
    let rows = database
        .query(&primary, LOOK_UP, &[&id, &i64::from(index)])
        .await?;
    rows.first().map(|row| Found::of(Row(row))).transpose()
}

/// A row of `garbage`: at `due_ms`, the chunk `from` and its upload's later ones are to be deleted.
#[derive(Clone, Copy)]
pub(super) struct Garbage {
    due_ms: i64,
    pub(super) from: ChunkKey,
}

/// Access to the transfer tables within one transaction, with a fixed current time.
pub(in crate::cluster) struct Records<'a> {
    pub(in crate::cluster) transaction: &'a Transaction<'a>,
    pub(in crate::cluster) now_ms: u64,
}

impl Records<'_> {
    /// Creates a transfer or resumes it, and makes `upload` the one that may append. Also returns
    /// whether that removed a live transfer that had expired.
    pub(super) fn begin(
        &self,
        request: &UploadRequest,
        upload: i64,
        life_ms: u64,
    ) -> Result<(Record, bool), Failure> {
        // This cluster-wide lock serializes all quota checks, so that the quotas are exact.
        self.transaction.lock("transfers", 0)?;
        let (id, mut found) = (request.id, self.lock(request.id)?);
        let due = found.take_if(|found| found.record.is_due(self.now_ms));
        let has_expired = due.is_some() && self.expire(id, self.now_ms)?;
        let usage = self.usage_without(id)?;
        let existing = found.as_ref().map(|found| &found.record);
        let record = request.admit(existing, usage, self.now_ms, life_ms)?;
        if let Some(Found { upload, .. }) = found {
            self.discard(upload, record.chunks)?;
        }
        self.save(id, &record)?;
        self.set_upload(id, record.chunks, upload)?;
        Ok((record, has_expired))
    }

    /// Records that the first `chunks` chunks are stored, or fails if `upload` has been replaced.
    /// If the full size isn't reserved yet, `growing` is the request with the quotas to recheck.
    pub(super) fn advance(
        &self,
        id: TransferId,
        upload: i64,
        chunks: u32,
        growing: Option<&UploadRequest>,
    ) -> Result<(), Failure> {
        if growing.is_some() {
            self.transaction.lock("transfers", 0)?;
        }
        let mut found = Found::live(self.lock(id)?, self.now_ms)?;
        if found.upload != upload {
            return Err(Rejection::Unavailable.into());
        }
        if let Some(request) = growing {
            request.check_growth(&found.record, self.usage_without(id)?)?;
        }
        (found.record.chunks, found.record.active_at_ms) = (chunks, self.now_ms);
        Ok(self.save(id, &found.record)?)
    }

    /// Changes a record, and returns whether that has ended the transfer.
    pub(super) fn edit(
        &self,
        id: TransferId,
        edit: impl FnOnce(&mut Record) -> Result<(), Rejection>,
    ) -> Result<bool, Failure> {
        let before = Found::current(self.lock(id)?, self.now_ms)?.record;
        let mut record = before.clone();
        edit(&mut record)?;
        if record == before {
            return Ok(false);
        }
        self.save(id, &record)?;
        if !record.is_live() {
            self.discard_uploads(id)?;
            let surplus = "DELETE FROM transfers WHERE id = ANY (ARRAY(
                SELECT id FROM transfers WHERE charge = 0 ORDER BY due_ms DESC OFFSET ?1))";
            self.transaction.run(surplus, values![TOMBSTONES_MAX])?;
        }
        Ok(!record.is_live())
    }

    /// Returns the transfers that [`Self::expire`] may remove.
    pub(super) fn due(&self, due_ms: u64) -> Result<Vec<TransferId>> {
        let query = "SELECT id FROM transfers WHERE due_ms <= ?1";
        let id = |row: Row<'_>| row.get(0).map(TransferId::from_bytes);
        self.transaction.sql().all(query, values![due_ms], id)
    }

    /// Removes a transfer if it has expired, and returns whether a live transfer was removed.
    pub(super) fn expire(&self, id: TransferId, due_ms: u64) -> Result<bool> {
        let was_live = match self.lock(id) {
            Ok(Some(Found { record, .. })) if record.is_due_by(self.now_ms, due_ms) => {
                record.is_live()
            }
            // Remove a corrupt record too: its row is due, and would block the expiry of others.
            Err(SqlError::Damaged) => false,
            other => return other.map(|_| false),
        };
        self.remove(id)?;
        Ok(was_live)
    }

    pub(super) fn next_garbage(&self) -> Result<Option<Garbage>> {
        let query = "SELECT due_ms, upload, first FROM garbage WHERE due_ms <= ?1 LIMIT 1";
        self.transaction
            .sql()
            .optional(query, values![self.now_ms], |row| {
                let (due_ms, upload, index) = (row.get(0)?, row.get(1)?, row.get(2)?);
                let from = ChunkKey { upload, index };
                Ok(Garbage { due_ms, from })
            })
    }

    pub(super) fn forget_garbage(&self, Garbage { due_ms, from }: Garbage) -> Result<()> {
        let statement = "DELETE FROM garbage WHERE due_ms = ?1 AND upload = ?2 AND first = ?3";
        self.transaction
            .run(statement, values![due_ms, from.upload, from.index])
            .map(drop)
    }

    pub(in crate::cluster) fn save(&self, id: TransferId, record: &Record) -> Result<()> {
        let statement = "INSERT INTO transfers VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (id)
            DO UPDATE SET record = ?2, account = ?3, charge = ?4, due_ms = ?5";
        let account = record.account.as_ref().map(TokenHash::as_bytes);
        let (charge, due_ms) = (record.charge(), record.due_ms());
        let values = values![id.as_bytes(), record.encode(), account, charge, due_ms];
        self.transaction.publish(Topic::transfer(&id));
        self.transaction.run(statement, values).map(drop)
    }

    pub(in crate::cluster) fn set_upload(
        &self,
        id: TransferId,
        first: u32,
        upload: i64,
    ) -> Result<()> {
        let statement = "INSERT INTO uploads VALUES (?1, ?2, ?3)
            ON CONFLICT (transfer, first) DO UPDATE SET upload = ?3";
        self.transaction
            .run(statement, values![id.as_bytes(), first, upload])
            .map(drop)
    }

    /// Reads a record without locking it.
    pub(in crate::cluster) fn read(&self, id: TransferId) -> Result<Option<Record>> {
        let sql = self.transaction.sql();
        let found = sql.optional(LOOK_UP, values![id.as_bytes(), LATEST], Found::of)?;
        Ok(found.map(|found| found.record))
    }

    /// Locks a transfer, and reads it with its latest upload.
    fn lock(&self, id: TransferId) -> Result<Option<Found>> {
        self.transaction.lock_id("transfer", id.as_bytes())?;
        self.transaction
            .sql()
            .optional(LOOK_UP, values![id.as_bytes(), LATEST], Found::of)
    }

    /// Returns the `usage` function for [`UploadRequest::admit`], over all live transfers but `id`.
    fn usage_without(&self, id: TransferId) -> Result<impl Fn(Option<TokenHash>) -> (usize, u64)> {
        let query = "SELECT account, count(*), sum(charge)::bigint FROM transfers
            WHERE charge > 0 AND id != ?1 GROUP BY account";
        let usage: BTreeMap<_, _> =
            self.transaction
                .sql()
                .all(query, values![id.as_bytes()], |row| {
                    let account = row.get::<Option<[u8; 32]>>(0)?.map(TokenHash::from_bytes);
                    Ok((account, (row.get::<usize>(1)?, row.get::<u64>(2)?)))
                })?;
        Ok(move |account: Option<TokenHash>| {
            let own = usage
                .iter()
                .filter(|(one, _)| account.is_none() || **one == account);
            own.fold((0, 0), |sum, (_, one)| (sum.0 + one.0, sum.1 + one.1))
        })
    }

    fn remove(&self, id: TransferId) -> Result<()> {
        self.discard_uploads(id)?;
        self.transaction.publish(Topic::transfer(&id));
        let statement = "DELETE FROM transfers WHERE id = ?1";
        self.transaction
            .run(statement, values![id.as_bytes()])
            .map(drop)
    }

    fn discard_uploads(&self, id: TransferId) -> Result<()> {
        let statement = "DELETE FROM uploads WHERE transfer = ?1 RETURNING upload";
        let sql = self.transaction.sql();
        let uploads: Vec<i64> =
            sql.all(statement, values![id.as_bytes()], |row| row.get::<i64>(0))?;
        uploads
            .into_iter()
            .try_for_each(|upload| self.discard(upload, 0))
    }

    fn discard(&self, upload: i64, first: u32) -> Result<()> {
        let statement =
            "INSERT INTO garbage VALUES (0, ?1, ?2), (?3, ?1, ?2) ON CONFLICT DO NOTHING";
        let later = self.now_ms + LATE_WRITES_MS;
        self.transaction
            .run(statement, values![upload, first, later])
            .map(drop)
    }
}
