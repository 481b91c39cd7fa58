//! What the window shows of an attachment before it is sent.

use std::path::Path;

use sealpost_engine::transfer::measure;
use sealpost_protocol::transfer::Thumbnail;
use tokio::sync::Semaphore;

use super::Source;
use crate::context::blocking;
use crate::error::{Error, ErrorCode};
use crate::photo;
use crate::window::WindowSession;
use crate::window::view::{AttachmentPreview, PhotoLocation};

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
        let source = self.state().attachments.get(id)?;
        blocking(move || source.preview()).await?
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
        let (bytes, files, skipped, location) = match self {
            Self::Path(path) => {
                let size = measure(path)?;
                let location = location(path, size.is_folder);
                (size.bytes, size.files, size.skipped, location)
            }
            Self::Memory { bytes, .. } => (bytes.len() as u64, 1, 0, PhotoLocation::None),
        };
        Ok(AttachmentPreview {
            bytes,
            files,
            skipped,
            thumbnail: self.thumbnail().map(|small| photo::data_url(&small.jpeg)),
            location,
        })
    }
}

fn location(path: &Path, is_folder: bool) -> PhotoLocation {
    if photo::is_video_or_raw(path) || (is_folder && photo::may_hold_location(path)) {
        return PhotoLocation::Kept;
    }
    match photo::location_patches(path) {
        Ok(patches) if patches.is_empty() => PhotoLocation::None,
        Ok(_) => PhotoLocation::Removable,
        Err(_) => PhotoLocation::Kept,
    }
}
