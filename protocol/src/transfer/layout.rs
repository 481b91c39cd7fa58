//! How a transfer's stream is padded and cut into chunks.

use core::ops::Range;

use crate::limit::{
    CHUNK_BYTES, CHUNK_OVERHEAD_BYTES, CHUNK_STREAM_BYTES, LISTING_BYTES_MAX, TRANSFER_BYTES_MAX,
};

const CHUNK: u64 = CHUNK_BYTES as u64;
const CHUNK_STREAM: u64 = CHUNK_STREAM_BYTES as u64;
const OVERHEAD: u64 = CHUNK_OVERHEAD_BYTES as u64;

/// The smallest block size to which a transfer is padded to hide its exact length.
const PADDING_STEP_MIN: u64 = 4096;

/// Padding rounds a length up to this many bits after its leading bit, which adds at most 3.2 %.
const PADDING_BITS: u32 = 5;

/// The sizes of a transfer's sealed chunks. It is all that a relay learns about the contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Layout {
    sealed_bytes: u64,
}

impl Layout {
    /// The layout of the largest allowed transfer.
    pub const MAX: Self = Self::of_stream(TRANSFER_BYTES_MAX + LISTING_BYTES_MAX as u64);

    /// Creates a layout, unless the size exceeds [`Self::MAX`] or the last chunk would be empty.
    #[must_use]
    pub fn new(sealed_bytes: u64) -> Option<Self> {
        let last = sealed_bytes.checked_sub(1)? % CHUNK;
        let is_valid = last >= OVERHEAD && sealed_bytes <= Self::MAX.sealed_bytes;
        is_valid.then_some(Self { sealed_bytes })
    }

    pub(super) const fn of_stream(stream_bytes: u64) -> Self {
        let magnitude = (stream_bytes | 1).ilog2();
        let step = 1 << magnitude.saturating_sub(PADDING_BITS);
        let step = if step > PADDING_STEP_MIN {
            step
        } else {
            PADDING_STEP_MIN
        };
        let padded = stream_bytes.div_ceil(step).saturating_mul(step);
        let overhead = padded.div_ceil(CHUNK_STREAM).saturating_mul(OVERHEAD);
        Self {
            sealed_bytes: padded.saturating_add(overhead),
        }
    }

    /// The size of all sealed chunks together.
    #[must_use]
    pub const fn sealed_bytes(self) -> u64 {
        self.sealed_bytes
    }

    /// The number of chunks.
    #[must_use]
    pub fn chunks(self) -> u32 {
        u32::try_from(self.sealed_bytes.div_ceil(CHUNK)).unwrap_or(u32::MAX)
    }

    /// Returns the byte offset of chunk `index` within the concatenated encrypted chunks.
    #[must_use]
    pub fn offset(index: u32) -> u64 {
        u64::from(index).saturating_mul(CHUNK)
    }

    /// Returns the encrypted size of chunk `index`, or `None` if there is no such chunk.
    #[must_use]
    pub fn chunk_bytes(self, index: u32) -> Option<usize> {
        let rest = self.sealed_bytes.saturating_sub(Self::offset(index));
        usize::try_from(rest.min(CHUNK))
            .ok()
            .filter(|bytes| *bytes > 0)
    }
}

/// The byte ranges in one chunk's plaintext: first listing bytes, then file bytes, then padding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChunkParts {
    /// The range of the encoded listing that the chunk holds.
    pub listing: Range<u64>,
    /// The range of the concatenated file contents that the chunk holds.
    pub content: Range<u64>,
}

impl ChunkParts {
    pub(super) fn index_at(stream_offset: u64) -> u32 {
        u32::try_from(stream_offset / CHUNK_STREAM).unwrap_or(u32::MAX)
    }

    pub(super) fn of(index: u32, listing_bytes: u64, content_bytes: u64) -> Self {
        let start = u64::from(index).saturating_mul(CHUNK_STREAM);
        let end = start.saturating_add(CHUNK_STREAM);
        let in_content = |at: u64| at.saturating_sub(listing_bytes).min(content_bytes);
        Self {
            listing: start.min(listing_bytes)..end.min(listing_bytes),
            content: in_content(start)..in_content(end),
        }
    }
}
