//! The SQL of `mailboxes`, `directions` and `envelopes`.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use sealpost_protocol::link::key::{Direction, MailboxId};

use crate::mailbox::{Change, DirectionSlots, EnvelopeDigest, Mailbox, MailboxIndex, TokenDigest};
use crate::store::sql::{Result, Row, Sql, SqlError, values};

/// Writes a change. `envelope` is that of the request.
pub(crate) fn write(sql: &dyn Sql, change: &Change, envelope: &[u8]) -> Result<()> {
    match *change {
        Change::Created {
            mailbox,
            number,
            token,
            at_ms,
        } => {
            let statement =
                "INSERT INTO mailboxes (id, mailbox, token_hash, created_ms, touched_ms)
                VALUES (?1, ?2, ?3, ?4, ?4)";
            let (mailbox, token) = (mailbox.as_bytes(), token.as_bytes());
            sql.run(statement, values![number, mailbox, token, at_ms])?;
        }
        Change::Touched { number, at_ms } => touch(sql, number, at_ms)?,
        Change::Stored {
            number,
            direction,
            sequence,
            digest,
            at_ms,
            ..
        } => {
            touch(sql, number, at_ms)?;
            let side = side(direction);
            let statement = "INSERT INTO directions (mailbox, direction, last, last_hash)
                VALUES (?1, ?2, ?3, ?4) ON CONFLICT (mailbox, direction)
                DO UPDATE SET last = excluded.last, last_hash = excluded.last_hash";
            sql.run(statement, values![number, side, sequence, digest.hash()])?;
            let statement = "INSERT INTO envelopes (mailbox, direction, sequence, hash, envelope)
                VALUES (?1, ?2, ?3, ?4, ?5)";
            sql.run(
                statement,
                values![number, side, sequence, digest.hash(), envelope],
            )?;
        }
        Change::Pruned {
            number,
            direction,
            through,
            ..
        } => {
            let statement = "DELETE FROM envelopes
                WHERE mailbox = ?1 AND direction = ?2 AND sequence <= ?3";
            sql.run(statement, values![number, side(direction), through])?;
        }
        Change::Gone { number, .. } => {
            for statement in [
                "DELETE FROM envelopes WHERE mailbox = ?1",
                "DELETE FROM directions WHERE mailbox = ?1",
                "DELETE FROM mailboxes WHERE id = ?1",
            ] {
                sql.run(statement, values![number])?;
            }
        }
    }
    Ok(())
}

fn touch(sql: &dyn Sql, number: u64, at_ms: u64) -> Result<()> {
    let statement = "UPDATE mailboxes SET touched_ms = ?2 WHERE id = ?1";
    sql.run(statement, values![number, at_ms]).map(drop)
}

/// The envelopes of a direction in a range of sequences, ascending.
pub(crate) fn envelopes(
    sql: &dyn Sql,
    (number, direction): (u64, Direction),
    (first, last): (u64, u64),
) -> Result<Vec<(u64, Bytes)>> {
    let query = "SELECT sequence, envelope FROM envelopes
        WHERE mailbox = ?1 AND direction = ?2 AND sequence BETWEEN ?3 AND ?4 ORDER BY sequence";
    let values = values![number, side(direction), first, last];
    sql.all(query, values, |row| {
        Ok((row.get(0)?, row.get::<Vec<u8>>(1)?.into()))
    })
}

/// How a direction is written.
const fn side(direction: Direction) -> u8 {
    match direction {
        Direction::AToB => 0,
        Direction::BToA => 1,
    }
}

/// The mailboxes that are being read, by their numbers.
type Loaded = BTreeMap<u64, (MailboxId, Mailbox)>;

/// Reads one mailbox, or all of them, without their envelopes.
pub(crate) fn load(sql: &dyn Sql, only: Option<MailboxId>) -> Result<MailboxIndex> {
    let read = |row: Row<'_>| {
        let (number, token) = (row.get(0)?, TokenDigest::from_bytes(row.get(2)?));
        let mailbox = Mailbox::restore(number, token, row.get(3)?, row.get(4)?);
        Ok((number, (MailboxId::from_bytes(row.get(1)?), mailbox)))
    };
    let query = "SELECT id, mailbox, token_hash, created_ms, touched_ms FROM mailboxes";
    let mut loaded: Loaded = match only {
        Some(id) => sql.all(
            &format!("{query} WHERE mailbox = ?1"),
            values![id.as_bytes()],
            read,
        )?,
        None => sql.all(query, &[], read)?,
    };
    let [first, last] = match (only, loaded.keys().next()) {
        (Some(_), None) => return Ok(MailboxIndex::new()),
        (Some(_), Some(number)) => [number.cast_signed(); 2],
        (None, _) => [i64::MIN, i64::MAX],
    };
    let query = "SELECT mailbox, direction, last, last_hash FROM directions
        WHERE mailbox BETWEEN ?1 AND ?2";
    sql.each(query, values![first, last], &mut |row| {
        *slots_of(&mut loaded, row)? = DirectionSlots::restore((row.get(2)?, row.get(3)?));
        Ok(())
    })?;
    let query = "SELECT mailbox, direction, sequence, hash, length(envelope) FROM envelopes
        WHERE mailbox BETWEEN ?1 AND ?2";
    sql.each(query, values![first, last], &mut |row| {
        let digest = EnvelopeDigest::from_parts(row.get(4)?, row.get(3)?);
        let fits = slots_of(&mut loaded, row)?.restore_slot(row.get(2)?, digest);
        fits.then_some(()).ok_or(SqlError::Damaged)
    })?;
    let mut index = MailboxIndex::new();
    for (id, mailbox) in loaded.into_values() {
        index.set(id, Some(Arc::new(mailbox)));
    }
    Ok(index)
}

/// The direction that the first two columns of `row` name.
fn slots_of<'a>(loaded: &'a mut Loaded, row: Row<'_>) -> Result<&'a mut DirectionSlots> {
    let written: u8 = row.get(1)?;
    let direction = Direction::ALL.into_iter().find(|one| side(*one) == written);
    let (_, mailbox) = loaded.get_mut(&row.get(0)?).ok_or(SqlError::Damaged)?;
    Ok(mailbox.direction_mut(direction.ok_or(SqlError::Damaged)?))
}
