//! The fast path for a single send, which makes the message durable by writing one row.
//!
//! Storing a message touches nine database pages, each of which must be encrypted before the WAL is
//! synced. Instead, [`Store::begin_send`] commits one row to the table `sent`, and the caller gets
//! its reply. [`Store::finish_send`] then writes the history and outbox rows without a sync. In
//! between, the send is *pending*. After a crash, the next start finishes it from its row.
//!
//! Invariants:
//! - a pending send is finished before the state machine's next write, or that write fails;
//! - a state machine that is rebuilt in the meantime includes the pending send;
//! - finishing a send deletes its `sent` row in the same transaction, so it is stored only once;
//! - syncing is switched on again, even if finishing a send fails.

use std::ops::Deref;

use rusqlite::{Row, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::key::{DeviceKeys, NoisePublic, SigningPublic};
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::DeviceName;

use super::Store;
use super::apply::Applied;
use crate::core::error::StorageFault;
use crate::core::group::event::Member;
use crate::core::group::message::NewMessage;
use crate::core::group::step::{
    Change, OutboxBody, OutboxEntry, OutboxKind, OutboxMessage, Snapshot,
};
use crate::db::file::beside;
use crate::db::{Queries as _, fault, integer, io_fault};
use crate::os::durable_file;

impl Store {
    /// If `changes` are exactly one send without files, makes it durable and returns `true`. The
    /// caller must then call [`Self::finish_send`]. Otherwise writes nothing and returns `false`.
    pub(crate) fn begin_send(&mut self, changes: &[Change]) -> Result<bool, StorageFault> {
        let Some((sequence, row)) = only_send(changes) else {
            return Ok(false);
        };
        // A transfer is found through its offer's row in the history, so that must not come late.
        if matches!(Body::decode(&row.body).kind, BodyKind::Files(_)) {
            return Ok(false);
        }
        let (Some(author), Some(recipients)) = (row.author.signing_key(), encode(&row.recipients))
        else {
            return Ok(false);
        };
        if self.has_pending_sends {
            self.finish_pending_sends()?;
        }
        // Set the flag first, because a write that reports an error may still have been committed.
        self.has_pending_sends = true;
        let sql = "INSERT INTO sent (sequence, id, author, name, app_id, at_ms, recipients, body)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
        self.connection.run(
            sql,
            params![
                integer(sequence),
                row.id.as_bytes(),
                author.as_bytes(),
                row.author_name.as_str(),
                row.app_id,
                integer(row.sent_at_ms),
                recipients,
                row.body,
            ],
        )?;
        Ok(true)
    }

    /// Writes the history and outbox rows of a pending send, without syncing. The next commit or
    /// [`Self::sync_wal`] syncs them.
    pub(crate) fn finish_send(&mut self, changes: &[Change]) -> Result<Applied, StorageFault> {
        let sequence = only_send(changes).map(|(sequence, _)| integer(sequence));
        unsynced(self, |store| {
            let applied = store.apply_after(changes, None, |transaction| {
                transaction.write("DELETE FROM sent WHERE sequence = ?1", [sequence])
            });
            // A failure loses nothing, because the row stays in `sent` to be finished later.
            store.has_pending_sends = applied.is_err();
            applied
        })
    }

    /// Syncs the WAL, so that the next `send` doesn't wait for these pages. Durability doesn't
    /// depend on it.
    pub(crate) fn sync_wal(&self) -> Result<(), StorageFault> {
        durable_file::sync(&beside(&self.path, "-wal")).map_err(|error| io_fault(&error))
    }

    /// Finishes the sends that a crash or a storage fault left in the table `sent`.
    pub(crate) fn finish_pending_sends(&mut self) -> Result<(), StorageFault> {
        self.has_pending_sends = true;
        self.sync_commits(true)?;
        let left = self.pending_sends()?;
        if left.is_empty() {
            self.has_pending_sends = false;
            return Ok(());
        }
        let changes: Vec<Change> = left
            .into_iter()
            .flat_map(|(sequence, row)| changes_of(sequence, row))
            .collect();
        self.apply_after(&changes, None, |transaction| {
            transaction.write("DELETE FROM sent", [])
        })?;
        self.has_pending_sends = false;
        Ok(())
    }

    pub(crate) const fn has_pending_sends(&self) -> bool {
        self.has_pending_sends
    }

    pub(crate) fn pending_send(&self) -> Result<Option<MessageId>, StorageFault> {
        let id = self.connection.optional("SELECT id FROM sent", [])?;
        Ok(id.map(MessageId::from_bytes))
    }

    /// Adds the pending sends to `snapshot`. They are durable, but not yet in the outbox tables.
    pub(super) fn add_pending_sends(&self, snapshot: &mut Snapshot) -> Result<(), StorageFault> {
        if !self.has_pending_sends {
            return Ok(());
        }
        for (sequence, row) in self.pending_sends()? {
            for change in changes_of(sequence, row) {
                match change {
                    Change::SequenceSaved(last) => {
                        snapshot.last_sequence = snapshot.last_sequence.max(last);
                    }
                    Change::OutboxMessageAdded(message, _) => {
                        snapshot.outbox_messages.push(message);
                    }
                    Change::OutboxEntryAdded(entry) => snapshot.outbox_entries.push(entry),
                    _ => {}
                }
            }
        }
        Ok(())
    }

    fn pending_sends(&self) -> Result<Vec<(u64, NewMessage)>, StorageFault> {
        let sql = "SELECT sequence, id, author, name, app_id, at_ms, recipients, body
                 FROM sent ORDER BY sequence";
        self.connection.all(sql, [], read)
    }

    /// Runs `write` without waiting for the disk. Its commits survive a crash of the program, and
    /// become durable with the next synced commit or checkpoint.
    pub(crate) fn without_sync<T>(
        &self,
        write: impl FnOnce(&Self) -> Result<T, StorageFault>,
    ) -> Result<T, StorageFault> {
        unsynced(self, |store| write(store))
    }

    /// Like [`Self::apply`], with the durability of [`Self::without_sync`].
    pub(crate) fn apply_without_sync(
        &mut self,
        changes: &[Change],
    ) -> Result<Applied, StorageFault> {
        if self.has_pending_sends {
            self.finish_pending_sends()?;
        }
        unsynced(self, |store| store.apply(changes, None))
    }

    /// Sets whether each commit waits for its data to reach the disk.
    fn sync_commits(&self, is_synced: bool) -> Result<(), StorageFault> {
        let mode = if is_synced { "FULL" } else { "NORMAL" };
        self.connection
            .pragma_update(None, "synchronous", mode)
            .map_err(fault)
    }
}

/// Runs `write` with syncing switched off, and switches it on again even if `write` fails. `store`
/// is a shared or an exclusive reference, whichever `write` needs.
fn unsynced<S: Deref<Target = Store>, T>(
    mut store: S,
    write: impl FnOnce(&mut S) -> Result<T, StorageFault>,
) -> Result<T, StorageFault> {
    store.sync_commits(false)?;
    let written = write(&mut store);
    store.sync_commits(true).and(written)
}

/// Returns the sequence number and the message if `changes` are exactly those of one send.
fn only_send(changes: &[Change]) -> Option<(u64, &NewMessage)> {
    let [
        Change::SequenceSaved(sequence),
        Change::MessageStored(row),
        rest @ ..,
    ] = changes
    else {
        return None;
    };
    let is_copy = |(change, recipient): (&Change, &Member)| match change {
        Change::OutboxEntryAdded(entry) => {
            entry.sequence == *sequence && entry.recipient == recipient.keys
        }
        _ => false,
    };
    let is_queued = match rest {
        [] => row.recipients.is_empty(),
        [Change::OutboxMessageAdded(message, body), copies @ ..] => {
            *message == outbox_message(*sequence, row)
                && body.0 == row.body
                && copies.len() == row.recipients.len()
                && copies.iter().zip(&row.recipients).all(is_copy)
        }
        _ => false,
    };
    let is_send = row.own && row.sent_at_ms == row.stored_at_ms && is_queued;
    is_send.then_some((*sequence, row))
}

/// Reconstructs the changes of one send. This is the inverse of [`only_send`].
fn changes_of(sequence: u64, row: NewMessage) -> Vec<Change> {
    let mut queued = Vec::new();
    if !row.recipients.is_empty() {
        let body = OutboxBody(row.body.clone());
        let message = outbox_message(sequence, &row);
        queued.push(Change::OutboxMessageAdded(message, body));
        queued.extend(row.recipients.iter().map(|recipient| {
            Change::OutboxEntryAdded(OutboxEntry {
                sequence,
                recipient: recipient.keys,
            })
        }));
    }
    let mut changes = vec![Change::SequenceSaved(sequence), Change::MessageStored(row)];
    changes.append(&mut queued);
    changes
}

const fn outbox_message(sequence: u64, row: &NewMessage) -> OutboxMessage {
    OutboxMessage {
        sequence,
        kind: OutboxKind::Sync {
            sent_at_ms: row.sent_at_ms,
        },
        first: None,
        reported: Vec::new(),
    }
}

fn encode(recipients: &[Member]) -> Option<Vec<u8>> {
    let mut encoded = Vec::new();
    for Member { keys, name, .. } in recipients {
        let name = name.as_str().as_bytes();
        encoded.extend_from_slice(keys.noise.as_bytes());
        encoded.extend_from_slice(keys.signing.as_bytes());
        encoded.push(u8::try_from(name.len()).ok()?);
        encoded.extend_from_slice(name);
    }
    Some(encoded)
}

fn decode(mut encoded: &[u8]) -> Option<Vec<Member>> {
    let mut recipients = Vec::new();
    while !encoded.is_empty() {
        let (noise, rest) = encoded.split_first_chunk::<32>()?;
        let (signing, rest) = rest.split_first_chunk::<32>()?;
        let (length, rest) = rest.split_first()?;
        let (name, rest) = rest.split_at_checked(usize::from(*length))?;
        encoded = rest;
        let signing = SigningPublic::from_bytes(*signing);
        let keys = DeviceKeys {
            noise: NoisePublic::from_bytes(*noise),
            signing,
        };
        recipients.push(Member {
            id: signing.member_id(),
            name: DeviceName::clean(std::str::from_utf8(name).ok()?, &signing),
            keys,
        });
    }
    Some(recipients)
}

fn read(row: &Row<'_>) -> Result<(u64, NewMessage), StorageFault> {
    let author = SigningPublic::from_bytes(row.get(2).map_err(fault)?);
    let name: String = row.get(3).map_err(fault)?;
    let at_ms = row.get(5).map_err(fault)?;
    let recipients: Vec<u8> = row.get(6).map_err(fault)?;
    let message = NewMessage {
        id: MessageId::from_bytes(row.get(1).map_err(fault)?),
        own: true,
        author: author.member_id(),
        author_name: DeviceName::clean(&name, &author),
        app_id: row.get(4).map_err(fault)?,
        body: row.get(7).map_err(fault)?,
        sent_at_ms: at_ms,
        stored_at_ms: at_ms,
        recipients: decode(&recipients).ok_or(StorageFault::Damaged)?,
    };
    Ok((row.get(0).map_err(fault)?, message))
}

#[cfg(test)]
mod tests;
