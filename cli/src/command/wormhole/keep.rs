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
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, pause, pick};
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
        api.open_wormhole(view::OpenWormhole {
            relay: relay.clone(),
            code,
        })
        .await
    };
    match command {
        KeepCommand::New(new) => {
            with_id(open(&new.at.relay, None).await?.wormhole)
                .meet()
                .await
        }
        KeepCommand::Join(join) => {
            let code = understood(WormholeCode::read_any(&join.code), output)?
                .to_text()
                .to_string();
            with_id(open(&join.at.relay, Some(code)).await?.wormhole)
                .meet()
                .await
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
                .until(|view| view.is_none_or(|view| view.is_open || view.error.is_some()))
                .await?;
            output.print(row(view.ok_or_else(unknown)?))
        }
        KeepCommand::Move(to) => {
            let wormhole = find(&to.on).await?.id;
            api.move_wormhole(view::WormholeText {
                wormhole: wormhole.clone(),
                text: to.relay.clone(),
            })
            .await?;
            output.print(Report::KeptMoved { wormhole })
        }
    }
}

async fn find(api: &Connection, wanted: Option<&str>) -> Result<String, Failure> {
    match (
        pick(api.wormholes().await?, wanted, |one| {
            (&one.summary.wormhole, &one.summary.name)
        }),
        wanted,
    ) {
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
        let end = interrupted();
        tokio::pin!(end);
        let mut is_code_printed = false;
        loop {
            let view = self.view().await?.ok_or_else(unknown)?;
            let (summary, wormhole) = (&view.summary, self.id.clone());
            if summary.state == "ended" {
                self.api
                    .end_wormhole(view::EndWormhole {
                        wormhole: self.id.clone(),
                        forget: false,
                    })
                    .await?;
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
                    return Err(Failure::new("wormhole-unheard", Exit::TimedOut));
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
        let (end, deadline) = (interrupted(), deadline(wait_s));
        tokio::pin!(end);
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
                        Err(Failure::new("wormhole-not-received", Exit::TimedOut))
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
        let end = interrupted();
        tokio::pin!(end);
        loop {
            // In this order, so that a text that came with the end is printed before it.
            let view = self.view().await?.ok_or_else(unknown)?;
            self.print_arrived(view.summary.missed).await?;
            check_running(&view)?;
            self.note(&view);
            tokio::select! {
                _ = self.api.next_event() => {}
                line = next_text(&mut lines, self.output) => drop(skip_too_large(self.queue(line).await, self.output)?),
                () = &mut end => return Ok(()),
            }
        }
    }

    async fn end(self, forget: bool) -> Result<(), Failure> {
        let was_over = self
            .view()
            .await?
            .is_some_and(|view| view.summary.state == "ended");
        self.api
            .end_wormhole(view::EndWormhole {
                wormhole: self.id.clone(),
                forget,
            })
            .await?;
        let is_told = |view: Option<&WormholeView>| {
            view.is_none_or(|view| view.summary.reason.as_deref() == Some("done"))
        };
        let left = self.until(is_told).await?;
        if let Some(count) = left
            .as_ref()
            .map(|view| view.summary.arrived)
            .filter(|count| *count > 0)
        {
            self.output.note(
                "wormhole-unread",
                "wormhole-unread",
                &json!({ "count": count }),
            );
        }
        self.output.print(Report::KeptEnded {
            wormhole: self.id,
            told: was_over || (!forget && is_told(left.as_ref())),
        })
    }

    async fn queue(&self, text: String) -> Result<(), Failure> {
        let number = self
            .api
            .send_wormhole(view::WormholeText {
                wormhole: self.id.clone(),
                text,
            })
            .await?;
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

    /// Waits a few seconds at most for a state, and returns the last one.
    async fn until(
        &self,
        is_reached: impl Fn(Option<&WormholeView>) -> bool,
    ) -> Result<Option<WormholeView>, Failure> {
        let deadline = deadline(None);
        loop {
            let view = self.view().await?;
            if is_reached(view.as_ref()) || Instant::now() >= deadline {
                return Ok(view);
            }
            pause(self.api).await;
        }
    }

    /// Prints what is wrong, once and whenever that changes.
    fn note(&mut self, view: &WormholeView) {
        let failure = view.error.clone().map(Failure::from);
        let code = failure.as_ref().map(|failure| failure.code.clone());
        if std::mem::replace(&mut self.noted, code.clone()) != code {
            failure
                .iter()
                .for_each(|failure| self.output.warn(failure, "plain"));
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
