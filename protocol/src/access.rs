//! The credentials that devices present to a relay in an [extension session](crate::extension).
//!
//! - An [`AccessToken`] comes from the relay's operator, and lets its holder register a group.
//! - A [`MemberToken`] is derived from it for the other members, and can only add keys.
//! - A [`DeliveryToken`] selects the space in an inbox that is reserved for one sender.
//!
//! A relay stores only their [`TokenHash`]. `docs/wire/extensions.md` has the derivations.

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use thiserror::Error;

use crate::key::{NoisePublic, NoiseSecret, SigningPublic};
use crate::limit::{HASH_BYTES, KEY_BYTES};
use crate::secret::secret_bytes;
use crate::{base64url, label};

const TEXT_PREFIX: &str = "spa1_";

/// Lets its holder use a private relay.
#[derive(Clone)]
pub struct AccessToken([u8; KEY_BYTES]);

secret_bytes!(AccessToken);

impl AccessToken {
    /// Derives the relay owner's token from the relay's private key, so it needn't be stored.
    #[must_use]
    pub fn of_owner(relay: &NoiseSecret) -> Self {
        Self(derive(relay.as_bytes(), &[label::OWNER_TOKEN]))
    }

    /// Finds a token in `text`, which may have quotes, white space or other words around it.
    ///
    /// # Errors
    ///
    /// There is no token, or it is incomplete or damaged.
    pub fn parse(text: &str) -> Result<Self, AccessTokenError> {
        let (_, rest) = text
            .split_once(TEXT_PREFIX)
            .ok_or(AccessTokenError::Missing)?;
        let is_outside = |c: char| !(c.is_ascii_alphanumeric() || matches!(c, '-' | '_'));
        let encoded = rest.split(is_outside).next().unwrap_or_default();
        let bytes = base64url::decode(encoded).ok_or(AccessTokenError::Damaged)?;
        Ok(Self(bytes))
    }

    /// Formats the token for sharing, as `spa1_` followed by 43 characters of base64url.
    #[must_use]
    pub fn to_text(&self) -> String {
        format!("{TEXT_PREFIX}{}", base64url::encode(&self.0))
    }

    /// Returns the hash that a relay stores instead of the token itself.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::of(&self.0)
    }

    /// Derives the token that the device `holder` gives to its group's other members. `removed`
    /// lists the removed members' keys in ascending order, so every removal yields a new token.
    #[must_use]
    pub fn member_token<'a>(
        &self,
        holder: &'a NoisePublic,
        removed: impl IntoIterator<Item = &'a SigningPublic>,
    ) -> MemberToken {
        let mut input = vec![label::MEMBER_TOKEN, holder.as_bytes()];
        input.extend(removed.into_iter().map(|key| key.as_bytes().as_slice()));
        MemberToken(derive(&self.0, &input))
    }
}

/// The reason why [`AccessToken::parse`] failed.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum AccessTokenError {
    /// The text doesn't contain the prefix `spa1_`.
    #[error("an access token begins with spa1_")]
    Missing,
    /// What follows `spa1_` has the wrong length or isn't base64url.
    #[error("the access token is incomplete or damaged")]
    Damaged,
}

/// Lets a group member register more device keys with a private relay.
#[derive(Clone)]
pub struct MemberToken([u8; KEY_BYTES]);

secret_bytes!(MemberToken);

impl MemberToken {
    /// Returns the hash that a relay stores instead of the token itself.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::of(&self.0)
    }
}

/// Lets a sender use the inbox space that a recipient has reserved for it on one relay.
///
/// Both devices derive it by key agreement, so it never has to be sent to an inbox that is full.
#[derive(Clone)]
pub struct DeliveryToken([u8; KEY_BYTES]);

secret_bytes!(DeliveryToken);

impl DeliveryToken {
    /// Derives the token on the sender's side. Returns `None` if `recipient` is a low-order key.
    #[must_use]
    pub fn to_recipient(
        sender: &NoiseSecret,
        recipient: &NoisePublic,
        relay: &NoisePublic,
    ) -> Option<Self> {
        let shared = sender.agree(recipient)?;
        Some(Self::derive(&shared, [relay, recipient, &sender.public()]))
    }

    /// Derives the token on the recipient's side. Returns `None` if `sender` is a low-order key.
    #[must_use]
    pub fn from_sender(
        recipient: &NoiseSecret,
        sender: &NoisePublic,
        relay: &NoisePublic,
    ) -> Option<Self> {
        let shared = recipient.agree(sender)?;
        Some(Self::derive(&shared, [relay, &recipient.public(), sender]))
    }

    /// Returns the hash that a relay stores instead of the token itself.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::of(&self.0)
    }

    fn derive(shared: &[u8; KEY_BYTES], keys: [&NoisePublic; 3]) -> Self {
        let [relay, recipient, sender] = keys.map(NoisePublic::as_bytes);
        let input = [label::DELIVERY_TOKEN, relay, recipient, sender];
        Self(derive(shared, &input))
    }
}

/// The hash of a token.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TokenHash([u8; HASH_BYTES]);

opaque_bytes!(TokenHash, HASH_BYTES);

impl TokenHash {
    pub(crate) fn of(token: &[u8; KEY_BYTES]) -> Self {
        let hash = Sha256::new().chain_update(label::TOKEN_HASH);
        Self(hash.chain_update(token).finalize().into())
    }
}

/// Proves to a relay that a client holds an inbox's private key. It is valid for one session.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct InboxProof([u8; HASH_BYTES]);

opaque_bytes!(InboxProof, HASH_BYTES);

impl InboxProof {
    /// Creates the proof for the session with `handshake_hash`, unless `relay` is a low-order key.
    #[must_use]
    pub fn new(
        inbox: &NoiseSecret,
        relay: &NoisePublic,
        handshake_hash: &[u8; HASH_BYTES],
    ) -> Option<Self> {
        let shared = inbox.agree(relay)?;
        Some(Self::derive(&shared, &inbox.public(), handshake_hash))
    }

    /// Returns whether the owner of `inbox` made this proof for the session with `handshake_hash`.
    #[must_use]
    pub fn is_valid(
        &self,
        relay: &NoiseSecret,
        inbox: &NoisePublic,
        handshake_hash: &[u8; HASH_BYTES],
    ) -> bool {
        relay.agree(inbox).is_some_and(|shared| {
            let expected = Self::derive(&shared, inbox, handshake_hash);
            expected.0.ct_eq(&self.0).into()
        })
    }

    fn derive(shared: &[u8; KEY_BYTES], inbox: &NoisePublic, hash: &[u8; HASH_BYTES]) -> Self {
        Self(derive(
            shared,
            &[label::INBOX_PROOF, inbox.as_bytes(), hash],
        ))
    }
}

/// HMAC-SHA256 of the concatenated `input`.
pub(crate) fn derive(key: &[u8; KEY_BYTES], input: &[&[u8]]) -> [u8; HASH_BYTES] {
    // HMAC pads a short key with zeros; doing that here avoids a constructor that can fail.
    let mut block = zeroize::Zeroizing::new([0; 64]);
    block.iter_mut().zip(key).for_each(|(to, from)| *to = *from);
    let mut mac = Hmac::<Sha256>::new((&*block).into());
    input.iter().for_each(|part| mac.update(part));
    mac.finalize().into_bytes().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(byte: u8) -> NoiseSecret {
        NoiseSecret::from_bytes([byte; KEY_BYTES])
    }

    #[test]
    fn access_token_is_extracted_from_pasted_text() {
        let token = AccessToken::from_bytes([0xfb; KEY_BYTES]);
        let text = token.to_text();
        for pasted in [
            text.clone(),
            format!("\u{feff} {text}\r\n"),
            format!("“{text}”"),
            format!("Token: `{text}`."),
        ] {
            assert_eq!(AccessToken::parse(&pasted), Ok(token.clone()));
        }
    }

    #[test]
    fn parse_distinguishes_missing_from_damaged_tokens() {
        let text = AccessToken::from_bytes([1; KEY_BYTES]).to_text();
        let short = text.split_at(text.len() - 1).0;
        for damaged in [short, &format!("{text}A"), "spa1_"] {
            assert_eq!(AccessToken::parse(damaged), Err(AccessTokenError::Damaged));
        }
        for other in ["", "tsp1_abc", &text.to_uppercase()] {
            assert_eq!(AccessToken::parse(other), Err(AccessTokenError::Missing));
        }
    }

    #[test]
    fn member_token_changes_with_holder_and_removals() {
        let token = AccessToken::from_bytes([1; KEY_BYTES]);
        let (holder, removed) = (secret(2).public(), SigningPublic::from_bytes([3; 32]));
        let first = token.member_token(&holder, []);
        assert_eq!(first, token.member_token(&holder, []));
        assert_ne!(first, token.member_token(&holder, [&removed]));
        assert_ne!(first, token.member_token(&secret(4).public(), []));
    }

    #[test]
    fn delivery_token_is_bound_to_direction_and_relay() {
        let (anna, ben, relay) = (secret(1), secret(2), secret(3).public());
        let token = DeliveryToken::to_recipient(&anna, &ben.public(), &relay);
        assert!(token.is_some());
        assert_eq!(
            token,
            DeliveryToken::from_sender(&ben, &anna.public(), &relay)
        );
        assert_ne!(
            token,
            DeliveryToken::to_recipient(&ben, &anna.public(), &relay)
        );
        let other_relay = secret(4).public();
        assert_ne!(
            token,
            DeliveryToken::to_recipient(&anna, &ben.public(), &other_relay)
        );
        let low_order = NoisePublic::from_bytes([0; KEY_BYTES]);
        assert_eq!(DeliveryToken::to_recipient(&anna, &low_order, &relay), None);
    }

    #[test]
    fn inbox_proof_is_bound_to_key_relay_and_session() {
        let (inbox, relay, hash) = (secret(1), secret(2), [3; HASH_BYTES]);
        let proof = InboxProof::new(&inbox, &relay.public(), &hash).unwrap();
        assert!(proof.is_valid(&relay, &inbox.public(), &hash));
        assert!(!proof.is_valid(&relay, &inbox.public(), &[4; HASH_BYTES]));
        assert!(!proof.is_valid(&relay, &secret(5).public(), &hash));
        assert!(!proof.is_valid(&secret(6), &inbox.public(), &hash));
    }
}
