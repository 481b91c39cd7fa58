//! The secret key and id that two linked devices share, and the values derived from them.
//!
//! The mailbox id, the token and two chains of envelope keys are derived (`docs/wire/link.md`).
//! Each direction has its own chain, so an envelope that the relay reflects to its sender fails to
//! decrypt. Secrets are zeroized on drop and redacted in `Debug` output.

use rand_core::CryptoRng;
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use super::chain::{Chain, Secret};
use crate::field_reader::FieldReader;
use crate::kdf::hkdf;
use crate::limit::{HASH_BYTES, KEY_BYTES, LINK_ID_BYTES};
use crate::secret::secret_bytes;
use crate::{base64url, label};

/// The secret of a link. Whoever has it, and the link's id, is one of the two devices.
#[derive(Clone)]
pub struct LinkKey([u8; KEY_BYTES]);

secret_bytes!(LinkKey);

impl LinkKey {
    /// The key as 43 characters of base64url, for the pairing code.
    #[must_use]
    pub fn to_text(&self) -> Zeroizing<String> {
        Zeroizing::new(base64url::encode(&self.0))
    }

    /// Reads what [`LinkKey::to_text`] gave; any other text is refused.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        base64url::decode(text).map(Self)
    }
}

/// Names a link to its two devices; nobody else learns it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkId([u8; LINK_ID_BYTES]);

opaque_bytes!(LinkId, LINK_ID_BYTES);

impl LinkId {
    /// Draws a new id.
    #[must_use]
    pub fn generate(rng: &mut impl CryptoRng) -> Self {
        let mut bytes = [0; LINK_ID_BYTES];
        rng.fill_bytes(&mut bytes);
        Self(bytes)
    }

    /// The id as 22 characters of base64url, for the pairing code.
    #[must_use]
    pub fn to_text(&self) -> String {
        base64url::encode(&self.0)
    }

    /// Reads what [`LinkId::to_text`] gave; any other text is refused.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        base64url::decode(text).map(Self)
    }
}

/// Names a mailbox to its relay.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MailboxId([u8; LINK_ID_BYTES]);

opaque_bytes!(MailboxId, LINK_ID_BYTES);

impl MailboxId {
    /// The id as 32 lower-case hex digits, as in a path.
    #[must_use]
    pub fn to_hex(&self) -> String {
        hex::encode(self.0)
    }

    /// Reads 32 lower-case hex digits; any other text is refused.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let is_lower_case = text
            .bytes()
            .all(|b| b.is_ascii_digit() || (b'a'..=b'f').contains(&b));
        let mut bytes = [0; LINK_ID_BYTES];
        hex::decode_to_slice(text, &mut bytes).ok()?;
        is_lower_case.then_some(Self(bytes))
    }
}

/// What both devices show the relay to use their mailbox. It opens nothing.
#[derive(Clone)]
pub struct LinkToken([u8; KEY_BYTES]);

secret_bytes!(LinkToken);

impl LinkToken {
    /// The token as 43 characters of base64url.
    #[must_use]
    pub fn to_text(&self) -> Zeroizing<String> {
        Zeroizing::new(base64url::encode(&self.0))
    }

    /// Reads what [`LinkToken::to_text`] gave; any other text is refused.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        base64url::decode(text).map(Self)
    }

    /// What a relay stores of it: SHA-256. To be compared in constant time.
    #[must_use]
    pub fn digest(&self) -> [u8; HASH_BYTES] {
        Sha256::digest(self.0).into()
    }
}

/// One of the two ordered stores of a mailbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// Written by A, read by B.
    AToB,
    /// Written by B, read by A.
    BToA,
}

impl Direction {
    /// Both.
    pub const ALL: [Self; 2] = [Self::AToB, Self::BToA];

    /// The direction as in a path.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::AToB => "a2b",
            Self::BToA => "b2a",
        }
    }

    /// Reads what [`Direction::as_str`] gave.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|dir| dir.as_str() == text)
    }

    /// The other one.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::AToB => Self::BToA,
            Self::BToA => Self::AToB,
        }
    }

    /// The byte that stands for it in an envelope's associated data.
    pub(super) const fn byte(self) -> u8 {
        match self {
            Self::AToB => b'a',
            Self::BToA => b'b',
        }
    }
}

/// Which of the two devices this one is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Role {
    /// Made the link and showed the code.
    A,
    /// Scanned the code.
    B,
}

impl Role {
    /// The direction that this device writes.
    #[must_use]
    pub const fn writes(self) -> Direction {
        match self {
            Self::A => Direction::AToB,
            Self::B => Direction::BToA,
        }
    }

    /// The direction that this device reads.
    #[must_use]
    pub const fn reads(self) -> Direction {
        self.writes().other()
    }
}

/// Everything that follows from a link's key and id, except the keys of past epochs.
#[derive(Clone)]
pub struct LinkKeys {
    mailbox: MailboxId,
    token: LinkToken,
    a_to_b: Chain,
    b_to_a: Chain,
}

impl LinkKeys {
    /// Derives them, in epoch 0.
    #[must_use]
    pub fn derive(key: &LinkKey, id: &LinkId) -> Self {
        let secret = |label: &[u8]| -> Secret { expand(key, label, id) };
        let chain = |key, seed| Chain::new(secret(key), secret(seed));
        Self {
            mailbox: MailboxId(*expand(key, label::LINK_MAILBOX_ID, id)),
            token: LinkToken(*secret(label::LINK_TOKEN)),
            a_to_b: chain(label::LINK_KEY_A_TO_B, label::LINK_SEED_A_TO_B),
            b_to_a: chain(label::LINK_KEY_B_TO_A, label::LINK_SEED_B_TO_A),
        }
    }

    /// Reads stored keys. Returns `None` unless `chains` has the length of [`Self::chains`].
    #[must_use]
    pub fn restore(mailbox: MailboxId, token: LinkToken, chains: &[u8]) -> Option<Self> {
        let mut fields = FieldReader::new(chains);
        let keys = Self {
            mailbox,
            token,
            a_to_b: Chain::read(&mut fields)?,
            b_to_a: Chain::read(&mut fields)?,
        };
        fields.is_empty().then_some(keys)
    }

    /// The epochs and secrets of both directions as 136 bytes, for storing them.
    #[must_use]
    pub fn chains(&self) -> Zeroizing<Vec<u8>> {
        let mut bytes = Zeroizing::new(Vec::with_capacity(Chain::BYTES.saturating_mul(2)));
        self.a_to_b.write(&mut bytes);
        self.b_to_a.write(&mut bytes);
        bytes
    }

    /// The epoch in which these keys seal, which is also the earliest that they open.
    #[must_use]
    pub const fn epoch(&self, direction: Direction) -> u32 {
        self.chain(direction).epoch()
    }

    /// Moves a direction to `epoch` and erases its earlier keys. Returns `false` and does nothing
    /// unless that is from 1 to [`crate::limit::LINK_EPOCH_JUMP_MAX`] epochs ahead.
    pub fn advance(&mut self, direction: Direction, epoch: u32) -> bool {
        match direction {
            Direction::AToB => self.a_to_b.advance(epoch),
            Direction::BToA => self.b_to_a.advance(epoch),
        }
    }

    /// The mailbox of the link.
    #[must_use]
    pub const fn mailbox(&self) -> MailboxId {
        self.mailbox
    }

    /// The token of the mailbox.
    #[must_use]
    pub const fn token(&self) -> &LinkToken {
        &self.token
    }

    pub(super) fn envelope_key(&self, direction: Direction) -> Secret {
        self.chain(direction).envelope_key()
    }

    const fn chain(&self, direction: Direction) -> &Chain {
        match direction {
            Direction::AToB => &self.a_to_b,
            Direction::BToA => &self.b_to_a,
        }
    }
}

redacted_debug!(LinkKeys);

/// HKDF with `label ‖ length of the id ‖ id` as the info.
fn expand<const N: usize>(key: &LinkKey, label: &[u8], id: &LinkId) -> Zeroizing<[u8; N]> {
    let length = [u8::try_from(LINK_ID_BYTES).unwrap_or(u8::MAX)];
    let info = [label, &length, id.as_bytes()];
    hkdf(Some(label::LINK_SALT), key.as_bytes(), &info)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::link::vectors;

    #[test]
    fn the_vectors_are_met() {
        let keys = vectors::keys();
        assert_eq!(keys.mailbox().to_hex(), vectors::text("/mailbox_id"));
        assert_eq!(*keys.token().to_text(), vectors::text("/token_b64url"));
        assert_eq!(
            keys.token().digest().as_slice(),
            vectors::bytes("/token_sha256")
        );
        for (direction, place) in [(Direction::AToB, "/key_a2b"), (Direction::BToA, "/key_b2a")] {
            assert_eq!(
                keys.envelope_key(direction).as_slice(),
                vectors::bytes(place)
            );
        }
    }

    #[test]
    fn another_key_or_id_gives_everything_else() {
        let (key, id) = (
            LinkKey::from_bytes([1; KEY_BYTES]),
            LinkId::from_bytes([2; LINK_ID_BYTES]),
        );
        let first = LinkKeys::derive(&key, &id);
        for (key, id) in [
            (LinkKey::from_bytes([3; KEY_BYTES]), id),
            (key, LinkId::from_bytes([4; LINK_ID_BYTES])),
        ] {
            let other = LinkKeys::derive(&key, &id);
            assert_ne!(first.mailbox(), other.mailbox());
            assert_ne!(first.token(), other.token());
            for direction in Direction::ALL {
                assert_ne!(first.envelope_key(direction), other.envelope_key(direction));
            }
        }
    }

    #[test]
    fn texts_are_read_back_and_no_other() {
        let keys = vectors::keys();
        let hex = keys.mailbox().to_hex();
        assert_eq!(MailboxId::parse(&hex), Some(keys.mailbox()));
        assert_eq!(hex.len(), 2 * LINK_ID_BYTES);
        let longer = format!("{hex}0");
        let shorter = hex.strip_prefix('a').unwrap();
        for wrong in [&hex.to_uppercase(), shorter, &longer, "", "ü"] {
            assert_eq!(MailboxId::parse(wrong), None);
        }
        let token = keys.token().to_text();
        assert_eq!(LinkToken::parse(&token).as_ref(), Some(keys.token()));
        assert_eq!(LinkToken::parse(&format!("{}=", *token)), None);
        let (key, id) = (vectors::key(), vectors::id());
        assert_eq!(LinkKey::parse(&key.to_text()), Some(key));
        assert_eq!(LinkId::parse(&id.to_text()), Some(id));
        assert_eq!(LinkId::parse(""), None);
        for direction in Direction::ALL {
            assert_eq!(Direction::parse(direction.as_str()), Some(direction));
        }
        assert_eq!(Direction::parse("A2B"), None);
    }

    #[test]
    fn each_role_reads_what_the_other_writes() {
        assert_eq!(Role::A.writes(), Direction::AToB);
        assert_eq!(Role::A.reads(), Role::B.writes());
        assert_eq!(Role::B.reads(), Role::A.writes());
    }

    #[test]
    fn nothing_is_printed() {
        let keys = vectors::keys();
        assert_eq!(
            format!(
                "{:?} {:?} {:?} {:?} {keys:?}",
                vectors::key(),
                vectors::id(),
                keys.mailbox(),
                keys.token()
            ),
            "LinkKey LinkId MailboxId LinkToken LinkKeys"
        );
    }
}
