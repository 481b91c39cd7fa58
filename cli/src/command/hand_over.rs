//! Handing a text, files or an invitation over by a short code. Needs no profile.
//!
//! What is received is printed, saved or used first, and only then is the other side told.

mod files;
mod server;
mod typed_code;

use std::time::Duration;

use sealpost_client::codes::{
    CODE_LIFE_MS, CodeExchange, CodeProgress, CodeRequest, read_code_link,
};
use sealpost_client::view::CodeFiles;
use sealpost_client::{Error, ErrorCode};
use sealpost_protocol::wormhole::WormholeCode;
use serde_json::json;
use tokio::time::timeout;
use zeroize::Zeroizing;

use self::server::{Directions, SenderRelay};
pub(super) use self::typed_code::understood;
use super::code_relay;
use crate::arguments::{AtServer, Join, WormholeReceive, WormholeSend};
use crate::failure::Failure;
use crate::input::Lines;
use crate::interrupt::{interrupted, terminal_closed};
use crate::invocation::Invocation;
use crate::output::{Output, print_status};
use crate::progress::Progress;
use crate::report::Report;

/// How long a recipient waits for its sender before it suspects the code's number.
const SENDER_DELAY: Duration = Duration::from_secs(5);

/// A hand-over, and what has been printed of it.
pub(super) struct HandOver {
    exchange: CodeExchange,
    output: Output,
    role: Role,
    /// What a sender tells the other side.
    directions: Option<Directions>,
    is_code_printed: bool,
    is_contact_printed: bool,
    printed_files: Option<CodeFiles>,
    progress: Progress,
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
    let named = server::for_sender(&args.server)?;
    let request = match &args.text {
        Some(text) => files::text_or_named_file(text, output).await?,
        None => files::scan(&args.file, args.skip_unreadable)?,
    };
    let relay = SenderRelay::open(named, &args.server).await?;
    let exchange = CodeExchange::begin(request, relay.server.clone(), life_ms(&args.server));
    let mut hand_over = HandOver::new(exchange, Role::Sender, output);
    hand_over.directions = Some(relay.directions().await);
    let outcome = hand_over.run(HandOver::finish).await;
    relay.close().await;
    outcome.and_then(|()| output.print(Report::WormholeReceived))
}

/// `wormhole receive`.
pub(super) async fn receive(args: &WormholeReceive, output: Output) -> Result<(), Failure> {
    let typed = args.code.join(" ");
    let (link, mut lines) = (read_code_link(&typed)?, None);
    let code = match &link {
        Some(link) => WormholeCode::parse(&link.code).map_err(Error::from)?,
        None => typed_code::of_any_client(&typed, &mut lines, output).await?,
    };
    let destination = files::are_wanted(args, output).then(|| files::destination(args));
    let destination = destination.transpose()?;
    let server = match &link {
        Some(link) => server::of_link(link, &args.server, &mut lines, output).await?,
        None => server::for_recipient(&code, &args.server, &mut lines, output).await?,
    };
    let request = match destination {
        Some(_) => CodeRequest::TakeAny(code),
        None => CodeRequest::TakeText(code),
    };
    let exchange = CodeExchange::begin(request, server, life_ms(&args.server));
    let work = async |this: &mut HandOver| {
        if let Some(text) = this.arrival().await? {
            let text = text.to_string();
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
    let hand_over = HandOver::new(exchange, Role::Recipient, output);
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
    let url = args.web.as_deref().map(code_relay::read_url).transpose()?;
    // A code is valid once, so it isn't tried before the profile is known to open.
    cli.api().await?;
    let url = match url {
        Some(url) => url,
        None => code_relay::for_join((!args.yes).then_some(lines), cli.output).await?,
    };
    let exchange = CodeExchange::begin(CodeRequest::TakeInvitation(code), url.into(), CODE_LIFE_MS);
    let work = async |this: &mut HandOver| {
        let link = this.arrival().await?.unwrap_or_default();
        this.exchange.keep();
        this.finish().await.map(|()| link)
    };
    let hand_over = HandOver::new(exchange, Role::Joiner, cli.output);
    hand_over.run(work).await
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
        let server = code_relay::of_invitation(link, web).await?.into();
        let exchange = CodeExchange::begin(CodeRequest::invitation(link), server, CODE_LIFE_MS);
        Ok(Self::new(exchange, Role::Inviter, output))
    }

    /// Follows an invitation's code to its end, which leaves the invitation valid. Never returns
    /// without a code, or after that. Cancel safe.
    pub(super) async fn offer(code: &mut Option<Self>) -> Result<(), Failure> {
        let Some(this) = code else {
            return std::future::pending().await;
        };
        match this.finish().await {
            Ok(()) => this.output.print(Report::CodeUsed)?,
            Err(failure) if this.exchange.is_over() => {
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

    const fn new(exchange: CodeExchange, role: Role, output: Output) -> Self {
        Self {
            exchange,
            output,
            role,
            directions: None,
            is_code_printed: false,
            is_contact_printed: false,
            printed_files: None,
            progress: Progress::at(output, None),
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
        outcome.ok_or_else(|| Error::new(ErrorCode::CodeCancelled))?
    }

    /// Waits for what the other side gives. Returns `None` for an offer of files.
    async fn arrival(&mut self) -> Result<Option<Zeroizing<String>>, Failure> {
        // The sender may still come, so only an invitation's code is refused for its silence.
        let (mut is_note_due, mut is_waiting) = (self.role == Role::Recipient, false);
        loop {
            let Ok(status) = timeout(SENDER_DELAY, self.next()).await else {
                if is_waiting && std::mem::take(&mut is_note_due) {
                    let relay = self.exchange.server().to_spoken();
                    self.output.note("no-sender", &json!({ "relay": relay }));
                }
                continue;
            };
            let status = status?;
            is_waiting = status.is_waiting;
            if status.arrived.is_some() || status.files.is_some() {
                return Ok(status.arrived);
            }
        }
    }

    /// Waits for the end. Cancel safe.
    async fn finish(&mut self) -> Result<(), Failure> {
        while !self.next().await?.is_over {}
        Ok(())
    }

    /// Prints and returns the next status, or fails if the exchange has failed. Cancel safe.
    async fn next(&mut self) -> Result<CodeProgress, Failure> {
        let mut status = self.exchange.changed().await?;
        self.print(&status)?;
        let gives = matches!(self.role, Role::Inviter | Role::Sender);
        match (status.relay_failure.take(), status.failure.take()) {
            (Some(error), _) => Err(error.into()),
            (None, Some(error)) => Err(Failure::from(error).with("gives", gives)),
            (None, None) => Ok(status),
        }
    }

    fn print(&mut self, status: &CodeProgress) -> Result<(), Failure> {
        if status.is_passing && !std::mem::replace(&mut self.is_contact_printed, true) {
            self.output.print(Report::WormholeConfirmed)?;
        }
        if let Some(files) = &status.files {
            self.print_files(files)?;
        }
        if let Some(code) = &status.code
            && !std::mem::replace(&mut self.is_code_printed, true)
        {
            self.output.print(Report::WormholeCode {
                code: code.to_string(),
                relay: self.directions.as_ref().and_then(Directions::own_relay),
            })?;
            if let Some(directions) = self.directions.as_ref().filter(|_| !self.output.json) {
                print_status(&directions.to_text(code));
            }
        }
        if let Some(trouble) = status.new_trouble.clone() {
            self.output.warn(&trouble.into(), "plain");
            if self.role == Role::Inviter && !self.is_code_printed {
                let web = self.exchange.server().to_spoken();
                self.output
                    .note("code-needs-web-port", &json!({ "web": web }));
            }
        }
        Ok(())
    }
}
