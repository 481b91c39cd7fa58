//! The small files that operators handle: configuration, keys, certificates and markers.

use std::fs::{self, File};
use std::io::{self, Read, Write as _};
use std::path::Path;

use encoding_rs::UTF_8;
use zeroize::Zeroizing;

use super::folder::{folder_of, sync_folder};
use super::fsync;

/// The size limit of a file.
const BYTES_MAX: u64 = 1 << 20;

/// Reads UTF-8, or UTF-16 with a byte order mark, and removes the mark. The result may hold a key,
/// so it is zeroized on drop.
///
/// # Errors
///
/// [`io::ErrorKind::FileTooLarge`] above 1 MiB, [`io::ErrorKind::InvalidData`] for any other
/// encoding, or the error of `source`.
pub fn read(source: impl Read) -> io::Result<Zeroizing<String>> {
    let invalid = |cause: String| io::Error::new(io::ErrorKind::InvalidData, cause);
    let bytes = read_bytes(source)?;
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    let text = Zeroizing::new(text.into_owned());
    if is_malformed {
        let valid = text
            .split(char::REPLACEMENT_CHARACTER)
            .next()
            .unwrap_or_default();
        return Err(invalid(format!(
            "not valid UTF-8 (line {})",
            valid.split('\n').count()
        )));
    }
    if text.contains('\0') {
        let cause = "it contains NUL bytes, like UTF-16 without a byte order mark";
        return Err(invalid(cause.to_owned()));
    }
    Ok(text)
}

/// Reads a PEM file. Comments between its sections may have any encoding, and a chain that was
/// concatenated from several files may have a byte order mark before each section.
pub(crate) fn read_pem(source: impl Read) -> io::Result<Zeroizing<String>> {
    let bytes = read_bytes(source)?;
    let text = Zeroizing::new(UTF_8.decode(&bytes).0.into_owned());
    Ok(Zeroizing::new(text.replace('\u{feff}', "")))
}

/// Durably creates a file, and its folder if that is missing.
///
/// # Errors
///
/// The file exists or can't be written.
pub fn create(path: &Path, text: &str) -> io::Result<()> {
    let folder = folder_of(path);
    fs::create_dir_all(folder)?;
    let mut file = File::create_new(path)?;
    file.write_all(text.as_bytes())?;
    fsync::all(&file)?;
    sync_folder(folder)
}

/// Removes the white space and byte order marks around a value.
#[must_use]
pub fn trim(value: &str) -> &str {
    value.trim_matches(|character: char| character.is_whitespace() || character == '\u{feff}')
}

fn read_bytes(source: impl Read) -> io::Result<Zeroizing<Vec<u8>>> {
    // A key fits without reallocation, which would leave a copy in freed memory.
    let mut bytes = Zeroizing::new(Vec::with_capacity(8_192));
    if source.take(BYTES_MAX + 1).read_to_end(&mut bytes)? as u64 > BYTES_MAX {
        let cause = format!("it is larger than {} MiB", BYTES_MAX >> 20);
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, cause));
    }
    Ok(bytes)
}
