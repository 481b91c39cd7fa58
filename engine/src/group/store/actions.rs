//! Applies *actions* (reactions, edits and deletions) to the message history.
//!
//! The result doesn't depend on their order: a deletion is final, and otherwise the highest version
//! wins, then the greater text. An action whose target hasn't arrived is kept and applied later.

use rusqlite::{Connection, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::Action;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::limit::OUTBOX_LIFE_MS;
use sealpost_protocol::message_id::MessageId;

use super::apply::Applied;
use super::history::member;
use super::{erasure, receipts, search, timers};
use crate::core::error::StorageFault;
use crate::core::group::conversation::edit;
use crate::core::group::conversation::{ConversationEvent, HiddenMessage};
use crate::core::group::message::AppMessageId;
use crate::db::{Queries as _, integer};

/// The per-sender limits on actions whose target message hasn't arrived, as a count and in bytes.
/// Beyond them, the oldest actions are dropped.
pub(super) const EARLY_ACTIONS_MAX: i64 = 1_000;
pub(super) const EARLY_BYTES_MAX: i64 = 1 << 20;

/// The member that sent an action, with its name at the time.
#[derive(Clone, Copy)]
pub(super) struct Sender<'a> {
    pub(super) id: &'a MemberId,
    pub(super) name: &'a str,
}

/// The stored message that an action concerns.
struct Target {
    position: u64,
    id: MessageId,
    body: Vec<u8>,
    /// Since when this device has had both the message and the action.
    since_ms: u64,
}

pub(super) fn store(
    connection: &Connection,
    message: &HiddenMessage,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let (from, body) = (&message.member, &Body::decode(&message.body));
    let BodyKind::Action(action) = &body.kind else {
        return Ok(());
    };
    let named = action.target(from.keys.signing);
    let named = named.map(|target| (target.author.member_id(), target.id));
    let target = match &named {
        Some((author, app_id)) => find(connection, author, app_id)?,
        None => None,
    };
    if message.is_own {
        let edited = target
            .as_ref()
            .filter(|_| matches!(action, Action::Edit { .. }));
        receipts::count_action(connection, &message.body, edited.map(|row| row.position))?;
    }
    match (target, named) {
        (Some(mut target), _) => {
            target.since_ms = message.stored_at_ms;
            let (id, name) = (&from.id, from.name.as_str());
            apply(connection, Sender { id, name }, body, &target, applied)
        }
        (None, Some((author, app_id))) => {
            if matches!(action, Action::Delete { .. }) {
                applied.has_erased |= forget_early(connection, &author, &app_id)?;
            }
            keep_early(connection, message, body, &author, &app_id)
        }
        (None, None) => Ok(()),
    }
}

/// Applies the actions that arrived before the message that was just stored.
pub(super) fn apply_early(
    connection: &Connection,
    author: &MemberId,
    app_id: &AppMessageId,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql =
        "SELECT sender, sender_name, body FROM early_action WHERE author = ?1 AND app_id = ?2";
    let early: Vec<(String, String, Vec<u8>)> =
        connection.rows(sql, params![author.as_str(), app_id], Ok)?;
    if !early.is_empty() {
        forget_early(connection, author, app_id)?;
    }
    for (sender, name, body) in early {
        if let Some(target) = find(connection, author, app_id)? {
            let (id, name, body) = (&member(sender)?, &name, &Body::decode(&body));
            apply(connection, Sender { id, name }, body, &target, applied)?;
        }
    }
    Ok(())
}

/// Drops the waiting actions whose target message can no longer arrive, or would have expired.
pub(super) fn purge_early(connection: &Connection, now_ms: u64) -> Result<(), StorageFault> {
    connection.write(
        "DELETE FROM early_action WHERE until_ms < ?1",
        [integer(now_ms)],
    )
}

pub(super) fn set_reaction(
    connection: &Connection,
    position: u64,
    sender: Sender<'_>,
    version: u64,
    emoji: &str,
) -> Result<bool, StorageFault> {
    let changed = connection.run(
        "INSERT INTO reaction (position, member, name, version, emoji) VALUES (?1, ?2, ?3, ?4, ?5)
         ON CONFLICT DO UPDATE SET name = ?3, version = ?4, emoji = ?5
             WHERE (?4, ?5) > (version, emoji)",
        params![
            integer(position),
            sender.id.as_str(),
            sender.name,
            integer(version),
            emoji
        ],
    )?;
    Ok(changed > 0)
}

fn find(
    connection: &Connection,
    author: &MemberId,
    app_id: &AppMessageId,
) -> Result<Option<Target>, StorageFault> {
    let sql =
        "SELECT position, id, body, stored_at_ms FROM message WHERE author = ?1 AND app_id = ?2";
    let key = params![author.as_str(), app_id];
    let mut found = connection.rows(sql, key, |(position, id, body, since_ms)| {
        let id = MessageId::from_bytes(id);
        Ok(Target {
            position,
            id,
            body,
            since_ms,
        })
    })?;
    Ok(found.pop())
}

fn apply(
    connection: &Connection,
    sender: Sender<'_>,
    body: &Body,
    target: &Target,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let (version, position) = (body.attributes.version, target.position);
    let event = match &body.kind {
        BodyKind::Action(Action::React { emoji, .. }) => {
            let emoji = emoji.as_deref().unwrap_or_default();
            set_reaction(connection, position, sender, version, emoji)?
                .then_some(ConversationEvent::Reacted(position))
        }
        BodyKind::Action(Action::Edit { text, .. }) => {
            edit(connection, target, text, version)?.then_some(ConversationEvent::Edited(position))
        }
        BodyKind::Action(Action::Delete { .. }) => {
            return erasure::delete(connection, position, None, applied);
        }
        BodyKind::Action(Action::Expire { .. }) => {
            if let Some(seconds) = body.attributes.lifetime_s
                && timers::shorten_life(
                    connection,
                    position,
                    &target.body,
                    seconds,
                    target.since_ms,
                )?
            {
                applied.changed.push(target.id);
            }
            None
        }
        _ => None,
    };
    if let Some(event) = event {
        applied.changed.push(target.id);
        applied.events.push(event);
    }
    Ok(())
}

fn edit(
    connection: &Connection,
    target: &Target,
    text: &str,
    version: u64,
) -> Result<bool, StorageFault> {
    let Some(body) = edit::apply(&target.body, text, version) else {
        return Ok(false);
    };
    let sql = "UPDATE message SET body = ?2 WHERE position = ?1";
    connection.write(sql, params![integer(target.position), body])?;
    search::reindex(connection, target.position)?;
    Ok(true)
}

fn keep_early(
    connection: &Connection,
    message: &HiddenMessage,
    body: &Body,
    author: &MemberId,
    app_id: &AppMessageId,
) -> Result<(), StorageFault> {
    let sender = message.member.id.as_str();
    // An edit's text must not outlive its message's timer.
    let is_edit = matches!(body.kind, BodyKind::Action(Action::Edit { .. }));
    let lifetime_s = body.attributes.lifetime_s.filter(|_| is_edit);
    let kept_ms = lifetime_s
        .map_or(u64::MAX, |seconds| u64::from(seconds) * 1_000)
        .min(2 * OUTBOX_LIFE_MS);
    // An edit that follows its message's deletion must not bring the text back.
    connection.write(
        "INSERT INTO early_action
             (author, app_id, sender, sender_name, until_ms, bytes, body, is_deletion)
         SELECT ?1, ?2, ?3, ?4, ?5, length(?6), ?6, ?7
         WHERE NOT EXISTS (SELECT 1 FROM deleted WHERE author = ?1 AND app_id = ?2)
             AND NOT EXISTS (SELECT 1 FROM early_action
                             WHERE author = ?1 AND app_id = ?2 AND is_deletion)",
        params![
            author.as_str(),
            app_id,
            sender,
            message.member.name.as_str(),
            integer(message.stored_at_ms.saturating_add(kept_ms)),
            message.body,
            matches!(body.kind, BodyKind::Action(Action::Delete { .. })),
        ],
    )?;
    connection.write(
        "DELETE FROM early_action WHERE id IN (
             SELECT id FROM (
                 SELECT id, count(*) OVER newer AS actions, sum(bytes) OVER newer AS total
                 FROM early_action WHERE sender = ?1 WINDOW newer AS (ORDER BY id DESC))
             WHERE actions > ?2 OR total > ?3)",
        params![sender, EARLY_ACTIONS_MAX, EARLY_BYTES_MAX],
    )
}

/// Deletes the actions that wait for this message, and returns whether there were any.
fn forget_early(
    connection: &Connection,
    author: &MemberId,
    app_id: &AppMessageId,
) -> Result<bool, StorageFault> {
    let sql = "DELETE FROM early_action WHERE author = ?1 AND app_id = ?2";
    Ok(connection.run(sql, params![author.as_str(), app_id])? > 0)
}

#[cfg(test)]
pub(super) mod tests;
