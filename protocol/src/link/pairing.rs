//! The JSON bodies of the four messages that pair two devices into a link (`docs/wire/link.md`).
//!
//! This module validates each message on its own, and the engine checks their order. Keys,
//! commitments and ids are base64url without padding, and unknown fields are ignored. Names are
//! returned as received, so sanitise them with [`crate::name::clean`] before showing them.

use serde::{Deserialize, Serialize};

use super::payload::PayloadId;
use super::rotation::{Commitment, ExchangePublic};
use crate::base64url;
use crate::limit::HASH_BYTES;

/// B → A: who joins, and the commitment to its public key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// B's name.
    pub name: String,
    /// What B runs on, for display.
    #[serde(default)]
    pub platform: String,
    /// The envelope versions that B reads.
    #[serde(default)]
    pub versions: Vec<u8>,
    /// What binds B to its public key.
    #[serde(rename = "commit_b")]
    pub commitment: Commitment,
}

/// A → B: A's public key.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Challenge {
    /// The `hello` that it answers.
    pub to: PayloadId,
    /// A's public key.
    #[serde(rename = "pub_a")]
    pub public: ExchangePublic,
}

/// B → A: the public key that B committed to.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reveal {
    /// B's public key.
    #[serde(rename = "pub_b")]
    pub public: ExchangePublic,
}

/// A → B: A's person confirmed the digits.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    /// A's name.
    pub name: String,
    /// The proof over it ([`super::rotation::Rotation::confirmation`]).
    #[serde(rename = "confirm", with = "base64url")]
    pub confirmation: [u8; HASH_BYTES],
}

body!(Hello);
body!(Challenge);
body!(Reveal);
body!(Welcome);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limit::KEY_BYTES;

    fn public() -> ExchangePublic {
        ExchangePublic::from_bytes([0xff; KEY_BYTES])
    }

    const KEY_TEXT: &str = "__________________________________________8";

    #[test]
    fn each_body_has_its_bytes_and_is_read_back() {
        let hello = Hello {
            name: "Phone".to_owned(),
            platform: "Linux".to_owned(),
            versions: vec![1],
            commitment: Commitment::from_bytes([0xff; HASH_BYTES]),
        };
        let text = format!(
            r#"{{"name":"Phone","platform":"Linux","versions":[1],"commit_b":"{KEY_TEXT}"}}"#
        );
        assert_eq!(hello.encode(), text.as_bytes());
        assert_eq!(Hello::decode(text.as_bytes()), Some(hello));
        let challenge = Challenge {
            to: PayloadId::from_bytes([0; 16]),
            public: public(),
        };
        let text = format!(r#"{{"to":"AAAAAAAAAAAAAAAAAAAAAA","pub_a":"{KEY_TEXT}"}}"#);
        assert_eq!(challenge.encode(), text.as_bytes());
        assert_eq!(Challenge::decode(text.as_bytes()), Some(challenge));
        let reveal = Reveal { public: public() };
        let text = format!(r#"{{"pub_b":"{KEY_TEXT}"}}"#);
        assert_eq!(reveal.encode(), text.as_bytes());
        assert_eq!(Reveal::decode(text.as_bytes()), Some(reveal));
        let welcome = Welcome {
            name: "Desk".to_owned(),
            confirmation: [0xff; HASH_BYTES],
        };
        let text = format!(r#"{{"name":"Desk","confirm":"{KEY_TEXT}"}}"#);
        assert_eq!(welcome.encode(), text.as_bytes());
        assert_eq!(Welcome::decode(text.as_bytes()), Some(welcome));
    }

    #[test]
    fn what_is_no_body_is_refused_and_more_fields_are_passed_over() {
        for wrong in ["", "{}", "[]", "7", r#"{"pub_b":"AA"}"#, r#"{"pub_b":7}"#] {
            let wrong = wrong.as_bytes();
            assert!(Hello::decode(wrong).is_none());
            assert!(Challenge::decode(wrong).is_none());
            assert!(Reveal::decode(wrong).is_none());
            assert!(Welcome::decode(wrong).is_none());
        }
        let padded = format!(r#"{{"pub_b":"{KEY_TEXT}="}}"#);
        assert!(Reveal::decode(padded.as_bytes()).is_none());
        let more = format!(r#"{{"later":[1],"pub_b":"{KEY_TEXT}"}}"#);
        assert!(Reveal::decode(more.as_bytes()).is_some());
    }

    #[test]
    fn nothing_of_a_pairing_is_printed() {
        let welcome = Welcome {
            name: "secret".to_owned(),
            confirmation: [1; HASH_BYTES],
        };
        assert_eq!(format!("{welcome:?}"), "Welcome");
    }
}
