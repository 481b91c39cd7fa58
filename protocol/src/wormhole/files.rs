//! The messages of Magic Wormhole's file transfer (`docs/wire/wormhole-files.md`).
//!
//! Texts and errors are in [`super::body::Transfer`]. Unknown fields are ignored.

use aws_lc_rs::digest::{Context, SHA256};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use super::hints::Hints;
use crate::limit::WORMHOLE_OFFER_NAME_BYTES_MAX;

/// The error text with which every client declines an offer.
pub const REJECTED: &str = "transfer rejected";

const OK: &str = "ok";
const ZIP_MODE: &str = "zipfile/deflated";

/// A mailbox message that prepares a file transfer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileMessage {
    /// Where its author can be reached.
    Transit(Hints),
    /// What the sender offers.
    Offer(Offer),
    /// The recipient accepts the offer.
    Accepted,
}

impl FileMessage {
    /// The plaintext of the message.
    #[must_use]
    pub fn encode(&self) -> Zeroizing<Vec<u8>> {
        let message = match self {
            Self::Transit(hints) => json!({ "transit": hints.to_json() }),
            Self::Offer(offer) => json!({ "offer": offer.to_json() }),
            Self::Accepted => json!({ "answer": { "file_ack": OK } }),
        };
        Zeroizing::new(message.to_string().into_bytes())
    }

    /// Returns `None` for any other message, such as a text, an error or a malformed offer.
    #[must_use]
    pub fn decode(plaintext: &[u8]) -> Option<Self> {
        let message: Value = serde_json::from_slice(plaintext).ok()?;
        if message.get("error").is_some_and(Value::is_string) {
            None
        } else if let Some(offer) = message.get("offer") {
            Offer::from_json(offer).map(Self::Offer)
        } else if let Some(transit) = message.get("transit") {
            Some(Self::Transit(Hints::from_json(transit)))
        } else {
            (message.pointer("/answer/file_ack")? == OK).then_some(Self::Accepted)
        }
    }
}

/// A file or a folder, as its sender describes it.
#[derive(Clone, PartialEq, Eq)]
pub struct Offer {
    /// The name. It must be cleaned before it is shown or used in a path.
    pub name: String,
    /// The size of the file, or of the folder's zip archive.
    pub stream_bytes: u64,
    /// What the archive holds, if this is a folder.
    pub folder: Option<Unpacked>,
}

redacted_debug!(Offer);

/// The contents of an offered folder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unpacked {
    /// The total size of its files.
    pub bytes: u64,
    /// The number of its files. Some clients also count folders.
    pub entries: u64,
}

impl Offer {
    /// The offer of a file.
    #[must_use]
    pub const fn file(name: String, bytes: u64) -> Self {
        Self {
            name,
            stream_bytes: bytes,
            folder: None,
        }
    }

    /// The offer of a folder, whose archive of `zip_bytes` unpacks to `bytes`.
    #[must_use]
    pub const fn folder(name: String, zip_bytes: u64, bytes: u64, entries: u64) -> Self {
        Self {
            name,
            stream_bytes: zip_bytes,
            folder: Some(Unpacked { bytes, entries }),
        }
    }

    fn to_json(&self) -> Value {
        match self.folder {
            None => json!({ "file": { "filename": self.name, "filesize": self.stream_bytes } }),
            Some(Unpacked { bytes, entries }) => json!({ "directory": {
                "dirname": self.name, "mode": ZIP_MODE,
                "numbytes": bytes, "numfiles": entries, "zipsize": self.stream_bytes,
            } }),
        }
    }

    fn from_json(offer: &Value) -> Option<Self> {
        let number = |path| offer.pointer(path)?.as_u64();
        let name = |path| {
            let name = offer.pointer(path)?.as_str()?;
            (name.len() <= WORMHOLE_OFFER_NAME_BYTES_MAX).then(|| name.to_owned())
        };
        if offer
            .pointer("/directory/mode")
            .is_some_and(|mode| mode == ZIP_MODE)
        {
            Some(Self::folder(
                name("/directory/dirname")?,
                number("/directory/zipsize")?,
                number("/directory/numbytes")?,
                number("/directory/numfiles")?,
            ))
        } else {
            Some(Self::file(
                name("/file/filename")?,
                number("/file/filesize")?,
            ))
        }
    }
}

/// The running SHA-256 of a transfer's bytes, which the recipient returns in its acknowledgement.
pub struct StreamDigest(Context);

redacted_debug!(StreamDigest);

impl Default for StreamDigest {
    fn default() -> Self {
        Self(Context::new(&SHA256))
    }
}

impl StreamDigest {
    /// Adds the next bytes.
    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    /// The plaintext of the record that acknowledges the bytes so far.
    #[must_use]
    pub fn acknowledgement(&self) -> Vec<u8> {
        json!({ "ack": OK, "sha256": self.to_hex() })
            .to_string()
            .into_bytes()
    }

    /// Whether `record` acknowledges exactly the bytes so far; `None` if it is no acknowledgement.
    #[must_use]
    pub fn matches(&self, record: &[u8]) -> Option<bool> {
        let record: Value = serde_json::from_slice(record).ok()?;
        let digest = record.get("sha256")?.as_str()?;
        (record.get("ack")? == OK).then(|| digest.eq_ignore_ascii_case(&self.to_hex()))
    }

    fn to_hex(&self) -> String {
        hex::encode(self.0.clone().finish())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = r#"{"offer":{"file":{"filename":"ä","filesize":5000000000}}}"#;
    const FOLDER: &str = concat!(
        r#"{"offer":{"directory":{"dirname":"a","mode":"zipfile/deflated","#,
        r#""numbytes":2,"numfiles":3,"zipsize":1}}}"#
    );

    #[test]
    fn messages_have_the_specified_bytes() {
        let file = Offer::file("ä".to_owned(), 5_000_000_000);
        let folder = Offer::folder("a".to_owned(), 1, 2, 3);
        let transit = r#"{"transit":{"abilities-v1":[{"type":"relay-v1"}],"hints-v1":[]}}"#;
        for (message, text) in [
            (FileMessage::Offer(file), FILE),
            (FileMessage::Offer(folder), FOLDER),
            (FileMessage::Transit(Hints::default()), transit),
            (FileMessage::Accepted, r#"{"answer":{"file_ack":"ok"}}"#),
        ] {
            assert_eq!(*message.encode(), text.as_bytes());
            assert_eq!(FileMessage::decode(text.as_bytes()), Some(message));
        }
    }

    #[test]
    fn texts_errors_and_malformed_offers_are_not_file_messages() {
        for text in [
            r#"{"offer":{"message":"hello"}}"#,
            r#"{"answer":{"file_ack":"no"}}"#,
            r#"{"answer":{"file_ack":"ok"},"error":"no"}"#,
            &FILE.replace('5', "-5"),
            &FILE.replace('ä', &"a".repeat(WORMHOLE_OFFER_NAME_BYTES_MAX + 1)),
            &FOLDER.replace("zipfile", "tarball"),
            &FOLDER.replace("numbytes", "other"),
        ] {
            assert_eq!(FileMessage::decode(text.as_bytes()), None, "{text}");
        }
    }

    #[test]
    fn acknowledgement_must_carry_the_digest_of_all_bytes() {
        let abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        let record = format!(r#"{{"ack":"ok","sha256":"{abc}"}}"#);
        let mut digest = StreamDigest::default();
        digest.update(b"ab");
        assert_eq!(digest.matches(record.as_bytes()), Some(false));
        digest.update(b"c");
        assert_eq!(digest.matches(record.as_bytes()), Some(true));
        assert_eq!(digest.acknowledgement(), record.as_bytes());
        assert_eq!(digest.matches(record.replace("ok", "no").as_bytes()), None);
        assert_eq!(digest.matches(br#"{"ack":"ok"}"#), None);
    }
}
