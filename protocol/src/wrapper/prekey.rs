//! Prekeys: the X-Wing key pairs to which wrappers are encrypted.

use std::sync::{Arc, Mutex, PoisonError};

use hpke::kem::XWing;
use hpke::{Deserializable as _, Kem as _, Serializable as _};
use rand_core::CryptoRng;
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use super::suite::{self, ContentKey, PrivateKey, PublicKey, SealedKey};
use crate::key::NoisePublic;
use crate::label;
use crate::limit::{HASH_BYTES, KEY_BYTES, PREKEY_BYTES};

/// The hash of a [`Prekey`]. It is the key of the hints, so a relay must never see it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PrekeyId([u8; HASH_BYTES]);

opaque_bytes!(PrekeyId, HASH_BYTES);

/// A validated public prekey. Its clones share one allocation.
#[derive(Clone, PartialEq, Eq)]
pub struct Prekey(Arc<Parsed>);

#[derive(PartialEq, Eq)]
struct Parsed {
    id: PrekeyId,
    bytes: [u8; PREKEY_BYTES],
    key: PublicKey,
}

redacted_debug!(Prekey);

impl Prekey {
    /// Parses a prekey. Returns `None` if the length is wrong, the ML-KEM part fails the modulus
    /// check of FIPS 203, or the X25519 part is a low-order point.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let key = PublicKey::from_bytes(bytes).ok()?;
        let x25519 = NoisePublic::from_bytes(*bytes.last_chunk()?);
        (!x25519.is_low_order()).then(|| Self::new(key))
    }

    fn new(key: PublicKey) -> Self {
        let mut bytes = [0; PREKEY_BYTES];
        key.write_exact(&mut bytes);
        let hash = Sha256::new_with_prefix(label::PREKEY_ID).chain_update(bytes);
        let id = PrekeyId(hash.finalize().into());
        Self(Arc::new(Parsed { id, bytes, key }))
    }

    /// Returns the encoded key.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8; PREKEY_BYTES] {
        &self.0.bytes
    }

    /// Returns the key's id.
    #[must_use]
    pub fn id(&self) -> PrekeyId {
        self.0.id
    }

    pub(super) fn key(&self) -> &PublicKey {
        &self.0.key
    }
}

/// The private key of a prekey.
///
/// Its clones share one allocation, which never moves and is zeroized when the last one is dropped.
/// Secrets are compared in constant time.
#[derive(Clone)]
pub struct PrekeySecret(Arc<Shared>);

struct Shared {
    key: PrivateKey,
    public: Prekey,
    /// Lets a batch cost one decapsulation. It is kept here so that it can't outlive the key.
    last_opened: Mutex<Option<OpenedKey>>,
}

struct OpenedKey {
    info: Vec<u8>,
    sealed: SealedKey,
    content_key: ContentKey,
}

redacted_debug!(PrekeySecret);

impl PrekeySecret {
    /// Generates a random secret.
    #[must_use]
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        let mut seed = Zeroizing::new([0; KEY_BYTES]);
        rng.fill_bytes(seed.as_mut_slice());
        Self::from_bytes(&seed)
    }

    /// Restores a secret from its seed. This derives the public key, so keep the result.
    #[must_use]
    #[cfg_attr(
        not(test),
        expect(clippy::expect_used, reason = "only a wrong length can fail")
    )]
    pub fn from_bytes(seed: &[u8; KEY_BYTES]) -> Self {
        let key = PrivateKey::from_bytes(seed).expect("any 32 bytes are an X-Wing seed");
        let public = Prekey::new(XWing::sk_to_pk(&key));
        Self(Arc::new(Shared {
            key,
            public,
            last_opened: Mutex::new(None),
        }))
    }

    /// Returns the seed, for storing it.
    #[must_use]
    pub fn to_bytes(&self) -> Zeroizing<[u8; KEY_BYTES]> {
        let mut seed = Zeroizing::new([0; KEY_BYTES]);
        self.0.key.write_exact(seed.as_mut_slice());
        seed
    }

    /// Returns the public key.
    #[must_use]
    pub fn public(&self) -> &Prekey {
        &self.0.public
    }

    /// Decrypts a content key, or repeats the last result if the inputs are the same.
    pub(super) fn open(&self, info: Vec<u8>, sealed: &SealedKey) -> Option<ContentKey> {
        let last = self.0.last_opened.lock();
        let mut last = last.unwrap_or_else(PoisonError::into_inner);
        if let Some(last) = &*last
            && last.info == info
            && last.sealed == *sealed
        {
            return Some(last.content_key.clone());
        }
        let content_key = suite::open(&self.0.key, &info, sealed)?;
        *last = Some(OpenedKey {
            info,
            sealed: *sealed,
            content_key: content_key.clone(),
        });
        Some(content_key)
    }
}

impl PartialEq for PrekeySecret {
    fn eq(&self, other: &Self) -> bool {
        self.0.key == other.0.key
    }
}

impl Eq for PrekeySecret {}
