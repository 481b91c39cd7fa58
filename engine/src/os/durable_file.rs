//! Atomic, crash-safe replacement of small files.
//!
//! The new contents go into a temporary file (mode 0600) in the same directory, which is synced and
//! renamed over the old file. Then the directory is synced. A crash leaves the old or the new file.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use super::fsync;

/// The extension of the file that [`replace`] writes first.
pub(crate) const TEMPORARY_EXTENSION: &str = "new";

/// Atomically replaces `path` with `bytes`, readable only by the owner and durable on return. After
/// an error the old file is still in place, unless only the final directory sync failed.
pub(crate) fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let temporary = path.with_extension(TEMPORARY_EXTENSION);
    let written = write_new(&temporary, bytes).and_then(|()| fs::rename(&temporary, path));
    if written.is_err() {
        // Clean up the temporary file, which this attempt or an earlier one left behind.
        drop(fs::remove_file(&temporary));
    }
    written?;
    sync_directory_of(path)
}

/// Appends `suffix` to a file's name.
pub(crate) fn beside(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

/// Durably renames a file within its directory. The caller must have synced its contents.
pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_directory_of(to)
}

/// Removes a file if it exists, and makes the removal durable.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    remove_unsynced(path)?;
    sync_directory_of(path)
}

/// Removes a file if it exists. A crash may bring it back.
pub(crate) fn remove_unsynced(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Makes the contents of the file at `path` durable.
pub(crate) fn sync(path: &Path) -> io::Result<()> {
    fsync::data(&OpenOptions::new().write(true).open(path)?)
}

/// Creates a directory and its missing parents, accessible only to the owner.
pub(crate) fn create_private_directory(path: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(path)?;
    if fs::metadata(path)?.is_dir() {
        Ok(())
    } else {
        Err(io::ErrorKind::NotADirectory.into())
    }
}

/// Returns the directories that gain an entry when `path` and its missing parents are created.
pub(crate) fn parents_of_missing(path: &Path) -> Vec<&Path> {
    let missing = path.ancestors().take_while(|path| !path.exists());
    let parents = missing.filter_map(Path::parent);
    parents
        .filter(|parent| !parent.as_os_str().is_empty())
        .collect()
}

/// Returns options with which a newly created file is accessible only to its owner.
#[must_use]
pub(crate) fn private() -> OpenOptions {
    #[cfg_attr(not(unix), expect(unused_mut, reason = "a mode is a thing of Unix"))]
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
}

fn write_new(path: &Path, bytes: &[u8]) -> io::Result<()> {
    // A temporary file that a crash left behind may have other permissions: start afresh.
    remove_unsynced(path)?;
    let mut file = private().write(true).create_new(true).open(path)?;
    file.write_all(bytes)?;
    fsync::all(&file)
}

fn sync_directory_of(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), sync_directory)
}

/// Makes the entries of a directory durable.
#[cfg(unix)]
pub(crate) fn sync_directory(directory: &Path) -> io::Result<()> {
    fsync::folder(&fs::File::open(directory)?)
}

// Only Unix can open a directory to sync it. Elsewhere, durability is left to the file system.
#[cfg(not(unix))]
pub(crate) fn sync_directory(_directory: &Path) -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_new_content_replaces_the_old_and_is_private() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file.json");
        fs::write(directory.path().join("file.new"), "left over").unwrap();
        replace(&path, b"one").unwrap();
        replace(&path, b"two").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"two");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            assert_eq!(
                fs::metadata(&path).unwrap().permissions().mode() & 0o777,
                0o600
            );
        }
    }

    #[test]
    fn a_failed_write_leaves_the_old_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("file.json");
        replace(&path, b"one").unwrap();
        fs::create_dir(directory.path().join("file.new")).unwrap();
        replace(&path, b"two").unwrap_err();
        assert_eq!(fs::read(&path).unwrap(), b"one");
    }
}
