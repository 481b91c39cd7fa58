//! What is changed or left out when files are sent and saved.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

use super::SendFiles;

/// How a transfer's files differ from their originals.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FileChanges {
    /// The first 1,000 changes whose paths are known.
    pub named: Vec<FileChange>,
    /// How many other changes there are.
    pub more: u64,
    /// Whether the message lacked room for permissions or links, which makes its items private.
    pub is_truncated: bool,
}

/// A file, folder or link that was changed or left out.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FileChange {
    /// Its original path, from the top-level item on, for display.
    pub path: String,
    /// What happened to it. `docs/folders.md` lists the kinds, and a later release may add some.
    pub kind: String,
    /// Its new name, for the kind `renamed`.
    pub new_name: Option<String>,
}

/// The arguments of `send_readable_files`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct SendReadableFiles {
    /// What to send.
    #[serde(flatten)]
    pub files: SendFiles,
    /// The position of the message that it answers, if any.
    pub reply_to: Option<u64>,
}

impl SendReadableFiles {
    /// Sends what is readable of `files`, as a reply if `reply_to` is set.
    pub const fn new(files: SendFiles, reply_to: Option<u64>) -> Self {
        Self { files, reply_to }
    }
}
