//! Encrypts and decrypts frames after the handshake, with one cipher for each direction.

use std::sync::Arc;

use snow::{HandshakeState, StatelessTransportState};
use thiserror::Error;

use super::handshake::{HandshakeError, length_prefix};
use crate::frame::Frame;
use crate::limit::{FRAME_BYTES_MAX, HASH_BYTES, NOISE_MESSAGE_BYTES_MAX, TAG_BYTES};
use crate::version::{Dialect, Prefix};

/// An established Noise channel. Call [`Self::split`] to send and receive frames.
pub struct Channel {
    transport: StatelessTransportState,
    handshake_hash: [u8; HASH_BYTES],
    dialect: Dialect,
}

impl Channel {
    pub(super) fn new(state: HandshakeState, prefix: Prefix) -> Result<Self, HandshakeError> {
        let handshake_hash = state
            .get_handshake_hash()
            .try_into()
            .map_err(|_| HandshakeError::State)?;
        let transport = state.into_stateless_transport_mode()?;
        let dialect = match prefix {
            Prefix::Transport(dialect) => dialect,
            Prefix::Extension => Dialect::Sealpost,
        };
        Ok(Self {
            transport,
            handshake_hash,
            dialect,
        })
    }

    /// A hash over the whole handshake, the same on both sides.
    #[must_use]
    pub fn handshake_hash(&self) -> &[u8; HASH_BYTES] {
        &self.handshake_hash
    }

    /// Splits the channel into its two directions.
    #[must_use]
    pub fn split(self) -> (Sealer, Opener) {
        let transport = Arc::new(self.transport);
        let sealer = Sealer {
            transport: Arc::clone(&transport),
            nonce: 0,
            dialect: self.dialect,
        };
        (
            sealer,
            Opener {
                transport,
                nonce: Some(0),
            },
        )
    }
}

/// The sending half of a [`Channel`]. Nonces are implicit, so its output must be written in order.
pub struct Sealer {
    transport: Arc<StatelessTransportState>,
    nonce: u64,
    dialect: Dialect,
}

impl Sealer {
    /// Encrypts a frame and returns it as a length-prefixed Noise message.
    ///
    /// # Errors
    ///
    /// Fails if the frame is too long, which leaves the sealer usable, or if no nonces are left.
    pub fn seal(&mut self, frame: &Frame<'_>) -> Result<Vec<u8>, ChannelError> {
        let mut record = Vec::new();
        self.seal_into(frame, &mut record)?;
        Ok(record)
    }

    /// Encrypts a frame and appends it to `records`, so that several frames can share one write.
    ///
    /// # Errors
    ///
    /// See [`Self::seal`]. On failure, `records` is unchanged.
    pub fn seal_into(
        &mut self,
        frame: &Frame<'_>,
        records: &mut Vec<u8>,
    ) -> Result<(), ChannelError> {
        self.seal_bytes_into(&frame.encode(self.dialect), records)
    }

    /// Seals one encoded message of an [extension session](crate::extension).
    ///
    /// # Errors
    ///
    /// As [`Self::seal`].
    pub fn seal_bytes(&mut self, message: &[u8]) -> Result<Vec<u8>, ChannelError> {
        let mut record = Vec::new();
        self.seal_bytes_into(message, &mut record)?;
        Ok(record)
    }

    fn seal_bytes_into(&mut self, frame: &[u8], records: &mut Vec<u8>) -> Result<(), ChannelError> {
        if frame.len() > FRAME_BYTES_MAX {
            return Err(ChannelError::FrameTooLong { bytes: frame.len() });
        }
        let message_bytes = frame.len().saturating_add(TAG_BYTES);
        let prefix = length_prefix(message_bytes)
            .ok_or(ChannelError::FrameTooLong { bytes: frame.len() })?;
        let (before, length_end) = (records.len(), records.len().saturating_add(prefix.len()));
        records.extend_from_slice(&prefix);
        records.resize(length_end.saturating_add(message_bytes), 0);
        let message = records.get_mut(length_end..).unwrap_or_default();
        let written = self.transport.write_message(self.nonce, frame, message);
        if written.ok() != Some(message_bytes) {
            records.truncate(before);
            return Err(ChannelError::Exhausted);
        }
        self.nonce = self.nonce.saturating_add(1);
        Ok(())
    }
}

/// The receiving half of a [`Channel`]. Messages must be decrypted in the order of arrival.
pub struct Opener {
    transport: Arc<StatelessTransportState>,
    /// The next nonce, or `None` after any error, because the stream can't be resynchronised.
    nonce: Option<u64>,
}

impl Opener {
    /// Decrypts a Noise message, given without its length prefix, and returns the encoded frame.
    ///
    /// # Errors
    ///
    /// Fails unless this is the peer's next message, unmodified. Every later call then fails too.
    pub fn open(&mut self, message: &[u8]) -> Result<Vec<u8>, ChannelError> {
        let nonce = self.nonce.take().ok_or(ChannelError::Closed)?;
        let plain_bytes = message.len().checked_sub(TAG_BYTES);
        let plain_bytes = plain_bytes
            .filter(|_| message.len() <= NOISE_MESSAGE_BYTES_MAX)
            .ok_or(ChannelError::Length {
                bytes: message.len(),
            })?;
        let mut frame = vec![0; plain_bytes];
        self.transport
            .read_message(nonce, message, &mut frame)
            .map_err(|_| ChannelError::Decryption)?;
        self.nonce = nonce.checked_add(1);
        Ok(frame)
    }
}

redacted_debug!(Channel);

redacted_debug!(Sealer);

redacted_debug!(Opener);

/// Why a frame can't be sealed or a message can't be opened.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum ChannelError {
    /// The frame doesn't fit a Noise message.
    #[error("a frame of {bytes} bytes doesn't fit a message")]
    FrameTooLong {
        /// The length of the encoded frame in bytes.
        bytes: usize,
    },
    /// The sender has run out of nonces.
    #[error("the channel is used up")]
    Exhausted,
    /// The message is shorter than an authentication tag or longer than Noise allows.
    #[error("a message can't have {bytes} bytes")]
    Length {
        /// The actual length in bytes.
        bytes: usize,
    },
    /// Authentication failed, because a message was modified, replayed or skipped.
    #[error("a message can't be decrypted")]
    Decryption,
    /// The channel is unusable because an earlier message was invalid.
    #[error("the channel has failed before")]
    Closed,
}
