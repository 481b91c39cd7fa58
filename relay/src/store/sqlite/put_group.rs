//! Puts that share a transaction, so that a failed commit can't leave a gap between them.

use bytes::Bytes;
use sealpost_protocol::key::NoisePublic;

use super::SqliteStore;
use crate::store::inbox_table::Put;
use crate::store::writer::Write;
use crate::store::{PutRefusal, PutRoom, PutTicket, Seconds};

/// Puts whose quota is reserved. Dropping the group queues them for the writer as one command.
pub(crate) struct PutGroup<'a> {
    store: &'a SqliteStore,
    puts: Vec<Put>,
}

impl SqliteStore {
    pub(crate) const fn put_group(&self) -> PutGroup<'_> {
        PutGroup {
            store: self,
            puts: Vec::new(),
        }
    }
}

impl PutGroup<'_> {
    /// Adds a put, unless its inbox or the store is full.
    pub(crate) fn add(
        &mut self,
        recipient: NoisePublic,
        envelope: Bytes,
        room: PutRoom,
        now_ms: u64,
    ) -> Result<PutTicket, PutRefusal> {
        let bytes = u32::try_from(envelope.len()).map_err(|_| PutRefusal::Unavailable)?;
        let mut inboxes = self.store.shared.lock();
        let expired = inboxes.remove_expired_of(recipient, Seconds::at(now_ms));
        let reserved = inboxes.reserve_in(&room, recipient, bytes);
        drop(inboxes);
        self.store.queue_expired(expired);
        reserved?;
        let (answer, ticket) = PutTicket::new(room);
        self.puts.push(Put {
            recipient,
            envelope,
            bytes,
            expires_at: Seconds::expiry(now_ms, self.store.settings.life_ms),
            answer,
        });
        Ok(ticket)
    }
}

impl Drop for PutGroup<'_> {
    fn drop(&mut self) {
        let puts = std::mem::take(&mut self.puts);
        if !puts.is_empty() {
            self.store.queue(Write::Puts(puts));
        }
    }
}
