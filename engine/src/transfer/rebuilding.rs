//! Produces sealed chunks from ordinary files: the sender's source, or those that were saved. All
//! I/O in this module is blocking.
//!
//! A device records each chunk's salt and signature when it first seals or saves it. With those, the
//! same bytes give the same chunk again, and other bytes fail the signature.

use std::sync::Arc;

use super::TransferError;
use super::folder::SavedFiles;
use super::handle::Transfer;
use crate::core::transfer::{Failure, UploadState};
use crate::os::drive_call;
use crate::os::mutex::lock;

/// The saved files, ready to be read.
pub(super) struct SavedCopy {
    /// The save for which the profile's copy was dropped, if there is one.
    only_copy: Option<Arc<SavedFiles>>,
    last_save: Arc<SavedFiles>,
    encoded_listing: Vec<u8>,
}

impl Transfer {
    /// Reads a chunk from the source or from the saved files. It also tries files that were
    /// missing before, because their drive may be back.
    pub(super) fn read_from_files(
        &self,
        index: u32,
        chunk: &mut Vec<u8>,
    ) -> Result<(), TransferError> {
        // The only copy was found in a safe place, whereas the source may be on a dead share.
        let has_only_copy = (self.live().record.as_ref()).is_some_and(|it| it.only_copy.is_some());
        let saved = has_only_copy.then(|| self.read_from_saved(index, chunk));
        if saved == Some(Ok(())) {
            return Ok(());
        }
        let Err(source_error) = self.read_from_source(index, chunk) else {
            return Ok(());
        };
        let Err(saved_error) = saved.unwrap_or_else(|| self.read_from_saved(index, chunk)) else {
            return Ok(());
        };
        self.live().failed_chunk = index;
        Err(match self.plan().0 {
            plan if !plan.has_files() || plan.unreadable_chunk.is_some() => TransferError::NotHere,
            plan if plan.has_source => source_error,
            _ => saved_error,
        })
    }

    /// Records whether the source or the saved files can be relied on, after reading them.
    pub(super) fn set_files_readable(&self, are_readable: bool) -> Result<(), TransferError> {
        let failed = (!are_readable).then(|| self.live().failed_chunk);
        self.update(|record| record.plan.unreadable_chunk = failed)
    }

    fn read_from_source(&self, index: u32, chunk: &mut Vec<u8>) -> Result<(), TransferError> {
        let (sealing, plan) = (self.sealing()?, self.plan().0);
        // Until the first upload is complete, a crash may have left a stamp half written.
        let is_first_upload = plan.upload == UploadState::Pending;
        if let Some(stamp) = self.storage.stamp(index).filter(|_| !is_first_upload) {
            let read = |offset, content: &mut [u8]| Ok(sealing.source.read_at(offset, content)?);
            let (access, listing) = (&self.offer.access, sealing.sealer.listing());
            return access
                .rebuild(index, &stamp, listing, chunk, read)
                .map_err(as_changed);
        }
        if !plan.has_source {
            return Err(TransferError::NotHere);
        }
        sealing
            .seal(index, chunk)
            .inspect_err(|error| self.note_failed_source(error))?;
        if !self.is_unverifiable(index) {
            self.storage.set_stamp(index, chunk);
        }
        Ok(())
    }

    /// Whether a chunk was uploaded from the source without a stamp, as release 0.2 did. Nothing
    /// then proves that the source still has the bytes that the other members got.
    pub(super) fn is_unverifiable(&self, index: u32) -> bool {
        let (plan, held) = self.plan();
        let was_uploaded = (held.kept..self.live().uploaded).contains(&index);
        was_uploaded && plan.upload != UploadState::Pending && self.storage.stamp(index).is_none()
    }

    fn read_from_saved(&self, index: u32, chunk: &mut Vec<u8>) -> Result<(), TransferError> {
        let found = self.saved_copy().zip(self.storage.stamp(index));
        let (copy, stamp) = found.ok_or(Failure::SourceMissing)?;
        let (access, listing) = (&self.offer.access, &copy.encoded_listing);
        let mut rebuild = |files: &Arc<SavedFiles>| {
            let read = |offset, content: &mut [u8]| {
                let (files, mut bytes) = (Arc::clone(files), vec![0; content.len()]);
                let read = move || files.read_at(offset, &mut bytes).map(|()| bytes);
                let bytes = drive_call::run(|silence| self.gives_up(silence), read);
                content.copy_from_slice(&bytes.map_err(|_| Failure::SourceMissing)?);
                Ok(())
            };
            access
                .rebuild(index, &stamp, listing, chunk, read)
                .map_err(as_changed)
        };
        match copy.only_copy.as_ref().map(&mut rebuild) {
            Some(Ok(())) => Ok(()),
            _ => rebuild(&copy.last_save),
        }
    }

    fn saved_copy(&self) -> Option<Arc<SavedCopy>> {
        let mut cached = lock(&self.saved_copy);
        if cached.is_none() {
            let last_save = SavedFiles::decode(&self.saved_files().ok()??, self.group.home())?;
            let (listing, place) = (last_save.listing(), self.record().only_copy);
            *cached = Some(Arc::new(SavedCopy {
                only_copy: place.map(|place| Arc::new(place.files(listing.clone()))),
                encoded_listing: listing.encode(),
                last_save: Arc::new(last_save),
            }));
        }
        cached.clone()
    }

    /// Records where a save has put the files. The save succeeds even if that can't be stored.
    pub(super) fn note_saved_files(&self, files: &SavedFiles) {
        let is_stored = self.set_saved_files(&files.encode()).is_ok();
        *lock(&self.saved_copy) = None;
        if let Some(record) = &mut self.live().record {
            record.saved_at_ms = self.group.engine.now_ms();
            record.plan.has_saved_files = is_stored || record.only_copy.is_some();
            record.plan.unreadable_chunk.take_if(|_| is_stored);
        }
    }

    /// Frees the cached listings of the source and the saved files, which can be large.
    pub(super) fn drop_readers(&self) {
        *lock(&self.sealing) = None;
        *lock(&self.saved_copy) = None;
    }
}

/// A rebuilt chunk fails its signature if a file has changed.
fn as_changed(error: TransferError) -> TransferError {
    match error {
        TransferError::Failed(Failure::Damaged) => Failure::SourceChanged.into(),
        other => other,
    }
}
