//! Frames: the messages that a device and a relay exchange inside a Noise session.
//!
//! This module defines all frame types and refusal codes, and their encoding
//! (`docs/wire/transport.md`). Each peer checks for itself which frames are allowed in which state.
//!
//! Every Noise message contains exactly one frame.

use core::fmt;

use thiserror::Error;

use crate::field_reader::FieldReader;
use crate::key::NoisePublic;
use crate::limit::{FRAME_HEADER_BYTES, KEY_BYTES};
use crate::version::Dialect;

const PUSH: u8 = 0x01;
const DELIVER: u8 = 0x02;
const HEARTBEAT: u8 = 0x03;
const ACK: u8 = 0x04;
const ERROR: u8 = 0x05;
const DELIVER_ACK: u8 = 0x06;

const BLOB_ID_BYTES: usize = 8;

/// A message between a device and a relay. `Debug` prints only its type and any refusal code.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Frame<'a> {
    /// Asks the relay to store an envelope in the recipient's inbox.
    Push {
        /// The recipient's public key, which identifies its inbox.
        recipient: NoisePublic,
        /// The encoded envelope, which the relay treats as opaque bytes.
        envelope: &'a [u8],
    },
    /// Delivers a blob (a stored envelope) from the relay to its recipient.
    Deliver {
        /// The relay's id for the blob, which the device echoes in [`Frame::DeliverAck`].
        blob_id: u64,
        /// The encoded envelope.
        envelope: &'a [u8],
    },
    /// A keep-alive, which the device sends and the relay echoes.
    Heartbeat,
    /// Confirms to the device that the relay has stored the pushed envelope durably.
    Ack,
    /// Reports that the previous frame was refused, and why.
    Error(Refusal),
    /// Confirms to the relay that the device has processed a blob, so the relay may delete it.
    DeliverAck {
        /// The id from the corresponding [`Frame::Deliver`].
        blob_id: u64,
    },
}

impl<'a> Frame<'a> {
    /// Encodes the frame as plaintext, using the refusal codes of `dialect` (Sealpost or TrueSeal).
    #[must_use]
    pub fn encode(&self, dialect: Dialect) -> Vec<u8> {
        match self {
            Self::Push {
                recipient,
                envelope,
            } => encode(PUSH, recipient.as_bytes(), envelope),
            Self::Deliver { blob_id, envelope } => {
                encode(DELIVER, &blob_id.to_be_bytes(), envelope)
            }
            Self::Heartbeat => encode(HEARTBEAT, &[], &[]),
            Self::Ack => encode(ACK, &[], &[]),
            Self::Error(refusal) => encode(ERROR, &[refusal.code_in(dialect)], &[]),
            Self::DeliverAck { blob_id } => encode(DELIVER_ACK, &blob_id.to_be_bytes(), &[]),
        }
    }

    /// Decodes a frame from a whole decrypted Noise message.
    ///
    /// # Errors
    ///
    /// Fails if the frame is malformed. The session remains usable.
    pub fn decode(bytes: &'a [u8]) -> Result<Self, FrameError> {
        let mut fields = FieldReader::new(bytes);
        let (Some(tag), Some(declared)) = (fields.u8(), fields.u32()) else {
            return Err(FrameError::TooShort { bytes: bytes.len() });
        };
        let body = fields.rest();
        if usize::try_from(declared) != Ok(body.len()) {
            return Err(FrameError::Length {
                declared,
                bytes: body.len(),
            });
        }
        Self::decode_body(tag, body)
    }

    fn decode_body(tag: u8, body: &'a [u8]) -> Result<Self, FrameError> {
        let wrong_body = FrameError::Body {
            tag,
            bytes: body.len(),
        };
        match tag {
            PUSH => {
                let (recipient, envelope) =
                    body.split_first_chunk::<KEY_BYTES>().ok_or(wrong_body)?;
                Ok(Self::Push {
                    recipient: NoisePublic::from_bytes(*recipient),
                    envelope,
                })
            }
            DELIVER => {
                let (blob_id, envelope) = body
                    .split_first_chunk::<BLOB_ID_BYTES>()
                    .ok_or(wrong_body)?;
                Ok(Self::Deliver {
                    blob_id: u64::from_be_bytes(*blob_id),
                    envelope,
                })
            }
            HEARTBEAT if body.is_empty() => Ok(Self::Heartbeat),
            ACK if body.is_empty() => Ok(Self::Ack),
            ERROR => Ok(Self::Error(Refusal::from_body(body))),
            DELIVER_ACK => {
                let blob_id = body.try_into().map_err(|_| wrong_body)?;
                Ok(Self::DeliverAck {
                    blob_id: u64::from_be_bytes(blob_id),
                })
            }
            HEARTBEAT | ACK => Err(wrong_body),
            _ => Err(FrameError::UnknownTag { tag }),
        }
    }
}

impl fmt::Debug for Frame<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Push { .. } => f.write_str("Push"),
            Self::Deliver { .. } => f.write_str("Deliver"),
            Self::Heartbeat => f.write_str("Heartbeat"),
            Self::Ack => f.write_str("Ack"),
            Self::Error(refusal) => write!(f, "Error({refusal:?})"),
            Self::DeliverAck { .. } => f.write_str("DeliverAck"),
        }
    }
}

fn encode(tag: u8, head: &[u8], envelope: &[u8]) -> Vec<u8> {
    let body_bytes = head.len().saturating_add(envelope.len());
    let mut bytes = Vec::with_capacity(FRAME_HEADER_BYTES.saturating_add(body_bytes));
    bytes.push(tag);
    // Saturating is safe: such a body can't fit in a Noise message, so the `Sealer` rejects it.
    bytes.extend_from_slice(&u32::try_from(body_bytes).unwrap_or(u32::MAX).to_be_bytes());
    bytes.extend_from_slice(head);
    bytes.extend_from_slice(envelope);
    bytes
}

/// The reason why a frame couldn't be decoded. A relay replies with [`Refusal::Malformed`].
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum FrameError {
    /// The input is shorter than the frame header.
    #[error("a frame of {bytes} bytes is too short")]
    TooShort {
        /// The actual length in bytes.
        bytes: usize,
    },
    /// The length in the header doesn't match the length of the body.
    #[error("a frame announces {declared} bytes and brings {bytes}")]
    Length {
        /// The body length declared in the header.
        declared: u32,
        /// The actual body length.
        bytes: usize,
    },
    /// The frame type is unknown.
    #[error("frame type {tag} is unknown")]
    UnknownTag {
        /// The frame's type byte.
        tag: u8,
    },
    /// The body's length is invalid for this frame type.
    #[error("a frame of type {tag} can't have a body of {bytes} bytes")]
    Body {
        /// The frame's type byte.
        tag: u8,
        /// The length of the body in bytes.
        bytes: usize,
    },
}

/// Why a relay refuses a frame. Codes below 0x10 are permanent, the others temporary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Refusal {
    /// The envelope exceeds the relay's size limit.
    TooLarge = 0x01,
    /// The frame can't be decoded or isn't allowed in this session.
    Malformed = 0x02,
    /// The recipient's inbox is over its quota.
    InboxFull = 0x11,
    /// Pushes to the recipient's inbox exceed the rate limit.
    RateLimited = 0x12,
    /// The relay is temporarily unable to handle the request.
    Unavailable = 0x13,
    /// The relay had an internal error. Unknown codes also decode to this variant.
    InternalError = 0x14,
}

impl Refusal {
    /// Decodes the body of an `Error` frame, accepting both Sealpost's and TrueSeal's codes. An
    /// unknown code counts as temporary, so that it never makes the sender discard a message.
    #[must_use]
    pub fn from_body(body: &[u8]) -> Self {
        match body {
            [0x01] => Self::TooLarge,
            [0x02] => Self::Malformed,
            [0x11 | 0x81] => Self::InboxFull,
            [0x12 | 0x82] => Self::RateLimited,
            [0x13 | 0x83] => Self::Unavailable,
            _ => Self::InternalError,
        }
    }

    /// Returns the refusal's wire code in the Sealpost dialect.
    #[must_use]
    pub const fn code(self) -> u8 {
        self as u8
    }

    /// Returns the refusal's wire code in `dialect`. Temporary refusals need bit 7 set for a
    /// TrueSeal client, which otherwise treats them as permanent and deletes the message.
    #[must_use]
    pub const fn code_in(self, dialect: Dialect) -> u8 {
        match (dialect, self) {
            (Dialect::Sealpost, _) | (_, Self::TooLarge | Self::Malformed) => self.code(),
            (Dialect::TrueSeal, Self::InboxFull) => 0x81,
            (Dialect::TrueSeal, Self::RateLimited) => 0x82,
            (Dialect::TrueSeal, Self::Unavailable) => 0x83,
            (Dialect::TrueSeal, Self::InternalError) => 0x84,
        }
    }

    /// Returns whether the refusal is permanent, in which case the sender shouldn't retry.
    #[must_use]
    pub const fn is_permanent(self) -> bool {
        self.code() < 0x10
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vectors;

    /// Each frame and its bytes: type, length, body.
    fn table() -> Vec<(Frame<'static>, Vec<u8>)> {
        let recipient = NoisePublic::from_bytes([0xab; 32]);
        let short_push = [&[1, 0, 0, 0, 0x20][..], &[0xab; 32]].concat();
        let blob_id = 0x0102_0304_0506_0708;
        let mut table = vec![
            (
                Frame::Push {
                    recipient,
                    envelope: b"",
                },
                short_push,
            ),
            (
                Frame::Push {
                    recipient,
                    envelope: b"env",
                },
                [&[1, 0, 0, 0, 0x23][..], &[0xab; 32], b"env"].concat(),
            ),
        ];
        for (frame, place) in [
            (
                Frame::Deliver {
                    blob_id,
                    envelope: b"env",
                },
                "deliver/bytes",
            ),
            (Frame::Heartbeat, "heartbeat"),
            (Frame::Ack, "ack"),
            (Frame::Error(Refusal::TooLarge), "error_too_large"),
            (Frame::Error(Refusal::Malformed), "error_malformed"),
            (Frame::Error(Refusal::InboxFull), "error_inbox_full"),
            (Frame::Error(Refusal::RateLimited), "error_rate_limited"),
            (Frame::Error(Refusal::Unavailable), "error_unavailable"),
            (Frame::Error(Refusal::InternalError), "error_internal_error"),
            (Frame::DeliverAck { blob_id }, "deliver_ack/bytes"),
        ] {
            table.push((frame, vectors::bytes(&format!("/frames/{place}"))));
        }
        table
    }

    #[test]
    fn each_frame_matches_its_test_vector() {
        for (frame, bytes) in table() {
            assert_eq!(frame.encode(Dialect::Sealpost), bytes);
            assert_eq!(Frame::decode(&bytes), Ok(frame));
        }
    }

    #[test]
    fn debug_output_omits_envelopes_and_blob_ids() {
        let printed: Vec<_> = table()
            .iter()
            .map(|(frame, _)| format!("{frame:?}"))
            .collect();
        assert_eq!(printed.first().map(String::as_str), Some("Push"));
        assert_eq!(printed.last().map(String::as_str), Some("DeliverAck"));
        assert!(printed.contains(&"Error(InboxFull)".to_owned()));
    }

    #[test]
    fn truncated_or_extended_frames_are_rejected() {
        for (_, bytes) in table() {
            for cut in 0..bytes.len() {
                assert!(Frame::decode(bytes.get(..cut).unwrap()).is_err());
            }
            let long = [bytes.as_slice(), &[0]].concat();
            assert!(matches!(
                Frame::decode(&long),
                Err(FrameError::Length { .. })
            ));
        }
        assert_eq!(
            Frame::decode(&[3, 0, 0, 0]),
            Err(FrameError::TooShort { bytes: 4 })
        );
        let huge = [3, 0xff, 0xff, 0xff, 0xff];
        assert_eq!(
            Frame::decode(&huge),
            Err(FrameError::Length {
                declared: u32::MAX,
                bytes: 0
            })
        );
    }

    #[test]
    fn bodies_of_wrong_length_and_unknown_types_are_refused() {
        let decode = |tag: u8, body: &[u8]| Frame::decode(&encode(tag, body, &[])).err();
        assert_eq!(
            decode(PUSH, &[0; 31]),
            Some(FrameError::Body {
                tag: PUSH,
                bytes: 31
            })
        );
        assert_eq!(
            decode(DELIVER, &[0; 7]),
            Some(FrameError::Body {
                tag: DELIVER,
                bytes: 7
            })
        );
        for tag in [HEARTBEAT, ACK] {
            assert_eq!(decode(tag, &[0]), Some(FrameError::Body { tag, bytes: 1 }));
        }
        for bytes in [7, 9] {
            let error = decode(DELIVER_ACK, &vec![0; bytes]);
            assert_eq!(
                error,
                Some(FrameError::Body {
                    tag: DELIVER_ACK,
                    bytes
                })
            );
        }
        for tag in [0, 7, 0xff] {
            assert_eq!(decode(tag, &[]), Some(FrameError::UnknownTag { tag }));
        }
    }

    #[test]
    fn unknown_refusal_codes_are_temporary() {
        for body in [&[][..], &[0x00], &[0x03], &[0x10], &[0x15], &[0x01, 0x01]] {
            assert_eq!(Refusal::from_body(body), Refusal::InternalError);
        }
        assert!(Refusal::TooLarge.is_permanent() && Refusal::Malformed.is_permanent());
        for refusal in [
            Refusal::InboxFull,
            Refusal::RateLimited,
            Refusal::Unavailable,
            Refusal::InternalError,
        ] {
            assert!(!refusal.is_permanent());
        }
    }
}
