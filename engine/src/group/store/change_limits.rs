//! Bounds the table `member_change` so that no flood of lines displaces a warning.
//!
//! A warning is filed under the member whose key or name was at stake, and any member can cause it.
//! So warnings compete only with each other, and repetitions give way first.

use rusqlite::{Connection, params};
use sealpost_protocol::key::SigningPublic;

use crate::core::error::StorageFault;
use crate::core::group::history::PAGE_ROWS_MAX;
use crate::db::Queries as _;

/// How many routine lines are kept about one member, and how many warnings of each kind.
const LINES_PER_MEMBER_MAX: i64 = 100;

/// How many warnings take precedence over routine lines. The rest of the page is left for those.
const WARNINGS_MAX: usize = PAGE_ROWS_MAX / 2;

/// How far the table outgrows a page before it is trimmed. This keeps sorting rare during a flood.
const SURPLUS_ROWS_MAX: i64 = 100;

/// An SQL expression for a warning's kind, which is null for a routine line.
const WARNING: &str = "iif(kind IN ('keyIgnored', 'nameIgnored', 'keyChanged'), kind, NULL)";

/// An SQL query for the ids of the page of lines that is listed.
///
/// Among warnings, the first of each member and kind comes before any second one. Present members
/// come before former ones, of which a member can make any number.
pub(super) fn listed_ids() -> String {
    format!(
        "SELECT id FROM member_change ORDER BY id IN (
             SELECT id FROM member_change WHERE {WARNING} IS NOT NULL
             ORDER BY row_number() OVER (PARTITION BY member, kind ORDER BY id),
                 member IN (SELECT member FROM pin
                            EXCEPT SELECT member FROM membership_removal) DESC,
                 id
             LIMIT {WARNINGS_MAX}) DESC, id DESC
         LIMIT {PAGE_ROWS_MAX}"
    )
}

/// Applies the limits after a line about `member` was inserted.
pub(super) fn trim(connection: &Connection, member: &SigningPublic) -> Result<(), StorageFault> {
    // Of a repeated warning, the first stays beside the newest, because it shows when it began.
    let sql = format!(
        "WITH alike AS (
             SELECT id, {WARNING} AS warning FROM member_change WHERE member = ?1
                 AND {WARNING} IS (SELECT {WARNING} FROM member_change ORDER BY id DESC))
         DELETE FROM member_change WHERE id IN (
             SELECT id FROM alike
             ORDER BY warning IS NOT NULL AND id = (SELECT min(id) FROM alike) DESC, id DESC
             LIMIT -1 OFFSET ?2)"
    );
    connection.write(&sql, params![member.as_bytes(), LINES_PER_MEMBER_MAX])?;
    let sql = format!("SELECT count(*) > {PAGE_ROWS_MAX} + ?1 FROM member_change");
    if connection.value(&sql, [SURPLUS_ROWS_MAX])? {
        let sql = format!(
            "DELETE FROM member_change WHERE id NOT IN ({})",
            listed_ids()
        );
        connection.write(&sql, [])?;
    }
    Ok(())
}
