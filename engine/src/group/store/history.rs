//! Queries on the message history, the draft and the read position.

use rusqlite::{Row, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::Action;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use super::Store;
use crate::core::error::StorageFault;
use crate::core::group::conversation::edit;
use crate::core::group::history::{
    Content, DRAFT_BYTES_MAX, Delivery, PAGE_ROWS_MAX, StoredMessage,
};
use crate::core::group::issue::SendFailure;
use crate::core::group::message::{AppMessageId, DeliveryState, MessageHandle};
use crate::db::{Queries as _, fault, integer, number};

pub(super) const COLUMNS: &str =
    "position, id, own, author, author_name, body, sent_at_ms, stored_at_ms";

impl Store {
    /// Up to `limit` messages after `position`, oldest first.
    pub(crate) fn messages_after(
        &self,
        position: u64,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT {COLUMNS} FROM {messages} WHERE position > ?1 ORDER BY position LIMIT ?2"
        );
        self.page(&sql, integer(position), limit)
    }

    /// Up to `limit` messages before `position`, or the newest, oldest first.
    pub(crate) fn messages_before(
        &self,
        position: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT {COLUMNS} FROM {messages} WHERE position < ?1 ORDER BY position DESC LIMIT ?2"
        );
        let mut found = self.page(&sql, position.map_or(i64::MAX, integer), limit)?;
        found.reverse();
        Ok(found)
    }

    /// Finds a message by its original id or by an id under which it was resent.
    pub(crate) fn message(&self, id: &MessageId) -> Result<Option<StoredMessage>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT {COLUMNS} FROM {messages} WHERE position = (
                 SELECT position FROM message WHERE id = ?1
                 UNION ALL SELECT position FROM resend WHERE id = ?1)"
        );
        let read = |row: &Row<'_>| self.read_with_deliveries(row);
        Ok(self.connection.all(&sql, [id.as_bytes()], read)?.pop())
    }

    pub(crate) fn message_count(&self) -> Result<u64, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!("SELECT count(*) FROM {messages}");
        self.connection.value(&sql, [])
    }

    /// Looks up a Message ID by author and the id inside the body. This device's own
    /// messages are found even while pending or after deletion, so that a repeated write doesn't
    /// send them again.
    pub(crate) fn message_of_app_id(
        &self,
        author: &MemberId,
        app_id: &AppMessageId,
    ) -> Result<Option<MessageId>, StorageFault> {
        let sql = "SELECT id FROM message WHERE author = ?1 AND app_id = ?2
            UNION ALL
            SELECT own_id FROM deleted WHERE author = ?1 AND app_id = ?2 AND own_id IS NOT NULL
            UNION ALL
            SELECT id FROM sent WHERE author = ?3 AND app_id = ?2";
        let key = author.signing_key().map(|key| *key.as_bytes());
        let id = self
            .connection
            .optional(sql, params![author.as_str(), app_id, key])?;
        Ok(id.map(MessageId::from_bytes))
    }

    /// Reads the data that the state machine needs to delete or resend the message at `position`.
    pub(crate) fn message_handle(
        &self,
        position: u64,
    ) -> Result<Option<MessageHandle>, StorageFault> {
        let sql = "SELECT id, body FROM message WHERE position = ?1";
        let found: Option<(_, Vec<u8>)> =
            self.connection.optional_tuple(sql, [integer(position)])?;
        let Some((id, body)) = found else {
            return Ok(None);
        };
        let mut ids = vec![MessageId::from_bytes(id)];
        ids.extend(self.resent_ids(position)?);
        if edit::is_edited(&body) {
            ids.extend(self.waiting_edits(position)?);
        }
        let deliveries = self.deliveries(position)?;
        let is_failed = |delivery: &&Delivery| matches!(delivery.state, DeliveryState::Failed(_));
        let failed = deliveries.iter().filter(is_failed);
        Ok(Some(MessageHandle {
            position,
            ids,
            body,
            failed: failed.map(|delivery| delivery.member.clone()).collect(),
            has_left: deliveries
                .iter()
                .any(|delivery| matches!(delivery.state, DeliveryState::OnRelay { .. })),
        }))
    }

    /// Returns the ids of a message's queued edits. They contain text, so deleting cancels them
    /// too.
    fn waiting_edits(&self, position: u64) -> Result<Vec<MessageId>, StorageFault> {
        let Some(message) = self.reference(position)? else {
            return Ok(Vec::new());
        };
        let sql = "SELECT sequence, body FROM outbox_message WHERE instr(body, ?1)";
        let edits = self.connection.all(sql, [message.id], |row| {
            let (sequence, body): (u64, Vec<u8>) = row.try_into().map_err(fault)?;
            let kind = Body::decode(&body).kind;
            let is_edit =
                matches!(kind, BodyKind::Action(Action::Edit { id, .. }) if id == message.id);
            Ok(is_edit.then_some(MessageId::derive(&message.author, sequence)))
        })?;
        Ok(edits.into_iter().flatten().collect())
    }

    /// Returns the additional Message IDs under which a message was resent.
    pub(crate) fn resent_ids(&self, position: u64) -> Result<Vec<MessageId>, StorageFault> {
        let sql = "SELECT id FROM resend WHERE position = ?1";
        let ids = self.connection.column(sql, [integer(position)])?;
        Ok(ids.into_iter().map(MessageId::from_bytes).collect())
    }

    pub(crate) fn draft(&self) -> Result<String, StorageFault> {
        let text = self.connection.optional("SELECT text FROM draft", [])?;
        Ok(text.unwrap_or_default())
    }

    /// Saves the draft, truncated to [`DRAFT_BYTES_MAX`]. An empty text deletes it.
    pub(crate) fn set_draft(&self, text: &str) -> Result<(), StorageFault> {
        let end = text.floor_char_boundary(DRAFT_BYTES_MAX);
        let text = text.get(..end).unwrap_or_default();
        if text.is_empty() {
            return self.connection.write("DELETE FROM draft", []);
        }
        let sql = "INSERT OR REPLACE INTO draft (one, text) VALUES (1, ?1)";
        self.connection.write(sql, [text])
    }

    /// Advances the read position to `position`, but not beyond the last message.
    pub(crate) fn mark_read(&self, position: u64) -> Result<(), StorageFault> {
        let sql = "UPDATE device SET read_position = max(read_position,
                     min(?1, (SELECT coalesce(max(position), 0) FROM message)))";
        self.connection.write(sql, [integer(position)])
    }

    pub(crate) fn read_position(&self) -> Result<u64, StorageFault> {
        let sql = "SELECT read_position FROM device";
        self.connection.value(sql, [])
    }

    /// Counts the unread messages from other members, excluding a passed-on history.
    pub(crate) fn unread(&self) -> Result<u64, StorageFault> {
        let sql = "SELECT count(*) FROM message
                 WHERE own = 0 AND position > (SELECT read_position FROM device)
                     AND passed_on_by IS NULL";
        self.connection.value(sql, [])
    }

    /// Counts the outbox entries: one per message and recipient, including control messages.
    pub(crate) fn outbox_copies(&self) -> Result<u64, StorageFault> {
        let sql = "SELECT count(*) FROM outbox_entry";
        self.connection.value(sql, [])
    }

    pub(super) fn page(
        &self,
        sql: &str,
        position: i64,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StorageFault> {
        let limit = i64::try_from(limit.min(PAGE_ROWS_MAX)).unwrap_or(i64::MAX);
        self.connection
            .all(sql, [position, limit], |row| self.read_with_deliveries(row))
    }

    fn read_with_deliveries(&self, row: &Row<'_>) -> Result<StoredMessage, StorageFault> {
        let mut message = read_message(row)?;
        if message.own {
            message.deliveries = self.deliveries(message.position)?;
        }
        Ok(message)
    }

    pub(super) fn deliveries(&self, position: u64) -> Result<Vec<Delivery>, StorageFault> {
        let sql = "SELECT member, name,
                     iif(state = 'waiting' AND position <= (SELECT withdrawn_to FROM device),
                         'withdrawn', state),
                     failure, at_ms
                 FROM delivery WHERE position = ?1 ORDER BY place";
        self.connection.all(sql, [integer(position)], read_delivery)
    }
}

pub(super) fn read_message(row: &Row<'_>) -> Result<StoredMessage, StorageFault> {
    let body: Vec<u8> = row.get(5).map_err(fault)?;
    let body = Body::decode(&body);
    Ok(StoredMessage {
        position: row.get(0).map_err(fault)?,
        id: MessageId::from_bytes(row.get(1).map_err(fault)?),
        own: row.get(2).map_err(fault)?,
        author: member(row.get(3).map_err(fault)?)?,
        author_name: row.get(4).map_err(fault)?,
        app_id: body.id,
        via: body.via.map(|phone| phone.as_str().to_owned()),
        content: Content::of_kind(body.kind),
        sent_at_ms: row.get(6).map_err(fault)?,
        stored_at_ms: row.get(7).map_err(fault)?,
        deliveries: Vec::new(),
    })
}

fn read_delivery(row: &Row<'_>) -> Result<Delivery, StorageFault> {
    let state: String = row.get(2).map_err(fault)?;
    let failure: Option<String> = row.get(3).map_err(fault)?;
    let at_ms: Option<i64> = row.get(4).map_err(fault)?;
    Ok(Delivery {
        member: member(row.get(0).map_err(fault)?)?,
        name: row.get(1).map_err(fault)?,
        state: delivery_state(&state, failure.as_deref(), at_ms)?,
    })
}

pub(super) fn delivery_state(
    state: &str,
    failure: Option<&str>,
    at_ms: Option<i64>,
) -> Result<DeliveryState, StorageFault> {
    let failure = failure.and_then(SendFailure::from_code);
    match (state, failure, at_ms) {
        ("waiting", None, None) => Ok(DeliveryState::Waiting),
        ("withdrawn", None, None) => Ok(DeliveryState::Withdrawn),
        ("onRelay", None, Some(at_ms)) => Ok(DeliveryState::OnRelay {
            at_ms: number(at_ms)?,
        }),
        ("failed", Some(failure), None) => Ok(DeliveryState::Failed(failure)),
        _ => Err(StorageFault::Damaged),
    }
}

pub(super) fn member(text: String) -> Result<MemberId, StorageFault> {
    MemberId::parse(&text).ok_or(StorageFault::Damaged)
}
