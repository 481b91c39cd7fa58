//! Syncs open files and folders, on file systems with partial support too.
//!
//! On macOS, the standard library syncs with `F_FULLFSYNC`, which SMB shares and some other file
//! systems refuse. A plain `fsync` is the most that they offer. The engine has the same module,
//! because the two crates share no I/O code.

use std::fs::File;
use std::io;

/// Makes a file's contents and metadata durable.
pub(crate) fn all(file: &File) -> io::Result<()> {
    or_plain(file.sync_all(), file)
}

/// Makes a file's contents and size durable.
pub(crate) fn data(file: &File) -> io::Result<()> {
    or_plain(file.sync_data(), file)
}

/// Makes a folder's directory entries durable, unless its file system can't sync folders.
#[cfg(unix)]
pub(crate) fn folder(folder: &File) -> io::Result<()> {
    match all(folder) {
        Err(error) if is_unsupported(&error) => Ok(()),
        result => result,
    }
}

/// Falls back to a plain `fsync` if the stronger sync is unsupported. No other error is retried,
/// because a second sync may wrongly report success after a failed write.
#[cfg(unix)]
fn or_plain(result: io::Result<()>, file: &File) -> io::Result<()> {
    match result {
        Err(error) if is_unsupported(&error) => Ok(rustix::fs::fsync(file)?),
        result => result,
    }
}

#[cfg(not(unix))]
fn or_plain(result: io::Result<()>, _file: &File) -> io::Result<()> {
    result
}

/// Whether the file system lacks the requested kind of sync.
#[cfg(unix)]
fn is_unsupported(error: &io::Error) -> bool {
    use rustix::io::Errno;
    // `NOTSUP` and `OPNOTSUPP` are different codes on macOS, so both are listed.
    let codes = [
        Errno::NOTSUP,
        Errno::OPNOTSUPP,
        Errno::NOTTY,
        Errno::INVAL,
        Errno::NOSYS,
    ];
    Errno::from_io_error(error).is_some_and(|code| codes.contains(&code))
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn only_an_unsupported_sync_falls_back() {
        let file = tempfile::tempfile().unwrap();
        or_plain(Err(Errno::NOTSUP.into()), &file).unwrap();
        or_plain(Err(Errno::IO.into()), &file).unwrap_err();
        or_plain(Err(Errno::NOSPC.into()), &file).unwrap_err();
    }

    #[test]
    fn only_a_folder_may_stay_unsynced() {
        // Nothing in procfs can be synced.
        folder(&File::open("/proc").unwrap()).unwrap();
        let file = File::open("/proc/version").unwrap();
        all(&file).unwrap_err();
        data(&file).unwrap_err();
    }
}
