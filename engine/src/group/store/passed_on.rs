//! Stores a *passed-on* history: the earlier messages that a new device gets from its admitter.
//!
//! The admitter can forge any of them. They are therefore marked, get Message IDs that no real
//! message has, and are overridden by every edit and reaction that a member sends.

use rusqlite::{Connection, Row, params};
use sealpost_protocol::body::Body;
use sealpost_protocol::conversation::is_emoji;
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::limit::{GROUP_MEMBERS_MAX, HISTORY_MESSAGES_MAX};
use sealpost_protocol::name::DeviceName;
use sha2::{Digest as _, Sha256};

use super::apply::Applied;
use super::backup::{clamp_time, clean_name};
use super::offers::Departure;
use super::{Store, actions, erasure, receipts, roster, search};
use crate::core::backup_record::MessagePart;
use crate::core::error::StorageFault;
use crate::core::group::conversation::edit;
use crate::core::group::conversation::{ConversationEvent, HiddenMessage};
use crate::core::group::members::roster::{MemberChange, MemberChangeKind};
use crate::db::{Queries as _, fault, integer};

/// A history that is being sent or received.
#[derive(Clone)]
pub(crate) struct HistoryOffer {
    /// The offer's position, which identifies its transfer.
    pub(crate) position: u64,
    pub(crate) is_own: bool,
    /// The recipient if this device sends the history, and otherwise the sender.
    pub(crate) member: SigningPublic,
    pub(crate) name: DeviceName,
    pub(crate) messages: u32,
}

pub(super) fn store_offer(
    connection: &Connection,
    offer: &HiddenMessage,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let Some(app_id) = Body::decode(&offer.body).id else {
        return Ok(());
    };
    let reserved = if offer.is_own {
        receipts::count_action(connection, &offer.body, None)?;
        0
    } else {
        messages_in(&offer.body)
    };
    connection.write(
        "INSERT INTO sqlite_sequence (name, seq) SELECT 'message', 0
         WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = 'message')",
        [],
    )?;
    let sql = "UPDATE sqlite_sequence SET seq = seq + ?1 + 1 WHERE name = 'message' RETURNING seq";
    let position: i64 = connection.value(sql, [reserved])?;
    connection.write(
        "INSERT INTO history_offer (position, own, member, app_id, name, stored_at_ms, body)
         VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
        params![
            position,
            offer.is_own,
            offer.member.id.as_str(),
            app_id,
            offer.member.name.as_str(),
            integer(offer.stored_at_ms),
            offer.body,
        ],
    )?;
    applied.events.push(ConversationEvent::HistoryOffered);
    Ok(())
}

fn messages_in(body: &[u8]) -> u32 {
    let messages = Body::decode(body).attributes.history_messages;
    messages.unwrap_or(0).min(HISTORY_MESSAGES_MAX)
}

impl Store {
    /// Returns the histories that are being sent or received, oldest first.
    pub(crate) fn history_offers(&self) -> Result<Vec<HistoryOffer>, StorageFault> {
        let sql = "SELECT position, own, member, name, body FROM history_offer ORDER BY position";
        self.connection.all(sql, [], |row: &Row<'_>| {
            let (position, is_own, member, name, body): (_, _, _, String, Vec<u8>) =
                row.try_into().map_err(fault)?;
            let member = super::history::member(member)?
                .signing_key()
                .ok_or(StorageFault::Damaged)?;
            Ok(HistoryOffer {
                position,
                is_own,
                member,
                name: DeviceName::clean(&name, &member),
                messages: messages_in(&body),
            })
        })
    }

    /// Returns the positions `(after, last]` of the messages to pass on: those stored since
    /// `since_ms`, but only the newest `HISTORY_MESSAGES_MAX`.
    pub(crate) fn history_range(&self, since_ms: u64) -> Result<(u64, u64), StorageFault> {
        let sql = "SELECT coalesce(min(position), 1) - 1, coalesce(max(position), 0) FROM
                       (SELECT position FROM message WHERE stored_at_ms >= ?1
                        ORDER BY position DESC LIMIT ?2)";
        let values = params![integer(since_ms), HISTORY_MESSAGES_MAX];
        self.connection.tuple(sql, values)
    }

    /// Imports the next batch of a received history, following `done` earlier messages. Idempotent.
    /// Returns `None` if the history was cleared, the admitter was removed or the group has ended.
    pub(crate) fn import(
        &self,
        offer: &HistoryOffer,
        done: u32,
        messages: &[MessagePart],
        me: &MemberId,
        now_ms: u64,
    ) -> Result<Option<Applied>, StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM history_offer WHERE position = ?1)";
        let is_offered: bool = self.connection.value(sql, [integer(offer.position)])?;
        if !is_offered || self.departure(&offer.member.member_id())? == Some(Departure::Removed) {
            return Ok(None);
        }
        let first = offer
            .position
            .saturating_sub(offer.messages.saturating_sub(done).into());
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        let mut applied = Applied::default();
        let import = Import { offer, now_ms };
        for (position, message) in (first..offer.position).zip(messages) {
            let is_expired = message.expires_at_ms.is_some_and(|at_ms| at_ms <= now_ms);
            if !is_expired && message.author != me.as_str() {
                add(&transaction, position, message, &import, &mut applied)?;
            }
        }
        transaction.commit().map_err(fault)?;
        // A deletion that arrived earlier may have erased one of the imported messages.
        if applied.has_erased {
            self.truncate_wal();
        }
        applied.events.push(ConversationEvent::PassedOn(first));
        Ok(Some(applied))
    }

    /// Erases a history offer with its key, and records its outcome in the member history.
    pub(crate) fn finish_history(
        &self,
        offer: &HistoryOffer,
        kind: MemberChangeKind,
        now_ms: u64,
    ) -> Result<(), StorageFault> {
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        let sql = "DELETE FROM history_offer WHERE position = ?1";
        if transaction.run(sql, [integer(offer.position)])? > 0 {
            let (seen_ms, member, name) = (now_ms, offer.member, offer.name.clone());
            roster::note(
                &transaction,
                &MemberChange {
                    seen_ms,
                    member,
                    name,
                    kind,
                },
            )?;
        }
        erasure::request_vacuum(&transaction)?;
        transaction.commit().map_err(fault)?;
        self.truncate_wal();
        Ok(())
    }
}

/// The history that is being imported, and the time of the import.
struct Import<'a> {
    offer: &'a HistoryOffer,
    now_ms: u64,
}

/// Inserts one passed-on message, unless it is malformed, was deleted or already exists.
fn add(
    connection: &Connection,
    position: u64,
    part: &MessagePart,
    import: &Import<'_>,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let (Some(author), Some((app_id, body))) = (
        MemberId::parse(&part.author),
        edit::accept_passed_on(&part.body),
    ) else {
        return Ok(());
    };
    let id: [u8; 32] = Sha256::new()
        .chain_update(sealpost_protocol::label::PASSED_ON_ID)
        .chain_update(author.as_str())
        .chain_update(app_id)
        .finalize()
        .into();
    let added = connection.run(
        "INSERT OR IGNORE INTO message (position, id, own, author, author_name, app_id, body,
             sent_at_ms, stored_at_ms, expires_at_ms, passed_on_by)
         SELECT ?1, ?2, 0, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10
         WHERE NOT EXISTS (SELECT 1 FROM deleted WHERE author = ?3 AND app_id = ?5)",
        params![
            integer(position),
            id,
            author.as_str(),
            clean_name(&part.author_name, &author),
            app_id,
            body,
            clamp_time(part.sent_at_ms),
            clamp_time(part.stored_at_ms.min(import.now_ms)),
            part.expires_at_ms.map(clamp_time),
            import.offer.name.as_str(),
        ],
    )?;
    if added > 0 {
        add_reactions(connection, position, part)?;
        search::reindex(connection, position)?;
        actions::apply_early(connection, &author, &app_id, applied)?;
    }
    Ok(())
}

/// Adds the reactions of a passed-on or restored message.
pub(super) fn add_reactions(
    connection: &Connection,
    position: u64,
    part: &MessagePart,
) -> Result<(), StorageFault> {
    for reaction in part.reactions.iter().take(2 * GROUP_MEMBERS_MAX) {
        if let Some(member) =
            MemberId::parse(&reaction.member).filter(|_| is_emoji(&reaction.emoji))
        {
            let name = &clean_name(&reaction.name, &member);
            let sender = actions::Sender { id: &member, name };
            actions::set_reaction(connection, position, sender, 0, &reaction.emoji)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
