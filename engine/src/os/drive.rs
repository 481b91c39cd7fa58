//! Asks what a folder's drive can hold, and whether it is mounted. Every function blocks.

use std::path::Path;

use serde::{Deserialize, Serialize};

pub use super::drive_call::{DRIVE_TIMEOUT, run};
use super::mounts;
use crate::core::transfer::MissingDrive;

/// Returns the space that this user may still fill on the drive of `folder`, or `None` if that is
/// unknown. Some network shares and ramfs report a size of 0, although they take files.
#[must_use]
pub fn free_bytes(folder: &Path) -> Option<u64> {
    let drive = fs4::statvfs(folder).ok()?;
    (drive.total_space() > 0).then(|| drive.available_space())
}

/// Whether both paths exist and are on one drive.
#[must_use]
pub fn is_on_same_drive(one: &Path, other: &Path) -> bool {
    drive_of(one).is_some_and(|drive| Some(drive) == drive_of(other))
}

#[cfg(unix)]
fn drive_of(path: &Path) -> Option<u64> {
    use std::os::unix::fs::MetadataExt as _;

    Some(path.metadata().ok()?.dev())
}

/// A canonical path begins with its volume or share, also if that is mounted in a folder.
#[cfg(not(unix))]
fn drive_of(path: &Path) -> Option<std::ffi::OsString> {
    Some(path.canonicalize().ok()?.iter().next()?.to_owned())
}

/// Whether the drive of `folder` can hold no further file, however small.
#[cfg(unix)]
pub(crate) fn is_out_of_inodes(folder: &Path) -> bool {
    // A file system without a limit reports 0 for both.
    rustix::fs::statvfs(folder).is_ok_and(|drive| drive.f_files > 0 && drive.f_favail == 0)
}

#[cfg(not(unix))]
pub(crate) fn is_out_of_inodes(_folder: &Path) -> bool {
    false
}

/// The folder on which a drive is mounted. It stays behind when the drive is unmounted, and what is
/// then written into it is hidden once the drive returns.
///
/// Only the path is kept, because a drive may return under another device number. The default
/// stands for a drive that can't leave such a folder behind: the root, or any drive on Windows.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MountPoint(String);

redacted_debug!(MountPoint(..));

impl MountPoint {
    /// Returns where the drive of `folder` is mounted, or the default if that can't be found out.
    #[must_use]
    pub fn of(folder: &Path) -> Self {
        let folder = folder.canonicalize().unwrap_or_default();
        let found = folder.ancestors().find(|path| is_mount_point(path));
        Self(found.and_then(Path::to_str).unwrap_or_default().to_owned())
    }

    /// Whether any drive is mounted there now.
    #[must_use]
    pub fn is_mounted(&self) -> bool {
        self.0.is_empty() || is_mount_point(self.path())
    }

    /// Whether the canonical `path`, which is on this drive now, seems to belong on another one.
    #[must_use]
    pub fn missing_drive(&self, path: &Path) -> Option<MissingDrive> {
        mounts::drive_folders().missing_drive(path, self.path())
    }

    pub(crate) fn path(&self) -> &Path {
        Path::new(&self.0)
    }
}

/// Whether `folder` is on another device than its parent.
#[cfg(unix)]
fn is_mount_point(folder: &Path) -> bool {
    use std::os::unix::fs::MetadataExt as _;

    let device = |path: &Path| path.metadata().ok().map(|found| found.dev());
    let devices = device(folder).zip(folder.parent().and_then(device));
    devices.is_some_and(|(own, outer)| own != outer)
}

#[cfg(not(unix))]
fn is_mount_point(_folder: &Path) -> bool {
    false
}
