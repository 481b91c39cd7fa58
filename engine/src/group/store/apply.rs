//! Writes the changes of one step.

use rusqlite::{Connection, Transaction, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::control_message::RefusalReason;
use sealpost_protocol::key::{MemberId, NoisePublic};
use sealpost_protocol::message_id::MessageId;

use super::timers::kept_seconds;
use super::{
    Store, actions, audience, erasure, file_notices, gaps, issues, membership, passed_on, receipts,
    roster, search, wipe,
};
use crate::core::error::StorageFault;
use crate::core::group::conversation::{ConversationEvent, edit};
use crate::core::group::message::{DeliveryState, NewMessage};
use crate::core::group::step::{
    Change, HeldBlob, JoinRecord, OutboxBody, OutboxKind, OutboxMessage,
};
use crate::db::{Queries, begin, fault, integer, number};
use crate::keys::IdentityId;

/// The values of the column `outbox_message.kind`. They equal the message tags on the wire.
pub(super) const KIND_PAIR: u8 = 1;
pub(super) const KIND_SYNC: u8 = 2;
pub(super) const KIND_REVOKE: u8 = 3;
pub(super) const KIND_GROUP_MANIFEST: u8 = 4;

/// The result of a commit, from which the actor emits events.
#[derive(Debug, Default)]
pub(crate) struct Applied {
    /// The ids and positions of the inserted messages. Ignored duplicates aren't listed.
    pub(crate) stored: Vec<(MessageId, u64)>,
    /// Whether any row was added, changed or removed.
    pub(crate) has_written: bool,
    /// The messages that were confirmed, edited, reacted to or deleted.
    pub(crate) changed: Vec<MessageId>,
    pub(crate) events: Vec<ConversationEvent>,
    /// Whether a text or key was deleted. The WAL still has copies of it and must be truncated.
    pub(super) has_erased: bool,
}

impl Store {
    /// Writes `changes` in one transaction. `identity` is the id under which the key store
    /// holds the secrets of [`Change::IdentityReplaced`].
    pub(crate) fn apply(
        &mut self,
        changes: &[Change],
        identity: Option<&IdentityId>,
    ) -> Result<Applied, StorageFault> {
        if changes.is_empty() {
            return Ok(Applied::default());
        }
        if self.has_pending_sends {
            self.finish_pending_sends()?;
        }
        self.apply_after(changes, identity, |_| Ok(()))
    }

    /// Runs `first` and then writes `changes`, all in one transaction.
    pub(super) fn apply_after(
        &mut self,
        changes: &[Change],
        identity: Option<&IdentityId>,
        first: impl FnOnce(&Transaction<'_>) -> Result<(), StorageFault>,
    ) -> Result<Applied, StorageFault> {
        let mut applied = Applied::default();
        let transaction = begin(&mut self.connection)?;
        let written = rows_written(&transaction)?;
        first(&transaction)?;
        for change in changes {
            write(&transaction, change, identity, self.now_ms, &mut applied)?;
        }
        applied.has_written = rows_written(&transaction)? != written;
        transaction.commit().map_err(fault)?;
        if applied.has_erased {
            self.truncate_wal();
        }
        self.checkpoint_if_due();
        Ok(applied)
    }

    pub(crate) fn rows_written(&self) -> i64 {
        rows_written(&self.connection).unwrap_or_default()
    }
}

/// How many rows the connection has written since it was opened.
fn rows_written(connection: &Connection) -> Result<i64, StorageFault> {
    connection.value("SELECT total_changes()", [])
}

#[expect(
    clippy::too_many_lines,
    reason = "a flat dispatcher: one arm per change"
)]
fn write(
    transaction: &Transaction<'_>,
    change: &Change,
    identity: Option<&IdentityId>,
    now_ms: u64,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let run = |sql, values: &[&dyn rusqlite::ToSql]| transaction.write(sql, values);
    match change {
        Change::PhaseSaved(phase) => run(
            "UPDATE device SET phase = ?1, was_member = was_member OR ?2",
            &[&phase.code(), &phase.has_group()],
        ),
        Change::LeaveWanted(wants) => run("UPDATE device SET wants_leave = ?1", &[wants]),
        Change::SeenSaved(at_ms) => run("UPDATE device SET seen_ms = ?1", &[&integer(*at_ms)]),
        Change::SequenceSaved(last) => {
            // Never decrease it: recipients could drop a message with a reused number as a
            // duplicate.
            let sql = "UPDATE device SET last_sequence = max(last_sequence, ?1)";
            run(sql, &[&integer(*last)])
        }
        Change::JoinSaved(join) => save_join(transaction, join),
        Change::JoinRemoved => run("DELETE FROM pending_join", &[]),
        Change::ManifestBuffered(buffered) => run(
            "INSERT INTO buffered_manifest (author, encoded) VALUES (?1, ?2)",
            &[buffered.author.as_bytes(), &buffered.manifest.encode()],
        ),
        Change::BufferedManifestsRemoved => run("DELETE FROM buffered_manifest", &[]),
        Change::OutboxMessageAdded(message, body) => add_outbox(transaction, message, body),
        Change::OutboxEntryAdded(entry) => run(
            "INSERT OR IGNORE INTO outbox_entry (sequence, recipient_noise, recipient_signing)
             VALUES (?1, ?2, ?3)",
            &[
                &integer(entry.sequence),
                entry.recipient.noise.as_bytes(),
                entry.recipient.signing.as_bytes(),
            ],
        ),
        Change::OutboxBodyReplaced(sequence, body) => run(
            "UPDATE outbox_message SET body = ?2 WHERE sequence = ?1",
            &[&integer(*sequence), &body.0],
        ),
        Change::OutboxEntryRemoved {
            sequence,
            recipient,
        } => run(
            "DELETE FROM outbox_entry WHERE sequence = ?1 AND recipient_noise = ?2",
            &[&integer(*sequence), recipient.as_bytes()],
        ),
        Change::OutboxMessageRemoved { sequence } => {
            super::content_keys::remove_from_outbox(transaction, *sequence, applied)
        }
        Change::MarksSaved(recipient, marks) => {
            super::marks::save(transaction, recipient, marks.as_deref())
        }
        Change::OutboxFailureReported { sequence, failure } => run(
            "UPDATE outbox_message SET reported = trim(reported || ' ' || ?2) WHERE sequence = ?1",
            &[&integer(*sequence), &failure.code()],
        ),
        Change::MessageHandled { id, keep_until_ms } => run(
            "INSERT INTO handled (id, keep_until_ms) VALUES (?1, ?2)
             ON CONFLICT (id) DO UPDATE SET keep_until_ms = max(keep_until_ms, ?2)",
            &[id.as_bytes(), &integer(*keep_until_ms)],
        ),
        Change::HandledPurged { before_ms } => {
            actions::purge_early(transaction, *before_ms)?;
            run(
                "DELETE FROM handled WHERE keep_until_ms < ?1",
                &[&integer(*before_ms)],
            )
        }
        Change::MessageStored(message) => store_message(transaction, message, applied),
        Change::TimerDeferred(id) => super::timers::defer_timer(transaction, id),
        Change::LateTimerDeferred(message, at_ms) => {
            super::timers::defer_late_timer(transaction, message, *at_ms)
        }
        Change::MessageDeleted { position } => {
            erasure::delete(transaction, *position, Some(now_ms), applied)
        }
        Change::MessageResent {
            position,
            id,
            members,
        } => resend_message(transaction, *position, id, members),
        Change::DeliveryChanged {
            message,
            member,
            state,
        } => change_delivery(transaction, message, member.as_str(), *state),
        Change::DeliveriesLost(member, counters) => {
            gaps::note_lost(transaction, member, counters, applied)
        }
        Change::RecipientProposed(position, member) => {
            gaps::propose(transaction, *position, member, applied)
        }
        Change::RecipientDropped(position, member) => {
            gaps::drop_undecided(transaction, *position..=*position, member, applied)
        }
        Change::GroupNamed { name, is_mine } => run(
            "UPDATE device SET label = ?1, label_version = ?2, label_is_mine = ?3",
            &[&name.text, &integer(name.version), is_mine],
        ),
        Change::IssueAdded { at_ms, issue } => issues::add(transaction, *at_ms, issue),
        Change::ExpiryAttributed(member) => issues::attribute_last(transaction, member),
        Change::HeldBlobAdded(held) => add_held(transaction, held),
        Change::HeldBlobRemoved { digest } => {
            run("DELETE FROM held_blob WHERE digest = ?1", &[digest])
        }
        Change::Membership(change) => membership::write(transaction, change),
        Change::MembershipNoted(note) => membership::note(transaction, note),
        Change::PinSaved(pin) => roster::save_pin(transaction, pin),
        Change::PinRemoved(member) => {
            run("DELETE FROM pin WHERE member = ?1", &[member.as_bytes()])
        }
        Change::MemberChangeNoted(change) => roster::note(transaction, change),
        Change::AccessTokenSaved((relay, token)) => run(
            "UPDATE device SET access_relay = ?1, access_token = ?2",
            &[relay.as_bytes(), token.as_bytes()],
        ),
        Change::RepairSaved(state) => run(
            "INSERT OR REPLACE INTO repair_state (one, state) VALUES (1, ?1)",
            &[&state.encode()],
        ),
        Change::RelayListSaved(list) => super::relay_list::save(transaction, list),
        Change::ConversationSaved(options) => receipts::save_options(transaction, options),
        Change::ActionStored(action) => actions::store(transaction, action, applied),
        Change::HistoryOffered(offer) => passed_on::store_offer(transaction, offer, applied),
        Change::Confirmed(confirmation) => receipts::confirm(transaction, confirmation, applied),
        Change::PeerSaved(member, peer) => {
            if peer.is_none() {
                gaps::drop_undecided(transaction, 0..=u64::MAX, &member.member_id(), applied)?;
            }
            receipts::save_peer(transaction, member, peer.as_deref())
        }
        Change::HistoryNoticeStored(from, notice) => {
            audience::store_notice(transaction, from, notice)
        }
        Change::HistoryNoticeSent(body) => receipts::count_action(transaction, body, None),
        Change::MissedActionQueued(member, counter) => {
            audience::mark_queued(transaction, member, *counter)
        }
        Change::FileNoticeSent(notice) => file_notices::store_sent(transaction, notice, applied),
        Change::FileNoticeReceived(notice) => {
            file_notices::store_received(transaction, notice, now_ms, applied)
        }
        Change::PrekeysSaved {
            prekeys,
            has_erased,
        } => {
            applied.has_erased |= has_erased;
            super::prekeys::save(transaction, prekeys)
        }
        Change::GroupWiped => {
            applied.has_erased = true;
            wipe::wipe(transaction)
        }
        Change::IdentityReplaced(_) => match identity {
            Some(id) => run("UPDATE device SET identity = ?1", &[id.as_bytes()]),
            // Refuse to switch to an identity whose keys weren't saved in the key store.
            None => Err(StorageFault::Damaged),
        },
    }
}

fn save_join(transaction: &Transaction<'_>, join: &JoinRecord) -> Result<(), StorageFault> {
    transaction.write(
        "INSERT OR REPLACE INTO pending_join
                 (one, admitter_noise, admitter_signing, secret, confirmed, refused, refusal)
             VALUES (1, ?1, ?2, ?3, ?4, ?5, ?6)",
        params![
            join.admitter.noise.as_bytes(),
            join.admitter.signing.as_bytes(),
            join.secret.as_bytes(),
            join.confirmed,
            join.is_refused,
            join.refusal.map(RefusalReason::number),
        ],
    )
}

fn add_outbox(
    transaction: &Transaction<'_>,
    message: &OutboxMessage,
    body: &OutboxBody,
) -> Result<(), StorageFault> {
    let (kind, sent_at_ms) = match message.kind {
        OutboxKind::Pair => (KIND_PAIR, 0),
        OutboxKind::Sync { sent_at_ms } => (KIND_SYNC, integer(sent_at_ms)),
        OutboxKind::Revoke => (KIND_REVOKE, 0),
        OutboxKind::GroupManifest => (KIND_GROUP_MANIFEST, 0),
    };
    let reported: Vec<_> = message
        .reported
        .iter()
        .map(|failure| failure.code())
        .collect();
    transaction.write(
        "INSERT INTO outbox_message (sequence, kind, sent_at_ms, body, first, reported)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
        params![
            integer(message.sequence),
            kind,
            sent_at_ms,
            body.0,
            message.first.as_ref().map(NoisePublic::as_bytes),
            reported.join(" "),
        ],
    )
}

/// Inserts a message and its deliveries, unless it was deleted or its Message ID or body id already
/// exists. If the existing row came from a passed-on history, this message replaces it.
fn store_message(
    transaction: &Transaction<'_>,
    message: &NewMessage,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let body = Body::decode(&message.body);
    // A message without a serial states no lifetime, so it gets the group's current timer (`?10`).
    let sql = "INSERT INTO message
                   (id, own, author, author_name, app_id, body, sent_at_ms, stored_at_ms, expires_at_ms)
               SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8,
                   ?8 + 1000 * coalesce(?9, (SELECT lifetime_s FROM device WHERE ?10))
               WHERE ?2 OR NOT EXISTS (SELECT 1 FROM deleted WHERE author = ?3 AND app_id = ?5)
               ON CONFLICT DO NOTHING";
    let values = params![
        message.id.as_bytes(),
        message.own,
        message.author.as_str(),
        message.author_name.as_str(),
        message.app_id,
        message.body,
        integer(message.sent_at_ms),
        integer(message.stored_at_ms),
        kept_seconds(message, &body),
        body.attributes.serial.is_none(),
    ];
    if transaction.run(sql, values)? == 0 {
        return replace_passed_on(transaction, message, &body, applied);
    }
    let position = transaction.last_insert_rowid();
    super::addressed::note(transaction, number(position)?, &message.body)?;
    let sql = "INSERT OR IGNORE INTO delivery (position, member, name, place, state)
         VALUES (?1, ?2, ?3, ?4, ?5)";
    let waiting = DeliveryState::Waiting.code();
    for (place, member) in (0_i64..).zip(&message.recipients) {
        let (id, name) = (member.id.as_str(), member.name.as_str());
        transaction.run(sql, params![position, id, name, place, waiting])?;
    }
    applied.stored.push((message.id, number(position)?));
    if matches!(body.kind, BodyKind::Files(_)) {
        let event = ConversationEvent::FilesOffered(number(position)?);
        applied.events.push(event);
    }
    match &message.app_id {
        Some(_) if message.own => {
            super::unread_from_phone::note(transaction, position, message, &body)?;
            receipts::count_message(transaction, &message.body, number(position)?)
        }
        Some(app_id) => actions::apply_early(transaction, &message.author, app_id, applied),
        None => Ok(()),
    }
}

/// Replaces the passed-on copy of a message, if there is one, with the copy from its author.
fn replace_passed_on(
    transaction: &Transaction<'_>,
    message: &NewMessage,
    body: &Body,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql = "SELECT position, body FROM message
               WHERE author = ?1 AND app_id = ?2 AND passed_on_by IS NOT NULL";
    let key = params![message.author.as_str(), message.app_id];
    let Some((position, passed_on)) = transaction.optional_tuple::<(i64, Vec<u8>)>(sql, key)?
    else {
        return Ok(());
    };
    transaction.write(
        "UPDATE OR IGNORE message SET id = ?2, author_name = ?3, body = ?4, sent_at_ms = ?5,
             stored_at_ms = ?6, passed_on_by = NULL,
             expires_at_ms = ?6 + 1000 * coalesce(?7, (SELECT lifetime_s FROM device WHERE ?8))
         WHERE position = ?1",
        params![
            position,
            message.id.as_bytes(),
            message.author_name.as_str(),
            edit::replace_passed_on(&passed_on, &message.body),
            integer(message.sent_at_ms),
            integer(message.stored_at_ms),
            kept_seconds(message, body),
            body.attributes.serial.is_none(),
        ],
    )?;
    super::addressed::note(transaction, number(position)?, &message.body)?;
    super::offers::note_replaced(transaction, position, &passed_on, body)?;
    applied
        .events
        .push(ConversationEvent::PassedOn(number(position)?));
    search::reindex(transaction, number(position)?)
}

fn resend_message(
    transaction: &Transaction<'_>,
    position: u64,
    id: &MessageId,
    members: &[MemberId],
) -> Result<(), StorageFault> {
    let position = integer(position);
    transaction.run(
        "INSERT INTO resend (id, position)
             SELECT ?1, position FROM message WHERE position = ?2",
        params![id.as_bytes(), position],
    )?;
    let sql = "UPDATE delivery SET state = ?3, failure = NULL, at_ms = NULL
         WHERE position = ?1 AND member = ?2 AND failure IS NOT NULL";
    for member in members {
        let waiting = DeliveryState::Waiting.code();
        transaction.run(sql, params![position, member.as_str(), waiting])?;
    }
    Ok(())
}

fn change_delivery(
    transaction: &Transaction<'_>,
    message: &MessageId,
    member: &str,
    state: DeliveryState,
) -> Result<(), StorageFault> {
    let (failure, at_ms) = match state {
        DeliveryState::OnRelay { at_ms } => (None, Some(integer(at_ms))),
        DeliveryState::Failed(failure) => (Some(failure.code()), None),
        DeliveryState::Waiting | DeliveryState::Withdrawn => (None, None),
        // `Sending` is never stored, because after a restart the copy is waiting again.
        DeliveryState::Sending => return Ok(()),
    };
    transaction.write(
        "UPDATE delivery SET state = ?3, failure = ?4, at_ms = ?5
             WHERE member = ?2 AND position =
                 coalesce((SELECT position FROM message WHERE id = ?1),
                          (SELECT position FROM resend WHERE id = ?1))
                 AND NOT (?3 = 'failed' AND state = 'onRelay' AND delivered_ms IS NOT NULL)",
        params![message.as_bytes(), member, state.code(), failure, at_ms],
    )
}

fn add_held(transaction: &Transaction<'_>, held: &HeldBlob) -> Result<(), StorageFault> {
    transaction.write(
        "INSERT OR IGNORE INTO held_blob (digest, version, place, first_seen_ms)
             VALUES (?1, ?2, ?3, ?4)",
        params![
            held.digest,
            held.version,
            integer(held.order),
            integer(held.first_seen_ms)
        ],
    )
}
