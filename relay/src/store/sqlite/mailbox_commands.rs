//! Mailboxes of links in the database: changes go to the writer, reads to memory and readers.

use bytes::Bytes;
use sealpost_protocol::link::key::{Direction, MailboxId};

use super::super::mailbox_table::{Answer, MailboxCommand};
use super::super::writer::Write;
use super::super::{MailboxFuture, MailboxStore, PutRoom, SharedMailboxes, StoreError};
use super::SqliteStore;
use crate::mailbox::{Claimed, DirectionHead, EnvelopeDigest, MailboxAccess, Making, Page, Stored};

impl SqliteStore {
    /// Queues what `command` makes and waits for its answer.
    fn ask<T: Send + 'static>(
        &self,
        command: impl FnOnce(Answer<T>) -> MailboxCommand,
        now_ms: u64,
    ) -> MailboxFuture<'_, T> {
        let (answer, outcome) = Answer::new();
        self.queue(Write::Mailbox(command(answer), now_ms));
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
        self.ask(
            |answer| MailboxCommand::Claim {
                access,
                making,
                answer,
            },
            now_ms,
        )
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
        (sequence, envelope): (u64, Bytes),
        room: PutRoom,
        now_ms: u64,
    ) -> MailboxFuture<'_, Stored> {
        let digest = match EnvelopeDigest::of(&envelope) {
            Ok(digest) => digest,
            Err(refusal) => return Box::pin(async move { Err(refusal.into()) }),
        };
        self.ask(
            |answer| MailboxCommand::Store {
                access,
                direction,
                sequence,
                digest,
                envelope,
                room,
                answer,
            },
            now_ms,
        )
    }

    fn prune(
        &self,
        access: MailboxAccess,
        direction: Direction,
        through: u64,
        now_ms: u64,
    ) -> MailboxFuture<'_, DirectionHead> {
        self.ask(
            |answer| MailboxCommand::Prune {
                access,
                direction,
                through,
                answer,
            },
            now_ms,
        )
    }

    fn erase(&self, access: MailboxAccess, now_ms: u64) -> MailboxFuture<'_, ()> {
        self.ask(|answer| MailboxCommand::Erase { access, answer }, now_ms)
    }

    fn forget(&self, mailbox: MailboxId, now_ms: u64) -> MailboxFuture<'_, ()> {
        self.ask(|answer| MailboxCommand::Forget { mailbox, answer }, now_ms)
    }

    fn expire_mailboxes(&self, now_ms: u64) {
        for mailbox in self.shared_mailboxes.read(|index| index.expired(now_ms)) {
            self.queue(Write::Mailbox(MailboxCommand::Expire { mailbox }, now_ms));
        }
    }
}
