//! Asks what a folder's drive can hold, and whether it is mounted. Every function blocks.

use std::path::Path;

/// Returns the space that this user may still fill on the drive of `folder`, or `None` if that is
/// unknown. Some network shares and ramfs report a size of 0, although they take files.
#[must_use]
pub fn free_bytes(folder: &Path) -> Option<u64> {
    let drive = fs4::statvfs(folder).ok()?;
    (drive.total_space() > 0).then(|| drive.available_space())
}
