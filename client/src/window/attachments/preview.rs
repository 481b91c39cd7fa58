//! Builds the preview of an attachment that hasn't been sent yet.

use sealpost_engine::transfer::measure;
use sealpost_protocol::transfer::Thumbnail;
use tokio::sync::Semaphore;

use super::{SEARCHED_FOLDER_BYTES_MAX, Source};
use crate::context::blocking;
use crate::error::{Error, ErrorCode};
use crate::photo::{self, Locations};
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
        blocking(move || held.into_source().preview()).await?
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

    fn preview(&self) -> Result<AttachmentPreview, Error> {
        let (bytes, files, skipped, locations) = match self {
            Self::Path(path) => {
                let size = measure(path)?;
                let locations = Locations::search_measured(path, size, SEARCHED_FOLDER_BYTES_MAX)?;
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
