//! Handing a text, files or an invitation over by a short code. Needs no profile.
//!
//! What is received is printed, saved or used first, and only then is the other side told.

mod files;
mod server;

use std::sync::Arc;

use sealpost_client::view::CodeFiles;
use sealpost_client::{Error, read_code_link};
use sealpost_engine::clock::SystemClock;
use sealpost_engine::core::hand_over::{Contents, HandOverEnd, Parcel, Stage};
use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
use sealpost_engine::link::{LinkFailure, RelayUrl};
use sealpost_engine::probe_web_url;
use sealpost_engine::transfer::by_code::{Exchange, Server, Status};
use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::wormhole::WormholeCode;
use sealpost_protocol::wormhole::code::{CodeError, TypedCode};
use zeroize::Zeroizing;

use crate::arguments::{AtServer, Join, WormholeReceive, WormholeSend};
use crate::failure::{Exit, Failure};
use crate::input::{self, Lines};
use crate::interrupt::{interrupted, terminal_closed};
use crate::invocation::Invocation;
use crate::output::{Output, print_status};
use crate::progress::Progress;
use crate::report::Report;

/// A hand-over, and what has been printed of it.
pub(super) struct HandOver {
    exchange: Exchange,
    server: Server,
    output: Output,
    role: Role,
    is_code_printed: bool,
    is_contact_printed: bool,
    printed_files: Option<CodeFiles>,
    progress: Progress,
    trouble: Option<LinkFailure>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Inviter,
    Joiner,
    Sender,
    Recipient,
}

/// `wormhole send`.
pub(super) async fn send(args: &WormholeSend, output: Output) -> Result<(), Failure> {
    let server = server::named(&args.server)?;
    let (life_ms, clock) = (Some(life_ms(&args.server)), Arc::new(SystemClock));
    let exchange = match &args.text {
        Some(text) => Exchange::give(read_text(text)?, server.mailbox().clone(), life_ms, clock),
        None => Exchange::send(files::scan(args)?, server.clone(), life_ms, clock),
    };
    let hand_over = HandOver::new(exchange, server, Role::Sender, output);
    hand_over.run(HandOver::finish).await?;
    output.print(Report::WormholeReceived)
}

/// `wormhole receive`.
pub(super) async fn receive(args: &WormholeReceive, output: Output) -> Result<(), Failure> {
    let link = read_code_link(&args.code)?;
    let code = match &link {
        Some(link) => WormholeCode::parse(&link.code).map_err(Error::from)?,
        None => understood(WormholeCode::read_any(&args.code), output)?,
    };
    let destination = files::are_wanted(args, output).then(|| files::destination(args));
    let (destination, mut lines) = (destination.transpose()?, None);
    let server = match &link {
        Some(link) => server::of_link(link, &args.server, &mut lines, output).await?,
        None => server::named(&args.server)?,
    };
    let (life_ms, clock) = (Some(life_ms(&args.server)), Arc::new(SystemClock));
    let exchange = match destination {
        Some(_) => Exchange::receive(code, server.clone(), life_ms, clock),
        None => Exchange::take(
            Contents::Text,
            code,
            server.mailbox().clone(),
            life_ms,
            clock,
        ),
    };
    let work = async |this: &mut HandOver| {
        if let Some(parcel) = this.arrival().await? {
            let text = parcel.text().to_owned();
            output.print(Report::WormholeText { text })?;
            this.exchange.keep();
        } else if let Some(destination) = destination {
            if !args.accept {
                this.ask(&mut lines).await?;
            }
            this.exchange.accept(destination);
        }
        this.finish().await
    };
    let hand_over = HandOver::new(exchange, server, Role::Recipient, output);
    hand_over.run(work).await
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
    let exchange = Exchange::take(
        Contents::Invitation,
        code,
        url.clone(),
        Some(CODE_LIFE_MS),
        Arc::new(SystemClock),
    );
    let work = async |this: &mut HandOver| {
        let parcel = this.arrival().await?;
        let link = Zeroizing::new(parcel.as_ref().map_or("", Parcel::text).to_owned());
        this.exchange.keep();
        this.finish().await.map(|()| link)
    };
    let hand_over = HandOver::new(exchange, url.into(), Role::Joiner, cli.output);
    hand_over.run(work).await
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

fn read_text(argument: &str) -> Result<Parcel, Failure> {
    let text = Parcel::Text(Zeroizing::new(input::exact(argument)?));
    match text.is_too_large() {
        true => Err(Error::from(HandOverEnd::TooLarge).into()),
        false => Ok(text),
    }
}

/// A wrong command line, which the text `id` explains.
fn usage(id: &str) -> Failure {
    let cause = crate::texts::text(id, &serde_json::Value::Null);
    Failure::new("usage", Exit::Usage).with("cause", cause)
}

fn life_ms(args: &AtServer) -> u64 {
    args.wait
        .map_or(CODE_LIFE_MS, |seconds| u64::from(seconds) * 1_000)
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
        let clock = Arc::new(SystemClock);
        let exchange = Exchange::give(parcel, url.clone(), Some(CODE_LIFE_MS), clock);
        Ok(Self::new(exchange, url.into(), Role::Inviter, output))
    }

    /// Follows an invitation's code to its end, which leaves the invitation valid. Never returns
    /// without a code, or after that. Cancel safe.
    pub(super) async fn offer(code: &mut Option<Self>) -> Result<(), Failure> {
        let Some(this) = code else {
            return std::future::pending().await;
        };
        match this.finish().await {
            Ok(()) => this.output.print(Report::CodeUsed)?,
            Err(failure) if this.exchange.status().standing.end().is_some() => {
                this.output.warn(&failure, "link-still-valid")
            }
            Err(failure) => return Err(failure),
        }
        if let Some(this) = code.take() {
            tokio::spawn(this.close());
        }
        Ok(())
    }

    /// Removes partial files, and leaves the mailbox.
    pub(super) async fn close(self) {
        self.exchange.close().await;
    }

    const fn new(exchange: Exchange, server: Server, role: Role, output: Output) -> Self {
        Self {
            exchange,
            server,
            output,
            role,
            is_code_printed: false,
            is_contact_printed: false,
            printed_files: None,
            progress: Progress::at(output, None),
            trouble: None,
        }
    }

    /// Runs `work` until it ends or a signal arrives, and then closes the hand-over.
    async fn run<T>(
        mut self,
        work: impl AsyncFnOnce(&mut Self) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        // A signal's handler stays installed, so the rest of `join` would ignore a hangup.
        let ends_command = self.role != Role::Joiner;
        let outcome = tokio::select! {
            outcome = work(&mut self) => Some(outcome),
            () = interrupted() => None,
            () = terminal_closed(), if ends_command => None,
        };
        self.close().await;
        outcome.ok_or_else(|| Error::from(HandOverEnd::Cancelled))?
    }

    /// Waits for what the other side gives. Returns `None` for an offer of files.
    async fn arrival(&mut self) -> Result<Option<Parcel>, Failure> {
        loop {
            let status = self.next().await?;
            if status.standing.arrived.is_some() || status.files.is_some() {
                return Ok(status.standing.arrived);
            }
        }
    }

    /// Waits for the end. Cancel safe.
    async fn finish(&mut self) -> Result<(), Failure> {
        while self.next().await?.standing.end().is_none() {}
        Ok(())
    }

    /// Prints and returns the next status, or fails if the exchange has failed. Cancel safe.
    async fn next(&mut self) -> Result<Status, Failure> {
        let status = self.exchange.changed().await;
        let status = status.ok_or_else(|| Error::from(HandOverEnd::Cancelled))?;
        self.print(&status)?;
        if let Some(failure) = status.standing.relay_failure() {
            return Err(self.unreached(failure));
        }
        match Error::of_exchange(&status) {
            Some(error) => Err(Failure::from(error).with("gives", self.gives())),
            None => Ok(status),
        }
    }

    fn gives(&self) -> bool {
        matches!(self.role, Role::Inviter | Role::Sender)
    }

    fn unreached(&self, failure: LinkFailure) -> Failure {
        let error = Error::from(failure);
        error.at_web_port(self.server.mailbox()).into()
    }

    fn print(&mut self, status: &Status) -> Result<(), Failure> {
        let standing = &status.standing;
        if standing.stage == Stage::Passing
            && !std::mem::replace(&mut self.is_contact_printed, true)
        {
            self.output.print(Report::WormholeConfirmed)?;
        }
        if let Some(files) = CodeFiles::of(status, self.gives()) {
            self.print_files(&files)?;
        }
        if let Some(code) = &standing.code
            && self.gives()
            && !std::mem::replace(&mut self.is_code_printed, true)
        {
            self.output.print(Report::WormholeCode {
                code: code.to_text().to_string(),
            })?;
            if self.role == Role::Sender && !self.output.json {
                print_status(&server::instructions(&code.to_text(), &self.server));
            }
        }
        if std::mem::replace(&mut self.trouble, standing.trouble) != standing.trouble
            && let Some(trouble) = standing.trouble
            && standing.end().is_none()
        {
            self.output.warn(&self.unreached(trouble), "plain");
        }
        Ok(())
    }
}
