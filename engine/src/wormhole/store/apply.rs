//! Writes the changes of one step.

use rusqlite::{Transaction, params};

use super::WormholeStore;
use crate::core::error::StorageFault;
use crate::core::wormhole::{WormholeChange, WormholeEnd, WormholeRow};
use crate::db::{Queries as _, begin, fault, integer};
use crate::wormhole::name::WormholeName;

/// The wormhole that changes are about.
#[derive(Clone)]
pub(in crate::wormhole) struct Of {
    /// Its row, once it has one.
    pub(in crate::wormhole) position: Option<i64>,
    /// What it is called on this device.
    pub(in crate::wormhole) name: WormholeName,
    /// The URL of the relay's web port.
    pub(in crate::wormhole) relay: String,
    /// What this side is called in it.
    pub(in crate::wormhole) own_name: String,
    /// When it was begun.
    pub(in crate::wormhole) made_at_ms: u64,
}

/// The changes of one of its machines.
pub(in crate::wormhole) struct Batch {
    /// Whether it is the machine of the wormhole itself, and not that of its code.
    pub(in crate::wormhole) is_lasting: bool,
    /// When a code is given up.
    pub(in crate::wormhole) deadline_ms: Option<u64>,
    /// What it decided.
    pub(in crate::wormhole) changes: Vec<WormholeChange>,
}

impl WormholeStore {
    /// Writes the changes of both machines of a wormhole, and how it ended if it did, in one
    /// transaction. Returns the position of the wormhole.
    pub(in crate::wormhole) fn apply(
        &mut self,
        of: &Of,
        batches: &[Batch],
        ended: Option<WormholeEnd>,
        now_ms: u64,
    ) -> Result<Option<i64>, StorageFault> {
        if ended.is_none() && batches.iter().all(|batch| batch.changes.is_empty()) {
            return Ok(of.position);
        }
        let transaction = begin(&mut self.connection)?;
        let position = write_all(&transaction, of, batches, ended, now_ms)?;
        transaction.commit().map_err(fault)?;
        let mut changes = batches.iter().flat_map(|batch| &batch.changes);
        if changes.any(|change| *change == WormholeChange::Removed) {
            self.connection.erase_traces();
        }
        Ok(Some(position))
    }
}

fn write_all(
    transaction: &Transaction<'_>,
    of: &Of,
    batches: &[Batch],
    ended: Option<WormholeEnd>,
    now_ms: u64,
) -> Result<i64, StorageFault> {
    let wormhole = match of.position {
        Some(position) => position,
        None => add(transaction, of)?,
    };
    for batch in batches {
        let writing = Writing {
            db: transaction,
            wormhole,
            batch,
            now_ms,
        };
        writing.write_all()?;
    }
    if let Some(end) = ended {
        let sql = "UPDATE wormhole SET ended = ?2 WHERE position = ?1";
        transaction.run(sql, params![wormhole, end.code()])?;
    }
    Ok(wormhole)
}

fn add(transaction: &Transaction<'_>, of: &Of) -> Result<i64, StorageFault> {
    let sql = "INSERT INTO wormhole (name, relay, own_name, made_at_ms) VALUES (?1, ?2, ?3, ?4)";
    transaction.run(
        sql,
        params![
            of.name.as_str(),
            of.relay,
            of.own_name,
            integer(of.made_at_ms),
        ],
    )?;
    Ok(transaction.last_insert_rowid())
}

/// A transaction about one machine.
struct Writing<'a> {
    db: &'a Transaction<'a>,
    wormhole: i64,
    batch: &'a Batch,
    now_ms: u64,
}

impl Writing<'_> {
    /// The row of the machine comes first: the messages refer to it.
    fn write_all(&self) -> Result<(), StorageFault> {
        let (rows, others): (Vec<_>, Vec<_>) = self
            .batch
            .changes
            .iter()
            .partition(|change| matches!(change, WormholeChange::Saved(_)));
        let changes = rows.into_iter().chain(others);
        changes
            .into_iter()
            .try_for_each(|change| self.write(change))
    }

    fn write(&self, change: &WormholeChange) -> Result<(), StorageFault> {
        match change {
            WormholeChange::Saved(row) => self.save(row),
            WormholeChange::Queued(message) => self.db.write(
                "INSERT INTO outbox (mailbox, seqnum, phase, body)
                     SELECT position, ?3, ?4, ?5 FROM mailbox
                     WHERE wormhole = ?1 AND is_lasting = ?2",
                params![
                    self.wormhole,
                    self.batch.is_lasting,
                    integer(message.seqnum),
                    message.phase.to_text(),
                    message.body,
                ],
            ),
            WormholeChange::Echoed { seqnum } => self.delete("=", *seqnum),
            WormholeChange::Retired { through } => self.delete("<=", *through),
            WormholeChange::Untaken { count } => self.db.write(
                "UPDATE wormhole SET untaken = untaken + ?2 WHERE position = ?1",
                params![self.wormhole, integer(*count)],
            ),
            WormholeChange::Missed { count } => self.db.write(
                "UPDATE wormhole SET missed = missed + ?2 WHERE position = ?1",
                params![self.wormhole, integer(*count)],
            ),
            WormholeChange::PeerNamed(name) => self.db.write(
                "UPDATE wormhole SET peer_name = ?2 WHERE position = ?1",
                params![self.wormhole, name],
            ),
            WormholeChange::Arrived { number, plaintext } => self.db.write(
                "INSERT INTO arrived (wormhole, number, body, arrived_ms)
                     VALUES (?1, ?2, ?3, ?4)",
                params![
                    self.wormhole,
                    integer(*number),
                    plaintext.as_slice(),
                    integer(self.now_ms),
                ],
            ),
            WormholeChange::Removed => self.db.write(
                "DELETE FROM mailbox WHERE wormhole = ?1 AND is_lasting = ?2",
                params![self.wormhole, self.batch.is_lasting],
            ),
        }
    }

    fn delete(&self, which: &str, seqnum: u64) -> Result<(), StorageFault> {
        let sql = format!(
            "DELETE FROM outbox WHERE seqnum {which} ?3 AND mailbox =
                 (SELECT position FROM mailbox WHERE wormhole = ?1 AND is_lasting = ?2)"
        );
        let with = params![self.wormhole, self.batch.is_lasting, integer(seqnum)];
        self.db.write(&sql, with)
    }

    fn save(&self, row: &WormholeRow) -> Result<(), StorageFault> {
        self.db.write(
            "INSERT INTO mailbox (wormhole, is_lasting, deadline_ms, app, side, pake, nameplate,
                 code, mailbox, key, is_confirmed, is_released, next_seqnum, next_number, echoed,
                 peer, done, expected, heard_ms, ending_since_ms, end, sent_below)
             VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17,
                 ?18, ?19, ?20, ?21, ?22)
             ON CONFLICT (wormhole, is_lasting) DO UPDATE SET
                 nameplate = ?7, code = ?8, mailbox = ?9, key = ?10, is_confirmed = ?11,
                 is_released = ?12, next_seqnum = ?13, next_number = ?14, echoed = ?15,
                 peer = ?16, done = ?17, expected = ?18, heard_ms = ?19, ending_since_ms = ?20,
                 end = ?21, sent_below = ?22",
            params![
                self.wormhole,
                self.batch.is_lasting,
                self.batch.deadline_ms.map(integer),
                row.app.id(),
                row.side.as_str(),
                row.pake.as_bytes(),
                row.nameplate.as_ref().map(|nameplate| nameplate.as_str()),
                row.code.as_ref().map(|code| code.to_text().to_string()),
                row.mailbox.as_ref().map(|mailbox| mailbox.as_str()),
                row.key.as_ref().map(|key| key.as_bytes()),
                row.is_confirmed,
                row.is_released,
                integer(row.next_seqnum),
                integer(row.next_number),
                row.echoed.map(integer),
                row.peer.as_ref().map(|peer| peer.as_str()),
                row.done.map(integer),
                row.expected.to_text(),
                row.heard_ms.map(integer),
                row.ending_since_ms.map(integer),
                row.end.map(WormholeEnd::code),
                integer(row.sent_below),
            ],
        )
    }
}
