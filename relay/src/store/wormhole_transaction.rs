//! The SQL for wormhole nameplates, mailboxes, sides, messages, acknowledgements and usage records.
//! The decisions are made in [`crate::wormhole`], and the caller commits.
//!
//! Invariant: a mailbox's `messages` and `bytes` columns are the count and size of its messages.

use std::collections::{BTreeMap, BTreeSet};

use super::wormhole_table::Counters;
use crate::limits::BLOB_OVERHEAD_BYTES;
use crate::store::sql::{Result, Row, Sql, SqlError, Text, values};
use crate::wormhole::{
    AppId, Body, CommandId, MailboxName, MailboxRow, MailboxSide, Message, Mood, Nameplate,
    NameplateRow, NameplateSide, Phase, Seqnum, Shelf, Side, Usage,
};

/// Bytes of messages that are read at once for a replay. One message may be larger.
const REPLAY_BYTES_MAX: u64 = 256 * 1_024;

/// Messages of a mailbox in order of arrival.
pub(crate) struct Replay {
    pub(crate) messages: Vec<Message>,
    /// The arrival from which to read on.
    pub(crate) next: u64,
    pub(crate) has_more: bool,
}

/// The first of a mailbox's messages whose arrival is in a range.
pub(crate) fn replay(sql: &dyn Sql, mailbox: u64, (from, below): (u64, u64)) -> Result<Replay> {
    // With one more row than can fit, the bytes tell whether any are left.
    let rows = REPLAY_BYTES_MAX / BLOB_OVERHEAD_BYTES + 1;
    let query = "SELECT arrival,
        octet_length(side) + octet_length(phase) + octet_length(body) + octet_length(command)
        FROM wormhole_messages
        WHERE mailbox = ?1 AND arrival >= ?2 AND arrival < ?3 ORDER BY arrival LIMIT ?4";
    let (mut bytes, mut next, mut has_more) = (0, from, false);
    let values = values![mailbox, from, below, rows];
    sql.each(query, values, &mut |row| {
        has_more = bytes >= REPLAY_BYTES_MAX;
        if !has_more {
            next = row.get::<u64>(0)? + 1;
            bytes += row.get::<u64>(1)? + BLOB_OVERHEAD_BYTES;
        }
        Ok(())
    })?;
    let query = format!(
        "SELECT {MESSAGE_COLUMNS} FROM wormhole_messages
         WHERE mailbox = ?1 AND arrival >= ?2 AND arrival < ?3 ORDER BY arrival"
    );
    let messages = match next > from {
        true => sql.all(&query, values![mailbox, from, next], message_of)?,
        false => Vec::new(),
    };
    Ok(Replay {
        messages,
        next,
        has_more,
    })
}

/// The tables, as the transaction sees them.
pub(crate) struct SqlTransaction<'a> {
    pub(crate) sql: &'a dyn Sql,
    pub(crate) counters: &'a mut Counters,
    /// Reserves bytes of the relay's limit; false if there is no room.
    pub(crate) take_room: &'a mut dyn FnMut(u64) -> bool,
    /// Nothing may be added just now.
    pub(crate) is_without_room: bool,
}

impl SqlTransaction<'_> {
    /// Takes what was deleted off the mailbox's stats.
    fn deleted(&mut self, mailbox: u64, sizes: &[u64]) -> Result<()> {
        let bytes = sizes
            .iter()
            .fold(0, |sum: u64, size| sum.saturating_add(*size));
        let messages = sizes.len() as u64;
        if messages > 0 {
            let sql = "UPDATE wormhole_mailboxes
                SET messages = messages - ?2, bytes = bytes - ?3 WHERE id = ?1";
            let values = values![mailbox, messages, bytes];
            self.sql.run(sql, values)?;
        }
        self.counters.remove(messages, bytes);
        Ok(())
    }
}

const MAILBOX: &str = "SELECT id, app, name, for_nameplate, touched_ms, messages, bytes
    FROM wormhole_mailboxes WHERE";

fn mailbox_of(row: Row<'_>) -> Result<MailboxRow> {
    Ok(MailboxRow {
        number: row.get(0)?,
        app: AppId::new(row.text(1)?),
        name: MailboxName::new(row.text(2)?),
        for_nameplate: row.get(3)?,
        touched_ms: row.get(4)?,
        messages: row.get(5)?,
        bytes: row.get(6)?,
    })
}

/// The columns that [`message_of`] reads.
const MESSAGE_COLUMNS: &str = "side, phase, body, command, received_ms, seqnum";

/// Reads a message from the first columns of a row.
fn message_of(row: Row<'_>) -> Result<Message> {
    Ok(Message {
        side: side_of(row, 0)?,
        phase: Phase::new(row.text(1)?),
        body: Body::new(row.text(2)?),
        id: CommandId::new(row.text(3)?),
        received_ms: row.get(4)?,
        seqnum: row.get::<Option<u64>>(5)?.map(seqnum_of).transpose()?,
    })
}

fn side_of(row: Row<'_>, column: usize) -> Result<Side> {
    row.text(column).map(Side::new)
}

fn seqnum_of(value: u64) -> Result<Seqnum> {
    Seqnum::new(value).ok_or(SqlError::Damaged)
}

/// Reads a nameplate from the first column of a row.
fn nameplate_of(row: Row<'_>) -> Result<Nameplate> {
    Nameplate::parse(&row.text(0)?).ok_or(SqlError::Damaged)
}

fn side_and_seqnum(row: Row<'_>) -> Result<(Side, Seqnum)> {
    Ok((side_of(row, 0)?, seqnum_of(row.get(1)?)?))
}

impl Shelf for SqlTransaction<'_> {
    type Error = SqlError;

    fn nameplate(&mut self, app: &AppId, nameplate: &Nameplate) -> Result<Option<NameplateRow>> {
        let sql = "SELECT id, mailbox FROM wormhole_nameplates
            WHERE app = ?1 AND digits = ?2 AND name = ?3";
        let values = values![app.as_str(), nameplate.digits(), nameplate.as_str()];
        self.sql.optional(sql, values, |row| {
            Ok(NameplateRow {
                number: row.get(0)?,
                mailbox: row.get(1)?,
            })
        })
    }

    fn nameplates(&mut self, app: &AppId) -> Result<Vec<Nameplate>> {
        let sql = "SELECT name FROM wormhole_nameplates WHERE app = ?1 ORDER BY name";
        self.sql.all(sql, values![app.as_str()], nameplate_of)
    }

    fn nameplates_of_length(&mut self, app: &AppId, digits: usize) -> Result<BTreeSet<Nameplate>> {
        let sql = "SELECT name FROM wormhole_nameplates WHERE app = ?1 AND digits = ?2";
        self.sql
            .all(sql, values![app.as_str(), digits], nameplate_of)
    }

    fn add_nameplate(&mut self, app: &AppId, nameplate: &Nameplate, mailbox: u64) -> Result<u64> {
        let number = self.counters.take_number();
        let sql = "INSERT INTO wormhole_nameplates (id, app, digits, name, mailbox)
            VALUES (?1, ?2, ?3, ?4, ?5)";
        self.sql.run(
            sql,
            values![
                number,
                app.as_str(),
                nameplate.digits(),
                nameplate.as_str(),
                mailbox
            ],
        )?;
        Ok(number)
    }

    fn nameplate_sides(&mut self, nameplate: u64) -> Result<Vec<NameplateSide>> {
        let sql = "SELECT side, claimed_ms, is_claimed FROM wormhole_nameplate_sides
            WHERE nameplate = ?1";
        self.sql.all(sql, values![nameplate], |row| {
            Ok(NameplateSide {
                side: side_of(row, 0)?,
                claimed_ms: row.get(1)?,
                is_claimed: row.get(2)?,
            })
        })
    }

    fn put_nameplate_side(&mut self, nameplate: u64, side: &NameplateSide) -> Result<()> {
        let sql = "INSERT INTO wormhole_nameplate_sides (nameplate, side, claimed_ms, is_claimed)
            VALUES (?1, ?2, ?3, ?4)
            ON CONFLICT (nameplate, side)
            DO UPDATE SET is_claimed = excluded.is_claimed";
        let values = values![
            nameplate,
            side.side.as_str(),
            side.claimed_ms,
            side.is_claimed
        ];
        self.sql.run(sql, values).map(drop)
    }

    fn remove_nameplate(&mut self, nameplate: u64) -> Result<()> {
        for sql in [
            "DELETE FROM wormhole_nameplate_sides WHERE nameplate = ?1",
            "DELETE FROM wormhole_nameplates WHERE id = ?1",
        ] {
            self.sql.run(sql, values![nameplate])?;
        }
        Ok(())
    }

    fn nameplates_of(&mut self, mailbox: u64) -> Result<Vec<u64>> {
        let sql = "SELECT id FROM wormhole_nameplates WHERE mailbox = ?1";
        self.sql.all(sql, values![mailbox], |row| row.get::<u64>(0))
    }

    fn mailbox_count(&mut self) -> Result<u64> {
        Ok(self.counters.stats.mailboxes)
    }

    fn mailbox(&mut self, app: &AppId, name: &MailboxName) -> Result<Option<MailboxRow>> {
        let sql = format!("{MAILBOX} app = ?1 AND name = ?2");
        self.sql
            .optional(&sql, values![app.as_str(), name.as_str()], mailbox_of)
    }

    fn mailbox_at(&mut self, mailbox: u64) -> Result<Option<MailboxRow>> {
        let sql = format!("{MAILBOX} id = ?1");
        self.sql.optional(&sql, values![mailbox], mailbox_of)
    }

    fn add_mailbox(
        &mut self,
        app: &AppId,
        name: &MailboxName,
        for_nameplate: bool,
        touched_ms: u64,
    ) -> Result<MailboxRow> {
        let number = self.counters.take_number();
        let sql = "INSERT INTO wormhole_mailboxes
            (id, app, name, for_nameplate, touched_ms, messages, bytes)
            VALUES (?1, ?2, ?3, ?4, ?5, 0, 0)";
        self.sql.run(
            sql,
            values![
                number,
                app.as_str(),
                name.as_str(),
                for_nameplate,
                touched_ms
            ],
        )?;
        self.counters.add_mailbox();
        Ok(MailboxRow {
            number,
            app: app.clone(),
            name: name.clone(),
            for_nameplate,
            touched_ms,
            messages: 0,
            bytes: 0,
        })
    }

    fn touch(&mut self, mailbox: u64, at_ms: u64) -> Result<()> {
        let sql = "UPDATE wormhole_mailboxes SET touched_ms = ?2 WHERE id = ?1";
        self.sql.run(sql, values![mailbox, at_ms]).map(drop)
    }

    fn untouched_since(&mut self, until_ms: u64, count: usize) -> Result<Vec<u64>> {
        let sql = "SELECT id FROM wormhole_mailboxes WHERE touched_ms <= ?1 LIMIT ?2";
        self.sql
            .all(sql, values![until_ms, count], |row| row.get::<u64>(0))
    }

    fn remove_mailbox(&mut self, mailbox: u64) -> Result<()> {
        let Some(row) = self.mailbox_at(mailbox)? else {
            return Ok(());
        };
        for sql in [
            "DELETE FROM wormhole_messages WHERE mailbox = ?1",
            "DELETE FROM mailbox_message_acks WHERE mailbox = ?1",
            "DELETE FROM wormhole_sides WHERE mailbox = ?1",
            "DELETE FROM wormhole_mailboxes WHERE id = ?1",
        ] {
            self.sql.run(sql, values![mailbox])?;
        }
        self.counters.remove(row.messages, row.bytes);
        self.counters.remove_mailbox();
        Ok(())
    }

    fn sides(&mut self, mailbox: u64) -> Result<Vec<MailboxSide>> {
        let sql = "SELECT side, opened_ms, is_open, mood FROM wormhole_sides WHERE mailbox = ?1";
        self.sql.all(sql, values![mailbox], |row| {
            Ok(MailboxSide {
                side: side_of(row, 0)?,
                opened_ms: row.get(1)?,
                is_open: row.get(2)?,
                mood: row.get::<Option<Text>>(3)?.map(|mood| Mood::new(mood.0)),
            })
        })
    }

    fn put_side(&mut self, mailbox: u64, side: &MailboxSide) -> Result<()> {
        let sql = "INSERT INTO wormhole_sides (mailbox, side, opened_ms, is_open, mood)
            VALUES (?1, ?2, ?3, ?4, ?5)
            ON CONFLICT (mailbox, side)
            DO UPDATE SET is_open = excluded.is_open, mood = excluded.mood";
        let values = values![
            mailbox,
            side.side.as_str(),
            side.opened_ms,
            side.is_open,
            side.mood.as_ref().map(Mood::as_str)
        ];
        self.sql.run(sql, values).map(drop)
    }

    fn take_room(&mut self, bytes: u64) -> bool {
        !self.is_without_room && (self.take_room)(bytes)
    }

    fn add_message(&mut self, mailbox: u64, message: &Message) -> Result<()> {
        let arrival = self.counters.take_arrival();
        let sql = "INSERT INTO wormhole_messages
            (arrival, mailbox, side, phase, body, command, received_ms, seqnum)
            VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
        self.sql.run(
            sql,
            values![
                arrival,
                mailbox,
                message.side.as_str(),
                message.phase.as_str(),
                message.body.as_str(),
                message.id.as_str(),
                message.received_ms,
                message.seqnum.map(Seqnum::as_u64)
            ],
        )?;
        let sql = "UPDATE wormhole_mailboxes
            SET messages = messages + 1, bytes = bytes + ?2 WHERE id = ?1";
        self.sql.run(sql, values![mailbox, message.bytes()])?;
        self.counters.add_message(message.bytes());
        Ok(())
    }

    fn next_arrival(&self) -> u64 {
        self.counters.next_arrival
    }

    fn numbered(&mut self, mailbox: u64, side: &Side, seqnum: Seqnum) -> Result<Option<Message>> {
        let sql = format!(
            "SELECT {MESSAGE_COLUMNS} FROM wormhole_messages
             WHERE mailbox = ?1 AND side = ?2 AND seqnum = ?3"
        );
        let values = values![mailbox, side.as_str(), seqnum.as_u64()];
        self.sql.optional(&sql, values, message_of)
    }

    fn highest(&mut self, mailbox: u64) -> Result<BTreeMap<Side, Seqnum>> {
        let sql = "SELECT side, max(seqnum) FROM wormhole_messages
            WHERE mailbox = ?1 AND seqnum IS NOT NULL GROUP BY side";
        self.sql.all(sql, values![mailbox], side_and_seqnum)
    }

    fn remove_phase(&mut self, mailbox: u64, side: &Side, phase: &Phase) -> Result<()> {
        let sql = format!(
            "DELETE FROM wormhole_messages WHERE mailbox = ?1 AND side = ?2 AND phase = ?3
             RETURNING {MESSAGE_COLUMNS}"
        );
        let values = values![mailbox, side.as_str(), phase.as_str()];
        let sizes: Vec<_> = self
            .sql
            .all(&sql, values, |row| Ok(message_of(row)?.bytes()))?;
        self.deleted(mailbox, &sizes)
    }

    fn remove_through(&mut self, mailbox: u64, side: &Side, seqnum: Seqnum) -> Result<()> {
        let sql = format!(
            "DELETE FROM wormhole_messages
             WHERE mailbox = ?1 AND side = ?2 AND seqnum IS NOT NULL AND seqnum <= ?3
             RETURNING {MESSAGE_COLUMNS}"
        );
        let values = values![mailbox, side.as_str(), seqnum.as_u64()];
        let sizes: Vec<_> = self
            .sql
            .all(&sql, values, |row| Ok(message_of(row)?.bytes()))?;
        self.deleted(mailbox, &sizes)
    }

    fn acks(&mut self, mailbox: u64) -> Result<BTreeMap<Side, Seqnum>> {
        let sql = "SELECT side, seqnum FROM mailbox_message_acks WHERE mailbox = ?1";
        self.sql.all(sql, values![mailbox], side_and_seqnum)
    }

    fn ack(&mut self, mailbox: u64, author: &Side) -> Result<Option<Seqnum>> {
        let sql = "SELECT seqnum FROM mailbox_message_acks WHERE mailbox = ?1 AND side = ?2";
        let values = values![mailbox, author.as_str()];
        self.sql.optional(sql, values, |row| seqnum_of(row.get(0)?))
    }

    fn put_ack(&mut self, mailbox: u64, author: &Side, seqnum: Seqnum) -> Result<()> {
        let sql = "INSERT INTO mailbox_message_acks (mailbox, side, seqnum) VALUES (?1, ?2, ?3)
            ON CONFLICT (mailbox, side)
            DO UPDATE SET seqnum = excluded.seqnum";
        let values = values![mailbox, author.as_str(), seqnum.as_u64()];
        self.sql.run(sql, values).map(drop)
    }

    fn record(&mut self, usage: &Usage) -> Result<()> {
        match usage {
            // The others come with something that goes.
            Usage::Bind { .. } if self.is_without_room => return Ok(()),
            Usage::Nameplate(app, times, result) => {
                let sql = "INSERT INTO wormhole_usage_nameplates
                    (app, started_ms, waiting_ms, total_ms, result) VALUES (?1, ?2, ?3, ?4, ?5)";
                let (started, waiting, total) =
                    (times.started_ms, times.waiting_ms, times.total_ms);
                let values = values![app.as_str(), started, waiting, total, result.as_str()];
                self.sql.run(sql, values)
            }
            Usage::Mailbox {
                app,
                for_nameplate,
                times,
                result,
            } => {
                let sql = "INSERT INTO wormhole_usage_mailboxes
                    (app, for_nameplate, started_ms, waiting_ms, total_ms, result)
                    VALUES (?1, ?2, ?3, ?4, ?5, ?6)";
                let (started, waiting, total) =
                    (times.started_ms, times.waiting_ms, times.total_ms);
                let result = result.as_str();
                let values = values![app.as_str(), for_nameplate, started, waiting, total, result];
                self.sql.run(sql, values)
            }
            Usage::Bind {
                app,
                side,
                at_ms,
                client,
            } => {
                let sql = "INSERT INTO wormhole_usage_clients
                    (app, side, at_ms, implementation, version) VALUES (?1, ?2, ?3, ?4, ?5)";
                let (implementation, version) = (&client.implementation, &client.version);
                let (app, side) = (app.as_str(), side.as_str());
                self.sql
                    .run(sql, values![app, side, at_ms, implementation, version])
            }
            Usage::Current {
                started_ms,
                at_ms,
                blur_ms,
                openings,
            } => {
                let sql = "INSERT INTO wormhole_usage_current
                    (id, started_ms, at_ms, blur_ms, openings) VALUES (1, ?1, ?2, ?3, ?4)
                    ON CONFLICT (id)
                    DO UPDATE SET started_ms = excluded.started_ms,
                        at_ms = excluded.at_ms, blur_ms = excluded.blur_ms,
                        openings = excluded.openings";
                self.sql
                    .run(sql, values![started_ms, at_ms, blur_ms, openings])
            }
        }
        .map(drop)
    }
}
