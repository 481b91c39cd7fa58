//! The tables `counted` and `peer`, the receipts in `delivery`, and the group's [`Options`].

use std::collections::BTreeMap;

use prost::Message as _;
use rusqlite::{Connection, params};
use sealpost_protocol::body::Body;
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::apply::Applied;
use super::history::member;
use crate::core::error::StorageFault;
use crate::core::group::conversation::{
    Confirmation, Conversation, ConversationEvent, Options, Receipts, Resendable, counted,
};
use crate::core::group::receipts::Peer;
use crate::core::timing::{READ_RECEIPT_MESSAGES_MAX, RESEND_HISTORY_MAX};
use crate::db::{Queries as _, integer};

/// Records the receipt counter of a message that this device wrote, if it has one.
pub(super) fn count_message(
    connection: &Connection,
    body: &[u8],
    position: u64,
) -> Result<(), StorageFault> {
    count(connection, counted(body), Some(position), None)
}

/// Saves an action from this device for resending. An edit replaces earlier edits of its message.
pub(super) fn count_action(
    connection: &Connection,
    body: &[u8],
    edited: Option<u64>,
) -> Result<(), StorageFault> {
    connection.write(
        "UPDATE counted SET position = NULL, body = NULL WHERE position = ?1 AND body IS NOT NULL",
        [edited.map(integer)],
    )?;
    count(connection, counted(body), edited, Some(body))
}

fn count(
    connection: &Connection,
    counted: Option<(u64, u32)>,
    position: Option<u64>,
    body: Option<&[u8]>,
) -> Result<(), StorageFault> {
    let Some((counter, checksum)) = counted else {
        return Ok(());
    };
    connection.write(
        "INSERT OR REPLACE INTO counted (counter, checksum, position, body) VALUES (?1, ?2, ?3, ?4)",
        params![integer(counter), checksum, position.map(integer), body],
    )?;
    connection.write(
        "UPDATE counted SET position = NULL, body = NULL WHERE counter = ?1 AND body IS NOT NULL",
        [integer(counter.saturating_sub(RESEND_HISTORY_MAX))],
    )
}

pub(super) fn confirm(
    connection: &Connection,
    confirmation: &Confirmation,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let change = match confirmation.is_read {
        false => {
            "delivered_ms = ?4, failure = NULL, at_ms = iif(state = 'failed', ?4, at_ms),
                 state = iif(state = 'failed', 'onRelay', state)
             WHERE delivered_ms IS NULL AND failure IS NOT 'undecided'"
        }
        true => "read_ms = ?4 WHERE read_ms IS NULL AND delivered_ms IS NOT NULL",
    };
    let sql = format!(
        "UPDATE delivery SET {change} AND member = ?1 AND position IN
             (SELECT position FROM counted WHERE counter BETWEEN ?2 AND ?3 AND body IS NULL)
         RETURNING position, (SELECT id FROM message WHERE message.position = delivery.position)"
    );
    let values = params![
        confirmation.member.as_str(),
        integer(*confirmation.counters.start()),
        integer(*confirmation.counters.end()),
        integer(confirmation.at_ms),
    ];
    for (position, id) in connection.rows(&sql, values, Ok)? {
        applied.changed.push(MessageId::from_bytes(id));
        applied.events.push(ConversationEvent::Confirmed(position));
    }
    Ok(())
}

pub(super) fn save_peer(
    connection: &Connection,
    member: &SigningPublic,
    peer: Option<&Peer>,
) -> Result<(), StorageFault> {
    match peer {
        Some(peer) => connection.write(
            "INSERT INTO peer (member, state) VALUES (?1, ?2) ON CONFLICT DO UPDATE SET state = ?2",
            params![member.as_bytes(), peer.encode_to_vec()],
        ),
        None => connection.write("DELETE FROM peer WHERE member = ?1", [member.as_bytes()]),
    }
}

pub(super) fn save_options(connection: &Connection, options: &Options) -> Result<(), StorageFault> {
    connection.write(
        "UPDATE device SET receipts = ?1, lifetime_s = ?2, timer_version = ?3, history_from = ?4",
        params![
            options.receipts.code(),
            options.lifetime_s,
            integer(options.timer_version),
            options.history_from.as_ref().map(SigningPublic::as_bytes),
        ],
    )
}

impl Store {
    pub(super) fn conversation(&self) -> Result<Conversation, StorageFault> {
        let sql = "SELECT receipts, lifetime_s, timer_version, history_from FROM device";
        let (receipts, lifetime_s, version, history_from): (String, _, _, Option<_>) =
            self.connection.tuple(sql, [])?;
        let sql = "SELECT counter, checksum FROM counted ORDER BY counter DESC LIMIT 1";
        let last_counted = self.connection.optional_tuple(sql, [])?.unwrap_or_default();
        let peers = self.connection.tuples("SELECT member, state FROM peer")?;
        // A peer state that can't be decoded is dropped, which at worst resends some messages.
        let peers = peers
            .into_iter()
            .filter_map(|(member, state): (_, Vec<u8>)| {
                Some((
                    SigningPublic::from_bytes(member),
                    Peer::decode(&*state).ok()?,
                ))
            });
        Ok(Conversation {
            options: Options {
                receipts: Receipts::from_code(&receipts).ok_or(StorageFault::Damaged)?,
                lifetime_s,
                timer_version: version,
                history_from: history_from.map(SigningPublic::from_bytes),
            },
            last_counted,
            peers: peers.collect(),
        })
    }

    pub(super) fn checksum_of(&self, counter: u64) -> Result<Option<u32>, StorageFault> {
        let sql = "SELECT checksum FROM counted WHERE counter = ?1";
        self.connection.optional(sql, [integer(counter)])
    }

    pub(super) fn unconfirmed(
        &self,
        counter: u64,
        member: &MemberId,
    ) -> Result<Option<Resendable>, StorageFault> {
        self.without_receipt(counter, member, Some("onRelay"))
    }

    /// Returns an action, or a message whose copy has no receipt and, if given, this `state`.
    pub(super) fn without_receipt(
        &self,
        counter: u64,
        member: &MemberId,
        state: Option<&str>,
    ) -> Result<Option<Resendable>, StorageFault> {
        // Rows with a position are messages or edits. They contain text, so check the audience.
        let sql = "SELECT position FROM counted WHERE counter = ?1 AND position IS NOT NULL";
        if let Some(position) = self.connection.optional(sql, [integer(counter)])?
            && !self.may_be_sent(position, member)?
        {
            return Ok(None);
        }
        let sql = "SELECT NULL, body FROM counted WHERE counter = ?1 AND body IS NOT NULL
                   UNION ALL
                   SELECT position, message.body
                   FROM counted JOIN message USING (position) JOIN delivery USING (position)
                   WHERE counter = ?1 AND counted.body IS NULL
                       AND member = ?2 AND state = coalesce(?3, state) AND delivered_ms IS NULL";
        let values = params![integer(counter), member.as_str(), state];
        self.connection.first(sql, values, |row| {
            Ok(Resendable {
                position: row.get::<_, Option<i64>>(0)?.map(i64::unsigned_abs),
                body: row.get(1)?,
            })
        })
    }

    /// Each author's highest counter among the unread messages up to `position`. Empty unless this
    /// device sends read receipts. A receipt covers all earlier counters, so it stops before a
    /// message that a phone has read past without seeing it.
    pub(crate) fn unread_counters(
        &self,
        position: u64,
    ) -> Result<BTreeMap<SigningPublic, u64>, StorageFault> {
        let sql = "SELECT author, body FROM message, device
                   WHERE receipts = ?1 AND own = 0 AND passed_on_by IS NULL
                       AND position > read_position AND position <= ?2
                       AND NOT EXISTS (SELECT 1 FROM unread_from_phone AS unseen
                                           CROSS JOIN message AS earlier USING (position)
                                       WHERE unseen.position <= message.position
                                           AND earlier.author = message.author)
                   ORDER BY position DESC LIMIT ?3";
        let limit = integer(READ_RECEIPT_MESSAGES_MAX);
        let mut counters = BTreeMap::new();
        self.connection.rows(
            sql,
            params![Receipts::Read.code(), integer(position), limit],
            |(author, body): (_, Vec<u8>)| {
                let serial = Body::decode(&body).attributes.serial;
                if let Some((author, serial)) = member(author)?.signing_key().zip(serial) {
                    let highest: &mut u64 = counters.entry(author).or_default();
                    *highest = serial.counter.max(*highest);
                }
                Ok(())
            },
        )?;
        Ok(counters)
    }
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::conversation::{Attributes, Serial};

    use super::*;
    use crate::core::group::issue::SendFailure;
    use crate::core::group::message::DeliveryState;
    use crate::core::group::step::{Change, Lookup as _};
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::{Home, member};

    #[test]
    fn expired_copy_is_undelivered_only_until_its_receipt_arrives() {
        let home = Home::new();
        let (mut store, to) = (home.open(), member(2).id);
        let (mut row, mut attributes) = (text(1, 1, "hello"), Attributes::default());
        attributes.serial = Some(Serial::after((0, 0)));
        (row.own, row.body, row.recipients) = (true, attributes.add_to(&row.body), vec![member(2)]);
        let message = row.id;
        let expiry = || Change::DeliveryChanged {
            message,
            member: to.clone(),
            state: DeliveryState::Failed(SendFailure::Expired),
        };
        store
            .apply(&[Change::MessageStored(row), expiry()], None)
            .unwrap();
        assert!(store.undelivered(1, &to).unwrap().is_some());
        assert!(store.resendable(1, &to).unwrap().is_none());
        assert!(store.undelivered(1, &member(3).id).unwrap().is_none());

        let receipt = Change::Confirmed(Confirmation {
            member: to.clone(),
            counters: 1..=1,
            is_read: false,
            at_ms: 5,
        });
        store.apply(&[receipt, expiry()], None).unwrap();
        assert!(store.undelivered(1, &to).unwrap().is_none());
        let stored = store.messages_after(0, 1).unwrap();
        assert_eq!(
            stored[0].deliveries[0].state,
            DeliveryState::OnRelay { at_ms: 5 }
        );
    }
}
