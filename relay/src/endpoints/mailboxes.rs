//! The handle through which endpoints and the embedding program access link mailboxes.
//!
//! It timestamps each request, limits the envelopes that await a commit, and decides who may create
//! a mailbox. It works even while no web port is open.

use std::sync::Arc;

use bytes::Bytes;
use sealpost_protocol::limit::LINK_MAILBOX_LIFE_MS;
use sealpost_protocol::link::key::{Direction, LinkToken, MailboxId};
use tokio::sync::Semaphore;

use crate::backend::{Links, Place};
use crate::expiry::RelayClock;
use crate::limits::{MailboxLimits, charged_bytes};
use crate::mailbox::{
    Claimed, DirectionHead, MailboxAccess, MailboxSums, Making, Page, PageIndex, Refusal, Stored,
};
use crate::store::{MailboxError, MailboxStore, MailboxWatch, StoreError, WatchRefusal};

/// Bytes of all Envelopes that are queued for a commit. A request that would go over it waits.
const BYTES_IN_PROGRESS_MAX: usize = 32 * 1_024 * 1_024;

/// A relay's mailboxes, to its own process. Cloning is cheap.
#[derive(Clone)]
pub struct Mailboxes {
    store: Arc<dyn Links>,
    clock: Arc<RelayClock>,
    limits: MailboxLimits,
    room: Arc<Semaphore>,
}

impl Mailboxes {
    pub(crate) fn new(
        store: Arc<dyn Links>,
        clock: Arc<RelayClock>,
        limits: MailboxLimits,
    ) -> Self {
        Self {
            store,
            clock,
            limits,
            room: Arc::new(Semaphore::new(BYTES_IN_PROGRESS_MAX)),
        }
    }

    /// Claims a mailbox, and makes it where there is none.
    ///
    /// # Errors
    ///
    /// Another token owns it, or there is no room for another mailbox.
    pub async fn claim(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
    ) -> Result<Claimed, MailboxError> {
        let access = MailboxAccess::new(mailbox, token);
        self.claim_as(access, true).await
    }

    pub(crate) async fn claim_as(
        &self,
        access: MailboxAccess,
        may_make: bool,
    ) -> Result<Claimed, MailboxError> {
        let now_ms = self.writing_ms()?;
        let making = if may_make {
            Making::Below(self.limits.mailboxes_max)
        } else {
            Making::Closed
        };
        self.store.claim(access, making, now_ms).await
    }

    /// The state of a direction.
    ///
    /// # Errors
    ///
    /// There is no such mailbox, or it is another's. A relay of a cluster can't answer without
    /// waiting, and always fails with [`Refusal::NoRoom`]; use [`Self::page`] there.
    pub fn head(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
        direction: Direction,
    ) -> Result<DirectionHead, Refusal> {
        let access = MailboxAccess::new(mailbox, token);
        self.in_memory()?
            .head(&access, direction, self.clock.now_ms())
    }

    fn in_memory(&self) -> Result<&dyn MailboxStore, Refusal> {
        self.store.in_memory().ok_or(Refusal::NoRoom)
    }

    pub(crate) async fn head_as(&self, place: Place) -> Result<DirectionHead, MailboxError> {
        Ok(self.page_index_as(place, (u64::MAX, 0)).await?.head)
    }

    /// At most 16 of the Envelopes above `after`, ascending.
    ///
    /// # Errors
    ///
    /// There is no such mailbox, it is another's, or it can't be read.
    pub async fn page(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
        direction: Direction,
        after: u64,
    ) -> Result<Page, MailboxError> {
        let place = (MailboxAccess::new(mailbox, token), direction);
        self.page_as(place, (after, usize::MAX)).await
    }

    pub(crate) async fn page_index_as(
        &self,
        place: Place,
        bounds: (u64, usize),
    ) -> Result<PageIndex, MailboxError> {
        let now_ms = self.clock.now_ms();
        self.store.page_index(place, bounds, now_ms).await
    }

    pub(crate) async fn page_as(
        &self,
        place: Place,
        bounds: (u64, usize),
    ) -> Result<Page, MailboxError> {
        let now_ms = self.clock.now_ms();
        self.store.page(place, bounds, now_ms).await
    }

    /// Stores an Envelope under a sequence.
    ///
    /// # Errors
    ///
    /// Fails with [`MailboxError::Refused`] if the mailbox, the token, the sequence or the
    /// Envelope's size is wrong or there is no room, and otherwise if the store can't write or the
    /// clock isn't set.
    pub async fn put(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
        direction: Direction,
        sequence: u64,
        envelope: Bytes,
    ) -> Result<Stored, MailboxError> {
        let access = MailboxAccess::new(mailbox, token);
        self.put_as((access, direction), (sequence, envelope)).await
    }

    pub(crate) async fn put_as(
        &self,
        place: Place,
        (sequence, envelope): (u64, Bytes),
    ) -> Result<Stored, MailboxError> {
        let bytes = charged_bytes(1, envelope.len() as u64);
        let bytes = u32::try_from(bytes).map_err(|_| Refusal::EnvelopeTooLarge)?;
        let room = Arc::clone(&self.room).acquire_many_owned(bytes).await;
        let room = room.map_err(|_| StoreError::Closed)?;
        let now_ms = self.writing_ms()?;
        let put = (sequence, envelope);
        self.store.store(place, put, room.into(), now_ms).await
    }

    /// Frees the slots up to `through`.
    ///
    /// # Errors
    ///
    /// There is no such mailbox, it is another's, or the store can't write.
    pub async fn prune(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
        direction: Direction,
        through: u64,
    ) -> Result<DirectionHead, MailboxError> {
        let access = MailboxAccess::new(mailbox, token);
        self.prune_as((access, direction), through).await
    }

    pub(crate) async fn prune_as(
        &self,
        place: Place,
        through: u64,
    ) -> Result<DirectionHead, MailboxError> {
        let now_ms = self.clock.now_ms();
        self.store.prune(place, through, now_ms).await
    }

    /// Removes a mailbox with everything in it.
    ///
    /// # Errors
    ///
    /// There is no such mailbox, it is another's, or the store can't write.
    pub async fn erase(&self, mailbox: &MailboxId, token: &LinkToken) -> Result<(), MailboxError> {
        self.erase_as(MailboxAccess::new(mailbox, token)).await
    }

    pub(crate) async fn erase_as(&self, access: MailboxAccess) -> Result<(), MailboxError> {
        self.store.erase(access, self.clock.now_ms()).await
    }

    /// Removes every mailbox but these: for a process that knows each link there is. A store that
    /// was restored from an older copy has those again that were erased since.
    ///
    /// # Errors
    ///
    /// The store can't write. What is still there may be removed by another call.
    pub async fn retain(&self, known: &[MailboxId]) -> Result<(), MailboxError> {
        self.store.retain(known, self.clock.now_ms()).await
    }

    /// Tells what happens in a direction from now on.
    ///
    /// # Errors
    ///
    /// There is no such mailbox, it is another's, or there are too many watches. A relay of a
    /// cluster always refuses, as in [`Self::head`].
    pub fn watch(
        &self,
        mailbox: &MailboxId,
        token: &LinkToken,
        direction: Direction,
    ) -> Result<MailboxWatch, WatchRefusal> {
        let (access, now_ms) = (MailboxAccess::new(mailbox, token), self.clock.now_ms());
        let store = self.in_memory()?;
        store.watch_direction(&access, direction, self.limits.watches_max, now_ms)
    }

    pub(crate) async fn watch_as(
        &self,
        place: Place,
    ) -> Result<Result<MailboxWatch, WatchRefusal>, StoreError> {
        let (watches_max, now_ms) = (self.limits.watches_max, self.clock.now_ms());
        self.store.watch(place, watches_max, now_ms).await
    }

    /// Whether there is such a mailbox, whoever asks.
    pub(crate) async fn holds(&self, mailbox: MailboxId) -> Result<bool, StoreError> {
        let is_expired = self.store.is_expired(mailbox, self.clock.now_ms()).await?;
        Ok(is_expired == Some(false))
    }

    /// Whether a mailbox is still there though its time is over.
    pub(crate) async fn is_over(&self, mailbox: MailboxId) -> bool {
        self.store.is_expired(mailbox, self.clock.now_ms()).await == Ok(Some(true))
    }

    /// What is stored, and how many watches there are.
    pub(crate) fn stats(&self) -> (MailboxSums, u64) {
        self.store.stats()
    }

    /// Removes the mailboxes whose time is over.
    pub(crate) async fn expire(&self) {
        let due_ms = self.clock.due_ms(LINK_MAILBOX_LIFE_MS);
        self.store.expire(self.clock.now_ms(), due_ms).await;
    }

    /// Converts a mailbox's expiry from relay time to Unix time, both in seconds.
    pub(crate) fn expiry_on_wall_s(&self, expires_s: u64) -> u64 {
        let expires_ms = expires_s.saturating_mul(1_000);
        (self.clock.on_wall(expires_ms, LINK_MAILBOX_LIFE_MS)).div_ceil(1_000)
    }

    /// Ends every watch, because the relay stops.
    pub(crate) fn end_watches(&self) {
        self.store.end_watches();
    }

    /// The moment for something that starts a life. A computer that has lost its clock would
    /// start lives that are over as soon as it is set.
    fn writing_ms(&self) -> Result<u64, MailboxError> {
        if self.clock.is_set() {
            Ok(self.clock.now_ms())
        } else {
            Err(MailboxError::NoClock)
        }
    }
}

redacted_debug!(Mailboxes(..));
