//! The wrapper: an [envelope](crate::envelope) encrypted again, to a key that its recipient erases.
//!
//! The encryption is HPKE (RFC 9180) in base mode with X-Wing, HKDF-SHA256 and ChaCha20-Poly1305.
//! `docs/wire/wrapper.md` has the bytes. The engine decides when a [`Prekey`] is replaced.
//!
//! A wrapper doesn't authenticate its author. The caller must open the envelope inside, and check
//! that the member which was given the prekey signed it.

mod encapsulation;
mod prekey;
mod suite;

use prost::{decode_length_delimiter, encode_length_delimiter, length_delimiter_len};
use rand_core::{CryptoRng, RngCore};
use thiserror::Error;
use zeroize::Zeroizing;

use crate::key::{NoisePublic, SigningPublic};
use crate::label;
use crate::limit::{ENVELOPE_BYTES_MAX, KEM_CIPHERTEXT_BYTES, TAG_BYTES, WRAPPER_HINT_BYTES};

pub use encapsulation::{Encapsulation, Hint};
pub use prekey::{Prekey, PrekeyId, PrekeySecret};

/// Protobuf field 7 with the version 21328, and then the key and length of field 10, the hint.
const PREFIX: &[u8] = &[0x38, 0xd0, 0xa6, 0x01, 0x52, 0x10];

/// The key and length of protobuf field 11, the KEM ciphertext.
const ENC_HEADER: &[u8] = &[0x5a, 0xe0, 0x08];

/// The key of protobuf field 12, the encrypted envelope.
const CIPHERTEXT_KEY: &[u8] = &[0x62];

/// The size of the varint that holds the length of the largest encrypted envelope.
const LENGTH_BYTES_MAX: usize = 3;

/// The maximum size that [`Wrapped::split`] adds to an envelope.
pub const SPLIT_OVERHEAD_BYTES_MAX: usize =
    PREFIX.len() + WRAPPER_HINT_BYTES + CIPHERTEXT_KEY.len() + LENGTH_BYTES_MAX + TAG_BYTES;

/// The maximum size that [`Wrapped::whole`] adds to an envelope.
pub const WHOLE_OVERHEAD_BYTES_MAX: usize =
    SPLIT_OVERHEAD_BYTES_MAX + ENC_HEADER.len() + KEM_CIPHERTEXT_BYTES;

/// Encrypts an encoded envelope from `author` to `recipient`, under that recipient's `prekey`.
///
/// # Errors
///
/// Fails if not even a split wrapper of the envelope would fit in a frame.
pub fn wrap(
    envelope: &[u8],
    prekey: &Prekey,
    recipient: &NoisePublic,
    author: &SigningPublic,
    rng: &mut (impl RngCore + CryptoRng),
) -> Result<Wrapped, WrapperError> {
    if envelope.len() > ENVELOPE_BYTES_MAX - SPLIT_OVERHEAD_BYTES_MAX {
        return Err(WrapperError::TooLarge);
    }
    let (enc, ciphertext) = suite::seal(prekey.key(), &info(recipient, author), envelope, rng)
        .map_err(|_| WrapperError::TooLarge)?;
    Ok(Wrapped {
        encapsulation: Encapsulation::for_prekey(&prekey.id(), &enc),
        ciphertext,
    })
}

/// An encrypted envelope that can be encoded in either of the wrapper's two forms.
#[derive(Clone)]
pub struct Wrapped {
    encapsulation: Encapsulation,
    ciphertext: Vec<u8>,
}

redacted_debug!(Wrapped);

impl Wrapped {
    /// Encodes a blob that contains its encapsulation.
    #[must_use]
    pub fn whole(&self) -> Vec<u8> {
        self.encode(&[ENC_HEADER, self.encapsulation.enc()].concat())
    }

    /// Encodes a smaller blob, and returns the encapsulation that must reach the recipient first.
    #[must_use]
    pub fn split(self) -> (Encapsulation, Vec<u8>) {
        let blob = self.encode(&[]);
        (self.encapsulation, blob)
    }

    fn encode(&self, enc_field: &[u8]) -> Vec<u8> {
        let hint = self.encapsulation.hint();
        let mut blob = [PREFIX, hint.as_bytes(), enc_field, CIPHERTEXT_KEY].concat();
        let written = encode_length_delimiter(self.ciphertext.len(), &mut blob);
        debug_assert!(written.is_ok(), "a vector grows as needed");
        blob.extend_from_slice(&self.ciphertext);
        blob
    }
}

/// A received wrapper that has not been decrypted yet.
#[derive(Clone)]
pub struct Wrapper<'a> {
    hint: Hint,
    encapsulation: Option<Encapsulation>,
    ciphertext: &'a [u8],
}

impl core::fmt::Debug for Wrapper<'_> {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("Wrapper")
    }
}

impl<'a> Wrapper<'a> {
    /// Parses a blob. Returns `None` for anything but the exact layout of a wrapper, from which a
    /// bare envelope differs in its first byte.
    #[must_use]
    pub fn parse(blob: &'a [u8]) -> Option<Self> {
        let (hint, rest) = blob.strip_prefix(PREFIX)?.split_first_chunk()?;
        let hint = Hint::from_bytes(*hint);
        let (encapsulation, rest) = match rest.strip_prefix(ENC_HEADER) {
            Some(field) => {
                let (enc, rest) = field.split_first_chunk()?;
                (Some(Encapsulation::new(hint, enc)), rest)
            }
            None => (None, rest),
        };
        let field = rest.strip_prefix(CIPHERTEXT_KEY)?;
        let mut ciphertext = field;
        let length = decode_length_delimiter(&mut ciphertext).ok()?;
        let is_shortest = field.len().checked_sub(length) == Some(length_delimiter_len(length));
        (is_shortest && ciphertext.len() == length).then_some(Self {
            hint,
            encapsulation,
            ciphertext,
        })
    }

    /// Returns the hint, by which the encapsulation of a split wrapper is found.
    #[must_use]
    pub const fn hint(&self) -> Hint {
        self.hint
    }

    /// Whether the wrapper still lacks its encapsulation.
    #[must_use]
    pub const fn is_split(&self) -> bool {
        self.encapsulation.is_none()
    }

    /// Completes a split wrapper. Returns `None` if the encapsulation has another hint.
    #[must_use]
    pub fn joined(&self, encapsulation: &Encapsulation) -> Option<Self> {
        (encapsulation.hint() == self.hint).then(|| Self {
            hint: self.hint,
            encapsulation: Some(encapsulation.clone()),
            ciphertext: self.ciphertext,
        })
    }

    /// Whether the hint names this prekey, which costs one HMAC. A split wrapper names none.
    #[must_use]
    pub fn is_for(&self, prekey: &PrekeyId) -> bool {
        (self.encapsulation.as_ref()).is_some_and(|encapsulation| encapsulation.is_for(prekey))
    }

    /// Decrypts the wrapper, and returns the encoded envelope.
    ///
    /// # Errors
    ///
    /// Fails if the wrapper is still split, was made for other keys, or was changed.
    pub fn open(
        &self,
        secret: &PrekeySecret,
        recipient: &NoisePublic,
        author: &SigningPublic,
    ) -> Result<Zeroizing<Vec<u8>>, WrapperError> {
        let encapsulation = self.encapsulation.as_ref().ok_or(WrapperError::Split)?;
        if !encapsulation.is_for(&secret.public().id()) {
            return Err(WrapperError::OtherPrekey);
        }
        let info = info(recipient, author);
        suite::open(secret.key(), encapsulation.enc(), &info, self.ciphertext)
            .map(Zeroizing::new)
            .map_err(|_| WrapperError::Decryption)
    }
}

/// The reason why a wrapper couldn't be made or opened.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
pub enum WrapperError {
    /// The wrapper wouldn't fit in a frame.
    #[error("an envelope is too large to be wrapped")]
    TooLarge,
    /// The wrapper hasn't been [joined](Wrapper::joined) with its encapsulation.
    #[error("a split wrapper lacks its encapsulation")]
    Split,
    /// The hint doesn't name the given prekey.
    #[error("a wrapper is addressed to another prekey")]
    OtherPrekey,
    /// The ciphertext failed authentication.
    #[error("a wrapper can't be decrypted")]
    Decryption,
}

fn info(recipient: &NoisePublic, author: &SigningPublic) -> Vec<u8> {
    [label::WRAPPER, recipient.as_bytes(), author.as_bytes()].concat()
}

#[cfg(test)]
mod tests;
