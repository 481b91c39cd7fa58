//! A small pool of read-only connections, which load envelopes concurrently with the writer.
//!
//! Connections are opened on demand and used on blocking threads. Reads are short, and each holds
//! the [`ReadGate`], which the writer closes briefly to restart the WAL.
//!
//! Once a blob has failed to load, health checks fail until it is readable or deleted. A generic
//! test query would miss the damage, because it doesn't touch the blob's page.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use rusqlite::Connection;
use sealpost_protocol::link::key::Direction;
use tokio::sync::Semaphore;

use super::inboxes::Found;
use super::schema::open_reader;
use super::spool::SpoolFolder;
use super::wal::ReadGate;
use super::{Blob, BlobId, Chunk, StoreError, mailbox_rows};
use crate::metrics::StoreMetrics;
use crate::os::lock;
use crate::store::sql::SqlError;

const READERS_MAX: usize = 2;

#[derive(Clone)]
pub(super) struct Readers {
    path: PathBuf,
    gate: ReadGate,
    /// Limits the connections, whether idle or in use, to `READERS_MAX`.
    permits: Arc<Semaphore>,
    idle: Arc<Mutex<Vec<Connection>>>,
    /// Whether the last read failed, so that a bad disk is logged once and not per session.
    is_failing: Arc<AtomicBool>,
    /// The id of the blob that most recently failed to load, or [`BlobId::START`] if there is none.
    unreadable: Arc<AtomicU64>,
    metrics: Arc<StoreMetrics>,
}

impl Readers {
    pub(super) fn new(path: PathBuf, gate: ReadGate, metrics: Arc<StoreMetrics>) -> Self {
        let idle = Arc::new(Mutex::new(Vec::new()));
        Self {
            path,
            gate,
            permits: Arc::new(Semaphore::new(READERS_MAX)),
            idle,
            is_failing: Arc::default(),
            unreadable: Arc::new(AtomicU64::new(BlobId::START.as_u64())),
            metrics,
        }
    }

    /// Loads the envelopes of `found` that aren't cached, skipping blobs that were deleted since.
    /// The batch stops before an unreadable blob; if that blob is the first, this returns its
    /// error.
    pub(super) async fn fill(&self, found: Vec<Found>) -> Result<Chunk, StoreError> {
        let spool = SpoolFolder::beside(&self.path);
        let filled = self
            .run(move |connection| Ok(fill(connection, &spool, found)))
            .await;
        let (chunk, failure) = match filled {
            Ok((chunk, failure)) => (chunk, failure),
            Err(error) => (None, Some((BlobId::START, error))),
        };
        if let Some((blob, error)) = failure {
            self.metrics.read_failures.inc();
            self.unreadable.store(blob.as_u64(), Ordering::Relaxed);
            self.log_transition(Some(&error));
            return chunk.ok_or(error);
        }
        let chunk = chunk.ok_or(StoreError::Damaged)?;
        let unreadable = self.unreadable.load(Ordering::Relaxed);
        if chunk
            .blobs
            .iter()
            .any(|blob| blob.id.as_u64() == unreadable)
        {
            self.clear_unreadable(unreadable);
        }
        self.log_transition(None);
        Ok(chunk)
    }

    /// Reads the envelopes in a range of sequence numbers, from one direction of a link mailbox.
    pub(super) async fn envelopes(
        &self,
        slots: (u64, Direction),
        range: (u64, u64),
    ) -> Result<Vec<(u64, Bytes)>, StoreError> {
        let read = self.run(move |connection| mailbox_rows::envelopes(connection, slots, range));
        let read: Result<Vec<_>, StoreError> = read.await;
        if let Err(error) = &read {
            self.metrics.read_failures.inc();
            self.log_transition(Some(error));
        }
        read
    }

    /// Runs a health check: a small test query, and a retry of the blob that last failed to load.
    pub(super) async fn check(&self) -> Result<(), StoreError> {
        let unreadable = self.unreadable.load(Ordering::Relaxed);
        let spool = SpoolFolder::beside(&self.path);
        let checked = self.run(move |connection| {
            connection.query_row("SELECT store_version FROM meta", [], |_| Ok(()))?;
            Ok(spool.envelope(connection, unreadable).map(drop))
        });
        let checked = checked.await.flatten();
        if checked.is_ok() {
            self.clear_unreadable(unreadable);
        }
        self.log_transition(checked.as_ref().err());
        checked
    }

    /// Clears the record of an unreadable blob, unless a different blob has failed since.
    fn clear_unreadable(&self, unreadable: u64) {
        let (start, order) = (BlobId::START.as_u64(), Ordering::Relaxed);
        let _ = self
            .unreadable
            .compare_exchange(unreadable, start, order, order);
    }

    pub(super) async fn run<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Connection) -> Result<T, SqlError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let permit = Arc::clone(&self.permits).acquire_owned().await;
        let permit = permit.map_err(|_| StoreError::Closed)?;
        let readers = self.clone();
        let task = tokio::task::spawn_blocking(move || {
            let connection = readers.take()?;
            let passing = readers.gate.pass();
            let result = read(&connection).map_err(StoreError::from);
            drop(passing);
            readers.give_back(connection);
            drop(permit);
            result
        });
        task.await.unwrap_or(Err(StoreError::Closed))
    }

    fn log_transition(&self, error: Option<&StoreError>) {
        let is_failing =
            error.is_some() || self.unreadable.load(Ordering::Relaxed) != BlobId::START.as_u64();
        let was_failing = self.is_failing.swap(is_failing, Ordering::Relaxed);
        match error {
            Some(error) if !was_failing => {
                tracing::warn!(%error, "reading waiting messages failed");
            }
            None if was_failing && !is_failing => tracing::info!("the store can be read again"),
            Some(_) | None => {}
        }
    }

    fn take(&self) -> Result<Connection, StoreError> {
        let idle = lock(&self.idle).pop();
        match idle {
            Some(connection) => Ok(connection),
            None => Ok(open_reader(&self.path)?),
        }
    }

    fn give_back(&self, connection: Connection) {
        if !self.permits.is_closed() {
            lock(&self.idle).push(connection);
        }
    }

    /// Closes the idle connections. Those in use are closed when their reads finish.
    pub(super) fn close(&self) {
        self.permits.close();
        lock(&self.idle).clear();
    }
}

/// Loads envelopes until one fails. Returns the batch so far, if any, and the failure, if any.
fn fill(
    connection: &Connection,
    spool: &SpoolFolder,
    found: Vec<Found>,
) -> (Option<Chunk>, Option<(BlobId, StoreError)>) {
    let mut blobs = Vec::with_capacity(found.len());
    let mut last = None;
    let chunk = |blobs, last: Option<BlobId>| last.map(|through| Chunk { blobs, through });
    for Found { id, envelope } in found {
        let envelope = match envelope {
            Some(envelope) => Some(envelope),
            None => match spool.envelope(connection, id.as_u64()) {
                Ok(envelope) => envelope,
                Err(error) => return (chunk(blobs, last), Some((id, error))),
            },
        };
        blobs.extend(envelope.map(|envelope| Blob { id, envelope }));
        last = Some(id);
    }
    (chunk(blobs, last), None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::schema;

    #[tokio::test]
    async fn failure_flag_stays_set_until_a_read_succeeds() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let readers = Readers::new(path.clone(), ReadGate::default(), Arc::default());
        let is_failing = || readers.is_failing.load(Ordering::Relaxed);
        assert!(!is_failing());
        for _ in 0..2 {
            readers.check().await.unwrap_err();
            assert!(is_failing());
        }
        let _store = schema::open(&path, false).unwrap();
        readers.check().await.unwrap();
        assert!(!is_failing());
    }

    /// Creates three blobs, and returns the file offset of an overflow page of the second.
    fn store_of_three(path: &std::path::Path) -> usize {
        let (connection, _lock) = schema::open(path, false).unwrap();
        connection
            .execute_batch("INSERT INTO recipients VALUES (7, zeroblob(32)); UPDATE meta SET blobs = 3, bytes = 90000")
            .unwrap();
        for id in 1_u8..=3 {
            let blob = rusqlite::params![id, vec![0xa0 + id; 30_000]];
            let insert = "INSERT INTO blobs VALUES (?1, 7, 10, ?2)";
            connection.execute(insert, blob).unwrap();
        }
        let emptied = "PRAGMA wal_checkpoint(TRUNCATE)";
        connection.query_row(emptied, [], |_| Ok(())).unwrap();
        let pages = std::fs::read(path).unwrap();
        let size = schema::PAGE_BYTES as usize;
        let is_second = |page: &[u8]| page[4..].iter().all(|byte| *byte == 0xa2);
        let page = pages.chunks(size).position(is_second).unwrap();
        page * size
    }

    fn found(ids: std::ops::RangeInclusive<u64>) -> Vec<Found> {
        let found = |id| Found {
            id: BlobId::from_u64(id),
            envelope: None,
        };
        ids.map(found).collect()
    }

    #[tokio::test]
    async fn unreadable_blob_fails_health_checks_but_not_earlier_blobs() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let place = store_of_three(&path);
        let metrics = Arc::<StoreMetrics>::default();
        let readers = Readers::new(path.clone(), ReadGate::default(), Arc::clone(&metrics));
        let sound = std::fs::read(&path).unwrap();
        let mut harmed = sound.clone();
        harmed[place..place + 4].fill(0xff);
        std::fs::write(&path, harmed).unwrap();
        let chunk = readers.fill(found(1..=3)).await.unwrap();
        let ids: Vec<u64> = chunk.blobs.iter().map(|blob| blob.id.as_u64()).collect();
        assert_eq!((ids, chunk.through.as_u64()), (vec![1], 1));
        let refused = readers.fill(found(2..=3)).await.unwrap_err();
        assert_eq!(refused, StoreError::Damaged);
        assert_eq!(metrics.read_failures.get(), 2);
        readers.fill(found(3..=3)).await.unwrap();
        assert_eq!(readers.check().await, Err(StoreError::Damaged));
        assert!(readers.is_failing.load(Ordering::Relaxed));
        // Drop the connections, because they have cached the damaged page.
        readers.idle.lock().unwrap().clear();
        std::fs::write(&path, sound).unwrap();
        assert_eq!(readers.check().await, Ok(()));
        assert!(!readers.is_failing.load(Ordering::Relaxed));
    }
}
