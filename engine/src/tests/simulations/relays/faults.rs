//! The faults of networks, relays and devices, and their end.

use super::scenario::World;
use crate::tests::simulations::world::Verdict;
use crate::tests::simulations::world::network::{Path, Reach};

/// How long a closing program waits at most for the answers to its last pushes.
const CLOSING_MS_MAX: u64 = 1_000;

impl World {
    pub(super) fn inject_fault(&mut self) -> Verdict {
        let (node, relay) = (self.below(self.nodes.len()), self.below(self.relays.len()));
        let reach = [Reach::Up, Reach::Up, Reach::Cut, Reach::Silent][self.below(4)];
        match self.below(20) {
            0..7 => {
                self.note(|_| format!("* r{relay} is {reach:?} for d{node}"));
                self.nodes[node].routes[relay].reach = reach;
            }
            7..12 => {
                self.note(|_| format!("* r{relay} is {reach:?} for all"));
                for node in &mut self.nodes {
                    node.routes[relay].reach = reach;
                }
            }
            12 | 13 => {
                let percent = [0, 0, 30, 100][self.below(4)];
                self.note(|_| format!("* r{relay} refuses {percent}% of the pushes"));
                self.relays[relay].refusal_percent = percent;
            }
            14 | 15 => self.crash_percent = [0, 1, 3][self.below(3)],
            16 | 17 if self.nodes[node].is_running => self.stop(node)?,
            _ => {
                let stopped = self.nodes.iter().position(|node| !node.is_running);
                let node = stopped.unwrap_or(node);
                self.note(|_| format!("* d{node} starts"));
                self.start(node);
            }
        }
        self.apply_reach()
    }

    /// Starts every device and ends every fault, but cuts off the relays that aren't `reachable`.
    pub(super) fn stop_faults(&mut self, reachable: &[usize]) -> Verdict {
        self.note(|_| format!("* the faults stop, with the relays {reachable:?} reachable"));
        self.crash_percent = 0;
        self.announcement_loss_percent = 0;
        for relay in &mut self.relays {
            relay.refusal_percent = 0;
        }
        for node in 0..self.nodes.len() {
            for (relay, route) in self.nodes[node].routes.iter_mut().enumerate() {
                route.reach = match route.reach {
                    _ if reachable.contains(&relay) => Reach::Up,
                    Reach::Up | Reach::Cut => Reach::Cut,
                    Reach::Silent => Reach::Silent,
                };
            }
            if !self.nodes[node].is_running {
                self.start(node);
            }
        }
        // A device may know no relay but its home, so that one's host has to switch it on again.
        for node in 0..self.nodes.len() {
            if let Some(host) = self.relays[self.nodes[node].home].host {
                self.nodes[host].stands_in = true;
                self.report_hosting(host);
            }
        }
        self.apply_reach()
    }

    /// Quits or kills a device's program, and with it the relay that it hosts.
    fn stop(&mut self, index: usize) -> Verdict {
        if self.hits(50) {
            self.note(|_| format!("* d{index} closes"));
            let now_ms = self.clock_ms(index);
            self.nodes[index].device.handle_closing(now_ms);
            self.drive(index)?;
            let grace_ms = self.delay_ms(CLOSING_MS_MAX);
            self.run_for(grace_ms)?;
        }
        self.kill(index)
    }

    pub(super) fn kill(&mut self, index: usize) -> Verdict {
        self.note(|_| format!("* d{index} stops"));
        self.nodes[index].stop();
        self.apply_reach()
    }

    /// Lets every session notice what has changed, and drains every device.
    pub(super) fn apply_reach(&mut self) -> Verdict {
        for node in 0..self.nodes.len() {
            for relay in 0..self.relays.len() {
                self.follow_reach(Path { node, relay });
            }
            self.drive(node)?;
        }
        Ok(())
    }
}
