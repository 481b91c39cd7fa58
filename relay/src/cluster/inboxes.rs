//! Inboxes in PostgreSQL: one [`writer`] per relay, and sessions that read when they are notified.

mod accounts;
mod statements;
mod writer;

use std::sync::{Arc, Mutex};

use async_trait::async_trait;
use bytes::Bytes;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use tokio::sync::Notify;
use tokio::time::timeout;
use tokio_postgres::Row;
use tokio_util::sync::DropGuard;

use self::accounts::{Push, Rules};
use self::writer::{PutGroup, Queue, Removal};
use super::connection::{Primary, TIMEOUT};
use super::database::Database;
use super::notifier::{Subscription, Topic};
use super::registrations::ClusterRegistrations;
use super::totals::{self, Totals};
use crate::backend::admission::Submission;
use crate::backend::{Inboxes, OpenInbox, Registrations as _};
use crate::config::Config;
use crate::limits::{
    BLOB_OVERHEAD_BYTES, InboxUsage, StoreLimits, charged_bytes, full_threshold, is_nearly_full,
};
use crate::os::lock;
use crate::store::database_error::DatabaseError;
use crate::store::{
    Blob, BlobId, CHUNK_BLOBS_MAX, CHUNK_BYTES_MAX, Capacity, Chunk, PutRoom, PutTicket, Seconds,
    StoreError, Sums, sql,
};

/// The limits on inboxes per query for expired blobs, and per transaction that deletes them.
const EXPIRED_FOUND_MAX: i64 = 4_096;
const EXPIRED_AT_ONCE: usize = 32;

pub(super) struct ClusterInboxes {
    database: Arc<Database>,
    registrations: Arc<ClusterRegistrations>,
    queue: Queue,
    limits: StoreLimits,
    life_ms: u64,
    closing: Mutex<Option<DropGuard>>,
}

impl ClusterInboxes {
    /// Starts the writer. `closing` disconnects the database when the result is closed or dropped.
    pub(super) fn start(
        database: &Arc<Database>,
        config: &Config,
        registrations: &Arc<ClusterRegistrations>,
        closing: DropGuard,
    ) -> Arc<Self> {
        let rules = Rules::of(config);
        Arc::new(Self {
            queue: writer::spawn(Arc::clone(database), Arc::clone(registrations), rules),
            database: Arc::clone(database),
            registrations: Arc::clone(registrations),
            limits: config.store,
            life_ms: config.life_ms,
            closing: Mutex::new(Some(closing)),
        })
    }

    /// Appends a push to `group`, unless its recipient has no inbox.
    fn add_to(
        &self,
        group: &mut PutGroup,
        push: Submission,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, Rejection> {
        if self.registrations.registry().excludes(&push.recipient) {
            return Err(Rejection::NotRegistered);
        }
        let (answer, ticket) = PutTicket::new(room);
        let push = Push {
            recipient: push.recipient,
            envelope: push.envelope,
            token: push.token.map(|token| token.hash()),
            expires_at: Seconds::expiry(now_ms, self.life_ms),
            now_ms,
            needs_previous: !group.is_empty(),
        };
        group.push((push, answer));
        Ok(ticket)
    }

    async fn usage(&self, inbox: NoisePublic) -> Result<InboxUsage, DatabaseError> {
        let (primary, key) = (self.database.primary()?, inbox.as_bytes().as_slice());
        let query = "SELECT blobs, bytes FROM recipients WHERE key = $1";
        let mut usage = InboxUsage::default();
        for row in self.database.query(&primary, query, &[&key]).await? {
            usage.blobs = sql::Row(&row).get(0)?;
            usage.bytes = charged_bytes(usage.blobs, sql::Row(&row).get(1)?);
        }
        Ok(usage)
    }

    async fn expire_some(&self, now: Seconds) -> Result<bool, StoreError> {
        let (primary, until) = (self.database.primary()?, i64::from(now.0));
        let query = "SELECT key FROM recipients WHERE first_expiry <= $1 LIMIT $2";
        let rows = self
            .database
            .query(&primary, query, &[&until, &EXPIRED_FOUND_MAX])
            .await?;
        for rows in rows.chunks(EXPIRED_AT_ONCE) {
            let keys = rows.iter().map(|row| key_of(row, 0));
            let removal = Removal::Expired(keys.collect::<Result<_, _>>()?, now);
            self.queue.remove(Arc::clone(&primary), removal).await?;
        }
        Ok(!rows.is_empty())
    }

    /// Refreshes the cached statistics, which takes a full scan of `recipients`.
    async fn read_stats(&self) -> Result<(), DatabaseError> {
        let (database, primary) = (&self.database, self.database.primary()?);
        let totals = Totals::of_rows(&database.query(&primary, totals::READ, &[]).await?)?;
        let query = "SELECT * FROM
            (SELECT count(*) FILTER (WHERE blobs >= $1 OR bytes + blobs * $2 > $3), min(first_expiry)
             FROM recipients) AS inboxes,
            (SELECT count(*), coalesce(sum(charge), 0)::bigint FROM transfers WHERE charge > 0) AS files";
        let (blobs, bytes) = (
            self.limits.inbox_blobs_max,
            full_threshold(self.limits.inbox_bytes_max),
        );
        let [blobs, overhead, bytes] = [blobs, BLOB_OVERHEAD_BYTES, bytes].map(signed);
        for row in database
            .query(&primary, query, &[&blobs, &overhead, &bytes])
            .await?
        {
            let first_expiry: Option<i64> = row.try_get(1)?;
            let mut stats = lock(&database.stats);
            (stats.totals, stats.full_inboxes) = (totals, sql::Row(&row).get(0)?);
            stats.first_expiry_ms = first_expiry.map(|seconds| seconds.cast_unsigned() * 1_000);
            stats.transfers = (sql::Row(&row).get(2)?, sql::Row(&row).get(3)?);
        }
        Ok(())
    }
}

#[async_trait]
impl Inboxes for ClusterInboxes {
    fn put(&self, push: Submission, room: PutRoom, now_ms: u64) -> Result<PutTicket, Rejection> {
        let mut group = Vec::new();
        let ticket = self.add_to(&mut group, push, room, now_ms)?;
        self.queue.put(group);
        Ok(ticket)
    }

    fn put_batch(
        &self,
        pushes: Vec<(Submission, PutRoom)>,
        now_ms: u64,
    ) -> Vec<Result<PutTicket, Rejection>> {
        let (mut group, mut results) = (Vec::new(), Vec::new());
        for (push, room) in pushes {
            results.push(self.add_to(&mut group, push, room, now_ms));
            if results.last().is_some_and(Result::is_err) {
                break;
            }
        }
        self.queue.put(group);
        results
    }

    async fn is_full(&self, inbox: NoisePublic) -> bool {
        let usage = self.usage(inbox).await;
        usage.is_ok_and(|usage| self.limits.is_inbox_full(usage))
    }

    fn open(&self, device: NoisePublic, notifier: Arc<Notify>) -> Box<dyn OpenInbox> {
        Box::new(ClusterInbox {
            // Subscribe before getting the primary, so that a failover in between isn't missed.
            changes: self
                .database
                .notifier
                .subscribe(Topic::inbox(&device), notifier),
            primary: self.database.primary(),
            database: Arc::clone(&self.database),
            queue: self.queue.clone(),
            device,
        })
    }

    async fn expire(&self, now_ms: u64) -> bool {
        self.expire_some(Seconds::at(now_ms)).await.unwrap_or(false)
    }

    fn sums(&self) -> Sums {
        lock(&self.database.stats).totals.inboxes
    }

    fn first_expiry_ms(&self) -> Option<u64> {
        lock(&self.database.stats).first_expiry_ms
    }

    fn capacity(&self) -> Capacity {
        let stats = *lock(&self.database.stats);
        Capacity {
            is_full: stats.totals.inboxes.inboxes >= self.limits.inboxes_max
                || is_nearly_full(stats.totals.charged(), self.limits.total_bytes_max),
            full_inboxes: stats.full_inboxes,
        }
    }

    async fn refresh_stats(&self) {
        let _ = self.read_stats().await;
    }

    async fn check(&self) -> Result<(), StoreError> {
        Ok(self.database.primary().map(drop)?)
    }

    fn database_error(&self) -> Option<DatabaseError> {
        self.database.primary().err()
    }

    async fn close(&self) -> Result<(), StoreError> {
        let _closing = lock(&self.closing).take();
        let finishing = async {
            self.queue.close().await;
            if let Ok(primary) = self.database.primary() {
                // If this fails, the other relays find the changes when they next poll.
                let _ = self.database.notifier.flush(&primary.control).await;
            }
        };
        timeout(TIMEOUT, finishing)
            .await
            .map_err(|_| StoreError::Io)
    }
}

struct ClusterInbox {
    database: Arc<Database>,
    primary: Result<Arc<Primary>, DatabaseError>,
    changes: Subscription,
    queue: Queue,
    device: NoisePublic,
}

impl ClusterInbox {
    async fn read_chunk(&self, after: BlobId, now: Seconds) -> Result<Chunk, DatabaseError> {
        // PostgreSQL loads an out-of-line (TOAST) envelope only if the query returns it.
        let query = "SELECT id, envelope FROM (
                SELECT id, envelope,
                    sum(length(envelope)) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING) AS through
                FROM blobs WHERE recipient = $1 AND id > $2 AND expires_at > $3
                ORDER BY id LIMIT $4
            ) AS waiting WHERE through - length(envelope) < $5 ORDER BY id";
        let (primary, key) = (self.primary.clone()?, self.device.as_bytes().as_slice());
        let [blobs_max, bytes_max] = [CHUNK_BLOBS_MAX, CHUNK_BYTES_MAX].map(|n| signed(n as u64));
        let (from, now) = (signed(after.as_u64()), i64::from(now.0));
        let reading = self
            .database
            .query(
                &primary,
                query,
                &[&key, &from, &now, &blobs_max, &bytes_max],
            )
            .await;
        let mut blobs = Vec::new();
        for row in reading? {
            blobs.push(Blob {
                id: BlobId::from_u64(sql::Row(&row).get(0)?),
                envelope: Bytes::copy_from_slice(row.try_get(1)?),
            });
        }
        let bytes: usize = blobs.iter().map(|blob| blob.envelope.len()).sum();
        if blobs.len() >= CHUNK_BLOBS_MAX || bytes >= CHUNK_BYTES_MAX {
            self.changes.put_back();
        }
        let through = blobs.last().map_or(after, |blob| blob.id);
        Ok(Chunk { blobs, through })
    }
}

#[async_trait]
impl OpenInbox for ClusterInbox {
    async fn read(&self, after: BlobId, now_ms: u64) -> Result<Chunk, StoreError> {
        if !self.changes.take() {
            let (blobs, through) = (Vec::new(), after);
            return Ok(Chunk { blobs, through });
        }
        let read = Box::pin(self.read_chunk(after, Seconds::at(now_ms))).await;
        Ok(read.inspect_err(|_| self.database.metrics.read_failures.inc())?)
    }

    async fn acknowledge(&self, blobs: Vec<BlobId>) -> Result<(), StoreError> {
        let removal = Removal::Acknowledged(self.device, blobs);
        self.queue.remove(self.primary.clone()?, removal).await
    }
}

/// Converts to a `bigint`. Saturating is safe, because no real id or usage reaches `i64::MAX`.
fn signed(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

fn key_of(row: &Row, index: usize) -> sql::Result<NoisePublic> {
    sql::Row(row).get(index).map(NoisePublic::from_bytes)
}
