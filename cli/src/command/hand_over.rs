//! Handing a text or an invitation over by a short code. Needs no profile and stores nothing.
//!
//! What is received is printed or used first, and only then is the other side told.

use std::sync::Arc;

use sealpost_client::Error;
use sealpost_engine::clock::SystemClock;
use sealpost_engine::core::hand_over::{Contents, HandOverEnd, Parcel, Stage};
use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
use sealpost_engine::link::{LinkFailure, RelayUrl};
use sealpost_engine::probe_web_url;
use sealpost_engine::wormhole::{Courier, Standing};
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_protocol::wormhole::code::{CodeError, TypedCode};
use zeroize::Zeroizing;

use crate::arguments::{AtServer, Join, WormholeReceive, WormholeSend};
use crate::failure::Failure;
use crate::input::{self, Lines};
use crate::interrupt::interrupted;
use crate::invocation::Invocation;
use crate::output::Output;
use crate::report::Report;

/// A hand-over, and what has been printed of it.
pub(super) struct HandOver {
    courier: Courier,
    url: RelayUrl,
    output: Output,
    /// Whether this side shows the code.
    gives: bool,
    is_code_printed: bool,
    is_contact_printed: bool,
    trouble: Option<LinkFailure>,
}

/// `wormhole send`.
pub(super) async fn send(args: &WormholeSend, output: Output) -> Result<(), Failure> {
    let text = Parcel::Text(Zeroizing::new(input::exact(&args.text)?));
    if text.is_too_large() {
        return Err(Error::from(HandOverEnd::TooLarge).into());
    }
    let (url, life_ms) = server(&args.server)?;
    let mut hand_over = HandOver::new(
        Courier::give(text, url.clone(), life_ms, Arc::new(SystemClock)),
        url,
        output,
    );
    let outcome = hand_over.until_interrupted().await;
    hand_over.close().await;
    outcome.and_then(|_| output.print(Report::WormholeReceived))
}

/// `wormhole receive`.
pub(super) async fn receive(args: &WormholeReceive, output: Output) -> Result<(), Failure> {
    let code = understood(WormholeCode::read_any(&args.code), output)?;
    let (url, life_ms) = server(&args.server)?;
    let courier = Courier::take(
        Contents::Text,
        code,
        url.clone(),
        life_ms,
        Arc::new(SystemClock),
    );
    HandOver::new(courier, url, output)
        .take(|text| {
            output.print(Report::WormholeText {
                text: text.to_owned(),
            })
        })
        .await
}

/// Exchanges a code that was given to `join` for its invitation.
pub(super) async fn take_invitation(
    cli: &Invocation,
    typed: &str,
    args: &Join,
    lines: &mut Option<Lines>,
) -> Result<Zeroizing<String>, Failure> {
    let code = understood(WormholeCode::read_typed(typed), cli.output)?;
    let url = args.web.as_deref().map(read_url).transpose()?;
    // A code is valid once, so it isn't tried before the profile is known to open.
    cli.api().await?;
    let url = match url {
        Some(url) => url,
        None => super::code_relay::choose((!args.yes).then_some(lines), cli.output).await?,
    };
    let courier = Courier::take(
        Contents::Invitation,
        code,
        url.clone(),
        Some(CODE_LIFE_MS),
        Arc::new(SystemClock),
    );
    HandOver::new(courier, url, cli.output)
        .take(|link| Ok(Zeroizing::new(link.to_owned())))
        .await
}

/// The code that was typed; prints it if it had to be corrected.
pub(super) fn understood(
    read: Result<TypedCode, CodeError>,
    output: Output,
) -> Result<WormholeCode, Failure> {
    let typed = read.map_err(Error::from)?;
    if !typed.corrected.is_empty() {
        output.print(Report::CodeCorrected {
            code: typed.code.to_text().to_string(),
        })?;
    }
    Ok(typed.code)
}

pub(super) fn read_url(typed: &str) -> Result<RelayUrl, Failure> {
    Ok(RelayUrl::read_typed(typed).map_err(Error::from)?)
}

fn server(args: &AtServer) -> Result<(RelayUrl, Option<u64>), Failure> {
    let life_ms = args
        .wait
        .map_or(CODE_LIFE_MS, |seconds| u64::from(seconds) * 1_000);
    Ok((read_url(&args.relay)?, Some(life_ms)))
}

impl HandOver {
    /// Asks for a code for an invitation, at its relay's web port unless another URL is given.
    pub(super) async fn invitation(
        link: &str,
        web: Option<&str>,
        output: Output,
    ) -> Result<Self, Failure> {
        let url = match (web, Invitation::parse(link).map_err(Error::from)?.relay) {
            (None, Some(relay)) => probe_web_url(&relay).await.map_err(Error::from)?,
            _ => read_url(web.unwrap_or_default())?,
        };
        let parcel = Parcel::Invitation(Zeroizing::new(link.to_owned()));
        Ok(Self::new(
            Courier::give(
                parcel,
                url.clone(),
                Some(CODE_LIFE_MS),
                Arc::new(SystemClock),
            ),
            url,
            output,
        ))
    }

    /// Follows an invitation's code to its end, which leaves the invitation valid. Never returns
    /// without a code, or after that. Cancel safe.
    pub(super) async fn offer(code: &mut Option<Self>) -> Result<(), Failure> {
        let Some(this) = code else {
            return std::future::pending().await;
        };
        match this.follow().await {
            Ok(_) => this.output.print(Report::CodeUsed)?,
            Err(failure) if this.courier.standing().end().is_some() => {
                this.output.warn(&failure, "link-still-valid")
            }
            Err(failure) => return Err(failure),
        }
        if let Some(this) = code.take() {
            tokio::spawn(this.close());
        }
        Ok(())
    }

    /// Leaves the mailbox.
    pub(super) async fn close(self) {
        self.courier.close().await;
    }

    fn new(courier: Courier, url: RelayUrl, output: Output) -> Self {
        Self {
            courier,
            url,
            output,
            gives: true,
            is_code_printed: false,
            is_contact_printed: false,
            trouble: None,
        }
    }

    /// Waits for the other side's text, uses it, and only then confirms it.
    async fn take<T>(
        mut self,
        used: impl FnOnce(&str) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        self.gives = false;
        let arrived = self.until_interrupted().await;
        let mut outcome = arrived.and_then(|parcel| used(parcel.as_ref().map_or("", Parcel::text)));
        if outcome.is_ok() {
            self.courier.keep();
            outcome = self.follow().await.and(outcome);
        }
        self.close().await;
        outcome
    }

    async fn until_interrupted(&mut self) -> Result<Option<Parcel>, Failure> {
        tokio::select! {
            outcome = self.follow() => outcome,
            () = interrupted() => Err(Error::from(HandOverEnd::Cancelled).into()),
        }
    }

    /// Prints each change until something has arrived or was handed over. Cancel safe.
    async fn follow(&mut self) -> Result<Option<Parcel>, Failure> {
        loop {
            let standing = self
                .courier
                .changed()
                .await
                .ok_or_else(|| Error::from(HandOverEnd::Cancelled))?;
            self.print(&standing)?;
            if let Some(failure) = standing.relay_failure() {
                return Err(Error::from(failure).at_web_port(&self.url).into());
            }
            match (standing.stage, standing.arrived) {
                (Stage::Arrived, Some(parcel)) => return Ok(Some(parcel)),
                (Stage::Over(HandOverEnd::Done), _) => return Ok(None),
                (Stage::Over(end), _) => {
                    return Err(Failure::from(Error::from(end)).with("gives", self.gives));
                }
                _ => {}
            }
        }
    }

    fn print(&mut self, standing: &Standing) -> Result<(), Failure> {
        if let Some(code) = &standing.code
            && self.gives
            && !std::mem::replace(&mut self.is_code_printed, true)
        {
            self.output.print(Report::WormholeCode {
                code: code.to_text().to_string(),
            })?;
        }
        if standing.stage == Stage::Passing
            && !std::mem::replace(&mut self.is_contact_printed, true)
        {
            self.output.print(Report::WormholeConfirmed)?;
        }
        if std::mem::replace(&mut self.trouble, standing.trouble) != standing.trouble
            && let Some(trouble) = standing.trouble
            && standing.end().is_none()
        {
            let error = Error::from(trouble).at_web_port(&self.url);
            self.output.warn(&error.into(), "plain");
        }
        Ok(())
    }
}
