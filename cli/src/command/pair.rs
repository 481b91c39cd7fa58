//! `pair`: opens a pairing window, shows the invitation and admits one device.
//!
//! The window closes when a device is accepted, when its time is over, on `pair --cancel`, and
//! whenever this command ends.

use std::collections::BTreeSet;
use std::time::{Duration, SystemTime};

use sealpost_client::event::Event;
use sealpost_client::rpc::socket_path;
use sealpost_client::view::{
    self, GroupStatus, GroupView, JoinRequestView, MemberView, PairingClosed,
};
use sealpost_client::{Error, ErrorCode};
use tokio::time::{Instant, sleep};

use super::hand_over::HandOver;
use crate::arguments::{History, Pair};
use crate::failure::{Exit, Failure};
use crate::interrupt::interrupted;
use crate::invocation::{Invocation, POLL_INTERVAL, pause, poll_until};
use crate::open_group::{OpenGroup, check_connection, check_not_ended, track_connection};
use crate::open_invitation::{OpenInvitation, withdraw};
use crate::progress::Progress;
use crate::question::Question;
use crate::report::Report;

const ACCEPT: Question = Question::new("accept");

/// How long the upload of a history may stand still before it is left to a later command.
const UPLOAD_STALL: Duration = Duration::from_secs(30);

/// How long after its admission a device may take to announce itself, before the offer of its
/// history is left to a later command.
const ANNOUNCEMENT_TIMEOUT: Duration = Duration::from_secs(10);

/// An invitation while this command shows it.
struct Invitation<'a> {
    group: &'a OpenGroup<'a>,
    args: &'a Pair,
    link: String,
    /// By the time of day, which goes on while the computer sleeps.
    expires: SystemTime,
    mark: &'a OpenInvitation,
    seen: BTreeSet<String>,
    /// The request that the user is being asked about.
    asked: Option<JoinRequestView>,
    connection_error: Option<Error>,
}

pub(super) async fn run(cli: &Invocation, args: &Pair) -> Result<(), Failure> {
    let folder = cli.setup()?.directory();
    if args.cancel {
        // A `pair` that was killed has left its invitation open in the holder, if there is one.
        if !withdraw(&folder).await? && socket_path(&folder).exists() {
            for group in cli.undamaged_groups(args.group.group.as_ref()).await?.0 {
                group.api.cancel_pairing(group.args()).await?;
            }
        }
        return cli.output.print(Report::InvitationCancelled);
    }
    let group = cli.group(args.group.group.as_ref()).await?;
    // This command keeps the profile, so the daemon couldn't start while the invitation is open.
    if group.needs_daemon().await? {
        return Err(Failure::new("relay-needs-daemon", Exit::Profile));
    }
    if args.history != History::None {
        // A device can be admitted only once.
        group.api.check_history(group.args()).await?;
    }
    let mark = OpenInvitation::mark(&folder)?;
    group.receive().await?;
    // A fresh token: `--accept` must not admit whoever has an earlier invitation.
    group.api.cancel_pairing(group.args()).await?;
    group.api.start_pairing(group.args()).await?;
    let link = open_link(&group.view().await?).ok_or(Error::new(ErrorCode::RelayNeeded))?;
    let expires = SystemTime::now() + Duration::from_secs(args.good_for);
    let mut invitation = Invitation {
        group: &group,
        args,
        link,
        expires,
        mark: &mark,
        seen: BTreeSet::new(),
        asked: None,
        connection_error: None,
    };
    let outcome = invitation.show().await;
    if group
        .view()
        .await
        .is_ok_and(|view| open_link(&view).is_some_and(|link| invitation.has_link(&link)))
    {
        // It expires by itself if this fails.
        let _ = group.api.cancel_pairing(group.args()).await;
    }
    outcome
}

impl Invitation<'_> {
    /// Compares only the tokens, because a link changes when its relay moves or fails.
    fn has_link(&self, link: &str) -> bool {
        link.rsplit('#').next() == self.link.rsplit('#').next()
    }

    async fn show(&mut self) -> Result<(), Failure> {
        let (args, output, end) = (self.args, self.group.output, interrupted());
        let mut code = match args.code {
            true => Some(HandOver::invitation(&self.link, args.web.as_deref(), output).await?),
            false => None,
        };
        if !args.no_qr {
            output.draw(&self.link)?;
        }
        let outside = self.group.api.outside_invitation(self.group.args()).await;
        output.print(Report::Invitation {
            link: self.link.clone(),
            // The loop below reports an invitation that has closed.
            outside_link: outside.ok().flatten().map(|outside| outside.link),
            minutes: args.good_for.div_ceil(60),
            seconds: args.good_for,
        })?;
        let outcome = self.answer_requests(&mut code, end).await;
        if let Some(code) = code {
            code.close().await;
        }
        outcome
    }

    async fn answer_requests(
        &mut self,
        code: &mut Option<HandOver>,
        mut end: impl Future<Output = ()> + Unpin,
    ) -> Result<(), Failure> {
        let (group, output, mut lines) = (self.group, self.group.output, None);
        check_connection(group.view().await?.connection_error, output)?;
        loop {
            let mut view = group.view().await?;
            if view.pairing.is_none()
                && !matches!(view.status, GroupStatus::Member | GroupStatus::New)
            {
                view = group.view_after_end().await?;
            }
            if view.pairing_closed == Some(PairingClosed::Accepted) {
                // In the app's window, which shows the same request.
                let name = self.asked.take().map(|request| request.name);
                return self.print_accepted(name.unwrap_or_default()).await;
            }
            if let Some(request) = self.next_request(view)? {
                if self.args.accept {
                    return self.accept(request).await;
                }
                self.asked = Some(request);
                ACCEPT.ask(output)?;
            }
            tokio::select! {
                event = group.next_event() => match event {
                    Event::Connection { error, .. } => check_connection(error, output)?,
                    event => output.print_all(admission_report(event))?,
                },
                answer = ACCEPT.answer(&mut lines, output), if self.asked.is_some() => {
                    match (answer?, self.asked.take()) {
                        (true, Some(request)) => return self.accept(request).await,
                        (false, Some(request)) => self.dismiss(request).await?,
                        (_, None) => {}
                    }
                }
                handed = HandOver::offer(code) => handed?,
                () = sleep(POLL_INTERVAL * 4) => {}
                () = &mut end => return Err(pairing_cancelled("interrupted")),
            }
        }
    }

    /// Prints and returns a request that is new, unless a question is open. Fails once the
    /// invitation has to close.
    fn next_request(&mut self, view: GroupView) -> Result<Option<JoinRequestView>, Failure> {
        track_connection(&view, &mut self.connection_error);
        if self.mark.is_withdrawn() {
            return Err(pairing_cancelled("withdrawn"));
        }
        if SystemTime::now() >= self.expires || view.pairing_closed == Some(PairingClosed::Expired)
        {
            return Err(Failure::new("invitation-expired", Exit::TimedOut)
                .with_cause(self.connection_error.take()));
        }
        if view.pairing.is_none() {
            check_not_ended(&view)?;
        }
        let pairing = view.pairing.filter(|pairing| self.has_link(&pairing.link));
        let mut requests = pairing
            .ok_or_else(|| pairing_cancelled("elsewhere"))?
            .requests
            .into_iter();
        let new =
            requests.find(|request| self.asked.is_none() && self.seen.insert(request.id.clone()));
        if let Some(request) = new.clone() {
            self.group.output.print(Report::JoinRequest {
                name: request.name,
                words: request.words,
                looks_like: request.looks_like,
            })?;
        }
        Ok(new)
    }

    async fn accept(&self, request: JoinRequestView) -> Result<(), Failure> {
        let args = view::AcceptRequest {
            group: self.group.id.clone(),
            request: request.id,
            history: match self.args.history {
                History::None => view::HistoryChoice::None,
                History::Month => view::HistoryChoice::Month,
                History::All => view::HistoryChoice::All,
            },
        };
        let earlier = self.group.view().await?.members;
        let accepted = self.group.api.accept_request(args).await?;
        let deadline = Instant::now() + ANNOUNCEMENT_TIMEOUT;
        self.print_accepted(request.name.clone()).await?;
        if let Some(error) = accepted.history_error {
            let failure = Failure::from(error);
            return Err(
                Failure::new("history-not-sent", failure.exit).with("cause", failure.cause())
            );
        }
        if self.args.history == History::None {
            return Ok(());
        }
        let (messages, uploaded) = (accepted.history_messages, self.upload_history().await?);
        let is_held = || self.is_offer_held(&earlier);
        let pending = if messages > 0 && uploaded {
            tokio::select! {
                held = poll_until(self.group.api, deadline, is_held, |held| !held) => held?,
                () = interrupted() => true,
            }
        } else {
            messages > 0 && is_held().await?
        };
        let uploaded = uploaded && (pending || self.group.flush().await);
        self.group.output.print(Report::HistorySent {
            name: request.name,
            messages,
            uploaded,
            pending,
        })
    }

    /// Whether the engine holds a history's offer back, because the member that isn't among the
    /// `earlier` ones isn't known to be up to date. The offer has the key to the whole history.
    async fn is_offer_held(&self, earlier: &[MemberView]) -> Result<bool, Error> {
        let mut members = self.group.view().await?.members;
        members.retain(|one| earlier.iter().all(|known| known.id != one.id));
        Ok(members.iter().any(|one| !one.applies_changes))
    }

    /// Shows the upload's progress for as long as it advances. Returns whether it is complete.
    async fn upload_history(&self) -> Result<bool, Failure> {
        let (mut progress, mut end) = (Progress::new(self.group.output, 0), interrupted());
        let (mut done_bytes, mut advanced) = (0, Instant::now());
        while let Some(history) = self
            .group
            .view()
            .await?
            .history_transfer
            .filter(|history| history.own)
        {
            progress.show(&history.transfer);
            let before = std::mem::replace(&mut done_bytes, history.transfer.done_bytes);
            // One chunk can take minutes. The state changes if its bytes stop moving.
            if before != done_bytes || history.transfer.state == view::TransferState::Uploading {
                advanced = Instant::now();
            } else if advanced.elapsed() > UPLOAD_STALL {
                return Ok(false);
            }
            tokio::select! {
                () = pause(self.group.api) => {}
                () = &mut end => return Ok(false),
            }
        }
        let (group, before, limit) = (self.group.id.clone(), None, 1);
        let lines = self
            .group
            .api
            .membership_history(view::ReadHistory {
                group,
                before,
                limit,
            })
            .await?;
        match lines.entries.first().map(|line| line.kind) {
            Some(view::HistoryKind::HistoryFailed) => {
                Err(Failure::new("history-not-sent", Exit::Relay))
            }
            _ => Ok(true),
        }
    }

    async fn print_accepted(&self, name: String) -> Result<(), Failure> {
        let (output, delivered) = (self.group.output, self.group.flush().await);
        output.print(Report::Accepted { name, delivered })
    }

    async fn dismiss(&self, request: JoinRequestView) -> Result<(), Failure> {
        let JoinRequestView { id, name, .. } = request;
        let group = self.group.id.clone();
        self.group
            .api
            .dismiss_request(view::JoinRequestIn { group, request: id })
            .await?;
        self.group.output.print(Report::Dismissed { name })
    }
}

/// The report for an event about a device that isn't admitted after all.
pub(super) fn admission_report(event: Event) -> Option<Report> {
    match event {
        Event::StaleRequest { request, .. } => Some(Report::StaleRequest {
            name: request.name,
            reason: request.spent,
        }),
        Event::AdmissionDropped { admission, .. } => Some(Report::AdmissionDropped {
            name: admission.name,
            reason: admission.reason,
        }),
        _ => None,
    }
}

fn open_link(view: &GroupView) -> Option<String> {
    view.pairing.as_ref().map(|pairing| pairing.link.clone())
}

fn pairing_cancelled(reason: &str) -> Failure {
    Failure::new("pairing-cancelled", Exit::Interrupted).with("reason", reason)
}
