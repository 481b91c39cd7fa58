//! Push Sessions: opened when there is something to push, closed when there isn't.
//!
//! The core keeps at most one push per recipient and 32 in all unanswered, so order per
//! recipient holds whatever happens here. Every push gets exactly one outcome. A session whose
//! relay or network changes is given up at once, whatever it waits for.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use sealpost_protocol::frame::Frame;
use tokio::io::AsyncWriteExt;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::dialect::DialectMemory;
use super::fallback::Port;
use super::handshake::{HandshakeFault, Open, open_push, probe};
use super::registrar::Job;
use super::{Report, Reporter, SessionFault};
use crate::core::status::ConnectFailure::{self, NameNotFound, NoAnswer, Refused};
use crate::core::step::{Push, PushOutcome};
use crate::core::timing::PUSHES_IN_FLIGHT_MAX;
use crate::net::dial::{Dialler, IpRoute, Reader, Writer, moved};
use crate::net::timing::Timing;
use crate::os::mutex::lock;
use sealpost_protocol::address::RelayAddress;
use sealpost_protocol::frame::Refusal;

/// Why the last attempt to push found no relay.
#[derive(Clone, Default)]
pub(crate) struct PushFailure(Arc<Mutex<Option<ConnectFailure>>>);

impl PushFailure {
    /// The failure, or `None` when the last attempt found the relay.
    pub(crate) fn last(&self) -> Option<ConnectFailure> {
        *lock(&self.0)
    }

    fn set(&self, failure: Option<ConnectFailure>) {
        *lock(&self.0) = failure;
    }
}

/// Pushes what it is given.
pub(crate) struct Pusher {
    /// Where to; a change ends the running session.
    pub(crate) relays: watch::Receiver<Option<RelayAddress>>,
    pub(crate) pushes: UnboundedReceiver<Push>,
    pub(crate) report: Reporter,
    pub(crate) failure: PushFailure,
    /// Repeats the pushes that are refused with a temporary code.
    pub(crate) registrar: UnboundedSender<Job>,
    pub(crate) dialler: Dialler,
    pub(crate) dialect: DialectMemory,
    pub(crate) timing: Timing,
}

/// Why a session stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stop {
    /// Nothing is left to do.
    Done,
    /// It is too old to start anything; what waits goes into the next one.
    Old,
    /// It broke, or the relay said something senseless.
    Broken(ConnectFailure),
    /// Another relay is meant now, or the network changed.
    Moved,
}

impl Pusher {
    /// Runs until the actor is gone.
    pub(crate) async fn run(mut self) {
        let mut queue = VecDeque::new();
        loop {
            if queue.is_empty() {
                match self.pushes.recv().await {
                    Some(push) => queue.push_back(push),
                    None => return,
                }
            }
            let relay = self.relays.borrow_and_update().clone();
            let mut relays = self.relays.clone();
            let open = match relay {
                None => Err(ConnectFailure::NoRelay.into()),
                Some(relay) => tokio::select! {
                    open = self.connect(&relay) => open,
                    changed = relays.changed() => match changed {
                        // Another route is to be tried now.
                        Ok(()) => continue,
                        Err(_) => return,
                    },
                },
            };
            match open {
                Ok((open, ip_route)) => {
                    self.failure.set(None);
                    let stop = self.converse(open, ip_route, &mut queue).await;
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

    /// Gives everything that waits the outcome of `fault`: the core decides when again.
    fn fail(&mut self, queue: &mut VecDeque<Push>, fault: SessionFault) {
        self.failure.set(match fault {
            SessionFault::Failed(failure) => Some(failure),
            // There is a relay; what is wrong with it is a state of the connection.
            SessionFault::Unsupported { .. } => None,
        });
        while let Ok(push) = self.pushes.try_recv() {
            queue.push_back(push);
        }
        for push in queue.drain(..) {
            (self.report)(Report::Pushed(push.id, fault.push_outcome()));
        }
    }

    /// One session. What it started and got no answer to is unanswered.
    async fn converse(
        &mut self,
        open: Open<Reader, Writer>,
        ip_route: Option<IpRoute>,
        queue: &mut VecDeque<Push>,
    ) -> Stop {
        let mut relays = self.relays.clone();
        let mut unanswered = VecDeque::new();
        let stop = tokio::select! {
            // An answer that is here counts.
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
        mut open: Open<Reader, Writer>,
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
            let rest = if is_idle {
                Instant::now() + self.timing.push_linger
            } else {
                end
            };
            tokio::select! {
                record = open.records.next() => match record {
                    // A relay that ends an idle session has only been quicker than we.
                    Err(_) if is_idle => return Stop::Done,
                    Err(fault) => return Stop::Broken(fault.into()),
                    Ok(record) => {
                        let answer = answer(&mut open, &record);
                        match (answer, unanswered.pop_front()) {
                            (Some(outcome), Some(push)) => self.finish(push, outcome),
                            (_, push) => {
                                unanswered.extend(push);
                                (self.report)(Report::BadFrame);
                                return Stop::Broken(ConnectFailure::SomethingElse);
                            }
                        }
                    }
                },
                push = self.pushes.recv() => match push {
                    Some(push) => queue.push_back(push),
                    None => return Stop::Done,
                },
                () = sleep_until(rest) => {
                    return if is_idle { Stop::Done } else { Stop::Broken(ConnectFailure::Lost) };
                }
            }
        }
    }

    async fn start(
        &self,
        open: &mut Open<Reader, Writer>,
        push: Push,
        unanswered: &mut VecDeque<Push>,
        end: Instant,
    ) -> Result<(), Stop> {
        let frame = Frame::Push {
            recipient: push.recipient,
            envelope: &push.envelope,
        };
        let Ok(record) = open.sealer.seal(&frame) else {
            // Larger than any frame: no relay could take it.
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

    fn finish(&self, push: Push, outcome: PushOutcome) {
        let id = push.id;
        if let PushOutcome::Refused(refusal) = outcome
            && !refusal.is_permanent()
            && self.registrar.send(Job::Repeat(push, refusal)).is_ok()
        {
            return;
        }
        (self.report)(Report::Pushed(id, outcome));
    }

    async fn connect(
        &self,
        relay: &RelayAddress,
    ) -> Result<(Open<Reader, Writer>, Option<IpRoute>), SessionFault> {
        let (dialler, timing) = (&self.dialler, &self.timing);
        let open = |peer| {
            let handshake = move |reader, writer| open_push(timing, peer, reader, writer);
            dialler.open(timing, (relay, Port::Push), handshake)
        };
        match self
            .dialect
            .open(*relay.public_key(), &self.report, open)
            .await
        {
            Ok(opened) => Ok(opened),
            Err(HandshakeFault::Silent) => Err(self.explain_silence(relay).await),
            Err(HandshakeFault::Known(fault)) => Err(fault),
        }
    }

    /// A relay with another key can't answer the first message of a Push Session at all. Its
    /// receive port can, and so tells a wrong key from a relay that takes nobody at the moment.
    async fn explain_silence(&self, relay: &RelayAddress) -> SessionFault {
        let (dialler, timing) = (&self.dialler, &self.timing);
        let open = |peer| {
            let handshake = move |reader, writer| probe(timing, peer, reader, writer);
            dialler.open(timing, (relay, Port::Receive), handshake)
        };
        let probed = self
            .dialect
            .open(*relay.public_key(), &self.report, open)
            .await;
        match probed.err().map(HandshakeFault::fault) {
            // The push port did answer.
            None | Some(SessionFault::Failed(NameNotFound | Refused | NoAnswer)) => {
                ConnectFailure::Unavailable.into()
            }
            Some(fault) => fault,
        }
    }
}

/// What the relay answered to the oldest push; `None` when it is no answer.
fn answer(open: &mut Open<Reader, Writer>, record: &[u8]) -> Option<PushOutcome> {
    let plain = open.opener.open(record).ok()?;
    match Frame::decode(&plain) {
        Ok(Frame::Ack) => Some(PushOutcome::Stored),
        Ok(Frame::Error(refusal)) => Some(PushOutcome::Refused(refusal)),
        _ => None,
    }
}
