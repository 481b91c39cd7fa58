//! The protobuf encoding of requests and responses.

use prost::Message as _;

use super::{Batch, Rejection, RelayInfo, Request, Response};
use crate::access::{AccessToken, DeliveryToken, InboxProof, MemberToken, TokenHash};
use crate::field_reader::FieldReader;
use crate::key::NoisePublic;
use crate::limit::{BATCH_COPIES_MAX, CHUNK_BYTES, EXTENSION_KEYS_MAX, KEY_BYTES};
use crate::transfer::{PayloadKey, ReleaseToken, TransferId, UploadSecret};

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
            Self::Upload {
                secret,
                sealed_bytes,
                recipients,
                sender,
            } => WireKind::Upload(WireUpload::new(
                secret,
                *sealed_bytes,
                recipients,
                sender.as_ref(),
            )),
            Self::PutChunk { index, key } => {
                WireKind::PutChunk(WireNumbered::new(key.as_bytes(), *index))
            }
            Self::GetChunk { id, index } => {
                WireKind::GetChunk(WireNumbered::new(id.as_bytes(), *index))
            }
            Self::Release { id, token } => WireKind::Release(WireRelease {
                id: id.as_bytes().to_vec(),
                token: token.as_bytes().to_vec(),
            }),
            Self::Delete { secret } => WireKind::Delete(secret.as_bytes().to_vec()),
            Self::PushBatch(batch) => WireKind::PushBatch(batch.into()),
        };
        WireRequest { kind: Some(kind) }.encode_to_vec()
    }

    /// Decodes a request from a whole decrypted Noise message.
    ///
    /// # Errors
    ///
    /// Returns the rejection that the relay should send: `Malformed` or `Unsupported`.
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
            WireKind::Upload(upload) => Self::Upload {
                secret: UploadSecret::from_bytes(field(&upload.secret)?),
                sealed_bytes: upload.sealed_bytes,
                recipients: list(&upload.recipients, TokenHash::from_bytes)?,
                sender: optional(&upload.sender, NoisePublic::from_bytes)?
                    .zip(optional(&upload.proof, InboxProof::from_bytes)?),
            },
            WireKind::PutChunk(put) => Self::PutChunk {
                index: put.number,
                key: PayloadKey::from_bytes(field(&put.field)?),
            },
            WireKind::GetChunk(get) => Self::GetChunk {
                id: TransferId::from_bytes(field(&get.field)?),
                index: get.number,
            },
            WireKind::Release(release) => Self::Release {
                id: TransferId::from_bytes(field(&release.id)?),
                token: ReleaseToken::from_bytes(field(&release.token)?),
            },
            WireKind::Delete(secret) => Self::Delete {
                secret: UploadSecret::from_bytes(field(&secret)?),
            },
            WireKind::PushBatch(batch) => Self::PushBatch(batch.try_into()?),
        })
    }
}

impl Response {
    /// The response as bytes, before encryption.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let outcome = match *self {
            Self::Done => WireOutcome::Done(()),
            Self::Info(info) => WireOutcome::Info(WireInfo {
                features: info.features,
                envelope_bytes_max: info.envelope_bytes_max,
                is_private: info.is_private,
                is_full: info.is_full,
                full_inboxes: info.full_inboxes,
                transfer_bytes_max: info.transfer_bytes_max,
                transfer_lifetime_s: info.transfer_lifetime_s,
            }),
            Self::Rejected(rejection) => WireOutcome::Rejected(rejection as u64),
            Self::Stored { chunks } => WireOutcome::Stored(chunks),
            Self::Chunk { key, bytes } => {
                WireOutcome::Chunk(WireNumbered::new(key.as_bytes(), bytes))
            }
            Self::Pending => WireOutcome::Pending(WirePending::default()),
            Self::BatchStored { count, rejection } => WireOutcome::BatchStored(WireBatchStored {
                count,
                rejection: rejection.map(|rejection| rejection as u64),
            }),
        };
        let outcome = Some(outcome);
        WireResponse { outcome }.encode_to_vec()
    }

    /// Decodes a response from a whole decrypted Noise message. Returns `None` if it is malformed.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        Some(match WireResponse::decode(bytes).ok()?.outcome? {
            WireOutcome::Done(()) => Self::Done,
            WireOutcome::Info(info) => Self::Info(RelayInfo {
                features: info.features,
                envelope_bytes_max: info.envelope_bytes_max,
                is_private: info.is_private,
                is_full: info.is_full,
                full_inboxes: info.full_inboxes,
                transfer_bytes_max: info.transfer_bytes_max,
                transfer_lifetime_s: info.transfer_lifetime_s,
            }),
            WireOutcome::Rejected(number) => Self::Rejected(rejection(number)),
            WireOutcome::Stored(chunks) => Self::Stored { chunks },
            WireOutcome::Chunk(chunk) => Self::Chunk {
                key: PayloadKey::from_bytes(field(&chunk.field).ok()?),
                bytes: Some(chunk.number).filter(|bytes| *bytes as usize <= CHUNK_BYTES)?,
            },
            WireOutcome::Pending(_) => Self::Pending,
            WireOutcome::BatchStored(stored) => Self::BatchStored {
                count: stored.count,
                rejection: stored.rejection.map(rejection),
            },
        })
    }

    /// Encodes a [`Self::Pending`] that also says whether the sender is uploading right now.
    #[must_use]
    pub fn encode_pending(is_uploading: bool) -> Vec<u8> {
        let outcome = Some(WireOutcome::Pending(WirePending { is_uploading }));
        WireResponse { outcome }.encode_to_vec()
    }

    /// Whether `bytes` are a [`Self::Pending`] that says that the sender is uploading right now.
    #[must_use]
    pub fn is_sender_uploading(bytes: &[u8]) -> bool {
        let outcome = WireResponse::decode(bytes).map(|response| response.outcome);
        matches!(outcome, Ok(Some(WireOutcome::Pending(pending))) if pending.is_uploading)
    }
}

fn rejection(number: u64) -> Rejection {
    let known = Rejection::ALL.into_iter().find(|one| *one as u64 == number);
    known.unwrap_or(Rejection::Unavailable)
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

/// Splits a list of concatenated 32-byte values. Lists aren't repeated protobuf fields, so that
/// decoding one never allocates more memory than the input's length.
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
    #[prost(oneof = "WireKind", tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11")]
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
    #[prost(message, tag = "6")]
    Upload(WireUpload),
    #[prost(message, tag = "7")]
    PutChunk(WireNumbered),
    #[prost(message, tag = "8")]
    GetChunk(WireNumbered),
    #[prost(message, tag = "9")]
    Release(WireRelease),
    #[prost(bytes, tag = "10")]
    Delete(Vec<u8>),
    #[prost(message, tag = "11")]
    PushBatch(WireBatch),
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
struct WireBatch {
    #[prost(bytes = "vec", tag = "1")]
    recipient: Vec<u8>,
    /// Each envelope follows its length. A repeated field would be allocated before it is counted.
    #[prost(bytes = "vec", tag = "2")]
    envelopes: Vec<u8>,
    #[prost(bytes = "vec", tag = "3")]
    delivery_token: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    member_token: Vec<u8>,
}

impl From<&Batch> for WireBatch {
    fn from(batch: &Batch) -> Self {
        let mut envelopes = Vec::new();
        for envelope in &batch.envelopes {
            let length = u32::try_from(envelope.len()).unwrap_or(u32::MAX);
            envelopes.extend_from_slice(&length.to_be_bytes());
            envelopes.extend_from_slice(envelope);
        }
        Self {
            recipient: batch.recipient.as_bytes().to_vec(),
            envelopes,
            delivery_token: optional_bytes(
                batch.delivery_token.as_ref().map(DeliveryToken::as_bytes),
            ),
            member_token: optional_bytes(batch.member_token.as_ref().map(MemberToken::as_bytes)),
        }
    }
}

impl TryFrom<WireBatch> for Batch {
    type Error = Rejection;

    fn try_from(wire: WireBatch) -> Result<Self, Rejection> {
        Ok(Self {
            recipient: NoisePublic::from_bytes(field(&wire.recipient)?),
            envelopes: split_envelopes(&wire.envelopes).ok_or(Rejection::Malformed)?,
            delivery_token: optional(&wire.delivery_token, DeliveryToken::from_bytes)?,
            member_token: optional(&wire.member_token, MemberToken::from_bytes)?,
        })
    }
}

/// Returns `None` if there is no envelope, if there are too many, or if the last is truncated.
fn split_envelopes(bytes: &[u8]) -> Option<Vec<Vec<u8>>> {
    let (mut reader, mut envelopes) = (FieldReader::new(bytes), Vec::new());
    while envelopes.len() < BATCH_COPIES_MAX {
        let length = usize::try_from(reader.u32()?).ok()?;
        envelopes.push(reader.bytes(length)?.to_vec());
        if reader.is_empty() {
            return Some(envelopes);
        }
    }
    None
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireUpload {
    #[prost(bytes = "vec", tag = "1")]
    secret: Vec<u8>,
    #[prost(uint64, tag = "2")]
    sealed_bytes: u64,
    #[prost(bytes = "vec", tag = "3")]
    recipients: Vec<u8>,
    #[prost(bytes = "vec", tag = "4")]
    sender: Vec<u8>,
    #[prost(bytes = "vec", tag = "5")]
    proof: Vec<u8>,
}

impl WireUpload {
    fn new(
        secret: &UploadSecret,
        sealed_bytes: u64,
        recipients: &[TokenHash],
        sender: Option<&(NoisePublic, InboxProof)>,
    ) -> Self {
        Self {
            secret: secret.as_bytes().to_vec(),
            sealed_bytes,
            recipients: list_bytes(recipients, TokenHash::as_bytes),
            sender: optional_bytes(sender.map(|(key, _)| key.as_bytes())),
            proof: optional_bytes(sender.map(|(_, proof)| proof.as_bytes())),
        }
    }
}

/// The shared encoding of `PutChunk` (key, index), `GetChunk` (id, index) and `Chunk` (key, size).
#[derive(Clone, PartialEq, prost::Message)]
struct WireNumbered {
    #[prost(bytes = "vec", tag = "1")]
    field: Vec<u8>,
    #[prost(uint32, tag = "2")]
    number: u32,
}

impl WireNumbered {
    fn new(field: &Field, number: u32) -> Self {
        let field = field.to_vec();
        Self { field, number }
    }
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireRelease {
    #[prost(bytes = "vec", tag = "1")]
    id: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    token: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireResponse {
    #[prost(oneof = "WireOutcome", tags = "1, 2, 3, 4, 5, 6, 7")]
    outcome: Option<WireOutcome>,
}

#[derive(Clone, PartialEq, prost::Oneof)]
enum WireOutcome {
    #[prost(message, tag = "1")]
    Done(()),
    #[prost(message, tag = "2")]
    Info(WireInfo),
    #[prost(uint64, tag = "3")]
    Rejected(u64),
    #[prost(uint32, tag = "4")]
    Stored(u32),
    #[prost(message, tag = "5")]
    Chunk(WireNumbered),
    #[prost(message, tag = "6")]
    Pending(WirePending),
    #[prost(message, tag = "7")]
    BatchStored(WireBatchStored),
}

#[derive(Clone, PartialEq, prost::Message)]
struct WireBatchStored {
    #[prost(uint32, tag = "1")]
    count: u32,
    #[prost(uint64, optional, tag = "2")]
    rejection: Option<u64>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct WirePending {
    #[prost(bool, tag = "1")]
    is_uploading: bool,
}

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
    #[prost(uint64, tag = "6")]
    transfer_bytes_max: u64,
    #[prost(uint32, tag = "7")]
    transfer_lifetime_s: u32,
}
