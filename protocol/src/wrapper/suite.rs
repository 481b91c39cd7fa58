//! The calls into the `hpke` crate, with the wrapper's cipher suite.
//!
//! These functions aren't generic, so the ciphers are compiled once and with this crate's
//! optimisation level, instead of in every caller.

use core::convert::Infallible;

use hpke::aead::ChaCha20Poly1305;
use hpke::kdf::HkdfSha256;
use hpke::kem::XWing;
use hpke::rand_core::{TryCryptoRng, TryRng};
use hpke::{Deserializable as _, HpkeError, Kem, OpModeR, OpModeS, Serializable as _};
use rand_core::CryptoRngCore;

use crate::limit::KEM_CIPHERTEXT_BYTES;

pub(super) type PublicKey = <XWing as Kem>::PublicKey;
pub(super) type PrivateKey = <XWing as Kem>::PrivateKey;

/// The KEM ciphertext, which RFC 9180 calls `enc`.
pub(super) type Enc = [u8; KEM_CIPHERTEXT_BYTES];

/// Computes `SealBase` of RFC 9180 with empty associated data.
pub(super) fn seal(
    key: &PublicKey,
    info: &[u8],
    plaintext: &[u8],
    rng: &mut dyn CryptoRngCore,
) -> Result<(Enc, Vec<u8>), HpkeError> {
    let (encapped, ciphertext) =
        hpke::single_shot_seal_with_rng::<ChaCha20Poly1305, HkdfSha256, XWing>(
            &OpModeS::Base,
            key,
            info,
            plaintext,
            &[],
            &mut RngAdapter(rng),
        )?;
    let mut enc = [0; KEM_CIPHERTEXT_BYTES];
    encapped.write_exact(&mut enc);
    Ok((enc, ciphertext))
}

/// Computes `OpenBase` of RFC 9180 with empty associated data.
pub(super) fn open(
    key: &PrivateKey,
    enc: &Enc,
    info: &[u8],
    ciphertext: &[u8],
) -> Result<Vec<u8>, HpkeError> {
    let encapped = <XWing as Kem>::EncappedKey::from_bytes(enc)?;
    hpke::single_shot_open::<ChaCha20Poly1305, HkdfSha256, XWing>(
        &OpModeR::Base,
        key,
        &encapped,
        info,
        ciphertext,
        &[],
    )
}

/// Presents the caller's RNG through the newer `rand_core` that `hpke` uses.
struct RngAdapter<'a>(&'a mut dyn CryptoRngCore);

impl TryRng for RngAdapter<'_> {
    type Error = Infallible;

    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        Ok(self.0.next_u32())
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        Ok(self.0.next_u64())
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        self.0.fill_bytes(bytes);
        Ok(())
    }
}

impl TryCryptoRng for RngAdapter<'_> {}
