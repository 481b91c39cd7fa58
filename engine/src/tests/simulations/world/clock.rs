//! The time, the devices' timers and the queue of events.

use std::collections::BTreeMap;

use super::network::{Path, Report};
use super::{Scenario, Verdict, World};
use crate::core::group::event::JoinRequestId;
use crate::core::group::step::{Push, PushId, SessionId};

/// When histories begin: late enough that nothing is before 1970 two months earlier.
pub(crate) const START_MS: u64 = 1_790_812_800_000;

pub(crate) const MINUTE_MS: u64 = 60_000;
pub(crate) const HOUR_MS: u64 = 60 * MINUTE_MS;
pub(crate) const DAY_MS: u64 = 24 * HOUR_MS;

/// By time, and then in the order in which they were scheduled.
pub(super) type Events = BTreeMap<(u64, u64), Scheduled>;

pub(super) struct Scheduled {
    node: usize,
    /// The device's [`run`](super::node::Node::run) when the event was scheduled.
    run: u64,
    event: Event,
}

/// Something that happens to one device after a delay.
pub(super) enum Event {
    /// An attempt to open a Receive Session ends.
    Dialled(Path, SessionId),
    /// The relay's next blobs arrive.
    Delivered(Path, SessionId),
    /// The session ends unless the relay answers again.
    TimedOut(Path, SessionId),
    /// Pushes arrive at the relay.
    Pushed(Path, Vec<Push>),
    /// The device learns what became of its pushes.
    Reported(Vec<(PushId, Report)>),
    /// The user accepts a request to join.
    Accepted(JoinRequestId),
}

impl<S: Scenario> World<S> {
    pub(super) fn schedule(&mut self, node: usize, delay_ms: u64, event: Event) {
        let key = (self.now_ms + delay_ms, self.next_id());
        let run = self.nodes[node].run;
        self.events.insert(key, Scheduled { node, run, event });
    }

    pub(crate) fn run_for(&mut self, ms: u64) -> Verdict {
        let end_ms = self.now_ms + ms;
        while let Some((at_ms, woken)) = self.next_due().filter(|(at_ms, _)| *at_ms <= end_ms) {
            self.now_ms = self.now_ms.max(at_ms);
            if let Some(node) = woken {
                self.wake(node);
                self.drive(node)?;
            } else if let Some((_, scheduled)) = self.events.pop_first() {
                self.dispatch(scheduled)?;
            }
        }
        self.now_ms = end_ms;
        Ok(())
    }

    /// The time on a device's own clock.
    pub(crate) fn clock_ms(&self, node: usize) -> u64 {
        self.now_ms
            .saturating_add_signed(self.nodes[node].clock_error_ms)
    }

    pub(crate) fn wake(&mut self, node: usize) {
        let (device, now_ms, rng) = self.machine(node);
        device.handle_wakeup(now_ms, rng);
    }

    /// The time of the next event or timer, and for a timer its device.
    fn next_due(&self) -> Option<(u64, Option<usize>)> {
        let nodes = self.nodes.iter().enumerate();
        let timers = nodes.filter_map(|(index, node)| Some((node.wakeup_ms?, Some(index))));
        let event = self.events.keys().next().map(|(at_ms, _)| (*at_ms, None));
        timers.chain(event).min()
    }

    fn dispatch(&mut self, Scheduled { node, run, event }: Scheduled) -> Verdict {
        let is_same_run = self.nodes[node].run == run;
        match event {
            Event::Pushed(path, pushes) => {
                self.receive_pushes(path, &pushes, is_same_run);
                return Ok(());
            }
            _ if !is_same_run => return Ok(()),
            Event::Dialled(path, session) => self.finish_dial(path, session),
            Event::Delivered(path, session) => self.deliver_blobs(path, session),
            Event::TimedOut(path, session) => self.time_out(path, session),
            Event::Reported(reports) => self.report(node, reports),
            Event::Accepted(request) => self.accept(node, request),
        }
        self.drive(node)
    }
}
