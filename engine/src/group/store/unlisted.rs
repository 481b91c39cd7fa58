//! Defers the timers of disappearing messages that were fetched only to catch up before sending.
//!
//! The user hasn't seen such a message, so its timer starts when it is first listed, or after
//! [`UNLISTED_MS_MAX`]. Until then, `expires_at_ms` includes that maximum delay and
//! `unlisted_lifetime_ms` holds the lifetime.

use rusqlite::{Connection, params};
use sealpost_protocol::message_id::MessageId;

use super::Store;
use crate::core::error::StorageFault;
use crate::core::timing::UNLISTED_MS_MAX;
use crate::db::{Queries as _, fault, integer};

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

#[cfg(test)]
mod tests {
    use sealpost_protocol::conversation::{Attributes, Serial};

    use crate::core::group::step::Change;
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::Home;

    #[test]
    fn neither_the_end_of_a_transfer_nor_a_backup_starts_a_deferred_timer() {
        let home = Home::new();
        let (mut store, mut row) = (home.open(), text(2, 1, "unseen"));
        let mut attributes = Attributes::default();
        (attributes.serial, attributes.lifetime_s) = (Some(Serial::after((0, 0))), Some(5));
        row.body = attributes.add_to(&row.body);
        let deferred = Change::TimerDeferred(row.id);
        store
            .apply(&[Change::MessageStored(row), deferred], None)
            .unwrap();
        store.start_timer(1, 3_000).unwrap();
        store.set_time(60_000);
        let records = store.backup_messages(0, 1).unwrap();
        assert_eq!(records[0].expires_at_ms, Some(65_000));
        store.mark_listed(&[1], 90_000).unwrap();
        assert_eq!(store.next_expiry_ms(), Ok(Some(95_000)));
    }
}
