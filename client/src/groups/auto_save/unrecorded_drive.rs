//! Tells whether the drive of a folder that release 0.3 set up is unmounted.
//!
//! That release didn't record the drive, so this is judged by circumstantial evidence until the
//! folder has been found in order once. If the judgement is wrong, the user is told that files wait,
//! and choosing the folder again overrules it.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use sealpost_engine::group::Engine;
use sealpost_engine::internal::MountPoint;
use sealpost_engine::transfer::Transfers;

use crate::error::Error;
use crate::profile::settings::AutoSave;

/// The folders in which systems and their users mount further drives.
const USUAL_PLACES: [&str; 4] = ["/media", "/mnt", "/run/media", "/Volumes"];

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
        let before = list.waiting.first().copied();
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
        let lacks_drive_at = |place: &Path| real.starts_with(place) && !current.is_within(place);
        let is_empty = || fs::read_dir(folder).is_ok_and(|mut names| names.next().is_none());
        let table = fs::read_to_string("/etc/fstab").unwrap_or_default();
        self.is_older_than_last_save(folder)
            || listed_mount_points(&table).any(|place| lacks_drive_at(&place))
            || (USUAL_PLACES.map(Path::new).into_iter().any(lacks_drive_at) && is_empty())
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

/// The mount points in an `fstab`, without the root and bind mounts, which need no drive of their own.
fn listed_mount_points(table: &str) -> impl Iterator<Item = PathBuf> {
    table.lines().filter_map(|line| {
        let mut fields = line.split_whitespace();
        let (source, target) = (fields.next()?, fields.next()?);
        let mut options = fields.nth(1).unwrap_or_default().split(',');
        let is_bind = options.any(|option| matches!(option, "bind" | "rbind"));
        let is_drive = !source.starts_with('#') && !is_bind && target != "/";
        (is_drive && target.starts_with('/')).then(|| target.replace("\\040", " ").into())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_further_drives_are_read_from_fstab() {
        let table = "# /dev/sdc1 /old ext4 defaults\n\nUUID=1 / ext4 defaults 0 1\n\
            /swapfile none swap sw 0 0\n/home/a /srv/a none ro,bind 0 0\n\
            LABEL=USB\t/srv/My\\040Photos exfat nofail 0 0\nnas:/all /nas nfs\n";
        let found = Vec::from_iter(listed_mount_points(table));
        assert_eq!(found, ["/srv/My Photos", "/nas"].map(PathBuf::from));
    }
}
