//! The encrypted database of one group.
//!
//! This module contains the group's migrations and all its SQL. It makes no decisions: it writes
//! the state machine's [`Change`](crate::core::group::step::Change)s and a few local settings.
//!
//! The schema is in `store/schema_*.sql`. [`encrypted`] describes the file's settings.
//!
//! Invariants:
//! - [`Store::apply`] writes all changes of a step in one transaction or none;
//! - a store of a newer version is refused and not one byte of it changes;
//! - a wrong key or a damaged file is an error and never causes a reset;
//! - the message history, the delivery issues and the group's name survive a wipe.

mod actions;
mod addressed;
mod apply;
mod audience;
mod backlog;
mod backup;
mod change_limits;
mod content_keys;
mod details;
mod device_info;
mod erasure;
mod file_notices;
pub(crate) mod file_requests;
mod gaps;
mod history;
mod issues;
mod marks;
mod membership;
pub(crate) mod offers;
mod passed_on;
mod prekeys;
mod receipts;
mod relay_list;
mod reset;
mod restore;
mod roster;
mod runs;
pub(crate) mod salvage;
mod schema;
mod search;
mod sent;
#[cfg(test)]
mod tests;
mod timers;
pub(crate) mod transfer_cleanup;
pub(crate) mod transfer_requests;
pub(crate) mod transfers;
mod unread_from_phone;
mod upgrade;
mod wal;
mod wipe;

use std::path::{Path, PathBuf};
use std::time::Instant;

use rusqlite::params;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::key::{MemberId, NoisePublic};
use sealpost_protocol::message_id::MessageId;

pub(crate) use self::apply::Applied;
pub(crate) use self::backup::{HistoryWriter, RestoreFault, TIME_MS_MAX};
pub(crate) use self::passed_on::HistoryOffer;
pub(crate) use self::schema::FLOOR;
pub(crate) use self::search::Query;
pub(crate) use self::upgrade::OnUpgrade;
use crate::core::error::StorageFault;
use crate::core::group::conversation::{Resendable, Written};
use crate::core::group::issue::DeliveryIssue;
use crate::core::group::message::AppMessageId;
use crate::core::group::step::{Lookup, LookupError, StoredContent};
use crate::core::status::Phase;
#[cfg(test)]
use crate::db::encrypted::key_text;
use crate::db::encrypted::{configure, connect};
use crate::db::{OpenFault, Queries, ScrubbedConnection, encrypted, integer, io_fault};
use crate::keys::IdentityId;

pub(crate) struct Store {
    connection: ScrubbedConnection,
    path: PathBuf,
    /// Whether the table `sent` may hold an unfinished send, which must be finished before the
    /// state machine's next write. See `store/sent.rs`.
    has_pending_sends: bool,
    /// The earliest time for the next VACUUM.
    next_vacuum: Option<Instant>,
    /// Reads hide the messages that have expired by this time.
    now_ms: u64,
}

impl Store {
    /// Opens the store at `path`, or creates it with `first` as its identity.
    pub(crate) fn open(path: &Path, key: &[u8; 32], first: &IdentityId) -> Result<Self, OpenFault> {
        Self::open_above(FLOOR, path, key, first, &|_| {})
    }

    /// Like [`Store::open`], but fails with [`OpenFault::Outdated`] below version `floor`.
    pub(crate) fn open_above(
        floor: u32,
        path: &Path,
        key: &[u8; 32],
        first: &IdentityId,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Self, OpenFault> {
        let (connection, found) = encrypted::open(path, key, &schema::MIGRATIONS, floor)?;
        let connection = ScrubbedConnection::new(connection, path)?;
        Self::start(connection, path, found, first, on_upgrade)
    }

    /// Like [`Store::open`], for a file that may have a damaged page. The pass would read that page,
    /// after which every query on the connection fails.
    pub(crate) fn open_without_pass(
        path: &Path,
        key: &[u8; 32],
        first: &IdentityId,
    ) -> Result<Self, OpenFault> {
        let (connection, found) = encrypted::open(path, key, &schema::MIGRATIONS, FLOOR)?;
        let mut connection = ScrubbedConnection::new(connection, path)?;
        connection.postpone_pass();
        Self::start(connection, path, found, first, &|_| {})
    }

    /// Upgrades a database of version `found`, and finishes the sends that were interrupted.
    fn start(
        connection: ScrubbedConnection,
        path: &Path,
        found: u32,
        first: &IdentityId,
        on_upgrade: OnUpgrade<'_>,
    ) -> Result<Self, OpenFault> {
        let mut store = Self {
            connection,
            path: path.to_owned(),
            has_pending_sends: true,
            next_vacuum: None,
            now_ms: 0,
        };
        upgrade::run(&mut store.connection, found, first, on_upgrade)?;
        match store.finish_pending_sends() {
            // A full disk doesn't prevent opening. The next write finishes the pending sends first.
            Err(StorageFault::Full) => tracing::warn!("what was sent last can't be written yet"),
            finished => finished?,
        }
        Ok(store)
    }

    /// Closes the file by swapping in an empty in-memory database, so all later queries fail.
    pub(crate) fn close_file(&mut self) -> Result<(), StorageFault> {
        self.connection = ScrubbedConnection::closed()?;
        Ok(())
    }

    /// The id of the device's current identity in the key store.
    pub(crate) fn identity(&self) -> Result<IdentityId, StorageFault> {
        let identity = self.connection.value("SELECT identity FROM device", [])?;
        Ok(IdentityId::from_bytes(identity))
    }

    /// The group's timer, in seconds.
    pub(crate) fn lifetime_s(&self) -> Result<Option<u32>, StorageFault> {
        self.connection.value("SELECT lifetime_s FROM device", [])
    }

    /// Lets a history that belongs to no group take new messages, as a new group does.
    pub(crate) fn make_group_of_one(&self, lifetime_s: Option<u32>) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET was_member = 0, lifetime_s = ?2 WHERE phase = ?1";
        self.connection
            .write(sql, (Phase::NotJoined.code(), lifetime_s))
    }

    /// Dismisses the issues that another copy of this device has caused.
    pub(crate) fn remove_copy_issues(&self) -> Result<(), StorageFault> {
        let sql = "DELETE FROM delivery_issue WHERE code = ?1";
        self.connection
            .write(sql, [DeliveryIssue::DeviceCopied.code()])
    }

    /// The configured address of the group's relay.
    pub(crate) fn relay(&self) -> Result<Option<RelayAddress>, StorageFault> {
        let sql = "SELECT relay FROM device";
        let text: Option<String> = self.connection.value(sql, [])?;
        text.map(|text| RelayAddress::parse(&text).map_err(|_| StorageFault::Damaged))
            .transpose()
    }

    /// The address at which discovery found the relay, if it differs from the configured one.
    pub(crate) fn relay_found(&self) -> Result<Option<RelayAddress>, StorageFault> {
        let sql = "SELECT relay_found FROM device";
        let text: Option<String> = self.connection.value(sql, [])?;
        // An invalid address is ignored, because discovery can find the relay again.
        let found = text.and_then(|text| RelayAddress::parse(&text).ok());
        let sql = "SELECT relay_found_is_public_only FROM device";
        Ok(match self.connection.value(sql, [])? {
            true => found.map(RelayAddress::public_only),
            false => found,
        })
    }

    /// The key of the relay that was last found to speak the TrueSeal dialect of the protocol.
    pub(crate) fn trueseal_relay(&self) -> Result<Option<NoisePublic>, StorageFault> {
        let key: Option<_> = self
            .connection
            .value("SELECT trueseal_relay FROM device", [])?;
        Ok(key.map(NoisePublic::from_bytes))
    }

    pub(crate) fn set_trueseal_relay(&self, key: Option<NoisePublic>) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET trueseal_relay = ?1";
        self.connection
            .write(sql, [key.as_ref().map(NoisePublic::as_bytes)])
    }

    /// Saves the relay's configured and discovered addresses.
    pub(crate) fn set_relay(
        &self,
        relay: &RelayAddress,
        found: Option<&RelayAddress>,
    ) -> Result<(), StorageFault> {
        self.connection.write(
            "UPDATE device SET relay = ?1, relay_found = ?2, relay_found_is_public_only = ?3",
            (
                relay.to_text(),
                found.map(RelayAddress::to_text),
                found.is_some_and(RelayAddress::is_public_only),
            ),
        )
    }
}

#[cfg(test)]
impl Store {
    /// Simulates an unreadable store by renaming the table `device`. `false` undoes it.
    pub(crate) fn hide_tables(&self, is_hidden: bool) {
        let (from, to) = if is_hidden {
            ("device", "hidden")
        } else {
            ("hidden", "device")
        };
        self.rename_table(from, to);
    }

    /// Makes every statement fail that uses the table `from`.
    pub(crate) fn rename_table(&self, from: &str, to: &str) {
        let sql = format!("ALTER TABLE {from} RENAME TO {to}");
        self.connection.execute_batch(&sql).unwrap();
    }

    pub(crate) const VERSION: u32 = schema::VERSION;

    /// Overwrites the stored version number without changing the schema.
    pub(crate) fn set_version(path: &Path, key: &[u8; 32], version: u32) {
        let connection = connect(path, key).unwrap();
        encrypted::set_checkpoint_on_close(&connection, true).unwrap();
        connection
            .execute("UPDATE store_version SET version = ?1", [version])
            .unwrap();
    }

    /// Simulates a full disk, on which the file can't grow. `false` undoes it.
    pub(crate) fn fill_disk(&self, is_full: bool) {
        encrypted::fill_disk(&self.connection, is_full);
    }
}

impl Lookup for Store {
    fn is_handled(&self, id: &MessageId) -> Result<bool, LookupError> {
        let sql = "SELECT EXISTS (SELECT 1 FROM handled WHERE id = ?1)";
        let found = self.connection.value(sql, [id.as_bytes()]);
        found.map_err(|_| LookupError)
    }

    fn outbox_body(&self, sequence: u64) -> Result<Option<Vec<u8>>, LookupError> {
        let sql = "SELECT body FROM outbox_message WHERE sequence = ?1
                   UNION ALL SELECT body FROM sent WHERE sequence = ?1";
        let found = self.connection.optional(sql, [integer(sequence)]);
        found.map_err(|_| LookupError)
    }

    fn stored_message(&self, id: &MessageId) -> Result<Option<StoredContent>, LookupError> {
        self.content(
            "SELECT sent_at_ms, body FROM message WHERE id = ?1",
            &[id.as_bytes()],
        )
    }

    fn stored_app_message(
        &self,
        author: &MemberId,
        app_id: &AppMessageId,
    ) -> Result<Option<StoredContent>, LookupError> {
        self.content(
            "SELECT sent_at_ms, body FROM message
             WHERE author = ?1 AND app_id = ?2 AND passed_on_by IS NULL",
            &[&author.as_str(), app_id],
        )
    }

    fn is_deleted(&self, author: &MemberId, app_id: &AppMessageId) -> Result<bool, LookupError> {
        let sql = "SELECT EXISTS (SELECT 1 FROM deleted WHERE author = ?1 AND app_id = ?2)";
        let found = self.connection.value(sql, params![author.as_str(), app_id]);
        found.map_err(|_| LookupError)
    }

    fn counted_checksum(&self, counter: u64) -> Result<Option<u32>, LookupError> {
        self.checksum_of(counter).map_err(|_| LookupError)
    }

    fn resendable(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        self.unconfirmed(counter, member).map_err(|_| LookupError)
    }

    fn undelivered(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, LookupError> {
        self.without_receipt(counter, member, None)
            .map_err(|_| LookupError)
    }

    fn written(&self, counter: u64, member: &MemberId) -> Result<Option<Written>, LookupError> {
        self.own_message(counter, member).map_err(|_| LookupError)
    }
}

impl Store {
    fn content(
        &self,
        sql: &str,
        of: &[&dyn rusqlite::ToSql],
    ) -> Result<Option<StoredContent>, LookupError> {
        let found = self.connection.rows(sql, of, |(sent_at_ms, body)| {
            Ok(StoredContent { sent_at_ms, body })
        });
        Ok(found.map_err(|_| LookupError)?.into_iter().next())
    }
}
