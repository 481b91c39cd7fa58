//! What members tell each other about offered files. See `docs/wire/files-from-members.md`.

use prost::Message as _;

use super::{AppMessageId, MessageRef, WireRef, hidden_body};
use crate::transfer::{OfferProof, TransferId, UploadSecret};

/// A hidden message about the files that another message offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileNotice {
    /// The message that offers the files.
    pub offer: MessageRef,
    /// What the sender says about them.
    pub kind: FileNoticeKind,
}

/// The content of a [`FileNotice`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileNoticeKind {
    /// Asks a member to upload the chunks again, under a new id.
    Request {
        /// The secret of the new upload. Both devices know it, so either can delete the upload.
        secret: UploadSecret,
        /// The first chunk that the sender lacks. It becomes chunk 0 of the new upload.
        first_chunk: u32,
        /// Proves that the sender holds the offer.
        proof: OfferProof,
    },
    /// Answers the request for the upload with this id.
    Answer(TransferId, FileAnswer),
    /// Tells the author that the sender has downloaded the files.
    Downloaded,
    /// Tells the members that the author has cancelled the transfer, so that nobody serves it.
    Cancelled,
    /// Tells the members that the relay has no room for the sender's upload of these files.
    NoRoom,
}

/// A member's answer to a request for files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileAnswer {
    /// The member doesn't have the files, or may not serve them.
    Unavailable = 0,
    /// The member has created the new upload on the relay.
    Uploading = 1,
    /// The member is the author, and its first upload is still to come.
    NotYet = 2,
}

impl FileNotice {
    /// Creates a notice about the files of the message `offer`.
    #[must_use]
    pub const fn new(offer: MessageRef, kind: FileNoticeKind) -> Self {
        Self { offer, kind }
    }

    /// Encodes the notice as a hidden message's body.
    #[must_use]
    pub fn to_body(&self, id: AppMessageId) -> Vec<u8> {
        let kind = match &self.kind {
            FileNoticeKind::Request {
                secret,
                first_chunk,
                proof,
            } => WireKind::Request(WireRequest {
                secret: secret.as_bytes().to_vec(),
                first_chunk: *first_chunk,
                proof: proof.as_bytes().to_vec(),
            }),
            FileNoticeKind::Answer(upload, answer) => WireKind::Answer(WireAnswer {
                upload: upload.as_bytes().to_vec(),
                answer: *answer as u32,
            }),
            FileNoticeKind::Downloaded => WireKind::Downloaded(()),
            FileNoticeKind::Cancelled => WireKind::Cancelled(()),
            FileNoticeKind::NoRoom => WireKind::NoRoom(()),
        };
        let notice = Some(WireNotice {
            offer: Some(self.offer.into()),
            kind: Some(kind),
        });
        hidden_body(id, &WireBody { notice }.encode_to_vec())
    }

    pub(crate) fn read_field(body: &[u8]) -> Option<Self> {
        let wire = WireBody::decode(body).ok()?.notice?;
        let kind = match wire.kind? {
            WireKind::Request(request) => FileNoticeKind::Request {
                secret: UploadSecret::from_bytes(request.secret.try_into().ok()?),
                first_chunk: request.first_chunk,
                proof: OfferProof::from_bytes(request.proof.try_into().ok()?),
            },
            WireKind::Answer(WireAnswer { upload, answer }) => {
                let answer = match answer {
                    1 => FileAnswer::Uploading,
                    2 => FileAnswer::NotYet,
                    _ => FileAnswer::Unavailable,
                };
                FileNoticeKind::Answer(TransferId::from_bytes(upload.try_into().ok()?), answer)
            }
            WireKind::Downloaded(()) => FileNoticeKind::Downloaded,
            WireKind::Cancelled(()) => FileNoticeKind::Cancelled,
            WireKind::NoRoom(()) => FileNoticeKind::NoRoom,
        };
        Some(Self::new(wire.offer?.decoded()?, kind))
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireBody {
    #[prost(message, optional, tag = "23")]
    notice: Option<WireNotice>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireNotice {
    #[prost(message, optional, tag = "1")]
    offer: Option<WireRef>,
    #[prost(oneof = "WireKind", tags = "2, 3, 4, 5, 6")]
    kind: Option<WireKind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireKind {
    #[prost(message, tag = "2")]
    Request(WireRequest),
    #[prost(message, tag = "3")]
    Answer(WireAnswer),
    #[prost(message, tag = "4")]
    Downloaded(()),
    #[prost(message, tag = "5")]
    Cancelled(()),
    #[prost(message, tag = "6")]
    NoRoom(()),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireRequest {
    #[prost(bytes = "vec", tag = "1")]
    secret: Vec<u8>,
    #[prost(uint32, tag = "2")]
    first_chunk: u32,
    #[prost(bytes = "vec", tag = "3")]
    proof: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAnswer {
    #[prost(bytes = "vec", tag = "1")]
    upload: Vec<u8>,
    #[prost(uint32, tag = "2")]
    answer: u32,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::body::{Body, BodyKind};
    use crate::key::SigningPublic;

    #[test]
    fn every_notice_has_the_documented_fields_and_round_trips() {
        let offer = MessageRef {
            author: SigningPublic::from_bytes([1; 32]),
            id: [2; 16],
        };
        let request = FileNoticeKind::Request {
            secret: UploadSecret::from_bytes([3; 32]),
            first_chunk: 9,
            proof: OfferProof::from_bytes([4; 32]),
        };
        let answer = |answer| FileNoticeKind::Answer(TransferId::from_bytes([5; 32]), answer);
        let [secret, proof, upload] = ["03", "04", "05"].map(|byte| byte.repeat(32));
        for (kind, field) in [
            (request, format!("12460a20{secret}10091a20{proof}")),
            (answer(FileAnswer::Unavailable), format!("1a220a20{upload}")),
            (
                answer(FileAnswer::Uploading),
                format!("1a240a20{upload}1001"),
            ),
            (answer(FileAnswer::NotYet), format!("1a240a20{upload}1002")),
            (FileNoticeKind::Downloaded, "2200".to_owned()),
            (FileNoticeKind::Cancelled, "2a00".to_owned()),
            (FileNoticeKind::NoRoom, "3200".to_owned()),
        ] {
            let fields = format!("0a340a20{}1210{}{field}", "01".repeat(32), "02".repeat(16));
            let (id, length) = ("ab".repeat(16), fields.len() / 2);
            let notice = FileNotice::new(offer, kind);
            let body = notice.to_body([0xab; 16]);
            assert_eq!(
                hex::encode(&body),
                format!("0a10{id}ba01{length:02x}{fields}1a00")
            );
            assert_eq!(Body::decode(&body).kind, BodyKind::FileNotice(notice));
        }
    }
}
