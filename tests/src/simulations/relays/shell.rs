//! What the group's actor does around the machine: it commits steps and runs their effects.

use sealpost_engine::core::event::Event as DeviceEvent;
use sealpost_engine::core::step::{Effect, Push};

use super::judge::Verdict;
use super::network::Path;
use super::world::{Event, World};

/// Several times the steps of the longest histories. More mean a busy loop or a storm of pushes.
const STEPS_MAX: u64 = 1_000_000;

/// How long a user takes at most to accept a request to join.
const ACCEPT_MS_MAX: u64 = 2_000;

impl World {
    /// Drains a device until it has no further input.
    pub(super) fn drive(&mut self, node: usize) -> Verdict {
        if self.nodes[node].is_running {
            while self.step(node)? || self.follow_routes(node) {}
            let node = &mut self.nodes[node];
            let due_ms = node.device.next_wakeup();
            node.wakeup_ms = due_ms.map(|at_ms| at_ms.saturating_add_signed(-node.clock_error_ms));
        }
        Ok(())
    }

    /// Starts a device's program, or replaces the running one.
    pub(super) fn start(&mut self, index: usize) {
        let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
        node.is_running = true;
        node.rebuild(&self.relays[node.home].address, now_ms, &mut self.rng);
        self.report_hosting(index);
    }

    /// Reports the position of the user's switch, as the client does after each start and change.
    pub(super) fn report_hosting(&mut self, index: usize) {
        if let Some(own) = self.relays.iter().find(|relay| relay.host == Some(index)) {
            let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
            let hosting = node.stands_in.then(|| own.hosting());
            node.device.handle_hosting(hosting, now_ms);
        }
    }

    /// Returns whether the device has to be drained again.
    fn step(&mut self, index: usize) -> Verdict<bool> {
        self.history.steps += 1;
        if self.history.steps > STEPS_MAX {
            return Err(format!("d{index} never becomes idle"));
        }
        let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
        let mut step = node.device.drain(now_ms, &mut self.rng, &node.rows);
        let fails = !step.is_empty() && self.hits(self.crash_percent);
        if fails && self.hits(50) {
            self.lose_step(index);
            return Ok(true);
        }
        for change in &step.changes {
            self.note_change(index, change);
            match self.is_year {
                true => self.record_shown(index, change),
                false => self.judge_change(index, change)?,
            }
        }
        self.mutate_changes(index, &mut step.changes);
        self.nodes[index].rows.write(step.changes);
        self.record_prekeys(index);
        if fails {
            let done = self.below(step.effects.len() + step.batches.len() + 1);
            step.effects.truncate(done);
            step.batches.truncate(done - step.effects.len());
        }
        let mut has_input = false;
        for effect in step.effects {
            has_input |= self.run_effect(index, effect)?;
        }
        for batch in step.batches {
            self.push(index, self.relay_of(batch.relay), batch.pushes)?;
        }
        if fails {
            self.note(|_| format!("d{index} crashes after a commit"));
            self.start(index);
        }
        Ok(has_input || fails)
    }

    fn lose_step(&mut self, index: usize) {
        if self.hits(50) {
            self.note(|_| format!("d{index} crashes before a commit"));
            return self.start(index);
        }
        self.note(|_| format!("d{index} fails to commit"));
        let (now_ms, node) = (self.clock_ms(index), &mut self.nodes[index]);
        let mut last = node.rebuild(&self.relays[node.home].address, now_ms, &mut self.rng);
        node.device.take_over(&mut last);
        self.report_hosting(index);
    }

    /// Returns whether the device got another input.
    fn run_effect(&mut self, node: usize, effect: Effect) -> Verdict<bool> {
        let (now_ms, device) = (self.clock_ms(node), &mut self.nodes[node].device);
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
                    self.end_session(path, session);
                }
                return Ok(true);
            }
            Effect::Push(push) => self.push(node, self.nodes[node].home, vec![push])?,
            Effect::Acknowledge { session, blob } => self.acknowledge(node, session, blob),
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
        let path = self.mutate_path(Path { node, relay });
        self.history.batches += u64::from(pushes.len() > 1);
        match self.is_year {
            true => self.judge_sealing((node, self.node_of(pushes[0].recipient)), &pushes)?,
            false => self.judge_pushes(path, &pushes)?,
        }
        self.send_pushes(path, pushes);
        Ok(())
    }
}
