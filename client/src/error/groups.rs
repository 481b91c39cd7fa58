//! Errors of groups, their invitations and their relays.

use std::io;

use sealpost_engine::group::{ConversationError, OpenError, RelayListError};
use sealpost_engine::{EngineError, StorageFault};
use sealpost_protocol::address::AddressError;
use sealpost_protocol::invitation::InvitationError;
use sealpost_protocol::limit;
use sealpost_protocol::token::{TEXT_CHARS, TokenError};
use sealpost_relay::key_file::KeyFileError;
use sealpost_relay::{StartError, StoreOpenError};

use super::{Error, ErrorCode as E, KeychainTrouble};

impl From<StorageFault> for Error {
    fn from(fault: StorageFault) -> Self {
        E::Storage.of_kind(fault.code())
    }
}

impl From<OpenError> for Error {
    fn from(error: OpenError) -> Self {
        match error {
            OpenError::KeyStore(error) => error.into(),
            OpenError::KeysMissing => {
                Self::from(KeychainTrouble::Damaged).with_reason("keysMissing")
            }
            OpenError::Storage(fault) => fault.into(),
            OpenError::StoreTooNew { found, known } => E::StoreTooNew
                .with_versions(found, known)
                .with_word("kind", "named"),
        }
    }
}

impl From<EngineError> for Error {
    fn from(error: EngineError) -> Self {
        match error {
            EngineError::InvalidRelayAddress => E::RelayAddressInvalid.into(),
            EngineError::Storage(fault) => fault.into(),
            EngineError::Closed => E::Closed.into(),
            EngineError::NotMember { status } => {
                Self::new(E::NotMember).with_word("status", status.code())
            }
            EngineError::AlreadyInGroup => E::AlreadyInGroup.into(),
            EngineError::InvalidPairingToken => E::InvitationIsOwn.into(),
            EngineError::PairingClosed => E::PairingClosed.into(),
            EngineError::RemovedBefore => E::RemovedBefore.into(),
            EngineError::KeysMismatch => E::KeysMismatch.into(),
            EngineError::GroupFull { max } => E::GroupFull.with_number("max", max),
            EngineError::GroupWornOut { max } => E::GroupWornOut.with_number("max", max),
            EngineError::NotListed => E::NotListed.into(),
            EngineError::ManifestAwaited => E::ManifestAwaited.into(),
            EngineError::VersionsExhausted => E::VersionsExhausted.into(),
            EngineError::PayloadTooLarge { max } => E::MessageTooLarge.with_number("max", max),
            EngineError::StoreTooNew => E::StoreTooNew.because("storeTooNew"),
            EngineError::GroupNameEmpty => {
                E::GroupNameInvalid.with_number("max", limit::NAME_BYTES_MAX)
            }
            EngineError::MemberNotFound => E::MemberUnknown.into(),
            EngineError::InvalidNamespace => E::Internal.because("invalidNamespace"),
            EngineError::MessageHandlerAlreadySet => {
                E::Internal.because("messageHandlerAlreadySet")
            }
        }
    }
}

impl From<ConversationError> for Error {
    fn from(error: ConversationError) -> Self {
        match error {
            ConversationError::Engine(error) => error.into(),
            ConversationError::MessageUnknown => E::MessageUnknown.into(),
            ConversationError::NotAuthor => E::MessageNotOwn.into(),
            ConversationError::NotText => E::MessageNotText.into(),
            ConversationError::NotEmoji => E::ReactionInvalid.into(),
            ConversationError::NameTaken => E::NameTaken.into(),
            ConversationError::LifetimeOutOfRange => E::TimerInvalid
                .with_number("min", limit::LIFETIME_S_MIN)
                .with_number("max", limit::LIFETIME_S_MAX),
            _ => E::Internal.into(),
        }
    }
}

impl From<RelayListError> for Error {
    fn from(error: RelayListError) -> Self {
        let refused = |reason| E::NotAvailable.because(reason);
        match error {
            RelayListError::Engine(error) => error.into(),
            RelayListError::Unknown => E::RelayNeeded.because("notListed"),
            RelayListError::LastRelay => E::RelayNeeded.because("last"),
            RelayListError::Hosted => refused("relayHosted"),
            RelayListError::Full { max } => refused("relaysFull").with_number("max", max),
            _ => E::Internal.into(),
        }
    }
}

impl From<KeyFileError> for Error {
    fn from(error: KeyFileError) -> Self {
        match error {
            KeyFileError::Write(_) | KeyFileError::Read(io::ErrorKind::NotADirectory) => {
                E::RelayDataNotWritable.into()
            }
            _ => E::RelayStoreUnusable.because("key").with_system(error),
        }
    }
}

impl From<StoreOpenError> for Error {
    fn from(error: StoreOpenError) -> Self {
        let reason = match error {
            StoreOpenError::NotWritable(_) => return E::RelayDataNotWritable.into(),
            StoreOpenError::InUse => "inUse",
            StoreOpenError::Newer { .. } => "newer",
            StoreOpenError::Outdated { .. } => "outdated",
            StoreOpenError::Foreign => "foreign",
            StoreOpenError::Damaged => "damaged",
            StoreOpenError::Thread(_) => "thread",
            StoreOpenError::Panicked => "panicked",
            StoreOpenError::Database(_) => "database",
        };
        E::RelayStoreUnusable.because(reason).with_system(error)
    }
}

impl From<StartError> for Error {
    fn from(error: StartError) -> Self {
        let at = |code, port| Self::new(code).with_word("listener", port);
        let listen = |code, port| at(code, port).with_reason("listen").with_system(&error);
        match error {
            StartError::PortInUse { port, number } => {
                at(E::RelayPortInUse, port).with_number("port", number)
            }
            StartError::PortForbidden { port, number } => {
                at(E::RelayPortForbidden, port).with_number("port", number)
            }
            StartError::Store(error) => error.into(),
            StartError::AddressUnavailable { port } => {
                listen(E::RelayAddressInvalid, port).with_word("part", "host")
            }
            StartError::Listen { port, .. } => listen(E::Internal, port),
            StartError::Config(_) | StartError::Certificate(_) | StartError::WebOpen => {
                Self::new(E::Internal).with_system(error)
            }
        }
    }
}

impl From<AddressError> for Error {
    fn from(error: AddressError) -> Self {
        let (reason, part) = match error {
            AddressError::Empty => ("empty", "empty"),
            AddressError::TooLong { .. } => ("tooLong", "length"),
            AddressError::Character => ("character", "wrapped"),
            AddressError::PercentEncoding => ("percentEncoding", "query"),
            AddressError::Scheme => ("scheme", "scheme"),
            AddressError::KeyMissing => ("keyMissing", "key"),
            AddressError::Key => ("key", "key"),
            AddressError::WeakKey => ("weakKey", "key"),
            AddressError::Host => ("host", "host"),
            AddressError::ReceivePort => ("receivePort", "port"),
            AddressError::PushPort => ("pushPort", "port"),
            AddressError::Path => ("path", "query"),
            AddressError::Query => ("query", "query"),
            AddressError::Fragment => ("fragment", "query"),
        };
        E::RelayAddressInvalid.in_part(part, reason)
    }
}

impl From<InvitationError> for Error {
    fn from(error: InvitationError) -> Self {
        use InvitationError::Token;
        let fault = |part, reason| E::InvitationInvalid.in_part(part, reason);
        match error {
            InvitationError::Empty => fault("empty", "empty"),
            InvitationError::TooLong { .. } => fault("length", "tooLong"),
            InvitationError::TokenMissing => fault("token", "tokenMissing"),
            InvitationError::Address(error) => Self {
                code: E::InvitationInvalid,
                ..Self::from(error).within("address")
            },
            Token(TokenError::Empty) => fault("token", "token.empty"),
            Token(TokenError::Prefix) => fault("token", "token.prefix"),
            Token(TokenError::Appended) => fault("query", "token.appended"),
            Token(TokenError::Character) => fault("token", "token.character"),
            Token(TokenError::Length { chars }) => fault("token", "token.length")
                .with_number("found", chars)
                .with_number("needed", TEXT_CHARS),
            Token(TokenError::Check) => fault("token", "token.check"),
            Token(TokenError::WeakKey) => fault("token", "token.weakKey"),
        }
    }
}
