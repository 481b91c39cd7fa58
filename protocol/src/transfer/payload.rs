//! The transport encryption of a chunk between a device and a relay.
//!
//! A chunk is too large for a Noise message, so it is sent after one that carries its one-time key.
//! This second layer stops an eavesdropper from matching a download to an upload, or altering what
//! the relay stores. AES-GCM is used because processors run it several times faster than ChaCha20.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, UnboundKey};
use rand_core::CryptoRng;

use super::ChunkError;
use super::chunk::zero_nonce;
use crate::limit::{KEY_BYTES, TAG_BYTES};

/// The one-time key that encrypts a chunk in transit between a device and a relay.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct PayloadKey([u8; KEY_BYTES]);

opaque_bytes!(PayloadKey, KEY_BYTES);

impl PayloadKey {
    /// Encrypts `chunk` in place under a new key, appends the tag and returns the key.
    ///
    /// # Errors
    ///
    /// Fails only if the input exceeds AES-GCM's size limit, which no valid chunk does.
    pub fn seal(chunk: &mut Vec<u8>, rng: &mut impl CryptoRng) -> Result<Self, ChunkError> {
        let mut key = Self([0; KEY_BYTES]);
        rng.fill_bytes(&mut key.0);
        // Without this, appending the tag would double the vector's capacity.
        chunk.reserve_exact(TAG_BYTES);
        let cipher = key.cipher()?;
        cipher.seal_in_place_append_tag(zero_nonce(), Aad::empty(), chunk)?;
        Ok(key)
    }

    /// Decrypts `payload` in place and removes its tag.
    ///
    /// # Errors
    ///
    /// Fails if the payload was modified in transit.
    pub fn open(&self, payload: &mut Vec<u8>) -> Result<(), ChunkError> {
        let cipher = self.cipher()?;
        let chunk = cipher.open_in_place(zero_nonce(), Aad::empty(), payload)?;
        let length = chunk.len();
        payload.truncate(length);
        Ok(())
    }

    fn cipher(&self) -> Result<LessSafeKey, ChunkError> {
        Ok(LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &self.0)?))
    }
}
