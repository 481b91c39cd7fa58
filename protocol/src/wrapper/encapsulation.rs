//! The part of a wrapper that names its prekey and carries its content key.

use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;

use super::PrekeyId;
use super::suite::SealedKey;
use crate::access;
use crate::limit::{HASH_BYTES, WRAPPER_HINT_BYTES};

/// Names a wrapper's prekey to whoever knows the prekey's id. It looks random to anyone else.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hint([u8; WRAPPER_HINT_BYTES]);

opaque_bytes!(Hint, WRAPPER_HINT_BYTES);

impl Hint {
    fn derive(prekey: &PrekeyId, hash: &[u8; HASH_BYTES]) -> Self {
        let mac = access::derive(prekey.as_bytes(), &[hash]);
        let mut hint = [0; WRAPPER_HINT_BYTES];
        hint.iter_mut().zip(mac).for_each(|(to, from)| *to = from);
        Self(hint)
    }
}

/// A wrapper's hint and sealed content key. Neither is secret.
#[derive(Clone, PartialEq, Eq)]
pub struct Encapsulation {
    hint: Hint,
    /// Computed once, because a recipient tries the hint against all of its prekeys.
    hash: [u8; HASH_BYTES],
    sealed_key: Arc<SealedKey>,
}

redacted_debug!(Encapsulation);

impl Encapsulation {
    pub(super) fn new(hint: Hint, sealed_key: &SealedKey) -> Self {
        Self {
            hint,
            hash: Sha256::digest(sealed_key).into(),
            sealed_key: Arc::new(*sealed_key),
        }
    }

    pub(super) fn for_prekey(prekey: &PrekeyId, sealed_key: &SealedKey) -> Self {
        let hash = Sha256::digest(sealed_key).into();
        Self {
            hint: Hint::derive(prekey, &hash),
            hash,
            sealed_key: Arc::new(*sealed_key),
        }
    }

    /// Decodes the output of [`Self::to_bytes`]. Returns `None` for any other length.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (hint, sealed_key) = bytes.split_first_chunk()?;
        Some(Self::new(Hint(*hint), sealed_key.try_into().ok()?))
    }

    /// Encodes the hint, followed by the sealed content key.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        [self.hint.0.as_slice(), self.sealed_key()].concat()
    }

    /// Returns the hint, which the split wrapper repeats.
    #[must_use]
    pub const fn hint(&self) -> Hint {
        self.hint
    }

    /// Whether the hint names this prekey.
    #[must_use]
    pub fn is_for(&self, prekey: &PrekeyId) -> bool {
        let expected = Hint::derive(prekey, &self.hash);
        expected.0.as_slice().ct_eq(&self.hint.0).into()
    }

    pub(super) fn sealed_key(&self) -> &SealedKey {
        &self.sealed_key
    }
}
