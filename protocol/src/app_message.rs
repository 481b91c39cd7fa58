//! Application messages, which form the body of a `Sync` envelope.
//!
//! The table below assigns the protobuf field numbers (`docs/wire/app-message.md`). A device shows
//! each message id once, even if it receives it twice. Unknown fields are ignored, and a message
//! with neither a text nor a group name decodes as [`AppMessageKind::Unknown`].
//!
//! | Number | Field | State |
//! |---|---|---|
//! | 1 | id | in use |
//! | 2 | text | in use |
//! | 3 | group name | in use |
//! | 4 | [file offer](crate::transfer::FileOffer) | in use, beside 2 |
//! | 5 | file chunk | reserved |
//! | 6, 7 | [receipt and reaction](crate::conversation) | in use, beside an empty 3 |
//! | 8 | version of the group name | in use, beside 3 |
//! | 9 | via: the phone that it was written on | in use, beside 2 |
//! | 10 to 12 | [control messages](crate::control_message) | in use, beside an empty 3 |
//! | 13 to 21 | [attributes and actions](crate::conversation) | in use |

use core::fmt;

use prost::Message as _;
use prost::encoding::{DecodeContext, WireType, decode_key, encode_key, encode_varint, skip_field};
use rand_core::CryptoRng;
use thiserror::Error;

use crate::limit::APP_MESSAGE_ID_BYTES;
use crate::name::DeviceName;

const ID_FIELD: u32 = 1;
const TEXT_FIELD: u32 = 2;
const GROUP_NAME_FIELD: u32 = 3;
const GROUP_NAME_VERSION_FIELD: u32 = 8;
const VIA_FIELD: u32 = 9;
const FIELD_NUMBER_MAX: u32 = (1 << 29) - 1;

/// An application message, which is the body of a `Sync` envelope.
#[derive(Clone, PartialEq, Eq)]
pub struct AppMessage {
    /// A random id, used to detect duplicates. It is the same in every copy of the message.
    pub id: [u8; APP_MESSAGE_ID_BYTES],
    /// The message's content.
    pub kind: AppMessageKind,
    /// The sanitised name of the paired phone on which the message was written, if any. The author
    /// chooses this label, and it can't be verified.
    pub via: Option<DeviceName>,
}

/// The content of an [`AppMessage`].
#[derive(Clone, PartialEq, Eq)]
pub enum AppMessageKind {
    /// A text.
    Text(String),
    /// Sets the group's name. It is sent to all members on a rename, and later to each new member.
    GroupName {
        /// The name as received, which must be sanitised before it is shown.
        name: String,
        /// Orders renames: a new name has a higher version than any that its sender has seen.
        version: u64,
    },
    /// A message with neither a text nor a group name, such as one from a newer release.
    Unknown {
        /// The lowest unknown protobuf field number, or 0 if there is no unknown field.
        number: u32,
    },
}

impl AppMessage {
    /// Makes a message with a new id.
    #[must_use]
    pub fn new(kind: AppMessageKind, rng: &mut impl CryptoRng) -> Self {
        let mut id = [0; APP_MESSAGE_ID_BYTES];
        rng.fill_bytes(&mut id);
        Self {
            id,
            kind,
            via: None,
        }
    }

    /// Encodes the message. An `Unknown` kind is encoded as an empty field with its number.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let mut wire = WireAppMessage {
            id: self.id.to_vec(),
            via: self.via.as_ref().map_or("", DeviceName::as_str).into(),
            ..WireAppMessage::default()
        };
        let mut unknown = None;
        match &self.kind {
            AppMessageKind::Text(text) => wire.text = Some(text.clone()),
            AppMessageKind::GroupName { name, version } => {
                wire.group_name = Some(name.as_bytes().to_vec());
                wire.group_name_version = *version;
            }
            AppMessageKind::Unknown { number } => unknown = Some(*number),
        }
        let mut bytes = wire.encode_to_vec();
        if let Some(number) = unknown.filter(|number| is_unknown(*number)) {
            encode_key(number, WireType::LengthDelimited, &mut bytes);
            encode_varint(0, &mut bytes);
        }
        bytes
    }

    /// Decodes only the basic fields, so files read as a text and a reaction as an empty
    /// group name. [`Body::decode`](crate::body::Body::decode) tells all kinds apart.
    ///
    /// # Errors
    ///
    /// Fails if the bytes are not valid protobuf or lack a valid id.
    pub fn decode(bytes: &[u8]) -> Result<Self, AppMessageError> {
        let wire = WireAppMessage::decode(bytes).map_err(|_| AppMessageError::Protobuf)?;
        let id = wire
            .id
            .as_slice()
            .try_into()
            .map_err(|_| AppMessageError::IdLength {
                bytes: wire.id.len(),
            })?;
        // A text takes precedence, so that no other field can hide it or make it fail to decode.
        let kind = match (wire.text, wire.group_name) {
            (Some(text), _) => AppMessageKind::Text(text),
            (None, Some(name)) => AppMessageKind::GroupName {
                name: String::from_utf8(name).map_err(|_| AppMessageError::Protobuf)?,
                version: wire.group_name_version,
            },
            (None, None) => AppMessageKind::Unknown {
                number: unknown_number(bytes),
            },
        };
        let via = DeviceName::of_phone(&String::from_utf8_lossy(&wire.via));
        Ok(Self { id, kind, via })
    }
}

redacted_debug!(AppMessage { kind });

impl fmt::Debug for AppMessageKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Text(_) => f.write_str("Text"),
            Self::GroupName { .. } => f.write_str("GroupName"),
            Self::Unknown { number } => write!(f, "Unknown({number})"),
        }
    }
}

/// The reason why bytes couldn't be decoded as an [`AppMessage`].
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum AppMessageError {
    /// The input is not valid protobuf.
    #[error("an app message isn't valid protobuf")]
    Protobuf,
    /// The id is missing or has the wrong length.
    #[error("an app message has an id of {bytes} bytes")]
    IdLength {
        /// The actual length in bytes.
        bytes: usize,
    },
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAppMessage {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(string, optional, tag = "2")]
    text: Option<String>,
    #[prost(bytes = "vec", optional, tag = "3")]
    group_name: Option<Vec<u8>>,
    #[prost(uint64, tag = "8")]
    group_name_version: u64,
    #[prost(bytes = "vec", tag = "9")]
    via: Vec<u8>,
}

fn is_unknown(number: u32) -> bool {
    let is_known = matches!(
        number,
        0 | ID_FIELD | TEXT_FIELD | GROUP_NAME_FIELD | GROUP_NAME_VERSION_FIELD | VIA_FIELD
    );
    !is_known && number <= FIELD_NUMBER_MAX
}

/// Returns the lowest unknown protobuf field number in a message, or 0 if there is none.
fn unknown_number(mut bytes: &[u8]) -> u32 {
    let mut lowest = None::<u32>;
    while !bytes.is_empty() {
        let Ok((number, wire_type)) = decode_key(&mut bytes) else {
            break;
        };
        if skip_field(wire_type, number, &mut bytes, DecodeContext::default()).is_err() {
            break;
        }
        if is_unknown(number) {
            lowest = Some(lowest.map_or(number, |lowest| lowest.min(number)));
        }
    }
    lowest.unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limit::{BODY_BYTES_MAX, NAME_BYTES_MAX, TEXT_BYTES_MAX};
    use crate::vectors;

    /// The message id that the test vectors use.
    const ID: [u8; APP_MESSAGE_ID_BYTES] = [0xab; APP_MESSAGE_ID_BYTES];

    fn message(kind: AppMessageKind) -> AppMessage {
        AppMessage {
            id: ID,
            kind,
            via: None,
        }
    }

    fn group_name(name: &str, version: u64) -> AppMessageKind {
        let name = name.to_owned();
        AppMessageKind::GroupName { name, version }
    }

    /// Builds a body from the id field, followed by the hex-encoded fields in `rest`.
    fn with_id(rest: &str) -> Vec<u8> {
        [&[0x0a, 0x10][..], &ID, &hex::decode(rest).unwrap()].concat()
    }

    #[test]
    fn each_kind_matches_its_expected_encoding() {
        for (kind, rest) in [
            (AppMessageKind::Text("hello".to_owned()), "120568656c6c6f"),
            (AppMessageKind::Text(String::new()), "1200"),
            (group_name("Home", 0), "1a04486f6d65"),
            (group_name("Home", 300), "1a04486f6d6540ac02"),
            (AppMessageKind::Unknown { number: 4 }, "2200"),
            (AppMessageKind::Unknown { number: 0 }, ""),
        ] {
            let message = message(kind);
            assert_eq!(message.encode(), with_id(rest));
            assert_eq!(AppMessage::decode(&with_id(rest)), Ok(message));
        }
    }

    #[test]
    fn phone_name_round_trips_and_is_sanitised() {
        for (via, rest) in [
            ("Moto", "120268694a044d6f746f"),
            ("手机", "120268694a06e6898be69cba"),
        ] {
            let mut message = message(AppMessageKind::Text("hi".to_owned()));
            message.via = DeviceName::of_phone(via);
            assert_eq!(message.encode(), with_id(rest));
            assert_eq!(AppMessage::decode(&with_id(rest)), Ok(message));
        }
        // The name is sanitised. The first has a line feed and a right-to-left override, and the
        // second has no visible characters.
        let noisy = AppMessage::decode(&with_id("120268694a084d6f0a746fe280ae")).unwrap();
        assert_eq!(noisy.via, DeviceName::of_phone("Mo to"));
        let empty = AppMessage::decode(&with_id("120268694a03e280ae")).unwrap();
        assert_eq!(empty.via, None);
        let long = with_id(&format!("120268694a8001{}", "61".repeat(128)));
        let long = AppMessage::decode(&long).unwrap().via.unwrap();
        assert_eq!(long.as_str(), "a".repeat(NAME_BYTES_MAX));
    }

    #[test]
    fn encoding_matches_the_test_vectors() {
        for (kind, place) in [
            (AppMessageKind::Text("hello".to_owned()), "text"),
            (group_name("Home", 2), "group_name"),
        ] {
            let bytes = vectors::bytes(&format!("/app_message/{place}/bytes"));
            assert_eq!(message(kind).encode(), bytes);
        }
        let mut from_phone = message(AppMessageKind::Text("hello".to_owned()));
        from_phone.via = DeviceName::of_phone("Moto");
        let bytes = vectors::bytes("/app_message/text_via/bytes");
        assert_eq!(from_phone.encode(), bytes);
        assert_eq!(
            AppMessage::decode(&vectors::bytes("/app_message/unknown/bytes")),
            Ok(message(AppMessageKind::Unknown { number: 7 }))
        );
    }

    #[test]
    fn unknown_fields_are_ignored() {
        let text = Ok(message(AppMessageKind::Text("hi".to_owned())));
        // A receipt field and an unknown varint field don't affect a text.
        assert_eq!(AppMessage::decode(&with_id("3203616263120268695005")), text);
        // Of the unknown fields 10 and 7, the lower number is reported.
        let unknown = Ok(message(AppMessageKind::Unknown { number: 7 }));
        assert_eq!(AppMessage::decode(&with_id("5200380a")), unknown);
        // A group name version without a group name is ignored.
        assert_eq!(AppMessage::decode(&with_id("120268694002")), text);
        let nothing = Ok(message(AppMessageKind::Unknown { number: 0 }));
        assert_eq!(AppMessage::decode(&with_id("4002")), nothing);
        // A text takes precedence over a group name.
        assert_eq!(AppMessage::decode(&with_id("1a014112026869")), text);
    }

    #[test]
    fn bad_ids_and_malformed_protobuf_are_rejected() {
        assert_eq!(
            AppMessage::decode(&[]),
            Err(AppMessageError::IdLength { bytes: 0 })
        );
        let short = AppMessage::decode(&[0x0a, 0x01, 0xab, 0x12, 0x00]);
        assert_eq!(short, Err(AppMessageError::IdLength { bytes: 1 }));
        for rest in ["12", "1205", "1202ff", "1201ff", "1005", "0000"] {
            assert_eq!(
                AppMessage::decode(&with_id(rest)),
                Err(AppMessageError::Protobuf)
            );
        }
    }

    #[test]
    fn the_longest_text_fills_a_body() {
        let longest = message(AppMessageKind::Text("n".repeat(TEXT_BYTES_MAX)));
        assert_eq!(longest.encode().len(), BODY_BYTES_MAX);
    }

    #[test]
    fn debug_output_redacts_the_message() {
        let printed = format!("{:?}", message(AppMessageKind::Text("secret".to_owned())));
        assert_eq!(printed, "AppMessage { kind: Text, .. }");
    }
}
