//! Push Sessions: opened when there is something to push, closed when there isn't.
//!
//! The core has at most one unanswered push or batch per recipient, so this module can't reorder a
//! recipient's messages. Every push gets exactly one outcome. A session is abandoned immediately
//! when the relay address or the network changes.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::frame::{Frame, Refusal};
use sealpost_protocol::wrapper::with_recipient;
use tokio::io::AsyncWriteExt;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::batcher::Batcher;
use super::dialect::DialectMemory;
use super::fallback::Port;
use super::handshake::{HandshakeFault, Open, open_push, probe};
use super::registrar::Job;
use super::{Report, Reporter, SessionFault};
use crate::core::group::step::{Push, PushOutcome};
use crate::core::status::ConnectFailure::{self, NameNotFound, NoAnswer, Refused};
use crate::core::timing::PUSHES_IN_FLIGHT_MAX;
use crate::net::dial::{Dialler, moved};
use crate::net::timing::Timing;
use crate::os::mutex::lock;

/// Why the latest attempt to push failed to reach the relay. Clones share the value.
#[derive(Clone, Default)]
pub(crate) struct PushFailure(Arc<Mutex<Option<ConnectFailure>>>);

impl PushFailure {
    /// Returns the failure, or `None` if the latest attempt reached the relay.
    pub(crate) fn last(&self) -> Option<ConnectFailure> {
        *lock(&self.0)
    }

    pub(super) fn set(&self, failure: Option<ConnectFailure>) {
        *lock(&self.0) = failure;
    }
}

/// The task that pushes the actor's envelopes to the relay and reports each outcome.
pub(crate) struct Pusher {
    /// The current relay address. Any update ends the running session.
    pub(crate) relays: watch::Receiver<Option<RelayAddress>>,
    /// Each item holds pushes for one recipient. An empty one asks for [`Report::BatchSupport`].
    pub(crate) pushes: UnboundedReceiver<Vec<Push>>,
    pub(crate) report: Reporter,
    pub(crate) failure: PushFailure,
    /// The channel to the registrar, which retries pushes that the relay refused temporarily.
    pub(crate) registrar: UnboundedSender<Job>,
    pub(crate) dialler: Dialler,
    pub(crate) dialect: DialectMemory,
    /// Whether the relay has refused a wrapper as malformed, as TrueSeal's does unless the wrapper
    /// names its recipient. The dialect is no proof of that, because our relay speaks both.
    pub(crate) names_recipients: bool,
    pub(crate) timing: Timing,
}

/// Why a session stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stop {
    /// Nothing is left to do.
    Done,
    /// The session is too old to start another push. Queued pushes go into the next session.
    Old,
    /// The connection failed, or the relay sent an invalid frame.
    Broken(ConnectFailure),
    /// The relay address or the network changed.
    Moved,
}

impl Pusher {
    /// Runs until the actor drops its end of the channels.
    pub(crate) async fn run(mut self) {
        // Single pushes and batches use separate connections, and neither waits for the other.
        let (singles, singles_rx) = unbounded_channel();
        let (batches, batches_rx) = unbounded_channel();
        let mut incoming = std::mem::replace(&mut self.pushes, singles_rx);
        let dispatch = async move {
            while let Some(pushes) = incoming.recv().await {
                drop(match pushes.len() {
                    1 => singles.send(pushes),
                    _ => batches.send(pushes),
                });
            }
        };
        let batcher = Batcher::beside(&self, batches_rx);
        tokio::join!(dispatch, self.push_singles(), batcher.run());
    }

    async fn push_singles(mut self) {
        let mut queue = VecDeque::new();
        loop {
            if queue.is_empty() {
                match self.pushes.recv().await {
                    Some(push) => queue.extend(push),
                    None => return,
                }
            }
            self.names_recipients &= matches!(self.relays.has_changed(), Ok(false));
            let relay = self.relays.borrow_and_update().clone();
            let mut relays = self.relays.clone();
            let open = match relay {
                None => Err(ConnectFailure::NoRelay.into()),
                Some(relay) => tokio::select! {
                    open = self.connect(&relay) => open,
                    changed = relays.changed() => match changed {
                        // The relay or the network changed while connecting, so start over.
                        Ok(()) => continue,
                        Err(_) => return,
                    },
                },
            };
            match open {
                Ok(open) => {
                    self.failure.set(None);
                    let stop = self.run_session(open, &mut queue).await;
                    tracing::debug!(?stop, "push session ended");
                    if let Stop::Broken(failure) = stop {
                        self.fail(&mut queue, failure.into());
                    }
                }
                Err(fault) => {
                    tracing::debug!(?fault, "no push session");
                    self.fail(&mut queue, fault);
                }
            }
        }
    }

    /// Reports every queued push as failed with `fault`. The core decides when to retry.
    fn fail(&mut self, queue: &mut VecDeque<Push>, fault: SessionFault) {
        self.failure.set(match fault {
            SessionFault::Failed(failure) => Some(failure),
            // The relay was reached. The version mismatch is reported as a connection state.
            SessionFault::Unsupported { .. } => None,
        });
        while let Ok(push) = self.pushes.try_recv() {
            queue.extend(push);
        }
        for push in queue.drain(..) {
            (self.report)(Report::Pushed(push.id, fault.push_outcome()));
        }
    }

    /// Runs one session. Pushes that are still in flight at its end are reported as unanswered.
    async fn run_session(&mut self, open: Open, queue: &mut VecDeque<Push>) -> Stop {
        let (mut relays, ip_route) = (self.relays.clone(), open.ip_route);
        let mut unanswered = VecDeque::new();
        let stop = tokio::select! {
            // Poll the session first, so that an answer that has already arrived isn't lost.
            biased;
            stop = self.exchange(open, queue, &mut unanswered) => stop,
            _ = relays.changed() => Stop::Moved,
            () = moved(ip_route) => Stop::Moved,
        };
        for push in unanswered {
            (self.report)(Report::Pushed(push.id, PushOutcome::Unanswered));
        }
        stop
    }

    async fn exchange(
        &mut self,
        mut open: Open,
        queue: &mut VecDeque<Push>,
        unanswered: &mut VecDeque<Push>,
    ) -> Stop {
        let begun = Instant::now();
        let (start_until, end) = (
            begun + self.timing.push_start,
            begun + self.timing.push_session,
        );
        loop {
            let is_young = Instant::now() < start_until;
            while is_young && unanswered.len() < PUSHES_IN_FLIGHT_MAX {
                let Some(push) = queue.pop_front() else { break };
                if let Err(stop) = self.start(&mut open, push, unanswered, end).await {
                    return stop;
                }
            }
            let is_idle = unanswered.is_empty();
            if is_idle && !is_young {
                return Stop::Old;
            }
            let wake_at = if is_idle {
                Instant::now() + self.timing.push_linger
            } else {
                end
            };
            tokio::select! {
                record = open.records.next() => match record {
                    // The relay may close an idle session first, which is not a failure.
                    Err(_) if is_idle => return Stop::Done,
                    Err(failure) => return Stop::Broken(failure),
                    Ok(record) => {
                        let answer = answer(&mut open, &record);
                        match (answer, unanswered.pop_front()) {
                            (Some(outcome), Some(push)) => queue.extend(self.finish(push, outcome)),
                            (_, push) => {
                                unanswered.extend(push);
                                (self.report)(Report::BadFrame);
                                return Stop::Broken(ConnectFailure::SomethingElse);
                            }
                        }
                    }
                },
                push = self.pushes.recv() => match push {
                    Some(push) => queue.extend(push),
                    None => return Stop::Done,
                },
                () = sleep_until(wake_at) => {
                    return if is_idle { Stop::Done } else { Stop::Broken(ConnectFailure::Lost) };
                }
            }
        }
    }

    async fn start(
        &self,
        open: &mut Open,
        mut push: Push,
        unanswered: &mut VecDeque<Push>,
        end: Instant,
    ) -> Result<(), Stop> {
        if self.names_recipients
            && let Some(named) = with_recipient(&push.envelope, &push.recipient)
        {
            push.envelope = named;
        }
        let frame = Frame::Push {
            recipient: push.recipient,
            envelope: &push.envelope,
        };
        let Ok(record) = open.sealer.seal(&frame) else {
            // The envelope doesn't fit into a frame, so no relay could accept it.
            (self.report)(Report::Pushed(
                push.id,
                PushOutcome::Refused(Refusal::TooLarge),
            ));
            return Ok(());
        };
        unanswered.push_back(push);
        match timeout_at(end, open.writer.write_all(&record)).await {
            Ok(Ok(())) => Ok(()),
            _ => Err(Stop::Broken(ConnectFailure::Lost)),
        }
    }

    /// Passes on the relay's answer. Returns the push if it is to be sent again.
    fn finish(&mut self, push: Push, outcome: PushOutcome) -> Option<Push> {
        if outcome == PushOutcome::Refused(Refusal::Malformed)
            && with_recipient(&push.envelope, &push.recipient).is_some()
        {
            self.names_recipients = true;
            return Some(push);
        }
        let id = push.id;
        if let PushOutcome::Refused(refusal) = outcome
            && !refusal.is_permanent()
            && self
                .registrar
                .send(Job::Repeat(vec![push], refusal))
                .is_ok()
        {
            return None;
        }
        (self.report)(Report::Pushed(id, outcome));
        None
    }

    async fn connect(&self, relay: &RelayAddress) -> Result<Open, SessionFault> {
        let (dialler, timing) = (&self.dialler, &self.timing);
        let open = |peer| {
            let handshake = move |raw| open_push(timing, peer, raw);
            dialler.open(timing, relay, Port::Push, handshake)
        };
        let opened = self.dialect.open(*relay.public_key(), &self.report, open);
        match opened.await {
            Ok(opened) => Ok(opened),
            Err(HandshakeFault::Silent) => Err(self.explain_silence(relay).await),
            Err(HandshakeFault::Known(fault)) => Err(fault),
        }
    }

    /// Finds out why the push port closed without a reply. A relay does that both when it is full
    /// and when it has a different key. Probing its receive port distinguishes the two cases.
    async fn explain_silence(&self, relay: &RelayAddress) -> SessionFault {
        let (dialler, timing) = (&self.dialler, &self.timing);
        let open = |peer| {
            let handshake = move |raw| probe(timing, peer, raw);
            dialler.open(timing, relay, Port::Receive, handshake)
        };
        let probed = self.dialect.open(*relay.public_key(), &self.report, open);
        match probed.await.err().map(HandshakeFault::fault) {
            // The push port accepted a connection, so don't report the relay as unreachable.
            None | Some(SessionFault::Failed(NameNotFound | Refused | NoAnswer)) => {
                ConnectFailure::Unavailable.into()
            }
            Some(fault) => fault,
        }
    }
}

/// Decodes the relay's answer to the oldest push in flight. Returns `None` for any other record.
fn answer(open: &mut Open, record: &[u8]) -> Option<PushOutcome> {
    let plain = open.opener.open(record).ok()?;
    match Frame::decode(&plain) {
        Ok(Frame::Ack) => Some(PushOutcome::Stored),
        Ok(Frame::Error(refusal)) => Some(PushOutcome::Refused(refusal)),
        _ => None,
    }
}
