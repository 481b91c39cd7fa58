//! Counts a program's syncs with `strace`.

use std::ffi::OsString;
use std::fs;
use std::path::Path;

/// The system calls that make data durable; one line of the trace is one of them.
const SYNC_CALLS: &str =
    "trace=fsync,fdatasync,msync,sync_file_range,syncfs,sync,openat,io_uring_setup";

/// The options with which `strace` writes the file `trace` for [`count`].
#[must_use]
pub fn strace_options(trace: &Path) -> Vec<OsString> {
    let options = ["-f", "--seccomp-bpf", "-qq", "-e", "signal=none"];
    let options = options.into_iter().chain(["-e", SYNC_CALLS, "-o"]);
    options.map(OsString::from).chain([trace.into()]).collect()
}

/// Counts the calls that made data durable: syncs, and files opened so that each write is one.
#[must_use]
pub fn count(trace: &Path) -> u64 {
    let text = fs::read(trace).unwrap_or_default();
    let text = String::from_utf8_lossy(&text);
    let count = text
        .lines()
        .filter(|line| is_sync(line) && !line.contains("<... "))
        .count();
    u64::try_from(count).unwrap_or(u64::MAX)
}

fn is_sync(line: &str) -> bool {
    if line.contains("openat(") {
        return line.contains("O_SYNC") || line.contains("O_DSYNC");
    }
    [
        "sync(",
        "datasync(",
        "msync(",
        "sync_file_range(",
        "syncfs(",
    ]
    .iter()
    .any(|call| line.contains(call))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_calls_that_make_data_durable_count() {
        assert!(is_sync("812 fdatasync(7) = 0"));
        assert!(is_sync("812 fsync(7 <unfinished ...>"));
        assert!(is_sync("812 openat(AT_FDCWD, \"a\", O_WRONLY|O_SYNC) = 7"));
        assert!(!is_sync("812 openat(AT_FDCWD, \"a.sync\", O_RDONLY) = 7"));
    }
}
