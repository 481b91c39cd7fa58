//! Encrypts, signs, verifies and decrypts the chunks of a file transfer.
//!
//! A sealed chunk is a salt, the ciphertext, its tag and a signature. Each random salt yields a new
//! key, so encrypting a chunk again after a crash never reuses a key and nonce. Every recipient has
//! the content key, so only the signature proves that a chunk comes from the sender.

use aws_lc_rs::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::error::Unspecified;
use rand_core::CryptoRng;
use thiserror::Error;
use zeroize::Zeroizing;

use super::{ChunkParts, ContentKey, Layout, TransferId, TransferSeed};
use crate::access::derive;
use crate::key::{Signer, SigningPublic};
use crate::label;
use crate::limit::{
    CHUNK_SALT_BYTES, LISTING_BYTES_MAX, SIGNATURE_BYTES, TAG_BYTES, TRANSFER_BYTES_MAX,
};

/// The id, keys and validated sizes that a recipient needs to download and decrypt a transfer.
#[derive(Clone, PartialEq, Eq)]
pub struct TransferAccess {
    pub(super) id: TransferId,
    pub(super) key: ContentKey,
    pub(super) signer: SigningPublic,
    pub(super) listing_bytes: u64,
    pub(super) content_bytes: u64,
}

redacted_debug!(TransferAccess);

impl TransferAccess {
    /// Derives the id and keys from the sender's `seed`. Returns `None` if a size is out of range.
    #[must_use]
    pub fn new(seed: &TransferSeed, listing_bytes: u64, content_bytes: u64) -> Option<Self> {
        let access = Self {
            id: seed.upload_secret().id(),
            key: seed.content_key(),
            signer: seed.signing_secret().public(),
            listing_bytes,
            content_bytes,
        };
        access.checked()
    }

    pub(super) fn checked(self) -> Option<Self> {
        let is_valid = (1..=LISTING_BYTES_MAX as u64).contains(&self.listing_bytes)
            && self.content_bytes <= TRANSFER_BYTES_MAX
            && !self.signer.is_weak();
        is_valid.then_some(self)
    }

    /// The transfer's id.
    #[must_use]
    pub const fn id(&self) -> &TransferId {
        &self.id
    }

    /// Returns the key from which each chunk's encryption key is derived.
    #[must_use]
    pub const fn key(&self) -> &ContentKey {
        &self.key
    }

    /// Returns the public key that verifies the chunks' signatures.
    #[must_use]
    pub const fn signer(&self) -> &SigningPublic {
        &self.signer
    }

    /// The size of the encoded listing.
    #[must_use]
    pub const fn listing_bytes(&self) -> u64 {
        self.listing_bytes
    }

    /// The size of all files together.
    #[must_use]
    pub const fn content_bytes(&self) -> u64 {
        self.content_bytes
    }

    /// The sizes of the sealed chunks.
    #[must_use]
    pub const fn layout(&self) -> Layout {
        Layout::of_stream(self.listing_bytes.saturating_add(self.content_bytes))
    }

    /// Returns the byte ranges of the listing and of the file contents that chunk `index` holds.
    #[must_use]
    pub fn parts(&self, index: u32) -> ChunkParts {
        ChunkParts::of(index, self.listing_bytes, self.content_bytes)
    }

    /// Returns the index of the chunk that holds byte `offset` of the concatenated file contents.
    #[must_use]
    pub fn chunk_of(&self, offset: u64) -> u32 {
        ChunkParts::index_at(self.listing_bytes.saturating_add(offset))
    }

    /// Verifies that the sender signed `chunk` as chunk number `index`, without decrypting it.
    ///
    /// # Errors
    ///
    /// Fails if the chunk is corrupt or forged, or belongs to another index or transfer.
    pub fn verify(&self, index: u32, chunk: &[u8]) -> Result<(), ChunkError> {
        if self.layout().chunk_bytes(index) != Some(chunk.len()) {
            return Err(ChunkError);
        }
        let (signed, signature) = chunk.split_last_chunk().ok_or(ChunkError)?;
        let input = self.signature_input(index, signed);
        let is_signed = self.signer.is_signed(&input, signature);
        is_signed.then_some(()).ok_or(ChunkError)
    }

    /// Verifies `chunk`, decrypts it in place, and returns its listing bytes and its file bytes.
    ///
    /// # Errors
    ///
    /// Fails if [`Self::verify`] or decryption fails.
    pub fn open<'a>(
        &self,
        index: u32,
        chunk: &'a mut [u8],
    ) -> Result<(&'a [u8], &'a [u8]), ChunkError> {
        self.verify(index, chunk)?;
        self.open_verified(index, chunk)
    }

    /// Like [`Self::open`], for a chunk that passed [`Self::verify`] before this device stored it.
    /// The tag still detects damage, but **not a forgery by another recipient**.
    ///
    /// # Errors
    ///
    /// Fails if decryption fails.
    pub fn open_verified<'a>(
        &self,
        index: u32,
        chunk: &'a mut [u8],
    ) -> Result<(&'a [u8], &'a [u8]), ChunkError> {
        let (salt, rest) = chunk.split_first_chunk_mut().ok_or(ChunkError)?;
        let (sealed, _) = rest
            .split_last_chunk_mut::<SIGNATURE_BYTES>()
            .ok_or(ChunkError)?;
        let cipher = self.cipher(salt)?;
        let plain = cipher.open_in_place(zero_nonce(), self.associated_data(index), sealed)?;
        let (listing, content) = split_parts(plain, &self.parts(index)).ok_or(ChunkError)?;
        Ok((listing, content))
    }

    /// Recreates a chunk that the sender has sealed, from its stamp, the encoded `listing` and the
    /// files. `read` is as for [`ChunkSealer::seal`].
    ///
    /// # Errors
    ///
    /// Fails if `read` fails, or its bytes aren't those that the sender signed. `chunk` is then
    /// empty: other bytes under the same key and nonce would reveal both versions.
    pub fn rebuild<E: From<ChunkError>>(
        &self,
        index: u32,
        stamp: &ChunkStamp,
        listing: &[u8],
        chunk: &mut Vec<u8>,
        read: impl FnOnce(u64, &mut [u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut unverified = core::mem::take(chunk);
        let (salt, signature) = stamp.0.split_first_chunk().ok_or(ChunkError)?;
        self.encrypt(index, salt, listing, &mut unverified, read)?;
        let end = unverified.last_chunk_mut::<SIGNATURE_BYTES>();
        end.ok_or(ChunkError)?.copy_from_slice(signature);
        self.verify(index, &unverified)?;
        *chunk = unverified;
        Ok(())
    }

    /// Fills all of `chunk` but its signature.
    fn encrypt<E: From<ChunkError>>(
        &self,
        index: u32,
        salt: &[u8; CHUNK_SALT_BYTES],
        whole_listing: &[u8],
        chunk: &mut Vec<u8>,
        read: impl FnOnce(u64, &mut [u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let parts = self.parts(index);
        chunk.resize(self.layout().chunk_bytes(index).ok_or(ChunkError)?, 0);
        let (signed, _) = chunk
            .split_last_chunk_mut::<SIGNATURE_BYTES>()
            .ok_or(ChunkError)?;
        let (start, rest) = signed.split_first_chunk_mut().ok_or(ChunkError)?;
        let (plain, tag) = rest.split_last_chunk_mut::<TAG_BYTES>().ok_or(ChunkError)?;

        let (listing, content) = split_parts(plain, &parts).ok_or(ChunkError)?;
        let skipped = usize::try_from(parts.listing.start).map_err(|_| ChunkError)?;
        let source = whole_listing.get(skipped..).ok_or(ChunkError)?;
        listing.copy_from_slice(source.get(..listing.len()).ok_or(ChunkError)?);
        read(parts.content.start, content)?;
        let used = listing.len().saturating_add(content.len());
        plain.get_mut(used..).unwrap_or_default().fill(0);

        *start = *salt;
        let computed_tag = self.cipher(salt).and_then(|cipher| {
            cipher.seal_in_place_separate_tag(zero_nonce(), self.associated_data(index), plain)
        });
        tag.copy_from_slice(computed_tag.map_err(ChunkError::from)?.as_ref());
        Ok(())
    }

    fn cipher(&self, salt: &[u8; CHUNK_SALT_BYTES]) -> Result<LessSafeKey, Unspecified> {
        let key = Zeroizing::new(derive(self.key.as_bytes(), &[label::CHUNK_KEY, salt]));
        UnboundKey::new(&CHACHA20_POLY1305, key.as_slice()).map(LessSafeKey::new)
    }

    fn associated_data(&self, index: u32) -> Aad<Vec<u8>> {
        Aad::from([self.id.as_bytes().as_slice(), &index.to_be_bytes()].concat())
    }

    fn signature_input(&self, index: u32, signed: &[u8]) -> Vec<u8> {
        let (aad, hash) = (self.associated_data(index), digest(&SHA256, signed));
        [label::CHUNK_SIGNATURE, aad.as_ref(), hash.as_ref()].concat()
    }
}

/// Encrypts and signs the chunks of one transfer.
pub struct ChunkSealer {
    pub(super) access: TransferAccess,
    signer: Signer,
    listing: Vec<u8>,
}

redacted_debug!(ChunkSealer);

impl ChunkSealer {
    /// Creates a sealer from an encoded `listing`. Returns `None` if a size is out of range.
    #[must_use]
    pub fn new(seed: &TransferSeed, listing: Vec<u8>, content_bytes: u64) -> Option<Self> {
        Some(Self {
            access: TransferAccess::new(seed, listing.len() as u64, content_bytes)?,
            signer: seed.signing_secret().signer(),
            listing,
        })
    }

    /// Returns the id, keys and sizes that the recipients need to download the transfer.
    #[must_use]
    pub const fn access(&self) -> &TransferAccess {
        &self.access
    }

    /// Returns the encoded listing.
    #[must_use]
    pub fn listing(&self) -> &[u8] {
        &self.listing
    }

    /// Encrypts and signs chunk number `index`, overwriting the buffer `chunk`. The callback
    /// `read(offset, buffer)` must fill its buffer from the concatenated file contents.
    ///
    /// # Errors
    ///
    /// Fails if `read` fails or `index` is past the last chunk.
    pub fn seal<E: From<ChunkError>>(
        &self,
        index: u32,
        chunk: &mut Vec<u8>,
        rng: &mut impl CryptoRng,
        read: impl FnOnce(u64, &mut [u8]) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut salt = [0; CHUNK_SALT_BYTES];
        rng.fill_bytes(&mut salt);
        self.access
            .encrypt(index, &salt, &self.listing, chunk, read)?;
        let (signed, signature) = chunk.split_last_chunk_mut().ok_or(ChunkError)?;
        *signature = self
            .signer
            .sign(&self.access.signature_input(index, signed));
        Ok(())
    }
}

/// A chunk's salt, followed by its signature. [`TransferAccess::rebuild`] needs both.
#[derive(Clone, Copy)]
pub struct ChunkStamp([u8; Self::BYTES]);

opaque_bytes!(ChunkStamp, ChunkStamp::BYTES);

impl ChunkStamp {
    /// The size of a stamp.
    pub const BYTES: usize = CHUNK_SALT_BYTES + SIGNATURE_BYTES;

    /// Copies the stamp out of a chunk, which may have been opened. `None` if that is too short.
    #[must_use]
    pub fn of(chunk: &[u8]) -> Option<Self> {
        let (salt, rest) = chunk.split_at_checked(CHUNK_SALT_BYTES)?;
        let signature = rest.last_chunk::<SIGNATURE_BYTES>()?;
        [salt, signature].concat().try_into().ok().map(Self)
    }
}

/// A chunk is corrupt or forged, or belongs to another index or transfer.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("a chunk is not the sender's")]
pub struct ChunkError;

impl From<Unspecified> for ChunkError {
    fn from(_: Unspecified) -> Self {
        Self
    }
}

/// Returns an all-zero nonce, which is safe only for a key that encrypts a single message.
pub(super) fn zero_nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; NONCE_LEN])
}

fn split_parts<'a>(
    plain: &'a mut [u8],
    parts: &ChunkParts,
) -> Option<(&'a mut [u8], &'a mut [u8])> {
    let [listing_bytes, content_bytes] = [&parts.listing, &parts.content]
        .map(|range| usize::try_from(range.end.saturating_sub(range.start)).ok());
    let (listing, rest) = plain.split_at_mut_checked(listing_bytes?)?;
    Some((listing, rest.get_mut(..content_bytes?)?))
}
