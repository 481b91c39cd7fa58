//! Mailboxes of links in the database: changes go to the writer, reads to memory and readers.

use bytes::Bytes;
use sealpost_protocol::link::key::{Direction, MailboxId};

use super::super::mailbox_table::{MailboxCommand, Outcome};
use super::super::writer::Write;
use super::super::{MailboxFuture, MailboxStore, PutRoom, SharedMailboxes, StoreError};
use super::SqliteStore;
use crate::mailbox::{Claimed, DirectionHead, MailboxAccess, Making, Page, Stored};

impl SqliteStore {
    /// Queues a command and waits for its answer.
    fn ask<T: Send + 'static>(
        &self,
        (command, outcome): (MailboxCommand, Outcome<T>),
        now_ms: u64,
    ) -> MailboxFuture<'_, T> {
        self.queue(Write::Mailbox(command, now_ms));
        Box::pin(async { outcome.await.unwrap_or(Err(StoreError::Closed.into())) })
    }
}

impl MailboxStore for SqliteStore {
    fn shared_mailboxes(&self) -> &SharedMailboxes {
        &self.shared_mailboxes
    }

    fn claim(
        &self,
        access: MailboxAccess,
        making: Making,
        now_ms: u64,
    ) -> MailboxFuture<'_, Claimed> {
        self.make_place(making, now_ms);
        self.ask(MailboxCommand::claim(access, making, now_ms), now_ms)
    }

    fn page(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> MailboxFuture<'_, Page> {
        let page = self.page_index(access, direction, bounds, now_ms);
        Box::pin(async move {
            let page = page?;
            let slots = (page.number, direction);
            let envelopes = match page.range() {
                Some(range) => self.readers.envelopes(slots, range).await?,
                None => Vec::new(),
            };
            Ok(page.to_page(envelopes))
        })
    }

    fn store(
        &self,
        access: MailboxAccess,
        direction: Direction,
        envelope: (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> MailboxFuture<'_, Stored> {
        match MailboxCommand::store((access, direction), envelope, room, now_ms) {
            Ok(command) => self.ask(command, now_ms),
            Err(refusal) => Box::pin(async move { Err(refusal.into()) }),
        }
    }

    fn prune(
        &self,
        access: MailboxAccess,
        direction: Direction,
        through: u64,
        now_ms: u64,
    ) -> MailboxFuture<'_, DirectionHead> {
        let command = MailboxCommand::delete(access.mailbox, move |index| {
            index.prune(&access, direction, through, now_ms)
        });
        self.ask(command, now_ms)
    }

    fn erase(&self, access: MailboxAccess, now_ms: u64) -> MailboxFuture<'_, ()> {
        let command =
            MailboxCommand::delete(access.mailbox, move |index| index.erase(&access, now_ms));
        self.ask(command, now_ms)
    }

    fn forget(&self, mailbox: MailboxId, now_ms: u64) -> MailboxFuture<'_, ()> {
        let command = MailboxCommand::delete(mailbox, move |index| {
            index.forget(mailbox);
            Ok(())
        });
        self.ask(command, now_ms)
    }

    fn expire_mailboxes(&self, now_ms: u64) {
        for mailbox in self.shared_mailboxes.read(|index| index.expired(now_ms)) {
            let command = MailboxCommand::expire(mailbox, now_ms);
            self.queue(Write::Mailbox(command, now_ms));
        }
    }
}
