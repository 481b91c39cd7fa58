//! Device and relay keys: X25519 for Noise and envelope encryption, Ed25519 for signatures.
//!
//! A device's two private keys are generated independently. Private keys are zeroized on drop and
//! compared in constant time. The `Debug` output of every key is redacted.

use ed25519_dalek::{Signer as _, SigningKey, VerifyingKey};
use rand_core::CryptoRng;
use x25519_dalek::{PublicKey, StaticSecret};
use zeroize::Zeroizing;

use crate::base64url;
use crate::limit::{KEY_BYTES, SIGNATURE_BYTES};
use crate::secret::secret_bytes;

/// The u-coordinates of Curve25519's low-order points, with the top bit cleared. Key agreement with
/// one of them yields an all-zero shared secret, whatever the private key.
const LOW_ORDER_POINTS: [[u8; KEY_BYTES]; 7] = [
    [0; KEY_BYTES],
    point_bytes(1, 0x00, 0x00),
    [
        0xe0, 0xeb, 0x7a, 0x7c, 0x3b, 0x41, 0xb8, 0xae, 0x16, 0x56, 0xe3, 0xfa, 0xf1, 0x9f, 0xc4,
        0x6a, 0xda, 0x09, 0x8d, 0xeb, 0x9c, 0x32, 0xb1, 0xfd, 0x86, 0x62, 0x05, 0x16, 0x5f, 0x49,
        0xb8, 0x00,
    ],
    [
        0x5f, 0x9c, 0x95, 0xbc, 0xa3, 0x50, 0x8c, 0x24, 0xb1, 0xd0, 0xb1, 0x55, 0x9c, 0x83, 0xef,
        0x5b, 0x04, 0x44, 0x5c, 0xc4, 0x58, 0x1c, 0x8e, 0x86, 0xd8, 0x22, 0x4e, 0xdd, 0xd0, 0x9f,
        0x11, 0x57,
    ],
    point_bytes(0xec, 0xff, 0x7f),
    point_bytes(0xed, 0xff, 0x7f),
    point_bytes(0xee, 0xff, 0x7f),
];

const fn point_bytes(first: u8, middle: u8, last: u8) -> [u8; KEY_BYTES] {
    let mut bytes = [middle; KEY_BYTES];
    bytes[0] = first;
    bytes[KEY_BYTES - 1] = last;
    bytes
}

macro_rules! public_key {
    ($name:ident) => {
        opaque_bytes!($name, KEY_BYTES);

        impl From<[u8; KEY_BYTES]> for $name {
            fn from(bytes: [u8; KEY_BYTES]) -> Self {
                Self(bytes)
            }
        }
    };
}

/// An X25519 private key.
#[derive(Clone)]
pub struct NoiseSecret([u8; KEY_BYTES]);

secret_bytes!(NoiseSecret);

impl NoiseSecret {
    /// The public key of this secret.
    #[must_use]
    pub fn public(&self) -> NoisePublic {
        NoisePublic(PublicKey::from(&StaticSecret::from(self.0)).to_bytes())
    }

    /// Computes the X25519 shared secret. Returns `None` if `theirs` is a low-order point.
    pub(crate) fn agree(&self, theirs: &NoisePublic) -> Option<Zeroizing<[u8; KEY_BYTES]>> {
        let shared = StaticSecret::from(self.0).diffie_hellman(&PublicKey::from(theirs.0));
        shared
            .was_contributory()
            .then(|| Zeroizing::new(shared.to_bytes()))
    }
}

/// An X25519 public key. It identifies either a relay or a device's inbox on a relay.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NoisePublic([u8; KEY_BYTES]);

public_key!(NoisePublic);

impl NoisePublic {
    /// Returns whether this is a low-order point, for which every shared secret is all zeros.
    #[must_use]
    pub fn is_low_order(&self) -> bool {
        let mut masked = self.0;
        if let Some(last) = masked.last_mut() {
            // X25519 ignores the top bit.
            *last &= 0x7f;
        }
        LOW_ORDER_POINTS.contains(&masked)
    }
}

/// An Ed25519 private key: the 32-byte seed.
#[derive(Clone)]
pub struct SigningSecret([u8; KEY_BYTES]);

secret_bytes!(SigningSecret);

impl SigningSecret {
    /// The public key of this secret.
    #[must_use]
    pub fn public(&self) -> SigningPublic {
        self.signer().public()
    }

    /// Expands the seed for signing. This costs as much as a signature, so reuse the result.
    pub(crate) fn signer(&self) -> Signer {
        Signer(SigningKey::from_bytes(&self.0))
    }

    pub(crate) fn sign(&self, input: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.signer().sign(input)
    }
}

/// An Ed25519 private key with its precomputed public key. It is zeroized on drop.
pub(crate) struct Signer(SigningKey);

impl Signer {
    pub(crate) fn public(&self) -> SigningPublic {
        SigningPublic(self.0.verifying_key().to_bytes())
    }

    pub(crate) fn sign(&self, input: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.0.sign(input).to_bytes()
    }
}

/// An Ed25519 public key. It verifies a device's signatures and identifies it as a group member.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SigningPublic([u8; KEY_BYTES]);

public_key!(SigningPublic);

impl SigningPublic {
    /// The id under which a member is known to the app.
    #[must_use]
    pub fn member_id(&self) -> MemberId {
        MemberId(base64url::encode(&self.0))
    }

    /// Returns whether the key must be rejected: it isn't the canonical encoding of a curve point,
    /// or it has low order, which would let anyone forge signatures.
    #[must_use]
    pub(crate) fn is_weak(&self) -> bool {
        self.verifying_key().is_none_or(|key| key.is_weak())
    }

    /// Verifies `signature` over `input`, rejecting non-canonical encodings and low-order keys.
    pub(crate) fn is_signed(&self, input: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
        let signature = ed25519_dalek::Signature::from_bytes(signature);
        self.verifying_key()
            .is_some_and(|key| key.verify_strict(input, &signature).is_ok())
    }

    /// Parses the key. Returns `None` unless the bytes are the canonical encoding of a point.
    fn verifying_key(&self) -> Option<VerifyingKey> {
        let key = VerifyingKey::from_bytes(&self.0).ok()?;
        (key.to_edwards().compress().to_bytes() == self.0).then_some(key)
    }
}

/// The id of a member: the signing key as 43 characters of base64url.
///
/// Applications should treat it as opaque. Its `Debug` output is redacted.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MemberId(String);

impl MemberId {
    /// Parses the output of [`MemberId::as_str`]. Returns `None` for any other string.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        base64url::decode::<KEY_BYTES>(text).map(|_| Self(text.to_owned()))
    }

    /// The id as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The signing key that this id stands for.
    #[must_use]
    pub fn signing_key(&self) -> Option<SigningPublic> {
        base64url::decode(&self.0).map(SigningPublic)
    }
}

redacted_debug!(MemberId);

/// Both private keys of a device.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceSecrets {
    /// The key that authenticates the device to its relay and decrypts envelopes.
    pub noise: NoiseSecret,
    /// The key that signs envelopes and manifests.
    pub signing: SigningSecret,
}

impl DeviceSecrets {
    /// Generates two independent random keys.
    #[must_use]
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        Self {
            noise: NoiseSecret::generate(rng),
            signing: SigningSecret::generate(rng),
        }
    }

    /// The public keys of this device.
    #[must_use]
    pub fn keys(&self) -> DeviceKeys {
        DeviceKeys {
            noise: self.noise.public(),
            signing: self.signing.public(),
        }
    }
}

/// Both public keys of a device.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DeviceKeys {
    /// The key to which envelopes are encrypted. It also identifies the device's inbox.
    pub noise: NoisePublic,
    /// The key that verifies the device's signatures.
    pub signing: SigningPublic,
}

impl DeviceKeys {
    /// Returns whether either key is invalid or has low order.
    #[must_use]
    pub(crate) fn are_weak(&self) -> bool {
        self.noise.is_low_order() || self.signing.is_weak()
    }

    /// Concatenates the Noise key and the signing key, in that order.
    pub(crate) fn to_bytes(self) -> [u8; 2 * KEY_BYTES] {
        let mut bytes = [0; 2 * KEY_BYTES];
        let (noise, signing) = bytes.split_at_mut(KEY_BYTES);
        noise.copy_from_slice(&self.noise.0);
        signing.copy_from_slice(&self.signing.0);
        bytes
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::vectors;

    #[test]
    fn key_agreement_rejects_low_order_points() {
        for mut point in LOW_ORDER_POINTS {
            for top_bit in [0x00, 0x80] {
                point[31] = (point[31] & 0x7f) | top_bit;
                let public = NoisePublic::from_bytes(point);
                assert!(public.is_low_order());
                assert!(NoiseSecret::from_bytes([0x77; 32]).agree(&public).is_none());
            }
        }
    }

    #[test]
    fn derived_public_keys_match_the_test_vectors() {
        for which in ["a", "b"] {
            let keys = vectors::device(which).keys();
            let noise = vectors::bytes(&format!("/keys/{which}_noise_public"));
            let signing = vectors::bytes(&format!("/keys/{which}_signing_public"));
            assert_eq!(keys.to_bytes().as_slice(), [noise, signing].concat());
            assert!(!keys.are_weak());
        }
        let relay = vectors::noise_secret("/inputs/relay/noise_private").public();
        assert_eq!(
            relay.as_bytes().as_slice(),
            vectors::bytes("/keys/relay_public")
        );
    }

    #[test]
    fn member_id_parses_only_its_canonical_text() {
        let id = vectors::device("a").keys().signing.member_id();
        assert_eq!(id.as_str(), vectors::text("/keys/a_member_id"));
        assert_eq!(id.signing_key(), Some(vectors::device("a").keys().signing));
        assert_eq!(MemberId::parse(id.as_str()), Some(id.clone()));
        assert_eq!(
            MemberId::parse("oJql9HpnWYAv-VX43C0qFKXJnSO-l_hkEn_5ODRVpPB"),
            None
        );
        assert_eq!(MemberId::parse(""), None);
    }

    #[test]
    fn debug_output_redacts_keys() {
        let secrets = vectors::device("a");
        assert_eq!(
            format!(
                "{secrets:?} {:?} {:?}",
                secrets.keys(),
                secrets.keys().signing.member_id()
            ),
            "DeviceSecrets { noise: NoiseSecret, signing: SigningSecret } \
             DeviceKeys { noise: NoisePublic, signing: SigningPublic } MemberId"
        );
    }

    #[test]
    fn low_order_and_non_canonical_signing_keys_are_weak() {
        assert!(SigningPublic::from_bytes([0; 32]).is_weak());
        let mut identity = [0; 32];
        identity[0] = 1;
        assert!(SigningPublic::from_bytes(identity).is_weak());
        assert!(!SigningSecret::from_bytes([0x22; 32]).public().is_weak());
        // y = p + 3 is a non-canonical encoding of a point of large order.
        let mut other_form = [0xff; 32];
        other_form[0] = 0xf0;
        other_form[31] = 0x7f;
        assert!(VerifyingKey::from_bytes(&other_form).is_ok_and(|key| !key.is_weak()));
        assert!(SigningPublic::from_bytes(other_form).is_weak());
    }

    proptest! {
        #[test]
        fn key_agreement_fails_only_for_low_order_keys(bytes: [u8; 32], secret: [u8; 32]) {
            let public = NoisePublic::from_bytes(bytes);
            let agreed = NoiseSecret::from_bytes(secret).agree(&public);
            prop_assert_eq!(agreed.is_none(), public.is_low_order());
        }
    }
}
