//! Deletes messages so that nothing of their text is left in the file.
//!
//! `secure_delete` zeroes a deleted row, the search index erases its entries, and the WAL is
//! truncated after the commit. One trace can remain: when SQLite moves a row to another page, it
//! sometimes leaves a copy in the old page's unused space. The
//! [connection](crate::db::ScrubbedConnection) keeps those out of the file. In a program whose SQLite
//! can't do that, a VACUUM removes them once the group is idle.

use std::time::{Duration, Instant};

use rusqlite::{Connection, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::Action;
use sealpost_protocol::message_id::MessageId;

use super::apply::Applied;
use super::offers::IS_OFFER;
use super::{Store, content_keys, search};
use crate::core::error::StorageFault;
use crate::core::group::conversation::ConversationEvent;
use crate::db::{Queries as _, fault, integer};

/// How many messages are cleared in one transaction.
const CLEARED_AT_ONCE: i64 = 200;

/// How many messages expire in one transaction. Their ids are random, so small transactions would
/// rewrite the same index pages again and again.
const EXPIRED_AT_ONCE: i64 = 4_000;

/// The total size of the bodies that expire in one transaction. Zeroing them grows the WAL as much.
const EXPIRED_BYTES_AT_ONCE: u64 = 8 << 20;

/// Page cache sizes in KiB: SQLite's default, and one that fits all pages of an expiry transaction.
const CACHE_KIB: i64 = 2_000;
const EXPIRY_CACHE_KIB: i64 = 16_000;

/// The least free space for which the file is shrunk.
const SHRINK_FREE_BYTES_MIN: u64 = 1 << 20;

/// The most data that is rewritten to shrink the file. That blocks the group, and takes as much
/// memory and WAL. A larger file keeps its free pages for later messages.
const SHRINK_USED_BYTES_MAX: u64 = 32 << 20;

/// The shortest time between two VACUUMs.
const VACUUM_INTERVAL: Duration = Duration::from_secs(600);

/// Deletes a message. It leaves a tombstone, so that no copy and no repeated send revives it.
///
/// If a passed-on message has expired by `now_ms`, its tombstone has no author and blocks nothing.
/// The admitter chose that expiry, and must not be able to suppress the author's own copy with it.
pub(super) fn delete(
    connection: &Connection,
    position: u64,
    now_ms: Option<u64>,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let key = [integer(position)];
    let sql = format!(
        "SELECT id, {IS_OFFER}, (passed_on_by IS NOT NULL AND expires_at_ms <= ?2) IS TRUE
         FROM message WHERE position = ?1"
    );
    let values = params![integer(position), now_ms.map(integer)];
    let Some((id, had_files, is_anonymous)) = connection.optional_tuple(&sql, values)? else {
        return Ok(());
    };
    let tombstone = if is_anonymous {
        "INSERT OR IGNORE INTO deleted (author, app_id)
         SELECT '', substr(id, 1, 16) FROM message WHERE position = ?1"
    } else {
        "INSERT OR IGNORE INTO deleted (author, app_id, own_id)
         SELECT author, app_id, iif(own, id, NULL) FROM message
         WHERE position = ?1 AND app_id IS NOT NULL"
    };
    for sql in [
        tombstone,
        "UPDATE counted SET position = NULL, body = NULL WHERE position = ?1",
        "DELETE FROM search WHERE rowid = ?1",
        "DELETE FROM message WHERE position = ?1",
    ] {
        connection.write(sql, key)?;
    }
    request_vacuum(connection)?;
    let id = MessageId::from_bytes(id);
    applied.stored.retain(|(_, stored)| *stored != position);
    applied.changed.push(id);
    applied.events.push(ConversationEvent::Deleted {
        position,
        id,
        had_files,
    });
    applied.has_erased = true;
    Ok(())
}

/// Schedules a VACUUM for the stray copies of a deleted row, in case pages can't be scrubbed.
pub(super) fn request_vacuum(connection: &Connection) -> Result<(), StorageFault> {
    let sql = "UPDATE device SET wants_vacuum = 1 WHERE NOT wants_vacuum";
    connection.write(sql, [])
}

impl Store {
    /// When the next message expires.
    pub(crate) fn next_expiry_ms(&self) -> Result<Option<u64>, StorageFault> {
        let sql = "SELECT min(expires_at_ms) FROM message WHERE expires_at_ms IS NOT NULL";
        self.connection.value(sql, [])
    }

    /// Returns the positions of the next batch of expired messages.
    pub(crate) fn expired(&self, now_ms: u64) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position, length(body) FROM message WHERE expires_at_ms <= ?1 LIMIT ?2";
        let values = params![integer(now_ms), EXPIRED_AT_ONCE];
        let rows: Vec<(u64, u64)> = self.connection.rows(sql, values, Ok)?;
        let mut room = EXPIRED_BYTES_AT_ONCE;
        let fitting = rows.into_iter().map_while(|(position, bytes)| {
            let has_room = room > 0;
            room = room.saturating_sub(bytes);
            has_room.then_some(position)
        });
        Ok(fitting.collect())
    }

    /// Enlarges the page cache for an expiry, or gives that memory back. A page that leaves the
    /// cache within a transaction has to be encrypted and decrypted again.
    pub(crate) fn set_expiry_cache(&self, is_on: bool) {
        let kib = if is_on { EXPIRY_CACHE_KIB } else { CACHE_KIB };
        // A failure can be ignored, because the cache size only affects performance.
        let _ = self.connection.pragma_update(None, "cache_size", -kib);
    }

    /// Returns the positions of the next batch of messages to clear, up to and including `last`.
    pub(crate) fn positions_through(&self, last: u64) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position FROM message WHERE position <= ?1 ORDER BY position LIMIT ?2";
        self.connection
            .column(sql, [integer(last), CLEARED_AT_ONCE])
    }

    /// Starts clearing the history, and returns the position of the last message to delete.
    pub(crate) fn begin_clearing(&self, now_ms: u64) -> Result<u64, StorageFault> {
        // A short-lived command is never idle for long enough to delete an ended group's outbox.
        while !self.clear_step()? {}
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        // Erasing the index entry by entry would take far longer.
        search::empty(&transaction)?;
        transaction.write("DELETE FROM early_action WHERE NOT is_deletion", [])?;
        transaction.write("DELETE FROM history_offer WHERE NOT own", [])?;
        content_keys::erase_queued_offers(&transaction)?;
        let sql = "UPDATE device SET cleared_ms = ?1, wants_vacuum = 1";
        transaction.write(sql, [integer(now_ms)])?;
        let last = transaction.value("SELECT coalesce(max(position), 0) FROM message", [])?;
        transaction.commit().map_err(fault)?;
        // Kept copies may have been erased even if there is no message to delete.
        self.truncate_wal();
        Ok(last)
    }

    /// Returns the sequence numbers of the outbox's visible messages, edits and history offers. They
    /// include those whose timer has run out, which the history no longer lists.
    pub(crate) fn outbox_contents(&self) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT sequence, body FROM outbox_message";
        let found = self.connection.all(sql, [], |row| {
            let (sequence, body): (u64, Vec<u8>) = row.try_into().map_err(fault)?;
            let body = Body::decode(&body);
            let is_content = matches!(
                body.kind,
                BodyKind::Action(Action::Edit { .. }) | BodyKind::HistoryOffer(_)
            );
            Ok((body.kind.is_shown() || is_content).then_some(sequence))
        })?;
        Ok(found.into_iter().flatten().collect())
    }

    /// When the history was last cleared; 0 if it never was.
    pub(crate) fn cleared_ms(&self) -> Result<u64, StorageFault> {
        self.connection.value("SELECT cleared_ms FROM device", [])
    }

    /// Vacuums the file if that is needed. If the last VACUUM was too recent, returns when to retry.
    pub(crate) fn vacuum(&mut self, now: Instant) -> Result<Option<Instant>, StorageFault> {
        if !self.needs_vacuum()? {
            return Ok(None);
        }
        if self.next_vacuum.is_some_and(|next| now < next) {
            return Ok(self.next_vacuum);
        }
        self.next_vacuum = now.checked_add(VACUUM_INTERVAL);
        let sql = "VACUUM; UPDATE device SET wants_vacuum = 0";
        self.connection.execute_batch(sql).map_err(fault)?;
        Ok(None)
    }

    /// Whether stray copies may be left, or the file is worth shrinking. At least half of it is free
    /// then, so a VACUUM never rewrites more than was erased.
    fn needs_vacuum(&self) -> Result<bool, StorageFault> {
        let sql = "SELECT wants_vacuum, (page_count - freelist_count) * page_size,
                       freelist_count * page_size
                   FROM device, pragma_page_count, pragma_freelist_count, pragma_page_size";
        let (has_erased, used, free): (bool, u64, u64) = self.connection.tuple(sql, [])?;
        let is_worth_shrinking =
            used <= SHRINK_USED_BYTES_MAX && free >= used.max(SHRINK_FREE_BYTES_MIN);
        Ok(has_erased && (is_worth_shrinking || !self.connection.can_scrub()))
    }
}

#[cfg(test)]
pub(super) mod tests;
