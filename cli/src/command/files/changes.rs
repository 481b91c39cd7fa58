//! Names what a send or a save changed or left out.

use sealpost_client::ErrorCode;
use sealpost_client::view::FileChanges;
use serde_json::{Value, json};

use crate::failure::Failure;
use crate::open_group::OpenGroup;
use crate::output::Output;

/// Prints a note for each change to the transfer at `position`.
pub(super) async fn note(group: &OpenGroup<'_>, position: u64) -> Result<(), Failure> {
    let changes = match group.api.file_changes(group.at(position)).await {
        Ok(changes) => changes,
        // A message can disappear after its save.
        Err(error) if error.code == ErrorCode::FileUnknown => return Ok(()),
        Err(error) => return Err(error.into()),
    };
    print(&changes, group.output);
    Ok(())
}

pub(in crate::command) fn print(changes: &FileChanges, output: Output) {
    for change in &changes.named {
        let fields = json!({ "path": change.path, "kind": change.kind, "name": change.new_name });
        output.note("file-differs", &fields);
    }
    if changes.more > 0 {
        output.note("more-files-differ", &json!({ "count": changes.more }));
    }
    if changes.is_truncated {
        output.note("folder-made-private", &Value::Null);
    }
}
