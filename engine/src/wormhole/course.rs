//! The driver of a hand-over, which runs [`HandOver`] over a [`Meeting`].

use std::sync::Arc;

use sealpost_protocol::wormhole::WormholeCode;
use tokio::sync::{mpsc, watch};

use super::meeting::{Meeting, MeetingEvent, nap};
use crate::core::hand_over::{Action, HandOver, HandOverEnd, Parcel, Role, Stage};
use crate::core::relay_url::RelayUrl;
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
    pub(super) standing_sender: watch::Sender<Standing>,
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
        let standing_sender = watch::Sender::new(Standing {
            stage: Stage::Reaching,
            since_ms: now_ms,
            code,
            trouble: None,
            arrived: None,
        });
        let app = role.contents().application();
        let deadline_ms = life_ms.map(|life_ms| now_ms.saturating_add(life_ms));
        Self {
            hand_over: HandOver::new(role, deadline_ms),
            meeting: Meeting::begin(url, app, start, life_ms, Arc::clone(&clock)),
            clock,
            standing_sender,
        }
    }

    pub(super) async fn run(mut self, mut calls: mpsc::UnboundedReceiver<Input>) {
        while !matches!(self.stage(), Stage::Over(_)) {
            let input = tokio::select! {
                call = calls.recv() => call.unwrap_or(Input::Cancel),
                input = self.next_input() => input,
            };
            self.handle(input).await;
        }
        self.meeting.wait().await;
    }

    pub(crate) const fn stage(&self) -> Stage {
        self.hand_over.stage()
    }

    pub(crate) fn standing(&self) -> Standing {
        self.standing_sender.borrow().clone()
    }

    /// Waits for the next event or timer. Cancel safe.
    pub(crate) async fn next_input(&mut self) -> Input {
        tokio::select! {
            event = self.meeting.next() => event.map_or(Input::Cancel, Input::Event),
            () = nap(self.hand_over.next_timer(), self.clock.now_ms()) => Input::Timer,
        }
    }

    pub(crate) async fn handle(&mut self, input: Input) {
        let was_reaching = self.stage() == Stage::Reaching;
        let actions = self.wake(input);
        // The time can run out before the first attempt to connect has failed.
        if was_reaching && self.stage() == Stage::Over(HandOverEnd::TimedOut) {
            self.standing_sender.send_if_modified(|standing| {
                standing.trouble.get_or_insert(LinkFailure::NoAnswer);
                false
            });
        }
        self.run_effects(actions).await;
        self.emit();
    }

    fn wake(&mut self, input: Input) -> Vec<Action> {
        match input {
            Input::Keep => self.hand_over.keep(),
            Input::Cancel => self.hand_over.cancel(),
            Input::Event(MeetingEvent::Reached) => {
                self.hand_over.handle_connection(true, self.clock.now_ms());
                self.note_trouble(None);
                Vec::new()
            }
            Input::Event(MeetingEvent::Unreached(failure)) => {
                self.hand_over.handle_connection(false, self.clock.now_ms());
                self.note_trouble(Some(failure));
                Vec::new()
            }
            Input::Event(MeetingEvent::Said(event)) => {
                if let WormholeEvent::Code(code) = &event {
                    self.standing_sender.send_if_modified(|standing| {
                        standing.code = Some(code.clone());
                        false
                    });
                }
                self.hand_over.handle_event(&event)
            }
            Input::Timer => self.hand_over.handle_timer(self.clock.now_ms()),
        }
    }

    fn note_trouble(&self, trouble: Option<LinkFailure>) {
        self.standing_sender.send_if_modified(|standing| {
            let is_news = standing.trouble != trouble;
            standing.trouble = trouble;
            is_news
        });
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

    /// Tells how it stands, if that is news.
    fn emit(&self) {
        let stage = self.hand_over.stage();
        let now_ms = self.clock.now_ms();
        self.standing_sender.send_if_modified(|standing| {
            if standing.stage == stage {
                return false;
            }
            standing.stage = stage;
            standing.since_ms = now_ms;
            standing.arrived = self.hand_over.arrived().cloned();
            true
        });
    }
}
