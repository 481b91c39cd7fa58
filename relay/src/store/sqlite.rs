//! The store of a single relay: SQLite behind one writer thread. This module connects the database
//! file, the in-memory index, the writer and the readers, each of which has its own module.

mod mailbox_commands;
mod put_group;
mod wormhole_commands;

use std::path::Path;
use std::sync::mpsc::{self, SendError, Sender};
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};

use bytes::Bytes;
use rusqlite::Connection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::limit::ENVELOPE_BYTES_MAX;
use tokio::sync::{Notify, oneshot};
use tokio_util::sync::CancellationToken;

use super::disk::DiskFloor;
use super::inbox_table::InboxTable;
use super::inboxes::{Capacity, InboxWatch, Inboxes, Removed, SharedInboxes, Sums};
use super::mailbox_table::MailboxTable;
use super::mailboxes::SharedMailboxes;
use super::reader::Readers;
use super::schema::{self, StoreOpenError};
use super::spool::SpoolFolder;
use super::wal::{ReadGate, Wal};
use super::wormhole_table::WormholeTable;
use super::wormholes::SharedWormholes;
use super::writer::{Command, Write, Writer};
use super::{
    Blob, BlobId, Chunk, InboxStore, PutRefusal, PutRoom, PutTicket, Seconds, StoreError,
    StoreFuture, StoreSettings,
};
use crate::limits::InboxUsage;
use crate::metrics::StoreMetrics;
use crate::os::lock;

/// The batch size for removing expired blobs, so that the lock and the writer aren't held for long.
const EXPIRED_AT_ONCE: usize = 4_096;

/// A store in an SQLite database. Close it before dropping it, or queued writes may be lost. Writes
/// that were already confirmed are durable either way.
pub struct SqliteStore {
    settings: StoreSettings,
    shared: SharedInboxes,
    shared_mailboxes: SharedMailboxes,
    shared_wormholes: SharedWormholes,
    commands: Sender<Command>,
    readers: Readers,
    disk: DiskFloor,
    metrics: Arc<StoreMetrics>,
    thread: Mutex<Option<JoinHandle<()>>>,
    ended: CancellationToken,
}

impl SqliteStore {
    /// Opens or creates the store at `path`, and loads its index into memory. If `reset` is set, a
    /// store that is too old to be migrated is emptied; other stores are unaffected.
    ///
    /// # Errors
    ///
    /// Fails if the file is locked, unwritable, damaged or incompatible. It is then left unchanged.
    pub fn open(path: &Path, settings: StoreSettings, reset: bool) -> Result<Self, StoreOpenError> {
        let (mut connection, lock) = schema::open(path, reset)?;
        let mut inboxes = Inboxes::new(settings.limits);
        let inbox = InboxTable::load(&connection, SpoolFolder::beside(path), &mut inboxes)?;
        let mailbox = MailboxTable::load(&connection)?;
        inboxes.set_mailbox_charge(mailbox.charged());
        let wormhole = WormholeTable::load(&connection)?;
        inboxes.set_wormhole_charge(wormhole.charged());
        schema::enable_checkpoint_on_close(&connection)?;
        let gate = ReadGate::default();
        let wal = Wal::new(&mut connection, gate.clone())?;
        let shared = SharedInboxes::new(inboxes);
        let shared_mailboxes = mailbox.shared();
        let shared_wormholes = SharedWormholes::new(wormhole.stats());
        let disk = DiskFloor::new(path, settings.limits.disk_free_bytes_min);
        let metrics = Arc::<StoreMetrics>::default();
        let readers = Readers::new(path.to_owned(), gate, Arc::clone(&metrics));
        let (commands, receiver) = mpsc::channel();
        let writer = Writer {
            connection,
            inbox,
            mailbox,
            wormhole,
            shared: shared.clone(),
            shared_mailboxes: shared_mailboxes.clone(),
            shared_wormholes: shared_wormholes.clone(),
            disk: disk.clone(),
            wal,
            metrics: Arc::clone(&metrics),
            commands: receiver,
            pace: settings.pace,
            is_failing: false,
            _lock: lock,
        };
        let ended = CancellationToken::new();
        let end = ended.clone().drop_guard();
        let thread = thread::Builder::new()
            .name("relay-writer".to_owned())
            .spawn(move || {
                // This guard cancels `ended` when the thread exits, even if it panics.
                let _end = end;
                writer.run();
            })
            .map_err(|error| StoreOpenError::Thread(error.kind()))?;
        let thread = Mutex::new(Some(thread));
        Ok(Self {
            settings,
            shared,
            shared_mailboxes,
            shared_wormholes,
            commands,
            readers,
            disk,
            metrics,
            thread,
            ended,
        })
    }

    pub(crate) fn metrics(&self) -> Arc<StoreMetrics> {
        Arc::clone(&self.metrics)
    }

    /// Returns a token that is cancelled when the writer thread exits or panics.
    pub(crate) fn ended(&self) -> CancellationToken {
        self.ended.clone()
    }

    /// Runs `job` on the writing connection, between two commits.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce(&Connection) -> T + Send + 'static,
    ) -> Result<T, StoreError> {
        let (reply, result) = oneshot::channel();
        let job = Box::new(move |connection: &Connection| drop(reply.send(job(connection))));
        // If the writer has stopped, the job is dropped, and awaiting `result` fails below.
        drop(self.commands.send(Command::Run(job)));
        result.await.map_err(|_| StoreError::Closed)
    }

    /// Returns whether the writer thread is running. Without it, reads work but all writes fail.
    fn has_writer(&self) -> bool {
        let thread = lock(&self.thread);
        thread.as_ref().is_some_and(|thread| !thread.is_finished())
    }

    fn queue_expired(&self, expired: Vec<Removed>) {
        self.metrics.expired.inc_by(expired.len() as u64);
        self.queue_removal(expired);
    }

    /// Queues a write for the writer thread. If that thread has exited, the write is dropped, which
    /// its caller sees as [`StoreError::Closed`].
    fn queue(&self, write: Write) {
        let sent = self.commands.send(Command::Write(write));
        if let Err(SendError(Command::Write(Write::Puts(puts)))) = sent {
            for put in puts {
                self.shared.lock().release(put.recipient, put.bytes);
                put.answer.send(Err(StoreError::Closed));
            }
        }
    }

    fn queue_removal(&self, removed: Vec<Removed>) {
        if !removed.is_empty() {
            // If the writer has stopped, the rows stay on disk and are loaded at the next start.
            let _ = self.commands.send(Command::Write(Write::Remove(removed)));
        }
    }
}

impl InboxStore for SqliteStore {
    fn put(
        &self,
        recipient: NoisePublic,
        envelope: Bytes,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, PutRefusal> {
        self.put_group().add(recipient, envelope, room, now_ms)
    }

    fn delete_all(&self, device: NoisePublic, blobs: &[BlobId]) {
        let mut inboxes = self.shared.lock();
        let removed = blobs
            .iter()
            .filter_map(|blob| inboxes.remove(device, blob.as_u64()))
            .collect();
        drop(inboxes);
        self.queue_removal(removed);
    }

    fn read(&self, device: NoisePublic, after: BlobId, now_ms: u64) -> StoreFuture<'_, Chunk> {
        let found = self.shared.lock().after(device, after, Seconds::at(now_ms));
        Box::pin(async move {
            let through = found.last().map_or(after, |found| found.id);
            if found.iter().any(|found| found.envelope.is_none()) {
                return self.readers.fill(found).await;
            }
            let blobs = found.into_iter().filter_map(|found| {
                found.envelope.map(|envelope| Blob {
                    id: found.id,
                    envelope,
                })
            });
            Ok(Chunk {
                blobs: blobs.collect(),
                through,
            })
        })
    }

    fn watch(&self, device: NoisePublic, notifier: Arc<Notify>) -> InboxWatch {
        self.shared.watch(device, notifier)
    }

    fn expire(&self, now_ms: u64) -> bool {
        let now = Seconds::at(now_ms);
        let removed = self.shared.lock().remove_expired(now, EXPIRED_AT_ONCE);
        let is_more = removed.len() >= EXPIRED_AT_ONCE;
        self.queue_expired(removed);
        is_more
    }

    fn sums(&self) -> Sums {
        self.shared.lock().stats()
    }

    fn usage(&self, device: NoisePublic) -> InboxUsage {
        self.shared.lock().usage(device)
    }

    fn capacity(&self) -> Capacity {
        let mut capacity = self.shared.lock().capacity();
        capacity.is_full |= !self.disk.has_room_for(ENVELOPE_BYTES_MAX as u64, 0);
        capacity
    }

    fn first_expiry_ms(&self) -> Option<u64> {
        self.shared.lock().first_expiry_ms()
    }

    fn check(&self) -> StoreFuture<'_, ()> {
        Box::pin(async move {
            self.readers.check().await?;
            if self.has_writer() {
                Ok(())
            } else {
                Err(StoreError::Closed)
            }
        })
    }

    fn close(&self) -> StoreFuture<'_, ()> {
        Box::pin(async move {
            let _ = self.commands.send(Command::Close);
            self.readers.close();
            let thread = lock(&self.thread).take();
            let joined = tokio::task::spawn_blocking(move || thread.map(JoinHandle::join)).await;
            match joined {
                Ok(None | Some(Ok(()))) => Ok(()),
                Ok(Some(Err(_))) | Err(_) => Err(StoreError::Closed),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::time::Duration;

    use proptest::prelude::*;
    use sealpost_testkit::wait::until;

    use super::*;
    use crate::limits::StoreLimits;
    use crate::store::WriterPace;

    const SETTINGS: StoreSettings = StoreSettings {
        limits: StoreLimits {
            inbox_blobs_max: 1_000_000,
            inbox_bytes_max: 1 << 40,
            inboxes_max: 1_000_000,
            total_bytes_max: 1 << 40,
            disk_free_bytes_min: 0,
        },
        life_ms: 1_000_000,
        pace: WriterPace {
            deletes_linger: Duration::from_millis(10),
            tidy_after: Duration::from_millis(10),
        },
    };

    fn open(path: &Path) -> SqliteStore {
        SqliteStore::open(path, SETTINGS, false).unwrap()
    }

    fn device(byte: u8) -> NoisePublic {
        NoisePublic::from_bytes([byte; 32])
    }

    async fn put_all(store: &SqliteStore, to: u8, count: usize, bytes: usize) {
        let put = |_| {
            store
                .put(
                    device(to),
                    Bytes::from(vec![7; bytes]),
                    PutRoom::uncounted(),
                    0,
                )
                .unwrap()
        };
        let tickets: Vec<_> = (0..count).map(put).collect();
        for ticket in tickets {
            ticket.outcome().await.unwrap();
        }
    }

    async fn ids(store: &SqliteStore, to: u8) -> Vec<BlobId> {
        let (mut cursor, mut ids) = (BlobId::START, Vec::new());
        loop {
            let chunk = store.read(device(to), cursor, 0).await.unwrap();
            if chunk.through == cursor {
                return ids;
            }
            cursor = chunk.through;
            ids.extend(chunk.blobs.iter().map(|blob| blob.id));
        }
    }

    /// Returns the key, blob count and total size of each row in `recipients`.
    fn recipient_rows(path: &Path) -> Vec<([u8; 32], u64, u64)> {
        let connection = Connection::open(path).unwrap();
        let mut statement = connection
            .prepare(
                "SELECT key, count(*), sum(bytes) FROM blob_sizes
                 RIGHT JOIN recipients ON recipients.id = recipient GROUP BY key ORDER BY key",
            )
            .unwrap();
        let rows = statement.query_map([], |row| {
            Ok((
                row.get(0)?,
                row.get::<_, u32>(1)?.into(),
                row.get::<_, u32>(2)?.into(),
            ))
        });
        rows.unwrap().map(Result::unwrap).collect()
    }

    #[tokio::test]
    async fn ids_of_deleted_blobs_are_not_given_again_after_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let store = open(&path);
        put_all(&store, 1, 3, 10).await;
        let before = ids(&store, 1).await;
        for id in &before {
            store.delete(device(1), *id);
        }
        store.close().await.unwrap();
        drop(store);
        let store = open(&path);
        assert_eq!(store.sums().blobs, 0);
        put_all(&store, 1, 1, 10).await;
        assert!(ids(&store, 1).await[0] > before[2]);
    }

    #[tokio::test]
    async fn health_check_fails_after_the_writer_stops() {
        let folder = tempfile::tempdir().unwrap();
        let store = open(&folder.path().join("inbox.db"));
        store.check().await.unwrap();
        store.commands.send(Command::Close).unwrap();
        until("the writer has stopped", || !store.has_writer()).await;
        assert_eq!(store.check().await, Err(StoreError::Closed));
    }

    #[tokio::test]
    async fn deletes_are_committed_even_without_a_put() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let store = open(&path);
        put_all(&store, 1, 1, 10).await;
        store.delete(device(1), ids(&store, 1).await[0]);
        until("the delete is committed", || {
            recipient_rows(&path).is_empty()
        })
        .await;
    }

    #[tokio::test]
    async fn deleted_space_goes_back_to_the_file_system() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let store = open(&path);
        put_all(&store, 1, 400, 60_000).await;
        let files = || {
            let bytes = |path: &Path| std::fs::metadata(path).map_or(0, |file| file.len());
            bytes(&path) + bytes(&schema::wal_path(&path)) + SpoolFolder::beside(&path).bytes()
        };
        let peak = files();
        assert!(peak > 20_000_000);
        for id in ids(&store, 1).await {
            store.delete(device(1), id);
        }
        until("the files have shrunk to a twentieth", || {
            files() <= peak / 20
        })
        .await;
    }

    /// The WAL starts over only at a moment without a reader, so reads mustn't overlap for long.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    #[ignore = "slow"]
    async fn wal_stays_bounded_under_continuous_reads() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let store = Arc::new(open(&path));
        put_all(&store, 1, 64, 60_000).await;
        let readers: Vec<_> = (0..4)
            .map(|_| {
                let store = Arc::clone(&store);
                tokio::spawn(async move { while ids(&store, 1).await.len() == 64 {} })
            })
            .collect();
        for _ in 0..30 {
            put_all(&store, 2, 64, 60_000).await;
            let wal = std::fs::metadata(schema::wal_path(&path)).unwrap();
            assert!(wal.len() <= 32 << 20, "{} bytes", wal.len());
        }
        store.delete(device(1), ids(&store, 1).await[0]);
        for reader in readers {
            reader.await.unwrap();
        }
    }

    #[derive(Clone, Debug)]
    enum Step {
        Put { to: u8, bytes: usize },
        Delete { to: u8, index: usize },
        Expire { now_ms: u64 },
        Restart,
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            6 => (0_u8..3, 0_usize..3_000).prop_map(|(to, bytes)| Step::Put { to, bytes }),
            4 => (0_u8..3, 0_usize..6).prop_map(|(to, index)| Step::Delete { to, index }),
            1 => (900_000_u64..1_100_000).prop_map(|now_ms| Step::Expire { now_ms }),
            1 => Just(Step::Restart),
        ];
        prop::collection::vec(step, 0..40)
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(24))]

        /// After any sequence of operations, memory and disk agree with a simple list model.
        #[test]
        fn histories_agree_with_a_plain_list(steps in steps()) {
            let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
            runtime.block_on(check_history(steps));
        }
    }

    async fn check_history(steps: Vec<Step>) {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("inbox.db");
        let mut store = open(&path);
        let mut model: BTreeMap<u8, Vec<usize>> = BTreeMap::new();
        for step in steps {
            match step {
                Step::Put { to, bytes } => {
                    put_all(&store, to, 1, bytes).await;
                    model.entry(to).or_default().push(bytes);
                }
                Step::Delete { to, index } => {
                    if let Some(id) = ids(&store, to).await.get(index) {
                        store.delete(device(to), *id);
                        model.entry(to).or_default().remove(index);
                    }
                }
                Step::Expire { now_ms } => {
                    while store.expire(now_ms) {}
                    if now_ms >= SETTINGS.life_ms {
                        model.clear();
                    }
                }
                Step::Restart => {
                    store.close().await.unwrap();
                    drop(store);
                    store = open(&path);
                }
            }
        }
        let mut rows = Vec::new();
        for to in 0..3 {
            let expected = model.remove(&to).unwrap_or_default();
            let chunk = store.read(device(to), BlobId::START, 0).await.unwrap();
            let lengths: Vec<_> = chunk.blobs.iter().map(|blob| blob.envelope.len()).collect();
            assert_eq!(lengths, expected[..lengths.len()]);
            assert_eq!(ids(&store, to).await.len(), expected.len());
            if !expected.is_empty() {
                let bytes = expected.iter().sum::<usize>() as u64;
                rows.push(([to; 32], expected.len() as u64, bytes));
            }
        }
        store.close().await.unwrap();
        assert_eq!(recipient_rows(&path), rows);
    }
}
