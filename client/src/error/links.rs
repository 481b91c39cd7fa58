//! Errors of links, typed codes and wormholes.

use sealpost_engine::link::{LinkEnd, LinkTrouble, LinksError, RelayUrlError};
use sealpost_engine::transfer::by_code::Status;
use sealpost_engine::wormhole::hand_over::HandOverEnd;
use sealpost_engine::wormhole::{WormholeTrouble, WormholesError, WormholesTrouble};
use sealpost_engine::{OpenError, StorageFault};
use sealpost_protocol::link::code::CodeError as LinkCodeError;
use sealpost_protocol::wormhole::code::CodeError;
use sealpost_protocol::wormhole::uri::UriError;

use super::{Error, ErrorCode as E};

impl Error {
    /// Describes why the store of the links can't be opened.
    pub(crate) fn of_links(error: OpenError) -> Self {
        match error {
            OpenError::KeyStore(error) => error.into(),
            OpenError::KeysMissing => E::PhonesLost.of_kind("keyMissing"),
            OpenError::Storage(StorageFault::Damaged) => E::PhonesLost.of_kind("damaged"),
            OpenError::Storage(fault) => E::PhonesUnusable.of_kind(fault.code()),
            OpenError::StoreTooNew { .. } => E::PhonesUnusable
                .because("storeTooNew")
                .with_word("kind", "tooNew"),
        }
    }

    /// Describes why the store of the lasting wormholes can't be opened.
    pub(crate) fn of_wormholes(error: OpenError) -> Self {
        match error {
            OpenError::KeyStore(error) => error.into(),
            OpenError::Storage(fault) => wormholes_storage(fault),
            OpenError::KeysMissing => E::WormholeProblem.because("keyMissing"),
            OpenError::StoreTooNew { .. } => E::WormholeProblem.because("storeTooNew"),
        }
    }
}

impl From<LinksError> for Error {
    fn from(error: LinksError) -> Self {
        let problem = |reason| E::LinkProblem.because(reason);
        match error {
            LinksError::Storage(fault) => E::PhonesUnusable.of_kind(fault.code()),
            LinksError::Closed => E::Closed.into(),
            LinksError::UnknownLink => E::PhoneUnknown.because("unknownLink"),
            LinksError::Ended => E::PhoneUnknown.because("ended"),
            LinksError::StillPairing => E::PhonePairingOver.because("stillPairing"),
            LinksError::NotPairing => E::PhonePairingOver.because("notPairing"),
            LinksError::NoDigits => E::PhonePairingOver.because("noDigits"),
            LinksError::TooMany { max } => E::PhonesTooMany.with_number("max", max),
            LinksError::NameEmpty => E::NameEmpty.into(),
            LinksError::Code(error) => error.into(),
            LinksError::RelayUrl(error) => error.into(),
            LinksError::NotEnded => problem("notEnded"),
            LinksError::OutboxFull { max } => problem("outboxFull").with_number("max", max),
            LinksError::TooLarge { max } => E::MessageTooLarge.with_number("max", max),
        }
    }
}

impl From<LinkCodeError> for Error {
    fn from(error: LinkCodeError) -> Self {
        E::LinkProblem.because(match error {
            LinkCodeError::Empty => "code.empty",
            LinkCodeError::Address => "code.address",
            LinkCodeError::Page => "code.page",
            LinkCodeError::NoFragment => "code.noFragment",
            LinkCodeError::Version => "code.version",
            LinkCodeError::Id => "code.id",
            LinkCodeError::Key => "code.key",
            LinkCodeError::Expiry => "code.expiry",
            LinkCodeError::Repeated => "code.repeated",
        })
    }
}

impl From<RelayUrlError> for Error {
    fn from(error: RelayUrlError) -> Self {
        Self::new(E::CodeRelayInvalid).with_word("part", error.code())
    }
}

impl From<LinkEnd> for Error {
    fn from(end: LinkEnd) -> Self {
        match end {
            LinkEnd::Storage(fault) => E::PhonesUnusable.of_kind(fault.code()),
            _ => E::LinkProblem.because(end.code()),
        }
    }
}

impl From<LinkTrouble> for Error {
    fn from(trouble: LinkTrouble) -> Self {
        match trouble {
            LinkTrouble::NotReached(failure) => failure.into(),
            LinkTrouble::Storage(fault) => E::PhonesUnusable.of_kind(fault.code()),
            LinkTrouble::Refused => E::LinkProblem.because("refused"),
            _ => E::LinkProblem.because(trouble.code()),
        }
    }
}

impl From<CodeError> for Error {
    fn from(error: CodeError) -> Self {
        let invalid = E::CodeInvalid.in_part(error.code(), error.code());
        match error {
            CodeError::WordCount { found } => invalid.with_number("found", found),
            CodeError::Word { place, near } => invalid
                .with_number("place", place.saturating_add(1))
                .with_word("near", near.first().unwrap_or(&"none")),
            _ => invalid,
        }
    }
}

impl From<UriError> for Error {
    fn from(error: UriError) -> Self {
        match error {
            UriError::Code(error) => error.into(),
            _ => E::CodeInvalid.because("link"),
        }
    }
}

impl Error {
    /// Why an exchange by code failed. Returns `None` while it runs, and after its success.
    pub fn of_exchange(status: &Status) -> Option<Self> {
        let end = status.standing.end()?;
        match (status.failure(), status.standing.relay_failure()) {
            (Some(failure), _) => Some(failure.into()),
            (None, Some(failure)) => Some(failure.into()),
            (None, None) => (end != HandOverEnd::Done).then(|| end.into()),
        }
    }
}

impl From<HandOverEnd> for Error {
    fn from(end: HandOverEnd) -> Self {
        match end {
            HandOverEnd::Done | HandOverEnd::Cancelled => E::CodeCancelled.into(),
            HandOverEnd::TimedOut => E::CodeExpired.into(),
            HandOverEnd::Silent => E::CodeSilent.into(),
            HandOverEnd::WrongCode => E::CodeWrong.into(),
            HandOverEnd::Crowded => E::CodeCrowded.into(),
            HandOverEnd::RefusedThere => E::CodeRefusedThere.into(),
            HandOverEnd::NotAText => E::CodeNotAText.into(),
            HandOverEnd::TooLarge => E::CodeTextTooLarge.into(),
            HandOverEnd::UnusableHere => E::CodeUnusable.because("unusableHere"),
            HandOverEnd::Damaged => E::CodeUnusable.because("damaged"),
            HandOverEnd::Unwelcome => E::CodeRelayRefuses.of_kind("unwelcome"),
            HandOverEnd::RefusedByRelay => E::CodeRelayRefuses
                .because("refusedByRelay")
                .with_word("kind", "refused"),
        }
    }
}

fn wormholes_storage(fault: StorageFault) -> Error {
    E::WormholeProblem.because(fault.code()).within("storage")
}

impl From<WormholesError> for Error {
    fn from(error: WormholesError) -> Self {
        let problem = |reason| E::WormholeProblem.because(reason);
        match error {
            WormholesError::Closed => E::Closed.into(),
            WormholesError::Storage(fault) => wormholes_storage(fault),
            WormholesError::Unknown => problem("unknown"),
            WormholesError::NotMade => problem("notMade"),
            WormholesError::Ended => problem("ended"),
            WormholesError::Stopped => problem("stopped"),
            WormholesError::NotEnded => problem("notEnded"),
            WormholesError::TooLarge => problem("tooLarge"),
            WormholesError::Full { max } => problem("full").with_number("max", max),
            WormholesError::TooMany { max } => problem("tooMany").with_number("max", max),
            WormholesError::NameEmpty => problem("nameEmpty"),
        }
    }
}

impl From<WormholesTrouble> for Error {
    fn from(trouble: WormholesTrouble) -> Self {
        let at_relay = || E::WormholeProblem.because(trouble.code()).within("relay");
        match trouble {
            WormholesTrouble::NotReached(failure) => failure.into(),
            WormholesTrouble::Storage(fault) => wormholes_storage(fault),
            WormholesTrouble::Relay(WormholeTrouble::TooLarge { number }) => {
                at_relay().with_number("number", number)
            }
            WormholesTrouble::Relay(_) => at_relay(),
        }
    }
}
