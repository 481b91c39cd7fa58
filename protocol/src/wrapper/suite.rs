//! The calls into the `hpke` crate, with the wrapper's cipher suite.
//!
//! These functions aren't generic, so the ciphers are compiled once and with this crate's
//! optimisation level, instead of in every caller.

use hpke::aead::ChaCha20Poly1305;
use hpke::kdf::HkdfSha256;
use hpke::kem::XWing;
use hpke::{Deserializable as _, Kem, OpModeR, OpModeS, Serializable as _};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use crate::limit::{KEM_CIPHERTEXT_BYTES, KEY_BYTES, SEALED_KEY_BYTES};

pub(super) type PublicKey = <XWing as Kem>::PublicKey;
pub(super) type PrivateKey = <XWing as Kem>::PrivateKey;

/// The key that encrypts the envelopes of one batch.
pub(super) type ContentKey = Zeroizing<[u8; KEY_BYTES]>;

/// HPKE's `enc`, followed by the encrypted content key.
pub(super) type SealedKey = [u8; SEALED_KEY_BYTES];

/// Computes `SealBase` of RFC 9180 with empty associated data.
pub(super) fn seal(
    key: &PublicKey,
    info: &[u8],
    content_key: &ContentKey,
    mut rng: &mut dyn CryptoRng,
) -> Option<SealedKey> {
    let (enc, ciphertext) = hpke::single_shot_seal_with_rng::<ChaCha20Poly1305, HkdfSha256, XWing>(
        &OpModeS::Base,
        key,
        info,
        content_key.as_slice(),
        &[],
        &mut rng,
    )
    .ok()?;
    let sealed = [enc.to_bytes().as_slice(), &ciphertext].concat();
    sealed.try_into().ok()
}

/// Computes `OpenBase` of RFC 9180 with empty associated data.
pub(super) fn open(key: &PrivateKey, info: &[u8], sealed: &SealedKey) -> Option<ContentKey> {
    let (enc, ciphertext) = sealed.split_at(KEM_CIPHERTEXT_BYTES);
    let enc = <XWing as Kem>::EncappedKey::from_bytes(enc).ok()?;
    let opened = hpke::single_shot_open::<ChaCha20Poly1305, HkdfSha256, XWing>(
        &OpModeR::Base,
        key,
        &enc,
        info,
        ciphertext,
        &[],
    );
    let opened = Zeroizing::new(opened.ok()?);
    opened.as_slice().try_into().ok().map(Zeroizing::new)
}
