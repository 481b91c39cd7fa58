//! The timers of messages that were fetched only so that the device could send.
//!
//! Nobody has seen such a message, so its timer starts when it is first listed, or after
//! [`UNLISTED_MS_MAX`]. Until then its row has the later expiry time, and `unlisted_lifetime_ms`.

use rusqlite::{Connection, params};
use sealpost_protocol::message_id::MessageId;

use super::fault::fault;
use super::{Queries as _, Store, integer};
use crate::core::error::StorageFault;
use crate::core::timing::UNLISTED_MS_MAX;

/// Defers the timer of a message that was just stored, if it has one.
pub(super) fn defer_timer(connection: &Connection, id: &MessageId) -> Result<(), StorageFault> {
    connection.write(
        "UPDATE message SET unlisted_lifetime_ms = expires_at_ms - stored_at_ms,
             expires_at_ms = expires_at_ms + ?2
         WHERE id = ?1 AND expires_at_ms IS NOT NULL AND unlisted_lifetime_ms IS NULL",
        params![id.as_bytes(), integer(UNLISTED_MS_MAX)],
    )
}

impl Store {
    /// Starts the deferred timers among the messages at `positions`.
    pub(crate) fn mark_listed(&self, positions: &[u64], now_ms: u64) -> Result<(), StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM message WHERE unlisted_lifetime_ms IS NOT NULL)";
        if !self.connection.value(sql, [])? {
            return Ok(());
        }
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        for &position in positions {
            transaction.write(
                "UPDATE message SET expires_at_ms = min(expires_at_ms, ?2 + unlisted_lifetime_ms),
                     unlisted_lifetime_ms = NULL
                 WHERE position = ?1 AND unlisted_lifetime_ms IS NOT NULL",
                [integer(position), integer(now_ms)],
            )?;
        }
        transaction.commit().map_err(fault)
    }
}
