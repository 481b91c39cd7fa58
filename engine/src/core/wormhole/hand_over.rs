//! Transfers an invitation or a text to another device by a short code (`docs/wire/wormhole.md`).
//!
//! This state machine serves both the sender and the receiver. It takes a wormhole's events and
//! returns the messages to send, without I/O. An interrupted transfer is never resumed, even after
//! a restart; the other side then times out.
//!
//! Invariants:
//! - nothing is sent before the other side has proved that it has the same code;
//! - the receiver acknowledges only after [`HandOver::keep`], when the content is safe;
//! - a transfer ends exactly once, and reports its outcome;
//! - the received content is dropped from memory when the transfer ends.

use std::fmt;

use sealpost_protocol::invitation::Invitation;
use sealpost_protocol::limit::WORMHOLE_FRAME_BYTES_MAX;
use sealpost_protocol::wormhole::Application;
use sealpost_protocol::wormhole::body::{Invite, Transfer};
use zeroize::Zeroizing;

use super::timing::{FRAME_OVERHEAD_BYTES, GIVER_TIMEOUT_MS};
use super::{SendError, WormholeEnd, WormholeEvent};

/// What the other side is told when it offers something else than a text.
pub(super) const TEXTS_ONLY: &str = "only texts are received here";

/// What is handed over. Never prints itself.
#[derive(Clone, PartialEq, Eq)]
pub enum Parcel {
    /// An invitation to a group, as text.
    Invitation(Zeroizing<String>),
    /// A text.
    Text(Zeroizing<String>),
}

impl Parcel {
    /// What kind it is.
    #[must_use]
    pub const fn contents(&self) -> Contents {
        match self {
            Self::Invitation(_) => Contents::Invitation,
            Self::Text(_) => Contents::Text,
        }
    }

    /// The text of it.
    #[must_use]
    pub fn text(&self) -> &str {
        match self {
            Self::Invitation(text) | Self::Text(text) => text,
        }
    }

    /// Whether no wormhole can carry it. A relay may have a lower limit.
    #[must_use]
    pub fn is_too_large(&self) -> bool {
        // A frame holds the message in hexadecimal.
        self.message().len() > (WORMHOLE_FRAME_BYTES_MAX - FRAME_OVERHEAD_BYTES) / 2
    }

    fn message(&self) -> Zeroizing<Vec<u8>> {
        match self {
            Self::Invitation(text) => Invite::Invitation(text.clone()).encode(),
            Self::Text(text) => Transfer::Offer(text.clone()).encode(),
        }
    }
}

impl fmt::Debug for Parcel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.contents().fmt(f)
    }
}

/// The kinds of things that are handed over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Contents {
    /// An invitation to a group.
    Invitation,
    /// A text.
    Text,
}

impl Contents {
    /// The use of the wormhole: a code for one opens nothing for another.
    #[must_use]
    pub const fn application(self) -> Application {
        match self {
            Self::Invitation => Application::Invitation,
            Self::Text => Application::Transfer,
        }
    }
}

/// What this side does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    /// It makes the code and gives this.
    Gives(Parcel),
    /// It was told the code and takes something of this kind.
    Takes(Contents),
}

impl Role {
    /// What is handed over.
    #[must_use]
    pub const fn contents(&self) -> Contents {
        match self {
            Self::Gives(parcel) => parcel.contents(),
            Self::Takes(contents) => *contents,
        }
    }
}

/// How far a hand-over is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    /// No relay was reached yet: there is no code, or it isn't known there.
    Reaching,
    /// The code is good, and nobody else has come with it.
    Waiting,
    /// Somebody has come. Whether with the same code isn't known.
    Met,
    /// With the same code: what is handed over is on its way.
    Passing,
    /// What was taken is here, and has to be kept before the other side is told.
    Arrived,
    /// It is over.
    Over(HandOverEnd),
}

/// How a hand-over ended. But for the first, nothing was handed over, as far as is known here.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HandOverEnd {
    /// It was handed over, and the giving side knows.
    Done,
    /// It was given up here.
    Cancelled,
    /// Nobody came in time.
    TimedOut,
    /// Somebody came and then said nothing more: its program was closed, perhaps.
    Silent,
    /// The other side had another code: it is spent.
    WrongCode,
    /// More than two used the code: it is spent.
    Crowded,
    /// The other side can't use what it was given, or doesn't want it.
    RefusedThere,
    /// What came can't be used here; the other side was told.
    UnusableHere,
    /// The other side offers a file; it was told that only texts are taken.
    NotAText,
    /// What came can't be understood.
    Damaged,
    /// It is too long for the relay.
    TooLarge,
    /// The relay says that it isn't to be used.
    Unwelcome,
    /// The relay refused.
    RefusedByRelay,
}

impl HandOverEnd {
    /// All of them.
    pub const ALL: [Self; 13] = [
        Self::Done,
        Self::Cancelled,
        Self::TimedOut,
        Self::Silent,
        Self::WrongCode,
        Self::Crowded,
        Self::RefusedThere,
        Self::UnusableHere,
        Self::NotAText,
        Self::Damaged,
        Self::TooLarge,
        Self::Unwelcome,
        Self::RefusedByRelay,
    ];

    /// The outcome of a hand-over whose wormhole has ended first.
    pub(super) const fn of(end: WormholeEnd, has_peer: bool) -> Self {
        match end {
            WormholeEnd::TimedOut if has_peer => Self::Silent,
            WormholeEnd::TimedOut => Self::TimedOut,
            WormholeEnd::WrongCode => Self::WrongCode,
            WormholeEnd::Crowded => Self::Crowded,
            WormholeEnd::Unwelcome => Self::Unwelcome,
            WormholeEnd::Refused => Self::RefusedByRelay,
            WormholeEnd::TooLarge => Self::TooLarge,
            WormholeEnd::Done | WormholeEnd::Cancelled => Self::Cancelled,
            // What isn't understood, and what only happens to wormholes that last.
            _ => Self::Damaged,
        }
    }

    /// A stable name for each kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Done => "done",
            Self::Cancelled => "cancelled",
            Self::TimedOut => "timedOut",
            Self::Silent => "silent",
            Self::WrongCode => "wrongCode",
            Self::Crowded => "crowded",
            Self::RefusedThere => "refusedThere",
            Self::UnusableHere => "unusableHere",
            Self::NotAText => "notAText",
            Self::Damaged => "damaged",
            Self::TooLarge => "tooLarge",
            Self::Unwelcome => "unwelcome",
            Self::RefusedByRelay => "refusedByRelay",
        }
    }
}

/// What is to be done with the wormhole, in this order.
#[derive(PartialEq, Eq)]
pub enum Action {
    /// Say this.
    Say(Zeroizing<Vec<u8>>),
    /// Leave it, behind what was said if all is well.
    Leave(WormholeEnd),
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Say(_) => f.write_str("Say"),
            Self::Leave(end) => write!(f, "Leave({end:?})"),
        }
    }
}

/// One hand-over, from a code to its end.
#[derive(Debug)]
pub struct HandOver {
    role: Role,
    stage: Stage,
    deadline_ms: Option<u64>,
    /// When a typed invitation code counts as unknown, unless its giver has shown up.
    giver_due_ms: Option<u64>,
    arrived: Option<Parcel>,
}

impl HandOver {
    /// Begins one, which is over `deadline_ms` at the latest.
    #[must_use]
    pub const fn new(role: Role, deadline_ms: Option<u64>) -> Self {
        Self {
            role,
            stage: Stage::Reaching,
            deadline_ms,
            giver_due_ms: None,
            arrived: None,
        }
    }

    /// How far it is.
    #[must_use]
    pub const fn stage(&self) -> Stage {
        self.stage
    }

    /// What was taken, in [`Stage::Arrived`] only: it is kept elsewhere by then, or given up.
    #[must_use]
    pub const fn arrived(&self) -> Option<&Parcel> {
        self.arrived.as_ref()
    }

    /// When [`Self::handle_timer`] is to be called.
    #[must_use]
    pub fn next_timer(&self) -> Option<u64> {
        let giver_due_ms = self.giver_due_ms.filter(|_| self.stage == Stage::Waiting);
        let timers = [self.deadline_ms, giver_due_ms].into_iter().flatten();
        timers.min().filter(|_| self.is_waiting())
    }

    /// The connection to the relay came up or failed.
    ///
    /// The inviter sends its first message before showing the code, and the relay replays that at
    /// once. So a connection on which nobody answers means a used, expired or mistyped code. A
    /// text's receiver may come first, and keeps waiting.
    pub(crate) fn handle_connection(&mut self, is_up: bool, now_ms: u64) {
        let expects_giver = is_up && self.role == Role::Takes(Contents::Invitation);
        self.giver_due_ms = expects_giver.then(|| now_ms.saturating_add(GIVER_TIMEOUT_MS));
        if is_up {
            self.handle_reached();
        }
    }

    /// There is a connection to the relay.
    pub(crate) fn handle_reached(&mut self) {
        if self.stage == Stage::Reaching && matches!(self.role, Role::Takes(_)) {
            self.stage = Stage::Waiting;
        }
    }

    /// The wormhole tells something.
    pub fn handle_event(&mut self, event: &WormholeEvent) -> Vec<Action> {
        if matches!(self.stage, Stage::Over(_)) {
            return Vec::new();
        }
        match event {
            WormholeEvent::Code(_) => self.stage = Stage::Waiting,
            WormholeEvent::PeerFound => self.stage = Stage::Met,
            WormholeEvent::Confirmed => return self.handle_confirmed(),
            WormholeEvent::Arrived { plaintext, .. } => return self.handle_message(plaintext),
            WormholeEvent::Ended(end) => self.over(self.end_of(*end)),
            // Echoes, and what only happens to wormholes that last.
            _ => {}
        }
        Vec::new()
    }

    /// Time has passed.
    pub(crate) fn handle_timer(&mut self, now_ms: u64) -> Vec<Action> {
        if self.next_timer().is_none_or(|at_ms| at_ms > now_ms) {
            return Vec::new();
        }
        self.end(self.end_of(WormholeEnd::TimedOut), WormholeEnd::TimedOut)
    }

    /// What was to be said isn't taken.
    pub(crate) fn handle_send_error(&mut self, error: SendError) -> Vec<Action> {
        let end = match error {
            SendError::TooLarge => HandOverEnd::TooLarge,
            SendError::NotConfirmed | SendError::Full | SendError::Ended => HandOverEnd::Damaged,
        };
        self.end(end, WormholeEnd::Cancelled)
    }

    /// What was taken is safe: the other side is told that it has arrived.
    pub fn keep(&mut self) -> Vec<Action> {
        if self.stage != Stage::Arrived {
            return Vec::new();
        }
        let answer = match self.role.contents() {
            Contents::Invitation => Invite::Received.encode(),
            Contents::Text => Transfer::Received.encode(),
        };
        self.answer(answer, HandOverEnd::Done)
    }

    /// It is given up here.
    pub fn cancel(&mut self) -> Vec<Action> {
        if matches!(self.stage, Stage::Over(_)) {
            return Vec::new();
        }
        self.end(HandOverEnd::Cancelled, WormholeEnd::Cancelled)
    }

    const fn is_waiting(&self) -> bool {
        !matches!(self.stage, Stage::Arrived | Stage::Over(_))
    }

    fn handle_confirmed(&mut self) -> Vec<Action> {
        self.stage = Stage::Passing;
        match &self.role {
            Role::Gives(parcel) => vec![Action::Say(parcel.message())],
            Role::Takes(_) => Vec::new(),
        }
    }

    fn handle_message(&mut self, plaintext: &[u8]) -> Vec<Action> {
        match (&self.role, self.role.contents()) {
            (Role::Gives(_), Contents::Invitation) => match Invite::decode(plaintext) {
                Invite::Received => self.end(HandOverEnd::Done, WormholeEnd::Done),
                Invite::Unusable => self.end(HandOverEnd::RefusedThere, WormholeEnd::Done),
                Invite::Invitation(_) | Invite::Other => Vec::new(),
            },
            (Role::Gives(_), Contents::Text) => match Transfer::decode(plaintext) {
                Some(Transfer::Received) => self.end(HandOverEnd::Done, WormholeEnd::Done),
                Some(Transfer::Refused(_)) => {
                    self.end(HandOverEnd::RefusedThere, WormholeEnd::Done)
                }
                _ => Vec::new(),
            },
            (Role::Takes(_), _) if self.arrived.is_some() => Vec::new(),
            (Role::Takes(_), Contents::Invitation) => match Invite::decode(plaintext) {
                Invite::Invitation(text) if Invitation::parse(&text).is_ok() => {
                    self.take(Parcel::Invitation(text))
                }
                Invite::Invitation(_) => {
                    self.answer(Invite::Unusable.encode(), HandOverEnd::UnusableHere)
                }
                Invite::Received | Invite::Unusable | Invite::Other => Vec::new(),
            },
            (Role::Takes(_), Contents::Text) => match Transfer::decode(plaintext) {
                Some(Transfer::Offer(text)) => self.take(Parcel::Text(text)),
                Some(Transfer::OfferOfFiles) => {
                    let refusal = Transfer::Refused(TEXTS_ONLY.to_owned());
                    self.answer(refusal.encode(), HandOverEnd::NotAText)
                }
                Some(Transfer::Refused(_)) => {
                    self.end(HandOverEnd::RefusedThere, WormholeEnd::Done)
                }
                _ => Vec::new(),
            },
        }
    }

    fn take(&mut self, parcel: Parcel) -> Vec<Action> {
        self.arrived = Some(parcel);
        self.stage = Stage::Arrived;
        Vec::new()
    }

    fn answer(&mut self, answer: Zeroizing<Vec<u8>>, end: HandOverEnd) -> Vec<Action> {
        let mut actions = vec![Action::Say(answer)];
        actions.extend(self.end(end, WormholeEnd::Done));
        actions
    }

    fn end(&mut self, end: HandOverEnd, left: WormholeEnd) -> Vec<Action> {
        self.over(end);
        vec![Action::Leave(left)]
    }

    fn over(&mut self, end: HandOverEnd) {
        self.stage = Stage::Over(end);
        self.arrived = None;
    }

    const fn end_of(&self, end: WormholeEnd) -> HandOverEnd {
        HandOverEnd::of(end, matches!(self.stage, Stage::Met | Stage::Passing))
    }
}

#[cfg(test)]
mod tests;
