//! Enforces a minimum of free disk space, called the *floor*. If the OS can't report the free
//! space, the check passes, and a full disk shows up as a failed commit instead.

use std::path::{Path, PathBuf};

use crate::os::folder::{folder_of, free_bytes};

/// A margin for the bytes that a batch writes in addition to its envelopes.
const SLACK_BYTES: u64 = 1_024 * 1_024;

/// The minimum of free space on the store's disk.
#[derive(Clone)]
pub(super) struct DiskFloor {
    folder: PathBuf,
    free_bytes_min: u64,
}

impl DiskFloor {
    pub(super) fn new(store: &Path, free_bytes_min: u64) -> Self {
        Self {
            folder: folder_of(store).to_owned(),
            free_bytes_min,
        }
    }

    /// Returns whether `bytes` more may be written while the WAL holds `in_wal` bytes. Even with a
    /// floor of zero, enough space must remain to checkpoint the whole WAL. Otherwise a disk filled
    /// by the WAL couldn't commit deletes, and would stay full forever.
    pub(super) fn has_room_for(&self, bytes: u64, in_wal: u64) -> bool {
        self.leaves(self.free_bytes_min, bytes, in_wal)
    }

    /// Like [`Self::has_room_for`], but ignores the floor, because compaction frees space overall.
    pub(super) fn has_room_to_compact(&self, bytes: u64, in_wal: u64) -> bool {
        self.leaves(0, bytes, in_wal)
    }

    fn leaves(&self, floor: u64, bytes: u64, in_wal: u64) -> bool {
        let to_move = in_wal.saturating_add(bytes).saturating_add(SLACK_BYTES);
        let needed = floor.max(to_move).saturating_add(bytes);
        free_bytes(&self.folder).is_none_or(|free| free >= needed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn write_is_refused_if_floor_or_wal_exceeds_free_space() {
        let folder = tempfile::tempdir().unwrap();
        for store in [folder.path().join("inbox.db"), PathBuf::from("inbox.db")] {
            let floor = |bytes| DiskFloor::new(&store, bytes);
            assert!(floor(1).has_room_for(1, 1));
            assert!(!floor(1 << 60).has_room_for(1, 1));
            assert!(!floor(0).has_room_for(1 << 60, 1));
            assert!(!floor(0).has_room_for(1, 1 << 60), "the log has to move");
        }
    }
}
