//! Creates files and folders that only their owner can read, and syncs directory entries.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};

/// Returns the parent folder of `path`. For a bare file name this is `.`, because the OS rejects
/// the empty path that [`Path::parent`] returns.
pub(crate) fn folder_of(path: &Path) -> &Path {
    path.parent()
        .filter(|folder| !folder.as_os_str().is_empty())
        .unwrap_or(Path::new("."))
}

/// Returns the space that this user may still fill on the disk of `folder`, or `None` if that is
/// unknown. Some network shares and ramfs report a size of 0, although they take files.
pub(crate) fn free_bytes(folder: &Path) -> Option<u64> {
    let disk = fs4::statvfs(folder).ok()?;
    (disk.total_space() > 0).then(|| disk.available_space())
}

/// Creates a folder and its parents with owner-only access. An existing folder is left unchanged.
pub(crate) fn create_private_folder(folder: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(folder)
}

/// Returns `path` with `suffix` appended to its file name.
pub(crate) fn beside(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(suffix);
    path.with_file_name(name)
}

/// Opens a file, or creates it with owner-only access. SQLite copies that mode to its side files.
pub(crate) fn private_file(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    private(options.read(true).write(true).create(true).truncate(false)).open(path)
}

/// Creates a file that only its owner can read, and fails if the file already exists.
pub(crate) fn private_file_new(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    private(options.write(true).create_new(true)).open(path)
}

/// Creates `path`, unless it exists, with the owner of `model`, so that a file that root makes
/// doesn't lock the relay's user out.
#[cfg(unix)]
pub(crate) fn create_with_owner_of(path: &Path, model: &Path) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt as _, fchown};
    let model = model.metadata()?;
    fchown(
        private_file_new(path)?,
        Some(model.uid()),
        Some(model.gid()),
    )
}

#[cfg(not(unix))]
pub(crate) fn create_with_owner_of(_path: &Path, _model: &Path) -> io::Result<()> {
    Ok(())
}

fn private(options: &mut OpenOptions) -> &mut OpenOptions {
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(options, 0o600);
    options
}

/// Makes the creation and renaming of files in `folder` durable. Only Unix has a call for this.
#[cfg(unix)]
pub(crate) fn sync_folder(folder: &Path) -> io::Result<()> {
    crate::os::fsync::folder(&File::open(folder)?)
}

#[cfg(not(unix))]
pub(crate) fn sync_folder(_folder: &Path) -> io::Result<()> {
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folder_of_never_returns_an_empty_path() {
        for (path, folder) in [
            ("inbox.db", "."),
            ("./inbox.db", "."),
            ("data/inbox.db", "data"),
            ("/data/inbox.db", "/data"),
            ("/inbox.db", "/"),
        ] {
            assert_eq!(folder_of(Path::new(path)), Path::new(folder), "{path}");
        }
        assert!(folder_of(Path::new("inbox.db")).is_dir());
    }
}
