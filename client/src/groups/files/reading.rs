//! Listing a group's file messages, and reading a transfer's entries, bytes and completed saves.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sealpost_engine::group::{Engine, PAGE_ROWS_MAX, StoredMessage};
use sealpost_protocol::transfer::{Entry, safe_name};

use super::Files;
use crate::error::Error;
use crate::groups::membership::page_rows;
use crate::view::{
    CheckSave, EntryPage, FileDownload, FileEntry, FilePiece, FileSave, PIECE_BYTES_MAX,
    ReadEntries, ReadFile,
};

impl Files {
    pub(crate) async fn downloads(&self, positions: Vec<u64>) -> Result<Vec<FileDownload>, Error> {
        let (engine, mut found) = (&self.scope.engine, Vec::new());
        for page in positions.chunks(PAGE_ROWS_MAX) {
            for (position, details) in engine.details(page.to_vec()).await? {
                for (member, at_ms) in details.downloads {
                    let member = member.as_str().to_owned();
                    found.push(FileDownload {
                        position,
                        member,
                        at_ms,
                    });
                }
            }
        }
        Ok(found)
    }

    pub(crate) async fn entries(&self, args: ReadEntries) -> Result<EntryPage, Error> {
        let listing = self.transfers.listing(args.position).await?;
        let all = listing.entries();
        let from = usize::try_from(args.from.unwrap_or(0)).unwrap_or(usize::MAX);
        let end = from.saturating_add(page_rows(args.limit));
        let (mut entries, mut offset) = (Vec::new(), 0);
        for (index, entry) in all.iter().enumerate().take(end) {
            if index >= from {
                entries.push(FileEntry {
                    path: entry_path(all, entry),
                    bytes: entry.size,
                    offset,
                });
            }
            offset += entry.size.unwrap_or(0);
        }
        let next = (end < all.len()).then_some(end as u64);
        Ok(EntryPage { entries, next })
    }

    pub(crate) async fn read(&self, args: ReadFile) -> Result<FilePiece, Error> {
        let transfers = &self.transfers;
        let total = transfers.status(args.position).await?.total_bytes;
        let start = args.offset.min(total);
        let end = total.min(start + args.length.min(PIECE_BYTES_MAX as u64));
        let bytes = transfers.read(args.position, start..end).await?;
        Ok(FilePiece {
            bytes_base64: STANDARD.encode(bytes),
        })
    }

    pub(crate) async fn saves(&self, position: u64) -> Result<Vec<FileSave>, Error> {
        let saves = self.transfers.finished_saves(position).await?;
        let views = saves.iter().map(|save| FileSave {
            id: save.id.clone(),
            folder: save.destination.folder.display().to_string(),
            name: save.destination.name.clone(),
            paths: save
                .paths()
                .map(|path| path.display().to_string())
                .collect(),
        });
        Ok(views.collect())
    }

    pub(crate) async fn check_save(&self, args: CheckSave) -> Result<bool, Error> {
        let saves = self.transfers.finished_saves(args.position).await?;
        let Some(save) = saves.into_iter().find(|save| save.id == args.id) else {
            return Ok(false);
        };
        Ok(save.is_unchanged().await)
    }
}

/// Counts the file messages in these groups, skipping any group that can't be read.
pub(crate) async fn count_file_messages(engines: &[Engine]) -> u64 {
    let mut count = 0;
    for engine in engines {
        count += file_positions(engine).await.len() as u64;
    }
    count
}

/// Returns the positions of a group's file messages, or an empty list on a storage error.
pub(super) async fn file_positions(engine: &Engine) -> Vec<u64> {
    let rows = file_rows_after(engine, 0).await.unwrap_or_default();
    rows.iter().map(|row| row.position).collect()
}

/// The file messages after a position, newest first.
pub(in crate::groups) async fn file_rows_after(
    engine: &Engine,
    position: u64,
) -> Result<Vec<StoredMessage>, Error> {
    let mut rows: Vec<StoredMessage> = Vec::new();
    loop {
        // Most calls find only a few messages, so start with a small page and grow it.
        let limit = (2 * rows.len() + 1).min(PAGE_ROWS_MAX);
        let before = rows.last().map(|row| row.position);
        let mut page = engine.file_messages(before, limit).await?;
        page.retain(|row| row.position > position);
        let is_last = page.len() < limit;
        rows.extend(page);
        if is_last {
            return Ok(rows);
        }
    }
}

fn entry_path(all: &[Entry], entry: &Entry) -> String {
    let ancestors = std::iter::successors(Some(entry), |entry| all.get(entry.parent? as usize));
    let mut names: Vec<_> = ancestors.map(|entry| safe_name(&entry.name)).collect();
    names.reverse();
    names.join("/")
}
