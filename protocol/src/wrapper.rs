//! The wrapper: an [envelope](crate::envelope) encrypted again, to a key that its recipient erases.
//!
//! HPKE (RFC 9180) with X-Wing seals a random content key, which encrypts the envelopes of a batch.
//! `docs/wire/wrapper.md` has the bytes. The engine decides when a [`Prekey`] is replaced.
//!
//! A wrapper doesn't authenticate its author. The caller must open the envelope inside, and check
//! that the member which was given the prekey signed it.

mod encapsulation;
mod prekey;
mod status;
mod suite;

use chacha20poly1305::ChaCha20Poly1305;
use chacha20poly1305::aead::{Aead as _, KeyInit as _};
pub use encapsulation::{Encapsulation, Hint};
pub use prekey::{Prekey, PrekeyId, PrekeySecret};
use prost::{decode_length_delimiter, encode_length_delimiter, length_delimiter_len};
use rand_core::CryptoRng;
pub use status::PrekeyStatus;
pub(crate) use status::WirePrekeyStatus;
use thiserror::Error;
use zeroize::Zeroizing;

use self::suite::ContentKey;
use crate::key::{NoisePublic, SigningPublic};
use crate::label;
use crate::limit::{
    ENVELOPE_BYTES_MAX, KEY_BYTES, SEALED_KEY_BYTES, TAG_BYTES, WRAPPER_HINT_BYTES,
};

/// The key and length of protobuf field 3, the recipient, which only [`with_recipient`] adds.
const RECIPIENT_HEADER: &[u8] = &[0x1a, 0x20];

/// Protobuf field 7 with the version 21328, and then the key and length of field 10, the hint.
const PREFIX: &[u8] = &[0x38, 0xd0, 0xa6, 0x01, 0x52, 0x10];

/// The key and length of protobuf field 11, the sealed content key.
const SEALED_KEY_HEADER: &[u8] = &[0x5a, 0x90, 0x09];

/// The key and length of protobuf field 12, the nonce.
const NONCE_HEADER: &[u8] = &[0x62, 0x0c];

const NONCE_BYTES: usize = 12;

/// The key of protobuf field 13, the encrypted envelope.
const CIPHERTEXT_KEY: &[u8] = &[0x6a];

/// The size of the varint that holds the length of the largest encrypted envelope.
const LENGTH_BYTES_MAX: usize = 3;

/// The maximum size that [`Wrapped::split`] adds to an envelope.
pub(crate) const SPLIT_OVERHEAD_BYTES_MAX: usize = PREFIX.len()
    + WRAPPER_HINT_BYTES
    + NONCE_HEADER.len()
    + NONCE_BYTES
    + CIPHERTEXT_KEY.len()
    + LENGTH_BYTES_MAX
    + TAG_BYTES;

/// The maximum size that [`Wrapped::whole`] adds to an envelope.
pub const WHOLE_OVERHEAD_BYTES_MAX: usize =
    SPLIT_OVERHEAD_BYTES_MAX + SEALED_KEY_HEADER.len() + SEALED_KEY_BYTES;

/// Encrypts a single envelope from `author` to `recipient`, under that recipient's `prekey`.
///
/// # Errors
///
/// Fails if not even a split wrapper of the envelope would fit in a frame.
pub fn wrap(
    envelope: &[u8],
    prekey: &Prekey,
    recipient: &NoisePublic,
    author: &SigningPublic,
    rng: &mut impl CryptoRng,
) -> Result<Wrapped, WrapperError> {
    Wrapping::new(prekey, recipient, author, rng)?.wrap(envelope)
}

/// Returns the wrapper `blob` with its recipient in front, as TrueSeal's relay requires of every
/// blob. Returns `None` if `blob` is no wrapper or has that field already.
#[must_use]
pub fn with_recipient(blob: &[u8], recipient: &NoisePublic) -> Option<Vec<u8>> {
    let is_plain_wrapper = blob.starts_with(PREFIX);
    is_plain_wrapper.then(|| [RECIPIENT_HEADER, recipient.as_bytes(), blob].concat())
}

/// A content key for a batch of envelopes, which then share the cost of one encapsulation.
///
/// A relay can tell that their wrappers belong together. The key opens all of them, so drop it
/// after the batch, which zeroizes it. It isn't `Clone`, because a copy would repeat nonces.
pub struct Wrapping {
    encapsulation: Encapsulation,
    content_key: ContentKey,
    count: u32,
}

redacted_debug!(Wrapping);

impl Wrapping {
    /// Generates a content key for envelopes from `author`, and seals it to the recipient's prekey.
    ///
    /// # Errors
    ///
    /// Passes on a failure of the HPKE library, which no valid prekey causes.
    pub fn new(
        prekey: &Prekey,
        recipient: &NoisePublic,
        author: &SigningPublic,
        rng: &mut impl CryptoRng,
    ) -> Result<Self, WrapperError> {
        let mut content_key = ContentKey::default();
        rng.fill_bytes(content_key.as_mut_slice());
        let sealed = suite::seal(prekey.key(), &info(recipient, author), &content_key, rng)
            .ok_or(WrapperError::Encryption)?;
        Ok(Self {
            encapsulation: Encapsulation::for_prekey(&prekey.id(), &sealed),
            content_key,
            count: 0,
        })
    }

    /// Encrypts an encoded envelope with the next nonce.
    ///
    /// # Errors
    ///
    /// Fails if not even a split wrapper would fit in a frame, or after `u32::MAX` envelopes.
    pub fn wrap(&mut self, envelope: &[u8]) -> Result<Wrapped, WrapperError> {
        if envelope.len() > ENVELOPE_BYTES_MAX - SPLIT_OVERHEAD_BYTES_MAX {
            return Err(WrapperError::TooLarge);
        }
        let [_, _, _, _, nonce @ ..] = u128::from(self.count).to_be_bytes();
        self.count = self.count.checked_add(1).ok_or(WrapperError::Encryption)?;
        let ciphertext = cipher(&self.content_key)
            .encrypt(&nonce.into(), envelope)
            .map_err(|_| WrapperError::Encryption)?;
        Ok(Wrapped {
            encapsulation: self.encapsulation.clone(),
            nonce,
            ciphertext,
        })
    }
}

/// An encrypted envelope that can be encoded in either of the wrapper's two forms.
#[derive(Clone)]
pub struct Wrapped {
    encapsulation: Encapsulation,
    nonce: [u8; NONCE_BYTES],
    ciphertext: Vec<u8>,
}

redacted_debug!(Wrapped);

impl Wrapped {
    /// Encodes a blob that contains its encapsulation.
    #[must_use]
    pub fn whole(&self) -> Vec<u8> {
        self.encode(&[SEALED_KEY_HEADER, self.encapsulation.sealed_key()].concat())
    }

    /// Encodes a smaller blob, and returns the encapsulation that must reach the recipient first.
    #[must_use]
    pub fn split(self) -> (Encapsulation, Vec<u8>) {
        let blob = self.encode(&[]);
        (self.encapsulation, blob)
    }

    fn encode(&self, key_field: &[u8]) -> Vec<u8> {
        let hint = self.encapsulation.hint();
        let mut blob = [
            PREFIX,
            hint.as_bytes(),
            key_field,
            NONCE_HEADER,
            &self.nonce,
            CIPHERTEXT_KEY,
        ]
        .concat();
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
    nonce: [u8; NONCE_BYTES],
    ciphertext: &'a [u8],
}

impl core::fmt::Debug for Wrapper<'_> {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("Wrapper")
    }
}

impl<'a> Wrapper<'a> {
    /// Parses a blob. Returns `None` for anything but the exact layout of a wrapper.
    #[must_use]
    pub fn parse(blob: &'a [u8]) -> Option<Self> {
        // The recipient is for the relay. `open` authenticates the real one.
        let blob = match blob.strip_prefix(RECIPIENT_HEADER) {
            Some(field) => field.get(KEY_BYTES..)?,
            None => blob,
        };
        let (hint, rest) = blob.strip_prefix(PREFIX)?.split_first_chunk()?;
        let hint = Hint::from_bytes(*hint);
        let (encapsulation, rest) = match rest.strip_prefix(SEALED_KEY_HEADER) {
            Some(field) => {
                let (sealed_key, rest) = field.split_first_chunk()?;
                (Some(Encapsulation::new(hint, sealed_key)), rest)
            }
            None => (None, rest),
        };
        let (&nonce, rest) = rest.strip_prefix(NONCE_HEADER)?.split_first_chunk()?;
        let field = rest.strip_prefix(CIPHERTEXT_KEY)?;
        let mut ciphertext = field;
        let length = decode_length_delimiter(&mut ciphertext).ok()?;
        let is_shortest = field.len().checked_sub(length) == Some(length_delimiter_len(length));
        (is_shortest && ciphertext.len() == length).then_some(Self {
            hint,
            encapsulation,
            nonce,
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
            nonce: self.nonce,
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
        let content_key = secret
            .open(info(recipient, author), encapsulation.sealed_key())
            .ok_or(WrapperError::Decryption)?;
        cipher(&content_key)
            .decrypt(&self.nonce.into(), self.ciphertext)
            .map(Zeroizing::new)
            .map_err(|_| WrapperError::Decryption)
    }
}

/// The reason why a wrapper couldn't be made or opened.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum WrapperError {
    /// The wrapper wouldn't fit in a frame.
    #[error("an envelope is too large to be wrapped")]
    TooLarge,
    /// A cipher reported an error, or the content key has run out of nonces.
    #[error("an envelope can't be encrypted to its prekey")]
    Encryption,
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

fn cipher(key: &ContentKey) -> ChaCha20Poly1305 {
    ChaCha20Poly1305::new((&**key).into())
}

fn info(recipient: &NoisePublic, author: &SigningPublic) -> Vec<u8> {
    [label::WRAPPER, recipient.as_bytes(), author.as_bytes()].concat()
}

#[cfg(test)]
mod tests;
