//! An open folder on Windows, which may be on a network share.
//!
//! `cap-std` opens files relative to a handle, but creates folders, renames and removes by path. It
//! derives that path from the handle and strips `\\?\`, which turns `\\?\UNC\server\share` into a
//! relative path (<https://github.com/bytecodealliance/cap-std/issues/348>). This type has the same
//! methods, and remembers the path instead. While the handle is open, the folder can't be renamed.

use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use cap_std::AmbientAuthority;
use cap_std::fs::{File, Metadata, OpenOptions};

pub(in crate::transfer) struct Dir {
    handle: cap_std::fs::Dir,
    path: PathBuf,
}

impl Dir {
    pub(super) fn open_ambient_dir(path: &Path, authority: AmbientAuthority) -> io::Result<Self> {
        // Only a canonical path may be longer than 260 characters, but some drives have none.
        let path = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
        let handle = cap_std::fs::Dir::open_ambient_dir(&path, authority)?;
        Ok(Self { handle, path })
    }

    /// The path of an entry. Fails with `InvalidInput` unless `name` is a single component.
    pub(super) fn path_of(&self, name: impl AsRef<Path>) -> io::Result<PathBuf> {
        let name = name.as_ref();
        if name.components().eq([Component::Normal(name.as_os_str())]) {
            Ok(self.path.join(name))
        } else {
            Err(io::ErrorKind::InvalidInput.into())
        }
    }

    pub(super) fn open_dir(&self, name: impl AsRef<Path>) -> io::Result<Self> {
        Ok(Self {
            path: self.path_of(&name)?,
            handle: self.handle.open_dir(name)?,
        })
    }

    pub(super) fn open(&self, name: &str) -> io::Result<File> {
        self.handle.open(name)
    }

    pub(super) fn open_with(&self, name: String, options: &OpenOptions) -> io::Result<File> {
        self.handle.open_with(name, options)
    }

    pub(super) fn symlink_metadata(&self, name: impl AsRef<Path>) -> io::Result<Metadata> {
        self.handle.symlink_metadata(name)
    }

    pub(super) fn create_dir(&self, name: impl AsRef<Path>) -> io::Result<()> {
        fs::create_dir(self.path_of(name)?)
    }

    /// Creates a folder and tries to set its hidden attribute, as Windows ignores a leading dot.
    pub(super) fn create_hidden_dir(&self, name: &str) -> io::Result<()> {
        self.create_dir(name)?;
        if let Some(path) = self.path_of(name)?.to_str() {
            let _ = winsafe::SetFileAttributes(path, winsafe::co::FILE_ATTRIBUTE::HIDDEN);
        }
        Ok(())
    }

    /// Always fails, because Windows lets only privileged users create symlinks.
    pub(super) fn symlink(&self, _target: &str, _name: &str) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }

    pub(super) fn rename(&self, name: &str, to: &Self, new: impl AsRef<Path>) -> io::Result<()> {
        fs::rename(self.path_of(name)?, to.path_of(new)?)
    }

    pub(super) fn remove_file(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.path_of(name)?)
    }

    pub(super) fn remove_dir_all(&self, name: &str) -> io::Result<()> {
        fs::remove_dir_all(self.path_of(name)?)
    }
}
