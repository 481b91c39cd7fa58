//! `link new` and `link join`: from a code to a link.
//!
//! Nothing is connected before the user has seen which relay that is. The pairing ends with the
//! command, unless both sides have confirmed.

use std::time::Duration;

use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, LinkPairingView, PhonePairingStep};
use sealpost_client::{ErrorCode, read_link_code};
use serde_json::Value;
use tokio::time::{Instant, timeout};

use super::messages::check_open;
use super::{OpenLink, erase};
use crate::arguments::{LinkJoin, LinkNew};
use crate::countdown::{Countdown, seconds_until};
use crate::failure::{Exit, Failure};
use crate::input::Lines;
use crate::interrupt::interrupted;
use crate::invocation::poll_until;
use crate::output::Output;
use crate::question::Question;
use crate::report::Report;
use crate::texts;

/// How long the first message of a new link may take to reach its relay.
const GREETING_TIMEOUT: Duration = Duration::from_secs(10);

const DIGITS: Question = Question::new("digits");

/// A pairing, and what has been printed of it.
struct Pairing<'a> {
    link: OpenLink<'a>,
    yes: bool,
    draws: bool,
    lines: Option<Lines>,
    step: Option<PhonePairingStep>,
    is_code_printed: bool,
    is_asking: bool,
    countdown: Countdown,
}

pub(super) async fn show(api: &Connection, args: &LinkNew, output: Output) -> Result<(), Failure> {
    let id = api
        .start_link(view::LinkUrl {
            url: args.relay.clone(),
        })
        .await?
        .link;
    Pairing {
        draws: !args.no_qr,
        ..Pairing::new(OpenLink { api, output, id }, args.yes, None)
    }
    .run()
    .await
}

pub(super) async fn join(api: &Connection, args: &LinkJoin, output: Output) -> Result<(), Failure> {
    let mut lines = None;
    let url = match args.url.as_str() {
        "-" => lines
            .insert(Lines::of_input())
            .next_answer(output)
            .await
            .unwrap_or_default(),
        url => url.to_owned(),
    };
    let (relay, name) = read_link_code(&url)?;
    let name = name.unwrap_or_else(|| texts::text("other-device", &Value::Null));
    output.print(Report::LinkRelay { relay, name })?;
    Question::new("relay")
        .confirm(args.yes, &mut lines, output)
        .await?;
    let id = api.join_link(view::LinkUrl { url }).await?.link;
    Pairing::new(OpenLink { api, output, id }, args.yes, lines)
        .run()
        .await
}

impl<'a> Pairing<'a> {
    const fn new(link: OpenLink<'a>, yes: bool, lines: Option<Lines>) -> Self {
        Self {
            countdown: Countdown::new(link.output),
            link,
            yes,
            draws: false,
            lines,
            step: None,
            is_code_printed: false,
            is_asking: false,
        }
    }

    /// Follows the pairing to its end, and cleans up after one that failed.
    async fn run(mut self) -> Result<(), Failure> {
        let outcome = self.follow().await;
        self.countdown.end();
        let api = self.link.api;
        if outcome.is_err() {
            // The first error says more than a second one.
            let _ = api.cancel_link(self.link.args()).await;
        }
        // A relay that can't be reached isn't waited for: its mailbox is erased another time.
        if !outcome
            .as_ref()
            .is_err_and(|failure| failure.exit == Exit::Relay)
        {
            erase(api).await;
        }
        outcome
    }

    async fn follow(&mut self) -> Result<(), Failure> {
        let (api, output, mut end) = (self.link.api, self.link.output, interrupted());
        loop {
            let view = self.link.view().await?;
            check_open(&view)?;
            let Some(pairing) = view.pairing else {
                return self.finish(view.summary.name).await;
            };
            // Nothing was shown or sent yet, so the user can fix this at once.
            if pairing.step == PhonePairingStep::Preparing
                && let Some(error) = view.error
                && error.code == ErrorCode::CodeRelayUnreached
            {
                return Err(error.into());
            }
            self.print(pairing, view.summary.name).await?;
            tokio::select! {
                _ = timeout(Duration::from_secs(1), api.next_event()) => {}
                answer = DIGITS.answer(&mut self.lines, output), if self.is_asking => {
                    self.is_asking = false;
                    match answer? {
                        true => api.confirm_link(self.link.args()).await?,
                        false => return Err(Failure::new("link-digits-differ", Exit::Refused)),
                    }
                }
                () = &mut end => return Err(Failure::new("link-cancelled", Exit::Interrupted)),
            }
        }
    }

    async fn print(&mut self, pairing: LinkPairingView, name: String) -> Result<(), Failure> {
        let (output, link) = (self.link.output, self.link.id.clone());
        if let Some(url) = pairing
            .url
            .filter(|_| !std::mem::replace(&mut self.is_code_printed, true))
        {
            if self.draws {
                output.draw(&url)?;
            }
            output.print(Report::LinkCode {
                link: link.clone(),
                url,
                expires_at_ms: pairing.expires_at_ms,
                seconds: seconds_until(pairing.expires_at_ms),
            })?;
        }
        if pairing.step == PhonePairingStep::Code && self.is_code_printed {
            self.countdown.show(pairing.expires_at_ms);
        } else {
            self.countdown.end();
        }
        match pairing.step {
            step if self.step.replace(step) == Some(step) => Ok(()),
            PhonePairingStep::Contacted => output.print(Report::LinkContact { link }),
            PhonePairingStep::Compare => {
                output.print(Report::LinkDigits {
                    link,
                    name,
                    digits: pairing.digits.unwrap_or_default(),
                })?;
                self.is_asking = !self.yes;
                match self.yes {
                    true => Ok(self.link.api.confirm_link(self.link.args()).await?),
                    false => DIGITS.ask(output),
                }
            }
            PhonePairingStep::Finishing => output.print(Report::LinkConfirmed { link }),
            PhonePairingStep::Preparing | PhonePairingStep::Code => Ok(()),
        }
    }

    /// The other device learns of the link from its first message, so that is sent first.
    async fn finish(&self, name: String) -> Result<(), Failure> {
        let (link, deadline) = (&self.link, Instant::now() + GREETING_TIMEOUT);
        let outbox = || link.api.link_outbox(link.args());
        poll_until(link.api, deadline, outbox, |rows| {
            rows.iter().all(|sent| sent.state != "waiting")
        })
        .await?;
        link.output.print(Report::LinkPaired {
            link: link.id.clone(),
            name,
        })
    }
}
