//! Message encryption for Web Push (RFC 8291): one `aes128gcm` record (RFC 8188).

use aws_lc_rs::aead::{AES_128_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::agreement::{self, ECDH_P256, ParsedPublicKey, PrivateKey, UnparsedPublicKey};
use rand_core::CryptoRng;
use zeroize::Zeroizing;

use super::PUBLIC_KEY_BYTES;
use crate::kdf::hkdf;
use crate::limit::KEY_BYTES;
use crate::{base64url, label};

const AUTH_BYTES: usize = 16;
const SALT_BYTES: usize = 16;
const CONTENT_KEY_BYTES: usize = 16;
const TOPIC_BYTES: usize = 8;

/// What follows the salt in the header: the record size 4096, and the size of the sender's key.
const SIZES: [u8; 5] = [0, 0, 0x10, 0, PUBLIC_KEY_BYTES as u8];

/// Separates the content of the last record from its padding.
const DELIMITER: u8 = 2;

/// The public key and the authentication secret of a browser's subscription.
pub(super) struct Recipient {
    public: [u8; PUBLIC_KEY_BYTES],
    auth: Zeroizing<[u8; AUTH_BYTES]>,
}

impl Recipient {
    /// Reads both from base64url; `None` if a size is wrong or the key isn't on the curve.
    pub(super) fn parse(public: &str, auth: &str) -> Option<Self> {
        let public = base64url::decode::<PUBLIC_KEY_BYTES>(public)?;
        ParsedPublicKey::try_from(UnparsedPublicKey::new(&ECDH_P256, public)).ok()?;
        let auth = Zeroizing::new(base64url::decode(auth)?);
        Some(Self { public, auth })
    }

    /// Encrypts `content`, padded to `padded_bytes`; `None` if it is longer than that.
    pub(super) fn encrypt(
        &self,
        content: &[u8],
        padded_bytes: usize,
        rng: &mut impl CryptoRng,
    ) -> Option<Vec<u8>> {
        let padding_bytes = padded_bytes.checked_sub(content.len())?;
        let mut salt = [0; SALT_BYTES];
        rng.fill_bytes(&mut salt);
        // One draw in 2^32 isn't a valid key.
        let secret = draw_key(rng).or_else(|| draw_key(rng))?;
        self.seal(content, padding_bytes, &secret, &salt)
    }

    /// A group's `Topic` header (RFC 8030, section 5.4), keyed with a secret that the service lacks.
    ///
    /// Apple decodes it as base64url, and Mozilla documents only letters and digits. Sixteen
    /// hexadecimal digits are both.
    pub(super) fn topic(&self, group: &str) -> String {
        let info = [label::WEB_PUSH_TOPIC, group.as_bytes()];
        hex::encode(hkdf::<TOPIC_BYTES>(None, self.auth.as_slice(), &info))
    }

    fn seal(
        &self,
        content: &[u8],
        padding_bytes: usize,
        secret: &PrivateKey,
        salt: &[u8],
    ) -> Option<Vec<u8>> {
        let sender = public_key(secret)?;
        let (key, nonce) = self.derive(&agree(secret, &self.public)?, &sender, salt)?;
        let mut record = content.to_vec();
        record.push(DELIMITER);
        record.extend(core::iter::repeat_n(0_u8, padding_bytes));
        let sealed = key.seal_in_place_append_tag(nonce, Aad::empty(), &mut record);
        sealed.ok()?;
        Some([salt, SIZES.as_slice(), sender.as_slice(), record.as_slice()].concat())
    }

    fn derive(&self, shared: &[u8], sender: &[u8], salt: &[u8]) -> Option<(LessSafeKey, Nonce)> {
        let info = [label::WEB_PUSH_INFO, self.public.as_slice(), sender];
        let material = hkdf::<KEY_BYTES>(Some(self.auth.as_slice()), shared, &info);
        let key = hkdf::<CONTENT_KEY_BYTES>(Some(salt), &*material, &[label::WEB_PUSH_KEY]);
        let nonce = hkdf::<NONCE_LEN>(Some(salt), &*material, &[label::WEB_PUSH_NONCE]);
        let key = UnboundKey::new(&AES_128_GCM, key.as_slice()).ok()?;
        Some((LessSafeKey::new(key), Nonce::assume_unique_for_key(*nonce)))
    }
}

/// Decrypts the body of a push as the browser with the private key `secret` does, so that a sender
/// can be tested. Returns the content without its padding, or `None` if it doesn't authenticate.
#[must_use]
pub fn decrypt(body: &[u8], secret: &[u8; KEY_BYTES], auth: &[u8; AUTH_BYTES]) -> Option<Vec<u8>> {
    let (salt, rest) = body.split_at_checked(SALT_BYTES)?;
    let rest = rest.strip_prefix(SIZES.as_slice())?;
    let (sender, record) = rest.split_at_checked(PUBLIC_KEY_BYTES)?;
    let secret = PrivateKey::from_private_key(&ECDH_P256, secret).ok()?;
    let recipient = Recipient {
        public: public_key(&secret)?,
        auth: Zeroizing::new(*auth),
    };
    let (key, nonce) = recipient.derive(&agree(&secret, sender)?, sender, salt)?;
    let mut record = record.to_vec();
    let padded = key.open_in_place(nonce, Aad::empty(), &mut record).ok()?;
    let end = padded.iter().rposition(|byte| *byte != 0)?;
    Some(padded.get(..=end)?.strip_suffix(&[DELIMITER])?.to_vec())
}

fn draw_key(rng: &mut impl CryptoRng) -> Option<PrivateKey> {
    let mut bytes = Zeroizing::new([0; KEY_BYTES]);
    rng.fill_bytes(bytes.as_mut_slice());
    PrivateKey::from_private_key(&ECDH_P256, bytes.as_slice()).ok()
}

fn public_key(secret: &PrivateKey) -> Option<[u8; PUBLIC_KEY_BYTES]> {
    secret.compute_public_key().ok()?.as_ref().try_into().ok()
}

fn agree(secret: &PrivateKey, public: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let public = UnparsedPublicKey::new(&ECDH_P256, public);
    let keep = |shared: &[u8]| Ok(Zeroizing::new(shared.to_vec()));
    agreement::agree(secret, public, (), keep).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    // The example in section 5 of RFC 8291.
    const CONTENT: &[u8] = b"When I grow up, I want to be a watermelon";
    const SENDER_SECRET: &str = "yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw";
    const BROWSER_SECRET: &str = "q1dXpw3UpT5VOmu_cf_v6ih07Aems3njxI-JWgLcM94";
    const BROWSER_PUBLIC: &str =
        "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
    const AUTH: &str = "BTBZMqHH6r4Tts7J_aSIgg";
    const SALT: &str = "DGv6ra1nlYgDCS1FRnbzlw";
    const BODY: &str = "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml\
                        mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT\
                        pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN";

    fn bytes<const N: usize>(text: &str) -> [u8; N] {
        base64url::decode(text).unwrap()
    }

    #[test]
    fn encryption_gives_the_example_of_rfc_8291() {
        let secret = PrivateKey::from_private_key(&ECDH_P256, &bytes::<32>(SENDER_SECRET)).unwrap();
        let recipient = Recipient::parse(BROWSER_PUBLIC, AUTH).unwrap();
        let body = recipient.seal(CONTENT, 0, &secret, &bytes::<16>(SALT));
        assert_eq!(base64url::encode(&body.unwrap()), BODY);
    }

    #[test]
    fn the_example_decrypts_unless_a_byte_is_changed() {
        let open = |body: &[u8]| decrypt(body, &bytes(BROWSER_SECRET), &bytes(AUTH));
        let body = bytes::<144>(BODY);
        assert_eq!(open(&body).unwrap(), CONTENT);
        for at in 0..body.len() {
            let mut changed = body;
            changed[at] ^= 1;
            assert_eq!(open(&changed), None, "{at}");
        }
    }
}
