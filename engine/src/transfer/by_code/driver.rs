//! The task of an exchange. It runs the hand-over, and then [`FileExchange`] if files are offered.

use std::sync::Arc;

use sealpost_protocol::wormhole::body::Transfer;
use sealpost_protocol::wormhole::files::FileMessage;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use super::job::{Content, Job, failure_of};
use super::status::{FileStatus, Status};
use crate::core::wormhole::WormholeEnd;
use crate::core::wormhole::file_exchange::{Action, FileExchange, FileFailure, State};
use crate::core::wormhole::hand_over::Stage;
use crate::net::vetting::Scope;
use crate::transfer::payload::{Payload, PayloadWriter, check_limits};
use crate::transfer::{Changes, Destination, blocking, joined};
use crate::wormhole::course::{Course, Input};
use crate::wormhole::transit::Transit;
use crate::wormhole::{MeetingEvent, Server, nap};

pub(super) enum Call {
    Keep,
    Accept(Destination),
    Decline,
    Cancel,
}

impl From<Call> for Option<Input> {
    fn from(call: Call) -> Self {
        match call {
            Call::Keep => Some(Input::Keep),
            Call::Cancel => Some(Input::Cancel),
            Call::Accept(_) | Call::Decline => None,
        }
    }
}

type Calls = mpsc::UnboundedReceiver<Call>;

pub(super) async fn run(
    mut course: Course,
    mut files: Option<Files>,
    mut calls: Calls,
    status: watch::Sender<Status>,
) {
    let takes_over = |course: &Course, input: &Input| {
        (files.as_mut()).is_some_and(|files| files.takes_over(course, input))
    };
    let report = |standing| {
        status.send_if_modified(|status| status.set_standing(standing));
    };
    course.run(&mut calls, takes_over, report).await;
    if let Some(files) = files.filter(|_| course.standing().end().is_none()) {
        files.run(&mut course, calls, &status).await;
    }
    course.meeting.wait().await;
}

/// The shell of a [`FileExchange`].
pub(super) struct Files {
    machine: FileExchange,
    server: Server,
    /// The content and the listener, until the job takes them.
    content: Option<Content>,
    transit: Option<Transit>,
    job: JoinSet<Result<(), FileFailure>>,
    stop: CancellationToken,
}

impl Files {
    /// Creates the sender's side, or without a payload the recipient's.
    pub(super) fn new(server: Server, payload: Option<Payload>) -> Self {
        let offer = payload.as_ref().map(|payload| payload.offer().clone());
        Self {
            machine: offer.map_or_else(FileExchange::recipient, FileExchange::sender),
            server,
            content: payload.map(|payload| Content::Outgoing(Box::new(payload))),
            transit: None,
            job: JoinSet::new(),
            stop: CancellationToken::new(),
        }
    }

    pub(super) fn outgoing_status(&self) -> Option<FileStatus> {
        let Some(Content::Outgoing(payload)) = &self.content else {
            return None;
        };
        let changes = payload.changes().clone();
        Some(FileStatus::offered(payload.offer(), changes))
    }

    /// Shows an input of the hand-over to the machine, unless a text has already arrived.
    fn takes_over(&mut self, course: &Course, input: &Input) -> bool {
        if let Input::Event(MeetingEvent::Said(event)) = input
            && course.standing().stage != Stage::Arrived
        {
            self.machine.handle_event(event, course.clock.now_ms());
        }
        self.machine.state() != State::Watching
    }

    async fn run(mut self, course: &mut Course, mut calls: Calls, status: &watch::Sender<Status>) {
        // A runtime that shuts down waits for the job's blocking thread.
        let _stop_on_drop = self.stop.clone().drop_guard();
        let clock = Arc::clone(&course.clock);
        status.send_modify(|status| self.present_offer(status, clock.now_ms()));
        let mut has_handle = true;
        loop {
            for action in self.machine.drain() {
                self.perform(action, course, status).await;
            }
            if let State::Ended(outcome) = self.machine.state() {
                // Only this end makes the wormhole deliver a final `error` before it leaves.
                course.meeting.leave(WormholeEnd::Done);
                return status.send_modify(|status| status.set_outcome(outcome, clock.now_ms()));
            }
            tokio::select! {
                call = calls.recv(), if has_handle => {
                    has_handle = call.is_some();
                    self.handle_call(call.unwrap_or(Call::Cancel)).await;
                }
                Some(event) = course.meeting.next() => {
                    if let MeetingEvent::Said(event) = event {
                        self.machine.handle_event(&event, clock.now_ms());
                    }
                }
                Some(ended) = self.job.join_next() => {
                    let result = joined(std::future::ready(ended)).await;
                    self.machine.handle_job_end(result, clock.now_ms());
                }
                () = nap(self.machine.next_timer(), clock.now_ms()) => {
                    self.machine.handle_timer(clock.now_ms());
                }
            }
        }
    }

    /// Reports the offer. One that exceeds the limits is refused without asking the user.
    fn present_offer(&mut self, status: &mut Status, now_ms: u64) {
        status.standing.stage = Stage::Passing;
        status.standing.since_ms = now_ms;
        if let Some(offer) = self.machine.open_offer() {
            status.files = Some(FileStatus::offered(offer, Changes::default()));
            if let Err(failure) = check_limits(offer).map_err(failure_of) {
                self.machine.refuse(failure);
                status.set_outcome(Err(failure), now_ms);
            }
        }
    }

    async fn handle_call(&mut self, call: Call) {
        match (call, self.machine.open_offer().cloned()) {
            (Call::Accept(destination), Some(offer)) => {
                let bytes = offer.stream_bytes;
                match blocking(move || PayloadWriter::create(&offer, destination)).await {
                    Ok(writer) => {
                        self.content = Some(Content::Incoming(Box::new(writer), bytes));
                        self.machine.accept();
                    }
                    Err(error) => self.machine.refuse(failure_of(error)),
                }
            }
            (Call::Decline, _) => self.machine.refuse(FileFailure::Declined),
            (Call::Cancel, _) => self.machine.cancel(),
            (Call::Accept(_) | Call::Keep, _) => {}
        }
    }

    async fn perform(&mut self, action: Action, course: &Course, status: &watch::Sender<Status>) {
        let message = match action {
            Action::Listen(role) => {
                let setup = course
                    .meeting
                    .transit()
                    .expect("offers follow the key exchange");
                let transit = self.transit.insert(self.server.open_transit(role, setup));
                FileMessage::Transit(transit.hints()).encode()
            }
            Action::Send(message) => message.encode(),
            Action::SendError(reason) => Transfer::Refused(reason.to_owned()).encode(),
            Action::Start(hints) => {
                let parts = self.transit.take().zip(self.content.take());
                let (transit, content) = parts.expect("the job starts once, after `Listen`");
                let job = Job::new(status.clone(), Arc::clone(&course.clock), self.stop.clone());
                let scope = Scope::of_url(self.server.mailbox());
                let connecting = async move { transit.connect(&hints, scope).await };
                self.job.spawn(job.run(connecting, content));
                return;
            }
            Action::Stop => return self.stop.cancel(),
        };
        // This fails only if the wormhole has ended, which an event reports.
        let _ = course.meeting.send(message).await;
    }
}
