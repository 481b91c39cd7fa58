//! Builds the preview of an attachment that hasn't been sent yet.

use sealpost_engine::transfer::{Changes, survey};
use sealpost_protocol::transfer::Thumbnail;
use tokio::sync::Semaphore;

use super::{SEARCHED_FOLDER_BYTES_MAX, Source};
use crate::error::{Error, ErrorCode};
use crate::media::photo::{self, Locations};
use crate::runtime::blocking;
use crate::view::FileChanges;
use crate::window::WindowSession;
use crate::window::view::AttachmentPreview;

/// Bounds the memory of many dropped photos, while a large folder doesn't hold up the others.
const PREVIEWS_AT_ONCE: usize = 2;

/// Makes previews wait for their turn.
pub(in crate::window) struct PreviewQueue(Semaphore);

impl Default for PreviewQueue {
    fn default() -> Self {
        Self(Semaphore::new(PREVIEWS_AT_ONCE))
    }
}

impl WindowSession {
    /// # Errors
    ///
    /// `attachment-unknown`, `file-source-unusable`.
    pub(in crate::window) async fn preview(&self, id: u32) -> Result<AttachmentPreview, Error> {
        let turn = self.previews.0.acquire().await;
        let _turn = turn.map_err(|_| ErrorCode::Closed)?;
        // Looked up only now, so that cancelling empties the queue at once.
        let held = self.state().attachments.get(id)?;
        let skips_unreadable = held.skips_unreadable;
        blocking(move || held.into_source().preview(skips_unreadable)).await?
    }

    /// # Errors
    ///
    /// As [`Self::preview`].
    pub(in crate::window) async fn preview_changes(&self, id: u32) -> Result<FileChanges, Error> {
        let held = self.state().attachments.get(id)?;
        let skips_unreadable = held.skips_unreadable;
        let changes = blocking(move || match held.into_source() {
            Source::Path(path) => survey(&path, skips_unreadable).map(|(_, changes)| changes),
            Source::Memory { .. } => Ok(Changes::default()),
        });
        Ok(changes.await??.into())
    }
}

impl Source {
    /// Blocks.
    pub(super) fn thumbnail(&self) -> Option<Thumbnail> {
        match self {
            Self::Path(path) => photo::thumbnail_of_file(path),
            Self::Memory { bytes, .. } => photo::thumbnail(bytes),
        }
    }

    fn preview(&self, skips_unreadable: bool) -> Result<AttachmentPreview, Error> {
        let (bytes, files, skipped, locations) = match self {
            Self::Path(path) => {
                let (size, _) = survey(path, skips_unreadable)?;
                let locations = Locations::search_measured(
                    path,
                    size,
                    SEARCHED_FOLDER_BYTES_MAX,
                    skips_unreadable,
                )?;
                (size.bytes, size.files, size.skipped, locations)
            }
            Self::Memory { bytes, .. } => {
                (bytes.len() as u64, 1, 0, Locations::search_bytes(bytes))
            }
        };
        Ok(AttachmentPreview {
            bytes,
            files,
            skipped,
            thumbnail: self.thumbnail().map(|small| photo::data_url(&small.jpeg)),
            located_photos: locations.removable(),
            may_keep_location: locations.may_remain(),
        })
    }
}
