//! Reports what was changed or left out in a transfer.

use sealpost_engine::transfer::Changes;
use serde_json::json;

use crate::error::Error;
use crate::groups::Groups;
use crate::view::{FileChange, FileChanges, MessageIn};

impl Groups {
    pub(crate) async fn file_changes(&self, args: MessageIn) -> Result<FileChanges, Error> {
        let transfers = self.transfers(&args.group)?;
        Ok(transfers.changes(args.position).await?.into())
    }
}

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
