//! Keeps temporary files sendable after their program has removed them.
//!
//! macOS deletes a screenshot soon after its thumbnail is dropped, and archive and mail programs do
//! the same with what is dragged out of them. The copy is only in memory, and is used only if the
//! file is gone, so an edit before sending still counts.

use std::path::Path;
use std::sync::Arc;

use super::Source;
use crate::media::photo;

/// The memory for the copies of all attachments.
pub(super) const COPIED_BYTES_MAX: u64 = 128 << 20;

/// An attachment that waits to be sent.
#[derive(Clone)]
pub(super) struct Held {
    source: Source,
    copy: Option<Arc<[u8]>>,
    /// Whether the user chose to leave out the files that can't be read.
    pub(super) skips_unreadable: bool,
}

impl Held {
    /// Copies a temporary file that fits into `room` bytes, and subtracts its size. Blocks.
    pub(super) fn new(source: Source, temp_dir: &Path, room: &mut u64) -> Self {
        let copy = match &source {
            Source::Path(path) if is_temporary(path, temp_dir) => {
                photo::read_if(path, *room, |_| true).ok().flatten()
            }
            _ => None,
        };
        let copy = copy.map(Arc::from);
        let held = Self {
            source,
            copy,
            skips_unreadable: false,
        };
        *room -= held.copied_bytes();
        held
    }

    pub(super) fn copied_bytes(&self) -> u64 {
        self.copy.as_ref().map_or(0, |copy| copy.len() as u64)
    }

    /// Where its bytes are now. Blocks.
    pub(super) fn into_source(self) -> Source {
        match (&self.source, self.copy) {
            (Source::Path(path), Some(bytes)) if !path.exists() => {
                let (name, _) = self.source.describe();
                Source::Memory { name, bytes }
            }
            _ => self.source,
        }
    }
}

/// On macOS, the temporary folder is behind a link, and each volume has `TemporaryItems` too.
fn is_temporary(path: &Path, temp_dir: &Path) -> bool {
    let resolve = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_owned());
    path.iter().any(|name| name == "TemporaryItems") || resolve(path).starts_with(resolve(temp_dir))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn only_temporary_files_are_copied_and_only_while_there_is_room() {
        let root = tempfile::tempdir().unwrap();
        let (temp_dir, mut room) = (root.path().join("tmp"), 11);
        for (name, is_copied) in [
            ("documents/a", false),
            ("tmp/b", true),
            ("volume/TemporaryItems/c", true),
            ("tmp/d", false),
        ] {
            let path = root.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, "four").unwrap();
            let held = Held::new(Source::Path(path.clone()), &temp_dir, &mut room);
            assert!(matches!(held.clone().into_source(), Source::Path(_)));
            fs::remove_file(path).unwrap();
            let is_in_memory = matches!(held.into_source(), Source::Memory { .. });
            assert_eq!(is_in_memory, is_copied, "{name}");
        }
    }
}
