//! Reads an encrypted database without SQLite, which would hide free pages and unused space.

use std::fs;
use std::path::Path;

use aws_lc_rs::cipher::{AES_256, DecryptingKey, DecryptionContext, UnboundCipherKey};

const PAGE_BYTES: usize = 4096;
/// Each page ends with its IV and its HMAC.
const RESERVED_BYTES: usize = 16 + 64;
/// The first page begins with the salt.
const SALT_BYTES: usize = 16;
const WAL_HEADER_BYTES: usize = 32;
const FRAME_HEADER_BYTES: usize = 24;
const FRAME_BYTES: usize = FRAME_HEADER_BYTES + PAGE_BYTES;

/// Whether `needle` is anywhere in the decrypted pages of the database or its WAL.
///
/// # Panics
///
/// If the file can't be read, or `key` isn't its raw key.
#[must_use]
pub fn contains(database: &Path, key: &[u8; 32], needle: &str) -> bool {
    String::from_utf8_lossy(&pages(database, key)).contains(needle)
}

/// Like [`contains`], for bytes such as a key.
///
/// # Panics
///
/// If the file can't be read, or `key` isn't its raw key.
#[must_use]
pub fn contains_bytes(database: &Path, key: &[u8; 32], needle: &[u8]) -> bool {
    let pages = pages(database, key);
    pages.windows(needle.len()).any(|bytes| bytes == needle)
}

/// Returns the decrypted pages of the database, followed by those of its WAL.
///
/// # Panics
///
/// If the file can't be read, or `key` isn't its raw key.
#[must_use]
pub fn pages(database: &Path, key: &[u8; 32]) -> Vec<u8> {
    let file = fs::read(database).expect("the database can be read");
    let mut wal = database.as_os_str().to_owned();
    wal.push("-wal");
    let wal = fs::read(wal).unwrap_or_default();
    let frames = wal.get(WAL_HEADER_BYTES..).unwrap_or_default();
    let (frames, _) = frames.as_chunks::<FRAME_BYTES>();
    let logged = frames.iter().map(|frame| {
        (
            frame[..4] == 1_u32.to_be_bytes(),
            &frame[FRAME_HEADER_BYTES..],
        )
    });
    let (pages, _) = file.as_chunks::<PAGE_BYTES>();
    let pages = pages
        .iter()
        .enumerate()
        .map(|(index, page)| (index == 0, page.as_slice()));
    let plain: Vec<u8> = pages
        .chain(logged)
        .flat_map(|(is_first, page)| decrypt(key, page, is_first))
        .collect();
    let text = String::from_utf8_lossy(&plain);
    assert!(text.contains("CREATE TABLE"), "the key is wrong");
    plain
}

/// Counts the transactions in the database's WAL, which are those since the last checkpoint.
///
/// # Panics
///
/// If the database has no WAL.
#[must_use]
pub fn commits(database: &Path) -> usize {
    let mut wal = database.as_os_str().to_owned();
    wal.push("-wal");
    let wal = fs::read(wal).expect("the database has a WAL");
    let (header, frames) = wal.split_at_checked(WAL_HEADER_BYTES).unwrap_or_default();
    // A current frame repeats the header's salts, and the last of a transaction holds a page count.
    let is_commit =
        |frame: &&[u8; FRAME_BYTES]| frame[8..16] == header[16..24] && frame[4..8] != [0; 4];
    let (frames, _) = frames.as_chunks::<FRAME_BYTES>();
    frames.iter().filter(is_commit).count()
}

fn decrypt(key: &[u8; 32], page: &[u8], is_first: bool) -> Vec<u8> {
    let (content, reserved) = page.split_at(PAGE_BYTES - RESERVED_BYTES);
    let mut content = content[if is_first { SALT_BYTES } else { 0 }..].to_vec();
    let iv = reserved[..16].try_into().expect("an IV has 16 bytes");
    UnboundCipherKey::new(&AES_256, key)
        .and_then(DecryptingKey::cbc)
        .and_then(|key| {
            key.decrypt(&mut content, DecryptionContext::Iv128(iv))
                .map(drop)
        })
        .expect("a page is whole blocks");
    content
}
