//! Stores delivery issues. Each is reported to the listeners once and kept until it is dismissed.
//!
//! Anybody who knows a device's key can cause some issues, as fast as the relay lets blobs through.
//! When the list is full, old rows of that kind are merged before any other row is dropped. A
//! merged row has the number of blobs that it stands for in `detail`.

use std::collections::BTreeMap;

use rusqlite::{Row, Transaction, params};
use sealpost_protocol::key::MemberId;
use sealpost_protocol::message_id::MessageId;

use super::Store;
use super::transfer_cleanup::request_sweep;
use crate::core::error::StorageFault;
use crate::core::group::history::{IssueSummary, PAGE_ROWS_MAX, RepeatedIssue, StoredIssue};
use crate::core::group::issue::DeliveryIssue;
use crate::db::{Queries as _, fault, integer};

const ISSUES_MAX: i64 = 10_000;

/// How many rows are merged at once. A large batch keeps table scans rare during a flood.
const MERGED_ROWS: i64 = 2_000;

/// Held blobs are merged per version, and all versions from this one up count as one. Otherwise a
/// flood with distinct versions would leave nothing to merge.
const MERGED_VERSION_MAX: u32 = 255;

/// An SQL condition for the issues that anybody who knows the device's public key can cause.
const UNAUTHENTICATED: &str =
    "(code GLOB 'unreadable.*' OR code IN ('unauthorized', 'heldForUpgrade'))";

/// An SQL expression by which a full list drops the issues about single messages before warnings.
/// A member can cause any number of `idReused`, so those go first while there are more than `?2`.
const IMPORTANCE: &str = "CASE
    WHEN message IS NULL THEN 2
    WHEN code <> 'idReused' THEN 1
    WHEN (SELECT count(*) FROM delivery_issue WHERE code = 'idReused') > ?2 THEN 0
    ELSE 2 END";

/// Selects the messages that expired because the member in `detail` didn't read its inbox.
const ATTRIBUTED: &str = "(code = 'sendFailed.expired' AND detail IS NOT NULL)";

/// Selects the held blobs whose version is at most `?1`.
const HELD: &str = "(code = 'heldForUpgrade' AND version <= ?1)";

/// An SQL aggregate that counts blobs. A merged row has its count in `detail`; any other counts 1.
const BLOB_COUNT: &str = "sum(coalesce(CAST(detail AS INTEGER), 1))";

/// Selects the unreported issues. Issues are reported in order, so a range of ids avoids a full
/// scan.
const UNREPORTED: &str =
    "id > coalesce((SELECT id FROM delivery_issue WHERE told ORDER BY id DESC LIMIT 1), 0)";

const COLUMNS: &str = "id, at_ms, code, message, version, detail";

/// Adds an issue. Each member reveals a restore anew, but it is listed once.
pub(super) fn add(
    transaction: &Transaction<'_>,
    at_ms: u64,
    issue: &DeliveryIssue,
) -> Result<(), StorageFault> {
    transaction.run(
        "INSERT INTO delivery_issue (at_ms, code, message, version, detail)
         SELECT ?1, ?2, ?3, ?4, ?5 WHERE ?2 NOT IN ('storeRestored', 'deviceCopied')
             OR NOT EXISTS (SELECT 1 FROM delivery_issue WHERE code = ?2)",
        params![
            integer(at_ms),
            issue.code(),
            issue.message().map(MessageId::as_bytes),
            issue.version(),
            issue.detail(),
        ],
    )?;
    if matches!(
        issue,
        DeliveryIssue::StoreRestored | DeliveryIssue::StoreRepaired
    ) {
        // The profile may have the files of offers that this store has lost or never seen.
        request_sweep(transaction)?;
    }
    let excess = || -> Result<i64, StorageFault> {
        transaction.value("SELECT count(*) - ?1 FROM delivery_issue", [ISSUES_MAX])
    };
    if excess()? <= 0 {
        return Ok(());
    }
    merge_oldest(transaction)?;
    match excess()? {
        ..=0 => Ok(()),
        rows => {
            let sql = format!(
                "DELETE FROM delivery_issue WHERE id IN
                     (SELECT id FROM delivery_issue
                      ORDER BY NOT {ATTRIBUTED}, NOT {UNAUTHENTICATED}, {IMPORTANCE}, id LIMIT ?1)"
            );
            transaction.write(&sql, [rows, ISSUES_MAX / 2])
        }
    }
}

/// Merges the oldest unauthenticated issues into the newest row of each code and version.
fn merge_oldest(transaction: &Transaction<'_>) -> Result<(), StorageFault> {
    let oldest = format!(
        "SELECT id, code, detail, min(version, {MERGED_VERSION_MAX}) AS kind FROM delivery_issue
         WHERE {UNAUTHENTICATED} ORDER BY id LIMIT {MERGED_ROWS}"
    );
    let kept: Vec<(i64, i64)> = transaction.tuples(&format!(
        "SELECT max(id), {BLOB_COUNT} FROM ({oldest}) GROUP BY code, kind"
    ))?;
    let sql = format!(
        "DELETE FROM delivery_issue WHERE id IN
             (SELECT id FROM ({oldest}) EXCEPT SELECT max(id) FROM ({oldest}) GROUP BY code, kind)"
    );
    transaction.write(&sql, [])?;
    for (id, count) in kept {
        let sql = "UPDATE delivery_issue SET detail = ?2 WHERE id = ?1";
        transaction.write(sql, params![id, count.to_string()])?;
    }
    Ok(())
}

pub(super) fn attribute_last(
    transaction: &Transaction<'_>,
    member: &MemberId,
) -> Result<(), StorageFault> {
    let sql = "UPDATE delivery_issue SET detail = ?1
               WHERE id = last_insert_rowid() AND code = 'sendFailed.expired'";
    transaction.write(sql, [member.as_str()])
}

impl Store {
    /// Up to `limit` issues with an id below `before`, but a page at most, newest first.
    pub(crate) fn issues(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredIssue>, StorageFault> {
        self.issues_where("TRUE", before, limit)
    }

    /// Like [`Self::issues`], but excludes the [`UNAUTHENTICATED`] and [`ATTRIBUTED`] ones.
    pub(crate) fn unattributed_issues(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredIssue>, StorageFault> {
        self.issues_where(
            &format!("NOT {UNAUTHENTICATED} AND NOT {ATTRIBUTED}"),
            before,
            limit,
        )
    }

    fn attributed_issues(&self) -> Result<BTreeMap<MemberId, RepeatedIssue>, StorageFault> {
        let sql = format!(
            "SELECT max(id), at_ms, code, message, version, detail, count(*)
             FROM delivery_issue WHERE {ATTRIBUTED} GROUP BY detail"
        );
        let found = self.connection.all(&sql, [], |row| {
            let member = super::history::member(row.get(5).map_err(fault)?)?;
            let (newest, count) = (read(row)?, row.get(6).map_err(fault)?);
            Ok((member, RepeatedIssue { newest, count }))
        })?;
        Ok(found.into_iter().collect())
    }

    pub(crate) fn remove_attributed(&self, member: &MemberId) -> Result<(), StorageFault> {
        let sql = format!("DELETE FROM delivery_issue WHERE {ATTRIBUTED} AND detail = ?1");
        self.connection.write(&sql, [member.as_str()])
    }

    /// Counts the issues by category. A blob held for a version above `announced_version`, the
    /// highest that any member supports, counts as junk.
    pub(crate) fn issue_summary(
        &self,
        announced_version: u32,
    ) -> Result<IssueSummary, StorageFault> {
        let repeated = |filter: &str| -> Result<_, StorageFault> {
            // SQLite takes the plain columns from the row that has the maximum.
            let sql = format!(
                "SELECT max(id), at_ms, code, message, version, detail, {BLOB_COUNT}
                 FROM delivery_issue WHERE {filter} HAVING count(*) > 0"
            );
            let mut found = self.connection.all(&sql, [announced_version], |row| {
                Ok(RepeatedIssue {
                    newest: read(row)?,
                    count: row.get(6).map_err(fault)?,
                })
            })?;
            Ok(found.pop())
        };
        let sql = format!("SELECT count(*) FROM delivery_issue WHERE NOT {UNAUTHENTICATED}");
        let missed = self.attributed_issues()?;
        Ok(IssueSummary {
            attributed: missed.values().map(|issues| issues.count).sum(),
            missed,
            junk: repeated(&format!("{UNAUTHENTICATED} AND NOT {HELD}"))?,
            held: repeated(HELD)?,
            individual: self.connection.value(&sql, [])?,
            announced_version,
        })
    }

    /// Deletes the issues that [`Self::issue_summary`] counts as junk. Returns whether any existed.
    pub(crate) fn remove_junk(&self, announced_version: u32) -> Result<bool, StorageFault> {
        let sql = format!("DELETE FROM delivery_issue WHERE {UNAUTHENTICATED} AND NOT {HELD}");
        Ok(self.connection.run(&sql, [announced_version])? > 0)
    }

    /// Like [`Self::remove_issue`], but if the issue matches [`HELD`], deletes all that match.
    pub(crate) fn remove_with_repeats(
        &self,
        id: u64,
        announced_version: u32,
    ) -> Result<bool, StorageFault> {
        let sql = format!(
            "DELETE FROM delivery_issue WHERE {HELD}
                 AND ?2 IN (SELECT id FROM delivery_issue WHERE {HELD})"
        );
        let values = params![announced_version, integer(id)];
        Ok(self.connection.run(&sql, values)? > 0 || self.remove_issue(id)?)
    }

    /// Deletes the newest `count` issues that have the code `unauthorized`.
    pub(crate) fn remove_unauthorized(&self, count: u64) -> Result<(), StorageFault> {
        let sql = "DELETE FROM delivery_issue WHERE id IN (SELECT id FROM delivery_issue
                       WHERE code = 'unauthorized' ORDER BY id DESC LIMIT ?1)";
        self.connection.write(sql, [integer(count)])
    }

    fn issues_where(
        &self,
        filter: &str,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<StoredIssue>, StorageFault> {
        let limit = i64::try_from(limit.min(PAGE_ROWS_MAX)).unwrap_or(i64::MAX);
        let sql = format!(
            "SELECT {COLUMNS} FROM delivery_issue WHERE id < ?1 AND {filter}
             ORDER BY id DESC LIMIT ?2"
        );
        self.connection
            .all(&sql, [integer(before.unwrap_or(u64::MAX)), limit], read)
    }

    /// Returns up to one page of the issues that no listener has seen, oldest first.
    pub(crate) fn unreported_issues(&self) -> Result<Vec<StoredIssue>, StorageFault> {
        let sql = format!(
            "SELECT {COLUMNS} FROM delivery_issue WHERE {UNREPORTED} ORDER BY id LIMIT {PAGE_ROWS_MAX}"
        );
        self.connection.all(&sql, [], read)
    }

    /// Marks the issues up to and including `id` as reported.
    pub(crate) fn mark_reported(&self, id: u64) -> Result<(), StorageFault> {
        let sql = format!("UPDATE delivery_issue SET told = 1 WHERE {UNREPORTED} AND id <= ?1");
        self.connection.write(&sql, [integer(id)])
    }

    pub(crate) fn has_issue(&self, code: &str) -> Result<bool, StorageFault> {
        let sql = "SELECT EXISTS (SELECT 1 FROM delivery_issue WHERE code = ?1)";
        self.connection.value(sql, [code])
    }

    pub(crate) fn issue_count(&self) -> Result<u64, StorageFault> {
        let sql = "SELECT count(*) FROM delivery_issue";
        self.connection.value(sql, [])
    }

    /// Deletes an issue, and returns whether it existed.
    pub(crate) fn remove_issue(&self, id: u64) -> Result<bool, StorageFault> {
        let sql = "DELETE FROM delivery_issue WHERE id = ?1";
        self.connection
            .run(sql, [integer(id)])
            .map(|removed| removed > 0)
    }

    /// Deletes the issue that the files at `position` don't fit. Returns their message's id.
    pub(crate) fn remove_room_issue(
        &self,
        position: u64,
    ) -> Result<Option<MessageId>, StorageFault> {
        let sql = "SELECT id FROM message WHERE position = ?1";
        let id = self.connection.optional(sql, [integer(position)])?;
        let sql = "DELETE FROM delivery_issue WHERE code GLOB 'noRoomForFiles.*' AND message = ?1";
        self.connection.write(sql, [id])?;
        Ok(id.map(MessageId::from_bytes))
    }

    pub(crate) fn remove_all_issues(&self) -> Result<(), StorageFault> {
        let sql = "DELETE FROM delivery_issue";
        self.connection.write(sql, [])
    }
}

fn read(row: &Row<'_>) -> Result<StoredIssue, StorageFault> {
    let code: String = row.get(2).map_err(fault)?;
    let message: Option<[u8; 32]> = row.get(3).map_err(fault)?;
    let version: Option<u32> = row.get(4).map_err(fault)?;
    let detail: Option<String> = row.get(5).map_err(fault)?;
    let message = message.map(MessageId::from_bytes);
    let issue = DeliveryIssue::from_columns(&code, message, version, detail.as_deref());
    Ok(StoredIssue {
        id: row.get(0).map_err(fault)?,
        at_ms: row.get(1).map_err(fault)?,
        issue: issue.ok_or(StorageFault::Damaged)?,
    })
}

#[cfg(test)]
mod tests;
