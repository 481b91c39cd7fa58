//! Lists what a group's messages share: files, and texts that may hold URLs.
//!
//! An offer is stored together with its thumbnail, so listing a year's photos decrypts tens of
//! megabytes. The window therefore reads this index once, page by page, and filters it in memory. It
//! asks for whole messages only as they come into view.

use std::collections::BTreeMap;

use sealpost_engine::group::{PAGE_ROWS_MAX, StoredMessage};
use sealpost_protocol::transfer::FileOffer;

use super::Conversation;
use crate::error::Error;
use crate::groups::membership::page_rows;
use crate::media::album_file::is_photo_or_video;
use crate::view::{IndexEntry, IndexPage, MessageView, ReadMessages};

/// Every URL that `ui/src/links.ts` recognises contains one of these, and each is long enough for
/// the search index.
const URL_MARKS: [&str; 2] = ["://", "www."];

/// How much of a text is listed, which bounds the size of a page.
const TEXT_BYTES_MAX: usize = 16 * 1_024;

impl Conversation {
    /// Returns a page of the messages with files before a position, newest first.
    pub(crate) async fn file_index(&self, args: ReadMessages) -> Result<IndexPage, Error> {
        let (engine, limit) = (&self.scope.engine, page_rows(args.limit));
        let rows = engine.file_messages(args.before, limit).await?;
        let next = rows.get(limit - 1).map(|row| row.position);
        let mut entries = self.entries(rows).await?;
        // A message with a malformed offer is a text.
        entries.retain(|entry| !entry.names.is_empty());
        Ok(IndexPage { entries, next })
    }

    /// Returns a page of the messages before a position that may hold a URL, newest first.
    pub(crate) async fn url_index(&self, args: ReadMessages) -> Result<IndexPage, Error> {
        let (engine, limit) = (&self.scope.engine, page_rows(args.limit));
        let (mut rows, mut next) = (BTreeMap::new(), None);
        for mark in URL_MARKS {
            let hits = engine.search(mark, args.before, limit).await?;
            // The page ends where the first search ran out of room, or it would have a gap.
            next = next.max(hits.get(limit - 1).map(|hit| hit.message.position));
            for hit in hits {
                rows.insert(hit.message.position, hit.message);
            }
        }
        let rows = rows.split_off(&next.unwrap_or(0)).into_values().rev();
        let entries = self.entries(rows.collect()).await?;
        Ok(IndexPage { entries, next })
    }

    /// Returns the messages at up to 1,000 positions. Deleted and expired ones are left out.
    pub(crate) async fn at(&self, positions: Vec<u64>) -> Result<Vec<MessageView>, Error> {
        let mut rows = Vec::new();
        for position in positions.into_iter().take(PAGE_ROWS_MAX) {
            let before = Some(position.saturating_add(1));
            let found = self.scope.engine.messages_before(before, 1).await?;
            rows.extend(found.into_iter().filter(|row| row.position == position));
        }
        self.views(rows).await
    }

    async fn entries(&self, rows: Vec<StoredMessage>) -> Result<Vec<IndexEntry>, Error> {
        let positions = rows.iter().map(|row| row.position).collect();
        let mut offers = self.scope.engine.file_offers(positions).await?;
        let mut entries = Vec::with_capacity(rows.len());
        for row in rows {
            let offer = offers.remove(&row.position);
            entries.push(entry(row, offer.as_ref()));
        }
        Ok(entries)
    }
}

fn entry(row: StoredMessage, offer: Option<&FileOffer>) -> IndexEntry {
    let text = match offer {
        Some(offer) => &offer.caption,
        None => row.content.text().unwrap_or_default(),
    };
    let items = offer.iter().flat_map(|offer| &offer.items);
    IndexEntry {
        position: row.position,
        stored_at_ms: row.stored_at_ms,
        own: row.own,
        author_id: row.author.as_str().to_owned(),
        is_photo_or_video: offer.is_some_and(is_photo_or_video),
        names: items.map(|item| item.name.clone()).collect(),
        text: beginning(text).to_owned(),
        author_name: row.author_name,
        via: row.via,
    }
}

/// Cuts a long text between two words, because part of a URL would lead somewhere else.
fn beginning(text: &str) -> &str {
    if text.len() <= TEXT_BYTES_MAX {
        return text;
    }
    let (kept, _) = text.split_at(text.floor_char_boundary(TEXT_BYTES_MAX));
    kept.trim_end_matches(|letter: char| !letter.is_whitespace())
}
