//! Reads a transfer's contents one chunk at a time, for a caller that streams them.

use std::ops::Range;

use super::handle::Transfer;
use super::{Failure, TransferError, Transfers, blocking};

impl Transfers {
    /// Like [`Self::read`], but stops at the end of the chunk in which `range` starts. A caller
    /// that continues from there has each chunk decrypted only once.
    ///
    /// # Errors
    ///
    /// As [`Self::read`].
    pub async fn read_some(
        &self,
        position: u64,
        range: Range<u64>,
    ) -> Result<Vec<u8>, TransferError> {
        let transfer = self.load(position).await?;
        let index = transfer.offer.access.chunk_of(range.start);
        let held = transfer.offer.access.parts(index).content;
        let (start, end) = (range.start, range.end.min(held.end));
        if start >= end || index >= transfer.plan().1.kept {
            return self.read(position, start..end).await;
        }
        let part = (start - held.start) as usize..(end - held.start) as usize;
        blocking(move || transfer.read_kept_part(index, part)).await
    }
}

impl Transfer {
    /// Returns a part of the contents of a chunk in the profile. Blocks on disk I/O.
    fn read_kept_part(&self, index: u32, part: Range<usize>) -> Result<Vec<u8>, TransferError> {
        let mut chunk = Vec::new();
        let read = self.storage.read_chunk(index, &mut chunk);
        read.map_err(|_| Failure::Damaged)?;
        // The profile keeps only chunks that this device has signed or verified.
        let (_, content) = self.offer.access.open_verified(index, &mut chunk)?;
        Ok(content[part].to_vec())
    }
}
