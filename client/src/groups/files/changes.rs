//! Reports what was changed or left out in a transfer.

use sealpost_engine::transfer::Changes;
use serde_json::json;

use crate::view::{FileChange, FileChanges};

impl From<Changes> for FileChanges {
    fn from(changes: Changes) -> Self {
        let named = changes.named.into_iter().map(|change| FileChange {
            kind: json!(change.kind).as_str().unwrap_or_default().to_owned(),
            path: change.path,
            new_name: change.new_name,
        });
        Self {
            named: named.collect(),
            more: changes.more,
            is_truncated: changes.is_truncated,
        }
    }
}
