//! Creates files and folders with their permissions. The umask of the program that asked for the
//! save applies, and no mode has a setuid, setgid or sticky bit.

use std::{fs, io};

use cap_std::fs::{File, Metadata, OpenOptions};
use sealpost_protocol::transfer::{Entry, FileAttributes};

use super::Dir;

/// The sender's attributes, and how far a save applies them.
#[derive(Clone, Default)]
pub(crate) struct Modes {
    pub(crate) attributes: FileAttributes,
    /// Whether the user asked for this save. Only then does it create symlinks and executable files.
    pub(crate) is_manual: bool,
    /// The umask to apply in place of this process's own.
    pub(crate) umask: Option<u32>,
}

impl Modes {
    pub(super) fn is_private(&self, index: usize, entry: &Entry) -> bool {
        self.attributes.private.contains(index)
            || (self.attributes.is_truncated && entry.parent.is_none())
    }

    /// Whether the sender marked a file inside a folder as executable.
    pub(super) fn is_program(&self, index: usize, entry: &Entry) -> bool {
        entry.parent.is_some() && entry.size.is_some() && self.attributes.executable.contains(index)
    }

    pub(super) fn of(&self, index: usize, entry: &Entry) -> u32 {
        let is_executable =
            entry.size.is_none() || (self.is_manual && self.is_program(index, entry));
        let mode = match (self.is_private(index, entry), is_executable) {
            (true, true) => 0o700,
            (true, false) => 0o600,
            (false, true) => 0o777,
            (false, false) => 0o666,
        };
        // The owner keeps its permissions, which the save itself needs.
        mode & !(self.umask.unwrap_or(0) & 0o077)
    }

    /// Gives a new file or folder the permissions in `mode` that this process's umask has removed,
    /// if another umask applies. Errors are ignored, because some drives have no permissions.
    pub(super) fn undo_own_umask(&self, mode: u32, open: impl FnOnce() -> io::Result<fs::File>) {
        if self.umask.is_some() {
            drop(open().and_then(|file| add_permissions(&file, mode)));
        }
    }
}

/// Keeps the other bits, such as the setgid bit that a folder has inherited.
#[cfg(unix)]
fn add_permissions(file: &fs::File, mode: u32) -> io::Result<()> {
    use std::os::unix::fs::PermissionsExt as _;
    match file.metadata()?.permissions().mode() {
        found if found & mode == mode => Ok(()),
        found => file.set_permissions(fs::Permissions::from_mode(found | mode)),
    }
}

#[cfg(windows)]
fn add_permissions(_: &fs::File, _mode: u32) -> io::Result<()> {
    Ok(())
}

#[cfg(target_os = "linux")]
pub(super) fn has_default_acl(folder: &Dir) -> bool {
    let read = |folder| rustix::fs::fgetxattr(folder, "system.posix_acl_default", &mut [0_u8; 0]);
    folder.open(".").is_ok_and(|folder| read(folder).is_ok())
}

#[cfg(not(target_os = "linux"))]
pub(super) fn has_default_acl(_: &Dir) -> bool {
    false
}

/// Creates a file. `create_new` doesn't follow symlinks.
#[cfg(unix)]
pub(super) fn create_file(parent: &Dir, name: String, mode: u32) -> io::Result<File> {
    use cap_std::fs::OpenOptionsExt as _;
    parent.open_with(
        name,
        OpenOptions::new().write(true).create_new(true).mode(mode),
    )
}

#[cfg(unix)]
pub(super) fn create_folder(parent: &Dir, name: &str, mode: u32) -> io::Result<()> {
    use cap_std::fs::{DirBuilder, DirBuilderExt as _};
    parent.create_dir_with(name, DirBuilder::new().mode(mode))
}

#[cfg(unix)]
pub(super) fn mode_of(metadata: &Metadata) -> Option<u32> {
    Some(cap_std::fs::MetadataExt::mode(metadata))
}

#[cfg(windows)]
pub(super) fn create_file(parent: &Dir, name: String, _mode: u32) -> io::Result<File> {
    parent.open_with(name, OpenOptions::new().write(true).create_new(true))
}

#[cfg(windows)]
pub(super) fn create_folder(parent: &Dir, name: &str, _mode: u32) -> io::Result<()> {
    parent.create_dir(name)
}

#[cfg(windows)]
pub(super) fn mode_of(_: &Metadata) -> Option<u32> {
    None
}
