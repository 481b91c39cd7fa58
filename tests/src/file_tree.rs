//! Random files to send, and a hash to compare what arrives.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use sha2::{Digest as _, Sha256};

/// Writes a file of incompressible bytes, and creates its folder.
///
/// # Errors
///
/// When it can't be written.
pub fn write_random(path: &Path, bytes: u64) -> io::Result<()> {
    path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    let mut random = File::open("/dev/urandom")?.take(bytes);
    io::copy(&mut random, &mut File::create(path)?).map(drop)
}

/// The SHA-256 of a file's contents, or of the names and hashes of a folder's entries.
///
/// # Errors
///
/// When something can't be read.
pub fn digest(path: &Path) -> io::Result<[u8; 32]> {
    let mut hash = Sha256::new();
    if path.is_dir() {
        for name in names_in(path)? {
            hash.update(format!("{name}/"));
            hash.update(digest(&path.join(name))?);
        }
    } else {
        let (mut file, mut buffer) = (File::open(path)?, vec![0; 1 << 16]);
        while let count @ 1.. = file.read(&mut buffer)? {
            hash.update(&buffer[..count]);
        }
    }
    Ok(hash.finalize().into())
}

/// The sorted names of a folder's entries, hidden ones included.
///
/// # Errors
///
/// When it can't be read.
pub fn names_in(folder: &Path) -> io::Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        names.push(entry?.file_name().to_string_lossy().into_owned());
    }
    names.sort();
    Ok(names)
}
