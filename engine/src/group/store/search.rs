//! Search in the message history.
//!
//! The table `search` is a trigram index of each text and its sender's name, folded to ignore case
//! and accents (`core::group::history::folding`). It only selects candidates, each of which is then
//! matched in full. If all terms are shorter than a trigram, the messages are scanned instead.
//!
//! Erasing a text from that index costs many times as much as deleting its message, and messages
//! with a timer are all erased, often together. Their folded texts are therefore in the plain table
//! `search_expiring`, which a search scans.
//!
//! Messages are indexed in batches while the group is idle, so sending and receiving don't pay for
//! it. A search scans the messages that aren't indexed yet. It never writes, so it also works on a
//! full disk.

use std::collections::BTreeSet;

use rusqlite::{Connection, Row, params};

use super::Store;
use super::history::{COLUMNS, read_message};
use crate::core::error::StorageFault;
use crate::core::group::history::folding::Folded;
use crate::core::group::history::{PAGE_ROWS_MAX, SearchHit, StoredMessage};
use crate::db::{Queries as _, fault, integer, number};

/// The maximum rows and text bytes per indexing step, which bound how long it blocks other calls.
const STEP_ROWS_MAX: i64 = 200;
const STEP_BYTES_MAX: usize = 256 * 1_024;

/// How many candidate messages one search step examines.
const SCAN_ROWS_MAX: i64 = 500;

/// Limits on a query's bytes, terms and trigrams. Anything beyond them is ignored.
const QUERY_BYTES_MAX: usize = 1_024;
const TERMS_MAX: usize = 16;
const TRIGRAMS_MAX: usize = 24;

/// How many matches of each term are reported per message.
const MATCHES_MAX: usize = 100;

const TRIGRAM_CHARS: usize = 3;

/// An SQL expression for the highest position in `search` or `search_expiring`, or 0.
const LAST_INDEXED: &str = "max((SELECT coalesce(max(id), 0) FROM search_docsize),
    (SELECT coalesce(max(position), 0) FROM search_expiring))";

/// A parsed search query. A message matches if it contains every term.
pub(crate) struct Query {
    terms: Vec<String>,
    /// The FTS5 `MATCH` expression, or `None` if no term is long enough to have a trigram.
    trigrams: Option<String>,
    /// Whether a term may be in the sender's name instead of the text.
    matches_senders: bool,
}

/// The result of one search step.
pub(crate) struct Found {
    /// The matching messages, newest first.
    pub(crate) hits: Vec<SearchHit>,
    /// The `before` position for the next step, or `None` if the search is complete.
    pub(crate) next_before: Option<u64>,
}

impl Query {
    /// Parses a search query. Returns `None` if it has no terms.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let end = text.floor_char_boundary(QUERY_BYTES_MAX);
        let folded = Folded::of(text.get(..end)?);
        let terms: BTreeSet<&str> = folded.text().split_whitespace().take(TERMS_MAX).collect();
        let terms: Vec<String> = terms.into_iter().map(str::to_owned).collect();
        let trigrams: BTreeSet<String> = terms.iter().flat_map(|term| trigrams_of(term)).collect();
        let trigrams: Vec<String> = trigrams.into_iter().take(TRIGRAMS_MAX).collect();
        let is_any = !terms.is_empty();
        is_any.then(|| Self {
            terms,
            trigrams: (!trigrams.is_empty()).then(|| trigrams.join(" AND ")),
            matches_senders: false,
        })
    }

    /// Also matches terms in the sender's name.
    pub(crate) fn with_senders(self) -> Self {
        Self {
            matches_senders: true,
            ..self
        }
    }

    /// Returns the sorted byte ranges of the matches in the text, or `None` unless all terms match.
    fn places(&self, message: &StoredMessage) -> Option<Vec<std::ops::Range<usize>>> {
        let folded = Folded::of(message.content.text()?);
        let sender = self.matches_senders.then(|| Folded::of(&sender(message)));
        let mut places = Vec::new();
        for term in &self.terms {
            let found = folded.find(term, MATCHES_MAX);
            let is_sender = sender
                .as_ref()
                .is_some_and(|name| name.text().contains(term));
            if found.is_empty() && !is_sender {
                return None;
            }
            places.extend(found);
        }
        places.sort_by_key(|place| (place.start, place.end));
        // Merge overlapping and adjacent ranges, so that they can be highlighted.
        places.dedup_by(|next, last| {
            let is_joined = next.start <= last.end;
            if is_joined {
                last.end = last.end.max(next.end);
            }
            is_joined
        });
        Some(places)
    }
}

/// The name of the sending device, and of the phone that a message was written on.
fn sender(message: &StoredMessage) -> String {
    let phone = message.via.as_deref().unwrap_or_default();
    format!("{} {phone}", message.author_name)
}

/// Returns a term's trigrams as quoted FTS5 strings.
fn trigrams_of(term: &str) -> Vec<String> {
    let letters: Vec<char> = term.chars().collect();
    letters
        .windows(TRIGRAM_CHARS)
        // A NUL would terminate the `MATCH` expression.
        .filter(|trigram| !trigram.contains(&'\0'))
        .map(|trigram| {
            let trigram: String = trigram.iter().collect();
            format!("\"{}\"", trigram.replace('"', "\"\""))
        })
        .collect()
}

fn index(connection: &Connection, message: &StoredMessage) -> Result<(), StorageFault> {
    let text = message.content.text().unwrap_or_default();
    let folded = Folded::of(&format!("{text}\n{}", sender(message)));
    let position = integer(message.position);
    let sql = "SELECT expires_at_ms IS NOT NULL FROM message WHERE position = ?1";
    let sql = match connection.value(sql, [position])? {
        true => "INSERT OR REPLACE INTO search_expiring (position, text) VALUES (?1, ?2)",
        false => "INSERT OR REPLACE INTO search (rowid, text) VALUES (?1, ?2)",
    };
    connection.write(sql, params![position, folded.text()])
}

/// Reindexes a message that was edited or inserted among older ones. Does nothing if background
/// indexing hasn't reached its position yet.
pub(super) fn reindex(connection: &Connection, position: u64) -> Result<(), StorageFault> {
    let sql = format!(
        "SELECT {COLUMNS} FROM message
         WHERE position = ?1 AND position <= {LAST_INDEXED}"
    );
    let found = connection.all(&sql, [integer(position)], read_message)?;
    for message in found {
        // Delete from both tables: replacing a passed-on message may add or remove its timer.
        for sql in [
            "DELETE FROM search WHERE rowid = ?1",
            "DELETE FROM search_expiring WHERE position = ?1",
        ] {
            connection.write(sql, [integer(position)])?;
        }
        index(connection, &message)?;
    }
    Ok(())
}

/// Empties the index, which is then refilled in the background.
pub(super) fn empty(connection: &Connection) -> Result<(), StorageFault> {
    let sql = "DELETE FROM search_expiring; DELETE FROM search_content;
               INSERT INTO search (search) VALUES ('rebuild')";
    connection.execute_batch(sql).map_err(fault)
}

impl Store {
    /// Indexes the next batch of messages. Returns `true` if there was nothing left to index.
    pub(crate) fn index_step(&self) -> Result<bool, StorageFault> {
        let next = self.unindexed()?;
        if next.is_empty() {
            return Ok(true);
        }
        let transaction = self.connection.unchecked_transaction().map_err(fault)?;
        for message in next {
            index(&transaction, &message)?;
        }
        transaction.commit().map_err(fault)?;
        Ok(false)
    }

    /// Returns the next batch of messages after the last indexed one.
    fn unindexed(&self) -> Result<Vec<StoredMessage>, StorageFault> {
        let sql = format!(
            "SELECT {COLUMNS} FROM message WHERE position > {LAST_INDEXED}
             ORDER BY position LIMIT ?1"
        );
        let size = |message: &StoredMessage| message.content.text().map_or(0, str::len);
        self.connection
            .within(&sql, [STEP_ROWS_MAX], STEP_BYTES_MAX, size, read_message)
    }

    /// Runs one search step, which finds up to `limit` matches before position `before`.
    pub(crate) fn search(
        &self,
        query: &Query,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Found, StorageFault> {
        let before = before.map_or(i64::MAX, integer);
        match &query.trigrams {
            Some(trigrams) => {
                if let Some(found) = self.search_unindexed(query, before, limit)? {
                    return Ok(found);
                }
                let sql = format!(
                    "SELECT {COLUMNS} FROM message WHERE position IN (
                         SELECT * FROM (SELECT rowid FROM search
                             WHERE search MATCH ?3 AND rowid < ?1 ORDER BY rowid DESC LIMIT ?2)
                         UNION ALL
                         SELECT * FROM (SELECT position FROM search_expiring
                             WHERE instr(text, ?4) AND position < ?1 ORDER BY position DESC LIMIT ?2))
                     ORDER BY position DESC LIMIT ?2"
                );
                let longest = query.terms.iter().max_by_key(|term| term.len());
                self.scan(
                    &sql,
                    &[&before, &SCAN_ROWS_MAX, trigrams, &longest],
                    query,
                    limit,
                )
            }
            None => {
                let sql = format!(
                    "SELECT {COLUMNS} FROM message WHERE position < ?1
                     ORDER BY position DESC LIMIT ?2"
                );
                self.scan(&sql, &[&before, &SCAN_ROWS_MAX], query, limit)
            }
        }
    }

    /// Runs one search step over the messages that aren't indexed yet. Returns `None` if there are
    /// none before position `before`.
    fn search_unindexed(
        &self,
        query: &Query,
        before: i64,
        limit: usize,
    ) -> Result<Option<Found>, StorageFault> {
        let sql = format!("SELECT {LAST_INDEXED}");
        let indexed: i64 = self.connection.value(&sql, [])?;
        let sql = "SELECT EXISTS (SELECT 1 FROM message WHERE position > ?1 AND position < ?2)";
        let is_any: bool = self.connection.value(sql, [indexed, before])?;
        if !is_any {
            return Ok(None);
        }
        let sql = format!(
            "SELECT {COLUMNS} FROM message WHERE position < ?1 AND position > ?3
             ORDER BY position DESC LIMIT ?2"
        );
        let mut found = self.scan(&sql, &[&before, &SCAN_ROWS_MAX, &indexed], query, limit)?;
        // After the last unindexed message, the next step continues in the index.
        found.next_before = found
            .next_before
            .or(Some(number(indexed)?.saturating_add(1)));
        Ok(Some(found))
    }

    fn scan(
        &self,
        sql: &str,
        values: &[&dyn rusqlite::ToSql],
        query: &Query,
        limit: usize,
    ) -> Result<Found, StorageFault> {
        let limit = limit.min(PAGE_ROWS_MAX);
        let mut statement = self.connection.prepare_cached(sql).map_err(fault)?;
        let mut rows = statement.query(values).map_err(fault)?;
        let (mut hits, mut seen, mut last) = (Vec::new(), 0, None);
        while hits.len() < limit
            && let Some(row) = rows.next().map_err(fault)?
        {
            seen += 1;
            last = Some(row.get(0).map_err(fault)?);
            hits.extend(self.hit(row, query)?);
        }
        let is_cut = hits.len() >= limit || seen >= SCAN_ROWS_MAX;
        Ok(Found {
            hits,
            next_before: last.filter(|_| is_cut),
        })
    }

    fn hit(&self, row: &Row<'_>, query: &Query) -> Result<Option<SearchHit>, StorageFault> {
        let mut message = read_message(row)?;
        let Some(places) = query.places(&message) else {
            return Ok(None);
        };
        if !self.is_unexpired(message.position)? {
            return Ok(None);
        }
        if message.own {
            message.deliveries = self.deliveries(message.position)?;
        }
        Ok(Some(SearchHit { message, places }))
    }
}

#[cfg(test)]
mod tests;
