//! The file `inbox.private`, which keeps a relay private when its store is lost, or replaced by a
//! backup from when it was open. The pattern `inbox.db*` doesn't match its name.

use std::path::{Path, PathBuf};
use std::{fs, io};

use rusqlite::Connection;

use crate::os::folder::{folder_of, private_file_new, sync_folder};

pub(super) struct PrivateMarker(PathBuf);

impl PrivateMarker {
    pub(super) fn beside(store: &Path) -> Self {
        let path = store.with_extension("private");
        match path == store {
            true => Self(store.with_added_extension("private")),
            false => Self(path),
        }
    }

    /// Makes the store private if there is a marker, and creates the marker if the store is private.
    pub(super) fn reconcile(&self, store: &Connection) -> rusqlite::Result<()> {
        if self.0.exists() {
            let close = "UPDATE access SET is_private = 1, generation = generation + 1
                WHERE NOT is_private";
            if store.execute(close, [])? > 0 {
                tracing::warn!(
                    "the store was replaced; the relay stays private, so check its tokens"
                );
            }
        } else if store.query_row("SELECT is_private FROM access", [], |row| row.get(0)) == Ok(true)
        {
            self.create();
        }
        Ok(())
    }

    /// A full disk mustn't keep a relay from starting or closing. The next start tries again.
    pub(super) fn create(&self) {
        if private_file_new(&self.0).is_ok() {
            let _ = sync_folder(folder_of(&self.0));
        }
    }

    pub(super) fn remove(&self) -> io::Result<()> {
        match fs::remove_file(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| sync_folder(folder_of(&self.0))),
        }
    }
}
