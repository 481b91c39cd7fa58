//! The store's queries, and the few writes that don't come from a state machine.

use rusqlite::{Row, params};
use sealpost_protocol::link::key::{
    Direction, LinkId, LinkKey, LinkKeys, LinkToken, MailboxId, Role,
};
use sealpost_protocol::link::payload::PayloadId;
use zeroize::Zeroizing;

use super::LinkStore;
use crate::core::error::StorageFault;
use crate::core::link::{
    EraseRow, Farewell, Link, LinkName, LinkRow, LinkSnapshot, LinkTables, OutboxRow, RowFailure,
    RowKind, Stored,
};
use crate::db::{Queries as _, fault, integer};
use crate::link::info::{Arrived, LinkContent, LinkProgress, SentRow};

pub(super) const ROLE_A: u8 = 1;
pub(super) const ROLE_B: u8 = 2;

/// A link as it is stored, without its tables.
pub(in crate::link) struct LinkRecord {
    pub(in crate::link) position: i64,
    pub(in crate::link) name: LinkName,
    pub(in crate::link) role: Role,
    pub(in crate::link) relay: Option<String>,
    pub(in crate::link) peer_name: String,
    pub(in crate::link) made_at_ms: u64,
    pub(in crate::link) row: LinkRow,
    /// Gone once the link is over, or its keys move forward.
    pub(in crate::link) secret: Option<(LinkKey, LinkId)>,
}

/// A mailbox that is to be erased.
pub(in crate::link) struct EraseRecord {
    pub(in crate::link) relay: Option<String>,
    pub(in crate::link) row: EraseRow,
}

type Read<T> = Result<T, StorageFault>;

impl LinkStore {
    /// Every link, oldest first.
    pub(in crate::link) fn links(&self) -> Read<Vec<LinkRecord>> {
        self.connection.all(
            "SELECT position, name, role, relay, peer_name, made_at_ms, key, id, last_received,
                 received_in, floor, is_established, unconfirmed_since_ms, lost_since_ms,
                 last_contact_ms, passed_over, passed_over_ms
             FROM link ORDER BY position",
            [],
            link_record,
        )
    }

    /// Builds the machine of a link; `None` if the link is over.
    pub(in crate::link) fn machine(&self, link: &LinkRecord, now_ms: u64) -> Read<Option<Link>> {
        let Some(keys) = self.keys(link.position)? else {
            let snapshot = self.snapshot(link)?;
            return Ok(snapshot.map(|snapshot| Link::restore(snapshot, now_ms)));
        };
        let (outbox, accepted) = (self.outbox(link.position)?, self.accepted(link.position)?);
        let tables = LinkTables::new(link.role, link.row, outbox, accepted);
        Ok(Some(Link::resume(keys, tables, now_ms)))
    }

    /// The keys that have replaced the link key.
    fn keys(&self, link: i64) -> Read<Option<LinkKeys>> {
        let sql = "SELECT mailbox, token, value FROM link JOIN chains ON chains.link = position
                   WHERE position = ?1";
        let found = self.connection.first(sql, [link], |row| {
            let mailbox = MailboxId::from_bytes(row.get(0)?);
            let token = LinkToken::from_bytes(row.get(1)?);
            let chains: Zeroizing<Vec<u8>> = Zeroizing::new(row.get(2)?);
            Ok(LinkKeys::restore(mailbox, token, &chains))
        })?;
        found
            .map(|keys| keys.ok_or(StorageFault::Damaged))
            .transpose()
    }

    /// What the machine of a link is built from, while it has its link key.
    pub(super) fn snapshot(&self, link: &LinkRecord) -> Read<Option<LinkSnapshot>> {
        let Some((key, id)) = link.secret.clone() else {
            return Ok(None);
        };
        let outbox = self.outbox(link.position)?;
        let accepted = self.accepted(link.position)?;
        Ok(Some(LinkSnapshot {
            key,
            id,
            role: link.role,
            row: link.row,
            outbox,
            accepted,
        }))
    }

    fn accepted(&self, link: i64) -> Read<Vec<PayloadId>> {
        let sql = "SELECT id FROM accepted WHERE link = ?1 ORDER BY position";
        self.connection
            .rows(sql, [link], |(id,)| Ok(PayloadId::from_bytes(id)))
    }

    fn outbox(&self, link: i64) -> Read<Vec<OutboxRow>> {
        let sql = "SELECT id, position, collapse, body, queued_ms, sequence, created_ms
                   FROM outbox WHERE link = ?1 ORDER BY position";
        self.connection.all(sql, [link], outbox_row)
    }

    /// What arrived after a position and wasn't handled, oldest first.
    pub(in crate::link) fn arrived(
        &self,
        link: i64,
        after: u64,
        limit: usize,
    ) -> Read<Vec<Arrived>> {
        let sql = "SELECT position, id, collapse, body, ts_ms FROM arrived
                   WHERE link = ?1 AND position > ?2 ORDER BY position LIMIT ?3";
        let read = |(position, id, collapse, body, sealed_at_ms)| {
            Ok(Arrived {
                position,
                id: PayloadId::from_bytes(id),
                content: content(collapse),
                body,
                sealed_at_ms,
            })
        };
        let with = [link, integer(after), integer(limit as u64)];
        self.connection.rows(sql, with, read)
    }

    /// How much arrived and wasn't handled.
    pub(in crate::link) fn arrived_count(&self, link: i64) -> Read<u64> {
        let sql = "SELECT count(*) FROM arrived WHERE link = ?1";
        self.connection.value(sql, [link])
    }

    /// Forgets what was handled. Returns whether it was there.
    pub(in crate::link) fn handled(&self, link: i64, id: &PayloadId) -> Read<bool> {
        self.change(
            "DELETE FROM arrived WHERE link = ?1 AND id = ?2",
            params![link, id.as_bytes()],
        )
    }

    /// What was sent and isn't acknowledged, and what failed, oldest first.
    pub(in crate::link) fn sent(&self, link: i64) -> Read<Vec<SentRow>> {
        let rows = self.outbox(link)?;
        let mut sent = self.connection.all(
            "SELECT id, collapse, body, queued_ms, reason FROM failed WHERE link = ?1
             ORDER BY queued_ms, id",
            [link],
            failed_row,
        )?;
        sent.extend(rows.into_iter().map(|row| SentRow {
            id: row.id,
            content: match row.kind {
                RowKind::Msg => LinkContent::Message,
                RowKind::State { collapse } => LinkContent::State { key: collapse },
            },
            body: row.body,
            queued_at_ms: row.queued_ms,
            progress: match row.stored {
                Some(_) => LinkProgress::OnRelay,
                None => LinkProgress::Waiting,
            },
        }));
        Ok(sent)
    }

    /// Forgets something that failed. Returns whether it was there.
    pub(in crate::link) fn dismiss_failed(&self, link: i64, id: &PayloadId) -> Read<bool> {
        self.change(
            "DELETE FROM failed WHERE link = ?1 AND id = ?2",
            params![link, id.as_bytes()],
        )
    }

    /// Calls the other device something else.
    pub(in crate::link) fn rename(&self, link: i64, peer_name: &str) -> Read<bool> {
        self.change(
            "UPDATE link SET peer_name = ?2 WHERE position = ?1",
            params![link, peer_name],
        )
    }

    pub(in crate::link) fn app_data(&self, link: i64) -> Read<Option<Vec<u8>>> {
        let sql = "SELECT value FROM app_data WHERE link = ?1";
        self.connection.optional(sql, [link])
    }

    /// Replaces or removes the application's value, and leaves no trace of the previous one.
    pub(in crate::link) fn set_app_data(&self, link: i64, value: Option<&[u8]>) -> Read<()> {
        let previous = self.app_data(link)?;
        if previous.as_deref() == value {
            return Ok(());
        }
        match value {
            Some(value) => self.change(
                "INSERT OR REPLACE INTO app_data (link, value) VALUES (?1, ?2)",
                params![link, value],
            )?,
            None => self.change("DELETE FROM app_data WHERE link = ?1", [link])?,
        };
        if previous.is_some() {
            self.connection.erase_traces();
        }
        Ok(())
    }

    /// Forgets what is left of a link.
    pub(in crate::link) fn remove_link(&self, link: i64) -> Read<bool> {
        let is_gone = self.change("DELETE FROM link WHERE position = ?1", [link])?;
        self.connection.erase_traces();
        Ok(is_gone)
    }

    /// The mailboxes that are to be erased, oldest first.
    pub(in crate::link) fn erasing(&self) -> Read<Vec<EraseRecord>> {
        self.connection.all(
            "SELECT relay, mailbox, token, queued_ms, bye_direction, bye_sequence, bye_envelope
             FROM erase ORDER BY position",
            [],
            erase_record,
        )
    }

    /// A mailbox needs no erasing any more.
    pub(in crate::link) fn remove_erase(&self, mailbox: &MailboxId) -> Read<bool> {
        self.change("DELETE FROM erase WHERE mailbox = ?1", [mailbox.as_bytes()])
    }

    /// A mailbox is to be erased since then, by the clock of now.
    pub(in crate::link) fn rebase_erase(&self, mailbox: &MailboxId, queued_ms: u64) -> Read<bool> {
        let sql = "UPDATE erase SET queued_ms = ?2 WHERE mailbox = ?1";
        self.change(sql, params![mailbox.as_bytes(), integer(queued_ms)])
    }

    /// Runs a statement and returns whether it changed a row.
    fn change(&self, sql: &str, with: impl rusqlite::Params) -> Read<bool> {
        Ok(self.connection.run(sql, with)? > 0)
    }
}

fn link_record(row: &Row<'_>) -> Read<LinkRecord> {
    let name: String = row.get(1).map_err(fault)?;
    let role: u8 = row.get(2).map_err(fault)?;
    let key: Option<[u8; 32]> = row.get(6).map_err(fault)?;
    let id: Option<[u8; 16]> = row.get(7).map_err(fault)?;
    Ok(LinkRecord {
        position: row.get(0).map_err(fault)?,
        name: LinkName::parse(&name).ok_or(StorageFault::Damaged)?,
        role: if role == ROLE_A { Role::A } else { Role::B },
        relay: row.get(3).map_err(fault)?,
        peer_name: row.get(4).map_err(fault)?,
        made_at_ms: row.get(5).map_err(fault)?,
        row: LinkRow {
            last_received: row.get(8).map_err(fault)?,
            received_in: row.get(9).map_err(fault)?,
            floor: row.get(10).map_err(fault)?,
            is_established: row.get(11).map_err(fault)?,
            unconfirmed_since_ms: row.get(12).map_err(fault)?,
            lost_since_ms: row.get(13).map_err(fault)?,
            last_contact_ms: row.get(14).map_err(fault)?,
            passed_over: row.get(15).map_err(fault)?,
            passed_over_ms: row.get(16).map_err(fault)?,
        },
        secret: key
            .zip(id)
            .map(|(key, id)| (LinkKey::from_bytes(key), LinkId::from_bytes(id))),
    })
}

fn outbox_row(row: &Row<'_>) -> Read<OutboxRow> {
    let sequence: Option<u64> = row.get(5).map_err(fault)?;
    let created = row.get(6).map_err(fault)?;
    let collapse: Option<String> = row.get(2).map_err(fault)?;
    Ok(OutboxRow {
        id: PayloadId::from_bytes(row.get(0).map_err(fault)?),
        position: row.get(1).map_err(fault)?,
        kind: collapse.map_or(RowKind::Msg, |collapse| RowKind::State { collapse }),
        body: row.get(3).map_err(fault)?,
        queued_ms: row.get(4).map_err(fault)?,
        stored: sequence.zip(created).map(|(sequence, created_ms)| Stored {
            sequence,
            created_ms,
        }),
    })
}

fn failed_row(row: &Row<'_>) -> Read<SentRow> {
    let reason: String = row.get(4).map_err(fault)?;
    let reason = match reason.as_str() {
        "tooLarge" => RowFailure::TooLarge,
        "malformed" => RowFailure::Malformed,
        "expired" => RowFailure::Expired,
        _ => return Err(StorageFault::Damaged),
    };
    Ok(SentRow {
        id: PayloadId::from_bytes(row.get(0).map_err(fault)?),
        content: content(row.get(1).map_err(fault)?),
        body: row.get(2).map_err(fault)?,
        queued_at_ms: row.get(3).map_err(fault)?,
        progress: LinkProgress::Failed(reason),
    })
}

fn erase_record(row: &Row<'_>) -> Read<EraseRecord> {
    let direction: Option<String> = row.get(4).map_err(fault)?;
    let bye = match direction {
        Some(direction) => Some(Farewell {
            direction: Direction::parse(&direction).ok_or(StorageFault::Damaged)?,
            sequence: row.get(5).map_err(fault)?,
            envelope: row.get(6).map_err(fault)?,
        }),
        None => None,
    };
    Ok(EraseRecord {
        relay: row.get(0).map_err(fault)?,
        row: EraseRow {
            mailbox: MailboxId::from_bytes(row.get(1).map_err(fault)?),
            token: LinkToken::from_bytes(row.get(2).map_err(fault)?),
            queued_ms: row.get(3).map_err(fault)?,
            bye,
        },
    })
}

fn content(collapse: Option<String>) -> LinkContent {
    collapse.map_or(LinkContent::Message, |key| LinkContent::State { key })
}
