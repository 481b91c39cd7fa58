//! Drives for tests, which are mounted in namespaces of the test's own.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

use sealpost_testkit::skip;
use sealpost_testkit::wait::blocking_until;

/// Set for a test that runs in its own namespaces.
const IS_INSIDE: &str = "SEALPOST_TEST_MOUNTS";

/// The server of a [`Share`] that behaves like the folder that it shows.
pub(super) const BINDFS: &str = "exec bindfs -f --no-allow-other";

/// The server of a [`Share`] that has no more than `cp` needs.
pub(super) const BARE_DRIVE: &str = concat!(
    "exec /usr/bin/python3 '",
    env!("CARGO_MANIFEST_DIR"),
    "/tests/commands/files/bare_drive.py'"
);

/// Returns `true` if the current test may mount. Otherwise runs it anew where it may, or skips it.
pub(super) fn may_mount() -> bool {
    if std::env::var_os(IS_INSIDE).is_some() {
        return true;
    }
    if !skip::without_namespaces() {
        // libtest names each test's thread after the test.
        let ran = Command::new("unshare")
            .args(["--user", "--map-root-user", "--mount"])
            .arg(std::env::current_exe().unwrap())
            .args(["--include-ignored", "--exact"])
            .arg(std::thread::current().name().unwrap())
            .env(IS_INSIDE, "1")
            .output();
        sealpost_testkit::subprocess::assert_one_test_passed(&ran.unwrap());
    }
    false
}

/// Like [`may_mount`], for a test that uses [`Share`].
pub(super) fn may_mount_share() -> bool {
    if let Err(error) = File::options().read(true).write(true).open("/dev/fuse") {
        skip::because(&format!("/dev/fuse can't be opened ({error})"));
        return false;
    }
    !skip::without_program("bindfs") && may_mount()
}

#[track_caller]
fn succeed(command: &mut Command) {
    assert!(command.status().unwrap().success(), "{command:?}");
}

/// A mounted drive, which is unmounted when this is dropped.
pub(super) struct Mount(PathBuf);

impl Mount {
    /// Runs `mount` with these arguments, and creates the mount point if it is missing.
    pub(super) fn new(arguments: &[&str], at: &Path) -> Self {
        fs::create_dir_all(at).unwrap();
        succeed(Command::new("mount").args(arguments).arg(at));
        Self(at.to_owned())
    }

    /// An empty drive in memory, with a device number of its own.
    pub(super) fn tmpfs(options: &str, at: &Path) -> Self {
        Self::new(&["-t", "tmpfs", "-o", options, "tmpfs"], at)
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        drop(Command::new("umount").arg("--lazy").arg(&self.0).status());
    }
}

/// A FUSE drive that shows another folder. Like a network share, it can stop answering.
pub(super) struct Share {
    server: Child,
    _mount: Mount,
}

impl Share {
    /// `server` is a shell command, which gets the folder to show and the mount point.
    pub(super) fn new(server: &str, at: &Path) -> Self {
        let stored = at.with_extension("stored");
        for folder in [at, &stored] {
            fs::create_dir_all(folder).unwrap();
        }
        fs::write(stored.join(".mounted"), "").unwrap();
        let mut shell = Command::new("sh");
        shell.args(["-c", &format!("{server} \"$@\""), "sh"]);
        let share = Self {
            server: shell.arg(stored).arg(at).spawn().unwrap(),
            _mount: Mount(at.to_owned()),
        };
        blocking_until("the mount", || fs::remove_file(at.join(".mounted")).is_ok());
        share
    }

    pub(super) fn hang(&self) {
        signal(&self.server, "-STOP");
    }

    pub(super) fn recover(&self) {
        signal(&self.server, "-CONT");
    }
}

impl Drop for Share {
    fn drop(&mut self) {
        drop(self.server.kill());
        drop(self.server.wait());
    }
}

pub(super) fn signal(process: &Child, signal: &str) {
    succeed(Command::new("kill").args([signal, &process.id().to_string()]));
}
