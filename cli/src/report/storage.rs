//! The reports of `storage` and `files free`.

use sealpost_client::view::{FileSpace, GroupStorage, RemainingCopy, StorageView};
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

/// What `files free` has freed. It lists no remaining copies after deleting one by name.
#[derive(Clone, PartialEq, Serialize)]
pub(crate) struct FreedReport {
    freed_bytes: u64,
    used_bytes: u64,
    #[serde(flatten)]
    remaining: Option<Remaining>,
}

#[derive(Clone, PartialEq, Serialize)]
struct Remaining {
    remaining: Vec<RemainingCopy>,
    remaining_count: u64,
}

impl FreedReport {
    pub(crate) fn new(space: FileSpace, is_by_name: bool) -> Self {
        Self {
            freed_bytes: space.freed_bytes,
            used_bytes: space.used_bytes,
            remaining: (!is_by_name).then_some(Remaining {
                remaining: space.remaining,
                remaining_count: space.remaining_count,
            }),
        }
    }

    pub(super) fn text_fields(&self) -> Value {
        let listed = self.remaining.iter().flat_map(|all| &all.remaining);
        let copies = Vec::from_iter(listed.map(|copy| {
            json!({
                "group": copy.group_name,
                "position": copy.position,
                "name": copy.name,
                "others": copy.item_count.saturating_sub(1),
                "size": size_text(copy.bytes),
            })
        }));
        let count = self.remaining.as_ref().map_or(0, |all| all.remaining_count);
        json!({
            "freed": size_text(self.freed_bytes),
            "used": size_text(self.used_bytes),
            "dropped_duplicates": self.remaining.is_some() && self.freed_bytes > 0,
            "unlisted": count.saturating_sub(copies.len() as u64),
            "copies": copies,
        })
    }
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
