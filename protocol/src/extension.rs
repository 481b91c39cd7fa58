//! The messages of an extension session: what a Sealpost relay offers beyond TrueSeal's frames.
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

/// What a device asks of a relay.
#[derive(Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum Request {
    /// Asks for the relay's [`RelayInfo`].
    Info {
        /// A token to check. The request is rejected if the relay doesn't know it.
        token: Option<AccessToken>,
    },
    /// Registers a group's keys, retires those that are no longer listed, and replaces the
    /// group's member token.
    SetGroup {
        /// The token that the keys count against.
        token: AccessToken,
        /// The key of the device that holds the token. It identifies the group.
        holder: NoisePublic,
        /// The token with which the other members add keys.
        member_token: TokenHash,
        /// The keys of the other members.
        keys: Vec<NoisePublic>,
    },
    /// Registers more keys for a group.
    AddKeys {
        /// Identifies the group.
        token: MemberToken,
        /// The keys, which may be registered already.
        keys: Vec<NoisePublic>,
    },
    /// Replaces the delivery tokens of an inbox.
    SetDeliveryTokens {
        /// The inbox.
        inbox: NoisePublic,
        /// Shows that the request comes from the inbox's owner.
        proof: InboxProof,
        /// One for each sender.
        tokens: Vec<TokenHash>,
    },
    /// Repeats a push that was refused with a temporary code.
    Push {
        /// The inbox.
        recipient: NoisePublic,
        /// The envelope.
        envelope: Vec<u8>,
        /// Selects the sender's reserved space.
        delivery_token: Option<DeliveryToken>,
        /// Registers an unknown recipient as a guest of the sender's group.
        member_token: Option<MemberToken>,
    },
    /// Creates a [transfer](crate::transfer), or continues its upload. The answer is
    /// [`Response::Stored`].
    Upload {
        /// Names the transfer, and shows that it is the client's.
        secret: UploadSecret,
        /// The size of all its chunks.
        sealed_bytes: u64,
        /// The hashes of the recipients' release tokens.
        recipients: Vec<TokenHash>,
        /// A registered key and its proof. Only a private relay gets them.
        sender: Option<(NoisePublic, InboxProof)>,
    },
    /// The next chunk of this session's upload, whose payload follows. It has no answer of its
    /// own: the relay sends [`Response::Stored`] whenever more chunks are durable.
    PutChunk {
        /// The chunk's place.
        index: u32,
        /// Decrypts the payload.
        key: PayloadKey,
    },
    /// Asks for a chunk, and waits for it if it is still to come.
    GetChunk {
        /// The transfer.
        id: TransferId,
        /// The chunk's place.
        index: u32,
    },
    /// Says that one recipient no longer needs a transfer.
    Release {
        /// The transfer.
        id: TransferId,
        /// Identifies the recipient.
        token: ReleaseToken,
    },
    /// Deletes a transfer for all recipients.
    Delete {
        /// Names the transfer, and shows that it is the client's.
        secret: UploadSecret,
    },
}

redacted_debug!(Request);

/// A relay's answer to one [`Request`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Response {
    /// The request's effect is on disk.
    Done,
    /// The answer to [`Request::Info`].
    Info(RelayInfo),
    /// The request failed.
    Rejected(Rejection),
    /// How far this session's upload is.
    Stored {
        /// The number of leading chunks that are on disk.
        chunks: u32,
    },
    /// The answer to [`Request::GetChunk`], whose payload follows.
    Chunk {
        /// Decrypts the payload.
        key: PayloadKey,
        /// The size of the chunk. The payload is longer by its tag.
        bytes: u32,
    },
    /// The requested chunk hasn't been uploaded yet. The answer is still to come.
    Pending,
}

/// A relay's features, limits and state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RelayInfo {
    /// A set of bits, such as [`Self::REGISTRATION`]. Unknown bits are ignored.
    pub features: u64,
    /// The largest envelope that it stores.
    pub envelope_bytes_max: u32,
    /// Whether it keeps inboxes only for registered keys.
    pub is_private: bool,
    /// Whether it has reached a limit on its whole store or its disk.
    pub is_full: bool,
    /// How many inboxes have reached their limit.
    pub full_inboxes: u64,
    /// The largest transfer that it stores, in sealed bytes.
    pub transfer_bytes_max: u64,
    /// How long it keeps a transfer.
    pub transfer_lifetime_s: u32,
}

impl RelayInfo {
    /// The relay serves [`Request::SetGroup`] and [`Request::AddKeys`].
    pub const REGISTRATION: u64 = 1;
    /// The relay serves [`Request::SetDeliveryTokens`] and [`Request::Push`].
    pub const DELIVERY_TOKENS: u64 = 1 << 1;
    /// The relay stores transfers.
    pub const FILES: u64 = 1 << 2;
}

/// Why a relay rejects a request. It is more specific than a [`Refusal`].
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
#[non_exhaustive]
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
    /// The relay can't serve the request now. An unknown number is read as this.
    #[error("the relay is unavailable")]
    Unavailable = 4,
    /// The inbox has reached its limit.
    #[error("the inbox is full")]
    InboxFull = 5,
    /// The inbox receives too many pushes.
    #[error("the inbox is rate limited")]
    RateLimited = 6,
    /// The relay has reached a limit on its whole store or its disk.
    #[error("the relay is full")]
    RelayFull = 7,
    /// The relay is private and the key isn't registered.
    #[error("the key is not registered")]
    NotRegistered = 8,
    /// The token never existed, or was revoked or replaced.
    #[error("the token is unknown")]
    TokenUnknown = 9,
    /// The access token has as many devices as it may.
    #[error("the token's device quota is used up")]
    DeviceQuota = 10,
    /// The inboxes of the access token hold as many bytes as they may.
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
    /// Every rejection.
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

    /// The nearest code of a Push Session.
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
