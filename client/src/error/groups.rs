//! Errors of groups, their invitations and their relays.

use std::io;

use sealpost_engine::core::conversation::ConversationError;
use sealpost_engine::core::error::{EngineError, StorageFault};
use sealpost_engine::core::relay_list::RelayListError;
use sealpost_engine::core::status::ConnectFailure;
use sealpost_engine::group::OpenError;
use sealpost_engine::keys::KeyStoreError;
use sealpost_protocol::address::AddressError;
use sealpost_protocol::invitation::InvitationError;
use sealpost_protocol::limit;
use sealpost_protocol::token::{TEXT_CHARS, TokenError};
use sealpost_relay::key_file::KeyFileError;
use sealpost_relay::{StartError, StoreOpenError};

use super::{Error, ErrorCode};

pub(super) fn storage_error(code: ErrorCode, fault: StorageFault) -> Error {
    Error::new(code)
        .with_word("kind", fault.code())
        .caused_by(fault)
}

impl From<StorageFault> for Error {
    fn from(fault: StorageFault) -> Self {
        storage_error(ErrorCode::Storage, fault)
    }
}

impl From<OpenError> for Error {
    fn from(error: OpenError) -> Self {
        match error {
            OpenError::KeyStore(error) => error.into(),
            OpenError::KeysMissing => Self::from(KeyStoreError::Damaged).with_reason(error.code()),
            OpenError::Storage(fault) => fault.into(),
            OpenError::StoreTooNew { found, known } => Self::new(ErrorCode::StoreTooNew)
                .with_word("kind", "named")
                .with_versions(found, known),
        }
    }
}

impl From<EngineError> for Error {
    fn from(error: EngineError) -> Self {
        let with_max = |code, max: usize| Self::new(code).with_number("max", max);
        match error {
            EngineError::InvalidRelayAddress => ErrorCode::RelayAddressInvalid.into(),
            EngineError::Storage(fault) => fault.into(),
            EngineError::Closed => ErrorCode::Closed.into(),
            EngineError::NotMember { status } => {
                Self::new(ErrorCode::NotMember).with_word("status", status.code())
            }
            EngineError::AlreadyInGroup => ErrorCode::AlreadyInGroup.into(),
            EngineError::InvalidPairingToken => ErrorCode::InvitationIsOwn.into(),
            EngineError::PairingClosed => ErrorCode::PairingClosed.into(),
            EngineError::RemovedBefore => ErrorCode::RemovedBefore.into(),
            EngineError::KeysMismatch => ErrorCode::KeysMismatch.into(),
            EngineError::GroupFull { max } => with_max(ErrorCode::GroupFull, max),
            EngineError::GroupWornOut { max } => with_max(ErrorCode::GroupWornOut, max),
            EngineError::NotListed => ErrorCode::NotListed.into(),
            EngineError::ManifestAwaited => ErrorCode::ManifestAwaited.into(),
            EngineError::VersionsExhausted => ErrorCode::VersionsExhausted.into(),
            EngineError::PayloadTooLarge { max } => with_max(ErrorCode::MessageTooLarge, max),
            EngineError::StoreTooNew => Self::new(ErrorCode::StoreTooNew).caused_by(error),
            EngineError::GroupNameEmpty => {
                with_max(ErrorCode::GroupNameInvalid, limit::NAME_BYTES_MAX)
            }
            EngineError::MemberNotFound => ErrorCode::MemberUnknown.into(),
            EngineError::InvalidNamespace | EngineError::MessageHandlerAlreadySet => {
                Self::new(ErrorCode::Internal).caused_by(error)
            }
        }
    }
}

impl From<ConversationError> for Error {
    fn from(error: ConversationError) -> Self {
        match error {
            ConversationError::Engine(error) => error.into(),
            ConversationError::MessageUnknown => ErrorCode::MessageUnknown.into(),
            ConversationError::NotAuthor => ErrorCode::MessageNotOwn.into(),
            ConversationError::NotText => ErrorCode::MessageNotText.into(),
            ConversationError::NotEmoji => ErrorCode::ReactionInvalid.into(),
            ConversationError::NameTaken => ErrorCode::NameTaken.into(),
            ConversationError::LifetimeOutOfRange => Self::new(ErrorCode::TimerInvalid)
                .with_number("min", limit::LIFETIME_S_MIN)
                .with_number("max", limit::LIFETIME_S_MAX),
            _ => Self::new(ErrorCode::Internal).caused_by(error),
        }
    }
}

impl From<RelayListError> for Error {
    fn from(error: RelayListError) -> Self {
        let needed = |reason| Self::new(ErrorCode::RelayNeeded).with_reason(reason);
        let refused = |reason| Self::new(ErrorCode::NotAvailable).with_reason(reason);
        match error {
            RelayListError::Engine(error) => error.into(),
            RelayListError::Unknown => needed("notListed"),
            RelayListError::LastRelay => needed("last"),
            RelayListError::Hosted => refused("relayHosted"),
            RelayListError::Full { max } => refused("relaysFull").with_number("max", max),
            _ => Self::new(ErrorCode::Internal).caused_by(error),
        }
    }
}

impl From<ConnectFailure> for Error {
    fn from(failure: ConnectFailure) -> Self {
        Self::new(ErrorCode::RelayUnreachable).caused_by(failure)
    }
}

impl From<KeyFileError> for Error {
    fn from(error: KeyFileError) -> Self {
        match error {
            KeyFileError::Write(_) | KeyFileError::Read(io::ErrorKind::NotADirectory) => {
                ErrorCode::RelayDataNotWritable.into()
            }
            _ => Self::new(ErrorCode::RelayStoreUnusable)
                .with_word("system", error)
                .with_reason("key"),
        }
    }
}

impl From<StartError> for Error {
    fn from(error: StartError) -> Self {
        let at = |code, port| Self::new(code).with_word("listener", port);
        match error {
            StartError::PortInUse { port, number } => {
                at(ErrorCode::RelayPortInUse, port).with_number("port", number)
            }
            StartError::PortForbidden { port, number } => {
                at(ErrorCode::RelayPortForbidden, port).with_number("port", number)
            }
            StartError::Store(StoreOpenError::NotWritable(_)) => {
                ErrorCode::RelayDataNotWritable.into()
            }
            StartError::Store(error) => Self::new(ErrorCode::RelayStoreUnusable)
                .with_word("system", error)
                .caused_by(error),
            StartError::AddressUnavailable { port } => {
                let unavailable =
                    at(ErrorCode::RelayAddressInvalid, port).with_word("part", "host");
                unavailable.with_word("system", error).with_reason("listen")
            }
            StartError::Listen { port, .. } => at(ErrorCode::Internal, port)
                .with_word("system", error)
                .with_reason("listen"),
            StartError::Config(_) | StartError::Certificate(_) | StartError::WebOpen => {
                Self::new(ErrorCode::Internal).with_word("system", error)
            }
        }
    }
}

impl From<AddressError> for Error {
    fn from(error: AddressError) -> Self {
        let part = match error {
            AddressError::Empty => "empty",
            AddressError::Scheme => "scheme",
            AddressError::KeyMissing | AddressError::Key | AddressError::WeakKey => "key",
            AddressError::Host => "host",
            AddressError::ReceivePort | AddressError::PushPort => "port",
            AddressError::Character => "wrapped",
            AddressError::Path
            | AddressError::PercentEncoding
            | AddressError::Query
            | AddressError::Fragment => "query",
            AddressError::TooLong { .. } => "length",
        };
        Self::new(ErrorCode::RelayAddressInvalid)
            .with_word("part", part)
            .caused_by(error)
    }
}

impl From<InvitationError> for Error {
    fn from(error: InvitationError) -> Self {
        let code = ErrorCode::InvitationInvalid;
        let part = |part| Self::new(code).with_word("part", part);
        let found = match error {
            InvitationError::Empty => part("empty"),
            InvitationError::TooLong { .. } => part("length"),
            InvitationError::TokenMissing => part("token"),
            InvitationError::Address(error) => Self {
                code,
                ..error.into()
            },
            InvitationError::Token(error @ TokenError::Appended) => part("query").caused_by(error),
            InvitationError::Token(error @ TokenError::Length { chars }) => part("token")
                .with_number("found", chars)
                .with_number("needed", TEXT_CHARS)
                .caused_by(error),
            InvitationError::Token(error) => part("token").caused_by(error),
        };
        found.caused_by(error)
    }
}
