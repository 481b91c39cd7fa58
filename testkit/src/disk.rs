//! A small disk that a test can fill. Linux only.
//!
//! The disk is an in-memory file system. The test re-executes itself in its own namespaces to mount
//! it, which needs no privileges if the system allows user namespaces.

use std::fs::File;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::{skip, subprocess};

/// Names the small disk to the test that runs on it.
const DISK: &str = "SEALPOST_TEST_DISK";

const SCRIPT: &str = r#"mount -t tmpfs -o size="$2",mode=700 tmpfs "$SEALPOST_TEST_DISK" || exit 99
    exec "$0" --exact "$1" --include-ignored"#;

/// Runs the current test again with a disk of `size`, as `mount` reads it, and returns `None`. In
/// that second run it returns the disk's path, which is also in the environment's `variables`.
///
/// # Panics
///
/// If the second run fails, or if called from a thread that the test has spawned.
#[must_use]
#[track_caller]
pub fn small(size: &str, variables: &[&str]) -> Option<PathBuf> {
    if let Some(disk) = std::env::var_os(DISK) {
        return Some(disk.into());
    }
    if skip::without_namespaces() {
        return None;
    }
    // libtest names each test's thread after the test.
    let thread = std::thread::current();
    let test = thread.name().expect("called from the test's own thread");
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let output = Command::new("unshare")
        .args(["--user", "--map-root-user", "--mount", "sh", "-c", SCRIPT])
        .arg(std::env::current_exe().expect("the test binary has a path"))
        .args([test, size])
        .env(DISK, folder.path())
        .envs(variables.iter().map(|name| (name, folder.path())))
        .output();
    subprocess::assert_one_test_passed(&output.expect("`unshare` starts"));
    None
}

/// Appends to the file `ballast` until its disk is full.
///
/// # Panics
///
/// If the file can't be opened.
pub fn fill(ballast: &Path) {
    let ballast = File::options().create(true).append(true).open(ballast);
    let mut ballast = ballast.expect("the ballast is opened");
    for size in [1 << 20, 4_096] {
        while ballast.write_all(&vec![0; size]).is_ok() {}
    }
}
