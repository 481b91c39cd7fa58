//! The POSIX record locks of a process, such as those that SQLite holds on a database.

use std::fs;

/// Returns Linux's description of each lock, which ends in `DEVICE:INODE START END`. On other
/// systems, the list is empty.
///
/// This reads the process's descriptors, because `/proc/locks` repeats and skips lines while other
/// processes take or release locks.
#[must_use]
pub fn held_by(process: u32) -> Vec<String> {
    if !cfg!(target_os = "linux") {
        return Vec::new();
    }
    let mut locks = Vec::new();
    let descriptors = fs::read_dir(format!("/proc/{process}/fdinfo"));
    for descriptor in descriptors.expect("the process is running").flatten() {
        // The process may have closed the descriptor since it was listed.
        let details = fs::read_to_string(descriptor.path()).unwrap_or_default();
        let lines = details.lines().filter(|line| line.contains(" POSIX "));
        locks.extend(lines.map(str::to_owned));
    }
    locks
}
