//! What the group's actor does around the machine: it commits steps and runs their effects.

use super::clock::Event;
use super::network::Path;
use super::{Fate, Scenario, Verdict, World};
use crate::core::group::device::Device;
use crate::core::group::event::Event as DeviceEvent;
use crate::core::group::sessions::run_marker::RunMarker;
use crate::core::group::step::{Change, Effect, Push, Step};

/// Several times the steps of the longest histories. More mean a busy loop or a storm of pushes.
const STEPS_MAX: u64 = 1_000_000;

/// How long a user takes at most to accept a request to join.
const ACCEPT_MS_MAX: u64 = 2_000;

/// How a step has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepEnd {
    Idle,
    /// It was committed, and then the device got another input or was restarted.
    HasInput,
    /// It wasn't committed, and the machine was rebuilt.
    Lost,
}

impl<S: Scenario> World<S> {
    /// Starts a device's program, or replaces the running one.
    pub(crate) fn start(&mut self, node: usize) {
        self.nodes[node].is_running = true;
        self.rebuild(node);
        self.report_hosting(node);
    }

    /// Rebuilds the machine from the store, and returns the previous one.
    fn rebuild(&mut self, index: usize) -> Device {
        let marker = RunMarker::generate(self.machine(index).2);
        let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
        let home = &self.relays[node.home].address;
        let mut device = node.disk.start(home, now_ms);
        device.handle_runs(marker, node.disk.markers.clone());
        node.disk.markers.insert(marker);
        node.close_connections();
        std::mem::replace(&mut node.device, device)
    }

    /// Reports the position of the user's switch, as the client does after each start and change.
    pub(crate) fn report_hosting(&mut self, index: usize) {
        if let Some(own) = self.relays.iter().find(|relay| relay.host == Some(index)) {
            let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
            let hosting = own.hosting.clone().filter(|_| node.stands_in);
            node.device.handle_hosting(hosting, now_ms);
        }
    }

    /// Drains a device until it has no further input, and then sets its timer.
    pub(crate) fn drive(&mut self, node: usize) -> Verdict {
        if self.nodes[node].is_running {
            while self.run_step(node)? != StepEnd::Idle || self.follow_routes(node) {}
            let node = &mut self.nodes[node];
            let due_ms = node.device.next_wakeup();
            node.wakeup_ms = due_ms.map(|at_ms| at_ms.saturating_add_signed(-node.clock_error_ms));
        }
        Ok(())
    }

    /// Drains a device once, commits the step and runs its effects, unless it crashes on the way.
    pub(crate) fn run_step(&mut self, index: usize) -> Verdict<StepEnd> {
        self.history.steps += 1;
        if self.history.steps > STEPS_MAX {
            return Err(format!("d{index} never becomes idle"));
        }
        let (now_ms, node) = (S::drain_clock_ms(self, index), &mut self.nodes[index]);
        let rng = node.rng.as_mut().unwrap_or(&mut self.rng);
        let mut step = node.device.drain(now_ms, rng, &node.disk);
        match S::review(self, index, &mut step)? {
            Fate::CrashesBeforeCommit => {
                self.note(|_| format!("d{index} crashes before a commit"));
                S::crash(self, index)?;
            }
            Fate::FailsToCommit => {
                self.note(|_| format!("d{index} fails to commit"));
                let mut last = self.rebuild(index);
                self.nodes[index].device.take_over(&mut last);
                self.report_hosting(index);
            }
            fate => return self.finish_step(index, step, fate),
        }
        Ok(StepEnd::Lost)
    }

    fn finish_step(&mut self, node: usize, mut step: Step, fate: Fate) -> Verdict<StepEnd> {
        S::commit(self, node, step.changes)?;
        let mut end = StepEnd::Idle;
        // The actor hands pushes to other tasks, so they leave after its own effects.
        step.effects
            .sort_by_key(|effect| matches!(effect, Effect::Push(_)));
        for effect in step.effects {
            if S::interrupts(self) {
                return self.crash_after_commit(node);
            }
            if let Effect::Push(batch) = effect {
                self.push(node, self.relay_of(batch.relay), batch.pushes)?;
            } else if S::run_effect(self, node, effect)? {
                end = StepEnd::HasInput;
            }
        }
        match fate {
            Fate::CrashesAfterEffects => self.crash_after_commit(node),
            _ => Ok(end),
        }
    }

    fn crash_after_commit(&mut self, node: usize) -> Verdict<StepEnd> {
        self.note(|_| format!("d{node} crashes after a commit"));
        S::crash(self, node)?;
        Ok(StepEnd::HasInput)
    }

    /// Writes one transaction, and records the prekeys in it.
    pub(crate) fn write_changes(&mut self, node: usize, changes: Vec<Change>) {
        let has_prekeys = (changes.iter()).any(|one| matches!(one, Change::PrekeysSaved { .. }));
        let node = &mut self.nodes[node];
        node.disk.commit(changes);
        if has_prekeys {
            self.history.rotations += self.keys.record(node.keys.noise, &node.disk);
        }
    }

    /// Runs an effect without faults. Returns whether the device got another input.
    pub(crate) fn run_effect(&mut self, node: usize, effect: Effect) -> Verdict<bool> {
        let (device, now_ms, _) = self.machine(node);
        match effect {
            Effect::StartHandler { run, .. } => {
                device.handle_handler_outcome(run, Ok(()), now_ms);
                return Ok(true);
            }
            Effect::ComputeWords(request) => {
                device.handle_words(request.target, ["a", "b", "c", "d"].map(str::to_owned));
                device.handle_confirm_words();
                return Ok(true);
            }
            Effect::RestartSession(session) => {
                if let Some(path) = self.path_of(node, session) {
                    self.end_session(path);
                }
                return Ok(true);
            }
            Effect::Acknowledge { session, blob } => self.delete_blob(node, session, blob),
            Effect::RestartIdentity => self.nodes[node].close_connections(),
            Effect::Tell(DeviceEvent::JoinRequested(request)) => {
                let delay_ms = self.delay_ms(ACCEPT_MS_MAX);
                self.schedule(node, delay_ms, Event::Accepted(request.id));
            }
            _ => {}
        }
        Ok(false)
    }

    fn push(&mut self, node: usize, relay: usize, pushes: Vec<Push>) -> Verdict {
        self.history.batches += u64::from(pushes.len() > 1);
        S::push(self, Path { node, relay }, pushes)
    }
}
