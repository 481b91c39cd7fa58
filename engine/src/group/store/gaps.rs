//! The deliveries that a restored member has *lost*, and those that are *undecided* because the
//! member may have joined only after the message was written. See `docs/wire/gaps.md`.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use rusqlite::{Connection, params};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::apply::Applied;
use crate::core::error::StorageFault;
use crate::core::group::conversation::{ConversationEvent, Resendable, Written};
use crate::core::group::event::Member;
use crate::db::{Queries as _, integer};

/// Ends a statement on `delivery`, for [`change`].
const RETURNING: &str =
    "RETURNING position, (SELECT id FROM message WHERE message.position = delivery.position)";

pub(super) fn note_lost(
    connection: &Connection,
    member: &MemberId,
    counters: &RangeInclusive<u64>,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql = "UPDATE delivery SET state = 'failed', failure = 'lost', at_ms = NULL,
                   delivered_ms = NULL, read_ms = NULL, downloaded_ms = NULL
               WHERE member = ?1 AND state = 'onRelay' AND position IN
                   (SELECT position FROM counted WHERE counter BETWEEN ?2 AND ?3 AND body IS NULL)";
    let (first, last) = (integer(*counters.start()), integer(*counters.end()));
    change(
        connection,
        sql,
        params![member.as_str(), first, last],
        applied,
    )
}

pub(super) fn propose(
    connection: &Connection,
    position: u64,
    member: &Member,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql = "INSERT OR IGNORE INTO delivery (position, member, name, place, state, failure)
               SELECT position, ?2, ?3,
                   (SELECT coalesce(max(place) + 1, 0) FROM delivery WHERE position = ?1),
                   'waiting', 'undecided'
               FROM message WHERE position = ?1";
    let values = params![integer(position), member.id.as_str(), member.name.as_str()];
    change(connection, sql, values, applied)
}

/// Deletes a member's undecided deliveries among the messages at `positions`.
pub(super) fn drop_undecided(
    connection: &Connection,
    positions: RangeInclusive<u64>,
    member: &MemberId,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql = "DELETE FROM delivery INDEXED BY delivery_waiting WHERE state = 'waiting'
                   AND position BETWEEN ?2 AND ?3 AND member = ?1 AND failure = 'undecided'";
    let (first, last) = (integer(*positions.start()), integer(*positions.end()));
    change(
        connection,
        sql,
        params![member.as_str(), first, last],
        applied,
    )
}

/// Runs a statement on `delivery`, and reports the messages that it has changed.
fn change(
    connection: &Connection,
    sql: &str,
    values: &[&dyn rusqlite::ToSql],
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    for (position, id) in connection.rows(&format!("{sql} {RETURNING}"), values, Ok)? {
        applied.changed.push(MessageId::from_bytes(id));
        applied.events.push(ConversationEvent::Confirmed(position));
    }
    Ok(())
}

impl Store {
    /// Counts the messages among `counters` that `member` lacks, or lacks an edit of.
    pub(crate) fn count_lacking(
        &self,
        member: &MemberId,
        counters: &[RangeInclusive<u64>],
    ) -> Result<u64, StorageFault> {
        let sql = "SELECT position FROM counted CROSS JOIN delivery USING (position)
                   WHERE counter BETWEEN ?2 AND ?3 AND member = ?1
                       AND (body IS NOT NULL OR failure IN ('lost', 'undecided'))";
        let mut positions = BTreeSet::<u64>::new();
        for range in counters {
            let values = params![
                member.as_str(),
                integer(*range.start()),
                integer(*range.end())
            ];
            positions.extend(self.connection.column::<u64>(sql, values)?);
        }
        Ok(positions.len() as u64)
    }

    /// The messages that wait for the decision whether a member gets them.
    pub(crate) fn undecided_positions(&self) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position FROM delivery INDEXED BY delivery_waiting
                   WHERE state = 'waiting' AND failure = 'undecided'";
        self.connection.column(sql, [])
    }

    pub(super) fn own_message(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Written>, StorageFault> {
        let key = [integer(counter)];
        let sql = "SELECT body FROM counted WHERE counter = ?1 AND body IS NOT NULL";
        if let Some(body) = self.connection.optional::<Vec<u8>>(sql, key)? {
            return Ok(Some(Written::action(body)));
        }
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT position, id, sent_at_ms, body,
                 (SELECT (max(state = 'waiting' AND failure IS NULL) AND NOT max(state = 'onRelay'))
                      IS TRUE
                  FROM delivery WHERE position = own.position)
             FROM {messages} AS own
             WHERE position = (SELECT position FROM counted WHERE counter = ?1)"
        );
        let Some((position, id, at_ms, body, is_unsent)) =
            self.connection.optional_tuple(&sql, key)?
        else {
            return Ok(None);
        };
        Ok(Some(Written {
            is_in_audience: self.may_be_sent(position, member)?,
            message: Resendable {
                position: Some(position),
                body,
            },
            id: Some(MessageId::from_bytes(id)),
            at_ms,
            is_unsent,
        }))
    }
}
