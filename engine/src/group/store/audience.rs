//! Tracks the *audience* of each message that this device wrote: the members that may get its
//! edits.
//!
//! The audience starts as the original recipients. When a device passes the message on to a new
//! member, it *vouches* for that member in a history notice. Only notices from this device or from
//! the audience count, so nobody gets a text by claiming to have it. Other notices are stored too,
//! because their sender may join the audience later.

use std::collections::BTreeSet;

use rusqlite::{Connection, params};
use sealpost_protocol::body::{Body, BodyKind};
use sealpost_protocol::conversation::{Action, HistoryNotice};
use sealpost_protocol::key::{MemberId, SigningPublic};

use super::Store;
use super::history::member;
use crate::core::error::StorageFault;
use crate::core::group::conversation::MissedAction;
use crate::core::group::message::AppMessageId;
use crate::core::timing::{RESEND_HISTORY_MAX, RESENDS_AT_ONCE_MAX};
use crate::db::{Queries as _, integer};

/// How many members one device can add to a message's audience. This bounds the work per notice.
const VOUCHED_MEMBERS_MAX: i64 = 128;

/// Records that this device's messages were passed on to a new member, and adds the edits and
/// deletions that the member lacks to the table `missed_action`.
pub(super) fn store_notice(
    connection: &Connection,
    from: &SigningPublic,
    notice: &HistoryNotice,
) -> Result<(), StorageFault> {
    let (me, mut gone) = (notice.author.member_id(), BTreeSet::new());
    let voucher: &[u8] = if *from == notice.author {
        &[]
    } else {
        from.as_bytes()
    };
    for (id, version) in &notice.messages {
        let sql = "SELECT position FROM message WHERE author = ?1 AND app_id = ?2";
        match connection.optional(sql, params![me.as_str(), id])? {
            Some(position) => vouch(connection, position, voucher, &notice.member, *version)?,
            None => _ = gone.insert(*id),
        }
    }
    add_missed_deletions(connection, &notice.member, &gone)
}

/// Records that `voucher` has passed this version of a message on to `member`.
fn vouch(
    connection: &Connection,
    position: i64,
    voucher: &[u8],
    member: &SigningPublic,
    version: u64,
) -> Result<(), StorageFault> {
    let insert = || {
        connection.write(
            "INSERT OR IGNORE INTO passed_to (position, voucher, member) SELECT ?1, ?2, ?3
             WHERE (SELECT count(*) FROM passed_to WHERE position = ?1 AND voucher = ?2) < ?4",
            params![position, voucher, member.as_bytes(), VOUCHED_MEMBERS_MAX],
        )
    };
    let sql = "SELECT counter, body FROM counted WHERE position = ?1 AND body IS NOT NULL";
    let edit: Option<(i64, Vec<u8>)> = connection.optional_tuple(sql, [position])?;
    let Some((counter, edit)) = edit else {
        return insert();
    };
    let mut up_to_date = audience(connection, position)?;
    up_to_date.extend((version >= Body::decode(&edit).attributes.version).then_some(*member));
    insert()?;
    audience(connection, position)?
        .difference(&up_to_date)
        .try_for_each(|member| add_missed(connection, member, counter))
}

/// Schedules the deletions of the `gone` messages for `member`. A deletion reveals no text, so the
/// audience isn't checked.
fn add_missed_deletions(
    connection: &Connection,
    member: &SigningPublic,
    gone: &BTreeSet<AppMessageId>,
) -> Result<(), StorageFault> {
    if gone.is_empty() {
        return Ok(());
    }
    let sql = "SELECT counter, body FROM counted WHERE position IS NULL AND body IS NOT NULL
                   AND counter > (SELECT max(counter) FROM counted) - ?1";
    let limit = integer(RESEND_HISTORY_MAX);
    let deletions = connection.rows(sql, [limit], |(counter, body): (i64, Vec<u8>)| {
        Ok(match Body::decode(&body).kind {
            BodyKind::Action(Action::Delete { id }) if gone.contains(&id) => Some(counter),
            _ => None,
        })
    })?;
    let mut counters = deletions.into_iter().flatten();
    counters.try_for_each(|counter| add_missed(connection, member, counter))
}

fn add_missed(
    connection: &Connection,
    member: &SigningPublic,
    counter: i64,
) -> Result<(), StorageFault> {
    let sql = "INSERT OR IGNORE INTO missed_action (member, counter) VALUES (?1, ?2)";
    connection.write(sql, params![member.as_bytes(), counter])
}

pub(super) fn mark_queued(
    connection: &Connection,
    member: &SigningPublic,
    counter: u64,
) -> Result<(), StorageFault> {
    let sql = "UPDATE missed_action SET is_queued = 1 WHERE member = ?1 AND counter = ?2";
    connection.write(sql, params![member.as_bytes(), integer(counter)])
}

fn audience(
    connection: &Connection,
    position: i64,
) -> Result<BTreeSet<SigningPublic>, StorageFault> {
    let vouched_by = |voucher: &[u8]| {
        let sql = "SELECT member FROM passed_to WHERE position = ?1 AND voucher = ?2";
        connection.rows(sql, params![position, voucher], |(key,)| {
            Ok(SigningPublic::from_bytes(key))
        })
    };
    let sql = "SELECT member FROM delivery WHERE position = ?1 AND failure IS NOT 'undecided'";
    let recipients = connection.rows(sql, [position], |(id,)| member(id))?;
    let (mut found, mut next) = (BTreeSet::new(), vouched_by(&[])?);
    next.extend(recipients.iter().filter_map(MemberId::signing_key));
    while let Some(member) = next.pop() {
        if found.insert(member) {
            next.extend(vouched_by(member.as_bytes())?);
        }
    }
    Ok(found)
}

impl Store {
    /// The audience of the own message at `position`, including former members.
    pub(crate) fn audience(&self, position: u64) -> Result<BTreeSet<SigningPublic>, StorageFault> {
        audience(&self.connection, integer(position))
    }

    /// Whether the text of the own message at `position` may be sent to `member`.
    pub(super) fn may_be_sent(
        &self,
        position: u64,
        member: &MemberId,
    ) -> Result<bool, StorageFault> {
        let audience = self.audience(position)?;
        Ok(member
            .signing_key()
            .is_some_and(|key| audience.contains(&key))
            && self.is_unexpired(position)?)
    }

    /// Returns the next batch of missed actions to send, skipping members that aren't known yet.
    pub(crate) fn missed_actions(&self) -> Result<Vec<MissedAction>, StorageFault> {
        let sql = "SELECT member, counter
                   FROM peer CROSS JOIN missed_action INDEXED BY missed_action_waiting USING (member)
                   WHERE NOT is_queued LIMIT ?1";
        let limit = integer(RESENDS_AT_ONCE_MAX as u64);
        self.connection.rows(sql, [limit], |(member, counter)| {
            let member = SigningPublic::from_bytes(member);
            let action = self.unconfirmed(counter, &member.member_id())?;
            let body = action.map(|action| action.body);
            Ok(MissedAction {
                member,
                counter,
                body,
            })
        })
    }
}

#[cfg(test)]
mod tests;
