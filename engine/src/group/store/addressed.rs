//! The table `addressed`, which indexes the messages that only some devices may have.
//!
//! Invariant: a message has a row here exactly if its body has addressees.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::{Connection, params};
use sealpost_protocol::addressing::{Addressee, Addressing, Endpoint};
use sealpost_protocol::body::Body;
use sealpost_protocol::name::DeviceName;

use super::Store;
use super::history::member;
use crate::core::error::StorageFault;
use crate::core::group::conversation::addressed::Addressed;
use crate::core::group::history::StoredMessage;
use crate::db::{Queries as _, fault, integer};

/// Adds the message at `position` to the index, if its body has addressees.
pub(super) fn note(
    connection: &Connection,
    position: u64,
    body: &[u8],
) -> Result<(), StorageFault> {
    let Some(addressing) = Addressing::of_body(body) else {
        return Ok(());
    };
    let phones = Vec::from_iter(addressing.phones().flat_map(u64::to_be_bytes));
    let sql = "INSERT OR REPLACE INTO addressed (position, phones) VALUES (?1, ?2)";
    connection.write(sql, params![integer(position), phones])
}

/// Builds the index again from the bodies. A lost row would show its message to every phone.
pub(super) fn rebuild(connection: &Connection) -> Result<(), StorageFault> {
    connection.write("DELETE FROM addressed", [])?;
    connection.all("SELECT position, body FROM message", [], |row| {
        let (position, body): (u64, Vec<u8>) = row.try_into().map_err(fault)?;
        note(connection, position, &body)
    })?;
    Ok(())
}

impl Store {
    /// Returns the devices of the message at `position`; `None` if it is for the group, or gone.
    pub(crate) fn addressed(&self, position: u64) -> Result<Option<Addressed>, StorageFault> {
        let sql =
            "SELECT author, author_name, body FROM addressed CROSS JOIN message USING (position)
                   WHERE position = ?1";
        let row: Option<(String, String, Vec<u8>)> =
            self.connection.optional_tuple(sql, [integer(position)])?;
        let Some((author, name, body)) = row else {
            return Ok(None);
        };
        let member = member(author)?.signing_key().ok_or(StorageFault::Damaged)?;
        let addressing = Addressing::of_body(&body).unwrap_or_default();
        let phone = addressing.from_phone;
        let via = Body::decode(&body).via.filter(|_| phone.is_some());
        let author = Addressee {
            endpoint: Endpoint { member, phone },
            name: via.unwrap_or_else(|| DeviceName::clean(&name, &member)),
        };
        Ok(Some(Addressed { author, addressing }))
    }

    /// Like [`Self::addressed`], for each of `positions`.
    pub(crate) fn addressed_among(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, Addressed>, StorageFault> {
        let mut found = BTreeMap::new();
        for position in positions {
            found.extend(self.addressed(position)?.map(|one| (position, one)));
        }
        Ok(found)
    }

    /// Like [`Self::addressed`], for each of `positions` that has a message.
    pub(crate) fn audiences(
        &self,
        positions: Vec<u64>,
    ) -> Result<BTreeMap<u64, Option<Addressed>>, StorageFault> {
        let mut found = BTreeMap::new();
        for position in positions {
            if self.is_unexpired(position)? {
                found.insert(position, self.addressed(position)?);
            }
        }
        Ok(found)
    }

    /// Returns the positions of the messages that the phone with this id may not see.
    fn hidden_from(&self, phone: u64) -> Result<BTreeSet<u64>, StorageFault> {
        let sql = "SELECT position FROM addressed WHERE NOT instr(phones, ?1)";
        let positions = self.connection.column(sql, [phone.to_be_bytes()])?;
        Ok(positions.into_iter().collect())
    }

    /// Like [`Self::messages_before`], without the messages that `phone` may not see.
    pub(crate) fn messages_for_phone(
        &self,
        phone: u64,
        mut before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StorageFault> {
        let (hidden, mut found) = (self.hidden_from(phone)?, Vec::new());
        while found.len() < limit {
            // A run of hidden messages can be thousands of photos, which are skipped unread.
            while let Some(previous) = before.and_then(|at| at.checked_sub(1))
                && hidden.contains(&previous)
            {
                before = Some(previous);
            }
            let mut page = self.messages_before(before, limit - found.len())?;
            let Some(oldest) = page.first() else { break };
            before = Some(oldest.position);
            page.retain(|row| !hidden.contains(&row.position));
            found.splice(..0, page);
        }
        Ok(found)
    }

    /// Returns by how much `phone` has more unread messages than [`Self::unread`] counts. It lacks
    /// those that it may not see, and has those that another phone has read past.
    pub(crate) fn unread_difference(&self, phone: u64) -> Result<i64, StorageFault> {
        let sql =
            format!("SELECT (SELECT count(*) {READ_PAST}) - (SELECT count(*) {UNREAD_HIDDEN})");
        let values = params![phone.to_be_bytes(), i64::MAX];
        self.connection.value(&sql, values)
    }

    /// Records that `phone` is about to move the read position to `position`. The messages that it
    /// may not see stay unread in `unread_from_phone`, and its own leave that table.
    pub(crate) fn note_read_on_phone(&self, phone: u64, position: u64) -> Result<(), StorageFault> {
        let values = params![phone.to_be_bytes(), integer(position)];
        for sql in [
            format!("INSERT OR IGNORE INTO unread_from_phone SELECT position {UNREAD_HIDDEN}"),
            format!(
                "DELETE FROM unread_from_phone WHERE position IN (SELECT position {READ_PAST})"
            ),
        ] {
            self.connection.write(&sql, values)?;
        }
        Ok(())
    }
}

/// Selects the unread messages up to position `?2` that the phone `?1` may not see.
const UNREAD_HIDDEN: &str = "FROM addressed CROSS JOIN message USING (position)
    WHERE position > (SELECT read_position FROM device) AND position <= ?2
        AND NOT instr(phones, ?1) AND NOT own";

/// Selects the messages up to position `?2` for the phone `?1` that another phone has read past.
const READ_PAST: &str = "FROM unread_from_phone CROSS JOIN addressed USING (position)
        CROSS JOIN message USING (position)
    WHERE position <= ?2 AND instr(phones, ?1) AND NOT own";

#[cfg(test)]
mod tests {
    use super::*;
    use crate::core::group::step::Change;
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::{Home, member};

    /// Stores a member's messages: one for the group for each `None`, and otherwise for that phone.
    fn store_messages(store: &mut Store, phones: &[Option<u64>]) {
        for (number, phone) in (1..).zip(phones) {
            let (mut row, to) = (text(2, number, "hello"), member(1));
            if phone.is_some() {
                let (member, phone) = (to.keys.signing, *phone);
                let endpoint = Endpoint { member, phone };
                let addressing = Addressing {
                    to: vec![Addressee {
                        endpoint,
                        name: to.name,
                    }],
                    from_phone: None,
                };
                row.body = addressing.add_to(&row.body);
            }
            store.apply(&[Change::MessageStored(row)], None).unwrap();
        }
    }

    fn page(store: &Store, phone: u64, before: Option<u64>, limit: usize) -> Vec<u64> {
        let rows = store.messages_for_phone(phone, before, limit).unwrap();
        rows.iter().map(|row| row.position).collect()
    }

    #[test]
    fn phones_page_is_filled_from_beyond_the_hidden_messages() {
        let home = Home::new();
        let mut store = home.open();
        let (a, b) = (Some(7), Some(8));
        store_messages(&mut store, &[None, a, b, b, None, b, b, b]);
        assert_eq!(page(&store, 7, None, 2), [2, 5]);
        assert_eq!(page(&store, 7, None, 9), [1, 2, 5]);
        assert_eq!(page(&store, 7, Some(5), 1), [2]);
        assert_eq!(page(&store, 8, Some(6), 9), [1, 3, 4, 5]);
        assert_eq!(page(&store, 9, None, 9), [1, 5]);
    }

    #[test]
    fn hidden_messages_stay_unread_when_a_phone_reads_past_them() {
        let home = Home::new();
        let mut store = home.open();
        store_messages(&mut store, &[Some(8), Some(7), None, Some(8)]);
        let unread_on = |phone| {
            let difference = store.unread_difference(phone).unwrap();
            store.unread().unwrap().strict_add_signed(difference)
        };
        assert_eq!([7, 8].map(unread_on), [2, 3]);
        store.note_read_on_phone(7, 3).unwrap();
        store.mark_read(3).unwrap();
        let kept = store.unread_from_phones().unwrap();
        assert_eq!((kept.count, kept.first), (1, Some(1)));
        assert_eq!([7, 8].map(unread_on), [0, 2]);
        store.note_read_on_phone(8, 3).unwrap();
        assert_eq!(store.unread_from_phones().unwrap().count, 0);
    }

    #[test]
    fn lost_index_is_rebuilt_from_the_bodies() {
        let home = Home::new();
        let mut store = home.open();
        store_messages(&mut store, &[None, Some(8), None]);
        store.connection.write("DELETE FROM addressed", []).unwrap();
        rebuild(&store.connection).unwrap();
        assert_eq!(Vec::from_iter(store.hidden_from(7).unwrap()), [2]);
    }
}
