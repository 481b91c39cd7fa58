//! The writer's access to the `recipients` and `blobs` tables. It assigns blob ids, and updates the
//! stored totals in the same transaction as the blobs. The caller commits.
//!
//! Invariants:
//! - `recipients` has exactly the recipients that have blobs;
//! - no id is reused: ids are reserved in blocks, and a restart continues after the last block.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use rusqlite::{Connection, Transaction, params};
use sealpost_protocol::key::NoisePublic;

use super::inboxes::{Inboxes, IndexEntry, Removed, SharedInboxes};
use super::spool::{ENVELOPE_BYTES_MIN, Spool, SpoolChanges, SpoolFolder};
use super::{PutAnswer, Seconds, StoreError, StoreOpenError};
use crate::store::sql::{self, Sql, values};

/// How many blob ids are reserved at once. Each reservation costs one extra row update, and a
/// restart skips the unused rest of the block.
const ID_BLOCK: u64 = 65_536;

/// An envelope that is queued for the next commit.
pub(super) struct Put {
    pub(super) recipient: NoisePublic,
    pub(super) envelope: Bytes,
    pub(super) bytes: u32,
    pub(super) expires_at: Seconds,
    pub(super) answer: PutAnswer,
}

/// The writes of the native endpoint that share one transaction.
#[derive(Default)]
pub(super) struct InboxBatch {
    pub(super) puts: Vec<Put>,
    pub(super) removed: Vec<Removed>,
}

/// A row of `recipients`, and how many blobs refer to it.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
struct Recipient {
    row: i64,
    blobs: u64,
}

/// The inboxes while the store is loading, keyed by their row id in `recipients`. Looking up a
/// million blobs by public key would take longer than reading them.
type Queues = BTreeMap<i64, (NoisePublic, VecDeque<IndexEntry>)>;

/// The changes to apply to the in-memory state once the transaction has committed.
pub(super) struct Applied {
    first_id: u64,
    ids_reserved: u64,
    recipients: BTreeMap<NoisePublic, Option<Recipient>>,
    spool: SpoolChanges,
}

/// The writer's in-memory state for the inbox tables.
pub(super) struct InboxTable {
    recipients: BTreeMap<NoisePublic, Recipient>,
    next_recipient: i64,
    next_id: u64,
    ids_reserved: u64,
    pub(super) spool: Spool,
}

impl InboxTable {
    /// Reads the tables once and fills `inboxes`.
    pub(super) fn load(
        connection: &Connection,
        spool: SpoolFolder,
        inboxes: &mut Inboxes,
    ) -> Result<Self, StoreOpenError> {
        let queues = load_queues(connection)?;
        let next_recipient = queues
            .last_key_value()
            .map_or(1, |(row, _)| row.saturating_add(1));
        let mut recipients = BTreeMap::new();
        for (row, (key, mut waiting)) in queues {
            let blobs = waiting.len() as u64;
            // A recipient without blobs, or with two rows, violates the table's invariant.
            if blobs == 0 || recipients.insert(key, Recipient { row, blobs }).is_some() {
                return Err(StoreOpenError::Damaged);
            }
            waiting.shrink_to_fit();
            inboxes.restore(key, waiting);
        }
        let query = "SELECT ids_reserved, blobs, bytes FROM meta";
        let (ids_reserved, blobs, bytes): (u64, u64, u64) =
            connection.query_row(query, [], |row| row.try_into())?;
        if (blobs, bytes) != (inboxes.stats().blobs, inboxes.stats().bytes) {
            return Err(StoreOpenError::Damaged);
        }
        // The next put writes a new reservation before it uses an id.
        let next_id = ids_reserved.saturating_add(1);
        Ok(Self {
            recipients,
            next_recipient,
            next_id,
            ids_reserved,
            spool: Spool::load(connection, spool)?,
        })
    }

    /// Writes a batch into the open transaction.
    pub(super) fn apply(
        &mut self,
        transaction: &Transaction<'_>,
        batch: &InboxBatch,
    ) -> sql::Result<Applied> {
        let recipients = self.merge(batch);
        for (key, after) in &recipients {
            write_recipient(transaction, key, self.recipients.get(key), after.as_ref())?;
        }
        let (first_id, ids_reserved) = self.take_ids(transaction, batch.puts.len() as u64)?;
        let mut spool = self.insert_blobs(transaction, batch, first_id, &recipients)?;
        let mut removed = Vec::from_iter(batch.removed.iter().map(|one| (one.id, one.bytes)));
        removed.sort_unstable();
        let mut delete = transaction.prepare_cached("DELETE FROM blobs WHERE id = ?1")?;
        for (id, bytes) in removed {
            delete.execute([id])?;
            if bytes >= ENVELOPE_BYTES_MIN && !self.spool.is_empty() {
                spool.remove(transaction, id)?;
            }
        }
        write_totals(transaction, batch)?;
        Ok(Applied {
            first_id,
            ids_reserved,
            recipients,
            spool,
        })
    }

    /// Computes the new state of each recipient in `batch`, which is `None` if it has no blob left.
    fn merge(&mut self, batch: &InboxBatch) -> BTreeMap<NoisePublic, Option<Recipient>> {
        let mut touched: BTreeMap<NoisePublic, Option<Recipient>> = BTreeMap::new();
        for put in &batch.puts {
            let known = self.recipients.get(&put.recipient).copied();
            let entry = touched.entry(put.recipient).or_insert(known);
            let recipient = entry.get_or_insert_with(|| {
                let row = self.next_recipient;
                self.next_recipient = row.saturating_add(1);
                Recipient { row, blobs: 0 }
            });
            recipient.blobs = recipient.blobs.saturating_add(1);
        }
        for removed in &batch.removed {
            let known = self.recipients.get(&removed.recipient).copied();
            let entry = touched.entry(removed.recipient).or_insert(known);
            if let Some(recipient) = entry {
                recipient.blobs = recipient.blobs.saturating_sub(1);
            }
        }
        for entry in touched.values_mut() {
            *entry = entry.filter(|recipient| recipient.blobs > 0);
        }
        touched
    }

    /// Allocates `count` consecutive blob ids, and returns the first id and the end of the reserved
    /// block. The ids are used up even if the commit fails.
    fn take_ids(&mut self, transaction: &Transaction<'_>, count: u64) -> sql::Result<(u64, u64)> {
        let first = self.next_id;
        self.next_id = first.saturating_add(count);
        if self.next_id.saturating_sub(1) <= self.ids_reserved {
            return Ok((first, self.ids_reserved));
        }
        let reserved = self.next_id.saturating_add(ID_BLOCK);
        transaction.run("UPDATE meta SET ids_reserved = ?1", values![reserved])?;
        Ok((first, reserved))
    }

    fn insert_blobs(
        &mut self,
        transaction: &Transaction<'_>,
        batch: &InboxBatch,
        first_id: u64,
        recipients: &BTreeMap<NoisePublic, Option<Recipient>>,
    ) -> sql::Result<SpoolChanges> {
        let is_large = |put: &Put| put.bytes >= ENVELOPE_BYTES_MIN;
        let large = (first_id..)
            .zip(&batch.puts)
            .filter(|(_, put)| is_large(put));
        let large = Vec::from_iter(large.map(|(id, put)| (id, &put.envelope)));
        let mut changes = SpoolChanges::default();
        let is_spooled = self.spool.add(transaction, &large, &mut changes)?;
        let mut insert = transaction.prepare_cached(
            "INSERT INTO blobs (id, recipient, expires_at, envelope) VALUES (?1, ?2, ?3, ?4)",
        )?;
        for (id, put) in (first_id..).zip(&batch.puts) {
            // Fail now, because a blob without a recipient row would break the next startup.
            let recipient = recipients.get(&put.recipient).copied().flatten();
            let Recipient { row, .. } = recipient.ok_or(rusqlite::Error::QueryReturnedNoRows)?;
            let inline: &[u8] = match is_spooled && is_large(put) {
                true => &[],
                false => &put.envelope,
            };
            insert.execute(params![id, row, put.expires_at.0, inline])?;
        }
        Ok(changes)
    }

    /// Updates the in-memory state after a successful commit, and then confirms each put.
    pub(super) fn committed(
        &mut self,
        mut batch: InboxBatch,
        applied: Applied,
        shared: &SharedInboxes,
    ) {
        for (key, after) in applied.recipients {
            match after {
                Some(recipient) => self.recipients.insert(key, recipient),
                None => self.recipients.remove(&key),
            };
        }
        self.ids_reserved = applied.ids_reserved;
        let mut inboxes = shared.lock();
        for (id, put) in (applied.first_id..).zip(&mut batch.puts) {
            let waiting = IndexEntry {
                id,
                bytes: put.bytes,
                expires_at: put.expires_at,
            };
            inboxes.insert(put.recipient, waiting, &put.envelope);
            inboxes.keep_lease(id, &mut put.answer.room);
        }
        drop(inboxes);
        for put in batch.puts {
            put.answer.send(Ok(()));
        }
        self.spool.committed(applied.spool);
    }
}

impl InboxBatch {
    /// Releases each put's reserved quota and fails it with `error`. Returns the deletes to retry.
    pub(super) fn failed(self, error: StoreError, shared: &SharedInboxes) -> Vec<Removed> {
        let mut inboxes = shared.lock();
        for put in &self.puts {
            inboxes.release(put.recipient, put.bytes);
        }
        drop(inboxes);
        for put in self.puts {
            put.answer.send(Err(error));
        }
        self.removed
    }
}

fn load_queues(connection: &Connection) -> Result<Queues, StoreOpenError> {
    let sql: &dyn Sql = connection;
    let mut queues: Queues = sql.all("SELECT id, key FROM recipients", &[], |row| {
        let key = NoisePublic::from_bytes(row.get(1)?);
        Ok((row.get(0)?, (key, VecDeque::new())))
    })?;
    let mut statement = connection.prepare("SELECT * FROM blob_sizes ORDER BY id")?;
    let mut rows = statement.query([])?;
    while let Some(row) = rows.next()? {
        let (_, waiting) = queues
            .get_mut(&row.get(1)?)
            .ok_or(StoreOpenError::Damaged)?;
        waiting.push_back(IndexEntry {
            id: row.get(0)?,
            bytes: row.get(3)?,
            expires_at: Seconds(row.get(2)?),
        });
    }
    Ok(queues)
}

fn write_recipient(
    transaction: &Transaction<'_>,
    key: &NoisePublic,
    before: Option<&Recipient>,
    after: Option<&Recipient>,
) -> sql::Result<()> {
    let insert = "INSERT INTO recipients (id, key) VALUES (?1, ?2)";
    let delete = "DELETE FROM recipients WHERE id = ?1";
    match (before, after) {
        (None, Some(new)) => transaction.run(insert, values![new.row, key.as_bytes()]),
        (Some(old), None) => transaction.run(delete, values![old.row]),
        _ => return Ok(()),
    }
    .map(drop)
}

fn write_totals(transaction: &Transaction<'_>, batch: &InboxBatch) -> sql::Result<()> {
    let added = batch.puts.iter().map(|put| (1, i64::from(put.bytes)));
    let removed = batch.removed.iter().map(|one| (-1, -i64::from(one.bytes)));
    let change = added
        .chain(removed)
        .fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
    if change != (0, 0) {
        let statement = "UPDATE meta SET blobs = blobs + ?1, bytes = bytes + ?2";
        transaction.run(statement, values![change.0, change.1])?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::{PutRoom, PutTicket, schema};
    use super::*;
    use crate::limits::StoreLimits;

    const ALICE: NoisePublic = NoisePublic::from_bytes([1; 32]);

    /// Creates a store with one blob, runs the SQL in `change`, and loads the store.
    fn load_after(change: &str) -> Result<InboxTable, StoreOpenError> {
        let folder = tempfile::tempdir().unwrap();
        let (connection, _lock) = schema::open(&folder.path().join("inbox.db"), false).unwrap();
        let rows = "INSERT INTO recipients VALUES (7, zeroblob(32));
            UPDATE meta SET blobs = 1, bytes = 3;
            INSERT INTO blobs VALUES (1, 7, 10, x'010203');";
        connection.execute_batch(rows).unwrap();
        connection.execute_batch(change).unwrap();
        InboxTable::load(
            &connection,
            SpoolFolder::beside(&folder.path().join("inbox.db")),
            &mut Inboxes::new(StoreLimits::default()),
        )
    }

    #[test]
    fn a_store_whose_counts_are_wrong_is_damaged() {
        assert!(load_after("").is_ok());
        for change in [
            "UPDATE meta SET blobs = 2",
            "UPDATE meta SET bytes = 2",
            "UPDATE meta SET bytes = -1",
            "DELETE FROM blobs",
            "DELETE FROM recipients",
            "INSERT INTO recipients VALUES (8, randomblob(32))",
            "INSERT INTO recipients VALUES (8, randomblob(31))",
        ] {
            let error = load_after(change).err();
            assert_eq!(error, Some(StoreOpenError::Damaged), "{change}");
        }
    }

    /// Counts that have gone wrong in memory fail the batch instead of losing its blobs.
    #[test]
    fn a_blob_without_a_recipient_is_never_written() {
        let folder = tempfile::tempdir().unwrap();
        let (mut connection, _lock) = schema::open(&folder.path().join("inbox.db"), false).unwrap();
        let mut inboxes = Inboxes::new(StoreLimits::default());
        let spool = SpoolFolder::beside(&folder.path().join("inbox.db"));
        let mut table = InboxTable::load(&connection, spool, &mut inboxes).unwrap();
        let (answer, _ticket) = PutTicket::new(PutRoom::uncounted());
        let put = Put {
            recipient: ALICE,
            envelope: Bytes::from_static(b"abc"),
            bytes: 3,
            expires_at: Seconds(1),
            answer,
        };
        let unknown = Removed {
            recipient: ALICE,
            id: 99,
            bytes: 3,
        };
        let batch = InboxBatch {
            puts: vec![put],
            removed: vec![unknown],
        };
        let transaction = connection.transaction().unwrap();
        let error = table.apply(&transaction, &batch).err().unwrap();
        assert_eq!(StoreError::from(error), StoreError::Damaged);
    }
}
