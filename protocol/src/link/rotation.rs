//! Replaces the key from a scanned QR code, so that a photo of the code can't decrypt the link.
//!
//! Every pairing rotates the key. This module computes the commitment, the key exchange, the six
//! digits that users compare, the new key and id, and the proof in a `welcome` message
//! (`docs/wire/link.md`). The engine checks the order of the messages.
//!
//! An attacker who photographed the code could act as a man in the middle. The commitment stops
//! them from searching for a key that makes both screens show the same six digits.
//!
//! Low-order public keys are rejected and secrets are zeroized. Computing the new key or the digits
//! requires both the old key and the secret from the key exchange.

use rand_core::CryptoRng;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

use super::key::{LinkId, LinkKey};
use crate::kdf::hkdf;
use crate::key::{NoisePublic, NoiseSecret};
use crate::limit::{HASH_BYTES, KEY_BYTES};
use crate::{access, base64url, label};

/// How many different codes there are: six digits.
const DIGITS_MODULUS: u32 = 1_000_000;

/// The private half of one pairing's exchange; used once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangeSecret(NoiseSecret);

impl ExchangeSecret {
    /// Draws a new one.
    #[must_use]
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        Self(NoiseSecret::generate(rng))
    }

    /// Takes a stored one.
    #[must_use]
    pub fn from_bytes(bytes: [u8; KEY_BYTES]) -> Self {
        Self(NoiseSecret::from_bytes(bytes))
    }

    /// The secret itself, for storing it.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8; KEY_BYTES] {
        self.0.as_bytes()
    }

    /// Its public half.
    #[must_use]
    pub fn public(&self) -> ExchangePublic {
        ExchangePublic(*self.0.public().as_bytes())
    }
}

/// The public half of one pairing's exchange.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExchangePublic(#[serde(with = "base64url")] [u8; KEY_BYTES]);

impl ExchangePublic {
    /// What binds its owner to it before it is shown.
    #[must_use]
    pub fn commitment(&self) -> Commitment {
        let hash = Sha256::new()
            .chain_update(label::LINK_COMMITMENT)
            .chain_update(self.0);
        Commitment(hash.finalize().into())
    }
}

opaque_bytes!(ExchangePublic, KEY_BYTES);

/// A hash that binds B to its public key.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Commitment(#[serde(with = "base64url")] [u8; HASH_BYTES]);

opaque_bytes!(Commitment, HASH_BYTES);

/// The six digits that both screens show.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Digits(u32);

impl Digits {
    /// The digits as text, leading zeros included.
    #[must_use]
    pub fn to_text(&self) -> String {
        format!("{:06}", self.0)
    }
}

redacted_debug!(Digits);

/// What both devices have in common after the exchange.
#[derive(Clone)]
pub struct Rotation {
    key: LinkKey,
    id: LinkId,
    digits: Digits,
    confirmation_key: Zeroizing<[u8; KEY_BYTES]>,
}

impl Rotation {
    /// A's side. `None` where the shared secret would be one that everybody knows.
    #[must_use]
    pub fn of_a(
        old: (&LinkKey, &LinkId),
        secret_a: &ExchangeSecret,
        public_b: &ExchangePublic,
    ) -> Option<Self> {
        let shared = agree(secret_a, public_b)?;
        Some(Self::derive(old, public_b, &secret_a.public(), &shared))
    }

    /// B's side. `None` where the shared secret would be one that everybody knows.
    #[must_use]
    pub fn of_b(
        old: (&LinkKey, &LinkId),
        secret_b: &ExchangeSecret,
        public_a: &ExchangePublic,
    ) -> Option<Self> {
        let shared = agree(secret_b, public_a)?;
        Some(Self::derive(old, &secret_b.public(), public_a, &shared))
    }

    fn derive(
        (old_key, old_id): (&LinkKey, &LinkId),
        public_b: &ExchangePublic,
        public_a: &ExchangePublic,
        shared: &[u8; KEY_BYTES],
    ) -> Self {
        let salt = Some(old_key.as_bytes().as_slice());
        let transcript = [
            label::LINK_ROTATION,
            old_id.as_bytes(),
            &public_b.0,
            &public_a.0,
        ]
        .concat();
        let key = hkdf(salt, shared, &[label::LINK_ROTATED_KEY, &transcript]);
        let id = hkdf(salt, shared, &[label::LINK_ROTATED_ID, &transcript]);
        let digits = hkdf(salt, shared, &[label::LINK_DIGITS, &transcript]);
        let confirmation_key = hkdf(salt, shared, &[label::LINK_CONFIRMATION_KEY, &transcript]);
        Self {
            key: LinkKey::from_bytes(*key),
            id: LinkId::from_bytes(*id),
            digits: Digits(u32::from_be_bytes(*digits) % DIGITS_MODULUS),
            confirmation_key,
        }
    }

    /// The link's key from now on.
    #[must_use]
    pub const fn key(&self) -> &LinkKey {
        &self.key
    }

    /// The link's id from now on.
    #[must_use]
    pub const fn id(&self) -> LinkId {
        self.id
    }

    /// What both screens show.
    #[must_use]
    pub const fn digits(&self) -> Digits {
        self.digits
    }

    /// The proof in A's `welcome`: only who took part in the exchange can make it. It covers
    /// A's name.
    #[must_use]
    pub fn confirmation(&self, name_of_a: &str) -> [u8; HASH_BYTES] {
        let input = [label::LINK_WELCOME, name_of_a.as_bytes()];
        access::derive(&self.confirmation_key, &input)
    }

    /// Whether a `welcome` with this name and proof is from the device that shows the same
    /// digits. Compares in constant time.
    #[must_use]
    pub fn is_confirmed(&self, name_of_a: &str, confirmation: &[u8; HASH_BYTES]) -> bool {
        self.confirmation(name_of_a).ct_eq(confirmation).into()
    }
}

redacted_debug!(Rotation);

fn agree(secret: &ExchangeSecret, public: &ExchangePublic) -> Option<Zeroizing<[u8; KEY_BYTES]>> {
    secret.0.agree(&NoisePublic::from_bytes(public.0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limit::LINK_ID_BYTES;
    use crate::link::vectors;

    fn secret(which: &str) -> ExchangeSecret {
        ExchangeSecret::from_bytes(vectors::array(&format!("/rotation/secret_{which}")))
    }

    fn of_a() -> Rotation {
        let (key, id) = (vectors::key(), vectors::id());
        Rotation::of_a((&key, &id), &secret("a"), &secret("b").public()).unwrap()
    }

    #[test]
    fn the_vectors_are_met_on_both_sides() {
        let (key, id) = (vectors::key(), vectors::id());
        let of_b = Rotation::of_b((&key, &id), &secret("b"), &secret("a").public()).unwrap();
        let shared = agree(&secret("a"), &secret("b").public()).unwrap();
        assert_eq!(shared.as_slice(), vectors::bytes("/rotation/shared"));
        for which in ["a", "b"] {
            let public = vectors::bytes(&format!("/rotation/public_{which}"));
            assert_eq!(secret(which).public().as_bytes().as_slice(), public);
        }
        for rotation in [of_a(), of_b] {
            let key = rotation.key().as_bytes().as_slice();
            assert_eq!(key, vectors::bytes("/rotation/new_link_key"));
            let id = rotation.id();
            assert_eq!(
                id.as_bytes().as_slice(),
                vectors::bytes("/rotation/new_link_id")
            );
            assert_eq!(rotation.digits().to_text(), vectors::text("/rotation/code"));
        }
        let commitment = secret("b").public().commitment();
        assert_eq!(
            commitment.as_bytes().as_slice(),
            vectors::bytes("/rotation/commit_b")
        );
    }

    #[test]
    fn somebody_in_between_shows_other_digits_on_each_side() {
        let (key, id) = (vectors::key(), vectors::id());
        let (a, b) = (secret("a"), secret("b"));
        let between = ExchangeSecret::from_bytes([0x33; KEY_BYTES]);
        let at_a = Rotation::of_a((&key, &id), &a, &between.public()).unwrap();
        let at_b = Rotation::of_b((&key, &id), &b, &between.public()).unwrap();
        assert_ne!(at_a.digits(), at_b.digits());
        assert_ne!(at_a.key(), at_b.key());
        let proof = at_a.confirmation("Desk");
        assert!(!at_b.is_confirmed("Desk", &proof));
    }

    #[test]
    fn everything_depends_on_the_old_key_and_id() {
        let (a, b) = (secret("a"), secret("b").public());
        let other_key = LinkKey::from_bytes([9; KEY_BYTES]);
        let other_id = LinkId::from_bytes([9; LINK_ID_BYTES]);
        for (key, id) in [(other_key, vectors::id()), (vectors::key(), other_id)] {
            let other = Rotation::of_a((&key, &id), &a, &b).unwrap();
            assert_ne!(other.key(), of_a().key());
            assert_ne!(other.id(), of_a().id());
            assert_ne!(other.digits(), of_a().digits());
        }
    }

    #[test]
    fn a_key_of_low_order_gives_nothing() {
        let (key, id) = (vectors::key(), vectors::id());
        let zero = ExchangePublic::from_bytes([0; KEY_BYTES]);
        assert!(Rotation::of_a((&key, &id), &secret("a"), &zero).is_none());
        assert!(Rotation::of_b((&key, &id), &secret("b"), &zero).is_none());
    }

    #[test]
    fn a_confirmation_covers_the_name_and_is_not_one_of_another_pairing() {
        let proof = of_a().confirmation("Desk");
        assert!(of_a().is_confirmed("Desk", &proof));
        assert!(!of_a().is_confirmed("Desc", &proof));
        for at in 0..HASH_BYTES {
            let mut wrong = proof;
            wrong[at] ^= 1;
            assert!(!of_a().is_confirmed("Desk", &wrong));
        }
    }

    #[test]
    fn a_commitment_fits_one_key() {
        let public = secret("b").public();
        let mut other = *public.as_bytes();
        other[31] ^= 0x80;
        assert_ne!(
            public.commitment(),
            ExchangePublic::from_bytes(other).commitment()
        );
    }

    #[test]
    fn six_digits_keep_their_leading_zeros() {
        assert_eq!(Digits(42).to_text(), "000042");
        assert_eq!(
            format!("{:?} {:?} {:?}", Digits(42), of_a(), secret("a")),
            "Digits Rotation ExchangeSecret(NoiseSecret)"
        );
    }
}
