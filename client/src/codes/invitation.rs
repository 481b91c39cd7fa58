//! Sends and receives a group invitation through a short code.

use sealpost_engine::discovery::FoundRelay;
use sealpost_engine::group::RelayKind;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::net;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::wormhole::code::{self, CodeError};
use sealpost_protocol::wormhole::{CodeReadings, WormholeCode};
use zeroize::Zeroizing;

use super::{CodeRequest, Codes, OfWindow, Place, Which};
use crate::error::{Error, ErrorCode};
use crate::groups::relays::listed;
use crate::view::{CodeReading, StartCode, TakeCode, TakenInvitation};

/// How many words are offered to go on with.
const WORDS_OFFERED: usize = 4;

/// From how many letters on words are offered.
const LETTERS_MIN: usize = 2;

impl Codes {
    /// Makes a code for the open pairing window of a group.
    ///
    /// # Errors
    ///
    /// `group-unknown`, `pairing-closed`, `relay-needed`, `code-relay-invalid`,
    /// `code-door-closed`, and what keeps the relay's door from opening.
    pub(crate) async fn start_code(&self, args: StartCode) -> Result<(), Error> {
        let _lifecycle = self.context.lifecycle.lock().await;
        let engine = self.groups.engine(&args.group)?;
        let window = engine.pairing().window.ok_or(ErrorCode::PairingClosed)?;
        let relay = self
            .groups
            .invitation_relay(&args.group)
            .ok_or(ErrorCode::RelayNeeded)?;
        let link = Zeroizing::new(self.groups.invitation(&args.group)?);
        let is_here = self.relay.public_key() == Some(*relay.public_key());
        let announced = announced_web(&relay, &self.context.setup.discovery.found());
        // A member's web port that isn't announced may be closed to this network.
        let is_at_member =
            listed(&engine, *relay.public_key()).is_some_and(|of| of.kind == RelayKind::Hosted);
        let prefers_own = is_at_member && announced.is_none() && self.relay.public_key().is_some();
        let place = match &args.relay {
            Some(typed) => Place::remote(RelayUrl::read_typed(typed)?),
            None if is_here || prefers_own => self.code_place_here()?,
            None => announced
                .or_else(|| net::web_url(&relay).ok())
                .map(Place::remote)
                .ok_or(ErrorCode::RelayAddressInvalid)?,
        };
        let until_ms = window.closes_at_ms().min(self.expiry_ms());
        let request = CodeRequest::invitation(&link);
        let of = OfWindow {
            group: args.group,
            invitation: link,
        };
        self.hand_over(Which::Given, place, Some(of), until_ms, request);
        // It may have closed meanwhile, and said so before there was a code to end.
        if self.end_stale_invitation() {
            return Err(ErrorCode::PairingClosed.into());
        }
        Ok(())
    }

    /// Ends the code for an invitation that its group no longer shows. Returns whether it did.
    pub(crate) fn end_stale_invitation(&self) -> bool {
        self.drop_code_if(Which::Given, |given| {
            let window = given.window.as_ref();
            window
                .is_some_and(|of| self.groups.invitation(&of.group).as_ref() != Ok(&of.invitation))
        })
    }

    /// Exchanges a code for the invitation that it stands for. Answers once that is here, and
    /// the other device knows.
    ///
    /// # Errors
    ///
    /// `code-invalid`, `code-relay-invalid`, and each way in which it can come to nothing;
    /// `code-cancelled` also where it was given up with the invitation here.
    pub(crate) async fn take_code(&self, args: TakeCode) -> Result<TakenInvitation, Error> {
        let typed = WormholeCode::read_typed(&args.code)?;
        let url = RelayUrl::read_typed(&args.relay)?;
        let host = url.host().to_owned();
        let place = Place::remote(url);
        let request = CodeRequest::TakeInvitation(typed.code);
        let waited_for = self.hand_over(Which::Taken, place, None, self.expiry_ms(), request);
        let parcel = self.arrival(Which::Taken, &waited_for).await?;
        let parcel = parcel.ok_or(ErrorCode::CodeUnusable)?;
        self.confirm_taken(Which::Taken, &waited_for).await?;
        if !self.drop_code_if(Which::Taken, |taken| taken.is(&waited_for)) {
            return Err(ErrorCode::CodeCancelled.into());
        }
        let invitation = parcel.text().to_owned();
        let relay = Invitation::parse(&invitation)
            .ok()
            .and_then(|read| read.relay);
        Ok(TakenInvitation {
            invitation,
            is_same_relay: relay.is_some_and(|relay| relay.host().eq_ignore_ascii_case(&host)),
        })
    }

    /// Reads what was typed so far as a code. Nothing is connected.
    pub(crate) fn read_code(&self, text: &str, any: bool) -> CodeReading {
        if !code::is_typed(text) {
            return CodeReading::default();
        }
        let (place, words) = offered(text);
        let read = match any {
            true => CodeReadings::of(text).map(|read| (read.likely, read.literal.is_some())),
            false => WormholeCode::read_typed(text).map(|typed| (typed, false)),
        };
        let (code, corrected, failure) = match read {
            Ok((typed, is_ambiguous)) => {
                let is_corrected = is_ambiguous || !typed.corrected.is_empty();
                (Some(typed.code), is_corrected, None)
            }
            Err(error) => (None, false, Some(error)),
        };
        // A word that can't be one is more urgent than the one being typed.
        let (place, words) = match &failure {
            Some(CodeError::Word { place: wrong, near })
                if !near.is_empty() && (*wrong != place || words.is_empty()) =>
            {
                (*wrong, near.clone())
            }
            _ => (place, words),
        };
        CodeReading {
            is_code: true,
            code: code.map(|code| code.to_text().to_string()),
            corrected,
            failure: failure.map(Error::from),
            place,
            words: words.into_iter().map(str::to_owned).collect(),
        }
    }
}

/// Where a relay says on this network that its web door is.
fn announced_web(relay: &RelayAddress, found: &[FoundRelay]) -> Option<RelayUrl> {
    let same = |one: &&FoundRelay| one.relay.public_key() == relay.public_key();
    found.iter().find(same)?.web.clone()
}

/// The place of the word that is being typed, and what it may become; nothing behind a word
/// that is complete.
fn offered(text: &str) -> (usize, Vec<&'static str>) {
    let parts: Vec<&str> = code::parts(text).collect();
    let place = parts.len().saturating_sub(2);
    let begun = parts.last().copied().unwrap_or_default();
    let is_typing = parts.len() > 1 && text.ends_with(char::is_alphabetic);
    if !is_typing || begun.chars().count() < LETTERS_MIN {
        return (place, Vec::new());
    }
    let mut words = code::completions(begun, WORDS_OFFERED);
    if words == [begun.to_lowercase()] {
        words.clear();
    }
    (place, words)
}
