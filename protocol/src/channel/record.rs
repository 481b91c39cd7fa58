//! Splits a byte stream into Noise messages, each of which has a two-byte length prefix.
//!
//! If the caller drains all complete messages after each read, at most a partial one is buffered.

use bytes::{Buf as _, BytesMut};
use thiserror::Error;

/// Buffers received bytes until they form a complete Noise message.
#[derive(Default)]
pub struct RecordBuffer {
    bytes: BytesMut,
}

impl RecordBuffer {
    /// Creates an empty buffer.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Appends bytes that were read from the connection.
    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.extend_from_slice(bytes);
    }

    /// Removes and returns the next message without its prefix, or `None` if it is incomplete.
    ///
    /// # Errors
    ///
    /// Fails if the length prefix is zero. Every later call then fails too.
    pub fn next_record(&mut self) -> Result<Option<Vec<u8>>, RecordError> {
        let Some(length) = self.next_length()? else {
            return Ok(None);
        };
        if self.bytes.len() < length.saturating_add(2) {
            return Ok(None);
        }
        self.bytes.advance(2);
        Ok(Some(self.bytes.split_to(length).to_vec()))
    }

    /// Like [`Self::next_record`], for a message of known length such as a handshake message.
    ///
    /// # Errors
    ///
    /// Fails as soon as the length prefix differs from `expected`, without waiting for the rest.
    pub fn next_record_of(&mut self, expected: usize) -> Result<Option<Vec<u8>>, RecordError> {
        match self.next_length()? {
            Some(bytes) if bytes != expected => Err(RecordError::Length { bytes, expected }),
            _ => self.next_record(),
        }
    }

    /// Moves buffered bytes into `target` and returns their number. This is for data that follows a
    /// Noise message without a length prefix, such as a file chunk.
    pub fn take_into(&mut self, target: &mut [u8]) -> usize {
        let count = target.len().min(self.bytes.len());
        self.bytes
            .copy_to_slice(target.get_mut(..count).unwrap_or_default());
        count
    }

    /// Returns the number of buffered bytes.
    #[must_use]
    pub fn len(&self) -> usize {
        self.bytes.len()
    }

    /// Returns whether the buffer is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.bytes.is_empty()
    }

    fn next_length(&self) -> Result<Option<usize>, RecordError> {
        match self
            .bytes
            .first_chunk::<2>()
            .map(|length| u16::from_be_bytes(*length))
        {
            None => Ok(None),
            Some(0) => Err(RecordError::Empty),
            Some(length) => Ok(Some(usize::from(length))),
        }
    }
}

impl core::fmt::Debug for RecordBuffer {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("RecordBuffer")
            .field("bytes", &self.bytes.len())
            .finish()
    }
}

/// An invalid length prefix. The caller must close the connection.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum RecordError {
    /// The length prefix is zero.
    #[error("a message of no bytes")]
    Empty,
    /// The length prefix differs from the length that the caller expected.
    #[error("a message of {bytes} bytes, not {expected}")]
    Length {
        /// The length declared in the prefix.
        bytes: usize,
        /// The expected length in bytes.
        expected: usize,
    },
}
