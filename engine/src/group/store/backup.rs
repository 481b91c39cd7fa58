//! Reads a group's history for a backup, and restores it into a new store.
//!
//! A backup is untrusted input, so its ids, names and codes are validated. A restored history is
//! never sent, so deliveries that were still pending become `Withdrawn`.

use std::path::Path;

use rusqlite::{Row, params};
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::limit::BODY_BYTES_MAX;
use sealpost_protocol::message_id::MessageId;
use sealpost_protocol::name::{self, DeviceName};

use super::history::delivery_state;
use super::{Store, passed_on};
use crate::core::backup_record::{
    DeliveryPart, IssuePart, Kind, MessagePart, NotePart, ReactionPart, TombstonePart,
};
use crate::core::error::StorageFault;
use crate::core::group::group_name::GroupName;
use crate::core::group::history::{Delivery, Receipt};
use crate::core::group::issue::{DeliveryIssue, HandlerError, SendFailure};
use crate::core::group::message::DeliveryState;
use crate::db::{OpenFault, Queries as _, fault, integer};
use crate::keys::IdentityId;
use crate::os::durable_file;

/// The maximum rows and body bytes in one page. They bound a backup's memory use and how long it
/// blocks other calls to the group.
const PAGE_ROWS: i64 = 500;
const PAGE_BODY_BYTES: usize = 1024 * 1024;

/// A restore commits after this many rows or body bytes, whichever comes first.
const COMMIT_ROWS: usize = 1_000;
const COMMIT_BODY_BYTES: usize = 4 * 1024 * 1024;

/// The latest time that a JavaScript `Date` can represent, in Unix ms. Times from a backup are
/// clamped to it, so that front ends can always display them.
pub(crate) const TIME_MS_MAX: u64 = 8_640_000_000_000_000;

/// How many characters of the Member ID replace a name that has no visible characters.
const NAME_OF_ID_CHARS: usize = 8;

/// A summary of a group's history, read at the start of a backup.
pub(crate) struct BackupHead {
    pub(crate) name: Option<String>,
    pub(crate) read_position: u64,
    /// The position of the newest message, 0 if there is none.
    pub(crate) last_position: u64,
    pub(crate) messages: u64,
    pub(crate) lifetime_s: Option<u32>,
}

impl Store {
    /// The group's name, or `None` if it has none or a salvaged store has lost that row.
    pub(crate) fn label(&self) -> Result<Option<String>, StorageFault> {
        let label = self.connection.optional("SELECT label FROM device", [])?;
        Ok(label.flatten())
    }

    pub(crate) fn backup_head(&self) -> Result<BackupHead, StorageFault> {
        let (name, read_position, last_position, messages) = self.connection.tuple(
            "SELECT label, read_position, (SELECT coalesce(max(position), 0) FROM message),
                     (SELECT count(*) FROM message) FROM device",
            [],
        )?;
        Ok(BackupHead {
            name,
            read_position,
            last_position,
            messages,
            lifetime_s: self.lifetime_s()?,
        })
    }

    /// A page of the messages after `after` up to `last`, oldest first; empty at the end.
    pub(crate) fn backup_messages(
        &self,
        after: u64,
        last: u64,
    ) -> Result<Vec<MessagePart>, StorageFault> {
        // A backup record can't express a deferred timer, so it gets a timer that starts now.
        let (messages, now_ms) = (self.unexpired()?, integer(self.now_ms));
        let sql = format!(
            "SELECT position, id, own, author, author_name, app_id, body, sent_at_ms, stored_at_ms,
                 coalesce(min(expires_at_ms, {now_ms} + unlisted_lifetime_ms), expires_at_ms),
                 passed_on_by
             FROM {messages} WHERE position > ?1 AND position <= ?2 ORDER BY position LIMIT ?3",
        );
        let page = params![integer(after), integer(last), PAGE_ROWS];
        let read = |row: &Row<'_>| {
            let mut message = read_message(row).map_err(fault)?;
            let position = message.position;
            let reactions = self.reactions(position)?.into_iter();
            message
                .reactions
                .extend(reactions.map(|reaction| ReactionPart {
                    member: reaction.member.as_str().to_owned(),
                    name: reaction.name,
                    emoji: reaction.emoji,
                }));
            if message.own {
                let receipts = self.receipts(position)?;
                message.deliveries = self
                    .deliveries(position)?
                    .into_iter()
                    .map(|delivery| delivery_part(&delivery, &receipts))
                    .collect();
                message.resent = self
                    .resent_ids(position)?
                    .iter()
                    .map(|id| id.as_bytes().to_vec())
                    .collect();
            }
            Ok(message)
        };
        let size = |message: &MessagePart| message.body.len();
        self.connection
            .within(&sql, page, PAGE_BODY_BYTES, size, read)
    }

    /// A page of the issues after `after`, oldest first; empty at the end.
    pub(crate) fn backup_issues(&self, after: u64) -> Result<Vec<(u64, Kind)>, StorageFault> {
        self.backup_page(
            "SELECT id, at_ms, code, message, version, detail
             FROM delivery_issue WHERE id > ?1 ORDER BY id LIMIT ?2",
            after,
            |row| {
                Ok(Kind::Issue(IssuePart {
                    at_ms: row.get(1)?,
                    code: row.get(2)?,
                    message: row.get(3)?,
                    version: row.get(4)?,
                    detail: row.get(5)?,
                }))
            },
        )
    }

    /// A page of the membership history after `after`, oldest first; empty at the end.
    pub(crate) fn backup_notes(&self, after: u64) -> Result<Vec<(u64, Kind)>, StorageFault> {
        self.backup_page(
            "SELECT id, seen_ms, is_added, member, noise, name, issuer, issuer_name, version,
                 is_me, by_me
             FROM membership_note WHERE id > ?1 ORDER BY id LIMIT ?2",
            after,
            |row| {
                let version: Option<i64> = row.get(8)?;
                Ok(Kind::Note(NotePart {
                    seen_ms: row.get(1)?,
                    is_added: row.get(2)?,
                    member: row.get(3)?,
                    noise: row.get(4)?,
                    name: row.get(5)?,
                    issuer: row.get(6)?,
                    issuer_name: row.get(7)?,
                    version: version.and_then(|version| u64::try_from(version).ok()),
                    is_me: row.get(9)?,
                    by_me: row.get(10)?,
                }))
            },
        )
    }

    /// A page of the tombstones that sort after `after`; empty at the end. Those without an author
    /// block nothing, and are left out.
    pub(crate) fn backup_tombstones(
        &self,
        after: &TombstonePart,
    ) -> Result<Vec<TombstonePart>, StorageFault> {
        let sql = "SELECT author, app_id FROM deleted
                   WHERE (author, app_id) > (?1, ?2) AND author <> ''
                   ORDER BY author, app_id LIMIT ?3";
        let page = params![after.author, after.app_id, PAGE_ROWS];
        self.connection.rows(sql, page, |(author, app_id)| {
            Ok(TombstonePart { author, app_id })
        })
    }

    fn backup_page(
        &self,
        sql: &str,
        after: u64,
        read: impl Fn(&Row<'_>) -> rusqlite::Result<Kind>,
    ) -> Result<Vec<(u64, Kind)>, StorageFault> {
        let read = |row: &Row<'_>| Ok((row.get(0)?, read(row)?));
        let page = params![integer(after), PAGE_ROWS];
        self.connection
            .all(sql, page, |row| read(row).map_err(fault))
    }
}

fn read_message(row: &Row<'_>) -> rusqlite::Result<MessagePart> {
    Ok(MessagePart {
        position: row.get(0)?,
        id: row.get(1)?,
        own: row.get(2)?,
        author: row.get(3)?,
        author_name: row.get(4)?,
        app_id: row.get(5)?,
        body: row.get(6)?,
        sent_at_ms: row.get(7)?,
        stored_at_ms: row.get(8)?,
        deliveries: Vec::new(),
        resent: Vec::new(),
        expires_at_ms: row.get::<_, Option<i64>>(9)?.map(i64::unsigned_abs),
        passed_on_by: row.get(10)?,
        reactions: Vec::new(),
    })
}

fn delivery_part(delivery: &Delivery, receipts: &[Receipt]) -> DeliveryPart {
    let receipt = receipts.iter().find(|one| one.member == delivery.member);
    // Earlier releases read this format too, and don't know this failure.
    let state = match delivery.state {
        DeliveryState::Failed(SendFailure::Lost) => DeliveryState::Withdrawn,
        state => state,
    };
    let (failure, at_ms) = match state {
        DeliveryState::Failed(failure) => (Some(failure.code().to_owned()), None),
        DeliveryState::OnRelay { at_ms } => (None, Some(at_ms)),
        DeliveryState::Waiting | DeliveryState::Sending | DeliveryState::Withdrawn => (None, None),
    };
    DeliveryPart {
        member: delivery.member.as_str().to_owned(),
        name: delivery.name.clone(),
        state: state.code().to_owned(),
        failure,
        at_ms,
        delivered_at_ms: receipt.map(|receipt| receipt.delivered_at_ms),
        read_at_ms: receipt.and_then(|receipt| receipt.read_at_ms),
    }
}

/// Why a history couldn't be restored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RestoreFault {
    /// The backup contains an invalid record.
    InvalidRecord,
    Storage(StorageFault),
}

impl From<StorageFault> for RestoreFault {
    fn from(fault: StorageFault) -> Self {
        Self::Storage(fault)
    }
}

/// Writes a history into a new store.
pub(crate) struct HistoryWriter {
    store: Store,
    rows: usize,
    bytes: usize,
    /// The old device's read position, as a position in the backup.
    read_position: u64,
    /// The last message's position in the backup. The `_here` fields are positions in the new
    /// store.
    last: u64,
    last_here: u64,
    read_here: u64,
}

impl HistoryWriter {
    /// Creates the store and begins the first transaction.
    pub(crate) fn open(
        path: &Path,
        key: &[u8; 32],
        first: &IdentityId,
        group: Option<&str>,
        read_position: u64,
    ) -> Result<Self, RestoreFault> {
        let store = Store::open(path, key, first).map_err(|fault| match fault {
            OpenFault::Storage(fault) => fault,
            OpenFault::TooNew { .. } | OpenFault::Outdated { .. } => StorageFault::Unavailable,
        })?;
        // Commits needn't sync, because `finish` syncs the whole file before it is used.
        store
            .connection
            .pragma_update(None, "synchronous", "OFF")
            .and_then(|()| store.connection.execute_batch("BEGIN IMMEDIATE"))
            .map_err(fault)?;
        let group = group.and_then(|name| GroupName::received(name, 0));
        store.connection.write(
            // `was_member` keeps the restored history from accepting texts as a new group of one.
            "UPDATE device SET label = ?1, was_member = 1",
            [group.map(|group| group.text)],
        )?;
        Ok(Self {
            store,
            rows: 0,
            bytes: 0,
            read_position,
            last: 0,
            last_here: 0,
            read_here: 0,
        })
    }

    /// Adds a message. Messages must arrive in order of position. They are renumbered without gaps,
    /// so that a crafted backup can't exhaust the range of positions.
    pub(crate) fn message(&mut self, message: &MessagePart) -> Result<(), RestoreFault> {
        let id = id(&message.id)?;
        let author = MemberId::parse(&message.author).ok_or(RestoreFault::InvalidRecord)?;
        let app_id = message.app_id.as_deref().map(id_bytes::<16>).transpose()?;
        if message.position <= self.last || message.body.len() > BODY_BYTES_MAX {
            return Err(RestoreFault::InvalidRecord);
        }
        self.last = message.position;
        let position = self.last_here.saturating_add(1);
        let added = self.store.connection.run(
            "INSERT OR IGNORE INTO message (position, id, own, author, author_name, app_id,
                     body, sent_at_ms, stored_at_ms, expires_at_ms, passed_on_by)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)",
            params![
                integer(position),
                id.as_bytes(),
                message.own,
                author.as_str(),
                clean_name(&message.author_name, &author),
                app_id,
                message.body,
                clamp_time(message.sent_at_ms),
                clamp_time(message.stored_at_ms),
                message.expires_at_ms.map(clamp_time),
                message.passed_on_by.as_deref().and_then(name::clean),
            ],
        )?;
        if added == 0 {
            // The backup contains this message twice.
            return Ok(());
        }
        self.last_here = position;
        if message.position <= self.read_position {
            self.read_here = position;
        }
        for (place, delivery) in message.deliveries.iter().enumerate() {
            self.delivery(position, place, delivery)?;
        }
        super::addressed::note(&self.store.connection, position, &message.body)?;
        passed_on::add_reactions(&self.store.connection, position, message)?;
        for resent in &message.resent {
            let sql = "INSERT OR IGNORE INTO resend (id, position) VALUES (?1, ?2)";
            let resent = id_bytes::<32>(resent)?;
            self.store
                .connection
                .run(sql, params![resent, integer(position)])?;
        }
        self.bytes = self.bytes.saturating_add(message.body.len());
        self.count_row()
    }

    fn delivery(
        &self,
        position: u64,
        place: usize,
        part: &DeliveryPart,
    ) -> Result<(), RestoreFault> {
        let member = MemberId::parse(&part.member).ok_or(RestoreFault::InvalidRecord)?;
        let at_ms = part.at_ms.map(clamp_time);
        let state = delivery_state(&part.state, part.failure.as_deref(), at_ms)
            .map_err(|_| RestoreFault::InvalidRecord)?;
        let state = match state {
            // A backup has no outbox, so these copies will never be sent.
            DeliveryState::Waiting | DeliveryState::Sending => DeliveryState::Withdrawn,
            state => state,
        };
        self.store.connection.write(
            "INSERT OR IGNORE INTO delivery
                     (position, member, name, place, state, failure, at_ms, delivered_ms, read_ms)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)",
            params![
                integer(position),
                member.as_str(),
                clean_name(&part.name, &member),
                i64::try_from(place).unwrap_or(i64::MAX),
                state.code(),
                part.failure,
                at_ms,
                part.delivered_at_ms.map(clamp_time),
                part.read_at_ms.map(clamp_time),
            ],
        )?;
        Ok(())
    }

    /// Adds a delivery issue, marked as already reported. An issue with an unknown code is skipped.
    pub(crate) fn issue(&mut self, part: &IssuePart) -> Result<(), RestoreFault> {
        let message = part.message.as_deref().map(id).transpose()?;
        let detail = part.detail.as_deref();
        let Some(issue) = DeliveryIssue::from_columns(&part.code, message, part.version, detail)
        else {
            return Ok(());
        };
        let issue = sanitize_issue(issue);
        self.store.connection.run(
            "INSERT INTO delivery_issue (at_ms, code, message, version, detail, told)
                 VALUES (?1, ?2, ?3, ?4, ?5, 1)",
            params![
                clamp_time(part.at_ms),
                issue.code(),
                issue.message().map(MessageId::as_bytes),
                issue.version(),
                issue.detail(),
            ],
        )?;
        self.count_row()
    }

    /// Adds an entry to the membership history.
    pub(crate) fn note(&mut self, part: &NotePart) -> Result<(), RestoreFault> {
        let (member, noise) = (id_bytes(&part.member)?, id_bytes::<32>(&part.noise)?);
        let issuer = part.issuer.as_deref().map(id_bytes::<32>).transpose()?;
        let name = DeviceName::clean(&part.name, &SigningPublic::from_bytes(member));
        let issuer_name = part.issuer_name.as_deref().and_then(name::clean);
        self.store.connection.run(
            "INSERT INTO membership_note (seen_ms, is_added, member, noise, name, issuer,
                     issuer_name, version, is_me, by_me)
                 VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)",
            params![
                clamp_time(part.seen_ms),
                part.is_added,
                member,
                noise,
                name.as_str(),
                issuer,
                issuer_name,
                part.version.map(integer),
                part.is_me,
                part.by_me,
            ],
        )?;
        self.count_row()
    }

    /// Adds a tombstone, so that a history that is passed on later doesn't revive its message.
    pub(crate) fn tombstone(&mut self, part: &TombstonePart) -> Result<(), RestoreFault> {
        let author = MemberId::parse(&part.author).ok_or(RestoreFault::InvalidRecord)?;
        let app_id = id_bytes::<16>(&part.app_id)?;
        self.store.connection.write(
            "INSERT OR IGNORE INTO deleted (author, app_id) VALUES (?1, ?2)",
            params![author.as_str(), app_id],
        )?;
        self.count_row()
    }

    /// Notes that the messages since `made_at_ms` are missing, makes the store durable and closes it.
    pub(crate) fn finish(mut self, made_at_ms: u64) -> Result<(), RestoreFault> {
        let code = DeliveryIssue::StoreRestored.code();
        let sql = "DELETE FROM delivery_issue WHERE code = ?1";
        self.store.connection.write(sql, [code])?;
        self.issue(&IssuePart {
            at_ms: made_at_ms,
            code: code.to_owned(),
            ..IssuePart::default()
        })?;
        let connection = &self.store.connection;
        connection
            .execute(
                "UPDATE device SET read_position = ?1",
                [integer(self.read_here)],
            )
            .and_then(|_| connection.execute_batch("COMMIT"))
            .map_err(fault)?;
        // Checkpoint the WAL first, because only the main file is synced below.
        connection.try_truncate_wal()?;
        let path = self.store.path.clone();
        drop(self.store);
        durable_file::sync(&path).map_err(|error| super::io_fault(&error).into())
    }

    fn count_row(&mut self) -> Result<(), RestoreFault> {
        self.rows = self.rows.saturating_add(1);
        if self.rows >= COMMIT_ROWS || self.bytes >= COMMIT_BODY_BYTES {
            (self.rows, self.bytes) = (0, 0);
            let connection = &self.store.connection;
            connection.execute_batch("COMMIT").map_err(fault)?;
            connection.checkpoint_if_due();
            connection.execute_batch("BEGIN IMMEDIATE").map_err(fault)?;
        }
        Ok(())
    }
}

fn id_bytes<const N: usize>(bytes: &[u8]) -> Result<[u8; N], RestoreFault> {
    bytes.try_into().map_err(|_| RestoreFault::InvalidRecord)
}

fn id(bytes: &[u8]) -> Result<MessageId, RestoreFault> {
    id_bytes(bytes).map(MessageId::from_bytes)
}

/// Clamps an untrusted time to [`TIME_MS_MAX`] and converts it for SQLite.
pub(super) fn clamp_time(ms: u64) -> i64 {
    integer(ms.min(TIME_MS_MAX))
}

/// Sanitizes the text and clamps the time in an untrusted issue, so that it can be displayed.
fn sanitize_issue(issue: DeliveryIssue) -> DeliveryIssue {
    match issue {
        DeliveryIssue::HandlerGaveUp { message, error } => DeliveryIssue::HandlerGaveUp {
            message,
            error: HandlerError::new(&name::clean(error.as_str()).unwrap_or_default()),
        },
        DeliveryIssue::AwayTooLong { since_ms } => DeliveryIssue::AwayTooLong {
            since_ms: since_ms.min(TIME_MS_MAX),
        },
        issue => issue,
    }
}

/// Sanitizes an untrusted name. If nothing visible remains, uses the start of the owner's id.
pub(super) fn clean_name(raw: &str, owner: &MemberId) -> String {
    let derived = || owner.as_str().chars().take(NAME_OF_ID_CHARS).collect();
    name::clean(raw).unwrap_or_else(derived)
}
