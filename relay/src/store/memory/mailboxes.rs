//! Link mailboxes for the in-memory store.

use std::collections::BTreeMap;

use bytes::Bytes;
use sealpost_protocol::link::key::{Direction, MailboxId};

use super::super::{
    MailboxError, MailboxFuture, MailboxStore, PutRoom, SharedMailboxes, StoreError,
};
use super::MemoryStore;
use crate::limits::charged_bytes;
use crate::mailbox::{
    Claimed, DirectionHead, MailboxAccess, Making, MemoryMailboxes, Page, Refusal, Stored,
};
use crate::os::lock;

impl MemoryStore {
    /// Runs one request and tells the watches what it has changed.
    fn run<T>(
        &self,
        mailbox: MailboxId,
        request: impl FnOnce(&mut MemoryMailboxes) -> Result<T, Refusal>,
    ) -> Result<T, MailboxError> {
        let mut mailboxes = lock(&self.mailboxes);
        if self.is_closed() {
            return Err(StoreError::Closed.into());
        }
        // One that refuses may have removed what was over.
        let answer = request(&mut mailboxes);
        let index = mailboxes.index();
        let stats = index.sums();
        let changed = BTreeMap::from([(mailbox, index.get(&mailbox).cloned())]);
        self.shared
            .lock()
            .set_mailbox_charge(charged_bytes(stats.envelopes, stats.bytes));
        self.shared_mailboxes
            .publish(changed, mailboxes.changes(), || {});
        Ok(answer?)
    }
}

fn ready<'a, T: Send + 'a>(answer: Result<T, MailboxError>) -> MailboxFuture<'a, T> {
    Box::pin(async move { answer })
}

impl MailboxStore for MemoryStore {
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
        ready(self.run(access.mailbox, |all| all.claim(&access, making, now_ms)))
    }

    fn page(
        &self,
        access: &MailboxAccess,
        direction: Direction,
        bounds: (u64, usize),
        now_ms: u64,
    ) -> MailboxFuture<'_, Page> {
        let page = lock(&self.mailboxes).page(access, direction, bounds, now_ms);
        ready(page.map_err(MailboxError::from))
    }

    fn store(
        &self,
        access: MailboxAccess,
        direction: Direction,
        (sequence, envelope): (u64, Bytes),
        _room: PutRoom,
        now_ms: u64,
    ) -> MailboxFuture<'_, Stored> {
        let charge = charged_bytes(1, envelope.len() as u64);
        ready(self.run(access.mailbox, |all| {
            let has_room = || self.shared.lock().take_room(charge);
            let put = (sequence, &envelope);
            all.put(&access, direction, put, has_room, now_ms)
        }))
    }

    fn prune(
        &self,
        access: MailboxAccess,
        direction: Direction,
        through: u64,
        now_ms: u64,
    ) -> MailboxFuture<'_, DirectionHead> {
        ready(self.run(access.mailbox, |all| {
            all.prune(&access, direction, through, now_ms)
        }))
    }

    fn erase(&self, access: MailboxAccess, now_ms: u64) -> MailboxFuture<'_, ()> {
        ready(self.run(access.mailbox, |all| all.erase(&access, now_ms)))
    }

    fn forget(&self, mailbox: MailboxId, _now_ms: u64) -> MailboxFuture<'_, ()> {
        ready(self.run(mailbox, |all| {
            all.forget(mailbox);
            Ok(())
        }))
    }

    fn expire_mailboxes(&self, now_ms: u64) {
        for mailbox in self.shared_mailboxes.read(|index| index.expired(now_ms)) {
            // Closed or not, there is nobody to tell.
            let _ = self.run(mailbox, |all| {
                all.expire(mailbox, now_ms);
                Ok(())
            });
        }
    }
}
