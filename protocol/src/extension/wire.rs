//! The protobuf encoding of requests and responses.

use prost::Message as _;

use super::{Rejection, RelayInfo, Request, Response};
use crate::access::{AccessToken, DeliveryToken, InboxProof, MemberToken, TokenHash};
use crate::key::NoisePublic;
use crate::limit::{EXTENSION_KEYS_MAX, KEY_BYTES};

impl Request {
    /// The request as bytes, before encryption.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let kind = match self {
            Self::Info { token } => WireKind::Info(WireInfoRequest {
                token: optional_bytes(token.as_ref().map(AccessToken::as_bytes)),
            }),
            Self::SetGroup {
                token,
                holder,
                member_token,
                keys,
            } => WireKind::SetGroup(WireSetGroup {
                token: token.as_bytes().to_vec(),
                holder: holder.as_bytes().to_vec(),
                member_token: member_token.as_bytes().to_vec(),
                keys: list_bytes(keys, NoisePublic::as_bytes),
            }),
            Self::AddKeys { token, keys } => WireKind::AddKeys(WireAddKeys {
                token: token.as_bytes().to_vec(),
                keys: list_bytes(keys, NoisePublic::as_bytes),
            }),
            Self::SetDeliveryTokens {
                inbox,
                proof,
                tokens,
            } => WireKind::SetDeliveryTokens(WireSetDeliveryTokens {
                inbox: inbox.as_bytes().to_vec(),
                proof: proof.as_bytes().to_vec(),
                tokens: list_bytes(tokens, TokenHash::as_bytes),
            }),
            Self::Push {
                recipient,
                envelope,
                delivery_token,
                member_token,
            } => WireKind::Push(WirePush {
                recipient: recipient.as_bytes().to_vec(),
                envelope: envelope.clone(),
                delivery_token: optional_bytes(
                    delivery_token.as_ref().map(DeliveryToken::as_bytes),
                ),
                member_token: optional_bytes(member_token.as_ref().map(MemberToken::as_bytes)),
            }),
        };
        WireRequest { kind: Some(kind) }.encode_to_vec()
    }

    /// Reads the request that fills a decrypted Noise message.
    ///
    /// # Errors
    ///
    /// The rejection to answer with: malformed or unsupported.
    pub fn decode(bytes: &[u8]) -> Result<Self, Rejection> {
        let wire = WireRequest::decode(bytes).map_err(|_| Rejection::Malformed)?;
        Ok(match wire.kind.ok_or(Rejection::Unsupported)? {
            WireKind::Info(info) => Self::Info {
                token: optional(&info.token, AccessToken::from_bytes)?,
            },
            WireKind::SetGroup(group) => Self::SetGroup {
                token: AccessToken::from_bytes(field(&group.token)?),
                holder: NoisePublic::from_bytes(field(&group.holder)?),
                member_token: TokenHash::from_bytes(field(&group.member_token)?),
                keys: list(&group.keys, NoisePublic::from_bytes)?,
            },
            WireKind::AddKeys(add) => Self::AddKeys {
                token: MemberToken::from_bytes(field(&add.token)?),
                keys: list(&add.keys, NoisePublic::from_bytes)?,
            },
            WireKind::SetDeliveryTokens(set) => Self::SetDeliveryTokens {
                inbox: NoisePublic::from_bytes(field(&set.inbox)?),
                proof: InboxProof::from_bytes(field(&set.proof)?),
                tokens: list(&set.tokens, TokenHash::from_bytes)?,
            },
            WireKind::Push(push) => Self::Push {
                recipient: NoisePublic::from_bytes(field(&push.recipient)?),
                delivery_token: optional(&push.delivery_token, DeliveryToken::from_bytes)?,
                member_token: optional(&push.member_token, MemberToken::from_bytes)?,
                envelope: push.envelope,
            },
        })
    }
}

impl Response {
    /// The response as bytes, before encryption.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let outcome = match *self {
            Self::Done => WireOutcome::Done(WireDone {}),
            Self::Info(info) => WireOutcome::Info(WireInfo {
                features: info.features,
                envelope_bytes_max: info.envelope_bytes_max,
                is_private: info.is_private,
                is_full: info.is_full,
                full_inboxes: info.full_inboxes,
            }),
            Self::Rejected(rejection) => WireOutcome::Rejected(rejection as u64),
        };
        let outcome = Some(outcome);
        WireResponse { outcome }.encode_to_vec()
    }

    /// Reads the response that fills a decrypted Noise message; `None` if it is malformed.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        Some(match WireResponse::decode(bytes).ok()?.outcome? {
            WireOutcome::Done(WireDone {}) => Self::Done,
            WireOutcome::Info(info) => Self::Info(RelayInfo {
                features: info.features,
                envelope_bytes_max: info.envelope_bytes_max,
                is_private: info.is_private,
                is_full: info.is_full,
                full_inboxes: info.full_inboxes,
            }),
            WireOutcome::Rejected(number) => {
                let known = Rejection::ALL.into_iter().find(|one| *one as u64 == number);
                Self::Rejected(known.unwrap_or(Rejection::Unavailable))
            }
        })
    }
}

/// A key, token, hash or proof.
type Field = [u8; KEY_BYTES];

fn field(bytes: &[u8]) -> Result<Field, Rejection> {
    bytes.try_into().map_err(|_| Rejection::Malformed)
}

fn optional<T>(bytes: &[u8], wrap: fn(Field) -> T) -> Result<Option<T>, Rejection> {
    let present = Some(bytes).filter(|bytes| !bytes.is_empty());
    present.map(|bytes| field(bytes).map(wrap)).transpose()
}

fn optional_bytes(field: Option<&Field>) -> Vec<u8> {
    field.map(|bytes| bytes.to_vec()).unwrap_or_default()
}

/// Lists are concatenated, so that decoding one allocates no more than its length.
fn list<T>(bytes: &[u8], wrap: fn(Field) -> T) -> Result<Vec<T>, Rejection> {
    match bytes.as_chunks() {
        (fields, []) if fields.len() <= EXTENSION_KEYS_MAX => {
            Ok(fields.iter().copied().map(wrap).collect())
        }
        _ => Err(Rejection::Malformed),
    }
}

fn list_bytes<T>(items: &[T], as_bytes: fn(&T) -> &Field) -> Vec<u8> {
    items.iter().flat_map(as_bytes).copied().collect()
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireRequest {
    #[prost(oneof = "WireKind", tags = "1, 2, 3, 4, 5")]
    kind: Option<WireKind>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireKind {
    #[prost(message, tag = "1")]
    Info(WireInfoRequest),
    #[prost(message, tag = "2")]
    SetGroup(WireSetGroup),
    #[prost(message, tag = "3")]
    AddKeys(WireAddKeys),
    #[prost(message, tag = "4")]
    SetDeliveryTokens(WireSetDeliveryTokens),
    #[prost(message, tag = "5")]
    Push(WirePush),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireInfoRequest {
    #[prost(bytes = "vec", tag = "1")]
    token: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireSetGroup {
    #[prost(bytes = "vec", tag = "1")]
    token: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    holder: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    member_token: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    keys: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireAddKeys {
    #[prost(bytes = "vec", tag = "1")]
    token: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    keys: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireSetDeliveryTokens {
    #[prost(bytes = "vec", tag = "1")]
    inbox: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    proof: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    tokens: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WirePush {
    #[prost(bytes = "vec", tag = "1")]
    recipient: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    envelope: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    delivery_token: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    member_token: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireResponse {
    #[prost(oneof = "WireOutcome", tags = "1, 2, 3")]
    outcome: Option<WireOutcome>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireOutcome {
    #[prost(message, tag = "1")]
    Done(WireDone),
    #[prost(message, tag = "2")]
    Info(WireInfo),
    #[prost(uint64, tag = "3")]
    Rejected(u64),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireDone {}

#[derive(Clone, PartialEq, prost::Message)]
struct WireInfo {
    #[prost(uint64, tag = "1")]
    features: u64,
    #[prost(uint32, tag = "2")]
    envelope_bytes_max: u32,
    #[prost(bool, tag = "3")]
    is_private: bool,
    #[prost(bool, tag = "4")]
    is_full: bool,
    #[prost(uint64, tag = "5")]
    full_inboxes: u64,
}
