//! Reads a transfer from local data: the copy in the profile, the sender's source or saved files.

use std::ops::Range;
use std::sync::Arc;

use sealpost_protocol::transfer::{ChunkSealer, Listing, TransferSeed};

use super::handle::Transfer;
use super::source::Source;
use super::{TransferError, Transfers, blocking};
use crate::core::transfer::{Failure, Fault, UploadState};
use crate::os::mutex::lock;
use crate::os::system_rng;

/// Produces sealed chunks from the sender's source files.
pub(super) struct Sealing {
    pub(super) source: Source,
    pub(super) sealer: ChunkSealer,
}

impl Sealing {
    pub(super) fn new(seed: &TransferSeed, source: Source) -> Result<Self, Failure> {
        let listing = source.listing();
        let sealer = ChunkSealer::new(seed, listing.encode(), listing.content_bytes());
        Ok(Self {
            sealer: sealer.ok_or(Failure::TooLarge)?,
            source,
        })
    }

    pub(super) fn seal(&self, index: u32, chunk: &mut Vec<u8>) -> Result<(), TransferError> {
        let read = |offset, content: &mut [u8]| Ok(self.source.read_at(offset, content)?);
        self.sealer.seal(index, chunk, &mut system_rng(), read)
    }
}

impl Transfers {
    /// Returns the list of a transfer's files and folders.
    ///
    /// # Errors
    ///
    /// [`TransferError::NotHere`] if the listing isn't downloaded. Also fails if it is damaged.
    pub async fn listing(&self, position: u64) -> Result<Listing, TransferError> {
        self.read_locally(self.load(position).await?, Transfer::listing)
            .await
    }

    /// Returns the decrypted bytes in `range` of the concatenated files, clipped to their end.
    ///
    /// # Errors
    ///
    /// [`TransferError::NotHere`] if the range isn't downloaded. Also fails if it is unreadable.
    pub async fn read(&self, position: u64, range: Range<u64>) -> Result<Vec<u8>, TransferError> {
        let read = |transfer: &Transfer| transfer.read_content(range);
        self.read_locally(self.load(position).await?, read).await
    }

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

    /// Returns a sealed chunk to forward to a phone, or `None` if this device doesn't have it.
    ///
    /// # Errors
    ///
    /// Fails if the transfer is unknown, or its local copy or source files can't be read.
    pub async fn chunk(&self, position: u64, index: u32) -> Result<Option<Vec<u8>>, TransferError> {
        let mut chunk = Vec::new();
        let read =
            move |transfer: &Transfer| transfer.read_sealed(index, &mut chunk).map(|()| chunk);
        match self.read_locally(self.load(position).await?, read).await {
            Err(TransferError::NotHere) => Ok(None),
            chunk => chunk.map(Some),
        }
    }

    /// Loads a transfer, and reads one chunk of its source or saved files to learn whether they have
    /// gone or are back.
    pub(super) async fn load_rechecked(
        &self,
        position: u64,
    ) -> Result<Arc<Transfer>, TransferError> {
        let transfer = self.load(position).await?;
        let (plan, held) = transfer.plan();
        if plan.has_files() && !held.is_kept() {
            let index = plan.unreadable_chunk.unwrap_or(0);
            let read = move |transfer: &Transfer| transfer.read_sealed(index, &mut Vec::new());
            let read = self.read_locally(Arc::clone(&transfer), read).await;
            if plan.unreadable_chunk.is_some() && read.is_ok() {
                self.change(position, |transfer| transfer.set_files_readable(true))
                    .await?;
            }
        }
        Ok(transfer)
    }

    /// Runs `read` on a thread that may block. If it finds the source or the saved files changed or
    /// missing, the transfer no longer counts as readable, so that it can be downloaded again.
    async fn read_locally<T: Send + 'static>(
        &self,
        transfer: Arc<Transfer>,
        read: impl FnOnce(&Transfer) -> Result<T, TransferError> + Send + 'static,
    ) -> Result<T, TransferError> {
        let position = transfer.position;
        let is_uploaded = transfer.plan().0.upload == UploadState::Done;
        let outcome = blocking(move || read(&transfer)).await;
        match outcome.as_ref().err().cloned().map(Fault::from) {
            Some(Fault::Failed(Failure::SourceChanged | Failure::SourceMissing)) if is_uploaded => {
                self.change(position, |transfer| transfer.set_files_readable(false))
                    .await?;
                Err(TransferError::NotHere)
            }
            _ => outcome,
        }
    }
}

// These methods block on disk I/O.
impl Transfer {
    pub(super) fn read_sealed(&self, index: u32, chunk: &mut Vec<u8>) -> Result<(), TransferError> {
        let held = self.live().held;
        if index < held.kept {
            self.storage
                .read_chunk(index, chunk)
                .map_err(|_| Failure::Damaged.into())
        } else if index < held.chunks {
            self.read_from_files(index, chunk)
        } else {
            Err(TransferError::NotHere)
        }
    }

    /// Like [`Self::read_sealed`], but makes sure that the chunk is the one that was offered.
    pub(super) fn read_verified(
        &self,
        index: u32,
        chunk: &mut Vec<u8>,
    ) -> Result<(), TransferError> {
        if self.is_unverifiable(index) {
            return Err(TransferError::NotHere);
        }
        self.read_sealed(index, chunk)?;
        if index < self.live().held.kept {
            self.offer.access.verify(index, chunk)?;
        }
        Ok(())
    }

    pub(super) fn listing(&self) -> Result<Listing, TransferError> {
        let (plan, held) = self.plan();
        if plan.has_source {
            return Ok(self.sealing()?.source.listing().clone());
        }
        let (mut encoded, mut chunk) = (Vec::new(), Vec::new());
        for index in 0..held.listing_chunks {
            self.read_sealed(index, &mut chunk)?;
            encoded.extend_from_slice(self.offer.access.open(index, &mut chunk)?.0);
        }
        let listing = Listing::decode(&encoded).ok();
        Ok(listing
            .filter(|listing| self.offer.describes(listing))
            .ok_or(Failure::Damaged)?)
    }

    pub(super) fn read_content(&self, range: Range<u64>) -> Result<Vec<u8>, TransferError> {
        let access = &self.offer.access;
        let (mut offset, end) = (range.start, range.end.min(access.content_bytes()));
        let (mut bytes, mut chunk) = (Vec::new(), Vec::new());
        while offset < end {
            let index = access.chunk_of(offset);
            self.read_sealed(index, &mut chunk)?;
            let (held, (_, content)) =
                (access.parts(index).content, access.open(index, &mut chunk)?);
            let next = held.end.min(end);
            bytes.extend_from_slice(
                &content[(offset - held.start) as usize..(next - held.start) as usize],
            );
            offset = next;
        }
        Ok(bytes)
    }

    /// Returns a part of the contents of a chunk in the profile.
    fn read_kept_part(&self, index: u32, part: Range<usize>) -> Result<Vec<u8>, TransferError> {
        let mut chunk = Vec::new();
        let read = self.storage.read_chunk(index, &mut chunk);
        read.map_err(|_| Failure::Damaged)?;
        // The profile keeps only chunks that this device has signed or verified.
        let (_, content) = self.offer.access.open_verified(index, &mut chunk)?;
        Ok(content[part].to_vec())
    }

    pub(super) fn sealing(&self) -> Result<Arc<Sealing>, TransferError> {
        if let Some(sealing) = lock(&self.sealing).clone() {
            return Ok(sealing);
        }
        let stored = self.storage.source()?;
        let source = stored.and_then(|bytes| Source::decode(&bytes, self.group.home()));
        let sealing = Arc::new(Sealing::new(
            &self.seed()?,
            source.ok_or(Failure::SourceMissing)?,
        )?);
        *lock(&self.sealing) = Some(Arc::clone(&sealing));
        Ok(sealing)
    }
}
