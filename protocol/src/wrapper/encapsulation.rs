//! The part of a wrapper that names its prekey and carries its encryption key.

use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;

use super::PrekeyId;
use super::suite::Enc;
use crate::access;
use crate::limit::{HASH_BYTES, WRAPPER_HINT_BYTES};

/// Names a wrapper's prekey to whoever knows the prekey's id. It looks random to anyone else.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Hint([u8; WRAPPER_HINT_BYTES]);

opaque_bytes!(Hint, WRAPPER_HINT_BYTES);

impl Hint {
    fn derive(prekey: &PrekeyId, enc_hash: &[u8; HASH_BYTES]) -> Self {
        let mac = access::derive(prekey.as_bytes(), &[enc_hash]);
        let mut hint = [0; WRAPPER_HINT_BYTES];
        hint.iter_mut().zip(mac).for_each(|(to, from)| *to = from);
        Self(hint)
    }
}

/// A wrapper's hint and KEM ciphertext. Neither is secret.
#[derive(Clone, PartialEq, Eq)]
pub struct Encapsulation {
    hint: Hint,
    /// Computed once, because a recipient tries the hint against all of its prekeys.
    enc_hash: [u8; HASH_BYTES],
    enc: Arc<Enc>,
}

redacted_debug!(Encapsulation);

impl Encapsulation {
    pub(super) fn new(hint: Hint, enc: &Enc) -> Self {
        Self {
            hint,
            enc_hash: Sha256::digest(enc).into(),
            enc: Arc::new(*enc),
        }
    }

    pub(super) fn for_prekey(prekey: &PrekeyId, enc: &Enc) -> Self {
        let enc_hash = Sha256::digest(enc).into();
        Self {
            hint: Hint::derive(prekey, &enc_hash),
            enc_hash,
            enc: Arc::new(*enc),
        }
    }

    /// Decodes the output of [`Self::to_bytes`]. Returns `None` for any other length.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (hint, enc) = bytes.split_first_chunk()?;
        Some(Self::new(Hint(*hint), enc.try_into().ok()?))
    }

    /// Encodes the hint, followed by the KEM ciphertext.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        [self.hint.0.as_slice(), self.enc()].concat()
    }

    /// Returns the hint, which the split wrapper repeats.
    #[must_use]
    pub const fn hint(&self) -> Hint {
        self.hint
    }

    /// Whether the hint names this prekey.
    #[must_use]
    pub fn is_for(&self, prekey: &PrekeyId) -> bool {
        let expected = Hint::derive(prekey, &self.enc_hash);
        expected.0.as_slice().ct_eq(&self.hint.0).into()
    }

    pub(super) fn enc(&self) -> &Enc {
        &self.enc
    }
}
