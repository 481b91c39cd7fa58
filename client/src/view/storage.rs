//! What takes the space in a profile, and the choice to keep each file only once.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// The answer of `storage`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct StorageView {
    /// The choice of `set_keep_once`; null until the user has made it.
    pub keep_once: Option<bool>,
    /// The groups that can be opened, oldest first.
    pub groups: Vec<GroupStorage>,
}

/// The space that one group takes in the profile.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
#[serde(rename_all = "camelCase")]
pub struct GroupStorage {
    /// The group.
    pub group: String,
    /// Its name; empty if it has none.
    pub name: String,
    /// The size of its database, which holds the messages and thumbnails.
    pub message_bytes: u64,
    /// The size of the profile's copies of its files.
    pub file_bytes: u64,
    /// How much of that keeping files once would free now. It is an estimate, because the files
    /// aren't hashed for it.
    pub freeable_bytes: u64,
}

/// The arguments of `set_keep_once`.
#[derive(Clone, Copy, Serialize, Deserialize, TS)]
pub struct SetKeepOnce {
    /// Whether copies are dropped.
    pub on: bool,
}
