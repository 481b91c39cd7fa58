//! Wormhole cryptography: the code-based key exchange, key derivation and message encryption.
//!
//! Like every Magic Wormhole client, it uses symmetric SPAKE2 over Ed25519, HKDF-SHA256 and
//! XSalsa20-Poly1305. An exchange is determined by its random seed, so it can resume after a
//! restart and send the same message again.
//!
//! An exchange finishes only once, so it allows one guess at the code. Keys are zeroized on drop.

use dryoc::classic::crypto_secretbox::{crypto_secretbox_easy, crypto_secretbox_open_easy};
use dryoc::constants::CRYPTO_SECRETBOX_MACBYTES as MAC_BYTES;
use rand_chacha_03::ChaCha20Rng;
use rand_chacha_03::rand_core::SeedableRng as _;
use rand_core::CryptoRng;
use sha2::{Digest as _, Sha256};
use spake2::{Ed25519Group, Identity, Password, Spake2};
use thiserror::Error;
use zeroize::Zeroizing;

use super::application::Application;
use super::code::WormholeCode;
use super::phase::Phase;
use super::side::Side;
use crate::kdf::hkdf;
use crate::label;
use crate::limit::{KEY_BYTES, WORMHOLE_NONCE_BYTES};
use crate::secret::secret_bytes;

/// The random bytes that one key exchange begins with. Never used with a second code.
#[derive(Clone)]
pub struct PakeSecret([u8; KEY_BYTES]);

secret_bytes!(PakeSecret);

/// What both sides have after the exchange, or keep as the seed of a lasting wormhole.
#[derive(Clone)]
pub struct WormholeKey([u8; KEY_BYTES]);

secret_bytes!(WormholeKey);

/// The exchange can't be finished with what the peer sent.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("the peer's message isn't one of a key exchange")]
pub struct PakeError;

/// The bytes aren't what the peer sealed under this key for this phase.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[error("the message doesn't open")]
pub struct UnsealError;

impl PakeSecret {
    /// The own message of the exchange: always the same one.
    #[must_use]
    pub fn message(&self, app: Application, code: &WormholeCode) -> Vec<u8> {
        self.start(app, code).1
    }

    /// Finishes the exchange with the peer's message.
    ///
    /// # Errors
    ///
    /// It isn't one, or it is one's own.
    pub fn finish(
        &self,
        app: Application,
        code: &WormholeCode,
        theirs: &[u8],
    ) -> Result<WormholeKey, PakeError> {
        let (exchange, own) = self.start(app, code);
        if own == theirs {
            return Err(PakeError);
        }
        let key = Zeroizing::new(exchange.finish(theirs).map_err(|_| PakeError)?);
        let bytes = key.as_slice().try_into().map_err(|_| PakeError)?;
        Ok(WormholeKey(bytes))
    }

    fn start(&self, app: Application, code: &WormholeCode) -> (Spake2<Ed25519Group>, Vec<u8>) {
        Spake2::start_symmetric_with_rng(
            &Password::new(code.to_text().as_bytes()),
            &Identity::new(app.id().as_bytes()),
            ChaCha20Rng::from_seed(self.0),
        )
    }
}

impl WormholeKey {
    /// Another key for a purpose of its own.
    #[must_use]
    pub fn derive(&self, purpose: &[u8]) -> Self {
        Self(*hkdf(None, &self.0, &[purpose]))
    }

    /// The mailbox of a lasting wormhole: 32 hex digits that nobody else can know.
    #[must_use]
    pub fn mailbox(&self) -> String {
        let id = self.derive(label::WORMHOLE_MAILBOX);
        let (half, _) = id.0.split_at(KEY_BYTES / 2);
        hex::encode(half)
    }

    /// Seals a message of one's own.
    #[must_use]
    pub fn seal(
        &self,
        own: &Side,
        phase: &Phase,
        plaintext: &[u8],
        rng: &mut impl CryptoRng,
    ) -> Vec<u8> {
        let mut nonce = [0; WORMHOLE_NONCE_BYTES];
        rng.fill_bytes(&mut nonce);
        self.seal_with(own, phase, plaintext, nonce)
    }

    fn seal_with(
        &self,
        own: &Side,
        phase: &Phase,
        plaintext: &[u8],
        nonce: [u8; WORMHOLE_NONCE_BYTES],
    ) -> Vec<u8> {
        let (key, mut sealed) = (
            self.phase_key(own, phase),
            vec![0; plaintext.len().saturating_add(MAC_BYTES)],
        );
        let result = crypto_secretbox_easy(&mut sealed, plaintext, &nonce, &key.0);
        debug_assert!(result.is_ok(), "the buffer has the right length");
        [nonce.as_slice(), &sealed].concat()
    }

    /// Opens a message of the peer.
    ///
    /// # Errors
    ///
    /// It was sealed under another key, for another phase, by another side, or not at all.
    pub fn open(
        &self,
        peer: &Side,
        phase: &Phase,
        body: &[u8],
    ) -> Result<Zeroizing<Vec<u8>>, UnsealError> {
        let (nonce, sealed) = body.split_first_chunk().ok_or(UnsealError)?;
        let length = sealed.len().checked_sub(MAC_BYTES).ok_or(UnsealError)?;
        let mut plaintext = Zeroizing::new(vec![0; length]);
        let key = self.phase_key(peer, phase);
        crypto_secretbox_open_easy(&mut plaintext, sealed, nonce, &key.0)
            .map_err(|_| UnsealError)?;
        Ok(plaintext)
    }

    fn phase_key(&self, side: &Side, phase: &Phase) -> Self {
        let mut purpose = label::WORMHOLE_PHASE.to_vec();
        purpose.extend_from_slice(&Sha256::digest(side.as_str()));
        purpose.extend_from_slice(&Sha256::digest(phase.to_text()));
        self.derive(&purpose)
    }
}

#[cfg(test)]
mod tests;
