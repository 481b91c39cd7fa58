//! `wormhole keep`: lasting wormholes between two profiles that needn't be online at once.
//!
//! What is printed is forgotten right after. A stop in between prints it again the next time, and
//! nothing is ever skipped.

use sealpost_client::rpc::Connection;
use sealpost_client::view::{self, WormholeSummary, WormholeView};
use sealpost_client::{Error, ErrorCode};
use sealpost_protocol::wormhole::WormholeCode;
use serde_json::json;
use tokio::time::Instant;

use crate::arguments::{KeepCommand, OnWormhole};
use crate::command::hand_over::understood;
use crate::command::send::deadline;
use crate::failure::{Exit, Failure};
use crate::input::{self, Lines, next_text, skip_too_large};
use crate::interrupt::{end_of_following, interrupted};
use crate::invocation::{Invocation, pause, pick, poll_until};
use crate::output::Output;
use crate::report::Report;

/// The wormhole that a command works with.
struct Wormhole<'a> {
    api: &'a Connection,
    output: Output,
    id: String,
    /// The code of the problem that was printed last.
    noted: Option<String>,
}

pub(super) async fn run(cli: &Invocation, command: &KeepCommand) -> Result<(), Failure> {
    let (api, output) = (cli.api().await?, cli.output);
    let with_id = |id| Wormhole {
        api,
        output,
        id,
        noted: None,
    };
    let find = async |on: &OnWormhole| find(api, on.wormhole.as_deref()).await.map(with_id);
    let open = async |relay: &String, code| {
        let relay = relay.clone();
        let args = view::OpenWormhole { relay, code };
        let id = api.open_wormhole(args).await?.wormhole;
        with_id(id).meet().await
    };
    match command {
        KeepCommand::New(new) => open(&new.at.relay, None).await,
        KeepCommand::Join(join) => {
            let code = understood(WormholeCode::read_any(&join.code), output)?;
            open(&join.at.relay, Some(code.to_text().to_string())).await
        }
        KeepCommand::List => output.print_all(api.wormholes().await?.into_iter().map(row)),
        KeepCommand::Send(send) => {
            let text = input::message(&send.text)?;
            find(&send.on).await?.send(text, send.wait).await
        }
        KeepCommand::Tail(tail) => {
            find(&tail.on)
                .await?
                .tail(tail.stdin.then(Lines::of_input))
                .await
        }
        KeepCommand::End(end) => find(&end.on).await?.end(end.forget).await,
        KeepCommand::Retry(on) => {
            let wormhole = find(on).await?;
            api.retry_wormhole(wormhole.args()).await?;
            let view = wormhole
                .until(|view| view.is_open || view.error.is_some())
                .await?;
            output.print(row(view.ok_or_else(unknown)?))
        }
        KeepCommand::Move(to) => {
            let found = find(&to.on).await?;
            api.move_wormhole(found.with_text(to.relay.clone())).await?;
            output.print(Report::KeptMoved { wormhole: found.id })
        }
    }
}

async fn find(api: &Connection, wanted: Option<&str>) -> Result<String, Failure> {
    let all = api.wormholes().await?;
    let found = pick(all, wanted, |one| {
        (&one.summary.wormhole, &one.summary.name)
    });
    match (found, wanted) {
        (Ok(found), _) => Ok(found.summary.wormhole),
        (Err(0), None) => Err(Failure::new("wormhole-none", Exit::Group)),
        (Err(0), Some(_)) => Err(unknown()),
        (Err(count), None) => {
            Err(Failure::new("wormhole-needed", Exit::Input).with("count", count))
        }
        (Err(_), Some(_)) => Err(Failure::new("wormhole-ambiguous", Exit::Input)),
    }
}

impl Wormhole<'_> {
    /// Waits until both sides have the wormhole.
    async fn meet(mut self) -> Result<(), Failure> {
        let mut end = interrupted();
        let (mut is_code_printed, mut last_error) = (false, None);
        loop {
            let view = self.view().await?.ok_or_else(unknown)?;
            let (summary, wormhole) = (&view.summary, self.id.clone());
            if summary.state == "ended" {
                self.request_end(false).await?;
            }
            // The code is not at fault if its time ran out while the relay was unusable.
            if let Some(error) = std::mem::replace(&mut last_error, view.error.clone())
                && (view.error.as_ref()).is_some_and(|end| end.reason == "ended.timedOut")
            {
                return Err(error.into());
            }
            check_running(&view)?;
            self.note(&view);
            match (summary.state.as_str(), &view.code) {
                (_, Some(code)) if !std::mem::replace(&mut is_code_printed, true) => {
                    self.output.print(Report::KeptCode {
                        wormhole,
                        code: code.clone(),
                    })?
                }
                // The other side waits for this side's greeting, so that is sent now if it can be.
                ("active", _) if summary.waiting > 0 && view.error.is_none() => {}
                ("active" | "ending", _) => {
                    return self.output.print(Report::KeptMade {
                        wormhole,
                        name: summary.name.clone(),
                    });
                }
                _ if view.is_overdue => {
                    return Err(
                        Failure::new("wormhole-unheard", Exit::TimedOut).with_cause(view.error)
                    );
                }
                _ => {}
            }
            tokio::select! {
                () = pause(self.api) => {}
                () = &mut end => return Err(Failure::new("wormhole-interrupted", Exit::Interrupted)),
            }
        }
    }

    async fn send(mut self, text: String, wait_s: Option<u32>) -> Result<(), Failure> {
        self.queue(text).await?;
        let (mut end, deadline) = (interrupted(), deadline(wait_s));
        loop {
            let view = self.view().await?.ok_or_else(unknown)?;
            let WormholeSummary {
                waiting,
                on_relay,
                untaken,
                ..
            } = view.summary;
            // An end matters only if the text may have been dropped with it.
            if view.summary.state != "ended" || untaken > 0 {
                check_running(&view)?;
            }
            let is_there = waiting == 0 && (wait_s.is_none() || on_relay == 0);
            if is_there || Instant::now() >= deadline || (wait_s.is_none() && view.error.is_some())
            {
                self.output.print(Report::KeptSent {
                    wormhole: self.id.clone(),
                    waiting,
                    on_relay,
                })?;
                self.note(&view);
                return match wait_s {
                    Some(_) if !is_there => {
                        Err(Failure::new("wormhole-not-received", Exit::TimedOut)
                            .with_cause(view.error))
                    }
                    _ => Ok(()),
                };
            }
            tokio::select! {
                () = pause(self.api) => {}
                () = &mut end => return Err(Failure::new("wormhole-send-interrupted", Exit::Interrupted)),
            }
        }
    }

    async fn tail(mut self, mut lines: Option<Lines>) -> Result<(), Failure> {
        let mut end = end_of_following();
        loop {
            // In this order, so that a text that came with the end is printed before it.
            let view = self.view().await?.ok_or_else(unknown)?;
            self.print_arrived(view.summary.missed).await?;
            check_running(&view)?;
            self.note(&view);
            tokio::select! {
                _ = self.api.next_event() => {}
                line = next_text(&mut lines, self.output) => drop(skip_too_large(self.queue(line).await, self.output)?),
                outcome = &mut end => return outcome,
            }
        }
    }

    async fn end(self, forget: bool) -> Result<(), Failure> {
        let was_over = self
            .view()
            .await?
            .is_some_and(|view| view.summary.state == "ended");
        self.request_end(forget).await?;
        let is_told = |view: &WormholeView| view.summary.reason.as_deref() == Some("done");
        let left = self.until(is_told).await?;
        let count = left.as_ref().map_or(0, |view| view.summary.arrived);
        if count > 0 {
            self.output
                .note("wormhole-unread", &json!({ "count": count }));
        }
        self.output.print(Report::KeptEnded {
            wormhole: self.id,
            told: was_over || (!forget && left.as_ref().is_none_or(is_told)),
        })
    }

    async fn request_end(&self, forget: bool) -> Result<(), Error> {
        let wormhole = self.id.clone();
        let args = view::EndWormhole { wormhole, forget };
        self.api.end_wormhole(args).await
    }

    async fn queue(&self, text: String) -> Result<(), Failure> {
        let number = self.api.send_wormhole(self.with_text(text)).await?;
        self.output.print(Report::KeptQueued {
            wormhole: self.id.clone(),
            number,
        })
    }

    async fn print_arrived(&self, missed: u64) -> Result<(), Failure> {
        let acknowledge = |through, missed| {
            self.api.acknowledge_wormhole(view::AcknowledgeWormhole {
                wormhole: self.id.clone(),
                through,
                missed,
            })
        };
        if missed > 0 {
            self.output.print(Report::KeptMissed {
                wormhole: self.id.clone(),
                count: missed,
            })?;
            acknowledge(None, missed).await?;
        }
        // A wormhole that was ended here goes with its last unread message.
        while self.view().await?.is_some() {
            let page = self.api.wormhole_inbox(self.args()).await?;
            let Some(last) = page.last().map(|message| message.number) else {
                break;
            };
            self.output
                .print_all(page.into_iter().map(Report::KeptMessage))?;
            acknowledge(Some(last), 0).await?;
        }
        Ok(())
    }

    /// Waits a few seconds at most for a state or for the wormhole to go, and returns the last view.
    async fn until(
        &self,
        is_reached: impl Fn(&WormholeView) -> bool,
    ) -> Result<Option<WormholeView>, Error> {
        let is_over = |view: &Option<_>| view.as_ref().is_none_or(&is_reached);
        poll_until(self.api, deadline(None), || self.view(), is_over).await
    }

    /// Prints what is wrong, once and whenever that changes.
    fn note(&mut self, view: &WormholeView) {
        let failure = view.error.clone().map(Failure::from);
        let code = failure.as_ref().map(|failure| failure.code.clone());
        if std::mem::replace(&mut self.noted, code.clone()) != code
            && let Some(failure) = failure
        {
            self.output.warn(&failure, "plain");
        }
    }

    async fn view(&self) -> Result<Option<WormholeView>, Error> {
        Ok(self
            .api
            .wormholes()
            .await?
            .into_iter()
            .find(|one| one.summary.wormhole == self.id))
    }

    fn with_text(&self, text: String) -> view::WormholeText {
        let wormhole = self.id.clone();
        view::WormholeText { wormhole, text }
    }

    fn args(&self) -> view::OnWormhole {
        view::OnWormhole {
            wormhole: self.id.clone(),
        }
    }
}

/// Fails for a wormhole that has ended or stopped.
fn check_running(view: &WormholeView) -> Result<(), Failure> {
    let error = view.error.clone().filter(|_| view.summary.reason.is_some());
    error.map_or(Ok(()), |error| Err(error.into()))
}

fn row(view: WormholeView) -> Report {
    Report::KeptWormhole {
        summary: view.summary,
        problem: view.error.map(|error| Failure::from(error).what()),
    }
}

fn unknown() -> Failure {
    Error::new(ErrorCode::WormholeProblem)
        .with_reason("unknown")
        .into()
}
