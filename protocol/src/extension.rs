//! Extension sessions, which add access control and file storage to the TrueSeal relay protocol.
//!
//! The session starts with [`Prefix::Extension`](crate::version::Prefix::Extension) on the push
//! port and uses the handshake of a Push Session. Each Noise message holds one [`Request`] or one
//! [`Response`], and the relay answers in order. `docs/wire/extensions.md` has the bytes.

mod wire;

use thiserror::Error;

use crate::access::{AccessToken, DeliveryToken, InboxProof, MemberToken, TokenHash};
use crate::frame::Refusal;
use crate::key::NoisePublic;
use crate::transfer::{PayloadKey, ReleaseToken, TransferId, UploadSecret};

/// A request from a device to a relay in an extension session.
#[derive(Clone, PartialEq, Eq)]
pub enum Request {
    /// Asks for the relay's [`RelayInfo`].
    Info {
        /// A token to check. The request is rejected if the relay doesn't know it.
        token: Option<AccessToken>,
    },
    /// Registers a group's device keys with a private relay, retires the keys that are no longer
    /// listed, and replaces the group's member token.
    SetGroup {
        /// The access token whose device quota the keys count against.
        token: AccessToken,
        /// The key of the device that holds the token. It identifies the group.
        holder: NoisePublic,
        /// The hash of the token that the other members present in [`Request::AddKeys`].
        member_token: TokenHash,
        /// The keys of the other members.
        keys: Vec<NoisePublic>,
    },
    /// Registers more keys for a group.
    AddKeys {
        /// The member token, which identifies the group and authorises the request.
        token: MemberToken,
        /// The keys, which may be registered already.
        keys: Vec<NoisePublic>,
    },
    /// Replaces an inbox's delivery tokens, each of which reserves inbox space for one sender.
    SetDeliveryTokens {
        /// The public key that identifies the inbox.
        inbox: NoisePublic,
        /// The proof that the client holds the inbox's private key.
        proof: InboxProof,
        /// The hash of each sender's delivery token.
        tokens: Vec<TokenHash>,
    },
    /// Retries a push that the relay refused temporarily, this time with the sender's tokens.
    Push {
        /// The recipient's public key, which identifies its inbox.
        recipient: NoisePublic,
        /// The encoded envelope.
        envelope: Vec<u8>,
        /// The token for the inbox space that the recipient has reserved for this sender.
        delivery_token: Option<DeliveryToken>,
        /// The token with which a private relay registers an unknown recipient as a group's guest.
        member_token: Option<MemberToken>,
    },
    /// Creates a [transfer](crate::transfer), or continues its upload. The answer is
    /// [`Response::Stored`].
    Upload {
        /// The secret that identifies the transfer and proves that the client is its sender.
        secret: UploadSecret,
        /// The total size of the encrypted chunks.
        sealed_bytes: u64,
        /// The hashes of the recipients' release tokens.
        recipients: Vec<TokenHash>,
        /// The sender's registered key and its proof of possession, sent only to a private relay.
        sender: Option<(NoisePublic, InboxProof)>,
    },
    /// Uploads the next chunk, whose bytes follow this message. There is no direct response.
    /// Instead, the relay sends [`Response::Stored`] whenever more chunks have become durable.
    PutChunk {
        /// The chunk's zero-based index in the transfer.
        index: u32,
        /// The one-time transport key for the chunk bytes that follow this message.
        key: PayloadKey,
    },
    /// Downloads a chunk. If it hasn't been uploaded yet, the relay waits for it.
    GetChunk {
        /// The id of the transfer.
        id: TransferId,
        /// The chunk's zero-based index in the transfer.
        index: u32,
    },
    /// Reports that a recipient no longer needs a transfer. The relay deletes it once none does.
    Release {
        /// The id of the transfer.
        id: TransferId,
        /// The token that identifies and authenticates the recipient.
        token: ReleaseToken,
    },
    /// Deletes a transfer for all recipients.
    Delete {
        /// The secret that identifies the transfer and proves that the client is its sender.
        secret: UploadSecret,
    },
    /// Stores envelopes in order, up to the first that the relay refuses. The answer is
    /// [`Response::BatchStored`].
    PushBatch(Batch),
}

redacted_debug!(Request);

/// Envelopes for one recipient, none of which may overtake an earlier one.
#[derive(Clone, PartialEq, Eq)]
pub struct Batch {
    /// The recipient's public key, which identifies its inbox.
    pub recipient: NoisePublic,
    /// From one to [`BATCH_COPIES_MAX`](crate::limit::BATCH_COPIES_MAX) encoded envelopes.
    pub envelopes: Vec<Vec<u8>>,
    /// The token for the inbox space that the recipient has reserved for this sender.
    pub delivery_token: Option<DeliveryToken>,
    /// The token with which a private relay registers an unknown recipient as a group's guest.
    pub member_token: Option<MemberToken>,
}

redacted_debug!(Batch);

impl Batch {
    /// Creates an anonymous batch, which carries no token.
    #[must_use]
    pub const fn new(recipient: NoisePublic, envelopes: Vec<Vec<u8>>) -> Self {
        Self {
            recipient,
            envelopes,
            delivery_token: None,
            member_token: None,
        }
    }
}

/// A relay's answer to one [`Request`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response {
    /// The request succeeded and its changes are durable.
    Done,
    /// The answer to [`Request::Info`].
    Info(RelayInfo),
    /// The request failed.
    Rejected(Rejection),
    /// Reports the progress of this session's upload.
    Stored {
        /// The number of chunks that the relay has stored durably, counted from the first.
        chunks: u32,
    },
    /// The response to [`Request::GetChunk`]. The chunk's bytes follow this message.
    Chunk {
        /// The one-time transport key for the chunk bytes that follow this message.
        key: PayloadKey,
        /// The size of the chunk, excluding the tag that transport encryption appends.
        bytes: u32,
    },
    /// The requested chunk hasn't been uploaded yet. Another response will follow.
    Pending,
    /// The answer to [`Request::PushBatch`].
    BatchStored {
        /// The number of envelopes that the relay has stored durably, counted from the first.
        count: u32,
        /// Why the relay refused the next envelope, or `None` if it has stored them all.
        rejection: Option<Rejection>,
    },
}

/// A relay's features, limits and state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RelayInfo {
    /// The relay's feature flags, such as [`Self::REGISTRATION`]. Unknown bits are ignored.
    pub features: u64,
    /// The size of the largest envelope that the relay accepts.
    pub envelope_bytes_max: u32,
    /// Whether the relay provides inboxes only for registered keys.
    pub is_private: bool,
    /// Whether the relay has reached its total storage limit or is short of disk space.
    pub is_full: bool,
    /// How many inboxes have reached their limit.
    pub full_inboxes: u64,
    /// The encrypted size of the largest file transfer that the relay accepts.
    pub transfer_bytes_max: u64,
    /// How long the relay stores a file transfer, in seconds.
    pub transfer_lifetime_s: u32,
}

impl RelayInfo {
    /// The relay serves [`Request::SetGroup`] and [`Request::AddKeys`].
    pub const REGISTRATION: u64 = 1;
    /// The relay serves [`Request::SetDeliveryTokens`] and [`Request::Push`].
    pub const DELIVERY_TOKENS: u64 = 1 << 1;
    /// The relay stores transfers.
    pub const FILES: u64 = 1 << 2;
    /// The relay serves [`Request::PushBatch`].
    pub const BATCHES: u64 = 1 << 3;
}

/// Why a relay rejects a request. It is more specific than a [`Refusal`].
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub enum Rejection {
    /// The request can't be decoded, or its proof is wrong.
    #[error("the request is malformed")]
    Malformed = 1,
    /// The relay doesn't know this kind of request.
    #[error("the relay doesn't support the request")]
    Unsupported = 2,
    /// The envelope or transfer is above the relay's size limit.
    #[error("the envelope is too large")]
    TooLarge = 3,
    /// The relay is temporarily unavailable. Unknown codes also decode to this variant.
    #[error("the relay is unavailable")]
    Unavailable = 4,
    /// The inbox has reached its limit.
    #[error("the inbox is full")]
    InboxFull = 5,
    /// The inbox receives too many pushes.
    #[error("the inbox is rate limited")]
    RateLimited = 6,
    /// The relay has reached its total storage limit or is short of disk space.
    #[error("the relay is full")]
    RelayFull = 7,
    /// The relay is private and the key isn't registered.
    #[error("the key is not registered")]
    NotRegistered = 8,
    /// The token never existed, or was revoked or replaced.
    #[error("the token is unknown")]
    TokenUnknown = 9,
    /// The access token has reached its limit of registered devices.
    #[error("the token's device quota is used up")]
    DeviceQuota = 10,
    /// The inboxes registered with the access token have reached their storage quota.
    #[error("the token's storage quota is used up")]
    ByteQuota = 11,
    /// The relay's operator hasn't allowed files.
    #[error("the relay stores no files")]
    FilesDisabled = 12,
    /// The transfer hasn't been created yet, was abandoned or has expired.
    #[error("the transfer is unknown")]
    TransferUnknown = 13,
    /// The sender has deleted the transfer.
    #[error("the transfer was cancelled")]
    TransferCancelled = 14,
    /// Every recipient has released the transfer, so the relay has deleted it.
    #[error("the transfer was released")]
    TransferReleased = 15,
}

impl Rejection {
    /// All variants, in the order of their wire codes.
    pub const ALL: [Self; 15] = [
        Self::Malformed,
        Self::Unsupported,
        Self::TooLarge,
        Self::Unavailable,
        Self::InboxFull,
        Self::RateLimited,
        Self::RelayFull,
        Self::NotRegistered,
        Self::TokenUnknown,
        Self::DeviceQuota,
        Self::ByteQuota,
        Self::FilesDisabled,
        Self::TransferUnknown,
        Self::TransferCancelled,
        Self::TransferReleased,
    ];

    /// Returns the closest [`Refusal`], for use in a Push Session, which has fewer error codes.
    #[must_use]
    pub const fn refusal(self) -> Refusal {
        match self {
            Self::Malformed => Refusal::Malformed,
            Self::TooLarge => Refusal::TooLarge,
            Self::InboxFull => Refusal::InboxFull,
            Self::RateLimited => Refusal::RateLimited,
            Self::Unsupported
            | Self::Unavailable
            | Self::RelayFull
            | Self::NotRegistered
            | Self::TokenUnknown
            | Self::DeviceQuota
            | Self::ByteQuota
            | Self::FilesDisabled
            | Self::TransferUnknown
            | Self::TransferCancelled
            | Self::TransferReleased => Refusal::Unavailable,
        }
    }
}

impl From<Refusal> for Rejection {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::TooLarge => Self::TooLarge,
            Refusal::Malformed => Self::Malformed,
            Refusal::InboxFull => Self::InboxFull,
            Refusal::RateLimited => Self::RateLimited,
            Refusal::Unavailable | Refusal::InternalError => Self::Unavailable,
        }
    }
}

#[cfg(test)]
mod tests;
