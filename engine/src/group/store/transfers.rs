//! The tables `transfer` and `transfer_record`: how far each transfer has come.
//!
//! A transfer's stage commits together with its record. So a start finds the unfinished transfers
//! without reading the offers or records of the others.

use rusqlite::{Connection, params};
use sealpost_protocol::key::{MemberId, SigningPublic};
use sealpost_protocol::limit::TRANSFER_LIFE_MS_MAX;
use sealpost_protocol::transfer::TransferId;

use super::Store;
use super::history::member;
use super::offers::OfferRow;
use crate::core::error::StorageFault;
use crate::core::timing::CUSTODY_DELAY_MS;
use crate::core::transfer::Stage;
use crate::db::{Queries as _, fault, integer};

/// The condition of the index `transfer_unfinished`, which a query must repeat to use it.
const IS_UNFINISHED: &str = "(stage <> 'finished' OR id IS NULL)";

/// The kinds of sealed record that a transfer has.
#[derive(Clone, Copy)]
pub(crate) enum RecordKind {
    /// Its plan and outcomes.
    State,
    /// Where its last save has put the files.
    SavedFiles,
}

impl RecordKind {
    const fn code(self) -> &'static str {
        match self {
            Self::State => "state",
            Self::SavedFiles => "savedFiles",
        }
    }
}

/// A transfer's new state, with the facts about it that the store must be able to read.
pub(crate) struct TransferState {
    pub(crate) position: u64,
    pub(crate) label: String,
    pub(crate) sealed: Vec<u8>,
    pub(crate) stage: Stage,
    /// Whether to decide again if the profile needs a copy.
    pub(crate) needs_review: bool,
    /// The destination folder and the label of the partial folder, during a save.
    pub(crate) partial_save: Option<(String, String)>,
    /// The label of the partial folder of the last completed save, which has removed that folder.
    pub(crate) finished_save: Option<String>,
}

/// A transfer about which to decide whether the profile needs a copy.
pub(crate) struct DueReview {
    pub(crate) position: u64,
    pub(crate) author: MemberId,
    /// Whether a relay may still have its upload.
    pub(crate) is_recent: bool,
}

/// What reading an offer and its record has shown.
pub(crate) struct Examined {
    pub(crate) id: TransferId,
    pub(crate) stage: Stage,
    /// For an offer that nothing has been done with: its size, and when it expires.
    pub(crate) fetchable: Option<(u64, u64)>,
}

/// Has the transfer at `position` examined again, because another body has replaced its offer.
pub(super) fn reset(
    connection: &Connection,
    position: i64,
    is_offer: bool,
) -> Result<(), StorageFault> {
    let sql = match is_offer {
        true => "INSERT OR REPLACE INTO transfer (position) VALUES (?1)",
        false => "DELETE FROM transfer WHERE position = ?1",
    };
    connection.write(sql, [position])
}

const fn stage_code(stage: Stage) -> &'static str {
    match stage {
        Stage::Active => "active",
        Stage::Waiting => "waiting",
        Stage::Finished => "finished",
    }
}

impl Store {
    /// Returns the positions, from `from` on, of the transfers that have work to do, haven't been
    /// examined, or could be downloaded automatically under the limit `fetch_bytes_max`.
    pub(crate) fn transfers_to_start(
        &self,
        from: u64,
        fetch_bytes_max: u64,
    ) -> Result<Vec<u64>, StorageFault> {
        let sql = format!(
            "SELECT position FROM transfer INDEXED BY transfer_unfinished
             WHERE {IS_UNFINISHED} AND position >= ?1
                 AND (stage = 'active' OR id IS NULL OR (fetch_bytes <= ?2 AND fetch_until_ms > ?3))
             UNION ALL SELECT position FROM history_offer WHERE position >= ?1
             ORDER BY position"
        );
        let values = [from, fetch_bytes_max, self.time()].map(integer);
        self.connection.column(&sql, values)
    }

    /// Returns the positions of all transfers that aren't known to be finished.
    pub(crate) fn unfinished_transfers(&self) -> Result<Vec<u64>, StorageFault> {
        let sql = format!(
            "SELECT position FROM transfer WHERE {IS_UNFINISHED}
             UNION ALL SELECT position FROM history_offer ORDER BY position"
        );
        self.connection.column(&sql, [])
    }

    /// Returns the transfers that are due for review, newest first. A time that is too far ahead
    /// was set by a wrong clock. A new offer first gets its chance of an automatic download.
    pub(crate) fn transfers_to_review(&self) -> Result<Vec<DueReview>, StorageFault> {
        let sql = "SELECT position, author, message.stored_at_ms > ?3 AND passed_on_by IS NULL
                   FROM transfer INDEXED BY transfer_review JOIN message USING (position)
                   WHERE review_at_ms IS NOT NULL AND review_at_ms NOT BETWEEN ?1 AND ?2
                       AND (own OR transfer.id IS NOT NULL)
                   ORDER BY position DESC";
        let now_ms = self.time();
        let since_ms = now_ms.saturating_sub(TRANSFER_LIFE_MS_MAX);
        let times = [now_ms + 1, now_ms + 2 * CUSTODY_DELAY_MS, since_ms].map(integer);
        self.connection
            .rows(sql, times, |(position, author, is_recent)| {
                Ok(DueReview {
                    position,
                    author: member(author)?,
                    is_recent,
                })
            })
    }

    pub(crate) fn postpone_review(&self, position: u64, at_ms: u64) -> Result<(), StorageFault> {
        let sql = "UPDATE transfer SET review_at_ms = ?2 WHERE position = ?1";
        self.connection.write(sql, [position, at_ms].map(integer))
    }

    /// Sets the time of the next review, unless the transfer has changed since it was postponed.
    pub(crate) fn finish_review(
        &self,
        position: u64,
        postponed_ms: u64,
        next_ms: Option<u64>,
    ) -> Result<(), StorageFault> {
        self.connection.write(
            "UPDATE transfer SET review_at_ms = ?3 WHERE position = ?1 AND review_at_ms = ?2",
            params![
                integer(position),
                integer(postponed_ms),
                next_ms.map(integer)
            ],
        )
    }

    /// Makes the transfers of former members due for review.
    pub(crate) fn review_former_members(&self) -> Result<(), StorageFault> {
        let sql = "SELECT member FROM membership_removal";
        for key in self.connection.column(sql, [])? {
            self.connection.write(
                "UPDATE transfer SET review_at_ms = 0 WHERE review_at_ms IS NOT 0
                     AND ?1 = (SELECT author FROM message WHERE position = transfer.position)",
                [SigningPublic::from_bytes(key).member_id().as_str()],
            )?;
        }
        Ok(())
    }

    pub(crate) fn is_transfer_finished(&self, position: u64) -> Result<bool, StorageFault> {
        let sql = "SELECT count(*) FROM transfer WHERE position = ?1 AND stage = 'finished'";
        self.connection.value(sql, [integer(position)])
    }

    /// Returns the position and id of each examined offer that was stored after `since_ms`.
    pub(crate) fn transfer_ids(
        &self,
        since_ms: u64,
    ) -> Result<Vec<(u64, TransferId)>, StorageFault> {
        let sql = "SELECT position, id FROM transfer WHERE stored_at_ms > ?1 AND id <> x''";
        self.connection
            .rows(sql, [integer(since_ms)], |(position, id)| {
                Ok((position, TransferId::from_bytes(id)))
            })
    }

    /// Returns the positions of the offers that have this transfer id, of any age.
    pub(crate) fn offers_with_id(&self, id: &TransferId) -> Result<Vec<u64>, StorageFault> {
        let sql = "SELECT position FROM transfer WHERE id = ?1 OR id IS NULL";
        let mut found = Vec::new();
        for position in self.connection.column(sql, [id.as_bytes()])? {
            let offer = self.offer(position)?;
            found.extend(offer.filter(|one| one.access.id() == id).map(|_| position));
        }
        Ok(found)
    }

    /// Records what the offer of `row` has turned out to be; `None` means that it is malformed.
    /// Does nothing if the author's own message has replaced the offer since `row` was read.
    pub(crate) fn note_examined(
        &self,
        row: &OfferRow,
        found: Option<&Examined>,
    ) -> Result<(), StorageFault> {
        let (bytes, until_ms) = found.and_then(|found| found.fetchable).unzip();
        self.connection.write(
            "UPDATE transfer
             SET stage = ?3, id = ?4, stored_at_ms = ?5, fetch_bytes = ?6, fetch_until_ms = ?7
             WHERE position = ?1 AND (id IS NULL OR stage <> ?3 OR fetch_bytes IS NOT ?6)
                 AND ?2 = (SELECT passed_on_by IS NOT NULL FROM message WHERE position = ?1)",
            params![
                integer(row.position),
                row.is_passed_on,
                stage_code(found.map_or(Stage::Finished, |found| found.stage)),
                found.map_or(&[][..], |found| found.id.as_bytes()),
                integer(row.stored_at_ms),
                bytes.map(integer),
                until_ms.map(integer),
            ],
        )
    }

    pub(crate) fn transfer_record(
        &self,
        label: &str,
        kind: RecordKind,
    ) -> Result<Option<Vec<u8>>, StorageFault> {
        let sql = "SELECT sealed FROM transfer_record WHERE label = ?1 AND kind = ?2";
        self.connection.optional(sql, [label, kind.code()])
    }

    pub(crate) fn set_transfer_record(
        &self,
        label: &str,
        kind: RecordKind,
        sealed: &[u8],
    ) -> Result<(), StorageFault> {
        self.connection.write(
            "INSERT INTO transfer_record (label, kind, sealed) VALUES (?1, ?2, ?3)
             ON CONFLICT DO UPDATE SET sealed = ?3",
            params![label, kind.code(), sealed],
        )
    }

    pub(crate) fn remove_transfer_records(&self, label: &str) -> Result<(), StorageFault> {
        let sql = "DELETE FROM transfer_record WHERE label = ?1";
        self.connection.write(sql, [label])
    }

    /// Stores a transfer's record, its stage and its partial folder in one transaction.
    pub(crate) fn set_transfer_state(&self, state: &TransferState) -> Result<(), StorageFault> {
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        self.set_transfer_record(&state.label, RecordKind::State, &state.sealed)?;
        transaction.write(
            "UPDATE transfer
             SET stage = ?2, fetch_bytes = NULL, fetch_until_ms = NULL, review_at_ms = ?3
             WHERE position = ?1
                 AND (stage <> ?2 OR fetch_bytes IS NOT NULL OR review_at_ms IS NOT ?3)",
            params![
                integer(state.position),
                stage_code(state.stage),
                state.needs_review.then_some(0)
            ],
        )?;
        let sql = "DELETE FROM partial_save WHERE label = ?1 AND partial_label = ?2";
        transaction.write(sql, params![state.label, state.finished_save])?;
        if let Some((folder, partial_label)) = &state.partial_save {
            self.set_partial_save(&state.label, folder, partial_label)?;
        }
        transaction.commit().map_err(fault)
    }
}
