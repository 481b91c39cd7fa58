//! Reads which of this device's messages, files and removals the members have yet to confirm.

use std::collections::BTreeMap;

use rusqlite::params;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;
use sealpost_protocol::manifest::SignedManifest;
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::history::member;
use crate::core::error::StorageFault;
use crate::core::group::step::Lookup as _;
use crate::db::{Queries as _, integer};

impl Store {
    pub(crate) fn position_of_id(&self, id: &MessageId) -> Result<Option<u64>, StorageFault> {
        let sql = "SELECT position FROM message WHERE id = ?1";
        self.connection.optional(sql, [id.as_bytes()])
    }

    /// The positions of the resent messages that lack a receipt, by the ids of their new copies.
    pub(crate) fn resent_without_receipt(&self) -> Result<BTreeMap<MessageId, u64>, StorageFault> {
        let sql = "SELECT id, position FROM resend WHERE EXISTS (
                       SELECT 1 FROM delivery
                       WHERE position = resend.position AND delivered_ms IS NULL
                   )";
        let read = |(id, position)| Ok((MessageId::from_bytes(id), position));
        Ok(self.connection.rows(sql, [], read)?.into_iter().collect())
    }

    /// The messages whose copies for `member` no relay has taken yet.
    pub(crate) fn waiting_for(&self, member: &MemberId) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position FROM delivery INDEXED BY delivery_waiting
                   WHERE state = 'waiting' AND member = ?1 AND delivered_ms IS NULL";
        self.connection.column(sql, [member.as_str()])
    }

    /// The messages from `position` on that are on a relay for `member`, and have no receipt.
    pub(crate) fn on_relay_from(
        &self,
        member: &MemberId,
        position: u64,
    ) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position FROM delivery
                   WHERE position >= ?2 AND member = ?1 AND state = 'onRelay'
                       AND delivered_ms IS NULL
                   ORDER BY position";
        let values = params![member.as_str(), integer(position)];
        self.connection.column(sql, values)
    }

    /// This device's recent offers, once for each recipient that hasn't reported its download.
    pub(crate) fn undownloaded_offers(&self) -> Result<Vec<(u64, MemberId)>, StorageFault> {
        let sql = "SELECT position, member FROM delivery WHERE position IN (
                       SELECT position FROM transfer WHERE stored_at_ms > ?1 OR stored_at_ms IS NULL
                   ) AND state IN ('waiting', 'onRelay') AND downloaded_ms IS NULL";
        let since_ms = self.time().saturating_sub(TRANSFER_LIFE_MS_MAX);
        let read = |(position, id)| Ok((position, member(id)?));
        self.connection.rows(sql, [integer(since_ms)], read)
    }

    /// The recipients that haven't reported the download of one of this device's finished uploads.
    pub(crate) fn slow_downloaders(&self) -> Result<Vec<MemberId>, StorageFault> {
        let sql = "SELECT DISTINCT member FROM delivery WHERE position IN (
                       SELECT position FROM transfer
                       WHERE (stored_at_ms > ?1 OR stored_at_ms IS NULL) AND stage = 'finished'
                   ) AND state IN ('waiting', 'onRelay') AND downloaded_ms IS NULL";
        let since_ms = self.time().saturating_sub(TRANSFER_LIFE_MS_MAX);
        let members = self.connection.column(sql, [integer(since_ms)])?;
        members.into_iter().map(member).collect()
    }

    /// When the message at `position` was stored, if it still is.
    pub(crate) fn stored_at_ms(&self, position: u64) -> Result<Option<u64>, StorageFault> {
        let sql = "SELECT stored_at_ms FROM message WHERE position = ?1";
        self.connection.optional(sql, [integer(position)])
    }

    /// The names of the members that this device has removed, with the manifest that the outbox
    /// holds as `sequence` or with a later one.
    pub(crate) fn removals_from(&self, sequence: u64) -> Result<Vec<String>, StorageFault> {
        let body = self.outbox_body(sequence).ok().flatten();
        let Some(manifest) = body.and_then(|body| SignedManifest::decode(&body).ok()) else {
            return Ok(Vec::new());
        };
        let sql = "SELECT name FROM membership_note
                   WHERE NOT is_added AND by_me AND NOT is_me AND version >= ?1 ORDER BY id";
        self.connection.column(sql, [integer(manifest.version())])
    }
}
