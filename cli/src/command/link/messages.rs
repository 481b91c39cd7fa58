//! `link send`, `link outbox`, `link tail` and `link messages`.
//!
//! What is printed is forgotten right after. A stop in between prints it again the next time, and
//! nothing is ever skipped.

use std::time::Duration;

use sealpost_client::view::{self, LinkBody, LinkView};
use serde_json::json;
use tokio::time::Instant;

use super::{OpenLink, is_fetched, row, until};
use crate::arguments::LinkSend;
use crate::command::send::{deadline, interrupted_send, unfinished};
use crate::failure::{Exit, Failure};
use crate::input::{Lines, next_text, skip_too_large};
use crate::interrupt::{end_of_following, interrupted};
use crate::invocation::pause;
use crate::report::Report;

/// How long a relay that answers may take until all that it has is fetched.
const FETCH_TIMEOUT: Duration = Duration::from_secs(10);

impl OpenLink<'_> {
    pub(super) async fn send(&self, text: String, args: &LinkSend) -> Result<(), Failure> {
        let message_id = self.queue(text.clone(), args.key.clone()).await?;
        let (mut end, deadline) = (interrupted(), deadline(args.wait));
        loop {
            let outbox = self.api.link_outbox(self.args()).await?;
            let link = self.view().await?;
            let Some(sent) = outbox
                .into_iter()
                .find(|sent| sent.message_id == message_id)
            else {
                // The end of a link empties its outbox too.
                check_open(&link)?;
                let body = LinkBody {
                    key: args.key.clone(),
                    text: Some(text),
                    bytes: None,
                };
                return self.output.print(Report::LinkReceived {
                    link: self.id.clone(),
                    message_id,
                    body,
                });
            };
            if sent.reason.is_some() || (sent.state != "waiting" && args.wait.is_none()) {
                let failure = sent
                    .reason
                    .clone()
                    .map(|reason| Failure::new("send-failed", Exit::Relay).with("reason", reason));
                self.output.print(Report::LinkSent(sent))?;
                return failure.map_or(Ok(()), Err);
            }
            let is_stuck = link.is_stalled || link.summary.trouble.as_deref() == Some("blocked");
            if Instant::now() >= deadline || (args.wait.is_none() && is_stuck) {
                return unfinished(link.error, args.wait, "link", self.output);
            }
            tokio::select! {
                () = pause(self.api) => {}
                () = &mut end => return Err(interrupted_send("link")),
            }
        }
    }

    pub(super) async fn print_outbox(&self, dismiss: bool) -> Result<(), Failure> {
        let outbox = self.api.link_outbox(self.args()).await?;
        let failed = outbox
            .iter()
            .filter(|sent| dismiss && sent.reason.is_some());
        let ids = failed.map(|sent| sent.message_id.clone()).collect();
        self.output
            .print_all(outbox.into_iter().map(Report::LinkSent))?;
        Ok(self.api.dismiss_link_messages(self.messages(ids)).await?)
    }

    pub(super) async fn tail(&self, mut lines: Option<Lines>) -> Result<(), Failure> {
        let mut end = end_of_following();
        let (output, mut printed) = (self.output, None);
        loop {
            // In this order, so that a text that came with the end is printed before it.
            let link = self.view().await?;
            self.print_arrived().await?;
            if printed.replace(link.error.clone()).as_ref() != Some(&link.error) {
                match &link.error {
                    _ if output.json => output.print(row(link.clone()))?,
                    Some(error) if link.summary.reason.is_none() => {
                        output.warn(&error.clone().into(), "plain")
                    }
                    _ => {}
                }
            }
            if let Some(reason) = link.summary.reason.clone() {
                output.print(Report::LinkEnded {
                    link: self.id.clone(),
                    name: link.summary.name.clone(),
                    reason,
                })?;
                return check_open(&link);
            }
            tokio::select! {
                _ = self.api.next_event() => {}
                line = next_text(&mut lines, output) => drop(skip_too_large(self.queue(line, None).await, output)?),
                outcome = &mut end => return outcome,
            }
        }
    }

    /// Fetches from the relay once and prints what is there.
    pub(super) async fn fetch(&self) -> Result<(), Failure> {
        loop {
            until(self.api, FETCH_TIMEOUT, |all| {
                all.links
                    .iter()
                    .all(|link| link.summary.link != self.id || is_fetched(link))
            })
            .await?;
            let link = self.view().await?;
            self.print_arrived().await?;
            // More is fetched now that there is room for it.
            if link.summary.trouble.as_deref() == Some("behind") {
                continue;
            }
            if !link.has_looked {
                let cause = link.error.map(|error| Failure::from(error).cause());
                self.output
                    .note("relay-not-asked", &json!({ "cause": cause }));
            }
            return Ok(());
        }
    }

    /// Stores a text and prints its id.
    async fn queue(&self, text: String, key: Option<String>) -> Result<String, Failure> {
        let id = self
            .api
            .send_link(view::SendLink {
                link: self.id.clone(),
                text,
                key,
                id: Some(view::new_client_id()),
            })
            .await?
            .id;
        self.output.print(Report::LinkQueued {
            link: self.id.clone(),
            message_id: id.clone(),
        })?;
        Ok(id)
    }

    async fn print_arrived(&self) -> Result<(), Failure> {
        loop {
            let page = self.api.link_inbox(self.args()).await?;
            if page.is_empty() {
                return Ok(());
            }
            let ids = page
                .iter()
                .map(|arrived| arrived.message_id.clone())
                .collect();
            self.output
                .print_all(page.into_iter().map(Report::LinkMessage))?;
            self.api.acknowledge_link(self.messages(ids)).await?;
        }
    }

    fn messages(&self, ids: Vec<String>) -> view::LinkMessageIds {
        let link = self.id.clone();
        view::LinkMessageIds { link, ids }
    }
}

/// Fails for a link that has ended.
pub(super) fn check_open(link: &LinkView) -> Result<(), Failure> {
    let error = link.error.clone().filter(|_| link.summary.reason.is_some());
    error.map_or(Ok(()), |error| Err(error.into()))
}
