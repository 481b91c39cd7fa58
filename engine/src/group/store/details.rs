//! Reads the details that [`StoredMessage`] lacks, such as quotes, reactions and receipts.

use std::collections::BTreeMap;

use rusqlite::params;
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::MessageRef;
use sealpost_protocol::key::MemberId;

use super::Store;
use super::history::{COLUMNS, member, read_message};
use crate::core::error::StorageFault;
use crate::core::group::history::{Details, Reaction, Receipt, StoredMessage};
use crate::db::{Queries as _, integer};

impl Store {
    pub(crate) fn details(
        &self,
        positions: impl IntoIterator<Item = u64>,
    ) -> Result<BTreeMap<u64, Details>, StorageFault> {
        let sql = "SELECT own, body, expires_at_ms, passed_on_by FROM message WHERE position = ?1";
        let mut found = BTreeMap::new();
        for position in positions {
            let row = self.connection.optional_tuple(sql, [integer(position)])?;
            let Some((own, body, expires_at_ms, passed_on_by)): Option<(_, Vec<u8>, _, _)> = row
            else {
                continue;
            };
            let Body {
                attributes, kind, ..
            } = Body::decode(&body);
            let details = Details {
                is_reply: attributes.reply_to.is_some(),
                quoted: attributes
                    .reply_to
                    .map_or(Ok(None), |to| self.quoted(&to))?,
                is_edited: attributes.version > 0,
                reactions: self.reactions(position)?,
                expires_at_ms,
                passed_on_by,
                wants_receipt: attributes.serial.is_some(),
                receipts: if own {
                    self.receipts(position)?
                } else {
                    Vec::new()
                },
                downloads: match kind {
                    BodyKind::Files(_) if own => self.downloads(position)?,
                    _ => Vec::new(),
                },
            };
            found.insert(position, details);
        }
        Ok(found)
    }

    /// Returns the author and body id by which other devices identify the message at `position`.
    pub(crate) fn reference(&self, position: u64) -> Result<Option<MessageRef>, StorageFault> {
        let sql = "SELECT author, app_id FROM message WHERE position = ?1 AND app_id IS NOT NULL";
        let Some((author, id)) = self.connection.optional_tuple(sql, [integer(position)])? else {
            return Ok(None);
        };
        Ok(member(author)?
            .signing_key()
            .map(|author| MessageRef { author, id }))
    }

    pub(super) fn reactions(&self, position: u64) -> Result<Vec<Reaction>, StorageFault> {
        let sql = "SELECT member, name, emoji FROM reaction
                   WHERE position = ?1 AND emoji <> '' ORDER BY version, member";
        let key = [integer(position)];
        self.connection.rows(sql, key, |(id, name, emoji)| {
            Ok(Reaction {
                member: member(id)?,
                name,
                emoji,
            })
        })
    }

    pub(super) fn receipts(&self, position: u64) -> Result<Vec<Receipt>, StorageFault> {
        let sql = "SELECT member, delivered_ms, read_ms FROM delivery
                   WHERE position = ?1 AND delivered_ms IS NOT NULL";
        let key = [integer(position)];
        self.connection.rows(sql, key, |(id, delivered, read)| {
            Ok(Receipt {
                member: member(id)?,
                delivered_at_ms: delivered,
                read_at_ms: read,
            })
        })
    }

    fn downloads(&self, position: u64) -> Result<Vec<(MemberId, u64)>, StorageFault> {
        let sql = "SELECT member, downloaded_ms FROM delivery
                   WHERE position = ?1 AND downloaded_ms IS NOT NULL ORDER BY place";
        let read = |(id, at_ms)| Ok((member(id)?, at_ms));
        self.connection.rows(sql, [integer(position)], read)
    }

    fn quoted(&self, message: &MessageRef) -> Result<Option<StoredMessage>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!("SELECT {COLUMNS} FROM {messages} WHERE author = ?1 AND app_id = ?2");
        let author = message.author.member_id();
        let values = params![author.as_str(), message.id];
        Ok(self.connection.all(&sql, values, read_message)?.pop())
    }
}
