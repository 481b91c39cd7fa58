//! Offers and accepts files in a wormhole, and decides how their transfer ends
//! (`docs/wire/wormhole-files.md`).
//!
//! Every exchange begins as a [hand-over](super::hand_over), because a recipient can't know what a
//! code stands for. This machine watches the same events, and takes over at an offer of files. The
//! shell runs the *job*, which connects to the peer and copies the content.
//!
//! Invariants:
//! - the recipient reveals no address, listens nowhere and dials nothing before it accepts;
//! - while the job runs, neither a timer nor the end of the wormhole ends the exchange;
//! - the exchange ends only after its job, so saved files are never reported as a failure.

mod failure;

use sealpost_protocol::wormhole::body::Transfer;
use sealpost_protocol::wormhole::files::{FileMessage, Offer};
use sealpost_protocol::wormhole::hints::Hints;
use sealpost_protocol::wormhole::transit::Role;

pub use self::failure::FileFailure;
use self::failure::{CANCELLED, EXPIRED, UNKNOWN_OFFER};
use super::WormholeEvent;
use super::hand_over::HandOverEnd;
use super::timing::{OFFER_LIFE_MS, REASON_TIMEOUT_MS};

/// What the shell has to do, in order.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Action {
    /// Listen for a transit connection, and send the own hints.
    Listen(Role),
    Send(FileMessage),
    /// Send an `error` with this text.
    SendError(&'static str),
    /// Start the job with the peer's hints.
    Start(Hints),
    /// Interrupt the job. Unless it has another result, it then reports a lost connection.
    Stop,
}

/// An end that a hand-over has too, or a failure of the files.
pub(crate) type Outcome = Result<HandOverEnd, FileFailure>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum State {
    /// No files have been offered, so the hand-over is in charge.
    Watching,
    /// The recipient hasn't decided yet.
    Offered {
        until_ms: u64,
    },
    Running,
    /// The job is being interrupted, for this reason.
    Stopping(Outcome),
    /// The transit connection has failed, and the peer's reason may still be on its way.
    Disconnected {
        failure: FileFailure,
        until_ms: u64,
    },
    Ended(Outcome),
}

pub(crate) struct FileExchange {
    role: Role,
    state: State,
    offer: Option<Offer>,
    peer_hints: Hints,
    actions: Vec<Action>,
}

impl FileExchange {
    pub(crate) fn sender(offer: Offer) -> Self {
        Self {
            role: Role::Sender,
            offer: Some(offer),
            ..Self::recipient()
        }
    }

    pub(crate) fn recipient() -> Self {
        Self {
            role: Role::Receiver,
            state: State::Watching,
            offer: None,
            peer_hints: Hints::default(),
            actions: Vec::new(),
        }
    }

    pub(crate) const fn state(&self) -> State {
        self.state
    }

    /// The offer that this side may accept or refuse now.
    pub(crate) const fn open_offer(&self) -> Option<&Offer> {
        match (self.role, self.state) {
            (Role::Receiver, State::Offered { .. }) => self.offer.as_ref(),
            _ => None,
        }
    }

    pub(crate) fn drain(&mut self) -> Vec<Action> {
        std::mem::take(&mut self.actions)
    }

    pub(crate) const fn next_timer(&self) -> Option<u64> {
        match self.state {
            State::Offered { until_ms } | State::Disconnected { until_ms, .. } => Some(until_ms),
            _ => None,
        }
    }

    pub(crate) fn handle_timer(&mut self, now_ms: u64) {
        match self.state {
            State::Offered { until_ms } if until_ms <= now_ms => {
                self.end(Ok(HandOverEnd::Silent), EXPIRED);
            }
            State::Disconnected { failure, until_ms } if until_ms <= now_ms => {
                self.state = State::Ended(Err(failure));
            }
            _ => {}
        }
    }

    pub(crate) fn handle_event(&mut self, event: &WormholeEvent, now_ms: u64) {
        match (event, self.state) {
            (WormholeEvent::Confirmed, State::Watching) => {
                if let Some(offer) = self.offer.take() {
                    self.actions.push(Action::Listen(self.role));
                    self.actions.push(Action::Send(FileMessage::Offer(offer)));
                    self.await_decision(now_ms);
                }
            }
            (WormholeEvent::Arrived { plaintext, .. }, _) => self.handle_message(plaintext, now_ms),
            (WormholeEvent::Ended(end), State::Offered { .. }) => {
                self.state = State::Ended(Ok(HandOverEnd::of(*end, true)));
            }
            _ => {}
        }
    }

    /// Accepts the open offer. The shell has prepared the destination.
    pub(crate) fn accept(&mut self) {
        if self.open_offer().is_some() {
            self.actions.push(Action::Listen(self.role));
            self.actions.push(Action::Send(FileMessage::Accepted));
            self.start();
        }
    }

    /// Refuses the open offer.
    pub(crate) fn refuse(&mut self, failure: FileFailure) {
        if self.open_offer().is_some() {
            self.end(Err(failure), failure.reason());
        }
    }

    pub(crate) fn cancel(&mut self) {
        if matches!(self.state, State::Offered { .. } | State::Running) {
            let refusal = self.open_offer().map(|_| FileFailure::Declined.reason());
            self.actions
                .push(Action::SendError(refusal.unwrap_or(CANCELLED)));
        }
        self.interrupt(Ok(HandOverEnd::Cancelled));
    }

    /// The job has ended, and has removed its partial files.
    pub(crate) fn handle_job_end(&mut self, result: Result<(), FileFailure>, now_ms: u64) {
        use FileFailure::{ConnectionLost, Unreachable};
        match (result, self.state) {
            (Ok(()), _) => self.state = State::Ended(Ok(HandOverEnd::Done)),
            (Err(ConnectionLost | Unreachable), State::Stopping(outcome)) => {
                self.state = State::Ended(outcome);
            }
            (Err(failure @ (ConnectionLost | Unreachable)), _) => {
                self.actions.push(Action::SendError(failure.reason()));
                let until_ms = now_ms.saturating_add(REASON_TIMEOUT_MS);
                self.state = State::Disconnected { failure, until_ms };
            }
            (Err(failure), _) => self.end(Err(failure), failure.reason()),
        }
    }

    fn handle_message(&mut self, plaintext: &[u8], now_ms: u64) {
        match (FileMessage::decode(plaintext), self.role, self.state) {
            (Some(FileMessage::Transit(hints)), ..) => self.peer_hints = hints,
            (Some(FileMessage::Offer(offer)), Role::Receiver, State::Watching) => {
                self.offer = Some(offer);
                self.await_decision(now_ms);
            }
            (Some(FileMessage::Accepted), Role::Sender, State::Offered { .. }) => self.start(),
            _ => match Transfer::decode(plaintext) {
                Some(Transfer::Refused(reason)) if reason == EXPIRED => {
                    self.interrupt(Ok(HandOverEnd::Silent));
                }
                Some(Transfer::Refused(reason)) => {
                    self.interrupt(Err(FileFailure::of_peer(&reason)));
                }
                Some(Transfer::OfferOfFiles) if self.state == State::Watching => {
                    self.end(Ok(HandOverEnd::UnusableHere), UNKNOWN_OFFER);
                }
                _ => {}
            },
        }
    }

    const fn await_decision(&mut self, now_ms: u64) {
        let until_ms = now_ms.saturating_add(OFFER_LIFE_MS);
        self.state = State::Offered { until_ms };
    }

    fn start(&mut self) {
        self.actions.push(Action::Start(self.peer_hints.clone()));
        self.state = State::Running;
    }

    /// Ends the exchange as soon as no job runs.
    fn interrupt(&mut self, outcome: Outcome) {
        match self.state {
            State::Offered { .. } | State::Disconnected { .. } => {
                self.state = State::Ended(outcome)
            }
            State::Running => {
                self.actions.push(Action::Stop);
                self.state = State::Stopping(outcome);
            }
            State::Watching | State::Stopping(_) | State::Ended(_) => {}
        }
    }

    fn end(&mut self, outcome: Outcome, reason: &'static str) {
        self.actions.push(Action::SendError(reason));
        self.state = State::Ended(outcome);
    }
}

#[cfg(test)]
mod tests;
