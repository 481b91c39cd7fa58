//! `wormhole keep`: wormholes that stay, between two profiles that needn't be on at once.
//!
//! Each command opens the wormholes of the profile, which go on with what was going on for as
//! long as it runs. What is printed is forgotten right after; a stop in between prints it once
//! more the next time, and nothing is ever passed over.

use std::time::Duration;

use sealpost_engine::clock::{Clock as _, SystemClock};
use sealpost_engine::core::wormhole::WormholeEnd;
use sealpost_engine::core::wormhole::timing::CODE_LIFE_MS;
use sealpost_engine::link::RelayUrl;
use sealpost_engine::wormhole::{
    WormholeInfo, WormholeName, WormholeState, Wormholes, WormholesEvents,
};
use sealpost_protocol::wormhole::WormholeCode;
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use super::read_code;
use crate::arguments::{Global, KeepCommand, KeepEnd, KeepSend, KeepTail};
use crate::command::send::text;
use crate::device::Device;
use crate::explanation::{
    kept_ended, kept_stopped, kept_trouble, kept_unknown, kept_untaken, relay_url_error,
    wormholes_error,
};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::open_group::LOOK_INTERVAL;
use crate::output::Output;
use crate::question::Lines;
use crate::report::{KeptReport, KeptRow, Report};

/// How long a text without `--wait` may take to reach a relay that answers, and an end to reach
/// the other side.
const PATIENCE: Duration = Duration::from_secs(5);

/// How much is read at a time.
const PAGE_ROWS: usize = 100;

/// The wormholes while a command works with them.
struct Open {
    all: Wormholes,
    events: WormholesEvents,
    output: Output,
}

pub(super) async fn run(
    global: &Global,
    command: &KeepCommand,
    output: Output,
) -> Result<(), Failure> {
    let device = Device::open(global)?;
    if let KeepCommand::List = command
        && !Wormholes::exist(device.folder())
    {
        return Ok(());
    }
    let all = device.open_wormholes().await?;
    let events = all.subscribe();
    let mut open = Open {
        all,
        events,
        output,
    };
    let outcome = open.carry_out(&device, command).await;
    open.all.close().await;
    outcome
}

impl Open {
    async fn carry_out(&mut self, device: &Device, command: &KeepCommand) -> Result<(), Failure> {
        match command {
            KeepCommand::New(new) => {
                let relay = url(&new.at.relay)?;
                let made = self.all.make(relay, &device.name()).await;
                self.meet(made.map_err(wormholes_error)?).await
            }
            KeepCommand::Join(join) => {
                let code: WormholeCode = read_code(&join.code, self.output)?;
                let relay = url(&join.at.relay)?;
                let joined = self.all.join(relay, code, &device.name()).await;
                self.meet(joined.map_err(wormholes_error)?).await
            }
            KeepCommand::List => self.list(),
            KeepCommand::Send(send) => self.send(send).await,
            KeepCommand::Tail(tail) => self.tail(tail).await,
            KeepCommand::End(end) => self.end(end).await,
            KeepCommand::Retry(on) => {
                let name = self.find(on.wormhole.as_deref())?.name;
                let tried = self.all.try_again(&name).await;
                tried.map_err(wormholes_error)?;
                self.settle(&name).await?;
                self.say(KeptReport::KeptWormhole(row(&self.look(&name)?)))
            }
            KeepCommand::Move(to) => {
                let name = self.find(to.on.wormhole.as_deref())?.name;
                let moved = self.all.move_to(&name, url(&to.relay)?).await;
                moved.map_err(wormholes_error)?;
                let wormhole = name.as_str().to_owned();
                self.say(KeptReport::KeptMoved { wormhole })
            }
        }
    }

    fn say(&self, report: KeptReport) -> Result<(), Failure> {
        self.output.say(&Report::KeptWormhole(report))
    }

    /// The wormhole that `wanted` names, or the only one.
    fn find(&self, wanted: Option<&str>) -> Result<WormholeInfo, Failure> {
        let mut all = self.all.list();
        let Some(wanted) = wanted else {
            return match all.len() {
                0 => Err(none()),
                1 => Ok(all.remove(0)),
                several => Err(needed(several)),
            };
        };
        if let Some(found) = all.iter().find(|one| one.name.as_str() == wanted) {
            return Ok(found.clone());
        }
        let mut named = all.into_iter().filter(|one| one.peer_name == wanted);
        match (named.next(), named.next()) {
            (None, _) => Err(kept_unknown()),
            (Some(found), None) => Ok(found),
            (Some(_), Some(_)) => Err(ambiguous()),
        }
    }

    fn look(&self, name: &WormholeName) -> Result<WormholeInfo, Failure> {
        self.all.info(name).ok_or_else(kept_unknown)
    }

    /// Waits until both sides have it.
    async fn meet(&mut self, name: WormholeName) -> Result<(), Failure> {
        let end = interrupted();
        tokio::pin!(end);
        let (mut is_said, mut told) = (false, None);
        loop {
            let info = self.look(&name)?;
            let wormhole = || name.as_str().to_owned();
            match &info.state {
                WormholeState::ByCode(Some(code)) if !is_said => {
                    is_said = true;
                    let code = code.to_text().to_string();
                    let wormhole = wormhole();
                    self.say(KeptReport::KeptCode { wormhole, code })?;
                }
                WormholeState::Ended(end) => {
                    let failure = kept_ended(*end);
                    self.all.dismiss(&name).await.map_err(wormholes_error)?;
                    return Err(failure);
                }
                WormholeState::Stopped(end) => return Err(kept_stopped(*end)),
                // The other side waits for this side's greeting. Unless the relay is in trouble,
                // that is sent now and not by the next command.
                WormholeState::Active if info.waiting > 0 && info.trouble.is_none() => {}
                WormholeState::Active | WormholeState::Ending => {
                    self.note(&info, &mut told);
                    let (wormhole, name) = (wormhole(), called(&info));
                    return self.say(KeptReport::KeptMade { wormhole, name });
                }
                // Both were to hear of each other while the code of the later one was good.
                WormholeState::Unheard if is_unheard_for_long(&info) => return Err(unheard()),
                WormholeState::ByCode(_) | WormholeState::Unheard => {}
            }
            self.note(&info, &mut told);
            tokio::select! {
                _ = self.events.next() => {}
                () = sleep(LOOK_INTERVAL) => {}
                () = &mut end => return Err(made_later()),
            }
        }
    }

    /// Tells what is wrong, once and whenever that changes.
    fn note(&self, info: &WormholeInfo, told: &mut Option<&'static str>) {
        let failure = failure(info);
        let code = failure.as_ref().map_or("", |failure| failure.code);
        if told.replace(code) == Some(code) {
            return;
        }
        if let Some(failure) = failure {
            let text = format!("{} {}", failure.what, failure.why);
            self.output.note(failure.code, &text);
        }
    }

    fn list(&self) -> Result<(), Failure> {
        let rows = self.all.list();
        let rows = rows.iter().map(row).map(KeptReport::KeptWormhole);
        let reports: Vec<_> = rows.map(Report::KeptWormhole).collect();
        self.output.say_all(&reports)
    }

    async fn queue(&self, name: &WormholeName, text: &str) -> Result<(), Failure> {
        let body = Zeroizing::new(text.as_bytes().to_vec());
        let number = self.all.send(name, body).await.map_err(wormholes_error)?;
        let wormhole = name.as_str().to_owned();
        self.say(KeptReport::KeptQueued { wormhole, number })
    }

    async fn send(&mut self, send: &KeepSend) -> Result<(), Failure> {
        let text = text(&send.text)?;
        let name = self.find(send.on.wormhole.as_deref())?.name;
        self.queue(&name, &text).await?;
        let patience = send
            .wait
            .map_or(PATIENCE, |seconds| Duration::from_secs(seconds.into()));
        let deadline = Instant::now() + patience;
        let end = interrupted();
        tokio::pin!(end);
        loop {
            let info = self.look(&name)?;
            match info.state {
                // What was sent may have been dropped with it.
                WormholeState::Ended(reason) if info.untaken > 0 => {
                    return Err(ended(&info, reason));
                }
                WormholeState::Stopped(reason) => return Err(kept_stopped(reason)),
                _ => {}
            }
            let is_there = info.waiting == 0 && (send.wait.is_none() || info.on_relay == 0);
            let is_late = Instant::now() >= deadline;
            let gives_up = send.wait.is_none() && failure(&info).is_some();
            if is_there || is_late || gives_up {
                self.say(KeptReport::KeptSent {
                    wormhole: name.as_str().to_owned(),
                    waiting: info.waiting,
                    on_relay: info.on_relay,
                })?;
                self.note(&info, &mut None);
                return match send.wait {
                    Some(_) if !is_there => Err(unfinished()),
                    _ => Ok(()),
                };
            }
            tokio::select! {
                _ = self.events.next() => {}
                () = sleep(LOOK_INTERVAL) => {}
                () = &mut end => return Err(interrupted_send()),
            }
        }
    }

    async fn tail(&mut self, tail: &KeepTail) -> Result<(), Failure> {
        let name = self.find(tail.on.wormhole.as_deref())?.name;
        let mut lines = tail.stdin.then(Lines::of_input);
        let mut told = None;
        let end = interrupted();
        tokio::pin!(end);
        loop {
            let before = self.look(&name)?;
            self.print_missed(&name).await?;
            self.print_arrived(&name).await?;
            // One that was ended here goes with the last that was still to be read.
            let info = match (self.all.info(&name), &before.state) {
                (None, WormholeState::Ended(reason)) => return Err(ended(&before, *reason)),
                (info, _) => info.ok_or_else(kept_unknown)?,
            };
            self.note(&info, &mut told);
            match info.state {
                // A last text may have come with the end, after the others were printed.
                WormholeState::Ended(_) if !matches!(before.state, WormholeState::Ended(_)) => {
                    continue;
                }
                WormholeState::Ended(reason) => return Err(ended(&info, reason)),
                WormholeState::Stopped(reason) => return Err(kept_stopped(reason)),
                _ => {}
            }
            tokio::select! {
                event = self.events.next() => if event.is_none() {
                    return Ok(());
                },
                line = next_line(&mut lines) => match line {
                    Some(line) if !line.trim().is_empty() => self.queue(&name, &line).await?,
                    Some(_) => {}
                    None => lines = None,
                },
                () = &mut end => return Ok(()),
            }
        }
    }

    /// Says how much is lost, whether or not somebody listened when that was found out.
    async fn print_missed(&self, name: &WormholeName) -> Result<(), Failure> {
        let count = self.all.info(name).map_or(0, |info| info.missed);
        if count == 0 {
            return Ok(());
        }
        let wormhole = name.as_str().to_owned();
        self.say(KeptReport::KeptMissed { wormhole, count })?;
        let told = self.all.missed_told(name, count).await;
        told.map_err(wormholes_error)
    }

    /// Prints what is there, and forgets it once it is printed.
    async fn print_arrived(&self, name: &WormholeName) -> Result<(), Failure> {
        while self.all.info(name).is_some() {
            let page = self.all.arrived(name, None, PAGE_ROWS).await;
            let page = page.map_err(wormholes_error)?;
            let Some(last) = page.last().map(|message| message.number) else {
                return Ok(());
            };
            let reports = page.iter().map(|message| KeptReport::KeptMessage {
                wormhole: name.as_str().to_owned(),
                number: message.number,
                text: String::from_utf8_lossy(&message.body).into_owned(),
                arrived_at_ms: message.arrived_at_ms,
            });
            let reports: Vec<_> = reports.map(Report::KeptWormhole).collect();
            self.output.say_all(&reports)?;
            let handled = self.all.handled(name, last).await;
            handled.map_err(wormholes_error)?;
        }
        Ok(())
    }

    async fn end(&mut self, end: &KeepEnd) -> Result<(), Failure> {
        let info = self.find(end.on.wormhole.as_deref())?;
        let name = info.name;
        let is_over = matches!(info.state, WormholeState::Ended(_));
        let ended = match (is_over, end.forget) {
            (true, _) => self.all.dismiss(&name).await,
            (false, true) => self.all.forget(&name).await,
            (false, false) => self.all.end(&name).await,
        };
        ended.map_err(wormholes_error)?;
        let deadline = Instant::now() + PATIENCE;
        let is_told = |info: Option<WormholeInfo>| {
            let state = info.map(|info| info.state);
            matches!(state, None | Some(WormholeState::Ended(WormholeEnd::Done)))
        };
        while !is_told(self.all.info(&name)) && Instant::now() < deadline {
            sleep(LOOK_INTERVAL).await;
        }
        let left = self.all.info(&name);
        let told = is_over || (!end.forget && is_told(left.clone()));
        if let Some(left) = left.filter(|left| left.arrived > 0) {
            self.output.note("wormhole-unread", &unread(left.arrived));
        }
        let wormhole = name.as_str().to_owned();
        self.say(KeptReport::KeptEnded { wormhole, told })
    }

    /// Waits a moment for what becomes of a wormhole.
    async fn settle(&mut self, name: &WormholeName) -> Result<(), Failure> {
        let deadline = Instant::now() + PATIENCE;
        while Instant::now() < deadline {
            let info = self.look(name)?;
            if info.is_open || failure(&info).is_some() {
                return Ok(());
            }
            sleep(LOOK_INTERVAL).await;
        }
        Ok(())
    }
}

/// Whether one was made so long ago that the other side would have been heard of.
fn is_unheard_for_long(info: &WormholeInfo) -> bool {
    let until_ms = info.made_at_ms.saturating_add(2 * CODE_LIFE_MS);
    SystemClock.now_ms() >= until_ms
}

/// What is still to be read of one that is being ended.
fn unread(count: u64) -> String {
    format!("{count} that came before are not read yet; `sealpost wormhole keep tail` prints them.")
}

/// What keeps it from working, if something does.
fn failure(info: &WormholeInfo) -> Option<Failure> {
    match info.state {
        WormholeState::Ended(end) => Some(ended(info, end)),
        WormholeState::Stopped(end) => Some(kept_stopped(end)),
        _ => info.trouble.map(kept_trouble),
    }
}

/// Why one is over, and how much of this side that left unread.
fn ended(info: &WormholeInfo, end: WormholeEnd) -> Failure {
    match info.untaken {
        0 => kept_ended(end),
        count => kept_untaken(count),
    }
}

/// A wormhole, as it is listed.
fn row(info: &WormholeInfo) -> KeptRow {
    let reason = match info.state {
        WormholeState::Ended(end) | WormholeState::Stopped(end) => Some(end.code()),
        _ => None,
    };
    let works = match info.state {
        WormholeState::ByCode(_) => "waits for the code",
        WormholeState::Unheard => "was not heard of yet",
        WormholeState::Ending => "is being ended",
        _ => "works",
    };
    KeptRow {
        wormhole: info.name.as_str().to_owned(),
        name: called(info),
        state: info.state.code(),
        reason,
        trouble: info.trouble.map(|trouble| trouble.code()),
        relay: info.relay.to_text(),
        heard_ms: info.heard_ms,
        waiting: info.waiting,
        on_relay: info.on_relay,
        untaken: info.untaken,
        missed: info.missed,
        arrived: info.arrived,
        explained: failure(info).map_or_else(|| works.to_owned(), |failure| failure.what),
    }
}

/// What the other side is called, or the wormhole itself before it has told that.
fn called(info: &WormholeInfo) -> String {
    if info.peer_name.is_empty() {
        info.name.as_str().to_owned()
    } else {
        info.peer_name.clone()
    }
}

fn url(text: &str) -> Result<RelayUrl, Failure> {
    RelayUrl::parse(text).map_err(relay_url_error)
}

/// The next line to send; waits for ever where there is no input, or no more of it.
async fn next_line(lines: &mut Option<Lines>) -> Option<String> {
    match lines {
        Some(lines) => lines.next().await,
        None => std::future::pending().await,
    }
}

fn none() -> Failure {
    Failure::new(
        "wormhole-none",
        Exit::Group,
        "There is no wormhole yet.",
        "This profile keeps none.",
        "Make one with `sealpost wormhole keep new`, or `sealpost wormhole keep join` on the \
         other side.",
    )
}

fn needed(count: usize) -> Failure {
    Failure::new(
        "wormhole-needed",
        Exit::Input,
        "It isn't clear which wormhole is meant.",
        format!("This profile keeps {count}."),
        "Name one with --wormhole; `sealpost wormhole keep list` shows them.",
    )
}

fn ambiguous() -> Failure {
    Failure::new(
        "wormhole-ambiguous",
        Exit::Input,
        "It isn't clear which wormhole is meant.",
        "More than one other side has this name.",
        "Use the wormhole's own name with --wormhole; `sealpost wormhole keep list` shows it.",
    )
}

fn made_later() -> Failure {
    Failure::new(
        "wormhole-interrupted",
        Exit::Interrupted,
        "The other side isn't there yet.",
        "This command was interrupted. The code stays good for ten minutes.",
        "Run `sealpost wormhole keep tail` to go on waiting, or `sealpost wormhole keep end` to \
         give it up.",
    )
}

fn unheard() -> Failure {
    Failure::new(
        "wormhole-unheard",
        Exit::InVain,
        "The other side was never heard of.",
        "It had the same code, and perhaps doesn't know that it came to this.",
        "See whether the other side lists it. If not, end it here with `sealpost wormhole keep \
         end --forget` and make a new one.",
    )
}

fn unfinished() -> Failure {
    Failure::new(
        "wormhole-not-received",
        Exit::InVain,
        "The other side doesn't have it yet.",
        "It was not heard of in this time.",
        "Nothing is lost: it goes whenever the wormhole is open on this computer.",
    )
}

fn interrupted_send() -> Failure {
    Failure::new(
        "wormhole-send-interrupted",
        Exit::Interrupted,
        "It isn't known whether the relay has it.",
        "This command was interrupted.",
        "Nothing is lost: it goes whenever the wormhole is open on this computer.",
    )
}
