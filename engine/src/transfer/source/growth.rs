//! Lets a log be sent at its scanned length while it grows.
//!
//! Size and time can't tell a log that grew from a file that was rewritten and is now longer. The
//! scan therefore hashes each block of a file that may be a log. Once such a file has changed, a
//! block is sent only if it still has its hash. Hashing every file would read all data twice.
//!
//! The hash needn't resist an attack: whoever can write the file chooses its contents anyway.

use std::fs::{File, Metadata};
use std::io::{self, Read, Seek, SeekFrom};
use std::path::Path;
use std::time::Duration;

use twox_hash::XxHash3_128;

/// How many bytes of one transfer are hashed at most, because its offer waits for that.
pub(super) const HASHED_BYTES_MAX: u64 = 4 << 30;

/// The size of a hashed block. It is part of the stored format, as is [`HASH_BYTES`].
pub(super) const BLOCK_BYTES: u64 = 256 << 10;
const HASH_BYTES: usize = 16;

/// A file that hasn't been written for this long isn't expected to grow.
const IDLE_MAX: Duration = Duration::from_secs(7 * 24 * 60 * 60);

/// How much of a file's start decides whether it is text.
const SAMPLE_BYTES: usize = 512;
const ESCAPE: u8 = 0x1b;

/// Whether a newly opened file was written recently, and is text or is called `*.log`.
pub(super) fn may_be_log(path: &Path, mut file: &File, metadata: &Metadata) -> io::Result<bool> {
    let idle = metadata
        .modified()
        .ok()
        .and_then(|time| time.elapsed().ok());
    if idle.is_some_and(|idle| idle > IDLE_MAX) {
        return Ok(false);
    }
    let mut sample = [0; SAMPLE_BYTES];
    let length = file.read(&mut sample)?;
    let is_text = |byte: &u8| *byte >= b' ' || byte.is_ascii_whitespace() || *byte == ESCAPE;
    let is_named_log = path.extension().is_some_and(|extension| extension == "log");
    Ok(is_named_log || sample[..length].iter().all(is_text))
}

/// Returns the concatenated hashes of the blocks in the first `size` bytes.
pub(super) fn hash_blocks(file: &File, size: u64) -> io::Result<Vec<u8>> {
    let (mut hashes, mut block) = (Vec::new(), Vec::new());
    for index in 0..size.div_ceil(BLOCK_BYTES) {
        hashes.extend(read_block(file, size, index, &mut block)?);
    }
    Ok(hashes)
}

/// Fills `buffer` from a range within the first `size` bytes. Returns `false` if a block differs
/// from its hash, and fails with `UnexpectedEof` if the file has become too short.
pub(super) fn read_verified(
    file: &File,
    size: u64,
    hashes: &[u8],
    mut offset: u64,
    mut buffer: &mut [u8],
) -> io::Result<bool> {
    let (hashes, _) = hashes.as_chunks::<HASH_BYTES>();
    let mut block = Vec::new();
    while !buffer.is_empty() {
        let index = offset / BLOCK_BYTES;
        if hashes.get(index as usize) != Some(&read_block(file, size, index, &mut block)?) {
            return Ok(false);
        }
        let bytes = &block[(offset % BLOCK_BYTES) as usize..];
        let length = bytes.len().min(buffer.len());
        let (part, rest) = buffer.split_at_mut(length);
        part.copy_from_slice(&bytes[..length]);
        offset += length as u64;
        buffer = rest;
    }
    Ok(true)
}

/// Reads a block and returns its hash.
fn read_block(
    mut file: &File,
    size: u64,
    index: u64,
    block: &mut Vec<u8>,
) -> io::Result<[u8; HASH_BYTES]> {
    let start = index * BLOCK_BYTES;
    block.resize((size - start).min(BLOCK_BYTES) as usize, 0);
    file.seek(SeekFrom::Start(start))?;
    file.read_exact(block)?;
    Ok(XxHash3_128::oneshot(block).to_be_bytes())
}
