//! The completed saves of a transfer.

use serde::{Deserialize, Serialize};
use ts_rs::TS;

/// The latest completed save of a transfer to one destination.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, TS)]
pub struct FileSave {
    /// An id that differs for every save.
    pub id: String,
    /// The folder that was requested.
    pub folder: String,
    /// The name that was requested, if any.
    pub name: Option<String>,
    /// The paths that all top-level items got.
    pub paths: Vec<String>,
}

/// The arguments of `check_save`.
#[derive(Serialize, Deserialize, TS)]
pub struct CheckSave {
    /// The group.
    pub group: String,
    /// The message's position.
    pub position: u64,
    /// The save's id.
    pub id: String,
}
