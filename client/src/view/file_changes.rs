//! What is changed or left out when files are sent and saved.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// How a transfer's files differ from their originals.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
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
pub struct FileChange {
    /// Its original path, from the top-level item on, for display.
    pub path: String,
    /// What happened to it. `docs/folders.md` lists the kinds, and a later release may add some.
    pub kind: String,
    /// Its new name, for the kind `renamed`.
    pub new_name: Option<String>,
}
