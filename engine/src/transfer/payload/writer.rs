//! Saves a received stream. A file is written as it arrives. An archive has its directory at the
//! end, so it first goes into an encrypted [`Spool`] on the destination's disk.

use std::cell::RefCell;
use std::io;
use std::path::PathBuf;

use rawzip::ReaderAt;
use sealpost_protocol::transfer::{FileAttributes, Listing, safe_item_name};
use sealpost_protocol::wormhole::files::Offer;

use super::partial::{Partial, Save};
use super::unpack::{Unpacker, deduct};
use super::{check_limits, undated_entry};
use crate::transfer::source::SPOOL_BLOCK_BYTES;
use crate::transfer::{Changes, Destination, Failure, Spool, TransferError};

/// Saves the stream of an accepted offer. Dropping it removes whatever it has written.
pub(in crate::transfer) struct PayloadWriter {
    offer: Offer,
    missing_bytes: u64,
    output: Output,
}

enum Output {
    File(Box<Save>),
    Archive(Spool, Partial),
}

impl PayloadWriter {
    /// Prepares the destination.
    ///
    /// # Errors
    ///
    /// The offer exceeds a limit, or the destination lacks room or can't be written.
    pub(in crate::transfer) fn create(
        offer: &Offer,
        destination: Destination,
    ) -> Result<Self, TransferError> {
        check_limits(offer)?;
        Ok(Self {
            offer: offer.clone(),
            missing_bytes: offer.stream_bytes,
            output: Output::create(offer, destination).map_err(TransferError::destination)?,
        })
    }

    /// Appends to the stream.
    ///
    /// # Errors
    ///
    /// [`Failure::Damaged`] beyond the offered size. The destination is full or can't be written.
    pub(in crate::transfer) fn write(&mut self, bytes: &[u8]) -> Result<(), TransferError> {
        deduct(&mut self.missing_bytes, bytes.len() as u64)?;
        let written = match &mut self.output {
            Output::File(save) => save.write(bytes),
            Output::Archive(spool, _) => spool.append(bytes),
        };
        written.map_err(TransferError::destination)
    }

    /// Unpacks an archive, and makes the item durable under a free name. Returns its path and how it
    /// differs from the original.
    ///
    /// # Errors
    ///
    /// As [`Self::write`] and [`Unpacker::open`]. [`Failure::Damaged`] if the stream is incomplete,
    /// and [`Failure::Cancelled`] once `is_cancelled` returns `true`.
    pub(in crate::transfer) fn finish(
        self,
        is_cancelled: impl Fn() -> bool,
    ) -> Result<(PathBuf, Changes), TransferError> {
        if self.missing_bytes > 0 {
            return Err(Failure::Damaged.into());
        }
        let check_cancelled = || (!is_cancelled()).then_some(()).ok_or(Failure::Cancelled);
        let mut save = match self.output {
            Output::File(save) => *save,
            Output::Archive(spool, partial) => {
                let cached = RefCell::new(None);
                let reader = SpoolReader { spool, cached };
                let (unpacker, listing, attributes) = Unpacker::open(reader, &self.offer)?;
                let save = partial.start(listing, attributes);
                let mut save = save.map_err(TransferError::destination)?;
                unpacker.stream(|content| {
                    check_cancelled()?;
                    save.write(content).map_err(TransferError::destination)
                })?;
                save
            }
        };
        save.complete().map_err(TransferError::destination)?;
        check_cancelled()?;
        save.publish().map_err(TransferError::destination)
    }
}

impl Output {
    fn create(offer: &Offer, destination: Destination) -> io::Result<Self> {
        let folder = destination.folder.clone();
        let unpacked_bytes = offer.folder.map_or(0, |unpacked| unpacked.bytes);
        let partial = Partial::claim(destination, offer.stream_bytes + unpacked_bytes)?;
        if offer.folder.is_some() {
            return Ok(Self::Archive(Spool::new(folder)?, partial));
        }
        let file = undated_entry(None, &safe_item_name(&offer.name), Some(offer.stream_bytes));
        let listing = Listing::new(vec![file]).map_err(io::Error::other)?;
        let save = partial.start(listing, FileAttributes::default())?;
        Ok(Self::File(Box::new(save)))
    }
}

/// Reads a spool without decrypting a block again for each small file in it.
struct SpoolReader {
    spool: Spool,
    /// The offset and the plaintext of the block that was read last.
    cached: RefCell<Option<(u64, Vec<u8>)>>,
}

impl ReaderAt for SpoolReader {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<usize> {
        let (end, block_bytes) = (self.spool.len(), SPOOL_BLOCK_BYTES as u64);
        if offset >= end {
            return Ok(0);
        }
        let start = offset - offset % block_bytes;
        let block = match self.cached.take() {
            Some((at, block)) if at == start => block,
            _ => {
                let mut block = vec![0; block_bytes.min(end - start) as usize];
                self.spool.read_at(start, &mut block)?;
                block
            }
        };
        let read = block.read_at(buffer, offset - start);
        self.cached.replace(Some((start, block)));
        read
    }
}
