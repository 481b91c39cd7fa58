//! Converts between files and the one stream that Magic Wormhole carries: a file's content, or a
//! folder as a zip archive (`docs/wire/wormhole-files.md`). All I/O in this module is blocking.

mod pack;
pub(super) mod partial;
#[cfg(test)]
mod tests;
mod unpack;
mod writer;

use sealpost_protocol::limit::{TRANSFER_BYTES_MAX, TRANSFER_ENTRIES_MAX};
use sealpost_protocol::transfer::Entry;
use sealpost_protocol::wormhole::files::Offer;

use self::pack::Packer;
pub use self::partial::remove_abandoned_saves;
pub use self::unpack::unpack_in_memory;
pub(super) use self::writer::PayloadWriter;
use super::source::Source;
use super::{Changes, Failure, Item, SourceError, TransferError};

/// How much of a file is copied into or out of an archive at a time.
const COPY_BYTES: usize = 256 << 10;

/// The room that an archive may use for each offered file's headers, which hold its path twice.
const FILE_HEADERS_BYTES_MAX: u64 = 8 << 10;

/// The room that an archive may use for the headers of folders, which an offer needn't count.
const FOLDER_HEADERS_BYTES_MAX: u64 = 16 << 20;

/// Files that are ready to be sent by a code. They are read in place, and never copied to the disk.
pub struct Payload {
    source: Source,
    /// `None` for a single file.
    packer: Option<Packer>,
    offer: Offer,
    changes: Changes,
}

redacted_debug!(Payload(..));

impl Payload {
    /// Lists the items, blocking on disk I/O. Several items become one folder called `Files`.
    /// `skips_unreadable` is as in [`SendOptions`](super::SendOptions).
    ///
    /// # Errors
    ///
    /// [`TransferError::Source`] if an item can't be sent or a limit is exceeded.
    pub fn scan(items: Vec<Item>, skips_unreadable: bool) -> Result<Self, TransferError> {
        let (source, mut findings) = Source::scan_for_sending(items, skips_unreadable)?;
        let (offer, packer) = if let [file] = source.listing().entries()
            && let Some(size) = file.size
        {
            (Offer::file(file.name.clone(), size), None)
        } else {
            let packer = Packer::new(source.listing().entries(), &mut findings)?;
            (packer.offer()?, Some(packer))
        };
        check_limits(&offer).map_err(|_| SourceError::TooLarge)?;
        Ok(Self {
            source,
            packer,
            offer,
            changes: findings.changes,
        })
    }

    /// Returns what is renamed or left out. Symlinks inside a folder are always left out.
    #[must_use]
    pub const fn changes(&self) -> &Changes {
        &self.changes
    }

    pub(super) const fn offer(&self) -> &Offer {
        &self.offer
    }

    /// Passes the stream to `emit` in blocks of `block_bytes`. Only the last one may be shorter.
    ///
    /// # Errors
    ///
    /// [`Failure::Cancelled`] as soon as `emit` returns `false`. [`TransferError::Source`] if a file
    /// is missing, unreadable or changed.
    pub(super) fn stream(
        &self,
        block_bytes: usize,
        mut emit: impl FnMut(Vec<u8>) -> bool,
    ) -> Result<(), TransferError> {
        if let Some(packer) = &self.packer {
            return packer.stream(&self.source, block_bytes, emit);
        }
        for (offset, length) in pieces(self.offer.stream_bytes, block_bytes) {
            let mut block = vec![0; length];
            self.source.read_at(offset, &mut block)?;
            if !emit(block) {
                return Err(Failure::Cancelled.into());
            }
        }
        Ok(())
    }
}

/// Fails with [`Failure::TooLarge`] if an offer exceeds the limits of a transfer, or if its archive
/// is far larger than the unpacked size, which is what the user agrees to.
pub(super) fn check_limits(offer: &Offer) -> Result<(), TransferError> {
    let fits = offer.folder.is_none_or(|folder| {
        folder.bytes <= TRANSFER_BYTES_MAX
            && folder.entries <= TRANSFER_ENTRIES_MAX as u64
            && offer.stream_bytes <= archive_bytes_max(folder.bytes, folder.entries)
    });
    if fits && offer.stream_bytes <= TRANSFER_BYTES_MAX {
        Ok(())
    } else {
        Err(Failure::TooLarge.into())
    }
}

/// Deflate's fixed codes take up to nine bits for a byte.
const fn archive_bytes_max(bytes: u64, files: u64) -> u64 {
    bytes + bytes / 8 + files * FILE_HEADERS_BYTES_MAX + FOLDER_HEADERS_BYTES_MAX
}

/// Splits `bytes` into pieces of at most `piece_bytes`, and returns their offsets and lengths.
fn pieces(bytes: u64, piece_bytes: usize) -> impl Iterator<Item = (u64, usize)> {
    let offsets = (0..bytes).step_by(piece_bytes);
    offsets.map(move |offset| (offset, (bytes - offset).min(piece_bytes as u64) as usize))
}

/// An entry whose modification time is unknown.
fn undated_entry(parent: Option<u32>, name: &str, size: Option<u64>) -> Entry {
    Entry {
        parent,
        name: name.to_owned(),
        size,
        modified_s: 0,
    }
}
