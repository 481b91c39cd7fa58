//! Erases the content keys that are stored outside the table `message`.
//!
//! An offer's key opens a recording of its upload for ever, so each copy of an offer must end with
//! its purpose. `docs/design/storage.md` lists the copies.

use rusqlite::Connection;
use sealpost_protocol::body::Body;

use super::apply::Applied;
use super::erasure::request_vacuum;
use super::offers::IS_OFFER;
use super::{Store, prekeys};
use crate::core::error::StorageFault;
use crate::db::{Queries as _, integer};

/// An own history offer that is stored so that it can be sent later, or again.
pub(crate) struct ResendableOffer {
    pub(crate) counter: u64,
    pub(crate) expires_at_ms: u64,
}

/// Deletes an outbox message. If it is an offer that no message holds, its traces go too.
pub(super) fn remove_from_outbox(
    connection: &Connection,
    sequence: u64,
    applied: &mut Applied,
) -> Result<(), StorageFault> {
    let sql = format!("SELECT body FROM outbox_message WHERE sequence = ?1 AND {IS_OFFER}");
    if let Some(offer) = connection.optional::<Vec<u8>>(&sql, [integer(sequence)])?
        && !is_own_message(connection, &offer)?
    {
        request_vacuum(connection)?;
        applied.has_erased = true;
    }
    let sql = "DELETE FROM outbox_message WHERE sequence = ?1";
    connection.write(sql, [integer(sequence)])
}

/// Whether the history has an own message with this body.
fn is_own_message(connection: &Connection, body: &[u8]) -> Result<bool, StorageFault> {
    // The index of ids begins with the author. Stepping through the few authors avoids a scan.
    let sql = "WITH RECURSIVE authors (id) AS (
                   SELECT min(author) FROM message
                   UNION ALL
                   SELECT (SELECT min(author) FROM message WHERE author > authors.id)
                   FROM authors WHERE id IS NOT NULL)
               SELECT EXISTS (SELECT 1 FROM authors CROSS JOIN message
                   WHERE author = authors.id AND app_id = ?1 AND own AND body = ?2)";
    connection.value(sql, (Body::decode(body).id, body))
}

/// Erases the history offers that have been queued. One that waits for a prekey is still sent.
pub(super) fn erase_queued_offers(connection: &Connection) -> Result<(), StorageFault> {
    let prekeys = prekeys::read(connection)?;
    for ResendableOffer { counter, .. } in resendable_offers(connection)? {
        if prekeys.values().all(|of| of.held_offer != Some(counter)) {
            erase(connection, counter)?;
        }
    }
    Ok(())
}

fn resendable_offers(connection: &Connection) -> Result<Vec<ResendableOffer>, StorageFault> {
    let sql =
        format!("SELECT counter, body FROM counted INDEXED BY counted_offers WHERE {IS_OFFER}");
    connection.rows(&sql, [], |(counter, body): (_, Vec<u8>)| {
        let offer = Body::decode(&body).kind.into_offer();
        Ok(ResendableOffer {
            counter,
            expires_at_ms: offer.map_or(0, |offer| offer.expires_at_ms),
        })
    })
}

/// The row stays, because receipts are checked against its checksum.
fn erase(connection: &Connection, counter: u64) -> Result<(), StorageFault> {
    request_vacuum(connection)?;
    let sql = "UPDATE counted SET body = NULL WHERE counter = ?1";
    connection.write(sql, [integer(counter)])
}

impl Store {
    pub(crate) fn resendable_offers(&self) -> Result<Vec<ResendableOffer>, StorageFault> {
        resendable_offers(&self.connection)
    }

    /// The sequence numbers under which the outbox holds `offer`.
    pub(crate) fn copies_of_offer(
        &self,
        offer: &ResendableOffer,
    ) -> Result<Vec<u64>, StorageFault> {
        // Comparing the lengths first avoids reading the other bodies.
        let sql = "SELECT sequence FROM counted, outbox_message AS queued WHERE counter = ?1
                       AND length(queued.body) = length(counted.body) AND queued.body = counted.body";
        self.connection.column(sql, [integer(offer.counter)])
    }

    /// Erases an offer's key, after which the offer can't be queued any more.
    pub(crate) fn erase_offer(&self, offer: &ResendableOffer) -> Result<(), StorageFault> {
        erase(&self.connection, offer.counter)?;
        self.truncate_wal();
        Ok(())
    }
}
