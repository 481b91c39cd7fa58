//! Small files that a profile can't do without, and therefore stores twice.
//!
//! The second copy has [`COPY`] after the name. It is written after the first, so the first is the
//! newer one whenever it is whole. Reading replaces a copy that is missing, damaged or behind.

use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use zeroize::Zeroizing;

use super::durable_file::{self, beside};

pub(crate) const COPY: &str = ".copy";

/// Ends the name of an empty file, which records that a damaged file was replaced by its twin.
pub(crate) const REPAIRED: &str = ".repaired";

/// The most that is read of a file.
pub(crate) const BYTES_MAX: u64 = 1024 * 1024;

pub(crate) type Bytes = Zeroizing<Vec<u8>>;

pub(crate) fn paths(path: &Path) -> [PathBuf; 2] {
    [path.to_owned(), beside(path, COPY)]
}

/// Replaces both copies, durably. Once the first is written, a failure of the second is left to
/// the next [`read`].
pub(crate) fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    durable_file::replace(path, bytes)?;
    drop(durable_file::replace(&beside(path, COPY), bytes));
    Ok(())
}

/// Like [`write`], for a file that changes often: the second copy isn't synced.
pub(crate) fn write_often(path: &Path, bytes: &[u8]) -> io::Result<()> {
    durable_file::replace(path, bytes)?;
    drop(overwrite(&beside(path, COPY), bytes));
    Ok(())
}

/// Writes a private file in place, without a sync. ext4 would flush one that is truncated to
/// nothing or renamed over another.
pub(crate) fn overwrite(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut options = durable_file::private();
    let mut file = options
        .write(true)
        .create(true)
        .truncate(false)
        .open(path)?;
    file.write_all(bytes)?;
    file.set_len(bytes.len() as u64)
}

/// Returns the first copy that `is_whole` accepts, and makes the other one equal to it. If neither
/// is whole, returns a damaged one and changes nothing. `None` means that both are missing.
pub(crate) fn read(path: &Path, is_whole: impl Fn(&[u8]) -> bool) -> io::Result<Option<Bytes>> {
    let [first_path, second_path] = paths(path);
    let whole = |copy: &Option<Bytes>| copy.as_ref().is_some_and(|bytes| is_whole(bytes));
    let (first, second) = match (read_one(&first_path), read_one(&second_path)) {
        // The unreadable one is left alone, because it may be the newer one.
        (Ok(good), Err(_)) | (Err(_), Ok(good)) if whole(&good) => return Ok(good),
        (first, second) => (first?, second?),
    };
    // A second copy that is missing or behind is no damage: a crash or an earlier release leaves that.
    let (good, other_path, is_damage) = match (whole(&first), whole(&second)) {
        _ if first == second => return Ok(first),
        (false, false) => return Ok(first.or(second)),
        (true, is_whole) => (first, second_path, second.is_some() && !is_whole),
        (false, true) => (second, first_path, true),
    };
    // On a full disk the good copy still serves.
    if let Some(bytes) = &good
        && durable_file::replace(&other_path, bytes).is_ok()
        && is_damage
    {
        drop(overwrite(&beside(&other_path, REPAIRED), &[]));
    }
    Ok(good)
}

/// Reads one file, or `None` if it is missing.
pub(crate) fn read_one(path: &Path) -> io::Result<Option<Bytes>> {
    let file = match std::fs::File::open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        file => file?,
    };
    // The exact capacity, so that growing never leaves a copy of a key behind.
    let length = file.metadata()?.len().min(BYTES_MAX);
    let mut bytes = Zeroizing::new(Vec::with_capacity(length.try_into().unwrap_or_default()));
    file.take(BYTES_MAX).read_to_end(&mut bytes)?;
    Ok(Some(bytes))
}

pub(crate) fn remove(path: &Path) -> io::Result<()> {
    durable_file::remove_unsynced(&beside(path, COPY))?;
    durable_file::remove(path)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn is_whole(bytes: &[u8]) -> bool {
        bytes.ends_with(b".")
    }

    #[test]
    fn whole_copy_replaces_the_other_and_only_damage_is_recorded() {
        let (old, new, cut) = (Some("old."), Some("new."), Some("ne"));
        for (found, expected, repaired) in [
            ([new, old], [new, new], None),
            ([new, None], [new, new], None),
            ([new, cut], [new, new], Some("f.copy.repaired")),
            ([cut, old], [old, old], Some("f.repaired")),
            ([None, old], [old, old], Some("f.repaired")),
            ([cut, Some("")], [cut, Some("")], None),
            ([None, None], [None, None], None),
        ] {
            let folder = tempfile::tempdir().unwrap();
            let path = folder.path().join("f");
            for (path, text) in paths(&path).iter().zip(found) {
                text.inspect(|text| fs::write(path, text).unwrap());
            }
            let read = read(&path, is_whole).unwrap();
            assert_eq!(
                read.as_deref().map(Vec::as_slice),
                expected[0].map(str::as_bytes)
            );
            let stored = paths(&path).map(|path| fs::read_to_string(path).ok());
            assert_eq!(stored.each_ref().map(Option::as_deref), expected);
            let marks = ["f.repaired", "f.copy.repaired"].into_iter();
            let marks = Vec::from_iter(marks.filter(|mark| folder.path().join(mark).exists()));
            assert_eq!(marks, Vec::from_iter(repaired), "{found:?}");
        }
    }
}
