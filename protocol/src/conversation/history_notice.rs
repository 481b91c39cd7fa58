//! Notifies an author that its earlier messages were shared with a newly admitted member.

use prost::Message as _;

use super::{AppMessageId, hidden_body};
use crate::body::{Body, BodyKind};
use crate::key::SigningPublic;
use crate::limit::HISTORY_NOTICE_MESSAGES_MAX;

/// Lists the messages of one author that the sender has shared with a new member as chat history.
#[derive(Clone, PartialEq, Eq)]
pub struct HistoryNotice {
    /// The author, who is the only recipient of the notice.
    pub author: SigningPublic,
    /// The member that was offered the history.
    pub member: SigningPublic,
    /// The id and edit version of each message, for up to [`HISTORY_NOTICE_MESSAGES_MAX`] messages.
    pub messages: Vec<(AppMessageId, u64)>,
}

redacted_debug!(HistoryNotice);

impl HistoryNotice {
    /// Splits `messages` into as many notices as the size limit requires.
    pub fn listing(
        author: SigningPublic,
        member: SigningPublic,
        messages: &[(AppMessageId, u64)],
    ) -> impl Iterator<Item = Self> {
        let parts = messages.chunks(HISTORY_NOTICE_MESSAGES_MAX);
        parts.map(move |part| Self {
            author,
            member,
            messages: part.to_vec(),
        })
    }

    /// Encodes the notice as a message body, without attributes.
    #[must_use]
    pub fn to_body(&self, id: AppMessageId) -> Vec<u8> {
        let entry = |(id, version): &(AppMessageId, u64)| WireEntry {
            id: id.to_vec(),
            version: *version,
        };
        let notice = Some(WireNotice {
            author: self.author.as_bytes().to_vec(),
            member: self.member.as_bytes().to_vec(),
            messages: self.messages.iter().map(entry).collect(),
        });
        hidden_body(id, &WireBody { notice }.encode_to_vec())
    }

    /// Extracts the notice from a body. Returns `None` if it is absent, malformed or too long.
    #[must_use]
    pub fn of_body(body: &[u8]) -> Option<Self> {
        match Body::decode(body).kind {
            BodyKind::HistoryNotice(notice) => Some(notice),
            _ => None,
        }
    }

    pub(crate) fn read_field(body: &[u8]) -> Option<Self> {
        let wire = WireBody::decode(body).ok()?.notice?;
        if wire.messages.len() > HISTORY_NOTICE_MESSAGES_MAX {
            return None;
        }
        let entry = |entry: WireEntry| Some((entry.id.try_into().ok()?, entry.version));
        Some(Self {
            author: SigningPublic::from_bytes(wire.author.try_into().ok()?),
            member: SigningPublic::from_bytes(wire.member.try_into().ok()?),
            messages: wire
                .messages
                .into_iter()
                .map(entry)
                .collect::<Option<_>>()?,
        })
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireBody {
    #[prost(message, optional, tag = "22")]
    notice: Option<WireNotice>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireNotice {
    #[prost(bytes = "vec", tag = "1")]
    author: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    member: Vec<u8>,
    #[prost(message, repeated, tag = "3")]
    messages: Vec<WireEntry>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireEntry {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(uint64, tag = "2")]
    version: u64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limit::BODY_BYTES_MAX;

    fn notices(count: usize, version: u64) -> Vec<HistoryNotice> {
        let [author, member] = [[1; 32], [2; 32]].map(SigningPublic::from_bytes);
        HistoryNotice::listing(author, member, &vec![([3; 16], version); count]).collect()
    }

    #[test]
    fn notice_matches_its_expected_encoding() {
        let fields = [
            &[0xb2, 0x01, 90, 0x0a, 32][..],
            &[1; 32],
            &[0x12, 32],
            &[2; 32],
            &[0x1a, 20, 0x0a, 16],
            &[3; 16],
            &[0x10, 5],
        ];
        let (body, notice) = (
            hidden_body([9; 16], &fields.concat()),
            notices(1, 5).remove(0),
        );
        assert_eq!(notice.to_body([9; 16]), body);
        assert_eq!(HistoryNotice::of_body(&body), Some(notice));
    }

    #[test]
    fn a_long_list_is_split_and_a_longer_notice_is_refused() {
        let mut all = notices(HISTORY_NOTICE_MESSAGES_MAX + 1, u64::MAX);
        let (last, mut full) = (all.remove(1), all.remove(0));
        let body = full.to_body([9; 16]);
        assert!(body.len() < BODY_BYTES_MAX && HistoryNotice::of_body(&body).is_some());
        full.messages.extend(last.messages);
        assert_eq!(HistoryNotice::of_body(&full.to_body([9; 16])), None);
    }
}
