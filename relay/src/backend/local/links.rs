//! Link mailboxes in SQLite. Reads are answered from its index in memory.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use sealpost_protocol::link::key::MailboxId;

use crate::backend::{Links, Place};
use crate::mailbox::{
    Claimed, DirectionHead, MailboxAccess, MailboxSums, Making, Page, PageIndex, Stored,
};
use crate::store::{
    MailboxError, MailboxStore, MailboxWatch, PutRoom, SqliteStore, StoreError, WatchRefusal,
};

pub(super) struct LocalLinks(pub(super) Arc<SqliteStore>);

#[async_trait]
impl Links for LocalLinks {
    async fn claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> Result<Claimed, MailboxError> {
        self.0.claim(access, making, now_ms).await
    }

    async fn page_index(
        &self,
        (access, direction): Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<PageIndex, MailboxError> {
        Ok(self.0.page_index(&access, direction, bounds, now_ms)?)
    }

    async fn page(
        &self,
        (access, direction): Place,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> Result<Page, MailboxError> {
        self.0.page(&access, direction, bounds, now_ms).await
    }

    async fn store(
        &self,
        (access, direction): Place,
        envelope: (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> Result<Stored, MailboxError> {
        let storing = self.0.store(access, direction, envelope, room, now_ms);
        storing.await
    }

    async fn prune(
        &self,
        (access, direction): Place,
        through: u64,
        now_ms: u64,
    ) -> Result<DirectionHead, MailboxError> {
        self.0.prune(access, direction, through, now_ms).await
    }

    async fn erase(&self, access: MailboxAccess, now_ms: u64) -> Result<(), MailboxError> {
        self.0.erase(access, now_ms).await
    }

    async fn retain(&self, known: &[MailboxId], now_ms: u64) -> Result<(), MailboxError> {
        let mut others = self.0.mailbox_ids();
        others.retain(|mailbox| !known.contains(mailbox));
        let forget = |mailbox| self.0.forget(mailbox, now_ms);
        // Queue all deletions before awaiting any, so that they share a commit.
        let going: Vec<_> = others.into_iter().map(forget).collect();
        for gone in going {
            gone.await?;
        }
        Ok(())
    }

    async fn watch(
        &self,
        (access, direction): Place,
        watches_max: usize,
        now_ms: u64,
    ) -> Result<Result<MailboxWatch, WatchRefusal>, StoreError> {
        Ok((self.0).watch_direction(&access, direction, watches_max, now_ms))
    }

    async fn is_expired(
        &self,
        mailbox: MailboxId,
        now_ms: u64,
    ) -> Result<Option<bool>, StoreError> {
        let is_expired = self.0.is_over(&mailbox, now_ms);
        Ok((is_expired || self.0.holds(&mailbox, now_ms)).then_some(is_expired))
    }

    async fn expire(&self, _now_ms: u64, due_ms: u64) {
        self.0.expire_mailboxes(due_ms);
    }

    fn stats(&self) -> (MailboxSums, u64) {
        self.0.mailbox_sums()
    }

    fn end_watches(&self) {
        self.0.end_watches();
    }

    fn in_memory(&self) -> Option<&dyn MailboxStore> {
        Some(self.0.as_ref())
    }
}
