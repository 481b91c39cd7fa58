//! Tells whether the drive of a folder that release 0.3 set up is unmounted.
//!
//! That release didn't record the drive, so this is judged by circumstantial evidence until the
//! folder has been found in order once. If the judgement is wrong, the user is told that files wait,
//! and choosing the folder again overrules it.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use sealpost_engine::drive::MountPoint;
use sealpost_engine::group::Engine;
use sealpost_engine::transfer::{MissingDrive, Transfers};

use crate::error::Error;
use crate::profile::settings::AutoSave;

/// How many file messages are searched for one that was saved in the folder.
const SEARCHED_MAX: usize = 50;

/// FAT rounds modification times to this.
const TIME_RESOLUTION: Duration = Duration::from_secs(2);

/// What the profile knows about the folder.
pub(super) struct Clues {
    /// The last file that was saved in it, and when its message arrived.
    last_save: Option<(PathBuf, SystemTime)>,
}

impl Clues {
    pub(super) async fn collect(
        engine: &Engine,
        transfers: &Transfers,
        list: &AutoSave,
    ) -> Result<Self, Error> {
        // The stored list may lag behind, so the first files on it may be saved already.
        let before = list.waiting.iter().nth(SEARCHED_MAX / 2).copied();
        for row in engine.file_messages(before, SEARCHED_MAX).await? {
            if let Ok(mut status) = transfers.status(row.position).await
                && let Some(path) = status.saved.pop()
                && path.parent() == Some(&list.folder)
            {
                let arrived = SystemTime::UNIX_EPOCH + Duration::from_millis(row.stored_at_ms);
                let last_save = Some((path, arrived));
                return Ok(Self { last_save });
            }
        }
        Ok(Self { last_save: None })
    }

    /// `current` is the mount point of the drive that `folder` is on now. This blocks.
    pub(super) fn show_empty_mount_point(&self, folder: &Path, current: &MountPoint) -> bool {
        let Ok(real) = folder.canonicalize() else {
            return false;
        };
        let is_empty = || fs::read_dir(folder).is_ok_and(|mut names| names.next().is_none());
        self.is_older_than_last_save(folder)
            || match current.missing_drive(&real) {
                Some(MissingDrive::Listed) => true,
                Some(MissingDrive::Presumed) => is_empty(),
                None => false,
            }
    }

    /// Saving a file changes its folder's time, and so does taking it away. A folder that lacks the
    /// file and is older is therefore not the one that the file went into.
    fn is_older_than_last_save(&self, folder: &Path) -> bool {
        let Some((path, arrived)) = &self.last_save else {
            return false;
        };
        let changed = folder.metadata().and_then(|found| found.modified());
        !path.exists() && changed.is_ok_and(|changed| changed + TIME_RESOLUTION < *arrived)
    }
}
