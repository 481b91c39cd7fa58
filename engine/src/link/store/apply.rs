//! Writes the changes of one step.

use rusqlite::{Transaction, params};
use sealpost_protocol::link::key::{LinkKeys, Role};
use sealpost_protocol::link::payload::PayloadId;

use super::LinkStore;
use super::read::{ROLE_A, ROLE_B};
use crate::core::error::StorageFault;
use crate::core::link::{
    ArrivedRow, EraseRow, LinkChange, LinkName, LinkRow, NewLink, OutboxRow, RowFailure, RowKind,
    Stored,
};
use crate::db::{Queries as _, begin, fault, integer};

/// The link that changes are about.
#[derive(Clone)]
pub(in crate::link) struct Of {
    /// Its row, once it has one: a pairing has none.
    pub(in crate::link) position: Option<i64>,
    /// What it is called on this device.
    pub(in crate::link) name: LinkName,
    /// The URL of the relay's web port, or `None` for the embedded relay.
    pub(in crate::link) relay: Option<String>,
    /// When its pairing began.
    pub(in crate::link) made_at_ms: u64,
}

/// What is left of a link when it ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::link) enum EndRecord {
    /// What had arrived, until the person has seen that it ended.
    WhatArrived,
    /// Nothing: the person ended it.
    Nothing,
}

impl LinkStore {
    /// Writes `changes` in one transaction, after rows that will never arrive were set aside.
    /// `keys`, if given, replace the link's keys in that transaction.
    pub(in crate::link) fn apply(
        &mut self,
        of: &Of,
        changes: &[LinkChange],
        keys: Option<&LinkKeys>,
        failures: &[(PayloadId, RowFailure)],
        end: EndRecord,
    ) -> Result<(), StorageFault> {
        if changes.is_empty() && keys.is_none() && failures.is_empty() {
            return Ok(());
        }
        let transaction = begin(&mut self.connection)?;
        let mut writing = Writing {
            db: &transaction,
            of,
            position: of.position,
            end,
        };
        for (id, reason) in failures {
            writing.set_aside(id, *reason)?;
        }
        for change in changes {
            writing.write(change)?;
        }
        let had_link_key = keys.map_or(Ok(false), |keys| writing.replace_keys(keys))?;
        transaction.commit().map_err(fault)?;
        if had_link_key || changes.contains(&LinkChange::Forgotten) {
            self.connection.erase_traces();
        } else if keys.is_some() {
            self.connection.truncate_wal();
        }
        Ok(())
    }
}

/// A transaction about one link.
struct Writing<'a> {
    db: &'a Transaction<'a>,
    of: &'a Of,
    position: Option<i64>,
    end: EndRecord,
}

impl Writing<'_> {
    fn write(&mut self, change: &LinkChange) -> Result<(), StorageFault> {
        match change {
            LinkChange::RowSaved(row) => self.save(row),
            LinkChange::OutboxAdded(row) => self.add(row),
            LinkChange::OutboxStored { id, stored } => self.set_stored(id, stored.as_ref()),
            LinkChange::OutboxRebased { id, queued_ms } => {
                let sql = "UPDATE outbox SET queued_ms = ?3 WHERE link = ?1 AND id = ?2";
                let queued_ms = integer(*queued_ms);
                self.db
                    .write(sql, params![self.position, id.as_bytes(), queued_ms])
            }
            LinkChange::OutboxRemoved { id } => self.remove("outbox", id),
            LinkChange::Arrived(row) => self.arrived(row),
            LinkChange::Accepted { id } => {
                let sql = "INSERT OR IGNORE INTO accepted (link, id) VALUES (?1, ?2)";
                self.db.write(sql, params![self.position, id.as_bytes()])
            }
            LinkChange::AcceptedForgotten { id } => self.remove("accepted", id),
            LinkChange::LinkAdded(link) => self.add_link(link),
            LinkChange::Forgotten => self.forget(),
            LinkChange::EraseQueued(row) => self.queue_erase(row),
            LinkChange::EraseRemoved { mailbox } => {
                let sql = "DELETE FROM erase WHERE mailbox = ?1";
                self.db.write(sql, params![mailbox.as_bytes()])
            }
        }
    }

    fn save(&self, row: &LinkRow) -> Result<(), StorageFault> {
        let sql = "UPDATE link SET last_received = ?2, received_in = ?3, floor = ?4,
                       is_established = ?5, unconfirmed_since_ms = ?6, lost_since_ms = ?7,
                       last_contact_ms = ?8, passed_over = ?9, passed_over_ms = ?10
                   WHERE position = ?1";
        self.db.write(
            sql,
            params![
                self.position,
                row.last_received.map(integer),
                row.received_in.map(integer),
                integer(row.floor),
                row.is_established,
                row.unconfirmed_since_ms.map(integer),
                row.lost_since_ms.map(integer),
                row.last_contact_ms.map(integer),
                integer(row.passed_over),
                row.passed_over_ms.map(integer),
            ],
        )
    }

    /// Returns whether the keys have replaced the link key.
    fn replace_keys(&self, keys: &LinkKeys) -> Result<bool, StorageFault> {
        let sql = "INSERT INTO chains (link, value) VALUES (?1, ?2)
                   ON CONFLICT (link) DO UPDATE SET value = ?2";
        self.db
            .write(sql, params![self.position, keys.chains().as_slice()])?;
        let sql = "UPDATE link SET key = NULL, id = NULL, mailbox = ?2, token = ?3
                   WHERE position = ?1 AND key IS NOT NULL";
        let (mailbox, token) = (keys.mailbox(), keys.token());
        let with = (self.position, mailbox.as_bytes(), token.as_bytes());
        Ok(self.db.run(sql, with)? > 0)
    }

    fn add(&self, row: &OutboxRow) -> Result<(), StorageFault> {
        let sql = "INSERT OR REPLACE INTO outbox
                       (link, id, position, collapse, body, queued_ms, sequence, created_ms)
                   VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
        let (sequence, created) = place(row.stored.as_ref());
        self.db.write(
            sql,
            params![
                self.position,
                row.id.as_bytes(),
                integer(row.position),
                collapse(&row.kind),
                row.body,
                integer(row.queued_ms),
                sequence,
                created,
            ],
        )
    }

    fn set_stored(&self, id: &PayloadId, stored: Option<&Stored>) -> Result<(), StorageFault> {
        let sql = "UPDATE outbox SET sequence = ?3, created_ms = ?4 WHERE link = ?1 AND id = ?2";
        let (sequence, created) = place(stored);
        self.db.write(
            sql,
            params![self.position, id.as_bytes(), sequence, created],
        )
    }

    fn remove(&self, table: &str, id: &PayloadId) -> Result<(), StorageFault> {
        let sql = format!("DELETE FROM {table} WHERE link = ?1 AND id = ?2");
        self.db.write(&sql, params![self.position, id.as_bytes()])
    }

    fn arrived(&self, row: &ArrivedRow) -> Result<(), StorageFault> {
        // A state that wasn't handled is of no use any more once there is a newer one.
        if let RowKind::State { collapse } = &row.kind {
            let sql = "DELETE FROM arrived WHERE link = ?1 AND collapse = ?2";
            self.db.write(sql, params![self.position, collapse])?;
        }
        let sql = "INSERT OR IGNORE INTO arrived (link, id, collapse, body, ts_ms, arrived_ms)
                   VALUES (?1, ?2, ?3, ?4, ?5, ?6)";
        self.db.write(
            sql,
            params![
                self.position,
                row.id.as_bytes(),
                collapse(&row.kind),
                row.body,
                integer(row.ts_ms),
                integer(row.arrived_ms),
            ],
        )
    }

    fn add_link(&mut self, link: &NewLink) -> Result<(), StorageFault> {
        let role = match link.role {
            Role::A => ROLE_A,
            Role::B => ROLE_B,
        };
        let sql = "INSERT INTO link (name, role, relay, peer_name, platform, made_at_ms, key, id)
                   VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
        self.db.write(
            sql,
            params![
                self.of.name.as_str(),
                role,
                self.of.relay,
                link.peer_name,
                link.peer_platform,
                integer(self.of.made_at_ms),
                link.key.as_bytes(),
                link.id.as_bytes(),
            ],
        )?;
        self.position = Some(self.db.last_insert_rowid());
        self.save(&link.row)?;
        link.outbox.iter().try_for_each(|row| self.add(row))
    }

    fn forget(&self) -> Result<(), StorageFault> {
        if self.end == EndRecord::Nothing {
            let sql = "DELETE FROM link WHERE position = ?1";
            return self.db.write(sql, params![self.position]);
        }
        for sql in [
            "UPDATE link SET key = NULL, id = NULL, last_received = NULL, received_in = NULL,
                 floor = 0, passed_over = 0, passed_over_ms = NULL, mailbox = NULL, token = NULL
             WHERE position = ?1",
            "DELETE FROM chains WHERE link = ?1",
            "DELETE FROM outbox WHERE link = ?1",
            "DELETE FROM failed WHERE link = ?1",
            "DELETE FROM accepted WHERE link = ?1",
            "DELETE FROM app_data WHERE link = ?1",
        ] {
            self.db.write(sql, params![self.position])?;
        }
        Ok(())
    }

    fn queue_erase(&self, row: &EraseRow) -> Result<(), StorageFault> {
        let sql = "INSERT OR REPLACE INTO erase (mailbox, token, relay, queued_ms, bye_direction,
                       bye_sequence, bye_envelope)
                   VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)";
        let bye = row.bye.as_ref();
        self.db.write(
            sql,
            params![
                row.mailbox.as_bytes(),
                row.token.as_bytes(),
                self.of.relay,
                integer(row.queued_ms),
                bye.map(|bye| bye.direction.as_str()),
                bye.map(|bye| integer(bye.sequence)),
                bye.map(|bye| &bye.envelope),
            ],
        )
    }

    fn set_aside(&self, id: &PayloadId, reason: RowFailure) -> Result<(), StorageFault> {
        let sql = "INSERT OR REPLACE INTO failed (link, id, collapse, body, queued_ms, reason)
                   SELECT link, id, collapse, body, queued_ms, ?3 FROM outbox
                   WHERE link = ?1 AND id = ?2";
        let reason = reason.code();
        self.db
            .write(sql, params![self.position, id.as_bytes(), reason])
    }
}

fn collapse(kind: &RowKind) -> Option<&str> {
    match kind {
        RowKind::Msg => None,
        RowKind::State { collapse } => Some(collapse),
    }
}

fn place(stored: Option<&Stored>) -> (Option<i64>, Option<i64>) {
    (
        stored.map(|stored| integer(stored.sequence)),
        stored.map(|stored| integer(stored.created_ms)),
    )
}
