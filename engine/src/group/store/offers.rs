//! Queries for file offers, including the hidden offers that carry a history to a new member.

use std::ops::RangeInclusive;

use rusqlite::{Connection, Row, params};
use sealpost_protocol::body::Body;
use sealpost_protocol::key::MemberId;
use sealpost_protocol::transfer::FileOffer;

use super::history::{COLUMNS, member};
use super::{Store, transfer_cleanup, transfers};
use crate::core::error::StorageFault;
use crate::core::group::history::{PAGE_ROWS_MAX, StoredMessage};
use crate::core::group::message::AppMessageId;
use crate::db::{Queries as _, fault, integer};

/// The condition of the index `message_offers`, which a query must repeat to use it. It tests for
/// the protobuf key of an offer's field, and only narrows the search: [`Body::decode`] decides.
pub(super) const IS_OFFER: &str = "substr(body, 19, 1) = x'22'";

/// How a former member departed from the group.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Departure {
    /// The member left, or this device never saw it as a member.
    Left,
    /// Another member removed it.
    Removed,
}

/// An offer's metadata, without its body.
#[derive(Clone)]
pub(crate) struct OfferRow {
    pub(crate) position: u64,
    pub(crate) is_own: bool,
    pub(crate) is_history: bool,
    pub(crate) has_timer: bool,
    /// The offer's author or, for a history that this device sends, its recipient.
    pub(crate) author: MemberId,
    /// Set if `author` is no longer a member.
    pub(crate) departure: Option<Departure>,
    pub(crate) app_id: AppMessageId,
    pub(crate) stored_at_ms: u64,
    /// Whether the offer came in a passed-on history, so that the admitter could have forged it.
    pub(crate) is_passed_on: bool,
    /// Whether it has replaced a passed-on message that offered other files.
    pub(crate) replaces_offer: bool,
    /// Whether its author has cancelled the transfer.
    pub(crate) is_cancelled: bool,
}

/// Schedules a transfer cleanup after the author's `message` replaced the body `passed_on` at
/// `position`, if either offers files. Also records whether the two offers differ.
pub(super) fn note_replaced(
    connection: &Connection,
    position: i64,
    passed_on: &[u8],
    message: &Body,
) -> Result<(), StorageFault> {
    let old = Body::decode(passed_on).kind.into_offer();
    let new = message.kind.clone().into_offer();
    if old.is_none() && new.is_none() {
        return Ok(());
    }
    connection.write(
        "UPDATE message SET replaces_offer = ?2 WHERE position = ?1",
        params![position, old != new],
    )?;
    transfers::reset(connection, position, new.is_some())?;
    transfer_cleanup::note_replaced(connection, position)
}

impl Store {
    /// Returns a page of offers from `position` on, oldest first. Their bodies aren't validated.
    pub(crate) fn offer_rows(
        &self,
        position: u64,
        limit: usize,
    ) -> Result<Vec<OfferRow>, StorageFault> {
        self.offer_rows_in(position..=u64::MAX, limit)
    }

    fn offer_rows_in(
        &self,
        positions: RangeInclusive<u64>,
        limit: usize,
    ) -> Result<Vec<OfferRow>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT position, own, author, app_id, stored_at_ms, passed_on_by IS NOT NULL,
                 replaces_offer, 0, expires_at_ms IS NOT NULL, is_cancelled
             FROM {messages} WHERE {IS_OFFER} AND position BETWEEN ?1 AND ?2 AND app_id IS NOT NULL
             UNION ALL
             SELECT position, own, member, app_id, stored_at_ms, 0, 0, 1, 0, 0
             FROM history_offer WHERE position BETWEEN ?1 AND ?2
             ORDER BY position LIMIT ?3"
        );
        let limit = limit.min(PAGE_ROWS_MAX) as u64;
        let values = [*positions.start(), *positions.end(), limit].map(integer);
        self.connection.all(&sql, values, |row| {
            let mut row = read_row(row)?;
            row.departure = self.departure(&row.author)?;
            Ok(row)
        })
    }

    pub(super) fn departure(&self, member: &MemberId) -> Result<Option<Departure>, StorageFault> {
        let Some(key) = member.signing_key() else {
            return Ok(None);
        };
        let sql = "SELECT EXISTS (SELECT 1 FROM membership_note
                                  WHERE member = ?1 AND NOT is_added AND issuer IS NOT ?1)
                   FROM membership_removal WHERE member = ?1";
        let is_removed = self.connection.optional(sql, [key.as_bytes()])?;
        Ok(is_removed.map(|is_removed| match is_removed {
            true => Departure::Removed,
            false => Departure::Left,
        }))
    }

    /// The row of the offer at `position`, if that message is one.
    pub(crate) fn offer_row(&self, position: u64) -> Result<Option<OfferRow>, StorageFault> {
        Ok(self.offer_rows_in(position..=position, 1)?.pop())
    }

    /// The positions of this device's offers since `since_ms` that have no timer, oldest first.
    pub(crate) fn lasting_own_offers(&self, since_ms: u64) -> Result<Vec<u64>, StorageFault> {
        let sql = format!(
            "SELECT position FROM message
             WHERE {IS_OFFER} AND own AND stored_at_ms >= ?1 AND expires_at_ms IS NULL
             ORDER BY position"
        );
        self.connection.column(&sql, [integer(since_ms)])
    }

    /// Whether a member has reported its download of this device's files at `position`.
    pub(crate) fn has_downloaded(
        &self,
        member: &MemberId,
        position: u64,
    ) -> Result<bool, StorageFault> {
        let sql = "SELECT count(downloaded_ms) FROM delivery WHERE position = ?1 AND member = ?2";
        self.connection
            .value(sql, params![integer(position), member.as_str()])
    }

    /// Whether any recipient has reported that, or `None` if the message has no recipient.
    pub(crate) fn is_downloaded(&self, position: u64) -> Result<Option<bool>, StorageFault> {
        let sql = "SELECT max(downloaded_ms IS NOT NULL) FROM delivery WHERE position = ?1";
        self.connection.value(sql, [integer(position)])
    }

    /// Counts the messages that look like offers, without validating their bodies.
    pub(crate) fn offer_count(&self) -> Result<u64, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!("SELECT count(*) FROM {messages} WHERE {IS_OFFER}");
        self.connection.value(&sql, [])
    }

    /// The offer at `position`, if that message is one.
    pub(crate) fn offer(&self, position: u64) -> Result<Option<FileOffer>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT body FROM {messages} WHERE {IS_OFFER} AND position = ?1
             UNION ALL SELECT body FROM history_offer WHERE position = ?1"
        );
        let body: Option<Vec<u8>> = self.connection.optional(&sql, [integer(position)])?;
        Ok(body.and_then(|body| Body::decode(&body).kind.into_offer()))
    }

    /// Up to `limit` offers before `position`, or the newest, newest first.
    pub(crate) fn offers_before(
        &self,
        position: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StorageFault> {
        let messages = self.unexpired()?;
        let sql = format!(
            "SELECT {COLUMNS} FROM {messages}
             WHERE {IS_OFFER} AND position < ?1 ORDER BY position DESC LIMIT ?2"
        );
        self.page(&sql, position.map_or(i64::MAX, integer), limit)
    }
}

fn read_row(row: &Row<'_>) -> Result<OfferRow, StorageFault> {
    Ok(OfferRow {
        position: row.get(0).map_err(fault)?,
        is_own: row.get(1).map_err(fault)?,
        author: member(row.get(2).map_err(fault)?)?,
        departure: None,
        app_id: row.get(3).map_err(fault)?,
        stored_at_ms: row.get(4).map_err(fault)?,
        is_passed_on: row.get(5).map_err(fault)?,
        replaces_offer: row.get(6).map_err(fault)?,
        is_history: row.get(7).map_err(fault)?,
        has_timer: row.get(8).map_err(fault)?,
        is_cancelled: row.get(9).map_err(fault)?,
    })
}

#[cfg(test)]
mod tests {
    use sealpost_protocol::transfer::{Entry, Listing, TransferAccess, TransferSeed};

    use super::*;
    use crate::core::group::conversation::ConversationEvent;
    use crate::core::group::step::Change;
    use crate::group::store::actions::tests::text;
    use crate::group::store::tests::Home;

    #[test]
    fn only_a_new_offer_is_reported_to_the_transfers() {
        let entry = Entry {
            parent: None,
            name: "plan".to_owned(),
            size: Some(1),
            modified_s: 0,
        };
        let access = TransferAccess::new(&TransferSeed::from_bytes([1; 32]), 1, 70).unwrap();
        let offer = FileOffer::new(access, &Listing::new(vec![entry]).unwrap(), 0);
        let files = || {
            let mut row = text(1, 2, "");
            row.body = offer.to_body(row.app_id.unwrap(), None);
            row
        };
        let changes = [text(1, 1, "hello"), files(), files()].map(Change::MessageStored);
        let home = Home::new();
        let applied = home.open().apply(&changes, None).unwrap();
        assert_eq!(applied.events, [ConversationEvent::FilesOffered(2)]);
    }
}
