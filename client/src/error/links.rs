//! Errors of links, typed codes and wormholes.

use std::fmt;

use sealpost_engine::core::error::StorageFault;
use sealpost_engine::core::hand_over::HandOverEnd;
use sealpost_engine::core::wormhole::WormholeTrouble;
use sealpost_engine::link::{
    LinkEnd, LinkFailure, LinkTrouble, LinksError, LinksOpenError, RelayUrlError,
};
use sealpost_engine::wormhole::{WormholesError, WormholesOpenError, WormholesTrouble};
use sealpost_protocol::link::code::CodeError as LinkCodeError;
use sealpost_protocol::wormhole::code::CodeError;

use super::groups::storage_error;
use super::{Error, ErrorCode};

fn link_problem(cause: impl fmt::Debug) -> Error {
    Error::new(ErrorCode::LinkProblem).caused_by(cause)
}

fn wormhole_problem(cause: impl fmt::Debug) -> Error {
    Error::new(ErrorCode::WormholeProblem).caused_by(cause)
}

impl From<LinksOpenError> for Error {
    fn from(error: LinksOpenError) -> Self {
        let named = |code, kind| Self::new(code).with_word("kind", kind).caused_by(error);
        match error {
            LinksOpenError::KeyStore(error) => error.into(),
            LinksOpenError::KeyMissing => named(ErrorCode::PhonesLost, "keyMissing"),
            LinksOpenError::Storage(fault @ StorageFault::Damaged) => {
                storage_error(ErrorCode::PhonesLost, fault)
            }
            LinksOpenError::Storage(fault) => storage_error(ErrorCode::PhonesUnusable, fault),
            LinksOpenError::StoreTooNew { .. } => named(ErrorCode::PhonesUnusable, "tooNew"),
        }
    }
}

impl From<LinksError> for Error {
    fn from(error: LinksError) -> Self {
        match error {
            LinksError::Storage(fault) => storage_error(ErrorCode::PhonesUnusable, fault),
            LinksError::Closed => ErrorCode::Closed.into(),
            LinksError::UnknownLink | LinksError::Ended => {
                Self::new(ErrorCode::PhoneUnknown).caused_by(error)
            }
            LinksError::StillPairing | LinksError::NotPairing | LinksError::NoDigits => {
                Self::new(ErrorCode::PhonePairingOver).caused_by(error)
            }
            LinksError::TooMany { max } => {
                Self::new(ErrorCode::PhonesTooMany).with_number("max", max)
            }
            LinksError::NameEmpty => ErrorCode::NameEmpty.into(),
            LinksError::Code(error) => error.into(),
            LinksError::RelayUrl(error) => error.into(),
            LinksError::NotEnded => link_problem(error),
            LinksError::OutboxFull { max } => link_problem(error).with_number("max", max),
            LinksError::TooLarge { max } => {
                Self::new(ErrorCode::MessageTooLarge).with_number("max", max)
            }
        }
    }
}

impl From<LinkCodeError> for Error {
    fn from(error: LinkCodeError) -> Self {
        link_problem(error).caused_by(format_args!("code"))
    }
}

impl From<RelayUrlError> for Error {
    fn from(error: RelayUrlError) -> Self {
        Self::new(ErrorCode::CodeRelayInvalid).with_word("part", error.code())
    }
}

impl From<LinkFailure> for Error {
    fn from(failure: LinkFailure) -> Self {
        Self::new(ErrorCode::CodeRelayUnreached)
            .with_word("kind", failure.code())
            .caused_by(failure)
    }
}

impl From<LinkEnd> for Error {
    fn from(end: LinkEnd) -> Self {
        match end {
            LinkEnd::ByPeer | LinkEnd::ClaimsClosed => link_problem(end),
            LinkEnd::Pairing(failure) => link_problem(failure),
            LinkEnd::Storage(fault) => storage_error(ErrorCode::PhonesUnusable, fault),
        }
    }
}

impl From<LinkTrouble> for Error {
    fn from(trouble: LinkTrouble) -> Self {
        match trouble {
            LinkTrouble::NotReached(failure) => failure.into(),
            LinkTrouble::Storage(fault) => storage_error(ErrorCode::PhonesUnusable, fault),
            _ => link_problem(trouble),
        }
    }
}

impl From<CodeError> for Error {
    fn from(error: CodeError) -> Self {
        let found = Self::new(ErrorCode::CodeInvalid)
            .with_word("part", error.code())
            .caused_by(&error);
        match error {
            CodeError::WordCount { found: count } => found.with_number("found", count),
            CodeError::Word { place, near } => found
                .with_number("place", place.saturating_add(1))
                .with_word("near", near.first().unwrap_or(&"none")),
            _ => found,
        }
    }
}

impl From<HandOverEnd> for Error {
    fn from(end: HandOverEnd) -> Self {
        let refused = |kind| {
            Self::new(ErrorCode::CodeRelayRefuses)
                .with_word("kind", kind)
                .caused_by(end)
        };
        match end {
            HandOverEnd::Done | HandOverEnd::Cancelled => ErrorCode::CodeCancelled.into(),
            HandOverEnd::TimedOut => ErrorCode::CodeExpired.into(),
            HandOverEnd::Silent => ErrorCode::CodeSilent.into(),
            HandOverEnd::WrongCode => ErrorCode::CodeWrong.into(),
            HandOverEnd::Crowded => ErrorCode::CodeCrowded.into(),
            HandOverEnd::RefusedThere => ErrorCode::CodeRefusedThere.into(),
            HandOverEnd::NotAText => ErrorCode::CodeNotAText.into(),
            HandOverEnd::TooLarge => ErrorCode::CodeTextTooLarge.into(),
            HandOverEnd::UnusableHere | HandOverEnd::Damaged => {
                Self::new(ErrorCode::CodeUnusable).caused_by(end)
            }
            HandOverEnd::Unwelcome => refused("unwelcome"),
            HandOverEnd::RefusedByRelay => refused("refused"),
        }
    }
}

impl From<WormholesOpenError> for Error {
    fn from(error: WormholesOpenError) -> Self {
        match error {
            WormholesOpenError::KeyStore(error) => error.into(),
            WormholesOpenError::Storage(fault) => wormhole_problem(fault).caused_by(error),
            WormholesOpenError::KeyMissing | WormholesOpenError::StoreTooNew { .. } => {
                wormhole_problem(error)
            }
        }
    }
}

impl From<WormholesError> for Error {
    fn from(error: WormholesError) -> Self {
        match error {
            WormholesError::Closed => ErrorCode::Closed.into(),
            WormholesError::Storage(fault) => wormhole_problem(fault).caused_by(error),
            WormholesError::Full { max } | WormholesError::TooMany { max } => {
                wormhole_problem(error).with_number("max", max)
            }
            _ => wormhole_problem(error),
        }
    }
}

impl From<WormholesTrouble> for Error {
    fn from(trouble: WormholesTrouble) -> Self {
        match trouble {
            WormholesTrouble::NotReached(failure) => failure.into(),
            WormholesTrouble::Storage(fault) => wormhole_problem(fault).caused_by(trouble),
            WormholesTrouble::Relay(cause @ WormholeTrouble::TooLarge { number }) => {
                wormhole_problem(cause)
                    .caused_by(trouble)
                    .with_number("number", number)
            }
            WormholesTrouble::Relay(cause) => wormhole_problem(cause).caused_by(trouble),
        }
    }
}
