//! A typed code on its way to an invitation: handed over by `pair --code`, taken by `join`.
//!
//! The invitation travels inside a wormhole; what follows is the usual request with its four
//! words. One wrong guess spends the code, and both sides say so.

use std::time::Duration;

use sealpost_engine::core::hand_over::{Contents, Parcel};
use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
use sealpost_engine::link::RelayUrl;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_protocol::wormhole::code;
use zeroize::Zeroizing;

use super::code_relay;
use super::hand_over::HandOver;
use crate::explanation::{relay_url_error, wormhole_code_error};
use crate::failure::Failure;
use crate::output::Output;
use crate::question::Lines;
use crate::report::{Report, WormholeReport};

/// How long a code is good for.
pub(super) const CODE_LIFE: Duration = Duration::from_millis(CODE_LIFE_MS);

/// A code that stands for the open invitation.
pub(super) struct CodeOut {
    hand_over: Option<HandOver>,
    output: Output,
}

impl CodeOut {
    /// Asks for a code, at the relay's own web door unless another one is named.
    pub(super) fn begin(
        relay: &RelayAddress,
        web: Option<&str>,
        link: &str,
        output: Output,
    ) -> Result<Self, Failure> {
        let url = match web {
            Some(web) => RelayUrl::read_typed(web),
            None => RelayUrl::of_relay(relay),
        };
        let url = url.map_err(relay_url_error)?;
        let invitation = Parcel::Invitation(Zeroizing::new(link.to_owned()));
        let hand_over = HandOver::give(invitation, url, Some(CODE_LIFE), output);
        Ok(Self {
            hand_over: Some(hand_over),
            output,
        })
    }

    /// Goes on with the hand-over, for as long as there is something to do. A code that comes to
    /// nothing is noted: the invitation is as good as before, by its link.
    pub(super) async fn go_on(&mut self) -> Result<(), Failure> {
        let Some(hand_over) = &mut self.hand_over else {
            return std::future::pending().await;
        };
        match hand_over.go_on().await {
            Ok(_) => hand_over.say(WormholeReport::CodeUsed)?,
            Err(failure) if hand_over.is_over() => self.output.note(
                failure.code,
                &format!(
                    "{} {} The invitation is still good by its link.",
                    failure.what, failure.why
                ),
            ),
            Err(failure) => return Err(failure),
        }
        self.leave().await;
        Ok(())
    }

    /// Leaves the mailbox, if that isn't done yet.
    pub(super) async fn leave(&mut self) {
        if let Some(hand_over) = self.hand_over.take() {
            hand_over.leave().await;
        }
    }
}

/// A code that was typed, and where it is good, if that is known. It wasn't tried yet.
pub(super) struct TypedCode {
    code: WormholeCode,
    url: Option<RelayUrl>,
}

impl TypedCode {
    /// Reads it. Nothing is connected.
    pub(super) fn read(typed: &str, web: Option<&str>, output: Output) -> Result<Self, Failure> {
        let code = understood(WormholeCode::read_typed(typed), output)?;
        let url = web.map(RelayUrl::read_typed).transpose();
        let url = url.map_err(relay_url_error)?;
        Ok(Self { code, url })
    }

    /// Exchanges it for the invitation that it stands for; asks at which relay, where nobody has
    /// said it.
    pub(super) async fn take(
        self,
        lines: Option<&mut Lines>,
        output: Output,
    ) -> Result<Zeroizing<String>, Failure> {
        let Self { code, url } = self;
        let url = match url {
            Some(url) => url,
            None => code_relay::choose(lines, output).await?,
        };
        let life = Some(CODE_LIFE);
        let mut hand_over = HandOver::take(Contents::Invitation, code, url, life, output);
        match hand_over.go_on_until_interrupted().await {
            Ok(arrived) => {
                hand_over.keep().await?;
                let text = arrived.map(|parcel| parcel.text().to_owned());
                Ok(Zeroizing::new(text.unwrap_or_default()))
            }
            Err(failure) => {
                hand_over.leave().await;
                Err(failure)
            }
        }
    }
}

/// The code that was read; says so when it had to be put right.
pub(super) fn understood(
    read: Result<code::TypedCode, code::CodeError>,
    output: Output,
) -> Result<WormholeCode, Failure> {
    let typed = read.map_err(|error| wormhole_code_error(&error))?;
    if !typed.corrected.is_empty() {
        let code = typed.code.to_text().to_string();
        output.say(&Report::Wormhole(WormholeReport::CodeCorrected { code }))?;
    }
    Ok(typed.code)
}

/// Whether a text is a typed code, and not an invitation or its token.
pub(super) fn is_typed_code(text: &str) -> bool {
    code::is_typed(text)
}
