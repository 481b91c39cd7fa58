//! The index of a group's files and URLs, which the window filters.

use serde::Serialize;
use ts_rs::TS;

/// A message in the index: what it can be found by, without its thumbnail or its transfer's state.
#[derive(Clone, Serialize, TS)]
#[serde(rename_all = "camelCase")]
pub(crate) struct IndexEntry {
    /// The message's position.
    pub position: u64,
    /// When it was stored.
    pub stored_at_ms: u64,
    /// Whether it is from this computer or one of its phones.
    pub own: bool,
    /// The id of the computer that it is from, even if another one passed it on.
    pub author_id: String,
    /// That computer's name at the time.
    pub author_name: String,
    /// The name of that computer's phone, if it is from one.
    pub via: Option<String>,
    /// Whether it offers one photo or one video.
    pub is_photo_or_video: bool,
    /// The names of its first top-level files and folders; empty for a text.
    pub names: Vec<String>,
    /// Its text or caption, up to 16 KiB.
    pub text: String,
}

/// A page of an index, newest first.
#[derive(Clone, Serialize, TS)]
pub(crate) struct IndexPage {
    /// The messages.
    pub entries: Vec<IndexEntry>,
    /// `before` for the next page; null at the end.
    pub next: Option<u64>,
}
