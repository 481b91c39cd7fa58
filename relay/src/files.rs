//! File transfers, stored as encrypted chunks until recipients fetch them (`docs/wire/files.md`).
//!
//! [`ledger`] and [`record`] contain the rules, and each back end implements [`Transfers`] for
//! storage. Files bypass the message writer, so messages never queue behind them.
//!
//! A chunk is acknowledged or served only once both it and the updated chunk count are durable.

mod buffers;
mod chunk_store;
pub(crate) mod ledger;
mod local;
pub(crate) mod record;
mod transfer;

use std::fmt::Display;
use std::sync::{Arc, Mutex, MutexGuard};

use async_trait::async_trait;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::transfer::{Layout, PayloadKey, TransferId};

pub(crate) use self::buffers::Buffer;
use self::buffers::Buffers;
pub(crate) use self::chunk_store::{ChunkFolder, ChunkStore};
pub(crate) use self::ledger::UploadRequest;
pub(crate) use self::local::LocalTransfers;
use crate::config::FilesConfig;
use crate::expiry::RelayClock;
use crate::limits::occupancy::Occupancy;
use crate::os::lock;

/// Stores the metadata records and the chunks of all file transfers.
#[async_trait]
pub(crate) trait Transfers: Send + Sync {
    /// Creates a transfer or resumes it, if there is room for all of it. An earlier upload of the
    /// same transfer is revoked.
    async fn upload(&self, request: UploadRequest) -> Result<Box<dyn Upload>, Rejection>;

    /// Checks that the transfer exists and hasn't expired, been cancelled or been released.
    async fn find(&self, id: TransferId) -> Result<(), Rejection>;

    /// Waits until a transfer with this id exists.
    async fn created(&self, id: TransferId);

    /// Waits until a chunk is durable, and returns it encrypted for the wire, with the key used.
    async fn read(&self, id: TransferId, index: u32) -> Result<(PayloadKey, Buffer), Rejection>;

    /// Records that a recipient no longer needs the transfer. The last release deletes its chunks.
    async fn release(&self, id: TransferId, token: TokenHash) -> Result<(), Rejection>;

    /// Whether a transfer is whole and this recipient hasn't released it, if that is in memory.
    fn awaits_release(&self, _id: &TransferId, _token: &TokenHash) -> bool {
        false
    }

    /// Cancels the transfer at its sender's request, which deletes its chunks.
    async fn cancel(&self, id: TransferId) -> Result<(), Rejection>;

    /// Removes expired and abandoned transfers. Failed removals are retried by the next call.
    async fn expire(&self);

    /// Tests a remote storage, so that [`Self::fault`] is current on an idle relay too.
    async fn probe(&self) {}

    /// Describes the current storage problem, if any, in a phrase that identifies no device.
    fn fault(&self) -> Option<String>;

    /// Returns the number of live transfers, and the bytes they count against the relay's quota.
    fn usage(&self) -> (usize, u64);

    /// Waits for the storage operations in progress, and refuses new ones.
    async fn close(&self) {}
}

/// The right to append to a transfer, until a newer upload replaces it or the transfer ends.
#[async_trait]
pub(crate) trait Upload: Send + Sync {
    fn layout(&self) -> Layout;

    /// Returns the index of the first chunk to upload. All earlier chunks were already durable.
    fn first(&self) -> u32;

    /// Removes the transport encryption from the next chunk and writes the chunk. It isn't durable
    /// until [`Self::commit`].
    async fn write(&self, index: u32, key: PayloadKey, chunk: Buffer) -> Result<(), Rejection>;

    /// Makes the first `chunks` chunks durable, and then saves that count in the transfer's record.
    async fn commit(&self, chunks: u32) -> Result<(), Rejection>;

    /// Resolves with the reason once this upload has been replaced or its transfer has ended.
    async fn revoked(&self) -> Rejection;
}

/// Statistics on a relay's file transfers. The cumulative counters start at 0 with each run.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
#[non_exhaustive]
pub struct FileStats {
    /// Transfers that are stored or being uploaded.
    pub transfers: u64,
    /// The bytes that those transfers count against the quota.
    pub bytes: u64,
    /// Open sessions that have uploaded or downloaded.
    pub sessions: u64,
    /// Bytes of the chunks that were received.
    pub received_bytes: u64,
    /// Bytes of the chunks that were sent.
    pub sent_bytes: u64,
    /// Uploads that were refused or stopped by a quota or a full disk.
    pub refused: u64,
    /// Transfers that expired or were abandoned.
    pub expired: u64,
    /// Storage errors other than a full disk.
    pub failures: u64,
}

/// The state that all file sessions of one process share.
pub(crate) struct Files {
    pub(crate) config: FilesConfig,
    /// Everything but the usage, which the back end tracks.
    counters: Mutex<FileStats>,
    pub(crate) clock: Arc<RelayClock>,
    /// The uploads that this process is receiving, so that a peer can tell a slow one from a dead
    /// one. An upload that stops making progress times out, which removes it from here.
    pub(crate) uploads: Occupancy<TransferId>,
    buffers: Buffers,
}

impl Files {
    pub(crate) fn new(config: FilesConfig, clock: Arc<RelayClock>) -> Arc<Self> {
        Arc::new(Self {
            config,
            counters: Mutex::default(),
            clock,
            uploads: Occupancy::unlimited(),
            buffers: Buffers::new(),
        })
    }

    /// Returns the latest expiry of the transfers that are to be deleted.
    pub(crate) fn due_ms(&self) -> u64 {
        self.clock.due_ms(self.config.life_ms)
    }

    /// Waits for a buffer of `length` bytes, which the caller must overwrite.
    pub(crate) async fn buffer(&self, length: usize) -> Result<Buffer, Rejection> {
        self.buffers.take(length).await
    }

    pub(crate) fn has_free_buffer(&self) -> bool {
        self.buffers.has_free()
    }

    pub(crate) fn counters(&self) -> MutexGuard<'_, FileStats> {
        lock(&self.counters)
    }

    /// Counts a file session as open until the returned guard is dropped.
    pub(crate) fn enter(&self) -> SessionGuard<'_> {
        self.counters().sessions += 1;
        SessionGuard(self)
    }

    /// Counts a rejected upload if the reason is a lack of space.
    pub(crate) fn count_refusal(&self, rejection: Rejection) {
        use Rejection::{ByteQuota, RelayFull, TooLarge};
        let lacks_space = matches!(rejection, ByteQuota | RelayFull | TooLarge);
        self.counters().refused += u64::from(lacks_space);
    }

    /// Counts a storage error. Devices retry, so only the 1st, 2nd, 4th, 8th and so on are logged.
    pub(crate) fn count_failure(&self, error: impl Display) -> Rejection {
        let mut counters = self.counters();
        counters.failures += 1;
        let count = counters.failures;
        drop(counters);
        if count.is_power_of_two() {
            tracing::warn!(%error, count, "file storage failed");
        }
        Rejection::Unavailable
    }

    /// Combines the counters with the result of [`Transfers::usage`].
    pub(crate) fn stats(&self, (transfers, bytes): (usize, u64)) -> FileStats {
        FileStats {
            transfers: transfers as u64,
            bytes,
            ..*self.counters()
        }
    }
}

/// Counts one open file session. Dropping the last guard frees the pool's unused buffers.
pub(crate) struct SessionGuard<'a>(&'a Files);

impl Drop for SessionGuard<'_> {
    fn drop(&mut self) {
        let mut counters = self.0.counters();
        counters.sessions -= 1;
        if counters.sessions == 0 {
            drop(counters);
            self.0.buffers.trim();
        }
    }
}
