//! Sends batches in an extension session that lasts as long as a burst (`docs/wire/extensions.md`).
//!
//! The session never carries a token or a proof, so it is as anonymous as a Push Session. Batches
//! for different recipients are pipelined. An empty batch stands for the question whether the relay
//! takes batches.

use std::collections::VecDeque;

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::extension::{Rejection, RelayInfo, Request, Response};
use sealpost_protocol::limit::BATCH_BYTES_MAX;
use tokio::sync::mpsc::error::SendError;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender};
use tokio::sync::watch;
use tokio::time::sleep;

use super::extension::ExtensionSession;
use super::push::{PushFailure, Pusher};
use super::registrar::Job;
use super::{Report, Reporter, SessionFault, batch};
use crate::core::group::step::{Push, PushOutcome};
use crate::core::status::ConnectFailure;
use crate::net::dial::{Dialler, moved};
use crate::net::timing::Timing;

/// No batch is started while this many bytes are unanswered. At 128 kbit/s, they and one more batch
/// take 6 s, so the last batch of a session is answered before the relay's deadline.
const WINDOW_BYTES: usize = 2 * BATCH_BYTES_MAX;

/// The part of a [`Pusher`] that sends batches.
pub(super) struct Batcher {
    relays: watch::Receiver<Option<RelayAddress>>,
    batches: UnboundedReceiver<Vec<Push>>,
    report: Reporter,
    failure: PushFailure,
    registrar: UnboundedSender<Job>,
    dialler: Dialler,
    timing: Timing,
    queue: VecDeque<Vec<Push>>,
    unanswered: VecDeque<Vec<Push>>,
}

/// Why the waiting batches can't be sent.
#[derive(Clone, Copy, Debug)]
enum Fault {
    Failed(ConnectFailure),
    /// The relay doesn't take batches.
    Unsupported,
}

impl From<ConnectFailure> for Fault {
    fn from(failure: ConnectFailure) -> Self {
        Self::Failed(failure)
    }
}

impl Batcher {
    pub(super) fn beside(pusher: &Pusher, batches: UnboundedReceiver<Vec<Push>>) -> Self {
        Self {
            relays: pusher.relays.clone(),
            batches,
            report: pusher.report.clone(),
            failure: pusher.failure.clone(),
            registrar: pusher.registrar.clone(),
            dialler: pusher.dialler.clone(),
            timing: pusher.timing,
            queue: VecDeque::new(),
            unanswered: VecDeque::new(),
        }
    }

    /// Runs until one of its channels is closed.
    pub(super) async fn run(mut self) {
        loop {
            if self.queue.is_empty() {
                match self.batches.recv().await {
                    Some(pushes) => self.queue.push_back(pushes),
                    None => return,
                }
            }
            let relay = self.relays.borrow_and_update().clone();
            let mut relays = self.relays.clone();
            tokio::select! {
                // A batch that follows a change of the relay must not go to the previous one.
                biased;
                changed = relays.changed() => if changed.is_err() {
                    return;
                },
                result = Box::pin(self.run_session(relay)) => if let Err(fault) = result {
                    self.fail(fault);
                },
            }
            for pushes in self.unanswered.drain(..) {
                if pushes.is_empty() {
                    (self.report)(Report::BatchSupport(false));
                }
                let unanswered = |id| Report::Pushed(id, PushOutcome::Unanswered);
                batch::report_failed(&self.report, &pushes, unanswered);
            }
        }
    }

    /// Gives up on every waiting batch. The core decides when to retry.
    fn fail(&mut self, fault: Fault) {
        tracing::debug!(?fault, "no session for batches");
        self.unanswered.append(&mut self.queue);
        while let Ok(pushes) = self.batches.try_recv() {
            self.unanswered.push_back(pushes);
        }
        if self.unanswered.iter().any(|pushes| !pushes.is_empty()) {
            match fault {
                Fault::Failed(failure) => self.failure.set(Some(failure)),
                Fault::Unsupported => (self.report)(Report::BatchSupport(false)),
            }
        }
    }

    /// Runs one session. Unless it fails, the batches that are still queued go into the next.
    async fn run_session(&mut self, relay: Option<RelayAddress>) -> Result<(), Fault> {
        let relay = relay.ok_or(ConnectFailure::NoRelay)?;
        let session = match ExtensionSession::open(&self.dialler, &self.timing, &relay).await {
            Ok(Some(session)) => session,
            Ok(None) | Err(SessionFault::Unsupported { .. }) => return Err(Fault::Unsupported),
            Err(SessionFault::Failed(failure)) => return Err(failure.into()),
        };
        self.failure.set(None);
        let (ip_route, lifetime) = (session.ip_route, self.timing.push_session);
        tokio::select! {
            biased;
            result = self.exchange(session) => result,
            () = moved(ip_route) => Ok(()),
            () = sleep(lifetime) => Err(ConnectFailure::Lost.into()),
        }
    }

    async fn exchange(&mut self, mut session: ExtensionSession) -> Result<(), Fault> {
        loop {
            let is_young = session.age() < self.timing.push_start;
            if is_young
                && self.unanswered_bytes() < WINDOW_BYTES
                && let Some(pushes) = self.queue.pop_front()
            {
                let question = Request::Info { token: None };
                let request = batch::of(&pushes).map_or(question, Request::PushBatch);
                self.unanswered.push_back(pushes);
                session.send(&request).await?;
                continue;
            }
            let is_idle = self.unanswered.is_empty();
            if is_idle && !is_young {
                return Ok(());
            }
            tokio::select! {
                biased;
                response = session.response() => match response {
                    // The relay may close an idle session first, which is not a failure.
                    Err(_) if is_idle => return Ok(()),
                    response => self.finish(response?)?,
                },
                pushes = self.batches.recv() => match pushes {
                    Some(pushes) => self.queue.push_back(pushes),
                    None => return Ok(()),
                },
                () = sleep(self.timing.push_linger), if is_idle => return Ok(()),
            }
        }
    }

    fn unanswered_bytes(&self) -> usize {
        let pushes = self.unanswered.iter().flatten();
        pushes.map(|push| push.envelope.len()).sum()
    }

    /// Applies a response to the oldest unanswered batch, which stays unanswered after an error.
    fn finish(&mut self, response: Response) -> Result<(), Fault> {
        let rejection = match (self.unanswered.front_mut(), response) {
            (_, Response::Rejected(Rejection::Unsupported)) => return Err(Fault::Unsupported),
            (Some(pushes), _) if !pushes.is_empty() => {
                batch::report_stored(&self.report, pushes, response)?
            }
            (Some(_), Response::Info(info)) => {
                let has_batches = info.features & RelayInfo::BATCHES != 0;
                (self.report)(Report::BatchSupport(has_batches));
                None
            }
            _ => return Err(ConnectFailure::SomethingElse.into()),
        };
        if let (Some(rest), Some(rejection)) = (self.unanswered.pop_front(), rejection) {
            self.refuse(rest, rejection);
        }
        Ok(())
    }

    /// Passes the refused rest of a batch to the registrar, if the sender's tokens could help.
    fn refuse(&self, rest: Vec<Push>, rejection: Rejection) {
        let refusal = rejection.refusal();
        let refused = |id| Report::Pushed(id, PushOutcome::Refused(refusal));
        if refusal.is_permanent() {
            batch::report_failed(&self.report, &rest, refused);
        } else if let Err(SendError(Job::Repeat(rest, _))) =
            self.registrar.send(Job::Repeat(rest, refusal))
        {
            batch::report_failed(&self.report, &rest, refused);
        }
    }
}
