//! The outer protobuf message of an envelope, which is the only part that a relay could read.

use prost::Message as _;
use thiserror::Error;

use crate::key::NoisePublic;
use crate::limit::{END_TO_END_VERSION, KEY_BYTES};

/// A received envelope, classified by its end-to-end protocol version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Received {
    /// The envelope has the version that this build supports.
    Current(SealedEnvelope),
    /// The envelope has a newer version. It stays on the relay until this device is upgraded.
    Newer {
        /// The version, at most `u32::MAX`. It isn't authenticated.
        version: u32,
    },
    /// The envelope has an obsolete version, so its sender needs to upgrade.
    Older,
}

impl Received {
    /// Decodes the outer envelope without decrypting it.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are not a well-formed envelope.
    pub fn decode(bytes: &[u8]) -> Result<Self, EnvelopeError> {
        // Decode the version alone first, because other versions may use different field types.
        let version = WireVersion::decode(bytes)
            .map_err(|_| EnvelopeError::Protobuf)?
            .version;
        let version = u32::try_from(version).unwrap_or(u32::MAX);
        let current = u32::from(END_TO_END_VERSION);
        if version > current {
            return Ok(Self::Newer { version });
        }
        if version < current {
            return Ok(Self::Older);
        }
        let wire = WireEnvelope::decode(bytes).map_err(|_| EnvelopeError::Protobuf)?;
        Ok(Self::Current(SealedEnvelope {
            recipient: key(&wire.recipient_pub)?,
            ephemeral: key(&wire.ephemeral_pub)?,
            ciphertext: wire.ciphertext,
        }))
    }
}

/// An envelope of the current version that has not been decrypted or verified yet.
#[derive(Clone, PartialEq, Eq)]
pub struct SealedEnvelope {
    pub(super) recipient: NoisePublic,
    pub(super) ephemeral: NoisePublic,
    pub(super) ciphertext: Vec<u8>,
}

impl SealedEnvelope {
    /// Returns the recipient's key, which is unauthenticated until [`Self::open`] succeeds.
    #[must_use]
    pub fn recipient(&self) -> &NoisePublic {
        &self.recipient
    }
}

redacted_debug!(SealedEnvelope);

/// The reason why bytes couldn't be decoded as an envelope.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum EnvelopeError {
    /// The input is not valid protobuf.
    #[error("an envelope isn't valid protobuf")]
    Protobuf,
    /// A key is not 32 bytes long.
    #[error("an envelope carries a key of {bytes} bytes")]
    KeyLength {
        /// The actual length in bytes.
        bytes: usize,
    },
}

pub(super) fn encode(
    recipient: &NoisePublic,
    ephemeral: &NoisePublic,
    ciphertext: Vec<u8>,
) -> Vec<u8> {
    WireEnvelope {
        recipient_pub: recipient.as_bytes().to_vec(),
        version: u32::from(END_TO_END_VERSION),
        ephemeral_pub: ephemeral.as_bytes().to_vec(),
        ciphertext,
    }
    .encode_to_vec()
}

/// Fields 1, 2, 4, 5 and 6 are reserved for an obsolete format, which decodes as version 0.
#[derive(Clone, PartialEq, prost::Message)]
struct WireEnvelope {
    #[prost(bytes = "vec", tag = "3")]
    recipient_pub: Vec<u8>,
    #[prost(uint32, tag = "7")]
    version: u32,
    #[prost(bytes = "vec", tag = "8")]
    ephemeral_pub: Vec<u8>,
    #[prost(bytes = "vec", tag = "9")]
    ciphertext: Vec<u8>,
}

/// Decodes only the version field, which has the same field number in every envelope version.
#[derive(Clone, PartialEq, prost::Message)]
struct WireVersion {
    /// This is a `uint64` because a `uint32` would silently truncate an oversized version.
    #[prost(uint64, tag = "7")]
    version: u64,
}

fn key(bytes: &[u8]) -> Result<NoisePublic, EnvelopeError> {
    let bytes: [u8; KEY_BYTES] = bytes
        .try_into()
        .map_err(|_| EnvelopeError::KeyLength { bytes: bytes.len() })?;
    Ok(NoisePublic::from_bytes(bytes))
}
