//! Finds a group's images, and combines those that were sent together into albums.
//!
//! Each photo is a separate message, so it has its own thumbnail and can be replied to or deleted.
//! An album is a run of such messages that one device sent in quick succession. Only its first photo
//! may have a caption or be a reply. A video counts as a photo.

use std::collections::BTreeSet;

use sealpost_engine::group::{Engine, StoredMessage};

use super::Groups;
use super::conversation::message_at;
use super::files::file_rows_after;
use crate::error::Error;
use crate::media::album_file::is_photo_or_video;

/// The longest time between two photos of an album.
const GAP_MS_MAX: u64 = 5_000;

/// The longest time between two photos of an album from a phone. It is longer because each photo is
/// timestamped on reaching the computer, over a slow connection that earlier uploads also use.
const PHONE_GAP_MS_MAX: u64 = 60_000;

/// How many messages are read at once.
const PAGE_ROWS: usize = 100;

impl Groups {
    /// Examines the `count` messages up to position `last`, and returns the positions of those that
    /// belong to the same album as their predecessor.
    pub(crate) async fn album_continuations(
        &self,
        group: &str,
        last: u64,
        count: usize,
    ) -> Result<BTreeSet<u64>, Error> {
        let engine = self.engine(group)?;
        let rows = engine
            .messages_before(Some(last.saturating_add(1)), count + 1)
            .await?;
        continuations(&engine, &rows).await
    }

    /// Returns the positions of all messages in the album that contains `position`, in order.
    pub(crate) async fn album(&self, group: &str, position: u64) -> Result<Vec<u64>, Error> {
        let engine = self.engine(group)?;
        let mut first = message_at(&engine, position).await?.position;
        loop {
            let rows = engine
                .messages_before(Some(first.saturating_add(1)), PAGE_ROWS)
                .await?;
            let continuing = continuations(&engine, &rows).await?;
            let start = rows.iter().rfind(|row| !continuing.contains(&row.position));
            match start.map(|row| row.position) {
                Some(earlier) if earlier < first => first = earlier,
                _ => break,
            }
        }
        let mut album = vec![first];
        while let Some(&last) = album.last() {
            let rows = engine
                .messages_after(last.saturating_sub(1), PAGE_ROWS)
                .await?;
            let continuing = continuations(&engine, &rows).await?;
            let later = rows.iter().skip(1).map(|row| row.position);
            album.extend(later.take_while(|position| continuing.contains(position)));
            if album.last() == Some(&last) {
                break;
            }
        }
        Ok(album)
    }

    /// The positions of the messages that the viewer shows, from position `from` on and in order.
    pub(crate) async fn image_positions(&self, group: &str, from: u64) -> Result<Vec<u64>, Error> {
        let engine = self.engine(group)?;
        let rows = file_rows_after(&engine, from.saturating_sub(1)).await?;
        let mut images = Vec::new();
        // Load one page at a time to bound memory use, because each offer includes its thumbnail.
        for page in rows.rchunks(PAGE_ROWS) {
            let mut offers = engine.file_offers(positions(page)).await?;
            offers.retain(|_, offer| offer.thumbnail.is_some() || is_photo_or_video(offer));
            images.extend(offers.into_keys());
        }
        Ok(images)
    }
}

/// Returns the positions of the `rows` that belong to the same album as the preceding row.
async fn continuations(engine: &Engine, rows: &[StoredMessage]) -> Result<BTreeSet<u64>, Error> {
    let mut photos = engine.file_offers(positions(rows)).await?;
    photos.retain(|_, offer| is_photo_or_video(offer));
    let details = engine.details(photos.keys().copied().collect()).await?;
    let addressed = engine.participants(positions(rows)).await?;
    let continues = |before: &StoredMessage, row: &StoredMessage| {
        let (earlier, own) = (details.get(&before.position)?, details.get(&row.position)?);
        let is_bare = photos.get(&row.position)?.caption.is_empty() && !own.is_reply;
        let is_alike = (&before.author, &before.via, &earlier.passed_on_by)
            == (&row.author, &row.via, &own.passed_on_by)
            && addressed.get(&before.position) == addressed.get(&row.position)
            && earlier.expires_at_ms.is_some() == own.expires_at_ms.is_some();
        let gap_ms_max = match row.via {
            Some(_) => PHONE_GAP_MS_MAX,
            None => GAP_MS_MAX,
        };
        let is_soon = row.sent_at_ms.abs_diff(before.sent_at_ms) <= gap_ms_max;
        (is_bare && is_alike && is_soon).then_some(row.position)
    };
    let pairs = rows.iter().zip(rows.iter().skip(1));
    Ok(pairs
        .filter_map(|(before, row)| continues(before, row))
        .collect())
}

fn positions(rows: &[StoredMessage]) -> Vec<u64> {
    rows.iter().map(|row| row.position).collect()
}
