//! Buffers data that doesn't come from a file, such as standard input, until it is sent.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Mutex;

use sealpost_protocol::limit::{TAG_BYTES, TRANSFER_BYTES_MAX};
use sealpost_protocol::transfer::PayloadKey;

use crate::os::durable_file::create_private_directory;
use crate::os::mutex::lock;
use crate::os::system_rng;

/// The size of the plaintext in one sealed block. Chunks don't align with blocks, so one block is
/// decrypted twice for each chunk. Smaller blocks would need more memory for their keys.
pub(crate) const BLOCK_BYTES: usize = 128 * 1024;
const SEALED_BLOCK_BYTES: usize = BLOCK_BYTES + TAG_BYTES;

/// An encrypted temporary file without a name. Its keys are only in memory, so nothing readable
/// is left on the disk, even after a crash.
pub struct Spool {
    file: Mutex<File>,
    /// One key for each block in the file.
    keys: Vec<PayloadKey>,
    /// The plaintext that hasn't been written to the file yet: at most one block.
    tail: Vec<u8>,
}

redacted_debug!(Spool(..));

impl Spool {
    /// Creates an empty spool in `folder`, and the folder if it is missing.
    ///
    /// # Errors
    ///
    /// Any I/O error.
    pub fn new(folder: impl AsRef<Path>) -> io::Result<Self> {
        create_private_directory(folder.as_ref())?;
        Ok(Self {
            file: Mutex::new(tempfile::tempfile_in(folder)?),
            keys: Vec::new(),
            tail: Vec::new(),
        })
    }

    /// Appends bytes. After an error, only some of them may have been appended.
    ///
    /// # Errors
    ///
    /// `FileTooLarge` beyond the size limit of a transfer. Any I/O error.
    pub fn append(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        if self.len() + bytes.len() as u64 > TRANSFER_BYTES_MAX {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        while !bytes.is_empty() {
            if self.tail.len() == BLOCK_BYTES {
                self.write_tail()?;
            }
            let (part, rest) = bytes.split_at(bytes.len().min(BLOCK_BYTES - self.tail.len()));
            self.tail.extend_from_slice(part);
            bytes = rest;
        }
        Ok(())
    }

    /// How many bytes were appended.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.keys.len() as u64 * BLOCK_BYTES as u64 + self.tail.len() as u64
    }

    /// Whether nothing was appended.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Fills `buffer` from a range that lies within the spool.
    pub(crate) fn read_at(&self, mut offset: u64, mut buffer: &mut [u8]) -> io::Result<()> {
        let mut opened = Vec::new();
        while !buffer.is_empty() {
            let index = (offset / BLOCK_BYTES as u64) as usize;
            let block = if let Some(key) = self.keys.get(index) {
                opened.resize(SEALED_BLOCK_BYTES, 0);
                self.with_block(index, |file| file.read_exact(&mut opened))?;
                key.open(&mut opened)
                    .map_err(|_| io::ErrorKind::InvalidData)?;
                &opened
            } else {
                &self.tail
            };
            let skip = (offset % BLOCK_BYTES as u64) as usize;
            let length = buffer.len().min(BLOCK_BYTES - skip);
            let bytes = block.get(skip..skip + length);
            let (part, rest) = buffer.split_at_mut(length);
            part.copy_from_slice(bytes.ok_or(io::ErrorKind::UnexpectedEof)?);
            offset += length as u64;
            buffer = rest;
        }
        Ok(())
    }

    fn write_tail(&mut self) -> io::Result<()> {
        let mut sealed = Vec::with_capacity(SEALED_BLOCK_BYTES);
        sealed.extend_from_slice(&self.tail);
        let key = PayloadKey::seal(&mut sealed, &mut system_rng()).map_err(io::Error::other)?;
        self.with_block(self.keys.len(), |file| file.write_all(&sealed))?;
        self.keys.push(key);
        self.tail.clear();
        Ok(())
    }

    fn with_block(
        &self,
        index: usize,
        access: impl FnOnce(&mut File) -> io::Result<()>,
    ) -> io::Result<()> {
        let mut file = lock(&self.file);
        file.seek(SeekFrom::Start(index as u64 * SEALED_BLOCK_BYTES as u64))?;
        access(&mut file)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spool_has_no_name_and_no_plaintext_and_detects_damage() {
        let folder = tempfile::tempdir().unwrap();
        let mut spool = Spool::new(folder.path()).unwrap();
        spool.append(&b"secret! ".repeat(BLOCK_BYTES / 4)).unwrap();
        #[cfg(unix)]
        assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 0);
        let mut stored = vec![0; SEALED_BLOCK_BYTES];
        let read = spool.with_block(0, |file| file.read_exact(&mut stored));
        read.unwrap();
        assert!(!stored.windows(7).any(|bytes| bytes == b"secret!"));

        let damaged = spool.with_block(0, |file| file.write_all(&[!stored[0]]));
        damaged.unwrap();
        let error = spool.read_at(0, &mut [0; 8]).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
    }
}
