//! Hides the messages that have expired but aren't deleted yet.
//!
//! Deleting lags behind the clock: it runs in steps, it fails on a full disk, and an export reads a
//! copy that no actor owns. So every query that hands out a text reads from [`Store::unexpired`].

use super::Store;
use crate::core::error::StorageFault;
use crate::db::{Queries as _, integer};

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
}
