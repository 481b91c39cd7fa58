//! The timers of disappearing messages.
//!
//! # Expired messages
//!
//! Deleting lags behind the clock: it runs in steps, it fails on a full disk, and an export reads a
//! copy that no actor owns. So every query that hands out a text reads from [`Store::unexpired`],
//! which hides the messages that have expired but aren't deleted yet.
//!
//! # Unlisted messages
//!
//! The user hasn't seen a message that was fetched only to catch up before sending, so its timer is
//! deferred: it starts when the message is first listed, or after [`UNLISTED_MS_MAX`]. Until then,
//! `expires_at_ms` includes that maximum delay and `unlisted_lifetime_ms` holds the lifetime.
//!
//! # Messages with files
//!
//! A timer is delayed until the message's files are transferred, as expiry would cancel that. The
//! message is stored with the maximum delay added to its lifetime, so it still expires if the timer
//! is never started.

use rusqlite::{Connection, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{MessageRef, with_lifetime};
use sealpost_protocol::limit::FILE_TIMER_WAIT_MS_MAX;
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::apply::Applied;
use crate::core::error::StorageFault;
use crate::core::group::message::NewMessage;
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

/// Defers the timer that an action has started at `at_ms`, unless the user has read the message.
pub(super) fn defer_late_timer(
    connection: &Connection,
    message: &MessageRef,
    at_ms: u64,
) -> Result<(), StorageFault> {
    let author = message.author.member_id();
    connection.write(
        "UPDATE message SET unlisted_lifetime_ms = expires_at_ms - ?3,
             expires_at_ms = expires_at_ms + ?4
         WHERE author = ?1 AND app_id = ?2 AND expires_at_ms > ?3 AND unlisted_lifetime_ms IS NULL
             AND position > (SELECT read_position FROM device)",
        params![
            author.as_str(),
            message.id,
            integer(at_ms),
            integer(UNLISTED_MS_MAX)
        ],
    )
}

/// Gives a stored message a lifetime from `now_ms` on, unless it has one that is no longer. Returns
/// whether it did.
pub(super) fn shorten_life(
    connection: &Connection,
    position: u64,
    stored: &[u8],
    lifetime_s: u32,
    now_ms: u64,
) -> Result<bool, StorageFault> {
    let body = Body::decode(stored);
    if body
        .attributes
        .lifetime_s
        .is_some_and(|own_s| own_s <= lifetime_s)
    {
        return Ok(false);
    }
    let sql = "SELECT count(*) FROM transfer WHERE position = ?1 AND stage <> 'finished'";
    let wait_ms = match body.kind {
        BodyKind::Files(offer) if connection.value(sql, [integer(position)])? => offer
            .expires_at_ms
            .saturating_sub(now_ms)
            .min(FILE_TIMER_WAIT_MS_MAX),
        _ => 0,
    };
    connection.write(
        "UPDATE message SET body = coalesce(?2, body),
             expires_at_ms = iif(unlisted_lifetime_ms IS NULL,
                 min(coalesce(expires_at_ms, ?3 + ?4), ?3 + ?4), expires_at_ms),
             unlisted_lifetime_ms = min(unlisted_lifetime_ms, ?4)
         WHERE position = ?1",
        params![
            integer(position),
            with_lifetime(stored, lifetime_s),
            integer(now_ms),
            integer(u64::from(lifetime_s) * 1_000 + wait_ms),
        ],
    )?;
    super::search::reindex(connection, position)?;
    Ok(true)
}

/// Returns a message's lifetime plus the maximum delay for its files, or `None` without a lifetime.
pub(super) fn kept_seconds(message: &NewMessage, body: &Body) -> Option<i64> {
    let lifetime_s = u64::from(body.attributes.lifetime_s?);
    let offered_ms = match &body.kind {
        BodyKind::Files(offer) => offer.expires_at_ms.saturating_sub(message.stored_at_ms),
        _ => 0,
    };
    let wait_ms = match message.own {
        // A phone's files arrive after their message, even if they go no further.
        true if message.recipients.is_empty() && body.via.is_none() => 0,
        _ => offered_ms.min(FILE_TIMER_WAIT_MS_MAX),
    };
    Some(integer(lifetime_s + wait_ms / 1_000))
}

impl Store {
    /// Sets the current time. Later reads hide the messages that have expired by then.
    pub(crate) const fn set_time(&mut self, now_ms: u64) {
        self.now_ms = now_ms;
    }

    pub(crate) const fn time(&self) -> u64 {
        self.now_ms
    }

    /// Returns an SQL table expression for the unexpired messages. It embeds the latest expiry that
    /// has passed instead of the current time, so the SQL rarely changes and statements stay
    /// cached.
    pub(super) fn unexpired(&self) -> Result<String, StorageFault> {
        let sql = "SELECT max(expires_at_ms) FROM message WHERE expires_at_ms <= ?1";
        let latest: Option<i64> = self.connection.value(sql, [integer(self.now_ms)])?;
        Ok(match latest {
            Some(ms) => format!("(SELECT * FROM message WHERE coalesce(expires_at_ms > {ms}, 1))"),
            None => "message".to_owned(),
        })
    }

    /// Whether there is a message at `position` that hasn't expired.
    pub(super) fn is_unexpired(&self, position: u64) -> Result<bool, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!("SELECT EXISTS (SELECT 1 FROM {messages} WHERE position = ?1)");
        self.connection.value(&sql, [integer(position)])
    }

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

    /// Starts a message's timer after its transfer has ended, unless it has none or it is running.
    /// A timer that is deferred until the message is shown stays deferred.
    pub(crate) fn start_timer(&self, position: u64, now_ms: u64) -> Result<Applied, StorageFault> {
        let sql = "SELECT body FROM message WHERE position = ?1";
        let body: Option<Vec<u8>> = self.connection.optional(sql, [integer(position)])?;
        let mut applied = Applied::default();
        if let Some(seconds) = body.and_then(|body| Body::decode(&body).attributes.lifetime_s) {
            self.connection.write(
                "UPDATE message SET unlisted_lifetime_ms = 1000 * ?2
                 WHERE position = ?1 AND unlisted_lifetime_ms > 1000 * ?2",
                params![integer(position), seconds],
            )?;
            let sql = "UPDATE message SET expires_at_ms = ?2 + 1000 * ?3
                WHERE position = ?1 AND expires_at_ms > ?2 + 1000 * ?3
                    AND unlisted_lifetime_ms IS NULL RETURNING id";
            let values = params![integer(position), integer(now_ms), seconds];
            let id = self.connection.optional(sql, values)?;
            applied.changed.extend(id.map(MessageId::from_bytes));
        }
        Ok(applied)
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::conversation::{Attributes, Serial};

    use crate::core::group::message::DeliveryState;
    use crate::core::group::step::Change;
    use crate::group::store::Query;
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::{Home, member};

    #[test]
    fn an_expired_message_that_is_not_deleted_yet_is_not_read_backed_up_or_resent() {
        let home = Home::new();
        let (mut store, mut row) = (home.open(), text(1, 1, "secret"));
        let mut attributes = Attributes::default();
        (attributes.serial, attributes.lifetime_s) = (Some(Serial::after((0, 0))), Some(5));
        (row.own, row.recipients, row.body) = (true, vec![member(2)], attributes.add_to(&row.body));
        let (id, query) = (row.id, Query::parse("secret").unwrap());
        let sent = Change::DeliveryChanged {
            message: id,
            member: member(2).id,
            state: DeliveryState::OnRelay { at_ms: 2_000 },
        };
        store
            .apply(&[Change::MessageStored(row), sent], None)
            .unwrap();
        for (now_ms, is_found) in [(6_999, true), (7_000, false)] {
            store.set_time(now_ms);
            let found = [
                store.message_count() == Ok(1),
                store.message(&id).unwrap().is_some(),
                !store.messages_after(0, 9).unwrap().is_empty(),
                !store.messages_before(None, 9).unwrap().is_empty(),
                !store.search(&query, None, 9).unwrap().hits.is_empty(),
                !store.backup_messages(0, 9).unwrap().is_empty(),
                store.unconfirmed(1, &member(2).id).unwrap().is_some(),
            ];
            assert_eq!(found, [is_found; 7]);
        }
    }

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
