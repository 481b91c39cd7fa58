//! The driver of a hand-over, which runs [`HandOver`] over a [`Meeting`].

use std::sync::Arc;

use sealpost_protocol::wormhole::WormholeCode;
use tokio::sync::mpsc;

use super::meeting::{Meeting, MeetingEvent, nap};
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::wormhole::hand_over::{Action, HandOver, HandOverEnd, Parcel, Role, Stage};
use crate::core::wormhole::{Start, WormholeEvent};
use crate::net::LinkFailure;
use crate::os::clock::Clock;

/// How a hand-over stands. Prints nothing of what is handed over, and no code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standing {
    /// How far it is.
    pub stage: Stage,
    /// Since when.
    pub since_ms: u64,
    /// The code, once it is known.
    pub code: Option<WormholeCode>,
    /// Why the relay can't be reached at the moment; it is tried again.
    pub trouble: Option<LinkFailure>,
    /// The received parcel, until its receipt has been confirmed to the sender.
    pub arrived: Option<Parcel>,
}

impl Standing {
    /// How it ended, if it did.
    #[must_use]
    pub const fn end(&self) -> Option<HandOverEnd> {
        match self.stage {
            Stage::Over(end) => Some(end),
            _ => None,
        }
    }

    /// Why the relay was out of reach when the time ran out, if it was. The code and the other
    /// side are then not at fault.
    #[must_use]
    pub const fn relay_failure(&self) -> Option<LinkFailure> {
        match self.stage {
            Stage::Over(HandOverEnd::TimedOut | HandOverEnd::Silent) => self.trouble,
            _ => None,
        }
    }
}

/// Connects a [`HandOver`] to its [`Meeting`].
pub(crate) struct Course {
    hand_over: HandOver,
    pub(crate) meeting: Meeting,
    pub(crate) clock: Arc<dyn Clock>,
    standing: Standing,
}

/// A call, event or timer for a [`Course`].
pub(crate) enum Input {
    Keep,
    Cancel,
    Event(MeetingEvent),
    Timer,
}

impl Course {
    pub(crate) fn begin(
        role: Role,
        start: Start,
        url: RelayUrl,
        life_ms: Option<u64>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        let now_ms = clock.now_ms();
        let code = match &start {
            Start::Code(code) => Some(code.clone()),
            Start::Allocate | Start::Seed(_) => None,
        };
        let standing = Standing {
            stage: Stage::Reaching,
            since_ms: now_ms,
            code,
            trouble: None,
            arrived: None,
        };
        let app = role.contents().application();
        let deadline_ms = life_ms.map(|life_ms| now_ms.saturating_add(life_ms));
        Self {
            hand_over: HandOver::new(role, deadline_ms),
            meeting: Meeting::begin(url, app, start, life_ms, Arc::clone(&clock)),
            clock,
            standing,
        }
    }

    /// Runs the hand-over until it ends, or until `takes_over` claims an input. `report` gets the
    /// status after each other input. Calls that convert to `None` are ignored.
    pub(crate) async fn run(
        &mut self,
        calls: &mut mpsc::UnboundedReceiver<impl Into<Option<Input>>>,
        mut takes_over: impl FnMut(&Self, &Input) -> bool,
        report: impl Fn(Standing),
    ) {
        while self.standing.end().is_none() {
            let input = tokio::select! {
                call = calls.recv() => call.map_or(Some(Input::Cancel), Into::into),
                event = self.meeting.next() => Some(event.map_or(Input::Cancel, Input::Event)),
                () = nap(self.hand_over.next_timer(), self.clock.now_ms()) => Some(Input::Timer),
            };
            let Some(input) = input else { continue };
            if takes_over(self, &input) {
                return;
            }
            self.handle(input).await;
            report(self.standing.clone());
        }
    }

    pub(crate) const fn standing(&self) -> &Standing {
        &self.standing
    }

    async fn handle(&mut self, input: Input) {
        let actions = self.wake(input);
        // The time can run out before the first attempt to connect has failed.
        if self.standing.stage == Stage::Reaching
            && self.hand_over.stage() == Stage::Over(HandOverEnd::TimedOut)
        {
            self.standing.trouble.get_or_insert(LinkFailure::NoAnswer);
        }
        self.run_effects(actions).await;
        if self.standing.stage != self.hand_over.stage() {
            self.standing.stage = self.hand_over.stage();
            self.standing.since_ms = self.clock.now_ms();
            self.standing.arrived = self.hand_over.arrived().cloned();
        }
    }

    fn wake(&mut self, input: Input) -> Vec<Action> {
        match input {
            Input::Keep => self.hand_over.keep(),
            Input::Cancel => self.hand_over.cancel(),
            Input::Event(MeetingEvent::Reached) => {
                self.hand_over.handle_connection(true, self.clock.now_ms());
                self.standing.trouble = None;
                Vec::new()
            }
            Input::Event(MeetingEvent::Unreached(failure)) => {
                self.hand_over.handle_connection(false, self.clock.now_ms());
                self.standing.trouble = Some(failure);
                Vec::new()
            }
            Input::Event(MeetingEvent::Said(event)) => {
                if let WormholeEvent::Code(code) = &event {
                    self.standing.code = Some(code.clone());
                }
                self.hand_over.handle_event(&event)
            }
            Input::Timer => self.hand_over.handle_timer(self.clock.now_ms()),
        }
    }

    async fn run_effects(&mut self, actions: Vec<Action>) {
        let mut actions = std::collections::VecDeque::from(actions);
        while let Some(action) = actions.pop_front() {
            match action {
                Action::Say(message) => {
                    if let Err(error) = self.meeting.send(message).await {
                        actions = self.hand_over.handle_send_error(error).into();
                    }
                }
                Action::Leave(end) => self.meeting.leave(end),
            }
        }
    }
}
