//! The table `unread_from_phone`: messages from linked phones that are unread on this device.
//!
//! It also holds the messages that a phone has read past without seeing them (`addressed.rs`).

use rusqlite::Connection;
use sealpost_protocol::addressing::{Addressing, Endpoint};
use sealpost_protocol::body::Body;

use super::Store;
use crate::core::error::StorageFault;
use crate::core::group::history::UnreadFromPhones;
use crate::core::group::message::NewMessage;
use crate::db::{Queries as _, integer};

/// Records the own message at `position` as unread, if it was written on a phone for the group or
/// for this computer.
pub(super) fn note(
    connection: &Connection,
    position: i64,
    message: &NewMessage,
    body: &Body,
) -> Result<(), StorageFault> {
    let me = message.author.signing_key().map(Endpoint::computer);
    let is_for_me = |to: Addressing| me.is_some_and(|me| to.is_for(me));
    if body.via.is_some() && Addressing::of_body(&message.body).is_none_or(is_for_me) {
        let sql = "INSERT OR IGNORE INTO unread_from_phone (position) VALUES (?1)";
        connection.write(sql, [position])?;
    }
    Ok(())
}

impl Store {
    pub(crate) fn unread_from_phones(&self) -> Result<UnreadFromPhones, StorageFault> {
        let sql = "SELECT count(*), min(position) FROM unread_from_phone";
        let (count, first) = self.connection.tuple(sql, [])?;
        Ok(UnreadFromPhones { count, first })
    }

    pub(crate) fn mark_read_from_phones(&self, position: u64) -> Result<(), StorageFault> {
        let sql = "DELETE FROM unread_from_phone WHERE position <= ?1";
        self.connection.write(sql, [integer(position)])
    }
}
