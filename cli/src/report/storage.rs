//! The reports of `storage`.

use sealpost_client::view::{GroupStorage, StorageView};
use serde::Serialize;
use serde_json::{Value, json};

use super::size_text;

/// The space that one group takes.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct GroupStorageReport {
    group: String,
    name: String,
    #[serde(flatten)]
    space: Space,
}

/// The space that all groups take, and what this command has freed.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct StorageReport {
    keep_once: bool,
    #[serde(flatten)]
    space: Space,
    freed_bytes: u64,
}

#[derive(Clone, PartialEq, Serialize)]
struct Space {
    message_bytes: u64,
    file_bytes: u64,
    freeable_bytes: u64,
}

impl From<GroupStorage> for GroupStorageReport {
    fn from(storage: GroupStorage) -> Self {
        Self {
            space: Space::of(std::slice::from_ref(&storage)),
            group: storage.group,
            name: storage.name,
        }
    }
}

impl GroupStorageReport {
    pub(super) fn text_fields(&self) -> Value {
        self.space.text_fields()
    }
}

impl StorageReport {
    pub(crate) fn new(view: &StorageView, freed_bytes: u64) -> Self {
        Self {
            keep_once: view.keep_once == Some(true),
            space: Space::of(&view.groups),
            freed_bytes,
        }
    }

    pub(super) fn text_fields(&self) -> Value {
        let mut fields = self.space.text_fields();
        fields["freed"] = json!(size_text(self.freed_bytes));
        fields
    }
}

impl Space {
    fn of(groups: &[GroupStorage]) -> Self {
        Self {
            message_bytes: groups.iter().map(|group| group.message_bytes).sum(),
            file_bytes: groups.iter().map(|group| group.file_bytes).sum(),
            freeable_bytes: groups.iter().map(|group| group.freeable_bytes).sum(),
        }
    }

    fn text_fields(&self) -> Value {
        json!({
            "messages": size_text(self.message_bytes),
            "files": size_text(self.file_bytes),
            "freeable": size_text(self.freeable_bytes),
        })
    }
}
