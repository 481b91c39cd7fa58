//! The storage traits that the endpoints use, for both a single relay and a cluster.
//!
//! [`local`] implements these traits on SQLite, and `cluster` on PostgreSQL. Each has its own way
//! of notifying sessions. The traits for files and wormholes are [`Transfers`] and
//! [`WormholeStore`].
//!
//! Invariants of every back end:
//! - a change is confirmed only after its commit, but may have been committed despite an error;
//! - the methods that return statistics never wait, and may be stale until
//!   [`Inboxes::refresh_stats`].

pub(crate) mod admission;
pub(crate) mod local;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use async_trait::async_trait;
use bytes::Bytes;
use sealpost_protocol::access::TokenHash;
use sealpost_protocol::extension::Rejection;
use sealpost_protocol::key::NoisePublic;
use sealpost_protocol::link::key::{Direction, MailboxId};
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

use self::admission::Submission;
use crate::expiry::{RelayClock, TimelineStore};
use crate::files::{Files, Transfers};
use crate::mailbox::{
    Claimed, DirectionHead, MailboxAccess, MailboxSums, Making, Page, PageIndex, Stored,
};
use crate::metrics::StoreMetrics;
use crate::store::access_table::Registration;
use crate::store::{
    AccessError, BlobId, Capacity, Chunk, MailboxError, MailboxStore, MailboxWatch, PutRoom,
    PutTicket, Registry, StoreError, Sums, WatchRefusal, WormholeStore,
};

/// An open store, with one trait object for each kind of data.
pub(crate) struct Backend {
    pub(crate) inboxes: Arc<dyn Inboxes>,
    pub(crate) registrations: Arc<dyn Registrations>,
    pub(crate) links: Arc<dyn Links>,
    pub(crate) wormholes: Arc<dyn WormholeStore>,
    pub(crate) transfers: Arc<dyn Transfers>,
    pub(crate) files: Arc<Files>,
    pub(crate) clock: Arc<RelayClock>,
    pub(crate) timeline: Arc<dyn TimelineStore>,
    pub(crate) metrics: Arc<StoreMetrics>,
    /// Cancelled when the store can never write again.
    pub(crate) ended: CancellationToken,
}

/// Stores the blobs that wait for devices, and reports the health of the whole store.
#[async_trait]
pub(crate) trait Inboxes: Send + Sync {
    /// Queues a push. Pushes are stored in call order. Depending on the back end, an exceeded limit
    /// is reported either by this call or later through the ticket.
    fn put(&self, push: Submission, room: PutRoom, now_ms: u64) -> Result<PutTicket, Rejection>;

    /// Queues pushes for one commit, and returns what [`Self::put`] would for each. No push is
    /// stored after one that is refused, and the results may end with that one.
    fn put_batch(
        &self,
        pushes: Vec<(Submission, PutRoom)>,
        now_ms: u64,
    ) -> Vec<Result<PutTicket, Rejection>>;

    /// Whether an inbox has reached its limit.
    async fn is_full(&self, inbox: NoisePublic) -> bool;

    /// Returns what an inbox holds, if the back end has that in memory.
    fn usage(&self, _inbox: NoisePublic) -> Option<crate::limits::InboxUsage> {
        None
    }

    /// Opens the inbox of `device`. `notifier` fires whenever the session should read it again.
    fn open(&self, device: NoisePublic, notifier: Arc<Notify>) -> Box<dyn OpenInbox>;

    /// Deletes one batch of expired blobs, and returns whether more may remain.
    async fn expire(&self, now_ms: u64) -> bool;

    /// Drops this process's rate limiter entries for recipients without recent pushes.
    fn sweep(&self, _now_ms: u64) {}

    fn sums(&self) -> Sums;

    /// Returns an estimate of when the next blob expires, in relay time.
    fn first_expiry_ms(&self) -> Option<u64>;

    /// Returns which storage limits are reached. This may block while it reads the free disk space.
    fn capacity(&self) -> Capacity;

    /// Reloads the cached statistics of the whole back end. On failure, the old values remain.
    async fn refresh_stats(&self) {}

    /// Checks that the store is responding, for the health endpoint.
    async fn check(&self) -> Result<(), StoreError>;

    /// Returns the current connection error if a cluster's database is unavailable.
    fn database_error(&self) -> Option<crate::DatabaseError> {
        None
    }

    /// Commits the queued writes and closes the whole store.
    async fn close(&self) -> Result<(), StoreError>;
}

/// A session's handle to a device's inbox. After an error, the blob ids it returned are invalid.
#[async_trait]
pub(crate) trait OpenInbox: Send + Sync {
    /// Reads the next blobs in arrival order. Pass the previous [`Chunk::through`] as `after`.
    async fn read(&self, after: BlobId, now_ms: u64) -> Result<Chunk, StoreError>;

    /// Deletes blobs, so that no later session gets them. Ids outside this inbox are ignored.
    async fn acknowledge(&self, blobs: Vec<BlobId>) -> Result<(), StoreError>;
}

/// Stores access tokens, registered keys and delivery tokens.
#[async_trait]
pub(crate) trait Registrations: Send + Sync {
    /// Returns the cached registry, which is at least as recent as the last [`Self::refresh`].
    fn registry(&self) -> Arc<Registry>;

    /// Reloads the registry if it has changed, and returns the time of the attempt. If the store
    /// can't be read, the cached registry stays in use.
    async fn refresh(&self) -> Instant;

    /// Applies `change` on every relay, and then returns whether all keys fit the device quota.
    async fn register(&self, change: Registration, now_ms: u64) -> Result<bool, AccessError>;

    /// Replaces the delivery tokens of an inbox. Those that aren't listed are revoked even if a new
    /// one gets no share.
    async fn set_delivery_tokens(
        &self,
        inbox: NoisePublic,
        tokens: &[TokenHash],
        now_ms: u64,
    ) -> Result<(), Rejection>;

    async fn has_delivery_tokens(&self, inbox: NoisePublic) -> bool;

    /// Records that `keys` have connected today. A failure is ignored.
    async fn save_seen(&self, keys: BTreeSet<NoisePublic>, now_ms: u64);

    /// Deletes expired registrations and delivery tokens. A failure leaves them for the next time.
    async fn expire(&self, now_ms: u64);
}

/// Addresses one direction of a link mailbox, together with the token that grants access to it.
pub(crate) type Place = (MailboxAccess, Direction);

/// Stores link mailboxes. See the methods of the same names in [`MailboxStore`].
#[async_trait]
pub(crate) trait Links: Send + Sync {
    async fn claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> Result<Claimed, MailboxError>;

    async fn page_index(
        &self,
        place: Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<PageIndex, MailboxError>;

    async fn page(
        &self,
        place: Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<Page, MailboxError>;

    async fn store(
        &self,
        place: Place,
        envelope: (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> Result<Stored, MailboxError>;

    async fn prune(
        &self,
        place: Place,
        through: u64,
        now_ms: u64,
    ) -> Result<DirectionHead, MailboxError>;

    async fn erase(&self, access: MailboxAccess, now_ms: u64) -> Result<(), MailboxError>;

    /// Removes every mailbox that isn't in `known`.
    async fn retain(&self, known: &[MailboxId], now_ms: u64) -> Result<(), MailboxError>;

    /// Subscribes to changes in a mailbox. `watches_max` limits the watches of this process.
    async fn watch(
        &self,
        place: Place,
        watches_max: usize,
        now_ms: u64,
    ) -> Result<Result<MailboxWatch, WatchRefusal>, StoreError>;

    /// Returns whether a mailbox has expired, or `None` if it doesn't exist. No token is checked.
    async fn is_expired(&self, mailbox: MailboxId, now_ms: u64)
    -> Result<Option<bool>, StoreError>;

    /// Deletes the mailboxes that expire at `due_ms` or before.
    async fn expire(&self, now_ms: u64, due_ms: u64);

    /// Returns the storage totals of all link mailboxes, and this process's number of watches.
    fn stats(&self) -> (MailboxSums, u64);

    fn end_watches(&self);

    /// Returns the store for synchronous reads, if this back end keeps its index in memory.
    fn in_memory(&self) -> Option<&dyn MailboxStore> {
        None
    }
}

/// Reads the capacity on a blocking thread, as it queries the disk. Returns `None` on a panic.
pub(crate) async fn capacity_of(store: &Arc<dyn Inboxes>) -> Option<Capacity> {
    let store = Arc::clone(store);
    let asking = tokio::task::spawn_blocking(move || store.capacity());
    asking.await.ok()
}
