//! The envelope: one message, signed by its author and encrypted ("sealed") for one recipient.
//!
//! This module implements the outer protobuf message, the plaintext layout, the signature and the
//! encryption (`docs/wire/envelope.md`). The engine checks membership, age and duplicates.
//!
//! An [`OpenedEnvelope`] was addressed to the key that opened it, and its author signed every field
//! for that recipient. Its sequence number and timestamp fit in an `i64`, so SQLite can store them.

mod sealed;
mod wire;

use core::fmt;

use chacha20poly1305::aead::{Aead as _, KeyInit as _, Payload};
use chacha20poly1305::{ChaCha20Poly1305, Nonce};
use rand_core::CryptoRng;
use thiserror::Error;
pub use wire::{EnvelopeError, Received, SealedEnvelope};
use zeroize::Zeroizing;

use crate::kdf::hkdf;
use crate::key::{NoisePublic, NoiseSecret, SigningPublic, SigningSecret};
use crate::label;
use crate::limit::{
    BODY_BYTES_MAX, END_TO_END_VERSION, ENVELOPE_BYTES_MAX, KEY_BYTES, SEQUENCE_MAX,
};
use crate::message_id::MessageId;

/// The size of the context (version, ephemeral key and recipient key), which is an input to the key
/// derivation, the associated data and the signature.
const CONTEXT_BYTES: usize = 2 + 2 * KEY_BYTES;

/// The kind of message that an envelope carries. Tag values are never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum MessageTag {
    /// A device's request to join a group.
    Pair = 1,
    /// An application message, such as a text or a file offer.
    Sync = 2,
    /// A notice that the group has been destroyed. It has no body.
    Revoke = 3,
    /// The group's signed member list.
    GroupManifest = 4,
}

impl MessageTag {
    /// Returns the tag with this wire value, or `None` if the value is unknown.
    #[must_use]
    pub const fn from_number(number: u8) -> Option<Self> {
        match number {
            1 => Some(Self::Pair),
            2 => Some(Self::Sync),
            3 => Some(Self::Revoke),
            4 => Some(Self::GroupManifest),
            _ => None,
        }
    }

    /// Returns the tag's wire value.
    #[must_use]
    pub const fn number(self) -> u8 {
        self as u8
    }
}

/// The input to [`seal`]: a plaintext message with its author and recipient.
#[derive(Clone, Copy)]
pub struct Sealing<'a> {
    /// The author's private key, which signs the message.
    pub author: &'a SigningSecret,
    /// The recipient's public key, to which the message is encrypted.
    pub recipient: &'a NoisePublic,
    /// The author's sequence number for this message. It is the same in every recipient's copy.
    pub sequence: u64,
    /// The time of sending by the author's clock, in Unix milliseconds.
    pub timestamp_ms: u64,
    /// The kind of message, which determines the format of `body`.
    pub tag: MessageTag,
    /// The plaintext message body.
    pub body: &'a [u8],
}

impl fmt::Debug for Sealing<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sealing")
            .field("tag", &self.tag)
            .finish_non_exhaustive()
    }
}

/// Signs a message and encrypts it with a fresh ephemeral key. Returns the encoded envelope.
///
/// # Errors
///
/// Fails if a field exceeds its limit, or if the recipient's key is a low-order point.
pub fn seal(sealing: &Sealing<'_>, rng: &mut impl CryptoRng) -> Result<Vec<u8>, SealError> {
    sealing.check()?;
    seal_with(sealing, &NoiseSecret::generate(rng))
}

/// This isn't generic, so the cipher is compiled with this crate's optimisation level instead of
/// each caller's.
fn seal_with(sealing: &Sealing<'_>, ephemeral: &NoiseSecret) -> Result<Vec<u8>, SealError> {
    let ephemeral_public = ephemeral.public();
    let shared = ephemeral
        .agree(sealing.recipient)
        .ok_or(SealError::WeakRecipient)?;
    let context = context(&ephemeral_public, sealing.recipient);
    let plaintext = sealed::encode(sealing, &context);
    let ciphertext = cipher(&shared, &context)
        .encrypt(
            &Nonce::default(),
            Payload {
                msg: &plaintext,
                aad: &aad(&context),
            },
        )
        .map_err(|_| SealError::BodyTooLarge {
            bytes: sealing.body.len(),
        })?;
    let envelope = wire::encode(sealing.recipient, &ephemeral_public, ciphertext);
    if envelope.len() > ENVELOPE_BYTES_MAX {
        return Err(SealError::BodyTooLarge {
            bytes: sealing.body.len(),
        });
    }
    Ok(envelope)
}

impl Sealing<'_> {
    fn check(&self) -> Result<(), SealError> {
        let bytes = self.body.len();
        if bytes > body_bytes_max(self.tag) {
            return Err(match self.tag {
                MessageTag::Revoke => SealError::RevokeWithBody,
                MessageTag::Pair | MessageTag::Sync | MessageTag::GroupManifest => {
                    SealError::BodyTooLarge { bytes }
                }
            });
        }
        if self.sequence > SEQUENCE_MAX {
            return Err(SealError::Sequence);
        }
        if self.timestamp_ms > SEQUENCE_MAX {
            return Err(SealError::Timestamp);
        }
        Ok(())
    }
}

/// Why a message can't be sealed.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum SealError {
    /// The body exceeds the size limit for its kind of message.
    #[error("a body of {bytes} bytes is too large")]
    BodyTooLarge {
        /// The length of the body in bytes.
        bytes: usize,
    },
    /// A `Revoke` message must have an empty body.
    #[error("a revoke can't have a body")]
    RevokeWithBody,
    /// The sequence number exceeds [`SEQUENCE_MAX`].
    #[error("the sequence is above its limit")]
    Sequence,
    /// The timestamp exceeds [`SEQUENCE_MAX`], the largest integer that SQLite can store.
    #[error("the timestamp is above its limit")]
    Timestamp,
    /// The recipient's key is a low-order point, so anyone could compute the shared secret.
    #[error("the recipient's key is unusable")]
    WeakRecipient,
}

impl SealedEnvelope {
    /// Decrypts the envelope with the recipient's private key and verifies the author's signature.
    ///
    /// # Errors
    ///
    /// Callers should treat every error as a malformed envelope. The variant is only diagnostic.
    pub fn open(&self, secret: &NoiseSecret) -> Result<OpenedEnvelope, OpenError> {
        if self.recipient != secret.public() {
            return Err(OpenError::OtherRecipient);
        }
        let shared = secret
            .agree(&self.ephemeral)
            .ok_or(OpenError::WeakEphemeral)?;
        let context = context(&self.ephemeral, &self.recipient);
        let plaintext = cipher(&shared, &context)
            .decrypt(
                &Nonce::default(),
                Payload {
                    msg: &self.ciphertext,
                    aad: &aad(&context),
                },
            )
            .map(Zeroizing::new)
            .map_err(|_| OpenError::Decryption)?;
        sealed::decode(&plaintext, &context)
    }
}

/// A decrypted message whose signature has been verified.
#[derive(Clone, PartialEq, Eq)]
pub struct OpenedEnvelope {
    /// The public key of the device that signed the message.
    pub author: SigningPublic,
    /// The author's sequence number for this message. It is the same in every recipient's copy.
    pub sequence: u64,
    /// The time of sending by the author's clock, in Unix milliseconds.
    pub timestamp_ms: u64,
    /// The kind of message, which determines the format of `body`.
    pub tag: MessageTag,
    /// The plaintext message body.
    pub body: Vec<u8>,
}

impl OpenedEnvelope {
    /// The message's identifier.
    #[must_use]
    pub fn message_id(&self) -> MessageId {
        MessageId::derive(&self.author, self.sequence)
    }
}

redacted_debug!(OpenedEnvelope { tag });

/// The reason why [`SealedEnvelope::open`] rejected an envelope.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum OpenError {
    /// The envelope is addressed to a different key.
    #[error("an envelope is addressed to another device")]
    OtherRecipient,
    /// The ephemeral key is a low-order point, so anyone could compute the shared secret.
    #[error("an envelope carries an unusable key")]
    WeakEphemeral,
    /// The ciphertext failed authentication.
    #[error("an envelope can't be decrypted")]
    Decryption,
    /// The plaintext is truncated or has trailing bytes.
    #[error("a sealed message of {bytes} bytes doesn't add up")]
    Layout {
        /// The length of the plaintext in bytes.
        bytes: usize,
    },
    /// The message lists too many parent hashes, a field that is reserved for future versions.
    #[error("a sealed message names {parents} parents")]
    Parents {
        /// The declared number of parent hashes.
        parents: u8,
    },
    /// The signature doesn't verify under the author's key.
    #[error("a sealed message isn't signed by its author")]
    Signature,
    /// The sequence number exceeds [`SEQUENCE_MAX`].
    #[error("a sealed message has a sequence above the limit")]
    Sequence,
    /// The timestamp exceeds [`SEQUENCE_MAX`], the largest integer that SQLite can store.
    #[error("a sealed message has a timestamp above the limit")]
    Timestamp,
    /// The tag is not a known [`MessageTag`].
    #[error("message tag {tag} is unknown")]
    UnknownTag {
        /// The received tag value.
        tag: u8,
    },
    /// The body exceeds the size limit for its kind of message.
    #[error("a message can't have a body of {bytes} bytes")]
    Body {
        /// The length of the body in bytes.
        bytes: usize,
    },
}

/// Returns the body size limit for `tag`. Join requests and manifests only need to fit in a frame.
const fn body_bytes_max(tag: MessageTag) -> usize {
    match tag {
        MessageTag::Sync => BODY_BYTES_MAX,
        MessageTag::Revoke => 0,
        MessageTag::Pair | MessageTag::GroupManifest => ENVELOPE_BYTES_MAX,
    }
}

fn context(ephemeral: &NoisePublic, recipient: &NoisePublic) -> [u8; CONTEXT_BYTES] {
    let mut context = [0; CONTEXT_BYTES];
    let fields = END_TO_END_VERSION
        .to_be_bytes()
        .into_iter()
        .chain(*ephemeral.as_bytes())
        .chain(*recipient.as_bytes());
    context
        .iter_mut()
        .zip(fields)
        .for_each(|(to, from)| *to = from);
    context
}

fn aad(context: &[u8; CONTEXT_BYTES]) -> Vec<u8> {
    [label::ENVELOPE_AAD, context].concat()
}

fn derive_key(
    shared: &[u8; KEY_BYTES],
    context: &[u8; CONTEXT_BYTES],
) -> Zeroizing<[u8; KEY_BYTES]> {
    hkdf(None, shared, &[label::ADDRESSED_ENCRYPTION, context])
}

/// Creates the cipher for one envelope. Its key is used only once, so a zero nonce is safe.
fn cipher(shared: &[u8; KEY_BYTES], context: &[u8; CONTEXT_BYTES]) -> ChaCha20Poly1305 {
    ChaCha20Poly1305::new((&*derive_key(shared, context)).into())
}

#[cfg(test)]
mod tests;
