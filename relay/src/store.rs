//! The relay's store, which keeps blobs in inboxes until their devices fetch them.
//!
//! The interface is [`InboxStore`] and `MailboxStore`. [`SqliteStore`] implements it on disk and
//! [`MemoryStore`] for tests and simulations, and both pass the same conformance suites. A store
//! never inspects an envelope, doesn't know its sender, and keeps no record of a deleted blob.
//!
//! Invariants:
//! - a put into an inbox or a mailbox is confirmed only after its commit;
//! - blob ids increase in arrival order and are never reused, even across restarts;
//! - a blob is deleted only on behalf of its recipient, or when it expires;
//! - memory holds only blob metadata, and a bounded cache of envelopes for connected devices.

pub(crate) mod access_table;
mod backup;
#[cfg(test)]
mod conformance;
pub(crate) mod database_error;
mod disk;
mod envelope_cache;
mod free_space;
#[cfg(test)]
mod hostile;
mod inbox_table;
mod inboxes;
#[cfg(test)]
mod mailbox_conformance;
pub(crate) mod mailbox_rows;
mod mailbox_table;
mod mailboxes;
mod memory;
mod migration;
mod operator;
mod private_marker;
mod reader;
mod registry;
mod schema;
pub(crate) mod shares;
mod spool;
pub(crate) mod sql;
mod sqlite;
pub(crate) mod timeline;
mod wal;
#[cfg(test)]
mod wormhole_histories;
mod wormhole_table;
pub(crate) mod wormhole_transaction;
mod wormholes;
mod writer;

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;

pub use access_table::{AccessError, Quota, TokenUsage};
pub use backup::{BackupError, BackupProgress, back_up};
use bytes::Bytes;
pub(crate) use inboxes::{CHUNK_BLOBS_MAX, CHUNK_BYTES_MAX, check_room};
pub use inboxes::{Capacity, InboxWatch, Sums};
pub use mailboxes::{MailboxWatch, WatchEnd, WatchFrame, WatchRefusal};
pub(crate) use mailboxes::{SharedMailboxes, WatchFeed};
pub use memory::MemoryStore;
pub use operator::Operator;
pub(crate) use operator::{AccessJob, AccessTables};
pub(crate) use registry::Registry;
pub use schema::StoreOpenError;
pub(crate) use schema::open_exclusively;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::link::key::{Direction, MailboxId};
pub(crate) use spool::SpoolFolder;
pub use sqlite::SqliteStore;
use tokio::sync::{Notify, OwnedSemaphorePermit, oneshot};
pub(crate) use wormhole_table::{Counters, WormholeSums};
pub(crate) use wormholes::{Interruption, Live, WormholeClient, WormholeStore};
pub use writer::WriterPace;

use self::database_error::DatabaseError;
use self::shares::ShareLease;
use self::sql::SqlError;
use crate::limits::InboxUsage;
use crate::mailbox::{
    Claimed, DirectionHead, MailboxAccess, MailboxIndex, MailboxSums, Making, Page, PageIndex,
    Refusal, Stored,
};

/// The storage interface for inboxes. Every method may be called from any thread. Methods don't
/// block on reads or writes of the disk; they return a future or a ticket instead.
pub trait InboxStore: Send + Sync + 'static {
    /// Queues an envelope for `recipient`, and returns a ticket that resolves once it is durable.
    /// The store holds the memory reservation `room` until the commit has succeeded or failed.
    ///
    /// # Errors
    ///
    /// Fails if the inbox or the whole store is full. Nothing is queued in that case.
    fn put(
        &self,
        recipient: NoisePublic,
        envelope: Bytes,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, PutRefusal>;

    /// Deletes a blob of `device`'s own inbox; any other id is ignored.
    fn delete(&self, device: NoisePublic, blob: BlobId) {
        self.delete_all(device, &[blob]);
    }

    /// Deletes several blobs from the inbox of `device`. Ids outside that inbox are ignored.
    fn delete_all(&self, device: NoisePublic, blobs: &[BlobId]);

    /// Reads the next batch of blobs for `device` with ids above `after`, in arrival order. Use
    /// [`Self::watch`] to be notified when more arrive.
    fn read(&self, device: NoisePublic, after: BlobId, now_ms: u64) -> StoreFuture<'_, Chunk>;

    /// Wakes `notifier` on every insert into `device`'s inbox, for as long as the watch lives.
    fn watch(&self, device: NoisePublic, notifier: Arc<Notify>) -> InboxWatch;

    /// Deletes one batch of expired blobs, and returns whether more may remain.
    fn expire(&self, now_ms: u64) -> bool;

    /// Returns the store's statistics, in constant time.
    fn sums(&self) -> Sums;

    /// Returns the usage of one inbox. The default implementation reports an empty inbox.
    fn usage(&self, _device: NoisePublic) -> InboxUsage {
        InboxUsage::default()
    }

    /// Returns which limits are reached (by default, none). This may query the free disk space.
    fn capacity(&self) -> Capacity {
        Capacity::default()
    }

    /// Returns the earliest expiry among the oldest blob of each inbox, in Unix milliseconds. This
    /// scans all inboxes.
    fn first_expiry_ms(&self) -> Option<u64>;

    /// Runs a health check. It fails if a small test read fails, if the blob that last failed to
    /// load is still unreadable, or if the writer has stopped.
    fn check(&self) -> StoreFuture<'_, ()>;

    /// Commits the queued writes and closes the store. Later puts fail with [`StoreError::Closed`].
    fn close(&self) -> StoreFuture<'_, ()>;
}

/// The storage interface for link mailboxes, which follow the rules in [`crate::mailbox`]. A change
/// is confirmed only after its commit.
pub(crate) trait MailboxStore: Send + Sync + 'static {
    /// Returns the in-memory index of all mailboxes.
    fn shared_mailboxes(&self) -> &SharedMailboxes;

    /// Creates a mailbox if `making` allows that, or renews an existing one with the same token.
    fn claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> MailboxFuture<'_, Claimed>;

    /// Returns the state of one direction of a mailbox.
    ///
    /// # Errors
    ///
    /// Fails if the mailbox doesn't exist or the token doesn't match.
    fn head(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        now_ms: u64,
    ) -> Result<DirectionHead, Refusal> {
        let shared = self.shared_mailboxes();
        shared.read(|index| index.head(access, direction, now_ms))
    }

    /// Returns the metadata of the page that [`Self::page`] would return, without the envelopes.
    ///
    /// # Errors
    ///
    /// Fails if the mailbox doesn't exist or the token doesn't match.
    fn page_index(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<PageIndex, Refusal> {
        let shared = self.shared_mailboxes();
        shared.read(|index| index.page(access, direction, bounds, now_ms))
    }

    /// Reads envelopes in order. `bounds` is the sequence number to start after, and a count limit.
    fn page(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> MailboxFuture<'_, Page>;

    /// Stores an envelope under its sequence number. The store holds the memory reservation `room`
    /// until the commit has succeeded or failed.
    fn store(
        &self,
        access: MailboxAccess,
        direction: Direction,
        envelope: (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> MailboxFuture<'_, Stored>;

    /// Deletes the envelopes with sequence numbers up to and including `through`.
    fn prune(
        &self,
        access: MailboxAccess,
        direction: Direction,
        through: u64,
        now_ms: u64,
    ) -> MailboxFuture<'_, DirectionHead>;

    /// Removes a mailbox with everything in it.
    fn erase(&self, access: MailboxAccess, now_ms: u64) -> MailboxFuture<'_, ()>;

    /// Subscribes to future changes in one direction of a mailbox.
    ///
    /// # Errors
    ///
    /// Fails if the mailbox doesn't exist, the token doesn't match, or the whole store already has
    /// `watches_max` watches.
    fn watch_direction(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        watches_max: usize,
        now_ms: u64,
    ) -> Result<MailboxWatch, WatchRefusal> {
        let shared = self.shared_mailboxes();
        shared.watch(access, direction, watches_max, now_ms)
    }

    /// Returns whether the mailbox exists and hasn't expired. No token is checked.
    fn holds(&self, mailbox: &MailboxId, now_ms: u64) -> bool {
        let shared = self.shared_mailboxes();
        shared.read(|index| {
            index
                .get(mailbox)
                .is_some_and(|one| !one.is_expired(now_ms))
        })
    }

    /// Returns whether the mailbox has expired but hasn't been deleted yet.
    fn is_over(&self, mailbox: &MailboxId, now_ms: u64) -> bool {
        let shared = self.shared_mailboxes();
        shared.read(|index| index.get(mailbox).is_some_and(|one| one.is_expired(now_ms)))
    }

    /// Removes a mailbox whose link no longer exists. No token is checked.
    fn forget(&self, mailbox: MailboxId, now_ms: u64) -> MailboxFuture<'_, ()>;

    /// Returns the ids of all mailboxes, including expired ones.
    fn mailbox_ids(&self) -> Vec<MailboxId> {
        self.shared_mailboxes().read(MailboxIndex::ids)
    }

    /// Deletes expired mailboxes if the mailbox limit is reached. Call this before a claim, so that
    /// they don't prevent a new mailbox from being created.
    fn make_place(&self, making: Making, now_ms: u64) {
        if matches!(making, Making::Below(max) if self.mailbox_sums().0.mailboxes >= max) {
            self.expire_mailboxes(now_ms);
        }
    }

    /// Removes the expired mailboxes.
    fn expire_mailboxes(&self, now_ms: u64);

    /// Returns the storage totals of all mailboxes, and the number of watches.
    fn mailbox_sums(&self) -> (MailboxSums, u64) {
        let shared = self.shared_mailboxes();
        (shared.read(MailboxIndex::sums), shared.watches())
    }

    /// Ends every watch. The relay calls this when it shuts down.
    fn end_watches(&self) {
        self.shared_mailboxes().close();
    }
}

/// The boxed future that the methods of [`MailboxStore`] return.
pub(crate) type MailboxFuture<'a, T> =
    Pin<Box<dyn Future<Output = Result<T, MailboxError>> + Send + 'a>>;

/// Why a request to a mailbox fails.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum MailboxError {
    /// The rules in [`crate::mailbox`] refuse the request.
    #[error("{0}")]
    Refused(#[from] Refusal),
    /// The storage failed. The request may be retried.
    #[error("{0}")]
    Store(#[from] StoreError),
    /// The system clock isn't set, so expiry times can't be computed.
    #[error("the system clock isn't set")]
    NoClock,
}

/// The boxed future that the methods of [`InboxStore`] return.
pub type StoreFuture<'a, T> = Pin<Box<dyn Future<Output = Result<T, StoreError>> + Send + 'a>>;

/// The id with which a recipient acknowledges a blob. Devices treat it as opaque.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub struct BlobId(u64);

impl BlobId {
    /// A cursor that precedes every blob, for reading an inbox from its start.
    pub const START: Self = Self(0);

    /// Wraps an id that was received from a device.
    pub const fn from_u64(number: u64) -> Self {
        Self(number)
    }

    /// Returns the id as it is sent to a device.
    pub const fn as_u64(self) -> u64 {
        self.0
    }
}

redacted_debug!(BlobId(..));

/// One stored Envelope.
#[derive(Clone, Eq, PartialEq)]
pub struct Blob {
    /// The blob's id. Ids increase in arrival order.
    pub id: BlobId,
    /// The envelope, exactly as it was pushed.
    pub envelope: Bytes,
}

redacted_debug!(Blob(..));

/// A batch of blobs from one inbox, in arrival order. It is unrelated to the chunks of a file.
#[derive(Debug)]
pub struct Chunk {
    /// The blobs that were read, which may be none.
    pub blobs: Vec<Blob>,
    /// The cursor for the next read. It is the id of the last blob returned, or of a later one that
    /// was deleted during the read, or the previous cursor if no blob is waiting. It never moves
    /// past an unreadable blob, so the next read reports that error.
    pub through: BlobId,
}

/// A handle that resolves when a queued put has been committed or has failed.
#[derive(Debug)]
pub struct PutTicket(oneshot::Receiver<Result<(), PutFailure>>);

/// Why a queued put isn't stored.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum PutFailure {
    /// A limit was exceeded. Only a store that checks limits inside the transaction reports this.
    Rejected(Rejection),
    Store(StoreError),
}

impl PutFailure {
    const fn as_store_error(self) -> StoreError {
        match self {
            Self::Rejected(_) => StoreError::DiskFull,
            Self::Store(error) => error,
        }
    }
}

impl PutTicket {
    const CLOSED: Result<(), PutFailure> = Err(PutFailure::Store(StoreError::Closed));

    pub(crate) fn new(room: PutRoom) -> (PutAnswer, Self) {
        let (sender, receiver) = oneshot::channel();
        (PutAnswer { sender, room }, Self(receiver))
    }

    /// Waits for the commit.
    ///
    /// # Errors
    ///
    /// Fails if the commit failed or the store is closed. The put may be retried.
    pub async fn outcome(self) -> Result<(), StoreError> {
        self.result().await.map_err(PutFailure::as_store_error)
    }

    /// Returns the outcome without waiting, or `None` if the commit is still pending.
    pub fn try_outcome(&mut self) -> Option<Result<(), StoreError>> {
        Some(self.try_result()?.map_err(PutFailure::as_store_error))
    }

    pub(crate) async fn result(self) -> Result<(), PutFailure> {
        self.0.await.unwrap_or(Self::CLOSED)
    }

    pub(crate) fn try_result(&mut self) -> Option<Result<(), PutFailure>> {
        match self.0.try_recv() {
            Ok(result) => Some(result),
            Err(oneshot::error::TryRecvError::Empty) => None,
            Err(oneshot::error::TryRecvError::Closed) => Some(Self::CLOSED),
        }
    }
}

/// A reservation from the memory budget for uncommitted puts. The queued put owns it, not the
/// session that awaits the result. It is therefore released exactly when the put completes, even if
/// the session has already closed or doesn't read its answers.
#[derive(Debug)]
pub struct PutRoom {
    _memory: Option<OwnedSemaphorePermit>,
    /// Space in the sender's reserved share, which bypasses the quotas. The stored blob keeps it.
    lease: Option<ShareLease>,
}

impl PutRoom {
    /// Returns a reservation that counts against no memory budget.
    pub fn uncounted() -> Self {
        Self {
            _memory: None,
            lease: None,
        }
    }

    pub(crate) fn with_lease(self, lease: ShareLease) -> Self {
        let lease = Some(lease);
        Self { lease, ..self }
    }
}

impl From<OwnedSemaphorePermit> for PutRoom {
    fn from(permit: OwnedSemaphorePermit) -> Self {
        Self {
            _memory: Some(permit),
            lease: None,
        }
    }
}

/// The sending half of a [`PutTicket`]. If it is dropped, the ticket reports a closed store.
#[derive(Debug)]
pub(crate) struct PutAnswer {
    sender: oneshot::Sender<Result<(), PutFailure>>,
    room: PutRoom,
}

impl PutAnswer {
    fn send(self, outcome: Result<(), StoreError>) {
        self.finish(outcome.map_err(PutFailure::Store));
    }

    pub(crate) fn finish(self, outcome: Result<(), PutFailure>) {
        drop(self.room);
        // Sending fails if the session has ended, which doesn't affect the stored blob.
        let _ = self.sender.send(outcome);
    }
}

/// Why a put was refused before it was queued.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum PutRefusal {
    /// The inbox has no room.
    InboxFull,
    /// The relay has no room.
    Unavailable,
}

impl From<PutRefusal> for Rejection {
    fn from(refusal: PutRefusal) -> Self {
        match refusal {
            PutRefusal::InboxFull => Self::InboxFull,
            PutRefusal::Unavailable => Self::RelayFull,
        }
    }
}

/// Why a store operation failed. It contains no path or message content, so it is safe to log.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum StoreError {
    /// The store is closed or closing.
    #[error("the store is closed")]
    Closed,
    /// The disk has no room.
    #[error("the disk is full")]
    DiskFull,
    /// The WAL has reached its size limit, because another process keeps a read transaction open.
    #[error("another program keeps the database open, and its write-ahead log is full")]
    LogFull,
    /// The disk or the database server can't be read or written.
    #[error("the disk or the database is not responding")]
    Io,
    /// The database is corrupt or inconsistent.
    #[error("the database is damaged")]
    Damaged,
    /// Anything else that SQLite reports, with its extended code.
    #[error("the database reports code {0}")]
    Database(i32),
}

impl From<rusqlite::Error> for StoreError {
    fn from(error: rusqlite::Error) -> Self {
        use rusqlite::ErrorCode;
        let rusqlite::Error::SqliteFailure(failure, _) = error else {
            // The other errors mean a missing row or a wrong column type, so the data is corrupt.
            return Self::Damaged;
        };
        match failure.code {
            ErrorCode::DiskFull => Self::DiskFull,
            ErrorCode::SystemIoFailure | ErrorCode::ReadOnly | ErrorCode::CannotOpen => Self::Io,
            ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase => Self::Damaged,
            _ => Self::Database(failure.extended_code.get()),
        }
    }
}

impl From<DatabaseError> for StoreError {
    fn from(error: DatabaseError) -> Self {
        match error {
            DatabaseError::Full => Self::DiskFull,
            DatabaseError::Damaged => Self::Damaged,
            _ => Self::Io,
        }
    }
}

impl From<SqlError> for StoreError {
    fn from(error: SqlError) -> Self {
        match error {
            SqlError::Sqlite(error) => error.into(),
            SqlError::Postgres(error) => error.into(),
            SqlError::Damaged => Self::Damaged,
        }
    }
}

/// The limits and timings that a store is opened with.
#[derive(Clone, Copy, Debug)]
pub struct StoreSettings {
    /// How much may be stored.
    pub limits: crate::limits::StoreLimits,
    /// How long an undelivered blob is kept, in milliseconds.
    pub life_ms: u64,
    /// How long the writer defers deletes and cleanup.
    pub pace: WriterPace,
}

/// A Unix timestamp in whole seconds, which is how expiry times are stored.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) struct Seconds(pub(crate) u32);

impl Seconds {
    pub(crate) fn at(now_ms: u64) -> Self {
        Self(u32::try_from(now_ms / 1_000).unwrap_or(u32::MAX))
    }

    /// Returns the expiry time of a blob stored now, rounded up so that it never expires early.
    pub(crate) fn expiry(now_ms: u64, life_ms: u64) -> Self {
        let end_ms = now_ms.saturating_add(life_ms);
        Self(u32::try_from(end_ms.div_ceil(1_000)).unwrap_or(u32::MAX))
    }

    pub(crate) fn as_ms(self) -> u64 {
        u64::from(self.0).saturating_mul(1_000)
    }
}
