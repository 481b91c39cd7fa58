//! Reports how a transfer's files differ from their originals, and which file stopped an upload.

use sealpost_protocol::transfer::{ChangeKind, Entry, FileAttributes, Symlink, safe_inner_name};
use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization as _;

use super::handle::Transfer;
use super::{SourceError, TransferError, Transfers};

/// How many changes are named. The list is part of the transfer's record, which is read often.
const NAMED_MAX: usize = 1_000;

/// A longer path loses its start, because a sender can make each path 100 KB long.
const PATH_BYTES_MAX: usize = 512;

/// A file, folder or symlink that was changed or left out.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    /// Its original path, from the top-level item on, with invisible characters escaped.
    pub path: String,
    /// What happened to it.
    pub kind: ChangeKind,
    /// Its new name, for [`ChangeKind::Renamed`].
    pub new_name: Option<String>,
}

redacted_debug!(Change { kind });

/// Everything that was changed or left out in one transfer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Changes {
    /// The first 1,000 changes whose paths are known.
    pub named: Vec<Change>,
    /// How many other changes there are.
    pub more: u64,
    /// Whether the offer lacked room for permissions or symlinks, which makes its items private.
    pub is_truncated: bool,
}

impl Changes {
    /// What the sender says that it left out.
    pub(super) fn of_offer(attributes: &FileAttributes) -> Self {
        let named = attributes.omitted.len() as u64;
        let mut changes = Self {
            named: Vec::new(),
            more: u64::from(attributes.omitted_count).saturating_sub(named),
            is_truncated: attributes.is_truncated,
        };
        for (path, kind) in &attributes.omitted {
            changes.push(*kind, None, || path.clone());
        }
        changes
    }

    pub(super) fn count(&self) -> u64 {
        self.named.len() as u64 + self.more
    }

    /// Adds a change to `name` in the folder at `parent`.
    pub(super) fn add(
        &mut self,
        entries: &[Entry],
        parent: Option<u32>,
        name: &str,
        kind: ChangeKind,
    ) {
        self.push(kind, None, || path_of(entries, parent, name));
    }

    pub(super) fn add_symlink(&mut self, entries: &[Entry], link: &Symlink, kind: ChangeKind) {
        self.add(entries, Some(link.parent), &link.name, kind);
    }

    /// Adds a change if `name` isn't the entry's own. A top-level name may differ in its Unicode
    /// form, because macOS decomposes accents and the two names would look the same.
    pub(super) fn add_if_renamed(&mut self, entries: &[Entry], entry: &Entry, name: String) {
        let is_only_composed = || entry.parent.is_none() && entry.name.nfc().eq(name.chars());
        if name != entry.name && !is_only_composed() {
            let path = || path_of(entries, entry.parent, &entry.name);
            self.push(ChangeKind::Renamed, Some(name), path);
        }
    }

    fn push(&mut self, kind: ChangeKind, new_name: Option<String>, path: impl FnOnce() -> String) {
        if self.named.len() < NAMED_MAX {
            let path = printable(&path());
            self.named.push(Change {
                path,
                kind,
                new_name,
            });
        } else {
            self.more += 1;
        }
    }
}

fn path_of(entries: &[Entry], parent: Option<u32>, name: &str) -> String {
    let entry_at = |index: Option<u32>| entries.get(index? as usize);
    let folders = std::iter::successors(entry_at(parent), |folder| entry_at(folder.parent));
    let mut names = vec![name];
    names.extend(folders.map(|folder| folder.name.as_str()));
    names.reverse();
    names.join("/")
}

fn printable(path: &str) -> String {
    let start = path.floor_char_boundary(path.len().saturating_sub(PATH_BYTES_MAX));
    let names = path.split_at(start).1.split('/').map(|name| {
        if safe_inner_name(name) == name {
            name.to_owned()
        } else {
            name.escape_debug().to_string()
        }
    });
    let ellipsis = if start > 0 { "…" } else { "" };
    format!("{ellipsis}{}", Vec::from_iter(names).join("/"))
}

impl Transfers {
    /// Returns what the sender left out, and what the last save on this device changed.
    ///
    /// # Errors
    ///
    /// As [`Self::status`].
    pub async fn changes(&self, position: u64) -> Result<Changes, TransferError> {
        self.group.check_open()?;
        Ok(match self.find_current(position).await? {
            Some(transfer) => transfer.changes(),
            None => self.group.read_stored(position).await?.changes(),
        })
    }
}

impl Transfer {
    fn changes(&self) -> Changes {
        let recorded = self.record().changes;
        recorded.unwrap_or_else(|| Changes::of_offer(&self.offer.attributes))
    }

    /// Remembers which source file `error` is about. It is stored with the job's failure.
    pub(super) fn note_failed_source(&self, error: &TransferError) {
        use SourceError::{Changed, Missing, Unreadable};

        if let TransferError::Source(Missing(path) | Changed(path) | Unreadable(path, _)) = error
            && let Some(record) = &mut self.live().record
        {
            record.failed_source = Some(path.display().to_string());
        }
    }
}
