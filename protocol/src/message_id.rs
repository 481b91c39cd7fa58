//! Message ids, which are derived from the author's key and the message's sequence number.
//!
//! Both inputs are inside the ciphertext, so a relay can't choose them (`docs/wire/envelope.md`).
//! Applications should treat the text form as opaque, and only compare it for equality.

use sha2::{Digest as _, Sha256};

use crate::key::SigningPublic;
use crate::limit::HASH_BYTES;
use crate::{base64url, label};

const TEXT_PREFIX: &str = "tsm1_";

/// A message's identifier, which is the same on every device. Its `Debug` output is redacted.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId([u8; HASH_BYTES]);

impl MessageId {
    /// Derives the id of the message that `author` sent under `sequence`.
    #[must_use]
    pub fn derive(author: &SigningPublic, sequence: u64) -> Self {
        let hash = Sha256::new()
            .chain_update(label::MESSAGE_ID)
            .chain_update(author.as_bytes())
            .chain_update(sequence.to_be_bytes());
        Self(hash.finalize().into())
    }

    /// The id as 48 characters of text.
    #[must_use]
    pub fn to_text(&self) -> String {
        format!("{TEXT_PREFIX}{}", base64url::encode(&self.0))
    }

    /// Parses the output of [`MessageId::to_text`]. Returns `None` for any other string.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        base64url::decode(text.strip_prefix(TEXT_PREFIX)?).map(Self)
    }
}

opaque_bytes!(MessageId, HASH_BYTES);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vectors;

    #[test]
    fn message_id_matches_the_test_vector() {
        let author = SigningPublic::from_bytes(vectors::array("/inputs/message_id_example/author"));
        let id = MessageId::derive(&author, 7);
        assert_eq!(
            id.to_text(),
            vectors::text("/message_id_example/message_id")
        );
        assert_eq!(MessageId::parse(&id.to_text()), Some(id));
        assert_eq!(id.to_text().len(), 48);
        assert_eq!(format!("{id:?}"), "MessageId");
    }

    #[test]
    fn malformed_message_ids_are_rejected() {
        for text in [
            "",
            "tsm1_",
            "tsm2_P2JlgL-zK1M_f19R3JDQz3Ny459blO_UjFJ_APmTTrY",
        ] {
            assert_eq!(MessageId::parse(text), None);
        }
    }
}
