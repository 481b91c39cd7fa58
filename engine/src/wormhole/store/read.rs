//! The store's queries, and the few writes that don't come from a state machine.

use rusqlite::{Row, params};
use sealpost_protocol::wormhole::frame::WormholeMailbox;
use sealpost_protocol::wormhole::{
    Application, Nameplate, PakeSecret, Phase, Side, WormholeCode, WormholeKey,
};
use zeroize::Zeroizing;

use super::{Of, WormholeStore};
use crate::core::error::StorageFault;
use crate::core::wormhole::{WormholeEnd, WormholeMessage, WormholeRow, WormholeSnapshot};
use crate::db::{Queries as _, fault, integer};
use crate::wormhole::info::WormholeArrived;
use crate::wormhole::name::WormholeName;

/// A wormhole as it is stored, without its tables.
pub(in crate::wormhole) struct WormholeRecord {
    pub(in crate::wormhole) of: Of,
    pub(in crate::wormhole) peer_name: String,
    pub(in crate::wormhole) ended: Option<WormholeEnd>,
    pub(in crate::wormhole) untaken: u64,
    pub(in crate::wormhole) missed: u64,
}

/// What one of its machines is built from.
pub(in crate::wormhole) struct MailboxRecord {
    pub(in crate::wormhole) is_lasting: bool,
    pub(in crate::wormhole) deadline_ms: Option<u64>,
    pub(in crate::wormhole) snapshot: WormholeSnapshot,
}

/// How much there is of something.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::wormhole) struct Amount {
    pub(in crate::wormhole) rows: u64,
    pub(in crate::wormhole) bytes: u64,
}

type Read<T> = Result<T, StorageFault>;

impl WormholeStore {
    /// Every wormhole, oldest first.
    pub(in crate::wormhole) fn wormholes(&self) -> Read<Vec<WormholeRecord>> {
        self.connection.all(
            "SELECT position, name, relay, own_name, made_at_ms, peer_name, ended, untaken, missed
             FROM wormhole ORDER BY position",
            [],
            wormhole_record,
        )
    }

    /// The machines of a wormhole: of its code, of itself, or of both.
    pub(in crate::wormhole) fn mailboxes(&self, wormhole: i64) -> Read<Vec<MailboxRecord>> {
        let rows = self.connection.all(
            "SELECT position, is_lasting, deadline_ms, app, side, pake, nameplate, code, mailbox,
                 key, is_confirmed, is_released, next_seqnum, next_number, echoed, peer, done,
                 expected, heard_ms, ending_since_ms, end, sent_below
             FROM mailbox WHERE wormhole = ?1 ORDER BY is_lasting",
            [wormhole],
            mailbox_row,
        )?;
        let mut records = Vec::new();
        for (position, is_lasting, deadline_ms, row) in rows {
            let outbox = self.connection.all(
                "SELECT seqnum, phase, body FROM outbox WHERE mailbox = ?1 ORDER BY seqnum",
                [position],
                message,
            )?;
            records.push(MailboxRecord {
                is_lasting,
                deadline_ms,
                snapshot: WormholeSnapshot { row, outbox },
            });
        }
        Ok(records)
    }

    /// What arrived behind a number and wasn't handled, oldest first. Behind the message that
    /// reaches `bytes_max`, nothing more is read.
    pub(in crate::wormhole) fn arrived(
        &self,
        wormhole: i64,
        after: Option<u64>,
        limit: usize,
        bytes_max: usize,
    ) -> Read<Vec<WormholeArrived>> {
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let sql = "SELECT number, body, arrived_ms FROM arrived
             WHERE wormhole = ?1 AND number > ?2 ORDER BY number LIMIT ?3";
        let with = params![wormhole, after.map_or(-1, integer), limit];
        let size = |message: &WormholeArrived| message.body.len();
        self.connection
            .within(sql, with, bytes_max, size, arrived_message)
    }

    /// How much arrived and wasn't handled.
    pub(in crate::wormhole) fn arrived_amount(&self, wormhole: i64) -> Read<Amount> {
        let sql = "SELECT count(*), coalesce(sum(length(body)), 0) FROM arrived
             WHERE wormhole = ?1";
        let (rows, bytes) = self.connection.tuple(sql, [wormhole])?;
        Ok(Amount { rows, bytes })
    }

    /// Forgets what was handled, up to a number. Returns how much that was.
    pub(in crate::wormhole) fn handled(&self, wormhole: i64, through: u64) -> Read<usize> {
        self.connection.run(
            "DELETE FROM arrived WHERE wormhole = ?1 AND number <= ?2",
            params![wormhole, integer(through)],
        )
    }

    /// So many are still to be said to be lost.
    pub(in crate::wormhole) fn set_missed(&self, wormhole: i64, missed: u64) -> Read<usize> {
        self.connection.run(
            "UPDATE wormhole SET missed = ?2 WHERE position = ?1",
            params![wormhole, integer(missed)],
        )
    }

    /// The relay of a wormhole is reached under another address.
    pub(in crate::wormhole) fn move_to(&self, wormhole: i64, relay: &str) -> Read<usize> {
        self.connection.run(
            "UPDATE wormhole SET relay = ?2 WHERE position = ?1",
            params![wormhole, relay],
        )
    }

    /// Forgets a wormhole, with everything.
    pub(in crate::wormhole) fn remove(&self, wormhole: i64) -> Read<usize> {
        let sql = "DELETE FROM wormhole WHERE position = ?1";
        let removed = self.connection.run(sql, [wormhole])?;
        self.connection.erase_traces();
        Ok(removed)
    }
}

fn wormhole_record(row: &Row<'_>) -> Read<WormholeRecord> {
    let name: String = row.get(1).map_err(fault)?;
    let ended: Option<String> = row.get(6).map_err(fault)?;
    Ok(WormholeRecord {
        of: Of {
            position: Some(row.get(0).map_err(fault)?),
            name: WormholeName::parse(&name).ok_or(StorageFault::Damaged)?,
            relay: row.get(2).map_err(fault)?,
            own_name: row.get(3).map_err(fault)?,
            made_at_ms: row.get(4).map_err(fault)?,
        },
        peer_name: row.get(5).map_err(fault)?,
        ended: parsed(ended, WormholeEnd::parse)?,
        untaken: row.get(7).map_err(fault)?,
        missed: row.get(8).map_err(fault)?,
    })
}

fn mailbox_row(row: &Row<'_>) -> Read<(i64, bool, Option<u64>, WormholeRow)> {
    let text = |column: usize| row.get::<_, Option<String>>(column).map_err(fault);
    let time = |column: usize| row.get::<_, Option<u64>>(column).map_err(fault);
    let is_so = |column: usize| row.get::<_, bool>(column).map_err(fault);
    let key: Option<[u8; 32]> = row.get(9).map_err(fault)?;
    let is_lasting = is_so(1)?;
    let read = WormholeRow {
        is_lasting,
        app: parsed(text(3)?, Application::parse)?.ok_or(StorageFault::Damaged)?,
        side: parsed(text(4)?, Side::parse)?.ok_or(StorageFault::Damaged)?,
        pake: PakeSecret::from_bytes(row.get(5).map_err(fault)?),
        nameplate: parsed(text(6)?, Nameplate::parse)?,
        code: parsed(text(7)?, |text| WormholeCode::parse(text).ok())?,
        mailbox: parsed(text(8)?, WormholeMailbox::parse)?,
        key: key.map(WormholeKey::from_bytes),
        is_confirmed: is_so(10)?,
        is_released: is_so(11)?,
        next_seqnum: time(12)?.ok_or(StorageFault::Damaged)?,
        sent_below: time(21)?.ok_or(StorageFault::Damaged)?,
        next_number: time(13)?.ok_or(StorageFault::Damaged)?,
        echoed: time(14)?,
        peer: parsed(text(15)?, Side::parse)?,
        done: time(16)?,
        expected: Phase::parse(&text(17)?.ok_or(StorageFault::Damaged)?),
        heard_ms: time(18)?,
        ending_since_ms: time(19)?,
        end: parsed(text(20)?, WormholeEnd::parse)?,
    };
    let position = row.get(0).map_err(fault)?;
    Ok((position, is_lasting, time(2)?, read))
}

fn arrived_message(row: &Row<'_>) -> Read<WormholeArrived> {
    Ok(WormholeArrived {
        number: row.get(0).map_err(fault)?,
        body: Zeroizing::new(row.get(1).map_err(fault)?),
        arrived_at_ms: row.get(2).map_err(fault)?,
    })
}

fn message(row: &Row<'_>) -> Read<WormholeMessage> {
    let phase: String = row.get(1).map_err(fault)?;
    Ok(WormholeMessage {
        seqnum: row.get(0).map_err(fault)?,
        phase: Phase::parse(&phase),
        body: row.get(2).map_err(fault)?,
    })
}

/// What a column holds; something that can't be read is damage.
fn parsed<T>(text: Option<String>, parse: impl Fn(&str) -> Option<T>) -> Read<Option<T>> {
    let Some(text) = text else {
        return Ok(None);
    };
    parse(&text).map(Some).ok_or(StorageFault::Damaged)
}
