//! Creates files and folders with their permissions. The umask applies, and no mode has a setuid,
//! setgid or sticky bit.

use std::io;

use cap_std::fs::{File, Metadata, OpenOptions};
use sealpost_protocol::transfer::{Entry, FileAttributes};

use super::Dir;

/// The sender's attributes, and how far a save applies them.
#[derive(Clone, Default)]
pub(crate) struct Modes {
    pub(crate) attributes: FileAttributes,
    /// Whether the user asked for this save. Only then does it create symlinks and executable files.
    pub(crate) is_manual: bool,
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
        match (self.is_private(index, entry), is_executable) {
            (true, true) => 0o700,
            (true, false) => 0o600,
            (false, true) => 0o777,
            (false, false) => 0o666,
        }
    }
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
