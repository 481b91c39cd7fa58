//! A folder of paired profiles that one test makes and later tests of the same run copy.
//!
//! Pairing costs each side an Argon2 run, which is more than many whole tests. A template is made by
//! the code under test and never outlives its run, so it can't hide a change to that code.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// These are below the range from which Linux assigns ports.
const RELAY_PORTS: [u16; 2] = [17_700, 17_701];

/// `scripts/isolate` sets this for a test that has a loopback to itself.
const OWN_LOOPBACK: &str = "SEALPOST_OWN_LOOPBACK";

/// An older template is made again, so that a test doesn't depend on its place in a long run.
const AGE_MAX: Duration = Duration::from_secs(120);

/// Returns the receive port and the push port for a template whose profiles store their relay's
/// address. Returns `None` if those ports may be in use, because the test shares its loopback or has
/// claimed them before. It then has to pair its own devices.
pub fn claim_relay_ports() -> Option<[u16; 2]> {
    static IS_CLAIMED: AtomicBool = AtomicBool::new(false);
    std::env::var_os(OWN_LOOPBACK)?;
    (!IS_CLAIMED.swap(true, Ordering::SeqCst)).then_some(RELAY_PORTS)
}

/// Exclusive access to one template. Other tests that need it wait until this is dropped.
pub struct Template {
    folder: PathBuf,
    /// Holds the id of the run once the folder is complete.
    stamp: PathBuf,
    run: String,
    _lock: File,
}

impl Template {
    /// Blocks until the template called `name` is free.
    pub fn lock(name: &str) -> Self {
        // Without nextest, all tests of a binary run in one process.
        let run = std::env::var("NEXTEST_RUN_ID");
        let run = run.unwrap_or_else(|_| std::process::id().to_string());
        Self::open(name, run).expect("the template can be locked")
    }

    /// Copies the template into `folder`. Returns `false` if there is none yet. The caller then
    /// makes the profiles in `folder`, closes them and calls [`Self::store`].
    #[must_use]
    pub fn copy_to(&self, folder: &Path) -> bool {
        let is_current = self.is_current().unwrap_or(false);
        if is_current {
            copy_folder(&self.folder, folder).expect("the template can be copied");
        }
        is_current
    }

    /// Makes a copy of `folder` the template.
    pub fn store(&self, folder: &Path) {
        self.replace(folder).expect("the template can be stored");
    }

    fn open(name: &str, run: String) -> io::Result<Self> {
        let binary = std::env::current_exe()?;
        let folder = binary.with_file_name("templates").join(name);
        fs::create_dir_all(&folder)?;
        let lock = File::create(folder.join("lock"))?;
        lock.lock()?;
        Ok(Self {
            stamp: folder.join("run"),
            folder: folder.join("data"),
            run,
            _lock: lock,
        })
    }

    fn is_current(&self) -> io::Result<bool> {
        let age = self.stamp.metadata()?.modified()?.elapsed();
        Ok(age.is_ok_and(|age| age < AGE_MAX) && fs::read_to_string(&self.stamp)? == self.run)
    }

    fn replace(&self, source: &Path) -> io::Result<()> {
        fs::write(&self.stamp, "")?;
        if self.folder.exists() {
            fs::remove_dir_all(&self.folder)?;
        }
        copy_folder(source, &self.folder)?;
        fs::write(&self.stamp, &self.run)
    }
}

/// Copies folders and regular files with their permissions. Sockets and links to them are left out.
pub fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    copy_tree(from, to, |from, to| {
        if from.is_file() {
            return fs::copy(from, to).map(drop);
        }
        fs::create_dir_all(to)?;
        fs::set_permissions(to, from.metadata()?.permissions())
    })
}

/// Calls `copy` for `from`, and then for each folder and regular file below it, with the path that
/// its copy gets.
pub fn copy_tree(
    from: &Path,
    to: &Path,
    copy: fn(&Path, &Path) -> io::Result<()>,
) -> io::Result<()> {
    copy(from, to)?;
    if from.is_dir() {
        for entry in fs::read_dir(from)? {
            let entry = entry?;
            let kind = entry.file_type()?;
            if kind.is_dir() || kind.is_file() {
                copy_tree(&entry.path(), &to.join(entry.file_name()), copy)?;
            }
        }
    }
    Ok(())
}
